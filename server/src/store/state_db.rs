//! The state machine's RocksDB database: tables, file chunks and the last applied entry.
//!
//! An index lists each chunk's digest and length, so chunks can be listed without reading them. The index is updated in
//! the same batch as the chunks.
//!
//! State writes skip RocksDB's write-ahead log. The Raft log serves that purpose: it keeps every entry until the
//! entry's changes are flushed. All column families are flushed atomically, so a crash leaves an older but consistent
//! state. Only the highest applied index goes through the write-ahead log. That index is used to detect a Raft log that
//! has lost its tail.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

use lectern_lms::memo::Memos;
use lectern_lms::{Change, DecodeShared, Order, Rows, SharedRecord, Store, StoreError, Table};
use lectern_raft::Origin;
use rocksdb::checkpoint::Checkpoint;
use rocksdb::{
    ColumnFamily, ColumnFamilyDescriptor, DB, DEFAULT_COLUMN_FAMILY_NAME, FlushOptions, ReadOptions,
    SnapshotWithThreadMode, WriteBatch,
};

use super::record_cache::{Range, RecordCache};
use super::record_files::require_current;
use super::{Caches, StoreProblem, describe, require_known_format, rocks_scan};

/// The name of the state directory before any snapshot was installed.
pub const INITIAL_STATE: &str = "initial";

pub(super) const TABLES: &str = "tables";
pub(super) const CHUNKS: &str = "chunks";
pub(super) const CHUNK_INDEX: &str = "chunk_index";
pub(super) const META: &str = "meta";
const APPLIED: &[u8] = b"applied";
const CONF_STATE: &[u8] = b"conf_state";
const CHAIN: &[u8] = b"chain";
const MEMBERS: &[u8] = b"members";
const ORIGIN: &[u8] = b"origin";
/// The key that stores the highest applied index. This value survives a crash. It is in the default column family,
/// which isn't included in snapshots.
const HIGHEST_APPLIED: &[u8] = b"reached";
/// A marker key that exists once the chunk index lists every chunk.
const INDEXED: &[u8] = b"chunks_indexed";

/// Describes the last log entry applied to the state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AppliedMeta {
    /// The last applied index, or 0 if the state was never bootstrapped.
    pub index: u64,
    /// The term of the last applied entry.
    pub term: u64,
    /// The Raft configuration at `index`, as an encoded `eraftpb::ConfState`.
    pub conf_state: Vec<u8>,
    /// The value of the hash chain at `index`.
    pub chain: [u8; 32],
    /// The state's format and conversion. A state that stores none has format 0, which is below every other.
    pub origin: Origin,
}

/// A batch of changes that is written to the state atomically.
pub struct StateWrite {
    /// The rows to set or delete.
    pub changes: Vec<Change>,
    /// The metadata of the last entry that this batch applies.
    pub meta: AppliedMeta,
    /// The encoded member list, if this batch changes it. The store does not interpret it.
    pub members: Option<Vec<u8>>,
}

/// An open state database, stored in one directory.
pub struct StateDb {
    pub(super) db: DB,
    path: PathBuf,
    caches: Caches,
    /// The index of the last applied entry.
    pub(super) applied: AtomicU64,
    /// The value last written to `HIGHEST_APPLIED`, so that no batch has to read it back. It is 0 until the first write.
    saved_highest: AtomicU64,
    pub(super) record_cache: RecordCache,
    memos: Memos,
    /// The fraction of blob files that each compaction garbage-collects, in millionths.
    pub(super) blob_gc_cutoff: AtomicU64,
    /// The number of reads that hit corruption since the last clean scrub.
    damaged_reads: AtomicU64,
    /// Held while chunks are written, so that a purge never rewrites a chunk that the apply thread has just deleted.
    chunk_writes: Mutex<()>,
}

