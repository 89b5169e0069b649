//! Keeps the points of a curve when a written answer of the quiz is scored again.
//!
//! This is for curves that release 0.4 stored. Later ones are in `records/curves.rs`.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, QuizCurveRecord};

use crate::access::context::Tx;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::records::{grade, marking};
use crate::rules::counts;
use crate::rules::grading::{self, NewGrade};
use crate::rules::settle::{self, Cause};
use crate::store::lookup;
use crate::store::prelude::*;
use crate::store::refusal::Result;

/// Returns what to store when a curve changes `before` to `entered`, or `None` if the score didn't come from a quiz.
pub(crate) fn after_curve(
    assignment: &AssignmentRecord,
    before: &GradeRecord,
    entered: i64,
    max_score: Option<i64>,
) -> Option<QuizCurveRecord> {
    let is_from_quiz = quiz::is_quiz(assignment) && Origin::of(before) == Origin::Attempt;
    let earlier = if is_from_quiz { 0 } else { before.quiz_curve?.points };
    Some(QuizCurveRecord { points: earlier + entered - before.entered_score, max_score })
}

/// Sets a curved grade to the quiz's new score plus the curve.
pub(super) fn rescore(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &GradeRecord,
    curve: QuizCurveRecord,
    cause: Cause,
) -> Result<()> {
    let user_id = before.user_id();
    let course = lookup::course(&*tx.store, &assignment.course_id)?.unwrap_or_default();

    // The quiz's own score is what undoing the curve would give.
    let uncurved = GradeRecord {
        automatic: true,
        entered_score: before.entered_score - curve.points,
        frozen: None,
        ..before.clone()
    };

    let Some(own) = settle::derived(&tx.view(), &course, assignment, uncurved, Cause::Undo)? else { return Ok(()) };
    let cap = curve.max_score.unwrap_or(grade::max_score(assignment));
    let max_score = cap.max(own.entered_score).max(before.entered_score);

    let marking = marking::read(&*tx.store, assignment, user_id, own.attempt)?.unwrap_or_default();
    let new_grade = NewGrade {
        score: (own.entered_score + curve.points).clamp(0, max_score),
        feedback: if marking.overall_revision > 0 { marking.feedback } else { before.feedback.clone() },
        attempt: own.attempt,
        waive_late: marking.waive_late,
        grader_user_id: tx.actor.user_id().into(),
        adjusted_by_user_id: String::new(),
        by_rubric: false,
        is_individual: false,
        may_post: true,
        action: "grade.set",
        reason: &"",
        cause,
    };

    let student = lookup::person(&*tx.store, user_id)?;
    let entered = grading::enter(tx, &course, assignment, &student, new_grade, Some(before))?;
    let curved = GradeRecord { quiz_curve: Some(curve), ..entered.clone() };
    settle::put_grade(tx, assignment, Some(&entered), &curved, Cause::Details)?;

    // Settling puts the work back into the queue if another answer still waits.
    counts::set_needs_grading(tx, assignment, user_id, false)?;
    settle::work_changed(tx, assignment, user_id, cause)
}
