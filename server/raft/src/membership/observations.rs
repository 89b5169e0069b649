//! The leader's observations of the cluster. Membership decisions use no other cluster state.

use std::collections::{BTreeMap, BTreeSet};

use crate::NodeId;

/// A node's role in the Raft configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberRole {
    /// The node has a number, but isn't in the configuration yet.
    Enrolled,
    /// The node replicates the log, but doesn't vote.
    Learner,
    /// The node replicates the log and votes.
    Voter,
}

/// The state that an operator has requested for a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DesiredState {
    /// The node takes part normally.
    #[default]
    Stay,
    /// The node should not lead, and should give up its vote once another node can take it.
    Drained,
    /// The node should leave the cluster permanently.
    Leave,
}

/// The leader's view of one node. Times are from the leader's monotonic clock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeObservation {
    /// The node's role in the configuration.
    pub role: MemberRole,
    /// The state that an operator has requested for the node.
    pub desired: DesiredState,
    /// The time when the node stopped responding, or `None` if it is responding.
    pub silent_since: Option<u64>,
    /// The time since which the node has been continuously responding and caught up. `None` if it is silent or lagging.
    pub healthy_since: Option<u64>,
    /// The last log index known to be durable on the node.
    pub matched: u64,
}

/// A leader's observations of all nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observations {
    /// The leader, which is one of the voters.
    pub leader: NodeId,
    /// True if the leader has committed an entry in its own term.
    pub ready: bool,
    /// True if the cluster is in a joint configuration.
    pub joint: bool,
    /// True if a membership change or leadership transfer is in progress or has just failed.
    pub busy: bool,
    /// The time since which a majority of voters has been continuously responding. `None` if no majority is responding.
    pub contact_since: Option<u64>,
    /// All members, and enrolled nodes that are waiting to join.
    pub nodes: BTreeMap<NodeId, NodeObservation>,
}

impl Observations {
    /// Returns the node numbers of all voters.
    #[must_use]
    pub fn voters(&self) -> BTreeSet<NodeId> {
        self.with_role(MemberRole::Voter).collect()
    }

    /// Returns the nodes with the given role, in ascending order.
    pub(super) fn with_role(&self, role: MemberRole) -> impl Iterator<Item = NodeId> + '_ {
        self.nodes.iter().filter(move |(_, observed)| observed.role == role).map(|(node, _)| *node)
    }

    /// Returns a node's desired state, or `Stay` if the node is unknown.
    pub(super) fn desired(&self, node: NodeId) -> DesiredState {
        self.nodes.get(&node).map_or(DesiredState::Stay, |observed| observed.desired)
    }
}
