//! The Raft replica, a deterministic state machine that turns inputs into effects.

use std::collections::{BTreeSet, VecDeque};

use raft::{RawNode, StateRole, eraftpb::ConfState};

use crate::{
    Applied, ClockVerdict, Config, Disk, Effect, Input, NodeId, OpenError, Reply, Role, RoleChange,
    clock::Clock,
    codec::sorted,
    conf_state::{members, voters},
    config::widen,
    conversion::Conversion,
    delivery::ConfResults,
    history::Witness,
    leader_disk::LeaderDisk,
    log::{Log, load_peers},
    membership::{HealthTracker, Roster},
    packet_loss::OwnProbes,
    peers::{Membership, Peers},
    proposals::Proposals,
    reads::Reads,
    ready::Installing,
    recovery,
    rng::{mix, mix3},
    round_trips::RoundTrips,
    stall::Stalls,
    state_hash::StateHashes,
    writes::Writes,
};

/// The number of recent notices kept for status reports.
const MAX_NOTICES: usize = 16;
/// A notice is suppressed if the same text last occurred within this interval.
const NOTICE_DEDUP_MS: u64 = 60_000;

/// One node's Raft replica. It is passive: the caller passes inputs and the current time to [`Replica::step`], and
/// carries out the returned effects. The same inputs at the same times always produce the same effects.
pub struct Replica<D: Disk> {
    pub(crate) config: Config,
    pub(crate) raw: RawNode<Log<D>>,
    seed: u64,
    pub(crate) now: u64,
    /// The number of role, term or leader changes. Used to derive a deterministic election timeout (trap 28 in
    /// `tests/README.md`).
    role_changes: u64,
    pub(crate) role: RoleChange,
    /// The effects collected during the current step.
    pub(crate) effects: Vec<Effect>,
    pub(crate) writes: Writes,
    pub(crate) proposals: Proposals,
    pub(crate) reads: Reads,
    pub(crate) clock: Clock,
    /// True if this leader has already reported that its clock is wrong.
    pub(crate) leads_with_wrong_clock: bool,
    /// Tracks whether this node's disk keeps up while it is the leader.
    pub(crate) leader_disk: LeaderDisk,
    pub(crate) stalls: Stalls,
    pub(crate) probes: OwnProbes,
    /// Nodes that last reported less free disk space than their reserve.
    pub(crate) low_on_disk: BTreeSet<NodeId>,
    /// Nodes that last reported that clients can't reach them.
    pub(crate) unreachable_by_clients: BTreeSet<NodeId>,
    /// The number of times leadership was handed over because of this node's disk.
    pub(crate) disk_hand_overs: u64,
    pub(crate) state_hashes: StateHashes,
    pub(crate) peers: Peers,
    pub(crate) witness: Witness,
    pub(crate) round_trips: RoundTrips,
    pub(crate) compacting: bool,
    /// The highest index of an [`Input::CompactThrough`].
    pub(crate) compact_through: u64,
    pub(crate) installing: Option<Installing>,
    /// The last entry the state machine has applied.
    pub(crate) applied: u64,
    /// The last entry that raft-rs has reported as committed.
    pub(crate) dispatched: u64,
    /// The index of the last entry passed to the state machine. `unapplied` holds the index and size of each entry that
    /// the state machine has received but not yet applied.
    pub(crate) delivered: u64,
    pub(crate) unapplied: VecDeque<(u64, u64)>,
    pub(crate) unapplied_bytes: u64,
    pub(crate) conf_results: ConfResults,
    pub(crate) conversion: Conversion,
    pub(crate) conf_state: ConfState,
    pub(crate) joint_since: Option<u64>,
    /// The latest roster received from the state machine.
    pub(crate) roster: Roster,
    /// Tracks peer health while this node is the leader.
    pub(crate) health: HealthTracker,
    /// The number of ticks until an early election. Set when the leader's process is known to have exited.
    pub(crate) early_election_ticks: Option<usize>,
    /// Recent notices for the operator, each with the time when it last occurred.
    pub(crate) notices: VecDeque<(String, u64)>,
    pub(crate) notice_count: u64,
    pub(crate) stopping: Option<String>,
    pub(crate) stopped: Option<String>,
    /// See [`Replica::has_diverged`].
    pub(crate) diverged: bool,
}

