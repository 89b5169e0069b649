use lectern_proto::internal::v1::IdempotencyRecord;
use lectern_proto::v1::{AssignmentSettings, SubmissionType};

use super::*;
use crate::fixture::{Class, HOUR_MS, cs101, on};
use crate::store::overlay::Change;

/// The size in bytes that a recorded outcome must stay below once its long texts are omitted.
const MAX_RECORD_BYTES: usize = 2_000;

fn filler_text(length: usize) -> String {
    "word ".repeat(length / 5)
}

/// Sends a request twice with the same idempotency key. Asserts that both responses are equal and contain `texts`, and
/// that the recorded outcome is small.
fn assert_retry_restores_texts(class: &mut Class, who: &str, body: Body, texts: &[&str]) {
    let first = class.world.run_with_key(who, "k", body.clone());
    let Some(outcome::Result::Response(response)) = &first.result else { panic!("{who} is refused: {first:?}") };
    for text in texts {
        let found = response.windows(text.len()).any(|window| window == text.as_bytes());
        assert!(found, "the response contains the {}-byte text", text.len());
    }
    let user_id = class.world.user_id(who);
    let key = (&*user_id, &b"k"[..]);
    let record: IdempotencyRecord = class.world.store.get(tables::Idempotency, key).unwrap().unwrap();
    assert!(record.outcome.len() < MAX_RECORD_BYTES, "the stored outcome is too large: {} bytes", record.outcome.len());
    assert_eq!(class.world.run_with_key(who, "k", body), first);
    // Delete the record so that the next call can reuse the key.
    let deletion = Change { table: Table::Idempotency, key: tables::Idempotency.key(key), value: None };
    class.world.store.commit(vec![deletion]);
}

fn submit(text: &str, comment: &str) -> Body {
    Body::Submit(v1::SubmitRequest { text: text.into(), comment: comment.into(), ..on("hw1") })
}

#[test]
fn retry_restores_submission_text() {
    let mut class = Class::with_hw1();
    let (text, comment) = (filler_text(1_000_000), filler_text(60_000));
    assert_retry_restores_texts(&mut class, "ada", submit(&text, &comment), &[&text, &comment]);
}

#[test]
fn retry_restores_late_work_request_text() {
    let mut class = Class::new();
    let now_ms = class.world.now_ms;
    class.assignment("hw1", 10, |settings| {
        (settings.due_at_ms, settings.lock_at_ms) = (Some(now_ms - HOUR_MS), Some(now_ms - HOUR_MS));
    });
    let (text, comment) = (filler_text(1_000_000), filler_text(60_000));
    for accept in [true, false] {
        assert_retry_restores_texts(&mut class, "ada", submit(&text, &comment), &[&text, &comment]);
        let pending = v1::ListExtensionRequestsRequest { pending_only: true, ..cs101() };
        let pending = class.ask("ines", &pending);
        let decide = v1::DecideExtensionRequestRequest {
            request_id: pending.unwrap().requests[0].request_id.clone(),
            accept,
            ..cs101()
        };
        assert_retry_restores_texts(&mut class, "ines", Body::DecideExtensionRequest(decide), &[&text, &comment]);
    }
}

#[test]
fn retry_restores_feedback_posts_and_descriptions() {
    let mut class = Class::with_hw1();
    let text = filler_text(60_000);
    let grade = v1::SetGradeRequest { user: "ada".into(), feedback: text.clone(), ..on("hw1") };
    assert_retry_restores_texts(&mut class, "tom", Body::SetGrade(grade), &[&text]);
    let announcement = v1::CreateAnnouncementRequest { title: "New".into(), body: text.clone(), ..cs101() };
    assert_retry_restores_texts(&mut class, "tom", Body::CreateAnnouncement(announcement), &[&text]);
    let created = class.by("tom").announce("Room", "5").unwrap();
    let update = v1::UpdateAnnouncementRequest {
        announcement_id: created.announcement.unwrap().announcement_id,
        body: Some(text.clone()),
        ..cs101()
    };
    assert_retry_restores_texts(&mut class, "tom", Body::UpdateAnnouncement(update), &[&text]);
    let question = v1::CreateThreadRequest { title: "Why?".into(), body: text.clone(), ..cs101() };
    assert_retry_restores_texts(&mut class, "ada", Body::CreateThread(question), &[]);
    let reply = v1::ReplyThreadRequest { number: 1, body: text.clone(), ..cs101() };
    assert_retry_restores_texts(&mut class, "tom", Body::ReplyThread(reply), &[&text]);
    let settings = AssignmentSettings {
        title: "Homework".into(),
        description: text.clone(),
        submission_types: vec![SubmissionType::Text.into()],
        ..AssignmentSettings::default()
    };
    let create = v1::CreateAssignmentRequest { slug: "hw2".into(), settings: Some(settings.clone()), ..cs101() };
    assert_retry_restores_texts(&mut class, "ines", Body::CreateAssignment(create), &[&text]);
    let update = v1::UpdateAssignmentRequest { settings: Some(settings), revision: 1, ..on("hw2") };
    assert_retry_restores_texts(&mut class, "ines", Body::UpdateAssignment(update), &[&text]);
    let update = v1::UpdateCourseRequest { syllabus: Some(text.clone()), ..cs101() };
    assert_retry_restores_texts(&mut class, "ines", Body::UpdateCourse(update), &[&text]);
    let create = v1::CreateCourseRequest {
        slug: "cs102".into(),
        title: "More".into(),
        syllabus: text.clone(),
        ..Default::default()
    };
    assert_retry_restores_texts(&mut class, "root", Body::CreateCourse(create), &[&text]);
}
