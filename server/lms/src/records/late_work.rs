//! Late-work requests: work sent after an assignment closed, which the staff must accept or decline.

use std::collections::BTreeSet;

use lectern_proto::v1::ExtensionState;

use crate::store::keys::{ID_BYTES, key2};
use crate::store::{Order, Store, StoreExt, StoreResult, limits, tables};

/// Returns the ids of the assignments for which a student has a pending late-work request.
pub(crate) fn pending_assignment_ids(
    store: &dyn Store,
    course_id: &str,
    user_id: &str,
) -> StoreResult<BTreeSet<String>> {
    let limit = limits::EXTENSION_REQUESTS * limits::ASSIGNMENTS_PER_COURSE;
    let prefix = key2(course_id, user_id);
    let mut pending = BTreeSet::new();
    for (key, assignment_id) in store.prefix(tables::ExtensionRequestsByUser, &prefix, None, Order::Ascending, limit)? {
        let id = &key[key.len().saturating_sub(ID_BYTES)..];
        let request = store.record(tables::ExtensionRequests, &key2(course_id, id))?;
        if request.is_some_and(|request| request.state() == ExtensionState::Pending) {
            pending.insert(String::from_utf8_lossy(&assignment_id).into_owned());
        }
    }
    Ok(pending)
}
