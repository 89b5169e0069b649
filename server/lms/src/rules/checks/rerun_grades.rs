//! Updates a student's grade when a rerun is applied or undone.
//!
//! The replaced grade is saved, because it need not follow from the earlier result. It may have been frozen, or for
//! another attempt, or older than a rubric.

use lectern_proto::internal::v1::{AssignmentRecord, BulkGradeRecord, CourseRecord, GradeRecord};

use crate::access::context::Tx;
use crate::records::grade;
use crate::rules::checks::scores::{self, Occasion};
use crate::rules::settle::{self, Cause};
use crate::rules::{grading, saved_grades};
use crate::store::phrases::trail;
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{levels, lookup};

/// Grades the rerun's result. Returns the earlier grade, if an undo needs it.
pub(super) fn apply(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<Option<BulkGradeRecord>> {
    let has_causes = tx.context.feature_level >= levels::SCORE_CAUSES;
    let before = grade::grade(&*tx.store, assignment.id(), user_id)?.filter(|_| has_causes);
    let saved = saved_grades::save(tx, before.as_ref())?;
    scores::update_grade(tx, course, assignment, user_id, Occasion::Rerun)?;
    let after = grade::grade(&*tx.store, assignment.id(), user_id)?;
    // A frozen grade that outlasted the rerun must outlast its undo too.
    let is_needed = before.as_ref().is_some_and(|it| it.frozen.is_some() || before != after);
    Ok(is_needed.then(|| BulkGradeRecord { revision: after.map_or(0, |it| it.revision), ..saved }))
}

/// Grades the earlier result again. `saved` is what [`apply`] returned.
pub(super) fn undo(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    saved: Option<BulkGradeRecord>,
) -> Result<()> {
    let current = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let saved = saved.filter(|saved| saved_grades::is_untouched(saved, current.as_ref()));
    let Some(BulkGradeRecord { before: Some(before), late_days, revision, .. }) = saved else {
        scores::update_grade(tx, course, assignment, user_id, Occasion::Rerun)?;
        return scores::update_superseded_total(tx, course, assignment, user_id);
    };
    if (before.revision, before.frozen) != (revision, current.as_ref().and_then(|it| it.frozen)) {
        restore(tx, course, assignment, (before, late_days), current.as_ref())?;
    }
    settle::rules_changed_now(tx, course, assignment, user_id)?;
    scores::update_grade(tx, course, assignment, user_id, Occasion::Review)
}

/// Puts a saved grade, with its late days, in the place of `current`.
fn restore(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    (before, late_days): (GradeRecord, u32),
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
    saved_grades::restore_late_days(tx, assignment, &restored, late_days)?;
    let student = lookup::person(&*tx.store, user_id)?;
    let report = grading::Report { student: &student, action: "grade.check", reason: &trail::rerun_undone() };
    report.write(tx, course, assignment, current, &restored)
}
