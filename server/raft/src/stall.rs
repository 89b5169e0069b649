//! Detects a leader that can't commit, and makes it give way.
//!
//! raft-rs keeps a leader for as long as a majority answers its heartbeats. Heartbeats are small and need no disk, so
//! they outlast a link that drops full-size packets, and a disk that hangs.
//!
//! A late commit proves nothing, because a slow link, a slow follower or a busy CPU causes one too. So each node reports
//! whose bulk connection delivers any bytes at all ([`LinkReport`]). A peer that sends no reports counts as working.
//!
//! A leader is *stalled* if its disk hangs, or if entries wait while blocked links deny it a majority. It then steps
//! down, provided that the others can work without it. It can't transfer leadership, because a successor would first
//! need the entries that don't get through.

use std::collections::BTreeMap;

use raft::ProgressState;

use crate::{
    Disk, NodeId, PacketProbe, Replica, StateReport,
    conf_state::voters,
    mutation::{Mutation, mutated},
};

/// A connection is blocked if it has delivered no byte for this long. The driver must send some every second.
pub const LINK_SILENCE_MS: u64 = 2_000;
/// How long a peer's report or message shows that the peer is running.
const FRESH_MS: u64 = 2_000;
/// If its links have been blocked for this long, an idle leader tests them with an empty entry.
const TEST_AFTER_MS: u64 = 1_000;
/// If its links have been blocked for this long without progress, the leader is stalled.
const STALL_AFTER_MS: u64 = 3_000;
/// How long a node that gave way starts no election. It has the longest log, so it would win.
const CANDIDACY_DELAY_MS: u64 = 10_000;
/// A node gives way at most once in this time, which bounds the elections if every node's link is faulty.
pub const COOLDOWN_MS: u64 = 30_000;

/// What a node regularly tells its peers, so that a leader can decide whether to give way.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LinkReport {
    /// The peers whose bulk connection to this node has delivered bytes within [`LINK_SILENCE_MS`].
    pub receives_from: Vec<NodeId>,
    /// True if the node's disk completes no writes.
    pub disk_hung: bool,
    /// True if the node recently gave up leadership because of its disk or its links.
    pub gave_way: bool,
    /// If the node leads, how long blocked links or its disk have held up all entries. Otherwise 0.
    pub stalled_ms: u64,
    /// Whether the node's full-size packets reach each peer, as far as it has recently probed them.
    pub probes: Vec<PacketProbe>,
    /// The node's state, which tells a leader whether to send a copy of its own.
    pub state: StateReport,
}

impl LinkReport {
    fn stall(&self) -> Option<Stall> {
        let cause = if self.disk_hung { StallCause::Disk } else { StallCause::Replication };
        // A leader reports blocked links before they amount to a stall.
        let is_stalled = self.disk_hung || self.stalled_ms >= STALL_AFTER_MS;
        is_stalled.then_some(Stall { cause, duration_ms: self.stalled_ms })
    }
}

/// A node's inability to complete writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stall {
    /// What holds up the writes.
    pub cause: StallCause,
    /// How long the node has made no progress.
    pub duration_ms: u64,
}

/// The reason for a [`Stall`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StallCause {
    /// The node's own disk hangs.
    Disk,
    /// The node leads, and its entries reach no majority.
    Replication,
}

/// What a node knows about the cluster's links, and about its own progress as leader.
#[derive(Debug, Default)]
pub(crate) struct Stalls {
    /// See [`LinkReport::receives_from`].
    pub(crate) receives_from: Vec<NodeId>,
    /// Each peer's latest report, with the time of its arrival.
    reports: BTreeMap<NodeId, (LinkReport, u64)>,
    /// The commit index at the last tick.
    committed: u64,
    wait: Wait,
    gave_way_at: Option<u64>,
}

/// What has happened since the leader's last progress.
#[derive(Debug, Default)]
struct Wait {
    /// When entries began to wait.
    since: Option<u64>,
    /// How long the links have been blocked without a break. Counted in ticks, so a paused process adds nothing.
    blocked_ms: u64,
    /// Stays true until there is progress, because a blocked link seems to work each time it reconnects.
    is_stalled: bool,
}

