//! The data directory: its layout, locking and cleanup.

use std::fs::{self, DirBuilder, File, TryLockError};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

/// The disk space that incoming snapshots must leave free for the log. A node stops if it can't write its log.
pub const LOG_RESERVE_BYTES: u64 = 32 << 20;
/// How long a partly received snapshot is kept after data stops arriving.
const PARTIAL_MAX_AGE: Duration = Duration::from_hours(1);
/// The mode of a directory that only its owner can access.
const PRIVATE_MODE: u32 = 0o700;
pub(super) const LOCK: &str = "LOCK";
const STAGING: &str = "staging";
const PARTIAL: &str = "partial";
/// The directory for the backup socket and the checkpoint being backed up.
pub(crate) const BACKUP: &str = "backup";
/// The file that stores the time of the last majority-confirmed backup.
pub(crate) const LAST_BACKUP: &str = "last-backup";
/// The file that lists the ids of the node's backups.
pub(crate) const BACKUP_JOURNAL: &str = "backup-journal";
/// The file with the fingerprint of the node's CA, for commands that are only given its data directory.
pub(crate) const AUTHORITY_FILE: &str = "authority";
/// The directory for temporary files during text extraction.
pub(crate) const SCRATCH: &str = "scratch";
pub(crate) const SEARCH: &str = "search";

/// A data directory locked by this process.
#[derive(Debug)]
pub struct DataDir {
    root: PathBuf,
    _lock: File,
}

/// An error using the data directory.
#[derive(Debug, thiserror::Error)]
pub enum DataDirError {
    /// Another process has locked the directory.
    #[error("another lectern-server is using the data directory {0}; stop it, or give this one another directory")]
    Locked(PathBuf),
    /// The directory holds a node that runs as a different user.
    #[error(
        "the node in {path} runs as user {owner}, who could not use files that another user creates there; run this as \
         that user, with `sudo -u '#{owner}'`"
    )]
    OtherUser {
        /// The data directory.
        path: PathBuf,
        /// The owner's numeric user id.
        owner: u32,
    },
    /// A file system operation failed.
    #[error("cannot use the data directory {path}: {source}")]
    Io {
        /// The affected file or directory.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
}

/// Creates a directory that only its owner can access, since it will hold password hashes, grades and students' work.
/// The permissions of an existing directory are only tightened if it is empty or already belongs to a node.
fn make_private(root: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(PRIVATE_MODE).create(root)?;
    let mut permissions = fs::metadata(root)?.permissions();
    let is_node_or_empty = root.join(LOCK).exists() || fs::read_dir(root)?.next().is_none();
    if is_node_or_empty && permissions.mode() & 0o077 != 0 {
        permissions.set_mode(PRIVATE_MODE);
        fs::set_permissions(root, permissions)?;
    }
    Ok(())
}

/// Returns the id of the user who owns `file` in `root`. Returns `None` if files created by this process would have
/// that same owner.
pub(crate) fn other_user(root: &Path, file: &str) -> Option<u32> {
    let owner = fs::metadata(root.join(file)).ok()?.uid();
    // Compare with the owner of a new file rather than with this process's user id, because some file systems assign
    // all files to one user.
    let new_file_owner = tempfile::tempfile_in(root).and_then(|file| file.metadata()).ok()?.uid();
    (new_file_owner != owner).then_some(owner)
}

pub(super) fn io_error(path: &Path) -> impl FnOnce(io::Error) -> DataDirError {
    let path = path.to_path_buf();
    move |source| DataDirError::Io { path, source }
}

