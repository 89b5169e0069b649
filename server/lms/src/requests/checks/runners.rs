//! Requests from runners: leasing checks and reporting their results.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{
    CheckRecord, CheckTryRecord, FileRecord, FileUse, RunnerPauseRecord, RunnerProcessRecord,
};
use lectern_proto::v1::{self, CheckLease};

use crate::access::actor::Actor;
use crate::access::prelude::*;
use crate::records::checks::queue::{self, Next};
use crate::records::checks::{check, checker, work};
use crate::records::{file, git_history};
use crate::requests::checks::{public_runs, report};
use crate::rules::checks::public_runs::grant as grant_run;
use crate::rules::checks::{leases, outcome, storage, trials};
use crate::store::paging::PAGE_BYTES;

const MAX_LEASES_PER_REQUEST: usize = 16;
/// The maximum number of leases that one runner account can hold at a time.
const MAX_LEASES_PER_ACCOUNT: usize = 256;
/// The maximum number of queue rows that one request scans.
const MAX_ROWS_SCANNED: usize = 200;
/// The maximum number of runner accounts read when listing runner processes.
const MAX_RUNNERS: usize = 1_000;
/// How often the last-seen time of a runner process is updated. Between updates, a poll that finds no work isn't
/// written to the Raft log.
const LAST_SEEN_REFRESH_MS: i64 = leases::REASSIGN_AFTER_MS / 2;
/// How long an idle runner waits before it asks for work again.
const POLL_INTERVAL_MS: u32 = 1_000;

/// Limits a runner's account to the commands that the API definition marks with `runner: true`.
pub(crate) fn restrict_runner(actor: &Actor, body: &Body) -> Result<()> {
    if body.rules().runner || !actor.rights().runner {
        return Ok(());
    }
    refuse(because::runner_only_checks(&actor.user()?.username))
}

/// Returns the response that tells a runner that there is no work, and when to ask again.
pub fn no_work() -> v1::LeaseChecksResponse {
    v1::LeaseChecksResponse { leases: Vec::new(), wait_ms: POLL_INTERVAL_MS }
}

/// Returns true if a lease request must be written to the Raft log. A write is needed if there is work to lease, if the
/// runner process hasn't been seen recently, or if the process has just paused or resumed. A write is also needed if
/// the request reports processes that have ended, or if the request has been answered before.
pub fn lease_needs_write(view: &View<'_>, request: &v1::LeaseChecksRequest, idempotency_key: &str) -> Result<bool> {
    view.actor.require_runner()?;
    let user_id = view.actor.user_id();
    let runner = view.store.get(tables::CheckRunners, user_id)?.unwrap_or_default();
    let is_known = |it: &RunnerProcessRecord| {
        it.process == request.process
            && it.seen_at_ms + LAST_SEEN_REFRESH_MS > view.now_ms
            && it.pause.is_some() == request.pause.is_some()
    };
    if !runner.processes.iter().any(is_known)
        || !request.ended.is_empty()
        || view.store.contains(tables::Idempotency, (user_id, idempotency_key.as_bytes()))?
    {
        return Ok(true);
    }
    let has_capacity = request.pause.is_none() && request.most > 0 && runner.check_ids.len() < MAX_LEASES_PER_ACCOUNT;
    let alive = processes_seen_since(view.store, view.now_ms - leases::REASSIGN_AFTER_MS)?;
    let (should_skip, mut scan_budget) =
        (|check: &CheckRecord| should_leave_to_others(check, &request.process, &alive), MAX_ROWS_SCANNED);
    let free = MAX_LEASES_PER_REQUEST.min(request.most as usize);
    Ok(has_capacity
        && (queue::next(view.store, should_skip, &mut scan_budget)?.is_some()
            || (request.prepares && !trials::waiting(view.store, &alive, view.now_ms)?.is_empty())
            || public_runs::next_for(view, &request.process, free)?.is_some()))
}

