//! What a `MemoryStore` gains in unit tests: a count of the rows that it touches, and memos like a node's.

use std::fmt;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::store::memo::Memos;
use crate::store::overlay::Change;

/// A probe is no part of the state, so all probes are equal, and a clone starts empty.
#[derive(Default)]
pub(crate) struct Probe {
    rows: AtomicUsize,
    memos: Memos,
    commits: u64,
}

impl Probe {
    pub(crate) fn count(&self, rows: usize) {
        self.rows.fetch_add(rows, Ordering::Relaxed);
    }

    /// Returns the number of rows that were read or written since the last call.
    pub(crate) fn take_rows(&self) -> usize {
        self.rows.swap(0, Ordering::Relaxed)
    }

    pub(crate) fn before_write(&mut self, changes: &[Change]) {
        self.count(changes.len());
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
