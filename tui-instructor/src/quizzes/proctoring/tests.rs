use lectern_frontend::features::messages::threads::ExamQuestions;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use super::screen::{LiveQuizScreen, MAX_FOLLOWED_STUDENTS};
use super::{Examinees, parse_minutes};
use crate::app::Instructor;
use crate::app::effects::{Effect, Message};
use crate::tests::fake::{Call, Fake, NOW, Scenario, classroom};
use crate::tests::{keys, signed_in, start_on};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Examinees| classroom::examinees(fake.scenario == Scenario::Busy));
    call.accept::<v1::EndQuizAttemptsRequest>();
    call.accept::<v1::AddQuizTimeRequest>();
    call.change(|request: &v1::ReopenQuizAttemptsRequest| {
        let mut finished = classroom::examinees(true).examinees;
        finished.retain(|it| request.skip_finished && it.state() == v1::ExamineeState::Submitted);
        v1::ReopenQuizAttemptsResponse { finished, ..Default::default() }
    });
    call.accept::<v1::CreateAnnouncementRequest>();
    call.query(|_: &ExamQuestions| Vec::new());
}

fn open() -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::new(Scenario::Busy);
    (start_on(LiveQuizScreen::new(AssignmentRef::new("cs101", "lab3")), &mut fake), fake)
}

#[test]
fn live_quiz_screen_counts_down_and_reloads() {
    let (mut program, _) = open();
    program.assert_shows("1 in progress, 1 finished, 1 not started");
    program.assert_shows("10:00");
    program.advance_time(61_000);
    program.assert_shows("8:59");
    let poll = program.take(|effect| *effect == Effect::Poll).unwrap();
    program.finish(&poll, vec![Message::Paused]);
    assert_eq!((program.effects().count(), program.pending().count()), (1, 1));
}

#[test]
fn only_a_small_class_is_reloaded_for_each_start() {
    let reloads = |students: usize| {
        let examinee = |number: usize| {
            let username = format!("student{number}");
            let student = v1::PersonRef { user_id: username.clone(), username, ..Default::default() };
            v1::Examinee { student: Some(student), ..Default::default() }
        };
        let examinees = (0..students).map(examinee).collect();
        let mut program = Harness::new(signed_in(), LiveQuizScreen::new(AssignmentRef::new("cs101", "lab3")), NOW);
        program.answer_query::<Examinees>(Ok(v1::ListExamineesResponse { examinees, ..Default::default() }));

        let started = v1::WatchEvent { kind: v1::EventKind::Quiz.into(), ..Default::default() };
        program.change(lectern_client::WatchItem::Event(started));
        program.pending().any(|operation| operation.get::<Examinees>().is_some())
    };

    assert!(reloads(MAX_FOLLOWED_STUDENTS));
    assert!(!reloads(MAX_FOLLOWED_STUDENTS + 1));
}

#[test]
fn extra_quiz_time_goes_to_selected_section() {
    let (mut program, mut fake) = open();
    keys(&mut program, &mut fake, "v T");
    program.type_text("10");
    keys(&mut program, &mut fake, "ctrl-s");
    let request = program.last::<v1::AddQuizTimeRequest>();
    let section = v1::ExamineeSelection { section: "Lab 1".into(), ..Default::default() };
    assert_eq!((request.seconds, request.selection.as_ref()), (600, Some(&section)));
}

#[test]
fn ends_only_an_attempt_in_progress() {
    let (mut program, mut fake) = open();
    keys(&mut program, &mut fake, "j E");
    program.assert_shows("Select an attempt in progress.");

    keys(&mut program, &mut fake, "k E");
    program.type_text("left the room");
    keys(&mut program, &mut fake, "ctrl-s");

    let request: v1::EndQuizAttemptsRequest = program.last();
    assert_eq!((request.users, &*request.reason), (vec!["ada".to_owned()], "left the room"));
    program.assert_shows("Ended for Ada");
}

#[test]
fn reopening_quiz_attempt_warns_if_results_are_visible() {
    let (mut program, mut fake) = open();
    keys(&mut program, &mut fake, "j r");
    program.assert_shows("Results are already visible");
    keys(&mut program, &mut fake, "ctrl-s");
    let request: v1::ReopenQuizAttemptsRequest = program.last();
    assert!(!request.skip_finished && !request.skip_earlier_sittings);
    assert_eq!((request.seconds, request.selection.unwrap().users), (0, vec!["bob".to_owned()]));
}

#[test]
fn reopening_for_all_leaves_out_those_who_finished() {
    let (mut program, mut fake) = open();
    keys(&mut program, &mut fake, "R ctrl-s");
    program.assert_shows("Type the minutes");

    program.type_text("10");
    keys(&mut program, &mut fake, "ctrl-s");
    let request: v1::ReopenQuizAttemptsRequest = program.last();
    assert!(request.skip_finished && request.skip_earlier_sittings);
    program.assert_shows("finished: bob.");

    keys(&mut program, &mut fake, "R 5 tab space ctrl-s");
    let request: v1::ReopenQuizAttemptsRequest = program.last();
    assert!(!request.skip_finished && request.skip_earlier_sittings);
}

#[test]
fn announces_from_running_quiz() {
    let (mut program, mut fake) = open();
    keys(&mut program, &mut fake, "a");
    program.assert_shows("Only students who have started");
    program.type_text("Give whole minutes.");
    keys(&mut program, &mut fake, "ctrl-s");
    let [request] = &program.sent::<v1::CreateAnnouncementRequest>()[..] else { panic!("{:?}", program.operations()) };
    assert_eq!((&*request.title, &*request.body), ("lab3", "Give whole minutes."));
    assert_eq!(request.assignment, "lab3");
}

#[test]
fn proctor_sees_and_answers_questions() {
    let question = |number, user: &str, title: &str| v1::Thread {
        course_slug: "cs101".into(),
        number,
        title: title.into(),
        author: Some(v1::PersonRef { user_id: format!("id-{user}"), name: user.to_uppercase(), ..Default::default() }),
        ..Default::default()
    };
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = Harness::new(signed_in(), LiveQuizScreen::new(AssignmentRef::new("cs101", "lab3")), NOW);
    let questions = vec![question(7, "bob", "May n be 0?"), question(8, "cy", "Is it sorted?")];
    program.answer_query::<ExamQuestions>(Ok(questions));
    program.serve(&mut fake);
    program.assert_shows("2 unanswered questions");
    program.assert_shows("BOB: May n be 0?");

    // Ada is selected and hasn't asked, so the oldest question opens.
    keys(&mut program, &mut fake, "m");
    program.type_text("Yes.");
    program.keys("ctrl-s");
    let is_reply = |effect: &Effect| format!("{effect:?}").contains(r#"number: 7, body: "Yes.""#);
    assert!(program.effects().any(is_reply));
}

#[test]
fn summary_tells_timed_out_from_finished() {
    let states = [v1::ExamineeState::Submitted, v1::ExamineeState::TimedOut];
    let room = states.map(|state| v1::Examinee { state: state.into(), ..Default::default() });
    assert_eq!(super::summary(room.iter()), "0 in progress, 1 finished, 1 timed out, 0 not started");
}

#[test]
fn bare_number_means_minutes() {
    assert_eq!(["10", "90s", "1h"].map(parse_minutes), [Ok(600), Ok(90), Ok(3600)]);
    assert!(["", "0", "-5", "soon", "99999999999"].map(parse_minutes).iter().all(Result::is_err));
}
