//! The rubric of an assignment.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, RubricRecord};
use lectern_proto::v1::{self, AssignmentSettings, SubmissionType};

use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};

/// Returns an assignment's rubric, or `None` if it has none or the assignment hasn't opened for the caller yet.
pub(crate) fn of_assignment(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
) -> Result<Option<v1::Rubric>> {
    if !assignment.rubric || !assignment::is_open_to(view, access, assignment)? {
        return Ok(None);
    }
    Ok(Some(to_proto(access, assignment, record(view.store, assignment)?)))
}

/// Returns an assignment's stored rubric, or an empty rubric if it has none.
pub(crate) fn record(store: &dyn Store, assignment: &AssignmentRecord) -> StoreResult<RubricRecord> {
    Ok(store.get(tables::Rubrics, assignment.id())?.unwrap_or_default())
}

/// Refuses new settings that conflict with the assignment's rubric. If an assignment has a rubric, it can't become a
/// quiz and its points can't change.
pub(crate) fn check_assignment(before: &AssignmentRecord, settings: &AssignmentSettings) -> Result<()> {
    if !before.rubric {
        return Ok(());
    }
    let slug = &before.slug;
    if settings.submission_types().any(|kind| kind == SubmissionType::Quiz) {
        return refuse(because::quiz_has_no_rubric(&slug));
    }
    let possible = points_possible(before);
    if settings.points_possible != possible {
        let possible = points::format(possible);
        return refuse(because::points_of_rubric(&slug, &possible));
    }
    Ok(())
}

pub(crate) fn to_proto(access: &CourseAccess, assignment: &AssignmentRecord, record: RubricRecord) -> v1::Rubric {
    v1::Rubric {
        assignment_id: assignment.assignment_id.clone(),
        course_slug: access.course.slug.clone(),
        assignment_slug: assignment.slug.clone(),
        criteria: record.criteria,
        revision: record.revision,
        points_possible: points_possible(assignment),
    }
}
