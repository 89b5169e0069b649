//! The simulated network. Each connection has two streams, one for urgent messages and one for bulk data.
//!
//! Messages within a stream arrive in order. There is no ordering between streams, or between a connection and its
//! replacement.

use std::collections::{BTreeMap, BTreeSet};

use lectern_raft::{LINK_SILENCE_MS, NodeId, rng::Rng};

/// The largest message that crosses a link which drops large ones. Simulated commands are far smaller than real ones.
const MAX_SMALL_BYTES: usize = 128;
/// The transport replaces a connection that has been blocked for this long.
const KEEP_ALIVE_TIMEOUT_MS: u64 = 10_000;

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
    /// The links that drop large messages, as (from, to) pairs.
    black_holes: BTreeSet<(NodeId, NodeId)>,
    /// When the current gray failure began.
    pub(crate) faulty_since: Option<u64>,
    /// When each bulk stream lost a large message. As in TCP, nothing that follows it arrives.
    blocked_since: BTreeMap<(NodeId, NodeId), u64>,
    /// The extra time that messages on bulk streams take.
    pub(crate) bulk_delay_ms: u64,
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
        let earliest = now + 1 + if urgent { 0 } else { self.bulk_delay_ms };
        let last = self.arrivals.entry((from, to, urgent)).or_default();
        let mut arrivals = Vec::with_capacity(1);
        for _ in 0..=u64::from(rng.chance(self.quality.duplicate_permille)) {
            *last = (*last).max(earliest + rng.below(self.quality.delay_ms));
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
        self.blocked_since.remove(&(from, to));
        for urgent in [false, true] {
            let last = self.arrivals.remove(&(from, to, urgent)).unwrap_or_default();
            let earlier = self.old_arrivals.entry((from, to)).or_default();
            *earlier = last.max(*earlier);
        }
    }

    pub(crate) fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.cut.contains(&(from, to))
    }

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

    /// Drops only the large messages that are sent to `node`.
    pub(crate) fn drop_large_to(&mut self, node: NodeId, all: &[NodeId]) {
        self.black_holes.extend(all.iter().map(|peer| (*peer, node)));
    }

    /// Drops the large messages that the `faulty` nodes send. If `both_ways` is true, also drops those sent to them.
    pub(crate) fn drop_large(&mut self, faulty: &[NodeId], all: &[NodeId], both_ways: bool) {
        for &node in faulty {
            for &peer in all {
                self.black_holes.insert((node, peer));
                if both_ways {
                    self.black_holes.insert((peer, node));
                }
            }
        }
    }

    pub(crate) fn drops_large(&self, from: NodeId, to: NodeId) -> bool {
        self.black_holes.contains(&(from, to))
    }

    /// Offers a message to a bulk stream. Returns true if this message or an earlier one blocks the stream.
    pub(crate) fn blocks(&mut self, from: NodeId, to: NodeId, bytes: usize, now: u64) -> bool {
        if bytes > MAX_SMALL_BYTES && self.drops_large(from, to) {
            self.blocked_since.entry((from, to)).or_insert(now);
        }
        self.blocked_since.contains_key(&(from, to))
    }

    /// Returns true if the receiver of a bulk stream has noticed that it is blocked.
    pub(crate) fn is_silent(&self, from: NodeId, to: NodeId, now: u64) -> bool {
        self.blocked_since.get(&(from, to)).is_some_and(|since| now - since >= LINK_SILENCE_MS)
    }

    /// Returns true if the sender of a blocked bulk stream gives up on the connection.
    pub(crate) fn has_timed_out(&self, from: NodeId, to: NodeId, now: u64) -> bool {
        self.blocked_since.get(&(from, to)).is_some_and(|since| now - since >= KEEP_ALIVE_TIMEOUT_MS)
    }

    pub(crate) fn repair_bulk_streams(&mut self) {
        self.black_holes.clear();
        self.faulty_since = None;
        self.blocked_since.clear();
        self.bulk_delay_ms = 0;
    }

    pub(crate) fn heal(&mut self) {
        self.cut.clear();
    }
}