impl StateDb {
    /// Opens the state at `path`, creating it if it doesn't exist.
    pub fn open(path: &Path, caches: &Caches) -> Result<Self, StoreProblem> {
        require_known_format(path)?;
        require_current(path)?;
        let mut options = caches.state_options();
        options.create_if_missing(true);
        options.create_missing_column_families(true);
        options.set_atomic_flush(true);
        let failed = StoreProblem::rocks("cannot open the state", path);
        let db = DB::open_cf_descriptors(&options, path, columns(caches)).map_err(failed)?;
        let state = Self::from_db(db, path, caches)?;
        if state.db.get_cf(state.column(META), INDEXED).map_err(failed)?.is_none() {
            state.index_chunks().map_err(failed)?;
        }
        Ok(state)
    }

    /// Opens a checkpoint, or the state of a stopped node, without changing any file. If the state is from an older
    /// release, its missing column families are skipped.
    pub fn open_read_only(path: &Path, caches: &Caches) -> Result<Self, StoreProblem> {
        require_known_format(path)?;
        let failed = StoreProblem::rocks("cannot look at the state", path);
        let options = caches.read_only_options();
        let existing = DB::list_cf(&options, path).map_err(failed)?;
        let columns = columns(caches).into_iter().filter(|column| existing.iter().any(|name| name == column.name()));
        let db = DB::open_cf_descriptors_read_only(&options, path, columns, false).map_err(failed)?;
        Self::from_db(db, path, caches)
    }

    fn from_db(db: DB, path: &Path, caches: &Caches) -> Result<Self, StoreProblem> {
        let mut state = Self {
            db,
            path: path.to_path_buf(),
            caches: caches.clone(),
            applied: AtomicU64::new(0),
            saved_highest: AtomicU64::new(0),
            record_cache: RecordCache::new(),
            memos: Memos::default(),
            blob_gc_cutoff: AtomicU64::new(0),
            damaged_reads: AtomicU64::new(0),
            chunk_writes: Mutex::default(),
        };
        *state.applied.get_mut() = state.meta()?.index;
        Ok(state)
    }

    /// Builds the chunk index for a state that was created before the index existed.
    fn index_chunks(&self) -> Result<(), rocksdb::Error> {
        let mut cursor = self.db.raw_iterator_cf_opt(self.column(CHUNKS), bulk_read());
        cursor.seek_to_first();
        while let Some((key, value)) = cursor.item() {
            self.db.put_cf(self.column(CHUNK_INDEX), &key[1..], chunk_length(value.len()))?;
            cursor.next();
        }
        cursor.status()?;
        self.db.put_cf(self.column(META), INDEXED, [])
    }

    /// Reads a checkpoint's last applied entry from the checkpoint itself, rather than from the live state (trap 17 in
    /// `server/raft/tests/README.md`).
    pub fn checkpoint_meta(path: &Path, caches: &Caches) -> Result<AppliedMeta, StoreProblem> {
        Self::open_read_only(path, caches)?.meta()
    }

    /// Returns the state's directory.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the metadata of the last applied entry, or the default if nothing was applied.
    pub fn meta(&self) -> Result<AppliedMeta, StoreProblem> {
        let get = |key| self.db.get_cf(self.column(META), key).map_err(self.wrap_error("cannot read the state"));
        let Some(applied) = get(APPLIED)? else { return Ok(AppliedMeta::default()) };
        let damaged = |what| StoreProblem::Damaged { what, path: self.path.display().to_string() };
        let applied: [u8; 16] = applied.try_into().map_err(|_| damaged("the applied index"))?;
        let (index, term) = applied.split_at(8);
        Ok(AppliedMeta {
            index: u64::from_be_bytes(index.try_into().expect("the slice has 8 bytes")),
            term: u64::from_be_bytes(term.try_into().expect("the slice has 8 bytes")),
            conf_state: get(CONF_STATE)?.unwrap_or_default(),
            chain: match get(CHAIN)? {
                Some(chain) => chain.try_into().map_err(|_| damaged("the hash chain"))?,
                None => [0; 32],
            },
            origin: match get(ORIGIN)? {
                Some(origin) => Origin::decode(&origin).ok_or_else(|| damaged("the data's format"))?,
                None => Origin::default(),
            },
        })
    }

