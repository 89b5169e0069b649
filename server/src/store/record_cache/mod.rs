//! A cache of recently read and written records.
//!
//! A course's commands and queries keep reading the same few records: the actor, the course, the assignment and its
//! counts. Without a cache, these RocksDB lookups dominate their running time.
//!
//! A reader sees a snapshot of the state at one log index, and cached records must match that snapshot. To ensure this,
//! each record is hashed to a slot. Several records may share a slot. The slot stores the log index of the last change
//! to any of its records.
//!
//! * A writer marks the slots of the changed records with the new index, writes to RocksDB, caches the new values, and
//!   then publishes the index as applied.
//! * A reader loads the applied index, takes a snapshot, and then reads the slot.
//!
//! Slots are marked before the write. So if the slot's index is at most the reader's applied index, the snapshot has no
//! newer version of the record. In that case, any value that was cached after the slot was marked matches the snapshot.
//!
//! The records that most requests read are also cached in decoded form. Such an entry shares its record's slot, so a
//! change to the record invalidates it. The next reader then decodes the record again.
//!
//! The database's own row cache wouldn't help, because it ignores the memtables, which hold the latest writes.

use std::collections::HashMap;
use std::hash::BuildHasher;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use foldhash::fast::RandomState;
use lectern_lms::keys::ID_BYTES;
use lectern_lms::{Change, Order, Rows, SharedRecord, Table};

/// The approximate size of the cache. One generation holds the records that a few thousand open apps keep reading.
const CAPACITY_BYTES: usize = 32 << 20;
/// Values larger than this aren't cached, because a few long texts would evict everything else.
const MAX_VALUE_BYTES: usize = 4 << 10;
/// The limit for decoded records and question banks. It is higher, because a whole class reads the same ones.
const MAX_SHARED_BYTES: usize = 64 << 10;
/// Tables that aren't cached, because each of their keys is read only once, just before that key is written.
const UNCACHED_TABLES: [Table; 2] = [Table::Chunks, Table::Idempotency];
/// The approximate size of an entry, excluding its value.
const ENTRY_BYTES: usize = 176;
/// The maximum key length, which fits three ids. Records with longer keys aren't cached.
const MAX_KEY_BYTES: usize = 3 * ID_BYTES + 1;
/// The number of shards. Each has its own lock.
const SHARDS: usize = 16;
/// The number of change-tracking slots. It is large, so that unchanged records rarely share a slot with changing ones.
const SLOTS: usize = 1 << 17;

/// For a table whose rows are read in groups, returns the length of the key prefix that a group shares.
fn group_bytes(table: Table) -> Option<usize> {
    match table {
        // One person's rows for one assignment or course.
        Table::Submissions | Table::Pledges | Table::ExtensionRequestsByUser => Some(2 * ID_BYTES),
        // One person's rows, which a watch reads for each heartbeat or forum post, and a course's question bank.
        Table::EnrollmentsByUser | Table::RunningExams | Table::Items => Some(ID_BYTES),
        // Each due date is checked against the outages.
        Table::Outages => Some(0),
        _ => None,
    }
}

/// Returns the size of the largest value or list of rows of a table that is cached.
fn max_bytes(table: Table) -> usize {
    if table == Table::Items { MAX_SHARED_BYTES } else { MAX_VALUE_BYTES }
}

/// Caches single records and groups of rows. Any entry may be evicted at any time.
pub(super) struct RecordCache {
    hasher: RandomState,
    shards: Vec<Mutex<Shard>>,
    /// For each slot, the log index of the last change to a record in that slot.
    slots: Vec<AtomicU64>,
}

/// A cache shard with two generations. When the young generation fills up, the old generation is evicted. Reading an
/// old entry moves it to the young generation.
#[derive(Default)]
struct Shard {
    young: Generation,
    old: Generation,
}

/// Cache entries, keyed by hash. On a hash collision, the newer entry replaces the older one.
#[derive(Default)]
struct Generation {
    entries: HashMap<u64, Entry, RandomState>,
    bytes: usize,
}

struct Entry {
    table: Table,
    key: InlineKey,
    /// The log index at which the content was current. The entry is valid until its slot is marked with a later index.
    index: u64,
    content: Content,
}

/// A key stored inline, because following a pointer would take longer than comparing the bytes.
struct InlineKey {
    length: u8,
    bytes: [u8; MAX_KEY_BYTES],
}

#[derive(Clone, Debug)]
enum Content {
    Absent,
    /// A record's value. Reference counted, so readers can keep using it after eviction.
    Value(Arc<[u8]>),
    Rows(Rows),
    /// A decoded record, and the approximate memory that it occupies.
    Decoded(SharedRecord, usize),
}

