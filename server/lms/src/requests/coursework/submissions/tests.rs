use lectern_proto::internal::v1::{Outcome, outcome};
use lectern_proto::{
    CHUNK_BYTES,
    v1::{CourseState, ExtensionState, WorkflowState},
};
use prost::Message;

use crate::fixture::files::{bytes, chunk, declare, submit_body};
use crate::fixture::{Class, HOUR_MS, RunResult, on};
use crate::requests::coursework::files::open_file;

use super::*;

/// Returns a class whose `hw1` accepts text and files. `hw1` opens now, is due in one hour and closes in two hours.
pub(super) fn class() -> Class {
    class_with(|_| {})
}

fn class_with(change: impl FnOnce(&mut AssignmentSettings)) -> Class {
    let mut class = Class::new();
    let now_ms = class.world.now_ms;
    class.assignment("hw1", 10, |settings| {
        settings.submission_types = vec![SubmissionType::Text.into(), SubmissionType::Files.into()];
        settings.unlock_at_ms = Some(now_ms);
        settings.lock_at_ms = Some(now_ms + 2 * HOUR_MS);
        change(settings);
    });
    class
}

fn submitted(response: RunResult<v1::SubmitResponse>) -> v1::Submission {
    let response = response.unwrap();
    assert!(response.extension_request.is_none());
    response.submission.unwrap()
}

fn attempts_of(class: &Class, who: &str) -> v1::ListAttemptsResponse {
    class.view_of(who).attempts("hw1").unwrap()
}

#[test]
fn text_submission_has_all_receipt_fields() {
    let mut class = class();
    let submission = submitted(class.submit("ada", "hw1", "my work", ""));
    let due = class.world.now_ms + HOUR_MS;
    assert_eq!((submission.attempt, &*submission.text, submission.late), (1, "my work", false));
    assert_eq!(submission.text_digest, blake3::hash(b"my work").as_bytes());
    assert_eq!((submission.submitted_at_ms, submission.due_at_ms), (class.world.now_ms, Some(due)));
    assert_eq!((submission.index, submission.term), (class.world.index, 1));
    assert_eq!(submission.submitter.unwrap().username, "ada");
    let event = &class.world.events[0];
    assert_eq!((event.kind, &event.audience), (EventKind::Submission, &Audience::UserAndStaff(class.ada.clone())));
    assert_eq!(submitted(class.submit("ada", "hw1", "better", "")).attempt, 2);
    let texts: Vec<String> = attempts_of(&class, "ada").attempts.into_iter().map(|attempt| attempt.text).collect();
    assert_eq!(texts, ["my work", "better"]);
}

#[test]
fn only_owner_and_staff_read_submitted_files() {
    let mut class = class();
    let data = bytes(1, 2 * CHUNK_BYTES + 9);
    let submission = submitted(class.submit_files("ada", "hw1", &[("a.pdf", &data), ("empty.txt", b"")]));
    assert_eq!(submission.files[0].digest, blake3::hash(&data).as_bytes());
    assert_eq!(submission.files[1].size, 0);
    let read = |who: &str| class.world.query(who, |view| open_file(view, &submission.files[0].file_id));
    for reader in ["ada", "tom", "ines", "root"] {
        assert_eq!(read(reader).unwrap().chunk_digests.len(), 3, "{reader}");
    }
    for stranger in ["bob", "eve"] {
        assert_eq!(read(stranger).unwrap_err(), "NOT_FOUND", "{stranger}");
    }
}

#[test]
fn pledge_time_is_used_if_upload_ends_after_closing() {
    let mut class = class_with(|settings| settings.lock_at_ms = settings.due_at_ms);
    let files: &[(&str, &[u8])] = &[("a", b"bytes")];
    let pledged_at = class.world.now_ms + HOUR_MS - 60_000;
    class.world.now_ms = pledged_at;
    let pledge = class.pledge("ada", "hw1", files).unwrap();
    assert!(!pledge.after_lock);
    class.world.now_ms += 30 * 60_000;
    class.send_chunks("ada", pledge.upload.as_ref().unwrap(), files);
    assert_eq!(attempts_of(&class, "ada").pledges.len(), 1);
    assert!(attempts_of(&class, "ada").attempts.is_empty(), "a pledge doesn't count as a submission");
    let submission = submitted(class.submit("ada", "hw1", "", &pledge.pledge_id));
    assert_eq!((submission.submitted_at_ms, submission.late), (pledged_at, false));
    assert_eq!(submission.stamped_at_ms, class.world.now_ms);
    assert!(attempts_of(&class, "ada").pledges.is_empty());
}

