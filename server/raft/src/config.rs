//! The replica's settings, with the limits that keep every queue bounded.

use crate::{
    Hello, NodeId,
    compaction::Policy,
    membership::Settings,
    mutation::{Mutation, mutated},
    snapshots::SnapshotTimeouts,
};

/// The replica's settings. [`Config::new`] returns defaults that suit a single data centre. On slower networks, raise
/// the election timeouts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// This node's ID.
    pub node: NodeId,
    /// This node's identity. It must match the identity stored on disk at bootstrap.
    pub hello: Hello,
    /// The data format of this release. The driver must refuse peers with another one, and a state with a higher one.
    /// A state with a lower one is converted.
    pub format: u64,
    /// Milliseconds between two [`crate::Input::Tick`]s.
    pub tick_ms: u64,
    /// Ticks between two heartbeats of a leader.
    pub heartbeat_ticks: u32,
    /// The shortest election timeout in ticks; also how often a leader checks that it still reaches a majority.
    pub election_ticks_min: u32,
    /// The exclusive upper bound of the election timeout, in ticks.
    pub election_ticks_max: u32,
    /// The maximum bytes of entries in one message to a peer. A single larger entry is still sent.
    pub max_message_bytes: u64,
    /// The maximum number of unacknowledged appends to a peer. At the limit, raft-rs still sends one more append for
    /// each heartbeat response.
    ///
    /// A follower that is catching up can receive data faster than it writes the data to disk. This limit, multiplied
    /// by `max_message_bytes`, bounds the unwritten data. The follower holds a few copies of that data in memory.
    pub max_in_flight_messages: usize,
    /// The maximum bytes of uncommitted entries on a leader. Above this, proposals are refused as busy.
    ///
    /// If a follower has more unwritten bytes than this, its replies to the leader only say that it is alive. The
    /// follower gets no more entries until it has written some.
    pub max_in_flight_bytes: u64,
    /// If true, the leader sends each new commit index to followers immediately. Each client write then costs an extra
    /// message, an extra response and an extra write on the follower.
    ///
    /// If false, followers learn the commit index from the next append, heartbeat or read. Configuration changes are
    /// always announced immediately.
    pub announces_commits: bool,
    /// The maximum bytes of entries passed to the state machine in one batch.
    pub max_apply_bytes: u64,
    /// The maximum bytes passed to the state machine but not yet applied, give or take one batch. Above this limit,
    /// further entries wait on disk and proposals are refused as busy.
    pub max_unapplied_bytes: u64,
    /// The maximum size of one entry.
    pub max_entry_bytes: u64,
    /// The maximum number of proposals waiting for an outcome.
    pub max_pending_proposals: usize,
    /// The maximum total size of proposals waiting for an outcome.
    pub max_pending_proposal_bytes: u64,
    /// The maximum number of reads waiting for a read index.
    pub max_pending_reads: usize,
    /// An unanswered read index request is retried after this long.
    pub read_retry_ms: u64,
    /// A pending read is refused once it has waited this long with no known leader.
    pub leaderless_read_timeout_ms: u64,
    /// How many bytes of durable entries to cache, so that applying and replicating them rarely reads the disk. Entries
    /// that are not yet durable are also kept in memory, on top of this limit.
    pub cache_bytes: u64,
    /// How long the log keeps entries, approximately.
    pub keep_ms: u64,
    /// How many bytes of entries the log keeps, approximately.
    pub keep_bytes: u64,
    /// How many entries the log keeps, approximately.
    pub keep_entries: u64,
    /// While a snapshot is being sent, the entries after it are kept until the log exceeds this size.
    pub cap_bytes: u64,
    /// A snapshot transfer that makes no progress for this long is abandoned, and a new snapshot is requested.
    pub snapshot_stall_ms: u64,
    /// The time allowed for creating a snapshot, for picking it up for sending, or for installing it. If a step takes
    /// longer, the snapshot is abandoned and requested again.
    pub snapshot_timeout_ms: u64,
    /// How long to wait before retrying after a snapshot fails.
    pub snapshot_retry_ms: u64,
    /// A node whose clock is further than this from the voters' median may neither lead nor stamp commands.
    pub max_clock_offset_ms: u64,
    /// If a leader's own disk has delayed all writes for this long, the leader transfers leadership to an up-to-date
    /// node.
    pub max_disk_delay_ms: u64,
    /// How long a leader with a slow or nearly full disk waits before transferring leadership. The wait starts when the
    /// leader was elected, or when it last attempted a transfer.
    pub transfer_cooldown_ms: u64,
    /// If the cluster is still in a joint configuration after this long, the leader proposes to end the joint
    /// configuration (trap 19 in `tests/README.md`).
    pub joint_timeout_ms: u64,
    /// Settings for automatic membership changes as nodes go online and offline.
    pub membership: Settings,
}

