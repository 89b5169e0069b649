//! Stores checks, and keeps the check queue and the per-assignment counts up to date.

use lectern_proto::internal::v1::{CheckRecord, CheckerRecord, CheckerVersionRecord, SubmissionRecord};
use lectern_proto::v1::{CheckCounts, CheckState, EventKind};

use crate::access::prelude::*;
use crate::records::checks::{check, queue, work};
use crate::records::submission;
use crate::rules::checks::bundle;
use crate::store::tables::Key;

/// Stores a check, and moves its queue entry if its position has changed since `before`.
pub(crate) fn put(tx: &mut Tx<'_, '_>, before: Option<&CheckRecord>, check: &CheckRecord) {
    let (from, to) = (before.and_then(queue_key), queue_key(check));
    if from != to {
        if let Some(key) = from {
            tx.delete(tables::CheckQueue, key);
        }
        if let Some(key) = to {
            tx.put_raw(tables::CheckQueue, key, Vec::new());
        }
    }
    tx.put(tables::Checks, &check.check_id, check);
}

/// Deletes a check and its queue entry.
pub(crate) fn remove(tx: &mut Tx<'_, '_>, check: &CheckRecord) {
    if let Some(key) = queue_key(check) {
        tx.delete(tables::CheckQueue, key);
    }
    tx.delete(tables::Checks, &check.check_id);
}

/// Returns the check's key in the queue table, or `None` if the check isn't queued.
fn queue_key(check: &CheckRecord) -> Option<Key<'_, tables::CheckQueue>> {
    (queue::is_waiting(check) && !check.parked).then(|| queue::key(check))
}

/// Links a submission to the check of its work with the given checker version, and returns the check. Submissions with
/// identical work share one check, so a new check is only queued if none exists yet.
pub(crate) fn find_or_create(
    tx: &mut Tx<'_, '_>,
    version: &CheckerVersionRecord,
    submission: &SubmissionRecord,
    rerun: bool,
) -> StoreResult<CheckRecord> {
    let check_id = work::check_id(&*tx.store, submission, version.version)?;
    link(tx, check_id, version, submission, rerun)
}

/// Links a submission to the check with this id, and returns the check. Queues it if it is new.
pub(super) fn link(
    tx: &mut Tx<'_, '_>,
    check_id: String,
    version: &CheckerVersionRecord,
    submission: &SubmissionRecord,
    rerun: bool,
) -> StoreResult<CheckRecord> {
    let user_id = submission::user_of(submission.submitter.as_ref());
    tx.put_raw(tables::CheckSharers, (&check_id, user_id, submission.attempt), Vec::new());
    if let Some(found) = check(&*tx.store, &check_id)? {
        return Ok(found);
    }
    let check = CheckRecord {
        check_id,
        course_id: submission.course_id.clone(),
        assignment_id: submission.assignment_id.clone(),
        version: version.version,
        state: CheckState::Waiting.into(),
        user_id: user_id.into(),
        attempt: submission.attempt,
        rerun,
        since_ms: tx.now_ms(),
        ..CheckRecord::default()
    };
    bundle::hold(tx, check.assignment_id(), version.bundle)?;
    put(tx, None, &check);
    Ok(check)
}

/// Updates an assignment's checker record, if it has one.
pub(crate) fn change_checker(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    update: impl FnOnce(&mut CheckerRecord),
) -> StoreResult<()> {
    if let Some(mut checker) = tx.store.get(tables::Checkers, assignment_id)? {
        update(&mut checker);
        tx.put(tables::Checkers, assignment_id, &checker);
    }
    Ok(())
}

/// Applies `change` to the record of the check's checker, and notifies the instructors.
pub(crate) fn notify_instructors(
    tx: &mut Tx<'_, '_>,
    check: &CheckRecord,
    change: impl FnOnce(&mut CheckerRecord),
) -> StoreResult<()> {
    tx.event(EventKind::Assignment, check.course_id(), &check.assignment_id, Audience::Staff);
    change_checker(tx, check.assignment_id(), change)
}

/// Updates the assignment's counts after some attempts have moved from one check state to another. `attempts` is how
/// many moved. `Unspecified` stands for attempts without a check.
pub(crate) fn update_counts(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    attempts: u32,
    (from, to): (CheckState, CheckState),
) -> StoreResult<()> {
    if attempts == 0 || from == to {
        return Ok(());
    }
    change_checker(tx, assignment_id, |checker| {
        let counts = checker.counts.get_or_insert_default();
        if let Some(count) = counter_for(counts, from) {
            *count = count.saturating_sub(attempts);
        }
        if let Some(count) = counter_for(counts, to) {
            *count += attempts;
        }
    })
}

pub(crate) fn counter_for(counts: &mut CheckCounts, state: CheckState) -> Option<&mut u32> {
    match state {
        CheckState::Waiting => Some(&mut counts.waiting),
        CheckState::Running => Some(&mut counts.running),
        CheckState::Checked => Some(&mut counts.checked),
        CheckState::Failed => Some(&mut counts.failed),
        CheckState::Unspecified => None,
    }
}
