//! The memory caches and options shared by a node's RocksDB databases.

use std::path::Path;
use std::sync::Arc;

use rocksdb::statistics::{StatsLevel, Ticker};
use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, Cache, DBCompressionType, InfoLogger, LogLevel, LruCacheOptions, Options,
    WriteBufferManager,
};

use super::library::{has_manifest_space_option, ticker_count};
use super::write_limit::WriteLimit;
use crate::descriptors::READ_ONLY_DATABASE_FILES;

/// The target size of a blob file.
pub(super) const BLOB_FILE_BYTES: u64 = 64 << 20;

/// A compaction starts when level 0 has this many files. Each compaction rewrites all of the next level, which is as
/// large as 40 level 0 files. A higher number means fewer compactions, and so fewer writes. However, it also slows down
/// lookups of missing keys, which have to check every level 0 file.
const L0_COMPACTION_TRIGGER: i32 = 8;
/// Values of at least this many bytes are stored in blob files, if the column family uses them.
const MIN_BLOB_BYTES: u64 = 4096;
/// Background writes are synced in pieces of this size. The pieces are small because a log sync has to wait for writes
/// in progress.
const BYTES_PER_SYNC: u64 = 256 << 10;
/// The block cache has 8 shards instead of RocksDB's 64, so that each shard is larger. A block stays cached only if it
/// fits in its shard. Some blocks are large, because files written by earlier releases store their whole index in one
/// block.
const CACHE_SHARD_BITS: i32 = 3;

/// A block cache shared by the log and all state databases.
///
/// Write buffers count toward the cache's size, so one limit covers both blocks and write buffers. The cache also holds
/// table indexes and filters. Blobs are left to the OS page cache, because a chunk is only read once per download.
#[derive(Clone)]
pub struct Caches {
    blocks: Cache,
    write_buffers: WriteBufferManager,
    /// Default options with the counters that all databases share.
    statistics: Arc<Options>,
    open_files: i32,
    write_limit: Option<WriteLimit>,
}

impl Caches {
    /// Creates a cache of `cache_bytes` in total, of which `write_buffer_bytes` may be used for unflushed writes.
    pub fn new(cache_bytes: usize, write_buffer_bytes: usize) -> Self {
        let mut cache = LruCacheOptions::default();
        cache.set_capacity(cache_bytes);
        cache.set_num_shard_bits(CACHE_SHARD_BITS);
        let blocks = Cache::new_lru_cache_opts(&cache);
        let write_buffers =
            WriteBufferManager::new_write_buffer_manager_with_cache(write_buffer_bytes, false, blocks.clone());
        let mut statistics = Options::default();
        statistics.enable_statistics();
        statistics.set_statistics_level(StatsLevel::ExceptHistogramOrTimers);
        Self { blocks, write_buffers, statistics: Arc::new(statistics), open_files: 512, write_limit: None }
    }

    /// Exports the block cache's hits and misses as metrics.
    pub(crate) fn export_metrics(&self) {
        let count = |ticker| ticker_count(&self.statistics, ticker);
        for (block, hits, misses) in [
            ("index", Ticker::BlockCacheIndexHit, Ticker::BlockCacheIndexMiss),
            ("filter", Ticker::BlockCacheFilterHit, Ticker::BlockCacheFilterMiss),
            ("data", Ticker::BlockCacheDataHit, Ticker::BlockCacheDataMiss),
        ] {
            metrics::counter!("lectern_cache_hits_total", "block" => block).absolute(count(hits));
            metrics::counter!("lectern_cache_misses_total", "block" => block).absolute(count(misses));
        }
    }

    /// Sets the maximum number of open files per database.
    #[must_use]
    pub fn with_open_files(self, open_files: i32) -> Self {
        Self { open_files, ..self }
    }

    /// Limits the write rate of each database's flushes and compactions.
    #[must_use]
    pub fn with_write_limit(self, mib_per_second: u64, data_dir: &Path) -> Self {
        Self { write_limit: Some(WriteLimit::new(mib_per_second, data_dir)), ..self }
    }

    /// Returns a handle to the same caches with no write limit, for a database whose writes are throttled elsewhere.
    pub(crate) fn without_write_limit(&self) -> Self {
        Self { write_limit: None, ..self.clone() }
    }

    /// Returns the base database options: shared memory, few background jobs, and size-limited info logs.
    pub(super) fn database_options(&self) -> Options {
        self.shared_options(Options::clone(&self.statistics))
    }

    /// Returns the options for the state database. They make RocksDB start a new manifest whenever the set of files
    /// changes. An old manifest would keep the first and last key of every file that it ever listed, and those keys can
    /// contain deleted names. The Rust binding has no way to request a new manifest on demand.
    pub(super) fn state_options(&self) -> Options {
        let mut manifests = String::from("max_manifest_file_size=1;manifest_preallocation_size=65536");
        if has_manifest_space_option() {
            manifests.push_str(";max_manifest_space_amp_pct=0");
        }

        let options = Options::clone(&self.statistics).get_options_from_string(manifests);
        self.shared_options(options.expect("RocksDB has these options"))
    }

