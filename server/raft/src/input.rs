//! Inputs: the events that the driver (the server or the simulator) reports to the replica.

use raft::eraftpb::Entry;

use crate::{Greeting, Hello, LinkReport, NodeId, Origin, PacketProbe, Sighting, Trust, membership::Roster};

/// The caller's ID for a proposal or a read. The ID must be unique while the request is pending. The replica includes
/// the ID in its replies.
pub type RequestId = u64;

/// An event for the replica to process. The current time is passed separately, in milliseconds on a monotonic clock.
#[derive(Clone, Debug)]
pub enum Input {
    /// One tick of the replica's clock has passed.
    Tick,
    /// A peer started a handshake. The replica accepts or rejects it with [`crate::Effect::Welcome`].
    Hello {
        /// Distinguishes this handshake from earlier ones by the same peer. The reply repeats this value.
        connection: u64,
        /// The peer's handshake message.
        greeting: Greeting,
    },
    /// A peer rejected this node's handshake, because this node was removed or the cluster was recovered without it.
    HelloRejected {
        /// The peer's identity.
        by: Hello,
    },
    /// An authenticated peer refused this node. Its greeting may show that this node has lost history.
    RefusedBy(Greeting),
    /// A connected peer reported its progress.
    PeerSeen {
        /// The reporting peer.
        peer: NodeId,
        /// The report, with the incarnation and run from the handshake of the stream that carried it.
        sighting: Sighting,
    },
    /// A peer answered a probe.
    RoundTrip {
        /// The peer that answered.
        peer: NodeId,
        /// How long the answer took.
        ms: u64,
    },
    /// A Raft message arrived from a peer whose handshake was accepted.
    Message {
        /// The sender, as identified by its handshake.
        from: NodeId,
        /// An encoded `eraftpb::Message`.
        bytes: Vec<u8>,
    },
    /// The connection to a peer broke or was refused.
    PeerLost {
        /// The unreachable peer.
        peer: NodeId,
        /// True if the connection was refused, which means that the peer's process is not running.
        refused: bool,
    },
    /// A command to replicate.
    Propose {
        /// Identifies the proposal in the [`crate::Reply`].
        id: RequestId,
        /// The encoded command, which the replica does not interpret. Must not be empty.
        data: Vec<u8>,
    },
    /// A manual configuration change to replicate. Automatic changes come from [`crate::membership`] instead.
    ///
    /// The entry arrives in [`crate::Effect::Apply`] as a configuration, or as an empty entry if Raft refused it (trap
    /// 4 in `tests/README.md`).
    Configure {
        /// Identifies the change in the [`crate::Reply`].
        id: RequestId,
        /// The change to propose. An empty change exits a joint configuration.
        change: raft::eraftpb::ConfChangeV2,
    },
    /// The cluster's members, as stored in the state machine. Send this input at startup, after installing a snapshot,
    /// and after each change. If an entry changes the roster, send the new roster before that entry's
    /// [`Input::Applied`]. See [`crate::membership`].
    Roster(Roster),
    /// Requests a read index for a linearizable read.
    Read {
        /// Identifies the read in the [`crate::Reply`].
        id: RequestId,
    },
    /// The [`crate::Effect::Persist`] with this number is durable, as are all earlier ones.
    Persisted(u64),
    /// The state machine has applied everything up to this index (not necessarily synced).
    Applied {
        /// The last applied index.
        index: u64,
    },
    /// A [`crate::Effect::FetchEntries`] succeeded or failed.
    EntriesFetched {
        /// The ID of the fetch.
        fetch: u64,
        /// The result of [`crate::read_entries`].
        result: Result<Vec<Entry>, String>,
    },
    /// A [`crate::Effect::MakeSnapshot`] succeeded or failed.
    SnapshotMade {
        /// The follower that the snapshot is for.
        to: NodeId,
        /// The snapshot's metadata, or an error message. The metadata must be read from the snapshot itself.
        result: Result<SnapshotMeta, String>,
    },
    /// A [`crate::Effect::SendSnapshot`] has made progress. Reporting this once a second is enough. A transfer with no
    /// progress for [`crate::Config::snapshot_stall_ms`] is abandoned.
    SnapshotProgress {
        /// The follower receiving the snapshot.
        to: NodeId,
        /// The ID of the checkpoint being sent.
        id: String,
    },
    /// A [`crate::Effect::SendSnapshot`] succeeded or failed.
    SnapshotSent {
        /// The follower that the snapshot was sent to.
        to: NodeId,
        /// The ID of the checkpoint.
        id: String,
        /// True if the follower staged and verified the whole snapshot.
        ok: bool,
    },
    /// A snapshot from a peer has been staged and verified. The replica decides whether to install it.
    SnapshotStaged {
        /// The name of the staged directory.
        id: String,
        /// The peer that sent the snapshot.
        from: NodeId,
        /// An encoded `eraftpb::Message` of type `MsgSnapshot`.
        bytes: Vec<u8>,
    },
    /// A [`crate::Effect::Convert`] is complete.
    Converted {
        /// The name of the staged directory.
        id: String,
    },
    /// A [`crate::Effect::Install`] or [`crate::Effect::SwitchState`] is complete: its `switch` batch is durable and the
    /// state machine uses the new state.
    SnapshotInstalled {
        /// The name of the staged directory.
        id: String,
        /// The origin that the new state records.
        origin: Origin,
    },
    /// The batch of a [`crate::Effect::Compact`] has been written.
    Compacted {
        /// The index of the last deleted entry.
        through: u64,
    },
    /// Remove the entries up to this index from the log, even if the retention policy would keep them. The removal
    /// waits until the entries are applied and durable, and no snapshot transfer needs them.
    CompactThrough {
        /// The last entry to remove.
        index: u64,
    },
    /// Asks the leader to transfer leadership to another voter.
    Transfer {
        /// The new leader, or `None` for the most up-to-date voter.
        to: Option<NodeId>,
    },
    /// Reports the state hash of this node or a peer, to detect replicas that have diverged.
    StateHash {
        /// The node that computed the hash.
        node: NodeId,
        /// The last entry that the hash covers.
        index: u64,
        /// The value of the hash chain at `index`.
        hash: [u8; 32],
    },
    /// A peer reported its applied index. From now on, that peer's log must always reach at least this index.
    PeerApplied {
        /// The reporting peer.
        peer: NodeId,
        /// The peer's last applied index.
        index: u64,
    },
    /// The difference between a peer's system clock and this node's stamping clock (the clock that timestamps
    /// commands), in milliseconds.
    ClockOffset {
        /// The peer whose clock was measured.
        peer: NodeId,
        /// The peer's time minus this node's time.
        offset_ms: i64,
        /// The evidence that the peer's clock is right.
        trust: Trust,
    },
    /// The difference between this node's system clock and its stamping clock (the clock that timestamps commands).
    /// Send this input at least once per tick while the difference is not 0.
    SystemClock {
        /// The system clock's time minus the stamping clock's time.
        ahead_ms: i64,
        /// The evidence that the system clock is right.
        trust: Trust,
    },
    /// Reports whether this node or a peer has enough free disk space. Nodes are assumed to have enough until reported
    /// otherwise.
    DiskSpace {
        /// The node that the report is about.
        node: NodeId,
        /// True if the node's free space exceeds its reserve.
        enough: bool,
    },
    /// Reports whether clients and forwarding nodes can reach this node or a peer. Nodes are assumed to be reachable
    /// until reported otherwise.
    Callable {
        /// The node that the report is about.
        node: NodeId,
        /// True if calls can reach the node.
        callable: bool,
    },
    /// The peers whose bulk connection to this node has delivered bytes within [`crate::LINK_SILENCE_MS`]. Any byte
    /// counts, also part of a message or a keep-alive ping.
    Receiving(Vec<NodeId>),
    /// This node has probed its link to a peer. When the leader's link is lossy, the driver must probe the others again.
    Probed(PacketProbe),
    /// A peer sent its [`crate::Replica::link_report`].
    Links {
        /// The reporting peer.
        peer: NodeId,
        /// The peer's report.
        report: LinkReport,
    },
}

/// Identifies a snapshot and the log position it was taken at.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SnapshotMeta {
    /// The driver's ID for the checkpoint.
    pub id: String,
    /// The last applied index in the snapshot.
    pub index: u64,
    /// The term of the entry at `index`.
    pub term: u64,
    /// The snapshot's Raft configuration, as an encoded `eraftpb::ConfState`.
    pub conf_state: Vec<u8>,
}
