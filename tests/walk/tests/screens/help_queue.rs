use std::time::Duration;

use lectern_instructor::Instructor;
use lectern_proto::v1::{self, SharedWork, TicketState};
use lectern_student::Student;
use lectern_tui_kit::program::Program as _;
use lectern_walk::{Server, User, class};

use super::{fill, grade, staff, staff_at, student_at};

const MOMENT: Duration = Duration::from_secs(1);
const ANSWER: &str = "Add n to itself.";

fn student(server: &Server, username: &str, keys: &str) -> User<Student> {
    let mut user = User::<Student>::open(server, username);
    user.press(keys);
    user
}

fn queues(server: &Server) -> v1::GetHelpQueueResponse {
    server.call("ines", &v1::GetHelpQueueRequest { course: "cs1".into() }).unwrap()
}

fn ticket(server: &Server, username: &str) -> Option<v1::Ticket> {
    queues(server).tickets.into_iter().find(|it| it.student.as_ref().is_some_and(|it| it.username == username))
}

fn state(server: &Server, username: &str) -> Option<TicketState> {
    ticket(server, username).map(|ticket| ticket.state())
}

/// Opens the form for joining from the failing test of ada's working folder.
fn at_failing_test(server: &Server) -> User<Student> {
    let mut ada = student(server, "ada", "");
    ada.start_folder("ada", "cs1/double");
    ada.choose("cs1/double");
    for keys in ["t", "r y", "o"] {
        ada.press(keys);
        ada.wait(3 * MOMENT);
    }
    ada
}

#[test]
fn student_joins_pauses_and_leaves() {
    let server = class();
    let mut ada = student(&server, "ada", "");
    ada.assert_shows("Press o to join.");

    ada.press("o");
    ada.assert_shows("with the tutor");
    ada.paste("seat 14");
    ada.press("ctrl-s");
    ada.assert_shows("You are 3rd");
    assert_eq!(ticket(&server, "ada").unwrap().seat, "seat 14");

    ada.press("p");
    assert_eq!(state(&server, "ada"), Some(TicketState::Paused));
    ada.press("e ctrl-u");
    ada.paste("door");
    ada.press("enter r");
    assert_eq!(state(&server, "ada"), Some(TicketState::Waiting));
    ada.assert_shows("Seat: door");

    ada.press("x y");
    assert_eq!(state(&server, "ada"), None);
    assert!(!ada.heard_bell());
}

#[test]
fn working_files_are_sent_only_with_consent() {
    for (answer, shared) in [("n", SharedWork::Submission), ("y", SharedWork::WorkingFiles)] {
        let server = class();
        let mut ada = at_failing_test(&server);
        ada.press("ctrl-s");
        ada.assert_shows("Send your working files to the staff?");
        assert_eq!(ticket(&server, "ada"), None);

        ada.press(answer);
        ada.wait(MOMENT);
        let joined = ticket(&server, "ada").unwrap();
        assert_eq!(joined.shared(), shared);
        assert_eq!(joined.test, ticket(&server, "dan").unwrap().test);
    }
}

#[test]
fn turn_rings_on_any_screen() {
    let server = class();
    let mut dan = student(&server, "dan", "c");
    assert!(!dan.heard_bell());

    server.run("tom queue take cs1");
    dan.wait(MOMENT);
    dan.assert_shows("It's your turn.");
    assert!(dan.heard_bell());
    assert!(Student::window_title(dan.app().model()).unwrap().starts_with("Your turn"));

    server.run("tom queue cant-find cs1");
    dan.wait(MOMENT);
    dan.assert_shows("couldn't find you");
    assert!(dan.heard_bell());

    server.run("dan queue leave cs1");
    dan.wait(MOMENT);
    assert_eq!(Student::window_title(dan.app().model()), None);
}

#[test]
fn ticket_shows_code_and_the_tutors_hints() {
    let server = class();
    server.run("dan queue leave cs1");
    server.run("eva queue leave cs1");
    server.run("ada queue join cs1/double 'Why nine?'");

    let mut tom = staff(&server, "tom", "o n");
    tom.resize(120, 400);
    for part in ["Why nine?", "✗ three", "def double", "The tutor, asked: What is a loop?"] {
        tom.assert_shows(part);
    }
}

#[test]
fn group_is_answered_once_without_showing_code() {
    let server = class();
    server.run("ada queue join cs1/double");

    let mut tom = staff(&server, "tom", "o t");
    assert_eq!([state(&server, "ada"), state(&server, "dan")], [Some(TicketState::Taken); 2]);
    tom.resize(120, 400);
    tom.assert_hides("def double");
    tom.press("tab");
    tom.assert_shows("def double");

    tom.press("a");
    tom.paste(ANSWER);
    tom.press("ctrl-s d");
    assert_eq!([state(&server, "ada"), state(&server, "dan")], [None; 2]);
    at_failing_test(&server).assert_shows(ANSWER);

    tom.press("u");
    assert_eq!(state(&server, "ada"), Some(TicketState::Taken));
}

