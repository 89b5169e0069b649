//! Restores a grade that a bulk change saved before release 0.3. Such a grade doesn't follow today's rules until they
//! change, so an undo calculates it as those releases did.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord};
use lectern_proto::v1::KeepScore;

use crate::records::quizzes::{attempt, quiz, score, written};
use crate::records::{effective_attempt, grade, lateness};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{Store, StoreExt, StoreResult, limits, tables};

/// The parts of a completed attempt that determine the grade.
struct CompletedAttempt {
    attempt: u32,
    score: i64,
    /// The late deduction that applies if this attempt counts, after spending any available late days.
    deducted: i64,
    /// Whether the attempt has written answers that a person must still score.
    needs_grading: bool,
    /// Whether the late deduction is waived.
    waived: bool,
}

/// The result of a quiz.
#[derive(Clone, Copy)]
struct QuizResult<'a> {
    /// The attempt that counts.
    kept: &'a CompletedAttempt,
    /// The score before the late deduction. It is not that attempt's score if the average counts.
    score: i64,
}

/// Updates a saved grade, to reflect later changes to its quiz or due date.
pub(super) fn refresh(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    mut before: GradeRecord,
    current: Option<&GradeRecord>,
) -> Result<GradeRecord> {
    if before.automatic && before.attempt > 0 {
        before = refresh_quiz(store, assignment, before)?;
    }

    before.points_deducted = lateness::recalculated_deduction(store, assignment, &before)?;
    // Late days may have reduced the late deduction since the bulk change. Keep the smaller of the old and the current
    // deduction. The smaller deduction must also survive if an earlier bulk change is undone next.
    if let Some(now) = current.filter(|now| now.given_revision.is_some()) {
        before.points_deducted = before.points_deducted.min(now.points_deducted);
        before.given_revision = before.given_revision.or(Some(before.revision));
    }

    Ok(before)
}

/// Returns `grade`, updated to match the student's quiz attempts. The attempts may have been rescored since the grade
/// was entered. Stores nothing.
fn refresh_quiz(store: &dyn Store, assignment: &AssignmentRecord, grade: GradeRecord) -> Result<GradeRecord> {
    let quiz_settings = quiz::read(store, assignment)?.and_then(|quiz| quiz.settings).unwrap_or_default();
    let attempts = completed_attempts(store, assignment, grade.user_id())?;
    let counted = effective_attempt::attempt(store, assignment.id(), grade.user_id())?;

    let has_same_score =
        attempts.iter().any(|taken| taken.attempt == grade.attempt && taken.score == grade.entered_score);
    let is_current = counted == grade.attempt && has_same_score;
    if is_current || next_to_score(&attempts, quiz_settings.keep()).is_some() {
        // Keep the grade's original late deduction, even if the policy has changed.
        return Ok(grade);
    }

    let Some(QuizResult { kept, score }) = quiz_result(&attempts, quiz_settings.keep()) else { return Ok(grade) };
    let points_deducted = grade::late_deduction(store, assignment, grade.user_id(), kept.attempt, kept.waived, score)?;
    Ok(GradeRecord { entered_score: score, points_deducted, attempt: kept.attempt, ..grade })
}

/// Returns a student's completed attempts, oldest first.
fn completed_attempts(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<Vec<CompletedAttempt>> {
    let started = store.scan(tables::QuizAttempts, (assignment.id(), user_id), limits::QUIZ_ATTEMPTS)?;
    let counted = effective_attempt::attempt(store, assignment.id(), user_id)?;

    let mut attempts = Vec::new();
    for attempt in started.iter().filter(|attempt| !attempt::is_in_progress(attempt)) {
        let marking = written::marking(store, attempt)?;

        let mut deducted = 0;
        if !marking.waive_late
            && let Some(mut submission) = store.get(tables::Submissions, (assignment.id(), user_id, attempt.attempt))?
        {
            // Only the counted attempt holds late days. Compare the others with the late days that they would get.
            if submission.attempt != counted {
                submission.late_days = lateness::days_spent(store, assignment, user_id, &submission)?;
            }
            deducted = lateness::deduction(store, assignment, &submission, attempt.score)?;
        }

        attempts.push(CompletedAttempt {
            attempt: attempt.attempt,
            score: attempt.score,
            deducted,
            needs_grading: written::unmarked_count(attempt) > 0,
            waived: marking.waive_late,
        });
    }
    Ok(attempts)
}

/// Returns the next attempt that a person must score before the grade can be calculated, if any.
fn next_to_score(attempts: &[CompletedAttempt], keep: KeepScore) -> Option<&CompletedAttempt> {
    match keep {
        KeepScore::Latest => attempts.last().filter(|attempt| attempt.needs_grading),
        KeepScore::Highest | KeepScore::Average | KeepScore::Unspecified => {
            attempts.iter().find(|attempt| attempt.needs_grading)
        }
    }
}

/// Returns the attempt that counts and the score to enter for it. If attempts tie for the highest score after late
/// deductions, the earliest one counts.
fn quiz_result(attempts: &[CompletedAttempt], keep: KeepScore) -> Option<QuizResult<'_>> {
    let latest = attempts.last()?;
    match keep {
        KeepScore::Latest => Some(QuizResult { kept: latest, score: latest.score }),
        KeepScore::Average => {
            let sum: i64 = attempts.iter().map(|attempt| attempt.score).sum();
            let count = i64::try_from(attempts.len()).expect("the attempt count fits in i64");
            Some(QuizResult { kept: latest, score: score::round_half_up(1, sum, count) })
        }
        KeepScore::Highest | KeepScore::Unspecified => {
            let best = attempts.iter().rev().max_by_key(|attempt| attempt.score - attempt.deducted)?;
            Some(QuizResult { kept: best, score: best.score })
        }
    }
}