/// The upload window is one hour, but it is extended while chunks keep arriving.
#[test]
fn slow_upload_is_still_on_time() {
    const CHUNKS: u32 = 16;
    let mut class = class_with(|settings| settings.lock_at_ms = settings.due_at_ms);
    let data = bytes(1, CHUNKS as usize * CHUNK_BYTES);
    let pledged_at = class.world.now_ms;
    let pledge = class.pledge("ada", "hw1", &[("a", &data)]).unwrap();
    let upload_id = pledge.upload.unwrap().upload_id;
    for index in 0..CHUNKS {
        class.advance(255_000);
        class.put_chunk("ada", chunk(&upload_id, 0, index, &data)).unwrap();
        assert_eq!(attempts_of(&class, "ada").pledges.len(), 1, "chunk {index}");
    }
    assert!(class.world.now_ms > pledged_at + HOUR_MS);
    let submission = submitted(class.submit("ada", "hw1", "", &pledge.pledge_id));
    assert_eq!((submission.submitted_at_ms, submission.late), (pledged_at, false));
}

/// The error is the same before and after the background job deletes the pledge.
#[test]
fn rejects_expired_pledge() {
    let mut class = class();
    let pledge_id = class.pledge_and_send("ada", "hw1");
    class.world.now_ms += limits::UPLOAD_WINDOW_MS + 1;
    assert!(attempts_of(&class, "ada").pledges.is_empty());
    assert_eq!(class.submit("ada", "hw1", "", &pledge_id), Err("UPLOAD_EXPIRED".into()));
    class.advance(0);
    assert_eq!(class.submit("ada", "hw1", "", &pledge_id), Err("UPLOAD_EXPIRED".into()));
}

#[test]
fn submission_is_late_after_grace_period() {
    let mut class = class();
    class.world.now_ms += HOUR_MS + 60_000;
    assert!(!submitted(class.submit("ada", "hw1", "in the grace", "")).late);
    class.world.now_ms += 1;
    assert!(submitted(class.submit("ada", "hw1", "after it", "")).late);
}

#[test]
fn submitting_after_closing_creates_late_work_request() {
    let mut class = class();
    class.world.now_ms += 2 * HOUR_MS + 1;
    assert!(class.pledge("ada", "hw1", &[("a", b"bytes")]).unwrap().after_lock);
    let response = class.submit_files("ada", "hw1", &[("a", b"bytes")]).unwrap();
    assert!(response.submission.is_none());
    let late_request = response.extension_request.unwrap();
    assert_eq!((late_request.state(), late_request.offered_at_ms), (ExtensionState::Pending, class.world.now_ms));
    assert_eq!(late_request.files[0].name, "a");
    assert!(attempts_of(&class, "ada").attempts.is_empty());
    assert_eq!(class.world.store.len(Table::NeedsGrading), 0);
}

#[test]
fn due_date_during_outage_is_extended() {
    let mut class = class();
    class.world.now_ms += HOUR_MS + 90_000;
    class.end_outage(100_000);
    let submission = submitted(class.submit("ada", "hw1", "at last", ""));
    assert_eq!((submission.due_at_ms, submission.late), (Some(class.world.now_ms + 60_000), false));
    class.world.now_ms += 120_001;
    assert!(submitted(class.submit("ada", "hw1", "later", "")).late);
}

#[test]
fn rejects_submission_before_assignment_opens() {
    let mut class = class_with(|settings| settings.unlock_at_ms = settings.unlock_at_ms.map(|at| at + 1));
    assert_eq!(class.submit("ada", "hw1", "early", ""), Err("NOT_UNLOCKED".into()));
    assert_eq!(class.pledge("ada", "hw1", &[("a", b"x")]).unwrap_err(), "NOT_UNLOCKED");
    class.world.now_ms += 1;
    submitted(class.submit("ada", "hw1", "in time", ""));
}

#[test]
fn enforces_attempt_limit() {
    let mut class = class_with(|settings| settings.allowed_attempts = 2);
    let pledge_id = class.pledge_and_send("ada", "hw1");
    submitted(class.submit("ada", "hw1", "one", ""));
    submitted(class.submit("ada", "hw1", "two", ""));
    assert_eq!(class.submit("ada", "hw1", "three", ""), Err("NO_ATTEMPTS_LEFT".into()));
    assert_eq!(class.submit("ada", "hw1", "", &pledge_id), Err("NO_ATTEMPTS_LEFT".into()));
    assert_eq!(class.pledge("ada", "hw1", &[("b", b"x")]).unwrap_err(), "NO_ATTEMPTS_LEFT");
    submitted(class.submit("bob", "hw1", "one", ""));
}

