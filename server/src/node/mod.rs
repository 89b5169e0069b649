//! A running node: the Raft replica, the threads that drive it, and the `Node` handle that services use.
//!
//! ```text
//!            propose, read                 peers' messages
//!                  │                            │
//!                  ▼                            ▼
//!               inbox ───────────────► raft thread: one step for everything that waits
//!                  ▲                            │ effects, in order
//!      Persisted   │          ┌─────────────────┼──────────────────┬───────────────────┐
//!      Applied     │          ▼                 ▼                  ▼                   ▼
//!      …           ├──── log writer        apply thread       peers' streams     snapshot worker
//!                  └──────────┴─────────────────┴──────────────────┴───────────────────┘
//! ```
//!
//! * Only the *Raft thread* accesses the replica. It never waits for a disk sync, the apply thread or the network.
//!   While many proposals are in flight, new ones collect in the inbox.
//! * The *peers' thread* runs the connections to the other nodes, so that replication never waits behind clients.
//! * The *log writer* merges all pending `Persist` effects into one batch and one sync. This is group commit without a
//!   fixed delay.
//! * Only the *apply thread* writes the state, using one batch for many entries. It answers this node's proposals and
//!   publishes events.
//! * The *snapshot worker* creates checkpoints. Peer streams send them, and stage them on the receiving node. After an
//!   upgrade, it also converts the state.
//! * The *fetcher* reads old entries for followers that fell behind. The *flusher* syncs the state before old entries
//!   are deleted.
//! * The *purger* removes deleted data from all files.
//!
//! Invariants:
//! * The apply thread answers a proposal after writing its batch. Appending a proposal to the log never answers it.
//! * A read runs on a snapshot that is taken after the replica has confirmed that the read index is applied (trap 14
//!   in `server/raft/tests/README.md`).
//! * A failed write or sync, or a panic outside a call, ends the process (trap 7 in `server/raft/tests/README.md`).

mod apply_thread;
mod chunk_pace;
mod deletion_guard;
mod disk_monitor;
mod draft_pace;
mod error;
mod events;
mod fetcher;
mod flusher;
mod fork_guard;
mod history;
mod inbox;
mod leader_contact;
mod leader_tasks;
mod leadership;
mod log_writer;
mod members;
mod membership;
mod node_status;
mod pending;
mod purger;
mod queue_metrics;
mod raft_thread;
mod readers;
mod scrub;
mod snapshots;
mod start;
mod state_handle;
mod stats;
mod wakers;

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use crate::search_index::SearchIndex;
use lectern_lms::Store;
use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::v1::{Command, Outcome, command::Body};
use lectern_proto::v1::{ClusterTime, GetStatusResponse};
use lectern_raft::{Input, Refused, RequestId};
use prost::Message;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot, watch};

use crate::cluster_identity::ClusterKeys;
use crate::peer::PeerKey;
use crate::throttle::Throttle;
use crate::tls::Tls;
use crate::wall_clock::{SMALL_STEP_MS, WallClock};
use chunk_pace::ChunkPace;
use draft_pace::DraftPace;
pub(crate) use error::CheckpointFailed;
pub use error::{Contact, NodeError};
use events::Events;
pub use events::{Feed, Subscription};
pub(crate) use inbox::Inbox;
use leader_contact::LeaderContact;
pub(crate) use leadership::{ELECTION_LIMIT, Leadership, leader_lost};
pub(crate) use members::{EntryContext, Members, token_to_proto as shown_token};
pub(crate) use node_status::{Member, REFUSED_PREFIX, StatusBoard};
use pending::Pending;
use readers::Readers;
pub(crate) use readers::with_urgency;
pub(crate) use start::open_state;
pub use start::{Running, StartError, start};
use state_handle::StateHandle;
pub(crate) use stats::TransferGuard;
pub(crate) use wakers::Waker;

