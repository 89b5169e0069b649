//! Buffers writes on top of a read-only store.
//!
//! Reads include the buffered writes, so a command sees its own changes and those of earlier commands in its batch.

use std::cell::Cell;
use std::cmp::Ordering;
use std::collections::{BTreeMap, VecDeque};
use std::ops::Bound;

use crate::store::tables::Table;
use crate::store::{DecodeShared, Order, Rows, SharedRecord, Store, StoreResult, lookup};

/// A write or deletion of one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Change {
    /// The table that contains the key.
    pub table: Table,
    /// The key to write or delete.
    pub key: Vec<u8>,
    /// The new value, or `None` to delete the key.
    pub value: Option<Vec<u8>>,
}

/// The changed keys in each table, with their new values. `None` marks a deletion.
pub(crate) type Layer = BTreeMap<Table, BTreeMap<Vec<u8>, Option<Vec<u8>>>>;

/// A base store with two layers of changes on top.
///
/// The `kept` layer holds the changes of earlier commands in the batch. The `running` layer holds the changes of the
/// current command. [`Overlay::keep`] merges the running layer into the kept layer, and [`Overlay::discard`] drops it.
pub struct Overlay<'a> {
    pub(crate) base: &'a dyn Store,
    pub(crate) kept: Layer,
    pub(crate) running: Layer,
    /// The bytes hashed into a command's digest. This is a field so that its allocation can be reused.
    pub(crate) digest_input: Vec<u8>,
    /// The cluster time, which every command reads. Cleared when the cluster's record changes.
    now_ms: Cell<Option<i64>>,
}

impl<'a> Overlay<'a> {
    /// Creates an empty overlay on top of `base`.
    pub fn new(base: &'a dyn Store) -> Self {
        Self { base, kept: Layer::new(), running: Layer::new(), digest_input: Vec::new(), now_ms: Cell::default() }
    }

    /// Sets a key in the running layer.
    pub fn put(&mut self, table: impl Into<Table>, key: Vec<u8>, value: Vec<u8>) {
        self.change(table.into(), key, Some(value));
    }

    /// Deletes a key in the running layer.
    pub fn delete(&mut self, table: impl Into<Table>, key: Vec<u8>) {
        self.change(table.into(), key, None);
    }

    pub(crate) fn change(&mut self, table: Table, key: Vec<u8>, value: Option<Vec<u8>>) {
        if table == Table::Cluster {
            self.now_ms.set(None);
        }
        self.running.entry(table).or_default().insert(key, value);
    }

    /// Undoes the running command's change to a key. A row that the command created then leaves no tombstone.
    pub(crate) fn revert(&mut self, table: Table, key: &[u8]) {
        debug_assert_ne!(table, Table::Cluster, "the cached time would be stale");
        if let Some(rows) = self.running.get_mut(&table) {
            rows.remove(key);
        }
    }

    /// Drops the running layer.
    pub fn discard(&mut self) {
        self.running.clear();
        self.now_ms.set(None);
    }

    /// Merges the running layer into the kept layer. Returns the BLAKE3 digest of the running layer's changes, hashed
    /// in key order.
    ///
    /// The digest feeds the replicas' hash chain.
    pub fn keep(&mut self) -> [u8; 32] {
        // Collect the input and hash it in one call. Hashing many small pieces is several times slower.
        self.digest_input.clear();
        for (table, rows) in std::mem::take(&mut self.running) {
            let kept = self.kept.entry(table).or_default();
            for (key, value) in rows {
                self.digest_input.push(table as u8);
                append_length_prefixed(&mut self.digest_input, &key);
                self.digest_input.push(u8::from(value.is_some()));
                match &value {
                    // A chunk's key is already the digest of its contents, so only add the length.
                    Some(chunk) if table == Table::Chunks => {
                        self.digest_input.extend((chunk.len() as u64).to_be_bytes());
                    }
                    Some(value) => append_length_prefixed(&mut self.digest_input, value),
                    None => {}
                }
                kept.insert(key, value);
            }
        }
        *blake3::hash(&self.digest_input).as_bytes()
    }

    /// Returns all kept changes in key order. Panics if the running layer was neither kept nor discarded.
    pub fn into_changes(self) -> Vec<Change> {
        assert!(self.running.is_empty(), "a command was neither kept nor discarded");
        let rows = self.kept.into_iter().flat_map(|(table, rows)| rows.into_iter().map(move |row| (table, row)));
        rows.map(|(table, (key, value))| Change { table, key, value }).collect()
    }

    /// Returns the cluster time of the latest command.
    pub(crate) fn now_ms(&self) -> StoreResult<i64> {
        if let Some(cached) = self.now_ms.get() {
            return Ok(cached);
        }

        let now_ms = lookup::cluster(self)?.now_ms;
        self.now_ms.set(Some(now_ms));
        Ok(now_ms)
    }

    /// Returns a store for reading only `table`. That is the base, which has the node's memos, unless the table changed.
    pub(crate) fn reader_of(&self, table: Table) -> &dyn Store {
        if self.running.contains_key(&table) || self.kept.contains_key(&table) { self } else { self.base }
    }

    /// Returns the latest change to a key, from the running command or an earlier one.
    pub(crate) fn changed(&self, table: Table, key: &[u8]) -> Option<Changed<'_>> {
        let mut layers = [&self.running, &self.kept].into_iter();
        let (key, value) = layers.find_map(|layer| layer.get(&table)?.get_key_value(key))?;
        Some((&**key, value.as_deref()))
    }

    /// Iterates over the changes in a key range, in `order`. If both layers change a key, the running layer wins.
    pub(crate) fn changes(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
    ) -> impl Iterator<Item = Changed<'_>> {
        let mut kept = in_range(&self.kept, table, from, to, order).peekable();
        let mut running = in_range(&self.running, table, from, to, order).peekable();
        std::iter::from_fn(move || match (kept.peek(), running.peek()) {
            (Some((old, _)), Some((new, _))) => match compare(old, new, order) {
                Ordering::Less => kept.next(),
                Ordering::Equal => kept.next().and(running.next()),
                Ordering::Greater => running.next(),
            },
            (_, None) => kept.next(),
            (None, _) => running.next(),
        })
    }
}

