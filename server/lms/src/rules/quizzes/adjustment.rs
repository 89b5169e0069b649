//! Stores a regraded total as its attempt's adjustment, so that later essay scores and corrected keys still reach it.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, QuizAttemptRecord};
use lectern_proto::v1::KeepScore;

use crate::access::context::Tx;
use crate::records::quizzes::{quiz, score, written};
use crate::records::{curves, grade, marking};
use crate::rules::quizzes::completion;
use crate::rules::settle::Cause;
use crate::rules::{preview, rubrics};
use crate::store::prelude::*;
use crate::store::refusal::Result;

/// Turns a student's typed total into an adjustment, if the quiz then gives exactly that grade.
///
/// The total stays typed in three more cases. Without written answers, graders couldn't see or edit the adjustment. In
/// an average, it would shrink with the next attempt. And only a typed score remembers the curves that it has dropped.
pub(crate) fn absorb_typed_total(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<()> {
    let Some(typed) = grade::grade(&*tx.store, assignment.id(), user_id)? else { return Ok(()) };
    let Some(attempt) = written::attempt(&*tx.store, assignment, user_id, typed.attempt)? else { return Ok(()) };

    let keep = quiz::read(&*tx.store, assignment)?.and_then(|quiz| quiz.settings).unwrap_or_default().keep();
    if keep == KeepScore::Average || curves::dropped(&typed).is_some() {
        return Ok(());
    }

    // Another attempt may become the best one, or an essay may still wait for its score.
    let outcome = |it: &GradeRecord| (it.attempt, it.entered_score, it.points_deducted, it.posted, it.frozen.is_some());
    let tried = preview::run(&tx.view(), |tx| adjust(tx, assignment, &typed, attempt.clone()))?;
    if tried.is_some_and(|tried| tried.automatic && outcome(&tried) == outcome(&typed)) {
        adjust(tx, assignment, &typed, attempt)?;
    }
    Ok(())
}

/// Adjusts `attempt` to the raw score of `typed`, and returns the grade that follows.
fn adjust(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    typed: &GradeRecord,
    attempt: QuizAttemptRecord,
) -> Result<Option<GradeRecord>> {
    let user_id = typed.user_id();
    let stored = marking::read(&*tx.store, assignment, user_id, typed.attempt)?;

    let mut marking = stored.clone().unwrap_or_else(|| marking::new_marking(assignment, user_id, typed.attempt, None));
    marking.adjustment = curves::raw_score(typed) - score::total(&attempt);
    marking.waive_late = typed.late_waived;
    marking.feedback.clone_from(&typed.feedback);
    marking.overall_revision += 1;
    rubrics::score::put(tx, stored.as_ref(), &marking)?;

    completion::rescore_attempt(tx, assignment, attempt, Cause::Grader)?;
    grade::grade(&*tx.store, assignment.id(), user_id)
}
