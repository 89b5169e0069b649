//! Errors from bootstrapping or opening a log.

use crate::{DiskError, Hello, NodeId};

/// The advice for a node whose data cannot be used.
pub const REPLACE_NODE: &str = "if other nodes are left, remove this one from the cluster and let it join again under a \
    new number; if it is the only one, keep its data directory and restore a backup";

/// An error from bootstrapping or opening a log. The messages tell the operator what happened and what to do.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OpenError {
    /// The disk itself failed.
    #[error(transparent)]
    Disk(#[from] DiskError),
    /// The directory contains no log.
    #[error(
        "there is no log in this directory: found the node first (`lectern-server init`) where its cluster is new; else \
         let it join (`lectern-server join`), also after its disk was lost"
    )]
    NotBootstrapped,
    /// The directory already contains the log of the given node.
    #[error(
        "this directory already holds the log of node {} of cluster {:?}: start it, or name an empty directory", .0.node, .0.cluster_id
    )]
    AlreadyBootstrapped(Hello),
    /// The list of initial voters is invalid.
    #[error("a cluster cannot be founded so: {0}")]
    InvalidBootstrap(String),
    /// The disk belongs to another node.
    #[error(
        "the log belongs to {disk:?}, but the configuration says {configured:?}: correct the one that is wrong; never copy a log"
    )]
    IdentityMismatch {
        /// The identity on the disk.
        disk: Box<Hello>,
        /// The identity in the configuration.
        configured: Box<Hello>,
    },
    /// A record cannot be read.
    #[error("the log's record {record} is damaged ({why}): {}", REPLACE_NODE)]
    Corrupt {
        /// The name of the damaged record.
        record: String,
        /// A description of the damage.
        why: String,
    },
    /// The log is missing entries that are known to be committed (trap 27 in `tests/README.md`).
    #[error(
        "the log ends at entry {last}, but entry {commit} was committed here: it has lost its tail. Do not start this node: {}",
        REPLACE_NODE
    )]
    LostTail {
        /// The committed index in the hard state.
        commit: u64,
        /// The last index of the log.
        last: u64,
    },
    /// The state has applied entries that are not in the log (trap 5 in `tests/README.md`).
    #[error(
        "the state has applied entry {applied} (term {term}), which the log (entries {first} to {last}) does not hold: log and state do \
         not belong together, or the log has lost its tail: {}",
        REPLACE_NODE
    )]
    AppliedAhead {
        /// The last applied entry.
        applied: u64,
        /// The term of the last applied entry.
        term: u64,
        /// The first index of the log.
        first: u64,
        /// The last index of the log.
        last: u64,
    },
    /// Compaction dropped log entries that the state has not applied (trap 24 in `tests/README.md`).
    #[error(
        "the state has applied entry {applied} only, but the log begins after entry {truncated}: the entries between are gone. Restore \
         the state directory that the log names, or {}",
        REPLACE_NODE
    )]
    AppliedBehind {
        /// The last applied entry.
        applied: u64,
        /// The last entry removed by compaction.
        truncated: u64,
    },
    /// A recovery was interrupted.
    #[error(
        "the recovery of node {0} was interrupted before it was complete: run `lectern-server recover` on it again before it is started"
    )]
    RecoveryUnfinished(NodeId),
    /// The requested recovery is invalid.
    #[error("node {node} cannot be recovered so: {why}")]
    BadRecovery {
        /// The node being recovered.
        node: NodeId,
        /// Describes the problem and what the operator should do.
        why: String,
    },
    /// A setting is invalid.
    #[error("a setting of the replica makes no sense: {0}")]
    Config(String),
}

impl OpenError {
    pub(crate) fn corrupt(record: impl Into<String>, why: impl Into<String>) -> Self {
        Self::Corrupt { record: record.into(), why: why.into() }
    }

    /// Validates a node's ID and the initial voters. Returns the error, or `None` if they are valid.
    pub(crate) fn check_bootstrap(node: NodeId, voters: &[NodeId]) -> Option<Self> {
        let mut sorted = voters.to_vec();
        sorted.sort_unstable();
        sorted.dedup();
        let why = if node == 0 || voters.contains(&0) {
            "0 is no node's number".to_owned()
        } else if sorted.len() != voters.len() {
            "a voter is named twice".to_owned()
        } else if !voters.is_empty() && !voters.contains(&node) {
            format!("node {node} is not among the founding voters {voters:?}")
        } else {
            return None;
        };
        Some(Self::InvalidBootstrap(why))
    }
}
