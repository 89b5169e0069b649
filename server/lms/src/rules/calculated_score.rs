//! Finds the score that a rubric, the tests or a quiz give beneath a typed or imported score.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, CurvedRecord, GradeRecord, ReplacedRecord};

use crate::access::context::View;
use crate::records::assignment::points_possible;
use crate::records::checks::{checker, share};
use crate::records::origin::Origin;
use crate::records::{curves, effective_attempt, grade, marking, rubric};
use crate::rules::checks::scores;
use crate::rules::class_curves;
use crate::rules::rubrics::score;
use crate::rules::settle::{self, Cause};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{Store, StoreResult};

/// Returns what a score that is typed for `attempt` replaces, or `None` if there is nothing to remember.
pub(crate) fn replaced(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
    before: Option<&GradeRecord>,
) -> StoreResult<Option<ReplacedRecord>> {
    let mut replaced = ReplacedRecord { curved: before.and_then(curves_beneath), ..ReplacedRecord::default() };
    if assignment.rubric
        && let Some(marking) = marking::read(store, assignment, user_id, attempt)?
    {
        replaced.adjustment = marking.adjustment;
        replaced.waive_late = marking.waive_late;
    }

    // An earlier typed score has already overwritten these values in the marking.
    if let Some(typed) = before
        && Origin::of(typed) == Origin::Typed
        && typed.attempt == attempt
    {
        let earlier = typed.replaced.clone().unwrap_or_default();
        replaced.waive_late = earlier.waive_late;
        if typed.by_rubric {
            replaced.adjustment = earlier.adjustment;
        }
    }

    Ok(if replaced == ReplacedRecord::default() { None } else { Some(replaced) })
}

/// Returns the curves that the grade would have if nobody had typed a score.
fn curves_beneath(grade: &GradeRecord) -> Option<CurvedRecord> {
    let Some(mut dropped) = grade.replaced.clone().and_then(|replaced| replaced.curved) else {
        return grade.curved.clone();
    };

    // A later curve for this student alone makes up for the dropped ones.
    if let Some(later) = curves::only(grade.curved.as_ref(), class_curves::is_shared) {
        dropped.curves.extend(later.curves);
    }
    Some(dropped)
}

/// Returns the grade that the student would have without the score in `typed`, or `None` if their work would be ungraded
/// or missing. It has no feedback, and isn't posted.
pub(crate) fn beneath(
    view: &View<'_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    typed: &GradeRecord,
) -> Result<Option<GradeRecord>> {
    let counted = effective_attempt::attempt(view.store, assignment.id(), typed.user_id())?;

    // Until the attempt that counts has a score, that of the graded attempt shows.
    let mut found = of_attempt(view.store, assignment, typed, counted)?;
    if found.is_none() && typed.attempt != counted {
        found = of_attempt(view.store, assignment, typed, typed.attempt)?;
    }

    let found = match found {
        Some(found) => found,
        None if counted == 0 => return Ok(None),
        // Settling finds the result of a quiz, or the points for submitting.
        None => GradeRecord { automatic: true, ..GradeRecord::default() },
    };

    let raw_score = found.entered_score.clamp(0, grade::max_score(assignment));
    let found = GradeRecord { user_id: typed.user_id.clone(), ..found };
    let found = curves::with_raw_score(found, raw_score, curves_beneath(typed));
    settle::derived(view, course, assignment, found, Cause::Grader)
}

/// Returns the raw score that the rubric or the tests give one attempt.
fn of_attempt(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    typed: &GradeRecord,
    attempt: u32,
) -> Result<Option<GradeRecord>> {
    let has_tests = checker::of(store, assignment)?.is_some_and(|checker| !checker.stopped);
    if assignment.rubric {
        return of_rubric(store, assignment, typed, attempt, has_tests);
    }
    if !has_tests {
        return Ok(None);
    }

    let result = share::of_grade(store, assignment, typed.user_id(), attempt)?;
    let scaled = result.and_then(|(earned, total)| points::share(earned, total, points_possible(assignment)));
    Ok(scaled.map(|entered_score| GradeRecord { entered_score, attempt, ..GradeRecord::default() }))
}

/// Returns the rubric's total for one attempt, if every criterion has a score.
fn of_rubric(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    typed: &GradeRecord,
    attempt: u32,
    has_tests: bool,
) -> Result<Option<GradeRecord>> {
    let user_id = typed.user_id();
    let marking = marking::read(store, assignment, user_id, attempt)?.unwrap_or_default();
    // Tests don't update the marks beneath a typed total, so read their current result.
    let by_tests = if has_tests { scores::points_by_criterion(store, assignment, user_id, attempt)? } else { None };

    let criteria = rubric::record(store, assignment)?.criteria;
    let (sum, is_complete) = lectern_grading::rubric::total(&criteria, |criterion| {
        let is_by_person =
            marking.marks.iter().any(|mark| mark.criterion == criterion.key && !mark.grader_user_id.is_empty());
        match &by_tests {
            Some(by_tests) if !is_by_person => by_tests.get(&criterion.key).copied(),
            _ => score::mark_of(&marking, &criterion.key).map(|mark| mark.points),
        }
    });
    if !is_complete {
        return Ok(None);
    }

    let replaced = replaced(store, assignment, user_id, attempt, Some(typed))?.unwrap_or_default();
    Ok(Some(GradeRecord {
        entered_score: sum + replaced.adjustment,
        attempt,
        late_waived: replaced.waive_late,
        grader_user_id: score::last_grader(&marking),
        by_rubric: true,
        ..GradeRecord::default()
    }))
}
