//! Detects lost history, which Raft assumes can't happen (`docs/decisions/0108-older-disks.md`).
//!
//! **Rollbacks.** Nodes report their progress to each other. In each handshake, a node gets its own last report back,
//! and compares it with its disk (`runs.rs`). If entries are missing, the node falls silent, tells its peers, and
//! stops. Because a node only judges itself, a delayed message can't stop a healthy node.
//!
//! **Forks.** Nodes that were rolled back can commit other entries before they meet a witness, and pass them on to a
//! healthy node. Two nodes whose committed entries differ in their terms or their content (`samples.rs`) refuse each
//! other until one is removed. Neither stops, because only an operator can choose between the two histories.

mod runs;
mod samples;

use std::collections::BTreeMap;

use raft::eraftpb::{Message, MessageType};

pub use runs::{Run, Sighting, begin_run};
pub(crate) use samples::keep_openings;
pub use samples::{Sample, Samples};

use crate::{
    Disk, Effect, Greeting, HelloRejection, NodeId, OpenError, Replica, format,
    log::{Log, node_id_from_key, scan_all},
    members,
};

/// The minimum interval between disk writes of one run's reports.
const PERSIST_INTERVAL_MS: u64 = 2_000;
/// How long a node that was rolled back keeps answering handshakes, so that its peers learn why it stops.
const STOP_DELAY_MS: u64 = 5_000;

/// The reason why a node's history can't be trusted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Conflict {
    /// The node lacks entries that it had applied.
    RolledBack = 1,
    /// The node has committed other entries than this node.
    Forked = 2,
}

/// What a node tells one peer about their histories, in a handshake.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// The sender's current run.
    pub run: Run,
    /// The index of the sender's last applied entry.
    pub applied_index: u64,
    /// The term of that entry.
    pub applied_term: u64,
    /// Digests of commands that the sender knows to be committed.
    pub samples: Samples,
    /// The receiver's last report to the sender.
    pub sighting: Option<Sighting>,
    /// What the receiver must record about the sender.
    pub conflict: Option<Conflict>,
}

/// What a node knows about its own history and those of its peers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Histories {
    node: NodeId,
    run: Run,
    applied_index: u64,
    applied_term: u64,
    samples: Samples,
    sightings: BTreeMap<NodeId, Sighting>,
    /// The nodes that are refused. Includes this node if it was rolled back.
    pub conflicts: BTreeMap<NodeId, Conflict>,
}

impl Histories {
    /// Returns the part that a handshake with `peer` carries.
    #[must_use]
    pub fn for_peer(&self, peer: NodeId) -> History {
        let fork = self.conflicts.get(&peer).filter(|conflict| **conflict == Conflict::Forked);
        History {
            run: self.run,
            applied_index: self.applied_index,
            applied_term: self.applied_term,
            samples: self.samples,
            sighting: self.sightings.get(&peer).cloned(),
            conflict: self.conflicts.get(&self.node).or(fork).copied(),
        }
    }
}

/// Proof that this node has lost entries.
struct Rollback {
    /// An entry that it had applied.
    applied: u64,
    /// The earlier entry at which its log then ended.
    last: u64,
}

/// The replica's state for detecting lost history.
#[derive(Default)]
pub(crate) struct Witness {
    run: Run,
    pub(crate) samples: Samples,
    sightings: BTreeMap<NodeId, Sighting>,
    /// Each peer's sighting as it was last written, with the time of the write.
    written: BTreeMap<NodeId, (Sighting, u64)>,
    conflicts: BTreeMap<NodeId, Conflict>,
    /// When this node stops, if it was rolled back.
    stop_at: Option<u64>,
}

impl Witness {
    pub(crate) fn load<D: Disk>(log: &Log<D>, applied: u64, me: NodeId) -> Result<Self, OpenError> {
        let disk = &log.disk;
        let mut witness = Self {
            run: runs::current(disk)?,
            samples: Samples::load(log, applied),
            conflicts: load_conflicts(disk)?,
            ..Self::default()
        };
        for (key, value) in scan_all(disk, format::SIGHTINGS)? {
            witness.sightings.insert(node_id_from_key(&key)?, Sighting::decode(&value)?);
        }
        witness.stop_at = witness.conflicts.contains_key(&me).then_some(log.now + STOP_DELAY_MS);
        Ok(witness)
    }
}

pub(crate) fn load_conflicts<D: Disk>(disk: &D) -> Result<BTreeMap<NodeId, Conflict>, OpenError> {
    let mut conflicts = BTreeMap::new();
    for (key, value) in scan_all(disk, format::CONFLICTS)? {
        let [kind] = format::decode_numbers("conflict", &value)?;
        let conflict = if kind == Conflict::RolledBack as u64 { Conflict::RolledBack } else { Conflict::Forked };
        conflicts.insert(node_id_from_key(&key)?, conflict);
    }
    Ok(conflicts)
}