    /// Returns the encoded member list, or `None` if none was ever written.
    pub fn members(&self) -> Result<Option<Vec<u8>>, StoreProblem> {
        self.db.get_cf(self.column(META), MEMBERS).map_err(self.wrap_error("cannot read the state"))
    }

    /// Writes a batch atomically. It becomes durable at the next flush. After a crash, lost batches are replayed from
    /// the Raft log.
    pub fn write(&self, write: &StateWrite) -> Result<(), StoreProblem> {
        let index = write.meta.index;
        self.record_cache.before_write(&write.changes, index);
        self.memos.before_write(&write.changes, index);
        self.write_batch(write)?;
        self.record_cache.after_write(&write.changes, index);
        self.applied.store(index, Ordering::SeqCst);
        Ok(())
    }

    fn write_batch(&self, write: &StateWrite) -> Result<(), StoreProblem> {
        let bytes = |change: &Change| change.key.len() + change.value.as_ref().map_or(0, Vec::len);
        let mut batch = super::batch_for(write.changes.len(), write.changes.iter().map(bytes).sum());
        let [tables, chunks] = [TABLES, CHUNKS].map(|name| self.column(name));
        let mut whole_key = Vec::new();
        for Change { table, key, value } in &write.changes {
            let column = if *table == Table::Chunks { chunks } else { tables };
            if *table == Table::Chunks {
                match &value {
                    Some(chunk) => batch.put_cf(self.column(CHUNK_INDEX), key, chunk_length(chunk.len())),
                    None => batch.delete_cf(self.column(CHUNK_INDEX), key),
                }
            }
            set_database_key(&mut whole_key, *table, key);
            match value {
                Some(value) => batch.put_cf(column, &whole_key, value),
                None => batch.delete_cf(column, &whole_key),
            }
        }
        let meta = self.column(META);
        let index = write.meta.index;
        let mut applied = index.to_be_bytes().to_vec();
        applied.extend(write.meta.term.to_be_bytes());
        batch.put_cf(meta, APPLIED, applied);
        batch.put_cf(meta, CONF_STATE, &write.meta.conf_state);
        batch.put_cf(meta, CHAIN, write.meta.chain);
        batch.put_cf(meta, ORIGIN, write.meta.origin.encode());
        if let Some(members) = &write.members {
            batch.put_cf(meta, MEMBERS, members);
        }
        let has_chunks = write.changes.iter().any(|change| change.table == Table::Chunks);
        let _lock = has_chunks.then(|| self.chunk_writes.lock().unwrap_or_else(PoisonError::into_inner));
        self.db.write_without_wal(batch).map_err(self.wrap_error("cannot write the state"))
    }

    /// Rewrites a chunk to move it out of its current blob file, and returns the chunk's length. Does nothing if the
    /// chunk has been deleted.
    pub(super) fn rewrite_chunk(&self, digest: &[u8]) -> Result<usize, StoreProblem> {
        let Some(chunk) = self.read_chunk(digest)? else { return Ok(0) };
        let mut batch = WriteBatch::default();
        batch.put_cf(self.column(CHUNKS), chunk_key(digest), &chunk);
        let _lock = self.chunk_writes.lock().unwrap_or_else(PoisonError::into_inner);
        if self.lists_chunk(digest)? {
            self.db.write_without_wal(batch).map_err(self.wrap_error("cannot write the state"))?;
        }
        Ok(chunk.len())
    }