impl RecordCache {
    pub(super) fn new() -> Self {
        Self {
            hasher: RandomState::default(),
            shards: std::iter::repeat_with(Mutex::default).take(SHARDS).collect(),
            slots: std::iter::repeat_with(AtomicU64::default).take(SLOTS).collect(),
        }
    }

    /// Looks up a record for a snapshot taken at the applied index `applied`. Returns `None` on a cache miss, and
    /// `Some(None)` if the record is known not to exist.
    #[allow(clippy::option_option, reason = "distinguishes a cache miss from a key cached as absent")]
    pub(super) fn value(&self, table: Table, key: &[u8], applied: u64) -> Option<Option<Arc<[u8]>>> {
        if UNCACHED_TABLES.contains(&table) {
            return None;
        }
        match self.lookup(&self.record_id(table, key), applied)? {
            Content::Absent => Some(None),
            Content::Value(value) => Some(Some(value)),
            Content::Rows(_) | Content::Decoded(..) => None,
        }
    }

    /// Caches a value, or its absence, that was read from a snapshot taken at `applied`.
    pub(super) fn insert_value(&self, table: Table, key: &[u8], value: Option<&[u8]>, applied: u64) {
        if !UNCACHED_TABLES.contains(&table) {
            self.insert_if_current(&self.record_id(table, key), Content::from_value(value), applied);
        }
    }

    /// Looks up a decoded record for a snapshot taken at `applied`. Returns `None` on a cache miss.
    pub(super) fn decoded(&self, table: Table, key: &[u8], applied: u64) -> Option<SharedRecord> {
        match self.lookup(&self.decoded_id(table, key), applied)? {
            Content::Decoded(record, _) => Some(record),
            Content::Absent | Content::Value(_) | Content::Rows(_) => None,
        }
    }

    /// Caches the record that was decoded from `value`, which was read from a snapshot taken at `applied`.
    pub(super) fn insert_decoded(&self, table: Table, key: &[u8], value: &[u8], record: &SharedRecord, applied: u64) {
        if !UNCACHED_TABLES.contains(&table) {
            // The record's texts and lists take more room than their encoding.
            let bytes = size_of_val(&**record) + 2 * value.len();
            self.insert_if_current(&self.decoded_id(table, key), Content::Decoded(Arc::clone(record), bytes), applied);
        }
    }

    /// Looks up the rows of `range` for a snapshot taken at `applied`. Returns `None` on a cache miss.
    pub(super) fn rows(&self, range: &Range<'_>, applied: u64) -> Option<Rows> {
        match self.lookup(&self.range_id(range)?, applied)? {
            Content::Rows(rows) => Some(rows),
            Content::Absent | Content::Value(_) | Content::Decoded(..) => None,
        }
    }

    /// Caches rows that were read from a snapshot taken at `applied`. Does nothing unless `range` starts a group.
    pub(super) fn insert_rows(&self, range: &Range<'_>, rows: &Rows, applied: u64) {
        if let Some(id) = self.range_id(range).filter(|_| rows_bytes(rows) <= max_bytes(range.table)) {
            self.insert_if_current(&id, Content::Rows(rows.clone()), applied);
        }
    }

    /// Marks the slots of the changed records with `index`. Must be called before the batch is written to RocksDB.
    pub(super) fn before_write(&self, changes: &[Change], index: u64) {
        let last_rows = || changes.iter().filter_map(|change| self.last_row_id(change.table, &change.key));
        // If a group's cached last row is already outdated, remove it now. Once its slot is marked, an outdated entry
        // can't be told apart from a valid one.
        for id in last_rows() {
            let mut shard = self.shard(&id);
            if shard.entry(&id).is_some_and(|entry| entry.index < self.last_change(&id)) {
                shard.remove(&id);
            }
        }
        let records = cacheable(changes).map(|change| self.record_id(change.table, &change.key));
        for id in records.chain(last_rows()) {
            self.slot(&id).store(index, Ordering::SeqCst);
        }
    }

    /// Updates the cache after a batch has been written to RocksDB. Only records that are already cached are updated.
    /// Most records are written just once, so caching every written record would evict useful entries.
    pub(super) fn after_write(&self, changes: &[Change], index: u64) {
        for Change { table, key, value } in cacheable(changes) {
            let id = self.record_id(*table, key);
            self.shard(&id).update_if_present(&id, || Content::from_value(value.as_deref()), index);
            if let Some(id) = self.last_row_id(*table, key) {
                self.update_last_row(&id, key, value.as_deref(), index);
            }
        }
    }

