//! Attempts at a quiz.

use lectern_proto::internal::v1::{AssignmentRecord, AttemptQuestionRecord, QuizAttemptRecord};
use lectern_proto::v1::{self, Answer, ItemKind, QuizAttemptState};

use crate::access::prelude::*;
use crate::records::quizzes::results;
use crate::store::phrases::names;
use crate::store::tables::Key;

const MAX_ANSWER_BYTES: usize = 2_000;
/// The maximum length of an essay answer, in bytes. This is about 3,000 words.
const MAX_ESSAY_BYTES: usize = 20_000;
const MAX_LISTED_ATTEMPTS: usize = 100;

/// Returns the caller's own attempts, oldest first. Only the latest `MAX_LISTED_ATTEMPTS` are included.
pub(crate) fn own(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
) -> Result<Vec<v1::QuizAttempt>> {
    let prefix = (assignment.id(), view.actor.user_id());
    let rows = view.store.records(tables::QuizAttempts, prefix, None, Order::Descending, MAX_LISTED_ATTEMPTS)?;
    let shown = rows.iter().rev().map(|(_, attempt)| results::summary(view, access, assignment, attempt));
    shown.collect()
}

pub(crate) fn first(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) -> StoreResult<Option<QuizAttemptRecord>> {
    Ok(store.scan(tables::QuizAttempts, (assignment_id, user_id), 1)?.pop())
}

pub(crate) fn latest(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) -> StoreResult<Option<QuizAttemptRecord>> {
    let prefix = (assignment_id, user_id);
    let rows = store.records(tables::QuizAttempts, prefix, None, Order::Descending, 1)?;
    Ok(rows.into_iter().next().map(|(_, record)| record))
}

/// Returns how many of a student's attempts are continuations. A continuation resumes an earlier attempt that the staff
/// reopened.
pub(crate) fn continuations(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<u32> {
    if !assignment.has_reopened {
        return Ok(0);
    }
    Ok(latest(store, assignment.id(), user_id)?.map_or(0, |attempt| attempt.continuations))
}

/// If the staff have barred a student from new attempts, returns the number of the student's last attempt.
pub(crate) fn barred_after(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) -> StoreResult<Option<u32>> {
    Ok(latest(store, assignment_id, user_id)?.filter(|it| it.bars_attempts).map(|it| it.attempt))
}

pub(crate) fn has_open_attempt(store: &dyn Store, assignment_id: &AssignmentId, user_id: &UserId) -> StoreResult<bool> {
    store.contains(tables::OpenQuizAttempts, (assignment_id, user_id))
}

/// Returns whether any student has ever started the quiz.
pub(crate) fn has_any(store: &dyn Store, assignment_id: &AssignmentId) -> StoreResult<bool> {
    store.contains_prefix(tables::QuizAttempts, assignment_id)
}

/// Returns the ids of students with an attempt in progress, in ascending order. Returns at most `limit` ids, starting
/// after `after_user_id`.
pub(crate) fn users_with_open_attempt(
    store: &dyn Store,
    assignment_id: &AssignmentId,
    after_user_id: &UserId,
    limit: usize,
) -> StoreResult<Vec<UserIdBuf>> {
    let after = (!after_user_id.is_empty()).then(|| tables::OpenQuizAttempts.key((assignment_id, after_user_id)));
    let rows = store.prefix(tables::OpenQuizAttempts, assignment_id, after.as_deref(), Order::Ascending, limit)?;
    Ok(rows.into_iter().map(|(key, _)| tables::OpenQuizAttempts.parts(&key).1.to_owned()).collect())
}

pub(crate) fn has_no_open_attempts(store: &dyn Store, assignment_id: &AssignmentId) -> Result<bool> {
    Ok(!store.contains_prefix(tables::OpenQuizAttempts, assignment_id)?)
}

/// Returns true if the attempt hasn't been submitted or closed by a timeout yet.
pub(crate) fn is_in_progress(attempt: &QuizAttemptRecord) -> bool {
    attempt.state() == QuizAttemptState::InProgress
}

pub(crate) fn open_attempt_key(attempt: &QuizAttemptRecord) -> Key<'_, tables::OpenQuizAttempts> {
    (attempt.assignment_id(), attempt.user_id())
}

/// Refuses an answer that isn't valid for the question's kind or options.
pub(crate) fn check_answer(kind: ItemKind, question: &AttemptQuestionRecord, answer: &Answer) -> Result<()> {
    let typed = matches!(kind, ItemKind::Numeric | ItemKind::ShortText | ItemKind::Essay);
    let max_bytes = if kind == ItemKind::Essay { MAX_ESSAY_BYTES } else { MAX_ANSWER_BYTES };
    let chosen = &answer.chosen;
    let refusal = match kind {
        _ if typed && !chosen.is_empty() => because::answer_is_typed(),
        _ if !typed && !answer.text.is_empty() => because::answer_is_chosen(),
        ItemKind::Choice if chosen.len() > 1 => because::one_option(),
        _ if chosen.iter().any(|number| !(1..=question.order.len()).contains(&(*number as usize))) => {
            because::no_such_option()
        }
        _ if chosen.iter().enumerate().any(|(at, number)| chosen[..at].contains(number)) => {
            because::option_named_twice()
        }
        ItemKind::Ordering if !chosen.is_empty() && chosen.len() != question.order.len() => {
            because::order_all_options()
        }
        _ => return validate::body(&names::the_answer(), &answer.text, max_bytes),
    };
    refuse(refusal)
}
