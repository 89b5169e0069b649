//! What a `MemoryStore` gains in unit tests: a count of the rows that it touches, and memos like a node's.

use std::fmt;
use std::sync::Mutex;

use crate::store::memo::Memos;
use crate::store::overlay::Change;

/// What a store has read and written. Bytes are those of values, and a read that finds nothing counts as one row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cost {
    pub rows_read: usize,
    pub bytes_read: usize,
    pub rows_written: usize,
    pub bytes_written: usize,
}

impl Cost {
    pub(crate) fn rows(self) -> usize {
        self.rows_read + self.rows_written
    }

    pub(crate) fn bytes(self) -> usize {
        self.bytes_read + self.bytes_written
    }
}

/// A probe is no part of the state, so all probes are equal, and a clone starts empty.
#[derive(Default)]
pub(crate) struct Probe {
    cost: Mutex<Cost>,
    memos: Memos,
    commits: u64,
}

impl Probe {
    pub(crate) fn count_read(&self, rows: usize, bytes: usize) {
        let mut cost = self.cost.lock().unwrap();
        cost.rows_read += rows.max(1);
        cost.bytes_read += bytes;
    }

    /// Returns the cost since the last call.
    pub(crate) fn take(&self) -> Cost {
        std::mem::take(&mut *self.cost.lock().unwrap())
    }

    pub(crate) fn before_write(&mut self, changes: &[Change]) {
        let cost = self.cost.get_mut().unwrap();
        cost.rows_written += changes.len();
        cost.bytes_written += changes.iter().filter_map(|change| change.value.as_ref()).map(Vec::len).sum::<usize>();

        self.commits += 1;
        self.memos.before_write(changes, self.commits);
    }

    pub(crate) fn memos(&self) -> (&Memos, u64) {
        (&self.memos, self.commits)
    }
}

impl Clone for Probe {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl PartialEq for Probe {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Probe {}

impl fmt::Debug for Probe {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Probe")
    }
}
