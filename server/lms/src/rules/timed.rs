//! What an edit of an assignment may do to its time limit. `records/timed.rs` explains timed assignments.

use lectern_grading::timed::{check_extension, is_timed};
use lectern_proto::internal::v1::{AssignmentRecord, Words};
use lectern_proto::v1::{AssignmentSettings, OverrideSettings};

use crate::access::prelude::*;
use crate::records::{assignment, extension, timed};
use crate::rules::starter_versions;
use crate::store::phrases::{self, audit_messages};

/// Refuses to add or remove the time limit once a student could have read the task or started, and to add one that
/// doesn't fit the existing extensions.
pub(crate) fn check_update(tx: &Tx<'_, '_>, before: &AssignmentRecord, after: &AssignmentSettings) -> Result<()> {
    if timed::is_timed(before) == is_timed(after) {
        return Ok(());
    }
    if starter_versions::is_open(&*tx.store, before, tx.now_ms())? || assignment::has_work(&*tx.store, before)? {
        return refuse(because::time_limit_is_fixed(&before.slug));
    }

    for settings in extension::of_assignment(&*tx.store, before)?.values() {
        if is_timed(after) {
            require_fitting_extension(settings)?;
        } else if settings.extra_seconds > 0 {
            return refuse(because::conflicts_with_time_limit(&"extra_time"));
        }
    }
    Ok(())
}

/// Refuses an extension that a timed assignment can't have.
pub(crate) fn require_fitting_extension(settings: &OverrideSettings) -> Result<()> {
    check_extension(settings).map_err(|conflict| because::extension_conflicts_with_time_limit(&conflict.setting).into())
}

/// Describes the time limit for the audit trail, without revealing the access code.
pub(crate) fn audit_text(settings: &AssignmentSettings) -> Words {
    if !is_timed(settings) {
        return Words::default();
    }

    let mut parts = vec![audit_messages::quiz_seconds(&settings.time_limit_seconds)];
    if settings.exam {
        parts.push(audit_messages::an_exam());
    }
    if !settings.access_code.is_empty() {
        parts.push(audit_messages::with_access_code());
    }
    phrases::joined(", ", parts)
}