/// The format version of the `ClusterEntry` messages that this program proposes.
const CLUSTER_ENTRY_VERSION: u32 = 1;
/// The maximum size of a command. A larger one would delay every command queued behind it.
pub const MAX_COMMAND_BYTES: usize = 8 << 20;
/// The maximum total size of in-flight commands other than file chunks. Beyond this, the node reports that it is busy.
const COMMAND_BYTES_IN_FLIGHT: usize = 64 << 20;
/// The maximum number of pending proposals, and separately of pending reads.
const MAX_WAITING_CALLS: usize = 4_096;
/// How long to wait for a proposal to be applied before reporting its outcome as unknown.
const PROPOSAL_DEADLINE: Duration = Duration::from_secs(10);
/// How long a proposal waits for the leader to apply the term's opening command. If this time runs out, the proposal is
/// rejected.
const OPENING_DEADLINE: Duration = Duration::from_secs(2);
/// How long a linearizable read waits for its read index to be confirmed and applied. After this, the read fails.
const READ_DEADLINE: Duration = Duration::from_secs(3);
/// How much longer to wait for a slow query after `READ_DEADLINE` has passed.
const QUERY_DEADLINE: Duration = Duration::from_secs(7);

/// A handle that services use to access the node. Clones refer to the same node.
#[derive(Clone)]
pub struct Node {
    shared: Arc<Shared>,
}

pub(crate) struct Shared {
    pub(crate) inbox: Inbox,
    pub(crate) board: StatusBoard,
    pub(crate) clock: WallClock,
    pub(crate) journal: history::Journal,
    proposals: Pending<Outcome>,
    reads: Pending<()>,
    readers: Readers,
    events: Arc<Events>,
    pub(crate) state: StateHandle,
    /// The latest timestamp of any applied command.
    applied_now_ms: AtomicI64,
    /// The monotonic time at which `applied_now_ms` last changed.
    applied_now_since_ms: AtomicU64,
    leader_contact: LeaderContact,
    /// The cluster's members, as of the last applied entry.
    pub(crate) members: watch::Sender<Arc<Members>>,
    /// The term in which this node is the leader and ready to serve, or 0 if there is none.
    leading: watch::Sender<u64>,
    /// A warning about email delivery to show to operators. Empty if there is no problem.
    mail_notice: Mutex<String>,
    /// Why the last purge failed; empty if it didn't.
    purge_notice: Mutex<String>,
    /// The search index, if this node has one. Set when the services start.
    finder: OnceLock<Option<Arc<SearchIndex>>>,
    /// Set by [`Running::guard`].
    deletion_guard: OnceLock<deletion_guard::DeletionGuard>,
    /// Set when shutdown begins. New proposals are then rejected.
    stopping: AtomicBool,
    /// Set to make the node's threads exit.
    stopped: AtomicBool,
    /// Limits the bytes of in-flight commands, with one permit per byte. File chunks use `chunk_pace` instead.
    command_budget: Arc<Semaphore>,
    chunk_pace: ChunkPace,
    draft_pace: DraftPace,
    /// Limits the combined rate of snapshot transfers to all peers.
    snapshot_throttle: Throttle,
    pub(crate) keys: ClusterKeys,
    epoch: u64,
    pub(crate) peer_key: PeerKey,
    pub(crate) tls: Option<Tls>,
}

impl Shared {
    /// Converts the replica's rejection of a request into an error for the caller.
    fn refusal(&self, why: Refused) -> NodeError {
        match why {
            Refused::NotLeader { leader: 0 } => NodeError::NoLeader,
            Refused::NotLeader { leader } => NodeError::NotLeader { leader: self.board.contact(leader) },
            Refused::Busy => NodeError::Busy,
            Refused::Clock => NodeError::Clock,
            Refused::TooLarge => NodeError::TooLarge,
        }
    }

