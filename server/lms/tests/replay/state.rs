//! The state that recorded commands are applied to.

use lectern_lms::memory::MemoryStore;
use lectern_lms::{ALL_TABLES, Order, Rows, Store, StoreResult, Table};

/// Tables in memory, with the term simulator's limit on the size of a job's batches.
pub struct State {
    pub tables: MemoryStore,
    pub batch_limit: usize,
}

impl Default for State {
    fn default() -> Self {
        Self { tables: MemoryStore::default(), batch_limit: usize::MAX }
    }
}

impl Store for State {
    fn value(&self, table: Table, key: &[u8]) -> StoreResult<Option<Vec<u8>>> {
        self.tables.value(table, key)
    }

    fn range(&self, table: Table, from: &[u8], to: Option<&[u8]>, order: Order, limit: usize) -> StoreResult<Rows> {
        self.tables.range(table, from, to, order, limit)
    }

    fn batch_size(&self, usual: usize) -> usize {
        usual.min(self.batch_limit)
    }
}

pub fn table(number: u8) -> Table {
    let found = ALL_TABLES.iter().find(|table| **table as u8 == number);
    *found.unwrap_or_else(|| panic!("there is no table {number}"))
}