impl<D: Disk> Replica<D> {
    /// Opens the replica on a bootstrapped disk, checking that the log is consistent with the applied state.
    ///
    /// The caller must carry out the returned effects, as after a step. Committed entries that haven't been applied are
    /// included in these or subsequent effects.
    ///
    /// `seed` determines election timeouts and read contexts. Use a new random seed on each start.
    pub fn open(
        config: Config,
        disk: D,
        applied: Applied,
        seed: u64,
        logger: &slog::Logger,
        now: u64,
    ) -> Result<(Self, Vec<Effect>), OpenError> {
        if config.node != config.hello.node {
            return Err(OpenError::Config(format!(
                "node {} introduces itself as node {}",
                config.node, config.hello.node
            )));
        }
        if let Some(problem) = config.membership.validation_error() {
            return Err(OpenError::Config(problem));
        }
        recovery::refuse_unfinished(&disk)?;
        let log = Log::open(disk, &config.hello, &applied, config.cache_bytes, now)?;
        let stored_peers = load_peers(&log.disk, config.node)?;
        let witness = Witness::load(&log, applied.index, config.node)?;
        log.snapshots.borrow_mut().configure(config.snapshot_timeouts());
        let raw = RawNode::new(&config.raft(applied.index), log, logger)
            .map_err(|error| OpenError::Config(error.to_string()))?;
        let reads = Reads::new(
            config.node,
            mix(seed),
            config.max_pending_reads,
            config.read_retry_ms,
            config.leaderless_read_timeout_ms,
        );
        let mut replica = Self {
            raw,
            seed,
            now,
            role_changes: 0,
            role: RoleChange { role: Role::Follower, term: 0, leader: 0, ready: false },
            effects: Vec::new(),
            writes: Writes::default(),
            proposals: Proposals::new(config.max_pending_proposals, config.max_pending_proposal_bytes),
            reads,
            clock: Clock::new(config.max_clock_offset_ms, now),
            leads_with_wrong_clock: false,
            leader_disk: LeaderDisk::default(),
            stalls: Stalls::default(),
            probes: OwnProbes::default(),
            low_on_disk: BTreeSet::new(),
            unreachable_by_clients: BTreeSet::new(),
            disk_hand_overs: 0,
            state_hashes: StateHashes::default(),
            peers: Peers::new(stored_peers),
            witness,
            round_trips: RoundTrips::default(),
            compacting: false,
            compact_through: 0,
            installing: None,
            applied: applied.index,
            dispatched: applied.index,
            delivered: applied.index,
            unapplied: VecDeque::new(),
            unapplied_bytes: 0,
            conf_results: ConfResults::new(),
            conversion: Conversion::new(applied.origin),
            conf_state: sorted(applied.conf_state),
            joint_since: None,
            roster: Roster::default(),
            health: HealthTracker::default(),
            early_election_ticks: None,
            notices: VecDeque::new(),
            notice_count: 0,
            stopping: None,
            stopped: None,
            diverged: false,
            config,
        };
        replica.role = replica.current_role();
        replica.effects.push(Effect::RoleChanged(replica.role));
        let ConfState { voters, voters_outgoing, .. } = &replica.conf_state;
        if *voters == [replica.config.node]
            && voters_outgoing.is_empty()
            && !replica.has_conflict_with(replica.config.node)
        {
            // A sole voter can campaign immediately. If this fails, a later tick starts the election.
            let _ = replica.raw.campaign();
        }
        replica.sync_role();
        replica.drive();
        let effects = replica.finish();
        Ok((replica, effects))
    }

    /// Processes the inputs and returns the effects to carry out, in order. `now` is a monotonic time in milliseconds.
    /// Passing many inputs at once lets them share disk writes and messages.
    pub fn step(&mut self, inputs: impl IntoIterator<Item = Input>, now: u64) -> Vec<Effect> {
        self.now = self.now.max(now);
        self.clock.set_now(self.now);
        let log = self.raw.mut_store();
        log.now = self.now;
        log.snapshots.get_mut().set_now(self.now);
        for input in inputs {
            if self.stopped.is_some() || self.stopping.is_some() {
                break;
            }
            self.handle(input);
            self.sync_role();
        }
        if self.stopped.is_none() {
            self.drive();
        }
        self.finish()
    }

