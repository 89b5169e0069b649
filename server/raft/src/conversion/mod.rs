//! Takes a cluster's state to a new data format (`docs/decisions/0016-rolling-upgrades.md`).
//!
//! Nodes of different formats never talk, so Raft treats an upgrade like any partition. Once the upgraded nodes are a
//! majority, their logs hold every committed entry. But their states stand at different entries, and the rules that
//! would apply the rest are gone. So one node converts its state, and the others copy it:
//!
//! 1. A node applies nothing to a state of an older format. It still votes and stores entries.
//! 2. The leader converts its state, which thereby gets a [`Mark`]. It then applies the rest of its log.
//! 3. Once it has applied an entry of its own term, it sends a copy to each node with another mark.
//! 4. Once a majority has the copy, it appends a *settlement*: an entry that names the mark.
//! 5. A node serves clients once it has applied the settlement. A state with another mark stops before that entry, and
//!    is replaced by a copy.
//!
//! Until the settlement, a converted state is *tentative*, and the next leader may replace it with its own. That can't
//! undo a settlement. A leader that has one in its log spreads no other mark, and a copy includes a committed entry of
//! its sender's term, so no settlement that the sender lacks can still commit.
//!
//! A copy travels like a snapshot, but replaces only the state. The follower keeps its log, and goes on acknowledging
//! entries. raft-rs's `request_snapshot` would do neither.
//!
//! `leader.rs` has steps 2 to 4, and `../delivery.rs` holds back the entries that a state must not apply.

mod leader;
mod mark;

use std::collections::BTreeMap;

use raft::eraftpb::Message;

pub(crate) use mark::Settlements;
pub use mark::{Mark, Origin};

use crate::{
    Batch, Disk, Effect, NodeId, Replica, format,
    mutation::{Mutation, mutated},
};

/// What keeps a node from serving clients after an upgrade.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UpgradeStage {
    /// The upgraded nodes have no leader.
    AwaitingMajority,
    /// This node leads, and its state isn't converted yet.
    Converting,
    /// This node needs a copy of the converted state.
    Copying,
    /// This node has the converted state, and waits for the settlement.
    AwaitingCopies,
}

/// What a node tells its peers about its state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct StateReport {
    /// The node's term. It accepts no more copies from leaders of earlier terms.
    pub term: u64,
    /// The state's mark, or `None` while the state is being replaced.
    pub mark: Option<Mark>,
    /// The last applied entry.
    pub applied: u64,
}

/// A staged state that replaces the current one, while the log stays as it is.
#[derive(Debug)]
struct Switch {
    id: String,
    index: u64,
    /// True once the driver has been asked to make the switch.
    has_begun: bool,
}

/// A replica's part in a conversion.
#[derive(Debug, Default)]
pub(crate) struct Conversion {
    /// The origin of the current state.
    pub(crate) origin: Origin,
    /// Each peer's latest report.
    pub(crate) reports: BTreeMap<NodeId, StateReport>,
    /// True while the driver converts the state.
    is_converting: bool,
    switch: Option<Switch>,
    leadership: leader::Leadership,
}

impl Conversion {
    pub(crate) fn new(origin: Origin) -> Self {
        Self { origin, ..Self::default() }
    }

    /// Returns true if the driver is switching to another state.
    pub(crate) fn is_switching(&self) -> bool {
        self.switch.as_ref().is_some_and(|switch| switch.has_begun)
    }
}

impl<D: Disk> Replica<D> {
    /// Returns what this node waits for, or `None` if its state may serve clients.
    #[must_use]
    pub fn upgrade_stage(&self) -> Option<UpgradeStage> {
        if self.is_open() {
            return None;
        }

        let leader = self.raw.raft.leader_id;
        let stage = if leader == raft::INVALID_ID {
            UpgradeStage::AwaitingMajority
        } else if self.is_overruled() {
            UpgradeStage::Copying
        } else if self.is_leader() && !self.is_converted() {
            UpgradeStage::Converting
        } else if self.is_leader() || (self.is_converted() && self.shares_state_with(leader)) {
            UpgradeStage::AwaitingCopies
        } else {
            UpgradeStage::Copying
        };
        Some(stage)
    }

    /// Returns the last committed entry while the state may not serve clients, and otherwise 0.
    pub fn held_back(&self) -> u64 {
        if self.is_open() { 0 } else { self.dispatched }
    }

    /// Returns true if the state may serve clients: it is settled, and has caught up with the entries that were held
    /// back.
    pub(crate) fn is_open(&self) -> bool {
        !self.is_replaceable() && self.conversion.switch.is_none() && self.applied >= self.raw.raft.raft_log.applied
    }

    /// Returns true if the state has this release's format.
    fn is_converted(&self) -> bool {
        self.conversion.origin.mark.format == self.config.format
    }

    /// Returns true if the log's last settlement names another state.
    fn is_overruled(&self) -> bool {
        let settlement = self.raw.store().settlements.last(self.config.format);
        settlement.is_some_and(|(_, mark)| !self.is_own_mark(mark))
    }

