//! Garbage collection for the RocksDB blob files that store chunks.
//!
//! RocksDB deletes a blob file once all of its blobs have been deleted. RocksDB can also copy the live blobs out of the
//! oldest files. By default, every compaction would copy the live blobs of a quarter of all files, even if nothing was
//! deleted. With 100 GB of chunks, compactions would copy 25 GB for every 64 MB written. The copies need extra disk
//! space on all nodes at once, delay other compactions, and eventually stall writes. We therefore only copy when a
//! large fraction of the data has been deleted, and only a few files at a time.
//!
//! Chunks from different courses share blob files, so deleting a course rarely empties a file. When disk space is low,
//! we copy enough live blobs to free some space.

use std::sync::atomic::Ordering;

use rocksdb::{BottommostLevelCompaction, CompactOptions};

use super::StateDb;
use super::caches::BLOB_FILE_BYTES;
use super::state_db::CHUNKS;

/// The number of blob files that are garbage-collected in one compaction. Because of rounding, the actual number can be
/// up to twice as high.
const GC_FILES_PER_COMPACTION: u64 = 4;
/// Garbage collection starts when the size of the deleted blobs exceeds `total blob size / GARBAGE_DIVISOR`.
const GARBAGE_DIVISOR: u64 = 4;
/// Replaces `GARBAGE_DIVISOR` when disk space is low, so that garbage collection starts earlier.
const LOW_DISK_GARBAGE_DIVISOR: u64 = 16;

impl StateDb {
    /// Adjusts garbage collection for upcoming compactions. Call this periodically.
    ///
    /// `free_if_low` is the number of free bytes if disk space is low, and `None` otherwise. If space is low, this
    /// method compacts immediately. RocksDB only starts a compaction after new writes, and those may never come,
    /// because uploads are refused while space is low.
    pub(crate) fn tune_blob_gc(&self, free_if_low: Option<u64>) {
        // Use at most half of the free space for copies, because the log needs space too.
        let (divisor, max_files) = free_if_low.map_or((GARBAGE_DIVISOR, GC_FILES_PER_COMPACTION), |free| {
            (LOW_DISK_GARBAGE_DIVISOR, free / (4 * BLOB_FILE_BYTES))
        });
        let garbage_bytes = self.chunks_property("rocksdb.live-blob-file-garbage-size");
        // A compaction that copied a damaged blob would fail, and RocksDB would then refuse all writes.
        let needs_gc =
            self.damaged_reads() == 0 && garbage_bytes > self.chunks_property("rocksdb.live-blob-file-size") / divisor;
        let gc_files = if needs_gc { max_files.min(GC_FILES_PER_COMPACTION) } else { 0 };
        self.set_gc_file_count(gc_files);
        if free_if_low.is_some() && (gc_files > 0 || self.has_uncompacted_changes()) {
            let mut options = CompactOptions::default();
            options.set_bottommost_level_compaction(BottommostLevelCompaction::ForceOptimized);
            self.db.compact_range_cf_opt(self.column(CHUNKS), None::<&[u8]>, None::<&[u8]>, &options);
        }
    }

    /// Configures each compaction to garbage collect the oldest `count` blob files.
    fn set_gc_file_count(&self, count: u64) {
        // Round the file count down to a power of two, so that the option doesn't change with every new file.
        let files = 1_u64 << self.chunks_property("rocksdb.num-blob-files").max(1).ilog2();
        let cutoff = (count * 1_000_000).div_ceil(files.max(count));
        if self.blob_gc_cutoff.swap(cutoff, Ordering::Relaxed) == cutoff {
            return;
        }
        let cutoff = format!("{}.{:06}", cutoff / 1_000_000, cutoff % 1_000_000);
        let options = [("blob_garbage_collection_age_cutoff", cutoff.as_str())];
        if let Err(problem) = self.db.set_options_cf(self.column(CHUNKS), &options) {
            tracing::warn!(%problem, "files of deleted chunks are not emptied as they should be");
        }
    }

