//! The leader's periodic tasks: bootstrapping the cluster, advancing cluster time, rotating the receipt key, and handing
//! over leadership when clients can't reach the leader.

use std::sync::atomic::Ordering;
use std::time::Duration;

use lectern_lms::{full_disks, lookup, receipt_key};
use lectern_proto::internal::v1::{
    Advance, ClusterChange, ClusterRecord, Command, Describe, FoundCluster, MemberCard, ReceiptKeyRecord,
    SetReceiptKey, cluster_change, command::Body,
};
use lectern_raft::Input;
use tokio::time::{Instant, Interval};

use super::members::card_of;
use super::{Node, NodeError};
use crate::cluster_identity::ClusterKeys;
use crate::fatal;
use crate::init::Genesis;
use crate::services::secrets::{self, NoRandomness};

/// How often the leader checks for due work. A scheduled release is therefore late by at most this long.
const INTERVAL: Duration = Duration::from_millis(100);

/// Sets the pause between batches while there is a backlog of jobs. The pause is the last batch's duration multiplied
/// by this factor, up to [`INTERVAL`]. A fast cluster therefore clears the backlog sooner, but still spends most of its
/// time on clients.
const PAUSE_FACTOR: u32 = 3;

/// The leader advances cluster time at least this often. On an idle cluster, this interval limits the error in an
/// outage's recorded start time.
pub(super) const HEARTBEAT_MS: i64 = 60_000;

/// How often a node checks whether its client address is reachable.
const REACHABILITY_INTERVAL: Duration = Duration::from_secs(1);

/// An idle leader runs its tasks this often, to notice changes outside its state.
const IDLE_INTERVAL: Duration = Duration::from_secs(1);

/// What a round of the leader's tasks has seen.
struct Round {
    began: Instant,
    applied_index: u64,
    next_due_ms: Option<i64>,
}

impl Round {
    /// Returns true if another round would find the same state, and no due job.
    fn still_holds(&self, node: &Node) -> bool {
        self.began.elapsed() < IDLE_INTERVAL
            && self.applied_index == node.applied_index()
            && self.next_due_ms.is_none_or(|due_ms| due_ms > node.now_ms())
    }
}

/// Runs the leader's tasks forever. Does nothing unless this node is the leader and is ready.
///
/// A new term is opened immediately, since no other command can be proposed until the term is open. A term that was
/// closed because all nodes slept is also reopened immediately.
pub(super) async fn run(node: Node, genesis: Option<Genesis>) {
    let mut ticks = tokio::time::interval(INTERVAL);
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let mut leading = node.shared.leading.subscribe();
    let contact = &node.shared.leader_contact;
    let mut last_round: Option<Round> = None;
    loop {
        // A follower has nothing to do until it is elected.
        let leads = node.leading_term().is_some();
        tokio::select! {
            _ = ticks.tick(), if leads => {}
            _ = leading.changed() => {}
        }
        node.shared.mark_awake();
        let Some(term) = node.leading_term() else { continue };
        // The command that records a stall must be stamped after it.
        if node.shared.board.is_stalled() {
            continue;
        }
        let result = if !contact.is_open(term) {
            begin_term(&node, genesis.as_ref()).await
        } else if last_round.as_ref().is_some_and(|round| round.still_holds(&node)) {
            continue;
        } else {
            run_due_tasks(&node, &mut ticks).await.map(|round| last_round = Some(round))
        };
        if let Err(problem) = result {
            tracing::debug!(%problem, "a leader's duty waits");
        }
    }
}

/// Periodically tells the replica whether clients can reach this node. If clients can't reach the leader,
/// [`lectern_raft`] hands leadership to another node. Otherwise, a leader that is still connected to its peers would
/// keep leading without receiving any writes.
pub(super) async fn report_reachability(node: Node) {
    let mut ticks = tokio::time::interval(REACHABILITY_INTERVAL);
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        // A busy Raft thread must not look like a suspended process.
        node.shared.mark_awake();

        let callable = node.shared.is_reachable();
        node.shared.inbox.push_report(Input::Callable { node: node.node_id(), callable });
    }
}

