//! Written quiz answers, which a person grades. Each written answer is treated as a rubric criterion of its attempt,
//! and its score is stored like a rubric score.

use lectern_proto::internal::v1::{
    AssignmentRecord, AttemptQuestionRecord, MarkRecord, MarkingRecord, QuizAttemptRecord, RubricRecord,
};
use lectern_proto::v1::{self, Criterion, Scoring};

use crate::records::marking;
use crate::records::quizzes::{bank, quiz};
use crate::store::prelude::*;

/// Returns a quiz attempt if it has written answers for a person to grade.
pub(crate) fn attempt(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<Option<QuizAttemptRecord>> {
    if attempt == 0 || !quiz::is_quiz(assignment) {
        return Ok(None);
    }
    let record = store.get(tables::QuizAttempts, (assignment.id(), user_id, attempt))?;
    Ok(record.filter(|record| record.questions.iter().any(|question| question.written)))
}

/// Returns the stored marking for an attempt. The marking's overall feedback is kept even if no written answers remain
/// to be graded after a regrade.
pub(crate) fn marking(store: &dyn Store, attempt: &QuizAttemptRecord) -> StoreResult<MarkingRecord> {
    let key = (attempt.assignment_id(), attempt.user_id(), attempt.attempt);
    Ok(store.get(tables::Markings, key)?.unwrap_or_default())
}

/// Returns the grader's mark for a written answer, or `None` if it hasn't been graded.
pub(crate) fn mark_of<'m>(marking: &'m MarkingRecord, question: &AttemptQuestionRecord) -> Option<&'m MarkRecord> {
    let key = key(question);
    marking.marks.iter().find(|mark| mark.criterion == key && !mark.cleared)
}

/// Returns how many written answers haven't been graded yet.
pub(crate) fn unmarked_count(attempt: &QuizAttemptRecord) -> usize {
    attempt.questions.iter().filter(|question| question.waits).count()
}

/// Builds a rubric with one criterion for each written answer. Each criterion's description is the question's prompt.
pub(crate) fn criteria(store: &dyn Store, attempt: &QuizAttemptRecord) -> StoreResult<RubricRecord> {
    let mut criteria = Vec::new();
    for (question, number) in numbered(attempt) {
        criteria.push(Criterion {
            key: key(question),
            title: format!("Question {number}"),
            description: bank::version(store, &question.item_id, question.version)?.prompt,
            points: question.points,
            scoring: Scoring::One.into(),
            ..Criterion::default()
        });
    }
    Ok(RubricRecord { criteria, ..RubricRecord::default() })
}

/// Returns an attempt's written questions with their 1-based question numbers.
fn numbered(attempt: &QuizAttemptRecord) -> impl Iterator<Item = (&AttemptQuestionRecord, u32)> {
    attempt.questions.iter().zip(1..).filter(|(question, _)| question.written)
}

/// Converts an attempt's marking to the API message for staff. An ungraded answer appears as a cleared mark.
pub(crate) fn to_proto(
    store: &dyn Store,
    attempt: &QuizAttemptRecord,
    marking: &MarkingRecord,
) -> StoreResult<v1::Marking> {
    let criteria = criteria(store, attempt)?;
    let given = marking::in_rubric_order(store, &criteria, marking, true)?;
    let mark = |(criterion, (_, number)): (Criterion, (&AttemptQuestionRecord, u32))| {
        let given = given.iter().find(|mark| mark.criterion == criterion.key).cloned();
        let none = v1::CriterionMark { criterion: criterion.key, cleared: true, ..v1::CriterionMark::default() };
        v1::CriterionMark {
            title: criterion.title,
            points_possible: criterion.points,
            question: number,
            prompt: criterion.description,
            ..given.unwrap_or(none)
        }
    };
    let counted = || attempt.questions.iter().filter(|question| !question.dropped);
    Ok(v1::Marking {
        attempt: attempt.attempt,
        marks: criteria.criteria.into_iter().zip(numbered(attempt)).map(mark).collect(),
        adjustment: marking.adjustment,
        feedback: marking.feedback.clone(),
        overall_revision: marking.overall_revision,
        complete: unmarked_count(attempt) == 0,
        waive_late: marking.waive_late,
        of_answers: true,
        starts_from_attempt: 0,
        other_points: counted().filter(|question| !question.written).map(|question| question.score).sum(),
        points_possible: counted().map(|question| question.points).sum(),
    })
}

/// Returns the criterion key for a question. The key is the same for all students, regardless of their question order.
pub(crate) fn key(question: &AttemptQuestionRecord) -> String {
    format!("item-{}", question.item)
}