    /// Records the applied index in RocksDB's write-ahead log, so that the index survives a crash that loses the
    /// unflushed state. Replaying the log after a crash doesn't lower it.
    pub fn save_highest_applied(&self) -> Result<(), StoreProblem> {
        let saved = match self.saved_highest.load(Ordering::SeqCst) {
            // An unreadable value is overwritten.
            0 => self.highest_applied().unwrap_or_default(),
            saved => saved,
        };
        self.set_highest_applied(saved.max(self.applied.load(Ordering::SeqCst)))
    }

    /// Overwrites the highest applied index, even with a lower one.
    pub(crate) fn set_highest_applied(&self, index: u64) -> Result<(), StoreProblem> {
        self.db.put(HIGHEST_APPLIED, index.to_be_bytes()).map_err(self.wrap_error("cannot write the state"))?;
        self.saved_highest.store(index, Ordering::SeqCst);
        Ok(())
    }

    /// Returns the highest index applied on this node, even if a crash has since lost that entry's changes. A Raft log
    /// that ends before this index has lost its tail.
    pub fn highest_applied(&self) -> Result<u64, StoreProblem> {
        let reached = self.db.get(HIGHEST_APPLIED).map_err(self.wrap_error("cannot read the state"))?;
        let index = reached.map(|index| index.try_into().map(u64::from_be_bytes)).transpose();
        let damaged = |_| StoreProblem::Damaged { what: "the applied index", path: self.path.display().to_string() };
        Ok(index.map_err(damaged)?.unwrap_or_default())
    }

    /// Makes everything written so far durable.
    pub fn sync(&self) -> Result<(), StoreProblem> {
        let mut options = FlushOptions::default();
        options.set_wait(true);
        let all = [DEFAULT_COLUMN_FAMILY_NAME, META, TABLES, CHUNKS, CHUNK_INDEX].map(|name| self.column(name));
        self.db.flush_cfs_opt(&all, &options).map_err(self.wrap_error("cannot sync the state"))
    }

    /// Creates a checkpoint of the current state at `path`, which must not exist.
    pub fn checkpoint(&self, path: &Path) -> Result<(), StoreProblem> {
        Checkpoint::new(&self.db)
            .and_then(|checkpoint| checkpoint.create_checkpoint(path))
            .map_err(self.wrap_error("cannot make a checkpoint of the state"))
    }

