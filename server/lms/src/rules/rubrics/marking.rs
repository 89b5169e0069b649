//! Updates the rubric marking when a grade changes by another route, such as a typed total.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, MarkingRecord};
use lectern_proto::v1;

use crate::access::context::Tx;
use crate::records::{grade, marking, rubric, team};
use crate::rules::rubrics::score;
use crate::store::prelude::*;
use crate::store::refusal::Result;

/// Updates the marking after a grader sets a total score directly.
///
/// If every criterion is scored, the difference between the grader's score and the rubric total is stored as an
/// adjustment. Returns true in that case, meaning that the grade is still calculated from the rubric.
pub(crate) fn apply_total_score(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
    request: &v1::SetGradeRequest,
) -> Result<bool> {
    if !assignment.rubric {
        return Ok(false);
    }

    let rubric = rubric::record(&*tx.store, assignment)?;
    let stored = marking::read(&*tx.store, assignment, user_id, attempt)?;
    let mut marking = stored.clone().unwrap_or_else(|| marking::new_marking(assignment, user_id, attempt, None));
    let (sum, complete) = score::total(&rubric, &marking);

    marking.overall_revision += 1;
    marking.waive_late = request.waive_late;
    if complete {
        marking.adjustment = request.score - sum;
        marking.feedback.clear();
    } else {
        marking.feedback.clone_from(&request.feedback);
    }

    score::put(tx, stored.as_ref(), &marking)?;
    Ok(complete)
}

/// Updates the marking after a bulk change (an import, a curve or an undo) has set a rubric-based grade. The difference
/// between the grade and the sum of the marks is stored as the adjustment, so that later changes to the marks still
/// update the grade.
///
/// Returns false if a criterion is still unmarked. In that case, the submission still needs grading.
pub(crate) fn adjust_to_grade(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<bool> {
    if !assignment.rubric || !grade.by_rubric {
        return Ok(true);
    }

    let rubric = rubric::record(&*tx.store, assignment)?;
    let Some(before) = marking::read(&*tx.store, assignment, grade.user_id(), grade.attempt)? else { return Ok(true) };
    let (sum, complete) = score::total(&rubric, &before);
    let total = score::total_of(grade);

    let marking = MarkingRecord {
        adjustment: total - sum,
        waive_late: grade.late_waived,
        overall_revision: before.overall_revision + 1,
        ..before.clone()
    };
    score::put(tx, Some(&before), &marking)?;
    Ok(complete)
}

/// Copies a grade's feedback to its marking, because the grade no longer follows the rubric scores.
pub(crate) fn keep_feedback(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<()> {
    let Some(stored) = marking::read(&*tx.store, assignment, grade.user_id(), grade.attempt)? else { return Ok(()) };
    let marking = MarkingRecord { feedback: grade.feedback.clone(), ..stored.clone() };
    Ok(score::put(tx, Some(&stored), &marking)?)
}

/// Passes a waiver that a bulk change begins or ends on to the marking, whose total would otherwise undo that.
pub(crate) fn follow_waiver(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: Option<&GradeRecord>,
) -> Result<()> {
    if !assignment.rubric {
        return Ok(());
    }

    let Some(grade) = after.or(before) else { return Ok(()) };
    let was_waived = before.is_some_and(|before| before.late_waived && before.attempt == grade.attempt);
    let waive_late = after.is_some_and(|after| after.late_waived);
    if waive_late == was_waived {
        return Ok(());
    }

    let Some(stored) = marking::read(&*tx.store, assignment, grade.user_id(), grade.attempt)? else { return Ok(()) };
    if stored.waive_late != waive_late {
        let marking = MarkingRecord { waive_late, overall_revision: stored.overall_revision + 1, ..stored.clone() };
        score::put(tx, Some(&stored), &marking)?;
    }
    Ok(())
}

/// Gives a team one set of rubric scores again, because the individual grade of `user_id` is about to become the team's.
///
/// The team's scores replace the student's. If only the student has any, the teammates get those.
pub(crate) fn rejoin_team(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> Result<()> {
    if !assignment.rubric {
        return Ok(());
    }

    // The student comes last, so that a teammate's scores are found first.
    let mut members = Vec::new();
    for teammate in team::co_submitters(&*tx.store, assignment.id(), user_id, attempt)? {
        let grade = grade::grade(&*tx.store, assignment.id(), &teammate)?;
        // Once a former teammate is graded for later work, their scores for this attempt are no longer kept up to date.
        if grade.as_ref().is_some_and(|grade| grade.attempt > attempt) {
            continue;
        }
        if grade.is_none_or(|grade| !grade.own) {
            members.push(teammate);
        }
    }
    members.push(user_id.to_owned());

    let mut markings = Vec::new();
    for member in &members {
        markings.push(marking::read(&*tx.store, assignment, member, attempt)?);
    }
    let Some(shared) = markings.iter().flatten().find(|marking| !marking.marks.is_empty()) else { return Ok(()) };

    for (member, stored) in members.iter().zip(&markings) {
        let has_marks = stored.as_ref().is_some_and(|stored| !stored.marks.is_empty());
        let is_source = member == shared.user_id();
        if !is_source && (member == user_id || !has_marks) {
            copy_marks(tx, assignment, shared, member, stored.as_ref())?;
        }
    }
    Ok(())
}

/// Gives a member the marks and the adjustment of `shared`. `stored` is the member's own marking, whose revisions go on.
fn copy_marks(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    shared: &MarkingRecord,
    member: &UserId,
    stored: Option<&MarkingRecord>,
) -> Result<()> {
    let grade = grade::grade(&*tx.store, assignment.id(), member)?;
    let old =
        stored.cloned().unwrap_or_else(|| marking::new_marking(assignment, member, shared.attempt, grade.as_ref()));

    let mut marks = shared.marks.clone();
    for mark in &mut marks {
        let replaced = old.marks.iter().find(|old| old.criterion == mark.criterion);
        mark.revision = replaced.map_or(0, |replaced| replaced.revision) + 1;
    }

    let copy =
        MarkingRecord { marks, adjustment: shared.adjustment, overall_revision: old.overall_revision + 1, ..old };
    Ok(score::put(tx, stored, &copy)?)
}