    /// Queues a query for the reader threads. The query sees a snapshot of the state, taken when it starts running.
    fn run_query<T: Send + 'static>(
        self: Arc<Self>,
        is_urgent: bool,
        query: impl FnOnce(&dyn Store, i64) -> T + Send + 'static,
        answer: oneshot::Sender<Result<T, NodeError>>,
    ) {
        let work = move |shared: &Self| {
            if !answer.is_closed() {
                let result = crate::fatal::contain(|| query(&shared.state.current().read(), shared.now_ms()));
                let _caller_gone = answer.send(result.ok_or(NodeError::Panicked));
            }
        };
        let shared = self.clone();
        self.readers.run(is_urgent, move || work(&shared));
    }

    /// Waits until `bytes` more of a snapshot may be sent. During an upgrade's pause, there are no clients to make room
    /// for.
    pub(crate) fn pace_snapshot(&self, bytes: usize) {
        if !self.board.is_upgrading() {
            self.snapshot_throttle.acquire(bytes);
        }
    }

    fn is_stopped(&self) -> bool {
        self.stopped.load(Ordering::Acquire)
    }

    /// Returns true if clients can reach this node: its certificate has not expired, and its peers report that they can
    /// call it.
    pub(crate) fn is_reachable(&self) -> bool {
        !self.tls.as_ref().is_some_and(Tls::has_expired) && self.board.is_reachable()
    }

    /// Returns true if this node's clock may advance cluster time. If cluster time is too far ahead of the clock,
    /// cluster time stays frozen until the clock catches up or an operator corrects cluster time.
    fn is_time_confirmed(&self) -> bool {
        let ahead_ms = self.applied_now_ms.load(Ordering::Acquire).saturating_sub(self.clock.now_ms());
        self.board.is_time_confirmed() && !self.clock.needs_check() && ahead_ms.max(0).unsigned_abs() <= SMALL_STEP_MS
    }

    /// Records the cluster time after entries or a snapshot have been applied.
    fn set_applied_time(&self, now_ms: i64) {
        let before_ms = self.applied_now_ms.swap(now_ms, Ordering::AcqRel);
        if now_ms != before_ms {
            self.applied_now_since_ms.store(self.clock.monotonic_ms(), Ordering::Release);
        }
        // If this is the cluster's first timestamp, or an operator moved cluster time back, discard earlier comparisons
        // between cluster time and this node's clock.
        if before_ms == 0 || now_ms < before_ms {
            self.clock.observe_cluster_time(now_ms, true);
        }
    }

    fn now_ms(&self) -> i64 {
        self.stamp().0
    }

    /// Returns two times for a new command. The first is the command's timestamp. The second is this node's clock
    /// reading if the clock is unconfirmed, and 0 otherwise. The clock is always trusted for a cluster's first command.
    fn stamp(&self) -> (i64, i64) {
        // Read the clock first, and only then check that it is confirmed. The clock is marked as unconfirmed before it
        // makes a large jump, so this order ensures that a reading from after the jump fails the check.
        let clock_ms = self.clock.now_ms();
        let applied_ms = self.applied_now_ms.load(Ordering::Acquire);
        if applied_ms == 0 || self.is_time_confirmed() { (applied_ms.max(clock_ms), 0) } else { (applied_ms, clock_ms) }
    }

    /// Returns the time to embed in new ids. Lists are sorted by id, so the embedded time must keep advancing even
    /// while cluster time is frozen.
    fn id_ms(&self) -> i64 {
        let (stamp_ms, unconfirmed_ms) = self.stamp();
        let frozen_ms = self.clock.monotonic_ms().saturating_sub(self.applied_now_since_ms.load(Ordering::Acquire));
        if unconfirmed_ms == 0 { stamp_ms } else { stamp_ms.saturating_add_unsigned(frozen_ms) }
    }

    /// Records that the process is running, so that a suspension can be detected.
    fn mark_awake(&self) {
        self.leader_contact.mark_awake(self.clock.now_ms(), self.is_time_confirmed());
    }

    pub(crate) fn time_ahead_ms(&self) -> i64 {
        self.now_ms().saturating_sub(self.clock.now_ms())
    }

    /// Returns a warning for operators if this node is the leader and its time is unconfirmed.
    fn time_notice(&self) -> Option<String> {
        if !self.board.leads() || self.is_time_confirmed() {
            return None;
        }
        let ahead_ms = self.time_ahead_ms();
        let why = if ahead_ms.max(0).unsigned_abs() > SMALL_STEP_MS {
            format!("the cluster's time is {} minutes ahead of the nodes' clocks", ahead_ms / 60_000)
        } else {
            "the nodes' clocks disagree, or none is synchronised".to_owned()
        };
        Some(format!(
            "time is unconfirmed: {why}. Work is accepted, and its receipts say that the time is unconfirmed; nothing \
             opens. Set the nodes' clocks (NTP). If they are right, run `lectern-monitor correct-time`"
        ))
    }
}

