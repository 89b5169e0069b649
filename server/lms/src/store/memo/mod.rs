//! Remembers the results of expensive queries on one node, until a row that they read changes.
//!
//! A result is always the one that the caller's snapshot would give. An `Overlay` has no memos, so a command uses them
//! only for a table that it hasn't changed (`Overlay::reader_of`).
//!
//! Reads and changes are compared by *scope*: a table and the first zero, one or two ids of a key. A write notes the
//! index at which its scopes change before it becomes visible. A result that was calculated at index `i` is therefore
//! valid for a reader at index `j` if none of its scopes has changed after `min(i, j)`.
//!
//! A change to some tables concerns all results, but alters hardly any. Such a table is read through `probe`.

use std::any::{Any, TypeId};
use std::cell::RefCell;
use std::collections::HashMap;
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::sync::atomic::{self, AtomicU64};
use std::sync::{Arc, Mutex, PoisonError, RwLock};

use lru::LruCache;

use crate::store::keys::ID_BYTES;
use crate::store::overlay::Change;
use crate::store::refusal::Result;
use crate::store::tables::Table;
use crate::store::{Order, Rows, Store, StoreResult, prefix_end};

/// The approximate size of all results together. It must hold the homes of all clients of a full node: a class reloads
/// in rounds, so a cache that is slightly too small evicts most results before their next use.
const CAPACITY_BYTES: usize = 128 << 20;
/// The approximate size of an entry without its result and scopes.
const ENTRY_BYTES: usize = 256;
/// The number of changed scopes in each of the two generations of [`Changes`].
const SCOPES_PER_GENERATION: usize = 100_000;
/// The lengths of the key prefixes that are scopes, longest first.
const SCOPE_BYTES: [usize; 3] = [2 * ID_BYTES, ID_BYTES, 0];
/// Tables that change too often to be worth tracking. A result that reads one of them isn't remembered.
const UNTRACKED: [Table; 14] = [
    Table::Audit,
    Table::ChunkHolds,
    Table::Chunks,
    Table::Cluster,
    Table::DraftRevisions,
    Table::Drafts,
    Table::Idempotency,
    Table::OutcomeRounds,
    Table::Pledges,
    Table::PledgesById,
    Table::Schedule,
    Table::UploadChunks,
    Table::Uploads,
    Table::Usage,
];

/// The hash of a table and a key prefix. A collision only causes a needless calculation.
type Scope = u64;

fn scope(table: Table, prefix: &[u8]) -> Scope {
    BuildHasherDefault::<DefaultHasher>::default().hash_one((table, prefix))
}

/// A result that can be remembered.
pub(crate) trait Memo: Any + Send + Sync {
    /// Returns the approximate memory that the result occupies.
    fn bytes(&self) -> usize;
}

/// A node's remembered results.
pub struct Memos {
    changes: RwLock<Changes>,
    entries: Mutex<Entries>,
}

/// The index at which each scope last changed. The older generation is dropped when the newer one is full.
#[derive(Default)]
struct Changes {
    newer: HashMap<Scope, u64>,
    older: HashMap<Scope, u64>,
    /// The last index in `older`.
    older_until: u64,
    /// Any scope may have changed up to this index.
    forgotten_until: u64,
}

struct Entries {
    by_key: LruCache<(TypeId, Vec<u8>), Arc<Entry>>,
    bytes: usize,
}

/// What a result has read.
#[derive(Default)]
struct Reads {
    scopes: Vec<Scope>,
    probes: Vec<Probe>,
}

/// A call of [`probe`], which can be repeated.
struct Probe {
    table: Table,
    read: ProbeFn,
    input: i64,
    output: i64,
}

type ProbeFn = fn(&dyn Store, i64) -> StoreResult<i64>;

struct Entry {
    result: Arc<dyn Any + Send + Sync>,
    reads: Reads,

    /// The latest index at which the result is known to be right.
    index: AtomicU64,
    bytes: usize,
}

impl Default for Memos {
    fn default() -> Self {
        Self { changes: RwLock::default(), entries: Mutex::new(Entries { by_key: LruCache::unbounded(), bytes: 0 }) }
    }
}

impl Memos {
    /// Notes the changes up to `index`. Call this before readers can see them.
    pub fn before_write(&self, changes: &[Change], index: u64) {
        let mut known = self.changes.write().unwrap_or_else(PoisonError::into_inner);
        for length in SCOPE_BYTES {
            // Changes come in key order, so neighbours often share a scope.
            let mut previous = None;
            for Change { table, key, .. } in changes.iter().filter(|change| !UNTRACKED.contains(&change.table)) {
                if let Some(prefix) = key.get(..length)
                    && previous.replace((table, prefix)) != Some((table, prefix))
                {
                    known.newer.insert(scope(*table, prefix), index);
                }
            }
        }
        if known.newer.len() >= SCOPES_PER_GENERATION {
            known.older = std::mem::take(&mut known.newer);
            known.forgotten_until = std::mem::replace(&mut known.older_until, index);
        }
    }

    fn is_unchanged_after(&self, scopes: &[Scope], index: u64) -> bool {
        let known = self.changes.read().unwrap_or_else(PoisonError::into_inner);
        let last_change = |scope: &Scope| known.newer.get(scope).or_else(|| known.older.get(scope)).copied();
        known.forgotten_until <= index && scopes.iter().filter_map(last_change).all(|changed| changed <= index)
    }

    /// Returns true if the probes, which were right at `index`, give the same answers in `store`.
    fn are_probes_right(&self, probes: &[Probe], index: u64, store: &dyn Store) -> bool {
        probes.chunk_by(|one, other| one.table == other.table).all(|probes| {
            self.is_unchanged_after(&[scope(probes[0].table, &[])], index)
                || probes.iter().all(|it| (it.read)(store, it.input).is_ok_and(|output| output == it.output))
        })
    }

