//! Memory shared by the node's RocksDB instances.

use std::path::Path;

use rocksdb::{BlockBasedOptions, Cache, DBCompressionType, InfoLogger, LogLevel, Options, WriteBufferManager};

use super::blob_files::BLOB_FILE_BYTES;
use super::write_limit::WriteLimit;
use crate::descriptors::FILES_LOOKED_AT;

/// Files of new records that are merged into the older ones at once. Each merger writes the whole next level again, ten
/// times what four of them hold; but a key that is nowhere is looked for in every one of them.
const MERGED_TOGETHER: i32 = 8;
/// Bytes from which a value goes to a blob file, where a column family has them.
const LARGE_VALUE: u64 = 4096;
/// Background writes reach the disk in pieces of this size. A sync of the log waits for what is on its way.
const BYTES_PER_SYNC: u64 = 256 << 10;

/// One block cache for the log and every state instance. Write buffers are charged to it, so its size limits both.
/// Indexes and filters of tables are cached as blocks. Blobs are cached by the system alone: a chunk is read once per
/// download.
#[derive(Clone)]
pub struct Caches {
    blocks: Cache,
    write_buffers: WriteBufferManager,
    open_files: i32,
    write_limit: Option<WriteLimit>,
}

impl Caches {
    /// `cache_bytes` for everything, of which `write_buffer_bytes` for what is not flushed yet.
    pub fn new(cache_bytes: usize, write_buffer_bytes: usize) -> Self {
        let blocks = Cache::new_lru_cache(cache_bytes);
        let write_buffers =
            WriteBufferManager::new_write_buffer_manager_with_cache(write_buffer_bytes, false, blocks.clone());
        Self { blocks, write_buffers, open_files: 512, write_limit: None }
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
        let mut options = self.write_limit.map_or_else(Options::default, WriteLimit::options);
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
