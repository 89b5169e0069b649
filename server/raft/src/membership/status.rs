//! The status of all cluster members as seen by one node, for display to operators.

use std::collections::BTreeSet;

use raft::eraftpb::ConfState;

use super::{DesiredState, Forecast, UpcomingChange, forecast};
use crate::{Disk, NodeId, Replica, members};

/// A node's membership state, as shown to operators.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberState {
    /// The node replicates the log and votes.
    Voter,
    /// The node replicates the log, but doesn't vote.
    Learner,
    /// The node is enrolled and about to become a learner, or is gaining its vote in a joint configuration.
    Joining,
    /// The node is being removed, or is losing its vote in a joint configuration.
    Leaving,
}

/// The status of one cluster member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberStatus {
    /// The member's node number.
    pub node: NodeId,
    /// Whether the node is a voter, a learner, joining or leaving.
    pub state: MemberState,
    /// True if an operator has drained the node. A drained node doesn't lead, and gives up its vote when possible.
    pub drained: bool,
    /// How long the node has been silent, in milliseconds. `None` if it is responding. Only set on the leader.
    pub silent_ms: Option<u64>,
    /// True if the node has been silent long enough to need an operator's attention. Only set on the leader.
    pub degraded: bool,
    /// How long the node has been healthy, in milliseconds. `None` if it is silent or lagging. Only set on the leader.
    pub healthy_ms: Option<u64>,
    /// Describes the node's next change or what blocks it, such as "becomes a voter in 6 s" or "offline 1:12; replaced
    /// after 5:00 if a spare is healthy". Empty if there is nothing to report. Only set on the leader.
    pub next: String,
}

/// The status of the cluster's membership, returned by [`Replica::membership_status`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MembershipStatus {
    /// All members and joining nodes, including this node, ordered by node number.
    pub members: Vec<MemberStatus>,
    /// The next change, assuming that no node's health changes. Only set on the leader.
    pub next_change: Option<UpcomingChange>,
}

impl<D: Disk> Replica<D> {
    /// Returns the status of all members and their upcoming changes. This method is slower than [`Replica::status`],
    /// because it computes a forecast. It is meant for a display that refreshes about once a second.
    #[must_use]
    pub fn membership_status(&self) -> MembershipStatus {
        let Forecast { next, nodes } = self.forecast();
        let all: BTreeSet<NodeId> = members(&self.conf_state).into_iter().chain(self.pending_joiners()).collect();
        let member = |node| self.member_status(node, nodes.get(&node).cloned().unwrap_or_default());
        MembershipStatus { members: all.into_iter().map(member).collect(), next_change: next }
    }

    fn member_status(&self, node: NodeId, next: String) -> MemberStatus {
        let watched = self.role.ready && node != self.config.node;
        let (silent_since, healthy_since) = if watched { self.health.peer_health(node) } else { (None, None) };
        let ago = |since: u64| self.now.saturating_sub(since);
        let silent_ms = silent_since.map(ago);
        MemberStatus {
            node,
            state: self.member_state(node),
            drained: self.roster.desired(node) == DesiredState::Drained,
            silent_ms,
            degraded: silent_ms.is_some_and(|silent| silent >= self.config.membership.degraded_ms),
            healthy_ms: healthy_since.map(ago),
            next,
        }
    }

    fn member_state(&self, node: NodeId) -> MemberState {
        let ConfState { voters, voters_outgoing, learners, learners_next, .. } = &self.conf_state;
        let joint = !voters_outgoing.is_empty();
        let (votes, outgoing) = (voters.contains(&node), voters_outgoing.contains(&node));
        if self.roster.desired(node) == DesiredState::Leave || (joint && outgoing && !votes) {
            MemberState::Leaving
        } else if votes && (!joint || outgoing) {
            MemberState::Voter
        } else if learners.contains(&node) || learners_next.contains(&node) {
            MemberState::Learner
        } else {
            MemberState::Joining
        }
    }

    /// Returns the forecast, which is empty unless this node is the leader.
    fn forecast(&self) -> Forecast {
        if !self.role.ready {
            return Forecast::default();
        }
        forecast(&self.observations(), &self.config.membership, self.now)
    }
}
