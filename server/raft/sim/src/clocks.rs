//! Simulated clocks: clock faults, clock comparisons between nodes, and the leader's time-driven proposals.

use lectern_raft::{Input, NodeId, Trust};

use crate::{
    checks::Outcome,
    machine::Machine,
    node::{Delivery, ProposalKind},
    roster_ops,
    world::World,
};

/// The start of simulated time, in Unix milliseconds.
const EPOCH_MS: i64 = 1_788_264_000_000;
/// The maximum error of a clock that stamps commands. A clock may be one second away from the median clock, plus a
/// margin for normal skew.
pub(crate) const MAX_CLOCK_ERROR_MS: i64 = 1_500;
/// The clock errors to inject. They model a barely noticeable error, a small slip, a wrong time zone and a dead
/// battery.
const FAULTS_MS: &[i64] = &[2_500, -2_500, 5_000, 3_600_000, -3_600_000, 30 * 86_400_000, -400 * 86_400_000];
/// The first `SMALL_FAULTS` errors in `FAULTS_MS` are only a few seconds each. Only these are injected if the cluster
/// has too few clocks to outvote a wrong one, because the state machine then has to accept the wrong time.
const SMALL_FAULTS: usize = 3;
/// Keeps the clock errors in a run distinct. The second error is enlarged by this amount, the third by twice this
/// amount, and so on.
const FAULT_SPACING_MS: i64 = 10_000;
/// An idle leader advances cluster time at least this often.
const IDLE_MS: i64 = 5_000;
/// A clock within this distance of cluster time is assumed to have run without a jump.
const CONTINUITY_WINDOW_MS: u64 = 5 * 60_000;

/// Converts simulated milliseconds to the true Unix time in milliseconds.
pub(crate) fn true_time(now: u64) -> i64 {
    EPOCH_MS.saturating_add_unsigned(now)
}

impl<M: Machine> World<M> {
    /// Picks the error for a clock fault, in milliseconds.
    ///
    /// Never returns the same error twice. Otherwise, a wrong clock could agree with the last reading of another wrong
    /// clock, and the cluster would have good reason to accept the wrong time.
    pub(crate) fn draw_clock_fault(&mut self) -> i64 {
        let faults = if self.has_too_few_clocks() { &FAULTS_MS[..SMALL_FAULTS] } else { FAULTS_MS };
        let error_ms = *self.rng.pick(faults).expect("the fault list is not empty");
        let spacing = i64::try_from(self.checks.counters.clock_faults).unwrap_or(0) * FAULT_SPACING_MS;
        if error_ms < 0 { error_ms - spacing } else { error_ms + spacing }
    }

    /// Returns true if the cluster has, or once had, fewer than three voters. With only two clocks, there is no way to
    /// tell which one is wrong.
    pub(crate) fn has_too_few_clocks(&self) -> bool {
        self.plan.nodes < 3 || self.checks.counters.recoveries > 0
    }

    /// Returns true if no clock is wrong. Clock faults must not overlap, since two wrong clocks out of three could
    /// outvote the correct one.
    pub(crate) fn all_clocks_are_right(&self) -> bool {
        self.nodes
            .values()
            .all(|node| node.system_clock == node.skew && (node.stamping_clock - node.skew).abs() < MAX_CLOCK_ERROR_MS)
    }

    /// Picks an error for several clocks to share. The error exceeds `CONTINUITY_WINDOW_MS`, so the clocks are seen to
    /// have jumped.
    pub(crate) fn draw_shared_clock_fault(&mut self) -> i64 {
        let large: Vec<i64> =
            FAULTS_MS.iter().copied().filter(|error_ms| error_ms.unsigned_abs() > CONTINUITY_WINDOW_MS).collect();
        *self.rng.pick(&large).expect("FAULTS_MS has an error larger than CONTINUITY_WINDOW_MS")
    }

    /// Returns the level of trust in a node's system clock.
    fn trust(&self, id: NodeId) -> Trust {
        let node = &self.nodes[&id];
        let state_ms = node.state.machine.now_ms();
        let system_ms = true_time(self.now) + node.system_clock;
        if state_ms == 0 || state_ms.abs_diff(system_ms) <= CONTINUITY_WINDOW_MS {
            Trust::Continuous
        } else if node.system_clock == node.skew {
            Trust::Synchronised
        } else {
            Trust::Unknown
        }
    }

