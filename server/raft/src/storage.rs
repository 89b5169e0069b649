//! Implements the raft-rs `Storage` trait for the log.

use raft::{
    GetEntriesContext, RaftState, Result, Storage, StorageError,
    eraftpb::{Entry, EntryType, Snapshot, SnapshotMetadata},
};

use crate::{Disk, NodeId, log::Log};

/// A size limit that keeps all committed entries out of a `Ready`. By default, raft-rs would include at least one
/// entry.
pub(crate) const NO_ENTRIES: u64 = 0;

impl<D: Disk> Log<D> {
    /// Returns a placeholder entry that has only an index and an entry type.
    fn placeholder_entry(&self, index: u64) -> Entry {
        let mut entry = Entry { index, ..Entry::default() };
        if self.term_index.is_conf_change(index) {
            entry.set_entry_type(EntryType::EntryConfChangeV2);
        }
        entry
    }

    /// Returns a snapshot for `to` that includes entry `at_least`. If none is ready, arranges for one to be created.
    pub(crate) fn request_snapshot(&self, to: NodeId, at_least: u64) -> Option<Snapshot> {
        let (id, index, term, conf_state) = self.snapshots.borrow_mut().request(to, at_least)?;
        let metadata = SnapshotMetadata { conf_state: Some(conf_state), index, term };
        Some(Snapshot { data: id.into_bytes(), metadata: Some(metadata) })
    }
}

impl<D: Disk> Storage for Log<D> {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState { hard_state: self.hard_state, conf_state: self.conf_state.clone() })
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        context: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        if low <= self.term_index.truncated().0 {
            return Err(StorageError::Compacted.into());
        }
        assert!(high <= self.term_index.last() + 1, "Raft requested entries beyond the end of the log");
        if low >= high {
            return Ok(Vec::new());
        }
        // raft-rs only omits the size limit when it looks for configuration changes among the committed but unapplied
        // entries. Those entries may not fit in memory, so return placeholders.
        let Some(max_bytes) = max_size.into() else {
            return Ok((low..high).map(|index| self.placeholder_entry(index)).collect());
        };
        if max_bytes == NO_ENTRIES {
            return Ok(Vec::new());
        }
        // Only fetch asynchronously if raft-rs allows it. Otherwise it needs the entries immediately, and a
        // "temporarily unavailable" error would be fatal (trap 10 in `tests/README.md`).
        if context.can_async() && self.needs_disk(low) {
            let fetched = self.fetched(low, high);
            if !fetched.is_empty() {
                return Ok(fetched);
            }
            // End the fetch before the first cached entry, because cached entries may not be on disk yet.
            let high = self.term_index.fit(low, high.min(self.cached_from()), max_bytes);
            self.fetches.borrow_mut().request(low, high, context);
            return Err(StorageError::LogTemporarilyUnavailable.into());
        }
        Ok(self.read(low, high, max_bytes))
    }

    fn term(&self, index: u64) -> Result<u64> {
        match self.term_index.term(index) {
            Some(term) => Ok(term),
            None if index < self.term_index.truncated().0 => Err(StorageError::Compacted.into()),
            None => Err(StorageError::Unavailable.into()),
        }
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.term_index.truncated().0 + 1)
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.term_index.last())
    }

    fn snapshot(&self, request_index: u64, to: u64) -> Result<Snapshot> {
        let at_least = request_index.max(self.term_index.truncated().0);
        self.request_snapshot(to, at_least).ok_or(StorageError::SnapshotTemporarilyUnavailable.into())
    }
}
