//! Reference counting for a checker's files (its bundle). The files are kept while a check needs them, and deleted
//! afterwards.

use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord, CheckerVersionRecord};

use crate::access::prelude::*;
use crate::records::checks::checker;
use crate::rules::checks::trials;
use crate::rules::stored_files;

/// Takes a reference to the files uploaded with a checker version. A new check needs them, and so do runners to prepare
/// the bundles that inherit their approval.
pub(crate) fn hold(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId, version: u32) -> StoreResult<()> {
    let mut bundle = checker::version(&*tx.store, assignment_id, version)?;
    bundle.open += 1;
    put(tx, assignment_id, &bundle);
    Ok(())
}

/// Drops a check's reference to its bundle, and deletes the files if they are now unused.
pub(crate) fn release(tx: &mut Tx<'_, '_>, check: &CheckRecord) -> StoreResult<()> {
    // A later version can reuse an earlier version's files.
    let version = checker::version(&*tx.store, check.assignment_id(), check.version)?;
    let mut bundle = checker::version(&*tx.store, check.assignment_id(), version.bundle)?;
    bundle.open = bundle.open.saturating_sub(1);
    put(tx, check.assignment_id(), &bundle);
    delete_unused(tx, check.assignment_id(), bundle.version)
}

fn put(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId, version: &CheckerVersionRecord) {
    tx.put(tables::CheckerVersions, (assignment_id, version.version), version);
}

/// Deletes the files uploaded with a checker version, unless the current checker or an unfinished check needs them.
pub(crate) fn delete_unused(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId, version: u32) -> StoreResult<()> {
    let mut bundle = checker::version(&*tx.store, assignment_id, version)?;
    let checker = tx.store.get(tables::Checkers, assignment_id)?.unwrap_or_default();
    let is_in_use = !checker.removed && checker::newest(&*tx.store, &checker)?.bundle == version;
    if bundle.open > 0 || is_in_use || bundle.file_ids.is_empty() {
        return Ok(());
    }
    for file_id in std::mem::take(&mut bundle.file_ids) {
        stored_files::delete_file(tx, &file_id)?;
    }
    put(tx, assignment_id, &bundle);
    release_approved(tx, assignment_id, version)
}

/// If this bundle inherited its approval from an earlier bundle, drops the reference to that earlier bundle.
pub(crate) fn release_approved(tx: &mut Tx<'_, '_>, assignment_id: &AssignmentId, version: u32) -> StoreResult<()> {
    let mut bundle = checker::version(&*tx.store, assignment_id, version)?;
    if bundle.approved_bundle == 0 {
        return Ok(());
    }
    let mut approved = checker::version(&*tx.store, assignment_id, std::mem::take(&mut bundle.approved_bundle))?;
    approved.open = approved.open.saturating_sub(1);
    put(tx, assignment_id, &bundle);
    put(tx, assignment_id, &approved);
    delete_unused(tx, assignment_id, approved.version)
}

/// Deletes the checker of a deleted assignment, with all its versions and files. The assignment must have no
/// submissions.
pub(crate) fn delete_checker(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord) -> StoreResult<()> {
    if !assignment.checker {
        return Ok(());
    }
    let prefix = assignment.id();
    let versions = tx.store.records(tables::CheckerVersions, prefix, None, Order::Ascending, usize::MAX)?;
    for (key, version) in versions {
        for file_id in &version.file_ids {
            stored_files::delete_file(tx, file_id)?;
        }
        tx.delete_row(tables::CheckerVersions, key);
    }
    tx.delete(tables::Checkers, prefix);
    trials::dequeue(tx, assignment.id())
}
