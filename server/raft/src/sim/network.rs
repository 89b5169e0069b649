//! The simulated network. Each connection has two streams, one for urgent messages and one for bulk data.
//!
//! Messages within a stream arrive in order. There is no ordering between streams, or between a connection and its
//! replacement.

use std::collections::{BTreeMap, BTreeSet};

use crate::{NodeId, rng::Rng};

/// The network's message loss, duplication and maximum delay.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct NetworkQuality {
    pub(crate) drop_permille: u64,
    pub(crate) duplicate_permille: u64,
    pub(crate) delay_ms: u64,
}

/// The state of all streams and partitions.
#[derive(Debug, Default)]
pub(crate) struct Network {
    pub(crate) quality: NetworkQuality,
    /// The blocked links, as (from, to) pairs.
    cut: BTreeSet<(NodeId, NodeId)>,
    /// The arrival time of the last message in each stream, keyed by (from, to, urgent).
    arrivals: BTreeMap<(NodeId, NodeId, bool), u64>,
    /// The arrival time of the last message sent over earlier, broken connections.
    old_arrivals: BTreeMap<(NodeId, NodeId), u64>,
}

impl Network {
    /// Returns the arrival times of a message sent now: none if it is dropped, one normally, or two if it is
    /// duplicated.
    pub(crate) fn send(&mut self, from: NodeId, to: NodeId, urgent: bool, now: u64, rng: &mut Rng) -> Vec<u64> {
        if self.is_cut(from, to) || rng.chance(self.quality.drop_permille) {
            return Vec::new();
        }
        let last = self.arrivals.entry((from, to, urgent)).or_default();
        let mut arrivals = Vec::with_capacity(1);
        for _ in 0..=u64::from(rng.chance(self.quality.duplicate_permille)) {
            *last = (*last).max(now + 1 + rng.below(self.quality.delay_ms));
            arrivals.push(*last);
        }
        arrivals
    }

    /// Returns true if a message that arrives at time `arrival` overtakes a message that was sent over an earlier
    /// connection.
    pub(crate) fn overtakes(&self, from: NodeId, to: NodeId, arrival: u64) -> bool {
        self.old_arrivals.get(&(from, to)).is_some_and(|earlier| arrival < *earlier)
    }

    /// Records a broken connection. Its in-flight messages still arrive, possibly after messages sent over the next
    /// connection.
    pub(crate) fn reset_connection(&mut self, from: NodeId, to: NodeId) {
        for urgent in [false, true] {
            let last = self.arrivals.remove(&(from, to, urgent)).unwrap_or_default();
            let earlier = self.old_arrivals.entry((from, to)).or_default();
            *earlier = last.max(*earlier);
        }
    }

    pub(crate) fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.cut.contains(&(from, to))
    }

    /// Returns true if the link between two nodes is cut in either direction.
    pub(crate) fn is_cut_either_way(&self, one: NodeId, other: NodeId) -> bool {
        self.is_cut(one, other) || self.is_cut(other, one)
    }

    /// Cuts the links between `side` and all other nodes. If `one_way` is true, only messages sent from `side` are
    /// blocked.
    pub(crate) fn partition(&mut self, side: &[NodeId], all: &[NodeId], one_way: bool) {
        for &inside in side {
            for &outside in all.iter().filter(|node| !side.contains(node)) {
                self.cut.insert((inside, outside));
                if !one_way {
                    self.cut.insert((outside, inside));
                }
            }
        }
    }

    pub(crate) fn heal(&mut self) {
        self.cut.clear();
    }
}
