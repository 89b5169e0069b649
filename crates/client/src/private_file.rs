//! Files that only the user can read: mode 0600, in directories of mode 0700, replaced as a whole.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::Path;

use crate::ClientError;

/// Reads a file, if it exists. If other people could read it, they no longer can.
pub fn read(path: &Path) -> Result<Option<String>, ClientError> {
    match fs::read_to_string(path) {
        Ok(text) => {
            close_to_others(path);
            Ok(Some(text))
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(ClientError::io(path, error)),
    }
}

/// Replaces a file in one step: after a crash, either the old or the new one is there.
pub fn replace(path: &Path, text: &str) -> Result<(), ClientError> {
    let directory = path.parent().unwrap_or(Path::new("."));
    make_directory(directory)?;
    lectern_atomic_file::write(path, text.as_bytes(), 0o600).map_err(|error| ClientError::io(path, error))?;
    keep_names(directory);
    Ok(())
}

/// Writes the names in a directory to the disk, so that they survive a power cut. Some file systems cannot do that.
#[cfg(unix)]
pub(crate) fn keep_names(directory: &Path) {
    if let Err(error) = File::open(directory).and_then(|directory| directory.sync_all()) {
        tracing::debug!(directory = %directory.display(), %error, "a directory could not be synced");
    }
}

#[cfg(not(unix))]
pub(crate) fn keep_names(_directory: &Path) {}

/// Creates a directory, and those above it, for the user alone.
pub fn make_directory(path: &Path) -> Result<(), ClientError> {
    let mut builder = fs::DirBuilder::new();
    builder.recursive(true);
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.create(path).map_err(|error| ClientError::io(path, error))
}

/// Locks a file until it is closed; `false` if another process has it. File systems without locks, such as some network
/// homes, let everybody in.
pub fn take(file: &File) -> bool {
    !matches!(file.try_lock(), Err(TryLockError::WouldBlock))
}

/// Runs `change` while no other process changes files in `directory`. Without locks, one of two simultaneous changes
/// can be lost.
pub(crate) fn while_locked<T>(
    directory: &Path,
    change: impl FnOnce() -> Result<T, ClientError>,
) -> Result<T, ClientError> {
    make_directory(directory)?;
    let path = directory.join(".lock");
    let lock = File::options().create(true).truncate(false).write(true).open(&path);
    let lock = lock.map_err(|error| ClientError::io(&path, error))?;
    if let Err(error) = lock.lock() {
        tracing::debug!(path = %path.display(), %error, "going on without a lock");
    }
    let changed = change();
    drop(lock);
    changed
}

#[cfg(unix)]
fn close_to_others(path: &Path) {
    use std::os::unix::fs::PermissionsExt as _;
    let open = fs::metadata(path).is_ok_and(|metadata| metadata.permissions().mode() & 0o077 != 0);
    if open && let Err(error) = fs::set_permissions(path, fs::Permissions::from_mode(0o600)) {
        tracing::warn!(path = %path.display(), %error, "others can read this file");
    }
}

#[cfg(not(unix))]
fn close_to_others(_path: &Path) {}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::os::unix::fs::OpenOptionsExt as _;

    use super::*;

    /// Such a file has a name, but cannot be locked.
    const O_PATH: i32 = 0o10_000_000;

    #[test]
    fn who_has_a_file_keeps_others_out_and_a_file_system_without_locks_nobody() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let open = |flags| File::options().read(true).custom_flags(flags).open(file.path()).unwrap();
        let (first, second, without_locks) = (open(0), open(0), open(O_PATH));
        assert!(take(&first) && !take(&second));
        drop(first);
        assert!(take(&second));
        assert!(matches!(without_locks.try_lock(), Err(TryLockError::Error(_))));
        assert!(take(&without_locks));
    }
}
