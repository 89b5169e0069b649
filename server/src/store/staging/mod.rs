//! Stages a snapshot while it is being received from a peer.
//!
//! Staging starts from a hard-linked checkpoint of this node's own state, so chunks that the node already has aren't
//! transferred. The checkpoint's table rows are replaced with the peer's rows. Chunks that the peer's chunk index lists
//! and this node lacks are requested. Chunks that the peer's index doesn't list are deleted.
//!
//! There is no write-ahead log. All column families are flushed atomically, so the rows, chunks and resume position are
//! consistent after a crash. The peer then resends any missing data.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use lectern_proto::internal::v1::{SnapshotHave, SnapshotRows, SnapshotTable};
use prost::Message as _;
use rocksdb::{ColumnFamily, ColumnFamilyDescriptor, DB, FlushOptions, WriteBatch};

use super::snapshot_rows::{ROW_TABLES, RowsHasher, RowsSummary};
use super::state_db::{CHUNK_INDEX, CHUNKS, META, TABLES, bulk_read, chunk_key, chunk_length, columns, indexed_length};
use super::{Caches, StateDb, StoreProblem, sync_dir};

/// The column family for the peer's chunk index. This node's own chunks are listed in `CHUNK_INDEX` instead.
const WANTED: &str = "wanted";
/// The column family for the snapshot's id and the position of the last row received.
const STAGED: &str = "staged";
const ID_KEY: &[u8] = b"id";
const POSITION_KEY: &[u8] = b"place";
/// The number of missing chunks that `copy_chunks` looks up per batch.
const CHUNK_BATCH_SIZE: usize = 1_024;

