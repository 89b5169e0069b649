//! Feeds the answers of quiz attempts into a student's mastery.
//!
//! Students can see their mastery, so updating the mastery while a quiz hides its scores would reveal those scores. In
//! that case the answers are saved as a pending mastery update (a `lesson` in the code). Once the scores are shown, the
//! update is applied the next time the student practises or finishes a quiz.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, LessonRecord, QuizAttemptRecord};
use lectern_proto::v1::ItemKind;

use crate::access::prelude::*;
use crate::records::quizzes::{bank, results, score};
use crate::rules::quizzes::learning::{self, CountedAnswer};

/// The maximum number of pending mastery updates that one command applies.
const MAX_LESSONS_APPLIED: usize = 5;

/// Updates the student's mastery from a submitted and scored attempt. If scores are hidden, saves the update for later.
pub(crate) fn record_attempt(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
) -> Result<()> {
    apply_pending_lessons(tx, attempt.user_id())?;
    let mut questions = Vec::new();
    for (question, number) in attempt.questions.iter().zip(1..) {
        // Unanswered questions count as seen too, because the quiz may show the correct answer.
        let is_first = mark_seen(tx, attempt.user_id(), &question.item_id)?.is_none();
        if is_first && !question.dropped && score::is_answered(question.answer.as_ref()) {
            questions.push(number);
        }
    }
    let lesson = LessonRecord {
        course_id: attempt.course_id.clone(),
        assignment_id: attempt.assignment_id.clone(),
        attempt: attempt.attempt,
        questions,
    };
    if lesson.questions.is_empty() {
        return Ok(());
    }
    if results::are_scores_shown(&tx.view(), course, assignment, attempt.user_id())? {
        return apply_lesson(tx, attempt, &lesson).map_err(Into::into);
    }
    tx.put(tables::Lessons, (attempt.user_id(), attempt.assignment_id(), attempt.attempt), &lesson);
    Ok(())
}

/// Records that the student has seen a question's correct answer. Returns the previous time they saw it, if any.
pub(crate) fn mark_seen(tx: &mut Tx<'_, '_>, user_id: &UserId, item_id: &str) -> StoreResult<Option<i64>> {
    let key = (user_id, item_id);
    let before = bank::last_seen_ms(&*tx.store, user_id, item_id)?;
    tx.put_raw(tables::ItemsSeen, key, tx.now_ms().to_be_bytes().to_vec());
    Ok(before)
}

/// Applies the student's pending mastery updates for quizzes whose scores are now visible.
///
/// Reads at most one update for each quiz that hides its scores, so such quizzes can't block the others.
pub(crate) fn apply_pending_lessons(tx: &mut Tx<'_, '_>, user_id: &UserId) -> Result<()> {
    let (mut after, mut applied): (Option<Vec<u8>>, usize) = (None, 0);
    loop {
        let mut next = tx.store.records(tables::Lessons, user_id, after.as_deref(), Order::Ascending, 1)?;
        let Some((key, lesson)) = next.pop().filter(|_| applied < MAX_LESSONS_APPLIED) else { break };
        after = Some(key.clone());
        let attempt_key = (lesson.assignment_id(), user_id, lesson.attempt);
        let attempt = tx.store.get(tables::QuizAttempts, attempt_key)?;
        let course = lookup::course(&*tx.store, &lesson.course_id)?;
        let assignment = lookup::assignment(&*tx.store, lesson.course_id(), &lesson.assignment_id)?;
        let (Some(attempt), Some(course), Some(assignment)) = (attempt, course, assignment) else {
            // The quiz has been deleted.
            tx.delete_row(tables::Lessons, key);
            continue;
        };
        if results::are_scores_shown(&tx.view(), &course, &assignment, user_id)? {
            apply_lesson(tx, &attempt, &lesson)?;
            tx.delete_row(tables::Lessons, key);
            applied += 1;
        } else {
            // The key ends with the attempt's number.
            after = Some(tables::Lessons.key((user_id, tables::Lessons.parts(&key).1, u32::MAX)));
        }
    }
    Ok(())
}

fn apply_lesson(tx: &mut Tx<'_, '_>, attempt: &QuizAttemptRecord, lesson: &LessonRecord) -> StoreResult<()> {
    let mut answers = Vec::new();
    for number in &lesson.questions {
        let question = (*number as usize).checked_sub(1).and_then(|index| attempt.questions.get(index));
        // Skip questions that were dropped after the attempt. They say nothing about mastery.
        let Some(question) = question.filter(|question| !question.dropped) else { continue };
        let content = bank::version(&*tx.store, &question.item_id, question.version)?;
        if content.kind() == ItemKind::Essay {
            // Mastery learns only from right or wrong answers, and an essay is neither.
            continue;
        }
        answers.push(CountedAnswer::new(&question.item_id, &content, question.right));
    }
    learning::learn(tx, attempt.course_id(), attempt.user_id(), &answers)
}
