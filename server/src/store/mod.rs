//! A node's on-disk storage: the data directory, the Raft log, the state, and snapshots.
//!
//! ```text
//! <data>/LOCK               held while a process runs on this directory
//! <data>/genesis.json       the cluster's bootstrap settings (only on the initial nodes)
//! <data>/joined.json        the settings received when joining (only on nodes that joined later)
//! <data>/joining            the incarnation id of a joining node that has no node id yet
//! <data>/operator.key       the key that operators authenticate with when TLS is off
//! <data>/log/               RocksDB: the replica's log and hard state; synced
//! <data>/state/<name>/      RocksDB: the tables, applied index, configuration, hash chain; the log names the one in use
//! <data>/staging/partial/   a snapshot being received from a peer
//! <data>/staging/<id>/      a fully received snapshot that isn't installed yet
//! <data>/snapshots/<id>/    a checkpoint being sent to a peer
//! <data>/backup/            the socket for backup requests, and the checkpoint being backed up
//! <data>/scratch/           temporary files for text extraction
//! <data>/search/            the search index, built from the state
//! <data>/last-scrub         the time of the last scrub that found no damage, in Unix milliseconds
//! <data>/last-purge         the log index of the last finished purge, and its time in Unix milliseconds
//! <data>/last-backup        the time of the last majority-confirmed backup, in Unix milliseconds
//! <data>/backup-journal     the ids of this node's backups
//! <data>/former-cluster.json  the cluster that this node was recovered or restored from
//! <data>/damaged            describes the damage that a scrub found, until a scrub finds none
//! <data>/set-aside/<time>/  a data directory from before a recovery; only the operator deletes it
//! <data>/strayed            explains how the node's data diverged from the cluster's; blocks startup
//! ```
//!
//! Invariants:
//! * The state database has no write-ahead log. After a crash, unflushed changes are replayed from the Raft log. The
//!   state is therefore flushed before the Raft log is compacted (trap 24 in `server/raft/tests/README.md`).
//! * The tables, applied index, configuration and hash chain are updated in one atomic batch.
//! * A node switches to an installed snapshot with one synced batch in `log/`, which names the new state directory.
//!   Unreferenced directories are deleted at startup. Only a partly received snapshot is kept for a while, so that the
//!   transfer can resume.
//! * A chunk and its entry in the chunk index are always written and deleted together.

mod blob_files;
mod caches;
mod data_dir;
mod library;
mod log_db;
mod open;
mod presence;
mod purge;
mod record_cache;
mod record_files;
mod rocks_scan;
mod scrub;
mod set_aside;
mod snapshot_rows;
mod snapshot_source;
mod staging;
mod state_db;
mod stopped;
#[cfg(test)]
pub(crate) mod testing;
mod torn_tail;
mod write_limit;

use std::borrow::Cow;
use std::path::Path;

use lectern_raft::REPLACE_NODE;

pub use caches::Caches;
pub(crate) use data_dir::{AUTHORITY_FILE, BACKUP, BACKUP_JOURNAL, LAST_BACKUP, SCRATCH, SEARCH, other_user};
pub use data_dir::{DataDir, DataDirError, LOG_RESERVE_BYTES, disk_space, sync_dir};
pub use library::RocksVersion;
pub(crate) use library::{log_library, require_known_format};
pub use log_db::LogDb;
pub use open::{DiskProblem, NodeDisk};
pub(crate) use presence::{LogPresence, is_database_missing};
pub(crate) use purge::{Pace, PurgeError, wait_until};
pub(crate) use scrub::{LOG_COLUMNS, STATE_COLUMNS, ScrubCopy, ScrubProblem, logs, scrub_log};
pub(crate) use set_aside::SET_ASIDE;
pub use snapshot_rows::{RowPosition, RowsSummary, resume_position};
pub use snapshot_source::SnapshotSource;
pub use staging::{ListedChunk, Staging, StagingProblem};
pub use state_db::{AppliedMeta, INITIAL_STATE, StateDb, StateRead, StateWrite};
pub use stopped::StoppedNode;

