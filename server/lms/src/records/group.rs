//! Assignment groups.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::AssignmentGroup;

use crate::store::prelude::*;

/// Returns a course's assignment groups, oldest first.
pub(crate) fn list(store: &dyn Store, course_id: &CourseId) -> StoreResult<Vec<AssignmentGroup>> {
    let rows = store.scan(tables::AssignmentGroups, course_id, limits::GROUPS_PER_COURSE)?;
    Ok(rows.into_iter().filter_map(|record| record.group).collect())
}

/// Returns true if the assignment is in a bonus group.
pub(crate) fn is_bonus(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<bool> {
    let Some(own) = assignment.settings.as_ref().filter(|own| !own.group.is_empty()) else { return Ok(false) };
    let record = store.get(tables::AssignmentGroups, (assignment.course_id(), &own.group))?;
    Ok(record.and_then(|record| record.group?.settings).is_some_and(|settings| settings.bonus))
}

/// Removes unpublished assignments from each group's `never_drop` list, so that students don't learn that those
/// assignments exist.
pub(crate) fn without_unpublished(
    mut groups: Vec<AssignmentGroup>,
    published: &[AssignmentRecord],
) -> Vec<AssignmentGroup> {
    let is_published = |id: &String| published.iter().any(|assignment| assignment.assignment_id == *id);
    for settings in groups.iter_mut().filter_map(|group| group.settings.as_mut()) {
        settings.never_drop.retain(is_published);
    }
    groups
}

/// Resolves a group's slug or id to its id. An empty input means no group, and returns an empty id.
pub(crate) fn resolve_id(store: &dyn Store, course_id: &CourseId, slug_or_id: &str) -> Result<String> {
    if slug_or_id.is_empty() {
        return Ok(String::new());
    }
    let found = list(store, course_id)?.into_iter().find(|group| is_named(group, slug_or_id));
    match found {
        Some(group) => Ok(group.group_id),
        None => refuse(because::no_group(&slug_or_id)),
    }
}

pub(crate) fn is_named(group: &AssignmentGroup, slug_or_id: &str) -> bool {
    group.slug == slug_or_id || group.group_id == slug_or_id
}
