//! Tests for the home screen: the to-do list, its local cache, and offline use.

use lectern_client::Link;
use lectern_proto::v1;
use lectern_test_kit::screens::{Harness, cluster_status};
use lectern_tui_kit::demo::DemoApp;

use crate::app::course_screen::Course;
use crate::app::effects::{Effect, Message};
use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses::{AssignmentDetails, AssignmentList, SavedAssignment};
use crate::home::HomeData;
use crate::home::screen::Home;
use crate::quizzes;
use crate::quizzes::QuizOverview;
use crate::submissions::{Attempts, MyAttempts};
use crate::tests::fixtures::{home, hw2};
use crate::tests::server::{ServerMode, WithEffects, respond, unreachable};
use crate::tests::{HOUR_MS, NOW_MS, loaded, open, pending, press, sample_assignment, settle};

/// Opens the home screen, with `response` as the server's reply.
fn open_home(response: &v1::GetHomeResponse) -> Harness<Student> {
    let mut harness = open(Home::default());
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &HomeData| response.clone()));
    harness
}

/// Returns the row of the to-do list that contains `text`.
fn line_containing<'a>(screen: &'a str, text: &str) -> &'a str {
    let mut rows = screen.lines().skip_while(|line| !line.contains("To do"));
    rows.find(|line| line.contains(text)).unwrap_or_else(|| panic!("`{text}` is not on:\n{screen}"))
}

#[test]
fn demo_opens_the_dashboard_if_there_is_room() {
    let mut harness = open_home(&home());
    harness.start_demo(DemoApp::Student);
    harness.cluster(Some(cluster_status(3, 1, &[])));
    harness.assert_shows("C dashboard");
    harness.assert_shows("ctrl-g ask the tutor");
    harness.assert_shows("K kill the leader");
    harness.assert_hides("All 3 servers are up.");

    harness.size = (120, 40);
    harness.assert_shows("All 3 servers are up.");
    harness.keys("C");
    harness.assert_hides("All 3 servers are up.");

    harness.keys("K");
    assert!(harness.take_failover_request(), "the demo's key wins over the one for ssh keys");
}

/// Without a sandbox, the tests stay pending for ever.
#[test]
fn demo_suggests_a_fix_only_for_failed_tests() {
    for (tests, is_suggested) in [
        (v1::TestSummary { failed: 1, max_score: 1, ..Default::default() }, true),
        (v1::TestSummary { passed: 1, score: 1, max_score: 1, ..Default::default() }, false),
        (v1::TestSummary { pending: true, ..Default::default() }, false),
    ] {
        let mut response = home();
        response.due.retain(|item| item.tests.is_some());
        response.due[0].tests = Some(tests);

        let mut harness = open_home(&response);
        harness.start_demo(DemoApp::Student);

        assert_eq!(harness.screen().contains("t trace your bug"), is_suggested, "{}", harness.screen());
    }
}

#[test]
fn work_with_failing_tests_is_flagged() {
    let mut harness = open_home(&home());
    let screen = harness.screen();
    let row = line_containing(&screen, "Linked lists");
    assert!(row.contains("FIX") && row.contains("tests ■■□□□ 4/10"), "{screen}");
    harness.assert_hides("t tests");
    harness.keys("j j t");
    harness.assert_shows("home / cs101/hw3/tests");
}

#[test]
fn single_course_takes_one_line() {
    let mut response = home();
    response.courses.truncate(1);
    let mut harness = open_home(&response);
    harness.keys("2");
    harness.assert_shows("2 Course  ▸ Introduction to Programming");
}

#[test]
fn digits_focus_panels() {
    let mut harness = open_home(&home());
    harness.keys("4");
    assert!(line_containing(&harness.screen(), "A first").contains('▸'), "{}", harness.screen());
    assert_eq!(harness.screen().matches('▸').count(), 1);
}

#[test]
fn new_grade_is_selected_first() {
    let mut harness = open(Home::default());
    harness.reply(|effect| matches!(effect, Effect::LastHome { .. }), Message::LastHome(Some(Box::new(home()))));

    let mut response = home();
    let grade = v1::HomeGrade { assignment_slug: "new".into(), title: "Newest".into(), ..response.grades[0].clone() };
    response.grades.insert(0, grade);
    harness.answer_query::<HomeData>(Ok(response));

    harness.keys("4");
    harness.assert_shows("▸ Newest");
}

