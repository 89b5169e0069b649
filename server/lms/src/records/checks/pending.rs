//! Finds out whether a student's grade still depends on tests that are queued or running.

use lectern_proto::internal::v1::{AssignmentRecord, CheckedAttemptRecord, CheckerRecord, GradeRecord, RerunRecord};
use lectern_proto::v1::{CheckScores, CheckState, Counted, CountsBecause};

use crate::records::checks::{check, checker, has_ended, of_attempt};
use crate::records::{effective_attempt, grade};
use crate::store::prelude::*;

/// Returns the rerun that a change of the tests has started, until it is applied or dropped.
pub(crate) fn automatic_rerun(record: &CheckerRecord) -> Option<&RerunRecord> {
    record.rerun.as_ref().filter(|rerun| rerun.is_automatic && !rerun.applied)
}

/// Returns true if the tests have given a grade or a part of it, and may yet give another.
pub(crate) fn is_provisional(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
) -> StoreResult<bool> {
    let Some(record) = checker::of(store, assignment)?.filter(|record| !record.stopped) else { return Ok(false) };
    let is_idle = record.counts.is_none_or(|it| it.waiting + it.running == 0) && automatic_rerun(&record).is_none();
    if is_idle || !(grade.by_rubric || grade::is_by_checker(grade)) {
        return Ok(false);
    }

    let counted = effective_attempt::of(store, assignment.id(), grade.user_id())?.counted;
    awaits_tests(store, assignment, grade.user_id(), counted)
}

/// Returns true if the attempt that counts has no result yet, or one from tests that were replaced. If the best attempt
/// counts, any attempt may be that one.
///
/// A manual rerun is left out, because it changes no grade until an instructor applies it.
pub(crate) fn awaits_tests(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    counted: Counted,
) -> StoreResult<bool> {
    let Some(record) = checker::of(store, assignment)?.filter(|record| !record.removed) else { return Ok(false) };
    let replaced_by = automatic_rerun(&record).map(|rerun| rerun.version);
    if replaced_by.is_none() && record.counts.is_none_or(|counts| counts.waiting + counts.running == 0) {
        return Ok(false);
    }
    let settings = checker::settings(&checker::newest(store, &record)?);
    if !settings.best_counts && !matches!(settings.scores(), CheckScores::Grade | CheckScores::Criteria) {
        return Ok(false);
    }

    let mut attempts: Vec<CheckedAttemptRecord> = Vec::new();
    if settings.best_counts && counted.because() != CountsBecause::Chosen {
        let prefix = (assignment.id(), user_id);
        let rows = store.records(tables::CheckedAttempts, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)?;
        attempts.extend(rows.into_iter().map(|(_, row)| row));
    } else {
        attempts.extend(of_attempt(store, assignment.id(), user_id, counted.attempt)?);
    }

    for attempt in attempts {
        let Some(check) = check(store, &attempt.check_id)? else { continue };
        let is_replaced = check.state() == CheckState::Checked && Some(check.version) < replaced_by;
        if is_replaced || !has_ended(&check) {
            return Ok(true);
        }
    }
    Ok(false)
}
