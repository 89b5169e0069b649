//! An in-memory store for tests and simulations.

use std::collections::BTreeMap;
use std::ops::Bound;

use crate::store::overlay::Change;
use crate::store::tables::Table;
use crate::store::{Order, Rows, Store, StoreResult};

/// A `Store` that keeps each table in a `BTreeMap`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemoryStore {
    /// Has no empty tables, so that stores with the same rows are equal.
    tables: BTreeMap<Table, BTreeMap<Vec<u8>, Vec<u8>>>,
    #[cfg(test)]
    pub(crate) probe: super::test_probe::Probe,
}

impl MemoryStore {
    /// Applies the changes in order.
    pub fn commit(&mut self, changes: Vec<Change>) {
        #[cfg(test)]
        self.probe.before_write(&changes);
        for Change { table, key, value } in changes {
            let rows = self.tables.entry(table).or_default();
            match value {
                Some(value) => rows.insert(key, value),
                None => rows.remove(&key),
            };
            if rows.is_empty() {
                self.tables.remove(&table);
            }
        }
    }

    /// Returns how many rows a table has.
    pub fn len(&self, table: Table) -> usize {
        self.tables.get(&table).map_or(0, BTreeMap::len)
    }
}

impl Store for MemoryStore {
    fn value(&self, table: Table, key: &[u8]) -> StoreResult<Option<Vec<u8>>> {
        let value = self.tables.get(&table).and_then(|rows| rows.get(key));
        #[cfg(test)]
        self.probe.count_read(1, value.map_or(0, Vec::len));
        Ok(value.cloned())
    }

    fn range(&self, table: Table, from: &[u8], to: Option<&[u8]>, order: Order, limit: usize) -> StoreResult<Rows> {
        if to.is_some_and(|to| from >= to) {
            return Ok(Rows::new());
        }
        let bounds = (Bound::Included(from), to.map_or(Bound::Unbounded, Bound::Excluded));
        let rows = self.tables.get(&table).map_or_default(|rows| rows.range::<[u8], _>(bounds));
        let rows = rows.map(|(key, value)| (key.clone(), value.clone()));
        let rows: Rows = match order {
            Order::Ascending => rows.take(limit).collect(),
            Order::Descending => rows.rev().take(limit).collect(),
        };
        #[cfg(test)]
        self.probe.count_read(rows.len(), rows.iter().map(|(_, value)| value.len()).sum());
        Ok(rows)
    }

    #[cfg(test)]
    fn memos(&self) -> Option<(&crate::store::memo::Memos, u64)> {
        Some(self.probe.memos())
    }
}
