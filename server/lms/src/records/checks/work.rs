//! The submitted work that a check runs on. Submissions with identical content share one check.

use lectern_proto::PUBLIC_TESTS;
use lectern_proto::internal::v1::{CheckRecord, GitRecord, SubmissionRecord};
use lectern_proto::v1::CheckLease;

use crate::records::checks::{checker, metadata};
use crate::records::{file, git_history, team};
use crate::store::ids;
use crate::store::prelude::*;

/// Derives the check id for a submission and checker version. The id is a digest of the submitted text, the files with
/// their names and modes, and the version. It also covers the commit and the metadata if the tests read them.
pub(crate) fn check_id(store: &dyn Store, submission: &SubmissionRecord, version: u32) -> StoreResult<String> {
    let mut files = file::file_refs(store, &submission.file_ids)?;
    files.sort_by(|one, other| one.name.cmp(&other.name));
    let mut hasher = blake3::Hasher::new_derive_key("lectern 2026 work and the version that checks it");
    hasher.update(submission.assignment_id.as_bytes()).update(&version.to_be_bytes());
    hasher.update(&[submission.directory.into(), (!submission.text_digest.is_empty()).into()]);
    hasher.update(&submission.text_digest);
    for file in files {
        hasher.update(blake3::hash(file.name.as_bytes()).as_bytes()).update(&file.digest);
        if file.executable {
            hasher.update(b"executable");
        }
    }
    if let Some(git) = history(store, submission, version)? {
        hasher.update(git.commit.as_bytes());
    }
    if checker::settings(&checker::version(store, submission.assignment_id(), version)?).reads_metadata {
        metadata::hash(store, submission, &mut hasher)?;
    }
    Ok(ids::from_digest(&hasher.finalize()))
}

/// Returns the submission's git history, if it has one and this version of the tests reads it.
pub(crate) fn history<'a>(
    store: &dyn Store,
    submission: &'a SubmissionRecord,
    version: u32,
) -> StoreResult<Option<&'a GitRecord>> {
    let Some(git) = submission.git.as_ref().filter(|git| !git.pack_file_id.is_empty()) else { return Ok(None) };
    Ok(checker::settings(&checker::version(store, submission.assignment_id(), version)?).history.then_some(git))
}

/// Returns a submission that contains the work to be checked.
pub(crate) fn of(store: &dyn Store, check: &CheckRecord) -> StoreResult<SubmissionRecord> {
    let key = (check.assignment_id(), check.user_id(), check.attempt);
    team::with_text(store, store.get(tables::Submissions, key)?.unwrap_or_default())
}

/// Fills in a runner's lease with the work to check and the tests to run.
pub(crate) fn fill_lease(store: &dyn Store, check: &CheckRecord, lease: &mut CheckLease) -> StoreResult<()> {
    let work = of(store, check)?;
    let version = checker::version(store, check.assignment_id(), check.version)?;
    let course = store.get(tables::Courses, check.course_id())?.unwrap_or_default();
    let assignment = lookup::assignment(store, check.course_id(), &check.assignment_id)?.unwrap_or_default();
    let mut checker = checker::to_runner(store, &course.slug, &assignment, &version)?;
    checker.files.retain(|file| file.name != PUBLIC_TESTS);
    lease.checker = Some(checker);
    lease.files = file::file_refs(store, &work.file_ids)?;
    lease.history = history(store, &work, check.version)?.map(|git| git_history::to_proto(store, git)).transpose()?;
    lease.metadata = checker::settings(&version).reads_metadata.then(|| metadata::of(store, &work)).transpose()?;
    (lease.text, lease.directory) = (work.text, work.directory);
    Ok(())
}
