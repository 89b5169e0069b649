//! The replica's handlers for each kind of input.

use raft::{
    StateRole,
    eraftpb::{ConfChangeV2, Entry, Message, MessageType},
};

use crate::{
    Disk, Effect, Greeting, Hello, HelloRejection, NodeId, Refused, Replica, Reply, RequestId, SnapshotMeta,
    clock::Correction,
    codec,
    conf_state::voters,
    members,
    mutation::{Mutation, mutated},
    state_hash::Verdict,
};

/// A fetch that has not completed after this long is dropped. Raft requests it again if it still needs the entries.
const FETCH_TIMEOUT_MS: u64 = 5_000;
/// Limits how fast the stamping clock, which timestamps commands, is adjusted towards the system clock: by 1 ms for
/// every `CLOCK_DRIFT` milliseconds that pass.
const CLOCK_DRIFT: u64 = 20;

impl<D: Disk> Replica<D> {
    pub(crate) fn tick(&mut self) {
        self.writes.tick(self.config.tick_ms);
        self.expire();
        if self.stop_if_rolled_back() || self.frozen() {
            return;
        }
        self.write_commit();
        self.lead_conversion();
        // These handovers could undo those of a conversion.
        if self.is_open() {
            self.hand_over_if_clock_is_wrong();
            self.hand_over_if_unfit();
        }
        self.leave_joint_configuration();
        self.reconcile();
        self.give_way_if_stalled();
        if self.is_open() {
            self.hand_over_if_packets_are_lost();
        }
        self.stretch_election_timeout();
        if self.must_skip_election() {
            if let Some(missing) = self.peers.unmet().first() {
                self.notice(format!(
                    "a founding node takes part once all the others have accepted it; node {missing} has not yet"
                ));
            }
            // Instead of campaigning, forget the leader, so that this node can vote for another candidate.
            let term = self.raw.raft.term;
            self.raw.raft.become_follower(term, 0);
            return;
        }
        // Pause the election timer while votes may still be syncing to disk. A candidate that starts a new election too
        // early would ignore those votes.
        if self.raw.raft.leader_id == raft::INVALID_ID && self.writes.is_voting(self.now) {
            return;
        }
        self.raw.tick();
    }

    /// Returns how many of the next ticks will send no heartbeat and start no election. An idle driver may deliver them
    /// late, ahead of its next inputs. Without a leader, every tick counts.
    #[must_use]
    pub fn silent_ticks(&self) -> usize {
        let raft = &self.raw.raft;
        if self.is_leader() {
            return raft.heartbeat_timeout().saturating_sub(raft.heartbeat_elapsed() + 1);
        }
        if raft.leader_id == raft::INVALID_ID {
            return 0;
        }

        let until_election = raft.randomized_election_timeout().saturating_sub(raft.election_elapsed + 1);
        until_election.min(raft.heartbeat_timeout())
    }

    /// Returns true if the next tick would start an election that this node must not start, because:
    ///
    /// * its clock is wrong,
    /// * it has just stepped down because it couldn't commit,
    /// * an initial voter has not accepted it yet, or
    /// * it is the only voter, and raft-rs would make it leader before its whole log is durable.
    fn must_skip_election(&self) -> bool {
        let raft = &self.raw.raft;
        let due = raft.state != StateRole::Leader
            && raft.promotable()
            && raft.election_elapsed + 1 >= raft.randomized_election_timeout();
        due && (!self.clock_verdict().good
            || self.stalls.delays_candidacy(self.now)
            || !self.peers.unmet().is_empty()
            || (raft.prs().is_singleton() && !self.writes.idle()))
    }