    /// Returns the time that a node would stamp a command with, and that time's error. Uses the state machine's time
    /// while the node's clock is unconfirmed.
    fn stamp_time(&self, id: NodeId) -> (i64, i64) {
        let node = &self.nodes[&id];
        if node.replica.as_ref().is_some_and(|replica| replica.clock_verdict().confirmed) {
            (true_time(self.now) + node.stamping_clock, node.stamping_clock)
        } else {
            (node.state.machine.now_ms(), 0)
        }
    }

    /// Sets a node's system clock `ahead_ms` ahead of its normal time. Pass 0 to correct the clock.
    pub(crate) fn set_clock(&mut self, node: NodeId, ahead_ms: i64) -> Outcome {
        self.node(node).system_clock = self.nodes[&node].skew + ahead_ms;
        self.compare_clocks(node)
    }

    /// Makes a node and each of its connected peers measure each other's clock offset.
    pub(crate) fn compare_clocks(&mut self, node: NodeId) -> Outcome {
        for peer in self.ids().into_iter().filter(|peer| *peer != node) {
            let connected = [(node, peer), (peer, node)].iter().all(|link| self.connections.contains(link));
            let awake = [node, peer].iter().all(|id| self.nodes[id].is_up() && self.nodes[id].paused_until <= self.now);
            if !connected || !awake || self.network.is_cut_either_way(node, peer) {
                continue;
            }
            for (from, to) in [(node, peer), (peer, node)] {
                let offset_ms = self.nodes[&to].system_clock - self.nodes[&from].stamping_clock;
                let trust = self.trust(to);
                self.feed(from, Input::ClockOffset { peer: to, offset_ms, trust })?;
                self.report_progress(to, from)?;
            }
        }
        Ok(())
    }

    /// Passes a reading of the system clock to a node's replica.
    pub(crate) fn read_clock(&mut self, node: NodeId) -> Outcome {
        let ahead_ms = self.nodes[&node].system_clock - self.nodes[&node].stamping_clock;
        self.feed(node, Input::SystemClock { ahead_ms, trust: self.trust(node) })
    }

    /// Makes a leader propose a command that advances cluster time. The leader does so at the start of its term,
    /// whenever a job is due, and after `IDLE_MS` without commands.
    pub(crate) fn advance_cluster_time(&mut self, id: NodeId) -> Outcome {
        let (now, _) = self.stamp_time(id);
        let node = self.node(id);
        if !node.role.ready {
            return Ok(());
        }
        let machine = &node.state.machine;
        let is_new_term = node.opened_term != node.role.term;
        if !is_new_term && !machine.is_due(now) && now - machine.now_ms() < IDLE_MS {
            return Ok(());
        }
        let since_ms = is_new_term.then(|| machine.now_ms()).filter(|since| *since > 0);
        node.opened_term = node.role.term;
        let request_id = self.clients.next_id();
        self.clients.add_internal_proposal(request_id, id);
        self.deliver(id, Delivery::Propose { id: request_id, kind: ProposalKind::Time { since_ms } })
    }

    /// Converts a delivery into a replica input, stamping any command with the node's current time. Returns `None` if
    /// there is nothing to propose.
    pub(crate) fn stamp(&mut self, node: NodeId, delivery: Delivery) -> Option<Input> {
        let (id, what) = match delivery {
            Delivery::Input(input) => return Some(input),
            Delivery::Propose { id, kind } => (id, kind),
        };
        let (stamp_ms, error_ms) = self.stamp_time(node);
        self.clients.record_clock_error(id, error_ms);
        let data = match what {
            ProposalKind::Request(request) => {
                Some(roster_ops::encode_machine_command(M::command(request, id, stamp_ms)))
            }
            ProposalKind::Time { since_ms } => {
                M::time_command(id, stamp_ms, since_ms).map(roster_ops::encode_machine_command)
            }
            ProposalKind::Roster(order) => Some(order.encode()),
        };
        let Some(data) = data else {
            self.clients.withdraw(id);
            return None;
        };
        Some(Input::Propose { id, data })
    }
}
