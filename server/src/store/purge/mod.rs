//! Rewrites RocksDB's files so that they hold no deleted data.
//!
//! A deletion only writes a tombstone. The old value stays in table and blob files, and the key can also remain in the
//! manifest and the info log. RocksDB's C API doesn't report errors from manual compactions, so each step of a purge
//! checks that the old files are gone.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lectern_raft::OpenError;
use rocksdb::{BottommostLevelCompaction, CompactOptions, LiveFile};

use super::caches::BLOB_FILE_BYTES;
use super::record_files::{blob_keys, files, is_blob_file};
use super::state_db::{CHUNK_INDEX, CHUNKS, TABLES};
use super::{DataDirError, LogDb, StateDb, StoreProblem, disk_space};

/// How often `wait_until` checks its condition.
const POLL: Duration = Duration::from_millis(50);
/// How long to wait for readers to release a replaced file, so that it can be deleted.
const REMOVAL_TIMEOUT: Duration = Duration::from_mins(2);
/// The free space that a purge needs to copy a file.
const MIN_FREE_BYTES: u64 = 4 * BLOB_FILE_BYTES;
/// Rewritten chunks are flushed after this many bytes. Otherwise, write buffers could fill up and stall the apply
/// thread.
const FLUSH_BYTES: usize = 8 << 20;
/// How often a compaction is repeated before it counts as failed.
const COMPACTION_TRIES: usize = 5;