impl Config {
    /// Returns the default settings for the node identified by `hello`.
    #[must_use]
    pub fn new(hello: Hello) -> Self {
        Self {
            node: hello.node,
            hello,
            format: 0,
            tick_ms: 20,
            heartbeat_ticks: 2,
            election_ticks_min: 10,
            election_ticks_max: 20,
            max_message_bytes: 256 << 10,
            max_in_flight_messages: 96,
            max_in_flight_bytes: 64 << 20,
            announces_commits: false,
            max_apply_bytes: 16 << 20,
            max_unapplied_bytes: 64 << 20,
            max_entry_bytes: 8 << 20,
            max_pending_proposals: 16_384,
            max_pending_proposal_bytes: 64 << 20,
            max_pending_reads: 65_536,
            read_retry_ms: 500,
            leaderless_read_timeout_ms: 2_000,
            cache_bytes: 16 << 20,
            keep_ms: 600_000,
            keep_bytes: 1 << 30,
            keep_entries: u64::MAX,
            cap_bytes: 4 << 30,
            snapshot_stall_ms: 30_000,
            snapshot_timeout_ms: 600_000,
            snapshot_retry_ms: 1_000,
            max_clock_offset_ms: 1_000,
            max_disk_delay_ms: 1_000,
            transfer_cooldown_ms: 10_000,
            joint_timeout_ms: 5_000,
            membership: Settings::default(),
        }
    }

    /// Builds the raft-rs configuration. It enables pre-vote, quorum checks and reads without leases (trap 13 in
    /// `tests/README.md`). It also overrides unsuitable raft-rs defaults, such as missing limits and sending only one
    /// entry per message.
    pub(crate) fn raft(&self, applied: u64) -> raft::Config {
        raft::Config {
            id: self.node,
            applied,
            election_tick: widen(self.election_ticks_min),
            min_election_tick: widen(self.election_ticks_min),
            max_election_tick: widen(self.election_ticks_max),
            heartbeat_tick: widen(self.heartbeat_ticks),
            max_size_per_msg: self.max_message_bytes,
            max_inflight_msgs: self.max_in_flight_messages,
            max_uncommitted_size: self.max_in_flight_bytes,
            max_committed_size_per_ready: self.max_apply_bytes,
            check_quorum: true,
            pre_vote: true,
            batch_append: true,
            skip_bcast_commit: !self.announces_commits,
            read_only_option: if mutated(Mutation::LeaseReads) {
                raft::ReadOnlyOption::LeaseBased
            } else {
                raft::ReadOnlyOption::Safe
            },
            ..raft::Config::default()
        }
    }

    pub(crate) fn retention(&self) -> Policy {
        Policy { age_ms: self.keep_ms, bytes: self.keep_bytes, entries: self.keep_entries, cap_bytes: self.cap_bytes }
    }

    /// Returns how long the stages of a snapshot may take.
    pub(crate) fn snapshot_timeouts(&self) -> SnapshotTimeouts {
        SnapshotTimeouts {
            stall: self.snapshot_stall_ms,
            stage: self.snapshot_timeout_ms,
            retry: self.snapshot_retry_ms,
        }
    }

    /// The longest election timeout in milliseconds. A peer that has been silent for longer is not chosen as the next
    /// leader.
    pub(crate) fn silence_ms(&self) -> u64 {
        u64::from(self.election_ticks_max).saturating_mul(self.tick_ms)
    }
}

/// Converts a tick count to the `usize` that raft-rs expects. This is lossless, because all supported targets have at
/// least 32 bits.
pub(crate) fn widen(ticks: u32) -> usize {
    usize::try_from(ticks).unwrap_or(usize::MAX)
}
