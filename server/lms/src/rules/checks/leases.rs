//! Leases: a runner has a check for a limited time.

use lectern_proto::internal::v1::{
    CheckLeaseRecord, CheckRecord, CheckRunnerRecord, CheckTryRecord, RunnerPauseRecord, RunnerProcessRecord,
    ScheduleRecord, ScheduledLeaseEnd, schedule_record::What,
};
use lectern_proto::v1::CheckState;

use crate::access::context::Tx;
use crate::records::checks::check;
use crate::records::dates;
use crate::rules::checks::{outcome, place};
use crate::rules::schedule;
use crate::store::keys::{NO_ID, key1};
use crate::store::{Order, StoreExt, StoreResult, tables};

/// The longest time of one run, in seconds.
pub(crate) const MAX_WALL_SECONDS: u32 = 600;
/// Added for downloads and the report.
const MARGIN_SECONDS: u32 = 120;
/// Runners that may fail at a check.
const TRIES: usize = 3;
/// A process that has not asked for work for this long is gone.
pub(crate) const GONE_MS: i64 = 5 * 60 * 1000;
/// After this long, others get what it was checking.
pub(crate) const LOST_MS: i64 = 2 * 60 * 1000;
/// Processes of one account that are remembered.
const PROCESSES: usize = 100;
/// Accounts of runners that are looked at.
const RUNNERS: usize = 1_000;

/// Returns how long a runner has a check, in milliseconds. The limits of a checker are for each program that a run has, so
/// only the longest run of all says when one has ended.
fn length_ms() -> i64 {
    i64::from(MAX_WALL_SECONDS + MARGIN_SECONDS) * 1000
}

/// Notes that a process asks for work. Returns the account as it is now.
pub(crate) fn note_process(
    tx: &mut Tx<'_, '_>,
    process: &str,
    pause: Option<RunnerPauseRecord>,
) -> StoreResult<CheckRunnerRecord> {
    let (key, now_ms) = (key1(tx.actor.user_id()), tx.now_ms());
    let mut runner = tx.store.record(tables::CheckRunners, &key)?.unwrap_or_default();
    runner.processes.retain(|it| it.process != process && it.seen_at_ms + GONE_MS > now_ms);
    if runner.processes.len() >= PROCESSES {
        runner.processes.remove(0);
    }
    runner.processes.push(RunnerProcessRecord { process: process.into(), seen_at_ms: now_ms, pause });
    tx.put(tables::CheckRunners, key, &runner);
    Ok(runner)
}

/// Forgets processes of the actor's account that have ended. Each of their checks has lost a try.
pub(crate) fn forget_processes(tx: &mut Tx<'_, '_>, ended: &[String]) -> StoreResult<()> {
    if ended.is_empty() {
        return Ok(());
    }
    let (user_id, mut check_ids) = (tx.actor.user_id().to_owned(), Vec::new());
    change_runner(tx, &user_id, |runner| {
        runner.processes.retain(|it| !ended.contains(&it.process));
        check_ids.clone_from(&runner.check_ids);
    })?;
    let is_lost = |check: &CheckRecord| check.lease.as_ref().is_some_and(|lease| ended.contains(&lease.process));
    for check_id in check_ids {
        if let Some(check) = check(&*tx.store, &check_id)?.filter(is_lost) {
            fail(tx, &check, "")?;
        }
    }
    Ok(())
}

/// Gives a check to a process of the actor's account.
pub(crate) fn grant(tx: &mut Tx<'_, '_>, before: &CheckRecord, process: &str) -> StoreResult<CheckLeaseRecord> {
    let lease = CheckLeaseRecord {
        lease_id: tx.ids.next_id(),
        runner_user_id: tx.actor.user_id().into(),
        process: process.into(),
        ends_at_ms: tx.now_ms() + length_ms(),
    };
    let running = CheckRecord { state: CheckState::Running.into(), lease: Some(lease.clone()), ..before.clone() };
    place::put(tx, Some(before), &running);
    place::count(tx, &before.assignment_id, before.attempts, (before.state(), running.state()))?;
    change_runner(tx, &lease.runner_user_id, |runner| runner.check_ids.push(before.check_id.clone()))?;
    change_runner(tx, NO_ID, |all| all.last_course_id.clone_from(&before.course_id))?;
    look_at(tx, &running, &lease, lease.ends_at_ms);
    Ok(lease)
}

