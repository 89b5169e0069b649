//! Approvals, which allow network access while a runner prepares a checker's tests.
//!
//! An approval applies to one bundle (a checker's uploaded files). A later upload inherits the approval if the digest
//! of its setup files is unchanged. The client supplies that digest, but the server doesn't have to trust it: runners
//! still run the setup from the approved bundle, so the new files never get network access.

use lectern_proto::internal::v1::CheckerVersionRecord;
use lectern_proto::v1::{CheckerSettings, SetCheckerRequest};

use crate::access::prelude::*;
use crate::records::checks::checker;
use crate::rules::checks::bundle;

/// Checks whether newly uploaded tests can inherit the approval of an earlier upload. Returns the version of that
/// earlier upload, or 0 if they can't.
pub(crate) fn inheritable(
    tx: &Tx<'_, '_>,
    assignment_id: &AssignmentId,
    last: &CheckerVersionRecord,
    request: &SetCheckerRequest,
) -> StoreResult<u32> {
    let former = checker::version(&*tx.store, assignment_id, last.bundle)?;
    let is_kept = checker::settings(last).setup_approved
        && !former.file_ids.is_empty()
        && !former.setup_digest.is_empty()
        && former.setup_digest == request.setup_digest;
    Ok(match former.approved_bundle {
        _ if !is_kept => 0,
        0 => former.version,
        approved => approved,
    })
}

/// Grants or revokes the approval of all checker versions that use the uploaded files `bundle`. Earlier versions are
/// included, because they may still have waiting checks. A version that uses a container image other than `image` is
/// not granted approval.
pub(crate) fn set(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    (bundle, image): (u32, &str),
    approved: bool,
) -> StoreResult<()> {
    let versions = tx.store.records(tables::CheckerVersions, assignment_id, None, Order::Ascending, usize::MAX)?;
    for (key, mut version) in versions {
        let settings = checker::settings(&version);
        let is_covered = !approved || settings.image.is_empty() || settings.image == image;
        if version.bundle == bundle && settings.setup_approved != approved && is_covered {
            version.settings = Some(CheckerSettings { setup_approved: approved, ..settings });
            tx.put(tables::CheckerVersions, tables::CheckerVersions.parts(&key), &version);
        }
    }
    if approved { Ok(()) } else { bundle::release_approved(tx, assignment_id, bundle) }
}

/// Removes the approval that a checker version inherited from an earlier upload. Its checks then wait until its own
/// files are approved. If the course is trusted, the files are approved immediately.
pub(crate) fn require(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    mut version: CheckerVersionRecord,
    is_trusted: bool,
) -> StoreResult<()> {
    version.settings.get_or_insert_default().has_setup = true;
    tx.put(tables::CheckerVersions, (assignment_id, version.version), &version);
    bundle::release_approved(tx, assignment_id, version.bundle)?;
    set(tx, assignment_id, (version.bundle, &checker::settings(&version).image), is_trusted)
}
