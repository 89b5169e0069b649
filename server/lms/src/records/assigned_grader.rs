//! Looks up the grader assigned to a student.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{EnrollmentType, PersonRef};

use crate::access::prelude::*;

/// Returns the grader assigned to a student. Returns `None` if there is none, or if the grader is no longer on the
/// course's staff.
pub(crate) fn grader_of(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<Option<PersonRef>> {
    let Some(grader) = store.get_raw(tables::GradersOf, (assignment.id(), user_id))? else {
        return Ok(None);
    };
    let grader = UserId::decode(&grader);
    let is_staff = is_current_staff(store, assignment.course_id(), grader)?;
    is_staff.then(|| lookup::person(store, grader)).transpose()
}

/// Returns whether a user is currently a TA or instructor of the course.
pub(crate) fn is_current_staff(store: &dyn Store, course_id: &CourseId, user_id: &UserId) -> StoreResult<bool> {
    let enrollment = enrollment::find(store, course_id, user_id)?.unwrap_or_default();
    let is_staff = matches!(enrollment.r#type(), EnrollmentType::Ta | EnrollmentType::Instructor);
    Ok(is_staff && enrollment::is_current(enrollment.state()))
}
