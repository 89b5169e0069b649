//! Updates the rubric marking when a grade changes by another route, such as a typed total.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, MarkingRecord};

use crate::access::prelude::*;
use crate::records::{grade, marking, team};
use crate::rules::rubrics::score;

/// Copies a grade's feedback to its marking, because the grade is no longer the rubric's total.
pub(crate) fn keep_feedback(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<()> {
    let Some(stored) = marking::read(&*tx.store, assignment, grade.user_id(), grade.attempt)? else { return Ok(()) };
    if stored.feedback == grade.feedback {
        return Ok(());
    }

    let overall_revision = stored.overall_revision + 1;
    let marking = MarkingRecord { feedback: grade.feedback.clone(), overall_revision, ..stored.clone() };
    Ok(score::put(tx, Some(&stored), &marking)?)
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
