//! Gray failures: faults under which heartbeats still arrive. Unlike the faults of the first phase, these are not healed
//! before the cluster must make progress.
//!
//! While a healthy majority is connected, writes must resume within [`MAX_PAUSE_MS`]. In every scenario, the number of
//! elections is bounded, and a stall is reported only if there is one.

use lectern_raft::{COOLDOWN_MS, Input, NodeId, PacketProbe, Replica};

use crate::{
    SimDisk,
    checks::{Outcome, ensure},
    machine::Machine,
    node::Delivery,
    world::World,
};

/// The longest time without an acknowledged write while a healthy majority is connected.
const MAX_PAUSE_MS: u64 = 10_000;
/// How long a fault lasts. That is beyond a former leader's return to elections, and a blocked link's reconnection.
const FAULT_MS: u64 = 20_000;
/// Long enough for the last events of the first phase to happen.
const SETTLE_MS: u64 = 5_000;
/// The time limit for recovering after the fault.
const RECOVERY_MS: u64 = 60_000;
/// How often the cluster is examined.
const SAMPLE_MS: u64 = 250;
/// How long a slow link or disk takes. That is longer than a leader endures blocked links.
const SLOW_MS: u64 = 4_500;
/// How long a probe takes to find that a link is lossy.
const PROBE_MS: u64 = 4_000;

/// A fault that heartbeats don't reveal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GrayFailure {
    /// The leader's link drops large messages.
    LeaderLink,
    /// Only the large messages to the leader are dropped.
    ToLeader,
    /// The leader's disk hangs.
    LeaderDisk,
    /// A follower's link drops large messages.
    FollowerLink,
    /// A follower's disk hangs.
    FollowerDisk,
    /// The leader's link drops large messages, and the other running nodes are no majority.
    NodeDown,
    /// Every link drops large messages.
    AllLinks,
    /// Entries take seconds to cross any link.
    SlowLinks,
    /// Every follower's disk takes seconds for each write.
    SlowFollowers,
}

impl GrayFailure {
    /// All gray failures.
    pub const ALL: &[Self] = &[
        Self::LeaderLink,
        Self::ToLeader,
        Self::LeaderDisk,
        Self::FollowerLink,
        Self::FollowerDisk,
        Self::NodeDown,
        Self::AllLinks,
        Self::SlowLinks,
        Self::SlowFollowers,
    ];

    fn duration_ms(self) -> u64 {
        if self == Self::AllLinks { 2 * COOLDOWN_MS } else { FAULT_MS }
    }

    fn needs_progress(self) -> bool {
        matches!(self, Self::LeaderLink | Self::ToLeader | Self::LeaderDisk | Self::FollowerLink | Self::FollowerDisk)
    }

    fn max_elections(self, voters: u64) -> u64 {
        match self {
            // A second candidate may overtake the first winner.
            Self::LeaderLink | Self::LeaderDisk => 2,
            Self::ToLeader => 1,
            Self::AllLinks => 2 * voters,
            _ => 0,
        }
    }

    /// Returns whether a leader must report a stall, which the server records as an outage. `None` allows both.
    fn stalls_leader(self) -> Option<bool> {
        match self {
            Self::NodeDown | Self::AllLinks => Some(true),
            Self::LeaderLink | Self::LeaderDisk => None,
            _ => Some(false),
        }
    }
}

impl<M: Machine> World<M> {
    /// Does the work of a node's transport: reconnects blocked links, pads a leader's, and sends the link report.
    pub(crate) fn report_links(&mut self, id: NodeId) {
        let peers: Vec<NodeId> = self.ids().into_iter().filter(|peer| *peer != id).collect();
        for peer in &peers {
            if self.network.has_timed_out(id, *peer, self.now) {
                self.break_connection(id, *peer);
            }
        }

        let node = &self.nodes[&id];
        let Some(replica) = &node.replica else { return };
        let report = replica.link_report();
        let leads = replica.is_leader();

        let is_receiving = |peer: &NodeId| self.is_connected(*peer, id) && !self.network.is_silent(*peer, id, self.now);
        let receiving = peers.iter().copied().filter(is_receiving).collect();
        self.queue_link_input(id, Input::Receiving(receiving));

        for peer in peers {
            if !self.is_connected(id, peer) {
                continue;
            }
            if leads {
                self.network.blocks(id, peer, usize::MAX, self.now);
            }
            self.probe_link(id, peer);
            self.queue_link_input(peer, Input::Links { peer: id, report: report.clone() });
        }
    }

    /// Reports a probe's result, once a gray failure has lasted long enough to be found.
    fn probe_link(&mut self, id: NodeId, peer: NodeId) {
        if self.network.faulty_since.is_none_or(|since| self.now - since < PROBE_MS) {
            return;
        }

        let is_lossy = self.network.drops_large(id, peer);
        let age_ms = if is_lossy { PROBE_MS } else { 0 };
        self.queue_link_input(id, Input::Probed(PacketProbe { peer, is_lossy, age_ms }));
    }

    fn is_connected(&self, from: NodeId, to: NodeId) -> bool {
        self.connections.contains(&(from, to)) && !self.network.is_cut(from, to)
    }

    /// Leaves an input for the node's next step.
    fn queue_link_input(&mut self, id: NodeId, input: Input) {
        let node = self.node(id);
        if node.is_up() {
            node.inbox.push(Delivery::Input(input));
        }
    }