    /// Returns true if this node must ignore messages of the given type.
    ///
    /// A node with a wrong clock refuses leadership transfers. A node ignores all messages until every initial voter
    /// has accepted the node (trap 6 in `tests/README.md`). The node ignores even appends, because acknowledging an
    /// entry is a promise, just like a vote. A peer that has never met this node can't tell whether this node made an
    /// earlier promise and then lost its disk.
    fn must_ignore(&self, kind: MessageType) -> bool {
        let is_transfer = kind == MessageType::MsgTimeoutNow;
        let votes = matches!(kind, MessageType::MsgRequestVote | MessageType::MsgRequestPreVote) || is_transfer;
        (is_transfer && !self.clock_verdict().good)
            || self.peers.is_unmet()
            || (votes && !self.peers.unmet().is_empty())
    }

    fn expire(&mut self) {
        let now = self.now;
        let log = self.raw.mut_store();
        log.fetches.get_mut().expire(now.saturating_sub(FETCH_TIMEOUT_MS));
        let overdue = log.snapshots.get_mut().expire();
        self.effects.extend(overdue.unused.into_iter().map(|id| Effect::DiscardSnapshot { id }));
        for node in overdue.lost {
            self.notice(format!("the snapshot for node {node} was not delivered in time"));
            if !mutated(Mutation::SnapshotsNotReported) {
                self.raw.report_snapshot(node, raft::SnapshotStatus::Failure);
            }
        }
        let refused = self.reads.expire(self.serving_leader(), now);
        self.reply_all(refused);
    }

    /// Returns the leader that this node can refer a client to, or 0.
    fn serving_leader(&self) -> NodeId {
        if self.is_open() { self.raw.raft.leader_id } else { raft::INVALID_ID }
    }

    pub(crate) fn hello(&mut self, connection: u64, greeting: &Greeting) {
        let (ours, peer) = (self.membership(), greeting.hello.node);
        let result = self.check_history(greeting).and_then(|()| {
            self.peers.check_handshake(&self.config.hello, &ours, greeting, &mut self.writes.peer_records)
        });
        if let Err(HelloRejection { reason, .. }) = &result {
            self.notice(format!("refused node {peer}: {reason}"));
            self.stop_if_left_behind(&greeting.hello);
        }
        if result.is_ok() {
            self.raw.mut_store().snapshots.get_mut().on_reconnect(peer);
        }
        let welcome = Effect::Welcome { connection, peer, result };
        if self.writes.peer_records.ops.is_empty() {
            self.effects.push(welcome);
        } else {
            self.writes.peer_replies.push(welcome);
        }
    }

    /// Stops this node if the handshake `by` from another member shows that the cluster was recovered without this
    /// node.
    ///
    /// If excluded nodes kept running, they could acknowledge writes that would never reach the recovered cluster.
    /// However, a node that still has a leader keeps running. Having a leader proves that a majority was alive, so the
    /// recovery was a mistake.
    fn stop_if_left_behind(&mut self, by: &Hello) {
        let me = &self.config.hello;
        let recovered = by.cluster_id == me.cluster_id && by.epoch > me.epoch;
        if recovered && members(&self.conf_state).contains(&by.node) && self.raw.raft.leader_id == raft::INVALID_ID {
            self.stopping = Some(format!(
                "the cluster was recovered without this node after a lost majority: node {} is at epoch {}, and this one still at \
                 epoch {}. Keep its data with `lectern-server set-aside`, and let it join again under a new number. If that \
                 recovery was a mistake, do so with node {} instead, and then start this one",
                by.node, by.epoch, me.epoch, by.node
            ));
        }
    }

    /// Handles a peer's report that this node was removed, or excluded by a recovery. The node stops, because the other
    /// nodes will ignore it from now on and it could only disrupt them (trap 20 in `tests/README.md`).
    pub(crate) fn hello_rejected(&mut self, by: &Hello) {
        self.stop_if_left_behind(by);
        let (me, members) = (&self.config.hello, members(&self.conf_state));
        let is_trusted = members.is_empty() || members.contains(&by.node);
        if by.cluster_id == me.cluster_id && by.epoch == me.epoch && by.node != me.node && is_trusted {
            self.stopping = Some(format!(
                "node {} says that this node was removed from the cluster. A number is never used twice: keep its data with \
                 `lectern-server set-aside`, and let it join again under a new one",
                by.node
            ));
        }
    }

