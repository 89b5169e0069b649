//! Tests for the cost of late work, and for asking for an extension.

use lectern_proto::v1;
use lectern_test_kit::screens::Harness;

use crate::app::program::Student;
use crate::assignments::screen::AssignmentScreen;
use crate::courses::AssignmentDetails;
use crate::quizzes;
use crate::quizzes::QuizOverview;
use crate::quizzes::screen::QuizScreen;
use crate::tests::fixtures::assignments;
use crate::tests::server::ServerMode;
use crate::tests::{HOUR_MS, NOW_MS, open, sample_assignment};

/// Answers all requests, using a late rule that deducts 100%. The student has one late day, and the teammate has none.
fn settle(harness: &mut Harness<Student>, due_ms: i64) {
    harness.serve_with(&mut ServerMode::Ready, |call| {
        call.query(|AssignmentDetails(place): &AssignmentDetails| {
            let mut assignment = assignments().into_iter().find(|it| it.slug == place.assignment).unwrap_or_default();
            let steps = vec![v1::LateStep { deduct: 10_000, ..Default::default() }];
            let rule = Some(v1::LateRule { steps, allowance: "late-days".into(), ..Default::default() });
            let student = Some(v1::PersonRef { name: "Olga".into(), ..Default::default() });
            let payers = [Some(1), None].map(|units| v1::LatePayer { student: student.clone(), units }).into();
            assignment.late_terms = Some(v1::LateTerms { rule, payers, ..Default::default() });
            assignment.mine = Some(v1::MySubmissionState { due_at_ms: Some(due_ms), ..Default::default() });
            (assignment, NOW_MS)
        });
        call.query(|_: &QuizOverview| v1::GetQuizResponse { attempts: Vec::new(), ..quizzes::tests::quiz() });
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
    harness.assert_shows("is not a duration");
    harness.type_text("d");
    harness.assert_shows("until ");
    harness.keys("tab");
    harness.type_text("flu");
    harness.keys("ctrl-s");
    let request = harness.last::<v1::RequestTimeRequest>();
    assert_eq!((request.seconds, &*request.reason), (172_800, "flu"));
    harness.answer_change::<v1::RequestTimeRequest>(Ok(v1::RequestTimeResponse::default()));
    harness.assert_shows("Extension until");
}
