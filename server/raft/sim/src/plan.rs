//! Generates the plan for a run from its seed.
//!
//! Each seed picks its own cluster size, settings, client load, kinds of faults and fault rates. This gives more varied
//! runs than one fixed mix would (swarm testing: Groce and others, ISSTA 2012).

use lectern_raft::{Config, Hello, NodeId, membership, rng::Rng};

/// Before the faults are healed, one node is paused for this long, so that it needs a snapshot to catch up.
const OUTAGE_MS: u64 = 4_000;

/// The share of runs that have membership changes, in thousandths.
const CHURN_PERMILLE: u64 = 500;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FaultKind {
    Crash,
    CrashSeveral,
    CrashAll,
    /// Crashes a node between two steps of its driver.
    Failpoint,
    LoseDisk,
    Partition,
    OneWayPartition,
    /// Partitions one node from all the others.
    Isolate,
    BreakConnection,
    FlakyNetwork,
    Pause,
    LongPause,
    SlowDisk,
    LowDiskSpace,
    FullDisk,
    WriteError,
    SyncError,
    ReadError,
    CorruptRecord,
    WrongClock,
    Transfer,
}

/// An event that affects the cluster's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MemberChange {
    Join,
    Remove,
    Drain,
    Restore,
    Transfer,
    /// Updates a node's metadata, as if the node had moved.
    Describe,
    /// Stops or pauses a node for long enough that it loses its vote.
    Offline,
    LoseDisk,
    /// Destroys a majority of the voters, and recovers the cluster from one survivor.
    LoseMajority,
}

use FaultKind as A;

/// Faults that can be injected into a cluster of any size.
const SINGLE_NODE_FAULTS: &[FaultKind] = &[
    A::Crash,
    A::Failpoint,
    A::Pause,
    A::SlowDisk,
    A::LowDiskSpace,
    A::FullDisk,
    A::WriteError,
    A::SyncError,
    A::ReadError,
    A::WrongClock,
];

/// Faults that need at least two nodes.
const MULTI_NODE_FAULTS: &[FaultKind] = &[
    A::CrashSeveral,
    A::CrashAll,
    A::LoseDisk,
    A::Partition,
    A::OneWayPartition,
    A::Isolate,
    A::BreakConnection,
    A::FlakyNetwork,
    A::LongPause,
    A::CorruptRecord,
    A::Transfer,
];

/// The parameters of a run.
#[derive(Clone, Debug)]
pub(crate) struct Plan {
    pub(crate) nodes: NodeId,
    /// The kinds of faults in this run, each with its relative frequency.
    faults: Vec<(FaultKind, u64)>,
    /// The approximate mean time between two faults.
    gap_ms: u64,
    /// The approximate mean time between two client requests.
    pub(crate) client_gap_ms: u64,
    pub(crate) reads_permille: u64,
    /// The share of client requests sent to a random node instead of the leader.
    pub(crate) any_node_permille: u64,
    pub(crate) synchronous_permille: u64,
    /// The maximum difference between two correct clocks.
    pub(crate) skew_ms: u64,
    /// The maximum duration of a normal disk write.
    pub(crate) disk_ms: u64,
    pub(crate) apply_ms: u64,
    /// The maximum number of entries applied in one batch.
    pub(crate) max_apply_batch: u64,
    pub(crate) outage_ms: Option<u64>,
    /// The probability that one node stays partitioned after all other faults are healed.
    pub(crate) leave_out_permille: u64,
    /// The plan for membership changes, if this run has any.
    pub(crate) churn: Option<Churn>,
    /// The settings that all nodes share.
    config: Config,
}

/// The parameters for a run's membership changes.
#[derive(Clone, Debug)]
pub(crate) struct Churn {
    /// The kinds of changes in this run, each with its relative frequency.
    changes: Vec<(MemberChange, u64)>,
    /// The approximate mean time between two changes.
    gap_ms: u64,
    /// No new nodes join once the run has this many nodes.
    pub(crate) max_nodes: usize,
    /// The replicas' membership settings, with timeouts shortened from minutes or hours to seconds.
    pub(crate) settings: membership::Settings,
}

