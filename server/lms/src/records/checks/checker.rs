//! Reads an assignment's checker and its versions.

use lectern_proto::CHECKER_SAMPLES;
use lectern_proto::internal::v1::{AssignmentRecord, CheckerRecord, CheckerVersionRecord};
use lectern_proto::v1::{self, CheckerSettings};

use crate::records::file;
use crate::store::prelude::*;

/// Returns the assignment's checker, or `None` if it has never had one.
pub(crate) fn of(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Option<CheckerRecord>> {
    if !assignment.checker {
        return Ok(None);
    }
    store.get(tables::Checkers, assignment.id())
}

pub(crate) fn version(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    version: u32,
) -> StoreResult<CheckerVersionRecord> {
    Ok(store.get(tables::CheckerVersions, (assignment_id, version))?.unwrap_or_default())
}

pub(crate) fn newest(store: &dyn Store, checker: &CheckerRecord) -> StoreResult<CheckerVersionRecord> {
    version(store, checker.assignment_id(), checker.version)
}

/// Returns a checker version's settings, or the defaults if it has none.
pub(crate) fn settings(version: &CheckerVersionRecord) -> CheckerSettings {
    version.settings.clone().unwrap_or_default()
}

/// Returns true if the assignment's current tests read the git history.
pub(crate) fn reads_history(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<bool> {
    let Some(checker) = of(store, assignment)?.filter(|checker| !checker.removed) else { return Ok(false) };
    Ok(settings(&newest(store, &checker)?).history)
}

/// Returns the ids of a checker version's files. The files may have been uploaded with an earlier version.
pub(crate) fn file_ids(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    record: &CheckerVersionRecord,
) -> StoreResult<Vec<String>> {
    if record.bundle == record.version {
        return Ok(record.file_ids.clone());
    }
    Ok(version(store, assignment_id, record.bundle)?.file_ids)
}

/// Returns the file ids of all versions of an assignment's checker.
pub(crate) fn all_file_ids(store: &dyn Store, assignment_id: &AssignmentId) -> StoreResult<Vec<String>> {
    let versions = store.scan(tables::CheckerVersions, assignment_id, usize::MAX)?;
    Ok(versions.into_iter().flat_map(|version| version.file_ids).collect())
}

/// Returns true if checks that use this checker version must wait even when a runner is free. They must wait if the
/// checker is stopped or its setup isn't approved.
pub(crate) fn is_held_back(checker: &CheckerRecord, version: &CheckerVersionRecord) -> bool {
    checker.stopped || version.settings.as_ref().is_none_or(needs_approval)
}

/// Returns true if the tests wait for an administrator's approval.
pub(crate) fn needs_approval(settings: &CheckerSettings) -> bool {
    (settings.has_setup || !settings.image.is_empty()) && !settings.setup_approved
}

/// If a version inherited its approval from earlier files, returns the ids of those files. Returns an empty list if the
/// version was approved directly.
pub(crate) fn approved_file_ids(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    record: &CheckerVersionRecord,
) -> StoreResult<Vec<String>> {
    let approved = version(store, assignment_id, record.bundle)?.approved_bundle;
    Ok(version(store, assignment_id, approved)?.file_ids)
}

/// Returns the ids of all files that a runner needs for a version.
pub(crate) fn runner_file_ids(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    record: &CheckerVersionRecord,
) -> StoreResult<Vec<String>> {
    Ok([file_ids(store, assignment_id, record)?, approved_file_ids(store, assignment_id, record)?].concat())
}

/// Converts a checker version to the form sent to runners. That form omits users and timestamps.
pub(crate) fn to_runner(
    store: &dyn Store,
    course_slug: &str,
    assignment: &AssignmentRecord,
    version: &CheckerVersionRecord,
) -> StoreResult<v1::Checker> {
    let assignment_id = assignment.id();
    let mut files = file::file_refs(store, &file_ids(store, assignment_id, version)?)?;
    let samples = files.iter().position(|file| file.name == CHECKER_SAMPLES).map(|at| files.remove(at));
    Ok(v1::Checker {
        course_slug: course_slug.into(),
        assignment_slug: assignment.slug.clone(),
        assignment_id: assignment.assignment_id.clone(),
        version: version.version,
        settings: version.settings.clone(),
        total: version.total,
        total_source: version.total_source,
        files,
        samples,
        approved_files: file::file_refs(store, &approved_file_ids(store, assignment_id, version)?)?,
        pinned_image: version.pinned_image.clone(),
        ..v1::Checker::default()
    })
}