    /// Updates a group's cached last row after a write to `key`. If the write is a deletion, or changes an earlier row,
    /// evicts the cached row instead.
    fn update_last_row(&self, id: &EntryId<'_>, key: &[u8], value: Option<&[u8]>, index: u64) {
        let mut shard = self.shard(id);
        let Some(Content::Rows(rows)) = shard.entry(id).map(|entry| &entry.content) else { return };
        let is_last = rows.first().is_none_or(|(last, _)| key >= &**last);
        match value {
            Some(value) if is_last => shard.put(id, Content::Rows(vec![(key.to_vec(), value.to_vec())]), index),
            _ => shard.remove(id),
        }
    }

    fn lookup(&self, id: &EntryId<'_>, applied: u64) -> Option<Content> {
        let content_if_valid = |entry: &Entry| {
            let changed = self.last_change(id);
            (entry.matches(id) && changed <= applied && changed <= entry.index).then(|| entry.content.clone())
        };

        let mut shard = self.shard(id);
        match shard.young.entries.get(&id.hash) {
            Some(entry) => content_if_valid(entry),
            None => content_if_valid(shard.promote(id.hash)?),
        }
    }

    fn insert_if_current(&self, id: &EntryId<'_>, content: Content, applied: u64) {
        let mut shard = self.shard(id);
        if self.last_change(id) <= applied {
            shard.put(id, content, applied);
        }
    }

    /// Returns the log index of the last change in the slot that `id` maps to.
    fn last_change(&self, id: &EntryId<'_>) -> u64 {
        self.slot(id).load(Ordering::SeqCst)
    }

    #[allow(clippy::cast_possible_truncation, reason = "the low bits of the hash are enough to pick a slot")]
    fn slot(&self, id: &EntryId<'_>) -> &AtomicU64 {
        &self.slots[id.slot as usize % SLOTS]
    }

    fn shard(&self, id: &EntryId<'_>) -> MutexGuard<'_, Shard> {
        // Use the high bits of the hash, because the low bits select the slot.
        let shard = &self.shards[(id.hash >> 32) as usize % SHARDS];
        shard.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn record_id<'a>(&self, table: Table, key: &'a [u8]) -> EntryId<'a> {
        let hash = self.hasher.hash_one((table as u8, key));
        EntryId { table, key, hash, slot: hash }
    }

    /// Returns the cache id for a record in decoded form. It has the same slot as the record's value.
    fn decoded_id<'a>(&self, table: Table, key: &'a [u8]) -> EntryId<'a> {
        let id = self.record_id(table, key);
        EntryId { hash: self.hasher.hash_one(id.slot), ..id }
    }

    /// Returns the cache id for the first or last `limit` rows of a group. All ids of a group share a slot, so changing
    /// any row invalidates all of the group's cache entries.
    fn group<'a>(&self, table: Table, group: &'a [u8], order: Order, limit: usize) -> EntryId<'a> {
        let id = self.record_id(table, group);
        EntryId { hash: self.hasher.hash_one((id.slot, order == Order::Descending, limit)), ..id }
    }

    /// Returns the cache id for the last row of the group containing `key`, if the table has groups.
    fn last_row_id<'a>(&self, table: Table, key: &'a [u8]) -> Option<EntryId<'a>> {
        let group = key.get(..group_bytes(table)?)?;
        Some(self.group(table, group, Order::Descending, 1))
    }

    /// Returns the cache id for `range`, or `None` unless the range covers one group or its first rows.
    fn range_id<'a>(&self, range: &Range<'a>) -> Option<EntryId<'a>> {
        if range.from.len() != group_bytes(range.table)? {
            return None;
        }
        let whole = self.group(range.table, range.from, range.order, range.limit);
        if range.to == lectern_lms::prefix_end(range.from).as_deref() {
            return Some(whole);
        }

        let end = range.to.filter(|end| end.starts_with(range.from))?;
        Some(EntryId { key: end, hash: self.hasher.hash_one((whole.hash, end)), ..whole })
    }
}

fn cacheable(changes: &[Change]) -> impl Iterator<Item = &Change> {
    changes.iter().filter(|change| !UNCACHED_TABLES.contains(&change.table))
}

/// The parameters of a range read on a table.
pub(super) struct Range<'a> {
    pub(super) table: Table,
    pub(super) from: &'a [u8],
    pub(super) to: Option<&'a [u8]>,
    pub(super) order: Order,
    pub(super) limit: usize,
}

