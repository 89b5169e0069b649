//! Locks a node's data directory and opens its log.

use std::path::Path;

use lectern_raft::{Identity, OpenError};

use super::{Caches, DataDir, DataDirError, INITIAL_STATE, LogDb, StoreProblem, disk_space};

/// The amount of free space that is always enough to open both databases. On startup, the log database flushes its
/// write-ahead log, and the state database flushes the replayed entries.
const STARTUP_FREE_BYTES: u64 = 128 << 20;

/// An error using a node's storage. The message explains the problem and how to fix it.
#[derive(Debug, thiserror::Error)]
pub enum DiskProblem {
    /// The data directory can't be used.
    #[error(transparent)]
    DataDir(#[from] DataDirError),
    /// A database can't be opened or used.
    #[error(transparent)]
    Store(#[from] StoreProblem),
    /// The Raft log can't be loaded.
    #[error(transparent)]
    Log(#[from] OpenError),
}

/// A locked data directory and its open Raft log.
pub struct NodeDisk {
    /// The locked data directory.
    pub data: DataDir,
    /// The Raft log.
    pub log: LogDb,
    /// The identity of the node that owns the log, or `None` if the node hasn't been initialized.
    pub identity: Option<Identity>,
}

impl NodeDisk {
    /// Locks the directory and opens its log, creating both if necessary.
    pub fn open(root: &Path, caches: &Caches) -> Result<Self, DiskProblem> {
        let data = DataDir::lock(root)?;
        free_disk_space(&data, caches, || is_low_on_space(disk_space(root)))?;
        let log = LogDb::open(&data.log(), caches)?;
        let identity = lectern_raft::load_identity(&log)?;
        Ok(Self { data, log, identity })
    }
}

/// Frees disk space if little is left, since the log and the state can't be opened on a full disk. Only deletes files
/// that can be recreated, such as snapshots that were never installed and old backup checkpoints. The search index is
/// deleted last, because it is slow to rebuild.
fn free_disk_space(data: &DataDir, caches: &Caches, is_low: impl Fn() -> bool) -> Result<(), DataDirError> {
    if !is_low() {
        return Ok(());
    }
    // Ignore errors here. The caller opens the log next, and will report any error.
    let Ok(log) = LogDb::open_read_only(&data.log(), caches) else { return Ok(()) };
    let Ok(state) = lectern_raft::state_directory(&log) else { return Ok(()) };
    data.sweep_all(state.as_deref().unwrap_or(INITIAL_STATE))?;
    if is_low() { data.delete_index() } else { Ok(()) }
}

/// Returns true if there may be too little free space to start. A total of 0 means that the disk size is unknown.
fn is_low_on_space((free, total): (u64, u64)) -> bool {
    total > 0 && free < STARTUP_FREE_BYTES
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;
    use std::fs;

    use super::*;
    use crate::store::testing::{bootstrap_node, caches};

    #[test]
    fn only_disposable_files_are_deleted_when_space_is_low() {
        let temp = tempfile::tempdir().unwrap();
        bootstrap_node(temp.path());
        let (data, caches) = (DataDir::lock(temp.path()).unwrap(), caches());
        let directories = [
            data.state(INITIAL_STATE),
            temp.path().join("search"),
            data.state("NEVERSWITCHEDTO"),
            data.partial(),
            data.snapshot("ONITSWAYOUT"),
            temp.path().join("backup/OFANEARLIERLIFE"),
            temp.path().join("scratch"),
        ];
        for directory in &directories {
            fs::create_dir_all(directory).unwrap();
            fs::write(directory.join("CURRENT"), "").unwrap();
        }
        let remaining = |is_low: &dyn Fn() -> bool| {
            free_disk_space(&data, &caches, is_low).unwrap();
            directories.each_ref().map(|directory| directory.exists())
        };
        assert_eq!(remaining(&|| is_low_on_space((STARTUP_FREE_BYTES, 1 << 40))), [true; 7]);
        assert_eq!(remaining(&|| is_low_on_space((0, 0))), [true; 7], "unknown disk space doesn't count as low");
        let low_once = Cell::new(true);
        assert_eq!(remaining(&|| low_once.replace(false)), [true, true, false, false, false, false, false]);
        assert_eq!(
            remaining(&|| is_low_on_space((STARTUP_FREE_BYTES - 1, 1 << 40))),
            [true, false, false, false, false, false, false]
        );
    }
}
