//! Reads and edits the curves that a grade keeps.
//!
//! A grade's `entered_score` includes what its curves add, so the score is always `entered_score` minus the late penalty.
//! Rules that need the score beneath the curves use [`raw_score`]. Curves from before release 0.5 aren't kept: they
//! became part of a typed score.

use lectern_grading::curve::{Effect, FixedCurve};
use lectern_grading::derive::Score;
use lectern_grading::points;
use lectern_proto::internal::v1::curve_record::How;
use lectern_proto::internal::v1::{CurveRecord, CurvedRecord, FactorRecord, GradeRecord};

/// Returns what curves add to the grade.
pub(crate) fn added_points(grade: &GradeRecord) -> i64 {
    grade.curved.as_ref().map_or(0, |curved| curved.points)
}

/// Returns the score before the late penalty and the curves.
pub(crate) fn raw_score(grade: &GradeRecord) -> i64 {
    grade.entered_score - added_points(grade)
}

/// Returns the least that the grade scores with a late penalty of `deducted`. A late rule's floor may leave more.
pub(crate) fn min_score_after(grade: &GradeRecord, deducted: i64) -> i64 {
    let uncurved = raw_score(grade) - deducted;
    to_apply(grade.curved.as_ref()).iter().fold(uncurved, |score, curve| curve.apply(score))
}

/// Returns `grade` with a raw score and curves that are yet to be applied to it.
pub(crate) fn with_raw_score(grade: GradeRecord, raw_score: i64, curved: Option<CurvedRecord>) -> GradeRecord {
    let curved = curved.map(|curved| CurvedRecord { points: 0, ..curved });
    GradeRecord { entered_score: raw_score, curved, ..grade }
}

/// Returns `grade` with the points of a derived score.
pub(crate) fn with_score(grade: GradeRecord, score: &Score) -> GradeRecord {
    GradeRecord {
        entered_score: score.entered + score.curved,
        points_deducted: score.deducted,
        curved: grade.curved.map(|curved| CurvedRecord { points: score.curved, ..curved }),
        ..grade
    }
}

/// Returns the grade's curves for a raw score that is scaled from `former` points to `possible`.
pub(crate) fn scaled(grade: &GradeRecord, former: i64, possible: i64) -> Option<CurvedRecord> {
    Some(scale(grade.curved.clone()?, former, possible))
}

/// Scales the curves that a typed score has replaced, so that they match the class's if they return.
pub(crate) fn scale_dropped(grade: &mut GradeRecord, former: i64, possible: i64) {
    if let Some(replaced) = &mut grade.replaced {
        replaced.curved = replaced.curved.take().map(|curved| scale(curved, former, possible));
    }
}

fn scale(curved: CurvedRecord, former: i64, possible: i64) -> CurvedRecord {
    let out_of = points::share(curved.out_of, former, possible).unwrap_or(curved.out_of);
    CurvedRecord { out_of, ..curved }
}

/// Returns `record` with the effect and the cap of `curve`.
pub(crate) fn with_effect(record: CurveRecord, curve: FixedCurve) -> CurveRecord {
    let how = match curve.effect {
        Effect::Add(points) => How::Add(points),
        Effect::AtLeast(min_score) => How::AtLeast(min_score),
        Effect::Factor { numerator, denominator, step } => How::Factor(FactorRecord { numerator, denominator, step }),
    };
    CurveRecord { how: Some(how), max_score: curve.max_score, ..record }
}

/// Returns the grade's curves, or an empty list to add the first one to.
pub(crate) fn of_grade(grade: &GradeRecord) -> CurvedRecord {
    grade.curved.clone().unwrap_or(CurvedRecord { out_of: grade.points_possible(), ..CurvedRecord::default() })
}

/// Returns the curves that a typed score has replaced.
pub(crate) fn dropped(grade: &GradeRecord) -> Option<&CurvedRecord> {
    grade.replaced.as_ref()?.curved.as_ref()
}

/// Returns the curves for which `keep` holds, or `None` if there are none.
pub(crate) fn only(curved: Option<&CurvedRecord>, keep: impl Fn(&CurveRecord) -> bool) -> Option<CurvedRecord> {
    let mut curved = curved?.clone();
    curved.curves.retain(keep);
    if curved.curves.is_empty() { None } else { Some(curved) }
}

/// Returns the curves to apply. If the raw score was scaled to other points since, each curve keeps its share.
pub(crate) fn to_apply(curved: Option<&CurvedRecord>) -> Vec<FixedCurve> {
    let Some(curved) = curved else { return Vec::new() };
    let convert = |curve: &CurveRecord| {
        let effect = match curve.how? {
            How::Add(points) => Effect::Add(points),
            How::AtLeast(min_score) => Effect::AtLeast(min_score),
            How::Factor(FactorRecord { numerator, denominator, step }) => {
                Effect::Factor { numerator, denominator, step }
            }
        };
        Some(FixedCurve { effect, max_score: curve.max_score }.rescaled(curve.out_of, curved.out_of))
    };
    curved.curves.iter().filter_map(convert).collect()
}