#[test]
fn enforces_submission_type_and_file_limits() {
    let mut class = class_with(|settings| {
        settings.submission_types = vec![SubmissionType::Files.into()];
        settings.allowed_extensions = vec!["pdf".into(), "tar.gz".into()];
        settings.max_file_bytes = 10;
    });
    assert_eq!(class.submit("ada", "hw1", "a text", ""), Err("WRONG_TYPE".into()));
    for name in ["a.txt", "pdf", "a.pdf.exe", "a.gz"] {
        assert_eq!(class.pledge("ada", "hw1", &[(name, b"x")]).unwrap_err(), "WRONG_TYPE", "{name}");
    }
    assert_eq!(class.pledge("ada", "hw1", &[("a.pdf", &[0; 11])]).unwrap_err(), "TOO_LARGE");
    assert!(class.pledge("ada", "hw1", &[("a.PDF", &[0; 10]), ("b.tar.gz", b"x")]).is_ok());
    let directory = v1::PledgeRequest { files: vec![declare("src/a.pdf", b"x")], directory: true, ..on("hw1") };
    assert!(class.send("bob", directory).is_ok());
}

#[test]
fn file_paths_are_kept_when_directory_is_submitted() {
    let mut class = class_with(|settings| settings.submission_types = vec![SubmissionType::Directory.into()]);
    let files: &[(&str, &[u8])] = &[("src/a.c", b"x"), ("src/b.c", b"y")];
    let request = v1::PledgeRequest {
        files: files.iter().map(|(name, data)| declare(name, data)).collect(),
        directory: true,
        ..on("hw1")
    };
    let pledge = class.send("ada", request).unwrap().pledge.unwrap();
    class.send_chunks("ada", pledge.upload.as_ref().unwrap(), files);
    let submission = submitted(class.submit("ada", "hw1", "", &pledge.pledge_id));
    assert!(submission.directory);
    assert_eq!(submission.files.iter().map(|file| &*file.name).collect::<Vec<_>>(), ["src/a.c", "src/b.c"]);
}

#[test]
fn rejects_overlong_or_invalid_text() {
    let mut class = class_with(|settings| settings.max_text_bytes = 10);
    assert_eq!(class.submit("ada", "hw1", "eleven byte", ""), Err("TOO_LONG".into()));
    assert_eq!(class.submit("ada", "hw1", "\u{1b}[2J", ""), Err("INVALID_ARGUMENT".into()));
    assert_eq!(class.submit("ada", "hw1", "", ""), Err("INVALID_ARGUMENT".into()));
    submitted(class.submit("ada", "hw1", "ten bytes!", ""));
}

#[test]
fn only_enrolled_students_can_submit() {
    let mut class = class();
    for (who, reason) in [("ines", "WRONG_ROLE"), ("tom", "WRONG_ROLE"), ("root", "WRONG_ROLE"), ("eve", "NOT_FOUND")] {
        assert_eq!(class.submit(who, "hw1", "text", ""), Err(reason.into()), "{who}");
        assert_eq!(class.pledge(who, "hw1", &[("a", b"x")]).unwrap_err(), reason, "{who}");
    }
    class.set_course_state(CourseState::Completed);
    assert_eq!(class.submit("ada", "hw1", "text", ""), Err("WRONG_STATE".into()));
    let mut hidden = class_with(|settings| settings.published = false);
    assert_eq!(hidden.submit("ada", "hw1", "text", ""), Err("NOT_FOUND".into()));
}

#[test]
fn repeated_idempotency_key_creates_one_attempt() {
    let mut class = class();
    let attempt = |outcome: Outcome| match outcome.result {
        Some(outcome::Result::Response(bytes)) => v1::SubmitResponse::decode(&*bytes).unwrap().submission.unwrap(),
        other => panic!("{other:?}"),
    };
    let first = attempt(class.world.run_with_key("ada", "key", submit_body("hw1", "text", "")));
    let again = attempt(class.world.run_with_key("ada", "key", submit_body("hw1", "text", "")));
    assert_eq!(first, again);
    assert_eq!(attempts_of(&class, "ada").attempts.len(), 1);
    assert!(class.world.events.is_empty());
}

#[test]
fn withdrawn_pledge_cannot_be_submitted() {
    let mut class = class();
    let pledge = class.pledge("ada", "hw1", &[("a", b"x")]).unwrap();
    let withdraw = || v1::WithdrawPledgeRequest { pledge_id: pledge.pledge_id.clone() };
    assert_eq!(class.send("bob", withdraw()).unwrap_err(), "NOT_FOUND");
    class.send("ada", withdraw()).unwrap();
    assert_eq!(class.world.events[0].kind, EventKind::Pledge);
    assert_eq!(class.send("ada", withdraw()).unwrap_err(), "NOT_FOUND");
    assert_eq!(class.submit("ada", "hw1", "", &pledge.pledge_id), Err("UPLOAD_EXPIRED".into()));
}

