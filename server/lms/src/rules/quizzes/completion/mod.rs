//! Completes a quiz attempt: scores it, submits it like any other work, and sets the grade. The quiz's `KeepScore`
//! setting decides whether the highest, latest or average score becomes the grade.
//!
//! Every attempt ends in [`complete`], which also updates the grade and the student's mastery (`quiz_evidence.rs`).
//!
//! A person must score written answers. Until then, the attempt counts and stays in the grading queue, but has no
//! grade.
//!
//! A later attempt or a regrade never overwrites a grade that was set by hand. The work goes back into the grading
//! queue instead.

use lectern_grading::quiz::covers_version;
use lectern_proto::internal::v1::{
    AssignmentRecord, AttemptQuestionRecord, CourseRecord, QuizAttemptRecord, QuizRecord, SubmissionRecord,
};
use lectern_proto::v1::{ItemKind, KeepScore, QuizAttemptState};

use crate::access::prelude::*;
use crate::records::quizzes::{attempt, quiz, regrade, score, time, written};
use crate::records::submission::{by_user, text_digest};
use crate::records::{effective_attempt, grade, timed};
use crate::rules::new_attempt::add_attempt;
use crate::rules::quizzes::{attempt_record, exams, quiz_evidence};
use crate::rules::settle::Cause;
use crate::rules::{counts, minimum, missing, settle, usage};

/// Completes an attempt. The completion time is `ends_at_ms` or the current time, whichever is earlier.
pub(crate) fn complete(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    mut attempt: QuizAttemptRecord,
    ends_at_ms: Option<i64>,
) -> Result<QuizAttemptRecord> {
    let quiz = quiz::read(&*tx.store, assignment)?.unwrap_or_default();
    attempt.timed_out = time::is_over(ends_at_ms, tx.now_ms());
    let ended = match ends_at_ms {
        Some(ends_at_ms) if attempt.timed_out => ends_at_ms,
        _ => tx.now_ms(),
    };
    attempt.completed_at_ms = Some(ended);
    attempt.set_state(QuizAttemptState::Complete);
    if !timed::is_timed(assignment) {
        score_attempt(&*tx.store, &quiz, &mut attempt)?;
    }

    attempt_record::put(tx, &attempt);
    tx.delete(tables::OpenQuizAttempts, attempt::open_attempt_key(&attempt));
    exams::end(tx, &attempt);

    if timed::is_timed(assignment) {
        // The student's own submissions count. The end of their time adds none.
        missing::schedule_check(tx, assignment, attempt.user_id(), ended)?;
        attempt_record::notify_of_dates(tx, &attempt);
        attempt_record::notify(tx, &attempt);
        return Ok(attempt);
    }

    submit(tx, course, assignment, &attempt, ended)?;
    let cause = if may_lower(&quiz, &attempt) { Cause::Attempt } else { Cause::Rules };
    settle::work_changed(tx, assignment, attempt.user_id(), cause)?;
    quiz_evidence::record_attempt(tx, course, assignment, &attempt)?;
    attempt_record::notify(tx, &attempt);
    Ok(attempt)
}

/// Returns true if a new attempt may lower a posted grade. If the highest score counts, only the continuation of a
/// reopened attempt may, because it replaces that attempt's score.
fn may_lower(quiz: &QuizRecord, attempt: &QuizAttemptRecord) -> bool {
    attempt.continuation.is_some()
        || quiz.settings.as_ref().is_some_and(|it| matches!(it.keep(), KeepScore::Latest | KeepScore::Average))
}

/// Scores every question of an attempt, and sets the attempt's total score.
pub(crate) fn score_attempt(store: &dyn Store, quiz: &QuizRecord, attempt: &mut QuizAttemptRecord) -> StoreResult<()> {
    for question in &mut attempt.questions {
        let (item, keyed) = regrade::answer_key(store, quiz, question)?;
        let text = question.answer.as_ref().map_or("", |answer| &answer.text);
        let regrades = regrade::of_question(store, quiz, &keyed, &item)?;
        let regrades: Vec<_> = regrades.iter().filter(|it| covers_version(it, question.version)).collect();

        let mark = score::mark(&item, &score::chosen_positions(&keyed), text, question.points, &regrades);
        question.score = mark.score;
        question.right = mark.right;
        question.dropped = mark.dropped;

        // An essay needs no manual scoring if a regrade dropped the question or marked it as right.
        let needs_manual_score = item.kind() == ItemKind::Essay && !mark.dropped && !mark.right;
        question.written = needs_manual_score && score::is_answered(question.answer.as_ref());
        question.waits = question.written;
    }

    let marking = written::marking(store, attempt)?;
    for question in &mut attempt.questions {
        if question.written
            && let Some(mark) = written::mark_of(&marking, question)
        {
            question.waits = false;
            question.score = mark.points.min(question.points);
            question.right = question.score == question.points;
        }
    }

    attempt.score = (score::total(attempt) + marking.adjustment).max(0);
    Ok(())
}