    fn get<T: Memo>(&self, store: &dyn Store, key: &[u8], applied: u64) -> Option<Arc<T>> {
        let key = (TypeId::of::<T>(), key.to_vec());
        let entry = Arc::clone(self.entries.lock().unwrap_or_else(PoisonError::into_inner).by_key.get(&key)?);
        let index = entry.index.load(atomic::Ordering::SeqCst).min(applied);
        if !self.is_unchanged_after(&entry.reads.scopes, index)
            || !self.are_probes_right(&entry.reads.probes, index, store)
        {
            return None;
        }
        // A result that is in use then outlives the generations of changes.
        entry.index.fetch_max(applied, atomic::Ordering::SeqCst);
        Arc::clone(&entry.result).downcast().ok()
    }

    fn insert<T: Memo>(&self, key: &[u8], result: Arc<T>, mut reads: Reads, applied: u64) {
        let Reads { scopes, probes } = &mut reads;
        scopes.sort_unstable();
        scopes.dedup();
        scopes.shrink_to_fit();
        probes.sort_unstable_by_key(|it| (it.table as u8, it.input));
        probes.dedup_by(|one, other| one.input == other.input && std::ptr::fn_addr_eq(one.read, other.read));
        probes.shrink_to_fit();
        if !self.is_unchanged_after(scopes, applied) {
            return;
        }
        let bytes = ENTRY_BYTES + result.bytes() + size_of_val(scopes.as_slice()) + size_of_val(probes.as_slice());
        let entry = Entry { result, reads, index: AtomicU64::new(applied), bytes };
        let mut entries = self.entries.lock().unwrap_or_else(PoisonError::into_inner);
        let replaced = entries.by_key.put((TypeId::of::<T>(), key.to_vec()), Arc::new(entry));
        entries.bytes = entries.bytes + bytes - replaced.map_or(0, |entry| entry.bytes);
        while entries.bytes > CAPACITY_BYTES
            && let Some((_, oldest)) = entries.by_key.pop_lru()
        {
            entries.bytes -= oldest.bytes;
        }
    }
}

/// Returns the result of `calculate`, from memory if no row that it read has changed.
///
/// `calculate` must read only through the store that it is given. Its other inputs, such as the time, must be in `key`
/// or be checked by `is_usable`.
pub(crate) fn remember<T: Memo>(
    store: &dyn Store,
    key: &[u8],
    is_usable: impl FnOnce(&T) -> bool,
    calculate: impl FnOnce(&dyn Store) -> Result<T>,
) -> Result<Arc<T>> {
    let Some((memos, applied)) = store.memos() else { return calculate(store).map(Arc::new) };
    if let Some(result) = memos.get::<T>(store, key, applied)
        && is_usable(&result)
    {
        return Ok(result);
    }
    let tracker = Tracker { store, reads: RefCell::new(Some(Reads::default())) };
    let result = Arc::new(calculate(&tracker)?);
    if let Some(reads) = tracker.reads.into_inner() {
        memos.insert(key, Arc::clone(&result), reads, applied);
    }
    Ok(result)
}

/// Returns `read(store, input)`, which must read nothing but `table`. After that table has changed, a remembered result
/// repeats this call, and stays valid if the answer is the same.
pub(crate) fn probe(store: &dyn Store, table: Table, read: ProbeFn, input: i64) -> StoreResult<i64> {
    let Some(tracker) = store.tracker() else { return read(store, input) };
    let output = read(tracker.store, input)?;
    if let Some(reads) = tracker.reads.borrow_mut().as_mut() {
        reads.probes.push(Probe { table, read, input, output });
    }
    Ok(output)
}

/// Makes the result that is being calculated depend on all rows under `prefix`, without reading them.
pub(crate) fn depend_on(store: &dyn Store, table: Table, prefix: &[u8]) {
    if let Some(tracker) = store.tracker() {
        tracker.note(table, prefix, |_| true);
    }
}

/// A store that notes what is read from it.
pub struct Tracker<'a> {
    store: &'a dyn Store,

    /// `None` once an untracked table was read.
    reads: RefCell<Option<Reads>>,
}

impl Tracker<'_> {
    /// Notes the narrowest scope of `key` whose prefix `covers_read`.
    fn note(&self, table: Table, key: &[u8], covers_read: impl Fn(&[u8]) -> bool) {
        let mut reads = self.reads.borrow_mut();
        if UNTRACKED.contains(&table) {
            *reads = None;
        } else if let Some(Reads { scopes, .. }) = reads.as_mut() {
            let prefix = SCOPE_BYTES.iter().filter_map(|length| key.get(..*length)).find(|prefix| covers_read(prefix));
            scopes.push(scope(table, prefix.unwrap_or_default()));
        }
    }
}

impl Store for Tracker<'_> {
    fn value(&self, table: Table, key: &[u8]) -> StoreResult<Option<Vec<u8>>> {
        self.note(table, key, |_| true);
        self.store.value(table, key)
    }

    fn visit_value(&self, table: Table, key: &[u8], visit: &mut dyn FnMut(&[u8])) -> StoreResult<()> {
        self.note(table, key, |_| true);
        self.store.visit_value(table, key, visit)
    }

    fn range(&self, table: Table, from: &[u8], to: Option<&[u8]>, order: Order, limit: usize) -> StoreResult<Rows> {
        self.note(table, from, |prefix| to.zip(prefix_end(prefix)).is_some_and(|(to, end)| to <= end.as_slice()));
        self.store.range(table, from, to, order, limit)
    }

    fn tracker(&self) -> Option<&Tracker<'_>> {
        Some(self)
    }
}

#[cfg(test)]
mod tests;
