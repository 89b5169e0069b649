//! Looks up records by slug, username or id.

use lectern_proto::internal::v1::{AssignmentRecord, ClusterRecord, CourseRecord, UserRecord};
use lectern_proto::v1::PersonRef;

use crate::store::ids::is_id;
use crate::store::keys::{key1, key2};
use crate::store::tables::Table;
use crate::store::{Order, Store, StoreError, StoreExt};

/// The key of the cluster's own record in [`Table::Cluster`].
pub const CLUSTER_KEY: &[u8] = b"cluster";

/// Returns the cluster's record, or a default record if the cluster has not been created yet.
pub fn cluster(store: &dyn Store) -> Result<ClusterRecord, StoreError> {
    Ok(store.record(Table::Cluster, CLUSTER_KEY)?.unwrap_or_default())
}

/// Returns the ids of the clusters whose backups this one was restored from.
pub fn predecessors(store: &dyn Store) -> Result<Vec<String>, StoreError> {
    let rows = store.range(Table::Cluster, &[], None, Order::Ascending, usize::MAX)?;
    let others = rows.into_iter().filter(|(key, _)| key != CLUSTER_KEY);
    Ok(others.map(|(id, _)| String::from_utf8_lossy(&id).into_owned()).collect())
}

/// Reads the feature level from the cluster's record.
pub(crate) fn feature_level<S: Store + ?Sized>(store: &S) -> Result<u32, StoreError> {
    let cluster: Option<ClusterRecord> = store.record(Table::Cluster, CLUSTER_KEY)?;
    Ok(cluster.unwrap_or_default().feature_level)
}

/// Looks up a user by id or by case-insensitive username.
pub fn user(store: &dyn Store, name_or_id: &str) -> Result<Option<UserRecord>, StoreError> {
    if is_id(name_or_id)
        && let Some(user) = store.record(Table::Users, &key1(name_or_id))?
    {
        return Ok(Some(user));
    }
    match store.get(Table::UsersByName, name_or_id.to_lowercase().as_bytes())? {
        Some(id) => store.record(Table::Users, &id),
        None => Ok(None),
    }
}

/// The prefix of an anonymous number, which is shown instead of a username. Usernames never contain `~`.
pub(crate) const ANONYMOUS_PREFIX: &str = "anon~";

/// Returns the id of the student who has the given anonymous number, such as `anon~4821`, in an assignment.
pub(crate) fn anonymous_user(store: &dyn Store, assignment_id: &str, name: &str) -> Result<Option<String>, StoreError> {
    let Some(number) = name.strip_prefix(ANONYMOUS_PREFIX).and_then(|digits| digits.parse::<u32>().ok()) else {
        return Ok(None);
    };
    let user_id = store.get(Table::AnonymousPeople, &key2(assignment_id, number))?;
    Ok(user_id.map(|id| String::from_utf8_lossy(&id).into_owned()))
}

/// Returns a user's public details. The username and name are empty if the account no longer exists.
pub fn person(store: &dyn Store, user_id: &str) -> Result<PersonRef, StoreError> {
    let record: Option<UserRecord> = store.record(Table::Users, &key1(user_id))?;
    let user = record.and_then(|record| record.user).unwrap_or_default();
    Ok(PersonRef { user_id: user_id.into(), username: user.username, name: user.name })
}

/// Returns a course by slug or id.
pub fn course(store: &dyn Store, slug_or_id: &str) -> Result<Option<CourseRecord>, StoreError> {
    if is_id(slug_or_id)
        && let Some(course) = store.record(Table::Courses, &key1(slug_or_id))?
    {
        return Ok(Some(course));
    }
    match store.get(Table::CoursesBySlug, slug_or_id.as_bytes())? {
        Some(id) => store.record(Table::Courses, &id),
        None => Ok(None),
    }
}

/// Looks up an assignment in a course by slug or id, ignoring deleted assignments.
pub fn assignment(
    store: &dyn Store,
    course_id: &str,
    slug_or_id: &str,
) -> Result<Option<AssignmentRecord>, StoreError> {
    let by_id = |id: &str| -> Result<Option<AssignmentRecord>, StoreError> {
        let record: Option<AssignmentRecord> = store.record(Table::Assignments, &key2(course_id, id))?;
        Ok(record.filter(|assignment| !assignment.deleted))
    };
    if is_id(slug_or_id)
        && let Some(found) = by_id(slug_or_id)?
    {
        return Ok(Some(found));
    }
    match store.get(Table::AssignmentsBySlug, &key2(course_id, slug_or_id))? {
        Some(id) => by_id(&String::from_utf8_lossy(&id)),
        None => Ok(None),
    }
}
