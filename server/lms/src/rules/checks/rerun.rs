//! Starts a rerun, and tallies its results as they arrive. They are stored apart from the results that students see.
//!
//! An instructor applies a manual rerun as a whole. An automatic one follows a change of the tests, and gives each student
//! their new results at once, unless their score would fall.

use std::cmp::Ordering;

use lectern_proto::internal::v1::{
    AssignmentRecord, CheckRecord, CheckWalk, CheckedAttemptRecord, CourseRecord, RerunRecord, ScheduledCheckWalk,
};
use lectern_proto::v1::{CheckState, EventKind};

use crate::access::prelude::*;
use crate::records::checks::{check, checker, has_ended, of_attempt, parse_attempt_key, pending, total};
use crate::records::{effective_attempt, grade};
use crate::rules::checks::walk::switch_results;
use crate::rules::checks::{storage, walk};
use crate::rules::preview;

/// What has started a rerun.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Manual,
    Automatic,
}

/// Starts a rerun with the newest version, in place of any earlier one.
pub(crate) fn start(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, kind: Kind) -> Result<()> {
    let rerun_id = tx.ids.next_id();
    let rerun = RerunRecord {
        rerun_id: rerun_id.clone(),
        started_at_ms: tx.now_ms(),
        started_by_user_id: tx.actor.user_id().into(),
        busy: true,
        is_automatic: kind == Kind::Automatic,
        ..RerunRecord::default()
    };
    storage::change_checker(tx, assignment.id(), |checker| {
        checker.rerun = Some(RerunRecord { version: checker.version, ..rerun });
    })?;
    walk::begin(tx, assignment, CheckWalk::Rerun, &rerun_id)
}

/// Applies or holds a student's results of an automatic rerun. Call it once for each result that was counted.
pub(crate) fn follow_student(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<()> {
    let record = checker::of(&*tx.store, assignment)?.unwrap_or_default();
    let Some(rerun) = pending::automatic_rerun(&record) else { return Ok(()) };

    let prefix = (assignment.id(), user_id);
    let mut rows =
        tx.store.records(tables::CheckedAttempts, prefix, None, Order::Descending, limits::ATTEMPTS_SCANNED)?;
    rows.retain(|(_, row)| row.rerun.as_ref().is_some_and(|it| it.rerun_id == rerun.rerun_id));
    if rows.is_empty() || rows.iter().flat_map(|(_, row)| &row.rerun).any(|it| !it.counted) {
        return Ok(());
    }

    let job = ScheduledCheckWalk {
        walk: CheckWalk::Apply.into(),
        rerun_id: rerun.rerun_id.clone(),
        ..ScheduledCheckWalk::default()
    };
    let apply = |tx: &mut Tx<'_, '_>| {
        for (key, row) in rows.iter().rev() {
            switch_results::visit(tx, course, assignment, &job, user_id, parse_attempt_key(key).1, row)?;
        }
        score(&*tx.store, assignment, user_id)
    };

    // The result alone doesn't tell, because of criteria, late penalties and the attempt that counts.
    let falls = has_lower_result(&*tx.store, assignment, user_id)?
        || preview::run(&tx.view(), apply)? < score(&*tx.store, assignment, user_id)?;
    if !falls {
        apply(tx)?;
    }

    storage::change_checker(tx, assignment.id(), |checker| {
        if let Some(rerun) = &mut checker.rerun {
            rerun.held += u32::from(falls);
            end_if_settled(rerun);
        }
    })?;
    tx.event(EventKind::Assignment, course.id(), &assignment.assignment_id, Audience::Staff);
    Ok(())
}

/// Marks an automatic rerun as applied if it has all results, and none waits for consent.
pub(super) fn end_if_settled(rerun: &mut RerunRecord) {
    rerun.applied |= rerun.is_automatic && !rerun.busy && rerun.done >= rerun.total && rerun.held == 0;
}

fn score(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<Option<i64>> {
    Ok(grade::grade(store, assignment.id(), user_id)?.as_ref().map(grade::score))
}

/// Returns true if the attempt that counts has a result, and the rerun gives it a lower one or none.
fn has_lower_result(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<bool> {
    let counted = effective_attempt::attempt(store, assignment.id(), user_id)?;
    let row = of_attempt(store, assignment.id(), user_id, counted)?.unwrap_or_default();
    let new = check(store, &row.rerun.unwrap_or_default().check_id)?;
    let Some((old, new)) = check(store, &row.check_id)?.zip(new) else { return Ok(false) };

    let is_scored = old.state() == CheckState::Checked && !old.lacks_total;
    Ok(is_scored && (new.state() == CheckState::Failed || compare(&new, Some(&old)) == Ordering::Less))
}

/// Adds an attempt's rerun outcome to the rerun's totals. Returns false if the check is unfinished or was already
/// counted.
pub(crate) fn count(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    row: &mut CheckedAttemptRecord,
) -> StoreResult<bool> {
    let Some(attempt_rerun) = row.rerun.as_mut().filter(|it| !it.counted) else { return Ok(false) };
    let Some(new) = check(&*tx.store, &attempt_rerun.check_id)?.filter(has_ended) else { return Ok(false) };
    let old = check(&*tx.store, &row.check_id)?.filter(|old| old.state() == CheckState::Checked);
    attempt_rerun.counted = true;

    let now_ms = tx.now_ms();
    let mut is_counted = false;
    storage::change_checker(tx, assignment_id, |checker| {
        let Some(rerun) = &mut checker.rerun else { return };
        // The outcome may arrive after a newer rerun has started.
        if rerun.rerun_id != attempt_rerun.rerun_id {
            return;
        }

        is_counted = true;
        rerun.done += 1;
        rerun.counted_at_ms = now_ms;
        if new.state() == CheckState::Failed {
            rerun.failed += 1;
            return;
        }
        match compare(&new, old.as_ref()) {
            Ordering::Greater => rerun.up += 1,
            Ordering::Less => rerun.down += 1,
            Ordering::Equal => rerun.same += 1,
        }
    })?;
    Ok(is_counted)
}

/// Compares two results by the fraction of possible points scored. A missing result counts as zero.
fn compare(new: &CheckRecord, old: Option<&CheckRecord>) -> Ordering {
    let Some(old) = old else { return new.score.cmp(&0) };

    // Cross-multiply, because dividing would round.
    let new_scaled = i128::from(new.score) * i128::from(total::of_check(old).max(1));
    let old_scaled = i128::from(old.score) * i128::from(total::of_check(new).max(1));
    new_scaled.cmp(&old_scaled)
}
