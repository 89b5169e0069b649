//! Reads an assignment's curves, and splits a grade into its raw score and what they add.
//!
//! A curve is a rule of the assignment. A grade only stores the result: its `entered_score` includes what the curves add,
//! so the score is always `entered_score` minus the late penalty.

use lectern_grading::curve::{self, Effect, FixedCurve};
use lectern_grading::derive::Score;
use lectern_proto::internal::v1::curve_record::How;
use lectern_proto::internal::v1::{AssignmentRecord, CurveRecord, CurvesRecord, FactorRecord, GradeRecord};

use crate::records::assignment::points_possible;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::store::prelude::*;

pub(crate) fn read(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<CurvesRecord> {
    Ok(store.get(tables::Curves, (assignment.course_id(), assignment.id()))?.unwrap_or_default())
}

/// Returns the score before the late penalty and the curves, as the student sees it. In a frozen grade, that is the kept
/// one.
pub(crate) fn shown_raw_score(grade: &GradeRecord) -> i64 {
    grade.entered_score - grade.curve_points
}

/// Returns `grade` with a new raw score, as if it had no late penalty, no curves and no kept score.
pub(crate) fn with_raw_score(grade: GradeRecord, raw_score: i64) -> GradeRecord {
    GradeRecord {
        raw_score: Some(raw_score),
        entered_score: raw_score,
        points_deducted: 0,
        curve_points: 0,
        kept: None,
        is_frozen: false,
        is_pinned: false,
        ..grade
    }
}

/// Returns `grade` showing a derived score.
pub(crate) fn showing(grade: GradeRecord, score: &Score) -> GradeRecord {
    GradeRecord {
        entered_score: score.entered + score.curved,
        points_deducted: score.deducted,
        curve_points: score.curved,
        ..grade
    }
}

/// Returns `grade` with these curves applied anew. They come last, so nothing else about the grade changes.
pub(crate) fn apply(record: &CurvesRecord, assignment: &AssignmentRecord, grade: GradeRecord) -> GradeRecord {
    if Origin::of(&grade) == Origin::Missing {
        return grade;
    }

    let raw_score = shown_raw_score(&grade);
    let curves = to_apply(record, assignment, grade.user_id(), &grade.skipped_curve_ids);
    let curve_points = curve::gain(&curves, raw_score - grade.points_deducted);
    GradeRecord { entered_score: raw_score + curve_points, curve_points, ..grade }
}

pub(crate) fn is_for(curve: &CurveRecord, user_id: &UserId) -> bool {
    let lists = |user_ids: &[String]| user_ids.binary_search_by(|it| UserId::new(it).cmp(user_id)).is_ok();
    if curve.is_for_class { !lists(&curve.except_user_ids) } else { lists(&curve.user_ids) }
}

/// Returns the ids of the curves that are for a student. A final score skips these.
pub(crate) fn ids_for(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<Vec<String>> {
    let curves = read(store, assignment)?.curves.into_iter();
    Ok(curves.filter(|curve| is_for(curve, user_id)).map(|curve| curve.change_id).collect())
}

/// Returns the curves that apply to a student's score, in order.
pub(crate) fn to_apply(
    record: &CurvesRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    skipped_ids: &[String],
) -> Vec<FixedCurve> {
    let applies = |curve: &&CurveRecord| is_for(curve, user_id) && !skipped_ids.contains(&curve.change_id);
    record.curves.iter().filter(applies).filter_map(|curve| effect(curve, assignment)).collect()
}

/// Returns what a curve does to a score out of the assignment's current points.
pub(crate) fn effect(curve: &CurveRecord, assignment: &AssignmentRecord) -> Option<FixedCurve> {
    let effect = match curve.how? {
        How::Add(points) => Effect::Add(points),
        How::AtLeast(min_score) => Effect::AtLeast(min_score),
        How::Factor(FactorRecord { numerator, denominator, step }) => Effect::Factor { numerator, denominator, step },
    };
    let fixed = FixedCurve::new(effect, curve.max_score, curve.skips_zeros);

    // A quiz's scores keep their points when questions are added or removed.
    if quiz::is_quiz(assignment) {
        return Some(fixed);
    }
    Some(fixed.rescaled(curve.out_of, points_possible(assignment)))
}

/// Returns `record` with what `curve` does.
pub(crate) fn with_effect(record: CurveRecord, curve: FixedCurve) -> CurveRecord {
    let how = match curve.effect {
        Effect::Add(points) => How::Add(points),
        Effect::AtLeast(min_score) => How::AtLeast(min_score),
        Effect::Factor { numerator, denominator, step } => How::Factor(FactorRecord { numerator, denominator, step }),
    };
    CurveRecord { how: Some(how), max_score: curve.max_score, skips_zeros: curve.skips_zeros, ..record }
}