    fn is_own_mark(&self, mark: Mark) -> bool {
        mark == self.conversion.origin.mark || (mutated(Mutation::CopySkipped) && self.is_converted())
    }

    /// Returns true if a copy may replace the state.
    fn is_replaceable(&self) -> bool {
        !self.is_converted() || self.conversion.origin.is_tentative || self.is_overruled()
    }

    /// Returns true if the state may be sent to other nodes.
    pub(crate) fn may_share_state(&self) -> bool {
        self.is_converted() && !self.is_overruled() && self.conversion.switch.is_none()
    }

    /// Returns true if a peer's state has the same mark as this node's.
    pub(crate) fn shares_state_with(&self, peer: NodeId) -> bool {
        let own = self.conversion.origin.mark;
        match self.conversion.reports.get(&peer) {
            Some(report) => report.mark == Some(own),
            // If the cluster was founded in this format, there has never been another mark.
            None => own == Mark::founding(self.config.format),
        }
    }

    pub(crate) fn state_report(&self) -> StateReport {
        let is_replaced = self.conversion.switch.is_some() || self.frozen();
        let mark = (!is_replaced).then_some(self.conversion.origin.mark);
        StateReport { term: self.raw.raft.term, mark, applied: self.applied }
    }

    /// Returns the last entry that the current state may apply.
    pub(crate) fn apply_limit(&self) -> u64 {
        if !self.is_converted() || self.conversion.switch.is_some() {
            return 0;
        }
        match self.raw.store().settlements.last(self.config.format) {
            Some((index, mark)) if !self.is_own_mark(mark) => index - 1,
            _ => u64::MAX,
        }
    }

    /// Returns true if the entry at `index` settles the current state.
    pub(crate) fn settles_state(&self, index: u64) -> bool {
        let settlement = self.raw.store().settlements.last(self.config.format);
        settlement.is_some_and(|(at, mark)| at == index && self.is_own_mark(mark))
    }

    /// Notes that the state is no longer tentative, if it has applied its settlement.
    pub(crate) fn note_settlement(&mut self) {
        let settlement = self.raw.store().settlements.last(self.config.format);
        if settlement.is_some_and(|(index, mark)| index <= self.applied && self.is_own_mark(mark)) {
            self.conversion.origin.is_tentative = false;
        }
    }

    /// Handles the end of the driver's conversion. A copy that has arrived meanwhile takes precedence.
    pub(crate) fn converted(&mut self, id: String) {
        self.conversion.is_converting = false;
        if self.is_converted() || self.conversion.switch.is_some() || self.frozen() {
            return self.effects.push(Effect::DiscardSnapshot { id });
        }
        self.conversion.switch = Some(Switch { id, index: self.applied, has_begun: false });
    }

    /// Takes a snapshot that the log didn't need as a copy of the leader's state. Returns false if it is of no use.
    ///
    /// raft-rs must have seen `message` already, so that the commit index has reached the snapshot.
    pub(crate) fn accept_copy(&mut self, id: &str, message: &Message) -> bool {
        let snapshot = message.get_snapshot().get_metadata();
        let raft = &self.raw.raft;
        let is_from_current_term = message.term == raft.term && snapshot.term == raft.term;
        let is_in_log = snapshot.index <= raft.raft_log.committed && snapshot.index >= self.delivered;
        if !is_from_current_term || !is_in_log || !self.is_replaceable() || self.conversion.switch.is_some() {
            return false;
        }

        self.conversion.switch = Some(Switch { id: id.to_owned(), index: snapshot.index, has_begun: false });
        true
    }

    /// Asks the driver to make the pending switch, once the log has everything that the new state relies on.
    pub(crate) fn begin_switch(&mut self) {
        let is_term_durable = self.writes.is_durable(self.writes.vote_write());
        let Some(switch) = &mut self.conversion.switch else { return };
        if switch.has_begun || switch.index > self.dispatched || !is_term_durable || self.compacting {
            return;
        }

        switch.has_begun = true;
        let mut batch = Batch::default();
        batch.put(format::STATE, format::encode_text(&switch.id));
        self.effects.push(Effect::SwitchState { id: switch.id.clone(), index: switch.index, switch: batch });
    }

    /// Drops a switch that hasn't begun, because a snapshot is about to replace both the log and the state.
    pub(crate) fn cancel_switch(&mut self) {
        if let Some(Switch { id, .. }) = self.conversion.switch.take() {
            self.effects.push(Effect::DiscardSnapshot { id });
        }
    }

    /// Continues from the new state. Returns false if `id` doesn't name the pending switch.
    pub(crate) fn finish_switch(&mut self, id: &str, origin: Origin) -> bool {
        let Some(switch) = self.conversion.switch.take_if(|switch| switch.id == id) else { return false };
        self.conversion.origin = origin;
        self.restart_delivery(switch.index);
        true
    }
}
