//! The simulated driver, which executes a replica's effects either synchronously or on simulated threads. The node may
//! crash at a failpoint after each action.

use lectern_raft::{
    Batch, Committed, CommittedKind, Disk, Effect, Failpoint, Input, NodeId, Persist, Replica, Role, RoleChange,
    mutation::{Mutation, mutated},
    read_entries,
    rng::mix,
};

use crate::{
    checks::{Outcome, ensure},
    machine::Machine,
    node::Install,
    world::{Work, World},
};

/// Nodes compare their hash chains at every log index that is a multiple of this.
const COMPARE_EVERY: u64 = 64;

impl<M: Machine> World<M> {
    /// Checks and executes a node's effects. Returns the completion inputs for the effects that finished immediately.
    pub(crate) fn run_effects(&mut self, id: NodeId, effects: Vec<Effect>) -> Outcome<Vec<Input>> {
        let mut feedback = Vec::new();
        if !effects.is_empty() {
            self.failpoint(id, Failpoint::Stepped)?;
        }
        self.checks.set_held_back(id, self.nodes[&id].replica.as_ref().map_or(0, Replica::held_back));

        for effect in effects {
            self.check_changes(id, &effect)?;
            let nodes = &self.nodes;
            self.checks.check_effect(id, &effect, |node, term| nodes[&node].leads_in(term))?;
            self.update_fingerprint(id, &effect);
            self.run_effect(id, effect, &mut feedback)?;
        }
        Ok(feedback)
    }

    fn run_effect(&mut self, id: NodeId, effect: Effect, feedback: &mut Vec<Input>) -> Outcome {
        match effect {
            Effect::Persist(persist) => self.persist(id, persist, feedback),
            Effect::Send { to, bytes, urgent } => {
                self.send(id, to, bytes, urgent);
                self.failpoint(id, Failpoint::Sent)
            }
            Effect::Apply(entries) => self.queue_apply(id, entries, feedback),
            Effect::FetchEntries { fetch, low, high } => {
                self.checks.counters.fetches += 1;
                // Occasionally delay the fetch for so long that the entries may be compacted before it runs.
                let max_delay_ms = if self.rng.chance(100) { 500 } else { 10 };
                let delay = self.rng.below(max_delay_ms);
                self.schedule_work(delay, id, Work::Fetch { fetch, low, high });
                Ok(())
            }
            Effect::MakeSnapshot { to, at_least } => {
                let delay = 5 + self.rng.below(50);
                self.schedule_work(delay, id, Work::MakeSnapshot { to, at_least });
                Ok(())
            }
            Effect::SendSnapshot { to, id: snapshot, bytes } => {
                self.stream_snapshot(id, to, &snapshot, bytes);
                self.failpoint(id, Failpoint::SnapshotLeft)
            }
            Effect::Install { id: snapshot, index, switch, .. } => {
                self.install(id, Install { id: snapshot, index, switch }, feedback)
            }
            Effect::Convert { mark } => self.begin_conversion(id, mark),
            Effect::SwitchState { id: staged, index, switch } => {
                self.switch_state(id, Install { id: staged, index, switch });
                Ok(())
            }
            Effect::DiscardSnapshot { id: snapshot } => self.discard(id, &snapshot),
            Effect::Compact { through, batch } => self.compact(id, through, &batch, feedback),
            Effect::Welcome { connection, peer, result } => {
                self.on_handshake_result(id, connection, peer, &result)?;
                self.failpoint(id, Failpoint::Welcomed)
            }
            Effect::Disconnect { peer } => {
                self.checks.counters.disconnections += 1;
                self.break_connection(id, peer);
                Ok(())
            }
            Effect::MoveClock { by_ms } => {
                self.checks.counters.clocks_moved += 1;
                self.node(id).stamping_clock += by_ms;
                self.failpoint(id, Failpoint::ClockMoved)
            }
            Effect::Reply(reply) => {
                self.on_reply(id, &reply)?;
                self.failpoint(id, Failpoint::Replied)
            }
            Effect::RoleChanged(change) => {
                self.role_changed(id, change);
                self.failpoint(id, Failpoint::RoleTold)
            }
            Effect::Stop(reason) => self.on_stop(id, &reason),
        }
    }

    fn role_changed(&mut self, id: NodeId, change: RoleChange) {
        if change.ready && !self.node(id).role.ready {
            self.log_event(|| format!("node {id} leads in term {}", change.term));
            self.node(id).ready_since = self.now;
        }
        if change.role == Role::Leader {
            self.upgrades.led = self.upgrades.led.max(self.nodes[&id].config.format);
        }
        self.node(id).role = change;
    }

    /// Writes a batch to the log's disk. The node stops immediately if the write fails.
    pub(crate) fn write(&mut self, id: NodeId, batch: &Batch) -> Outcome {
        if mutated(Mutation::TornBatch) {
            let parts = batch.ops.iter().map(|op| Batch { ops: vec![op.clone()] }).collect::<Vec<_>>();
            return parts.iter().try_for_each(|part| self.write_atomic(id, part));
        }
        self.write_atomic(id, batch)
    }