impl<D: Disk> Replica<D> {
    /// Returns what this node knows about its own history and those of its peers.
    #[must_use]
    pub fn histories(&self) -> Histories {
        Histories {
            node: self.config.node,
            run: self.witness.run,
            applied_index: self.applied,
            applied_term: self.raw.store().term_index.term(self.applied).unwrap_or_default(),
            samples: self.witness.samples,
            sightings: self.witness.sightings.clone(),
            conflicts: self.conflicts().collect(),
        }
    }

    /// Returns the term of the latest command that this node knows to be committed, or 0 if it knows of none.
    #[must_use]
    pub fn last_command_term(&self) -> u64 {
        let Samples { opening, latest } = self.witness.samples;
        opening.into_iter().chain(latest).map(|sample| sample.term).max().unwrap_or(0)
    }

    fn conflicts(&self) -> impl Iterator<Item = (NodeId, Conflict)> + '_ {
        let all = self.witness.conflicts.iter().map(|(node, conflict)| (*node, *conflict));
        all.filter(|(node, _)| !self.peers.is_removed(*node))
    }

    /// Returns true if messages from `peer` must be ignored.
    pub(crate) fn has_conflict_with(&self, peer: NodeId) -> bool {
        self.witness.stop_at.is_some() || self.witness.conflicts.contains_key(&peer)
    }

    /// Returns true if a member has another history. No snapshot is installed then, since it may hold either history.
    pub(crate) fn knows_of_fork(&self) -> bool {
        self.conflicts().any(|(_, conflict)| conflict == Conflict::Forked)
    }

    /// Remembers a connected peer's report of its progress.
    pub(crate) fn peer_seen(&mut self, peer: NodeId, sighting: Sighting) {
        let Witness { sightings, written, conflicts, .. } = &mut self.witness;
        let batch = &mut self.writes.peer_records;
        let known = sightings.get(&peer).filter(|known| known.incarnation == sighting.incarnation);
        // A new run has passed its own check against the sighting, so the node has its current disk back.
        if conflicts.get(&peer) == Some(&Conflict::RolledBack) && known.is_some_and(|known| known.run != sighting.run) {
            conflicts.remove(&peer);
            batch.delete_range(format::conflict_key(peer), format::conflict_key(peer + 1));
        }
        if conflicts.contains_key(&peer) || known.is_some_and(|known| known.applied > sighting.applied) {
            return;
        }
        let is_due = |(stored, at): &(Sighting, u64)| *stored != sighting && self.now >= at + PERSIST_INTERVAL_MS;
        if written.get(&peer).is_none_or(is_due) {
            batch.put(format::sighting_key(peer), sighting.encode());
            written.insert(peer, (sighting.clone(), self.now));
        }
        sightings.insert(peer, sighting);
    }

    /// Compares a peer's history with this node's, and records any conflict. Fails if the peer must be refused.
    pub(crate) fn check_history(&mut self, greeting: &Greeting) -> Result<(), HelloRejection> {
        let me = self.config.node;
        let peer = greeting.hello.node;
        // The rest of the handshake refuses such a peer, with a better reason.
        if self.peers.check_identity(&self.config.hello, &greeting.hello).is_err() {
            return Ok(());
        }
        let refuse = |reason| Err(HelloRejection { reason, removed: false });
        // A removed node is no longer trusted to stop a member. But it must not be told that its data is obsolete.
        if self.peers.is_removed(peer) {
            if self.lacks_entries_of(&greeting.history) {
                return refuse(format!(
                    "node {peer} was removed, but holds acknowledged changes that node {me} lacks; keep its data \
                     directory, and see \"Older disks\" in the manual"
                ));
            }
            return Ok(());
        }
        if let Err(error) = self.compare_histories(peer, &greeting.history) {
            self.raw.store().fail(error.to_string());
        }
        let checks_itself = greeting.history.conflict.is_none() && self.witness.sightings.contains_key(&peer);
        let rolled_back = |node| format!("node {node} was restored from an old copy, and has lost confirmed entries");
        match self.witness.conflicts.get(&peer) {
            _ if self.witness.stop_at.is_some() => refuse(rolled_back(me)),
            Some(Conflict::RolledBack) if !checks_itself => refuse(rolled_back(peer)),
            Some(Conflict::Forked) => refuse(format!(
                "nodes {me} and {peer} have confirmed different entries; keep both data directories, and run \
                 `lectern-monitor doctor`"
            )),
            _ => Ok(()),
        }
    }

    fn compare_histories(&mut self, peer: NodeId, history: &History) -> Result<(), OpenError> {
        if self.witness.stop_at.is_some() {
            return Ok(());
        }
        if let Some(Rollback { applied, last }) = self.own_rollback(history)? {
            self.notice(format!(
                "node {peer} saw this node apply entry {applied}, but the log went back to entry {last}"
            ));
            self.withdraw();
            return Ok(());
        }
        if let Some(conflict) = history.conflict {
            self.record_conflict(peer, conflict);
        } else if self.is_fork(history)? {
            self.record_conflict(peer, Conflict::Forked);
        }
        Ok(())
    }

    /// Compares the peer's last sighting of this node with this node's disk.
    fn own_rollback(&self, history: &History) -> Result<Option<Rollback>, OpenError> {
        let sighting = history.sighting.as_ref().filter(|it| it.incarnation == self.config.hello.incarnation);
        let Some(&Sighting { run, applied, .. }) = sighting else { return Ok(None) };
        let last = if run == self.witness.run {
            self.raw.raft.raft_log.last_index()
        } else {
            runs::log_end_after(&self.raw.store().disk, run, self.witness.run)?
        };
        Ok((last < applied).then_some(Rollback { applied, last }))
    }

    fn is_fork(&self, history: &History) -> Result<bool, OpenError> {
        Ok(self.contradicts(history.applied_index, history.applied_term)?
            || history.samples.differ_from(self.raw.store(), self.applied))
    }

    fn lacks_entries_of(&self, history: &History) -> bool {
        matches!(self.own_rollback(history), Ok(Some(_))) || matches!(self.is_fork(history), Ok(true))
    }

    /// Returns true if no log can hold both an entry with this index and term, and this node's applied entries.
    fn contradicts(&self, index: u64, term: u64) -> Result<bool, OpenError> {
        let log = self.raw.store();
        if index == 0 || term == 0 {
            return Ok(false);
        }
        if index > self.applied {
            return Ok(log.term_index.term(self.applied).is_some_and(|own| term < own));
        }
        match log.term_index.term(index) {
            Some(own) => Ok(own != term),
            None if term > log.term_index.truncated().1 => Ok(true),
            None => Ok(log.compacted_term_start_after(term)?.is_some_and(|start| start <= index)),
        }
    }

    /// Returns true, and records a fork, if a current leader's log differs from entries that this node has applied.
    pub(crate) fn detect_fork(&mut self, message: &Message) -> bool {
        if message.get_msg_type() != MessageType::MsgAppend || message.term < self.raw.raft.term {
            return false;
        }
        let terms = &self.raw.store().term_index;
        let is_fork = std::iter::once((message.index, message.log_term))
            .chain(message.entries.iter().map(|entry| (entry.index, entry.term)))
            .take_while(|(index, _)| *index <= self.applied)
            .any(|(index, term)| term > 0 && terms.term(index).is_some_and(|own| own != term));
        if is_fork {
            self.record_conflict(message.from, Conflict::Forked);
        }
        is_fork
    }

    fn record_conflict(&mut self, node: NodeId, conflict: Conflict) {
        if self.witness.conflicts.insert(node, conflict) == Some(conflict) {
            return;
        }
        self.writes.peer_records.put(format::conflict_key(node), format::encode_numbers(&[conflict as u64]));
        // Each peer learns of the conflict, or is examined for it, in its next handshake.
        let me = self.config.node;
        let concerns_all = node == me || conflict == Conflict::Forked;
        let peers = members(&self.conf_state).into_iter().filter(|peer| *peer != me && (concerns_all || *peer == node));
        self.effects.extend(peers.map(|peer| Effect::Disconnect { peer }));
    }

    /// Takes this node out of Raft, because it was rolled back.
    fn withdraw(&mut self) {
        self.record_conflict(self.config.node, Conflict::RolledBack);
        self.witness.stop_at = Some(self.now + STOP_DELAY_MS);
        if !self.frozen() {
            let term = self.raw.raft.term;
            self.raw.raft.become_follower(term, 0);
        }
    }

    /// Returns true if this node was rolled back. Stops it once its peers have had time to hear that.
    pub(crate) fn stop_if_rolled_back(&mut self) -> bool {
        let Some(stop_at) = self.witness.stop_at else { return false };
        if self.now >= stop_at {
            self.diverged = true;
            self.stopping = Some(
                "this node's log was restored from an old copy: it has lost its tail. If the other nodes have no leader, \
                 first run `lectern-server recover` on one that was not restored. Run `lectern-server set-aside` here, \
                 which keeps this node's data, and let it join again. Then remove its old number"
                    .to_owned(),
            );
        }
        true
    }
}
