//! The simulated driver's handling of snapshots: creating checkpoints, streaming them and installing them.

use lectern_raft::{Failpoint, Input, NodeId, SnapshotMeta, encode_conf_state};

use crate::{
    checks::{Outcome, ensure},
    machine::{Machine, State},
    node::Install,
    world::{Event, Work, World},
};

impl<M: Machine> World<M> {
    /// Creates a checkpoint for follower `to`. Fails at random until the faults are healed.
    pub(crate) fn make_snapshot(&mut self, id: NodeId, to: NodeId, at_least: u64) -> Outcome {
        let fails = !self.healed && self.rng.chance(100);
        let name = format!("checkpoint-{}", self.rng.below(1 << 32));
        let node = self.node(id);
        let state = node.state.clone();
        let result = if fails {
            self.checks.counters.snapshots_failed += 1;
            Err("no space left on device".to_owned())
        } else {
            ensure(state.applied.index >= at_least, || {
                format!("node {id} wants a snapshot of what it has not applied")
            })?;
            let (index, term) = (state.applied.index, state.applied.term);
            let conf_state = encode_conf_state(&state.applied.conf_state);
            node.checkpoints.insert(name.clone(), state);
            self.checks.counters.snapshots_made += 1;
            Ok(SnapshotMeta { id: name, index, term, conf_state })
        };
        self.failpoint(id, Failpoint::SnapshotMade)?;
        self.feed(id, Input::SnapshotMade { to, result })
    }

    /// Streams a checkpoint to a follower. The stream may be lost, with or without the sender being told.
    pub(crate) fn stream_snapshot(&mut self, from: NodeId, to: NodeId, snapshot: &str, bytes: Vec<u8>) {
        let generation = self.nodes[&from].generation;
        let silently_lost = self.healed && std::mem::take(&mut self.drop_next_snapshot);
        let is_blocked = self.network.is_cut(from, to) || self.network.drops_large(from, to);
        let lost = silently_lost || is_blocked || (!self.healed && self.rng.chance(200));
        // Occasionally simulate a large snapshot, which takes longer than the timeout for a single stage.
        let delay = if self.rng.chance(100) { 2_000 + self.rng.below(1_500) } else { 10 + self.rng.below(200) };
        let id = snapshot.to_owned();
        match self.node(from).checkpoints.remove(snapshot) {
            Some(state) if !lost => {
                self.checks.counters.long_streams += u64::from(delay >= 2_000);
                for progress_delay in (300..delay).step_by(300) {
                    let input = Input::SnapshotProgress { to, id: id.clone() };
                    self.schedule(progress_delay, Event::InputForGeneration { node: from, generation, input });
                }
                self.schedule(delay, Event::Stream { from, generation, to, id, bytes, state: Box::new(state) });
            }
            _ => {
                self.checks.counters.snapshots_lost += 1;
                if !silently_lost && self.rng.chance(500) {
                    let input = Input::SnapshotSent { to, id, ok: false };
                    self.schedule(delay, Event::InputForGeneration { node: from, generation, input });
                }
            }
        }
    }

    /// Stages a fully received snapshot on the follower, and notifies its replica.
    pub(crate) fn stage_snapshot(&mut self, from: NodeId, to: NodeId, bytes: Vec<u8>, state: State<M>) -> Outcome {
        let id = format!("staged-{}", self.rng.below(1 << 32));
        self.node(to).directories.insert(id.clone(), state);
        self.failpoint(to, Failpoint::SnapshotStaged)?;
        self.feed(to, Input::SnapshotStaged { id, from, bytes })
    }

    /// Starts installing a staged snapshot that raft-rs has accepted.
    pub(crate) fn install(&mut self, id: NodeId, install: Install, feedback: &mut Vec<Input>) -> Outcome {
        self.checks.counters.installs += 1;
        self.log_event(|| format!("node {id} installs a snapshot of entry {}", install.index));
        let delay = 5 + self.rng.below(60);
        let node = self.node(id);
        ensure(node.write_queue.is_empty() && !node.writer_busy, || {
            format!("node {id} switches its log while it is written")
        })?;
        node.installing = Some(install);
        if node.synchronous {
            feedback.extend(self.finish_install(id)?);
        } else {
            self.schedule_work(delay, id, Work::Install);
        }
        Ok(())
    }

    /// Finishes installing a snapshot.
    pub(crate) fn finish_install(&mut self, id: NodeId) -> Outcome<Vec<Input>> {
        let Some(install) = self.node(id).installing.take() else { return Ok(Vec::new()) };
        self.switch_to(id, install)
    }

    /// Makes a staged directory the node's state.
    pub(crate) fn switch_to(&mut self, id: NodeId, install: Install) -> Outcome<Vec<Input>> {
        let Install { id: snapshot, index, switch } = install;
        self.failpoint(id, Failpoint::InstallDrained)?;
        let staged = self.nodes[&id].directories.get(&snapshot).cloned();
        let staged = staged.ok_or_else(|| format!("the staged snapshot {snapshot} of node {id} is gone"))?;
        ensure(staged.applied.index == index, || {
            format!("snapshot {snapshot} is of entry {}, not of {index}", staged.applied.index)
        })?;
        self.write(id, &switch)?;
        self.failpoint(id, Failpoint::SwitchWritten)?;
        self.sync(id)?;
        let origin = staged.applied.origin;
        let node = self.node(id);
        node.state = staged;
        node.apply_queue.clear();
        node.directory.clone_from(&snapshot);
        self.failpoint(id, Failpoint::Switched)?;
        let roster_input = self.roster_input(id);
        Ok([Input::SnapshotInstalled { id: snapshot, origin }].into_iter().chain(roster_input).collect())
    }
}