    fn write_atomic(&mut self, id: NodeId, batch: &Batch) -> Outcome {
        let written = self.nodes[&id].disk.write(batch);
        written.or_else(|error| self.on_stop(id, &error.to_string()))
    }

    /// Syncs the log's disk. If the sync fails, the node stops without sending anything further (trap 7 in
    /// `tests/README.md`).
    pub(crate) fn sync(&mut self, id: NodeId) -> Outcome {
        let synced = self.nodes[&id].disk.sync();
        if mutated(Mutation::FsyncErrorIgnored) {
            return Ok(());
        }
        synced.or_else(|error| self.on_stop(id, &error.to_string()))
    }

    fn persist(&mut self, id: NodeId, persist: Persist, feedback: &mut Vec<Input>) -> Outcome {
        let node = self.node(id);
        ensure(node.installing.is_none(), || format!("node {id} writes while the log is switched"))?;
        if !node.synchronous {
            node.write_queue.push_back(persist);
            return self.start_write(id);
        }
        self.write(id, &persist.batch)?;
        self.failpoint(id, Failpoint::PersistWritten)?;
        if persist.must_sync {
            self.sync(id)?;
        }
        self.failpoint(id, Failpoint::PersistSynced)?;
        feedback.push(Input::Persisted(persist.number));
        Ok(())
    }

    /// Starts writing all queued batches, unless the simulated writer thread is busy.
    fn start_write(&mut self, id: NodeId) -> Outcome {
        let node = self.node(id);
        if node.writer_busy {
            return Ok(());
        }
        let Some((number, sync, batch)) = node.merge_writes() else { return Ok(()) };
        node.writer_busy = true;
        let slow = node.slow_until > self.now;
        self.write(id, &batch)?;
        self.failpoint(id, Failpoint::PersistWritten)?;
        // Even a healthy disk is occasionally slow.
        let max_delay_ms = if slow {
            400
        } else if self.rng.chance(20) {
            100
        } else {
            self.plan.disk_ms
        };
        let delay = self.nodes[&id].min_write_ms + 1 + self.rng.below(max_delay_ms);
        self.schedule_work(delay, id, Work::Written { number, sync });
        Ok(())
    }

    pub(crate) fn finish_write(&mut self, id: NodeId, number: u64, sync: bool) -> Outcome {
        self.node(id).writer_busy = false;
        if sync {
            self.sync(id)?;
        }
        self.failpoint(id, Failpoint::PersistSynced)?;
        self.feed(id, Input::Persisted(number))?;
        self.start_write(id)
    }

    fn compact(&mut self, id: NodeId, through: u64, batch: &Batch, feedback: &mut Vec<Input>) -> Outcome {
        self.checks.counters.compactions += 1;
        let node = self.node(id);
        ensure(node.state.applied.index >= through, || format!("node {id} compacts what it has not applied"))?;
        if !mutated(Mutation::CompactionAhead) {
            node.sync_state();
        }
        self.failpoint(id, Failpoint::StateSynced)?;
        self.write(id, batch)?;
        self.failpoint(id, Failpoint::CompactWritten)?;
        feedback.push(Input::Compacted { through });
        Ok(())
    }

    fn discard(&mut self, id: NodeId, snapshot: &str) -> Outcome {
        self.checks.counters.snapshots_discarded += 1;
        let node = self.node(id);
        node.checkpoints.remove(snapshot);
        if node.directory != snapshot {
            node.directories.remove(snapshot);
        }
        self.failpoint(id, Failpoint::SnapshotDiscarded)
    }

    /// Reads entries from disk for a follower, as a background thread would.
    pub(crate) fn fetch(&mut self, id: NodeId, fetch: u64, low: u64, high: u64) -> Outcome {
        let read = read_entries(&self.nodes[&id].disk, low, high);
        self.failpoint(id, Failpoint::EntriesRead)?;
        let result = read.map_err(|problem| problem.to_string());
        self.feed(id, Input::EntriesFetched { fetch, result })
    }

    fn queue_apply(&mut self, id: NodeId, entries: Vec<Committed>, feedback: &mut Vec<Input>) -> Outcome {
        self.node(id).apply_queue.extend(entries);
        if self.node(id).synchronous {
            feedback.extend(self.apply(id, usize::MAX)?);
        } else if !std::mem::replace(&mut self.node(id).applier_busy, true) {
            let delay = self.rng.below(self.plan.apply_ms);
            self.schedule_work(delay, id, Work::Apply);
        }
        Ok(())
    }

    pub(crate) fn apply_next_batch(&mut self, id: NodeId) -> Outcome {
        let count = 1 + usize::try_from(self.rng.below(self.plan.max_apply_batch)).unwrap_or(0);
        let applied = self.apply(id, count)?;
        if self.nodes[&id].apply_queue.is_empty() {
            self.node(id).applier_busy = false;
        } else {
            let delay = 1 + self.rng.below(self.plan.apply_ms);
            self.schedule_work(delay, id, Work::Apply);
        }
        if self.rng.chance(50) {
            self.node(id).sync_state();
        }
        self.feed_all(id, applied)
    }