/// Opens a term by recording how long the cluster had no leader. If the cluster is new, bootstraps it instead.
async fn begin_term(node: &Node, genesis: Option<&Genesis>) -> Result<(), NodeError> {
    let cluster = read_cluster_record(node).await?;
    // If `genesis` is `None`, this node joined with a token, so the cluster is already bootstrapped.
    if let Some(genesis) = genesis.filter(|_| cluster.cluster_id.is_empty()) {
        return bootstrap(node, genesis).await;
    }
    let since = node.shared.leader_contact.leaderless_since_ms(cluster.now_ms);

    // The key is part of the opening command, so that no submission comes before it.
    let current_key = node.read_stale(|store, _| receipt_key::current_key(store)).await?;
    let current_key = current_key.unwrap_or_else(|problem| fatal::stop(&problem.to_string()));
    let receipt_key = next_receipt_key(node, current_key.as_ref());

    let leaderless_since_ms = (since > 0).then_some(since);
    propose(node, Body::Advance(Advance { leaderless_since_ms, receipt_key, disks_full: None })).await
}

async fn bootstrap(node: &Node, genesis: &Genesis) -> Result<(), NodeError> {
    tracing::info!(cluster = genesis.cluster_id, "creating the cluster");
    let found = FoundCluster {
        cluster_id: genesis.cluster_id.clone(),
        admin_username: genesis.admin_username.clone(),
        admin_code_hash: genesis.code_hash().unwrap_or_default(),
    };
    propose(node, Body::FoundCluster(found)).await?;
    let receipt_key = next_receipt_key(node, None);
    propose(node, Body::Advance(Advance { receipt_key, ..Advance::default() })).await
}

/// Runs one round of the leader's tasks. Records full disks, advances cluster time if a job is due, rotates the receipt
/// key if needed, and replicates the members' addresses.
///
/// If a job was due, brings the next tick forward, since the job may have scheduled another batch.
async fn run_due_tasks(node: &Node, ticks: &mut Interval) -> Result<Round, NodeError> {
    let mut round = Round { began: Instant::now(), applied_index: node.applied_index(), next_due_ms: None };
    let now_ms = node.now_ms();
    let (due, cluster, receipt_key, were_disks_full) = node
        .read_stale(move |store, _| {
            let due = lectern_lms::jobs::next_due(store)?;
            Ok((due, lookup::cluster(store)?, receipt_key::current_key(store)?, full_disks::is_ongoing(store)?))
        })
        .await?
        .unwrap_or_else(|problem: lectern_lms::StoreError| fatal::stop(&problem.to_string()));
    round.next_due_ms = due;

    let are_disks_full = !node.accepts_files();
    if are_disks_full != were_disks_full {
        propose(node, Body::Advance(Advance { disks_full: Some(are_disks_full), ..Advance::default() })).await?;
    }
    let idle_ms = now_ms.saturating_sub(cluster.now_ms);
    let is_job_due = due.is_some_and(|due_ms| due_ms <= now_ms);
    if is_job_due || idle_ms >= HEARTBEAT_MS {
        let began = Instant::now();
        propose(node, Body::Advance(Advance::default())).await?;
        if let Some(pause) = pause_after(began.elapsed()).filter(|_| is_job_due) {
            ticks.reset_after(pause);
        }
    }

    match next_receipt_key(node, receipt_key.as_ref()) {
        Some(key) => propose(node, Body::SetReceiptKey(key)).await?,
        None => update_member_cards(node).await?,
    }
    Ok(round)
}

/// Returns a new key for signing receipts, if the current one must be replaced.
fn next_receipt_key(node: &Node, current: Option<&ReceiptKeyRecord>) -> Option<SetReceiptKey> {
    let reason = key_rotation_reason(node.keys(), node.members().removed_count(), current)?;
    Some(node.new_receipt_key(reason).unwrap_or_else(|problem| fatal::stop(&problem.to_string())))
}

/// Returns the pause after a batch of jobs that took `elapsed`. Returns `None` if the regular tick comes first.
fn pause_after(elapsed: Duration) -> Option<Duration> {
    Some(elapsed * PAUSE_FACTOR).filter(|pause| elapsed + *pause < INTERVAL)
}

