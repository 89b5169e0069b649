//! Memory shared by the node's RocksDB instances.

use std::path::Path;
use std::sync::Arc;

use rocksdb::statistics::{StatsLevel, Ticker};
use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, Cache, DBCompressionType, InfoLogger, LogLevel, LruCacheOptions, Options,
    WriteBufferManager,
};

use super::write_limit::WriteLimit;
use crate::descriptors::FILES_LOOKED_AT;

/// The size of a blob file.
pub(super) const BLOB_FILE_BYTES: u64 = 64 << 20;

/// Files of new records that are merged into the older ones at once. Each merger writes the whole next level again, ten
/// times what four of them hold; but a key that is nowhere is looked for in every one of them.
const MERGED_TOGETHER: i32 = 8;
/// Bytes from which a value goes to a blob file, where a column family has them.
const LARGE_VALUE: u64 = 4096;
/// Background writes reach the disk in pieces of this size. A sync of the log waits for what is on its way.
const BYTES_PER_SYNC: u64 = 256 << 10;
/// The block cache has 8 shards instead of RocksDB's 64. A block stays cached only if it fits its shard, and files of
/// earlier releases have their whole index in one block.
const CACHE_SHARD_BITS: i32 = 3;

/// One block cache for the log and every state instance. Write buffers are charged to it, so its size limits both.
/// Indexes and filters of tables are cached as blocks. Blobs are cached by the system alone: a chunk is read once per
/// download.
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
    /// `cache_bytes` for everything, of which `write_buffer_bytes` for what is not flushed yet.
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
        let count = |ticker| self.statistics.get_ticker_count(ticker);
        for (block, hits, misses) in [
            ("index", Ticker::BlockCacheIndexHit, Ticker::BlockCacheIndexMiss),
            ("filter", Ticker::BlockCacheFilterHit, Ticker::BlockCacheFilterMiss),
            ("data", Ticker::BlockCacheDataHit, Ticker::BlockCacheDataMiss),
        ] {
            metrics::counter!("lectern_cache_hits_total", "block" => block).absolute(count(hits));
            metrics::counter!("lectern_cache_misses_total", "block" => block).absolute(count(misses));
        }
    }

    /// With at most so many files of each database open.
    #[must_use]
    pub fn with_open_files(self, open_files: i32) -> Self {
        Self { open_files, ..self }
    }

    /// With flushes and compactions of each database limited to this rate.
    #[must_use]
    pub fn with_write_limit(self, mib_per_second: u64, data_dir: &Path) -> Self {
        Self { write_limit: Some(WriteLimit::new(mib_per_second, data_dir)), ..self }
    }

    /// The same memory, for a database whose writes something else limits.
    pub(super) fn without_write_limit(&self) -> Self {
        Self { write_limit: None, ..self.clone() }
    }

    /// Options of a database: shared memory, few background jobs, bounded info logs.
    pub(super) fn database_options(&self) -> Options {
        self.shared_options(Options::clone(&self.statistics))
    }

    /// Options of the state's database. Each change of its files writes a new manifest, because a manifest lists the first
    /// and last key of every file that it has seen, and keys hold names. The binding can't ask for one later.
    pub(super) fn state_options(&self) -> Options {
        let manifests = "max_manifest_file_size=1;max_manifest_space_amp_pct=0;manifest_preallocation_size=65536";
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

    /// Options of a database that is only looked at, one file after the other: few of them stay open. RocksDB's own
    /// text log would be a file in it.
    pub(super) fn looking_options(&self) -> Options {
        let mut options = self.database_options();
        options.set_max_open_files(FILES_LOOKED_AT.into());
        // Each part of the cache of open files keeps one, however few there may be.
        options.set_table_cache_num_shard_bits(0);
        options.set_info_logger(InfoLogger::new_callback_logger(LogLevel::Fatal, |level, text| {
            // Whatever is asked for, RocksDB writes down all of its options, too.
            if level == LogLevel::Fatal {
                tracing::error!(text, "RocksDB fails");
            }
        }));
        options
    }

    /// Options of the log: its entries are read in order, and deleted soon. Pieces of files are written once more when they
    /// leave the memory, and not again with each merger.
    pub(super) fn log_options(&self) -> Options {
        let mut options = column_options(&self.block_options());
        options.set_enable_blob_files(true);
        options.set_min_blob_size(LARGE_VALUE);
        options.set_blob_file_size(BLOB_FILE_BYTES);
        options
    }

    /// Options of a column family of small records.
    pub(super) fn table_options(&self) -> Options {
        let mut blocks = self.block_options();
        blocks.set_bloom_filter(10.0, false);
        blocks.set_partition_filters(true);
        let mut options = column_options(&blocks);
        options.set_compression_type(DBCompressionType::Lz4);
        options
    }

    /// The same for one that is written with every command, and whose keys are looked for before they exist, as those of
    /// idempotency are. The filter takes its memory from the start.
    pub(super) fn lookup_options(&self) -> Options {
        let mut options = self.table_options();
        options.set_memtable_prefix_bloom_ratio(0.02);
        options.set_memtable_whole_key_filtering(true);
        options.set_level_zero_file_num_compaction_trigger(MERGED_TOGETHER);
        options
    }

    /// Options of the column family of chunks: values go to blob files, and are not rewritten by every compaction.
    pub(super) fn chunk_options(&self) -> Options {
        let mut options = self.table_options();
        options.set_enable_blob_files(true);
        options.set_min_blob_size(LARGE_VALUE);
        options.set_blob_file_size(BLOB_FILE_BYTES);
        options.set_blob_compression_type(DBCompressionType::Lz4);
        // Which files are emptied is said in `blob_files.rs`.
        options.set_enable_blob_gc(true);
        options.set_blob_gc_age_cutoff(0.0);
        options
    }

    fn block_options(&self) -> BlockBasedOptions {
        let mut blocks = BlockBasedOptions::default();
        blocks.set_block_cache(&self.blocks);
        blocks.set_cache_index_and_filter_blocks(true);
        blocks.set_pin_l0_filter_and_index_blocks_in_cache(true);
        // A cache miss then reads one partition of 4 KiB, and not the index of a whole file.
        blocks.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
        blocks.set_pin_top_level_index_and_filter(true);
        blocks
    }
}