#[test]
fn answer_can_be_deleted() {
    let server = class();
    let test = ticket(&server, "dan").unwrap().test;
    server.run(&format!("tom queue answer cs1/double '{test}' '{ANSWER}'"));

    let mut tom = staff(&server, "tom", "o S enter");
    tom.assert_shows(ANSWER);
    tom.press("x y");
    assert_eq!(ticket(&server, "dan").unwrap().answer, "");
}

#[test]
fn check_off_gives_the_points_and_finishes() {
    let server = class();
    let mut lena = staff(&server, "lena", "o down enter enter y y");
    lena.wait(MOMENT);

    assert_eq!(grade(&server, "closed", "eva").score, 10 * lectern_proto::POINT);
    assert_eq!(state(&server, "eva"), None);
    lena.assert_shows("Checked off closed for Name of eva");

    lena.press("u");
    lena.assert_shows("Any points from a check-off stay.");
    lena.assert_shows("Press enter to check off their lab.");
}

#[test]
fn next_asks_before_it_skips_a_check_off() {
    let server = class();
    let mut lena = staff(&server, "lena", "o down enter enter n");
    lena.assert_shows("Finish with Name of eva without a check-off?");
    assert!(state(&server, "eva").is_some());

    lena.press("y");
    lena.wait(MOMENT);
    assert_eq!(state(&server, "eva"), None);
}

#[test]
fn refused_check_off_points_to_grading() {
    let server = class();
    server.run("ines grade set cs1/closed eva 3");

    let mut lena = staff(&server, "lena", "o down enter enter y y");
    lena.resize(200, 24);
    lena.assert_shows("grade it instead of checking it off");
}

#[test]
fn staff_have_no_turn_in_the_student_app() {
    let server = class();
    let mut tom = student(&server, "tom", "");
    tom.assert_hides("Press o to join.");

    server.run("ines queue take cs1");
    tom.wait(MOMENT);
    tom.assert_hides("YOUR TURN");
    assert!(!tom.heard_bell());
    assert_eq!(Student::window_title(tom.app().model()), None);
}

#[test]
fn student_hears_of_an_undone_finish() {
    let server = class();
    let mut dan = student(&server, "dan", "o");
    for (command, shown) in [("take", "your turn"), ("finish", "join again"), ("undo", "restored your place")] {
        server.run(&format!("tom queue {command} cs1"));
        dan.wait(MOMENT);
        dan.assert_shows(shown);
    }
    dan.assert_hides("has finished helping you");
}

#[test]
fn queue_leaves_the_dashboards_key_alone() {
    let server = class();
    staff(&server, "tom", "o C").assert_hides("Close the queue in");
}

#[test]
fn team_shares_a_place_and_is_graded_with_the_rubric() {
    let server = class();
    server.run("tom queue close cs1 --clear");
    server.run("tom queue open cs1 Hall");
    server.run("ada queue join cs1/lab --check-off");

    let mut tom = staff(&server, "tom", "o n y");
    tom.assert_shows("in a team with Name of cleo");
    tom.assert_shows("This lab has a rubric.");
    tom.press("r");
    assert_eq!(tom.app().scope().map(|scope| scope.name), Some("grading"));
}

#[test]
fn ta_sees_another_sections_student_only_while_helping() {
    let server = class();
    let mut lena = staff(&server, "lena", "o");
    lena.assert_shows("Another section");
    lena.assert_hides("Name of dan");

    lena.press("enter");
    lena.assert_shows("Why is it wrong?");
    lena.press("p");
    lena.assert_hides("Name of dan");
    lena.assert_shows("not found");
    assert!(ticket(&server, "dan").unwrap().not_found);
}

#[test]
fn student_joins_from_the_chat() {
    let server = class();
    let mut ada = student_at(&server, "ada", "cs1/double");
    ada.press("ctrl-g alt-o");
    ada.paste("door");
    ada.press("ctrl-s");

    let joined = ticket(&server, "ada").unwrap();
    assert_eq!((&*joined.assignment_slug, &*joined.seat), ("double", "door"));
}

#[test]
fn idle_queue_rings_once() {
    let server = class();
    server.run("tom queue close cs1 --clear");
    let mut ines = staff_at(&server, "ines", "office hours");
    ines.press("o");
    fill(&mut ines, "Place", "Room 4");
    ines.press("ctrl-s esc");
    assert!(!ines.heard_bell());

    for (username, rings) in [("ada", true), ("dan", false)] {
        server.run(&format!("{username} queue join cs1"));
        ines.wait(MOMENT);
        assert_eq!(ines.heard_bell(), rings);
    }
    assert_eq!(Instructor::window_title(ines.app().model()).unwrap(), "2 waiting - Lectern");

    ines.press("o Z y");
    assert_eq!(queues(&server).queues.iter().map(|it| (it.open, it.waiting)).collect::<Vec<_>>(), [(false, 2)]);
    ines.press("Z y");
    assert_eq!(queues(&server).tickets, []);
}
