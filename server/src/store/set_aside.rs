//! Keeps the data that a recovery gives up. Each folder in `set-aside/` is a complete data directory, which `inspect`
//! and `backup` can read.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use lectern_client::setup::local_operator::STOP_REASON;
use lectern_raft::Identity;
use rocksdb::IteratorMode;
use rocksdb::checkpoint::Checkpoint;

use super::data_dir::{LOCK, entries, io_error};
use super::{
    AUTHORITY_FILE, BACKUP_JOURNAL, DataDir, DataDirError, DiskProblem, INITIAL_STATE, LogDb, STATE_COLUMNS, StateDb,
    StoreProblem, sync_dir,
};

/// The folder in the data directory that holds the copies.
pub(crate) const SET_ASIDE: &str = "set-aside";
/// The folder that is being filled by a move. A repeated move continues there.
const MOVING: &str = "moving";

impl DataDir {
    /// Returns true if the directory holds data from before a recovery.
    pub(crate) fn has_data_set_aside(&self) -> bool {
        entries(&self.root().join(SET_ASIDE)).is_ok_and(|copies| !copies.is_empty())
    }

    /// Returns true if `root` holds a node, or the rest of one after an interrupted [`DataDir::move_aside`].
    pub(crate) fn can_move_aside(root: &Path) -> bool {
        let has_node = root.join("log").is_dir() || root.join(STOP_REASON).exists();
        (root.join(LOCK).is_file() && has_node) || root.join(SET_ASIDE).join(MOVING).is_dir()
    }

    /// Moves the node's files into a new folder, and returns its path. A new node can then use this directory.
    pub(crate) fn move_aside(&self) -> Result<PathBuf, DataDirError> {
        let moving = self.root().join(SET_ASIDE).join(MOVING);
        create_data_dir(&moving)?;
        // The marker keeps the node from starting without some of its files. The log is moved last, because a new node
        // could otherwise be created on top of the old state.
        let marker = self.divergence_marker();
        self.write_file(&marker, b"`lectern-server set-aside` was interrupted; run it again")?;
        let mut paths = entries(self.root())?;
        paths
            .retain(|path| *path != marker && ![LOCK, SET_ASIDE, "lost+found"].iter().any(|name| path.ends_with(name)));
        paths.sort_by_key(|path| *path == self.log());
        for path in paths {
            fs::rename(&path, moving.join(path.file_name().unwrap_or_default())).map_err(io_error(&path))?;
        }
        self.clear_divergence_marker()?;
        let target = self.new_copy_path();
        lectern_base::atomic_file::publish(&moving, &target).map_err(io_error(&target))?;
        self.sync_copy(target)
    }

    /// Copies the node's databases into a new folder, and returns its path. Large files are hard links.
    pub(crate) fn copy_aside(&self, log: &LogDb, state: &StateDb) -> Result<PathBuf, DataDirError> {
        let target = self.new_copy_path();
        create_data_dir(&target)?;
        let copy_of =
            |path: &Path| target.join(path.strip_prefix(self.root()).expect("the path is in the data directory"));
        fs::create_dir(target.join("state")).map_err(io_error(&target))?;
        for (db, path) in [(&state.db, state.path()), (&*log.db, &self.log())] {
            let copied = Checkpoint::new(db).and_then(|checkpoint| checkpoint.create_checkpoint(copy_of(path)));
            copied.map_err(io::Error::other).map_err(io_error(&target))?;
        }
        self.copy_records(&target)?;
        self.sync_copy(target)
    }

    /// Saves an open state whose log or files were deleted, and returns the copy's path. The copy can be backed up, but
    /// not started, because the node's votes and last entries are lost.
    pub(crate) fn rescue(&self, state: &StateDb, identity: &Identity) -> Result<PathBuf, DiskProblem> {
        // If the whole directory is gone, that was probably meant.
        fs::metadata(self.root()).map_err(io_error(self.root()))?;

        let copy = Self::lock(&self.new_copy_path())?;
        copy.write_file(&copy.divergence_marker(), b"it has no log; back it up, and restore that backup")?;
        copy.sweep(INITIAL_STATE)?;

        let path = copy.state(INITIAL_STATE);
        if state.checkpoint(&path).is_err() {
            copy_rows(state, &StateDb::open(&path, state.caches())?)?;
        }

        let meta = StateDb::checkpoint_meta(&path, state.caches())?;
        let log = LogDb::open(&copy.log(), state.caches())?;
        lectern_raft::bootstrap_restored_log(&log, identity, meta.index, meta.term)?;

        self.copy_records(copy.root())?;
        Ok(self.sync_copy(copy.root().into())?)
    }

    fn copy_records(&self, target: &Path) -> Result<(), DataDirError> {
        let records =
            [self.genesis(), self.joined(), self.root().join(BACKUP_JOURNAL), self.root().join(AUTHORITY_FILE)];
        for path in records.iter().filter(|path| path.exists()) {
            fs::copy(path, target.join(path.file_name().unwrap_or_default())).map_err(io_error(path))?;
        }
        Ok(())
    }

    fn new_copy_path(&self) -> PathBuf {
        self.root().join(SET_ASIDE).join(jiff::Timestamp::now().strftime("%Y-%m-%d-%H%M%S%.3f").to_string())
    }

    fn sync_copy(&self, copy: PathBuf) -> Result<PathBuf, DataDirError> {
        for dir in [copy.as_path(), &self.root().join(SET_ASIDE), self.root()] {
            sync_dir(dir).map_err(io_error(dir))?;
        }
        Ok(copy)
    }
}

fn create_data_dir(path: &Path) -> Result<(), DataDirError> {
    DataDir::lock(path).map(drop)
}

/// Copies a state from memory and from its open files, which works even if they have been deleted.
fn copy_rows(from: &StateDb, to: &StateDb) -> Result<(), StoreProblem> {
    let snapshot = from.db.snapshot();
    for name in STATE_COLUMNS {
        for row in snapshot.iterator_cf(from.column(name), IteratorMode::Start) {
            let (key, value) = row.map_err(from.wrap_error("cannot read the state"))?;
            to.db.put_cf(to.column(name), key, value).map_err(to.wrap_error("cannot write the state"))?;
        }
    }
    to.sync()
}