/// An error opening or using a database.
#[derive(Debug, thiserror::Error)]
pub enum StoreProblem {
    /// RocksDB returned an error.
    #[error("{what} in {path}: {source}{}", advice(source))]
    Rocks {
        /// A description of the operation that failed.
        what: &'static str,
        /// The path of the database.
        path: String,
        /// RocksDB's error.
        source: rocksdb::Error,
    },
    /// Stored data is missing or can't be decoded.
    #[error("{what} in {path} cannot be read: {}", REPLACE_NODE)]
    Damaged {
        /// A description of the damaged data.
        what: &'static str,
        /// The path of the database.
        path: String,
    },
    /// The server has the system's RocksDB, and a newer one wrote the database.
    #[error(
        "{path} has the newer format of RocksDB {data}, but this server was built with the system's RocksDB {library}. \
         The data is unchanged. Use the server from a package, or build it with ROCKSDB_COMPILE=1"
    )]
    NewerFormat {
        /// The path of the database.
        path: String,
        /// The version that wrote the database.
        data: RocksVersion,
        /// The version of the system's library.
        library: RocksVersion,
    },
}

impl StoreProblem {
    /// Returns a closure for `map_err` that adds `what` and the database's path to a RocksDB error.
    fn rocks(what: &'static str, path: &Path) -> impl Fn(rocksdb::Error) -> Self + Copy {
        move |source| Self::Rocks { what, path: path.display().to_string(), source }
    }

    /// Returns true if the error was caused by corrupt data on disk.
    pub(crate) fn is_damage(&self) -> bool {
        match self {
            Self::Rocks { source, .. } => source.as_ref().contains("Corruption"),
            Self::Damaged { .. } => true,
            Self::NewerFormat { .. } => false,
        }
    }

    /// Returns true if the error was caused by a full disk.
    pub(crate) fn is_full(&self) -> bool {
        matches!(self, Self::Rocks { source, .. } if source.as_ref().contains("No space left"))
    }

    /// Returns the error message without the recovery advice. That advice only applies if the node can't run without
    /// the affected database.
    pub(crate) fn message_without_advice(&self) -> String {
        match self {
            Self::Rocks { what, path, source } => format!("{what} in {path}: {source}"),
            Self::Damaged { what, path } => format!("{what} in {path} cannot be read"),
            Self::NewerFormat { .. } => self.to_string(),
        }
    }
}

/// Creates a write batch with room for `rows` rows, whose keys and values have `bytes` in all. A batch that grows
/// copies the file chunks that it already holds.
fn batch_for(rows: usize, bytes: usize) -> rocksdb::WriteBatch {
    // These leave room for each row's lengths and index row, and for the batch's metadata.
    const ROW_OVERHEAD: usize = 64;
    const BATCH_OVERHEAD: usize = 1 << 10;
    rocksdb::WriteBatch::with_capacity_bytes(bytes + rows * ROW_OVERHEAD + BATCH_OVERHEAD)
}

/// Returns advice to append to a RocksDB error message, with a leading space. Returns an empty string if there is none.
fn advice(error: &rocksdb::Error) -> Cow<'static, str> {
    let text = error.as_ref();
    if text.contains("No space left") {
        " (the disk is full; free some space on it, and start again; nothing acknowledged is lost)".into()
    } else if text.contains("Corruption") {
        format!(" (the disk returned damaged data: {REPLACE_NODE})").into()
    } else if let Some(advice) = crate::descriptors::advice(text) {
        advice.into()
    } else if text.contains("Permission denied") || text.contains("Read-only file system") {
        " (this user can't write there)".into()
    } else {
        "".into()
    }
}

/// Formats a RocksDB error, followed by any advice on how to fix it.
pub(crate) fn describe(error: &rocksdb::Error) -> String {
    format!("{error}{}", advice(error))
}