fn append_length_prefixed(buffer: &mut Vec<u8>, bytes: &[u8]) {
    buffer.extend((bytes.len() as u64).to_be_bytes());
    buffer.extend(bytes);
}

/// A changed key and its new value, which is `None` for a deletion.
type Changed<'a> = (&'a [u8], Option<&'a [u8]>);

fn compare(one: &[u8], other: &[u8], order: Order) -> Ordering {
    match order {
        Order::Ascending => one.cmp(other),
        Order::Descending => other.cmp(one),
    }
}

/// Iterates over a layer's changes within a key range, in `order`.
fn in_range<'a>(
    layer: &'a Layer,
    table: Table,
    from: &[u8],
    to: Option<&[u8]>,
    order: Order,
) -> impl Iterator<Item = Changed<'a>> + use<'a> {
    let end = to.map_or(Bound::Unbounded, Bound::Excluded);
    let rows = layer.get(&table).filter(|_| to.is_none_or(|to| from < to));
    let mut rows = rows.map(|rows| rows.range::<[u8], _>((Bound::Included(from), end)));
    std::iter::from_fn(move || {
        let rows = rows.as_mut()?;
        let (key, value) = match order {
            Order::Ascending => rows.next(),
            Order::Descending => rows.next_back(),
        }?;
        Some((&**key, value.as_deref()))
    })
}

impl Store for Overlay<'_> {
    fn value(&self, table: Table, key: &[u8]) -> StoreResult<Option<Vec<u8>>> {
        match self.changed(table, key) {
            Some((_, value)) => Ok(value.map(<[u8]>::to_vec)),
            None => self.base.value(table, key),
        }
    }

    fn has_key(&self, table: Table, key: &[u8]) -> StoreResult<bool> {
        self.changed(table, key).map_or_else(|| self.base.has_key(table, key), |(_, value)| Ok(value.is_some()))
    }

    fn visit_value(&self, table: Table, key: &[u8], visit: &mut dyn FnMut(&[u8])) -> StoreResult<()> {
        match self.changed(table, key) {
            Some((_, value)) => value.into_iter().for_each(visit),
            None => self.base.visit_value(table, key, visit)?,
        }
        Ok(())
    }

    fn shared_record(&self, table: Table, key: &[u8], decode: DecodeShared) -> StoreResult<Option<SharedRecord>> {
        match self.changed(table, key) {
            Some((_, value)) => value.map(|value| decode(table, value)).transpose(),
            None => self.base.shared_record(table, key, decode),
        }
    }

    fn range(&self, table: Table, from: &[u8], to: Option<&[u8]>, order: Order, limit: usize) -> StoreResult<Rows> {
        let mut changes = self.changes(table, from, to, order).peekable();
        if changes.peek().is_none() {
            return self.base.range(table, from, to, order, limit);
        }

        let mut base = Pages {
            store: self.base,
            table,
            from: from.to_vec(),
            to: to.map(<[u8]>::to_vec),
            order,
            limit,
            rows: VecDeque::new(),
            more: true,
        };
        let mut rows = Rows::new();
        while rows.len() < limit {
            let ordering = match (changes.peek(), base.peek()?) {
                (None, None) => break,
                (Some(_), None) => Ordering::Less,
                (None, Some(_)) => Ordering::Greater,
                (Some((change_key, _)), Some(base_key)) => compare(change_key, base_key, order),
            };
            // If the keys are equal, consume both. The change overrides the base row.
            let base_row = ordering.is_ge().then(|| base.rows.pop_front()).flatten();
            let change = ordering.is_le().then(|| changes.next()).flatten();
            rows.extend(match change {
                Some((key, value)) => value.map(|value| (key.to_vec(), value.to_vec())),
                None => base_row,
            });
        }
        Ok(rows)
    }

    fn batch_size(&self, usual: usize) -> usize {
        self.base.batch_size(usual)
    }
}

/// Reads a range of the base store lazily, page by page.
///
/// The overlay's changes can hide any number of base rows, so the number of rows to read is not known in advance.
struct Pages<'a> {
    store: &'a dyn Store,
    table: Table,
    /// The inclusive start of the unread range. `to` is its exclusive end, if there is one.
    from: Vec<u8>,
    to: Option<Vec<u8>>,
    order: Order,
    /// The number of rows to fetch in the next page.
    limit: usize,
    /// Rows that have been fetched but not yet consumed.
    rows: VecDeque<(Vec<u8>, Vec<u8>)>,
    /// Whether unread rows may be left.
    more: bool,
}

impl Pages<'_> {
    /// Returns the key of the next row.
    fn peek(&mut self) -> StoreResult<Option<&[u8]>> {
        if self.rows.is_empty() && self.more {
            self.rows = self.store.range(self.table, &self.from, self.to.as_deref(), self.order, self.limit)?.into();
            self.more = self.rows.len() == self.limit;
            // Double the page size, since changes can hide many rows, e.g. when a queue is drained from the front.
            self.limit = self.limit.saturating_mul(2);
            if let Some((last, _)) = self.rows.back() {
                match self.order {
                    Order::Ascending => self.from = [last, &[0][..]].concat(),
                    Order::Descending => self.to = Some(last.clone()),
                }
            }
        }
        Ok(self.rows.front().map(|(key, _)| &**key))
    }
}

#[cfg(test)]
mod tests;
