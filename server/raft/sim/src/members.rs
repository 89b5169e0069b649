//! Checks the membership invariants for configuration changes, node numbers and removed nodes.

use std::collections::{BTreeMap, BTreeSet};

use raft::eraftpb::{ConfChangeType, ConfChangeV2, ConfState, Entry};

use lectern_raft::{
    NodeId, members,
    membership::{MIN_VOTERS, Roster, Stage},
};

use crate::{
    Counters,
    checks::{Outcome, ensure},
};

/// The latest membership that any node has applied, and the history needed to check it.
#[derive(Debug, Default)]
pub(crate) struct Members {
    pub(crate) current: ConfState,
    /// The previous configuration. A leader may still commit entries under it, until the leader itself applies the
    /// change.
    previous: ConfState,
    /// The roster as of the latest entry that any node has applied.
    pub(crate) roster: Roster,
    /// The index and term of every configuration change written so far.
    changes: BTreeSet<(u64, u64)>,
    /// Nodes that a configuration change has removed.
    removed: BTreeSet<NodeId>,
    /// Nodes that were told they were removed. A peer may send this notice as soon as it has passed the removal entry
    /// to its own state machine, even if no node has applied that entry yet.
    told_removed: BTreeSet<NodeId>,
    /// The disk (incarnation) that each node number was assigned to.
    numbers: BTreeMap<NodeId, String>,
    /// Voters that have been demoted to learners.
    demoted: BTreeSet<NodeId>,
}

/// A configuration change that a leader is proposing.
pub(crate) struct ProposedChange<'a> {
    pub(crate) leader: NodeId,
    pub(crate) entry: &'a Entry,
    /// The leader's current configuration.
    pub(crate) conf_state: &'a ConfState,
    /// How long the node has been leader. It must wait `settle_ms` before changing the configuration.
    pub(crate) led_ms: u64,
    pub(crate) settle_ms: u64,
}

impl ProposedChange<'_> {
    /// Checks that the change is safe. `heard` returns true if the leader has recently heard from the given node.
    pub(crate) fn check(&self, heard: impl Fn(NodeId) -> bool) -> Outcome {
        let Self { leader, entry, conf_state, led_ms, settle_ms } = *self;
        let change: ConfChangeV2 =
            prost_raft::Message::decode(&entry.data[..]).map_err(|_| "an unreadable change".to_owned())?;
        if change.changes.is_empty() {
            return Ok(());
        }
        let before: BTreeSet<NodeId> = conf_state.voters.iter().copied().collect();
        let mut after = before.clone();
        for single in &change.changes {
            if single.get_change_type() == ConfChangeType::AddNode {
                after.insert(single.node_id);
            } else {
                after.remove(&single.node_id);
            }
        }
        let description = format_args!("the change of the voters {before:?} to {after:?} at {}", entry.index);
        ensure(after.contains(&leader), || format!("node {leader} leads, and dismisses itself: {description}"))?;
        ensure(led_ms >= settle_ms, || format!("node {leader} has led for {led_ms} ms only before {description}"))?;
        ensure(after.len() >= before.len().min(MIN_VOTERS), || format!("{description} leaves too few"))?;
        let missing = [&before, &after].into_iter().find(|voters| {
            let answering = voters.iter().filter(|voter| **voter == leader || heard(**voter)).count();
            answering <= voters.len() / 2
        });
        ensure(missing.is_none(), || {
            format!("node {leader} does not hear a majority of {missing:?} before {description}")
        })
    }
}

impl Members {
    pub(crate) fn new(voters: &[NodeId]) -> Self {
        let current = ConfState { voters: voters.to_vec(), ..ConfState::default() };
        let mut roster = Roster::default();
        roster.apply_conf_state(&current);
        Self { previous: current.clone(), current, roster, ..Self::default() }
    }

    /// Resets the membership after a recovery. Discards any history that the surviving node didn't have.
    pub(crate) fn apply_recovery(&mut self, conf_state: &ConfState, roster: &Roster) {
        let numbers = roster.records().iter().filter_map(|(node, record)| Some((*node, record.incarnation.clone()?)));
        *self = Self {
            current: conf_state.clone(),
            previous: conf_state.clone(),
            roster: roster.clone(),
            numbers: numbers.collect(),
            ..Self::default()
        };
    }

    /// Returns true if an entry is on enough voters to guarantee that every future leader has it. `durable` returns
    /// true for the nodes that hold the entry.
    pub(crate) fn is_quorum(&self, durable: impl Fn(NodeId) -> bool) -> bool {
        let majority = |voters: &[NodeId]| {
            voters.is_empty() || voters.iter().filter(|voter| durable(**voter)).count() > voters.len() / 2
        };
        [&self.current, &self.previous]
            .into_iter()
            .any(|conf| majority(&conf.voters) && majority(&conf.voters_outgoing))
    }

    /// Returns the number of voters. A joint configuration has two sets of voters, and this returns the size of the
    /// smaller set.
    pub(crate) fn fewest_voters(&self) -> usize {
        let outgoing = &self.current.voters_outgoing;
        if outgoing.is_empty() { self.current.voters.len() } else { self.current.voters.len().min(outgoing.len()) }
    }

    /// Returns all voters and learners in the current configuration.
    pub(crate) fn all(&self) -> Vec<NodeId> {
        members(&self.current)
    }

