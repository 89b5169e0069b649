//! The walks that apply and undo a rerun. They switch each attempt between its former check and that of the rerun.

use lectern_proto::internal::v1::{
    AssignmentRecord, AttemptRerunRecord, CheckRecord, CheckWalk, CheckedAttemptRecord, CourseRecord,
    ScheduledCheckWalk,
};
use lectern_proto::v1::{CheckState, EventKind};

use crate::access::prelude::*;
use crate::records::checks::check;
use crate::rules::checks::{rerun_grades, storage};
use crate::store::tables::Key;

/// An attempt's state once the rerun is applied or undone.
struct Switch {
    /// The check that the attempt then shows.
    check_id: String,
    rerun: AttemptRerunRecord,
}

/// Switches one attempt to its other check, and updates the student's grade.
pub(crate) fn visit(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    job: &ScheduledCheckWalk,
    user_id: &UserId,
    attempt: u32,
    before: &CheckedAttemptRecord,
) -> Result<()> {
    let Some(Switch { check_id, mut rerun }) = switch_for(&*tx.store, job, before)? else { return Ok(()) };
    let saved_grade = rerun.saved_grade.take();
    update_counts(tx, assignment.id(), &before.check_id, &check_id)?;

    let key = (assignment.id(), user_id, attempt);
    let mut row = CheckedAttemptRecord { check_id, rerun: Some(rerun.clone()), ..before.clone() };
    tx.put(tables::CheckedAttempts, key, &row);
    tx.event(EventKind::Submission, course.id(), &assignment.assignment_id, Audience::UserAndStaff(user_id.into()));

    // Grade once, after the student's last attempt. A mix of old and new results has no meaning.
    if switches_later_attempt(&*tx.store, job, key)? {
        return Ok(());
    }

    if job.walk() == CheckWalk::Undo {
        return rerun_grades::undo(tx, course, assignment, user_id, saved_grade);
    }
    if let Some(replaced) = rerun_grades::apply(tx, course, assignment, user_id)? {
        row.rerun = Some(AttemptRerunRecord { saved_grade: Some(replaced), ..rerun });
        tx.put(tables::CheckedAttempts, key, &row);
    }
    Ok(())
}

/// Returns what the walk does to an attempt, or `None` if the attempt keeps its check.
fn switch_for(store: &dyn Store, job: &ScheduledCheckWalk, row: &CheckedAttemptRecord) -> StoreResult<Option<Switch>> {
    let Some(mut rerun) = row.rerun.clone() else { return Ok(None) };
    if rerun.rerun_id != job.rerun_id {
        return Ok(None);
    }

    match job.walk() {
        CheckWalk::Apply if !rerun.applied => {
            let Some(new) = check(store, &rerun.check_id)? else { return Ok(None) };
            if new.state() != CheckState::Checked {
                return Ok(None);
            }

            rerun.applied = true;
            rerun.former_check_id.clone_from(&row.check_id);
            Ok(Some(Switch { check_id: new.check_id, rerun }))
        }
        CheckWalk::Undo if rerun.applied => {
            rerun.applied = false;
            Ok(Some(Switch { check_id: rerun.former_check_id.clone(), rerun }))
        }
        _ => Ok(None),
    }
}

/// Returns true if the walk will also switch one of the student's attempts after the one with this key.
fn switches_later_attempt(
    store: &dyn Store,
    job: &ScheduledCheckWalk,
    key: Key<'_, tables::CheckedAttempts>,
) -> StoreResult<bool> {
    let (assignment_id, user_id, _) = key;
    let prefix = (assignment_id, user_id);
    let after = tables::CheckedAttempts.key(key);
    let rows =
        store.records(tables::CheckedAttempts, prefix, Some(&after), Order::Ascending, limits::ATTEMPTS_SCANNED)?;

    for (_, later) in rows {
        if switch_for(store, job, &later)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Updates the counts when an attempt switches from check `from` to check `to`. An empty id means no check.
pub(crate) fn update_counts(
    tx: &mut Tx<'_, '_>,
    assignment_id: &AssignmentId,
    from: &str,
    to: &str,
) -> StoreResult<()> {
    let old_state = change_attempts(tx, from, |attempts| attempts.saturating_sub(1))?;
    let new_state = change_attempts(tx, to, |attempts| attempts + 1)?;
    storage::update_counts(tx, assignment_id, 1, (old_state, new_state))
}

/// Updates the number of attempts that display this check's result. Returns the check's state.
fn change_attempts(tx: &mut Tx<'_, '_>, check_id: &str, update: impl FnOnce(u32) -> u32) -> StoreResult<CheckState> {
    let Some(before) = check(&*tx.store, check_id)? else { return Ok(CheckState::Unspecified) };
    storage::put(tx, Some(&before), &CheckRecord { attempts: update(before.attempts), ..before.clone() });
    Ok(before.state())
}
