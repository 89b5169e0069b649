//! Tracks the health of the leader's peers, updated on every tick.
//!
//! A new leader starts with no health history. A leader also discards its history after its own process or machine was
//! paused. Otherwise, the leader would conclude that its peers had been offline during the pause.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::Change;
use crate::NodeId;

/// A peer counts as silent if it has lacked entries without progress for this many times `lag_ms`, even if it answers
/// heartbeats.
const STALL_FACTOR: u64 = 5;

/// A change that has been appended to the log, but hasn't taken effect yet.
#[derive(Clone, Debug)]
pub(crate) struct InFlight {
    pub(crate) index: u64,
    pub(crate) term: u64,
    pub(crate) change: Change,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct PeerHealth {
    /// The time of the peer's last message. If it hasn't sent any, the time when tracking began.
    last_heard: u64,
    responding: bool,
    healthy_since: Option<u64>,
    matched: u64,
    /// When the peer last had all entries, acknowledged a new one, or received a part of a snapshot.
    last_progress: u64,
    stalled: bool,
}

/// The leader's state at one tick, used to update peer health.
pub(crate) struct TickSample<'a> {
    pub(crate) now: u64,
    /// The incoming and outgoing voters. The second list is empty unless the configuration is joint.
    pub(crate) voters: [&'a [NodeId]; 2],
    /// The last durable log index of each member other than the leader.
    pub(crate) others: &'a BTreeMap<NodeId, u64>,
    pub(crate) leader: NodeId,
    pub(crate) commit: u64,
    /// The index of the leader's last entry.
    pub(crate) last_index: u64,
    /// A voter that has been silent for longer than this doesn't count towards a majority.
    pub(crate) silence_ms: u64,
    /// See [`super::Settings::lag_ms`].
    pub(crate) lag_ms: u64,
}

/// Tracks peer health and the in-flight membership change while this node is the leader.
#[derive(Debug, Default)]
pub(crate) struct HealthTracker {
    /// The time of the last tick, or `None` if this node isn't the leader.
    last_tick: Option<u64>,
    contact_since: Option<u64>,
    /// The `(time, commit index)` samples from the last `lag_ms`.
    commits: VecDeque<(u64, u64)>,
    peers: BTreeMap<NodeId, PeerHealth>,
    pub(crate) in_flight: Option<InFlight>,
    /// No new change is attempted before this time.
    pub(crate) backoff_until: u64,
}

impl HealthTracker {
    /// Clears all state. Called when this node isn't the leader.
    pub(crate) fn reset(&mut self) {
        if self.last_tick.is_some() || self.in_flight.is_some() {
            *self = Self::default();
        }
    }

    /// Records that a peer has received another part of a snapshot.
    pub(crate) fn record_progress(&mut self, node: NodeId, now: u64) {
        if let Some(peer) = self.peers.get_mut(&node) {
            peer.last_progress = now;
        }
    }

    /// Records that a peer has answered the leader.
    pub(crate) fn record_message(&mut self, node: NodeId, now: u64) {
        if let Some(peer) = self.peers.get_mut(&node) {
            (peer.last_heard, peer.responding) = (now, true);
        }
    }

    pub(crate) fn record_disconnect(&mut self, node: NodeId) {
        if let Some(peer) = self.peers.get_mut(&node) {
            (peer.responding, peer.healthy_since) = (false, None);
        }
    }

    /// Updates the health of all peers. Called on every tick while this node is the leader.
    pub(crate) fn tick(&mut self, sample: &TickSample) {
        let now = sample.now;
        if self.last_tick.is_none_or(|last| now.saturating_sub(last) > sample.silence_ms) {
            let in_flight = self.in_flight.take();
            *self = Self { in_flight, backoff_until: self.backoff_until, ..Self::default() };
        }
        self.last_tick = Some(now);
        self.commits.push_back((now, sample.commit));
        let cutoff = now.saturating_sub(sample.lag_ms);
        while self.commits.get(1).is_some_and(|(at, _)| *at <= cutoff) {
            self.commits.pop_front();
        }
        let required_index = self.commits.front().filter(|(at, _)| *at <= cutoff).map(|(_, commit)| *commit);
        self.peers.retain(|node, _| sample.others.contains_key(node));
        for (node, matched) in sample.others {
            let unseen = PeerHealth {
                last_heard: now,
                responding: false,
                healthy_since: None,
                matched: 0,
                last_progress: now,
                stalled: false,
            };
            let peer = self.peers.entry(*node).or_insert(unseen);
            peer.responding &= now.saturating_sub(peer.last_heard) <= sample.lag_ms;
            if *matched > peer.matched || *matched >= sample.last_index {
                peer.last_progress = now;
            }
            peer.matched = *matched;
            peer.stalled = now.saturating_sub(peer.last_progress) > sample.lag_ms.saturating_mul(STALL_FACTOR);
            if peer.responding && !peer.stalled && required_index.is_some_and(|required| *matched >= required) {
                peer.healthy_since.get_or_insert(now);
            } else {
                peer.healthy_since = None;
            }
        }
        if self.reaches_majority(sample) {
            self.contact_since.get_or_insert(now);
        } else {
            self.contact_since = None;
        }
    }

    fn reaches_majority(&self, sample: &TickSample) -> bool {
        let heard = |node: &NodeId| {
            let peer = self.peers.get(node);
            *node == sample.leader
                || peer.is_some_and(|peer| {
                    peer.responding && sample.now.saturating_sub(peer.last_heard) <= sample.silence_ms
                })
        };
        let majority = |voters: &[NodeId]| {
            let voters: BTreeSet<NodeId> = voters.iter().copied().collect();
            voters.is_empty() || voters.iter().filter(|node| heard(node)).count() > voters.len() / 2
        };
        sample.voters.into_iter().all(majority)
    }

