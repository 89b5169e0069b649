use lectern_proto::v1::SubmissionType;

use super::*;
use crate::fixture::{Class, HOUR_MS, RunResult, cs101, on};

/// Creates a class in which `hw1` was due two hours ago and closed one hour ago. Ada has since sent a file. Returns the
/// class and her late-work request.
fn class() -> (Class, v1::ExtensionRequest) {
    let mut class = Class::new();
    let now_ms = class.world.now_ms;
    class.assignment("hw1", 10, |settings| {
        settings.submission_types = vec![SubmissionType::Text.into(), SubmissionType::Files.into()];
        settings.due_at_ms = Some(now_ms - 2 * HOUR_MS);
        settings.lock_at_ms = Some(now_ms - HOUR_MS);
        settings.allowed_attempts = 1;
    });
    let pending = class.submit_files("ada", "hw1", &[("a.txt", b"bytes")]).unwrap().extension_request.unwrap();
    (class, pending)
}

fn decide(
    class: &mut Class,
    who: &str,
    request_id: &str,
    accept: bool,
) -> RunResult<v1::DecideExtensionRequestResponse> {
    let request = v1::DecideExtensionRequestRequest {
        request_id: request_id.into(),
        accept,
        reason: "was ill".into(),
        ..cs101()
    };
    class.send(who, request)
}

fn list(class: &Class, who: &str, pending_only: bool) -> Vec<v1::ExtensionRequest> {
    class.ask(who, &v1::ListExtensionRequestsRequest { pending_only, ..on("hw1") }).unwrap().requests
}

#[test]
fn accepted_request_keeps_original_submission_time() {
    let (mut class, pending) = class();
    let offered_at_ms = class.world.now_ms;
    class.world.now_ms += 24 * HOUR_MS;
    let decided = decide(&mut class, "ines", &pending.request_id, true).unwrap();
    let submission = decided.submission.unwrap();
    assert_eq!((submission.submitted_at_ms, submission.late, submission.attempt), (offered_at_ms, true, 1));
    assert_eq!(submission.stamped_at_ms, class.world.now_ms);
    assert_eq!(submission.files, pending.files);
    assert_eq!(decided.request.unwrap().state(), ExtensionState::Accepted);
    assert_eq!(class.world.store.len(Table::NeedsGrading), 1);
    let entry = class.ask("ines", &v1::ListAuditRequest { ..cs101() }).unwrap().entries.remove(0);
    assert_eq!((&*entry.subject, &*entry.after, &*entry.reason), ("cs101/hw1 ada", "accepted", "was ill"));
}

/// Returns whether Ada's late work is shown as pending on her home screen, assignment list and grade list, in that
/// order.
fn shown_as_pending(class: &Class) -> [bool; 3] {
    let home = class.view_of("ada").home().unwrap();
    let listed = class.view_of("ada").assignments().unwrap();
    let grades = class.view_of("ada").my_grades().unwrap();
    [
        home.due.iter().any(|item| item.late_work_waits),
        listed[0].mine.is_some_and(|mine| mine.late_work_waits),
        grades.grades[0].late_work_waits,
    ]
}

#[test]
fn late_work_shows_as_pending_until_decided() {
    let (mut class, pending) = class();
    assert_eq!(shown_as_pending(&class), [true; 3]);
    decide(&mut class, "ines", &pending.request_id, false).unwrap();
    assert_eq!(shown_as_pending(&class), [false; 3]);
}

#[test]
fn declining_is_final_but_keeps_files() {
    let (mut class, pending) = class();
    assert!(decide(&mut class, "ines", &pending.request_id, false).unwrap().submission.is_none());
    assert_eq!(decide(&mut class, "ines", &pending.request_id, true).unwrap_err(), "WRONG_STATE");
    assert_eq!(list(&class, "ada", false)[0].state(), ExtensionState::Declined);
    assert_eq!(list(&class, "tom", true), []);
    assert_eq!(class.world.store.len(Table::Submissions), 0);
    assert!(class.can_open("ada", &pending.files[0].file_id), "the work is not thrown away");
}

#[test]
fn older_request_cannot_replace_newer_submission() {
    let (mut class, first) = class();
    class.world.now_ms += HOUR_MS;
    let second = class.submit("ada", "hw1", "better", "").unwrap().extension_request.unwrap();
    decide(&mut class, "ines", &second.request_id, true).unwrap();
    assert_eq!(decide(&mut class, "ines", &first.request_id, true).unwrap_err(), "WRONG_STATE");
    assert_eq!(list(&class, "tom", true).len(), 1, "the request is still pending");
    decide(&mut class, "ines", &first.request_id, false).unwrap();
}

/// The response tells the instructor which attempt counts.
#[test]
fn accepting_late_work_keeps_on_time_attempt() {
    let (mut class, _) = class();
    let ends_ms = Some(class.world.now_ms + HOUR_MS);
    class.change_settings("hw1", |settings| {
        (settings.due_at_ms, settings.lock_at_ms, settings.allowed_attempts) = (ends_ms, ends_ms, 0);
    });
    class.submit("bob", "hw1", "in time", "").unwrap();
    class.world.now_ms += 2 * HOUR_MS;
    let offered = class.submit("bob", "hw1", "better", "").unwrap().extension_request.unwrap();
    let decided = decide(&mut class, "ines", &offered.request_id, true).unwrap();
    assert_eq!((decided.submission.unwrap().attempt, decided.counted.unwrap().attempt), (2, 1));
}

#[test]
fn only_instructors_decide_requests() {
    let (mut class, pending) = class();
    for who in ["ada", "tom"] {
        assert_eq!(decide(&mut class, who, &pending.request_id, true).unwrap_err(), "WRONG_ROLE", "{who}");
    }
    assert_eq!(decide(&mut class, "eve", &pending.request_id, true).unwrap_err(), "NOT_FOUND");
    assert_eq!(decide(&mut class, "ines", "nothing", true).unwrap_err(), "NOT_FOUND");
}

#[test]
fn students_see_only_own_requests() {
    let (mut class, _) = class();
    class.submit("bob", "hw1", "my text", "").unwrap();
    assert_eq!(list(&class, "tom", true).len(), 2);
    assert_eq!(list(&class, "tom", false).len(), 2);
    for who in ["ada", "bob"] {
        let own = list(&class, who, true);
        assert_eq!(own.len(), 1);
        assert_eq!(own[0].requester.as_ref().unwrap().username, who);
    }
    let pending = class.world.query("tom", |view| {
        let access = CourseAccess::open(view.store, view.actor, "cs101")?;
        Ok(pending_count(view.store, &access, 100)?)
    });
    assert_eq!(pending, Ok(2));
}

#[test]
fn number_of_requests_per_student_is_limited() {
    let (mut class, _) = class();
    for number in 1..limits::EXTENSION_REQUESTS {
        class.submit("ada", "hw1", &format!("text {number}"), "").unwrap();
    }
    assert_eq!(class.submit("ada", "hw1", "one more", "").unwrap_err(), "TOO_MANY");
}
