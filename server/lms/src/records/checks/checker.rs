//! The checker of an assignment and its versions.

use lectern_proto::internal::v1::{AssignmentRecord, CheckerRecord, CheckerVersionRecord};
use lectern_proto::v1::{self, CheckerSettings};

use crate::records::file;
use crate::store::keys::{key1, key2};
use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// Returns how an assignment's work is checked; none where it never was.
pub(crate) fn of(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<Option<CheckerRecord>> {
    if !assignment.checker {
        return Ok(None);
    }
    store.record(tables::Checkers, &key1(&assignment.assignment_id))
}

/// Returns a version of an assignment's checker.
pub(crate) fn version(store: &dyn Store, assignment_id: &str, version: u32) -> StoreResult<CheckerVersionRecord> {
    Ok(store.record(tables::CheckerVersions, &key2(assignment_id, version))?.unwrap_or_default())
}

/// Returns the newest version.
pub(crate) fn newest(store: &dyn Store, checker: &CheckerRecord) -> StoreResult<CheckerVersionRecord> {
    version(store, &checker.assignment_id, checker.version)
}

/// Returns the settings of a version.
pub(crate) fn settings(version: &CheckerVersionRecord) -> CheckerSettings {
    version.settings.clone().unwrap_or_default()
}

/// Returns the ids of the files that a version checks with.
pub(crate) fn file_ids(store: &dyn Store, assignment_id: &str, of: &CheckerVersionRecord) -> StoreResult<Vec<String>> {
    if of.bundle == of.version {
        return Ok(of.file_ids.clone());
    }
    Ok(version(store, assignment_id, of.bundle)?.file_ids)
}

/// Returns the ids of the files of all versions.
pub(crate) fn all_file_ids(store: &dyn Store, assignment_id: &str) -> StoreResult<Vec<String>> {
    let versions = store.records(tables::CheckerVersions, &key1(assignment_id), None, Order::Ascending, usize::MAX)?;
    Ok(versions.into_iter().flat_map(|(_, version)| version.file_ids).collect())
}

/// Returns whether checks by this version wait, whatever runners there are.
pub(crate) fn is_held_back(checker: &CheckerRecord, version: &CheckerVersionRecord) -> bool {
    let needs_approval = |settings: &CheckerSettings| settings.has_setup && !settings.setup_approved;
    checker.stopped || version.settings.as_ref().is_none_or(needs_approval)
}

/// Returns a version as runners get it: without people and times.
pub(crate) fn to_runner(
    store: &dyn Store,
    course_slug: &str,
    assignment: &AssignmentRecord,
    of: &CheckerVersionRecord,
) -> StoreResult<v1::Checker> {
    Ok(v1::Checker {
        course_slug: course_slug.into(),
        assignment_slug: assignment.slug.clone(),
        assignment_id: assignment.assignment_id.clone(),
        version: of.version,
        settings: of.settings.clone(),
        total: of.total,
        files: file::file_refs(store, &file_ids(store, &assignment.assignment_id, of)?)?,
        ..v1::Checker::default()
    })
}
