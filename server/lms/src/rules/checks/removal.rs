//! Removes checks when a student's work is deleted. A check is kept if another attempt with identical work shares it.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{CheckRecord, CheckedAttemptRecord};
use lectern_proto::v1::CheckState;
use prost::Message as _;

use crate::access::prelude::*;
use crate::records::checks::{check, has_ended, parse_attempt_key};
use crate::rules::checks::{bundle, leases, storage};
use crate::rules::usage;

/// Detaches an attempt from its current check and from the checks of its last rerun. `key` is the attempt's key in
/// [`tables::CheckedAttempts`].
pub(crate) fn detach(tx: &mut Tx<'_, '_>, key: &[u8], row: &CheckedAttemptRecord) -> StoreResult<()> {
    let (user_id, attempt) = parse_attempt_key(key);
    let rerun = row.rerun.iter().flat_map(|rerun| [&rerun.check_id, &rerun.former_check_id]);
    let check_ids: BTreeSet<&String> = rerun.chain([&row.check_id]).filter(|id| !id.is_empty()).collect();
    for check_id in check_ids {
        detach_from_check(tx, check_id, (user_id, attempt), *check_id == row.check_id)?;
    }
    Ok(())
}

/// Detaches an attempt from the checks of its previous rerun. The attempt stays attached to its current check and to
/// the `next` check.
///
/// Called when a new rerun starts. The attempt's row will no longer refer to the old checks, so they would otherwise
/// never be deleted.
pub(crate) fn detach_from_last_rerun(
    tx: &mut Tx<'_, '_>,
    user_attempt: (&UserId, u32),
    row: &CheckedAttemptRecord,
    next: &str,
) -> StoreResult<()> {
    let last = row.rerun.iter().flat_map(|rerun| [&rerun.check_id, &rerun.former_check_id]);
    let check_ids: BTreeSet<&str> = last.map(String::as_str).collect();
    for check_id in check_ids {
        if !check_id.is_empty() && check_id != row.check_id && check_id != next {
            detach_from_check(tx, check_id, user_attempt, false)?;
        }
    }
    Ok(())
}

fn detach_from_check(
    tx: &mut Tx<'_, '_>,
    check_id: &str,
    (user_id, attempt): (&UserId, u32),
    is_shown: bool,
) -> StoreResult<()> {
    tx.delete(tables::CheckSharers, (check_id, user_id, attempt));
    let Some(mut found) = check(&*tx.store, check_id)? else { return Ok(()) };
    let before = found.clone();
    if is_shown {
        storage::update_counts(tx, found.assignment_id(), 1, (found.state(), CheckState::Unspecified))?;
        found.attempts = found.attempts.saturating_sub(1);
    }
    let others = tx.store.prefix(tables::CheckSharers, check_id, None, Order::Ascending, 1)?;
    match others.first() {
        Some((other, _)) => {
            let (_, user_id, attempt) = tables::CheckSharers.parts(other);
            (found.user_id, found.attempt) = (user_id.into(), attempt);
            storage::put(tx, Some(&before), &found);
        }
        None => delete(tx, &before)?,
    }
    Ok(())
}

/// Deletes a check that no attempt needs. If a runner is still running the check, the runner's report will be rejected
/// as too late.
fn delete(tx: &mut Tx<'_, '_>, check: &CheckRecord) -> StoreResult<()> {
    if !has_ended(check) {
        leases::release(tx, check)?;
        bundle::release(tx, check)?;
    }
    let key = &*check.check_id;
    if let Some(report) = tx.store.get(tables::CheckReports, key)? {
        usage::free_text(tx, check.course_id(), None, report.encoded_len())?;
        tx.delete(tables::CheckReports, key);
    }
    storage::remove(tx, check);
    Ok(())
}
