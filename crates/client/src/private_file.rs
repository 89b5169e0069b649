//! Helpers for files that only the user may read. Files have mode 0600 and are replaced atomically. Directories have
//! mode 0700.

use std::fs::{self, File, TryLockError};
use std::io;
use std::path::Path;

use crate::ClientError;

/// Reads a file, or returns `None` if it doesn't exist. If other users can access the file, resets its mode to 0600.
pub fn read(path: &Path) -> Result<Option<String>, ClientError> {
    match fs::read_to_string(path) {
        Ok(text) => {
            restrict_permissions(path);
            Ok(Some(text))
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(ClientError::io(path, error)),
    }
}

/// Replaces a file atomically. After a crash, the file has either its old or its new content.
pub fn replace(path: &Path, text: &str) -> Result<(), ClientError> {
    let directory = path.parent().unwrap_or(Path::new("."));
    make_directory(directory)?;
    lectern_base::atomic_file::write(path, text.as_bytes(), 0o600).map_err(|error| ClientError::io(path, error))
}

/// Creates a directory and any missing parents, accessible only to the user.
pub fn make_directory(path: &Path) -> Result<(), ClientError> {
    lectern_base::platform::fs::create_private_dir(path).map_err(|error| ClientError::io(path, error))
}

/// Tries to lock a file. The lock lasts until the file is closed. Returns false if another process holds the lock.
///
/// Always returns true on file systems without locks, such as some network home directories.
pub fn try_lock(file: &File) -> bool {
    !matches!(file.try_lock(), Err(TryLockError::WouldBlock))
}

/// Runs `change` while holding an exclusive lock on `directory`. If the file system doesn't support locks, `change`
/// still runs, and a concurrent change may be lost.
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

fn restrict_permissions(path: &Path) {
    let restrict = |mode: u32| if mode & 0o077 > 0 { 0o600 } else { mode };
    if let Err(error) = lectern_base::platform::fs::change_mode(path, restrict) {
        tracing::warn!(path = %path.display(), %error, "others can read this file");
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::os::unix::fs::OpenOptionsExt as _;

    use super::*;

    /// A file opened with this flag can't be locked, which simulates a file system without locks.
    const O_PATH: i32 = 0o10_000_000;

    #[test]
    fn lock_is_exclusive_where_supported() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let open = |flags| File::options().read(true).custom_flags(flags).open(file.path()).unwrap();
        let (first, second, without_locks) = (open(0), open(0), open(O_PATH));
        assert!(try_lock(&first) && !try_lock(&second));
        drop(first);
        assert!(try_lock(&second));
        assert!(matches!(without_locks.try_lock(), Err(TryLockError::Error(_))));
        assert!(try_lock(&without_locks));
    }
}
