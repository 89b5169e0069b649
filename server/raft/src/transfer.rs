//! Leadership transfers, either on request or because this node is unfit to lead.

use std::cmp::Reverse;

use crate::{Disk, NodeId, Replica, conf_state::voters, membership::DesiredState};

impl<D: Disk> Replica<D> {
    /// Transfers leadership to the given peer, or to the best candidate if `to` is `None`. A successful transfer
    /// results in [`crate::Effect::RoleChanged`].
    pub(crate) fn transfer(&mut self, to: Option<NodeId>) {
        if self.frozen() || !self.is_leader() {
            return;
        }
        match to.or_else(|| self.successor(|_| true)) {
            Some(to) if to != self.config.node && self.conf_state.voters.contains(&to) => self.raw.transfer_leader(to),
            Some(to) => self.notice(format!("node {to} cannot take over: it is no other voter")),
            None => self.notice("no other voter answers that could take over".to_owned()),
        }
    }

    /// Picks the best successor among the responsive voters for which `fit` returns true.
    ///
    /// Prefers a voter that isn't drained or leaving. Ties are broken first by whether clients can reach the voter,
    /// then by whether it hasn't just given way, then by the longest log, then by the lowest ID.
    pub(crate) fn successor(&self, fit: impl Fn(NodeId) -> bool) -> Option<NodeId> {
        let others = self.conf_state.voters.iter().copied().filter(|voter| *voter != self.config.node);
        let candidates =
            others.filter(|voter| self.is_responsive(*voter) && self.shares_state_with(*voter) && fit(*voter));
        candidates.max_by_key(|voter| {
            let can_commit = !self.stalls.has_given_way(*voter);
            (
                self.is_staying(*voter),
                self.can_receive_work(*voter),
                can_commit,
                self.matched_index(*voter),
                Reverse(*voter),
            )
        })
    }

    fn can_receive_work(&self, node: NodeId) -> bool {
        !self.unreachable_by_clients.contains(&node) && !self.misses_large_packets(node)
    }

    /// Returns the reason why a peer couldn't take over leadership, or would give it back immediately. Returns `None`
    /// if the peer is fit to lead.
    pub(crate) fn unfit_to_lead(&self, node: NodeId) -> Option<String> {
        if let Some(ahead_ms) = self.clock.excessive_offset(self.config.node, node, &voters(&self.conf_state)) {
            let seconds = ahead_ms.unsigned_abs() / 1_000;
            return Some(format!("its clock is {seconds} s off; set it (NTP)"));
        }
        if !self.shares_state_with(node) {
            return Some("it doesn't have the upgraded data yet".into());
        }
        if self.unreachable_by_clients.contains(&node) {
            return Some("nobody gets through to its client address; open that port".into());
        }
        if self.misses_large_packets(node) {
            return Some("large packets don't reach it; check the network's MTU".into());
        }
        let has_less_space = self.low_on_disk.contains(&node) && !self.low_on_disk.contains(&self.config.node);
        has_less_space.then(|| "its disk has less room than its reserve; make room".into())
    }

    /// Returns true if the node has sent a message within an election timeout. Always true for the local node.
    pub(crate) fn is_responsive(&self, node: NodeId) -> bool {
        let silence = self.config.silence_ms();
        let heard = self.peers.last_heard(node);
        node == self.config.node || heard.is_some_and(|heard| self.now.saturating_sub(heard) <= silence)
    }

    /// Returns the last index that this leader knows to be durable on a peer.
    pub(crate) fn matched_index(&self, peer: NodeId) -> u64 {
        self.raw.raft.prs().get(peer).map_or(0, |progress| progress.matched)
    }

    fn is_staying(&self, node: NodeId) -> bool {
        self.roster.desired(node) == DesiredState::Stay
    }

    /// Transfers leadership to a responsive voter if this node's clock is wrong. A leader with a wrong clock must not
    /// stamp commands, so it refuses proposals in the meantime.
    pub(crate) fn hand_over_if_clock_is_wrong(&mut self) {
        let verdict = self.clock_verdict();
        if verdict.good || !self.is_leader() {
            self.leads_with_wrong_clock = false;
            return;
        }
        if self.raw.raft.lead_transferee.is_some() {
            return;
        }
        if !std::mem::replace(&mut self.leads_with_wrong_clock, true) {
            self.notice(if verdict.compared && verdict.offset_ms.unsigned_abs() <= self.config.max_clock_offset_ms {
                "no majority of the cluster's clocks agrees with this node's: it hands leadership over".to_owned()
            } else if verdict.compared {
                format!(
                    "this node's clock is off by {} ms from the cluster's: it hands leadership over",
                    verdict.offset_ms
                )
            } else {
                "this node's clock has been compared with no majority's: it hands leadership over".to_owned()
            });
        }
        if let Some(to) = self.successor(|_| true) {
            self.raw.transfer_leader(to);
        }
    }

    /// Records whether a node is reachable by clients and by the nodes that forward client requests.
    pub(crate) fn client_reachable(&mut self, node: NodeId, client_reachable: bool) {
        if client_reachable {
            self.unreachable_by_clients.remove(&node);
        } else {
            self.unreachable_by_clients.insert(node);
        }
    }

    /// Transfers leadership if clients can't reach this node, or if its disk is nearly full or delays all writes. The
    /// successor must be an up-to-date voter that is better able to lead than this node.
    ///
    /// There is a cooldown after this node is elected and after each attempted transfer. Otherwise, leadership would
    /// keep moving between nodes that have the same problem.
    pub(crate) fn hand_over_if_unfit(&mut self) {
        if !self.is_leader() {
            return;
        }
        let log = &self.raw.raft.raft_log;
        let committed = log.committed;
        let disk_delay_ms = self.leader_disk.observe(committed, log.persisted, self.config.tick_ms);
        let cooldown_until =
            *self.leader_disk.cooldown_until.get_or_insert(self.now.saturating_add(self.config.transfer_cooldown_ms));
        let is_unreachable = self.unreachable_by_clients.contains(&self.config.node);
        let reason = if is_unreachable {
            "nobody gets through to this node"
        } else if self.low_on_disk.contains(&self.config.node) {
            "this node's disk has less room than its reserve"
        } else if disk_delay_ms >= self.config.max_disk_delay_ms {
            "this node's disk holds up all writes"
        } else {
            return;
        };
        if self.now < cooldown_until || self.raw.raft.lead_transferee.is_some() {
            return;
        }
        // A leader that is low on disk space can still accept small writes, so it is better than a leader that is
        // unreachable by clients.
        let better_off =
            |voter: NodeId| self.can_receive_work(voter) && (is_unreachable || !self.low_on_disk.contains(&voter));
        let fit = |voter| self.is_staying(voter) && better_off(voter) && self.matched_index(voter) >= committed;
        let Some(to) = self.successor(fit) else { return };
        self.notice(format!("{reason}: it hands leadership over to node {to}"));
        self.disk_hand_overs += u64::from(!is_unreachable);
        self.leader_disk.cooldown_until = None;
        self.raw.transfer_leader(to);
    }
}