    pub(crate) fn message(&mut self, from: NodeId, bytes: Vec<u8>) {
        let Some(message) = codec::decode_owned_message(bytes) else {
            return self.notice(format!("a message from node {from} cannot be read: does it run another release?"));
        };
        let kind = message.get_msg_type();
        let addressed = message.from == from && message.to == self.config.node;
        // raft-rs would index into an empty list if a read request had no context entry.
        let malformed = (kind == MessageType::MsgReadIndex && message.entries.len() != 1)
            // raft-rs would acknowledge entries that don't follow the stated index.
            || codec::mismatched_prev_index(&message).is_some();
        if !addressed || !is_standalone_message(kind) || malformed {
            return;
        }
        if !self.peers.accepts_messages_from(&self.membership(), from) {
            return self.notice(format!("ignored what node {from} says: it is no member"));
        }
        if self.has_conflict_with(from) || self.detect_fork(&message) {
            return;
        }
        self.peers.record_message(from, self.now);
        // Only an answer shows that the peer hears this node. A peer that hears nobody still asks for votes.
        if matches!(kind, MessageType::MsgAppendResponse | MessageType::MsgHeartbeatResponse) {
            self.health.record_message(from, self.now);
        }
        if self.frozen() || self.must_ignore(kind) {
            return;
        }
        if self.stop_if_tail_lost(&message) {
            return;
        }
        // An error only means that the sender is not in the configuration.
        let _ = self.raw.step(message);
        if self.is_leader()
            && let Some(matched) = self.raw.raft.prs().get(from).map(|progress| progress.matched)
        {
            let committed = self.raw.raft.raft_log.committed;
            self.raw.mut_store().snapshots.get_mut().on_matched(from, matched, committed);
        }
    }

    /// Stops the node and returns true if a heartbeat's commit index is past the end of this node's log. raft-rs would
    /// panic on such a heartbeat. Stopping first gives the operator a clear message.
    fn stop_if_tail_lost(&mut self, message: &Message) -> bool {
        let last = self.raw.raft.raft_log.last_index();
        let is_lost = message.get_msg_type() == MessageType::MsgHeartbeat
            && message.term >= self.raw.raft.term
            && message.commit > last;
        if is_lost {
            self.diverged = true;
            self.stopping = Some(format!(
                "the log ends at entry {last}, but the leader (node {}) knows that this node held entry {}: it has lost its tail. Remove \
                 this node from the cluster, and let it join again under a new number",
                message.from, message.commit
            ));
        }
        is_lost
    }

    pub(crate) fn peer_lost(&mut self, peer: NodeId, refused: bool) {
        // Discard the lost peer's clock reading, unless the peer is a voter. Clocks are checked against the median of
        // the voters' readings. Discarding a crashed leader's reading could shift that median, and make a wrong clock
        // look right.
        if !voters(&self.conf_state).contains(&peer) {
            self.clock.forget(peer);
        }
        self.peers.record_disconnect(peer);
        self.health.record_disconnect(peer);
        if self.frozen() {
            return;
        }
        self.raw.report_unreachable(peer);
        let raft = &mut self.raw.raft;
        if refused && raft.state == StateRole::Follower && raft.leader_id == peer {
            // The leader's process is gone, so start an election early. This is safe because reads don't rely on
            // leases. Followers campaign one after another, in order of node ID, to avoid a split vote.
            let term = raft.term;
            raft.become_follower(term, 0);
            let lower_voters =
                self.conf_state.voters.iter().filter(|voter| **voter < self.config.node && **voter != peer).count();
            self.early_election_ticks = Some(1 + 2 * lower_voters);
        }
    }

    pub(crate) fn propose(&mut self, id: RequestId, data: Vec<u8>) {
        assert!(!data.is_empty(), "can't propose an empty command: it would look like a Raft no-op entry");
        let bytes = data.len() as u64;
        let appended = self.admit(bytes).and_then(|()| {
            // raft-rs drops proposals during a leadership transfer, or if too many bytes are uncommitted.
            self.raw.propose(Vec::new(), data).map_err(|_| Refused::Busy)
        });
        self.appended(id, bytes, appended);
    }

