//! Simulates upgrades to a new data format, while all other faults go on.
//!
//! An operator restarts the nodes with the new release, one by one or all at once, and sometimes takes one back. A node
//! may stay behind until the next upgrade, or until the faults are healed. Each format has its own rules, so the hash
//! chain of a state depends on where it was converted.

use std::collections::BTreeMap;

use lectern_raft::{Failpoint, Input, Mark, NodeId, Origin};

use crate::{
    checks::{Outcome, ensure},
    faults::Fault,
    machine::{Machine, State},
    node::Install,
    world::{Event, Work, World},
};

/// The failpoints that a conversion passes.
const FAILPOINTS: &[Failpoint] = &[
    Failpoint::ConversionBegun,
    Failpoint::Converted,
    Failpoint::SnapshotMade,
    Failpoint::SnapshotLeft,
    Failpoint::SnapshotStaged,
    Failpoint::InstallDrained,
    Failpoint::SwitchWritten,
    Failpoint::Switched,
    Failpoint::StateWritten,
    Failpoint::Settled,
];

/// A step of the operator.
#[derive(Clone, Copy, Debug)]
pub(crate) enum UpgradeStep {
    /// Begins an upgrade to the next format.
    Release,
    /// Restarts a node with the newest release.
    Install(NodeId),
    /// Restarts a node with the release that it ran before.
    RollBack { node: NodeId, format: u64 },
}

/// What the simulator knows about the upgrades of a run.
#[derive(Debug, Default)]
pub(crate) struct Upgrades {
    /// The format of the newest release.
    pub(crate) newest: u64,
    /// The highest format in which a node has led. From then on, no node may go back.
    pub(crate) led: u64,
    /// The mark that each format was settled on.
    pub(crate) settled: BTreeMap<u64, Mark>,
}

impl<M: Machine> World<M> {
    pub(crate) fn upgrade(&mut self, step: UpgradeStep) {
        if self.healed {
            return;
        }

        match step {
            UpgradeStep::Release => self.plan_upgrade(),
            UpgradeStep::Install(node) => {
                let format = self.nodes[&node].config.format;
                if self.rng.chance(200) {
                    let delay = self.rng.below(800);
                    self.schedule(delay, Event::Upgrade(UpgradeStep::RollBack { node, format }));
                }
                self.restart_with(node, self.upgrades.newest);
            }
            UpgradeStep::RollBack { node, format } if self.upgrades.led <= format => {
                self.checks.counters.rollbacks += 1;
                self.restart_with(node, format);
                let delay = self.rng.below(2_000);
                self.schedule(delay, Event::Upgrade(UpgradeStep::Install(node)));
            }
            UpgradeStep::RollBack { .. } => {}
        }
    }

    fn plan_upgrade(&mut self) {
        self.upgrades.newest += 1;
        self.checks.counters.upgrades += 1;

        let max_gap_ms = *self.rng.pick(&[1, 300, 2_000]).expect("the list is not empty");
        let mut nodes = self.ids();
        let mut delay = 0;
        while let Some(node) = self.rng.pick(&nodes).copied() {
            nodes.retain(|other| *other != node);
            delay += self.rng.below(max_gap_ms);

            let is_absent = self.rng.chance(100);
            if !is_absent {
                self.schedule(delay, Event::Upgrade(UpgradeStep::Install(node)));
            }
        }
    }

    fn restart_with(&mut self, id: NodeId, format: u64) {
        if self.nodes[&id].config.format == format {
            return;
        }

        self.kill(id, &format!("stops, to run format {format},"));
        self.node(id).config.format = format;
        if self.rng.chance(400) {
            let point = *self.rng.pick(FAILPOINTS).expect("the list is not empty");
            self.node(id).armed_failpoint = Some((point, 1));
        }
        let downtime = 20 + self.rng.below(300);
        self.schedule(downtime, Event::Fault(Fault::Restart(id)));
    }

    /// Stops a node that has stayed behind, so that it starts with the newest release.
    pub(crate) fn finish_upgrade(&mut self, id: NodeId) {
        let format = self.upgrades.newest;
        if self.nodes[&id].config.format != format {
            self.checks.counters.late_upgrades += 1;
            self.kill(id, "is upgraded at last");
            self.node(id).config.format = format;
        }
    }

    pub(crate) fn have_same_format(&self, one: NodeId, other: NodeId) -> bool {
        let format = |id| self.nodes.get(&id).map(|node| node.config.format);
        format(one) == format(other)
    }

    /// Starts converting a checkpoint of a node's state. Some conversions outlast several elections.
    pub(crate) fn begin_conversion(&mut self, id: NodeId, mark: Mark) -> Outcome {
        self.log_event(|| format!("node {id} converts its state: {mark:?}"));
        let mut state = self.nodes[&id].state.clone();
        ensure(state.applied.origin.mark.format < mark.format && state.applied.index == mark.index, || {
            format!("node {id} converts {:?} as {mark:?}", state.applied)
        })?;
        self.failpoint(id, Failpoint::ConversionBegun)?;

        state.applied.origin = Origin { mark, is_tentative: true };
        state.chain = *blake3::hash(format!("{:?} {mark:?}", state.chain).as_bytes()).as_bytes();
        let max_delay_ms = if self.rng.chance(200) { 3_000 } else { 200 };
        let delay = self.rng.below(max_delay_ms);
        self.schedule_work(delay, id, Work::Converted(Box::new(state)));
        Ok(())
    }

    pub(crate) fn finish_conversion(&mut self, node: NodeId, state: State<M>) -> Outcome {
        self.checks.counters.conversions += 1;
        let id = format!("converted-{}", self.rng.below(1 << 32));
        self.node(node).directories.insert(id.clone(), state);
        self.failpoint(node, Failpoint::Converted)?;
        self.feed(node, Input::Converted { id })
    }

    /// Starts switching to a converted state or a copy.
    pub(crate) fn switch_state(&mut self, id: NodeId, install: Install) {
        self.log_event(|| format!("node {id} switches to {} of entry {}", install.id, install.index));
        let is_copy = !install.id.starts_with("converted");
        let replaces_conversion = self.nodes[&id].state.applied.origin.mark.format == self.nodes[&id].config.format;
        self.checks.counters.copies += u64::from(is_copy);
        self.checks.counters.conversions_abandoned += u64::from(replaces_conversion);

        let delay = 5 + self.rng.below(60);
        self.schedule_work(delay, id, Work::Switch(install));
    }

    /// Checks a node that has applied a settlement. It must be the format's only one, and a majority must hold it.
    pub(crate) fn check_settled(&mut self, id: NodeId) -> Outcome {
        let mark = self.nodes[&id].state.applied.origin.mark;
        if let Some(settled) = self.upgrades.settled.get(&mark.format) {
            return ensure(*settled == mark, || format!("node {id} settles on {mark:?}, and others on {settled:?}"));
        }

        self.checks.counters.settlements += 1;
        self.upgrades.settled.insert(mark.format, mark);
        let holds = |node| self.nodes.get(&node).is_some_and(|node| node.has_held(mark));
        ensure(self.checks.members.is_quorum(holds), || {
            format!("node {id} settles on {mark:?}, which no majority holds")
        })
    }

    /// Checks that a node answers a client only from the state that the cluster has settled on.
    pub(crate) fn check_serving(&self, id: NodeId) -> Outcome {
        let node = &self.nodes[&id];
        let origin = node.state.applied.origin;
        ensure(origin.mark.format == node.config.format && !origin.is_tentative, || {
            format!("node {id} runs format {}, and serves a client from {origin:?}", node.config.format)
        })
    }
}
