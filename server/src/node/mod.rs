//! One running node: the replica between its threads, and the handle that services use.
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
//! * The *raft thread* alone touches the replica. It never waits for a disk's sync, for apply or for the network. Where many
//!   proposals are on their way, the next ones gather in the inbox.
//! * The *log writer* merges all Persists that wait into one batch and one sync: group commit without a fixed delay.
//! * The *apply thread* alone writes the state: one batch for many entries. It answers the proposals of this node and
//!   publishes events.
//! * The *snapshot worker* makes checkpoints; streams send and stage them.
//! * The *fetcher* reads old entries for followers that fell behind; the *flusher* syncs the state before old entries go.
//! * The *purger* removes deleted data from all files.
//!
//! Invariants:
//! * A reply to a proposal comes from apply, after its batch is written: never from the log.
//! * A read runs on a snapshot taken after the replica said that its read point is applied (trap 14).
//! * A failed write or sync ends the process (trap 7); so does a panic in any thread.

mod apply_thread;
mod chunk_pace;
mod error;
mod events;
pub mod features;
mod fetcher;
mod flusher;
mod inbox;
mod leader_contact;
mod leader_tasks;
mod log_writer;
mod members;
mod membership;
mod node_status;
mod pending;
mod purger;
mod raft_thread;
mod readers;
mod room;
mod scrub;
mod snapshots;
mod start;
mod state_handle;
mod stats;

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicI64, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::{Duration, Instant};

use lectern_lms::Store;
use lectern_proto::COMMAND_VERSION;
use lectern_proto::internal::v1::{Command, Outcome, command::Body};
use lectern_proto::v1::{ClusterTime, GetStatusResponse};
use lectern_raft::{Input, Refused, RequestId};
use lectern_search_index::Finder;
use prost::Message;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, oneshot, watch};

use crate::cluster_identity::ClusterKeys;
use crate::peer::PeerKey;
use crate::throttle::Throttle;
use crate::tls::Tls;
use crate::wall_clock::{SMALL_STEP_MS, WallClock};
use chunk_pace::ChunkPace;
pub(crate) use error::CheckpointFailed;
pub use error::{Contact, NodeError};
use events::Events;
pub use events::{Feed, Subscription};
pub(crate) use inbox::Inbox;
use leader_contact::LeaderContact;
pub(crate) use members::{Members, Moment, shown as shown_token};
pub(crate) use node_status::{Member, REFUSED, StatusBoard};
use pending::Pending;
use readers::Readers;
pub(crate) use start::open_state;
pub use start::{Running, StartError, start};
use state_handle::StateHandle;
pub(crate) use stats::Moving;

/// The format of entries about the cluster that this program proposes.
const CLUSTER_ENTRY_VERSION: u32 = 1;
/// A command larger than this is refused: it would hold up everything behind it.
pub const MAX_COMMAND_BYTES: usize = 8 << 20;
/// Bytes of file chunks in the log but not yet applied: small commands are not queued behind more than this.
const CHUNK_BYTES_IN_FLIGHT: usize = 512 << 10;
/// Bytes of other commands on their way; above it a node is busy.
const COMMAND_BYTES_IN_FLIGHT: usize = 64 << 20;
/// Proposals, and reads, that may wait.
const MAX_WAITING_CALLS: usize = 4_096;
/// A proposal that is not applied by then has an unknown outcome.
const PROPOSAL_DEADLINE: Duration = Duration::from_secs(10);
/// A leader that has not opened its term by then takes no proposal.
const OPENING_DEADLINE: Duration = Duration::from_secs(2);
/// A read without a read point by then is refused.
const READ_DEADLINE: Duration = Duration::from_secs(3);
/// A query that takes so much longer is not waited for.
const QUERY_DEADLINE: Duration = Duration::from_secs(7);

/// A node, as its services see it. Clones are the same node.
#[derive(Clone)]
pub struct Node {
    shared: Arc<Shared>,
}

