//! Converts each raft-rs `Ready` into effects, in this order:
//!
//! 1. A leader's messages are sent immediately.
//! 2. Entries and hard state are written to disk.
//! 3. Once the write is durable, the messages that depend on it are sent and raft-rs is notified.
//! 4. Entries that are committed and locally durable are passed to the state machine.
//!
//! Each `mutated(…)` is the switch of a seeded bug, which a test turns on to prove that the suite catches it; in every
//! released program it is a constant `false`, so the bug is compiled out.

use raft::{
    Ready,
    eraftpb::{ConfChange, ConfChangeV2, ConfState, Entry, EntryType, HardState, Message, MessageType},
};

use crate::{
    CommittedKind, Disk, Effect, Origin, Persist, Replica, codec,
    compaction::Bounds,
    history::keep_openings,
    log::Log,
    members,
    mutation::{Mutation, mutated},
    storage::NO_ENTRIES,
};

/// A snapshot that raft-rs has accepted and the caller is installing. Its `Ready` is held until the install finishes.
pub(crate) struct Installing {
    id: String,
    index: u64,
    term: u64,
    hard_state: HardState,
    ready: Ready,
}

impl<D: Disk> Replica<D> {
    /// Processes all pending `Ready`s. Then emits any resulting writes, fetches, snapshot requests and compaction.
    pub(crate) fn drive(&mut self) {
        loop {
            self.request_read_index();
            if self.frozen() {
                // Installing a snapshot replaces the log, so wait until no other write is in flight.
                let is_quiet = self.writes.idle() && !self.compacting && !self.conversion.is_switching();
                if self.installing.is_none() && is_quiet {
                    self.begin_install();
                }
                break;
            }
            self.release_held_entries();
            self.deliver_backlog();
            if !self.raw.has_ready() || self.raw.store().failure().is_some() {
                break;
            }
            let full = self.unapplied_bytes > self.config.max_unapplied_bytes;
            // If the apply queue is full, leave committed entries in the log and read them again later.
            let budget = if full { NO_ENTRIES } else { self.config.max_apply_bytes };
            self.raw.raft.set_max_committed_size_per_ready(budget);
            self.process_ready();
            self.sync_role();
            if full {
                break;
            }
        }
        if !self.frozen() {
            self.begin_switch();
        }
        self.write_peer_records();
        self.emit_storage_requests();
        self.compact();
    }

    fn process_ready(&mut self) {
        let mut ready = self.raw.ready();
        self.confirm_reads(&mut ready);
        let mut messages = ready.take_messages();
        messages.retain_mut(|message| self.fix_append_index(message));
        let max_bytes = self.config.max_message_bytes;
        let messages: Vec<Message> =
            messages.into_iter().flat_map(|message| codec::split_append(message, max_bytes)).collect();
        let before = &self.raw.store().hard_state;
        let new_term = ready.hs().is_some_and(|now| (now.term, now.vote) != (before.term, before.vote));
        // A leader may send messages before its entries are durable, but must wait until its term is durable. This
        // matters for a sole voter, which becomes leader before its term is durable. After a crash, that node could
        // otherwise lead the same term again and send different entries.
        let early = mutated(Mutation::SaidBeforeDurable);
        let deferred = if !early && (new_term || !self.writes.is_durable(self.writes.vote_write())) {
            messages
        } else {
            self.send(messages);
            Vec::new()
        };
        self.persist(&mut ready, new_term);
        let deferred = deferred.iter().filter_map(send_effect).collect();
        self.writes.hold(self.writes.vote_write(), None, deferred);
        let committed = ready.take_committed_entries();
        self.dispatch_committed(committed);
        self.raw.advance_append_async(ready);
        self.release();
        self.step_down_if_removed();
    }

    /// Corrects an append's previous index and term to match its entries. Returns false if the message must be dropped.
    ///
    /// This works around a bug in raft-rs 0.7. raft-rs can add entries to an empty append message created in the same
    /// step, without checking that message's previous index. The follower would assume that the entries follow that
    /// index, and would acknowledge entries that it doesn't have.
    fn fix_append_index(&self, message: &mut Message) -> bool {
        let Some(before) = codec::mismatched_prev_index(message) else { return true };
        // Term 0 means that the previous entry is no longer in the log. Dropping the message is safe, since Raft
        // retries.
        let term = self.raw.raft.raft_log.term(before).unwrap_or_default();
        (message.index, message.log_term) = (before, term);
        term > 0
    }

    fn confirm_reads(&mut self, ready: &mut Ready) {
        for state in ready.take_read_states() {
            self.reads.confirmed(&state.request_ctx, state.index);
        }
        let answers = self.reads.applied(self.applied);
        self.reply_all(answers);
    }

