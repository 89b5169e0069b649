//! Work for runners, and their reports.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{
    CheckRecord, CheckRunnerRecord, FileRecord, FileUse, RunnerPauseRecord, RunnerProcessRecord,
};
use lectern_proto::v1::{self, CheckLease};

use crate::access::actor::Actor;
use crate::access::context::{Tx, View};
use crate::records::checks::queue::{self, Next};
use crate::records::checks::{check, checker, work};
use crate::records::file;
use crate::requests::checks::report;
use crate::rules::checks::{leases, outcome, place};
use crate::store::keys::{key1, key2};
use crate::store::paging::PAGE_BYTES;
use crate::store::refusal::{Result, refuse};
use crate::store::words::because;
use crate::store::{Order, Store, StoreExt, StoreResult, levels, lookup, tables, validate};

/// Checks that one request gets.
const LEASES: usize = 16;
/// Checks that one account has at a time.
const LEASES_PER_ACCOUNT: usize = 256;
/// Rows of the queue that one request looks at.
const LOOKED_AT: usize = 200;
/// Accounts of runners that are counted.
const RUNNERS: usize = 1_000;
/// A process that is known for less than this does not have to be noted again, in milliseconds.
const KNOWN_MS: i64 = leases::LOST_MS / 2;
/// The time after which a runner without work asks again.
const WAIT_MS: u32 = 1_000;

/// Limits a runner's account to the commands that the contract marks with `runner: true`.
pub(crate) fn require_part(actor: &Actor, body: &Body) -> Result<()> {
    if body.rules().runner || !actor.rights().runner {
        return Ok(());
    }
    refuse(because::runner_only_checks(&actor.user()?.username))
}

/// Returns the answer to a runner for whom there is no work.
pub fn no_work() -> v1::LeaseChecksResponse {
    v1::LeaseChecksResponse { leases: Vec::new(), wait_ms: WAIT_MS }
}

/// Returns whether a request for work has to go through the log: there is some, the process is not known, its pause has
/// begun or ended, others have ended, or the request was answered before.
pub fn is_there_work(view: &View<'_>, request: &v1::LeaseChecksRequest, idempotency_key: &str) -> Result<bool> {
    view.actor.require_runner()?;
    let user_id = view.actor.user_id();
    let runner = view.store.record(tables::CheckRunners, &key1(user_id))?.unwrap_or_default();
    let is_known = |it: &RunnerProcessRecord| {
        it.process == request.process
            && it.seen_at_ms + KNOWN_MS > view.now_ms
            && it.pause.is_some() == request.pause.is_some()
    };
    if !runner.processes.iter().any(is_known)
        || !request.ended.is_empty()
        || view.store.contains(tables::Idempotency, &key2(user_id, idempotency_key))?
    {
        return Ok(true);
    }
    let has_room = request.most > 0 && runner.check_ids.len() < LEASES_PER_ACCOUNT;
    let alive = processes(view.store, view.now_ms - leases::LOST_MS)?;
    let (left, mut room) = (|check: &CheckRecord| is_left(check, &request.process, &alive), LOOKED_AT);
    Ok(has_room && queue::next(view.store, left, &mut room)?.is_some())
}

/// Gives a runner checks, each for a limited time.
pub(crate) fn lease_checks(tx: &mut Tx<'_, '_>, request: &v1::LeaseChecksRequest) -> Result<v1::LeaseChecksResponse> {
    tx.actor.require_runner()?;
    let process = validate::line("process", &request.process)?;
    leases::forget_processes(tx, &request.ended)?;
    let has_pauses = tx.store.feature_level()? >= levels::RUNNER_PAUSES;
    let pause = request.pause.as_ref().filter(|_| has_pauses).map(|pause| RunnerPauseRecord {
        reason: report::reason(&pause.reason).into(),
        remaining_ms: pause.remaining_ms,
        runner_user_id: tx.actor.user_id().into(),
    });
    let is_paused = pause.is_some();
    let runner = leases::note_process(tx, &process, pause)?;
    if is_paused {
        return Ok(no_work());
    }
    let alive = processes(&*tx.store, tx.now_ms() - leases::LOST_MS)?;
    let most = LEASES.min(request.most as usize).min(LEASES_PER_ACCOUNT.saturating_sub(runner.check_ids.len()));
    let (mut given, mut bytes, mut room) = (Vec::new(), 0, LOOKED_AT);
    while given.len() < most && bytes < PAGE_BYTES {
        match queue::next(&*tx.store, |check| is_left(check, &process, &alive), &mut room)? {
            Some(Next::Ready(check)) => {
                let lease = lease(tx, &check, &process)?;
                bytes += lease.text.len();
                given.push(lease);
            }
            Some(Next::HeldBack(check)) => {
                place::put(tx, Some(&check), &CheckRecord { parked: true, ..check.clone() });
            }
            None => break,
        }
    }
    let wait_ms = if given.is_empty() { WAIT_MS } else { 0 };
    Ok(v1::LeaseChecksResponse { leases: given, wait_ms })
}

