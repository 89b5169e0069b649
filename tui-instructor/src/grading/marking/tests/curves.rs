//! Tests that a typed score gets the curves.

use lectern_proto::{POINT, v1};
use lectern_test_kit::screens::Harness;

use super::saving::open_grading;
use super::serve_rows;
use crate::app::Instructor;
use crate::tests::fake::{Fake, event, grade_from_request, person};
use crate::tests::keys;

/// Opens a student with a raw score of 6 and a curve of 2.
fn open_curved() -> (Harness<Instructor>, Fake) {
    let request = v1::SetGradeRequest { score: 8 * POINT, attempt: 1, base_revision: 4, ..Default::default() };
    let grade = v1::Grade { curve_points: 2 * POINT, raw_score: Some(6 * POINT), ..grade_from_request(&request) };
    let row = v1::SubmissionSummary { submitter: Some(person(0)), grade: Some(grade), ..Default::default() };

    let (mut program, mut fake) = open_grading();
    program.change(event(v1::EventKind::Grade));
    serve_rows(&mut program, &mut fake, &[row]);
    (program, fake)
}

/// Returns each saved score in whole points, and whether it keeps the curve.
fn saved(fake: &Fake) -> Vec<(i64, bool)> {
    fake.grades.iter().map(|(_, request)| (request.score / POINT, request.keep_curve)).collect()
}

#[test]
fn new_score_gets_the_curve() {
    let (mut program, mut fake) = open_curved();
    keys(&mut program, &mut fake, "7 enter");
    assert_eq!(saved(&fake), [(7, true)]);
}

/// Asking for the curves would add them to a final score.
#[test]
fn feedback_repeats_the_raw_score() {
    let (mut program, mut fake) = open_curved();
    keys(&mut program, &mut fake, "f O K ctrl-s");
    assert_eq!(saved(&fake), [(6, false)]);
}
