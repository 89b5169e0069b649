//! Stretches the election timeout on slow links.
//!
//! TCP needs a few round trips to replace a lost heartbeat, so the timeout must be a multiple of the round-trip time.
//! On a fast network, the configured timeout is long enough and stays as it is. Safety never depends on the timeout,
//! because reads use no leases.

use std::collections::VecDeque;

use crate::{Disk, NodeId, Replica};

/// How many round trips are added to the shortest election timeout.
const ROUND_TRIPS: u64 = 10;
/// The most that is added to the shortest election timeout.
const MAX_EXTRA_MS: u64 = 1_600;
/// How long a measurement counts.
const WINDOW_MS: u64 = 5_000;

/// The recent round-trip times to the peers.
#[derive(Default)]
pub(crate) struct RoundTrips {
    samples: VecDeque<Sample>,
    ticks: u64,
}

struct Sample {
    at: u64,
    peer: NodeId,
    ms: u64,
}

impl RoundTrips {
    pub(crate) fn record(&mut self, peer: NodeId, ms: u64, now: u64) {
        self.samples.push_back(Sample { at: now, peer, ms });
    }

    /// Returns how many times longer than `timeout_ms` to wait for the slowest of the selected peers.
    fn stretch(&mut self, timeout_ms: u64, now: u64, selected: impl Fn(NodeId) -> bool) -> u64 {
        while self.samples.pop_front_if(|sample| sample.at + WINDOW_MS < now).is_some() {}
        let slowest = self.samples.iter().filter(|sample| selected(sample.peer)).map(|sample| sample.ms).max();
        1 + slowest.unwrap_or(0).saturating_mul(ROUND_TRIPS).min(MAX_EXTRA_MS) / timeout_ms.max(1)
    }
}

impl<D: Disk> Replica<D> {
    /// Slows the election timer, which is also a leader's timer for checking its majority. Call this before each tick.
    pub(crate) fn stretch_election_timeout(&mut self) {
        let timeout_ms = u64::from(self.config.election_ticks_min) * self.config.tick_ms;
        let is_leader = self.is_leader();
        let raft = &mut self.raw.raft;
        let is_awaited = |peer| if is_leader { self.conf_state.voters.contains(&peer) } else { peer == raft.leader_id };
        let stretch = self.round_trips.stretch(timeout_ms, self.now, is_awaited);
        self.round_trips.ticks += 1;
        if !self.round_trips.ticks.is_multiple_of(stretch) {
            raft.election_elapsed = raft.election_elapsed.saturating_sub(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_slow_links_stretch_the_timeout() {
        let mut trips = RoundTrips::default();
        for (peer, ms) in [(1, 19), (2, 40), (3, 60_000)] {
            trips.record(peer, ms, 0);
        }
        assert_eq!([1, 2, 3].map(|peer| trips.stretch(200, 0, |other| other == peer)), [1, 3, 9]);
        assert_eq!(trips.stretch(200, WINDOW_MS + 1, |_| true), 1);
    }
}
