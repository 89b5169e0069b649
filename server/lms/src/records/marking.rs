//! Rubric scores. A mark is the score for one criterion, and a marking holds all marks for one attempt.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, MarkRecord, MarkingRecord, RubricRecord};
use lectern_proto::v1::{self, Criterion};

use crate::records::origin::Origin;
use crate::records::quizzes::written;
use crate::records::{curves, earn_back, rubric};
use crate::store::prelude::*;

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
        feedback: grade.map_or_default(|grade| grade.feedback.clone()),
        waive_late: grade.is_some_and(|grade| grade.late_waived),
        ..MarkingRecord::default()
    }
}

/// Fills in the marks that people gave before a resubmission, unless somebody has begun to score it. Returns the attempt
/// that they come from.
///
/// They are only stored with a grader's first edit, so that tests can't complete a rubric that nobody has looked at.
pub(crate) fn add_earlier_marks(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    marking: &mut MarkingRecord,
) -> StoreResult<Option<u32>> {
    let is_by_person = |mark: &MarkRecord| !mark.grader_user_id.is_empty();
    if marking.marks.iter().any(is_by_person) {
        return Ok(None);
    }

    let user_id = marking.user_id().to_owned();
    let Some(resubmission) = earn_back::resubmission(store, assignment.id(), &user_id, marking.attempt)? else {
        return Ok(None);
    };

    for attempt in (resubmission.first_attempt..marking.attempt).rev() {
        let mut earlier = read(store, assignment, &user_id, attempt)?.unwrap_or_default();
        earlier.marks.retain(|mark| is_by_person(mark) && !mark.cleared);
        earlier.marks.retain(|mark| marking.marks.iter().all(|own| own.criterion != mark.criterion));
        if earlier.marks.is_empty() {
            continue;
        }

        marking.marks.extend(earlier.marks.into_iter().map(|mark| MarkRecord { revision: 0, ..mark }));
        if marking.overall_revision == 0 {
            marking.adjustment = earlier.adjustment;
        }
        return Ok(Some(attempt));
    }
    Ok(None)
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

/// Returns true if a grade is the sum of its rubric scores, although a criterion is unscored.
pub(crate) fn lacks_criterion(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    grade: &GradeRecord,
) -> StoreResult<bool> {
    if !assignment.rubric || !grade.by_rubric {
        return Ok(false);
    }

    let scored = marked_criteria(store, assignment, grade.user_id(), grade.attempt)?;
    Ok(rubric::record(store, assignment)?.criteria.iter().any(|criterion| !scored.contains(&criterion.key)))
}

/// Returns a `Grade` with only the parts of the score set: raw score, marks, adjustment and curve. A typed score has marks
/// only if they are complete, and its adjustment is then its distance from their sum.
pub(crate) fn of_grade(store: &dyn Store, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<v1::Grade> {
    let raw_score = curves::shown_raw_score(grade);
    let plain = v1::Grade { curve_points: grade.curve_points, raw_score: Some(raw_score), ..v1::Grade::default() };

    if (grade.automatic || grade.minimum.is_some())
        && let Some(answers) = written::attempt(store, assignment, grade.user_id(), grade.attempt)?
    {
        let marking = written::marking(store, &answers)?;
        let marks = in_rubric_order(store, &written::criteria(store, &answers)?, &marking, false)?;
        let granted = if grade.automatic { 0 } else { raw_score - answers.score };
        return Ok(v1::Grade { marks, adjustment: marking.adjustment + granted, ..plain });
    }

    let is_typed = Origin::of(grade) == Origin::Typed;
    if !assignment.rubric || !(grade.by_rubric || is_typed) {
        return Ok(plain);
    }

    let rubric = rubric::record(store, assignment)?;
    let marking = read(store, assignment, grade.user_id(), grade.attempt)?.unwrap_or_default();
    let marks = in_rubric_order(store, &rubric, &marking, false)?;
    if !is_typed {
        return Ok(v1::Grade { marks, adjustment: marking.adjustment, ..plain });
    }
    if marks.len() < rubric.criteria.len() {
        return Ok(plain);
    }

    let adjustment = raw_score - marks.iter().map(|mark| mark.points).sum::<i64>();
    Ok(v1::Grade { marks, adjustment, ..plain })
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
        grader: lookup::optional_person(store, mark.grader_user_id())?,
        marked_at_ms: mark.marked_at_ms,
        revision: mark.revision,
        cleared: mark.cleared,
        title: criterion.title.clone(),
        points_possible: criterion.points,
        level_titles: selected_levels.map(|level| level.title.clone()).collect(),
        ..v1::CriterionMark::default()
    })
}
