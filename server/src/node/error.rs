//! Errors that a node returns to the gRPC services.

use crate::store::StoreProblem;

/// A node's ID and client address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Contact {
    /// The node's ID.
    pub node_id: u64,
    /// The advertised client address (HOST:PORT). Empty if this node doesn't know it yet.
    pub client_address: String,
    /// True if the contact is the local node.
    pub is_self: bool,
}

/// An error from a request to the node. Each message tells the caller what to do next.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NodeError {
    /// Another node is the leader. The request had no effect.
    #[error("this node is not the leader; send the call to {}", describe_leader(leader.as_ref()))]
    NotLeader {
        /// The leader, if it is known.
        leader: Option<Contact>,
    },
    /// No leader is known. The request had no effect.
    #[error("the cluster has no leader at the moment; try again in a second")]
    NoLeader,
    /// A leader is known, but a majority didn't confirm in time that this leader still leads. The request had no
    /// effect.
    #[error("no majority of the cluster answered in time; try again, and if this continues, check the other nodes")]
    NoQuorum,
    /// Too many requests are in flight. The request had no effect.
    #[error("the node is busy with too many calls; try again in a moment")]
    Busy,
    /// Too many nodes are low on disk space, so files are refused. The request had no effect.
    #[error("the cluster's disks are nearly full, so it accepts no files; free some space on them")]
    DisksFull,
    /// This node's clock is wrong or not checked yet, so it can't timestamp commands. The request had no effect.
    #[error(
        "this node's clock differs from its peers' by more than a second, or was not compared with theirs yet, so it \
         accepts no changes; set its clock (NTP), or call another node"
    )]
    Clock,
    /// The call may or may not have taken effect.
    #[error(
        "leadership changed during the call, so the change may or may not be made; repeat it with the same idempotency \
         key"
    )]
    OutcomeUnknown,
    /// The request doesn't fit in one log entry. It had no effect.
    #[error("the request is too large for one entry of the log; send less at a time")]
    TooLarge,
    /// The code that handled the request has a bug.
    #[error("a call panicked; please report the backtrace in this node's log")]
    Panicked,
    /// The node is shutting down. The request had no effect.
    #[error("this node is shutting down; call another one")]
    Stopping,
}

fn describe_leader(leader: Option<&Contact>) -> String {
    match leader {
        Some(leader) if !leader.client_address.is_empty() => {
            format!("node {} at {}", leader.node_id, leader.client_address)
        }
        Some(leader) => format!("node {}", leader.node_id),
        None => "the leader once it is known".into(),
    }
}

/// An error while creating a checkpoint.
#[derive(Debug, thiserror::Error)]
pub enum CheckpointFailed {
    /// The node is shutting down.
    #[error(transparent)]
    Node(#[from] NodeError),
    /// The node's state may still be replaced by another node's.
    #[error("it is being upgraded; finish the upgrade, or back up a node that still serves")]
    Upgrading,
    /// A storage operation failed.
    #[error(transparent)]
    Store(#[from] StoreProblem),
}
