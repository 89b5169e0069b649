//! The leader's part in a conversion: it converts its state, sends copies, and appends the settlement.

use std::collections::BTreeMap;

use raft::{
    ProgressState,
    eraftpb::{Message, MessageType},
};

use super::{Mark, StateReport};
use crate::{
    Disk, Effect, NodeId, Replica,
    conf_state::voters,
    members,
    mutation::{Mutation, mutated},
};

/// How long a new leader waits to learn whether another voter's state is further than its own.
const SURVEY_MS: u64 = 1_500;
/// How long a follower may take to report a copy, before it gets another.
const COPY_RETRY_MS: u64 = 2_000;

/// What a leader remembers about its conversion.
#[derive(Debug, Default)]
pub(super) struct Leadership {
    /// The term that `since` and `own_entry` belong to.
    term: u64,
    since: u64,
    /// The index of an entry of that term.
    own_entry: u64,
    /// When each follower was last being sent a snapshot.
    sent_at: BTreeMap<NodeId, u64>,
    /// The number of handovers since startup.
    handovers: usize,
}

impl<D: Disk> Replica<D> {
    /// Takes the next step of a conversion, if this node leads. Call this at each tick.
    pub(crate) fn lead_conversion(&mut self) {
        if !self.is_leader() {
            return;
        }
        self.note_leadership();

        let is_busy = self.conversion.is_converting || self.conversion.switch.is_some();
        if is_busy || self.raw.raft.lead_transferee.is_some() {
            return;
        }

        // After a recovery, no other node is left that could have the settled state.
        let is_alone = voters(&self.conf_state) == [self.config.node];
        if self.is_overruled() && !is_alone {
            return self.hand_over_to_settled_state();
        }
        if !self.is_converted() {
            return self.convert_or_hand_over();
        }

        self.send_copies();
        self.settle();
    }

    fn note_leadership(&mut self) {
        let raft = &self.raw.raft;
        let leadership = &mut self.conversion.leadership;
        if leadership.term != raft.term {
            leadership.term = raft.term;
            leadership.since = self.now;
            leadership.own_entry = raft.raft_log.last_index();
        }
    }

    /// Returns the other voters that could take over at once, with their reports.
    fn successors(&self) -> Vec<(NodeId, StateReport)> {
        let last_index = self.raw.raft.raft_log.last_index();
        let mut successors = Vec::new();
        for (node, report) in &self.conversion.reports {
            let is_caught_up = self.is_responsive(*node) && self.matched_index(*node) == last_index;
            if is_caught_up && self.conf_state.voters.contains(node) {
                successors.push((*node, *report));
            }
        }
        successors
    }

    fn hand_over(&mut self, to: NodeId, reason: &str) {
        self.notice(format!("{reason}: this node hands leadership over to node {to}"));
        self.conversion.leadership.handovers += 1;
        self.raw.transfer_leader(to);
    }

    /// Tries the holders of the settled state in turn, because one may be unable to win an election.
    fn hand_over_to_settled_state(&mut self) {
        let settled = self.raw.store().settlements.last(self.config.format).map(|(_, mark)| mark);
        let mut holders = self.successors();
        holders.retain(|(_, report)| report.mark == settled);
        if holders.is_empty() {
            return;
        }

        let (to, _) = holders[self.conversion.leadership.handovers % holders.len()];
        self.hand_over(to, "the cluster has settled on another node's converted data");
    }

    /// Converts this node's state, unless a voter's state leaves fewer entries to apply under the new rules. Safety
    /// doesn't depend on that choice, so a node hands over only once.
    fn convert_or_hand_over(&mut self) {
        if self.conversion.leadership.handovers == 0 {
            let successors = self.successors();
            let others = self.conf_state.voters.iter().filter(|voter| **voter != self.config.node);
            let responsive = others.filter(|voter| self.is_responsive(**voter)).count();
            if successors.len() < responsive && self.now - self.conversion.leadership.since < SURVEY_MS {
                return;
            }

            let best = successors.into_iter().max_by_key(|(_, report)| self.rank(report));
            if let Some((to, report)) = best
                && self.rank(&report) > self.rank(&self.state_report())
            {
                return self.hand_over(to, "another node's data is further along");
            }
        }

        self.conversion.is_converting = true;
        let mark = Mark { format: self.config.format, term: self.raw.raft.term, index: self.applied };
        self.effects.push(Effect::Convert { mark });
    }

    /// Orders states by the entries that were applied under the old rules. Among equals, a converted state comes last.
    fn rank(&self, report: &StateReport) -> (u64, bool) {
        match report.mark {
            Some(mark) if mark.format == self.config.format => (mark.index, true),
            Some(_) => (report.applied, false),
            None => (0, false),
        }
    }

    fn send_copies(&mut self) {
        let own_entry = self.conversion.leadership.own_entry;
        if !self.may_share_state() || self.applied < own_entry {
            return;
        }

        let own_mark = self.conversion.origin.mark;
        for peer in members(&self.conf_state) {
            let reported = self.conversion.reports.get(&peer).and_then(|report| report.mark);
            if reported.is_some_and(|mark| mark != own_mark) {
                self.send_copy(peer, own_entry);
            }
        }
    }

    fn send_copy(&mut self, to: NodeId, at_least: u64) {
        let sent_at = &mut self.conversion.leadership.sent_at;
        if self.raw.store().snapshots.borrow().is_sending(to) {
            sent_at.insert(to, self.now);
        }
        if sent_at.get(&to).is_some_and(|at| self.now - at < COPY_RETRY_MS) {
            return;
        }

        // If the follower lacks compacted entries, raft-rs sends it an ordinary snapshot.
        let progress = self.raw.raft.prs().get(to);
        let has_entries = progress.is_some_and(|it| it.matched >= at_least && it.state != ProgressState::Snapshot);
        if !has_entries || !self.is_responsive(to) {
            return;
        }

        let Some(snapshot) = self.raw.store().request_snapshot(to, at_least) else { return };
        let mut message = Message { from: self.config.node, to, term: self.raw.raft.term, ..Message::default() };
        message.set_msg_type(MessageType::MsgSnapshot);
        message.set_snapshot(snapshot);
        self.conversion.leadership.sent_at.insert(to, self.now);
        self.send(vec![message]);
    }

    /// Appends the settlement once a majority holds this node's state.
    fn settle(&mut self) {
        let raft = &self.raw.raft;
        let is_proposed = self.raw.store().settlements.last(self.config.format).is_some() && !self.is_overruled();
        if !self.is_replaceable() || is_proposed || !raft.commit_to_current_term() || raft.has_pending_conf() {
            return;
        }

        // A holder with the whole log needs no snapshot from a later leader, unless that leader has committed another
        // entry in the settlement's place.
        let mark = self.conversion.origin.mark;
        let expected = StateReport { term: raft.term, mark: Some(mark), applied: raft.raft_log.last_index() };
        let holds_state = |voter| voter == self.config.node || self.conversion.reports.get(&voter) == Some(&expected);
        if !self.is_quorum(holds_state) && !mutated(Mutation::SettledAlone) {
            return;
        }

        // raft-rs drops a proposal only during a handover. The next leader then settles.
        let (context, data) = mark.settlement();
        let _ = self.raw.propose(context, data);
    }
}
