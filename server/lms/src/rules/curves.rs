//! Stores an assignment's curves, and keeps them in step with its scores when its points change.
//!
//! A curve keeps its share of the points, like the score of a rubric or of tests. Where all scores are typed, it keeps
//! its points until those scores are scaled.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CurveRecord, CurvesRecord};
use lectern_proto::v1::{CheckScores, UpdateAssignmentRequest};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::checks::checker;
use crate::records::quizzes::quiz;
use crate::records::{curves, grade};

pub(crate) fn put(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, record: &CurvesRecord) {
    let key = (assignment.course_id(), assignment.id());
    if record.curves.is_empty() {
        tx.delete(tables::Curves, key);
    } else {
        tx.put(tables::Curves, key, record);
    }
}

/// Lets the curves of typed scores keep their points, now that `assignment` is worth other points than `before`.
pub(crate) fn points_changed(
    tx: &mut Tx<'_, '_>,
    before: &AssignmentRecord,
    assignment: &AssignmentRecord,
) -> StoreResult<()> {
    let mut record = curves::read(&*tx.store, assignment)?;
    if record.curves.is_empty() || !keep_points(&*tx.store, before, assignment)? {
        return Ok(());
    }

    for curve in &mut record.curves {
        rebase(curve, points_possible(before), points_possible(assignment));
    }
    put(tx, assignment, &record);
    Ok(())
}

/// Refuses new points that the assignment's curves can't follow.
pub(crate) fn check_new_points(
    store: &dyn Store,
    before: &AssignmentRecord,
    after: &AssignmentRecord,
    request: &UpdateAssignmentRequest,
) -> Result<()> {
    let former = points_possible(before);
    let points = points_possible(after);
    let record = curves::read(store, after)?;
    if points == former || record.curves.is_empty() || quiz::is_quiz(after) {
        return Ok(());
    }
    if points == 0 {
        return refuse(because::curved_work_needs_points(&after.slug));
    }
    if request.lower || request.scale_scores {
        return Ok(());
    }

    // A score that keeps its points may have a curve that keeps its share, or the other way round.
    let curves_keep_points = keep_points(store, before, after)?;
    paging::each(store, tables::Grades, after.id(), limits::STUDENTS_COUNTED, |stored| {
        if !stored.posted || stored.curve_points == 0 || grade::is_typed(after, &stored) == curves_keep_points {
            return Ok(());
        }

        let is_downward = stored.curve_points < 0;
        let falls = if curves_keep_points { is_downward == (points < former) } else { is_downward && points > former };
        if falls { refuse(because::curve_would_lower(&after.slug)) } else { Ok(()) }
    })
}

fn keep_points(store: &dyn Store, before: &AssignmentRecord, after: &AssignmentRecord) -> StoreResult<bool> {
    Ok(follow_typed_scores(store, before)? && follow_typed_scores(store, after)?)
}

/// Returns true if the curves are scaled together with the typed scores, because nothing calculates the raw scores.
pub(crate) fn follow_typed_scores(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<bool> {
    let for_submitting = assignment.settings.as_ref().is_some_and(|it| it.points_for_submitting);
    if assignment.rubric || for_submitting || quiz::is_quiz(assignment) {
        return Ok(false);
    }

    let Some(tests) = checker::of(store, assignment)? else { return Ok(true) };
    Ok(checker::settings(&checker::newest(store, &tests)?).scores() != CheckScores::Grade)
}

/// Makes a curve do out of `to` points what it did out of `from` points. Only its cap keeps its share, because that
/// stands for the assignment's points.
pub(crate) fn rebase(curve: &mut CurveRecord, from: i64, to: i64) {
    curve.out_of = points::share(curve.out_of, from, to).unwrap_or(to);
    if to > 0 {
        curve.max_score = points::share(curve.max_score, from, to).unwrap_or(curve.max_score);
    }
}
