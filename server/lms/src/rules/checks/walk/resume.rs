//! The walk that follows when a checker has resumed, or its settings have changed.

use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord, CheckedAttemptRecord, CourseRecord};

use crate::access::prelude::*;
use crate::records::checks::{check, queue};
use crate::records::grade;
use crate::rules::checks::{scores, storage};
use crate::rules::settle;

/// Returns an attempt's checks to the queue, and updates the student's grade.
pub(super) fn visit(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    row: &CheckedAttemptRecord,
) -> Result<()> {
    if let Some(rerun) = &row.rerun {
        unpark(tx, &rerun.check_id)?;
    }
    unpark(tx, &row.check_id)?;

    // Changing the checker's settings counts as a rule change, so it must not lower a posted grade.
    apply_current_rules(tx, course, assignment, user_id)?;
    scores::update_grade(tx, course, assignment, user_id, scores::Occasion::Review)
}

/// Returns a parked check to the queue. Checks are parked while their checker is stopped or awaits approval.
fn unpark(tx: &mut Tx<'_, '_>, check_id: &str) -> StoreResult<()> {
    let Some(before) = check(&*tx.store, check_id)? else { return Ok(()) };
    if before.parked && queue::is_waiting(&before) {
        storage::put(tx, Some(&before), &CheckRecord { parked: false, ..before.clone() });
    }
    Ok(())
}

/// Recalculates the grade if the checker's settings can affect it. A posted grade that would fall is frozen.
fn apply_current_rules(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<()> {
    let Some(grade) = grade::grade(&*tx.store, assignment.id(), user_id)? else { return Ok(()) };

    // A person's frozen grade stays, but another attempt may count now.
    if grade::is_by_checker(&grade) || grade.is_frozen {
        settle::rules_changed_now(tx, course, assignment, user_id)?;
    }
    Ok(())
}