    /// Applies up to `count` entries as one batch, and returns the inputs that report this progress to the replica. If
    /// the roster changed, the input with the new roster comes first.
    fn apply(&mut self, id: NodeId, count: usize) -> Outcome<Vec<Input>> {
        let node = self.node(id);
        let count = count.min(node.apply_queue.len());
        let entries: Vec<Committed> = node.apply_queue.drain(..count).collect();
        let Some(last) = entries.last().map(|last| last.index) else { return Ok(Vec::new()) };
        self.failpoint(id, Failpoint::BeforeApply)?;
        let node = self.node(id);
        let next = node.state.applied.index + 1;
        ensure(entries.iter().zip(next..).all(|(entry, index)| entry.index == index), || {
            let indexes: Vec<u64> = entries.iter().map(|entry| entry.index).collect();
            format!("node {id} applies entries out of order: {indexes:?} where {next} is due")
        })?;
        let mark = node.state.applied.origin.mark;
        ensure(mark.format == node.config.format, || format!("node {id} applies entries to {mark:?}"))?;
        let was_tentative = node.state.applied.origin.is_tentative;
        let results = node.state.apply(&entries);
        let settles = entries.iter().any(|entry| entry.kind == CommittedKind::Settled);
        let changes_roster = entries.iter().any(crate::roster_ops::changes_roster);
        for (entry, result) in entries.iter().zip(&results) {
            let nodes = &self.nodes;
            let durable = |node: NodeId| nodes.get(&node).is_some_and(|node| node.has_stored(entry.index, entry.term));
            if self.checks.check_applied(id, mark, entry, result, durable)? {
                self.on_first_apply(id, entry)?;
            }
            if entry.kind == CommittedKind::Settled {
                self.check_settled(id)?;
            }
            if !was_tentative {
                self.compare_chains(id, entry.index, result.1);
            }
        }
        self.failpoint(id, Failpoint::StateWritten)?;
        if settles {
            self.failpoint(id, Failpoint::Settled)?;
        }
        for entry in entries.iter().filter(|entry| entry.proposal.is_some()) {
            self.check_serving(id)?;
            self.acknowledge(entry);
        }
        let roster_input = if changes_roster { self.roster_input(id) } else { None };
        Ok(roster_input.into_iter().chain([Input::Applied { index: last }]).collect())
    }

    fn compare_chains(&mut self, id: NodeId, index: u64, hash: [u8; 32]) {
        if !index.is_multiple_of(COMPARE_EVERY) {
            return;
        }
        self.checks.counters.comparisons += 1;
        for node in self.ids() {
            let delay = if node == id { 0 } else { 1 + self.rng.below(20) };
            self.transmit(delay, id, node, Input::StateHash { node: id, index, hash });
        }
    }

    fn send(&mut self, from: NodeId, to: NodeId, bytes: Vec<u8>, urgent: bool) {
        if urgent {
            self.count_election_message(&bytes);
        }
        let counters = &mut self.checks.counters;
        if !self.connections.contains(&(from, to)) || (!urgent && self.network.blocks(from, to, bytes.len(), self.now))
        {
            counters.dropped += 1;
            return;
        }
        let arrivals = self.network.send(from, to, urgent, self.now, &mut self.rng);
        counters.dropped += u64::from(arrivals.is_empty());
        counters.duplicated += u64::from(arrivals.len() > 1);
        for at in &arrivals {
            counters.overtaken += u64::from(self.network.overtakes(from, to, *at));
        }
        let Some((last, others)) = arrivals.split_last() else { return };
        for at in others {
            let input = Input::Message { from, bytes: bytes.clone() };
            self.transmit(at - self.now, from, to, input);
        }
        self.transmit(last - self.now, from, to, Input::Message { from, bytes });
    }

    fn count_election_message(&mut self, bytes: &[u8]) {
        use raft::eraftpb::MessageType as Kind;
        let Some(message) = lectern_raft::decode_message(bytes) else { return };
        match message.get_msg_type() {
            Kind::MsgRequestPreVoteResponse => self.checks.counters.pre_votes_refused += u64::from(message.reject),
            Kind::MsgRequestVoteResponse => self.checks.counters.votes_refused += u64::from(message.reject),
            Kind::MsgTimeoutNow => self.checks.counters.hand_overs += 1,
            _ => {}
        }
    }

    /// Mixes an effect into the run's fingerprint.
    fn update_fingerprint(&mut self, id: NodeId, effect: &Effect) {
        let (kind, size) = match effect {
            Effect::Persist(persist) => (1, persist.batch.ops.len()),
            Effect::Send { bytes, .. } => (2, bytes.iter().map(|byte| usize::from(*byte)).sum()),
            Effect::Apply(entries) => (3, entries.len()),
            Effect::Reply(_) => (4, 0),
            Effect::RoleChanged(change) => (5, usize::from(change.ready)),
            _ => (6, 0),
        };
        self.fingerprint = mix(self.fingerprint ^ mix(self.now) ^ (id << 32) ^ (kind << 40) ^ size as u64);
    }
}
