//! Scrubbing reads all data on disk to detect corruption. A scrub works in small steps, so that it can be throttled.
//!
//! Tables are read through RocksDB with checksum verification, from a separate checkpoint. The checkpoint uses hard
//! links, so it shares the database's bytes on disk. Reading the checkpoint also bypasses the node's caches, which may
//! hold good copies of blocks that have since been corrupted. Each chunk is hashed, and the hash is compared with the
//! digest in the chunk's key. Write-ahead logs and manifests are checked record by record, since RocksDB only reads
//! them at startup.

use std::io;
use std::path::{Path, PathBuf};

use rocksdb::checkpoint::Checkpoint;
use rocksdb::{ColumnFamilyDescriptor, DB, DEFAULT_COLUMN_FAMILY_NAME};

use super::record_files::{Damage, check_blob_file, check_log, files, is_blob_file, is_log};
use super::state_db::{CHUNK_INDEX, CHUNKS, META, TABLES, bulk_read, columns};
use super::{Caches, LogDb, StateDb};

/// The size of a scrub's own cache, which holds table indexes.
const CACHE_BYTES: usize = 8 << 20;
pub(crate) const LOG_COLUMNS: [&str; 1] = [DEFAULT_COLUMN_FAMILY_NAME];
/// The column families to scrub in the state database, in order.
pub(crate) const STATE_COLUMNS: [&str; 4] = [META, TABLES, CHUNK_INDEX, CHUNKS];
/// The offset of the digest in a chunk's key, after the one-byte table prefix.
const DIGEST_OFFSET: usize = 1;

/// An error that stops a scrub.
#[derive(Debug, thiserror::Error)]
pub enum ScrubProblem {
    /// The data on disk is corrupt.
    #[error("{} is damaged on the disk: {}", .0.path.display(), .0.problem)]
    Damaged(Damage),
    /// A file or database couldn't be read.
    #[error("cannot read {path}: {problem}")]
    Unreadable {
        /// The affected file or directory.
        path: PathBuf,
        /// The error message from the OS or RocksDB.
        problem: String,
    },
}

/// The result of successfully scrubbing a range of rows.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ScrubStep {
    pub(crate) bytes: usize,
    /// The last key read. The next step continues after this key. `None` at the end of the column family.
    pub(crate) last_key: Option<Vec<u8>>,
}

/// A read-only checkpoint of a database, used for scrubbing. It is deleted on drop.
pub(crate) struct ScrubCopy {
    /// The open checkpoint. Only `None` during construction and drop.
    db: Option<DB>,
    dir: PathBuf,
    /// The directory of the original database.
    source_dir: PathBuf,
}

impl StateDb {
    /// Creates a checkpoint of the state in `dir` for scrubbing.
    pub(crate) fn scrub_copy(&self, dir: &Path) -> Result<ScrubCopy, ScrubProblem> {
        let caches = Caches::new(CACHE_BYTES, CACHE_BYTES);
        ScrubCopy::new(&self.db, dir, &caches, columns(&caches))
    }
}

impl LogDb {
    /// Creates a checkpoint of the log in `dir` for scrubbing.
    pub(crate) fn scrub_copy(&self, dir: &Path) -> Result<ScrubCopy, ScrubProblem> {
        let caches = Caches::new(CACHE_BYTES, CACHE_BYTES);
        let column = ColumnFamilyDescriptor::new(DEFAULT_COLUMN_FAMILY_NAME, caches.table_options());
        ScrubCopy::new(&self.db, dir, &caches, vec![column])
    }
}

impl ScrubCopy {
    fn new(
        source: &DB,
        dir: &Path,
        caches: &Caches,
        columns: Vec<ColumnFamilyDescriptor>,
    ) -> Result<Self, ScrubProblem> {
        let mut copy = Self { db: None, dir: dir.into(), source_dir: source.path().into() };
        copy.delete();
        let made = Checkpoint::new(source).and_then(|checkpoint| checkpoint.create_checkpoint(dir));
        made.map_err(|error| copy.classify_error(error.as_ref()))?;
        let opened = DB::open_cf_descriptors_read_only(&caches.read_only_options(), dir, columns, false);
        copy.db = Some(opened.map_err(|error| copy.classify_error(error.as_ref()))?);
        Ok(copy)
    }

