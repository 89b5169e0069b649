//! A rubric has no total while a criterion lacks a score. Removes such totals, and leaves their marks.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord};

use crate::access::prelude::*;
use crate::records::{grade, marking};
use crate::rules::checks::scores;
use crate::rules::rubrics::marking::keep_feedback;
use crate::rules::rubrics::score;
use crate::rules::settle::{self, Cause};
use crate::store::phrases::{Value, audit_messages};

/// Takes the total from a grade whose rubric is no longer complete. Returns true if that removed the grade.
///
/// Without consent, a total that the student has seen is left as the kept score. So is that of a grade which holds more
/// than a total. Neither can be posted.
pub(crate) fn take_total(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
    has_consent: bool,
    reason: &dyn Value,
) -> Result<bool> {
    let holds_more = grade.own || !grade.feedback_file_ids.is_empty();
    let needs_consent = grade.posted || grade.is_frozen;
    if holds_more || (needs_consent && !has_consent) {
        settle::leave_kept_score(tx, course, assignment, grade)?;
        return Ok(false);
    }

    remove(tx, course, assignment, grade, reason)?;
    Ok(true)
}

fn remove(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
    reason: &dyn Value,
) -> Result<()> {
    keep_feedback(tx, assignment, grade)?;

    let student = lookup::person(&*tx.store, grade.user_id())?;
    let details = score::GradeDetails {
        course,
        assignment,
        student: &student,
        grader_user_id: grade.grader_user_id(),
        adjusted_by_user_id: UserId::EMPTY,
        action: "grade.rubric",
        reason,
        // Only a person may remove a person's score, and a person changed the rubric.
        cause: Cause::Grader,
    };
    score::remove_grade(tx, &details, grade)
}

/// Removes a half-scored total whose freeze is about to end. Settling never removes a person's score.
pub(crate) fn before_unfreezing(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    has_consent: bool,
) -> Result<()> {
    let Some(grade) = grade::grade(&*tx.store, assignment.id(), user_id)? else { return Ok(()) };
    let has_no_total = grade.raw_score.is_none() || marking::lacks_criterion(&*tx.store, assignment, &grade)?;
    if grade.by_rubric && has_no_total {
        let reason = audit_messages::by_the_current_rules();
        if take_total(tx, course, assignment, &grade, has_consent || !grade.posted, &reason)? {
            scores::restore_grade(tx, course, assignment, user_id)?;
        }
    }
    Ok(())
}
