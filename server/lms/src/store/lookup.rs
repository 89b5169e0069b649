//! Looks up records by slug, username or id.

use std::sync::Arc;

use lectern_proto::internal::v1::{AssignmentRecord, ClusterRecord, CourseRecord, UserRecord};
use lectern_proto::v1::PersonRef;

use crate::store::ids::is_id;
use crate::store::prelude::*;

/// The key of the cluster's own record in [`Table::Cluster`].
pub const CLUSTER_KEY: &str = "cluster";

/// Returns the cluster's record, or a default record if the cluster has not been created yet.
pub fn cluster(store: &dyn Store) -> StoreResult<ClusterRecord> {
    Ok(store.get(tables::Cluster, CLUSTER_KEY)?.unwrap_or_default())
}

/// Returns the ids of the clusters whose backups this one was restored from.
pub fn predecessors(store: &dyn Store) -> StoreResult<Vec<String>> {
    let rows = store.range(Table::Cluster, &[], None, Order::Ascending, usize::MAX)?;
    let others = rows.into_iter().filter(|(key, _)| key != CLUSTER_KEY.as_bytes());
    Ok(others.map(|(id, _)| String::from_utf8_lossy(&id).into_owned()).collect())
}

/// Reads the format of the state from the cluster's record.
pub(crate) fn feature_level<S: Store + ?Sized>(store: &S) -> StoreResult<u32> {
    let cluster: Option<Arc<ClusterRecord>> = store.get_shared(tables::Cluster, CLUSTER_KEY)?;
    Ok(cluster.map_or(0, |cluster| cluster.feature_level))
}

/// Looks up a user by id or by case-insensitive username.
pub fn user(store: &dyn Store, name_or_id: &str) -> StoreResult<Option<UserRecord>> {
    if is_id(name_or_id)
        && let Some(user) = store.get(tables::Users, UserId::new(name_or_id))?
    {
        return Ok(Some(user));
    }
    match store.get_raw(tables::UsersByName, &name_or_id.to_lowercase())? {
        Some(id) => store.get(tables::Users, UserId::decode(&id)),
        None => Ok(None),
    }
}

/// The prefix of an anonymous number, which is shown instead of a username. Usernames never contain `~`.
pub(crate) const ANONYMOUS_PREFIX: &str = "anon~";

/// Returns the id of the student who has the given anonymous number, such as `anon~4821`, in an assignment.
///
/// This still works after the names are revealed, so that a grader's open screen keeps working.
pub(crate) fn anonymous_user(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    name: &str,
) -> StoreResult<Option<UserIdBuf>> {
    let Some(number) = name.strip_prefix(ANONYMOUS_PREFIX).and_then(|digits| digits.parse::<u32>().ok()) else {
        return Ok(None);
    };
    let user_id = store.get_raw(tables::AnonymousPeople, (assignment_id, number))?;
    Ok(user_id.map(|id| UserId::decode(&id).to_owned()))
}

/// Returns a user's public details. The username and name are empty if the account no longer exists.
pub fn person(store: &dyn Store, user_id: &UserId) -> StoreResult<PersonRef> {
    let record: Option<UserRecord> = store.get(tables::Users, user_id)?;
    let user = record.and_then(|record| record.user).unwrap_or_default();
    Ok(PersonRef { user_id: user_id.into(), username: user.username, name: user.name })
}

/// Returns a user's public details, or `None` if `user_id` is empty.
pub(crate) fn optional_person(store: &dyn Store, user_id: &UserId) -> StoreResult<Option<PersonRef>> {
    (!user_id.is_empty()).then(|| person(store, user_id)).transpose()
}

/// Returns a course by slug or id.
pub fn course(store: &dyn Store, slug_or_id: &str) -> StoreResult<Option<CourseRecord>> {
    let by_id = |id: &CourseId| -> StoreResult<Option<CourseRecord>> {
        // Copying a record is cheaper than decoding it.
        Ok(store.get_shared(tables::Courses, id)?.map(Arc::unwrap_or_clone))
    };
    if is_id(slug_or_id)
        && let Some(course) = by_id(CourseId::new(slug_or_id))?
    {
        return Ok(Some(course));
    }
    match store.get_raw(tables::CoursesBySlug, slug_or_id)? {
        Some(id) => by_id(CourseId::decode(&id)),
        None => Ok(None),
    }
}

/// Looks up an assignment in a course by slug or id, ignoring deleted assignments.
pub fn assignment(store: &dyn Store, course_id: &CourseId, slug_or_id: &str) -> StoreResult<Option<AssignmentRecord>> {
    Ok(shared_assignment(store, course_id, slug_or_id)?.map(Arc::unwrap_or_clone))
}

/// Like [`assignment`], but doesn't copy the record.
pub(crate) fn shared_assignment(
    store: &dyn Store,
    course_id: &CourseId,
    slug_or_id: &str,
) -> StoreResult<Option<Arc<AssignmentRecord>>> {
    let by_id = |id: &AssignmentId| -> StoreResult<Option<Arc<AssignmentRecord>>> {
        let record: Option<Arc<AssignmentRecord>> = store.get_shared(tables::Assignments, (course_id, id))?;
        Ok(record.filter(|assignment| !assignment.deleted))
    };
    if is_id(slug_or_id)
        && let Some(found) = by_id(AssignmentId::new(slug_or_id))?
    {
        return Ok(Some(found));
    }
    match store.get_raw(tables::AssignmentsBySlug, (course_id, slug_or_id))? {
        Some(id) => by_id(AssignmentId::decode(&id)),
        None => Ok(None),
    }
}
