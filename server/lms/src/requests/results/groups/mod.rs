//! Assignment groups, which define how a course's assignments are weighted and which scores are dropped.
//!
//! Only instructors can change groups, but everyone in the course can read them. An assignment's settings refer to its
//! group by id. A group can only be deleted when it has no assignments.

use lectern_proto::internal::v1::{AssignmentGroupRecord, Words};
use lectern_proto::v1::{self, AssignmentGroup, AssignmentGroupSettings, EventKind};

use crate::access::prelude::*;
use crate::records::{assignment, group, late_settings};
use crate::rules::quizzes::closing;
use crate::rules::{audit, formulas, settle, unknown_fields};
use crate::store::phrases;
use crate::store::phrases::audit_messages;
use crate::store::refusal::check_revision;

/// A weight of 100 %, in hundredths of a percent.
const FULL_WEIGHT: u32 = 10_000;

/// Creates an assignment group. Its slug must be unique in the course.
pub(crate) fn create_assignment_group(
    tx: &mut Tx<'_, '_>,
    request: &v1::CreateAssignmentGroupRequest,
) -> Result<v1::CreateAssignmentGroupResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let course_id = access.course.id();
    validate::slug("slug", &request.slug)?;
    let settings = validate_settings(&*tx.store, course_id, request.settings.as_ref())?;
    let existing = group::list(&*tx.store, course_id)?;
    if existing.iter().any(|group| group.slug == request.slug) {
        return refuse(because::group_exists(&access.course.slug, &request.slug));
    }
    if existing.len() >= limits::GROUPS_PER_COURSE {
        return refuse(because::too_many_groups(&access.course.slug, &limits::GROUPS_PER_COURSE));
    }
    let group = AssignmentGroup {
        group_id: tx.ids.next_id(),
        slug: request.slug.clone(),
        settings: Some(settings),
        revision: 1,
    };
    write_audit(tx, &access, "group.create", "", None, Some(&group));
    put(tx, course_id, &group);
    Ok(v1::CreateAssignmentGroupResponse { group: Some(group) })
}

/// Replaces a group's settings.
pub(crate) fn update_assignment_group(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateAssignmentGroupRequest,
) -> Result<v1::UpdateAssignmentGroupResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let course_id = access.course.id();
    let before = open(&*tx.store, &access, &request.group)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    check_revision(request.revision, before.revision, || Ok(because::group_changed(&before.slug)))?;
    let settings = unknown_fields::keep_optional(tx, request.settings.as_ref(), before.settings.as_ref())?;
    let settings = validate_settings(&*tx.store, course_id, settings.as_ref())?;
    let group = AssignmentGroup { settings: Some(settings), revision: before.revision + 1, ..before.clone() };
    let late_rule = |group: &AssignmentGroup| group.settings.as_ref().and_then(|settings| settings.late_rule.clone());
    // Missing bonus work gets no points.
    let is_bonus = |group: &AssignmentGroup| group.settings.as_ref().is_some_and(|settings| settings.bonus);
    let changes_missing_work = is_bonus(&before) != is_bonus(&group);
    if late_rule(&before) != late_rule(&group) || changes_missing_work {
        let members = assignment::published_assignments(&*tx.store, course_id)?.into_iter();
        let members = members.filter(|it| assignment::group_id(it) == group.group_id).map(|it| it.assignment_id);
        settle::rules_changed(tx, course_id, members.collect(), None)?;
        closing::reschedule_for_late_rule(tx, &access.course)?;
    }
    write_audit(tx, &access, "group.update", &reason, Some(&before), Some(&group));
    put(tx, course_id, &group);
    Ok(v1::UpdateAssignmentGroupResponse { group: Some(group) })
}