impl Node {
    /// Replicates a command and waits until this node has applied it. Only the leader accepts proposals. Sets the
    /// command's version and timestamp, and generates an id seed if the command has none.
    pub async fn propose(&self, command: Command) -> Result<Outcome, NodeError> {
        if matches!(command.body, Some(Body::SaveDraft(_))) && self.require_leader().is_ok() {
            self.shared.draft_pace.admit(&command.token_id).await;
        }
        self.wait_for_open_term().await?;
        self.propose_now(command).await
    }

    /// Waits until this node is the leader and has applied the opening command of its term. That command must come
    /// first because it records any outage: a period without a working leader, or one in which all nodes were suspended.
    async fn wait_for_open_term(&self) -> Result<(), NodeError> {
        self.shared.mark_awake();
        let mut term = self.require_leader()?;
        loop {
            if !self.shared.leader_contact.wait_until_open(term, OPENING_DEADLINE).await {
                return Err(NodeError::NoLeader);
            }
            // This node may have lost and regained leadership while waiting, so check the term again.
            let waited_for = std::mem::replace(&mut term, self.require_leader()?);
            if waited_for == term {
                return Ok(());
            }
        }
    }

    /// Returns the current term. Fails if this node is not the leader or is shutting down.
    fn require_leader(&self) -> Result<u64, NodeError> {
        if self.shared.stopping.load(Ordering::Acquire) {
            return Err(NodeError::Stopping);
        }
        match self.leader() {
            None => Err(NodeError::NoLeader),
            Some(leader) if !leader.is_self => Err(NodeError::NotLeader { leader: Some(leader) }),
            Some(_) => Ok(self.shared.board.term()),
        }
    }

    /// Like [`Node::propose`], but does not wait for the term's opening command. The opening command itself can
    /// therefore be proposed this way.
    async fn propose_now(&self, mut command: Command) -> Result<Outcome, NodeError> {
        self.require_leader()?;
        let size = command.encoded_len();
        if size > MAX_COMMAND_BYTES {
            return Err(NodeError::TooLarge);
        }
        let is_upload =
            matches!(command.body, Some(Body::BeginUpload(_) | Body::BeginPublicRun(_) | Body::PutChunk(_)));
        if is_upload && !self.shared.board.accepts_files() {
            return Err(NodeError::DisksFull);
        }
        let is_chunk = matches!(command.body, Some(Body::PutChunk(_)));
        let permit = if is_chunk {
            // The log must keep the entries after a snapshot until the snapshot has arrived. At full speed, uploads would
            // fill the log first, and the peer would need another snapshot.
            if self.shared.board.stats().is_sending_snapshot() {
                self.shared.chunk_pace.back_off(Instant::now());
            }
            let admitted = tokio::time::timeout(PROPOSAL_DEADLINE, self.shared.chunk_pace.admit(size)).await;
            let permit = admitted.map_err(|_| NodeError::Busy)?;
            // All nodes may have been suspended while the chunk was waiting. Such an outage must be recorded before the
            // chunk is proposed.
            self.wait_for_open_term().await?;
            permit
        } else {
            self.reserve_command(size)?
        };
        command.version = COMMAND_VERSION;
        (command.stamped_at_ms, command.unconfirmed_at_ms) = match command.body {
            Some(Body::CorrectTime(_)) => (self.shared.clock.now_ms(), 0),
            _ => self.shared.stamp(),
        };
        if command.id_seed.is_empty() {
            command.id_seed = ulid::Ulid::generate().to_string();
        }
        let began = Instant::now();
        let outcome = self.submit(command.encode_to_vec(), permit).await;
        let now = Instant::now();
        // Nobody waits for an autosave, so a slow one must not hold up the uploads of submissions.
        let is_draft = matches!(command.body, Some(Body::SaveDraft(_)));
        if is_chunk {
            self.shared.chunk_pace.record_chunk(now - began, now);
        } else if !is_draft && matches!(outcome, Ok(_) | Err(NodeError::OutcomeUnknown)) {
            self.shared.chunk_pace.record_command(now - began, now);
        }
        outcome
    }