struct EntryId<'a> {
    table: Table,
    /// A record's key, a group's key prefix, or the end of a range within a group.
    key: &'a [u8],
    /// The hash of the table and key. For a group, the hash also includes the order and limit.
    hash: u64,
    /// The hash that selects the change-tracking slot, which other records may share.
    slot: u64,
}

impl EntryId<'_> {
    /// Creates an entry with this id. Returns `None` if the key is too long to cache.
    fn entry(&self, index: u64, content: Content) -> Option<Entry> {
        Some(Entry { table: self.table, key: InlineKey::new(self.key)?, index, content })
    }
}

impl InlineKey {
    fn new(key: &[u8]) -> Option<Self> {
        let mut bytes = [0; MAX_KEY_BYTES];
        bytes.get_mut(..key.len())?.copy_from_slice(key);
        Some(Self { length: u8::try_from(key.len()).ok()?, bytes })
    }

    fn matches(&self, key: &[u8]) -> bool {
        self.bytes[..usize::from(self.length)] == *key
    }
}

impl Content {
    fn from_value(value: Option<&[u8]>) -> Self {
        value.map_or(Self::Absent, |value| Self::Value(value.into()))
    }

    fn bytes(&self) -> usize {
        match self {
            Self::Absent => 0,
            Self::Value(value) => value.len(),
            Self::Rows(rows) => rows_bytes(rows),
            Self::Decoded(_, bytes) => *bytes,
        }
    }

    fn is_too_large(&self, table: Table) -> bool {
        let limit = if matches!(self, Self::Decoded(..)) { MAX_SHARED_BYTES } else { max_bytes(table) };
        self.bytes() > limit
    }
}

fn rows_bytes(rows: &Rows) -> usize {
    rows.iter().map(|(key, value)| key.len() + value.len()).sum()
}

impl Entry {
    fn matches(&self, id: &EntryId<'_>) -> bool {
        self.table == id.table && self.key.matches(id.key)
    }

    fn bytes(&self) -> usize {
        ENTRY_BYTES + self.content.bytes()
    }
}

impl Shard {
    const GENERATION_BYTES: usize = CAPACITY_BYTES / SHARDS / 2;

    fn entry(&self, id: &EntryId<'_>) -> Option<&Entry> {
        let entry = self.young.entries.get(&id.hash).or_else(|| self.old.entries.get(&id.hash))?;
        entry.matches(id).then_some(entry)
    }

    /// Moves an old entry to the young generation, so that it stays cached longer, and returns it.
    fn promote(&mut self, hash: u64) -> Option<&Entry> {
        let entry = self.old.remove(hash)?;
        self.insert(hash, entry);
        self.young.entries.get(&hash)
    }

    fn update_if_present(&mut self, id: &EntryId<'_>, content: impl FnOnce() -> Content, index: u64) {
        if self.entry(id).is_some() {
            self.put(id, content(), index);
        }
    }

    /// Inserts or replaces an entry. If the content is too large to cache, removes the entry instead.
    fn put(&mut self, id: &EntryId<'_>, content: Content, index: u64) {
        if content.is_too_large(id.table) {
            self.remove(id);
            return;
        }
        self.rotate_if_full();
        // Most changed records were also changed recently, so try to update the young entry in place.
        if let Some(entry) = self.young.entries.get_mut(&id.hash).filter(|entry| entry.matches(id)) {
            self.young.bytes -= entry.content.bytes();
            self.young.bytes += content.bytes();
            (entry.index, entry.content) = (index, content);
        } else if let Some(entry) = id.entry(index, content) {
            self.insert(id.hash, entry);
        }
    }

    fn insert(&mut self, hash: u64, entry: Entry) {
        self.young.remove(hash);
        self.old.remove(hash);
        self.rotate_if_full();
        self.young.bytes += entry.bytes();
        self.young.entries.insert(hash, entry);
    }

    /// If the young generation is full, evicts the old generation and starts a new young one.
    fn rotate_if_full(&mut self) {
        if self.young.bytes >= Self::GENERATION_BYTES {
            std::mem::swap(&mut self.young, &mut self.old);
            self.young.clear();
        }
    }

    fn remove(&mut self, id: &EntryId<'_>) {
        self.young.remove(id.hash);
        self.old.remove(id.hash);
    }
}

impl Generation {
    fn remove(&mut self, hash: u64) -> Option<Entry> {
        let entry = self.entries.remove(&hash)?;
        self.bytes -= entry.bytes();
        Some(entry)
    }

    /// Removes all entries, but keeps the hash table's memory for reuse.
    fn clear(&mut self) {
        self.entries.clear();
        self.bytes = 0;
    }
}

#[cfg(test)]
mod tests;
