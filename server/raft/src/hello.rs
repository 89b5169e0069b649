//! The types that nodes exchange in their handshake.

use crate::{History, NodeId};

/// The identity of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hello {
    /// The cluster that the node belongs to.
    pub cluster_id: String,
    /// Incremented when the cluster is recovered after losing its majority. Nodes with an older epoch are rejected.
    pub epoch: u64,
    /// The node's ID.
    pub node: NodeId,
    /// Generated once, when the node's disk is initialised. A node that was wiped returns with a different incarnation
    /// (trap 6 in `tests/README.md`).
    pub incarnation: String,
}

/// The first message on a stream between two nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Greeting {
    /// The sender's identity.
    pub hello: Hello,
    /// The sender's configuration includes all changes up to this log index. See [`crate::Status::configured_at`].
    pub configured_at: u64,
    /// True if the sender is a member of the configuration at `configured_at`.
    pub member: bool,
    /// The last durable index in the sender's log. See [`crate::Status::durable_index`].
    pub durable: u64,
    /// True if the sender has already accepted this node's handshake.
    pub welcomed: bool,
    /// What the sender knows about both nodes' histories.
    pub history: History,
}

/// The reason why a peer's handshake was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HelloRejection {
    /// Tells the operator what is wrong and what to do.
    pub reason: String,
    /// True if the rejected node was permanently removed from the cluster and must stop (trap 20 in `tests/README.md`).
    pub removed: bool,
}
