//! The walk that starts a rerun: it queues new checks, and leaves the results that students see alone.

use lectern_proto::internal::v1::{
    AssignmentRecord, AttemptRerunRecord, CheckerRecord, CheckerVersionRecord, EnrollmentRecord, SubmissionRecord,
};

use crate::access::context::Tx;
use crate::records::checks::{checker, of_attempt};
use crate::records::effective_attempt;
use crate::rules::checks::{removal, rerun, storage};
use crate::store::prelude::*;
use crate::store::{Order, StoreExt, StoreResult, limits, tables};

/// Queues a check of the student's counted attempt, using the rerun's checker version.
pub(super) fn visit(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    checker: &CheckerRecord,
    student: &EnrollmentRecord,
) -> StoreResult<()> {
    let Some(rerun) = &checker.rerun else { return Ok(()) };

    let assignment_id = assignment.id();
    let user_id = student.user_id();
    let Some(counted) = effective_attempt::of(&*tx.store, assignment_id, user_id)?.submission else { return Ok(()) };
    let version = checker::version(&*tx.store, assignment_id, rerun.version)?;

    // If the best result counts, any attempt may become the best, so all are checked.
    if checker::settings(&version).best_counts {
        let prefix = (assignment_id, user_id);
        let rows = tx.store.records(tables::Submissions, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)?;
        for (_, other) in rows {
            if other.attempt != counted.attempt {
                queue_attempt(tx, assignment_id, user_id, &other, &version, &rerun.rerun_id)?;
            }
        }
    }

    queue_attempt(tx, assignment_id, user_id, &counted, &version, &rerun.rerun_id)
}

fn queue_attempt(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    submission: &SubmissionRecord,
    version: &CheckerVersionRecord,
    rerun_id: &str,
) -> StoreResult<()> {
    let is_rerun = true;
    let check = storage::find_or_create(tx, version, submission, is_rerun)?;

    let mut row = of_attempt(&*tx.store, assignment_id, user_id, submission.attempt)?.unwrap_or_default();
    removal::detach_from_last_rerun(tx, (user_id, submission.attempt), &row, &check.check_id)?;
    row.rerun = Some(AttemptRerunRecord {
        rerun_id: rerun_id.into(),
        check_id: check.check_id,
        ..AttemptRerunRecord::default()
    });

    storage::change_checker(tx, assignment_id, |checker| {
        if let Some(rerun) = &mut checker.rerun {
            rerun.total += 1;
        }
    })?;
    // Identical work shares a check, so the outcome may be known already.
    rerun::count(tx, assignment_id, &mut row)?;

    tx.put(tables::CheckedAttempts, (assignment_id, user_id, submission.attempt), &row);
    Ok(())
}
