//! Keeps replaced starter files, so that git can present a correction as a descendant of what students have cloned.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, StarterVersionRecord};

use crate::access::context::Tx;
use crate::records::{assignment, starter};
use crate::rules::stored_files;
use crate::store::keys::{key1, key2};
use crate::store::{Order, Store, StoreExt, StoreResult, levels, tables};

/// Handles an update of an assignment. Keeps the previous starter files if students could see them, and deletes the
/// files that no version lists any more. With `forget`, keeps no earlier version.
pub(crate) fn update(
    tx: &mut Tx<'_, '_>,
    before: &AssignmentRecord,
    after: &mut AssignmentRecord,
    forget: bool,
) -> StoreResult<()> {
    let mut unused = before.attachment_file_ids.clone();
    if tx.context.feature_level >= levels::GIT_HISTORY {
        let (old, new) = (starter::current(before), starter::current(after));
        let was_open = is_open(&*tx.store, before, tx.now_ms())?;
        if was_open && !starter::has_same_files(&*tx.store, &old, &new)? {
            after.starter_changed_at_ms = Some(tx.now_ms());
        }
        if forget {
            unused.extend(delete_rows(tx, &before.assignment_id)?);
        } else if was_open && !(starter::is_same(&*tx.store, &old, &new)? && is_open(&*tx.store, after, tx.now_ms())?) {
            // Also save the version when the assignment becomes hidden. A later update couldn't tell whether students
            // ever saw these files.
            save(tx, &before.assignment_id, old)?;
        }
    }
    let mut used: BTreeSet<_> = starter::replaced_file_ids(&*tx.store, &before.assignment_id)?.into_iter().collect();
    used.extend(after.attachment_file_ids.iter().cloned());
    for file_id in unused.iter().filter(|id| !used.contains(*id)) {
        stored_files::delete_file(tx, file_id)?;
    }
    Ok(())
}

/// Saves a version that students could see. If it is saved already, only updates the time of its replacement.
fn save(tx: &mut Tx<'_, '_>, assignment_id: &str, version: StarterVersionRecord) -> StoreResult<()> {
    let mut rows = starter::replaced(&*tx.store, assignment_id)?;
    let count = rows.len();
    let (index, version) = match rows.pop() {
        Some((_, last)) if starter::is_same(&*tx.store, &last, &version)? => (count - 1, last),
        _ => (count, version),
    };
    // Once the limit is reached, the replaced version is not saved. Students' clones still have the earlier versions in
    // common with the new history.
    if index < starter::MAX_REPLACED {
        let key = key2(assignment_id, u32::try_from(index).unwrap_or(u32::MAX));
        tx.put(tables::StarterVersions, key, &StarterVersionRecord { replaced_at_ms: tx.now_ms(), ..version });
    }
    Ok(())
}

/// Deletes an assignment's replaced versions with their files. Returns the number of chunks in those files.
pub(crate) fn delete(tx: &mut Tx<'_, '_>, assignment_id: &str) -> StoreResult<usize> {
    let mut chunks = 0;
    for file_id in delete_rows(tx, assignment_id)? {
        chunks += stored_files::delete_file(tx, &file_id)?;
    }
    Ok(chunks)
}

/// Deletes the rows of the replaced versions, and returns the ids of their files.
fn delete_rows(tx: &mut Tx<'_, '_>, assignment_id: &str) -> StoreResult<Vec<String>> {
    let mut file_ids = Vec::new();
    for (key, version) in starter::replaced(&*tx.store, assignment_id)? {
        tx.delete(tables::StarterVersions, key);
        file_ids.extend(version.file_ids);
    }
    Ok(file_ids)
}

/// Returns true if the assignment has opened for any student.
fn is_open(store: &dyn Store, assignment: &AssignmentRecord, now_ms: i64) -> StoreResult<bool> {
    let has_passed = |at_ms: Option<i64>| at_ms.is_none_or(|at_ms| at_ms <= now_ms);
    if !assignment::is_published(assignment) {
        return Ok(false);
    }
    if has_passed(assignment.settings.as_ref().and_then(|settings| settings.unlock_at_ms)) {
        return Ok(true);
    }
    let prefix = key1(&assignment.assignment_id);
    let extensions = store.records(tables::Overrides, &prefix, None, Order::Ascending, usize::MAX)?;
    let mut dates = extensions.into_iter().filter_map(|(_, extension)| extension.settings?.unlock);
    Ok(dates.any(|date| has_passed(date.at_ms)))
}
