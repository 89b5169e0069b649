//! Records an explicit choice of which attempt counts, and clears the choice when a new attempt arrives. If there is no
//! such choice, `settle/` selects the attempt.

use lectern_proto::internal::v1::{AssignmentRecord, CountedRecord, SubmissionRecord};
use lectern_proto::v1::{ChosenBy, Counted, CountsBecause};

use crate::access::prelude::*;
use crate::records::attempt_lock;
use crate::records::effective_attempt::{self, EffectiveAttempt};
use crate::rules::settle::Cause;
use crate::rules::{checks, counts, settle};

/// Checks whether the counted attempt has a posted grade that the `new` attempt must not replace. If so, the graded
/// attempt keeps counting and is returned. Otherwise returns `None`.
///
/// The kept attempt is stored as if it had been chosen, so that a better check result doesn't replace it either.
pub(crate) fn hold_new(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    before: &EffectiveAttempt,
    new: &SubmissionRecord,
) -> StoreResult<Option<Counted>> {
    let Some(counted) = &before.submission else { return Ok(None) };

    if new.resubmission.is_some() {
        return Ok(None);
    }

    // This protection never applies to late work that an instructor accepts.
    let actor = tx.actor.user_id();
    let is_by_student = actor == user_id || new.member_user_ids.iter().any(|member| member == actor);
    if !is_by_student || !attempt_lock::holds(&*tx.store, assignment, user_id, counted, new)? {
        return Ok(None);
    }
    if before.counted.because() == CountsBecause::Chosen {
        return Ok(Some(before.counted));
    }

    let attempt = counted.attempt;
    let chosen_at_ms = Some(tx.now_ms());
    let chosen_by = ChosenBy::Posting.into();
    let record = CountedRecord { attempt, chosen_at_ms, chosen_by, kept: false };
    tx.put(tables::Counted, (new.assignment_id(), user_id), &record);
    Ok(Some(Counted { attempt, because: CountsBecause::Chosen.into(), chosen_at_ms, chosen_by, locked: true }))
}

/// Returns when a person chose the attempt, or `None` if nobody did.
pub(crate) fn chosen_at_ms(counted: &Counted) -> Option<i64> {
    if counted.chosen_by() == ChosenBy::Posting {
        return None;
    }
    counted.chosen_at_ms
}

/// Decides whether a new attempt replaces the one that counts, and returns the attempt that counts afterwards.
///
/// Call this before storing the new attempt.
pub(crate) fn decide_for_new_attempt(
    tx: &mut Tx<'_, '_>,
    user_id: &UserId,
    before: &EffectiveAttempt,
    new: &SubmissionRecord,
) -> Counted {
    let key = (new.assignment_id(), user_id);

    if let Some(counted) = &before.submission
        && keeps_counting(counted, chosen_at_ms(&before.counted), new)
    {
        if effective_attempt::is_stored(before) {
            return before.counted;
        }
        // The attempt is no longer the latest, so it now needs a record.
        tx.put(tables::Counted, key, &CountedRecord { attempt: counted.attempt, ..CountedRecord::default() });
        return Counted { because: effective_attempt::default_reason(counted).into(), ..before.counted };
    }

    // Without a record, the latest attempt counts.
    if effective_attempt::is_stored(before) {
        tx.delete(tables::Counted, key);
    }
    Counted { attempt: new.attempt, because: CountsBecause::Latest.into(), ..Counted::default() }
}

/// Returns true if `counted` still counts after `new` has arrived. A person's choice ends only with work that is
/// submitted afterwards, and on time.
fn keeps_counting(counted: &SubmissionRecord, chosen_at_ms: Option<i64>, new: &SubmissionRecord) -> bool {
    match chosen_at_ms {
        Some(chosen_at_ms) => new.late || new.submitted_at_ms < chosen_at_ms,
        None => effective_attempt::rank(counted) > effective_attempt::rank(new),
    }
}

/// Stores a choice and settles the work. Returns the effective attempt before and after the change.
pub(crate) fn choose(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    record: Option<CountedRecord>,
) -> Result<(EffectiveAttempt, EffectiveAttempt)> {
    let key = (assignment.id(), user_id);
    let before = effective_attempt::of(&*tx.store, assignment.id(), user_id)?;

    // If the choice is being cleared, the current attempt keeps counting until `settle` selects another.
    let record = record.unwrap_or(CountedRecord { attempt: before.counted.attempt, ..CountedRecord::default() });
    tx.put(tables::Counted, key, &record);

    if record.attempt != before.counted.attempt {
        let is_graded = tx.store.get(tables::Grades, key)?.is_some_and(|grade| grade.attempt == record.attempt);
        counts::set_needs_grading(tx, assignment, user_id, !is_graded)?;
        checks::outcome::redeliver(tx, assignment, user_id, record.attempt)?;
    }

    settle::work_changed(tx, assignment, user_id, Cause::Attempt)?;
    let after = effective_attempt::of(&*tx.store, assignment.id(), user_id)?;
    Ok((before, after))
}