    pub(crate) fn propose_configuration(&mut self, id: RequestId, change: ConfChangeV2) {
        let appended = self.admit(0).and_then(|()| {
            if self.raw.raft.has_pending_conf() && !mutated(Mutation::PendingChangeIgnored) {
                return Err(Refused::Busy);
            }
            self.raw.propose_conf_change(Vec::new(), change).map_err(|_| Refused::Busy)
        });
        self.appended(id, 0, appended);
    }

    fn appended(&mut self, id: RequestId, bytes: u64, appended: Result<(), Refused>) {
        let reply = match appended {
            Ok(()) => {
                let (index, term) = (self.raw.raft.raft_log.last_index(), self.raw.raft.term);
                self.proposals.appended(id, index, term, bytes)
            }
            Err(why) => Reply::ProposalRefused { id, why },
        };
        self.reply(reply);
    }

    /// Checks that this node can accept a proposal of `bytes` bytes now. Followers refuse here, because raft-rs would
    /// silently forward the proposal (trap 15 in `tests/README.md`).
    pub(crate) fn admit(&self, bytes: u64) -> Result<(), Refused> {
        if bytes > self.config.max_entry_bytes {
            return Err(Refused::TooLarge);
        }
        let may_propose = self.is_leader() || mutated(Mutation::ProposedAnywhere);
        if !may_propose || !self.is_open() {
            return Err(Refused::NotLeader { leader: self.serving_leader() });
        }
        if !self.clock_verdict().good {
            return Err(Refused::Clock);
        }
        let behind = self.unapplied.len() >= self.config.max_pending_proposals;
        if behind || self.unapplied_bytes > self.config.max_unapplied_bytes {
            return Err(Refused::Busy);
        }
        self.proposals.admit(bytes)
    }

    pub(crate) fn entries_fetched(&mut self, fetch: u64, result: Result<Vec<Entry>, String>) {
        let Some(fetch) = self.raw.mut_store().fetches.get_mut().finish(fetch) else { return };
        if self.frozen() {
            return;
        }
        match result {
            Ok(entries) => *self.raw.mut_store().fetched_entries.get_mut() = entries,
            // The entries were compacted during the fetch. raft-rs learns this when it requests them again.
            Err(_) if fetch.low <= self.raw.store().term_index.truncated().0 => {}
            Err(problem) => return self.raw.store().fail(problem),
        }
        for context in fetch.waiting {
            self.raw.on_entries_fetched(context);
        }
        self.raw.mut_store().fetched_entries.get_mut().clear();
    }

    pub(crate) fn snapshot_made(&mut self, to: NodeId, result: Result<SnapshotMeta, String>) {
        if let Err(reason) = &result {
            self.notice(format!("no snapshot could be made for node {to}: {reason}"));
        }
        match self.raw.mut_store().snapshots.get_mut().on_created(to, result) {
            // Send the snapshot now. Otherwise raft-rs would only ask for it after the next heartbeat response.
            Ok(()) if self.is_leader() && self.raw.raft.prs().get(to).is_some() => self.raw.raft.send_append(to),
            Ok(()) => {}
            Err(unused) => self.effects.extend(unused.map(|id| Effect::DiscardSnapshot { id })),
        }
    }

    pub(crate) fn snapshot_sent(&mut self, to: NodeId, id: &str, ok: bool) {
        let awaited = self.raw.mut_store().snapshots.get_mut().sent(to, id, ok);
        if awaited && !mutated(Mutation::SnapshotsNotReported) {
            let status = if ok { raft::SnapshotStatus::Finish } else { raft::SnapshotStatus::Failure };
            self.raw.report_snapshot(to, status);
        }
    }