    /// Returns true if the replica stopped for one of two reasons: its state differs from its peers' states, or it lost
    /// acknowledged entries. A restart fixes neither problem and may hide it, so the caller must prevent the node from
    /// restarting.
    #[must_use]
    pub fn has_diverged(&self) -> bool {
        self.diverged
    }

    /// Returns true if the replica stopped because it could not read its disk, which a restart may fix.
    #[must_use]
    pub fn may_restart(&self) -> bool {
        !self.diverged && self.raw.store().failure().is_some()
    }

    fn handle(&mut self, input: Input) {
        match input {
            Input::Tick => self.tick(),
            Input::Hello { connection, greeting } => self.hello(connection, &greeting),
            Input::HelloRejected { by } => self.hello_rejected(&by),
            Input::RefusedBy(greeting) => drop(self.check_history(&greeting)),
            Input::PeerSeen { peer, sighting } => self.peer_seen(peer, sighting),
            Input::RoundTrip { peer, ms } => self.round_trips.record(peer, ms, self.now),
            Input::Message { from, bytes } => self.message(from, bytes),
            Input::PeerLost { peer, refused } => self.peer_lost(peer, refused),
            Input::Propose { id, data } => self.propose(id, data),
            Input::Configure { id, change } => self.propose_configuration(id, change),
            Input::Roster(roster) => self.set_roster(roster),
            Input::Read { id } => {
                let refused = self.reads.push(id, self.now);
                self.effects.extend(refused.map(Effect::Reply));
            }
            Input::Persisted(write) => {
                self.writes.persisted(write, self.now);
                self.raw.mut_store().persisted(write);
                self.release();
            }
            Input::Applied { index } => self.applied(index),
            Input::EntriesFetched { fetch, result } => self.entries_fetched(fetch, result),
            Input::SnapshotMade { to, result } => self.snapshot_made(to, result),
            Input::SnapshotProgress { to, id } => {
                self.raw.mut_store().snapshots.get_mut().on_progress(to, &id);
                self.health.record_progress(to, self.now);
                self.snapshot_advanced(to);
            }
            Input::SnapshotSent { to, id, ok } => self.snapshot_sent(to, &id, ok),
            Input::SnapshotStaged { id, from, bytes } => self.snapshot_staged(id, from, &bytes),
            Input::Converted { id } => self.converted(id),
            Input::SnapshotInstalled { id, origin } => self.snapshot_installed(&id, origin),
            Input::Compacted { through } => {
                assert!(through <= self.raw.store().term_index.truncated().0, "compacted beyond the requested index");
                self.compacting = false;
            }
            Input::CompactThrough { index } => self.compact_through = self.compact_through.max(index),
            Input::Transfer { to } => self.transfer(to),
            Input::StateHash { node, index, hash } => self.state_hash(node, index, hash),
            Input::PeerApplied { peer, index } => {
                self.peers.record_applied(peer, index, self.now, &mut self.writes.peer_records);
            }
            Input::ClockOffset { peer, offset_ms, trust } => self.clock.record_peer(peer, offset_ms, trust),
            Input::SystemClock { ahead_ms, trust } => {
                self.clock.set_trust(trust);
                self.system_clock(ahead_ms);
            }
            Input::DiskSpace { node, enough } => self.set_disk_space(node, enough),
            Input::Callable { node, callable } => self.client_reachable(node, callable),
            Input::Receiving(peers) => self.stalls.receives_from = peers,
            Input::Probed(probe) => self.probes.record(probe, self.now),
            Input::Links { peer, report } => {
                self.conversion.reports.insert(peer, report.state);
                self.stalls.record_report(peer, report, self.now);
            }
        }
    }

