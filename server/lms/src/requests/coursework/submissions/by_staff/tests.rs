use lectern_proto::v1::{self, SubmissionType};

use crate::fixture::{Class, HOUR_MS, on};
use crate::rules::usage;
use crate::store::prelude::*;

/// Returns a class whose assignment `hw1` closed an hour ago. It allows one attempt, of text or Python files.
fn class() -> Class {
    let mut class = Class::new();
    class.assignment("hw1", 10, |it| {
        it.submission_types.push(SubmissionType::Files.into());
        (it.lock_at_ms, it.allowed_attempts, it.allowed_extensions) = (it.due_at_ms, 1, vec!["py".into()]);
    });
    class.advance(2 * HOUR_MS);
    class
}

fn request() -> v1::SubmitForStudentRequest {
    v1::SubmitForStudentRequest { user: "ada".into(), text: "my essay".into(), reason: "mailed it".into(), ..on("hw1") }
}

fn submission(class: &Class, who: &str) -> v1::Submission {
    class.view_of(who).my_submission("hw1").unwrap().submission.unwrap()
}

#[test]
fn submission_time_given_by_staff_decides_lateness() {
    let mut class = class();
    assert!(class.send("tom", request()).unwrap().late);
    let submitted_at_ms = Some(class.world.now_ms - 2 * HOUR_MS);
    let second = class.send("tom", v1::SubmitForStudentRequest { submitted_at_ms, ..request() }).unwrap();
    assert_eq!((second.attempt, second.late, second.counted.unwrap().attempt), (2, false, 2));
}

#[test]
fn staff_member_who_submitted_is_recorded() {
    let mut class = class();
    class.send("tom", request()).unwrap();
    let by_staff = submission(&class, "ada").by_staff.unwrap();
    assert_eq!((&*by_staff.staff.unwrap().username, &*by_staff.reason), ("tom", "mailed it"));
    let entries = class.view_of("ines").audit().unwrap();
    assert!(entries.iter().any(|it| it.action == "submission.by-staff" && it.reason == "mailed it"), "{entries:?}");
}

#[test]
fn files_uploaded_by_staff_belong_to_the_student() {
    let mut class = class();
    let upload_id = class.upload("tom", &[("main.py", &b"print(1)"[..])]);
    class.send("tom", v1::SubmitForStudentRequest { text: String::new(), upload_id, ..request() }).unwrap();
    let file_id = submission(&class, "ada").files.remove(0).file_id;
    assert_eq!(class.world.store.get(tables::Files, &file_id).unwrap().unwrap().owner_user_id, class.ada);
    assert_eq!(usage::student_bytes(&class.world.store, class.course_id(), UserId::new(&class.ada)).unwrap(), 8);
}

#[test]
fn invalid_or_unauthorised_staff_submissions_are_rejected() {
    let mut class = class();
    let (upload_id, future) = (class.upload("tom", &[("main.exe", &b"MZ"[..])]), Some(class.world.now_ms + HOUR_MS));
    assert_eq!(class.send("bob", request()).unwrap_err(), "WRONG_ROLE");
    for bad in [
        v1::SubmitForStudentRequest { reason: String::new(), ..request() },
        v1::SubmitForStudentRequest { text: String::new(), ..request() },
        v1::SubmitForStudentRequest { submitted_at_ms: future, ..request() },
        v1::SubmitForStudentRequest { user: "eve".into(), ..request() },
        v1::SubmitForStudentRequest { upload_id, ..request() },
    ] {
        assert!(class.send("tom", bad.clone()).is_err(), "{bad:?}");
    }
    class.put_in_toms_section("bob", "B");
    assert!(class.send("tom", request()).is_err());
}
