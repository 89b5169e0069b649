//! Finds work whose tests have ended without a score.

use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord};
use lectern_proto::v1::{CheckScores, CheckState, Counted, CountsBecause};

use crate::records::checks::{check, checker, of_attempt};
use crate::records::grade;
use crate::store::prelude::*;

/// Returns true if a runner has withheld the check's score, because the run says nothing about the work.
pub(crate) fn is_withheld(check: &CheckRecord) -> bool {
    check.state() == CheckState::Failed && check.tries.last().is_some_and(|last| last.unreadable)
}

/// Returns true if an attempt loses its points for submitting. They only stand in until its tests give a score, so they
/// would otherwise make untested work worth more than any tested work.
pub(crate) fn forfeits_points_for_submitting(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<bool> {
    let gives_points = assignment.settings.as_ref().is_some_and(|settings| settings.points_for_submitting);
    if !gives_points {
        return Ok(false);
    }
    Ok(grading_check(store, assignment, user_id, attempt)?.is_some_and(|check| is_withheld(&check)))
}

/// Returns true if the tests gave no score to the attempt that counts, and no person has graded it since. If the best
/// attempt counts, the `latest` one may be that attempt.
pub(crate) fn awaits_staff(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    counted: Counted,
    latest: u32,
) -> StoreResult<bool> {
    let Some(record) = checker::of(store, assignment)?.filter(|record| !record.removed) else { return Ok(false) };
    if record.counts.is_none_or(|counts| counts.failed == 0) {
        return Ok(false);
    }

    let key = (assignment.id(), user_id);
    let is_by_person = store.get(tables::Grades, key)?.is_some_and(|it| !grade::is_machine_graded(&it));
    if is_by_person && !store.contains(tables::NeedsGrading, key)? {
        return Ok(false);
    }

    let best_counts = checker::settings(&checker::newest(store, &record)?).best_counts;
    let attempt = if best_counts && counted.because() != CountsBecause::Chosen { latest } else { counted.attempt };
    Ok(grading_check(store, assignment, user_id, attempt)?.is_some_and(|check| check.state() == CheckState::Failed))
}

/// Returns an attempt's check, if its result is meant to become the grade or a part of it.
fn grading_check(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<CheckRecord>> {
    let Some(row) = of_attempt(store, assignment.id(), user_id, attempt)? else { return Ok(None) };
    let Some(check) = check(store, &row.check_id)? else { return Ok(None) };

    let scores = checker::settings(&checker::version(store, assignment.id(), check.version)?).scores();
    Ok(matches!(scores, CheckScores::Grade | CheckScores::Criteria).then_some(check))
}