fn lease(tx: &mut Tx<'_, '_>, check: &CheckRecord, process: &str) -> Result<CheckLease> {
    let lease = leases::grant(tx, check, process)?;
    let mut lease = CheckLease {
        check_id: check.check_id.clone(),
        lease: lease.lease_id,
        ends_at_ms: lease.ends_at_ms,
        ..CheckLease::default()
    };
    work::describe(&*tx.store, check, &mut lease)?;
    Ok(lease)
}

/// Returns whether a process leaves a check to others: it has failed at it, and one that is `alive` has not.
fn is_left(check: &CheckRecord, process: &str, alive: &[String]) -> bool {
    let has_tried = |process: &str| check.tries.iter().any(|it| it.process == process);
    has_tried(process) && !alive.iter().all(|other| has_tried(other))
}

/// Returns the processes that have asked for work after a time and are not paused.
fn processes(store: &dyn Store, after_ms: i64) -> StoreResult<Vec<String>> {
    let runners: Vec<(_, CheckRunnerRecord)> =
        store.records(tables::CheckRunners, &[], None, Order::Ascending, RUNNERS)?;
    let processes = runners.into_iter().flat_map(|(_, runner)| runner.processes);
    Ok(processes.filter(|it| it.seen_at_ms > after_ms && it.pause.is_none()).map(|it| it.process).collect())
}

/// Returns how many processes have asked for work lately.
pub(crate) fn present(view: &View<'_>) -> StoreResult<u32> {
    Ok(u32::try_from(processes(view.store, view.now_ms - leases::GONE_MS)?.len()).unwrap_or(u32::MAX))
}

/// Returns the paused processes that have reported lately.
pub(crate) fn paused(view: &View<'_>) -> StoreResult<Vec<v1::PausedRunner>> {
    let runners: Vec<(_, CheckRunnerRecord)> =
        view.store.records(tables::CheckRunners, &[], None, Order::Ascending, RUNNERS)?;
    let mut paused = Vec::new();
    for process in runners.into_iter().flat_map(|(_, runner)| runner.processes) {
        let is_present = process.seen_at_ms + leases::GONE_MS > view.now_ms;
        let Some(pause) = process.pause.filter(|_| is_present) else { continue };
        paused.push(v1::PausedRunner {
            name: lookup::person(view.store, &pause.runner_user_id)?.username,
            reason: pause.reason,
            until_ms: process.seen_at_ms + i64::from(pause.remaining_ms),
        });
    }
    Ok(paused)
}

/// Takes the outcome of a check, if the runner still has it. The same report again says the same, and changes nothing.
pub(crate) fn report_check(tx: &mut Tx<'_, '_>, request: &v1::ReportCheckRequest) -> Result<v1::ReportCheckResponse> {
    tx.actor.require_runner()?;
    let (report, failure) = (request.report.as_ref(), &*request.failure);
    if report.is_none() && failure.is_empty() {
        return refuse(because::no_outcome());
    }
    if let Some(report) = report {
        report::check(report)?;
    }
    let Some(check) = check(&*tx.store, &request.check_id)? else {
        return Ok(v1::ReportCheckResponse { accepted: false });
    };
    let is_leased = check
        .lease
        .as_ref()
        .is_some_and(|lease| lease.lease_id == request.lease && lease.runner_user_id == tx.actor.user_id());
    if !is_leased {
        let accepted = !request.lease.is_empty() && check.ended_by_lease_id == request.lease;
        return Ok(v1::ReportCheckResponse { accepted });
    }
    match report {
        Some(report) => outcome::end(tx, &check, Some(report))?,
        None => leases::fail(tx, &check, report::reason(failure))?,
    }
    Ok(v1::ReportCheckResponse { accepted: true })
}

/// Returns whether a lease of this runner names a file: a test, or a part of the work.
pub(crate) fn leased_file(view: &View<'_>, file: &FileRecord) -> Result<bool> {
    let runner = view.store.record(tables::CheckRunners, &key1(view.actor.user_id()))?.unwrap_or_default();
    for check_id in &runner.check_ids {
        let Some(check) = check(view.store, check_id)?.filter(|check| check.assignment_id == file.used_by_id) else {
            continue;
        };
        let named = match file.r#use() {
            FileUse::Checker => {
                let version = checker::version(view.store, &check.assignment_id, check.version)?;
                checker::file_ids(view.store, &check.assignment_id, &version)?
            }
            FileUse::Submission if file::owners(file).any(|owner| *owner == check.user_id) => {
                work::of(view.store, &check)?.file_ids
            }
            _ => continue,
        };
        if named.contains(&file.file_id) {
            return Ok(true);
        }
    }
    Ok(false)
}
