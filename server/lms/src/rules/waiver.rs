//! Begins or ends the waiver of a late penalty, without touching the raw score or where it came from.
//!
//! The waiver is stored in the attempt's marking, so it outlasts a new result of the tests or a corrected answer key.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord};
use lectern_proto::v1::{self, KeepScore};

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::origin::Origin;
use crate::records::quizzes::quiz;
use crate::records::{grade, lateness, marking};
use crate::rules::rubrics::score;
use crate::rules::settle::{self, Cause};
use crate::rules::typed_score::TypedScore;

/// Returns true if `request` begins or ends a waiver, and repeats the stored score only because `SetGrade` needs one.
pub(crate) fn is_alone(before: &GradeRecord, request: &v1::SetGradeRequest) -> bool {
    TypedScore::of(request).repeats(before) && request.waive_late != before.late_waived
}

/// Returns false if only a typed score can be waived as a whole: an average has a penalty for each attempt, and missing
/// work has no attempt.
pub(crate) fn fits(store: &dyn Store, assignment: &AssignmentRecord, grade: &GradeRecord) -> StoreResult<bool> {
    Ok(match Origin::of(grade) {
        Origin::Missing => false,
        Origin::Attempt => {
            let settings = quiz::read(store, assignment)?.and_then(|quiz| quiz.settings);
            settings.is_none_or(|it| it.keep() != KeepScore::Average)
        }
        Origin::Typed | Origin::Rubric | Origin::RubricByTests | Origin::Tests => true,
    })
}

/// Returns true if an attempt has a waiver that a typed score gets. In a quiz, a typed score has its own.
pub(crate) fn is_stored(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<bool> {
    if quiz::is_quiz(assignment) {
        return Ok(false);
    }
    Ok(marking::read(store, assignment, user_id, attempt)?.is_some_and(|marking| marking.waive_late))
}

/// Returns the raw score that leaves the final score `points` for the attempt of `grade`, or `None` if its late penalty
/// must be waived instead.
///
/// A waiver keeps the score final whatever happens to the dates. It would refund late days, so work that spent some
/// keeps its penalty if full marks can make up for it. The final score of a resubmission always needs a waiver.
pub(crate) fn raw_score_of_final(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
    points: i64,
) -> Result<Option<i64>> {
    let graded = view.store.get(tables::Submissions, (assignment.id(), grade.user_id(), grade.attempt))?;
    if graded.as_ref().is_some_and(|graded| graded.resubmission.is_some()) {
        return Ok(None);
    }

    let Some(late) = graded.filter(lateness::is_late) else { return Ok(Some(points)) };
    if late.late_days == 0 {
        return Ok(None);
    }

    let raw_score = settle::score_before_deduction(view, course, assignment, grade, points)?;
    Ok(raw_score.filter(|raw_score| *raw_score <= points.max(points_possible(assignment))))
}

/// Stores the waiver of the graded attempt, and returns the grade that follows. The caller writes the audit entry.
pub(crate) fn set(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    before: &GradeRecord,
    waive_late: bool,
) -> Result<GradeRecord> {
    let waived = GradeRecord {
        late_waived: waive_late,
        waived_by_final: false,
        revision: before.revision + 1,
        graded_at_ms: tx.now_ms(),
        given_at_ms: Some(grade::given_at_ms(before)),
        given_revision: None,
        ..before.clone()
    };

    if before.automatic || !quiz::is_quiz(assignment) {
        put(tx, assignment, before, waive_late)?;
    }
    settle::enter(tx, course, assignment, waived, if waive_late { Cause::Raise } else { Cause::Grader })
}

/// Passes a waiver that a typed score begins or ends on to the attempt. In a quiz, it belongs to that score alone.
pub(crate) fn follow_grade(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: Option<&GradeRecord>,
    after: Option<&GradeRecord>,
) -> Result<()> {
    let Some(grade) = after.or(before) else { return Ok(()) };
    let was_waived = before.is_some_and(|before| before.late_waived && before.attempt == grade.attempt);
    // Removing a score ends only the waiver that came with it.
    let is_waived = after.map_or(was_waived && !grade.waived_by_final, |after| after.late_waived);
    if is_waived == was_waived || quiz::is_quiz(assignment) {
        return Ok(());
    }
    put(tx, assignment, grade, is_waived)
}

/// Stores the waiver in the marking of the graded attempt.
pub(crate) fn put(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
    waive_late: bool,
) -> Result<()> {
    let stored = marking::read(&*tx.store, assignment, grade.user_id(), grade.attempt)?;
    if waive_late == stored.as_ref().is_some_and(|stored| stored.waive_late) {
        return Ok(());
    }

    let mut marking =
        stored.clone().unwrap_or_else(|| marking::new_marking(assignment, grade.user_id(), grade.attempt, None));
    if !grade.by_rubric && marking.feedback.is_empty() {
        marking.feedback.clone_from(&grade.feedback);
    }
    marking.waive_late = waive_late;
    marking.overall_revision += 1;
    Ok(score::put(tx, stored.as_ref(), &marking)?)
}
