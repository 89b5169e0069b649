//! Queries over the leader's observations, such as which nodes are healthy, are ready to vote, or should lose their
//! vote.

use std::{cmp::Reverse, collections::BTreeSet};

use super::{DesiredState, MemberRole, NodeObservation, Observations, OutgoingVoter, Settings};
use crate::{
    NodeId,
    mutation::{Mutation, mutated},
};

/// The leader's observations, evaluated with the given settings at time `now`.
#[derive(Clone, Copy)]
pub(super) struct View<'a> {
    pub(super) observations: &'a Observations,
    pub(super) settings: &'a Settings,
    pub(super) now: u64,
}

impl View<'_> {
    fn node(&self, node: NodeId) -> Option<&NodeObservation> {
        self.observations.nodes.get(&node)
    }

    /// Returns true if the node is responding and caught up. The leader is always healthy.
    pub(super) fn healthy(&self, node: NodeId) -> bool {
        let since = self.node(node).and_then(|observed| observed.healthy_since);
        node == self.observations.leader || since.is_some_and(|since| since <= self.now)
    }

    /// Returns how long the node has been silent, or 0 if it is responding.
    pub(super) fn silent_ms(&self, node: NodeId) -> u64 {
        let since = self.node(node).and_then(|observed| observed.silent_since);
        if node == self.observations.leader { 0 } else { since.map_or(0, |since| self.now.saturating_sub(since)) }
    }

    /// Returns true if the node has been healthy long enough to become a voter.
    pub(super) fn ready(&self, node: NodeId) -> bool {
        self.ready_at(node).is_some_and(|at| at <= self.now)
    }

    /// Returns the time when the node will be ready to become a voter, assuming that it stays healthy. Returns `None`
    /// if the node is unhealthy now.
    pub(super) fn ready_at(&self, node: NodeId) -> Option<u64> {
        let since = self.node(node)?.healthy_since?;
        Some(since.saturating_add(self.settings.ready_ms))
    }

    /// Returns the number of voters and learners.
    pub(super) fn member_count(&self) -> usize {
        self.observations.with_role(MemberRole::Voter).count()
            + self.observations.with_role(MemberRole::Learner).count()
    }

    /// Returns the learners that are ready to become voters. Those that have been healthy longest come first.
    pub(super) fn spares(&self) -> Vec<NodeId> {
        let eligible = |node: &NodeId| self.observations.desired(*node) == DesiredState::Stay && self.ready(*node);
        let mut spares: Vec<NodeId> = self.observations.with_role(MemberRole::Learner).filter(eligible).collect();
        spares.sort_by_key(|node| (self.ready_at(*node), *node));
        spares
    }

    /// Returns the voters that should lose their vote, excluding the leader. Offline voters come first, then leaving
    /// ones, then drained ones.
    pub(super) fn unwanted(&self) -> Vec<NodeId> {
        let mut unwanted: Vec<NodeId> =
            self.observations.with_role(MemberRole::Voter).filter(|node| self.is_unwanted(*node)).collect();
        unwanted.sort_by_key(|node| {
            (
                !self.offline(*node),
                self.observations.desired(*node) != DesiredState::Leave,
                Reverse(self.silent_ms(*node)),
                *node,
            )
        });
        unwanted
    }

    fn is_unwanted(&self, node: NodeId) -> bool {
        let leads = node == self.observations.leader && !mutated(Mutation::LeaderDismissed);
        !leads && (self.offline(node) || self.observations.desired(node) != DesiredState::Stay)
    }

    fn offline(&self, node: NodeId) -> bool {
        self.silent_ms(node) >= self.settings.replace_ms && !self.healthy(node)
    }

    /// Picks a second voter to demote along with `node`, to keep the number of voters odd.
    ///
    /// Prefers another voter that should lose its vote. If there is none and an operator is removing `node`, picks any
    /// other follower, preferably an unhealthy one.
    pub(super) fn demotion_partner(&self, node: NodeId) -> Option<NodeId> {
        let unwanted = self.unwanted().into_iter().find(|other| *other != node);
        let anyone = || {
            let others = self
                .observations
                .with_role(MemberRole::Voter)
                .filter(|other| *other != node && *other != self.observations.leader);
            others.min_by_key(|other| (self.healthy(*other), Reverse(*other)))
        };
        unwanted.or_else(|| (self.observations.desired(node) == DesiredState::Leave).then(anyone).flatten())
    }

    /// Picks the next leader. Among the healthy voters that are neither drained nor leaving, this is the one with the
    /// longest log.
    pub(super) fn successor(&self) -> Option<NodeId> {
        let eligible = |node: &NodeId| {
            *node != self.observations.leader
                && self.healthy(*node)
                && self.observations.desired(*node) == DesiredState::Stay
        };
        let matched = |node: NodeId| self.node(node).map_or(0, |observed| observed.matched);
        self.observations
            .with_role(MemberRole::Voter)
            .filter(eligible)
            .max_by_key(|node| (matched(*node), Reverse(*node)))
    }

    /// Returns `node` as an outgoing voter. The node leaves the cluster if an operator asked to remove it, and
    /// otherwise becomes a learner.
    pub(super) fn outgoing_voter(&self, node: NodeId) -> OutgoingVoter {
        OutgoingVoter { node, leaves: self.observations.desired(node) == DesiredState::Leave }
    }

    /// Returns the healthy subset of `nodes`.
    pub(super) fn healthy_of(&self, nodes: &BTreeSet<NodeId>) -> BTreeSet<NodeId> {
        nodes.iter().copied().filter(|node| self.healthy(*node)).collect()
    }
}