impl DataDir {
    /// Locks the directory exclusively, creating it if necessary. The lock is released on drop.
    pub fn lock(root: &Path) -> Result<Self, DataDirError> {
        make_private(root).map_err(io_error(root))?;
        if let Some(owner) = other_user(root, LOCK) {
            return Err(DataDirError::OtherUser { path: root.to_path_buf(), owner });
        }
        let path = root.join(LOCK);
        let lock = File::options().create(true).truncate(false).write(true).open(&path).map_err(io_error(&path))?;
        match lock.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => return Err(DataDirError::Locked(root.to_path_buf())),
            Err(TryLockError::Error(source)) => return Err(DataDirError::Io { path, source }),
        }
        Ok(Self { root: root.to_path_buf(), _lock: lock })
    }

    /// Takes a shared lock on an existing node's directory, for read-only access. Writes nothing. Returns `None` if
    /// there is no node in the directory.
    pub fn lock_shared(root: &Path) -> Result<Option<Self>, DataDirError> {
        let path = root.join(LOCK);
        let lock = match File::open(&path) {
            Ok(lock) => lock,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(source) => return Err(DataDirError::Io { path, source }),
        };
        match lock.try_lock_shared() {
            Ok(()) => Ok(Some(Self { root: root.to_path_buf(), _lock: lock })),
            Err(TryLockError::WouldBlock) => Err(DataDirError::Locked(root.to_path_buf())),
            Err(TryLockError::Error(source)) => Err(DataDirError::Io { path, source }),
        }
    }

    /// Waits until all shared locks on the directory are released, calling `pause` between checks. Doesn't wait for an
    /// exclusive lock.
    pub fn wait_for_readers(root: &Path, mut pause: impl FnMut()) -> Result<(), DataDirError> {
        let path = root.join(LOCK);
        let lock = match File::options().read(true).write(true).open(&path) {
            Ok(lock) => lock,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            Err(source) => return Err(DataDirError::Io { path, source }),
        };
        while matches!(lock.try_lock(), Err(TryLockError::WouldBlock)) && lock.try_lock_shared().is_ok() {
            lock.unlock().map_err(io_error(&path))?;
            pause();
        }
        Ok(())
    }

    /// Returns the path of the data directory.
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Returns the directory of the Raft log.
    pub fn log(&self) -> PathBuf {
        self.root.join("log")
    }

    /// Returns the state directory with the given name.
    pub fn state(&self, name: &str) -> PathBuf {
        self.root.join("state").join(name)
    }

    /// Returns the directory for the snapshot being received from a peer.
    pub fn partial(&self) -> PathBuf {
        self.root.join(STAGING).join(PARTIAL)
    }

    /// Returns the directory for a fully received snapshot that isn't installed yet.
    pub fn staging(&self, id: &str) -> PathBuf {
        self.root.join(STAGING).join(id)
    }

    /// Marks the partial snapshot as complete, by durably renaming it to `id`.
    pub fn complete_partial(&self, id: &str) -> io::Result<()> {
        lectern_base::atomic_file::publish(&self.partial(), &self.staging(id))
    }

    /// Turns a snapshot that was not installed into the partial snapshot, so that the next leader needn't send its files
    /// again. Fails if there is no such snapshot, or if another transfer has begun.
    pub(crate) fn reuse_staged(&self, id: &str) -> io::Result<()> {
        fs::rename(self.staging(id), self.partial())
    }

    /// Returns true if a complete snapshot waits for the replica's decision.
    pub(crate) fn has_staged(&self) -> bool {
        entries(&self.root.join(STAGING)).is_ok_and(|all| all.iter().any(|path| !path.ends_with(PARTIAL)))
    }

    /// Deletes the partial snapshot. Must not be called while a snapshot is being received.
    pub fn delete_partial(&self) -> io::Result<()> {
        remove_if_exists(&self.partial())
    }

    /// Deletes the partial snapshot if no data has arrived for a long time. Must not be called while a snapshot is
    /// being received.
    pub fn drop_stale_partial(&self) -> io::Result<()> {
        let partial = self.partial();
        if partial.exists() && !is_recent(&partial) {
            tracing::info!(path = %partial.display(), "deleting an unfinished snapshot that is no longer needed");
            remove(&partial)?;
        }
        Ok(())
    }

    /// Returns the directory for a checkpoint being sent to a peer.
    pub fn snapshot(&self, id: &str) -> PathBuf {
        self.root.join("snapshots").join(id)
    }

    /// Returns the path of the file with the cluster's bootstrap settings.
    pub fn genesis(&self) -> PathBuf {
        self.root.join("genesis.json")
    }

    /// Returns the path of the file with the settings this node received when it joined the cluster.
    pub fn joined(&self) -> PathBuf {
        self.root.join("joined.json")
    }

    /// Returns the path of the file that stores this node's incarnation id while it joins.
    pub fn joining(&self) -> PathBuf {
        self.root.join("joining")
    }

    /// Returns the path of the key that operators authenticate with when TLS is off.
    pub fn operator_key(&self) -> PathBuf {
        self.root.join(lectern_rpc::proof::OPERATOR_KEY_FILE)
    }

    /// Returns the path of the file that stores the time of the last successful scrub.
    pub fn last_scrub(&self) -> PathBuf {
        self.root.join("last-scrub")
    }

    /// Returns the path of the file with the events that this node has witnessed.
    pub(crate) fn journal(&self) -> PathBuf {
        self.root.join("events")
    }

    /// Returns the path of the file that describes the damage that a scrub found.
    pub(crate) fn damage_marker(&self) -> PathBuf {
        self.root.join("damaged")
    }

    /// The file with the index and time of the last finished purge.
    pub fn last_purge(&self) -> PathBuf {
        self.root.join("last-purge")
    }

    /// Lists the temporary copies of data: checkpoints, received snapshots, and documents whose text is being
    /// extracted.
    pub(crate) fn temporary_copies(&self) -> Result<Vec<PathBuf>, DataDirError> {
        let mut copies = Vec::new();
        for folder in [STAGING, "snapshots", BACKUP, SCRATCH].map(|name| self.root.join(name)) {
            if folder.exists() {
                // Skip the backup socket, which is neither a file nor a directory.
                copies.extend(entries(&folder)?.into_iter().filter(|path| path.is_dir() || path.is_file()));
            }
        }
        Ok(copies)
    }

    /// Lists the state directories, including those that a snapshot has replaced or is about to replace.
    pub(crate) fn states(&self) -> Result<Vec<PathBuf>, DataDirError> {
        entries(&self.root.join("state"))
    }

    /// Returns the path of the marker file that is written when this node's data has diverged from the cluster's. The
    /// file contains the reason for the divergence. The node can't start while the file exists.
    pub fn divergence_marker(&self) -> PathBuf {
        self.root.join(lectern_client::setup::local_operator::STOP_REASON)
    }

    /// Returns the path of the marker which says that this node had a quorum after the recovery that began `epoch`.
    pub(crate) fn outlived_marker(&self, epoch: u64) -> PathBuf {
        self.root.join(format!("outlived-recovery-{epoch}"))
    }

    /// Removes the divergence marker, so that the node can start with its own data again.
    pub fn clear_divergence_marker(&self) -> Result<(), DataDirError> {
        let path = self.divergence_marker();
        remove_if_exists(&path).map_err(io_error(&path))
    }

    /// Creates the subdirectories, and deletes all states, staged snapshots and checkpoints except the state named
    /// `keep`. A recent partial snapshot is also kept, so that the next transfer can reuse its data.
    pub fn sweep(&self, keep: &str) -> Result<(), DataDirError> {
        for parent in ["state", STAGING, "snapshots"] {
            let parent_path = self.root.join(parent);
            fs::create_dir_all(&parent_path).map_err(io_error(&parent_path))?;
            let kept = match parent {
                "state" => Some(self.state(keep)),
                STAGING => self.recent_partial()?,
                _ => None,
            };
            for path in entries(&parent_path)? {
                if Some(&path) != kept.as_ref() {
                    tracing::info!(path = %path.display(), "deleting files that are not in use");
                    remove(&path).map_err(io_error(&path))?;
                }
            }
        }
        Ok(())
    }

    /// Like `sweep`, but also deletes the partial snapshot and the backup and scratch directories. Used when the disk
    /// is full.
    pub fn sweep_all(&self, keep: &str) -> Result<(), DataDirError> {
        self.sweep(keep)?;
        for path in [self.partial(), self.root.join(BACKUP), self.root.join(SCRATCH)] {
            remove_if_exists(&path).map_err(io_error(&path))?;
        }
        Ok(())
    }

    /// Deletes the search index.
    pub fn delete_index(&self) -> Result<(), DataDirError> {
        let index = self.root.join(SEARCH);
        remove_if_exists(&index).map_err(io_error(&index))
    }

    /// Returns the partial snapshot if it can be resumed. If no partial snapshot exists, a complete snapshot that was
    /// never installed becomes the partial snapshot.
    fn recent_partial(&self) -> Result<Option<PathBuf>, DataDirError> {
        let partial = self.partial();
        let usable = |path: &Path| path.join("CURRENT").is_file() && is_recent(path);
        if !partial.exists()
            && let Some(complete) = entries(&self.root.join(STAGING))?.into_iter().find(|path| usable(path))
        {
            fs::rename(&complete, &partial).map_err(io_error(&complete))?;
        }
        Ok(usable(&partial).then_some(partial))
    }

    /// Durably moves the received snapshot `id` to the state directory named `id`. The log doesn't refer to that
    /// directory yet.
    pub fn promote_staged(&self, id: &str) -> io::Result<PathBuf> {
        let state = self.state(id);
        fs::create_dir_all(self.root.join("state"))?;
        lectern_base::atomic_file::publish(&self.staging(id), &state)?;
        Ok(state)
    }

    /// Atomically and durably writes a file directly inside the data directory. Only the owner can read the file.
    pub fn write_file(&self, path: &Path, contents: &[u8]) -> Result<(), DataDirError> {
        lectern_base::atomic_file::write(path, contents, 0o600).map_err(io_error(path))
    }
}

