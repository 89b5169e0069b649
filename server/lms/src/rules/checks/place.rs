//! Storing checks, with their places in the queue and the counts of their assignment.

use lectern_proto::internal::v1::{CheckRecord, CheckerRecord, CheckerVersionRecord, SubmissionRecord};
use lectern_proto::v1::{CheckCounts, CheckState, EventKind};

use crate::access::context::{Audience, Tx};
use crate::records::checks::{check, queue, work};
use crate::records::submission;
use crate::rules::checks::bundle;
use crate::store::keys::{key1, key3};
use crate::store::{StoreExt, StoreResult, tables};

/// Stores a check, and moves it in the queue where its place is another one than `before`.
pub(crate) fn put(tx: &mut Tx<'_, '_>, before: Option<&CheckRecord>, check: &CheckRecord) {
    let (from, to) = (before.and_then(in_queue), in_queue(check));
    if from != to {
        if let Some(key) = from {
            tx.delete(tables::CheckQueue, key);
        }
        if let Some(key) = to {
            tx.put_raw(tables::CheckQueue, key, Vec::new());
        }
    }
    tx.put(tables::Checks, key1(&check.check_id), check);
}

/// Deletes a check, and its place in the queue.
pub(crate) fn remove(tx: &mut Tx<'_, '_>, check: &CheckRecord) {
    if let Some(key) = in_queue(check) {
        tx.delete(tables::CheckQueue, key);
    }
    tx.delete(tables::Checks, key1(&check.check_id));
}

/// Returns the key of a check's place in the queue, if it has one.
fn in_queue(check: &CheckRecord) -> Option<Vec<u8>> {
    (queue::is_waiting(check) && !check.parked).then(|| queue::key(check))
}

/// Returns the check of a submission's work by a version, which is queued unless equal work was before.
pub(crate) fn join(
    tx: &mut Tx<'_, '_>,
    version: &CheckerVersionRecord,
    submission: &SubmissionRecord,
    rerun: bool,
) -> StoreResult<CheckRecord> {
    let check_id = work::check_id(&*tx.store, submission, version.version)?;
    let user_id = submission::user_of(submission.submitter.as_ref());
    tx.put_raw(tables::CheckSharers, key3(&check_id, user_id, submission.attempt), Vec::new());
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
    bundle::hold(tx, &check)?;
    put(tx, None, &check);
    Ok(check)
}

/// Changes how an assignment's work is checked.
pub(crate) fn change_checker(
    tx: &mut Tx<'_, '_>,
    assignment_id: &str,
    how: impl FnOnce(&mut CheckerRecord),
) -> StoreResult<()> {
    let key = key1(assignment_id);
    if let Some(mut checker) = tx.store.record(tables::Checkers, &key)? {
        how(&mut checker);
        tx.put(tables::Checkers, key, &checker);
    }
    Ok(())
}

/// Changes the checker of a check in a way that instructors get a notification about.
pub(crate) fn notify_instructors(
    tx: &mut Tx<'_, '_>,
    check: &CheckRecord,
    change: impl FnOnce(&mut CheckerRecord),
) -> StoreResult<()> {
    tx.event(EventKind::Assignment, &check.course_id, &check.assignment_id, Audience::Staff);
    change_checker(tx, &check.assignment_id, change)
}

/// Counts attempts whose check is in another state now; unspecified where they have none.
pub(crate) fn count(
    tx: &mut Tx<'_, '_>,
    assignment_id: &str,
    attempts: u32,
    (from, to): (CheckState, CheckState),
) -> StoreResult<()> {
    if attempts == 0 || from == to {
        return Ok(());
    }
    change_checker(tx, assignment_id, |checker| {
        let counts = checker.counts.get_or_insert_default();
        if let Some(count) = of_state(counts, from) {
            *count = count.saturating_sub(attempts);
        }
        if let Some(count) = of_state(counts, to) {
            *count += attempts;
        }
    })
}

fn of_state(counts: &mut CheckCounts, state: CheckState) -> Option<&mut u32> {
    match state {
        CheckState::Waiting => Some(&mut counts.waiting),
        CheckState::Running => Some(&mut counts.running),
        CheckState::Checked => Some(&mut counts.checked),
        CheckState::Failed => Some(&mut counts.failed),
        CheckState::Unspecified => None,
    }
}