/// Has a lease looked at when it ends, or earlier: its process may be gone by then.
fn look_at(tx: &mut Tx<'_, '_>, check: &CheckRecord, lease: &CheckLeaseRecord, end_ms: i64) {
    let at_ms = end_ms.min(tx.now_ms() + LOST_MS) + 1;
    let end = ScheduledLeaseEnd { check_id: check.check_id.clone(), lease_id: lease.lease_id.clone() };
    let id = [b"lease ", lease.lease_id.as_bytes()].concat();
    schedule::at(tx, at_ms, &id, ScheduleRecord { what: Some(What::LeaseEnd(end)) });
}

/// Returns whether the process that has a lease has asked for work lately.
fn is_there(tx: &Tx<'_, '_>, lease: &CheckLeaseRecord) -> StoreResult<bool> {
    let runner = tx.store.record(tables::CheckRunners, &key1(&lease.runner_user_id))?.unwrap_or_default();
    let seen = runner.processes.iter().find(|it| it.process == lease.process);
    let lost_ms = seen.map_or(0, |it| it.seen_at_ms) + LOST_MS;
    Ok(dates::after_outages(&*tx.store, lost_ms)? > tx.now_ms())
}

/// Ends a lease whose time has passed, or whose process is gone. An outage gives it more: nobody could report.
pub(crate) fn end(tx: &mut Tx<'_, '_>, entry: &ScheduledLeaseEnd) -> StoreResult<()> {
    let Some(check) = check(&*tx.store, &entry.check_id)? else { return Ok(()) };
    let Some(lease) = check.lease.clone().filter(|lease| lease.lease_id == entry.lease_id) else { return Ok(()) };
    let end_ms = dates::after_outages(&*tx.store, lease.ends_at_ms)?;
    if end_ms >= tx.now_ms() && is_there(tx, &lease)? {
        look_at(tx, &check, &lease, end_ms);
        return Ok(());
    }
    fail(tx, &check, "")
}

/// A runner did not finish: another one tries, and after three of them the check has failed.
pub(crate) fn fail(tx: &mut Tx<'_, '_>, before: &CheckRecord, reason: &str) -> StoreResult<()> {
    let mut check = before.clone();
    let process = before.lease.as_ref().map(|lease| lease.process.clone()).unwrap_or_default();
    check.tries.push(CheckTryRecord { process, reason: reason.into() });
    if check.tries.len() >= TRIES {
        return outcome::end(tx, &check, None);
    }
    free(tx, before)?;
    check.lease = None;
    check.set_state(CheckState::Waiting);
    place::put(tx, Some(before), &check);
    place::count(tx, &check.assignment_id, check.attempts, (before.state(), check.state()))
}

/// Takes a check from the runner that has it.
pub(crate) fn free(tx: &mut Tx<'_, '_>, check: &CheckRecord) -> StoreResult<()> {
    let Some(lease) = &check.lease else { return Ok(()) };
    change_runner(tx, &lease.runner_user_id, |runner| runner.check_ids.retain(|id| *id != check.check_id))
}

fn change_runner(tx: &mut Tx<'_, '_>, user_id: &str, how: impl FnOnce(&mut CheckRunnerRecord)) -> StoreResult<()> {
    let mut runner = tx.store.record(tables::CheckRunners, &key1(user_id))?.unwrap_or_default();
    how(&mut runner);
    tx.put(tables::CheckRunners, key1(user_id), &runner);
    Ok(())
}

/// Time runs from another moment on: leases last no longer than new ones, and processes are seen now.
pub(crate) fn follow_time(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let most_ms = tx.now_ms() + length_ms();
    let runners = tx.store.records(tables::CheckRunners, &[], None, Order::Ascending, RUNNERS)?;
    for (key, mut runner) in runners {
        for check_id in &runner.check_ids {
            let Some(before) = check(&*tx.store, check_id)? else { continue };
            let Some(mut lease) = before.lease.clone().filter(|lease| lease.ends_at_ms > most_ms) else { continue };
            lease.ends_at_ms = most_ms;
            let check = CheckRecord { lease: Some(lease.clone()), ..before };
            tx.put(tables::Checks, key1(check_id), &check);
            look_at(tx, &check, &lease, most_ms);
        }
        for process in &mut runner.processes {
            process.seen_at_ms = process.seen_at_ms.min(tx.now_ms());
        }
        tx.put(tables::CheckRunners, key, &runner);
    }
    Ok(())
}
