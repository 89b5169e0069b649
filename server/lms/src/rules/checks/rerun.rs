//! Tallies the results of a rerun as they arrive. These results are stored separately from the results that students
//! see.

use std::cmp::Ordering;

use lectern_proto::internal::v1::{CheckRecord, CheckedAttemptRecord};
use lectern_proto::v1::CheckState;

use crate::access::context::Tx;
use crate::records::checks::{check, has_ended, total};
use crate::rules::checks::storage;
use crate::store::StoreResult;
use crate::store::prelude::*;

/// Adds an attempt's rerun outcome to the rerun's totals. Does nothing if the check is unfinished or was already
/// counted.
pub(crate) fn count(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    row: &mut CheckedAttemptRecord,
) -> StoreResult<()> {
    let Some(attempt_rerun) = row.rerun.as_mut().filter(|rerun| !rerun.counted) else { return Ok(()) };
    let Some(new) = check(&*tx.store, &attempt_rerun.check_id)?.filter(has_ended) else { return Ok(()) };
    let old = check(&*tx.store, &row.check_id)?.filter(|old| old.state() == CheckState::Checked);
    attempt_rerun.counted = true;
    storage::change_checker(tx, assignment_id, |checker| {
        let Some(rerun) = checker.rerun.as_mut().filter(|rerun| rerun.rerun_id == attempt_rerun.rerun_id) else {
            return;
        };
        rerun.done += 1;
        let count = match compare(&new, old.as_ref()) {
            _ if new.state() == CheckState::Failed => &mut rerun.failed,
            Ordering::Greater => &mut rerun.up,
            Ordering::Less => &mut rerun.down,
            Ordering::Equal => &mut rerun.same,
        };
        *count += 1;
    })
}

/// Compares two results by the fraction of possible points scored. A missing result counts as zero.
fn compare(new: &CheckRecord, old: Option<&CheckRecord>) -> Ordering {
    let share = |check: &CheckRecord| (i128::from(check.score), i128::from(total::of_check(check).max(1)));
    let ((new, new_max), (old, old_max)) = (share(new), old.map_or((0, 1), share));
    (new * old_max).cmp(&(old * new_max))
}