/// The state that the node's threads and its handle share.
pub(crate) struct Shared {
    pub(crate) inbox: Inbox,
    pub(crate) board: StatusBoard,
    pub(crate) clock: WallClock,
    proposals: Pending<Outcome>,
    reads: Pending<()>,
    readers: Readers,
    events: Arc<Events>,
    pub(crate) state: StateHandle,
    /// Largest stamp applied.
    applied_now_ms: AtomicI64,
    /// Since when it is that one, by the clock that is set by nobody.
    applied_now_since_ms: AtomicU64,
    leader_contact: LeaderContact,
    /// The members of the cluster, as applied.
    pub(crate) members: watch::Sender<Arc<Members>>,
    /// The term that this node leads and is ready in; 0 while there is none.
    leading: watch::Sender<u64>,
    /// A problem with mail, for operators; empty if there is none.
    mail_notice: Mutex<String>,
    /// Why the last purge failed; empty if it didn't.
    purge_notice: Mutex<String>,
    /// The search index, if this node has one. Set when the services start.
    finder: OnceLock<Option<Arc<Finder>>>,
    /// No proposals are taken any more.
    stopping: AtomicBool,
    /// The threads end.
    stopped: AtomicBool,
    /// Bytes of commands, and of chunks, that may be on their way.
    command_room: Arc<Semaphore>,
    chunk_room: Arc<Semaphore>,
    chunk_pace: ChunkPace,
    /// Snapshots to all peers go through this one.
    pub(crate) snapshot_throttle: Throttle,
    pub(crate) keys: ClusterKeys,
    epoch: u64,
    pub(crate) peer_key: PeerKey,
    /// The certificates for connections, if there are any.
    pub(crate) tls: Option<Tls>,
}

impl Shared {
    /// Why the replica did not do something, for the caller.
    fn refusal(&self, why: Refused) -> NodeError {
        match why {
            Refused::NotLeader { leader: 0 } => NodeError::NoLeader,
            Refused::NotLeader { leader } => NodeError::NotLeader { leader: self.board.contact(leader) },
            Refused::Busy => NodeError::Busy,
            Refused::Clock => NodeError::Clock,
            Refused::TooLarge => NodeError::TooLarge,
        }
    }

