//! Moves leadership away from a node that large packets don't reach.
//!
//! Such a leader still commits whatever reaches it, so it isn't stalled (`stall.rs`), but no file reaches it. Only the
//! senders can tell. Each node probes its links with full-size packets, and adds the results to its [`LinkReport`].
//!
//! The leader never steps down for this, because an election could end with no better leader. It transfers leadership
//! to a voter whose links were found sound *after* the fault began. An older result proves nothing if all links have
//! just failed together.
//!
//! [`LinkReport`]: crate::LinkReport

use std::collections::BTreeMap;

use crate::{Disk, NodeId, Replica};

/// How long a probe's result counts. The driver must repeat the probe of a lossy link well within this time.
const MAX_AGE_MS: u64 = 30_000;

/// Whether a node's full-size packets reached a peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PacketProbe {
    /// The peer that the packets were sent to.
    pub peer: NodeId,
    /// True if only small packets arrived.
    pub is_lossy: bool,
    /// How long ago the probe began.
    pub age_ms: u64,
}

/// This node's latest probe of each peer, with the time at which it was reported.
#[derive(Debug, Default)]
pub(crate) struct OwnProbes(BTreeMap<NodeId, (PacketProbe, u64)>);

impl OwnProbes {
    pub(crate) fn record(&mut self, probe: PacketProbe, now: u64) {
        self.0.insert(probe.peer, (probe, now));
    }

    /// Returns the results that still count.
    pub(crate) fn current(&self, now: u64) -> impl Iterator<Item = PacketProbe> + '_ {
        let aged = self.0.values().map(move |(probe, at)| PacketProbe { age_ms: probe.age_ms + (now - at), ..*probe });
        aged.filter(|probe| probe.age_ms <= MAX_AGE_MS)
    }
}

impl<D: Disk> Replica<D> {
    /// Returns true if a majority of the voters report that their large packets don't reach `node`.
    pub(crate) fn misses_large_packets(&self, node: NodeId) -> bool {
        self.is_quorum(|voter| self.probe(voter, node).is_some_and(|probe| probe.is_lossy))
    }

    /// Transfers leadership if large packets don't reach this leader, and another voter is known to do better.
    pub(crate) fn hand_over_if_packets_are_lost(&mut self) {
        if !self.is_leader() || !self.misses_large_packets(self.config.node) {
            return;
        }
        if self.stalls.is_cooling_down(self.now) || self.raw.raft.lead_transferee.is_some() {
            return;
        }

        let reason = "the other nodes' large packets don't reach this node (check the network's MTU)";
        let Some(to) = self.successor(|voter| self.is_sound_successor(voter)) else {
            return self.notice(format!("{reason}, and no other node is known to do better"));
        };

        self.notice(format!("{reason}: it hands leadership over to node {to}"));
        self.stalls.start_cooldown(self.now);
        self.raw.transfer_leader(to);
    }

    fn is_sound_successor(&self, node: NodeId) -> bool {
        // A transfer that can't finish would use up the cooldown, which a stalled leader needs for stepping down.
        let is_caught_up = self.matched_index(node) >= self.raw.raft.raft_log.committed && self.can_acknowledge(node);
        let is_willing = !self.stalls.has_given_way(node) && self.unfit_to_lead(node).is_none();
        let has_sound_majority = self.is_quorum(|voter| {
            voter == node || (self.is_freshly_sound(voter, node) && self.is_freshly_sound(node, voter))
        });

        is_caught_up && is_willing && has_sound_majority
    }

    /// Returns true if `from` found its link to `to` sound after it found the one to this node lossy.
    fn is_freshly_sound(&self, from: NodeId, to: NodeId) -> bool {
        let Some(fault) = self.probe(from, self.config.node).filter(|probe| probe.is_lossy) else { return false };
        self.probe(from, to).is_some_and(|probe| !probe.is_lossy && probe.age_ms < fault.age_ms)
    }

    fn probe(&self, from: NodeId, to: NodeId) -> Option<PacketProbe> {
        if from == self.config.node {
            return self.probes.current(self.now).find(|probe| probe.peer == to);
        }
        self.stalls.report(from)?.probes.iter().copied().find(|probe| probe.peer == to)
    }
}