    pub(crate) fn send(&mut self, messages: Vec<Message>) {
        self.effects.extend(messages.into_iter().filter_map(|message| send_effect(&message)));
    }

    fn persist(&mut self, ready: &mut Ready, new_term: bool) {
        let mut messages = ready.take_persisted_messages();
        // Heartbeat responses only need the term to be durable, so they don't wait for entries to be written.
        // Otherwise, a slow disk could delay the responses until the leader steps down.
        let send_now =
            !new_term && self.writes.is_durable(self.writes.vote_write()) && self.writes.is_making_progress();
        let is_behind = self.raw.store().bytes_ahead_of_disk() > self.config.max_in_flight_bytes;
        if send_now || is_behind {
            let is_heartbeat_response =
                |message: &mut Message| message.get_msg_type() == MessageType::MsgHeartbeatResponse;
            let mut responses: Vec<Message> = messages.extract_if(.., is_heartbeat_response).collect();
            if is_behind {
                // This node's disk has a backlog, and each heartbeat response would make the leader send even more
                // entries. Send an empty append response instead, which triggers no more entries. Some response is
                // still needed to show that this node is alive, because the leader may need this node for a majority.
                for response in &mut responses {
                    response.set_msg_type(MessageType::MsgAppendResponse);
                }
            }
            if send_now {
                self.send(responses);
            }
        }
        let mut held = messages.iter().filter_map(send_effect).collect();
        if mutated(Mutation::SaidBeforeDurable) {
            self.effects.append(&mut held);
        }
        let entries = ready.take_entries();
        let hard_state = ready.hs().copied();
        if entries.is_empty() && !new_term {
            if let Some(hard_state) = hard_state {
                self.raw.mut_store().commit_later(hard_state);
            }
            // This `Ready` has nothing to write, but its messages must still wait until all earlier writes are durable.
            let write = self.writes.issued();
            return self.writes.hold(write, Some(ready.number()), held);
        }
        let hard_state = hard_state.or_else(|| self.raw.store().unwritten_hard_state());
        let number = self.writes.issue();
        if new_term {
            self.writes.record_vote_write(number, self.now);
        }
        let (truncate_from, batch) = self.raw.mut_store().append(number, entries, hard_state.as_ref());
        self.writes.hold(number, Some(ready.number()), held);
        let must_sync = ready.must_sync();
        self.effects.push(Effect::Persist(Persist { number, truncate_from, hard_state, must_sync, batch }));
    }

    /// Writes the commit index, if it hasn't already been written along with an append.
    pub(crate) fn write_commit(&mut self) {
        let Some(hard_state) = self.raw.store().unwritten_hard_state().filter(|_| self.installing.is_none()) else {
            return;
        };
        let number = self.writes.issue();
        let (truncate_from, batch) = self.raw.mut_store().append(number, Vec::new(), Some(&hard_state));
        let persist = Persist { number, truncate_from, hard_state: Some(hard_state), must_sync: false, batch };
        self.effects.push(Effect::Persist(persist));
    }

    /// Emits the effects that were waiting for writes that are now durable, and notifies raft-rs.
    pub(crate) fn release(&mut self) {
        let (ready, effects) = self.writes.release();
        self.effects.extend(effects);
        if let Some(ready) = ready {
            self.raw.on_persist_ready(ready);
        }
    }

    /// Applies a committed configuration change in raft-rs, and returns what the state machine must store.
    pub(crate) fn apply_conf_entry(&mut self, entry: &Entry) -> CommittedKind {
        let applied = match entry.get_entry_type() {
            EntryType::EntryConfChange => {
                codec::decode::<ConfChange>(&entry.data).map(|change| self.raw.apply_conf_change(&change))
            }
            _ => codec::decode::<ConfChangeV2>(&entry.data).map(|change| self.raw.apply_conf_change(&change)),
        };
        match applied {
            Some(Ok(conf_state)) => CommittedKind::Configuration(self.set_conf_state(conf_state)),
            Some(Err(error)) => {
                self.notice(format!("the change of configuration in entry {} does nothing: {error}", entry.index));
                CommittedKind::Empty
            }
            None => {
                self.notice(format!(
                    "the change of configuration in entry {} cannot be read and does nothing",
                    entry.index
                ));
                CommittedKind::Empty
            }
        }
    }