impl Plan {
    /// Generates a random plan.
    pub(crate) fn draw(rng: &mut Rng) -> Self {
        let nodes = *rng.pick(&[1, 2, 3, 3, 3, 3, 3, 5, 5, 5]).expect("the list is not empty");
        Self {
            nodes,
            faults: draw_faults(rng, nodes),
            gap_ms: 150 + rng.below(2_000),
            client_gap_ms: 10 + rng.below(70),
            reads_permille: 100 + rng.below(500),
            any_node_permille: 50 + rng.below(500),
            synchronous_permille: *rng.pick(&[0, 400, 1_000]).expect("the list is not empty"),
            skew_ms: rng.below(200),
            disk_ms: 1 + rng.below(15),
            apply_ms: 1 + rng.below(20),
            max_apply_batch: 1 + rng.below(30),
            outage_ms: (nodes > 2 && rng.chance(600)).then_some(OUTAGE_MS),
            leave_out_permille: if nodes > 2 { 250 } else { 0 },
            churn: rng.chance(CHURN_PERMILLE).then(|| Churn::draw(rng, nodes)),
            config: draw_config(rng),
        }
    }

    /// Picks a fault to inject now. Also returns the delay until the next fault, in milliseconds.
    pub(crate) fn next(&self, rng: &mut Rng) -> (FaultKind, u64) {
        (draw_weighted(rng, &self.faults), 20 + rng.below(2 * self.gap_ms))
    }

    /// Returns a node's configuration in this run.
    pub(crate) fn config_for(&self, hello: Hello) -> Config {
        let membership = self.churn.as_ref().map_or_default(|churn| churn.settings.clone());
        Config { node: hello.node, hello, membership, ..self.config.clone() }
    }

    /// Returns a one-line summary of the plan.
    pub(crate) fn describe(&self) -> String {
        let names: Vec<String> = self.faults.iter().map(|(kind, weight)| format!("{kind:?} {weight}")).collect();
        let summary = format!("{} nodes; an accident every {} ms or so: {}", self.nodes, self.gap_ms, names.join(", "));
        self.churn.as_ref().map_or(summary.clone(), |churn| format!("{summary}; {}", churn.describe()))
    }
}

impl Churn {
    /// Generates a random churn plan. Joins are always enabled, along with a random subset of the other changes.
    fn draw(rng: &mut Rng, nodes: NodeId) -> Self {
        let mut changes = vec![(MemberChange::Join, 3 + rng.below(5))];
        let others = [
            MemberChange::Remove,
            MemberChange::Drain,
            MemberChange::Restore,
            MemberChange::Transfer,
            MemberChange::Describe,
            MemberChange::Offline,
            MemberChange::LoseDisk,
        ];
        for change in others {
            if rng.chance(600) {
                changes.push((change, 1 + rng.below(6)));
            }
        }
        if nodes > 2 && rng.chance(80) {
            changes.push((MemberChange::LoseMajority, 1));
        }
        let lag_ms = 100 + rng.below(200);
        let replace_ms = 1_000 + rng.below(3_000);
        let target_voters = *rng.pick(&[3, 5, 5]).expect("the list is not empty");
        let target_voters = target_voters.max(usize::try_from(nodes | 1).unwrap_or(5));
        Self {
            changes,
            gap_ms: 300 + rng.below(2_500),
            max_nodes: 7 + usize::try_from(rng.below(5)).unwrap_or(0),
            settings: membership::Settings {
                target_voters,
                max_members: target_voters + 1 + usize::try_from(rng.below(3)).unwrap_or(0),
                settle_ms: 100 + rng.below(900),
                lag_ms,
                ready_ms: 100 + rng.below(1_000),
                degraded_ms: lag_ms + rng.below(600),
                replace_ms,
                forget_ms: replace_ms + rng.below(8_000),
                retry_ms: 1_000 + rng.below(1_000),
            },
        }
    }

    /// Picks a membership change to make now. Also returns the delay until the next change, in milliseconds.
    pub(crate) fn next(&self, rng: &mut Rng) -> (MemberChange, u64) {
        (draw_weighted(rng, &self.changes), 20 + rng.below(2 * self.gap_ms))
    }

