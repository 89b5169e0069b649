//! The assignee of a regrade request: the staff member who is to decide it. An empty id stands for the instructors.

use lectern_proto::internal::v1::{ThreadRecord, Words};
use lectern_proto::v1::{EnrollmentState, EnrollmentType};

use super::affected_students;
use crate::access::prelude::*;
use crate::store::phrases::{Value, audit_messages};

/// Returns the id of a new assignee, which is empty if `name` is. Refuses a user who may not decide the request.
pub(super) fn by_name(store: &dyn Store, access: &CourseAccess, thread: &ThreadRecord, name: &str) -> Result<String> {
    if name.is_empty() {
        return Ok(String::new());
    }

    let user = lookup::user(store, name)?.and_then(|record| record.user).unwrap_or_default();
    if !may_decide(store, access, user.user_id(), affected_students(thread))? {
        return refuse(because::cannot_route_to(&name, &access.course.slug));
    }
    Ok(user.user_id)
}

/// Returns true if the caller is the request's assignee. If `routed_to` is empty, or names someone who can no longer
/// decide the request, every instructor is an assignee.
pub(super) fn is_caller<'u>(
    view: &View<'_>,
    access: &CourseAccess,
    routed_to: &UserId,
    student_ids: impl Iterator<Item = &'u UserId>,
) -> Result<bool> {
    if may_decide(view.store, access, routed_to, student_ids)? {
        return Ok(routed_to == view.actor.user_id());
    }
    Ok(access.is_instructor())
}

/// Returns true if the user is an active staff member who can see all of the given students. The user must see them
/// all, because a new score applies to every one of those students.
pub(super) fn may_decide<'u>(
    store: &dyn Store,
    access: &CourseAccess,
    user_id: &UserId,
    student_ids: impl Iterator<Item = &'u UserId>,
) -> Result<bool> {
    if user_id.is_empty() {
        return Ok(false);
    }

    let Some(enrollment) = store.get(tables::Enrollments, (access.course.id(), user_id))? else { return Ok(false) };
    let is_staff = matches!(enrollment.r#type(), EnrollmentType::Ta | EnrollmentType::Instructor);
    if !is_staff || enrollment.state() != EnrollmentState::Active {
        return Ok(false);
    }

    for student_id in student_ids {
        if !sections::sees(store, &enrollment, student_id)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Names an assignee for the audit trail.
pub(super) fn label(store: &dyn Store, user_id: &UserId) -> Result<Words> {
    if user_id.is_empty() {
        return Ok(audit_messages::to_the_instructors());
    }
    Ok(lookup::person(store, user_id)?.username.to_words())
}
