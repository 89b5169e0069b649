//! Course invitations. Invited users can see their pending invitations, and accept or decline them.

use lectern_proto::internal::v1::{CourseRecord, EnrollmentRecord};
use lectern_proto::v1::{self, CourseState, EnrollmentState, EnrollmentType};

use crate::access::prelude::*;
use crate::requests::people::enrollments;
use crate::store::phrases::names;

pub(crate) fn answer_invitation(
    tx: &mut Tx<'_, '_>,
    request: &v1::AnswerInvitationRequest,
) -> Result<v1::AnswerInvitationResponse> {
    let user_id = tx.actor.user()?.id().to_owned();
    let not_found = || because::no_invitation(&request.course);
    let course = CourseAccess::find(tx.store, &tx.actor, &request.course)?.ok_or_else(not_found)?;
    let before = enrollment::find(tx.store, course.id(), &user_id)?;
    let before = before.filter(|before| is_shown(&course, before) && before.state() == EnrollmentState::Invited);
    let before = before.ok_or_else(not_found)?;
    if course.state() == CourseState::Completed {
        return refuse(because::completed_takes_nobody(&course.slug));
    }
    let state = if request.accept { EnrollmentState::Active } else { EnrollmentState::Deleted };
    let after = EnrollmentRecord { state: state.into(), declined: !request.accept, ..before.clone() };
    let answer = if request.accept { names::state_accepted() } else { names::state_declined() };
    enrollments::write(tx, Some(&before), &after, &answer)?;
    Ok(v1::AnswerInvitationResponse { state: state.into() })
}

/// Returns a summary of a course that the caller can't open because their enrolment is in the invited or inactive
/// state. Returns `None` if the course should be hidden from the caller.
pub(crate) fn closed_course(view: &View<'_>, course_id: &CourseId) -> Result<Option<v1::ClosedCourse>> {
    let Some(course) = CourseAccess::find(view.store, view.actor, course_id)? else { return Ok(None) };
    let enrollment = enrollment::find(view.store, course_id, view.actor.user_id())?;
    let enrollment = enrollment.filter(|enrollment| is_shown(&course, enrollment));
    Ok(enrollment.map(|enrollment| v1::ClosedCourse {
        slug: course.slug,
        code: course.code,
        title: course.title,
        my_type: enrollment.r#type,
        state: enrollment.state,
    }))
}

/// Returns true if the enrolment is in the invited or inactive state, and the enrolled user is allowed to know about
/// the course. Unpublished courses are hidden from students, and deleted courses are hidden from everyone.
fn is_shown(course: &CourseRecord, enrollment: &EnrollmentRecord) -> bool {
    let is_student = enrollment.r#type() == EnrollmentType::Student;
    let is_invited_or_inactive = matches!(enrollment.state(), EnrollmentState::Invited | EnrollmentState::Inactive);
    is_invited_or_inactive
        && match course.state() {
            CourseState::Available | CourseState::Completed => true,
            CourseState::Unpublished => !is_student,
            CourseState::Deleted | CourseState::Unspecified => false,
        }
}

#[cfg(test)]
mod tests;