/// Deletes a group. Refuses if the group still has assignments.
pub(crate) fn delete_assignment_group(
    tx: &mut Tx<'_, '_>,
    request: &v1::DeleteAssignmentGroupRequest,
) -> Result<v1::DeleteAssignmentGroupResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let course_id = access.course.id();
    let group = open(&*tx.store, &access, &request.group)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let mut members = Vec::new();
    let limit = limits::ASSIGNMENTS_PER_COURSE;
    paging::each(&*tx.store, tables::Assignments, course_id, limit, |assignment| {
        let is_member = assignment.settings.is_some_and(|settings| settings.group == group.group_id);
        if is_member && !assignment.deleted {
            members.push(assignment.slug);
        }
        Ok(())
    })?;
    if !members.is_empty() {
        return refuse(because::group_in_use(&group.slug, &members.join(", ")));
    }
    formulas::check_deletion(&*tx.store, course_id, &group.group_id)?;
    write_audit(tx, &access, "group.delete", &reason, Some(&group), None);
    tx.delete(tables::AssignmentGroups, (course_id, &group.group_id));
    tx.event(EventKind::Grading, course_id, &group.group_id, Audience::Course);
    Ok(v1::DeleteAssignmentGroupResponse {})
}

fn open(store: &dyn Store, access: &CourseAccess, slug_or_id: &str) -> Result<AssignmentGroup> {
    let found = group::list(store, access.course.id())?.into_iter().find(|group| group::is_named(group, slug_or_id));
    found.ok_or_else(|| because::no_group_in(&slug_or_id, &access.course.slug).into())
}

/// Validates group settings and returns them in their stored form, where `never_drop` holds assignment ids.
fn validate_settings(
    store: &dyn Store,
    course_id: &CourseId,
    settings: Option<&AssignmentGroupSettings>,
) -> Result<AssignmentGroupSettings> {
    let Some(settings) = settings else { return refuse(because::no_assignment_settings()) };
    let mut settings = settings.clone();
    settings.name = validate::line("name", &settings.name)?;
    late_settings::check_group(store, course_id, settings.late_rule.as_ref())?;
    if settings.weight > FULL_WEIGHT {
        return refuse(because::group_weight());
    }
    let max = u32::try_from(limits::ASSIGNMENTS_PER_COURSE).unwrap_or(u32::MAX);
    if settings.drop_lowest > max || settings.drop_highest > max || settings.never_drop.len() > max as usize {
        return refuse(because::too_many_dropped(&max));
    }
    let mut ids = Vec::new();
    for name in &settings.never_drop {
        let Some(assignment) = lookup::assignment(store, course_id, name)? else {
            // Clients send back the whole `never_drop` list when they update a group. Skip assignments that were
            // deleted after they were added to the list.
            if store.contains(tables::Assignments, (course_id, AssignmentId::new(name)))? {
                continue;
            }
            return refuse(because::unknown_never_drop(&name));
        };
        if !ids.contains(&assignment.assignment_id) {
            ids.push(assignment.assignment_id);
        }
    }
    settings.never_drop = ids;
    Ok(settings)
}

fn put(tx: &mut Tx<'_, '_>, course_id: &CourseId, group: &AssignmentGroup) {
    let record = AssignmentGroupRecord { course_id: course_id.into(), group: Some(group.clone()) };
    tx.put(tables::AssignmentGroups, (course_id, &group.group_id), &record);
    tx.event(EventKind::Grading, course_id, &group.group_id, Audience::Course);
}

fn write_audit(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    action: &str,
    reason: &str,
    before: Option<&AssignmentGroup>,
    after: Option<&AssignmentGroup>,
) {
    let slug = before.or(after).map_or("", |group| &group.slug);
    audit::Entry::new(access.course.id(), action, &format!("{}/{slug}", access.course.slug))
        .before(&before.map_or_default(describe_for_audit))
        .after(&after.map_or_default(describe_for_audit))
        .reason(&reason)
        .write(tx);
}

/// Describes a group for the audit trail, e.g. `Homework, weight 40.00 %, drops 1 lowest, 0 highest, never 2
/// assignments`.
fn describe_for_audit(group: &AssignmentGroup) -> Words {
    let settings = group.settings.clone().unwrap_or_default();
    let weight = lectern_grading::Percent(settings.weight.into()).to_string();
    let (lowest, highest) = (settings.drop_lowest, settings.drop_highest);
    let group = audit_messages::group(&settings.name, &weight, &lowest, &highest, &settings.never_drop.len());
    let group = if settings.bonus { phrases::joined(", ", vec![group, audit_messages::a_bonus()]) } else { group };
    match late_settings::rule_text(settings.late_rule.as_ref()) {
        Some(rule) => phrases::joined(", ", vec![group, phrases::Value::to_words(&rule)]),
        None => group,
    }
}

#[cfg(test)]
mod tests;
