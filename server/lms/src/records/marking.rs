//! Rubric scores. A mark is the score for one criterion, and a marking holds all marks for one attempt.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, MarkRecord, MarkingRecord, RubricRecord};
use lectern_proto::v1::{self, Criterion};

use crate::records::quizzes::written;
use crate::records::{curves, rubric};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{Store, StoreExt, StoreResult, lookup, tables};

/// Returns a marking without any marks. If the attempt already has a non-automatic grade, the marking gets that grade's
/// feedback and late waiver.
pub(crate) fn new_marking(
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
    grade: Option<&GradeRecord>,
) -> MarkingRecord {
    let grade = grade.filter(|grade| grade.attempt == attempt && !grade.automatic);
    MarkingRecord {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        user_id: user_id.into(),
        attempt,
        feedback: grade.map(|grade| grade.feedback.clone()).unwrap_or_default(),
        waive_late: grade.is_some_and(|grade| grade.late_waived),
        ..MarkingRecord::default()
    }
}

/// Returns the keys of the criteria that have been scored for an attempt.
pub(crate) fn marked_criteria(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Vec<String>> {
    if !assignment.rubric {
        return Ok(Vec::new());
    }

    let marks = read(store, assignment, user_id, attempt)?.unwrap_or_default().marks;
    Ok(marks.into_iter().filter(|mark| !mark.cleared).map(|mark| mark.criterion).collect())
}

/// Returns a `Grade` with only the parts of the score set: raw score, marks, adjustment and curve. A grade that was entered as a
/// single score has no marks and no adjustment.
pub(crate) fn of_grade(store: &dyn Store, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<v1::Grade> {
    let curve_points = curves::added_points(grade);
    let plain = v1::Grade { curve_points, raw_score: Some(curves::raw_score(grade)), ..v1::Grade::default() };

    let rubric;
    let marking;
    if grade.automatic
        && let Some(answers) = written::attempt(store, assignment, grade.user_id(), grade.attempt)?
    {
        rubric = written::criteria(store, &answers)?;
        marking = written::marking(store, &answers)?;
    } else if assignment.rubric && grade.by_rubric {
        rubric = rubric::record(store, assignment)?;
        marking = read(store, assignment, grade.user_id(), grade.attempt)?.unwrap_or_default();
    } else {
        return Ok(plain);
    }

    let marks = in_rubric_order(store, &rubric, &marking, false)?;
    Ok(v1::Grade { marks, adjustment: marking.adjustment, ..plain })
}

pub(crate) fn read(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<MarkingRecord>> {
    store.get(tables::Markings, (assignment.id(), user_id, attempt))
}

/// Returns the marks in rubric order. Cleared marks are left out unless `include_cleared` is true.
pub(crate) fn in_rubric_order(
    store: &dyn Store,
    rubric: &RubricRecord,
    marking: &MarkingRecord,
    include_cleared: bool,
) -> StoreResult<Vec<v1::CriterionMark>> {
    let find_mark =
        |key: &str| marking.marks.iter().find(|mark| mark.criterion == key && (include_cleared || !mark.cleared));
    let marks = rubric.criteria.iter().filter_map(|criterion| Some((criterion, find_mark(&criterion.key)?)));
    marks.map(|(criterion, mark)| mark_to_proto(store, criterion, mark)).collect()
}

fn mark_to_proto(store: &dyn Store, criterion: &Criterion, mark: &MarkRecord) -> StoreResult<v1::CriterionMark> {
    let selected_levels = criterion.levels.iter().filter(|level| mark.levels.contains(&level.key));
    Ok(v1::CriterionMark {
        criterion: mark.criterion.clone(),
        levels: mark.levels.clone(),
        points: mark.points,
        by_hand: mark.by_hand,
        comment: mark.comment.clone(),
        // Marks from the checker have no grader.
        grader: (!mark.grader_user_id.is_empty()).then(|| lookup::person(store, mark.grader_user_id())).transpose()?,
        marked_at_ms: mark.marked_at_ms,
        revision: mark.revision,
        cleared: mark.cleared,
        title: criterion.title.clone(),
        points_possible: criterion.points,
        level_titles: selected_levels.map(|level| level.title.clone()).collect(),
        ..v1::CriterionMark::default()
    })
}
