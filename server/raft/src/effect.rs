//! Effects: the actions that the replica asks its driver (the server or the simulator) to execute, in order.

use raft::eraftpb::{ConfState, Entry, HardState};

use crate::{Hello, HelloRejection, Mark, NodeId, Op, RequestId, disk::Batch, format};

/// An action that the replica's driver must execute.
#[derive(Clone, Debug)]
pub enum Effect {
    /// Write `batch` to the log's disk, sync if `must_sync` is set, then report [`crate::Input::Persisted`].
    /// Consecutive batches may be merged, in order, into one write and one sync. After a merge, report only the last
    /// batch's sequence number.
    Persist(Persist),
    /// Send a Raft message on the ordered stream to a peer. Messages may be lost. Report `PeerLost` if the stream
    /// breaks.
    Send {
        /// The recipient.
        to: NodeId,
        /// An encoded `eraftpb::Message`.
        bytes: Vec<u8>,
        /// True for heartbeats, votes and their responses, which must not be queued behind bulk data.
        urgent: bool,
    },
    /// Apply these committed entries to the state machine, in order, then report `Applied`.
    Apply(Vec<Committed>),
    /// Read entries on another thread with [`crate::read_entries`], then report `EntriesFetched`.
    FetchEntries {
        /// The ID of this fetch, to be passed back in `EntriesFetched`.
        fetch: u64,
        /// The first index to read.
        low: u64,
        /// One past the last index.
        high: u64,
    },
    /// Create a checkpoint of the state for a follower that is too far behind, then report `SnapshotMade`.
    MakeSnapshot {
        /// The follower that needs the snapshot.
        to: NodeId,
        /// The minimum applied index that the checkpoint must have.
        at_least: u64,
    },
    /// Stream a checkpoint and its Raft message to a follower. Report `SnapshotProgress` during the transfer and
    /// `SnapshotSent` at the end.
    SendSnapshot {
        /// The recipient.
        to: NodeId,
        /// The ID of the checkpoint to send.
        id: String,
        /// An encoded `eraftpb::Message`, sent with the checkpoint. The follower passes the message to Raft once the
        /// checkpoint is staged.
        bytes: Vec<u8>,
    },
    /// Install a staged snapshot that Raft has accepted.
    ///
    /// Wait for pending entries to be applied, then open the staged directory as the state. Write and sync the `switch`
    /// batch, which makes the change permanent. Then report `SnapshotInstalled`.
    Install {
        /// The ID of the staged snapshot.
        id: String,
        /// The index of the snapshot's last entry.
        index: u64,
        /// The term of the snapshot's last entry.
        term: u64,
        /// The Raft configuration in the snapshot.
        conf_state: ConfState,
        /// The atomic batch for the log's disk. It deletes all entries, and sets the state directory's name, the
        /// truncated index and term, and the hard state.
        switch: Batch,
    },
    /// Convert a checkpoint of the state to [`crate::Config::format`], and leave the state itself as it is. Give the
    /// result a tentative [`crate::Origin`], sync it, stage it like a snapshot, and report `Converted`.
    Convert {
        /// The mark of the converted state.
        mark: Mark,
    },
    /// Switch to a staged state in the same way as for [`Effect::Install`]. The log keeps its entries, and may be written
    /// meanwhile.
    SwitchState {
        /// The ID of the staged state.
        id: String,
        /// The last entry that the staged state has applied.
        index: u64,
        /// The batch for the log's disk, which sets the state directory's name.
        switch: Batch,
    },
    /// Delete a staged snapshot that Raft ignored, or a checkpoint that no follower needs any more. Cancel its transfer
    /// if one is running. Ignore unknown IDs.
    DiscardSnapshot {
        /// The ID of the snapshot or checkpoint.
        id: String,
    },
    /// Compact the log. Sync the state machine's disk first (trap 24 in `tests/README.md`), then write `batch` to the
    /// log's disk, then report `Compacted`.
    Compact {
        /// The index of the last entry to delete.
        through: u64,
        /// The changes to write.
        batch: Batch,
    },
    /// Answer a peer's `Hello` by accepting or rejecting it.
    Welcome {
        /// The connection ID from the `Hello` input.
        connection: u64,
        /// The peer that sent the `Hello`.
        peer: NodeId,
        /// The reply to the handshake: this node's identity if the peer is accepted, or else a rejection for the peer
        /// to display.
        result: Result<Hello, HelloRejection>,
    },
    /// Close all connections from a peer. Either the peer was removed from the cluster, or its disk has been replaced
    /// since it joined. The peer is told the reason when it reconnects. See traps 20 and 6 in `tests/README.md`.
    Disconnect {
        /// The peer to disconnect.
        peer: NodeId,
    },
    /// Move the clock that timestamps commands.
    MoveClock {
        /// How far to move the clock. Positive values move it forward.
        by_ms: i64,
    },
    /// Deliver the reply to a proposal or a read.
    Reply(Reply),
    /// The role, term or leader changed. Emitted before any reply or entry that depends on the change.
    RoleChanged(RoleChange),
    /// Stop the process. The message tells the operator what happened and what to do.
    Stop(String),
}

