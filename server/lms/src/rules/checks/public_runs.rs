//! The life cycle of a public run, in which a student runs the public tests on files without submitting them.
//!
//! ```text
//! uploading ──► waiting ──► running ──► checked or failed ──► deleted
//!                  ▲           │
//!                  └── once ───┘
//! ```
//!
//! To a runner, a public run looks just like the check of a submission, and is leased in the same way. Every state has
//! a time limit, so a run is deleted even if the student and the runner both vanish. The student's row in `RunQuotas`
//! holds the id of their latest run, and is kept after that run is deleted.
//!
//! A run that a ticket of the help queue shares keeps its files, and lives for as long as the ticket can be restored.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{CheckLeaseRecord, PublicRunRecord, UploadRecord};
use lectern_proto::v1::{CheckLease, CheckReport, CheckState};

use crate::access::prelude::*;
use crate::records::checks::public_run::{self, QUOTA_WINDOW_MS};
use crate::records::help_queue::{self as tickets, UNDO_MS};
use crate::rules::checks::leases;
use crate::rules::{help_queue, schedule, stored_files};
use crate::store::keys::Parts as _;

/// How long a public run may stay in the uploading or waiting state, and how long its result is kept.
const STATE_TIMEOUT_MS: i64 = 10 * 60 * 1000;
/// How often an unfinished run is tested for a timeout or a dead runner.
const WATCH_INTERVAL_MS: i64 = 30_000;
/// How many times a public run is handed to a runner before it is marked as failed.
const MAX_TRIES: u32 = 2;

/// Stores a new public run and counts it towards the student's daily quota. Deletes their previous run for the same
/// assignment.
pub(crate) fn begin(tx: &mut Tx<'_, '_>, run: &PublicRunRecord) -> StoreResult<()> {
    let key = public_run::quota_key(run);
    let mut quota = public_run::quota(&*tx.store, key, tx.now_ms())?;
    delete(tx, &quota.run_id)?;
    quota.begun_at_ms.push(run.begun_at_ms);
    quota.run_id.clone_from(&run.run_id);
    tx.put(tables::RunQuotas, key, &quota);
    tx.put(tables::PublicRuns, &run.run_id, run);
    let id = ("quota ", &*run.run_id).encode();
    schedule::at(tx, run.begun_at_ms + QUOTA_WINDOW_MS, &id, What::RunQuotaKey(tables::RunQuotas.key(key)));
    schedule_watch(tx, &run.run_id, run.begun_at_ms + WATCH_INTERVAL_MS);
    Ok(())
}

/// Moves a public run to another state. Also updates the queue of waiting runs, and the runner's list of leased runs.
pub(crate) fn set_state(tx: &mut Tx<'_, '_>, mut run: PublicRunRecord, state: CheckState) -> StoreResult<()> {
    leave_state(tx, &run)?;
    run.set_state(state);
    run.since_ms = tx.now_ms();
    match (state, &run.lease) {
        (CheckState::Waiting, _) => tx.put_raw(tables::PublicRunQueue, public_run::queue_key(&run), Vec::new()),
        (CheckState::Running, Some(lease)) => {
            leases::change_runner(tx, lease.runner_user_id(), |runner| runner.run_ids.push(run.run_id.clone()))?;
        }
        _ if is_shared(&run) => {}
        _ => delete_files(tx, &mut run)?,
    }
    tx.put(tables::PublicRuns, &run.run_id, &run);
    if is_shared(&run) && matches!(state, CheckState::Checked | CheckState::Failed) {
        help_queue::note_result(tx, run.course_id(), run.ticket)?;
    }
    Ok(())
}

fn is_shared(run: &PublicRunRecord) -> bool {
    run.ticket != 0
}

fn leave_state(tx: &mut Tx<'_, '_>, run: &PublicRunRecord) -> StoreResult<()> {
    match (run.state(), &run.lease) {
        (CheckState::Waiting, _) => tx.delete(tables::PublicRunQueue, public_run::queue_key(run)),
        (CheckState::Running, Some(lease)) => {
            leases::change_runner(tx, lease.runner_user_id(), |runner| runner.run_ids.retain(|id| *id != run.run_id))?;
        }
        _ => {}
    }
    Ok(())
}

fn delete_files(tx: &mut Tx<'_, '_>, run: &mut PublicRunRecord) -> StoreResult<()> {
    for file_id in std::mem::take(&mut run.file_ids) {
        stored_files::delete_file(tx, &file_id)?;
    }
    Ok(())
}

/// Leases a waiting public run to a process of the calling runner. If the public tests are no longer available, marks
/// the run as failed and returns `None`.
pub(crate) fn grant(tx: &mut Tx<'_, '_>, mut run: PublicRunRecord, process: &str) -> StoreResult<Option<CheckLease>> {
    let mut lease = CheckLease { check_id: run.run_id.clone(), ..CheckLease::default() };
    public_run::fill_lease(&*tx.store, &run, &mut lease)?;
    if lease.checker.is_none() {
        abandon(tx, run)?;
        return Ok(None);
    }
    (lease.lease, lease.ends_at_ms) = (tx.ids.next_id(), tx.now_ms() + leases::lease_duration_ms());
    lease.wants_traces = true;
    run.tries += 1;
    run.lease = Some(CheckLeaseRecord {
        lease_id: lease.lease.clone(),
        runner_user_id: tx.actor.user_id().into(),
        process: process.into(),
        ends_at_ms: lease.ends_at_ms,
    });
    set_state(tx, run, CheckState::Running)?;
    Ok(Some(lease))
}

