//! Finds the attempt with the best check result, for assignments where the best attempt counts.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, SubmissionRecord};
use lectern_proto::v1::CheckState;

use crate::records::assignment::points_possible;
use crate::records::checks::{check, checker, parse_attempt_key, total};
use crate::records::lateness;
use crate::store::prelude::*;
use crate::store::{limits, lookup};

/// Returns the attempt with the highest check score after late deductions. Ties go to the latest attempt. Returns
/// `None` if the checker isn't set to count the best attempt, or if there are no results yet.
pub(crate) fn attempt(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<Option<u32>> {
    let Some(checker_record) = store.get(tables::Checkers, assignment_id)?.filter(|checker| !checker.removed) else {
        return Ok(None);
    };
    if !checker::settings(&checker::newest(store, &checker_record)?).best_counts {
        return Ok(None);
    }
    let Some(assignment) = lookup::assignment(store, checker_record.course_id(), assignment_id)? else {
        return Ok(None);
    };
    let possible = match points_possible(&assignment) {
        0 => limits::MAX_POINTS,
        possible => possible,
    };
    let prefix = (assignment_id, user_id);
    let rows = store.records(tables::CheckedAttempts, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)?;
    let mut results = Vec::new();
    for (key, row) in rows {
        let check = check(store, &row.check_id)?.filter(|check| check.state() == CheckState::Checked);
        let share = check.and_then(|check| points::share(check.score, total::of_check(&check), possible));
        results.extend(share.map(|points| (points, parse_attempt_key(&key).1)));
    }
    results.sort_unstable_by(|one, other| other.cmp(one));
    let mut best: Option<(i64, u32)> = None;
    for (points, attempt) in results {
        // Results are sorted by score and late deductions only lower a score, so no remaining attempt can win.
        if best.is_some_and(|(best_points, _)| points < best_points) {
            break;
        }
        best = best.max(Some((points - late_deduction(store, &assignment, user_id, (attempt, points))?, attempt)));
    }
    Ok(best.map(|(_, attempt)| attempt))
}

/// Returns the points that would be deducted for lateness if this attempt were the one that counts.
fn late_deduction(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    (attempt, points): (u32, i64),
) -> StoreResult<i64> {
    let key = (assignment.id(), user_id, attempt);
    let Some(submission): Option<SubmissionRecord> = store.get(tables::Submissions, key)? else { return Ok(0) };
    let late_days = lateness::days_spent(store, assignment, user_id, &submission)?;
    lateness::deduction(store, assignment, &SubmissionRecord { late_days, ..submission }, points)
}
