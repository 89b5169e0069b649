//! Reads a course's assignments and decides who can see them.

use std::sync::Arc;

use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord};
use lectern_proto::v1::SubmissionType;

use crate::access::prelude::*;
use crate::records::{assignment_counts, audience, dates};

/// The maximum number of assignments per course that lists and totals include.
pub(crate) const MAX_ASSIGNMENTS: usize = 1_000;

/// Returns a course's published assignments, oldest first. Descriptions are left out to keep copies cheap.
pub(crate) fn published_assignments(store: &dyn Store, course_id: &CourseId) -> Result<Vec<AssignmentRecord>> {
    let mut published = Vec::new();
    paging::each(store, tables::Assignments, course_id, MAX_ASSIGNMENTS, |mut assignment| {
        if !assignment.deleted && is_published(&assignment) {
            assignment.settings.as_mut().expect("a published assignment has settings").description.clear();
            published.push(assignment);
        }
        Ok(())
    })?;
    Ok(published)
}

/// Returns true if the assignment is published to students.
pub(crate) fn is_published(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(|settings| settings.published)
}

/// Returns true if the assignment is a class meeting: there is nothing to submit, not even on paper.
pub(crate) fn is_meeting(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(|it| it.submission_types().all(|kind| kind == SubmissionType::None))
}

/// Returns true if students can ask for a check-off in the help queue.
pub(crate) fn allows_check_off(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(|settings| settings.check_off)
}

/// Returns the assignment's maximum score.
pub(crate) fn points_possible(assignment: &AssignmentRecord) -> i64 {
    assignment.settings.as_ref().map_or(0, |settings| settings.points_possible)
}

/// Returns the id of the assignment's group, or an empty string if it has none.
pub(crate) fn group_id(assignment: &AssignmentRecord) -> &str {
    assignment.settings.as_ref().map_or("", |settings| &settings.group)
}

pub(crate) fn title(assignment: &AssignmentRecord) -> &str {
    assignment.settings.as_ref().map_or("", |settings| &settings.title)
}

/// Looks up an assignment by slug or id. Refuses if it doesn't exist or the caller can't see it.
pub(crate) fn open(store: &dyn Store, access: &CourseAccess, slug_or_id: &str) -> Result<AssignmentRecord> {
    open_shared(store, access, slug_or_id).map(Arc::unwrap_or_clone)
}

/// Like [`open`], but doesn't copy the record.
pub(crate) fn open_shared(store: &dyn Store, access: &CourseAccess, slug_or_id: &str) -> Result<Arc<AssignmentRecord>> {
    match lookup::shared_assignment(store, access.course.id(), slug_or_id)? {
        Some(assignment) if is_visible(store, access, &assignment)? => Ok(assignment),
        _ => Err(because::no_assignment_for_you(&slug_or_id, &access.course.slug).into()),
    }
}

/// Looks up an assignment by slug or id. Returns `None` if it doesn't exist or the caller can't see it.
pub(crate) fn find_visible(
    store: &dyn Store,
    access: &CourseAccess,
    slug_or_id: &str,
) -> StoreResult<Option<AssignmentRecord>> {
    match lookup::assignment(store, access.course.id(), slug_or_id)? {
        Some(assignment) if is_visible(store, access, &assignment)? => Ok(Some(assignment)),
        _ => Ok(None),
    }
}

/// Returns the published assignments that the caller can see, oldest first and without their descriptions.
pub(crate) fn visible_assignments(store: &dyn Store, access: &CourseAccess) -> Result<Vec<AssignmentRecord>> {
    only_visible(store, access, published_assignments(store, access.course.id())?)
}

/// Filters assignments down to those that the caller can see.
pub(crate) fn only_visible(
    store: &dyn Store,
    access: &CourseAccess,
    assignments: Vec<AssignmentRecord>,
) -> Result<Vec<AssignmentRecord>> {
    let mut visible = Vec::new();
    for assignment in assignments {
        if is_visible(store, access, &assignment)? {
            visible.push(assignment);
        }
    }
    Ok(visible)
}

/// Returns true if the caller can see the assignment. Staff see all assignments and students only published ones
/// that are for them. Nobody sees deleted assignments.
pub(crate) fn is_visible(store: &dyn Store, access: &CourseAccess, assignment: &AssignmentRecord) -> StoreResult<bool> {
    if assignment.deleted || access.is_staff() {
        return Ok(!assignment.deleted);
    }
    let nobody = EnrollmentRecord::default();
    Ok(is_published(assignment)
        && audience::is_shown(store, assignment, access.enrollment.as_ref().unwrap_or(&nobody))?)
}

/// Returns true if the caller may read the assignment's description and attachments. Staff always may. Others must wait
/// until the assignment opens for them, and must have started it if it is timed.
pub(crate) fn is_open_to(view: &View<'_>, access: &CourseAccess, assignment: &AssignmentRecord) -> StoreResult<bool> {
    if access.is_staff() {
        return Ok(true);
    }
    let dates = dates::effective(view.store, &access.course, assignment, view.actor.user_id())?;
    Ok(is_visible(view.store, access, assignment)? && dates.shows_content(view.now_ms))
}

/// Returns true if any assignment in the course has student work or grades.
pub(crate) fn course_has_work(store: &dyn Store, course_id: &CourseId) -> StoreResult<bool> {
    let limit = limits::ASSIGNMENTS_PER_COURSE;
    let assignments = store.scan(tables::Assignments, course_id, limit)?;
    for assignment in assignments {
        if has_work(store, &assignment)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns true if the assignment has any submissions or grades. Uploads in progress and late-work requests also count,
/// since they may become submissions.
pub(crate) fn has_work(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<bool> {
    let id = assignment.id();
    Ok(store.contains_prefix(tables::Submissions, id)?
        || store.contains_prefix(tables::Pledges, id)?
        || store.contains_prefix(tables::Grades, id)?
        || store.contains_prefix(tables::Markings, id)?
        || store.contains_prefix(tables::QuizAttempts, id)?
        || assignment_counts::of(store, id)?.extension_requests > 0)
}
