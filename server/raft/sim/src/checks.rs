//! The safety invariants that the simulator checks after each step.

use std::{collections::BTreeMap, fmt};

use raft::eraftpb::EntryType;

use lectern_raft::{Committed, CommittedKind, Effect, Mark, NodeId, Persist, Role};

use crate::{Counters, machine::AppliedEntry, members::Members};

/// An invariant violation found by the simulator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The seed that reproduces the violation.
    pub seed: u64,
    /// The simulated time in milliseconds.
    pub at: u64,
    /// A description of the violation.
    pub message: String,
    /// The event log up to the violation, if `record_events` was set.
    pub event_log: Vec<String>,
}

impl fmt::Display for Violation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "seed {} at {} ms: {}", self.seed, self.at, self.message)
    }
}

impl std::error::Error for Violation {}

/// The reason why a simulated node's step ended early.
#[derive(Debug)]
pub(crate) enum Halt {
    /// An invariant was violated.
    Violation(String),
    /// The node crashed at a failpoint or on a disk error, losing its in-progress work.
    Died,
}

impl From<String> for Halt {
    fn from(message: String) -> Self {
        Self::Violation(message)
    }
}

/// The result of running a step on a simulated node.
pub(crate) type Outcome<T = ()> = Result<T, Halt>;

pub(crate) fn ensure(holds: bool, message: impl FnOnce() -> String) -> Outcome {
    if holds { Ok(()) } else { Err(Halt::Violation(message())) }
}

/// A summary of an entry as it was first written. Later copies of the entry must match it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct FirstEntry {
    contents: u64,
    /// The term of the previous entry. Used to check that if two logs share an entry, they also share all earlier
    /// entries.
    before: Option<u64>,
}

/// The cluster-wide history that each node's actions are checked against.
#[derive(Debug, Default)]
pub(crate) struct Checks {
    leaders: BTreeMap<u64, NodeId>,
    entries: BTreeMap<(u64, u64), FirstEntry>,
    /// The term at each index of each node's log, including writes that aren't durable yet.
    logs: BTreeMap<NodeId, BTreeMap<u64, u64>>,
    /// The term and content digest of every entry that any node has applied, by index.
    committed: BTreeMap<u64, (u64, u64)>,
    /// See [`Checks::set_held_back`].
    held_back: BTreeMap<NodeId, u64>,
    pub(crate) members: Members,
    /// The hash chain at each index, for each conversion.
    chains: BTreeMap<(u64, Mark), [u8; 32]>,
    /// The index at which each request took effect. `outcomes` has a hash of each request's response.
    pub(crate) effective: BTreeMap<u64, u64>,
    outcomes: BTreeMap<u64, u64>,
    pub(crate) last_index: u64,
    pub(crate) counters: Counters,
}

/// Returns a 64-bit hash, for cheap comparisons.
pub(crate) fn digest(bytes: &[u8]) -> u64 {
    let hash = blake3::hash(bytes);
    u64::from_le_bytes(*hash.as_bytes().first_chunk().expect("a digest has 32 bytes"))
}

impl Checks {
    pub(crate) fn new(voters: &[NodeId]) -> Self {
        Self { members: Members::new(voters), ..Self::default() }
    }

    /// Resets a node's recorded log to the terms found on its disk at startup.
    pub(crate) fn started(&mut self, node: NodeId, terms: BTreeMap<u64, u64>) {
        self.logs.insert(node, terms);
    }

    /// Records that a node is converting, and that its changes of the configuration up to `index` are in effect although
    /// no state has applied them. Pass 0 for any other node.
    pub(crate) fn set_held_back(&mut self, node: NodeId, index: u64) {
        self.held_back.insert(node, index);
    }

