//! Assignment groups, with their weights and drop rules.

pub mod args;
pub mod command;
mod contents;
pub mod form;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{OptionalRead as _, Query as _, Session};
use lectern_proto::v1;

use super::policy::Policy;

fn create(course: &str, slug: String, settings: v1::AssignmentGroupSettings) -> v1::CreateAssignmentGroupRequest {
    v1::CreateAssignmentGroupRequest { course: course.to_owned(), slug, settings: Some(settings) }
}

/// Builds the request that replaces a group's settings.
pub fn update(
    course: &str,
    group: &v1::AssignmentGroup,
    settings: v1::AssignmentGroupSettings,
    reason: String,
) -> v1::UpdateAssignmentGroupRequest {
    v1::UpdateAssignmentGroupRequest {
        course: course.to_owned(),
        group: group.group_id.clone(),
        settings: Some(settings),
        revision: group.revision,
        reason,
        lower: false,
    }
}

/// `group` is a slug or an id.
fn delete(course: &str, group: &str, reason: String) -> v1::DeleteAssignmentGroupRequest {
    v1::DeleteAssignmentGroupRequest { course: course.to_owned(), group: group.to_owned(), reason }
}

/// If a new assignment has no group and the course uses weighted groups, warns that the assignment won't count towards
/// the course grade.
pub async fn warn_if_uncounted(assignment: &AssignmentRef, group: &str, session: &Session) {
    if !group.is_empty() || session.is_json() {
        return;
    }
    let groups =
        Policy::of(&assignment.course).run(session).await.or_warn("the course's groups").unwrap_or_default().groups;
    let is_weighted = |group: &&v1::AssignmentGroup| group.settings.as_ref().is_some_and(|it| it.weight > 0);
    if let Some(weighted) = groups.iter().find(is_weighted) {
        session.note(&format!(
            "{assignment} has no group, so it does not count: groups have weights in this course.\nTo put it into \
             a group: assignment edit {assignment} --group {}",
            weighted.slug
        ));
    }
}

/// Formats a group's drop rules, such as `2 lowest, 1 highest, never 3 of them`.
fn format_drop_rules(settings: &v1::AssignmentGroupSettings) -> String {
    let mut parts = Vec::new();
    if settings.drop_lowest > 0 {
        parts.push(format!("{} lowest", settings.drop_lowest));
    }
    if settings.drop_highest > 0 {
        parts.push(format!("{} highest", settings.drop_highest));
    }
    if !settings.never_drop.is_empty() {
        parts.push(format!("never {} of them", settings.never_drop.len()));
    }
    if parts.is_empty() { "nothing".into() } else { parts.join(", ") }
}