/// A write to the log's disk. See [`Effect::Persist`].
#[derive(Clone, Debug, PartialEq)]
pub struct Persist {
    /// The write's sequence number, which increases by one with each write.
    pub number: u64,
    /// Before appending, delete the entry at this index and all later entries.
    pub truncate_from: Option<u64>,
    /// The new hard state, if it changed.
    pub hard_state: Option<HardState>,
    /// True if the write must be synced before it is reported as persisted.
    pub must_sync: bool,
    /// The changes above and the new entries, encoded in the log's format. They must be written atomically (trap 8 in
    /// `tests/README.md`).
    pub batch: Batch,
}

impl Persist {
    /// Decodes the entries that the write appends. Only tests need them, so the write carries no second copy.
    #[must_use]
    pub fn entries(&self) -> Vec<Entry> {
        let first_key = format::entry_key(0);
        let entry_keys = first_key.as_slice()..format::ENTRIES_END;
        let decode = |op: &Op| match op {
            Op::Put(key, value) if entry_keys.contains(&key.as_slice()) => {
                Some(format::decode_entry(key, value).expect("the log encoded this entry"))
            }
            _ => None,
        };
        self.batch.ops.iter().filter_map(decode).collect()
    }
}

/// A committed entry for the state machine.
#[derive(Clone, Debug, PartialEq)]
pub struct Committed {
    /// The entry's log index.
    pub index: u64,
    /// The entry's term.
    pub term: u64,
    /// The entry's content.
    pub kind: CommittedKind,
    /// The ID of the proposal, if the entry was proposed on this node.
    pub proposal: Option<RequestId>,
}

/// The content of a [`Committed`] entry.
#[derive(Clone, Debug, PartialEq)]
pub enum CommittedKind {
    /// An encoded command for the state machine.
    Command(Vec<u8>),
    /// A no-op: a new leader's first entry, or a membership change that Raft refused (trap 4 in `tests/README.md`).
    Empty,
    /// The configuration in effect from this entry on. It must be stored in the same batch as the applied index (trap
    /// 18 in `tests/README.md`).
    Configuration(ConfState),
    /// The cluster has settled on this state's conversion, so its [`crate::Origin`] is no longer tentative.
    Settled,
}

/// The replica's reply to a proposal or a read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The proposal was appended to this leader's log. Its outcome arrives later with `Apply`.
    Appended {
        /// The proposal's ID.
        id: RequestId,
        /// The index of the new entry.
        index: u64,
        /// The term of the new entry.
        term: u64,
    },
    /// The proposal was refused and will never take effect.
    ProposalRefused {
        /// The proposal's ID.
        id: RequestId,
        /// The reason for the refusal.
        why: Refused,
    },
    /// The proposal may or may not take effect, because this node lost leadership after appending the proposal to the
    /// log.
    OutcomeUnknown {
        /// The proposal's ID.
        id: RequestId,
    },
    /// The read may now run on the latest state, because the state machine has applied at least `index`.
    ReadReady {
        /// The read's ID.
        id: RequestId,
        /// The read index that the leader confirmed.
        index: u64,
    },
    /// The read was refused because no read index could be obtained.
    ReadRefused {
        /// The read's ID.
        id: RequestId,
        /// The reason for the refusal.
        why: Refused,
    },
}

/// The reason why a proposal or a read was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refused {
    /// This node is not the leader.
    NotLeader {
        /// The current leader, or 0 if none is known.
        leader: NodeId,
    },
    /// Too many requests or bytes are in flight.
    Busy,
    /// This node's clock is too far from its peers' clocks to timestamp commands.
    Clock,
    /// The proposal exceeds the maximum entry size.
    TooLarge,
}

/// The node's role, term and leader after a change. See [`Effect::RoleChanged`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleChange {
    /// The new role.
    pub role: Role,
    /// The current term.
    pub term: u64,
    /// The current leader, or 0 if none is known.
    pub leader: NodeId,
    /// True if this node is the leader and can serve proposals and reads: it has committed an entry in its own term, and
    /// no conversion is under way.
    pub ready: bool,
}

/// The role of a node in its term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Accepts proposals and replicates them to the other nodes.
    Leader,
    /// Replicates the leader's log and votes in elections.
    Follower,
    /// Is campaigning in an election or a pre-vote.
    Candidate,
    /// Replicates the leader's log but does not vote.
    Learner,
}
