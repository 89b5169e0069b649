//! Tests for the section filter, attendance, the live view of a quiz, and submitting work on a student's behalf.

use lectern_proto::v1::{self, Presence};
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::testkit::Harness;

use super::fake::{Fake, NOW, Scenario};
use super::{keys, settle_altered, signed_in, start_and_press};
use crate::app::effects::{Change, Effect, Message};
use crate::app::model::AssignmentRef;
use crate::app::program::Instructor;
use crate::assignments::attendance::screen::AttendanceScreen;
use crate::quizzes::proctoring::screen::LiveQuizScreen;

fn open<S: Screen<Instructor> + 'static>(screen: fn(AssignmentRef) -> S) -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = Harness::new(signed_in(), screen(AssignmentRef::new("cs101", "lab3")), NOW);
    program.serve(&mut fake);
    (program, fake)
}

#[test]
fn lists_can_be_filtered_by_section() {
    // Test both the list of submissions and the roster.
    for pressed in ["enter enter", "enter 2"] {
        let (mut program, mut fake) = start_and_press(pressed);
        program.assert_shows("Lovelace");
        program.keys("v");
        settle_altered(&mut program, &mut fake, |message| {
            let Message::People(Ok(members)) = message else { return };
            for member in members.iter_mut().filter(|it| it.person.as_ref().unwrap().username.starts_with("ada")) {
                member.section = "Section B".into();
            }
        });
        program.assert_shows("only Section A");
        program.assert_hides("Lovelace");
        keys(&mut program, &mut fake, "v");
        program.assert_shows("only Section B");
        program.assert_shows("Lovelace");
        keys(&mut program, &mut fake, "v");
        program.assert_hides("only Section");
    }
}

#[test]
fn assignments_can_be_filtered_by_section() {
    let mut fake = Fake::new(Scenario::Busy);
    let mut program = super::settled(&mut fake);
    program.keys("enter v");
    let mut members = super::fake::data::people(fake.students);
    members.last_mut().unwrap().more_sections = vec!["Section B".into()];
    let mut all = super::fake::data::assignments();
    let settings = all[0].settings.as_mut().unwrap();
    (settings.title, settings.sections) = ("Make-up".into(), vec!["Section B".into()]);
    program.serve_with(&mut fake, |call| {
        call.query(|_: &crate::people::roster::Roster| members.clone());
        call.query(|_: &crate::assignments::assignment::Assignments| all.clone());
    });
    program.assert_shows("only Section A");
    program.assert_hides("Make-up");
    program.keys("v");
    program.assert_shows("Make-up");
}

#[test]
fn can_mark_attendance_while_save_is_pending() {
    let (mut program, mut fake) = open(AttendanceScreen::new);
    program.keys("y n");
    program.serve(&mut fake);
    let marks = fake.changes.iter().map(|change| {
        let Change::MarkAttendance(request) = change else { panic!("{change:?}") };
        (request.users[0].as_str(), request.presence())
    });
    assert_eq!(marks.collect::<Vec<_>>(), [("ada", Presence::Present), ("bob", Presence::Absent)]);
}

#[test]
fn rest_present_spares_those_marked_absent() {
    let (mut program, mut fake) = open(AttendanceScreen::new);
    program.keys("n Y");
    keys(&mut program, &mut fake, "y");
    let Some(Change::Several(all)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let [Change::MarkAttendance(request)] = &all[..] else { panic!("{all:?}") };
    assert_eq!((request.users.join(" "), request.presence()), ("bob cy".into(), Presence::Present));
}

#[test]
fn showing_room_code_hides_student_names() {
    let (mut program, mut fake) = open(AttendanceScreen::new);
    keys(&mut program, &mut fake, "v v K");
    assert!(matches!(fake.changes.last(), Some(Change::OpenRoomCode(request)) if request.section == "Lab 2"));
    program.assert_shows("lectern-student attend 482913");
    program.assert_hides("Bob");
    program.advance_time(301_000);
    program.assert_shows("No room code is open.");
}

#[test]
fn live_quiz_screen_counts_down_and_reloads() {
    let (mut program, _) = open(LiveQuizScreen::new);
    program.assert_shows("1 under way, 1 finished, 1 not started");
    program.assert_shows("10:00");
    program.advance_time(61_000);
    program.assert_shows("8:59");
    let poll = program.take(|effect| *effect == Effect::Poll).unwrap();
    program.finish(&poll, vec![Message::Paused]);
    assert_eq!(program.effects().count(), 2);
}

#[test]
fn extra_quiz_time_goes_to_selected_section() {
    let (mut program, mut fake) = open(LiveQuizScreen::new);
    keys(&mut program, &mut fake, "v T");
    program.type_text("10");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::AddQuizTime(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    let section = v1::ExamineeSelection { section: "Lab 1".into(), ..Default::default() };
    assert_eq!((request.seconds, request.selection.as_ref()), (600, Some(&section)));
}

#[test]
fn reopening_quiz_attempt_warns_if_results_are_visible() {
    let (mut program, mut fake) = open(LiveQuizScreen::new);
    keys(&mut program, &mut fake, "j r");
    program.assert_shows("Results are already visible");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::ReopenQuizAttempts(request)) = fake.changes.last() else { panic!("{:?}", fake.changes) };
    assert_eq!((request.seconds, request.selection.clone().unwrap().users), (0, vec!["bob".to_owned()]));
}

#[test]
fn instructor_can_submit_files_for_student() {
    let (mut program, mut fake) = start_and_press("enter enter U");
    program.type_text("main.py");
    program.keys("tab tab");
    program.type_text("mailed");
    keys(&mut program, &mut fake, "ctrl-s");
    let Some(Change::SubmitFiles { paths, request }) = fake.changes.last() else { panic!("{}", program.screen()) };
    assert_eq!((paths.len(), request.reason.as_str(), request.submitted_at_ms), (1, "mailed", None));
}

#[test]
fn announcement_can_be_limited_to_one_section() {
    let (mut program, mut fake) = start_and_press("enter 5 a alt-p");
    program.assert_shows("Only the section Section A sees it.");
    keys(&mut program, &mut fake, "alt-p");
    program.assert_shows("The whole course sees it.");
}

#[test]
fn announces_from_running_quiz() {
    let (mut program, mut fake) = open(LiveQuizScreen::new);
    keys(&mut program, &mut fake, "a");
    program.assert_shows("the whole course");
    program.type_text("Give whole minutes.");
    keys(&mut program, &mut fake, "ctrl-s");
    let [Change::CreateAnnouncement(request)] = &fake.changes[..] else { panic!("{}", program.screen()) };
    assert_eq!((&*request.title, &*request.body), ("lab3", "Give whole minutes."));
}

#[test]
fn submissions_show_who_is_excused() {
    let (mut program, mut fake) = start_and_press("enter");
    program.keys("enter");
    settle_altered(&mut program, &mut fake, |message| {
        if let Message::Overrides(Ok(all)) = message {
            all[0].settings.get_or_insert_default().excused = true;
        }
    });
    program.assert_shows("excused");
}
