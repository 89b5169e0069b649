//! Leases, which assign a check to a runner for a limited time.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{
    CheckLeaseRecord, CheckRecord, CheckRunnerRecord, CheckTryRecord, RunnerPauseRecord, RunnerProcessRecord,
    ScheduledLeaseEnd,
};
use lectern_proto::v1::CheckState;

use crate::access::prelude::*;
use crate::records::checks::check;
use crate::records::dates;
use crate::rules::checks::{outcome, storage};
use crate::rules::schedule;

/// The maximum duration of a check, in seconds.
pub(crate) const MAX_CHECK_SECONDS: u32 = 2_400;
/// The maximum duration of a public run, in seconds.
const MAX_WALL_SECONDS: u32 = 600;
/// Extra lease time for downloading the files and sending the report.
const MARGIN_SECONDS: u32 = 120;
/// The number of failed tries after which a check is marked as failed.
const MAX_TRIES: usize = 3;
/// A runner process is considered gone if it hasn't asked for work for this long.
pub(crate) const PROCESS_TIMEOUT_MS: i64 = 5 * 60 * 1000;
/// If a runner process hasn't asked for work for this long, its checks are given to other runners.
pub(crate) const REASSIGN_AFTER_MS: i64 = 2 * 60 * 1000;
/// The maximum number of processes tracked per runner account.
const MAX_PROCESSES: usize = 100;
/// The maximum number of runner accounts updated after a time correction.
const MAX_RUNNERS: usize = 1_000;

/// Returns the duration of a public run's lease, in milliseconds.
///
/// A checker's own limits apply to each program in a run separately, so they don't bound the whole run. The lease is
/// therefore based on the maximum time that any run is allowed to take.
pub(super) fn lease_duration_ms() -> i64 {
    i64::from(MAX_WALL_SECONDS + MARGIN_SECONDS) * 1000
}

/// Returns the end of a check's lease that is granted now.
fn check_lease_end_ms(tx: &Tx<'_, '_>) -> i64 {
    tx.now_ms() + i64::from(MAX_CHECK_SECONDS + MARGIN_SECONDS) * 1000
}

/// Records that a runner process has asked for work. Returns the updated record of the runner's account.
pub(crate) fn record_poll(
    tx: &mut Tx<'_, '_>,
    process: &str,
    pause: Option<RunnerPauseRecord>,
) -> StoreResult<CheckRunnerRecord> {
    let (runner_id, now_ms) = (tx.actor.user_id().to_owned(), tx.now_ms());
    let mut runner = tx.store.get(tables::CheckRunners, &runner_id)?.unwrap_or_default();
    runner.processes.retain(|it| it.process != process && it.seen_at_ms + PROCESS_TIMEOUT_MS > now_ms);
    if runner.processes.len() >= MAX_PROCESSES {
        runner.processes.remove(0);
    }
    runner.processes.push(RunnerProcessRecord { process: process.into(), seen_at_ms: now_ms, pause });
    tx.put(tables::CheckRunners, &runner_id, &runner);
    Ok(runner)
}

/// Removes the actor's runner processes that have exited. Records a failed try for each check that they were running.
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
            fail(tx, &check, CheckTryRecord::default())?;
        }
    }
    Ok(())
}

/// Leases a check to one of the actor's runner processes.
pub(crate) fn grant(tx: &mut Tx<'_, '_>, before: &CheckRecord, process: &str) -> StoreResult<CheckLeaseRecord> {
    let lease = CheckLeaseRecord {
        lease_id: tx.ids.next_id(),
        runner_user_id: tx.actor.user_id().into(),
        process: process.into(),
        ends_at_ms: check_lease_end_ms(tx),
    };
    let running = CheckRecord { state: CheckState::Running.into(), lease: Some(lease.clone()), ..before.clone() };
    storage::put(tx, Some(before), &running);
    storage::update_counts(tx, before.assignment_id(), before.attempts, (before.state(), running.state()))?;
    change_runner(tx, lease.runner_user_id(), |runner| runner.check_ids.push(before.check_id.clone()))?;
    change_runner(tx, UserId::NONE, |all| all.last_course_id.clone_from(&before.course_id))?;
    schedule_expiry(tx, &running, &lease, lease.ends_at_ms);
    Ok(lease)
}

/// Schedules a job that tests whether the lease has expired. The job runs at `end_ms` or after `REASSIGN_AFTER_MS`,
/// whichever is earlier. The early test is needed because the runner process may die before the lease ends.
fn schedule_expiry(tx: &mut Tx<'_, '_>, check: &CheckRecord, lease: &CheckLeaseRecord, end_ms: i64) {
    let at_ms = end_ms.min(tx.now_ms() + REASSIGN_AFTER_MS) + 1;
    let end = ScheduledLeaseEnd { check_id: check.check_id.clone(), lease_id: lease.lease_id.clone() };
    let id = [b"lease ", lease.lease_id.as_bytes()].concat();
    schedule::at(tx, at_ms, &id, What::LeaseEnd(end));
}

