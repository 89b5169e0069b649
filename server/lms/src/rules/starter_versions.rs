//! Keeps old versions of an assignment's starter files. Corrected files can then appear in git as a new commit on top
//! of the one that students have already cloned. Also records who has fetched which version.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, StarterVersionRecord};

use crate::access::prelude::*;
use crate::records::{assignment, starter};
use crate::rules::stored_files;
use crate::store::keys::time_value;

/// Updates the history of starter files when an assignment is edited. Saves the previous version if students could see
/// it, and deletes files that no version uses any more. If `forget` is set, deletes all earlier versions instead.
pub(crate) fn update(
    tx: &mut Tx<'_, '_>,
    before: &AssignmentRecord,
    after: &mut AssignmentRecord,
    forget: bool,
) -> StoreResult<()> {
    let mut unused = before.attachment_file_ids.clone();
    let (old, new) = (starter::current(before), starter::current(after));
    let was_open = is_open(&*tx.store, before, tx.now_ms())?;
    if was_open && !starter::has_same_files(&*tx.store, &old, &new)? {
        after.starter_changed_at_ms = Some(tx.now_ms());
    }
    let is_unchanged = starter::is_same(&*tx.store, &old, &new)?;
    if forget {
        unused.extend(delete_rows(tx, before.assignment_id())?);
    } else if was_open && !(is_unchanged && is_open(&*tx.store, after, tx.now_ms())?) {
        // The old starter files are also saved if this update only hides the assignment. Once it is hidden, a later
        // update couldn't tell whether students ever saw them.
        save(tx, before.assignment_id(), old)?;
    }
    if !is_unchanged {
        after.starter_revision = revision_for(&*tx.store, after)?;
    }

    let mut used: BTreeSet<_> = starter::replaced_file_ids(&*tx.store, before.assignment_id())?.into_iter().collect();
    used.extend(after.attachment_file_ids.iter().cloned());
    for file_id in unused.iter().filter(|id| !used.contains(*id)) {
        stored_files::delete_file(tx, file_id)?;
    }
    Ok(())
}

/// Returns the revision that identifies an assignment's changed starter files.
fn revision_for(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<u64> {
    // The files of a hidden assignment can return to the version that students saw last.
    if let Some((_, last)) = starter::replaced(store, assignment.id())?.pop()
        && starter::is_same(store, &last, &starter::current(assignment))?
    {
        return Ok(last.revision);
    }
    Ok(assignment.revision)
}

/// Records that a student has fetched each version in their history. They keep those even if their team changes.
pub(crate) fn mark_fetched(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<()> {
    let now_ms = tx.now_ms();
    let versions = starter::versions_of(&*tx.store, assignment, user_id)?;
    for revision in starter::unfetched(&*tx.store, assignment, user_id, &versions)? {
        let key = (assignment.course_id(), user_id, assignment.id(), revision);
        tx.put_raw(tables::StarterFetches, key, time_value(now_ms));
    }
    Ok(())
}

/// Saves an old version of the starter files. If it equals the last saved version, only updates `replaced_at_ms`.
fn save(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId, version: StarterVersionRecord) -> StoreResult<()> {
    let mut rows = starter::replaced(&*tx.store, assignment_id)?;
    let count = rows.len();
    let (index, version) = match rows.pop() {
        Some((_, last)) if starter::is_same(&*tx.store, &last, &version)? => (count - 1, last),
        _ => (count, version),
    };
    // Save at most `MAX_REPLACED` versions. A clone of an unsaved version shares only the commits of saved versions
    // with the new git history.
    if index < starter::MAX_REPLACED {
        let key = (assignment_id, u32::try_from(index).unwrap_or(u32::MAX));
        tx.put(tables::StarterVersions, key, &StarterVersionRecord { replaced_at_ms: tx.now_ms(), ..version });
    }
    Ok(())
}

/// Deletes all old versions of an assignment's starter files. Returns the number of chunks in the deleted files.
pub(crate) fn delete(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId) -> StoreResult<usize> {
    let mut chunks = 0;
    for file_id in delete_rows(tx, assignment_id)? {
        chunks += stored_files::delete_file(tx, &file_id)?;
    }
    Ok(chunks)
}

/// Deletes the records of an assignment's old starter versions, but not their files. Returns the ids of those files.
fn delete_rows(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId) -> StoreResult<Vec<String>> {
    let mut file_ids = Vec::new();
    for (key, version) in starter::replaced(&*tx.store, assignment_id)? {
        tx.delete_row(tables::StarterVersions, key);
        file_ids.extend(version.file_ids);
    }
    Ok(file_ids)
}

/// Returns true if the assignment has opened for any student.
pub(crate) fn is_open(store: &dyn Store, assignment: &AssignmentRecord, now_ms: i64) -> StoreResult<bool> {
    let has_passed = |at_ms: Option<i64>| at_ms.is_none_or(|at_ms| at_ms <= now_ms);
    if !assignment::is_published(assignment) {
        return Ok(false);
    }
    if has_passed(assignment.settings.as_ref().and_then(|settings| settings.unlock_at_ms)) {
        return Ok(true);
    }
    let extensions = store.scan(tables::Overrides, assignment.id(), usize::MAX)?;
    let mut dates = extensions.into_iter().filter_map(|extension| extension.settings?.unlock);
    Ok(dates.any(|date| has_passed(date.at_ms)))
}
