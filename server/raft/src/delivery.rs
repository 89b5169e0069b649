//! Passes committed entries to the state machine.
//!
//! An entry is *dispatched* when raft-rs reports it as committed, and *delivered* when the state machine gets it.
//! Normally both happen at once. During a conversion, entries are held back, and read from the log again once the node
//! has a state that may apply them.

use std::collections::BTreeMap;

use raft::eraftpb::{Entry, EntryType};

use crate::{
    Committed, CommittedKind, Disk, Effect, Mark, Replica, Reply,
    mutation::{Mutation, mutated},
    proposals::Outcome,
};

/// The results of dispatched configuration changes, by index. They are kept for as long as the state may be replaced.
pub(crate) type ConfResults = BTreeMap<u64, CommittedKind>;

impl<D: Disk> Replica<D> {
    /// Takes committed entries from raft-rs. Configuration changes take effect in raft-rs here, before their entries
    /// are reported as applied (trap 18 in `tests/README.md`).
    pub(crate) fn dispatch_committed(&mut self, entries: Vec<Entry>) {
        let Some(first) = entries.first().map(|entry| entry.index) else { return };
        self.witness.samples.update(self.raw.store(), &entries);

        for entry in &entries {
            assert_eq!(entry.index, self.dispatched + 1, "entries must be dispatched once, in order");
            self.dispatched = entry.index;

            // Check the type, and not the data, because the entry that leaves a joint configuration is empty (trap 1 in
            // `tests/README.md`).
            let is_skipped = mutated(Mutation::EmptyEntriesSkipped) && entry.data.is_empty();
            if entry.get_entry_type() == EntryType::EntryNormal || is_skipped {
                self.confirm_change(entry.index, entry.term, &CommittedKind::Empty);
            } else {
                let result = self.apply_conf_entry(entry);
                self.confirm_change(entry.index, entry.term, &result);
                self.conf_results.insert(entry.index, result);
            }
        }

        if first == self.delivered + 1 {
            self.deliver(entries);
        }
    }

    /// Delivers the entries that were held back, as far as the state and the apply queue allow.
    pub(crate) fn deliver_backlog(&mut self) {
        let last = self.dispatched.min(self.apply_limit());
        while self.delivered < last && self.unapplied_bytes <= self.config.max_unapplied_bytes {
            let entries = self.raw.store().read(self.delivered + 1, last + 1, self.config.max_apply_bytes);
            if entries.is_empty() {
                // The log has recorded the read error, which stops the node.
                return;
            }
            self.deliver(entries);
        }
    }

    /// Reports entries that are held back as applied. Otherwise, raft-rs wouldn't campaign past a configuration change.
    pub(crate) fn release_held_entries(&mut self) {
        if self.dispatched > self.apply_limit().max(self.raw.raft.raft_log.applied) {
            self.raw.advance_apply_to(self.dispatched);
        }
    }

    fn deliver(&mut self, entries: Vec<Entry>) {
        let limit = self.apply_limit();
        let mut committed = Vec::with_capacity(entries.len());
        for entry in entries.into_iter().take_while(|entry| entry.index <= limit) {
            let (index, term, bytes) = (entry.index, entry.term, entry.data.len() as u64);
            self.delivered = index;
            self.unapplied.push_back((index, bytes));
            self.unapplied_bytes += bytes;

            let proposal = match self.proposals.committed(index, term) {
                Outcome::Ours(id) => Some(id),
                Outcome::Replaced(id) => {
                    self.reply(Reply::OutcomeUnknown { id });
                    None
                }
                Outcome::Foreign => None,
            };
            committed.push(Committed { index, term, kind: self.kind_of(entry), proposal });
        }

        if self.is_open() {
            self.conf_results.retain(|index, _| *index > self.delivered);
        }
        if !committed.is_empty() {
            self.effects.push(Effect::Apply(committed));
        }
    }

    fn kind_of(&self, mut entry: Entry) -> CommittedKind {
        if let Some(result) = self.conf_results.get(&entry.index) {
            result.clone()
        } else if self.settles_state(entry.index) {
            CommittedKind::Settled
        } else if entry.data.is_empty() || Mark::settled_by(&entry).is_some() {
            CommittedKind::Empty
        } else {
            CommittedKind::Command(entry.take_data())
        }
    }

    /// Handles the state machine's report that it has applied the entries up to `index`.
    pub(crate) fn applied(&mut self, index: u64) {
        assert!(index <= self.delivered, "applied index {index} is beyond the last delivered {}", self.delivered);
        // Ignore stale reports from before a snapshot was installed.
        if index <= self.applied || self.installing.is_some() {
            return;
        }

        self.applied = index;
        while let Some((_, bytes)) = self.unapplied.pop_front_if(|(handed, _)| *handed <= index) {
            self.unapplied_bytes -= bytes;
        }
        self.note_settlement();
        self.finish_applying();
    }

    /// Continues with a new state, which has applied the entries up to `index`.
    pub(crate) fn restart_delivery(&mut self, index: u64) {
        self.applied = index;
        self.delivered = index;
        self.unapplied.clear();
        self.unapplied_bytes = 0;
        self.finish_applying();
    }

    /// Tells raft-rs and the waiting reads how far the state has come.
    fn finish_applying(&mut self) {
        if self.applied > self.raw.raft.raft_log.applied {
            self.raw.advance_apply_to(self.applied);
        }
        let ready = self.reads.applied(self.applied);
        self.reply_all(ready);
    }
}