/// Rescores an attempt and updates the grade, after a person has scored its written answers.
pub(crate) fn rescore_attempt(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    mut attempt: QuizAttemptRecord,
    cause: Cause,
) -> Result<QuizAttemptRecord> {
    let quiz = quiz::read(&*tx.store, assignment)?.unwrap_or_default();
    score_attempt(&*tx.store, &quiz, &mut attempt)?;
    grade::check_score(assignment, attempt.score)?;
    attempt_record::put(tx, &attempt);

    settle_answers(tx, assignment, &quiz, &attempt, cause)?;

    attempt_record::notify(tx, &attempt);
    Ok(attempt)
}

/// Updates the grade after a person has edited the scores or comments of an attempt's written answers.
fn settle_answers(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    quiz: &QuizRecord,
    attempt: &QuizAttemptRecord,
    cause: Cause,
) -> Result<()> {
    let user_id = attempt.user_id();
    let Some(grade) = grade::grade(&*tx.store, assignment.id(), user_id)? else {
        return settle::answers_scored(tx, assignment, user_id, cause);
    };
    let cause = match cause {
        Cause::Details => return Ok(()),
        Cause::Grader if grade.attempt != attempt.attempt && !may_lower(quiz, attempt) => Cause::Raise,
        cause => cause,
    };

    let is_no_better = cause == Cause::Raise && attempt.score <= grade.raw_score();
    if !grade.automatic && (grade.attempt >= attempt.attempt || is_no_better) {
        let course = lookup::course(&*tx.store, &assignment.course_id)?.unwrap_or_default();
        minimum::follow(tx, &course, assignment, user_id, cause)?;

        // The person's score for the whole quiz stands, and nothing is left to grade in this attempt.
        counts::set_needs_grading(tx, assignment, user_id, false)?;
        return settle::work_changed(tx, assignment, user_id, cause);
    }

    settle::answers_scored(tx, assignment, user_id, cause)
}

/// Stores the attempt as an ordinary submission, so that it counts as submitted, is on time or late, and has a receipt.
/// The submission's text lists the answers, with questions and options numbered as the student saw them.
fn submit(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
    ended: i64,
) -> Result<()> {
    let submitted_at_ms = time::submitted_at(&*tx.store, course, assignment, attempt, ended)?;
    let dates = time::dates_for_lateness(&*tx.store, course, assignment, attempt, submitted_at_ms)?;
    let text = format_answers(&attempt.questions);
    let submission = SubmissionRecord {
        submission_id: tx.ids.next_id(),
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        submitter: Some(by_user(attempt.user_id())),
        submitted_at_ms,
        stamped_at_ms: tx.now_ms(),
        due_at_ms: dates.due_at_ms,
        late: dates.is_late(submitted_at_ms),
        text_digest: text_digest(&text),
        text,
        idempotency_key: tx.idempotency_key.clone(),
        ..SubmissionRecord::default()
    };
    usage::add_text(tx, assignment.course_id(), Some(attempt.user_id()), submission.text.len())?;

    let before = effective_attempt::of(&*tx.store, assignment.id(), attempt.user_id())?;
    add_attempt(tx, assignment, &before, submission).map(drop)
}

fn format_answers(questions: &[AttemptQuestionRecord]) -> String {
    let mut lines = String::new();
    for (question, number) in questions.iter().zip(1_u32..) {
        let answer = question.answer.clone().unwrap_or_default();
        let chosen: Vec<String> = answer.chosen.iter().map(u32::to_string).collect();

        let mut text = if chosen.is_empty() { answer.text } else { chosen.join(", ") };
        if text.trim().is_empty() {
            text = "no answer".into();
        }
        if question.written {
            // Indent continuation lines, because a line that starts with a number would look like the next answer.
            text = text.replace('\n', "\n   ");
        }

        lines.extend([number.to_string().as_str(), ". ", &text, "\n"]);
    }
    lines
}

#[cfg(test)]
mod tests;