/// Returns the available and total bytes of the file system containing `path`, or zeros if they are unknown.
pub fn disk_space(path: &Path) -> (u64, u64) {
    let Ok(fs) = rustix::fs::statvfs(path) else { return (0, 0) };
    let free = fs.f_bavail.saturating_mul(fs.f_frsize);
    // Some file systems make inodes as they go, and report none.
    let free_inodes = (fs.f_files > 0).then_some(fs.f_favail);
    (usable(free, free_inodes), fs.f_blocks.saturating_mul(fs.f_frsize))
}

/// Counts the last inodes as space, so that a node refuses files before it can't create one.
fn usable(free_bytes: u64, free_inodes: Option<u64>) -> u64 {
    const FEW_INODES: u64 = 8192;
    const BYTES_PER_INODE: u64 = 128 << 10;

    match free_inodes {
        Some(inodes) if inodes < FEW_INODES => free_bytes.min(inodes * BYTES_PER_INODE),
        _ => free_bytes,
    }
}

/// Syncs a directory, so that changes to its entries survive a crash.
pub fn sync_dir(path: &Path) -> io::Result<()> {
    File::open(path)?.sync_all()
}

pub(super) fn entries(path: &Path) -> Result<Vec<PathBuf>, DataDirError> {
    let listed = fs::read_dir(path).and_then(|entries| entries.map(|entry| Ok(entry?.path())).collect());
    listed.map_err(io_error(path))
}

