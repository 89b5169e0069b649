//! Finds out whether a student's grade still depends on tests that are queued or running.

use lectern_proto::internal::v1::{AssignmentRecord, CheckedAttemptRecord};
use lectern_proto::v1::{CheckScores, Counted, CountsBecause};

use crate::records::checks::{check, checker, has_ended, of_attempt};
use crate::store::prelude::*;
use crate::store::{Order, Store, StoreExt, StoreResult, limits, tables};

/// Returns true if the attempt that counts has no result yet. If the best attempt counts, any attempt may be that one.
///
/// A rerun is left out, because it changes no grade until an instructor applies it.
pub(crate) fn awaits_tests(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    counted: Counted,
) -> StoreResult<bool> {
    let Some(record) = checker::of(store, assignment)?.filter(|record| !record.removed) else { return Ok(false) };
    if record.counts.is_none_or(|counts| counts.waiting + counts.running == 0) {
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
        if check(store, &attempt.check_id)?.is_some_and(|check| !has_ended(&check)) {
            return Ok(true);
        }
    }
    Ok(false)
}
