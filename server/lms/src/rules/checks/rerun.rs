//! Reruns: results beside those that students see, counted as they come.

use std::cmp::Ordering;

use lectern_proto::internal::v1::{CheckRecord, CheckedAttemptRecord};
use lectern_proto::v1::CheckState;

use crate::access::context::Tx;
use crate::records::checks::{check, has_ended, total};
use crate::rules::checks::place;
use crate::store::StoreResult;

/// Counts the outcome of a rerun for an attempt, once.
pub(crate) fn count(tx: &mut Tx<'_, '_>, assignment_id: &str, row: &mut CheckedAttemptRecord) -> StoreResult<()> {
    let Some(of) = row.rerun.as_mut().filter(|rerun| !rerun.counted) else { return Ok(()) };
    let Some(new) = check(&*tx.store, &of.check_id)?.filter(has_ended) else { return Ok(()) };
    let old = check(&*tx.store, &row.check_id)?.filter(|old| old.state() == CheckState::Checked);
    of.counted = true;
    place::change_checker(tx, assignment_id, |checker| {
        let Some(rerun) = checker.rerun.as_mut().filter(|rerun| rerun.rerun_id == of.rerun_id) else { return };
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

/// Compares the shares of all points that two results give; no result gives none.
fn compare(new: &CheckRecord, old: Option<&CheckRecord>) -> Ordering {
    let share = |check: &CheckRecord| (i128::from(check.score), i128::from(total::of_check(check).max(1)));
    let ((new, of_new), (old, of_old)) = (share(new), old.map_or((0, 1), share));
    (new * of_old).cmp(&(old * of_new))
}