    /// Returns the time since which a majority has been continuously responding.
    pub(crate) fn contact_since(&self) -> Option<u64> {
        self.contact_since
    }

    /// Returns a peer's `(silent_since, healthy_since)` times.
    pub(crate) fn peer_health(&self, node: NodeId) -> (Option<u64>, Option<u64>) {
        let Some(peer) = self.peers.get(&node) else { return (None, None) };
        let silent_since = [(!peer.responding).then_some(peer.last_heard), peer.stalled.then_some(peer.last_progress)];
        (silent_since.into_iter().flatten().min(), peer.healthy_since)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LAG: u64 = 100;
    const SILENCE: u64 = 400;

    struct Leader {
        health: HealthTracker,
        now: u64,
        commit: u64,
        /// The number of entries after the commit index.
        uncommitted: u64,
        others: BTreeMap<NodeId, u64>,
    }

    impl Leader {
        fn new() -> Self {
            Self {
                health: HealthTracker::default(),
                now: 0,
                commit: 0,
                uncommitted: 0,
                others: [(2, 0), (3, 0)].into(),
            }
        }

        /// Runs `count` ticks of 20 ms. On each tick, the `heard` nodes respond and are fully caught up.
        fn ticks(&mut self, count: u64, heard: &[NodeId]) {
            for _ in 0..count {
                self.now += 20;
                for node in heard {
                    self.health.record_message(*node, self.now);
                    self.others.insert(*node, self.commit);
                }
                self.tick();
            }
        }

        fn tick(&mut self) {
            self.health.tick(&TickSample {
                now: self.now,
                voters: [&[1, 2, 3], &[]],
                others: &self.others,
                leader: 1,
                commit: self.commit,
                last_index: self.commit + self.uncommitted,
                silence_ms: SILENCE,
                lag_ms: LAG,
            });
        }
    }

    #[test]
    fn new_leader_starts_without_health_history() {
        let mut leader = Leader::new();
        leader.ticks(1, &[2, 3]);
        assert_eq!(leader.health.peer_health(2), (Some(20), None), "it was not looked for before");
        leader.ticks(1, &[2, 3]);
        assert_eq!(leader.health.peer_health(2), (None, None));
        assert_eq!(leader.health.contact_since(), Some(40));
        leader.ticks(4, &[2, 3]);
        assert_eq!(
            leader.health.peer_health(2),
            (None, Some(120)),
            "healthy once there is a commit of a while ago to compare with"
        );
    }

    /// So an answer that the leader gives between two ticks can't rely on `contact_since` alone.
    #[test]
    fn contact_can_be_old_enough_before_a_tick_finds_peers_healthy() {
        let mut leader = Leader::new();
        // Under load, the first tick is late, and the schedule shifts.
        for now in [15, 20, 110] {
            leader.now = now;
            leader.health.record_message(2, now);
            leader.tick();
        }

        let before_next_tick = 125;
        assert!(before_next_tick - leader.health.contact_since().unwrap() > LAG);
        assert_eq!(leader.health.peer_health(2), (None, None), "it answers and lacks nothing, but isn't healthy");
    }

    #[test]
    fn lagging_peer_is_unhealthy() {
        let mut leader = Leader::new();
        leader.ticks(10, &[2, 3]);
        leader.commit = 50;
        leader.others.insert(3, 49);
        for _ in 0..10 {
            leader.now += 20;
            leader.health.record_message(2, leader.now);
            leader.health.record_message(3, leader.now);
            leader.others.insert(2, 50);
            leader.tick();
        }
        assert_eq!(leader.health.peer_health(3), (None, None), "it answers, and is behind");
        assert!(leader.health.peer_health(2).1.is_some());
        leader.ticks(1, &[2, 3]);
        assert_eq!(leader.health.peer_health(3), (None, Some(leader.now)), "from now on");
    }

    #[test]
    fn silence_is_measured_from_last_message() {
        let mut leader = Leader::new();
        leader.ticks(10, &[2, 3]);
        let last = leader.now;
        leader.ticks(6, &[2]);
        assert_eq!(leader.health.peer_health(3), (Some(last), None));
        assert!(leader.health.contact_since().is_some(), "two of three are a majority");
        leader.ticks(30, &[]);
        assert_eq!(leader.health.contact_since(), None);
        leader.health.record_message(3, leader.now);
        assert_eq!(leader.health.peer_health(3).0, None);
        leader.health.record_disconnect(3);
        assert_eq!(leader.health.peer_health(3).0, Some(leader.now));
    }

    #[test]
    fn health_history_is_reset_after_leader_was_paused() {
        let mut leader = Leader::new();
        leader.ticks(20, &[2, 3]);
        leader.now += 600_000;
        // After the pause, node 2's message arrives first. Node 3 must not be treated as having been offline for the
        // whole ten-minute pause.
        leader.health.record_message(2, leader.now);
        leader.tick();
        assert_eq!(leader.health.peer_health(3), (Some(leader.now), None));
        assert_eq!(leader.health.contact_since(), None);
    }

    /// A follower with a hung disk, or behind a link that drops large packets, still answers heartbeats.
    #[test]
    fn peer_without_progress_counts_as_silent() {
        let mut leader = Leader { commit: 3, uncommitted: 6, others: [(2, 3), (3, 3)].into(), ..Leader::new() };
        for now in (0..LAG * (STALL_FACTOR + 1)).step_by(20) {
            leader.now = now;
            leader.health.record_message(2, now);
            leader.health.record_message(3, now);
            leader.health.record_progress(3, now);
            leader.tick();
        }
        assert_eq!(leader.health.peer_health(2), (Some(0), None));
        assert_eq!(leader.health.peer_health(3).0, None, "it receives a snapshot");
    }
}