    /// Switches to a new configuration. Nodes that are no longer in the configuration are disconnected and marked as
    /// permanently removed.
    fn set_conf_state(&mut self, conf_state: ConfState) -> ConfState {
        let before = std::mem::replace(&mut self.conf_state, codec::sorted(conf_state));
        let now = members(&self.conf_state);
        for node in members(&before).into_iter().filter(|node| !now.contains(node)) {
            self.peers.remove(node, &mut self.writes.peer_records);
            if node == self.config.node {
                self.notice(
                    "this node was removed from the cluster: stop it; to use it again, let it join under a new number"
                        .to_owned(),
                );
            } else {
                self.effects.push(Effect::Disconnect { peer: node });
            }
        }
        self.conf_state.clone()
    }

    /// Steps down if this leader is no longer a voter. A leader that stayed on would keep the remaining voters from
    /// electing a new one (trap 3 in `tests/README.md`).
    fn step_down_if_removed(&mut self) {
        let me = self.config.node;
        let votes = self.conf_state.voters.contains(&me) || self.conf_state.voters_outgoing.contains(&me);
        if self.is_leader() && !votes && !mutated(Mutation::RemovedLeaderStays) {
            let term = self.raw.raft.term;
            self.raw.raft.become_follower(term, 0);
        }
    }

    fn begin_install(&mut self) {
        self.cancel_switch();
        let mut ready = self.raw.ready();
        assert!(
            ready.entries().is_empty() && ready.committed_entries().is_empty(),
            "Raft produced entries after a snapshot was accepted"
        );
        self.confirm_reads(&mut ready);
        let metadata = ready.snapshot().get_metadata();
        let (index, term) = (metadata.index, metadata.term);
        let conf_state = codec::sorted(metadata.get_conf_state().clone());
        let id = String::from_utf8_lossy(&ready.snapshot().data).into_owned();
        let hard_state = self.raw.raft.hard_state();
        let switch = Log::<D>::snapshot_switch_batch(&id, index, term, &hard_state);
        self.effects.push(Effect::Install { id: id.clone(), index, term, conf_state, switch });
        self.installing = Some(Installing { id, index, term, hard_state, ready });
    }

    pub(crate) fn snapshot_installed(&mut self, id: &str, origin: Origin) {
        if self.finish_switch(id, origin) {
            return;
        }
        let Some(installing) = self.installing.take_if(|installing| installing.id == id) else {
            return self.notice(format!("snapshot {id} was installed, but nobody had asked for that"));
        };
        let Installing { index, term, hard_state, mut ready, .. } = installing;
        let number = ready.number();
        let answers = ready.take_persisted_messages();
        let conf_state = ready.snapshot().get_metadata().get_conf_state().clone();
        self.raw.mut_store().reset_to_snapshot(index, term, hard_state);
        self.raw.advance_append_async(ready);
        self.raw.on_persist_ready(number);
        self.dispatched = index;
        self.conf_results.clear();
        self.conversion.origin = origin;
        self.set_conf_state(conf_state);
        self.send(answers);
        self.restart_delivery(index);
    }

    fn request_read_index(&mut self) {
        let reachable = if self.is_leader() { self.role.ready } else { self.raw.raft.leader_id != 0 };
        if let Some(context) = self.reads.next_request(reachable && self.is_open() && !self.frozen(), self.now) {
            self.raw.read_index(context);
        }
    }

    /// Writes the pending peer records as a separate batch, and holds the replies to those peers until the batch is
    /// durable. The write is postponed while a snapshot is replacing the log. A peer that is waiting for a reply will
    /// retry.
    fn write_peer_records(&mut self) {
        let switching = (self.frozen() || self.installing.is_some()) && !mutated(Mutation::NotesDuringSwitch);
        if self.writes.peer_records.ops.is_empty() || switching {
            return;
        }
        let batch = std::mem::take(&mut self.writes.peer_records);
        let answers = std::mem::take(&mut self.writes.peer_replies);
        let number = self.writes.issue();
        self.writes.hold(number, None, answers);
        let persist = Persist { number, truncate_from: None, hard_state: None, must_sync: true, batch };
        self.effects.push(Effect::Persist(persist));
    }

    fn emit_storage_requests(&mut self) {
        let now = self.now;
        let may_share_state = self.may_share_state();
        let log = self.raw.mut_store();
        let fetches = log.fetches.get_mut().take_unsent(now);
        let superseded = log.snapshots.get_mut().take_superseded();
        let wanted = if may_share_state { log.snapshots.get_mut().take_wanted() } else { Vec::new() };
        self.effects.extend(fetches.into_iter().map(|(fetch, low, high)| Effect::FetchEntries { fetch, low, high }));
        self.effects.extend(superseded.into_iter().map(|id| Effect::DiscardSnapshot { id }));
        self.effects.extend(wanted.into_iter().map(|(to, at_least)| Effect::MakeSnapshot { to, at_least }));
    }