/// The reason why a purge did not finish.
#[derive(Debug, thiserror::Error)]
pub(crate) enum PurgeError {
    /// The node is stopping, or a snapshot has replaced its state.
    #[error("the purge was interrupted")]
    Interrupted,
    /// There isn't enough disk space to copy files.
    #[error("a purge needs {} MiB of free disk space", MIN_FREE_BYTES >> 20)]
    DiskFull,
    /// An old file still exists, because a compaction failed or a reader is keeping the file open.
    #[error("{} was not removed", .0.display())]
    NotRemoved(PathBuf),
    #[error(transparent)]
    Store(#[from] StoreProblem),
    /// The Raft log's first and last index can't be read.
    #[error(transparent)]
    Log(#[from] OpenError),
    /// The tables can't be read.
    #[error(transparent)]
    Tables(#[from] lectern_lms::StoreError),
    /// A folder can't be listed or changed.
    #[error(transparent)]
    DataDir(#[from] DataDirError),
    /// A file can't be read or changed.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// A callback that runs between the steps of a purge and receives the number of bytes copied. It may sleep, or return
/// an error to stop the purge.
pub(crate) type Pace<'a> = &'a dyn Fn(usize) -> Result<(), PurgeError>;

/// Waits until a condition holds.
pub(crate) fn wait_until(
    pace: Pace<'_>,
    mut condition: impl FnMut() -> Result<bool, PurgeError>,
) -> Result<(), PurgeError> {
    while !condition()? {
        pace(0)?;
        std::thread::sleep(POLL);
    }
    Ok(())
}

impl StateDb {
    /// Removes from the state's files all data that was deleted before this call. Reads and writes continue meanwhile.
    pub(crate) fn purge(&self, pace: Pace<'_>) -> Result<(), PurgeError> {
        if disk_space(self.path()).0 < MIN_FREE_BYTES {
            return Err(PurgeError::DiskFull);
        }
        for column in [TABLES, CHUNK_INDEX, CHUNKS] {
            self.compact(column, pace)?;
        }
        self.purge_blob_files(pace)?;
        // The current manifest still lists the input files of the last compaction. Write and flush something, so that
        // RocksDB replaces the manifest.
        let manifests = files(self.path(), |name| name.starts_with("MANIFEST-"))?;
        self.save_highest_applied()?;
        self.sync()?;
        wait_for_removal(&manifests, pace)?;
        // The info logs contain the keys at which compactions began and ended. Delete the old logs, but only truncate
        // the current one, since RocksDB keeps it open.
        for path in files(self.path(), |name| name.starts_with("LOG.old"))? {
            fs::remove_file(path)?;
        }
        Ok(File::create(self.path().join("LOG")).map(drop)?)
    }

    /// Rewrites all table files of a column family.
    fn compact(&self, column: &str, pace: Pace<'_>) -> Result<(), PurgeError> {
        // Wait for older snapshots to close, because a compaction keeps the values that an open snapshot can see.
        let sequence = self.db.latest_sequence_number();
        self.sync()?;
        wait_until(pace, || {
            let property = |name| self.db.property_int_value(name).map_err(self.wrap_error("cannot read the state"));
            let oldest = property("rocksdb.oldest-snapshot-sequence")?;
            Ok(oldest >= Some(sequence) || property("rocksdb.num-snapshots")? == Some(0))
        })?;

        let list = || {
            let mut live = self.db.live_files().map_err(self.wrap_error("cannot list the files of the state"))?;
            live.retain(|file| file.column_family_name == column);
            Ok(live)
        };
        let old = rewrite_all(self.path(), list, |live| self.compact_by_range(column, live, pace))?;
        wait_for_removal(&old, pace)
    }

    /// Compacts the key range of one file at a time, to keep each compaction short. All databases share one compaction
    /// thread, and writes would stall if that thread were busy for long.
    fn compact_by_range(&self, column: &str, live: &[LiveFile], pace: Pace<'_>) -> Result<(), PurgeError> {
        let bottom = live.iter().map(|file| file.level).max();
        let in_bottom = live.iter().filter(|file| Some(file.level) == bottom);
        let mut ends: Vec<&[u8]> = in_bottom.filter_map(|file| file.end_key.as_deref()).collect();
        ends.sort_unstable();
        // Leave the last range open-ended.
        ends.pop();

        let mut from: Option<Vec<u8>> = None;
        for to in ends.into_iter().map(Some).chain([None]) {
            pace(0)?;
            self.db.compact_range_cf_opt(self.column(column), from.as_deref(), to, &forced());
            from = to.map(|to| [to, &[0]].concat());
        }
        Ok(())
    }

    /// Empties each blob file that holds a deleted chunk, by rewriting its remaining chunks to a new file.
    ///
    /// RocksDB's own garbage collection can only pick files by age, and would copy every file.
    fn purge_blob_files(&self, pace: Pace<'_>) -> Result<(), PurgeError> {
        let (mut emptied, mut copied, mut unflushed) = (Vec::new(), 0, 0);
        for path in files(self.path(), is_blob_file)? {
            pace(0)?;
            // A key consists of the table's number followed by the chunk's digest.
            let keys = blob_keys(&path)?;
            let listed = keys.iter().map(|key| self.lists_chunk(&key[1..])).collect::<Result<Vec<_>, _>>()?;
            if !listed.contains(&false) {
                continue;
            }
            for key in &keys {
                let bytes = self.rewrite_chunk(&key[1..])?;
                pace(bytes)?;
                (copied, unflushed) = (copied + bytes as u64, unflushed + bytes);
                if unflushed >= FLUSH_BYTES {
                    self.sync()?;
                    unflushed = 0;
                }
            }
            emptied.push(path);
            // Limit the extra disk usage: delete the old blob files once the copied chunks take up more than a quarter
            // of the remaining free space.
            if copied > disk_space(self.path()).0 / 4 {
                self.drop_emptied(&std::mem::take(&mut emptied), pace)?;
                copied = 0;
            }
        }
        if emptied.is_empty() { Ok(()) } else { self.drop_emptied(&emptied, pace) }
    }

    /// Deletes the emptied blob files by compacting. RocksDB deletes a blob file once a compaction has dropped the last
    /// reference to it.
    fn drop_emptied(&self, paths: &[PathBuf], pace: Pace<'_>) -> Result<(), PurgeError> {
        self.compact(CHUNKS, pace)?;
        wait_for_removal(paths, pace)
    }
}

impl LogDb {
    /// Removes all entries from the log's files, including entries that were deleted earlier.
    ///
    /// `truncate` is called with the log's last index, and must make the replica drop all entries up to that index. No
    /// entry can be kept, because a blob file can only be deleted as a whole.
    pub(crate) fn purge(
        &self,
        pace: Pace<'_>,
        truncate: impl FnOnce(u64) -> Result<(), PurgeError>,
    ) -> Result<(), PurgeError> {
        let failed = StoreProblem::rocks("cannot purge the log", self.db.path());
        // A flush also deletes the write-ahead log.
        self.db.flush().map_err(failed)?;
        let mut old = files(self.db.path(), is_blob_file)?;
        let last = lectern_raft::inspect(self)?.last;
        truncate(last)?;
        wait_until(pace, || Ok(lectern_raft::inspect(self)?.truncated.0 >= last))?;
        self.db.flush().map_err(failed)?;

        let list_files = || Ok(self.db.live_files().map_err(failed)?);
        let compact = |_: &[LiveFile]| {
            self.db.compact_range_opt(None::<&[u8]>, None::<&[u8]>, &forced());
            Ok(())
        };
        old.extend(rewrite_all(self.db.path(), list_files, compact)?);
        wait_for_removal(&old, pace)
    }
}

/// Calls `compact` until it has rewritten every table file that `list` names at first. Returns the paths of those files.
///
/// One call may not be enough, because an automatic compaction can move a file to a level that the manual one skips.
fn rewrite_all(
    dir: &Path,
    list: impl Fn() -> Result<Vec<LiveFile>, PurgeError>,
    compact: impl Fn(&[LiveFile]) -> Result<(), PurgeError>,
) -> Result<Vec<PathBuf>, PurgeError> {
    let mut live = list()?;
    let old: BTreeSet<String> = live.iter().map(|file| file.name.clone()).collect();

    for _ in 0..COMPACTION_TRIES {
        compact(&live)?;
        live = list()?;
        if !live.iter().any(|file| old.contains(&file.name)) {
            break;
        }
    }

    Ok(old.iter().map(|name| dir.join(name.trim_start_matches('/'))).collect())
}

/// Returns compaction options that force RocksDB to rewrite the files in its bottommost level too.
fn forced() -> CompactOptions {
    let mut options = CompactOptions::default();
    options.set_bottommost_level_compaction(BottommostLevelCompaction::ForceOptimized);
    options
}

fn wait_for_removal(paths: &[PathBuf], pace: Pace<'_>) -> Result<(), PurgeError> {
    let deadline = Instant::now() + REMOVAL_TIMEOUT;
    wait_until(pace, || match paths.iter().find(|path| Path::exists(path)) {
        Some(path) if Instant::now() > deadline => Err(PurgeError::NotRemoved(path.clone())),
        remaining => Ok(remaining.is_none()),
    })
}

#[cfg(test)]
mod tests;
