use lectern_proto::POINT;
use lectern_proto::v1::{self, Presence, SubmissionType};

use crate::fixture::{Class, HOUR_MS, RunResult, on};

/// Returns a class with ada in section A, bob in section B, and an assignment `lab` that takes no submissions.
fn class() -> Class {
    let mut class = Class::new();
    class.move_to("ada", "A");
    class.move_to("bob", "B");
    class.assignment("lab", 2, |it| {
        (it.submission_types, it.post_manually) = (vec![SubmissionType::None.into()], false);
    });
    class
}

fn open(class: &mut Class, who: &str, section: &str) -> RunResult<String> {
    class.send(who, v1::OpenRoomCodeRequest { section: section.into(), ..on("lab") }).map(|it| it.code.unwrap().code)
}

fn close(class: &mut Class, section: &str) -> v1::CloseRoomCodeResponse {
    class.send("ines", v1::CloseRoomCodeRequest { section: section.into(), mark_absent: true, ..on("lab") }).unwrap()
}

fn check_in(class: &mut Class, who: &str, code: &str) -> RunResult<v1::CheckInResponse> {
    class.send(who, v1::CheckInRequest { course: String::new(), code: code.into() })
}

fn mark(class: &mut Class, who: &str, user: &str, presence: Presence) -> RunResult<v1::AttendanceRow> {
    let request = v1::MarkAttendanceRequest { users: vec![user.into()], presence: presence.into(), ..on("lab") };
    class.send(who, request).map(|mut it| it.rows.remove(0))
}

fn list(class: &Class, who: &str, section: &str) -> Vec<(String, Presence)> {
    let rows = class.ask(who, &v1::ListAttendanceRequest { section: section.into(), ..on("lab") }).unwrap().rows;
    rows.iter().map(|row| (row.student.clone().unwrap().username, row.presence())).collect()
}

#[test]
fn room_code_gives_points() {
    let mut class = class();
    let code = open(&mut class, "tom", "A").unwrap();
    let first = check_in(&mut class, "ada", &format!("{} {}", &code[..3], &code[3..])).unwrap();
    assert_eq!((first.score, first.repeated), (Some(2 * POINT), false));
    assert!(check_in(&mut class, "ada", &code).unwrap().repeated);
    assert_eq!(list(&class, "tom", ""), [("ada".into(), Presence::Present), ("bob".into(), Presence::Unspecified)]);
}

#[test]
fn rejects_wrong_or_expired_code() {
    let mut class = class();
    assert_eq!(open(&mut class, "ada", "").unwrap_err(), "WRONG_ROLE");
    let code = open(&mut class, "tom", "").unwrap();
    assert_eq!(check_in(&mut class, "ada", "").unwrap_err(), "WRONG_ACCESS_CODE");
    assert_eq!(check_in(&mut class, "eve", &code).unwrap_err(), "WRONG_ACCESS_CODE");
    class.advance(HOUR_MS);
    assert_eq!(check_in(&mut class, "ada", &code).unwrap_err(), "WRONG_ACCESS_CODE");
}

#[test]
fn closing_code_marks_only_its_section_absent() {
    let mut class = class();
    let code = open(&mut class, "tom", "A").unwrap();
    assert_eq!(close(&mut class, "A"), v1::CloseRoomCodeResponse { closed: 1, marked_absent: 1 });
    assert_eq!(list(&class, "ines", ""), [("ada".into(), Presence::Absent), ("bob".into(), Presence::Unspecified)]);
    assert_eq!(check_in(&mut class, "bob", &code).unwrap_err(), "WRONG_ACCESS_CODE");
}

#[test]
fn absence_can_be_made_up_in_another_section() {
    let mut class = class();
    close(&mut class, "A");
    class.advance(HOUR_MS);
    class.limit_to("tom", &["B"]);
    assert_eq!(list(&class, "tom", "").len(), 1);
    let code = open(&mut class, "tom", "").unwrap();
    assert_eq!(check_in(&mut class, "ada", &code).unwrap().guest_in, "B");
    assert_eq!(list(&class, "tom", "B"), [("ada".into(), Presence::Present), ("bob".into(), Presence::Unspecified)]);
}

/// A student who was marked absent may have got the code from a friend in the room.
#[test]
fn room_code_cannot_undo_absence_marked_during_meeting() {
    let mut class = class();
    let code = open(&mut class, "tom", "").unwrap();
    check_in(&mut class, "ada", &code).unwrap();
    class.advance(1);
    assert_eq!(mark(&mut class, "tom", "ada", Presence::Absent).unwrap().score, Some(0));
    assert_eq!(check_in(&mut class, "ada", &code).unwrap_err(), "WRONG_STATE");
}

#[test]
fn clearing_attendance_removes_the_grade() {
    let mut class = class();
    assert_eq!(mark(&mut class, "tom", "ada", Presence::Present).unwrap().score, Some(2 * POINT));
    assert_eq!(mark(&mut class, "tom", "ada", Presence::Unspecified).unwrap().score, None);
}

#[test]
fn clearing_attendance_notifies_all_staff() {
    let mut class = class();
    mark(&mut class, "tom", "ada", Presence::Present).unwrap();
    class.world.events.clear();
    mark(&mut class, "tom", "ada", Presence::Unspecified).unwrap();
    assert!(class.world.events.iter().any(|event| event.audience == crate::Audience::Staff));
}

#[test]
fn attendance_never_replaces_manually_entered_grade() {
    let mut class = class();
    class.send("ines", v1::SetGradeRequest { user: "ada".into(), score: POINT, ..on("lab") }).unwrap();
    let code = open(&mut class, "tom", "").unwrap();
    assert_eq!(check_in(&mut class, "ada", &code).unwrap_err(), "WRONG_STATE");
    assert_eq!(mark(&mut class, "tom", "ada", Presence::Absent).unwrap_err(), "WRONG_STATE");
}

#[test]
fn section_ta_cannot_change_attendance_taken_elsewhere() {
    let mut class = class();
    class.limit_to("tom", &["B"]);
    assert_eq!(open(&mut class, "tom", "A").unwrap_err(), "WRONG_ROLE");
    assert_eq!(mark(&mut class, "tom", "ada", Presence::Absent).unwrap_err(), "WRONG_ROLE");
    assert_eq!(mark(&mut class, "tom", "ada", Presence::Present).unwrap().guest_in, "B");
    mark(&mut class, "tom", "ada", Presence::Unspecified).unwrap();
    mark(&mut class, "ines", "ada", Presence::Present).unwrap();
    assert_eq!(mark(&mut class, "tom", "ada", Presence::Unspecified).unwrap_err(), "WRONG_ROLE");
}

#[test]
fn section_ta_cannot_grade_homework_of_other_sections() {
    let mut class = class();
    class.limit_to("tom", &["B"]);
    class.change_settings("lab", |it| it.submission_types = vec![SubmissionType::Text.into()]);
    assert!(mark(&mut class, "tom", "ada", Presence::Present).is_err());
    let code = open(&mut class, "tom", "").unwrap();
    assert_eq!(check_in(&mut class, "ada", &code).unwrap_err(), "WRONG_ROLE");
}