impl Stalls {
    pub(crate) fn record_report(&mut self, peer: NodeId, report: LinkReport, now: u64) {
        self.reports.insert(peer, (report, now));
    }

    /// Forgets the wait, after progress or the loss of leadership.
    pub(crate) fn end_wait(&mut self) {
        self.wait = Wait::default();
    }

    /// Returns true if `peer` reports that it recently gave way.
    pub(crate) fn has_given_way(&self, peer: NodeId) -> bool {
        self.report(peer).is_some_and(|report| report.gave_way)
    }

    /// Returns true if this node must leave elections to the others.
    pub(crate) fn delays_candidacy(&self, now: u64) -> bool {
        self.gave_way_within(CANDIDACY_DELAY_MS, now)
    }

    /// Returns true if this node has given way too recently to do so again.
    pub(crate) fn is_cooling_down(&self, now: u64) -> bool {
        self.gave_way_within(COOLDOWN_MS, now)
    }

    pub(crate) fn start_cooldown(&mut self, now: u64) {
        self.gave_way_at = Some(now);
    }

    fn gave_way_within(&self, period_ms: u64, now: u64) -> bool {
        self.gave_way_at.is_some_and(|at| now - at < period_ms)
    }

    /// Returns a peer's report, if it is fresh.
    pub(crate) fn report(&self, peer: NodeId) -> Option<&LinkReport> {
        self.reports.get(&peer).map(|(report, _)| report)
    }

    /// Returns true if the peer `to` reports that it can receive and store entries from `from`.
    fn accepts_from(&self, to: NodeId, from: NodeId) -> bool {
        self.report(to).is_some_and(|report| !report.disk_hung && report.receives_from.contains(&from))
    }
}

impl<D: Disk> Replica<D> {
    /// Returns the report that the driver must send to every peer about twice a second.
    #[must_use]
    pub fn link_report(&self) -> LinkReport {
        LinkReport {
            receives_from: self.stalls.receives_from.clone(),
            disk_hung: !self.writes.is_making_progress(),
            gave_way: self.stalls.is_cooling_down(self.now),
            stalled_ms: if self.is_leader() { self.leader_stalled_ms() } else { 0 },
            probes: self.probes.current(self.now).collect(),
            state: self.state_report(),
        }
    }

    /// Returns this node's stall, if it is stalled.
    #[must_use]
    pub fn stall(&self) -> Option<Stall> {
        if !self.writes.is_making_progress() {
            return Some(Stall { cause: StallCause::Disk, duration_ms: self.writes.stalled_ms() });
        }
        self.stalls.wait.is_stalled.then(|| Stall { cause: StallCause::Replication, duration_ms: self.waited_ms() })
    }

    /// Returns the stalls that peers have reported. Only a leader reports how long its stall has lasted.
    #[must_use]
    pub fn peer_stalls(&self) -> Vec<(NodeId, Stall)> {
        self.stalls.reports.iter().filter_map(|(peer, (report, _))| Some((*peer, report.stall()?))).collect()
    }

    /// Returns how long the leader has been unable to commit, as far as this node knows. Blocked links count before they
    /// amount to a stall, so that the followers know the outage's start by the time that the leader steps down.
    #[must_use]
    pub fn leader_stalled_ms(&self) -> u64 {
        if !self.is_leader() {
            return match self.stalls.reports.get(&self.raw.raft.leader_id) {
                Some((report, at)) if report.stalled_ms > 0 => report.stalled_ms.saturating_add(self.now - at),
                _ => 0,
            };
        }

        match self.stall() {
            Some(stall) => stall.duration_ms,
            None if self.stalls.wait.blocked_ms > 0 => self.waited_ms(),
            None => 0,
        }
    }

    fn waited_ms(&self) -> u64 {
        self.stalls.wait.since.map_or(0, |since| self.now - since)
    }

    /// Records that part of a snapshot has reached `to`. A voter's snapshot may be what the entries wait for.
    pub(crate) fn snapshot_advanced(&mut self, to: NodeId) {
        if self.is_quorum(|voter| voter == to || self.can_acknowledge(voter)) {
            self.stalls.end_wait();
        }
    }

