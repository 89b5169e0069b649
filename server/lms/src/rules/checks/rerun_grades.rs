//! Updates a student's grade when a rerun is applied or undone.
//!
//! The earlier result normally gives the earlier grade again, under the rules of the day. A grade that doesn't follow
//! from that result is saved.

use lectern_proto::internal::v1::{AssignmentRecord, BulkGradeRecord, CourseRecord, GradeRecord};

use crate::access::prelude::*;
use crate::records::origin::Origin;
use crate::records::{effective_attempt, grade};
use crate::rules::checks::scores::{self, Occasion, Work};
use crate::rules::settle::{self, Cause};
use crate::rules::{grading, saved_grades};
use crate::store::phrases::audit_messages;

/// Grades the rerun's result. Returns the earlier grade, if an undo needs it.
pub(super) fn apply(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<Option<BulkGradeRecord>> {
    let before = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let saved = saved_grades::save(before.as_ref());
    let follows_result = match &before {
        Some(grade) => follows_from_result(&*tx.store, assignment, grade)?,
        None => true,
    };

    scores::update_grade(tx, course, assignment, user_id, Occasion::Rerun)?;

    let after = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let is_needed = match &before {
        None => after.is_some(),
        // The earlier result would get the curves that this grade skips.
        Some(grade) if follows_result => !grade.skipped_curve_ids.is_empty() && before != after,
        // A frozen grade that outlasted the rerun must outlast its undo too.
        Some(grade) => grade.is_frozen || before != after,
    };
    if !is_needed {
        return Ok(None);
    }

    let revision = after.map_or(0, |grade| grade.revision);
    Ok(Some(BulkGradeRecord { revision, ..saved }))
}

/// Returns true if grading the counted attempt's result would give this grade again.
fn follows_from_result(store: &dyn Store, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<bool> {
    let counted = effective_attempt::attempt(store, assignment.id(), grade.user_id())?;
    if grade.is_frozen || grade.attempt != counted {
        return Ok(false);
    }

    Ok(match Origin::of(grade) {
        Origin::Attempt | Origin::Missing => false,
        Origin::Tests => !assignment.rubric,
        Origin::RubricByTests => scores::rubric_total(store, assignment, grade.user_id(), counted)?.is_some(),
        Origin::Rubric | Origin::Typed => assignment.rubric || !grade.by_rubric,
    })
}

/// Grades the earlier result again. `saved` is what [`apply`] returned.
pub(super) fn undo(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    saved: Option<BulkGradeRecord>,
) -> Result<()> {
    let grade_earlier_result =
        |tx: &mut Tx<'_, '_>| scores::update_grade(tx, course, assignment, user_id, Occasion::Rerun);
    let Some(saved) = saved else { return grade_earlier_result(tx) };
    let Some(before) = &saved.before else {
        grade_earlier_result(tx)?;
        return remove_other_attempts_score(tx, course, assignment, user_id, &saved);
    };

    let current = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let was_replaced = before.revision != saved.revision;
    let is_frozen = current.as_ref().is_some_and(|grade| grade.is_frozen);
    let keeps_saved = (was_replaced || is_frozen) && saved_grades::is_untouched(&saved, current.as_ref());
    if !keeps_saved {
        return grade_earlier_result(tx);
    }

    if was_replaced {
        restore(tx, course, assignment, before.clone(), current.as_ref())?;
    }

    settle::rules_changed_now(tx, course, assignment, user_id)?;
    scores::update_grade(tx, course, assignment, user_id, Occasion::Review)
}

/// Removes the first score that a rerun gave, if its attempt only counted because of that rerun.
fn remove_other_attempts_score(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    saved: &BulkGradeRecord,
) -> Result<()> {
    let Some(grade) = grade::grade(&*tx.store, assignment.id(), user_id)? else { return Ok(()) };
    let counted = effective_attempt::attempt(&*tx.store, assignment.id(), user_id)?;
    if grade.attempt == counted || !grade::is_by_checker(&grade) || !saved_grades::is_untouched(saved, Some(&grade)) {
        return Ok(());
    }

    let student = lookup::person(&*tx.store, user_id)?;
    let reason = audit_messages::rerun_undone();
    let work = Work { course, assignment, student, attempt: grade.attempt, reason, cause: Cause::Undo };
    scores::withdraw(tx, &work, &grade)
}

/// Puts a saved grade in the place of `current`.
fn restore(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    before: GradeRecord,
    current: Option<&GradeRecord>,
) -> Result<()> {
    let user_id = &before.user_id().to_owned();
    let before = GradeRecord {
        revision: grade::next_revision(&*tx.store, assignment.id(), user_id, current)?,
        graded_at_ms: tx.now_ms(),
        given_revision: None,
        // If the rerun removed the grade, its files are gone.
        feedback_file_ids: Vec::new(),
        ..before
    };

    let restored = saved_grades::with_current_details(before, current);
    settle::put_grade(tx, assignment, current, &restored, Cause::Undo)?;

    let student = lookup::person(&*tx.store, user_id)?;
    let report = grading::Report { student: &student, action: "grade.check", reason: &audit_messages::rerun_undone() };
    report.write(tx, course, assignment, current, &restored)
}