    /// Checks an effect emitted by `node`. `leads` returns true if the given node currently leads in the given term.
    pub(crate) fn check_effect(
        &mut self,
        node: NodeId,
        check_effect: &Effect,
        leads: impl Fn(NodeId, u64) -> bool,
    ) -> Outcome {
        match check_effect {
            Effect::RoleChanged(change) if change.role == Role::Leader => self.check_leader(node, change.term),
            Effect::Persist(persist) => self.check_write(node, persist, leads),
            Effect::Install { index, term, .. } => {
                self.logs.insert(node, [(*index, *term)].into());
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Checks that the term has only one leader, and that this leader has all entries committed in earlier terms.
    fn check_leader(&mut self, node: NodeId, term: u64) -> Outcome {
        let leader = *self.leaders.entry(term).or_insert_with(|| {
            self.counters.elections += 1;
            node
        });
        ensure(leader == node, || format!("nodes {leader} and {node} both lead in term {term}"))?;
        let Some((last, (committed, _))) = self.committed.last_key_value().filter(|(_, (at, _))| *at < term) else {
            return Ok(());
        };
        let log = self.logs.get(&node);
        let held = log.and_then(|log| log.get(last).copied());
        let compacted = log.and_then(|log| log.first_key_value()).is_some_and(|(first, _)| first > last);
        ensure(held == Some(*committed) || compacted, || {
            format!("node {node} leads in term {term} without entry {last} of term {committed}, which was applied")
        })
    }

    /// Checks that a write doesn't truncate any applied entry. Also checks that if two logs have an entry with the same
    /// index and term, they are identical up to that entry.
    fn check_write(&mut self, node: NodeId, persist: &Persist, leads: impl Fn(NodeId, u64) -> bool) -> Outcome {
        let log = self.logs.entry(node).or_default();
        if let Some(from) = persist.truncate_from {
            self.counters.truncations += 1;
            let gone = log.split_off(&from);
            let committed = gone.first_key_value().and_then(|(index, term)| {
                self.committed.get(index).filter(|(committed, _)| committed == term).map(|_| *index)
            });
            ensure(committed.is_none(), || {
                format!("node {node} gives up entry {}, which was applied", committed.unwrap_or_default())
            })?;
        }
        for entry in &persist.entries() {
            let contents = digest(&entry.data) ^ u64::from(entry.entry_type.unsigned_abs());
            let before = entry.index.checked_sub(1).and_then(|before| log.get(&before).copied());
            log.insert(entry.index, entry.term);
            if entry.entry_type != EntryType::EntryNormal as i32 {
                let held_back = self.held_back.get(&node).copied().unwrap_or_default();
                let committed = |index: u64, term: u64| {
                    index <= held_back || self.committed.get(&index).is_some_and(|(at, _)| *at == term)
                };
                let leader = self.leaders.get(&entry.term);
                let may_write_first = leader.is_some_and(|leader| *leader == node || !leads(*leader, entry.term));
                self.members.check_change_written(node, (entry.index, entry.term), may_write_first, log, committed)?;
            }
            // Don't compare a sole voter's entries with earlier copies. It may crash before its term is durable, and
            // then reuse the term for different entries. That is harmless, since no other node has seen the term.
            if self.members.is_sole_voter(node) {
                continue;
            }
            let this = FirstEntry { contents, before };
            let known = *self.entries.entry((entry.index, entry.term)).or_insert(this);
            let at = format_args!("index {} of term {}", entry.index, entry.term);
            ensure(known.contents == contents, || format!("there are two entries at {at}"))?;
            let agrees = known.before == before || known.before.is_none() || before.is_none();
            ensure(agrees, || {
                format!("the logs that agree at {at} differ before it: {:?} and {before:?}", known.before)
            })?;
        }
        Ok(())
    }

    /// Checks an entry that `node` is applying. `durable` returns true if the given node would still have the entry
    /// after a crash. Returns true if no node has applied the entry before.
    pub(crate) fn check_applied(
        &mut self,
        node: NodeId,
        mark: Mark,
        entry: &Committed,
        (done, chain): &AppliedEntry,
        durable: impl Fn(NodeId) -> bool,
    ) -> Outcome<bool> {
        let index = entry.index;
        let command: &[u8] = if let CommittedKind::Command(command) = &entry.kind { command } else { &[] };
        let this = (entry.term, digest(command));
        ensure(durable(node), || format!("node {node} applies entry {index}, which a crash would take from it"))?;
        let first = !self.committed.contains_key(&index);
        if let Some(known) = self.committed.get(&index) {
            ensure(*known == this, || format!("node {node} applies another entry at {index} than was applied before"))?;
        } else {
            ensure(self.members.is_quorum(&durable), || {
                format!("entry {index} is applied by node {node}, and durable at no majority")
            })?;
            self.committed.insert(index, this);
            self.last_index = self.last_index.max(index);
            if let CommittedKind::Configuration(conf_state) = &entry.kind {
                self.members.check_change_applied(index, conf_state, &mut self.counters)?;
            }
        }
        let known = *self.chains.entry((index, mark)).or_insert(*chain);
        ensure(known == *chain, || format!("the state of node {node} differs after entry {index}"))?;
        let Some(done) = done else { return Ok(first) };
        if first && done.effective {
            *self.counters.commands.entry(done.kind).or_default() += 1;
        }
        if done.request == 0 {
            return Ok(first);
        }
        let request = done.request;
        let at = *self.effective.entry(request).or_insert(index);
        self.counters.retries_without_effect += u64::from(first && at != index);
        ensure(done.effective == (at == index), || {
            format!("request {request} takes effect at {at} and at {index} (node {node})")
        })?;
        let first_outcome = *self.outcomes.entry(request).or_insert(done.outcome);
        ensure(first_outcome == done.outcome, || {
            format!("request {request} is answered in two ways, at {at} and at {index}")
        })?;
        Ok(first)
    }

    /// Returns the last index up to which a node's log (`terms`) matches the entries applied in the cluster.
    pub(crate) fn agrees_through(&self, terms: &BTreeMap<u64, u64>) -> u64 {
        let first = terms.first_key_value().map_or(0, |(first, _)| *first);
        let same = |(index, (term, _)): &(&u64, &(u64, u64))| terms.get(*index) == Some(term);
        self.committed.range(first..).take_while(same).last().map_or(first, |(index, _)| *index)
    }

    /// Resets the history after the cluster was recovered from `node`. That node has applied entries up to `applied`,
    /// and has committed entries up to `kept`. Returns the number of committed entries after `kept`, which are lost.
    pub(crate) fn recovered(&mut self, node: NodeId, terms: BTreeMap<u64, u64>, applied: u64, kept: u64) -> u64 {
        let lost = self.committed.split_off(&(kept + 1)).len() as u64;
        // Recovery replaces the node's unapplied configuration changes with empty entries, so the hashes recorded after
        // `applied` are no longer valid.
        self.chains.split_off(&(applied + 1, Mark::default()));
        let lost_requests: Vec<u64> =
            self.effective.iter().filter(|(_, index)| **index > kept).map(|(request, _)| *request).collect();
        for request in lost_requests {
            self.effective.remove(&request);
            self.outcomes.remove(&request);
        }
        self.last_index = kept;
        self.leaders.clear();
        self.entries.clear();
        self.logs = [(node, terms)].into();
        lost
    }
}
