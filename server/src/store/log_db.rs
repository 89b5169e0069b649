//! Durable storage for the Raft log, in its own RocksDB database.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use lectern_raft::{Batch, Disk, DiskError, Op};
use rocksdb::{
    BottommostLevelCompaction, ColumnFamilyDescriptor, CompactOptions, DB, DBRecoveryMode, DEFAULT_COLUMN_FAMILY_NAME,
    ReadOptions,
};

use super::record_files::require_current;
use super::{Caches, StoreProblem, describe, require_known_format, torn_tail};
use crate::faults;

/// The Raft log's database. Clones share the same database: the Raft thread reads from it, and the log writer writes to
/// it.
#[derive(Clone)]
pub struct LogDb {
    pub(super) db: Arc<DB>,
    /// True if deleted entries may still be using disk space.
    has_deleted: Arc<AtomicBool>,
}

impl LogDb {
    /// Opens the log, creating it if it doesn't exist.
    ///
    /// A damaged record is an error. By default, RocksDB would instead silently truncate the log at that record (trap
    /// 29 in `server/raft/tests/README.md`). The only exception is a partly written record at the very end of the log,
    /// because that write was never acknowledged.
    pub fn open(path: &Path, caches: &Caches) -> Result<Self, StoreProblem> {
        require_known_format(path)?;
        require_current(path)?;
        torn_tail::truncate(path);
        let mut options = caches.database_options();
        options.create_if_missing(true);
        options.set_wal_recovery_mode(DBRecoveryMode::TolerateCorruptedTailRecords);
        let column = ColumnFamilyDescriptor::new(DEFAULT_COLUMN_FAMILY_NAME, caches.log_options());
        let db = DB::open_cf_descriptors(&options, path, [column])
            .map_err(StoreProblem::rocks("cannot open the log", path))?;
        Ok(Self::from_db(db))
    }

    /// Opens a stopped node's log without changing any files. A torn tail is skipped, just as a normal start would
    /// discard it.
    pub fn open_read_only(path: &Path, caches: &Caches) -> Result<Self, StoreProblem> {
        require_known_format(path)?;
        let mut options = caches.read_only_options();
        options.set_wal_recovery_mode(match torn_tail::find(path) {
            Ok(Some(_)) => DBRecoveryMode::PointInTime,
            _ => DBRecoveryMode::TolerateCorruptedTailRecords,
        });
        let column = ColumnFamilyDescriptor::new(DEFAULT_COLUMN_FAMILY_NAME, caches.log_options());
        let db = DB::open_cf_descriptors_read_only(&options, path, [column], false)
            .map_err(StoreProblem::rocks("cannot look at the log", path))?;
        Ok(Self::from_db(db))
    }

    fn from_db(db: DB) -> Self {
        Self { db: Arc::new(db), has_deleted: Arc::new(AtomicBool::new(true)) }
    }

    /// Compacts the log to reclaim the space of deleted entries. Called when disk space is low, with `free` bytes left.
    /// RocksDB wouldn't compact by itself until much more data had been written.
    ///
    /// Compaction copies the remaining small entries, so it is skipped if the copies could use more than half of the
    /// free space.
    pub(crate) fn reclaim(&self, free: u64) {
        let sst_bytes = self.db.property_int_value("rocksdb.total-sst-files-size").ok().flatten().unwrap_or(u64::MAX);
        if sst_bytes > free / 2 || !self.has_deleted.swap(false, Ordering::Relaxed) {
            return;
        }
        let mut options = CompactOptions::default();
        options.set_bottommost_level_compaction(BottommostLevelCompaction::ForceOptimized);
        self.db.compact_range_opt(None::<&[u8]>, None::<&[u8]>, &options);
    }

    /// Returns the total size of the log's table and blob files.
    pub fn size_bytes(&self) -> u64 {
        let property = |name| self.db.property_int_value(name).ok().flatten().unwrap_or(0);
        property("rocksdb.total-sst-files-size") + property("rocksdb.total-blob-file-size")
    }
}

fn to_disk_error(error: &rocksdb::Error) -> DiskError {
    DiskError(describe(error))
}

impl Disk for LogDb {
    fn get(&self, key: &[u8]) -> Result<Option<Vec<u8>>, DiskError> {
        self.db.get(key).map_err(|error| to_disk_error(&error))
    }

    fn scan(&self, from: &[u8], to: &[u8], max_bytes: u64) -> Result<Vec<(Vec<u8>, Vec<u8>)>, DiskError> {
        let mut rows = Vec::new();
        if from >= to {
            return Ok(rows);
        }
        let mut read = ReadOptions::default();
        read.set_iterate_lower_bound(from);
        read.set_iterate_upper_bound(to);
        let mut cursor = self.db.raw_iterator_opt(read);
        cursor.seek_to_first();
        let mut bytes = 0_u64;
        while let Some((key, value)) = cursor.item() {
            bytes += value.len() as u64;
            if bytes > max_bytes && !rows.is_empty() {
                return Ok(rows);
            }
            rows.push((key.to_vec(), value.to_vec()));
            cursor.next();
        }
        cursor.status().map_err(|error| to_disk_error(&error))?;
        Ok(rows)
    }

