//! Copy-on-write tables, so that a law can copy a term at almost no cost.

use std::cell::{Cell, OnceCell};
use std::collections::BTreeMap;
use std::ops::Bound;
use std::rc::Rc;

use lectern_lms::{ALL_TABLES, Change, DecodeShared, Order, Rows, SharedRecord, Store, StoreError, Table};

type Map = BTreeMap<Rc<[u8]>, Rc<Value>>;

/// A stored value. Like the server's record cache, it remembers its decoded form.
struct Value {
    bytes: Vec<u8>,
    decoded: OnceCell<SharedRecord>,
}

impl Value {
    fn shared(bytes: Vec<u8>) -> Rc<Self> {
        Rc::new(Self { bytes, decoded: OnceCell::new() })
    }
}

/// The replicated state.
#[derive(Clone)]
pub(crate) struct Tables {
    /// The rows by table number.
    maps: Rc<Vec<Rc<Map>>>,
    /// The most rows that one batch of a job may handle.
    pub batch_limit: usize,
}

impl Tables {
    pub fn copy_of(store: &dyn Store) -> Self {
        let mut maps: Vec<Rc<Map>> = (0..=u8::MAX).map(|_| Rc::default()).collect();
        for &table in ALL_TABLES {
            let rows = store.range(table, &[], None, Order::Ascending, usize::MAX).expect("memory is readable");
            maps[table as usize] =
                Rc::new(rows.into_iter().map(|(key, value)| (key.into(), Value::shared(value))).collect());
        }
        Self { maps: Rc::new(maps), batch_limit: usize::MAX }
    }

    pub fn commit(&mut self, changes: Vec<Change>) {
        for Change { table, key, value } in changes {
            // Writing an equal value would copy the whole table.
            if self.stored(table, &key) == value.as_deref() {
                continue;
            }

            let map = Rc::make_mut(&mut Rc::make_mut(&mut self.maps)[table as usize]);
            match value {
                Some(value) => map.insert(key.into(), Value::shared(value)),
                None => map.remove(&*key),
            };
        }
    }

    fn stored(&self, table: Table, key: &[u8]) -> Option<&[u8]> {
        self.maps[table as usize].get(key).map(|value| &*value.bytes)
    }

    /// Returns the keys whose values differ between two copies of a table.
    pub fn differences(&self, other: &Self, table: Table) -> Vec<Rc<[u8]>> {
        let ours = &self.maps[table as usize];
        let theirs = &other.maps[table as usize];
        if Rc::ptr_eq(ours, theirs) {
            return Vec::new();
        }
        let changed =
            ours.iter().filter(|(key, value)| other.stored(table, key) != Some(&*value.bytes)).map(|(key, _)| key);
        changed.chain(theirs.keys().filter(|key| !ours.contains_key(*key))).cloned().collect()
    }

    /// Returns the tables that differ, apart from the clock and the recorded answers.
    pub fn changed_tables(&self, other: &Self) -> Vec<Table> {
        let tables = ALL_TABLES.iter().copied();
        let content = tables.filter(|it| {
            !matches!(it, Table::Cluster | Table::Idempotency | Table::IdempotencyByTime | Table::OutcomeRounds)
        });
        content.filter(|table| !self.differences(other, *table).is_empty()).collect()
    }
}

impl Store for Tables {
    fn value(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        Ok(self.stored(table, key).map(<[u8]>::to_vec))
    }

    fn visit_value(&self, table: Table, key: &[u8], visit: &mut dyn FnMut(&[u8])) -> Result<(), StoreError> {
        if let Some(value) = self.stored(table, key) {
            visit(value);
        }
        Ok(())
    }

    fn shared_record(
        &self,
        table: Table,
        key: &[u8],
        decode: DecodeShared,
    ) -> Result<Option<SharedRecord>, StoreError> {
        let Some(value) = self.maps[table as usize].get(key) else { return Ok(None) };
        let record = value.decoded.get_or_init(|| decode(table, &value.bytes).expect("the record decodes"));
        Ok(Some(SharedRecord::clone(record)))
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
        let bounds = (Bound::Included(from), to.map_or(Bound::Unbounded, Bound::Excluded));
        let rows =
            self.maps[table as usize].range::<[u8], _>(bounds).map(|(key, value)| (key.to_vec(), value.bytes.clone()));
        Ok(match order {
            Order::Ascending => rows.take(limit).collect(),
            Order::Descending => rows.rev().take(limit).collect(),
        })
    }

    fn batch_size(&self, usual: usize) -> usize {
        usual.min(self.batch_limit)
    }
}

/// Reads one copy of the tables, and notes whether another copy would have answered differently.
pub(crate) struct ComparingStore {
    ours: Tables,
    theirs: Tables,
    has_same_batch_limit: bool,
    saw_difference: Cell<bool>,
}

impl ComparingStore {
    pub fn new(ours: Tables, theirs: Tables) -> Self {
        let has_same_batch_limit = ours.batch_limit == theirs.batch_limit;
        Self { ours, theirs, has_same_batch_limit, saw_difference: Cell::new(false) }
    }

    /// Returns true if a read since the last call may have differed between the copies.
    pub fn take_difference(&self) -> bool {
        self.saw_difference.take() || !self.has_same_batch_limit
    }

    fn needs_comparison(&self, table: Table) -> bool {
        !self.saw_difference.get() && !Rc::ptr_eq(&self.ours.maps[table as usize], &self.theirs.maps[table as usize])
    }
}

impl Store for ComparingStore {
    fn value(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        let value = self.ours.stored(table, key);
        if self.needs_comparison(table) && value != self.theirs.stored(table, key) {
            self.saw_difference.set(true);
        }
        Ok(value.map(<[u8]>::to_vec))
    }

    fn range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Rows, StoreError> {
        let rows = self.ours.range(table, from, to, order, limit)?;
        if self.needs_comparison(table) && rows != self.theirs.range(table, from, to, order, limit)? {
            self.saw_difference.set(true);
        }
        Ok(rows)
    }

    fn batch_size(&self, usual: usize) -> usize {
        self.ours.batch_size(usual)
    }
}