/// Returns true if the directory was modified within `PARTIAL_MAX_AGE`.
fn is_recent(path: &Path) -> bool {
    let changed = fs::metadata(path).and_then(|metadata| metadata.modified());
    // If the clock was set back, the directory's modification time may be in the future. Treat such a directory as
    // recent.
    changed.is_ok_and(|changed| SystemTime::now().duration_since(changed).unwrap_or_default() < PARTIAL_MAX_AGE)
}

fn remove(path: &Path) -> io::Result<()> {
    if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }
}

fn remove_if_exists(path: &Path) -> io::Result<()> {
    if path.exists() { remove(path) } else { Ok(()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn last_inodes_count_as_space() {
        let terabyte = 1 << 40;

        assert_eq!(usable(terabyte, Some(8)), 1 << 20);
        assert_eq!(usable(terabyte, Some(100_000)), terabyte);
        assert_eq!(usable(terabyte, None), terabyte);
    }

    #[test]
    fn lock_is_exclusive() {
        let temp = tempfile::tempdir().unwrap();
        let held = DataDir::lock(temp.path()).unwrap();
        assert!(matches!(DataDir::lock(temp.path()), Err(DataDirError::Locked(_))));
        drop(held);
        DataDir::lock(temp.path()).unwrap();
    }

    #[test]
    fn locking_makes_node_directory_private() {
        let temp = tempfile::tempdir().unwrap();
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        let open_to_all = |path: &Path| fs::set_permissions(path, fs::Permissions::from_mode(0o755)).unwrap();
        let (new, empty, other) = (temp.path().join("new/node"), temp.path().join("found"), temp.path().join("other"));
        drop(DataDir::lock(&new).unwrap());
        assert_eq!(mode(&new), PRIVATE_MODE);
        open_to_all(&new);
        drop(DataDir::lock(&new).unwrap());
        assert_eq!(mode(&new), PRIVATE_MODE, "an existing node directory is made private");
        fs::create_dir(&empty).unwrap();
        open_to_all(&empty);
        drop(DataDir::lock(&empty).unwrap());
        assert_eq!(mode(&empty), PRIVATE_MODE, "empty");
        fs::create_dir(&other).unwrap();
        fs::write(other.join("letters"), "").unwrap();
        open_to_all(&other);
        drop(DataDir::lock(&other).unwrap());
        assert_eq!(mode(&other), 0o755, "an unrelated directory keeps its mode");
    }

    #[test]
    fn lock_rejects_another_users_directory() {
        use std::os::unix::fs::{chown, symlink};
        let temp = tempfile::tempdir().unwrap();
        drop(DataDir::lock(temp.path()).unwrap());
        let lock = temp.path().join(LOCK);
        // Only root can change a file's owner. When not running as root, create a symlink to a path that root owns
        // instead.
        if chown(&lock, Some(12_345), None).is_err() {
            fs::remove_file(&lock).unwrap();
            symlink("/", &lock).unwrap();
        }
        let refused = DataDir::lock(temp.path()).unwrap_err().to_string();
        assert!(refused.contains("sudo -u '#"), "{refused}");
    }

    #[test]
    fn shared_lock_is_taken_without_writing_or_waiting() {
        let temp = tempfile::tempdir().unwrap();
        assert!(DataDir::lock_shared(temp.path()).unwrap().is_none());
        assert_eq!(fs::read_dir(temp.path()).unwrap().count(), 0);
        let held = DataDir::lock(temp.path()).unwrap();
        assert!(matches!(DataDir::lock_shared(temp.path()), Err(DataDirError::Locked(_))));
        drop(held);
        let reader = DataDir::lock_shared(temp.path()).unwrap();
        assert!(matches!(DataDir::lock(temp.path()), Err(DataDirError::Locked(_))));
        drop(reader);
    }

    #[test]
    fn startup_waits_only_for_shared_locks() {
        fn never() {
            panic!("there is nobody to wait for");
        }
        let temp = tempfile::tempdir().unwrap();
        DataDir::wait_for_readers(temp.path(), never).unwrap();
        let held = DataDir::lock(temp.path()).unwrap();
        DataDir::wait_for_readers(temp.path(), never).unwrap();
        drop(held);
        let open_reader = || DataDir::lock_shared(temp.path()).unwrap();
        let (mut readers, mut pauses) = (vec![open_reader(), open_reader()], 0);
        DataDir::wait_for_readers(temp.path(), || {
            readers.pop();
            pauses += 1;
        })
        .unwrap();
        assert_eq!(pauses, 2);
        DataDir::lock(temp.path()).unwrap();
    }

    #[test]
    fn sweep_keeps_only_named_state() {
        let temp = tempfile::tempdir().unwrap();
        let dir = DataDir::lock(temp.path()).unwrap();
        for path in [dir.state("kept"), dir.state("old"), dir.staging("half"), dir.snapshot("out")] {
            fs::create_dir_all(path.join("inside")).unwrap();
        }
        dir.sweep("kept").unwrap();
        assert!(dir.state("kept").join("inside").is_dir());
        assert!(!dir.state("old").exists());
        assert!(!dir.staging("half").exists());
        assert!(!dir.snapshot("out").exists());
    }

    #[test]
    fn sweep_keeps_only_recent_partial_snapshot() {
        let temp = tempfile::tempdir().unwrap();
        let dir = DataDir::lock(temp.path()).unwrap();
        let create_database = |path: &Path| {
            fs::create_dir_all(path).unwrap();
            fs::write(path.join("CURRENT"), "").unwrap();
        };
        create_database(&dir.staging("complete"));
        dir.sweep("").unwrap();
        assert!(dir.partial().exists() && !dir.staging("complete").exists());
        create_database(&dir.staging("another"));
        fs::create_dir(dir.staging("partial.tmp")).unwrap();
        dir.sweep("").unwrap();
        assert_eq!(entries(&temp.path().join(STAGING)).unwrap(), [dir.partial()]);

        let long_ago = SystemTime::now() - 2 * PARTIAL_MAX_AGE;
        File::open(dir.partial()).unwrap().set_modified(long_ago).unwrap();
        dir.drop_stale_partial().unwrap();
        assert!(!dir.partial().exists());
        create_database(&dir.partial());
        File::open(dir.partial()).unwrap().set_modified(long_ago).unwrap();
        dir.sweep("").unwrap();
        assert!(!dir.partial().exists());
    }

    #[test]
    fn declined_snapshot_is_kept_for_next_transfer() {
        let temp = tempfile::tempdir().unwrap();
        let data = DataDir::lock(temp.path()).unwrap();
        let stage = |id: &str| {
            fs::create_dir_all(data.staging(id)).unwrap();
            fs::write(data.staging(id).join("1.blob"), id).unwrap();
        };
        stage("A");
        assert!(data.has_staged());
        data.reuse_staged("A").unwrap();
        assert!(!data.has_staged());
        stage("B");
        assert!(data.reuse_staged("B").is_err(), "a transfer may be using the partial snapshot");
        assert_eq!(fs::read_to_string(data.partial().join("1.blob")).unwrap(), "A");
    }
}