    fn write(&self, batch: &Batch) -> Result<(), DiskError> {
        let mut rocks = super::batch_for(batch.ops.len(), batch.bytes());
        for op in &batch.ops {
            match op {
                Op::Put(key, value) => rocks.put(key, value),
                Op::DeleteRange(from, to) => rocks.delete_range(from, to),
            }
        }
        self.db.write(rocks).map_err(|error| to_disk_error(&error))?;
        if batch.ops.iter().any(|op| matches!(op, Op::DeleteRange(..))) {
            self.has_deleted.store(true, Ordering::Relaxed);
        }
        Ok(())
    }

    fn sync(&self) -> Result<(), DiskError> {
        faults::before_log_sync().map_err(DiskError)?;
        self.db.flush_wal(true).map_err(|error| to_disk_error(&error))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::testing::{caches, noise, open_log, write_log};

    #[test]
    fn synced_writes_survive_reopen() {
        let temp = tempfile::tempdir().unwrap();
        {
            let log = open_log(temp.path());
            let mut batch = Batch::default();
            batch.put(*b"e1", *b"one");
            batch.put(*b"e2", *b"two");
            log.write(&batch).unwrap();
            log.sync().unwrap();
        }
        let log = open_log(temp.path());
        assert_eq!(log.get(b"e1").unwrap().as_deref(), Some(&b"one"[..]));
        assert_eq!(log.scan(b"e", b"f", u64::MAX).unwrap().len(), 2);
    }

    #[test]
    fn log_is_kept_if_file_named_current_is_missing() {
        let temp = tempfile::tempdir().unwrap();
        let open = || LogDb::open(temp.path(), &caches());
        write_log(&open().unwrap(), b"e1", b"one");
        // Reopening flushes the records to a table file.
        drop(open().unwrap());
        let (current, aside) = (temp.path().join("CURRENT"), temp.path().join("aside"));
        std::fs::rename(&current, &aside).unwrap();
        assert!(open().err().unwrap().to_string().starts_with("the file CURRENT in"));
        std::fs::rename(&aside, &current).unwrap();
        assert_eq!(open().unwrap().get(b"e1").unwrap().as_deref(), Some(&b"one"[..]));
    }

    #[test]
    fn space_of_deleted_entries_is_reclaimed() {
        let temp = tempfile::tempdir().unwrap();
        let log = open_log(temp.path());
        for entry in 0..8_u8 {
            write_log(&log, &[b'e', entry], &noise(entry.into(), 1 << 20));
        }
        log.db.flush().unwrap();
        let mut batch = Batch::default();
        batch.delete_range([b'e', 0], [b'e', 7]);
        log.write(&batch).unwrap();
        assert!(log.size_bytes() > 8 << 20);
        log.reclaim(0);
        assert!(log.size_bytes() > 8 << 20, "there is no free space to rewrite files");
        log.reclaim(1 << 20);
        assert!(log.size_bytes() < 2 << 20, "{}", log.size_bytes());
        assert_eq!(log.get(&[b'e', 7]).unwrap().map(|entry| entry.len()), Some(1 << 20));
    }

    #[test]
    fn batch_operations_are_applied_in_order() {
        let temp = tempfile::tempdir().unwrap();
        let log = open_log(temp.path());
        let mut batch = Batch::default();
        batch.put(*b"e5", *b"old");
        batch.delete_range(*b"e0", *b"e9");
        batch.put(*b"e3", *b"new");
        log.write(&batch).unwrap();
        assert_eq!(log.scan(b"e", b"f", u64::MAX).unwrap(), [(b"e3".to_vec(), b"new".to_vec())]);
    }

    /// A scan returns at least one row, even if that row exceeds the limit.
    #[test]
    fn scan_respects_byte_limit() {
        let temp = tempfile::tempdir().unwrap();
        let log = open_log(temp.path());
        let mut batch = Batch::default();
        for key in [b"a", b"b", b"c"] {
            batch.put(*key, vec![0; 10]);
        }
        log.write(&batch).unwrap();
        assert_eq!(log.scan(b"a", b"z", 0).unwrap().len(), 1);
        assert_eq!(log.scan(b"a", b"z", 20).unwrap().len(), 2);
        assert_eq!(log.scan(b"b", b"c", u64::MAX).unwrap().len(), 1);
        assert_eq!(log.scan(b"c", b"a", u64::MAX).unwrap().len(), 0);
    }
}