    /// Plays a random gray failure, if the cluster has enough voters and all are intact.
    pub(crate) fn maybe_play_gray_failure(&mut self) -> Outcome {
        let is_intact = self.ids().iter().all(|id| self.is_healthy(*id) && !self.nodes[id].is_damaged());
        if self.plan.churn.is_some() || self.plan.nodes < 3 || !is_intact {
            return Ok(());
        }

        let any = *self.rng.pick(GrayFailure::ALL).expect("the list is not empty");
        let failure = if self.rng.chance(300) { GrayFailure::LeaderLink } else { any };
        self.play_gray_failure(failure)
    }

    /// Injects a gray failure into a healed cluster, checks the cluster's reaction, and heals it again.
    pub(crate) fn play_gray_failure(&mut self, failure: GrayFailure) -> Outcome {
        self.run_until(self.now + SETTLE_MS, |_| false)?;
        self.await_recovery()?;
        // A node that gave way in the first phase wouldn't do so again yet.
        let gave_way = |replica: &Replica<SimDisk>| replica.link_report().gave_way;
        self.run_until(self.now + COOLDOWN_MS, |world| !world.replicas().any(gave_way))?;

        let leader = self.ids().into_iter().find(|id| self.nodes[id].role.ready);
        let leader = leader.ok_or_else(|| "the healed cluster has no leader".to_owned())?;
        self.checks.counters.gray_failures += 1;
        self.log_event(|| format!("gray failure {failure:?} while node {leader} leads"));
        self.inject_gray_failure(failure, leader);
        self.watch_gray_failure(failure)?;
        ensure(failure != GrayFailure::ToLeader || !self.nodes[&leader].role.ready, || {
            format!("large messages don't reach node {leader}, but it still leads")
        })?;

        self.log_event(|| "the gray failure ends".to_owned());
        self.network.repair_bulk_streams();
        for id in self.ids() {
            self.node(id).min_write_ms = 0;
            self.start(id)?;
        }
        self.await_recovery()?;
        self.audit()
    }

    fn inject_gray_failure(&mut self, failure: GrayFailure, leader: NodeId) {
        let ids = self.ids();
        let followers: Vec<NodeId> = ids.iter().copied().filter(|id| *id != leader).collect();
        let both_ways = self.rng.chance(500);
        self.network.faulty_since = Some(self.now);
        match failure {
            GrayFailure::ToLeader => self.network.drop_large_to(leader, &ids),
            GrayFailure::LeaderLink => self.network.drop_large(&[leader], &ids, both_ways),
            GrayFailure::FollowerLink => self.network.drop_large(&followers[..1], &ids, true),
            GrayFailure::AllLinks => self.network.drop_large(&ids, &ids, true),
            GrayFailure::LeaderDisk => self.delay_writes(&[leader], FAULT_MS),
            GrayFailure::FollowerDisk => self.delay_writes(&followers[..1], FAULT_MS),
            GrayFailure::SlowFollowers => self.delay_writes(&followers, SLOW_MS),
            GrayFailure::SlowLinks => self.network.bulk_delay_ms = SLOW_MS,
            GrayFailure::NodeDown => {
                for id in &followers[..followers.len() / 2] {
                    self.kill(*id, "is switched off");
                }
                self.network.drop_large(&[leader], &ids, both_ways);
            }
        }
    }

    fn delay_writes(&mut self, ids: &[NodeId], min_write_ms: u64) {
        for id in ids {
            let node = self.node(*id);
            node.synchronous = false;
            node.min_write_ms = min_write_ms;
        }
    }

    fn watch_gray_failure(&mut self, failure: GrayFailure) -> Outcome {
        let end = self.now + failure.duration_ms();
        let earlier_elections = self.checks.counters.elections;
        let mut progressed_at = self.now;
        let mut has_stalled = false;

        while self.now < end {
            let acknowledged = self.checks.counters.acknowledged;
            self.run_until(self.now + SAMPLE_MS, |_| false)?;
            if self.checks.counters.acknowledged > acknowledged {
                progressed_at = self.now;
            }
            ensure(!failure.needs_progress() || self.now - progressed_at < MAX_PAUSE_MS, || {
                format!("{failure:?}: a healthy majority is connected, but no write succeeded for {MAX_PAUSE_MS} ms")
            })?;
            has_stalled |= self.replicas().any(|replica| replica.is_leader() && replica.stall().is_some());
        }

        let elections = self.checks.counters.elections - earlier_elections;
        ensure(elections <= failure.max_elections(self.plan.nodes), || format!("{failure:?}: {elections} elections"))?;
        ensure(failure.stalls_leader().is_none_or(|expected| expected == has_stalled), || {
            format!("{failure:?}: {} leader reported a stall", if has_stalled { "a" } else { "no" })
        })
    }

    fn replicas(&self) -> impl Iterator<Item = &Replica<SimDisk>> {
        self.nodes.values().filter_map(|node| node.replica.as_ref())
    }

    /// Runs until every node has applied a new write.
    fn await_recovery(&mut self) -> Outcome {
        self.expect_progress();
        self.run_until(self.now + RECOVERY_MS, Self::has_recovered)?;
        ensure(self.has_recovered(), || self.why_no_progress())
    }
}