/// Returns the reason to rotate the receipt signing key, if any. The key is rotated after a restore, because the
/// restored cluster can't sign with the old key. It is also rotated after a node is removed, because anyone with that
/// node's disk could forge receipts with the old key.
fn key_rotation_reason(keys: &ClusterKeys, departed: u64, last: Option<&ReceiptKeyRecord>) -> Option<&'static str> {
    let Some(last) = last else { return Some("") };
    if keys.receipt_key(&last.salt).public().as_bytes() != last.public_key {
        return Some("no node of this cluster could sign with the key before");
    }
    let node_has_left = last.departed_nodes != departed;
    node_has_left.then_some("a node that knew the key before has left the cluster")
}

/// Replicates the details that members reported in their handshakes, if they have changed.
async fn update_member_cards(node: &Node) -> Result<(), NodeError> {
    let members = node.members();
    for (node_id, member) in node.shared.board.introduced() {
        let Some(known) = members.card(node_id) else { continue };
        let card = card_of(&member);
        if card == (MemberCard { join_token_id: Vec::new(), ..known }) {
            continue;
        }
        let describe = cluster_change::Kind::Describe(Describe { node_id, card: Some(card) });
        node.propose_change(ClusterChange { operator: String::new(), kind: Some(describe) }).await?;
    }
    Ok(())
}

async fn read_cluster_record(node: &Node) -> Result<ClusterRecord, NodeError> {
    let read = node.read(|store, _| lookup::cluster(store)).await?;
    Ok(read.unwrap_or_else(|problem| fatal::stop(&problem.to_string())))
}

async fn propose(node: &Node, body: Body) -> Result<(), NodeError> {
    let outcome = node.propose_now(Command { body: Some(body), ..Command::default() }).await?;
    if let Some(lectern_proto::internal::v1::outcome::Result::Refusal(refusal)) = outcome.result {
        let message = lectern_lms::phrases::sentence(&refusal).message;
        tracing::warn!(reason = refusal.reason, message, "a leader's duty was refused");
    }
    Ok(())
}

impl Node {
    pub(crate) fn new_receipt_key(&self, reason: &str) -> Result<SetReceiptKey, NoRandomness> {
        let salt = secrets::new_salt()?;
        let public = self.keys().receipt_key(&salt).public();
        let (key_id, public_key) = (public.id(), public.as_bytes().to_vec());
        let departed_nodes = self.members().removed_count();
        Ok(SetReceiptKey { salt, public_key, key_id, reason: reason.into(), departed_nodes })
    }

    /// Proposes an internal command that has no client. If the command is refused, only logs a warning.
    pub(crate) async fn propose_internal(&self, body: Body) -> Result<(), NodeError> {
        propose(self, body).await
    }

    /// Returns the current term if this node is the leader, is ready, and isn't shutting down.
    pub(crate) fn leading_term(&self) -> Option<u64> {
        let term = *self.shared.leading.borrow();
        (term > 0 && !self.shared.stopping.load(Ordering::Acquire)).then_some(term)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fast_job_batch_shortens_next_pause() {
        assert_eq!(pause_after(Duration::from_millis(2)), Some(Duration::from_millis(6)));
        assert_eq!(pause_after(Duration::from_millis(40)), None);
    }

    #[test]
    fn receipt_key_is_rotated_after_node_removal_or_restore() {
        let (own, others) = (ClusterKeys::new("c", vec![7; 32]), ClusterKeys::new("c", vec![8; 32]));
        let salt = vec![1; 32];
        let public_key = own.receipt_key(&salt).public().as_bytes().to_vec();
        let last = ReceiptKeyRecord { salt, public_key, departed_nodes: 2, ..ReceiptKeyRecord::default() };
        let why = |keys, departed| key_rotation_reason(keys, departed, Some(&last)).unwrap_or("it need not");
        assert_eq!(why(&own, 2), "it need not");
        assert!(why(&own, 3).contains("has left"));
        assert!(why(&others, 2).contains("no node"));
        assert_eq!(key_rotation_reason(&own, 0, None), Some(""));
    }
}
