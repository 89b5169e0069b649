//! The accounts of workers: tutors and runners.
//!
//! A worker that joins with a token gets an account that is named after its host. The account has no password. If the
//! same host joins again, it keeps the account, and the new token replaces the earlier ones.

use lectern_proto::internal::v1::{AdmitWorker, UserRecord};
use lectern_proto::v1::{
    AccountRights, JoinWorkerResponse, ListWorkersResponse, QueueStatus, User, UserState, Worker, WorkerKind,
    WorkerStatus,
};

use crate::access::prelude::*;
use crate::records::account;
use crate::records::checks::queue;
use crate::requests::admin::{accounts, auth};
use crate::rules::audit::Entry;
use crate::rules::checks::leases;

const BATCH: usize = 1_000;

/// Returns the username of a worker's account, such as `runner-r1.example.org`. Refuses a host that is too long.
pub fn worker_username(worker: &Worker) -> Result<String> {
    let kind = if worker.kind() == WorkerKind::Tutor { "tutor" } else { "runner" };
    account::validate_username(&format!("{kind}-{}", worker.host.replace(':', "-")))
}

/// Creates a worker's account unless it exists, and gives it a token. A repeated command changes nothing.
pub(crate) fn admit_worker(tx: &mut Tx<'_, '_>, request: &AdmitWorker) -> Result<JoinWorkerResponse> {
    let worker = request.worker.clone().unwrap_or_default();
    let username = worker_username(&worker)?;
    let is_tutor = worker.kind() == WorkerKind::Tutor;
    let rights = Some(AccountRights { tutor: is_tutor, runner: !is_tutor, ..AccountRights::default() });
    let mut record = if let Some(record) = account::by_username(tx.store, &username)? {
        record
    } else {
        let name = if is_tutor { "Tutor" } else { "Runner" }.into();
        accounts::create(tx, User { username: username.clone(), name, rights, ..User::default() }, &"")
    };
    let mut user = record.user.clone().unwrap_or_default();
    if user.rights != rights || !matches!(user.state(), UserState::Invited | UserState::Active) {
        return refuse(because::worker_account_unusable(&username));
    }

    let earlier = tx.store.get(tables::Tokens, &request.new_token_id)?;
    let token = if let Some(token) = earlier.filter(|token| token.user_id == user.user_id) {
        token
    } else {
        auth::revoke_all(tx, user.id(), None)?;
        let token = auth::add_token(tx, user.id(), (&request.new_token_id, "join"), request.lifetime_ms, false)?;
        user.set_state(UserState::Active);
        record.user = Some(user);
        record.ever_activated = true;
        accounts::save(tx, &record);
        Entry::for_cluster("account.join", &username).write(tx);
        token
    };
    let expires_at_ms = token.expires_at_ms;
    Ok(JoinWorkerResponse { username, host: worker.host, expires_at_ms, ..JoinWorkerResponse::default() })
}

/// Lists the active accounts of tutors and runners. The caller must be an operator. Reads all accounts.
pub fn worker_statuses(store: &dyn Store, now_ms: i64) -> Result<ListWorkersResponse> {
    let (mut workers, mut after) = (Vec::new(), None::<Vec<u8>>);
    loop {
        let batch = store.records(tables::Users, (), after.as_deref(), Order::Ascending, BATCH)?;
        let Some((last, _)) = batch.last() else { break };
        after = Some(last.clone());
        for (_, record) in batch {
            workers.extend(worker_status(store, record, now_ms)?);
        }
    }
    let QueueStatus { length, oldest_wait_ms } = queue::status(store, now_ms)?;
    Ok(ListWorkersResponse { workers, checks_waiting: length > 0, queued_checks: Some(length), oldest_wait_ms })
}

