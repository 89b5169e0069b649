//! Tests that a typed score replaces a curve only if the grader says so.

use lectern_proto::{POINT, v1};
use lectern_tui_kit::testkit::Harness;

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
fn new_score_asks_about_the_curve() {
    for (answer, expected) in [("y", vec![(7, true)]), ("n", vec![(7, false)]), ("enter esc", vec![])] {
        let (mut program, mut fake) = open_curved();
        keys(&mut program, &mut fake, "7 enter");
        program.assert_shows("The score is 8 (raw score 6, curve +2).");

        keys(&mut program, &mut fake, answer);
        assert_eq!(saved(&fake), expected, "{answer}");
    }
}

#[test]
fn extra_credit_is_confirmed_before_the_curve() {
    let (mut program, mut fake) = open_curved();
    keys(&mut program, &mut fake, "1 2 enter y");
    program.assert_shows("Keep the curve for");

    keys(&mut program, &mut fake, "y");
    assert_eq!(saved(&fake), [(12, true)]);
}

#[test]
fn feedback_repeats_a_score_that_keeps_the_curve() {
    let (mut program, mut fake) = open_curved();
    keys(&mut program, &mut fake, "f O K ctrl-s");
    assert_eq!(saved(&fake), [(6, true)]);
}
