//! Read-only access to checkers (an assignment's automated tests) and checks (their runs on submissions).

pub(crate) mod checker;
pub(crate) mod metadata;
pub(crate) mod pending;
pub(crate) mod public_run;
pub(crate) mod queue;
pub(crate) mod share;
pub(crate) mod shown;
pub(crate) mod total;
pub(crate) mod unscored;
pub(crate) mod work;

use lectern_proto::internal::v1::{CheckRecord, CheckedAttemptRecord};
use lectern_proto::v1::CheckState;

use crate::store::prelude::*;

pub(crate) fn check(store: &dyn Store, check_id: &str) -> StoreResult<Option<CheckRecord>> {
    store.get(tables::Checks, check_id)
}

/// Returns the record that links an attempt to its check, or `None` if the attempt has no check.
pub(crate) fn of_attempt(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<CheckedAttemptRecord>> {
    store.get(tables::CheckedAttempts, (assignment_id, user_id, attempt))
}

/// Returns true if the check has finished, with either a result or a failure.
pub(crate) fn has_ended(check: &CheckRecord) -> bool {
    matches!(check.state(), CheckState::Checked | CheckState::Failed)
}

/// Parses the user id and attempt number from the end of a [`tables::CheckedAttempts`] or [`tables::CheckSharers`] key.
pub(crate) fn parse_attempt_key(key: &[u8]) -> (&UserId, u32) {
    let (_, user_id, attempt) = tables::CheckedAttempts.parts(key);
    (user_id, attempt)
}
