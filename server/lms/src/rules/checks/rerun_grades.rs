//! Updates a student's grade when a rerun is applied or undone.
//!
//! The earlier result normally gives the earlier grade again. A grade doesn't follow from that result if it is frozen,
//! for another attempt, or older than the adding or removal of a rubric, so it is then saved.

use lectern_proto::internal::v1::{AssignmentRecord, BulkGradeRecord, CourseRecord, GradeRecord};

use crate::access::context::Tx;
use crate::records::origin::Origin;
use crate::records::{effective_attempt, grade};
use crate::rules::checks::scores::{self, Occasion};
use crate::rules::settle::{self, Cause};
use crate::rules::{grading, saved_grades};
use crate::store::phrases::trail;
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{levels, lookup};

/// Grades the rerun's result. Returns the grade that it replaced, if that must be saved.
pub(super) fn apply(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<Option<BulkGradeRecord>> {
    let before = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let counted = effective_attempt::attempt(&*tx.store, assignment.id(), user_id)?;
    let has_causes = tx.context.feature_level >= levels::SCORE_CAUSES;
    let has_other_rubric = |grade: &GradeRecord| {
        if assignment.rubric { Origin::of(grade) == Origin::Tests } else { grade.by_rubric }
    };
    let before =
        before.filter(|it| has_causes && (it.frozen.is_some() || it.attempt != counted || has_other_rubric(it)));
    let saved = saved_grades::save(tx, before.as_ref())?;
    scores::update_grade(tx, course, assignment, user_id, Occasion::Rerun)?;
    let after = grade::grade(&*tx.store, assignment.id(), user_id)?;
    let is_replaced = before.is_some() && before != after;
    Ok(is_replaced.then(|| BulkGradeRecord { revision: after.map_or(0, |it| it.revision), ..saved }))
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
    let Some(BulkGradeRecord { before: Some(before), late_days, .. }) = saved else {
        scores::update_grade(tx, course, assignment, user_id, Occasion::Rerun)?;
        return scores::update_superseded_total(tx, course, assignment, user_id);
    };
    let before = GradeRecord {
        revision: grade::next_revision(&*tx.store, assignment.id(), user_id, current.as_ref())?,
        graded_at_ms: tx.now_ms(),
        given_revision: None,
        // If the rerun removed the grade, its files are gone.
        feedback_file_ids: Vec::new(),
        ..before
    };
    let restored = saved_grades::with_current_details(before, current.as_ref());
    settle::put_grade(tx, assignment, current.as_ref(), &restored, Cause::Undo)?;
    saved_grades::restore_late_days(tx, assignment, &restored, late_days)?;
    let student = lookup::person(&*tx.store, user_id)?;
    let report = grading::Report { student: &student, action: "grade.check", reason: &trail::rerun_undone() };
    report.write(tx, course, assignment, current.as_ref(), &restored)?;
    settle::rules_changed_now(tx, course, assignment, user_id)?;
    scores::update_grade(tx, course, assignment, user_id, Occasion::Review)
}