    fn shared_options(&self, mut options: Options) -> Options {
        if let Some(limit) = self.write_limit {
            options = limit.add_to(options);
        }
        options.set_write_buffer_manager(&self.write_buffers);
        options.set_max_background_jobs(2);
        options.set_keep_log_file_num(2);
        options.set_max_log_file_size(4 << 20);
        options.set_bytes_per_sync(BYTES_PER_SYNC);
        options.set_writable_file_max_buffer_size(BYTES_PER_SYNC);
        options.set_wal_bytes_per_sync(1 << 20);
        options.set_max_open_files(self.open_files);
        options
    }

    /// Returns the options for a read-only database. Few files are kept open, since they are read one at a time.
    /// RocksDB's info log is redirected, so that it doesn't create a file in the database directory.
    pub(super) fn read_only_options(&self) -> Options {
        let mut options = self.database_options();
        options.set_max_open_files(READ_ONLY_DATABASE_FILES.into());
        // Use a single shard, because each shard of the table cache keeps a file open regardless of the limit.
        options.set_table_cache_num_shard_bits(0);
        options.set_info_logger(InfoLogger::new_callback_logger(LogLevel::Fatal, |level, text| {
            // RocksDB logs all of its options regardless of the log level, so filter again here.
            if level == LogLevel::Fatal {
                tracing::error!(text, "RocksDB fails");
            }
        }));
        options
    }

    /// Returns the column family options for the Raft log, whose entries are read sequentially and deleted soon. Large
    /// entries, such as file chunks, go to blob files on flush, so compactions don't rewrite them.
    pub(super) fn log_options(&self) -> Options {
        let mut options = column_options(&self.block_options());
        options.set_enable_blob_files(true);
        options.set_min_blob_size(MIN_BLOB_BYTES);
        options.set_blob_file_size(BLOB_FILE_BYTES);
        options
    }

    /// Returns the options for a column family of small records.
    pub(super) fn table_options(&self) -> Options {
        let mut blocks = self.block_options();
        blocks.set_bloom_filter(10.0, false);
        blocks.set_partition_filters(true);
        let mut options = column_options(&blocks);
        options.set_compression_type(DBCompressionType::Lz4);
        options
    }

    /// Returns the options for a column family that every command writes to. Lookups in such a family often find
    /// nothing, as with idempotency keys. The options therefore add a memtable bloom filter, whose memory is allocated
    /// up front.
    pub(super) fn lookup_options(&self) -> Options {
        let mut options = self.table_options();
        options.set_memtable_prefix_bloom_ratio(0.02);
        options.set_memtable_whole_key_filtering(true);
        options.set_level_zero_file_num_compaction_trigger(L0_COMPACTION_TRIGGER);
        options
    }

    /// Returns the options for the chunk column family. Values go to blob files, so compactions don't rewrite them.
    pub(super) fn chunk_options(&self) -> Options {
        let mut options = self.table_options();
        options.set_enable_blob_files(true);
        options.set_min_blob_size(MIN_BLOB_BYTES);
        options.set_blob_file_size(BLOB_FILE_BYTES);
        options.set_blob_compression_type(DBCompressionType::Lz4);
        // Start without collecting any files. `blob_files.rs` raises the cutoff when needed.
        options.set_enable_blob_gc(true);
        options.set_blob_gc_age_cutoff(0.0);
        options
    }

    fn block_options(&self) -> BlockBasedOptions {
        let mut blocks = BlockBasedOptions::default();
        blocks.set_block_cache(&self.blocks);
        blocks.set_cache_index_and_filter_blocks(true);
        blocks.set_pin_l0_filter_and_index_blocks_in_cache(true);
        // With a partitioned index, a cache miss reads one 4 KiB partition instead of a file's whole index.
        blocks.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
        blocks.set_pin_top_level_index_and_filter(true);
        blocks
    }
}