    /// Verifies about `max_bytes` of rows in a column family, starting after the key `after`.
    pub(crate) fn read(&self, column: &str, after: Option<&[u8]>, max_bytes: usize) -> Result<ScrubStep, ScrubProblem> {
        let db = self.db.as_ref().expect("the database is open until drop");
        let handle = db.cf_handle(column).expect("every column family is opened with the database");
        let mut cursor = db.raw_iterator_cf_opt(handle, bulk_read());
        match after {
            Some(after) => cursor.seek([after, &[0]].concat()),
            None => cursor.seek_to_first(),
        }
        let mut step = ScrubStep::default();
        while let Some((key, value)) = cursor.item() {
            if column == CHUNKS && blake3::hash(value).as_bytes()[..] != key[DIGEST_OFFSET..] {
                let problem = "a chunk in it does not match its digest".into();
                return Err(ScrubProblem::Damaged(Damage { path: self.source_dir.clone(), problem }));
            }
            step.bytes += key.len() + value.len();
            if step.bytes >= max_bytes {
                step.last_key = Some(key.to_vec());
                break;
            }
            cursor.next();
        }
        cursor.status().map_err(|error| self.classify_error(error.as_ref()))?;
        Ok(step)
    }

    /// Looks up the first and last key of every table file. This reads the bloom filters, which a scan doesn't touch.
    pub(crate) fn check_filters(&self) -> Result<(), ScrubProblem> {
        let db = self.db.as_ref().expect("the database is open until drop");
        let failed = |error: rocksdb::Error| self.classify_error(error.as_ref());
        for file in db.live_files().map_err(failed)? {
            let handle =
                db.cf_handle(&file.column_family_name).expect("every column family is opened with the database");
            for key in file.start_key.into_iter().chain(file.end_key) {
                db.get_pinned_cf_opt(handle, key, &bulk_read()).map_err(failed)?;
            }
        }
        Ok(())
    }

    /// Converts a RocksDB error message to a scrub error that names the affected file in the original database.
    fn classify_error(&self, problem: &str) -> ScrubProblem {
        let (copy, source) = (self.dir.display().to_string(), self.source_dir.display().to_string());
        let problem = problem.replace(&copy, &source);
        if !problem.contains("Corruption") {
            return ScrubProblem::Unreadable { path: self.source_dir.clone(), problem };
        }
        if let Some(path) = problem.split_whitespace().find(|word| word.starts_with(&source)) {
            return ScrubProblem::Damaged(Damage { path: path.trim_end_matches(':').into(), problem });
        }
        // RocksDB doesn't report which blob file is damaged, so check each one.
        for path in files(&self.source_dir, is_blob_file).unwrap_or_default() {
            if let Ok(Some(damage)) = check_blob_file(&path, |_| ()) {
                return ScrubProblem::Damaged(damage);
            }
        }
        ScrubProblem::Damaged(Damage { path: self.source_dir.clone(), problem })
    }

    fn delete(&self) {
        if let Err(problem) = std::fs::remove_dir_all(&self.dir)
            && problem.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(path = %self.dir.display(), %problem, "could not delete a directory");
        }
    }
}

impl Drop for ScrubCopy {
    fn drop(&mut self) {
        self.db = None;
        self.delete();
    }
}

/// Lists the write-ahead logs and manifests in a database directory.
pub(crate) fn logs(dir: &Path) -> Result<Vec<PathBuf>, ScrubProblem> {
    match files(dir, is_log) {
        Ok(found) => Ok(found),
        // The directory is gone if the state has just been replaced.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
        Err(error) => Err(unreadable(dir, &error)),
    }
}

/// Verifies a write-ahead log or manifest. Reports the number of bytes read to `on_read`.
pub(crate) fn scrub_log(path: &Path, on_read: impl FnMut(usize)) -> Result<(), ScrubProblem> {
    match check_log(path, on_read) {
        Ok(None) => Ok(()),
        Ok(Some(damage)) => Err(ScrubProblem::Damaged(damage)),
        Err(error) => Err(unreadable(path, &error)),
    }
}

fn unreadable(path: &Path, error: &io::Error) -> ScrubProblem {
    ScrubProblem::Unreadable { path: path.into(), problem: error.to_string() }
}

#[cfg(test)]
mod tests;
