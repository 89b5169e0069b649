//! Late-work requests: work sent after an assignment closed, which the staff must accept or decline.

use std::collections::BTreeSet;

use lectern_proto::v1::ExtensionState;

use crate::store::prelude::*;

/// Returns the ids of the assignments for which a student has a pending late-work request.
pub(crate) fn pending_assignment_ids(
    store: &dyn Store,
    course_id: &CourseId,
    user_id: &UserId,
) -> StoreResult<BTreeSet<String>> {
    let limit = limits::EXTENSION_REQUESTS * limits::ASSIGNMENTS_PER_COURSE;
    let prefix = (course_id, user_id);
    let mut pending = BTreeSet::new();
    for (key, assignment_id) in store.prefix(tables::ExtensionRequestsByUser, prefix, None, Order::Ascending, limit)? {
        let (.., id) = tables::ExtensionRequestsByUser.parts(&key);
        let request = store.get(tables::ExtensionRequests, (course_id, id))?;
        if request.is_some_and(|request| request.state() == ExtensionState::Pending) {
            pending.insert(String::from_utf8_lossy(&assignment_id).into_owned());
        }
    }
    Ok(pending)
}
