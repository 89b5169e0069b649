//! Restores older copies of some nodes' disks at the end of a run. Exactly those nodes must stop, the others must keep
//! every acknowledged write, and a remaining majority must continue.

use lectern_raft::{Input, NodeId, Sighting};

use crate::{
    checks::{Outcome, ensure},
    machine::Machine,
    world::World,
};

/// The share of suitable runs that end with older disks.
const PERMILLE: u64 = 300;
/// The time limit for each step of the scenario.
const STEP_MS: u64 = 30_000;
/// Long enough for every node to report its progress, and for messages in flight to arrive.
const SETTLE_MS: u64 = 1_200;

impl<M: Machine> World<M> {
    /// Delivers a node's report of its progress to a peer.
    pub(crate) fn report_progress(&mut self, from: NodeId, to: NodeId) -> Outcome {
        let node = &self.nodes[&from];
        let Some(history) = node.replica.as_ref().map(|replica| replica.histories().for_peer(to)) else {
            return Ok(());
        };
        let incarnation = node.config.hello.incarnation.clone();
        let sighting = Sighting { incarnation, run: history.run, applied: history.applied_index };
        self.feed(to, Input::PeerSeen { peer: from, sighting })
    }

    pub(crate) fn restore_older_disks(&mut self) -> Outcome {
        let ids = self.ids();
        let is_intact = ids.iter().all(|id| self.is_healthy(*id) && !self.nodes[id].is_damaged());
        if self.plan.churn.is_some() || ids.len() < 2 || !is_intact || !self.rng.chance(PERMILLE) {
            return Ok(());
        }
        let count = 1 + self.rng.below(ids.len() as u64 - 1);
        let (restored, others) = ids.split_at(usize::try_from(count).expect("the count fits in usize"));
        let image = |id: &NodeId| (*id, self.nodes[id].disk.image(), self.nodes[id].directories.clone());
        let images: Vec<_> = restored.iter().map(image).collect();
        self.await_new_entry(&ids)?;
        self.run_until(self.now + SETTLE_MS, |_| false)?;

        for (id, disk, directories) in images {
            self.kill(id, "is restored from an older copy");
            self.checks.counters.disks_rolled_back += 1;
            let offline_until = self.now + SETTLE_MS;
            let node = self.node(id);
            node.lost_disk = Some(std::mem::replace(&mut node.disk, disk));
            node.directories = directories;
            node.rolled_back = true;
            node.offline_until = offline_until;
        }
        self.run_until(self.now + SETTLE_MS, |_| false)?;
        restored.iter().try_for_each(|id| self.start(*id))?;
        let have_stopped = |world: &Self| restored.iter().all(|id| world.nodes[id].beyond_repair);
        self.run_until(self.now + STEP_MS, have_stopped)?;
        ensure(have_stopped(self), || format!("nodes {restored:?} go on with older disks"))?;
        ensure(others.iter().all(|id| self.nodes[id].is_up()), || format!("one of nodes {others:?} has stopped"))?;
        if others.len() > restored.len() {
            self.await_new_entry(others)?;
        }
        self.audit()
    }

    /// Runs until all of `nodes` have applied an entry that none of them has yet.
    fn await_new_entry(&mut self, nodes: &[NodeId]) -> Outcome {
        let last = nodes.iter().filter_map(|id| self.nodes[id].disk.terms().into_keys().next_back()).max();
        let is_applied = |world: &Self| nodes.iter().all(|id| Some(world.nodes[id].state.applied.index) > last);
        self.run_until(self.now + STEP_MS, is_applied)?;
        ensure(is_applied(self), || format!("nodes {nodes:?} apply nothing new: {}", self.why_no_progress()))
    }
}