    /// Returns true if there are deletions or new files that haven't been compacted yet.
    fn has_uncompacted_changes(&self) -> bool {
        let level0_files = self.db.property_value_cf(self.column(CHUNKS), "rocksdb.num-files-at-level0").ok().flatten();
        self.chunks_property("rocksdb.num-deletes-active-mem-table") > 0
            || level0_files.is_some_and(|files| files != "0")
    }

    fn chunks_property(&self, property: &str) -> u64 {
        self.db.property_int_value_cf(self.column(CHUNKS), property).ok().flatten().unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use lectern_lms::{Change, Store as _, Table};

    use super::*;
    use crate::store::testing::{noise, open_state, write_state};

    /// Returns incompressible content for a chunk.
    fn chunk(number: u8) -> Vec<u8> {
        noise(number.into(), 5_000)
    }

    fn write(state: &StateDb, chunks: impl Iterator<Item = u8>, present: bool) {
        let change = |number| Change { table: Table::Chunks, key: vec![number], value: present.then(|| chunk(number)) };
        write_state(state, 0, chunks.map(change).collect());
    }

    /// Flushes recent writes to a new table file and blob file, and compacts them with the existing data.
    fn compact(state: &StateDb) {
        state.db.compact_range_cf(state.column(CHUNKS), None::<&[u8]>, None::<&[u8]>);
    }

    fn blob_file_count(state: &StateDb) -> u64 {
        state.chunks_property("rocksdb.num-blob-files")
    }

    /// Creates a state with eight blob files of two chunks each. The key ranges overlap, so compaction has to rewrite
    /// every table file.
    fn eight_files(dir: &Path) -> StateDb {
        let state = open_state(dir);
        state.db.set_options_cf(state.column(CHUNKS), &[("disable_auto_compactions", "true")]).unwrap();
        for number in 0..8 {
            write(&state, [number, 100 + number].into_iter(), true);
            compact(&state);
        }
        state
    }

    #[test]
    fn small_deletions_do_not_trigger_gc() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        assert_eq!(blob_file_count(&state), 8, "no blob files were rewritten");
        write(&state, std::iter::once(0), false);
        compact(&state);
        state.tune_blob_gc(None);
        write(&state, [50, 150].into_iter(), true);
        compact(&state);
        assert_eq!(blob_file_count(&state), 9);
    }

    #[test]
    fn deleted_chunks_are_reclaimed_at_once_when_space_is_low() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        write(&state, (0..8).chain(100..108), false);
        state.tune_blob_gc(None);
        assert_eq!(blob_file_count(&state), 8, "GC is deferred while space is not low");
        state.tune_blob_gc(Some(0));
        assert_eq!(blob_file_count(&state), 0);
    }

    #[test]
    fn flushed_deletions_are_reclaimed_when_space_is_low() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        write(&state, (0..8).chain(100..108), false);
        state.db.flush_cf(state.column(CHUNKS)).unwrap();
        state.tune_blob_gc(Some(0));
        assert_eq!(blob_file_count(&state), 0);
    }

    #[test]
    fn half_deleted_files_are_rewritten_when_space_is_low() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        write(&state, 0..8, false);
        compact(&state);
        state.tune_blob_gc(Some(0));
        assert_eq!(blob_file_count(&state), 8, "there is no free space to rewrite files");
        state.tune_blob_gc(Some(1 << 30));
        assert_eq!(blob_file_count(&state), 5, "the oldest four files are merged into one");
        state.tune_blob_gc(Some(1 << 30));
        assert_eq!(blob_file_count(&state), 1);
        for number in 100..108 {
            assert_eq!(state.newest().value(Table::Chunks, &[number]).unwrap(), Some(chunk(number)));
        }
    }

    #[test]
    fn large_deletions_trigger_incremental_gc() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        write(&state, 0..8, false);
        compact(&state);
        write(&state, [50, 150].into_iter(), true);
        compact(&state);
        assert_eq!(blob_file_count(&state), 9);
        state.tune_blob_gc(None);
        write(&state, [51, 151].into_iter(), true);
        compact(&state);
        assert_eq!(blob_file_count(&state), 6, "the oldest five of ten files are merged into one");
    }
}
