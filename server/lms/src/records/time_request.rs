//! Reads students' requests for an extension. A student has at most one for each assignment.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, TimeRequestRecord};
use lectern_proto::v1;

use crate::store::prelude::*;
use crate::store::tables::Key;

/// Returns the key of a student's extension request in both `TimeRequests` and `PendingTimeRequests`.
pub(crate) fn key<'a>(assignment: &'a AssignmentRecord, user_id: &'a UserId) -> Key<'a, tables::TimeRequests> {
    (assignment.course_id(), user_id, assignment.id())
}

/// Returns a student's latest request for an extension on this assignment.
pub(crate) fn read(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<Option<TimeRequestRecord>> {
    store.get(tables::TimeRequests, key(assignment, user_id))
}

pub(crate) fn to_proto(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    record: TimeRequestRecord,
) -> StoreResult<v1::TimeRequest> {
    Ok(v1::TimeRequest {
        course_slug: course.slug.clone(),
        assignment_slug: assignment.slug.clone(),
        student: Some(lookup::person(store, record.user_id())?),
        decided_by: lookup::optional_person(store, record.decided_by_user_id())?,
        state: record.state,
        requested_at_ms: record.requested_at_ms,
        seconds: record.seconds,
        reason: record.reason,
        due_at_ms: record.due_at_ms,
        decided_at_ms: record.decided_at_ms,
        answer: record.answer,
        paid: record.paid,
    })
}