/// Returns true if the process that holds the lease has asked for work recently.
pub(super) fn is_holder_alive(tx: &Tx<'_, '_>, lease: &CheckLeaseRecord) -> StoreResult<bool> {
    Ok(holder_lost_at_ms(tx, lease)? > tx.now_ms())
}

/// Returns when the process that holds the lease counts as gone, unless it asks for work again.
fn holder_lost_at_ms(tx: &Tx<'_, '_>, lease: &CheckLeaseRecord) -> StoreResult<i64> {
    let runner = tx.store.get(tables::CheckRunners, lease.runner_user_id())?.unwrap_or_default();
    let seen = runner.processes.iter().find(|it| it.process == lease.process);
    let lost_ms = seen.map_or(0, |it| it.seen_at_ms) + REASSIGN_AFTER_MS;
    dates::after_outages(&*tx.store, lost_ms)
}

/// Runs the scheduled job for a lease. The job ends the lease if the lease has expired or its runner process is gone.
/// Otherwise the job reschedules itself.
///
/// An outage extends the lease, because runners can't report during an outage.
pub(crate) fn expire_if_due(tx: &mut Tx<'_, '_>, entry: &ScheduledLeaseEnd) -> StoreResult<()> {
    let Some(check) = check(&*tx.store, &entry.check_id)? else { return Ok(()) };
    let Some(lease) = check.lease.clone().filter(|lease| lease.lease_id == entry.lease_id) else { return Ok(()) };
    let end_ms = dates::after_outages(&*tx.store, lease.ends_at_ms)?;
    if end_ms >= tx.now_ms() && is_holder_alive(tx, &lease)? {
        let next_ms = end_ms.min(holder_lost_at_ms(tx, &lease)?);
        schedule_expiry(tx, &check, &lease, next_ms);
        return Ok(());
    }
    fail(tx, &check, CheckTryRecord::default())
}

/// Records a failed try and requeues the check for another runner. After `MAX_TRIES` tries, marks the check as failed.
/// Work with compiler errors or unreadable results fails at once, because another try would end the same way.
pub(crate) fn fail(tx: &mut Tx<'_, '_>, before: &CheckRecord, failed: CheckTryRecord) -> StoreResult<()> {
    let mut check = before.clone();
    let process = before.lease.as_ref().map_or_default(|lease| lease.process.clone());
    let is_final = failed.unreadable || !failed.compiler_errors.is_empty();
    check.tries.push(CheckTryRecord { process, ..failed });
    if check.tries.len() >= MAX_TRIES || is_final {
        return outcome::finish(tx, &check, None);
    }
    requeue(tx, before, check)
}

/// Ends the lease of `before`, and stores `check` as waiting for a runner.
pub(crate) fn requeue(tx: &mut Tx<'_, '_>, before: &CheckRecord, mut check: CheckRecord) -> StoreResult<()> {
    release(tx, before)?;
    check.lease = None;
    check.set_state(CheckState::Waiting);
    storage::put(tx, Some(before), &check);
    storage::update_counts(tx, check.assignment_id(), check.attempts, (before.state(), check.state()))
}

/// Removes a check from its runner's list of leased checks.
pub(crate) fn release(tx: &mut Tx<'_, '_>, check: &CheckRecord) -> StoreResult<()> {
    let Some(lease) = &check.lease else { return Ok(()) };
    change_runner(tx, lease.runner_user_id(), |runner| runner.check_ids.retain(|id| *id != check.check_id))
}

pub(super) fn change_runner(
    tx: &mut Tx<'_, '_>,
    user_id: &UserId,
    update: impl FnOnce(&mut CheckRunnerRecord),
) -> StoreResult<()> {
    let mut runner = tx.store.get(tables::CheckRunners, user_id)?.unwrap_or_default();
    update(&mut runner);
    tx.put(tables::CheckRunners, user_id, &runner);
    Ok(())
}

/// Adjusts leases after cluster time was corrected. Shortens any lease that would outlast a lease granted now. If a
/// runner's last-seen time is in the future, resets that time to now.
pub(crate) fn adjust_to_corrected_time(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let max_end_ms = check_lease_end_ms(tx);
    let runners = tx.store.records(tables::CheckRunners, (), None, Order::Ascending, MAX_RUNNERS)?;
    for (key, mut runner) in runners {
        for check_id in &runner.check_ids {
            let Some(before) = check(&*tx.store, check_id)? else { continue };
            let Some(mut lease) = before.lease.clone().filter(|lease| lease.ends_at_ms > max_end_ms) else { continue };
            lease.ends_at_ms = max_end_ms;
            let check = CheckRecord { lease: Some(lease.clone()), ..before };
            tx.put(tables::Checks, check_id, &check);
            schedule_expiry(tx, &check, &lease, max_end_ms);
        }
        for process in &mut runner.processes {
            process.seen_at_ms = process.seen_at_ms.min(tx.now_ms());
        }
        tx.put(tables::CheckRunners, tables::CheckRunners.parts(&key), &runner);
    }
    Ok(())
}
