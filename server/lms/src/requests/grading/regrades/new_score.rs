//! Sets the score that a granted regrade request gives.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, ThreadRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::origin::Origin;
use crate::records::{curves, grade};
use crate::requests::grading::{grades, rubrics};
use crate::rules::settle::{self, Cause};
use crate::rules::team_grades;
use crate::rules::typed_score::Meaning;
use crate::store::phrases::audit_messages;

/// The score in a decision.
#[derive(Clone, Copy)]
pub(super) enum NewScore {
    /// The score as a grader would type it. The late deduction still applies.
    Raw(i64),
    /// The score that must remain after the late deduction.
    Net(i64),
    /// The total of the marks, after the request has changed some of them.
    Marks,
}

impl NewScore {
    /// Returns the score in `request`, if any. Refuses two scores, a score in a denial, and a curve on a final score.
    pub(super) fn of(request: &v1::DecideRegradeRequest) -> Result<Option<Self>> {
        match (request.score, request.entered_score) {
            (None, None) if request.marks.is_empty() => Ok(None),
            _ if !request.grant => refuse(because::denied_with_score()),
            (None, None) => Ok(Some(Self::Marks)),
            _ if !request.marks.is_empty() => refuse(because::regrade_score_and_marks()),
            (Some(_), Some(_)) => refuse(because::two_regrade_scores()),
            (Some(_), None) if request.keep_curve => refuse(because::final_score_with_curve()),
            (Some(net), None) => Ok(Some(Self::Net(net))),
            (None, Some(raw)) => Ok(Some(Self::Raw(raw))),
        }
    }
}

/// Sets the regraded score through the normal grading path, keeping the feedback and the attempt.
pub(super) fn set(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    thread: &ThreadRecord,
    new_score: NewScore,
    decision: &v1::DecideRegradeRequest,
) -> Result<()> {
    let stored = grade::grade(&*tx.store, assignment.id(), thread.author_user_id())?;
    let grade = GradeRecord { user_id: thread.author_user_id.clone(), ..stored.unwrap_or_default() };

    let (score, meaning) = match new_score {
        NewScore::Raw(raw) => (raw, Meaning::Regrade),
        NewScore::Net(net) => (net, Meaning::Final),
        NewScore::Marks => return set_marks(tx, assignment, &grade, &decision.marks),
    };

    let reason = audit_messages::regrade(&access.course.slug, &thread.number);
    let mut request = v1::SetGradeRequest {
        course: access.course.course_id.clone(),
        assignment: assignment.assignment_id.clone(),
        user: thread.author_user_id.clone(),
        score,
        feedback: grade.feedback.clone(),
        attempt: grade.attempt,
        base_revision: decision.grade_revision,
        reason: String::new(),
        waive_late: grade.late_waived,
        // If the team shares the grade, the regrade changes it for all members.
        only_this_student: grade.own,
        keep_curve: decision.keep_curve,
        is_final: false,
    };

    if meaning == Meaning::Regrade {
        request.keep_curve =
            request.keep_curve || needs_curves(tx, &access.course, assignment, thread, &grade, &request)?;
    }
    grades::set_grade_with_reason(tx, &request, Some(&reason), meaning).map(drop)
}

/// Changes marks of the graded attempt. Refuses if a typed total would hide them.
fn set_marks(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
    marks: &[v1::MarkChange],
) -> Result<()> {
    let request = v1::SetMarksRequest {
        course: assignment.course_id.clone(),
        assignment: assignment.assignment_id.clone(),
        user: grade.user_id.clone(),
        attempt: grade.attempt,
        marks: marks.to_vec(),
        ..v1::SetMarksRequest::default()
    };
    let response = rubrics::set_marks(tx, &request)?;

    if Origin::of(grade) == Origin::Typed && grade.minimum.is_none() {
        return refuse(because::regrade_beneath_typed_total());
    }
    if !response.marking.is_some_and(|marking| marking.complete) {
        return refuse(because::regrade_half_scored());
    }
    Ok(())
}

/// Returns true if `request` raises the raw score of `grade`, but would gain the student nothing without the curves.
fn needs_curves(
    tx: &Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    thread: &ThreadRecord,
    grade: &GradeRecord,
    request: &v1::SetGradeRequest,
) -> Result<bool> {
    if grade.curve_points <= 0 || request.score < curves::shown_raw_score(grade) {
        return Ok(false);
    }
    grade::check_score(assignment, request.score)?;

    let probe = team_grades::probe(&tx.view(), assignment, grade.user_id(), request)?;
    let derived = settle::derived(&tx.view(), course, assignment, probe, Cause::Grader)?;
    let uncurved = derived.as_ref().map_or(request.score, grade::score);

    let is_disputed_score = thread.regrade.as_ref().is_some_and(|regrade| regrade.score_before == uncurved);
    Ok(uncurved < grade::score(grade) || is_disputed_score)
}
