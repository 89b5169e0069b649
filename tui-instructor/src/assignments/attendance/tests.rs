use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1::Presence;
use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;

use super::screen::AttendanceScreen;
use super::{MarkPresent, Room};
use crate::app::Instructor;
use crate::tests::fake::{Call, Fake, Scenario, classroom};
use crate::tests::{keys, start_and_press, start_on};

pub fn answer(call: &mut Call<'_>, fake: &mut Fake) {
    call.query(|_: &Room| classroom::attendance(fake.scenario == Scenario::Busy));
    call.accept::<MarkPresent>();
    call.accept::<v1::MarkAttendanceRequest>();
    call.accept::<v1::OpenRoomCodeRequest>();
    call.accept::<v1::CreateAssignmentRequest>();
}

fn open() -> (Harness<Instructor>, Fake) {
    let mut fake = Fake::new(Scenario::Busy);
    (start_on(AttendanceScreen::new(AssignmentRef::new("cs101", "lab3")), &mut fake), fake)
}

#[test]
fn can_mark_attendance_while_save_is_pending() {
    let (mut program, mut fake) = open();
    program.keys("y n");
    program.serve(&mut fake);
    let sent = program.sent::<v1::MarkAttendanceRequest>();
    let marks = sent.iter().map(|request| (request.users[0].as_str(), request.presence()));
    assert_eq!(marks.collect::<Vec<_>>(), [("ada", Presence::Present), ("bob", Presence::Absent)]);
}

/// With its first key, the last mark would get the stored answer, and the student would stay absent.
#[test]
fn lost_mark_is_not_resumed_after_another_mark() {
    let (mut program, mut fake) = open();
    program.keys("y");
    program.answer_change::<v1::MarkAttendanceRequest>(Err(crate::tests::fake::unreachable_failure()));
    keys(&mut program, &mut fake, "up n up y");
    let marks: Vec<_> = program.operations().iter().filter(|it| it.is_change()).collect();
    assert_eq!(marks.len(), 3);
    assert_eq!(marks[0].get::<v1::MarkAttendanceRequest>(), marks[2].get());
    assert_ne!(marks[0].key(), marks[2].key());
}

#[test]
fn rest_present_spares_those_marked_absent() {
    let (mut program, mut fake) = open();
    program.keys("n Y");
    keys(&mut program, &mut fake, "y");
    assert_eq!(program.last::<MarkPresent>().users, ["bob", "cy"]);
}

#[test]
fn showing_room_code_hides_student_names() {
    let (mut program, mut fake) = open();
    keys(&mut program, &mut fake, "v v K");
    assert_eq!(program.last::<v1::OpenRoomCodeRequest>().section, "Lab 2");
    program.assert_shows("lectern-student attend 482913");
    program.assert_hides("Bob");
    program.advance_time(301_000);
    program.assert_shows("No room code is open.");
}

#[test]
fn new_meeting_counts_only_on_request() {
    for (pressed, points) in [("enter M ctrl-s", 0), ("enter M tab space ctrl-s", POINT)] {
        let (program, _) = start_and_press(pressed);
        let [request] = &program.sent::<v1::CreateAssignmentRequest>()[..] else {
            panic!("{:?}", program.operations())
        };
        let settings = request.settings.as_ref().unwrap();
        assert_eq!(settings.points_possible, points);
        assert_eq!((settings.due_at_ms, settings.submission_types().next()), (None, Some(v1::SubmissionType::None)));
        program.assert_shows("Attendance in meeting-2026-11-24");
    }
}
