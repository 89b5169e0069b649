//! Tests for the cost of late work, and for asking for an extension.

use lectern_proto::v1;
use lectern_tui_kit::screen::Work;
use lectern_tui_kit::testkit::Harness;

use super::server::{ServerMode, respond};
use super::{HOUR_MS, NOW_MS, open, sample_assignment};
use crate::effects::{Effect, Message};
use crate::program::Student;
use crate::screens::assignment::AssignmentScreen;
use crate::screens::quiz::QuizScreen;

/// Answers all requests, using a late rule that deducts 100%. The student has one late day, and the teammate has none.
fn settle(harness: &mut Harness<Student>, due_ms: i64) {
    harness.settle(|effect| {
        let mut messages = respond(ServerMode::Ready, effect)?;
        for message in &mut messages {
            match message {
                Message::Assignment(Ok((assignment, _))) => {
                    let steps = vec![v1::LateStep { deduct: 10_000, ..Default::default() }];
                    let rule = Some(v1::LateRule { steps, allowance: "late-days".into(), ..Default::default() });
                    let student = Some(v1::PersonRef { name: "Olga".into(), ..Default::default() });
                    let payers = [Some(1), None].map(|units| v1::LatePayer { student: student.clone(), units }).into();
                    assignment.late_terms = Some(v1::LateTerms { rule, payers, ..Default::default() });
                    assignment.mine = Some(v1::MySubmissionState { due_at_ms: Some(due_ms), ..Default::default() });
                }
                Message::Quiz(Ok(quiz)) => quiz.attempts.clear(),
                _ => {}
            }
        }
        Some(messages)
    });
}

#[test]
fn late_submission_prompt_mentions_teammate() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    settle(&mut harness, NOW_MS - HOUR_MS);
    harness.keys("e");
    settle(&mut harness, NOW_MS - HOUR_MS);
    harness.keys("ctrl-s ctrl-s");
    harness.assert_shows("Submit cs101/hw2?");
    harness.assert_shows("Olga");
}

#[test]
fn overdue_quiz_shows_cost_in_late_days() {
    let mut harness = open(QuizScreen::new(sample_assignment()));
    settle(&mut harness, NOW_MS - HOUR_MS);
    harness.assert_shows("Finishing now uses 1 late day");
}

#[test]
fn student_can_request_extension_only_before_due_date() {
    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    settle(&mut harness, NOW_MS - HOUR_MS);
    harness.keys("m");
    harness.assert_shows("The due date has passed.");

    let mut harness = open(AssignmentScreen::new(sample_assignment()));
    settle(&mut harness, NOW_MS + HOUR_MS);
    harness.keys("m");
    harness.type_text("2");
    harness.keys("ctrl-s");
    harness.assert_shows("is not a length of time");
    harness.type_text("d");
    harness.assert_shows("until ");
    harness.keys("tab");
    harness.type_text("flu");
    harness.keys("ctrl-s");
    let sent =
        harness.take(|effect| matches!(effect, Effect::RequestTime { .. })).expect("the extension request is sent");
    let Work::Program(Effect::RequestTime { request, .. }) = &sent.work else { panic!("{sent:?}") };
    assert_eq!((request.seconds, &*request.reason), (172_800, "flu"));
    harness.finish(&sent, vec![Message::TimeRequested(Ok(Box::default()))]);
    harness.assert_shows("Extension until");
}