    /// Returns true if the node is the only voter in both the current and the previous configuration.
    pub(crate) fn is_sole_voter(&self, node: NodeId) -> bool {
        let alone = |conf: &ConfState| conf.voters == [node] && conf.voters_outgoing.is_empty();
        alone(&self.current) && alone(&self.previous)
    }

    /// Returns true if any node has applied the removal of `node`.
    pub(crate) fn is_removed(&self, node: NodeId) -> bool {
        let removed = self.roster.records().get(&node).is_some_and(|record| record.stage == Stage::Removed);
        removed || self.removed.contains(&node)
    }

    pub(crate) fn record_removal_notice(&mut self, node: NodeId) {
        self.told_removed.insert(node);
    }

    pub(crate) fn has_removal_notice(&self, node: NodeId) -> bool {
        self.told_removed.contains(&node)
    }

    /// Returns a node that was wrongly told it has been removed, if any.
    pub(crate) fn find_false_removal_notice(&self) -> Option<NodeId> {
        self.told_removed.iter().copied().find(|node| !self.is_removed(*node))
    }

    /// Checks a configuration change the first time any node writes it. That node's log must not contain an earlier
    /// change that is still pending.
    ///
    /// - `may_write_first` is true if the node leads in the entry's term, or if that term's leader crashed between
    ///   sending and writing the entry.
    /// - `log` has the term at each index of the node's log.
    /// - `committed` returns true if the entry with the given index and term has been applied.
    pub(crate) fn check_change_written(
        &mut self,
        node: NodeId,
        (index, term): (u64, u64),
        may_write_first: bool,
        log: &BTreeMap<u64, u64>,
        committed: impl Fn(u64, u64) -> bool,
    ) -> Outcome {
        if !self.changes.insert((index, term)) {
            return Ok(());
        }
        ensure(may_write_first, || {
            format!("node {node} writes a change of the configuration at {index} before the leader of term {term}")
        })?;
        let pending = self.changes.iter().find(|(change_index, change_term)| {
            *change_index < index
                && log.get(change_index) == Some(change_term)
                && !committed(*change_index, *change_term)
        });
        ensure(pending.is_none(), || {
            format!("node {node} changes the configuration at {index}, and the change at {pending:?} is not in effect")
        })
    }

    /// Checks and records a new configuration, the first time any node applies it.
    pub(crate) fn check_change_applied(&mut self, index: u64, next: &ConfState, counters: &mut Counters) -> Outcome {
        let current = self.current.clone();
        let (was_joint, is_joint) = (!current.voters_outgoing.is_empty(), !next.voters_outgoing.is_empty());
        let (voters, fewest) = (next.voters.len(), self.fewest_voters());
        let readded = members(next).into_iter().find(|node| self.removed.contains(node));
        ensure(readded.is_none(), || format!("entry {index} brings node {readded:?} back, which was removed"))?;
        if was_joint {
            let learners: BTreeSet<&NodeId> = current.learners.iter().chain(&current.learners_next).collect();
            let left_joint = !is_joint && next.voters == current.voters && learners == next.learners.iter().collect();
            ensure(left_joint, || {
                format!("entry {index} makes {next:?} of a configuration that was joint: {current:?}")
            })?;
            counters.joint_left += 1;
        } else if is_joint {
            ensure(next.voters_outgoing == current.voters, || {
                format!("entry {index} leaves {current:?}, and joins {next:?}")
            })?;
            counters.joint_entered += 1;
        }
        let (odd, same_size) = (!voters.is_multiple_of(2), voters == current.voters.len());
        ensure(voters >= fewest.min(MIN_VOTERS) && (odd || same_size), || {
            format!("entry {index} makes {next:?} of {current:?}: {voters} voters")
        })?;
        self.count_change(&current, next, counters);
        for node in members(&current).into_iter().filter(|node| !members(next).contains(node)) {
            counters.removals += 1;
            self.removed.insert(node);
        }
        self.previous = std::mem::replace(&mut self.current, next.clone());
        Ok(())
    }

    /// Updates the counters for a configuration change.
    fn count_change(&mut self, current: &ConfState, next: &ConfState, counters: &mut Counters) {
        let gained = |voters: &[NodeId], before: &[NodeId]| -> Vec<NodeId> {
            voters.iter().copied().filter(|node| !before.contains(node)).collect()
        };
        let known = members(current);
        counters.joins += next.learners.iter().filter(|node| !known.contains(node)).count() as u64;
        let (added, dropped) = (gained(&next.voters, &current.voters), gained(&current.voters, &next.voters));
        counters.promotions += added.len() as u64;
        counters.swaps += u64::from(!added.is_empty() && !dropped.is_empty());
        counters.pairs_promoted += u64::from(added.len() == 2);
        counters.pairs_dismissed += u64::from(dropped.len() == 2);
        counters.returns += added.iter().filter(|node| self.demoted.contains(node)).count() as u64;
        self.demoted.extend(dropped);
    }

    /// Records the node number assigned to a disk. Checks that no number is shared by two disks, and that no disk has
    /// two numbers.
    pub(crate) fn check_node_number(&mut self, node: NodeId, incarnation: &str) -> Outcome {
        let known = self.numbers.entry(node).or_insert_with(|| incarnation.to_owned());
        ensure(known == incarnation, || format!("number {node} is given to {incarnation}, and was given to {known}"))?;
        let other = self.numbers.iter().find(|(other, known)| **other != node && *known == incarnation);
        ensure(other.is_none(), || format!("{incarnation} has number {node}, and had {other:?}"))
    }
}