fn worker_status(store: &dyn Store, record: UserRecord, now_ms: i64) -> Result<Option<WorkerStatus>> {
    let user = record.user.unwrap_or_default();
    let rights = user.rights.unwrap_or_default();
    if user.state() != UserState::Active || !(rights.tutor || rights.runner) {
        return Ok(None);
    }
    let key = user.id();
    let expiries = auth::tokens_of(store, user.id())?.into_iter().map(|token| token.expires_at_ms);
    let token_expires_at_ms = expiries.filter(|at_ms| *at_ms > now_ms).max();
    let mut status = WorkerStatus { username: user.username.clone(), token_expires_at_ms, ..WorkerStatus::default() };
    if rights.tutor {
        status.set_kind(WorkerKind::Tutor);
        if let Some(tutor) = store.get(tables::Tutors, key)? {
            (status.running, status.address, status.secure) = (true, tutor.address, tutor.secure);
        }
    } else {
        status.set_kind(WorkerKind::Runner);
        let processes = store.get(tables::CheckRunners, key)?.unwrap_or_default().processes;
        let latest = processes.into_iter().max_by_key(|process| process.seen_at_ms);
        if let Some(process) = latest.filter(|process| process.seen_at_ms + leases::REASSIGN_AFTER_MS > now_ms) {
            status.running = true;
            let pause = process.pause.unwrap_or_default();
            status.pause_reason = pause.reason;
            status.has_other_format = pause.has_other_format;
        }
    }
    Ok(Some(status))
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::LeaseChecksRequest;

    use super::*;
    use crate::Actor;
    use crate::fixture::{Class, RunResult};
    use crate::requests::checks::fixture::{CheckFixture, graded};
    use crate::testing::token;

    /// Admits a worker on the host `r1`. Its sign-in token is `token(token_name)`.
    fn admit(class: &mut Class, kind: WorkerKind, token_name: &str) -> RunResult<JoinWorkerResponse> {
        let worker = Some(Worker { kind: kind.into(), host: "R1".into() });
        let command =
            AdmitWorker { operator: "olga".into(), worker, new_token_id: token(token_name), lifetime_ms: 86_400_000 };
        class.send("", command)
    }

    fn is_signed_in(class: &Class, token_name: &str) -> bool {
        class.world.query("root", |view| Actor::by_token(view.store, &token(token_name), view.now_ms)).is_ok()
    }

    fn statuses(class: &Class) -> Vec<WorkerStatus> {
        class.world.query("root", |view| worker_statuses(view.store, view.now_ms)).unwrap().workers
    }

    #[test]
    fn rejoining_replaces_the_workers_token() {
        let mut class = Class::new();
        let first = admit(&mut class, WorkerKind::Runner, "first").unwrap();
        assert_eq!(first.username, "runner-r1");
        assert_eq!(admit(&mut class, WorkerKind::Runner, "first").unwrap(), first);
        assert!(is_signed_in(&class, "first"));
        admit(&mut class, WorkerKind::Runner, "second").unwrap();
        assert!(is_signed_in(&class, "second") && !is_signed_in(&class, "first"));
        assert_eq!(statuses(&class).len(), 1);
    }

    #[test]
    fn worker_cannot_take_over_account() {
        let mut class = Class::new();
        class.world.person("tutor-r1", AccountRights::default());
        assert_eq!(admit(&mut class, WorkerKind::Tutor, "new").unwrap_err(), "WRONG_STATE");
        assert_eq!(admit(&mut class, WorkerKind::Runner, "ada").unwrap_err(), "INVALID_ARGUMENT");
        assert!(is_signed_in(&class, "tutor-r1") && statuses(&class).is_empty());
    }

    #[test]
    fn suspended_worker_cannot_rejoin() {
        let mut class = Class::new();
        admit(&mut class, WorkerKind::Tutor, "first").unwrap();
        class.world.suspend("tutor-r1");
        assert_eq!(admit(&mut class, WorkerKind::Tutor, "first").unwrap_err(), "WRONG_STATE");
        assert!(statuses(&class).is_empty());
    }

    #[test]
    fn counts_the_checks_that_wait_for_a_runner() {
        let queued = |checked: &CheckFixture| {
            let listed = checked.class.world.query("root", |view| worker_statuses(view.store, view.now_ms)).unwrap();
            (listed.checks_waiting, listed.queued_checks)
        };
        let mut checked = CheckFixture::new(graded());
        assert_eq!(queued(&checked), (false, Some(0)));

        checked.submit("ada", "one");
        checked.submit("bob", "two");
        assert_eq!(queued(&checked), (true, Some(2)));

        checked.lease("robin", 1);
        assert_eq!(queued(&checked), (true, Some(1)));
    }

    #[test]
    fn runner_is_listed_as_running_after_it_polls() {
        let mut class = Class::new();
        admit(&mut class, WorkerKind::Runner, "runner").unwrap();
        assert!(!statuses(&class)[0].running);
        let poll = LeaseChecksRequest { process: "p".into(), most: 1, ..Default::default() };
        class.send("runner", poll).unwrap();
        assert!(statuses(&class)[0].running);
        let later = |view: &crate::View<'_>| worker_statuses(view.store, view.now_ms + leases::REASSIGN_AFTER_MS);
        assert!(!class.world.query("root", later).unwrap().workers[0].running);
    }
}
