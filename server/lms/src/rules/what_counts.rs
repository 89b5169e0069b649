//! Deciding which attempt counts.

use lectern_proto::internal::v1::{AssignmentRecord, CountedRecord, SubmissionRecord};
use lectern_proto::v1::{ChosenBy, Counted, CountsBecause};

use crate::access::context::Tx;
use crate::records::effective_attempt::{self, EffectiveAttempt};
use crate::records::quizzes::quiz;
use crate::records::{attempt_lock, lateness, submission};
use crate::rules::{checks, counts, gradebook_cells};
use crate::store::keys::{key2, key3};
use crate::store::{StoreExt, StoreResult, tables};

/// Keeps the attempt that counts if its posted grade is protected from the new one. Returns None if it isn't.
///
/// The attempt is stored as a choice, so that a better check result doesn't replace it either.
pub(crate) fn hold_new(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &str,
    before: &EffectiveAttempt,
    new: &SubmissionRecord,
) -> StoreResult<Option<Counted>> {
    let Some(counted) = &before.submission else { return Ok(None) };
    // Late work that an instructor accepts is never held.
    let actor = tx.actor.user_id();
    let is_by_student = actor == user_id || new.member_user_ids.iter().any(|member| member == actor);
    if !is_by_student || !attempt_lock::holds(&*tx.store, assignment, user_id, counted, new)? {
        return Ok(None);
    }
    if before.counted.because() == CountsBecause::Chosen {
        return Ok(Some(before.counted));
    }
    let (attempt, chosen_at_ms, chosen_by) = (counted.attempt, Some(tx.now_ms()), ChosenBy::Posting.into());
    let record = CountedRecord { attempt, chosen_at_ms, chosen_by, kept: false };
    tx.put(tables::Counted, key2(&new.assignment_id, user_id), &record);
    Ok(Some(Counted { attempt, because: CountsBecause::Chosen.into(), chosen_at_ms, chosen_by, locked: true }))
}

/// Returns when a person chose the attempt, or None if nobody did.
fn chosen_at_ms(counted: &Counted) -> Option<i64> {
    counted.chosen_at_ms.filter(|_| counted.chosen_by() != ChosenBy::Posting)
}

/// Decides whether a new attempt counts, before it is stored; returns what counts with it.
pub(crate) fn take_new(
    tx: &mut Tx<'_, '_>,
    user_id: &str,
    before: &EffectiveAttempt,
    new: &SubmissionRecord,
) -> Counted {
    let latest = Counted { attempt: new.attempt, because: CountsBecause::Latest.into(), ..Counted::default() };
    let stays = |counted: &&SubmissionRecord| match chosen_at_ms(&before.counted) {
        Some(chosen_at_ms) => new.late || new.submitted_at_ms < chosen_at_ms,
        None => effective_attempt::rank(counted) > effective_attempt::rank(new),
    };
    let key = key2(&new.assignment_id, user_id);
    let Some(counted) = before.submission.as_ref().filter(stays) else {
        forget(tx, key, before);
        return latest;
    };
    if effective_attempt::is_stored(before) {
        return before.counted;
    }
    tx.put(tables::Counted, key, &CountedRecord { attempt: counted.attempt, ..CountedRecord::default() });
    Counted { because: effective_attempt::why_by_rule(counted).into(), ..before.counted }
}

/// The latest counts from now on: deletes what is stored of the attempt that counted `before`.
fn forget(tx: &mut Tx<'_, '_>, key: Vec<u8>, before: &EffectiveAttempt) {
    if effective_attempt::is_stored(before) {
        tx.delete(tables::Counted, key);
    }
}

/// Stores what counts, with all that follows; returns how things stood before, and stand now.
pub(crate) fn settle(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &str,
    record: Option<CountedRecord>,
) -> StoreResult<(EffectiveAttempt, EffectiveAttempt)> {
    let key = key2(&assignment.assignment_id, user_id);
    let before = effective_attempt::of(&*tx.store, &assignment.assignment_id, user_id)?;
    match &record {
        Some(record) => tx.put(tables::Counted, key, record),
        None => forget(tx, key, &before),
    }
    let after = effective_attempt::of(&*tx.store, &assignment.assignment_id, user_id)?;
    if after.counted.attempt != before.counted.attempt {
        change_what_counts(tx, assignment, user_id, &before, &after)?;
    }
    Ok((before, after))
}

/// Decides again which attempt counts, after attempts became less late. A student's choice stays, and quizzes decide by
/// scores.
pub(crate) fn judge_again(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &str) -> StoreResult<()> {
    let now = effective_attempt::of(&*tx.store, &assignment.assignment_id, user_id)?;
    if chosen_at_ms(&now.counted).is_none() && !quiz::is_quiz(assignment) {
        // More time brings newer work forward, and no draft back that the student has replaced.
        let since_ms = now.submission.as_ref().map_or(0, |counted| counted.submitted_at_ms);
        let record = effective_attempt::by_rule(&*tx.store, &assignment.assignment_id, user_id, &now, since_ms)?;
        settle(tx, assignment, user_id, record)?;
    }
    if let Some(counted) = effective_attempt::of(&*tx.store, &assignment.assignment_id, user_id)?.submission {
        gradebook_cells::change(tx, assignment, user_id, |cell| cell.take_counted(&counted))?;
    }
    Ok(())
}

/// Another attempt counts now: it is the one that spends late days and that waits for a grade, unless it has the grade.
fn change_what_counts(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &str,
    before: &EffectiveAttempt,
    after: &EffectiveAttempt,
) -> StoreResult<()> {
    let place = |attempt: u32| key3(&assignment.assignment_id, user_id, attempt);
    let grade = tx.store.record(tables::Grades, &key2(&assignment.assignment_id, user_id))?;
    // The values behind a person's grade stay beside it, in case the attempt is chosen again.
    let is_paid =
        |left: &SubmissionRecord| grade.as_ref().is_some_and(|grade| !grade.automatic && grade.attempt == left.attempt);
    if let Some(left) = before.submission.as_ref().filter(|left| !is_paid(left)) {
        let left = SubmissionRecord { late_days: 0, ..left.clone() };
        tx.put(tables::Submissions, place(left.attempt), &left);
    }
    let Some(mut counted) = after.submission.clone() else { return Ok(()) };
    counted.late_days = lateness::days_spent(&*tx.store, assignment, user_id, &counted)?;
    tx.put(tables::Submissions, place(counted.attempt), &counted);
    gradebook_cells::change(tx, assignment, user_id, |cell| cell.take_counted(&counted))?;
    let is_graded = grade.is_some_and(|grade| grade.attempt == counted.attempt);
    checks::outcome::tell_again(tx, assignment, user_id, counted.attempt)?;
    counts::set_needs_grading(tx, assignment, user_id, !is_graded)
}

/// The attempt whose score a quiz keeps counts.
pub(crate) fn keep(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &str, attempt: u32) -> StoreResult<()> {
    let attempts = submission::used(&*tx.store, &assignment.assignment_id, user_id)?;
    let record = (attempt != attempts).then_some(CountedRecord { attempt, kept: true, ..CountedRecord::default() });
    settle(tx, assignment, user_id, record).map(drop)
}