    /// Steps down if this leader is stalled and the others can work without it. Call this at each tick.
    pub(crate) fn give_way_if_stalled(&mut self) {
        let now = self.now;
        self.stalls.reports.retain(|_, (_, at)| now - *at <= FRESH_MS);
        if !self.is_leader() {
            return;
        }
        self.observe_wait();

        let reason = if !self.writes.is_making_progress() {
            "this node's disk hangs"
        } else if self.stalls.wait.blocked_ms >= STALL_AFTER_MS {
            "this node's heartbeats arrive, but its entries don't (check the network's MTU)"
        } else {
            return;
        };
        if !self.others_can_work() {
            return self.notice(format!("{reason}, and the other nodes report no majority without it"));
        }
        if self.stalls.is_cooling_down(now) || mutated(Mutation::StalledLeaderStays) {
            return;
        }

        self.notice(format!("{reason}: it steps down"));
        self.stalls.start_cooldown(now);
        let term = self.raw.raft.term;
        self.raw.raft.become_follower(term, raft::INVALID_ID);
    }

    fn observe_wait(&mut self) {
        let committed = self.raw.raft.raft_log.committed;
        if std::mem::replace(&mut self.stalls.committed, committed) != committed {
            self.stalls.end_wait();
        }

        let has_blocked_link = self.stalls.reports.keys().any(|peer| self.is_blocked_voter(*peer));
        let is_blocked = has_blocked_link && !self.is_quorum(|voter| self.can_acknowledge(voter));
        let wait = &mut self.stalls.wait;
        wait.blocked_ms = if is_blocked { wait.blocked_ms + self.config.tick_ms } else { 0 };

        if self.raw.raft.raft_log.last_index() > committed {
            wait.since.get_or_insert(self.now);
            wait.is_stalled |= wait.blocked_ms >= STALL_AFTER_MS;
        } else if wait.blocked_ms >= TEST_AFTER_MS {
            // The same fault may keep the clients' writes from arriving. raft-rs drops the entry only during a transfer.
            let _ = self.raw.propose(Vec::new(), Vec::new());
        }
    }

    /// Returns true if `peer` is a running voter whose bulk connection with this node is blocked in either direction.
    fn is_blocked_voter(&self, peer: NodeId) -> bool {
        let Some(report) = self.stalls.report(peer) else { return false };
        let is_open = report.receives_from.contains(&self.config.node) && self.stalls.receives_from.contains(&peer);
        !is_open && voters(&self.conf_state).contains(&peer)
    }

    /// Returns true unless something is known to keep a voter from acknowledging new entries.
    pub(crate) fn can_acknowledge(&self, voter: NodeId) -> bool {
        if voter == self.config.node {
            return true;
        }
        let answers = self.peers.last_heard(voter).is_some_and(|at| self.now - at <= FRESH_MS);
        let needs_snapshot = self.raw.raft.prs().get(voter).is_some_and(|it| it.state == ProgressState::Snapshot);
        answers && !needs_snapshot && !self.is_blocked_voter(voter)
    }

    /// Returns true if another voter, which hasn't just given way itself, is linked to a majority without this node.
    fn others_can_work(&self) -> bool {
        let stalls = &self.stalls;
        let are_linked = |one, other| stalls.accepts_from(one, other) && stalls.accepts_from(other, one);
        voters(&self.conf_state)
            .into_iter()
            .filter(|successor| stalls.report(*successor).is_some_and(|report| !report.gave_way))
            .any(|successor| self.is_quorum(|voter| voter == successor || are_linked(successor, voter)))
    }

    /// Returns true if the selected voters are a majority, of both halves if the configuration is joint.
    pub(crate) fn is_quorum(&self, is_selected: impl Fn(NodeId) -> bool) -> bool {
        [&self.conf_state.voters, &self.conf_state.voters_outgoing]
            .into_iter()
            .all(|half| half.is_empty() || 2 * half.iter().filter(|voter| is_selected(**voter)).count() > half.len())
    }
}
