//! The compaction of chunks in RocksDB's blob files.
//!
//! RocksDB deletes a blob file once everything in it was deleted. It can also copy the live rest of the oldest files,
//! and would then do so in each compaction for a quarter of all files, whether or not anything was deleted: with 100 GB
//! of chunks, 25 GB for every 64 MB written. That needs as much space again, on all nodes at once, and delays other
//! compactions and finally all writes. So nothing is copied unless a large part of all data was deleted, and then a few
//! files at a time.
//!
//! Work of all courses arrives at the same time and shares files, so deleting a course leaves hardly any file empty.
//! When space is short, enough is copied to free some.

use std::sync::atomic::Ordering;

use rocksdb::{BottommostLevelCompaction, CompactOptions};

use super::StateDb;
use super::caches::BLOB_FILE_BYTES;
use super::state_db::CHUNKS;

/// Files that one merger empties; up to twice as many, since their number is rounded.
const EMPTIED_AT_ONCE: u64 = 4;
/// Much was deleted when it is more than one byte in so many …
const MUCH: u64 = 4;
/// … or, where there is little room, in so many.
const MUCH_OF_LITTLE: u64 = 16;

impl StateDb {
    /// Says what the next mergers are to do: to be called now and then, with what is free on a disk that has `little` room.
    /// There, all is merged at once: else it would wait for files to come, which are not taken then.
    pub(crate) fn tend_blob_files(&self, little: Option<u64>) {
        // Copies take half of what is free: the log needs room, too.
        let (much, most) =
            little.map_or((MUCH, EMPTIED_AT_ONCE), |free| (MUCH_OF_LITTLE, free / (4 * BLOB_FILE_BYTES)));
        let deleted = self.of_chunks("rocksdb.live-blob-file-garbage-size");
        let is_much = deleted > self.of_chunks("rocksdb.live-blob-file-size") / much;
        let emptied = if is_much { most.min(EMPTIED_AT_ONCE) } else { 0 };
        self.empty(emptied);
        if little.is_some() && (emptied > 0 || self.has_unmerged()) {
            let mut options = CompactOptions::default();
            options.set_bottommost_level_compaction(BottommostLevelCompaction::ForceOptimized);
            self.db.compact_range_cf_opt(self.column(CHUNKS), None::<&[u8]>, None::<&[u8]>, &options);
        }
    }

    /// Has each merger empty so many of the oldest files.
    fn empty(&self, at_once: u64) {
        // Rounded down to a power of two, so that it is not said again with each file.
        let files = 1_u64 << self.of_chunks("rocksdb.num-blob-files").max(1).ilog2();
        let share = (at_once * 1_000_000).div_ceil(files.max(at_once));
        if self.emptied_share.swap(share, Ordering::Relaxed) == share {
            return;
        }
        let share = format!("{}.{:06}", share / 1_000_000, share % 1_000_000);
        let options = [("blob_garbage_collection_age_cutoff", share.as_str())];
        if let Err(problem) = self.db.set_options_cf(self.column(CHUNKS), &options) {
            tracing::warn!(%problem, "files of deleted chunks are not emptied as they should be");
        }
    }

    /// Returns whether there are deletions, or new files, that no merger has seen.
    fn has_unmerged(&self) -> bool {
        let new = self.db.property_value_cf(self.column(CHUNKS), "rocksdb.num-files-at-level0").ok().flatten();
        self.of_chunks("rocksdb.num-deletes-active-mem-table") > 0 || new.is_some_and(|files| files != "0")
    }

    fn of_chunks(&self, property: &str) -> u64 {
        self.db.property_int_value_cf(self.column(CHUNKS), property).ok().flatten().unwrap_or(0)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use lectern_lms::{Change, Store as _, Table};

    use super::*;
    use crate::store::{AppliedMeta, Caches, StateWrite};

    /// Bytes that do not compress.
    fn chunk(number: u8) -> Vec<u8> {
        let mut bytes = vec![0; 5_000];
        blake3::Hasher::new().update(&[number]).finalize_xof().fill(&mut bytes);
        bytes
    }

    fn write(state: &StateDb, chunks: impl Iterator<Item = u8>, there: bool) {
        let change = |number| Change { table: Table::Chunks, key: vec![number], value: there.then(|| chunk(number)) };
        let changes = chunks.map(change).collect();
        state.write(&StateWrite { changes, meta: AppliedMeta::default(), members: None }).unwrap();
    }

    /// Merges what was written, in a table and a blob file of its own, into all that there is.
    fn merge(state: &StateDb) {
        state.db.compact_range_cf(state.column(CHUNKS), None::<&[u8]>, None::<&[u8]>);
    }

    fn files(state: &StateDb) -> u64 {
        state.of_chunks("rocksdb.num-blob-files")
    }

    /// Eight files with two chunks each. The keys of all overlap, so that no table can be taken over as it is.
    fn eight_files(dir: &Path) -> StateDb {
        let state = StateDb::open(dir, &Caches::new(8 << 20, 8 << 20)).unwrap();
        state.db.set_options_cf(state.column(CHUNKS), &[("disable_auto_compactions", "true")]).unwrap();
        for number in 0..8 {
            write(&state, [number, 100 + number].into_iter(), true);
            merge(&state);
        }
        state
    }

    #[test]
    fn a_merger_copies_no_chunks_as_long_as_little_was_deleted() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        assert_eq!(files(&state), 8, "each is where it was written");
        write(&state, std::iter::once(0), false);
        merge(&state);
        state.tend_blob_files(None);
        write(&state, [50, 150].into_iter(), true);
        merge(&state);
        assert_eq!(files(&state), 9);
    }

    #[test]
    fn deletions_make_room_at_once_where_there_is_little() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        write(&state, (0..8).chain(100..108), false);
        state.tend_blob_files(None);
        assert_eq!(files(&state), 8, "it has time");
        state.tend_blob_files(Some(0));
        assert_eq!(files(&state), 0);
    }

    #[test]
    fn deletions_from_before_there_was_little_room_make_some_too() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        write(&state, (0..8).chain(100..108), false);
        state.db.flush_cf(state.column(CHUNKS)).unwrap();
        state.tend_blob_files(Some(0));
        assert_eq!(files(&state), 0);
    }

    #[test]
    fn what_is_left_in_files_that_are_half_deleted_makes_room_at_once_where_there_is_little() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        write(&state, 0..8, false);
        merge(&state);
        state.tend_blob_files(Some(0));
        assert_eq!(files(&state), 8, "there is no room for copies");
        state.tend_blob_files(Some(1 << 30));
        assert_eq!(files(&state), 5, "what was left in the oldest four is in one now");
        state.tend_blob_files(Some(1 << 30));
        assert_eq!(files(&state), 1);
        for number in 100..108 {
            assert_eq!(state.newest().get(Table::Chunks, &[number]).unwrap(), Some(chunk(number)));
        }
    }

    #[test]
    fn where_much_was_deleted_the_oldest_files_are_emptied_a_few_at_a_time() {
        let temp = tempfile::tempdir().unwrap();
        let state = eight_files(temp.path());
        write(&state, 0..8, false);
        merge(&state);
        write(&state, [50, 150].into_iter(), true);
        merge(&state);
        assert_eq!(files(&state), 9);
        state.tend_blob_files(None);
        write(&state, [51, 151].into_iter(), true);
        merge(&state);
        assert_eq!(files(&state), 6, "of ten, what was left in the oldest five is in one now");
    }
}
