//! Stores a regraded total as its attempt's adjustment, so that later essay scores and corrected keys still reach it.
//! Clearing the score takes those points back, as it does with a typed total.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord, GrantedPointsRecord, QuizAttemptRecord};
use lectern_proto::v1::KeepScore;

use crate::access::context::{Tx, View};
use crate::records::quizzes::{quiz, score, written};
use crate::records::{curves, grade, marking};
use crate::rules::quizzes::{attempt_record, completion};
use crate::rules::settle::Cause;
use crate::rules::{preview, rubrics};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{Store, StoreExt, StoreResult, tables};

/// Turns a student's typed total into an adjustment, if the quiz then gives exactly that grade.
///
/// The total stays typed in three more cases. Without written answers, graders couldn't see or edit the adjustment. In
/// an average, it would shrink with the next attempt. And only a typed score remembers the curves that it has dropped,
/// or has a waiver that ends with it.
pub(crate) fn absorb_typed_total(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId) -> Result<()> {
    let Some(typed) = grade::grade(&*tx.store, assignment.id(), user_id)? else { return Ok(()) };
    let Some(attempt) = written::attempt(&*tx.store, assignment, user_id, typed.attempt)? else { return Ok(()) };

    let keep = quiz::read(&*tx.store, assignment)?.and_then(|quiz| quiz.settings).unwrap_or_default().keep();
    let has_own_waiver = typed.late_waived != written::marking(&*tx.store, &attempt)?.waive_late;
    if typed.automatic || has_own_waiver || keep == KeepScore::Average || curves::dropped(&typed).is_some() {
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
    let adjustment = curves::raw_score(typed) - score::total(&attempt);
    marking.granted_points += adjustment - marking.adjustment;
    marking.adjustment = adjustment;
    marking.feedback.clone_from(&typed.feedback);
    marking.overall_revision += 1;
    rubrics::score::put(tx, stored.as_ref(), &marking)?;

    completion::rescore_attempt(tx, assignment, attempt, Cause::Grader)?;
    grade::grade(&*tx.store, assignment.id(), user_id)
}

/// Returns true if a granted regrade request has adjusted the graded attempt.
pub(crate) fn is_regraded(store: &dyn Store, assignment: &AssignmentRecord, grade: &GradeRecord) -> StoreResult<bool> {
    if !quiz::is_quiz(assignment) {
        return Ok(false);
    }

    let marking = marking::read(store, assignment, grade.user_id(), grade.attempt)?;
    Ok(marking.is_some_and(|marking| marking.granted_points != 0))
}

/// Replaces the points that regrades have granted an attempt, and returns the former ones. The caller writes the grade.
pub(crate) fn replace_granted(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    granted: GrantedPointsRecord,
) -> StoreResult<Option<GrantedPointsRecord>> {
    let key = (assignment.id(), user_id, granted.attempt);
    let Some(mut attempt) = tx.store.get(tables::QuizAttempts, key)? else { return Ok(None) };
    let Some(stored) = tx.store.get(tables::Markings, key)? else { return Ok(None) };

    let mut marking = stored.clone();
    marking.adjustment += granted.points - stored.granted_points;
    marking.granted_points = granted.points;
    marking.overall_revision += 1;
    rubrics::score::put(tx, Some(&stored), &marking)?;

    attempt.score = (score::total(&attempt) + marking.adjustment).max(0);
    attempt_record::put(tx, &attempt);
    Ok(Some(GrantedPointsRecord { points: stored.granted_points, ..granted }))
}

/// Runs `read` as if [`replace_granted`] had been called with `granted`, if that is set.
pub(crate) fn with_granted<T>(
    view: &View<'_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    granted: Option<GrantedPointsRecord>,
    read: impl FnOnce(&View<'_>) -> Result<T>,
) -> Result<T> {
    let Some(granted) = granted else { return read(view) };
    preview::run(view, |tx| {
        replace_granted(tx, assignment, user_id, granted)?;
        read(&tx.view())
    })
}