    fn describe(&self) -> String {
        let names: Vec<String> = self.changes.iter().map(|(change, weight)| format!("{change:?} {weight}")).collect();
        let membership::Settings { target_voters, max_members, replace_ms, forget_ms, .. } = self.settings;
        format!(
            "members come and go every {} ms or so: {}; {target_voters} voters of {max_members} members; replaced after {replace_ms} ms, \
             forgotten after {forget_ms} ms",
            self.gap_ms,
            names.join(", ")
        )
    }
}

/// Picks a random item, with a probability proportional to its weight.
fn draw_weighted<T: Copy>(rng: &mut Rng, weighted: &[(T, u64)]) -> T {
    let mut drawn = rng.below(weighted.iter().map(|(_, weight)| weight).sum());
    let chosen = weighted.iter().find(|(_, weight)| {
        let is_match = drawn < *weight;
        drawn = drawn.saturating_sub(*weight);
        is_match
    });
    chosen.or(weighted.last()).expect("the list is not empty").0
}

/// Picks the kinds of faults for a run, and their weights. Each kind appears in about half of all runs, and every run
/// has at least three kinds.
fn draw_faults(rng: &mut Rng, nodes: NodeId) -> Vec<(FaultKind, u64)> {
    let possible = SINGLE_NODE_FAULTS.iter().chain(if nodes > 1 { MULTI_NODE_FAULTS } else { &[] });
    let mut chosen: Vec<(FaultKind, u64)> = Vec::new();
    for kind in possible {
        // Enable failpoint crashes more often than other faults, because it takes many runs to reach every failpoint.
        if rng.chance(if *kind == A::Failpoint { 700 } else { 400 }) {
            chosen.push((*kind, 1 + rng.below(8)));
        }
    }
    for needed in [A::Crash, A::Failpoint, A::Pause] {
        if chosen.len() < 3 && !chosen.iter().any(|(kind, _)| *kind == needed) {
            chosen.push((needed, 4));
        }
    }
    chosen
}

fn draw_config(rng: &mut Rng) -> Config {
    let nobody = Hello { cluster_id: String::new(), epoch: 0, node: 0, incarnation: String::new() };
    let by_age = rng.chance(300);
    Config {
        keep_entries: if by_age { u64::MAX } else { 5 + rng.below(100) },
        keep_ms: if by_age { 2_000 + rng.below(4_000) } else { u64::MAX },
        cap_bytes: if rng.chance(300) { 20_000 } else { u64::MAX },
        cache_bytes: if rng.chance(500) { 0 } else { 1 << 20 },
        max_message_bytes: *rng.pick(&[256, 2_048, 1 << 20]).expect("the list is not empty"),
        max_in_flight_messages: *rng.pick(&[4, 16, 256]).expect("the list is not empty"),
        max_apply_bytes: *rng.pick(&[512, 4_096, 1 << 20]).expect("the list is not empty"),
        max_unapplied_bytes: *rng.pick(&[2_048, 32_768, 1 << 20]).expect("the list is not empty"),
        max_pending_proposals: *rng.pick(&[4, 64, 1_024]).expect("the list is not empty"),
        snapshot_stall_ms: 1_000,
        snapshot_timeout_ms: 2_000,
        snapshot_retry_ms: 100,
        max_disk_delay_ms: 500,
        transfer_cooldown_ms: 3_000,
        ..Config::new(nobody)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Every plan has at least three kinds of faults. A single-node cluster never gets a fault that needs two nodes.
    #[test]
    fn every_plan_has_enough_applicable_faults() {
        for seed in 0..500 {
            let plan = Plan::draw(&mut Rng::new(seed));
            assert!(plan.faults.len() >= 3, "seed {seed}");
            let needs_multiple_nodes = plan.faults.iter().any(|(kind, _)| MULTI_NODE_FAULTS.contains(kind));
            assert!(plan.nodes > 1 || !needs_multiple_nodes, "seed {seed}");
        }
    }
}
