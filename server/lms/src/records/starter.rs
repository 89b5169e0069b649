//! Reads the versions of an assignment's starter files.
//!
//! The current starter files are the assignment's attachments. When staff replace them, the old version is saved in the
//! `StarterVersions` table. The current version is also saved there if the assignment is hidden after students could
//! see it.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, StarterVersionRecord};
use lectern_proto::v1::{self, SubmissionType};

use crate::records::assignment_settings::accepts_type;
use crate::records::file;
use crate::store::prelude::*;
use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// The maximum number of old versions of its starter files that an assignment keeps.
pub(crate) const MAX_REPLACED: usize = 30;

/// Returns the old versions of an assignment's starter files with their table keys, oldest first.
pub(crate) fn replaced(
    store: &dyn Store,
    assignment_id: &AssignmentId,
) -> StoreResult<Vec<(Vec<u8>, StarterVersionRecord)>> {
    store.records(tables::StarterVersions, assignment_id, None, Order::Ascending, MAX_REPLACED)
}

/// Returns the file ids in all old versions of the starter files. An id can occur more than once.
pub(crate) fn replaced_file_ids(store: &dyn Store, assignment_id: &AssignmentId) -> StoreResult<Vec<String>> {
    Ok(replaced(store, assignment_id)?.into_iter().flat_map(|(_, version)| version.file_ids).collect())
}

/// Returns the current version of an assignment's starter files.
pub(crate) fn current(assignment: &AssignmentRecord) -> StarterVersionRecord {
    let settings = assignment.settings.as_ref();
    StarterVersionRecord {
        file_ids: assignment.attachment_file_ids.clone(),
        accepts_directory: settings.is_some_and(|settings| accepts_type(settings, SubmissionType::Directory)),
        allowed_extensions: settings.map(|settings| settings.allowed_extensions.clone()).unwrap_or_default(),
        replaced_at_ms: 0,
    }
}

/// Returns the name, digest and executable flag of each file in `version`.
fn contents(store: &dyn Store, version: &StarterVersionRecord) -> StoreResult<BTreeSet<(String, Vec<u8>, bool)>> {
    let files = file::file_refs(store, &version.file_ids)?;
    Ok(files.into_iter().map(|file| (file.name, file.digest, file.executable)).collect())
}

/// Returns true if two versions have files with the same names, contents and modes.
pub(crate) fn has_same_files(
    store: &dyn Store,
    a: &StarterVersionRecord,
    b: &StarterVersionRecord,
) -> StoreResult<bool> {
    Ok(a.file_ids == b.file_ids || contents(store, a)? == contents(store, b)?)
}

/// Returns true if two versions have the same files and settings.
pub(crate) fn is_same(store: &dyn Store, a: &StarterVersionRecord, b: &StarterVersionRecord) -> StoreResult<bool> {
    Ok(a.accepts_directory == b.accepts_directory
        && a.allowed_extensions == b.allowed_extensions
        && has_same_files(store, a, b)?)
}

/// Returns all versions of an assignment's starter files as API messages, oldest first.
pub(crate) fn versions(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Vec<v1::StarterVersion>> {
    let mut records: Vec<_> = replaced(store, assignment.id())?.into_iter().map(|(_, it)| it).collect();
    let latest = current(assignment);
    if let Some(last) = records.last()
        && is_same(store, last, &latest)?
    {
        records.pop();
    }
    let (mut versions, mut since_ms) = (Vec::new(), assignment.created_at_ms);
    for record in records.into_iter().chain([latest]) {
        versions.push(v1::StarterVersion {
            since_ms,
            files: file::file_refs(store, &record.file_ids)?,
            accepts_directory: record.accepts_directory,
            allowed_extensions: record.allowed_extensions,
        });
        since_ms = record.replaced_at_ms;
    }
    Ok(versions)
}
