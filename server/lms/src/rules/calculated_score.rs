//! Finds the score that a rubric, the tests or a quiz give beneath a typed or imported score.

use lectern_grading::points;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, GradeRecord, MarkingRecord};
use lectern_proto::v1::KeepScore;

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::records::checks::{checker, share};
use crate::records::quizzes::{quiz, written};
use crate::records::{effective_attempt, grade, marking, rubric};
use crate::rules::checks::scores;
use crate::rules::rubrics::score;
use crate::rules::settle::{self, Cause};

/// Returns the raw score that the rubric, the tests or the quiz give the graded attempt. An average of attempts has none.
pub(crate) fn raw_score(store: &dyn Store, assignment: &AssignmentRecord, grade: &GradeRecord) -> Result<Option<i64>> {
    if !quiz::is_quiz(assignment) {
        let found = of_attempt(store, assignment, grade, grade.attempt)?;
        return Ok(found.and_then(|it| it.raw_score));
    }

    let settings = quiz::read(store, assignment)?.and_then(|quiz| quiz.settings).unwrap_or_default();
    let for_submitting = assignment.settings.as_ref().is_some_and(|it| it.points_for_submitting);
    if settings.keep() == KeepScore::Average || for_submitting {
        return Ok(None);
    }

    let taken = store.get(tables::QuizAttempts, (assignment.id(), grade.user_id(), grade.attempt))?;
    Ok(taken.filter(|it| written::unmarked_count(it) == 0).map(|it| it.score))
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

    let found = GradeRecord { user_id: typed.user_id.clone(), ..found };
    settle::derived(view, course, assignment, found, Cause::Grader)
}

/// Returns the raw score and the waiver that one attempt has from the rubric or the tests.
pub(crate) fn of_attempt(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    typed: &GradeRecord,
    attempt: u32,
) -> Result<Option<GradeRecord>> {
    let user_id = typed.user_id();
    let has_tests = checker::of(store, assignment)?.is_some_and(|checker| !checker.stopped);
    let marking = marking::read(store, assignment, user_id, attempt)?;
    let marking = marking.unwrap_or_else(|| marking::new_marking(assignment, user_id, attempt, None));

    let raw_score = if assignment.rubric {
        rubric_total(store, assignment, &marking, has_tests)?
    } else if has_tests {
        let result = share::of_grade(store, assignment, user_id, attempt)?;
        result.and_then(|(earned, total)| points::share(earned, total, points_possible(assignment)))
    } else {
        None
    };
    let Some(raw_score) = raw_score else { return Ok(None) };

    let waiver_ends = typed.waived_by_final && typed.attempt == attempt;
    Ok(Some(GradeRecord {
        raw_score: Some(raw_score.clamp(0, grade::max_score(assignment))),
        points_possible: points_possible(assignment),
        attempt,
        late_waived: marking.waive_late && !waiver_ends,
        grader_user_id: if assignment.rubric { score::last_grader(&marking) } else { String::new() },
        by_rubric: assignment.rubric,
        ..GradeRecord::default()
    }))
}

/// Returns the rubric's total, if every criterion has a score.
fn rubric_total(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    marking: &MarkingRecord,
    has_tests: bool,
) -> Result<Option<i64>> {
    // Only the attempt that counts has its marks filled in, so read the tests' current result.
    let mut by_tests = None;
    if has_tests {
        by_tests = scores::points_by_criterion(store, assignment, marking.user_id(), marking.attempt)?;
    }

    let criteria = rubric::record(store, assignment)?.criteria;
    let (sum, is_complete) = lectern_grading::rubric::total(&criteria, |criterion| {
        let is_by_person =
            marking.marks.iter().any(|mark| mark.criterion == criterion.key && !mark.grader_user_id.is_empty());
        match &by_tests {
            Some(by_tests) if !is_by_person => by_tests.get(&criterion.key).copied(),
            _ => score::mark_of(marking, &criterion.key).map(|mark| mark.points),
        }
    });
    Ok(is_complete.then_some(sum + marking.adjustment))
}
