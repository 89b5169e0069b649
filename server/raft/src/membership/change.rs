//! A single change to the cluster's membership.

use std::collections::BTreeSet;

use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState};

use super::{
    MemberRole, Observations,
    text::{join_list, nodes},
};
use crate::NodeId;

/// A voter that loses its vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OutgoingVoter {
    /// The voter's node number.
    pub node: NodeId,
    /// If true, the node leaves the cluster permanently. Otherwise, it becomes a learner.
    pub leaves: bool,
}

/// A membership change. Each change except `HandOver` is proposed as one log entry. A change that affects several nodes
/// goes through a joint configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Transfers leadership, because the current leader is drained or leaving.
    HandOver {
        /// The next leader.
        to: NodeId,
    },
    /// Adds an enrolled node as a learner.
    Admit {
        /// The node to add.
        node: NodeId,
    },
    /// Promotes two spare learners to voters, or only one if the current number of voters is even.
    Promote {
        /// The learners to promote.
        nodes: Vec<NodeId>,
    },
    /// Replaces a voter with a spare.
    Swap {
        /// The node that loses its vote.
        out: OutgoingVoter,
        /// The spare that becomes a voter.
        into: NodeId,
    },
    /// Drops two voters without replacing them, or only one if the current number of voters is even.
    Shrink {
        /// The nodes that lose their votes.
        out: Vec<OutgoingVoter>,
    },
    /// Removes a learner permanently.
    Remove {
        /// The learner to remove.
        node: NodeId,
    },
}

/// The part of a change that affects one node: it becomes a voter, becomes a learner or is removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    Voter(NodeId),
    Learner(NodeId),
    Remove(NodeId),
}

impl OutgoingVoter {
    fn step(self) -> Step {
        if self.leaves { Step::Remove(self.node) } else { Step::Learner(self.node) }
    }
}

impl Change {
    fn steps(&self) -> Vec<Step> {
        match self {
            Self::HandOver { .. } => Vec::new(),
            Self::Admit { node } => vec![Step::Learner(*node)],
            Self::Promote { nodes } => nodes.iter().copied().map(Step::Voter).collect(),
            Self::Swap { out, into } => vec![Step::Voter(*into), out.step()],
            Self::Shrink { out } => out.iter().copied().map(OutgoingVoter::step).collect(),
            Self::Remove { node } => vec![Step::Remove(*node)],
        }
    }

    /// Returns the voters that result from applying this change to `before`.
    #[must_use]
    pub fn voters_after(&self, before: &BTreeSet<NodeId>) -> BTreeSet<NodeId> {
        let mut after = before.clone();
        for step in self.steps() {
            match step {
                Step::Voter(node) => after.insert(node),
                Step::Learner(node) | Step::Remove(node) => after.remove(&node),
            };
        }
        after
    }

    /// Returns the observations expected after this change, assuming that nothing else happens.
    #[must_use]
    pub fn applied_to(&self, observations: &Observations) -> Observations {
        let mut after = observations.clone();
        if let Self::HandOver { to } = self {
            // The old leader is responding and has the full log, so it is a healthy follower.
            if let Some(before) = after.nodes.get_mut(&observations.leader) {
                (before.silent_since, before.healthy_since) = (None, Some(0));
            }
            after.leader = *to;
        }
        for step in self.steps() {
            let (node, role) = match step {
                Step::Voter(node) => (node, MemberRole::Voter),
                Step::Learner(node) => (node, MemberRole::Learner),
                Step::Remove(node) => {
                    after.nodes.remove(&node);
                    continue;
                }
            };
            if let Some(observed) = after.nodes.get_mut(&node) {
                observed.role = role;
            }
        }
        after
    }

    /// Returns the nodes that this change affects.
    #[must_use]
    pub fn nodes(&self) -> Vec<NodeId> {
        if let Self::HandOver { to } = self {
            return vec![*to];
        }
        let node = |step| match step {
            Step::Voter(node) | Step::Learner(node) | Step::Remove(node) => node,
        };
        self.steps().into_iter().map(node).collect()
    }

    /// Returns the Raft configuration change to propose, or `None` for a leadership transfer.
    #[must_use]
    pub fn to_conf_change(&self) -> Option<ConfChangeV2> {
        let single = |step| {
            let (kind, node_id) = match step {
                Step::Voter(node) => (ConfChangeType::AddNode, node),
                Step::Learner(node) => (ConfChangeType::AddLearnerNode, node),
                Step::Remove(node) => (ConfChangeType::RemoveNode, node),
            };
            let mut single = ConfChangeSingle { node_id, ..ConfChangeSingle::default() };
            single.set_change_type(kind);
            single
        };
        let changes: Vec<ConfChangeSingle> = self.steps().into_iter().map(single).collect();
        (!changes.is_empty()).then(|| ConfChangeV2 { changes, ..ConfChangeV2::default() })
    }

    /// Returns true if `conf_state` reflects this change. A joint change counts as reflected once the joint
    /// configuration has been entered.
    #[must_use]
    pub fn is_reflected_in(&self, conf_state: &ConfState) -> bool {
        let ConfState { voters, learners, learners_next, .. } = conf_state;
        self.steps().into_iter().all(|step| match step {
            Step::Voter(node) => voters.contains(&node),
            Step::Learner(node) => learners.contains(&node) || learners_next.contains(&node),
            Step::Remove(node) => [voters, learners, learners_next].into_iter().all(|members| !members.contains(&node)),
        })
    }

    /// Describes the change for an operator.
    #[must_use]
    pub fn description(&self) -> String {
        match self {
            Self::HandOver { to } => format!("leadership is handed to node {to}"),
            Self::Admit { node } => format!("node {node} joins as a learner"),
            Self::Promote { nodes: promoted } => match promoted.as_slice() {
                [one] => format!("node {one} becomes a voter"),
                several => format!("{} become voters", nodes(several)),
            },
            Self::Swap { out: OutgoingVoter { node, leaves: false }, into } => {
                format!("node {into} votes in the place of node {node}, which stays as a learner")
            }
            Self::Swap { out: OutgoingVoter { node, leaves: true }, into } => {
                format!("node {into} votes in the place of node {node}, which leaves the cluster")
            }
            Self::Shrink { out } => {
                let sentences = out.iter().map(|OutgoingVoter { node, leaves }| {
                    let then = if *leaves { "leaves the cluster" } else { "votes no more and stays as a learner" };
                    format!("node {node} {then}")
                });
                join_list(&sentences.collect::<Vec<_>>())
            }
            Self::Remove { node } => format!("node {node} leaves the cluster"),
        }
    }
}