    /// Returns a consistent view of the current state, backed by a RocksDB snapshot.
    pub fn read(&self) -> StateRead<'_> {
        // Load the index first, so that the snapshot is at least as new as `applied`.
        let applied = self.applied.load(Ordering::SeqCst);
        StateRead { state: self, applied, snapshot: Some(self.db.snapshot()) }
    }

    /// Returns a view without a snapshot, where each read sees the latest state. Meant for the single thread that
    /// writes the state.
    pub fn newest(&self) -> StateRead<'_> {
        StateRead { state: self, applied: self.applied.load(Ordering::SeqCst), snapshot: None }
    }

    /// Returns true if a background error has stopped writes, and no running flush or compaction could unblock them.
    ///
    /// When a flush fails on a full disk, RocksDB normally recovers by itself. It doesn't recover if a write was
    /// already waiting for that flush.
    pub(crate) fn is_stalled_by_error(&self) -> bool {
        let property = |name| self.db.property_int_value(name).ok().flatten().unwrap_or(0);
        let is_busy = property("rocksdb.num-running-flushes") + property("rocksdb.num-running-compactions") > 0;
        property("rocksdb.background-errors") > 0 && property("rocksdb.is-write-stopped") > 0 && !is_busy
    }

    /// Returns the total size of the tables' SST files and the chunks' blob files.
    pub fn size_bytes(&self) -> u64 {
        [(TABLES, "rocksdb.total-sst-files-size"), (CHUNKS, "rocksdb.total-blob-file-size")]
            .into_iter()
            .filter_map(|(column, name)| self.db.property_int_value_cf(self.column(column), name).ok().flatten())
            .sum()
    }

    /// Returns true if the chunk index lists `digest`.
    pub(super) fn lists_chunk(&self, digest: &[u8]) -> Result<bool, StoreProblem> {
        let listed = self.db.get_cf(self.column(CHUNK_INDEX), digest);
        Ok(listed.map_err(self.wrap_error("cannot read the state"))?.is_some())
    }

    /// Reads a chunk without adding it to the block cache.
    pub(super) fn read_chunk(&self, digest: &[u8]) -> Result<Option<Vec<u8>>, StoreProblem> {
        let read = self.db.get_cf_opt(self.column(CHUNKS), chunk_key(digest), &bulk_read());
        read.map_err(self.wrap_error("cannot read a chunk"))
    }

    /// Returns the caches that this database shares with others.
    pub(crate) fn caches(&self) -> &Caches {
        &self.caches
    }

    pub(super) fn column(&self, name: &str) -> &ColumnFamily {
        self.db.cf_handle(name).expect("every column family is opened with the database")
    }

    /// Returns a closure for `map_err` that adds `what` and the path to a RocksDB error, and counts corruption errors.
    pub(super) fn wrap_error(&self, what: &'static str) -> impl FnOnce(rocksdb::Error) -> StoreProblem + '_ {
        move |source| {
            self.note_failure(source.as_ref());
            StoreProblem::Rocks { what, path: self.path.display().to_string(), source }
        }
    }

    /// Counts a RocksDB error as a damaged read if the error reports corruption, so that a scrub looks for more damage.
    fn note_failure(&self, problem: &str) {
        if problem.contains("Corruption") {
            self.note_damage();
        }
    }

    /// Records that a read returned corrupted data.
    pub(crate) fn note_damage(&self) {
        self.damaged_reads.fetch_add(1, Ordering::Relaxed);
        metrics::counter!("lectern_damaged_reads_total").increment(1);
    }

    /// Returns the number of damaged reads since the last clean scrub.
    pub(crate) fn damaged_reads(&self) -> u64 {
        self.damaged_reads.load(Ordering::Relaxed)
    }

    /// Records a scrub that found no damage. `damaged_reads` is the number of damaged reads when the scrub began. Those
    /// reads are forgotten, but later damaged reads stay counted.
    pub(crate) fn note_clean_scrub(&self, damaged_reads: u64) {
        let left = |reads: u64| Some(reads.saturating_sub(damaged_reads));
        let _before = self.damaged_reads.try_update(Ordering::Relaxed, Ordering::Relaxed, left);
    }
}

/// A read-only view of the state's tables. If the view has a snapshot, every read sees that snapshot. Otherwise, each
/// read sees the latest state.
pub struct StateRead<'a> {
    state: &'a StateDb,
    /// The view includes at least the entries up to this index.
    applied: u64,
    snapshot: Option<SnapshotWithThreadMode<'a, DB>>,
}

impl StateRead<'_> {
    fn options(&self) -> ReadOptions {
        let mut options = ReadOptions::default();
        if let Some(snapshot) = &self.snapshot {
            options.set_snapshot(snapshot);
        }
        options
    }

    fn failed(&self, error: &rocksdb::Error) -> StoreError {
        self.state.note_failure(error.as_ref());
        StoreError::Disk(describe(error))
    }

    /// Reads a value from RocksDB and passes it to the record cache, which decides whether to keep it.
    fn read(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        let column = self.state.column(column_of(table));
        let read = self.state.db.get_cf_opt(column, database_key(table, key), &self.options());
        let value = read.map_err(|error| self.failed(&error))?;
        self.state.record_cache.insert_value(table, key, value.as_deref(), self.applied);
        Ok(value)
    }
}

