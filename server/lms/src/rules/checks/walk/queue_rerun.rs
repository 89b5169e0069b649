//! The walk that starts a rerun: it queues new checks, and leaves the results that students see alone.

use lectern_proto::internal::v1::{
    AssignmentRecord, AttemptRerunRecord, CheckerRecord, CheckerVersionRecord, CourseRecord, EnrollmentRecord,
    SubmissionRecord,
};

use crate::access::prelude::*;
use crate::records::checks::{check, checker, has_ended, of_attempt};
use crate::records::effective_attempt;
use crate::rules::checks::{arrival, removal, rerun, storage};

/// Queues checks of the student's attempts that may count, using the rerun's checker version.
pub(super) fn visit(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    checker: &CheckerRecord,
    student: &EnrollmentRecord,
) -> Result<()> {
    let Some(rerun) = &checker.rerun else { return Ok(()) };

    let assignment_id = assignment.id();
    let user_id = student.user_id();
    let Some(counted) = effective_attempt::of(&*tx.store, assignment_id, user_id)?.submission else { return Ok(()) };
    let version = checker::version(&*tx.store, assignment_id, rerun.version)?;

    // Any attempt may become the best. Otherwise an extension can still make the latest one count.
    let count = if checker::settings(&version).best_counts { limits::ATTEMPTS_SCANNED } else { 1 };
    let rows = tx.store.records(tables::Submissions, (assignment_id, user_id), None, Order::Descending, count)?;
    let others = rows.iter().map(|(_, other)| other).filter(|other| other.attempt != counted.attempt);

    for submission in others.chain([&counted]) {
        if !(rerun.is_automatic && replace_waiting_check(tx, assignment, user_id, submission)?) {
            queue_attempt(tx, assignment_id, user_id, submission, &version, &rerun.rerun_id)?;
        }
    }
    rerun::follow_student(tx, course, assignment, user_id)
}

/// Gives an attempt that has no outcome yet the newest tests instead of the replaced ones. Returns false for any other.
fn replace_waiting_check(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    submission: &SubmissionRecord,
) -> StoreResult<bool> {
    let Some(row) = of_attempt(&*tx.store, assignment.id(), user_id, submission.attempt)? else { return Ok(false) };
    if check(&*tx.store, &row.check_id)?.is_none_or(|it| has_ended(&it)) {
        return Ok(false);
    }

    removal::detach(tx, &tables::CheckedAttempts.key((assignment.id(), user_id, submission.attempt)), &row)?;
    arrival::queue_check(tx, assignment, submission)?;
    Ok(true)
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