    /// Handles any change of role after an input. Also replaces the random election timeout of raft-rs with a
    /// deterministic one, derived from the seed, node number and `role_changes` (trap 28 in `tests/README.md`).
    pub(crate) fn sync_role(&mut self) {
        let current = self.current_role();
        if current != self.role {
            let before = std::mem::replace(&mut self.role, current);
            self.effects.push(Effect::RoleChanged(current));
            if (before.role, before.term, before.leader) != (current.role, current.term, current.leader) {
                self.role_changes += 1;
            }
            if before.role == Role::Leader && (current.role != Role::Leader || current.term != before.term) {
                self.leadership_lost();
            }
            self.reads.leader_changed();
        }
        let (min, max) = (self.config.election_ticks_min, self.config.election_ticks_max);
        let jitter = mix3(self.seed, self.config.node, self.role_changes) % u64::from(max - min);
        let timeout = widen(min) + usize::try_from(jitter).expect("the jitter fits in usize");
        let raft = &mut self.raw.raft;
        raft.set_randomized_election_timeout(timeout);
        if let Some(ticks) = self.early_election_ticks.take() {
            raft.election_elapsed = timeout.saturating_sub(ticks);
        }
    }

    pub(crate) fn current_role(&self) -> RoleChange {
        let raft = &self.raw.raft;
        let role = match raft.state {
            StateRole::Leader => Role::Leader,
            StateRole::Candidate | StateRole::PreCandidate => Role::Candidate,
            StateRole::Follower if raft.promotable() => Role::Follower,
            StateRole::Follower => Role::Learner,
        };
        let ready = role == Role::Leader && raft.commit_to_current_term() && self.is_open();
        RoleChange { role, term: raft.term, leader: raft.leader_id, ready }
    }

    fn leadership_lost(&mut self) {
        let unknown = self.proposals.abandon();
        self.reply_all(unknown);
        let log = self.raw.mut_store();
        log.fetches.get_mut().clear();
        let unused = log.snapshots.get_mut().clear();
        self.effects.extend(unused.into_iter().map(|id| Effect::DiscardSnapshot { id }));
        self.joint_since = None;
        self.leader_disk = LeaderDisk::default();
        self.stalls.end_wait();
        self.health.reset();
    }

    fn finish(&mut self) -> Vec<Effect> {
        if self.stopped.is_some() {
            return Vec::new();
        }
        if let Some(failure) = self.raw.store().failure() {
            self.stopping.get_or_insert(failure);
        }
        if let Some(reason) = self.stopping.take() {
            // Discard this step's other effects, since they may be based on bad data.
            self.effects.clear();
            self.stopped = Some(reason.clone());
            return vec![Effect::Stop(reason)];
        }
        std::mem::take(&mut self.effects)
    }

    /// Returns true while a snapshot is being installed. raft-rs has already switched to the snapshot's log and
    /// configuration, but the disk hasn't. raft-rs must not be stepped until the disk catches up.
    pub(crate) fn frozen(&self) -> bool {
        self.raw.snap().is_some()
    }

    /// Returns what this replica knows about its clock, compared with its peers'.
    pub fn clock_verdict(&self) -> ClockVerdict {
        self.clock.verdict(self.config.node, &voters(&self.conf_state))
    }

    pub(crate) fn membership(&self) -> Membership {
        Membership { configured_at: self.dispatched, members: members(&self.conf_state) }
    }

    /// Returns true if this replica is the leader.
    pub fn is_leader(&self) -> bool {
        self.raw.raft.state == StateRole::Leader
    }

    pub(crate) fn reply(&mut self, reply: Reply) {
        self.effects.push(Effect::Reply(reply));
    }

    pub(crate) fn reply_all(&mut self, replies: Vec<Reply>) {
        self.effects.extend(replies.into_iter().map(Effect::Reply));
    }

    /// Records a notice for the operator. Repeats of a notice are suppressed, even if other notices come between them.
    pub(crate) fn notice(&mut self, text: String) {
        let now = self.now;
        if let Some((_, last)) = self.notices.iter_mut().rfind(|(known, _)| *known == text)
            && now.saturating_sub(std::mem::replace(last, now)) < NOTICE_DEDUP_MS
        {
            return;
        }
        self.notices.push_back((text, now));
        self.notice_count += 1;
        if self.notices.len() > MAX_NOTICES {
            self.notices.pop_front();
        }
    }
}
