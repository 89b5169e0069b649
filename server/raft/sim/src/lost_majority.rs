//! Simulates losing a majority of the voters, and recovering the cluster from one survivor with [`lectern_raft::recover`].
//!
//! Entries missing from the recovered survivor's log may be lost (`docs/decisions/0011`). An entry must be kept if that
//! survivor knew it to be committed, or if another survivor holds it.

use std::collections::BTreeMap;

use lectern_raft::{NodeId, OpenError, RecoveryPreview, finish_recovery, preview_recovery, recover, state_directory};

use crate::{
    checks::{Outcome, ensure},
    machine::Machine,
    node::Node,
    plan::MemberChange,
    world::{Event, World},
};

impl<M: Machine> World<M> {
    /// Stops all nodes, destroys a majority of the voters, and recovers from the best survivor. Happens at most once
    /// per run.
    pub(crate) fn lose_majority(&mut self) -> Outcome {
        let (voters, members) = (self.checks.members.current.voters.clone(), self.checks.members.all());
        if self.checks.counters.recoveries > 0 || !self.all_have_met() {
            return Ok(());
        }
        let mut remaining_voters = voters.clone();
        while remaining_voters.len() > voters.len() / 2 || (remaining_voters.len() > 1 && self.rng.chance(300)) {
            let at = self.rng.below(remaining_voters.len() as u64);
            remaining_voters.remove(usize::try_from(at).expect("the index fits in usize"));
        }
        let survives = |node: &NodeId| {
            let intact = self.nodes.get(node).is_some_and(|node| !node.is_damaged() && !node.retired);
            intact && (remaining_voters.contains(node) || !voters.contains(node))
        };
        let survivors: Vec<NodeId> = members.into_iter().filter(survives).collect();
        for id in self.ids() {
            self.kill(id, "stops with the others");
        }
        let mut previews: BTreeMap<NodeId, RecoveryPreview> = BTreeMap::new();
        for id in survivors {
            self.nodes[&id].disk.repair();
            if let Ok(preview) = self.nodes[&id].recovery_preview() {
                previews.insert(id, preview);
            }
        }
        let Some((id, chosen)) = previews.iter().max_by_key(|(_, preview)| preview.last) else {
            // No survivor can be recovered, so call off the scenario.
            return self.ids().into_iter().try_for_each(|id| self.start(id));
        };
        let kept = self.checks.agrees_through(&self.nodes[id].disk.terms());
        ensure(kept >= chosen.commit.min(self.checks.last_index), || {
            format!("node {id} would lose entries after {kept}, and {} was committed there", chosen.commit)
        })?;
        for other in previews.keys() {
            let held = self.checks.agrees_through(&self.nodes[other].disk.terms());
            ensure(held <= kept, || format!("node {other} holds entry {held}, and node {id} only {kept}"))?;
        }
        self.recover_on(*id, chosen.applied, kept)
    }

    fn recover_on(&mut self, id: NodeId, applied: u64, kept: u64) -> Outcome {
        self.epoch += 1;
        let epoch = self.epoch;
        let interrupted = self.rng.chance(300);
        let node = self.node(id);
        if interrupted {
            node.begin_recovery(epoch).map_err(|error| error.to_string())?;
        }
        node.recover(epoch).map_err(|error| format!("node {id} cannot be recovered: {error}"))?;
        let (conf_state, roster) = (node.state.applied.conf_state.clone(), node.state.roster.clone());
        let terms = node.disk.terms();
        let lost = self.checks.recovered(id, terms, applied, kept);
        // The survivor may lack the settled state, and then converts its own.
        self.upgrades.settled.clear();
        self.checks.members.apply_recovery(&conf_state, &roster);
        self.clients.apply_recovery(&self.checks.effective, kept);
        self.checks.counters.recoveries += 1;
        self.checks.counters.entries_lost += lost;
        self.log_event(|| {
            format!("a majority is lost: node {id} goes on alone from entry {kept}; {lost} entries are lost")
        });
        for other in self.ids().into_iter().filter(|other| *other != id) {
            self.node(other).retired = true;
        }
        self.met.clear();
        // Drop in-flight messages, since they could never reach a newly started process.
        self.events.retain(|_, event| {
            !matches!(
                event,
                Event::Input { .. } | Event::Sent { .. } | Event::Stream { .. } | Event::StartJoiner { .. }
            )
        });
        for delay in [200, 300, 500, 700] {
            self.schedule(delay, Event::MemberChange(MemberChange::Join));
        }
        self.node(id).offline_until = 0;
        self.start(id)
    }
}

impl<M: Machine> Node<M> {
    /// Previews a recovery from this stopped node.
    fn recovery_preview(&self) -> Result<RecoveryPreview, OpenError> {
        let directory = state_directory(&self.disk)?.unwrap_or_else(|| self.directory.clone());
        let state = self.directories.get(&directory).expect("the current state directory was synced");
        preview_recovery(&self.disk, &state.applied)
    }

    /// Runs only the first step of a recovery, to simulate an interruption.
    fn begin_recovery(&mut self, epoch: u64) -> Result<(), OpenError> {
        let directory = state_directory(&self.disk)?.unwrap_or_else(|| self.directory.clone());
        recover(&self.disk, &self.directories[&directory].applied, epoch).map(drop)
    }

    /// Runs all steps of a recovery.
    fn recover(&mut self, epoch: u64) -> Result<(), OpenError> {
        let directory = state_directory(&self.disk)?.unwrap_or_else(|| self.directory.clone());
        let state = self.directories.get_mut(&directory).expect("the current state directory was synced");
        let recovery = recover(&self.disk, &state.applied, epoch)?;
        state.roster.apply_recovery(&recovery.conf_state);
        state.applied.conf_state = recovery.conf_state;
        self.state = state.clone();
        self.config.hello = recovery.identity;
        finish_recovery(&self.disk)
    }
}