#[test]
fn finder_opens_unread_thread_by_its_title() {
    let mut harness = open_home(&home());
    harness.keys(":");
    harness.type_text("heap sort");
    settle(&mut harness);
    harness.assert_shows("▸ Is heap sort stable?");

    harness.keys("enter");
    assert!(harness.screen().starts_with("home / "), "{}", harness.screen());
}

#[test]
fn finder_previews_and_opens_material() {
    let mut harness = open_home(&home());
    harness.keys(":");
    harness.type_text("how this");
    settle(&mut harness);
    harness.assert_shows("when equal elements keep their order");
    harness.keys("enter");
    harness.assert_hides("Search pages");
    assert!(harness.screen().starts_with("home / "), "{}", harness.screen());
}

#[test]
fn unopened_assignment_does_not_invite_a_submission() {
    let unopened = v1::Assignment { content_hidden: true, attachments: Vec::new(), ..hw2() };
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    harness.serve_with(&mut ServerMode::Ready, |call| {
        call.query(|_: &AssignmentDetails| (unopened.clone(), NOW_MS));
        call.query(|_: &MyAttempts| Attempts::default());
    });

    harness.assert_shows("No submissions yet.");
    harness.assert_hides("to choose files");
}

#[test]
fn joining_a_team_offers_no_individual_work() {
    let mut harness = open_home(&home());
    press(&mut harness, ":");
    harness.type_text("join a team");
    harness.keys("enter");

    harness.assert_shows("which team assignment?");
    assert_eq!(harness.menu_titles(), [""; 0]);
}

#[test]
fn saved_assignment_is_shown_offline() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    harness.serve_with(&mut ServerMode::Failing, |call| call.query(|_: &SavedAssignment| Some(hw2())));
    harness.assert_shows("Write a function that");
    harness.assert_shows("This may be out of date");
}

#[test]
fn failed_tab_reloads_after_outage() {
    let mut harness = open(Course::on_tab("cs101", "Materials"));
    harness.link(Link::Down { reason: "gone".into() });
    harness.serve(&mut ServerMode::Failing);
    harness.assert_shows("Could not load");
    harness.advance_time(5_000);
    harness.link(Link::Up { node: "a".into(), leader: None });
    settle(&mut harness);
    harness.assert_shows("How this course works");
}

#[test]
fn short_outage_reloads_only_after_a_failed_call() {
    for (mut mode, expected_reload) in [(ServerMode::Ready, false), (ServerMode::Failing, true)] {
        let mut harness = open(Course::on_tab("cs101", "Materials"));
        harness.serve(&mut mode);
        harness.link(Link::Retrying { since: std::time::Instant::now(), reason: "no leader".into() });
        harness.advance_time(2_000);
        harness.link(Link::Up { node: "a".into(), leader: None });
        harness.advance_time(5_000);

        let mut has_reloaded = false;
        harness.serve_with(&mut ServerMode::Ready, |_| has_reloaded = true);
        assert_eq!(has_reloaded, expected_reload);
    }
}

#[test]
fn queued_work_is_shown_as_urgent_and_not_submitted() {
    let mut submitted = home();
    submitted.due[1] =
        v1::DueItem { submitted: true, due_at_ms: Some(NOW_MS + 99 * HOUR_MS), ..submitted.due[1].clone() };
    let mut harness = open(Home::default());
    let sending = harness.expect(|effect| matches!(effect, Effect::SendQueued { .. }));
    harness.serve_with(&mut ServerMode::Ready, |call| call.query(|_: &HomeData| submitted.clone()));
    assert!(line_containing(&harness.screen(), "Sorting a list  ").contains("DONE"), "{}", harness.screen());
    // The home screen updates without another request to the server.
    harness.finish(&sending, vec![Message::Queued(Ok([sample_assignment()].into()))]);
    let screen = harness.screen();
    let queued = line_containing(&screen, "Sorting a list  ");
    assert!(queued.contains("NOW") && queued.contains("NOT submitted"), "{screen}");
}

#[test]
fn running_quiz_shows_time_left() {
    let mut response = home();
    let quiz = v1::DueItem { under_way: true, assignment_slug: "quiz1".into(), ..response.due[3].clone() };
    response.due.push(quiz);
    let mut harness = open_home(&response);
    harness.size = (80, 32);
    let screen = harness.screen();
    assert!(line_containing(&screen, "The project").contains("20 min left"), "{screen}");
    harness.assert_shows("1 of 4 answered. Press enter to continue.");
    assert!(harness.app().wakes_at().is_some(), "a countdown redraw is scheduled");
}