fn column_options(blocks: &BlockBasedOptions) -> Options {
    let mut options = Options::default();
    options.set_block_based_table_factory(blocks);
    options.set_write_buffer_size(16 << 20);
    // With more than two write buffers, a flush of several column families can return before all of the families are on
    // disk. The cause is that RocksDB uses the memtable id of one family when it waits for another family. That wait is
    // only correct if no earlier flush is still running.
    options.set_max_write_buffer_number(2);
    options.set_compression_type(DBCompressionType::None);
    options
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, Instant};

    use lectern_lms::{Change, Store as _, Table};
    use rocksdb::{BottommostLevelCompaction, CompactOptions, DB};

    use super::*;
    use crate::store::testing::{noise, put, write_log, write_state};
    use crate::store::{LogDb, StateDb};

    const MIB: usize = 1 << 20;
    const ROWS: u64 = 3_000;
    const READS: u64 = 200;

    /// Returns a long key, so that even a few rows make the index larger than a cache shard.
    fn key(row: u64) -> Vec<u8> {
        [&[b'k'; 300][..], &row.to_be_bytes()].concat()
    }

    /// Writes the even-numbered keys into one file. Returns the state, reopened with a cache that is too small for the
    /// file's index.
    fn large_state(dir: &Path, index: &BlockBasedIndexType) -> (StateDb, Caches) {
        let state = StateDb::open(dir, &Caches::new(64 * MIB, 64 * MIB)).unwrap();
        let tables = state.column("tables");
        let row = |row| Change { table: Table::Users, key: key(2 * row), value: Some(vec![7; 4096]) };
        write_state(&state, 0, (0..ROWS).map(row).collect());
        state.db.compact_range_cf(tables, None::<&[u8]>, None::<&[u8]>);
        drop(state);
        if matches!(index, BlockBasedIndexType::BinarySearch) {
            rewrite_with_default_options(dir);
        }

        let caches = Caches::new(4 * MIB, MIB);
        (StateDb::open(dir, &caches).unwrap(), caches)
    }

    fn rewrite_with_default_options(dir: &Path) {
        let options = Options::default();
        let db = DB::open_cf(&options, dir, DB::list_cf(&options, dir).unwrap()).unwrap();
        let mut all_files = CompactOptions::default();
        all_files.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
        db.compact_range_cf_opt(db.cf_handle("tables").unwrap(), None::<&[u8]>, None::<&[u8]>, &all_files);
    }

    /// Reads existing keys if `exist` is true, and missing keys otherwise. Returns how much the counter `ticker` grows
    /// per read.
    fn per_read((state, caches): &(StateDb, Caches), exist: bool, ticker: Ticker) -> u64 {
        let before = ticker_count(&caches.statistics, ticker);
        for read in 0..READS {
            let key = key(2 * (read * 1_009 % ROWS) + u64::from(!exist));
            assert_eq!(state.newest().value(Table::Users, &key).unwrap().is_some(), exist);
        }
        (ticker_count(&caches.statistics, ticker) - before) / READS
    }

    /// The `old` state has the file format of release 0.2.0. That state can still be opened, but each read loads the
    /// whole index.
    #[test]
    fn only_one_index_partition_is_loaded_per_read() {
        let temp = tempfile::tempdir().unwrap();
        let old = large_state(&temp.path().join("old"), &BlockBasedIndexType::BinarySearch);
        let new = large_state(&temp.path().join("new"), &BlockBasedIndexType::TwoLevelIndexSearch);
        let [old, new] = [old, new].map(|state| per_read(&state, true, Ticker::BlockCacheIndexBytesInsert));
        eprintln!("index bytes loaded per read: {old} unpartitioned, {new} partitioned");
        assert!(old > 500_000 && new < 10_000, "{old} and {new}");
    }

    /// This matters because each write looks up keys that don't exist yet.
    #[test]
    #[cfg_attr(system_rocksdb, ignore = "counts the cache misses of the bundled RocksDB")]
    fn missing_keys_are_ruled_out_by_cached_filters() {
        let temp = tempfile::tempdir().unwrap();
        let state = large_state(temp.path(), &BlockBasedIndexType::TwoLevelIndexSearch);
        per_read(&state, false, Ticker::BlockCacheMiss);
        let count = |ticker| ticker_count(&state.1.statistics, ticker);
        assert!(count(Ticker::BloomFilterUseful) > READS * 9 / 10);
        assert!(count(Ticker::BlockCacheFilterMiss) + count(Ticker::BlockCacheDataMiss) < READS / 5);
    }

    #[test]
    fn log_and_state_share_one_memory_budget() {
        let temp = tempfile::tempdir().unwrap();
        let caches = Caches::new(24 * MIB, 8 * MIB);
        let log = LogDb::open(&temp.path().join("log"), &caches).unwrap();
        let state = StateDb::open(&temp.path().join("state"), &caches).unwrap();
        let mut most_used = 0;
        for round in 0..64_u64 {
            let bytes = noise(round, MIB / 4);
            write_log(&log, &round.to_be_bytes(), &bytes);
            let row = |(part, number): (&[u8], u64)| {
                put(Table::Users, &[round.to_be_bytes(), number.to_be_bytes()].concat(), part)
            };
            let chunk = put(Table::Chunks, blake3::hash(&bytes).as_bytes(), &bytes);
            write_state(&state, 0, bytes.chunks(4096).zip(0_u64..).map(row).chain([chunk]).collect());
            for earlier in 0..round {
                let key = [earlier.to_be_bytes(), 7_u64.to_be_bytes()].concat();
                assert!(state.newest().value(Table::Users, &key).unwrap().is_some());
            }
            // Wait for flushes, since data stays in memory until it has been flushed. Allow some extra memory, since
            // memtables allocate memory in blocks.
            let deadline = Instant::now() + Duration::from_mins(1);
            while caches.write_buffers.get_usage() > 2 * 8 * MIB {
                assert!(Instant::now() < deadline, "write buffers use {} bytes", caches.write_buffers.get_usage());
                std::thread::yield_now();
            }
            let used = caches.blocks.get_usage();
            assert!(used <= 28 * MIB, "blocks and write buffers use {used} bytes");
            most_used = most_used.max(used);
        }
        // A flush can empty the write buffers at any moment, so only the peak shows that they count.
        assert!(most_used > 4 * MIB, "write buffers and blocks are charged to the cache");
    }
}