    /// Answers a query on one snapshot of the state as it is when its turn comes.
    fn run<T: Send + 'static>(
        self: Arc<Self>,
        query: impl FnOnce(&dyn Store, i64) -> T + Send + 'static,
        answer: oneshot::Sender<Result<T, NodeError>>,
    ) {
        let work = move |shared: &Self| {
            if !answer.is_closed() {
                let _caller_gone = answer.send(Ok(query(&shared.state.current().read(), shared.now_ms())));
            }
        };
        let shared = self.clone();
        self.readers.run(move || work(&shared));
    }

    fn is_stopped(&self) -> bool {
        self.stopped.load(Ordering::Acquire)
    }

    /// Returns whether anybody gets through to this node: its certificate has not expired, and others do.
    pub(crate) fn is_callable(&self) -> bool {
        !self.tls.as_ref().is_some_and(Tls::has_expired) && self.board.is_called()
    }

    /// Returns whether time passes in the state by this node's clock. Where the state's is ahead, it waits until the
    /// clock has come there, or an operator corrects it.
    fn is_time_confirmed(&self) -> bool {
        let ahead_ms = self.applied_now_ms.load(Ordering::Acquire).saturating_sub(self.clock.now_ms());
        self.board.is_time_confirmed() && !self.clock.is_unjudged() && ahead_ms.max(0).unsigned_abs() <= SMALL_STEP_MS
    }

    /// Time in the state is this now.
    fn time_applied(&self, now_ms: i64) {
        let before_ms = self.applied_now_ms.swap(now_ms, Ordering::AcqRel);
        if now_ms != before_ms {
            self.applied_now_since_ms.store(self.clock.monotonic_ms(), Ordering::Release);
        }
        // The first time of a cluster, or one that an operator has corrected, says nothing of clocks that were near another.
        if before_ms == 0 || now_ms < before_ms {
            self.clock.follow(now_ms, true);
        }
    }

    /// Cluster time: see [`Node::now_ms`].
    fn now_ms(&self) -> i64 {
        self.stamp().0
    }

    /// Returns what a command is stamped with; and what the clock says, where that is not confirmed. The clock that a
    /// cluster is founded by is believed.
    fn stamp(&self) -> (i64, i64) {
        // Read first: a clock that was moved far is unjudged before.
        let clock_ms = self.clock.now_ms();
        let applied_ms = self.applied_now_ms.load(Ordering::Acquire);
        if applied_ms == 0 || self.is_time_confirmed() { (applied_ms.max(clock_ms), 0) } else { (applied_ms, clock_ms) }
    }

    /// The time in new ids, by whose order lists are sorted: it goes on while the state's stands still.
    fn id_ms(&self) -> i64 {
        let (stamp_ms, unconfirmed_ms) = self.stamp();
        let stood_ms = self.clock.monotonic_ms().saturating_sub(self.applied_now_since_ms.load(Ordering::Acquire));
        if unconfirmed_ms == 0 { stamp_ms } else { stamp_ms.saturating_add_unsigned(stood_ms) }
    }

    /// This process is at work.
    fn awake(&self) {
        self.leader_contact.awake(self.clock.now_ms(), self.is_time_confirmed());
    }

    /// Returns how far cluster time is ahead of this node's clock.
    pub(crate) fn time_ahead_ms(&self) -> i64 {
        self.now_ms().saturating_sub(self.clock.now_ms())
    }

    /// Returns what an operator should know of the cluster's time, where this node leads.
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
    /// Replicates a command and waits until this node has applied it. Only the leader takes proposals. The command's
    /// version and stamp are set here, and its id seed where it is empty.
    pub async fn propose(&self, command: Command) -> Result<Outcome, NodeError> {
        self.opened().await?;
        self.propose_now(command).await
    }

    /// Waits until this node leads in a term that is open: the first command of a term is its opening, so that no outage is
    /// lost between two leaders, nor while all nodes sleep.
    async fn opened(&self) -> Result<(), NodeError> {
        self.shared.awake();
        let mut term = self.takes_proposals()?;
        loop {
            if !self.shared.leader_contact.opened(term, OPENING_DEADLINE).await {
                return Err(NodeError::NoLeader);
            }
            // This node may have led, followed and led again while it waited.
            let waited_for = std::mem::replace(&mut term, self.takes_proposals()?);
            if waited_for == term {
                return Ok(());
            }
        }
    }

    /// The term in which this node leads, unless it is about to stop.
    fn takes_proposals(&self) -> Result<u64, NodeError> {
        if self.shared.stopping.load(Ordering::Acquire) {
            return Err(NodeError::Stopping);
        }
        match self.leader() {
            None => Err(NodeError::NoLeader),
            Some(leader) if !leader.is_self => Err(NodeError::NotLeader { leader: Some(leader) }),
            Some(_) => Ok(self.shared.board.term()),
        }
    }

    /// As [`Node::propose`], also for the command that opens the term.
    async fn propose_now(&self, mut command: Command) -> Result<Outcome, NodeError> {
        self.takes_proposals()?;
        let size = command.encoded_len();
        if size > MAX_COMMAND_BYTES {
            return Err(NodeError::TooLarge);
        }
        let brings_files = matches!(command.body, Some(Body::BeginUpload(_) | Body::PutChunk(_)));
        if brings_files && !self.shared.board.takes_files() {
            return Err(NodeError::DisksFull);
        }
        let is_chunk = matches!(command.body, Some(Body::PutChunk(_)));
        let room = if is_chunk {
            let room = self.chunk_room(size).await?;
            // It may have waited through a sleep of all nodes, which is to be told of first.
            self.opened().await?;
            room
        } else {
            self.shared.chunk_pace.other(self.shared.clock.monotonic_ms());
            self.command_room(size)?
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
        let outcome = self.submit(command.encode_to_vec(), room).await;
        if is_chunk {
            self.shared.chunk_pace.took(began.elapsed());
        }
        outcome
    }

    /// Hands an entry to the replica and waits for what apply makes of it.
    async fn submit(&self, data: Vec<u8>, room: OwnedSemaphorePermit) -> Result<Outcome, NodeError> {
        let shared = &self.shared;
        let ticket = shared.proposals.register(Some(room))?;
        let began = Instant::now();
        shared.inbox.push(Input::Propose { id: ticket.id, data });
        metrics::counter!("lectern_proposals_total").increment(1);
        let outcome = ticket.wait(PROPOSAL_DEADLINE, || NodeError::OutcomeUnknown, NodeError::OutcomeUnknown).await;
        if outcome.is_ok() {
            shared.board.stats().committed(began.elapsed());
        }
        outcome
    }

    /// Room for any other command: a node that has none is busy.
    fn command_room(&self, size: usize) -> Result<OwnedSemaphorePermit, NodeError> {
        let size = u32::try_from(size).map_err(|_| NodeError::TooLarge)?;
        self.shared.command_room.clone().try_acquire_many_owned(size).map_err(|_| NodeError::Busy)
    }

    /// Room for a chunk. It is given back when the chunk's proposal has ended, whether its caller still waits or not.
    async fn chunk_room(&self, size: usize) -> Result<OwnedSemaphorePermit, NodeError> {
        let permits = u32::try_from(size.min(CHUNK_BYTES_IN_FLIGHT)).expect("the limit fits in 32 bits");
        let shared = &self.shared;
        let room = shared.chunk_room.clone().acquire_many_owned(permits);
        match tokio::time::timeout(PROPOSAL_DEADLINE, room).await {
            Ok(Ok(room)) => {
                shared.chunk_pace.wait(size, shared.clock.monotonic_ms()).await;
                Ok(room)
            }
            Ok(Err(_)) => Err(NodeError::Stopping),
            Err(_) => Err(NodeError::Busy),
        }
    }

    /// Reads linearizably, on any node: `f` sees one snapshot that has everything acknowledged before this call, and
    /// gets cluster time. It runs on a thread that may block. The read is under way when this returns, so the caller
    /// need not poll the answer to start it.
    pub fn read<T: Send + 'static>(
        &self,
        f: impl FnOnce(&dyn Store, i64) -> T + Send + 'static,
    ) -> impl Future<Output = Result<T, NodeError>> + Send {
        let (answer, answered) = oneshot::channel();
        // The callback is kept inside `shared`: a strong reference would keep the databases of a stopped node open.
        let shared = Arc::downgrade(&self.shared);
        let asked = self.shared.reads.on_answer(None, move |point| {
            match point.and_then(|()| shared.upgrade().ok_or(NodeError::Stopping)) {
                Ok(shared) => shared.run(f, answer),
                Err(problem) => {
                    let _caller_gone = answer.send(Err(problem));
                }
            }
        });
        if let Ok(id) = asked {
            self.shared.inbox.push(Input::Read { id });
        }
        async move { self.answer_in_time(asked?, answered).await }
    }

    /// The answer to a linearizable read. One clock runs at a time: most answers come long before the first runs out.
    async fn answer_in_time<T>(
        &self,
        id: RequestId,
        answered: oneshot::Receiver<Result<T, NodeError>>,
    ) -> Result<T, NodeError> {
        let mut answered = std::pin::pin!(answered);
        match tokio::time::timeout(READ_DEADLINE, &mut answered).await {
            Ok(answer) => return answer.unwrap_or(Err(NodeError::Stopping)),
            // There is no point to read at. A query that merely takes its time has one, and is waited for.
            Err(_) if self.shared.reads.waits(id) => {
                return Err(if self.leader().is_some() { NodeError::NoQuorum } else { NodeError::NoLeader });
            }
            Err(_) => {}
        }
        match tokio::time::timeout(QUERY_DEADLINE, answered).await {
            Ok(answer) => answer.unwrap_or(Err(NodeError::Stopping)),
            Err(_) => Err(NodeError::NoQuorum),
        }
    }

    /// Reads this node's state as it is, which may be old: for what is filtered or shown as such.
    pub fn read_stale<T: Send + 'static>(
        &self,
        f: impl FnOnce(&dyn Store, i64) -> T + Send + 'static,
    ) -> impl Future<Output = Result<T, NodeError>> + Send {
        let (answer, answered) = oneshot::channel();
        self.shared.clone().run(f, answer);
        async move { answered.await.unwrap_or(Err(NodeError::Stopping)) }
    }

    /// Returns how old what [`Node::read_stale`] reads may be, in milliseconds; `None` where that cannot be told.
    pub(crate) fn state_age_ms(&self) -> Option<u64> {
        let last_command_at_ms = self.shared.applied_now_ms.load(Ordering::Acquire);
        let since_ms = self.shared.clock.now_ms().saturating_sub(last_command_at_ms).max(0);
        self.shared.board.state_age_ms(since_ms.unsigned_abs())
    }

    /// Makes a checkpoint of this node's state at `path`, which must not exist. Where a majority confirms it in time, which is
    /// told, the checkpoint holds everything that was acknowledged before this call.
    pub(crate) async fn checkpoint(&self, path: PathBuf) -> Result<bool, CheckpointFailed> {
        let confirmed = self.read(|_, _| ()).await.is_ok();
        let state = self.shared.state.current();
        tokio::task::spawn_blocking(move || state.checkpoint(&path)).await.map_err(|_| NodeError::Stopping)??;
        Ok(confirmed)
    }

    /// Returns how many whole chunks of files this node accepts in a second.
    pub(crate) fn chunks_per_second(&self) -> usize {
        self.shared.chunk_pace.chunks_per_second()
    }

    /// Returns who leads, where known.
    pub fn leader(&self) -> Option<Contact> {
        self.shared.board.leader()
    }

    /// Returns whether this node leads.
    pub(crate) fn leads(&self) -> bool {
        self.shared.board.leads()
    }

    /// The other nodes that this one is connected to, and where clients call them.
    pub(crate) fn connected(&self) -> Vec<Contact> {
        self.shared.board.connected()
    }

    /// Reports whether calls to another node's client address succeed. The other node is told.
    pub(crate) fn called(&self, node_id: u64, got_through: bool) {
        self.shared.board.peer_called(node_id, got_through);
    }

    /// Tells operators something about mail, or that all is well.
    pub(crate) fn set_mail_notice(&self, notice: String) {
        *self.shared.mail_notice.lock().unwrap_or_else(PoisonError::into_inner) = notice;
    }

    fn set_purge_notice(&self, notice: String) {
        *self.shared.purge_notice.lock().unwrap_or_else(PoisonError::into_inner) = notice;
    }

    /// Sets the search index that purges include. Later calls are ignored.
    pub(crate) fn set_finder(&self, finder: Option<Arc<Finder>>) {
        self.shared.finder.get_or_init(|| finder);
    }

    /// This node's own view of the cluster; needs no quorum.
    pub fn status(&self) -> GetStatusResponse {
        let shared = &self.shared;
        let damage = match shared.state.current().damaged_reads() {
            0 => None,
            reads => Some(format!("{reads} reads of this node's disk found damage, so it checks the whole disk")),
        };
        let mail = shared.mail_notice.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let tls = shared.tls.as_ref().and_then(Tls::notice);
        let purge = shared.purge_notice.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let notices = [shared.time_notice(), shared.clock.notice(), tls, damage, Some(mail), Some(purge)];
        let time = ClusterTime { unconfirmed: !shared.is_time_confirmed(), ahead_ms: shared.time_ahead_ms() };
        shared.board.status(self.now_ms(), time, notices.into_iter().flatten())
    }

    /// Something that was read of the state is not what was written.
    pub(crate) fn note_damage(&self) {
        self.shared.state.current().note_damage();
    }

    /// Returns whether a majority of the voters' clocks agrees with this node's.
    pub(crate) fn clocks_agree(&self) -> bool {
        self.shared.board.clock().agreed
    }

    /// Returns how far cluster time is ahead of this node's clock.
    pub(crate) fn time_ahead_ms(&self) -> i64 {
        self.shared.time_ahead_ms()
    }

    /// Since when there was no leader that knew the time.
    pub(crate) fn leaderless_since_ms(&self) -> i64 {
        self.shared.leader_contact.leaderless_since_ms(self.shared.applied_now_ms.load(Ordering::Acquire))
    }

    /// Wakes whenever what [`Node::status`] says has changed.
    pub fn status_changed(&self) -> watch::Receiver<()> {
        self.shared.board.changed()
    }

    /// Returns whether this node knows a leader.
    pub(crate) fn led(&self) -> watch::Receiver<bool> {
        self.shared.board.led()
    }

    /// Events of the entries after `after_index`; 0: from now.
    pub fn subscribe(&self, after_index: u64) -> Subscription {
        Subscription::new(self.shared.events.clone(), after_index)
    }

    /// Cluster time, Unix milliseconds: this node's clock while it is confirmed, and never less than the last applied
    /// stamp.
    pub fn now_ms(&self) -> i64 {
        self.shared.now_ms()
    }

    /// The time for the ids that a command makes.
    pub(crate) fn id_ms(&self) -> i64 {
        self.shared.id_ms()
    }

    /// This node's clock, Unix milliseconds, confirmed or not: for what has to do with the time outside of the state.
    pub(crate) fn clock_ms(&self) -> i64 {
        self.shared.clock.now_ms()
    }

    /// The median clock of the cluster's voters, Unix milliseconds: what this node proves to others goes by it, as its own
    /// clock may be wrong.
    pub(crate) fn cluster_clock_ms(&self) -> i64 {
        self.shared.clock.system_ms().saturating_add(self.shared.board.clock().offset_ms)
    }

    /// The clocks by which a proof may have been made just now: the cluster's, and the one of this node's machine, where an
    /// operator may be.
    pub(crate) fn proof_clocks_ms(&self) -> [i64; 2] {
        [self.cluster_clock_ms(), self.clock_ms()]
    }

    /// The node's certificates, where it has some.
    pub(crate) fn tls(&self) -> Option<&Tls> {
        self.shared.tls.as_ref()
    }

    /// The cluster's id.
    pub fn cluster_id(&self) -> &str {
        self.shared.board.cluster_id()
    }

    /// This node's number.
    pub fn node_id(&self) -> u64 {
        self.shared.board.node()
    }
}
