//! Reads the versions of an assignment's starter files. Only replaced versions have rows. The current version is the
//! assignment's attachments.

use lectern_proto::internal::v1::{AssignmentRecord, StarterVersionRecord};
use lectern_proto::v1::{self, SubmissionType};

use crate::records::assignment_settings::accepts_type;
use crate::records::file;
use crate::store::keys::key1;
use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// The maximum number of replaced versions that an assignment keeps.
pub(crate) const MAX_REPLACED: usize = 30;

/// Returns the replaced versions with their keys, oldest first.
pub(crate) fn replaced(store: &dyn Store, assignment_id: &str) -> StoreResult<Vec<(Vec<u8>, StarterVersionRecord)>> {
    store.records(tables::StarterVersions, &key1(assignment_id), None, Order::Ascending, MAX_REPLACED)
}

/// Returns the ids of the files in all replaced versions. An id can occur more than once.
pub(crate) fn replaced_file_ids(store: &dyn Store, assignment_id: &str) -> StoreResult<Vec<String>> {
    Ok(replaced(store, assignment_id)?.into_iter().flat_map(|(_, version)| version.file_ids).collect())
}

/// Returns the current version.
pub(crate) fn current(assignment: &AssignmentRecord) -> StarterVersionRecord {
    let settings = assignment.settings.as_ref();
    StarterVersionRecord {
        file_ids: assignment.attachment_file_ids.clone(),
        accepts_directory: settings.is_some_and(|settings| accepts_type(settings, SubmissionType::Directory)),
        allowed_extensions: settings.map(|settings| settings.allowed_extensions.clone()).unwrap_or_default(),
        replaced_at_ms: 0,
    }
}

/// Returns all versions as API messages, oldest first.
pub(crate) fn versions(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Vec<v1::StarterVersion>> {
    let records = replaced(store, &assignment.assignment_id)?.into_iter().map(|(_, version)| version);
    let (mut versions, mut since_ms) = (Vec::new(), assignment.created_at_ms);
    for record in records.chain([current(assignment)]) {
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