    /// Proposes an entry to the replica and waits for the outcome of applying it.
    async fn submit(&self, data: Vec<u8>, permit: OwnedSemaphorePermit) -> Result<Outcome, NodeError> {
        let shared = &self.shared;
        let ticket = shared.proposals.register(Some(permit))?;
        let began = Instant::now();
        shared.inbox.push(Input::Propose { id: ticket.id, data });
        metrics::counter!("lectern_proposals_total").increment(1);
        let outcome = ticket.wait(PROPOSAL_DEADLINE, || NodeError::OutcomeUnknown, NodeError::OutcomeUnknown).await;
        if outcome.is_ok() {
            shared.board.stats().record_commit(began.elapsed());
        }
        outcome
    }

    /// Reserves in-flight bytes for a command other than a file chunk. Fails with `Busy` if the budget is used up.
    fn reserve_command(&self, size: usize) -> Result<OwnedSemaphorePermit, NodeError> {
        let size = u32::try_from(size).map_err(|_| NodeError::TooLarge)?;
        self.shared.command_budget.clone().try_acquire_many_owned(size).map_err(|_| NodeError::Busy)
    }

    /// Performs a linearizable read on any node. `f` receives the cluster time and a snapshot that includes every write
    /// acknowledged before this call. `f` runs on a thread that is allowed to block. The read starts immediately, even
    /// if the returned future isn't polled.
    pub fn read<T: Send + 'static>(
        &self,
        f: impl FnOnce(&dyn Store, i64) -> T + Send + 'static,
    ) -> impl Future<Output = Result<T, NodeError>> + Send {
        let (answer, answered) = oneshot::channel();
        // The callback is stored inside `shared`, so a strong reference would keep a stopped node's databases open.
        let shared = Arc::downgrade(&self.shared);
        let is_urgent = readers::is_urgent();
        let registered = self.shared.reads.on_answer(None, move |point| {
            match point.and_then(|()| shared.upgrade().ok_or(NodeError::Stopping)) {
                Ok(shared) => shared.run_query(is_urgent, f, answer),
                Err(problem) => {
                    let _caller_gone = answer.send(Err(problem));
                }
            }
        });
        if let Ok(id) = registered {
            self.shared.inbox.push(Input::Read { id });
        }
        async move { self.wait_for_read(registered?, answered).await }
    }

    /// Waits for the result of a linearizable read. The `QUERY_DEADLINE` timer only starts once `READ_DEADLINE` has
    /// passed, since most reads finish much sooner.
    async fn wait_for_read<T>(
        &self,
        id: RequestId,
        answered: oneshot::Receiver<Result<T, NodeError>>,
    ) -> Result<T, NodeError> {
        let mut answered = std::pin::pin!(answered);
        match tokio::time::timeout(READ_DEADLINE, &mut answered).await {
            Ok(answer) => return answer.unwrap_or(Err(NodeError::Stopping)),
            // Fail if the read is still waiting for the replica. Otherwise the query itself is just slow, so keep
            // waiting.
            Err(_) if self.shared.reads.is_pending(id) => {
                return Err(if self.leader().is_some() { NodeError::NoQuorum } else { NodeError::NoLeader });
            }
            Err(_) => {}
        }
        match tokio::time::timeout(QUERY_DEADLINE, answered).await {
            Ok(answer) => answer.unwrap_or(Err(NodeError::Stopping)),
            Err(_) => Err(NodeError::NoQuorum),
        }
    }

    /// Reads this node's local state, which may be stale. Use this only for results that are filtered afterwards or
    /// shown as stale.
    pub fn read_stale<T: Send + 'static>(
        &self,
        f: impl FnOnce(&dyn Store, i64) -> T + Send + 'static,
    ) -> impl Future<Output = Result<T, NodeError>> + Send {
        let (answer, answered) = oneshot::channel();
        self.shared.clone().run_query(readers::is_urgent(), f, answer);
        async move { answered.await.unwrap_or(Err(NodeError::Stopping)) }
    }

    /// Returns how stale a [`Node::read_stale`] result may be, in milliseconds, or `None` if that is unknown.
    pub(crate) fn state_age_ms(&self) -> Option<u64> {
        let last_command_at_ms = self.shared.applied_now_ms.load(Ordering::Acquire);
        let since_ms = self.shared.clock.now_ms().saturating_sub(last_command_at_ms).max(0);
        self.shared.board.state_age_ms(since_ms.unsigned_abs())
    }

    /// Creates a checkpoint of this node's state at `path`, which must not exist. Returns true if a majority answered
    /// in time. In that case, the checkpoint includes every write acknowledged before this call.
    pub(crate) async fn checkpoint(&self, path: PathBuf) -> Result<bool, CheckpointFailed> {
        if self.is_upgrading() {
            return Err(CheckpointFailed::Upgrading);
        }

        let confirmed = self.read(|_, _| ()).await.is_ok();
        let state = self.shared.state.current();
        tokio::task::spawn_blocking(move || state.checkpoint(&path)).await.map_err(|_| NodeError::Stopping)??;
        Ok(confirmed)
    }

    /// Returns how many full-size file chunks this node accepts per second while uploads back off.
    pub(crate) fn chunks_per_second(&self) -> usize {
        self.shared.chunk_pace.chunks_per_second()
    }

    /// Returns false if the cluster's disks are too full for more files.
    pub(crate) fn accepts_files(&self) -> bool {
        self.shared.board.accepts_files()
    }

    /// Returns the current leader, if known.
    pub fn leader(&self) -> Option<Contact> {
        self.shared.board.leader()
    }

    /// Returns true if this node has a leader, or has lacked one for no longer than an election takes.
    pub(crate) fn expects_leader(&self) -> bool {
        self.shared.board.had_leader_within(ELECTION_LIMIT)
    }

    /// Returns true while an upgrade keeps this node from using its state.
    pub(crate) fn is_upgrading(&self) -> bool {
        self.shared.board.is_upgrading()
    }

    /// Waits until no upgrade keeps this node from using its state.
    pub(crate) async fn upgraded(&self) {
        self.shared.board.upgraded().await;
    }

    pub(crate) fn leads(&self) -> bool {
        self.shared.board.leads()
    }

    /// Returns the peers that this node is connected to, with their client addresses.
    pub(crate) fn connected(&self) -> Vec<Contact> {
        self.shared.board.connected()
    }

    /// Records whether a call to a peer's client address succeeded. The result is reported to that peer.
    pub(crate) fn record_peer_call(&self, node_id: u64, succeeded: bool) {
        self.shared.board.set_peer_reachable(node_id, succeeded);
    }

    /// Returns true if the leader's client address has failed several probes in a row.
    pub(crate) fn is_leader_unreachable(&self) -> bool {
        self.leader().is_some_and(|leader| !self.shared.board.can_reach(leader.node_id))
    }

    /// Sets the email delivery warning shown to operators. An empty string clears it.
    pub(crate) fn set_mail_notice(&self, notice: String) {
        *self.shared.mail_notice.lock().unwrap_or_else(PoisonError::into_inner) = notice;
    }

    fn set_purge_notice(&self, notice: String) {
        *self.shared.purge_notice.lock().unwrap_or_else(PoisonError::into_inner) = notice;
    }

    /// Sets the search index, so that it is purged along with the other data. Later calls are ignored.
    pub(crate) fn set_finder(&self, finder: Option<Arc<SearchIndex>>) {
        self.shared.finder.get_or_init(|| finder);
    }

    /// Returns this node's own view of the cluster. Does not require a quorum.
    pub fn status(&self) -> GetStatusResponse {
        let shared = &self.shared;
        let found = shared.board.stats().damage();
        let damage = match shared.state.current().damaged_reads() {
            _ if !found.is_empty() => Some(found),
            0 => None,
            reads => Some(format!("{reads} reads of this node's disk found damage, so it checks the whole disk")),
        };
        let mail = shared.mail_notice.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let tls = shared.tls.as_ref().and_then(Tls::notice);
        let purge = shared.purge_notice.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let notices = [shared.time_notice(), shared.clock.notice(), tls, damage, Some(mail), Some(purge)];
        let time = ClusterTime { unconfirmed: !shared.is_time_confirmed(), ahead_ms: shared.time_ahead_ms() };
        let mut status = shared.board.status(self.now_ms(), time, notices.into_iter().flatten());
        if let Some(tls) = &shared.tls {
            let own = status.nodes.iter_mut().chain(&mut status.self_).filter_map(|node| node.maintenance.as_mut());
            own.for_each(|maintenance| tls.fill_status(maintenance));
        }
        status
    }

    /// Returns the newest `count` events that this node has witnessed, oldest first.
    pub(crate) fn witnessed_events(&self, count: usize) -> Vec<lectern_proto::v1::ClusterEvent> {
        self.shared.journal.newest(count)
    }

    /// Records that a read found corrupt data in the state.
    pub(crate) fn note_damage(&self) {
        self.shared.state.current().note_damage();
    }

    /// Returns true if a majority of the voters' clocks agree with this node's clock.
    pub(crate) fn clocks_agree(&self) -> bool {
        self.shared.board.clock().agreed
    }

    pub(crate) fn time_ahead_ms(&self) -> i64 {
        self.shared.time_ahead_ms()
    }

    /// Returns the last time at which the cluster is known to have had a leader with a confirmed clock.
    pub(crate) fn leaderless_since_ms(&self) -> i64 {
        self.shared.leader_contact.leaderless_since_ms(self.shared.applied_now_ms.load(Ordering::Acquire))
    }

    /// Returns a receiver that is notified whenever [`Node::status`] changes.
    pub fn status_changed(&self) -> watch::Receiver<()> {
        self.shared.board.changed()
    }

    pub(crate) fn watch_leadership(&self) -> watch::Receiver<Leadership> {
        self.shared.board.watch_leadership()
    }

    /// Returns a receiver that is true while this node has a leader and isn't stalled.
    pub(crate) fn watch_serving(&self) -> watch::Receiver<bool> {
        self.shared.board.watch_serving()
    }

    /// Returns the members, the leader and the elections. This costs much less than [`Node::status`].
    pub(crate) fn status_summary(&self) -> GetStatusResponse {
        self.shared.board.summary(self.now_ms())
    }

    pub(crate) fn applied_index(&self) -> u64 {
        self.shared.board.applied()
    }

    pub(crate) fn watcher_count(&self) -> usize {
        self.shared.events.watcher_count()
    }

    /// Subscribes to the events of entries after `after_index`. Pass 0 to receive only future events.
    pub fn subscribe(&self, after_index: u64) -> Subscription {
        Subscription::new(self.shared.events.clone(), after_index)
    }

    /// Returns the cluster time in Unix milliseconds. It follows this node's clock while the clock is confirmed, and is
    /// never earlier than the last applied timestamp.
    pub fn now_ms(&self) -> i64 {
        self.shared.now_ms()
    }

    /// Returns the time to embed in the ids that a command creates.
    pub(crate) fn id_ms(&self) -> i64 {
        self.shared.id_ms()
    }

    /// Returns this node's clock in Unix milliseconds, even if it is unconfirmed. Use this for times outside the
    /// replicated state.
    pub(crate) fn clock_ms(&self) -> i64 {
        self.shared.clock.now_ms()
    }

    /// Returns the median of the voters' clocks in Unix milliseconds. This node timestamps its authentication proofs
    /// with the median, because its own clock may be wrong.
    pub(crate) fn cluster_clock_ms(&self) -> i64 {
        self.shared.clock.system_ms().saturating_add(self.shared.board.clock().offset_ms)
    }

    /// Returns the two clock readings against which an authentication proof's timestamp is checked: the cluster's
    /// median clock and this node's own clock. This node's clock is included because an operator may have created the
    /// proof on this machine.
    pub(crate) fn proof_clocks_ms(&self) -> [i64; 2] {
        [self.cluster_clock_ms(), self.clock_ms()]
    }

    pub(crate) fn tls(&self) -> Option<&Tls> {
        self.shared.tls.as_ref()
    }

    /// Returns the cluster's id.
    pub fn cluster_id(&self) -> &str {
        self.shared.board.cluster_id()
    }

    /// Returns this node's id.
    pub fn node_id(&self) -> u64 {
        self.shared.board.node()
    }
}