/// An error staging a snapshot.
#[derive(Debug, thiserror::Error)]
pub enum StagingProblem {
    /// The staged data on this node's disk cannot be used.
    #[error(transparent)]
    Store(#[from] StoreProblem),
    /// This node's current state, which staging copies from, couldn't be read.
    #[error(transparent)]
    CurrentState(StoreProblem),
    /// A file system operation failed.
    #[error("cannot stage the snapshot in {path}: {source}")]
    Io {
        /// The staging directory.
        path: PathBuf,
        /// The underlying I/O error.
        source: std::io::Error,
    },
    /// The received data differs from what was sent.
    #[error("{0} arrived damaged")]
    Damaged(&'static str),
}

impl StagingProblem {
    /// Returns true if the error was caused by a full disk.
    pub(crate) fn is_full(&self) -> bool {
        match self {
            Self::Store(store) | Self::CurrentState(store) => store.is_full(),
            Self::Io { source, .. } => source.kind() == std::io::ErrorKind::StorageFull,
            Self::Damaged(_) => false,
        }
    }
}

/// A database that collects a snapshot's rows and chunks as they arrive from a peer.
pub struct Staging {
    db: DB,
    path: PathBuf,
    caches: Caches,
    progress: Arc<AtomicU64>,
}

/// A chunk's digest and length.
pub type ListedChunk = (Vec<u8>, u64);

impl Staging {
    /// Resumes the partial snapshot at `path`, or starts a new one from a checkpoint of `current`. `progress` is
    /// incremented for every row scanned and batch written.
    pub fn open(path: &Path, current: &StateDb, progress: Arc<AtomicU64>) -> Result<Self, StagingProblem> {
        if path.exists() {
            match Self::reopen(path, current.caches(), progress.clone()) {
                Ok(staging) => return Ok(staging),
                Err(problem) => {
                    tracing::warn!(%problem, "an unfinished snapshot can't be used; starting again");
                    let failed = |source| StagingProblem::Io { path: path.to_path_buf(), source };
                    fs::remove_dir_all(path).map_err(failed)?;
                }
            }
        }
        current.checkpoint(path).map_err(StagingProblem::CurrentState)?;
        Ok(Self::reopen(path, current.caches(), progress)?)
    }

    fn reopen(path: &Path, caches: &Caches, progress: Arc<AtomicU64>) -> Result<Self, StoreProblem> {
        // Don't limit writes here. The sender already throttles the snapshot, and a limit would make the sender wait
        // longer for each flush.
        let mut options = caches.without_write_limit().database_options();
        options.create_missing_column_families(true);
        options.set_atomic_flush(true);
        let staging_columns = [WANTED, STAGED].map(|name| ColumnFamilyDescriptor::new(name, caches.table_options()));
        let columns = columns(caches).into_iter().chain(staging_columns);
        let db = DB::open_cf_descriptors(&options, path, columns)
            .map_err(StoreProblem::rocks("cannot open the staged snapshot", path))?;
        Ok(Self { db, path: path.to_path_buf(), caches: caches.clone(), progress })
    }

    /// Prepares to receive the rows of snapshot `id`, and returns the position to resume from. Rows from any other
    /// snapshot are discarded.
    pub fn begin(&mut self, id: &str) -> Result<SnapshotHave, StagingProblem> {
        let get =
            |key| self.db.get_cf(self.column(STAGED), key).map_err(self.rocks_error("cannot read the staged snapshot"));
        if get(ID_KEY)?.as_deref() == Some(id.as_bytes()) {
            let position = get(POSITION_KEY)?.and_then(|position| SnapshotHave::decode(&position[..]).ok());
            return Ok(position.unwrap_or_default());
        }
        // Clear the id first, so that rows left by a crash can't be attributed to the wrong snapshot.
        let mut clear_id = WriteBatch::default();
        clear_id.delete_cf(self.column(STAGED), ID_KEY);
        clear_id.delete_cf(self.column(STAGED), POSITION_KEY);
        self.write(clear_id)?;
        self.flush()?;
        let options = self.caches.table_options();
        for name in [META, TABLES, WANTED] {
            let dropped = self.db.drop_cf(name).and_then(|()| self.db.create_cf(name, &options));
            dropped.map_err(self.rocks_error("cannot clear the staged snapshot"))?;
        }
        let mut set_id = WriteBatch::default();
        set_id.put_cf(self.column(STAGED), ID_KEY, id);
        self.write(set_id)?;
        Ok(SnapshotHave::default())
    }

    /// Stores the next rows, which must follow the position in `have`, and advances `have` past them.
    pub fn add_rows(&self, rows: SnapshotRows, have: &mut SnapshotHave) -> Result<(), StagingProblem> {
        let table = rows.table();
        let column = self.column(staged_column(table));
        let Some(last) = rows.rows.last() else { return Ok(()) };
        have.set_table(table);
        have.key.clone_from(&last.key);
        let mut batch = WriteBatch::default();
        for row in rows.rows {
            have.row_bytes += (row.key.len() + row.value.len()) as u64;
            batch.put_cf(column, row.key, row.value);
        }
        batch.put_cf(self.column(STAGED), POSITION_KEY, have.encode_to_vec());
        self.write(batch)
    }

    /// Reads the staged rows back, and verifies that their count and digest match the sender's values.
    pub fn check_rows(&self, rows: u64, digest: &[u8]) -> Result<(), StagingProblem> {
        let RowsSummary { rows: staged_rows, digest: staged_digest, .. } = self.summarize()?;
        if staged_rows == rows && staged_digest[..] == *digest {
            Ok(())
        } else {
            Err(StagingProblem::Damaged("the snapshot's tables"))
        }
    }

    fn summarize(&self) -> Result<RowsSummary, StagingProblem> {
        let mut hasher = RowsHasher::default();
        for table in ROW_TABLES {
            self.for_each_row(staged_column(table), None, |key, value| {
                hasher.add(table, key, value);
                Ok(true)
            })?;
        }
        Ok(hasher.finish())
    }

    /// Returns the total size of the missing chunks.
    pub fn missing_bytes(&self) -> Result<u64, StagingProblem> {
        let mut bytes = 0;
        self.for_each_missing(None, |_, length| {
            bytes += length;
            true
        })?;
        Ok(bytes)
    }

    /// Lists up to `limit` missing chunks in digest order, starting after the digest `after`.
    pub fn missing_after(&self, after: Option<&[u8]>, limit: usize) -> Result<Vec<ListedChunk>, StagingProblem> {
        let mut missing = Vec::new();
        self.for_each_missing(after, |digest, length| {
            missing.push((digest.to_vec(), length));
            missing.len() < limit
        })?;
        Ok(missing)
    }

    /// Copies missing chunks from `current`, which may have gained chunks since the checkpoint was taken.
    pub fn copy_chunks(&self, current: &StateDb) -> Result<(), StagingProblem> {
        let mut after: Option<Vec<u8>> = None;
        loop {
            let missing = self.missing_after(after.as_deref(), CHUNK_BATCH_SIZE)?;
            let Some((last, _)) = missing.last() else { return Ok(()) };
            after = Some(last.clone());
            for (digest, _) in missing {
                if current.lists_chunk(&digest).map_err(StagingProblem::CurrentState)?
                    && let Some(chunk) = current.read_chunk(&digest).map_err(StagingProblem::CurrentState)?
                {
                    self.add_chunk(&digest, &chunk)?;
                }
            }
        }
    }

    /// Verifies a chunk against its digest and stores it.
    pub fn add_chunk(&self, digest: &[u8], chunk: &[u8]) -> Result<(), StagingProblem> {
        if blake3::hash(chunk).as_bytes()[..] != *digest {
            return Err(StagingProblem::Damaged("a chunk"));
        }
        let mut batch = WriteBatch::default();
        batch.put_cf(self.column(CHUNKS), chunk_key(digest), chunk);
        batch.put_cf(self.column(CHUNK_INDEX), digest, chunk_length(chunk.len()));
        self.write(batch)
    }

    /// Flushes the staged data to disk, so that the transfer can be resumed later.
    pub fn flush(&self) -> Result<(), StagingProblem> {
        let mut options = FlushOptions::default();
        options.set_wait(true);
        let all: Vec<&ColumnFamily> =
            [META, TABLES, CHUNKS, CHUNK_INDEX, WANTED, STAGED].into_iter().map(|name| self.column(name)).collect();
        let flushed = self.db.flush_cfs_opt(&all, &options);
        flushed.map_err(self.rocks_error("cannot write the staged snapshot")).map_err(Into::into)
    }

    /// Turns the staged snapshot into a regular state database, syncs it and closes it. All rows and chunks must have
    /// been received.
    pub fn finish(mut self) -> Result<(), StagingProblem> {
        if self.missing_bytes()? > 0 {
            return Err(StagingProblem::Damaged("the list of chunks"));
        }
        self.delete_surplus()?;
        self.flush()?;
        for name in [WANTED, STAGED] {
            self.db.drop_cf(name).map_err(self.rocks_error("cannot finish the staged snapshot"))?;
        }
        let path = self.path.clone();
        drop(self);
        sync_dir(&path).map_err(|source| StagingProblem::Io { path, source })
    }

    /// Deletes the chunks that the peer does not have.
    fn delete_surplus(&self) -> Result<(), StagingProblem> {
        self.for_each_row(CHUNK_INDEX, None, |digest, _| {
            if self.get(WANTED, digest)?.is_none() {
                let mut batch = WriteBatch::default();
                batch.delete_cf(self.column(CHUNKS), chunk_key(digest));
                batch.delete_cf(self.column(CHUNK_INDEX), digest);
                self.write(batch)?;
            }
            Ok(true)
        })
    }

    fn for_each_missing(
        &self,
        after: Option<&[u8]>,
        mut visit: impl FnMut(&[u8], u64) -> bool,
    ) -> Result<(), StagingProblem> {
        self.for_each_row(WANTED, after, |digest, length| {
            if self.get(CHUNK_INDEX, digest)?.is_some() {
                return Ok(true);
            }
            let length = indexed_length(length).ok_or(StagingProblem::Damaged("the list of chunks"))?;
            Ok(visit(digest, length))
        })
    }

    fn for_each_row(
        &self,
        column: &str,
        after: Option<&[u8]>,
        mut visit: impl FnMut(&[u8], &[u8]) -> Result<bool, StagingProblem>,
    ) -> Result<(), StagingProblem> {
        let mut cursor = self.db.raw_iterator_cf_opt(self.column(column), bulk_read());
        match after {
            Some(after) => cursor.seek([after, &[0]].concat()),
            None => cursor.seek_to_first(),
        }
        while let Some((key, value)) = cursor.item() {
            self.progress.fetch_add(1, Ordering::Relaxed);
            if !visit(key, value)? {
                break;
            }
            cursor.next();
        }
        Ok(cursor.status().map_err(self.rocks_error("cannot read the staged snapshot"))?)
    }

    fn get(&self, column: &str, key: &[u8]) -> Result<Option<Vec<u8>>, StagingProblem> {
        Ok(self.db.get_cf(self.column(column), key).map_err(self.rocks_error("cannot read the staged snapshot"))?)
    }

    fn write(&self, batch: WriteBatch) -> Result<(), StagingProblem> {
        self.progress.fetch_add(1, Ordering::Relaxed);
        Ok(self.db.write_without_wal(batch).map_err(self.rocks_error("cannot write the staged snapshot"))?)
    }

    fn column(&self, name: &str) -> &ColumnFamily {
        self.db.cf_handle(name).expect("every column family is opened with the database")
    }

    fn rocks_error(&self, what: &'static str) -> impl FnOnce(rocksdb::Error) -> StoreProblem + use<> {
        let path = self.path.display().to_string();
        move |source| StoreProblem::Rocks { what, path, source }
    }
}

/// Returns the column family that holds a table's rows during staging.
fn staged_column(table: SnapshotTable) -> &'static str {
    match table {
        SnapshotTable::ChunkIndex => WANTED,
        SnapshotTable::Tables => TABLES,
        SnapshotTable::Meta | SnapshotTable::Unspecified => META,
    }
}

#[cfg(test)]
mod tests;
