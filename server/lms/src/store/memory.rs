//! An in-memory store for tests and simulations.

use std::collections::BTreeMap;
use std::ops::Bound;

use crate::store::overlay::Change;
use crate::store::tables::Table;
use crate::store::{Order, Rows, Store, StoreError};

/// A `Store` that keeps all tables in a single `BTreeMap`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemoryStore {
    rows: BTreeMap<(Table, Vec<u8>), Vec<u8>>,
    #[cfg(test)]
    pub(crate) probe: super::test_probe::Probe,
}

impl MemoryStore {
    /// Applies the changes in order.
    pub fn commit(&mut self, changes: Vec<Change>) {
        #[cfg(test)]
        self.probe.before_write(&changes);
        for Change { table, key, value } in changes {
            match value {
                Some(value) => self.rows.insert((table, key), value),
                None => self.rows.remove(&(table, key)),
            };
        }
    }

    /// Returns how many rows a table has.
    pub fn len(&self, table: Table) -> usize {
        self.rows.keys().filter(|(in_table, _)| *in_table == table).count()
    }
}

impl Store for MemoryStore {
    fn value(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        let value = self.rows.get(&(table, key.to_vec()));
        #[cfg(test)]
        self.probe.count_read(1, value.map_or(0, Vec::len));
        Ok(value.cloned())
    }

    fn range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Rows, StoreError> {
        if to.is_some_and(|to| from >= to) {
            return Ok(Rows::new());
        }
        let end = to.map_or(Bound::Unbounded, |to| Bound::Excluded((table, to.to_vec())));
        let rows = self.rows.range((Bound::Included((table, from.to_vec())), end));
        let is_in_table = |((in_table, _), _): &(&(Table, Vec<u8>), &Vec<u8>)| *in_table == table;
        let row = |((_, key), value): (&(Table, Vec<u8>), &Vec<u8>)| (key.clone(), value.clone());
        let rows: Rows = match order {
            Order::Ascending => rows.take_while(is_in_table).take(limit).map(row).collect(),
            // An unbounded range also covers all later tables, so skip their rows.
            Order::Descending => rows.rev().skip_while(|at| !is_in_table(at)).take(limit).map(row).collect(),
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