impl Store for StateRead<'_> {
    fn value(&self, table: Table, key: &[u8]) -> Result<Option<Vec<u8>>, StoreError> {
        match self.state.record_cache.value(table, key, self.applied) {
            Some(value) => Ok(value.map(|value| value.to_vec())),
            None => self.read(table, key),
        }
    }

    fn has_key(&self, table: Table, key: &[u8]) -> Result<bool, StoreError> {
        let mut found = false;
        match self.visit_value(table, key, &mut |_| found = true) {
            // Otherwise, uploading a damaged file again would stop the node at every start.
            Err(error) if table == Table::Chunks => self.state.lists_chunk(key).map_err(|_| error),
            result => result.map(|()| found),
        }
    }

    fn visit_value(&self, table: Table, key: &[u8], see: &mut dyn FnMut(&[u8])) -> Result<(), StoreError> {
        match self.state.record_cache.value(table, key, self.applied) {
            Some(value) => value.as_deref().into_iter().for_each(see),
            None => self.read(table, key)?.as_deref().into_iter().for_each(see),
        }
        Ok(())
    }

    fn shared_record(
        &self,
        table: Table,
        key: &[u8],
        decode: DecodeShared,
    ) -> Result<Option<SharedRecord>, StoreError> {
        let record_cache = &self.state.record_cache;
        if let Some(record) = record_cache.decoded(table, key, self.applied) {
            return Ok(Some(record));
        }

        let Some(value) = self.value(table, key)? else { return Ok(None) };
        let record = decode(table, &value)?;
        record_cache.insert_decoded(table, key, &value, &record, self.applied);
        Ok(Some(record))
    }

    fn range(
        &self,
        table: Table,
        from: &[u8],
        to: Option<&[u8]>,
        order: Order,
        limit: usize,
    ) -> Result<Rows, StoreError> {
        let range = Range { table, from, to, order, limit };
        if let Some(rows) = self.state.record_cache.rows(&range, self.applied) {
            return Ok(rows);
        }
        let (from, to) = bounds(table, from, to);
        if from >= to {
            return Ok(Rows::new());
        }
        // Without bounds, scanning an empty range would walk over all the deleted keys that follow the range.
        let mut options = self.options();
        options.set_iterate_lower_bound(from);
        options.set_iterate_upper_bound(to);
        let cursor = self.state.db.raw_iterator_cf_opt(self.state.column(column_of(table)), options);
        let rows = rocks_scan::rows(cursor, order, limit).map_err(|error| self.failed(&error))?;
        self.state.record_cache.insert_rows(&range, &rows, self.applied);
        Ok(rows)
    }

    fn memos(&self) -> Option<(&Memos, u64)> {
        Some((&self.state.memos, self.applied))
    }
}

pub(super) fn columns(caches: &Caches) -> Vec<ColumnFamilyDescriptor> {
    vec![
        ColumnFamilyDescriptor::new(DEFAULT_COLUMN_FAMILY_NAME, caches.table_options()),
        ColumnFamilyDescriptor::new(TABLES, caches.lookup_options()),
        ColumnFamilyDescriptor::new(CHUNKS, caches.chunk_options()),
        ColumnFamilyDescriptor::new(CHUNK_INDEX, caches.table_options()),
        ColumnFamilyDescriptor::new(META, caches.table_options()),
    ]
}

fn column_of(table: Table) -> &'static str {
    if table == Table::Chunks { CHUNKS } else { TABLES }
}

pub(super) fn chunk_key(digest: &[u8]) -> Vec<u8> {
    database_key(Table::Chunks, digest)
}

/// Encodes a chunk's length for the chunk index.
pub(super) fn chunk_length(length: usize) -> [u8; 4] {
    u32::try_from(length).expect("a chunk's length fits in u32").to_be_bytes()
}

/// Decodes a chunk's length from a value in the chunk index.
pub(super) fn indexed_length(value: &[u8]) -> Option<u64> {
    Some(u64::from(u32::from_be_bytes(value.try_into().ok()?)))
}

/// Returns options for large sequential reads, which use readahead and don't fill the block cache.
pub(super) fn bulk_read() -> ReadOptions {
    let mut read = ReadOptions::default();
    read.fill_cache(false);
    read.set_verify_checksums(true);
    read.set_readahead_size(1 << 20);
    read
}