#[test]
fn staff_can_list_all_or_ungraded_submissions() {
    let mut class = class();
    submitted(class.submit("ada", "hw1", "text", ""));
    class.world.now_ms += HOUR_MS + 60_001;
    let request = |needs_grading| v1::ListSubmissionsRequest { needs_grading, ..on("hw1") };
    let all = class.ask("tom", &request(false)).unwrap().submissions;
    let states: Vec<_> =
        all.iter().map(|it| (&*it.submitter.as_ref().unwrap().username, it.state(), it.missing)).collect();
    assert_eq!(states, [("ada", WorkflowState::Submitted, false), ("bob", WorkflowState::Unsubmitted, true)]);
    let waiting = class.ask("tom", &request(true)).unwrap().submissions;
    assert_eq!(waiting.len(), 1);
    assert_eq!(class.ask("ada", &request(false)).unwrap_err(), "WRONG_ROLE");
    let mut page = v1::ListSubmissionsRequest { page_size: 1, ..request(false) };
    let first = class.ask("tom", &page).unwrap();
    page.page_token = first.next_page_token;
    let second = class.ask("tom", &page).unwrap();
    assert_eq!(second.submissions[0].submitter.as_ref().unwrap().username, "bob");
    assert_eq!(second.next_page_token, "", "only staff remain, so there is no next page");
}

#[test]
fn student_reads_only_own_attempts() {
    let mut class = class();
    submitted(class.submit("ada", "hw1", "one", ""));
    submitted(class.submit("ada", "hw1", "two", ""));
    let get = |who: &str, user: &str, attempt| {
        class.ask(who, &v1::GetSubmissionRequest { user: user.into(), attempt, ..on("hw1") })
    };
    assert_eq!(get("ada", "", 0).unwrap().submission.unwrap().text, "two");
    assert_eq!(get("ada", "ada", 1).unwrap().submission.unwrap().text, "one");
    assert_eq!(get("tom", "ada", 1).unwrap().attempts, 2);
    assert_eq!(get("bob", "ada", 0).unwrap_err(), "WRONG_ROLE");
    for (who, user, attempt) in [("bob", "", 0), ("ada", "", 3), ("tom", "nobody", 0), ("tom", "eve", 0)] {
        assert_eq!(get(who, user, attempt).unwrap_err(), "NOT_FOUND", "{who} {user} {attempt}");
    }
}

#[test]
fn rejects_text_changed_after_pledge() {
    let mut class = class();
    let pledge = |text_digest: Vec<u8>| v1::PledgeRequest { files: vec![declare("a", b"x")], text_digest, ..on("hw1") };
    let digest = blake3::hash(b"written in time").as_bytes().to_vec();
    assert_eq!(class.send("ada", pledge(vec![1])).unwrap_err(), "INVALID_ARGUMENT");
    let pledged = class.send("ada", pledge(digest)).unwrap().pledge.unwrap();
    class.send_chunks("ada", pledged.upload.as_ref().unwrap(), &[("a", b"x")]);
    class.world.now_ms += 30 * 60_000;
    assert_eq!(class.submit("ada", "hw1", "written later", &pledged.pledge_id), Err("DIGEST_MISMATCH".into()));
    let submission = submitted(class.submit("ada", "hw1", "written in time", &pledged.pledge_id));
    assert_eq!(submission.submitted_at_ms, pledged.pledged_at_ms);
}

#[test]
fn rejects_comment_changed_after_pledge() {
    let mut class = class();
    let mut pledge_and_submit = |pledged: &str, comment: &str| {
        let digest = if pledged.is_empty() { Vec::new() } else { blake3::hash(pledged.as_bytes()).as_bytes().to_vec() };
        let request = v1::PledgeRequest { files: vec![declare("a", b"x")], comment_digest: digest, ..on("hw1") };
        let pledge = class.send("ada", request).unwrap().pledge.unwrap();
        class.send_chunks("ada", pledge.upload.as_ref().unwrap(), &[("a", b"x")]);
        class.world.now_ms += 1_000;
        let request = v1::SubmitRequest { pledge_id: pledge.pledge_id, comment: comment.into(), ..on("hw1") };
        class.send("ada", request).map(|reply| reply.submission.unwrap().comment)
    };
    assert_eq!(pledge_and_submit("", "the rest of my essay"), Err("DIGEST_MISMATCH".into()));
    assert_eq!(pledge_and_submit("a note", "another note"), Err("DIGEST_MISMATCH".into()));
    assert_eq!(pledge_and_submit("a note", "a note"), Ok("a note".into()));
    assert_eq!(pledge_and_submit("a note", ""), Ok(String::new()), "submitting less than was pledged is allowed");
}

#[test]
fn assignment_with_pending_upload_cannot_be_deleted() {
    let mut class = class();
    class.pledge("ada", "hw1", &[("a", b"x")]).unwrap();
    let refused = class.send("ines", v1::DeleteAssignmentRequest { ..on("hw1") });
    assert_eq!(refused.unwrap_err(), "WRONG_STATE");
}
