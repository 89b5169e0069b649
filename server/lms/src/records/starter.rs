//! Reads the versions of an assignment's starter files.
//!
//! The current starter files are the assignment's attachments. When staff replace them, the old version is saved in the
//! `StarterVersions` table. The current version is also saved there if the assignment is hidden after students could
//! see it.
//!
//! A replaced version may hold a solution. A student gets it only if they or a teammate have fetched it, because their
//! git history then builds on it.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, StarterVersionRecord};
use lectern_proto::v1::{self, SubmissionType};

use crate::records::assignment_settings::accepts_type;
use crate::records::{file, team};
use crate::store::prelude::*;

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
        allowed_extensions: settings.map_or_default(|settings| settings.allowed_extensions.clone()),
        replaced_at_ms: 0,
        revision: assignment.starter_revision,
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

/// Returns true if one of the students has fetched the version with this revision.
fn is_fetched<'a>(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    revision: u64,
    user_ids: impl IntoIterator<Item = &'a UserId>,
) -> StoreResult<bool> {
    // Nothing is known about a version from before fetches were recorded.
    if revision == 0 {
        return Ok(true);
    }

    for user_id in user_ids {
        if store.contains(tables::StarterFetches, (assignment.course_id(), user_id, assignment.id(), revision))? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns true if the current starter files pass all tests, and nobody has said that they may. Files from before
/// fetches were recorded stay released.
pub(crate) fn is_held(assignment: &AssignmentRecord) -> bool {
    let may_pass = assignment.settings.as_ref().is_some_and(|settings| settings.starter_passes);
    assignment.starter_is_solved && !may_pass && assignment.starter_revision != 0
}

/// Returns true if the current starter files are held back from a student. Whoever has them already keeps them.
pub(crate) fn is_held_from(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<bool> {
    Ok(is_held(assignment) && !is_fetched(store, assignment, assignment.starter_revision, [user_id])?)
}

/// Returns true if a file is a current starter file, or belongs to a replaced version in the student's history.
pub(crate) fn has_file(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    file_id: &str,
) -> StoreResult<bool> {
    if assignment.attachment_file_ids.iter().any(|id| id == file_id) {
        return Ok(!is_held_from(store, assignment, user_id)?);
    }

    let team = team::member_ids(store, assignment.id(), user_id)?;
    for (_, version) in replaced(store, assignment.id())? {
        if version.file_ids.iter().any(|id| id == file_id)
            && is_fetched(store, assignment, version.revision, team.iter().map(|id| &**id))?
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// A version of the starter files in somebody's history.
pub(crate) struct Version {
    /// When it replaced the version before it, even if this history lacks that one.
    since_ms: i64,
    record: StarterVersionRecord,
}

/// Returns all versions of an assignment's starter files, oldest first. The last is the current one.
pub(crate) fn all_versions(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Vec<Version>> {
    let mut records: Vec<_> = replaced(store, assignment.id())?.into_iter().map(|(_, it)| it).collect();
    let latest = current(assignment);
    if let Some(last) = records.last()
        && is_same(store, last, &latest)?
    {
        records.pop();
    }

    let mut versions = Vec::new();
    let mut since_ms = assignment.created_at_ms;
    for record in records.into_iter().chain([latest]) {
        let replaced_at_ms = record.replaced_at_ms;
        versions.push(Version { since_ms, record });
        since_ms = replaced_at_ms;
    }
    Ok(versions)
}

/// Returns the replaced versions that a student or their teammates have fetched, and then the current one unless
/// it is held back.
pub(crate) fn versions_of(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<Vec<Version>> {
    let mut earlier = all_versions(store, assignment)?;
    let latest = earlier.pop();
    let team = team::member_ids(store, assignment.id(), user_id)?;

    let mut versions = Vec::new();
    for version in earlier {
        if is_fetched(store, assignment, version.record.revision, team.iter().map(|id| &**id))? {
            versions.push(version);
        }
    }
    if !is_held_from(store, assignment, user_id)? {
        versions.extend(latest);
    }
    Ok(versions)
}

/// Returns the revisions of those `versions` that the student hasn't fetched themselves.
pub(crate) fn unfetched(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    versions: &[Version],
) -> StoreResult<Vec<u64>> {
    let mut revisions = Vec::new();
    for Version { record, .. } in versions {
        if !is_fetched(store, assignment, record.revision, [user_id])? {
            revisions.push(record.revision);
        }
    }
    Ok(revisions)
}

/// Converts a history of the starter files to API messages.
pub(crate) fn to_protos(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    versions: Vec<Version>,
) -> StoreResult<Vec<v1::StarterVersion>> {
    // A version that counts as fetched by everybody is a common root already.
    let has_common_root = versions.first().is_some_and(|first| first.record.revision == 0);
    let has_own_root = !has_common_root && team::set_of(store, assignment.id())?.is_some();

    let mut protos = Vec::new();
    for Version { since_ms, record } in versions {
        protos.push(v1::StarterVersion {
            since_ms,
            files: file::file_refs(store, &record.file_ids)?,
            accepts_directory: record.accepts_directory,
            allowed_extensions: record.allowed_extensions,
            has_own_root,
        });
    }
    Ok(protos)
}