/// Leases queued checks to a runner. Each lease expires after a limited time.
pub(crate) fn lease_checks(tx: &mut Tx<'_, '_>, request: &v1::LeaseChecksRequest) -> Result<v1::LeaseChecksResponse> {
    tx.actor.require_runner()?;
    let process = validate::line("process", &request.process)?;
    leases::forget_processes(tx, &request.ended)?;
    public_runs::forget_processes(tx, &request.ended)?;
    let pause = request.pause.as_ref().map(|pause| RunnerPauseRecord {
        reason: report::truncate_reason(&pause.reason).into(),
        remaining_ms: pause.remaining_ms,
        runner_user_id: tx.actor.user_id().into(),
        has_other_format: pause.has_other_format,
    });
    let is_paused = pause.is_some();
    let runner = leases::record_poll(tx, &process, pause)?;
    if is_paused {
        return Ok(no_work());
    }
    let alive = processes_seen_since(&*tx.store, tx.now_ms() - leases::REASSIGN_AFTER_MS)?;
    let max_leases = MAX_LEASES_PER_REQUEST
        .min(request.most as usize)
        .min(MAX_LEASES_PER_ACCOUNT.saturating_sub(runner.check_ids.len()));
    let (mut granted, mut bytes, mut scan_budget) = (Vec::new(), 0, MAX_ROWS_SCANNED);

    let mut waiting_trials = Vec::new();
    if request.prepares && max_leases > 0 {
        waiting_trials = trials::waiting(&*tx.store, &alive, tx.now_ms())?;
    }

    let should_skip = |check: &CheckRecord| should_leave_to_others(check, &process, &alive);
    while granted.len() < max_leases && bytes < PAGE_BYTES {
        let mut next = queue::next(&*tx.store, should_skip, &mut scan_budget)?;
        if let Some(trial) = trials::take_turn(tx, &mut waiting_trials, next.as_ref())? {
            granted.extend(trials::lease(tx, trial, &process)?);
            continue;
        }

        // A student is waiting for a public run, so only the newest attempts of other courses go before it.
        if matches!(&next, Some(Next::Ready(check)) if !queue::is_newest(check))
            && let Some(run) = public_runs::next_overtaking(&tx.view(), &process, max_leases - granted.len())?
        {
            next = queue::next_newest(&*tx.store, should_skip, MAX_ROWS_SCANNED)?;
            if next.is_none() {
                granted.extend(grant_run(tx, run, &process)?);
                continue;
            }
        }

        match next {
            Some(Next::Ready(check)) => {
                let lease = lease(tx, &check, &process)?;
                bytes += lease.text.len() + lease.metadata.as_ref().map_or(0, prost::Message::encoded_len);
                granted.push(lease);
            }
            Some(Next::HeldBack(check)) => {
                storage::put(tx, Some(&check), &CheckRecord { parked: true, ..check.clone() });
            }
            None => break,
        }
    }
    // With no check left, runs of the public tests get some of the idle slots.
    if granted.is_empty() && scan_budget > 0 {
        granted = public_runs::lease(tx, &process, max_leases)?;
    }
    let wait_ms = if granted.is_empty() { POLL_INTERVAL_MS } else { 0 };
    Ok(v1::LeaseChecksResponse { leases: granted, wait_ms })
}

fn lease(tx: &mut Tx<'_, '_>, check: &CheckRecord, process: &str) -> Result<CheckLease> {
    let lease = leases::grant(tx, check, process)?;
    let mut lease = CheckLease {
        check_id: check.check_id.clone(),
        lease: lease.lease_id,
        ends_at_ms: lease.ends_at_ms,
        ..CheckLease::default()
    };
    work::fill_lease(&*tx.store, check, &mut lease)?;
    Ok(lease)
}

/// Returns true if `process` should leave the check to another process. That is the case if `process` has already tried
/// the check without success, and at least one process in `alive` hasn't tried the check yet.
fn should_leave_to_others(check: &CheckRecord, process: &str, alive: &[String]) -> bool {
    let has_tried = |process: &str| check.tries.iter().any(|it| it.process == process);
    has_tried(process) && !alive.iter().all(|other| has_tried(other))
}

/// Returns the runner processes that have asked for work since `after_ms` and are not paused.
fn processes_seen_since(store: &dyn Store, after_ms: i64) -> StoreResult<Vec<String>> {
    let runners = store.scan(tables::CheckRunners, (), MAX_RUNNERS)?;
    let processes = runners.into_iter().flat_map(|runner| runner.processes);
    Ok(processes.filter(|it| it.seen_at_ms > after_ms && it.pause.is_none()).map(|it| it.process).collect())
}