#[test]
fn description_loads_once_and_only_when_visible() {
    let request_count = |harness: &Harness<Student>| pending::<AssignmentList>(harness).len();
    let mut harness = loaded(Home::default());
    harness.keys("j k j");
    assert_eq!(request_count(&harness), 0);
    harness.size = (120, 40);
    harness.screen();
    harness.keys("j k j k");
    assert_eq!(request_count(&harness), 1);
    settle(&mut harness);
    harness.assert_shows("Write a function that");
}

#[test]
fn cached_home_and_drafts_are_available_offline() {
    let mut harness = open(Home::default());
    harness.reply(|effect| matches!(effect, Effect::LastHome { .. }), Message::LastHome(Some(Box::new(home()))));
    harness.assert_shows("As of Tue 24 Nov 12:00. Loading");
    harness.answer_query::<HomeData>(Err(unreachable()));
    harness.assert_shows("As of Tue 24 Nov 12:00. Can't reach the server.");
    harness.keys("j enter");
    harness.assert_shows("Press e to write your draft.");
    harness.keys("e");
    let opening = harness.expect(|effect| matches!(effect, Effect::OpenDraft { .. }));
    harness.finish(&opening, vec![Message::KeptDraft(Ok(None)), Message::ServerDraft(Err(unreachable()))]);
    harness.type_text("On a train.");
    harness.reply(|effect| matches!(effect, Effect::SaveLocalDraft(..)), Message::Kept(Ok(())));
    let kept =
        harness.effects().any(|effect| matches!(effect, Effect::SaveLocalDraft(_, kept) if kept.text == "On a train."));
    assert!(kept, "the draft is saved locally");
    press(&mut harness, "esc esc esc");
    harness.assert_hides("As of");
}

#[test]
fn new_first_item_is_selected_when_fresh_data_arrives() {
    let mut cached = home();
    cached.due.remove(0);
    let mut harness = open(Home::default());
    harness.reply(|effect| matches!(effect, Effect::LastHome { .. }), Message::LastHome(Some(Box::new(cached))));
    let selected = |harness: &Harness<Student>, name: &str| line_containing(&harness.screen(), name).contains('▸');
    assert!(selected(&harness, "Sorting a list  "), "{}", harness.screen());
    settle(&mut harness);
    assert!(selected(&harness, "Hello, world  "), "{}", harness.screen());
}

#[test]
fn enter_shows_the_unread_announcement() {
    let mut harness = open_home(&home());
    press(&mut harness, "3 g enter");

    harness.assert_shows("home / No lecture on Friday");
    harness.assert_shows("The building is closed.");
}

#[test]
fn palette_opens_screens_by_name() {
    let mut harness = loaded(Home::default());
    for (name, shown) in [
        ("hw2", "Write a function that"),
        ("cs101", "Sorting a list"),
        ("grades", "Current grade"),
        ("calendar", "Calendar"),
    ] {
        harness.keys(":");
        harness.type_text(name);
        press(&mut harness, "enter");
        harness.assert_shows(shown);
    }
}

#[test]
fn sign_out_deletes_cached_home() {
    let mut harness = loaded(Home::default());
    harness.keys("O y");
    harness.serve(&mut WithEffects(ServerMode::Ready, |effect: &Effect| match effect {
        Effect::ForgetHome { .. } => None,
        other => respond(ServerMode::Ready, other),
    }));
    assert!(harness.effects().any(|effect| *effect == Effect::ForgetHome { username: "zoe".into() }));
}

#[test]
fn returning_from_quiz_refreshes_progress() {
    let mut response = home();
    response.due = vec![v1::DueItem { under_way: true, assignment_slug: "quiz1".into(), ..response.due[3].clone() }];
    let mut harness = open_home(&response);
    press(&mut harness, "enter");
    harness.keys("esc");
    harness.serve_with(&mut ServerMode::Ready, |call| {
        call.query(|_: &HomeData| response.clone());
        call.query(|_: &QuizOverview| {
            let mut quiz = quizzes::tests::quiz();
            quiz.attempts[1].questions_answered = 3;
            quiz
        });
    });
    harness.assert_shows("3 of 4 answered");
}
