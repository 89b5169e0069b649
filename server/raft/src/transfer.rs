//! Handing leadership over: because somebody wants it so, or because this node is not fit to lead.

use std::cmp::Reverse;

use crate::{Disk, NodeId, Replica, conf_state::voters, membership::DesiredState};

impl<D: Disk> Replica<D> {
    /// Hands leadership to this peer, or to the best one. Whether it worked shows in [`crate::Effect::RoleChanged`].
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

    /// The voter that holds most of the log among those that answer and are fit, the lowest number first; one that is drained
    /// or to leave, or that nobody can call, only where there is no other.
    fn successor(&self, fit: impl Fn(NodeId) -> bool) -> Option<NodeId> {
        let others = self.conf_state.voters.iter().copied().filter(|voter| *voter != self.config.node);
        let candidates = others.filter(|voter| self.answers(*voter) && fit(*voter));
        let callable = |voter: NodeId| !self.uncallable.contains(&voter);
        candidates.max_by_key(|voter| (self.stays(*voter), callable(*voter), self.matched_by(*voter), Reverse(*voter)))
    }

    /// Why a peer could not take leadership over, or would give it back at once; nothing if it could.
    pub(crate) fn unfit_to_lead(&self, node: NodeId) -> Option<String> {
        if let Some(ahead_ms) = self.clock.is_off(self.config.node, node, &voters(&self.conf_state)) {
            let seconds = ahead_ms.unsigned_abs() / 1_000;
            return Some(format!("its clock is {seconds} s off; set it (NTP)"));
        }
        if self.uncallable.contains(&node) {
            return Some("nobody gets through to its client address; open that port".into());
        }
        let has_less_room = self.cramped.contains(&node) && !self.cramped.contains(&self.config.node);
        has_less_room.then(|| "its disk has less room than its reserve; make room".into())
    }

    /// Returns whether a node was heard within an election timeout; this one always.
    fn answers(&self, node: NodeId) -> bool {
        let silence = self.config.silence_ms();
        let heard = self.peers.last_heard(node);
        node == self.config.node || heard.is_some_and(|heard| self.now.saturating_sub(heard) <= silence)
    }

    /// The last entry that this leader knows to be durable at a peer.
    pub(crate) fn matched_by(&self, peer: NodeId) -> u64 {
        self.raw.raft.prs().get(peer).map_or(0, |progress| progress.matched)
    }

    fn stays(&self, node: NodeId) -> bool {
        self.roster.desired(node) == DesiredState::Stay
    }

    /// A leader whose clock is wrong may not stamp: another takes over, if one answers. Until then it takes no proposals.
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

    /// Programs, and nodes that pass their calls on, get through to a node, or do not.
    pub(crate) fn callable(&mut self, node: NodeId, callable: bool) {
        if callable {
            self.uncallable.remove(&node);
        } else {
            self.uncallable.insert(node);
        }
    }

    /// A leader that nobody can call, or whose disk holds up all writes or is nearly full, makes way for a voter that is up to date
    /// and better off. Not soon after its election, nor after the last attempt: leadership would wander among nodes that are
    /// equally badly off.
    pub(crate) fn hand_over_if_unfit(&mut self) {
        if !self.is_leader() {
            return;
        }
        let log = &self.raw.raft.raft_log;
        let committed = log.committed;
        let held_up_ms = self.leader_disk.look(committed, log.persisted, self.config.tick_ms);
        let kept_until =
            *self.leader_disk.kept_until.get_or_insert(self.now.saturating_add(self.config.keep_office_ms));
        let is_uncallable = self.uncallable.contains(&self.config.node);
        let trouble = if is_uncallable {
            "nobody gets through to this node"
        } else if self.cramped.contains(&self.config.node) {
            "this node's disk has less room than its reserve"
        } else if held_up_ms >= self.config.max_held_up_ms {
            "this node's disk holds up all writes"
        } else {
            return;
        };
        if self.now < kept_until || self.raw.raft.lead_transferee.is_some() {
            return;
        }
        // Small entries continue with little room, but nothing does on a node that clients cannot reach.
        let better_off =
            |voter: NodeId| !self.uncallable.contains(&voter) && (is_uncallable || !self.cramped.contains(&voter));
        let fit = |voter| self.stays(voter) && better_off(voter) && self.matched_by(voter) >= committed;
        let Some(to) = self.successor(fit) else { return };
        self.notice(format!("{trouble}: it hands leadership over to node {to}"));
        self.disk_hand_overs += u64::from(!is_uncallable);
        self.leader_disk.kept_until = None;
        self.raw.transfer_leader(to);
    }
}
