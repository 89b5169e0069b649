//! Keeps what a person gave an attempt after they have graded another one, and brings it back if that attempt is chosen.
//!
//! Say that attempt 1 got 80, and attempt 2 then got 50. Choosing attempt 1 shows 80 again, with its feedback.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, EarlierTotalRecord, GradeRecord, MarkingRecord};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::records::{effective_attempt, grade, marking, team};
use crate::rules::grading::{self, NewGrade, TypedFacts};
use crate::rules::rubrics::score;
use crate::rules::settle::Cause;
use crate::rules::{calculated_score, counts, minimum, team_grades};
use crate::store::phrases::audit_messages;

/// Returns the totals to store with a grade for `attempt` that replaces `before`.
pub(crate) fn totals(before: &GradeRecord, attempt: u32) -> Vec<EarlierTotalRecord> {
    let mut totals = before.earlier_totals.clone();
    totals.retain(|total| total.attempt != attempt);

    if is_for_other_attempt(before, attempt) && Origin::of(before) == Origin::Typed {
        let grader =
            if before.grader_user_id.is_empty() { &before.adjusted_by_user_id } else { &before.grader_user_id };
        totals.push(EarlierTotalRecord {
            attempt: before.attempt,
            raw_score: before.raw_score(),
            out_of: before.points_possible,
            grader_user_id: grader.clone(),
            skipped_curve_ids: before.skipped_curve_ids.clone(),
            minimum: before.minimum,
            waived_by_final: before.waived_by_final,
            own: before.own,
        });
    }
    totals
}

/// Moves the feedback of `before` to its attempt's marking, if a grade for another `attempt` has replaced it.
pub(crate) fn keep_feedback(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &GradeRecord,
    attempt: u32,
) -> Result<()> {
    if !is_for_other_attempt(before, attempt) || quiz::is_quiz(assignment) {
        return Ok(());
    }

    let stored = marking::read(&*tx.store, assignment, before.user_id(), before.attempt)?;
    if before.feedback == stored.as_ref().map_or("", |stored| &stored.feedback) {
        return Ok(());
    }

    let blank = || marking::new_marking(assignment, before.user_id(), before.attempt, Some(before));
    let marking = MarkingRecord { feedback: before.feedback.clone(), ..stored.clone().unwrap_or_else(blank) };
    Ok(score::put(tx, stored.as_ref(), &marking)?)
}

fn is_for_other_attempt(grade: &GradeRecord, attempt: u32) -> bool {
    grade.attempt > 0 && grade.attempt != attempt
}

/// Restores the score that a person gave the attempt that now counts. Without one, the work stays in the grading queue.
pub(crate) fn bring_back(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<()> {
    let attempt = effective_attempt::attempt(&*tx.store, assignment.id(), user_id)?;
    let Some(before) = grade::grade(&*tx.store, assignment.id(), user_id)? else { return Ok(()) };
    if before.attempt == attempt {
        return Ok(());
    }

    let typed = before.earlier_totals.iter().find(|total| total.attempt == attempt);
    let total = match typed {
        // Only a person knows whether a total that was typed for other points is to be scaled.
        Some(typed) if typed.out_of != points_possible(assignment) => None,
        Some(typed) => Some(typed.clone()),
        None => rubric_total(tx, assignment, &before, attempt)?,
    };
    let Some(total) = total else { return Ok(()) };

    // An individual grade may be a penalty, which the team's choice must not undo.
    let teammates = team::co_submitters(&*tx.store, assignment.id(), user_id, attempt)?;
    let is_by_teammate = teammates.iter().any(|teammate| teammate == tx.actor.user_id());
    if before.own && (!total.own || is_by_teammate) {
        return Ok(());
    }

    let marking = marking::read(&*tx.store, assignment, user_id, attempt)?.unwrap_or_default();
    let reason = audit_messages::by_the_current_rules();
    let given = NewGrade {
        score: total.raw_score,
        feedback: if marking.feedback.is_empty() { before.feedback.clone() } else { marking.feedback },
        attempt,
        waive_late: marking.waive_late,
        grader_user_id: total.grader_user_id,
        adjusted_by_user_id: String::new(),
        by_rubric: typed.is_none(),
        is_individual: total.own,
        may_post: false,
        action: "grade.recalculate",
        reason: &reason,
        cause: Cause::Attempt,
    };
    let EarlierTotalRecord { skipped_curve_ids, minimum, waived_by_final, .. } = total;
    let facts = TypedFacts { skipped_curve_ids, minimum, waived_by_final };

    let student = team_grades::teammate(&tx.view(), assignment, user_id)?;
    grading::enter_typed(tx, course, assignment, &student, given, Some(&before), facts)?;
    counts::set_needs_grading(tx, assignment, user_id, false)?;
    minimum::follow(tx, course, assignment, user_id, Cause::Attempt)
}

/// Returns the total of an attempt's rubric, if it is complete and a person scored a part of it.
fn rubric_total(
    tx: &Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &GradeRecord,
    attempt: u32,
) -> Result<Option<EarlierTotalRecord>> {
    let calculated = calculated_score::of_attempt(&*tx.store, assignment, before, attempt)?;
    let by_person = calculated.filter(|grade| Origin::of(grade) == Origin::Rubric);

    Ok(by_person.map(|grade| EarlierTotalRecord {
        raw_score: grade.raw_score(),
        grader_user_id: grade.grader_user_id,
        ..EarlierTotalRecord::default()
    }))
}