    fn compact(&mut self) {
        if self.compacting || self.frozen() || !self.is_open() {
            return;
        }
        let durable = self.raw.raft.raft_log.persisted;
        let log = self.raw.mut_store();
        let bounds = Bounds { safe: self.applied.min(durable), snapshot: log.snapshots.get_mut().compaction_limit() };
        let requested = bounds.requested_cut(&log.term_index, self.compact_through);
        if let Some(through) = self.config.retention().cut(&log.term_index, bounds, self.now).max(requested) {
            let mut batch = keep_openings(log, self.applied.min(durable).min(through + 1));
            batch.ops.extend(log.compact(through).ops);
            self.compacting = true;
            self.effects.push(Effect::Compact { through, batch });
        }
    }
}

/// Converts a Raft message into the effect that sends it.
fn send_effect(message: &Message) -> Option<Effect> {
    use MessageType as Kind;
    let (to, kind) = (message.to, message.get_msg_type());
    let bytes = codec::encode(message);
    if kind == Kind::MsgSnapshot {
        let id = String::from_utf8_lossy(&message.get_snapshot().data).into_owned();
        return Some(Effect::SendSnapshot { to, id, bytes });
    }
    let urgent = !matches!(kind, Kind::MsgAppend | Kind::MsgAppendResponse);
    // Proposals are never forwarded. `propose` has already checked that this node is the leader (trap 15 in
    // `tests/README.md`).
    (kind != Kind::MsgPropose).then_some(Effect::Send { to, bytes, urgent })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Applied, Config, Hello, Input, SimDisk, bootstrap_log, bootstrap_state};

    /// Opens node 1 with the given initial voters. With no voters, it is a joining node that waits for a leader.
    fn node(initial_voters: &[u64]) -> Replica<SimDisk> {
        let hello = Hello { cluster_id: "c".into(), epoch: 1, node: 1, incarnation: "i".into() };
        let disk = SimDisk::new();
        bootstrap_log(&disk, &hello, initial_voters).unwrap();
        let applied = if initial_voters.is_empty() { Applied::default() } else { bootstrap_state(&disk).unwrap() };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        Replica::open(Config::new(hello), disk, applied, 1, &logger, 0).unwrap().0
    }

    fn append(index: u64, entries: &[u64]) -> Message {
        let entry = |index: &u64| Entry { index: *index, term: 2, ..Entry::default() };
        let mut message = Message { from: 2, to: 1, term: 2, index, log_term: 9, ..Message::default() };
        message.set_msg_type(MessageType::MsgAppend);
        message.set_entries(entries.iter().map(entry).collect::<Vec<_>>());
        message
    }

    fn heartbeat(commit: u64) -> Input {
        let mut message = Message { from: 2, to: 1, term: 2, commit, ..Message::default() };
        message.set_msg_type(MessageType::MsgHeartbeat);
        Input::Message { from: 2, bytes: codec::encode(&message) }
    }

    #[test]
    fn append_with_wrong_index_is_fixed_or_dropped() {
        let leader = node(&[1]);
        let fix =
            |mut message: Message| leader.fix_append_index(&mut message).then_some((message.index, message.log_term));
        assert_eq!(fix(append(1, &[2])), Some((1, 9)), "as it is");
        assert_eq!(fix(append(7, &[])), Some((7, 9)), "as it is");
        assert_eq!(fix(append(7, &[2, 3])), Some((1, 1)), "they follow entry 1");
        assert_eq!(fix(append(7, &[51])), None, "nobody knows what they follow");
    }

    #[test]
    fn follower_ignores_append_with_wrong_index() {
        let entries_written = |message: Message| {
            let input = Input::Message { from: 2, bytes: codec::encode(&message) };
            let effects = node(&[]).step([input], 0);
            let written = |effect: &Effect| matches!(effect, Effect::Persist(persist) if !persist.entries().is_empty());
            effects.iter().any(written)
        };
        let right = Message { log_term: 0, ..append(0, &[1, 2]) };
        assert!(entries_written(right));
        assert!(!entries_written(Message { log_term: 0, ..append(0, &[2, 3]) }));
    }

    /// Steps the replica and completes its writes. Returns the indexes of the entries that it passed to the state
    /// machine.
    fn step_and_persist(replica: &mut Replica<SimDisk>, input: Input) -> Vec<u64> {
        let (mut inputs, mut indexes) = (vec![input], Vec::new());
        while !inputs.is_empty() {
            for effect in replica.step(std::mem::take(&mut inputs), 0) {
                match effect {
                    Effect::Persist(persist) => {
                        replica.raw.store().disk.write(&persist.batch).unwrap();
                        inputs.push(Input::Persisted(persist.number));
                    }
                    Effect::Apply(entries) => indexes.extend(entries.iter().map(|entry| entry.index)),
                    _ => {}
                }
            }
        }
        indexes
    }

    /// Entries that don't fit in the apply queue are read from the log later.
    #[test]
    fn apply_queue_size_is_bounded() {
        let mut replica = node(&[]);
        (replica.config.max_unapplied_bytes, replica.config.max_apply_bytes) = (1_000, 500);
        let mut all = Vec::new();
        for index in 1..=50 {
            let entry = Entry { index, term: 2, data: vec![7; 100], ..Entry::default() };
            let log_term = if index == 1 { 0 } else { 2 };
            let message = Message { log_term, commit: index, entries: vec![entry], ..append(index - 1, &[]) };
            all.extend(step_and_persist(&mut replica, Input::Message { from: 2, bytes: codec::encode(&message) }));
        }
        assert_eq!(all, (1..=11).collect::<Vec<_>>(), "nothing was applied yet");
        while all.len() < 50 {
            let more = step_and_persist(&mut replica, Input::Applied { index: all.len() as u64 });
            assert!(!more.is_empty() && replica.unapplied_bytes <= 1_500, "{} bytes", replica.unapplied_bytes);
            all.extend(more);
        }
        assert_eq!(all, (1..=50).collect::<Vec<_>>());
    }

    /// A follower with a backlog of disk writes stops sending heartbeat responses, because each response would make the
    /// leader send even more entries.
    #[test]
    fn heartbeat_responses_are_suppressed_while_writes_are_backlogged() {
        let answers = |replica: &mut Replica<SimDisk>| {
            let effects = replica.step([heartbeat(0)], 0);
            effects.iter().any(|effect| matches!(effect, Effect::Send { urgent: true, .. }))
        };
        let mut replica = node(&[]);
        step_and_persist(&mut replica, heartbeat(0));
        assert!(answers(&mut replica), "its term is durable");

        let larger_than_the_cache = vec![7; usize::try_from(replica.config.cache_bytes).unwrap() + 1];
        let entry = Entry { index: 1, term: 2, data: larger_than_the_cache, ..Entry::default() };
        let message = Message { log_term: 0, entries: vec![entry], ..append(0, &[]) };
        let effects = replica.step([Input::Message { from: 2, bytes: codec::encode(&message) }], 0);
        let write = effects.iter().find_map(|effect| match effect {
            Effect::Persist(persist) => Some(persist.number),
            _ => None,
        });
        assert!(answers(&mut replica), "it has little to write, and the leader need not wait for that");
        replica.config.max_in_flight_bytes = 0;
        assert!(!answers(&mut replica), "it has more to write than it should");
        replica.step([Input::Persisted(write.unwrap())], 0);
        assert!(answers(&mut replica), "all is written");
    }

    /// A commit index beyond the end of the log means that the node lost entries. Such a node must not be restarted.
    #[test]
    fn node_stops_after_losing_acknowledged_entries() {
        let mut replica = node(&[]);
        let effects = replica.step([heartbeat(9)], 0);
        assert!(matches!(effects[..], [Effect::Stop(_)]) && replica.has_diverged());
    }

    #[test]
    fn silent_ticks_end_before_the_election() {
        let mut replica = node(&[]);
        assert_eq!(replica.silent_ticks(), 0, "it has no leader");

        step_and_persist(&mut replica, heartbeat(0));
        let timeout = replica.raw.raft.randomized_election_timeout();
        let silent_ticks = [0, timeout - 2, timeout - 1].map(|elapsed| {
            replica.raw.raft.election_elapsed = elapsed;
            replica.silent_ticks()
        });
        assert_eq!(silent_ticks, [2, 1, 0]);
    }

    /// A notice is only recorded again if it hasn't occurred for a minute.
    #[test]
    fn repeated_notices_are_deduplicated() {
        let mut replica = node(&[1]);
        let mut is_recorded = |at: u64, text: &str| {
            let before = replica.notice_count;
            replica.now = at;
            replica.notice(text.to_owned());
            replica.notice_count > before
        };
        assert!(is_recorded(0, "node 2 is refused") && is_recorded(0, "node 3 is refused"));
        for at in (2_000..=100_000).step_by(2_000) {
            assert!(
                !is_recorded(at, "node 2 is refused") && !is_recorded(at, "node 3 is refused"),
                "both have called every 2 s"
            );
        }
        assert!(is_recorded(160_000, "node 2 is refused"));
    }
}
