//! Setting, posting and reading grades.
//!
//! A grade belongs to one student and one assignment, and records which attempt was graded. Updates use compare-and-set
//! on the grade's revision, so two graders can't overwrite each other.
//!
//! Staff see every grade. Students only see their own grades, and only once they are posted.
//! `records::grade::visible_grade` enforces this for all reads, including [`list_my_grades`].
//!
//! Policy choices:
//!
//! * A score can be up to twice the points possible, to allow for extra credit. A higher score is assumed to be a typo
//!   and is refused. If no points are possible, any score counts as extra credit.
//! * Unless the assignment uses manual posting, a grade is posted as soon as it is set. However, a grade that was
//!   manually hidden stays hidden until it is posted again.
//! * Posting or hiding a grade doesn't change its revision, so it doesn't conflict with a grader's edit in progress.

mod my_grades;
pub(crate) mod posting;

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, Words};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::{anonymous, grade, late_terms};
use crate::rules::team_grades::{self, TeamGrade};
use crate::rules::typed_score::Meaning;
use crate::rules::{settle, waiver};

pub use my_grades::list_my_grades;
pub(crate) use posting::post_grades;

/// Sets a student's grade, and that of the teammates who share it.
pub(crate) fn set_grade(tx: &mut Tx<'_, '_>, request: &v1::SetGradeRequest) -> Result<v1::SetGradeResponse> {
    let meaning = if request.is_final { Meaning::Final } else { Meaning::Exact };
    set_grade_with_reason(tx, request, None, meaning)
}

/// Sets a grade. If the server supplies the `reason` argument, it replaces the reason in the request.
pub(crate) fn set_grade_with_reason(
    tx: &mut Tx<'_, '_>,
    request: &v1::SetGradeRequest,
    reason: Option<&Words>,
    meaning: Meaning,
) -> Result<v1::SetGradeResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = grade::gradable_assignment(tx.store, &access, &request.assignment)?;
    let student = anonymous::student_by_name(&tx.view(), &access, &assignment, &request.user)?;
    let graded = [(&assignment, student.user_id())];
    late_terms::require_graded_retakes_paid(&*tx.store, assignment.course_id(), graded.into_iter())?;

    let mut request = request.clone();
    let mut limit = None;
    if meaning == Meaning::Final {
        // The raw score makes up for this student's penalty. That must not become extra credit for a teammate.
        limit = Some(request.score.max(points_possible(&assignment)));
        make_raw(&tx.view(), &access.course, &assignment, student.user_id(), &mut request)?;
    }

    let team_grade = TeamGrade { access: &access, assignment: &assignment, request: &request, reason, limit, meaning };
    let saved = team_grade.set(tx, &student)?;

    let grade = grade::to_proto(tx.store, &assignment, &saved.student)?;
    let mut response = v1::SetGradeResponse { grade: Some(grade), ..v1::SetGradeResponse::default() };
    for teammate in &saved.teammates {
        response.also.push(anonymous::person(&tx.view(), &assignment, teammate.user_id())?);
        response.also_scores.push(grade::score(teammate));
    }
    Ok(response)
}

/// Turns the final score in `request` into a raw score, or waives the late penalty.
fn make_raw(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    request: &mut v1::SetGradeRequest,
) -> Result<()> {
    if request.keep_curve {
        return refuse(because::final_score_with_curve());
    }
    grade::check_score(assignment, request.score)?;

    let probe = team_grades::probe(view, assignment, user_id, request)?;
    let raw_score = if request.is_final {
        waiver::raw_score_of_final(view, course, assignment, &probe, request.score)?
    } else {
        // A regrade gives back points. It doesn't excuse the delay.
        settle::score_before_deduction(view, course, assignment, &probe, request.score)?
    };

    match raw_score {
        Some(raw_score) => request.score = raw_score,
        None => request.waive_late = true,
    }
    Ok(())
}

#[cfg(test)]
mod tests;
