//! A rubric has no total while a criterion lacks a score. Removes such totals, and leaves their marks.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord};

use crate::access::context::Tx;
use crate::records::{grade, marking};
use crate::rules::rubrics::marking::keep_feedback;
use crate::rules::rubrics::score;
use crate::rules::settle::Cause;
use crate::store::lookup;
use crate::store::phrases::{Value, audit_messages};
use crate::store::prelude::*;
use crate::store::refusal::Result;

/// A posted total needs consent, and is frozen otherwise. A grade that holds more than the total also stays, but can't be
/// posted.
pub(crate) fn may_remove(grade: &GradeRecord, has_consent: bool) -> bool {
    let holds_more = grade.own || !grade.feedback_file_ids.is_empty();
    !holds_more && (!grade.posted || has_consent)
}

pub(crate) fn remove(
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

/// Removes a half-scored total whose freeze is about to end. It would otherwise fall to the sum of the scored criteria.
pub(crate) fn before_unfreezing(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    has_consent: bool,
) -> Result<()> {
    if !assignment.rubric {
        return Ok(());
    }

    let Some(grade) = grade::grade(&*tx.store, assignment.id(), user_id)? else { return Ok(()) };
    if may_remove(&grade, has_consent) && marking::lacks_criterion(&*tx.store, assignment, &grade)? {
        remove(tx, course, assignment, &grade, &audit_messages::by_the_current_rules())?;
    }
    Ok(())
}
