//! Queues the check for a newly submitted attempt.

use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord, CheckedAttemptRecord, SubmissionRecord};
use lectern_proto::v1::CheckState;

use crate::access::prelude::*;
use crate::records::checks::{check, checker, has_ended, queue};
use crate::records::quizzes::quiz;
use crate::records::submission;
use crate::rules::checks::{outcome, storage};

/// Queues a check for a newly stored attempt, if the assignment has a checker.
pub(crate) fn queue_check(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    submission: &SubmissionRecord,
) -> StoreResult<()> {
    let checker = checker::of(&*tx.store, assignment)?.filter(|checker| !checker.removed);
    let Some(checker) = checker.filter(|_| !quiz::is_quiz(assignment)) else { return Ok(()) };
    let version = checker::newest(&*tx.store, &checker)?;
    let (assignment_id, user_id) = (assignment.id(), submission::user_of(submission.submitter.as_ref()));
    let before = storage::find_or_create(tx, &version, submission, false)?;
    let mut check = CheckRecord { attempts: before.attempts + 1, ..before.clone() };
    take_queue_position(tx, &mut check, &earlier_waiting_checks(tx, assignment_id, user_id, submission.attempt)?);
    storage::put(tx, Some(&before), &check);
    storage::update_counts(tx, assignment_id, 1, (CheckState::Unspecified, check.state()))?;
    let row = CheckedAttemptRecord {
        check_id: check.check_id.clone(),
        queued_at_ms: tx.now_ms(),
        ..CheckedAttemptRecord::default()
    };
    tx.put(tables::CheckedAttempts, (assignment_id, user_id, submission.attempt), &row);
    if has_ended(&check) {
        outcome::deliver(tx, &check.check_id, user_id);
    }
    Ok(())
}

/// Returns the waiting checks of the two previous attempts, newest first. Stops at the first check that isn't waiting.
fn earlier_waiting_checks(
    tx: &Tx<'_, '_>,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Vec<CheckRecord>> {
    let own = tables::CheckedAttempts.key((assignment_id, user_id, attempt));
    let prefix = (assignment_id, user_id);
    let rows = tx.store.records(tables::CheckedAttempts, prefix, Some(&own), Order::Descending, 2)?;
    let mut waiting = Vec::new();
    for (_, row) in rows {
        match check(&*tx.store, &row.check_id)?.filter(queue::is_waiting) {
            Some(check) => waiting.push(check),
            None => break,
        }
    }
    Ok(waiting)
}

/// Gives the student's queue position to their newest check.
///
/// The student's previous check moves to a lower-priority lane. If that check is shared and is still another student's
/// newest, it keeps its position instead.
fn take_queue_position(tx: &mut Tx<'_, '_>, check: &mut CheckRecord, earlier: &[CheckRecord]) {
    if earlier.first().is_some_and(|it| it.check_id == check.check_id) {
        return;
    }
    check.newest += 1;
    if check.rerun {
        check.since_ms = tx.now_ms();
    }
    (check.rerun, check.lane) = (false, 0);
    let Some(before) = earlier.first() else { return };
    let mut replaced = CheckRecord { newest: before.newest.saturating_sub(1), ..before.clone() };
    if replaced.newest == 0 {
        check.since_ms = check.since_ms.min(before.since_ms);
        replaced.lane = 1 + earlier.get(1).map_or(0, |earliest| earliest.lane);
    }
    storage::put(tx, Some(before), &replaced);
}