fn database_key(table: Table, key: &[u8]) -> Vec<u8> {
    let mut whole = Vec::with_capacity(1 + key.len());
    set_database_key(&mut whole, table, key);
    whole
}

fn set_database_key(whole: &mut Vec<u8>, table: Table, key: &[u8]) {
    whole.clear();
    whole.push(table as u8);
    whole.extend_from_slice(key);
}

/// Converts a range within a table to database keys. If `to` is `None`, the range runs to the end of the table.
fn bounds(table: Table, from: &[u8], to: Option<&[u8]>) -> (Vec<u8>, Vec<u8>) {
    (database_key(table, from), to.map_or_else(|| vec![table as u8 + 1], |to| database_key(table, to)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::testing::{caches, open_state, put, temp_state, write_state};

    fn meta(index: u64) -> AppliedMeta {
        AppliedMeta { index, term: 3, conf_state: vec![1, 2], chain: [7; 32], origin: Origin::founding(5) }
    }

    fn sample(path: &Path) -> StateDb {
        let state = open_state(path);
        let changes = vec![
            put(Table::Users, b"a", b"1"),
            put(Table::Users, b"b", b"2"),
            put(Table::Users, b"c", b"3"),
            put(Table::UsersByName, b"a", b"other table"),
            put(Table::Chunks, b"digest", &[9; 10_000]),
        ];
        state.write(&StateWrite { changes, meta: meta(12), members: Some(b"us".to_vec()) }).unwrap();
        state
    }

    #[test]
    fn batch_and_applied_index_survive_reopening() {
        let temp = tempfile::tempdir().unwrap();
        drop(sample(temp.path()));
        let state = open_state(temp.path());
        assert_eq!(state.meta().unwrap(), meta(12));
        assert_eq!(state.members().unwrap().as_deref(), Some(&b"us"[..]));
        assert_eq!(state.newest().value(Table::Users, b"b").unwrap().as_deref(), Some(&b"2"[..]));
        assert_eq!(state.newest().value(Table::Chunks, b"digest").unwrap(), Some(vec![9; 10_000]));
    }

    #[test]
    fn replay_does_not_lower_highest_applied_index() {
        let temp = tempfile::tempdir().unwrap();
        let state = sample(temp.path());
        state.set_highest_applied(20).unwrap();
        drop(state);
        let state = open_state(temp.path());

        for (applied, highest) in [(13, 20), (14, 20), (21, 21)] {
            state.write(&StateWrite { changes: Vec::new(), meta: meta(applied), members: None }).unwrap();
            state.save_highest_applied().unwrap();
            assert_eq!(state.highest_applied().unwrap(), highest);
        }
    }

    #[test]
    fn range_scans_stay_within_table() {
        let temp = tempfile::tempdir().unwrap();
        let state = sample(temp.path());
        let keys = |from: &[u8], to: Option<&[u8]>, order, limit| -> Vec<Vec<u8>> {
            let direct = state.newest().range(Table::Users, from, to, order, limit).unwrap();
            assert_eq!(direct, state.read().range(Table::Users, from, to, order, limit).unwrap());
            direct.into_iter().map(|(key, _)| key).collect()
        };
        assert_eq!(keys(b"", None, Order::Ascending, 10), [b"a", b"b", b"c"]);
        assert_eq!(keys(b"", None, Order::Descending, 10), [b"c", b"b", b"a"]);
        assert_eq!(keys(b"a", Some(b"c"), Order::Descending, 10), [b"b", b"a"]);
        assert_eq!(keys(b"b", Some(b"c"), Order::Ascending, 10), [b"b"]);
        assert_eq!(keys(b"", None, Order::Ascending, 2), [b"a", b"b"]);
        assert!(keys(b"c", Some(b"a"), Order::Ascending, 10).is_empty());
        assert!(keys(b"c", Some(b"a"), Order::Descending, 10).is_empty());
    }

    #[test]
    fn scan_of_empty_range_does_not_visit_deleted_keys() {
        use rocksdb::perf::{PerfContext, PerfMetric, PerfStatsLevel, set_perf_stats};

        let temp = tempfile::tempdir().unwrap();
        let state = sample(temp.path());
        let delete = |table, row: u32| Change { table, key: row.to_be_bytes().to_vec(), value: None };
        let changes = (0..500).flat_map(|row| [delete(Table::Tokens, row), delete(Table::Courses, row)]).collect();
        state.write(&StateWrite { changes, meta: meta(13), members: None }).unwrap();
        set_perf_stats(PerfStatsLevel::EnableCount);
        let mut counters = PerfContext::default();
        counters.reset();
        for order in [Order::Ascending, Order::Descending] {
            assert!(state.read().range(Table::TokensByUser, b"", None, order, 10).unwrap().is_empty());
        }
        assert_eq!(counters.metric(PerfMetric::InternalDeleteSkippedCount), 0);
        state.read().range(Table::Tokens, b"", None, Order::Ascending, 10).unwrap();
        assert_eq!(counters.metric(PerfMetric::InternalDeleteSkippedCount), 500, "the counter works");
    }

    #[test]
    fn later_writes_are_not_visible_in_snapshot() {
        let temp = tempfile::tempdir().unwrap();
        let state = sample(temp.path());
        let read = state.read();
        write_state(&state, 13, vec![put(Table::Users, b"d", b"4")]);
        assert_eq!(read.value(Table::Users, b"d").unwrap(), None);
        assert_eq!(state.newest().value(Table::Users, b"d").unwrap().as_deref(), Some(&b"4"[..]));
    }

    #[test]
    fn checkpoint_keeps_its_own_state_and_index() {
        let temp = tempfile::tempdir().unwrap();
        let state = sample(&temp.path().join("state"));
        let copy = temp.path().join("checkpoint");
        state.checkpoint(&copy).unwrap();
        write_state(&state, 13, vec![put(Table::Users, b"d", b"4")]);
        assert_eq!(StateDb::checkpoint_meta(&copy, &caches()).unwrap(), meta(12));
        let opened = open_state(&copy);
        assert_eq!(opened.newest().value(Table::Users, b"d").unwrap(), None);
        assert_eq!(opened.newest().value(Table::Chunks, b"digest").unwrap(), Some(vec![9; 10_000]));
        assert_eq!(opened.members().unwrap().as_deref(), Some(&b"us"[..]), "the unchanged membership is kept");
    }

    #[test]
    fn new_state_has_no_applied_entry() {
        let (_temp, state) = temp_state();
        assert_eq!((state.meta().unwrap(), state.members().unwrap()), (AppliedMeta::default(), None));
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn read_only_state_keeps_few_files_open() {
        let (temp, state) = temp_state();
        state.db.set_options_cf(state.column(CHUNKS), &[("disable_auto_compactions", "true")]).unwrap();
        for chunk in 0..50 {
            let changes = vec![put(Table::Chunks, &[chunk], &[chunk; 5_000])];
            state.write(&StateWrite { changes, meta: meta(12), members: None }).unwrap();
            // Flush, so that each chunk gets its own SST file and blob file.
            state.db.flush_cf(state.column(CHUNKS)).unwrap();
        }
        drop(state);
        let state = StateDb::open_read_only(temp.path(), &caches()).unwrap();
        for chunk in 0..50 {
            assert_eq!(state.newest().value(Table::Chunks, &[chunk]).unwrap(), Some(vec![chunk; 5_000]));
        }
        let links = std::fs::read_dir("/proc/self/fd").unwrap().flatten();
        let open = links.filter_map(|link| std::fs::read_link(link.path()).ok());
        let open = open.filter(|file| file.starts_with(temp.path())).count();
        assert!(open <= usize::from(crate::descriptors::READ_ONLY_DATABASE_FILES), "{open}");
    }
}