fn column_options(blocks: &BlockBasedOptions) -> Options {
    let mut options = Options::default();
    options.set_block_based_table_factory(blocks);
    options.set_write_buffer_size(16 << 20);
    // With more, a flush of several column families may end before all of them are on the disk: RocksDB looks for each at
    // another's number, which is right only where none is still being flushed.
    options.set_max_write_buffer_number(2);
    options.set_compression_type(DBCompressionType::None);
    options
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, Instant};

    use lectern_lms::{Change, Store as _, Table};
    use lectern_raft::{Batch, Disk as _};

    use super::*;
    use crate::store::{AppliedMeta, LogDb, StateDb, StateWrite};

    const MIB: usize = 1 << 20;
    const ROWS: u64 = 3_000;
    const READS: u64 = 200;

    /// Long keys make the index larger than a shard of the cache with few rows.
    fn key(row: u64) -> Vec<u8> {
        [&[b'k'; 300][..], &row.to_be_bytes()].concat()
    }

    /// Writes the even keys into one file. Returns the state, reopened with a cache that is too small for its index.
    fn large_state(dir: &Path, table_options: Option<&str>) -> (StateDb, Caches) {
        let state = StateDb::open(dir, &Caches::new(64 * MIB, 64 * MIB)).unwrap();
        let tables = state.column("tables");
        if let Some(options) = table_options {
            state.db.set_options_cf(tables, &[("block_based_table_factory", options)]).unwrap();
        }
        let row = |row| Change { table: Table::Users, key: key(2 * row), value: Some(vec![7; 4096]) };
        let changes = (0..ROWS).map(row).collect();
        state.write(&StateWrite { changes, meta: AppliedMeta::default(), members: None }).unwrap();
        state.db.compact_range_cf(tables, None::<&[u8]>, None::<&[u8]>);
        drop(state);
        let caches = Caches::new(4 * MIB, MIB);
        (StateDb::open(dir, &caches).unwrap(), caches)
    }

    /// Reads keys that exist, or others. Returns how much a counter grows per read.
    fn per_read((state, caches): &(StateDb, Caches), exist: bool, ticker: Ticker) -> u64 {
        let before = caches.statistics.get_ticker_count(ticker);
        for read in 0..READS {
            let key = key(2 * (read * 1_009 % ROWS) + u64::from(!exist));
            assert_eq!(state.newest().get(Table::Users, &key).unwrap().is_some(), exist);
        }
        (caches.statistics.get_ticker_count(ticker) - before) / READS
    }

    /// The first state has the file format of release 0.2.0. It still opens, and each read loads its whole index.
    #[test]
    fn reads_load_one_index_partition() {
        let temp = tempfile::tempdir().unwrap();
        let old = large_state(&temp.path().join("old"), Some("{index_type=kBinarySearch;partition_filters=false}"));
        let new = large_state(&temp.path().join("new"), None);
        let [old, new] = [old, new].map(|state| per_read(&state, true, Ticker::BlockCacheIndexBytesInsert));
        println!("index bytes loaded per read: {old} unpartitioned, {new} partitioned");
        assert!(old > 500_000 && new < 10_000, "{old} and {new}");
    }

    /// Each write looks up keys that don't exist yet.
    #[test]
    fn absent_keys_stop_at_cached_filters() {
        let temp = tempfile::tempdir().unwrap();
        let state = large_state(temp.path(), None);
        per_read(&state, false, Ticker::BlockCacheMiss);
        let count = |ticker| state.1.statistics.get_ticker_count(ticker);
        assert!(count(Ticker::BloomFilterUseful) > READS * 9 / 10);
        assert!(count(Ticker::BlockCacheFilterMiss) + count(Ticker::BlockCacheDataMiss) < READS / 5);
    }

    #[test]
    fn log_and_state_together_stay_within_one_budget_however_much_is_written_and_read() {
        let temp = tempfile::tempdir().unwrap();
        let caches = Caches::new(24 * MIB, 8 * MIB);
        let log = LogDb::open(&temp.path().join("log"), &caches).unwrap();
        let state = StateDb::open(&temp.path().join("state"), &caches).unwrap();
        for round in 0..64_u64 {
            // Does not compress.
            let mut bytes = vec![0; MIB / 4];
            blake3::Hasher::new().update(&round.to_be_bytes()).finalize_xof().fill(&mut bytes);
            let mut batch = Batch::default();
            batch.put(round.to_be_bytes(), bytes.clone());
            log.write(&batch).unwrap();
            let rows = bytes.chunks(4096).zip(0_u64..).map(|(part, number)| Change {
                table: Table::Users,
                key: [round.to_be_bytes(), number.to_be_bytes()].concat(),
                value: Some(part.to_vec()),
            });
            let chunk = Change {
                table: Table::Chunks,
                key: blake3::hash(&bytes).as_bytes().to_vec(),
                value: Some(bytes.clone()),
            };
            let changes = rows.chain([chunk]).collect();
            state.write(&StateWrite { changes, meta: AppliedMeta::default(), members: None }).unwrap();
            for earlier in 0..round {
                let key = [earlier.to_be_bytes(), 7_u64.to_be_bytes()].concat();
                assert!(state.newest().get(Table::Users, &key).unwrap().is_some());
            }
            // Data being flushed stays in memory for a moment, and each memtable allocates in pieces.
            let deadline = Instant::now() + Duration::from_mins(1);
            while caches.write_buffers.get_usage() > 2 * 8 * MIB {
                assert!(Instant::now() < deadline, "write buffers take {}", caches.write_buffers.get_usage());
                std::thread::yield_now();
            }
            let used = caches.blocks.get_usage();
            assert!(used <= 28 * MIB, "blocks and write buffers take {used}");
        }
        assert!(caches.blocks.get_usage() > 4 * MIB, "write buffers and blocks are charged to it");
    }
}