/// Returns the number of runner processes that have asked for work recently.
pub(crate) fn active_process_count(view: &View<'_>) -> StoreResult<u32> {
    Ok(u32::try_from(processes_seen_since(view.store, view.now_ms - leases::PROCESS_TIMEOUT_MS)?.len())
        .unwrap_or(u32::MAX))
}

/// Returns the paused runner processes that have been seen recently.
pub(crate) fn paused(view: &View<'_>) -> StoreResult<Vec<v1::PausedRunner>> {
    let runners = view.store.scan(tables::CheckRunners, (), MAX_RUNNERS)?;
    let mut paused = Vec::new();
    for process in runners.into_iter().flat_map(|runner| runner.processes) {
        let is_present = process.seen_at_ms + leases::PROCESS_TIMEOUT_MS > view.now_ms;
        let Some(pause) = process.pause.filter(|_| is_present) else { continue };
        paused.push(v1::PausedRunner {
            name: lookup::person(view.store, pause.runner_user_id())?.username,
            reason: pause.reason,
            until_ms: process.seen_at_ms + i64::from(pause.remaining_ms),
        });
    }
    Ok(paused)
}

/// Records the outcome of a check if the runner still holds its lease. Repeating an accepted report succeeds and
/// changes nothing.
pub(crate) fn report_check(tx: &mut Tx<'_, '_>, request: &v1::ReportCheckRequest) -> Result<v1::ReportCheckResponse> {
    tx.actor.require_runner()?;
    let (report, failure) = (request.report.as_ref(), &*request.failure);
    if report.is_none() && failure.is_empty() && request.trial.is_none() {
        return refuse(because::no_outcome());
    }
    if let Some(report) = report {
        report::check_size(report)?;
    }
    let Some(check) = check(&*tx.store, &request.check_id)? else {
        let accepted = trials::report(tx, request)? || public_runs::record_report(tx, request)?;
        return Ok(v1::ReportCheckResponse { accepted });
    };
    let is_leased = check
        .lease
        .as_ref()
        .is_some_and(|lease| lease.lease_id == request.lease && lease.runner_user_id == tx.actor.user_id());
    if !is_leased {
        let accepted = !request.lease.is_empty() && check.ended_by_lease_id == request.lease;
        return Ok(v1::ReportCheckResponse { accepted });
    }

    let errors = report::truncate_errors(&request.compiler_errors);
    let failed = CheckTryRecord {
        reason: report::truncate_reason(failure).into(),
        compiler_errors: errors.into(),
        unreadable: request.unreadable,
        ..CheckTryRecord::default()
    };
    match report {
        Some(report) => outcome::finish(tx, &check, Some(&report::without_traces(report)))?,
        None if request.runner_is_faulty => leases::requeue(tx, &check, check.clone())?,
        None => leases::fail(tx, &check, failed)?,
    }
    Ok(v1::ReportCheckResponse { accepted: true })
}

/// Returns true if the calling runner has leased a check that uses the file, either as a checker file or as a submitted
/// file.
pub(crate) fn is_leased_file(view: &View<'_>, file: &FileRecord) -> Result<bool> {
    let runner = view.store.get(tables::CheckRunners, view.actor.user_id())?.unwrap_or_default();
    for check_id in &runner.check_ids {
        let Some(check) = check(view.store, check_id)?.filter(|check| check.assignment_id == file.used_by_id) else {
            continue;
        };
        let file_ids = match file.r#use() {
            FileUse::Checker => {
                let version = checker::version(view.store, check.assignment_id(), check.version)?;
                checker::runner_file_ids(view.store, check.assignment_id(), &version)?
            }
            FileUse::Submission if file.git_pack => {
                let work = work::of(view.store, &check)?;
                work::history(view.store, &work, check.version)?.map_or_default(git_history::pack_ids)
            }
            FileUse::Submission if file::owners(file).any(|owner| *owner == check.user_id) => {
                work::of(view.store, &check)?.file_ids
            }
            _ => continue,
        };
        if file_ids.contains(&file.file_id) {
            return Ok(true);
        }
    }
    Ok(trials::needs_file(view, file)? || public_runs::needs_file(view, file)?)
}