    pub(crate) fn snapshot_staged(&mut self, id: String, from: NodeId, bytes: &[u8]) {
        let message = codec::decode_message(bytes).filter(|message| {
            let addressed = message.from == from && message.to == self.config.node;
            addressed
                && self.peers.accepts_messages_from(&self.membership(), from)
                && message.get_msg_type() == MessageType::MsgSnapshot
                && message.snapshot.is_some()
        });
        let accepted = message.is_some_and(|mut message| {
            self.peers.record_message(from, self.now);
            if self.frozen() || self.peers.is_unmet() || self.has_conflict_with(from) || self.knows_of_fork() {
                return false;
            }
            message.mut_snapshot().data = id.clone().into_bytes();
            // An error only means that the sender is not in the configuration.
            let _ = self.raw.step(message.clone());
            self.frozen() || self.accept_copy(&id, &message)
        });
        if !accepted {
            self.effects.push(Effect::DiscardSnapshot { id });
        }
    }

    pub(crate) fn state_hash(&mut self, node: NodeId, index: u64, hash: [u8; 32]) {
        if node != self.config.node {
            self.peers.record_applied(node, index, self.now, &mut self.writes.peer_records);
        }
        match self.state_hashes.record(self.config.node, &self.conf_state.voters, node, index, hash) {
            Verdict::Fine => {}
            Verdict::Disputed(index) => {
                self.notice(format!("replicas differ after entry {index}; waiting for the others"));
            }
            Verdict::Stop(reason) => (self.diverged, self.stopping) = (true, Some(reason)),
        }
    }

    /// Handles a reading of the system clock. Moves the stamping clock towards the system clock if the cluster's clocks
    /// agree.
    pub(crate) fn system_clock(&mut self, ahead_ms: i64) {
        self.clock.set_system_offset(ahead_ms);
        let max_drift_ms = i64::try_from(self.config.tick_ms / CLOCK_DRIFT).unwrap_or(i64::MAX).max(1);
        let by_ms = match self.clock.correction(self.config.node, &voters(&self.conf_state), max_drift_ms) {
            Correction::None => return,
            Correction::Drift(by_ms) => by_ms,
            Correction::Adopt(by_ms) => {
                self.notice(format!(
                    "the system's clock was set by {by_ms} ms and the cluster's clocks agree with it: it counts"
                ));
                by_ms
            }
        };
        self.clock.record_move(by_ms);
        self.effects.push(Effect::MoveClock { by_ms });
    }

    /// Proposes to end a joint configuration that has lasted too long. This is a fallback: normally the leader that
    /// started the joint configuration also ends it (trap 19 in `tests/README.md`).
    fn leave_joint_configuration(&mut self) {
        if self.conf_state.voters_outgoing.is_empty() || !self.role.ready || mutated(Mutation::JointNotLeft) {
            self.joint_since = None;
            return;
        }
        let since = *self.joint_since.get_or_insert(self.now);
        if self.now.saturating_sub(since) < self.config.joint_timeout_ms || self.raw.raft.has_pending_conf() {
            return;
        }
        self.joint_since = None;
        self.notice("left a joint configuration that nobody had left".to_owned());
        // The proposal is only dropped during a leadership transfer. The next leader then tries again.
        let _ = self.raw.propose_conf_change(Vec::new(), ConfChangeV2::default());
    }
}

/// Returns true if a peer may send this type as a standalone message. Returns false for local messages, for proposals
/// (which are never forwarded through Raft) and for snapshots (which arrive with their data).
fn is_standalone_message(kind: MessageType) -> bool {
    use MessageType as Kind;
    matches!(
        kind,
        Kind::MsgAppend
            | Kind::MsgAppendResponse
            | Kind::MsgRequestVote
            | Kind::MsgRequestVoteResponse
            | Kind::MsgRequestPreVote
            | Kind::MsgRequestPreVoteResponse
            | Kind::MsgHeartbeat
            | Kind::MsgHeartbeatResponse
            | Kind::MsgTimeoutNow
            | Kind::MsgReadIndex
            | Kind::MsgReadIndexResp
    )
}