/// Ends a runner's lease on a public run. Without a `report`, the run is retried, or fails after `MAX_TRIES` tries.
/// `failure` is the runner's error message, and is empty if the runner stopped responding.
pub(crate) fn end_lease(
    tx: &mut Tx<'_, '_>,
    run: PublicRunRecord,
    report: Option<&CheckReport>,
    failure: &str,
) -> StoreResult<()> {
    match report {
        Some(report) => set_state(tx, PublicRunRecord { report: Some(report.clone()), ..run }, CheckState::Checked),
        None if run.tries < MAX_TRIES => set_state(tx, run, CheckState::Waiting),
        None if failure.is_empty() => abandon(tx, run),
        // The student's code may have caused this failure, so the run still counts towards the quota.
        None => set_state(tx, PublicRunRecord { failure: failure.into(), ..run }, CheckState::Failed),
    }
}

/// Lets a run wait again, without counting the try of a faulty runner.
pub(crate) fn give_back(tx: &mut Tx<'_, '_>, run: PublicRunRecord) -> StoreResult<()> {
    set_state(tx, PublicRunRecord { tries: run.tries.saturating_sub(1), ..run }, CheckState::Waiting)
}

/// Ends a run whose results can't be read, without another try. After its first line, `failure` may quote hidden tests.
pub(crate) fn end_unreadable(tx: &mut Tx<'_, '_>, run: PublicRunRecord, failure: &str) -> StoreResult<()> {
    let failure = failure.lines().next().unwrap_or_default().into();
    set_state(tx, PublicRunRecord { failure, ..run }, CheckState::Failed)
}

/// Marks a run as failed because no runner finished it. The run no longer counts towards the quota.
fn abandon(tx: &mut Tx<'_, '_>, run: PublicRunRecord) -> StoreResult<()> {
    let key = public_run::quota_key(&run);
    if let Some(mut quota) = tx.store.get(tables::RunQuotas, key)? {
        quota.begun_at_ms.pop_if(|at_ms| *at_ms == run.begun_at_ms);
        tx.put(tables::RunQuotas, key, &quota);
    }
    set_state(tx, run, CheckState::Failed)
}

/// Deletes a run with its files and its result, unless a ticket shares it. A runner's later report is ignored.
pub(crate) fn delete(tx: &mut Tx<'_, '_>, run_id: &str) -> StoreResult<()> {
    if public_run::find(&*tx.store, run_id)?.as_ref().is_some_and(is_shared) {
        return Ok(());
    }
    delete_shared(tx, run_id)
}

/// Deletes a run even if a ticket shares it.
pub(crate) fn delete_shared(tx: &mut Tx<'_, '_>, run_id: &str) -> StoreResult<()> {
    let Some(mut run) = public_run::find(&*tx.store, run_id)? else { return Ok(()) };
    leave_state(tx, &run)?;
    delete_files(tx, &mut run)?;
    if let Some(upload) = tx.store.get(tables::Uploads, run_id)? {
        schedule::at(tx, schedule::LOW_PRIORITY, run_id.as_bytes(), What::UploadId(run_id.into()));
        tx.put(tables::Uploads, run_id, &UploadRecord { expires_at_ms: 0, ..upload });
    }
    tx.delete(tables::PublicRuns, run_id);
    Ok(())
}

fn schedule_watch(tx: &mut Tx<'_, '_>, run_id: &str, at_ms: i64) {
    schedule::at(tx, at_ms, &("run ", run_id).encode(), What::PublicRunId(run_id.into()));
}

/// A scheduled job that retries, fails or deletes a public run that has been in one state too long or lost its runner.
pub(crate) fn watch(tx: &mut Tx<'_, '_>, run_id: &str) -> StoreResult<()> {
    let Some(run) = public_run::find(&*tx.store, run_id)? else { return Ok(()) };
    let (now_ms, timeout_ms) = (tx.now_ms(), run.since_ms + STATE_TIMEOUT_MS);
    let mut next_ms = now_ms + WATCH_INTERVAL_MS;
    match run.state() {
        CheckState::Running => {
            let lease = run.lease.clone().unwrap_or_default();
            if lease.ends_at_ms < now_ms || !leases::is_holder_alive(tx, &lease)? {
                end_lease(tx, run, None, "")?;
            }
        }
        CheckState::Waiting if timeout_ms <= now_ms => abandon(tx, run)?,
        CheckState::Checked | CheckState::Failed if is_shared(&run) => {
            next_ms = shared_until_ms(tx, &run)?;
            if next_ms <= now_ms {
                return delete_shared(tx, run_id);
            }
        }
        _ if timeout_ms <= now_ms => return delete(tx, run_id),
        CheckState::Checked | CheckState::Failed => next_ms = timeout_ms,
        CheckState::Waiting | CheckState::Unspecified => {}
    }
    schedule_watch(tx, run_id, next_ms);
    Ok(())
}

/// Returns the earliest time at which a shared run's ticket may no longer need it.
fn shared_until_ms(tx: &Tx<'_, '_>, run: &PublicRunRecord) -> StoreResult<i64> {
    let ticket = tickets::find(&*tx.store, run.course_id(), run.ticket)?.filter(|it| it.run_id == run.run_id);
    Ok(ticket.map_or(0, |ticket| tickets::ended_at_ms(&ticket).unwrap_or(tx.now_ms()) + UNDO_MS))
}

/// A scheduled job that deletes a student's `RunQuotas` row once none of their runs count towards the daily quota.
pub(crate) fn expire_quota(tx: &mut Tx<'_, '_>, key: Vec<u8>) -> StoreResult<()> {
    let quota = public_run::quota(&*tx.store, tables::RunQuotas.parts(&key), tx.now_ms())?;
    if quota.begun_at_ms.is_empty() {
        delete(tx, &quota.run_id)?;
        tx.delete_row(tables::RunQuotas, key);
    }
    Ok(())
}
