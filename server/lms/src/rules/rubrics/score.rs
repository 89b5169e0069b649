//! Totals and stores rubric scores, and saves the result as the grade.

use lectern_grading::rubric;
use lectern_proto::internal::v1::{
    AssignmentRecord, CourseRecord, GradeRecord, MarkRecord, MarkingRecord, RubricRecord,
};
use lectern_proto::v1::{Criterion, PersonRef, Scoring};

use crate::access::prelude::*;
use crate::records::effective_attempt;
use crate::records::origin::Origin;
use crate::rules::grading::{self, NewGrade, Report};
use crate::rules::settle::Cause;
use crate::rules::{counts, settle, usage};
use crate::store::phrases::Value;

/// Returns the mark for a criterion, or `None` if it is unscored or was cleared.
pub(crate) fn mark_of<'m>(marking: &'m MarkingRecord, criterion: &str) -> Option<&'m MarkRecord> {
    marking.marks.iter().find(|mark| mark.criterion == criterion && !mark.cleared)
}

/// Returns the sum of the marks, excluding the adjustment, and whether every criterion is scored.
pub(crate) fn total(rubric: &RubricRecord, marking: &MarkingRecord) -> (i64, bool) {
    rubric::total(&rubric.criteria, |criterion| mark_of(marking, &criterion.key).map(|mark| mark.points))
}

/// Returns the id of the person who last edited a criterion. It is empty if only tests have scored any.
pub(crate) fn last_grader(marking: &MarkingRecord) -> String {
    let by_people = marking.marks.iter().filter(|mark| !mark.grader_user_id.is_empty());
    let last = by_people.max_by_key(|mark| mark.marked_at_ms);
    last.map_or_default(|mark| mark.grader_user_id.clone())
}

/// Recalculates a mark using the current version of its criterion.
pub(crate) fn recalculate(criterion: &Criterion, mark: &mut MarkRecord) {
    if mark.cleared {
        return;
    }

    let level_exists = |key: &str| criterion.levels.iter().any(|level| level.key == key);
    let selected_level_removed =
        criterion.scoring() == Scoring::One && !mark.levels.iter().all(|key| level_exists(key));
    if mark.by_hand || selected_level_removed {
        mark.by_hand = true;
        mark.levels.clear();
        mark.points = mark.points.min(criterion.points);
        return;
    }

    mark.levels.retain(|key| level_exists(key));
    let applies = |key: &str| mark.levels.iter().any(|level| level == key);
    mark.points = rubric::points(criterion, applies).unwrap_or(mark.points).min(criterion.points);
}

/// Returns true if the grade was calculated from this marking.
pub(crate) fn is_from_marking(grade: Option<&GradeRecord>, marking: &MarkingRecord) -> bool {
    grade.is_some_and(|grade| grade.by_rubric && grade.attempt == marking.attempt)
}

/// Returns true if a complete marking may set the grade.
///
/// A typed score stands until somebody clears it. A marking for another attempt must not replace the grade of the attempt
/// that counts.
pub(crate) fn may_set_grade(
    store: &dyn Store,
    marking: &MarkingRecord,
    grade: Option<&GradeRecord>,
) -> StoreResult<bool> {
    let Some(grade) = grade else { return Ok(true) };
    if grade.attempt == marking.attempt {
        return Ok(Origin::of(grade) != Origin::Typed);
    }

    let counted = effective_attempt::attempt(store, marking.assignment_id(), marking.user_id())?;
    Ok(grade.attempt != counted)
}

/// Returns the size of a marking's feedback and comments, in bytes.
pub(crate) fn text_bytes(marking: &MarkingRecord) -> usize {
    marking.feedback.len() + marking.marks.iter().map(|mark| mark.comment.len()).sum::<usize>()
}

/// Stores a marking, replacing `before`, and updates the course's storage usage.
pub(crate) fn put(tx: &mut Tx<'_, '_>, before: Option<&MarkingRecord>, marking: &MarkingRecord) -> StoreResult<()> {
    usage::free_text(tx, marking.course_id(), None, before.map_or(0, text_bytes))?;
    usage::add_text(tx, marking.course_id(), None, text_bytes(marking))?;
    tx.put(tables::Markings, (marking.assignment_id(), marking.user_id(), marking.attempt), marking);
    Ok(())
}

/// The details needed to save a rubric total as a grade and to audit the change.
pub(crate) struct GradeDetails<'a> {
    pub(crate) course: &'a CourseRecord,
    pub(crate) assignment: &'a AssignmentRecord,
    pub(crate) student: &'a PersonRef,
    pub(crate) grader_user_id: &'a UserId,
    /// The user who changed the rubric, if a rubric change caused this grade.
    pub(crate) adjusted_by_user_id: &'a UserId,
    pub(crate) action: &'a str,
    pub(crate) reason: &'a dyn Value,
    pub(crate) cause: Cause,
}

/// Saves a rubric total and its feedback as the grade, replacing `before`.
pub(crate) fn save_grade(
    tx: &mut Tx<'_, '_>,
    details: &GradeDetails<'_>,
    (score, feedback): (i64, String),
    marking: &MarkingRecord,
    before: Option<&GradeRecord>,
) -> Result<GradeRecord> {
    let given = NewGrade {
        score,
        feedback,
        attempt: marking.attempt,
        waive_late: marking.waive_late,
        grader_user_id: details.grader_user_id.into(),
        adjusted_by_user_id: details.adjusted_by_user_id.into(),
        by_rubric: true,
        is_individual: before.is_some_and(|grade| grade.own),
        may_post: true,
        action: details.action,
        reason: details.reason,
        cause: details.cause,
    };
    grading::enter(tx, details.course, details.assignment, details.student, given, before)
}

/// Removes a grade whose rubric scores no longer give a total. The caller moves its feedback to the marking.
pub(crate) fn remove_grade(tx: &mut Tx<'_, '_>, details: &GradeDetails<'_>, before: &GradeRecord) -> Result<()> {
    let GradeDetails { course, assignment, student, action, reason, .. } = *details;
    let user_id = before.user_id();
    if !settle::remove_grade(tx, assignment, user_id, Some(before), details.cause)? {
        return Ok(());
    }

    usage::free_text(tx, course.id(), None, before.feedback.len())?;
    Report { student, action, reason }.write_removal(tx, course, assignment, before)?;
    settle::grade_removed(tx, assignment, user_id)
}

/// Keeps the work in the grading queue until the marking is complete. Only affects the attempt that counts.
pub(crate) fn update_grading_queue(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    marking: &MarkingRecord,
    complete: bool,
) -> Result<()> {
    let counted = effective_attempt::attempt(&*tx.store, assignment.id(), marking.user_id())?;
    if counted == marking.attempt {
        counts::set_needs_grading(tx, assignment, marking.user_id(), !complete && counted > 0)?;
    }
    Ok(())
}
