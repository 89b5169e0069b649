//! File operations whose errors name the file.

use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};

use crate::error::{At as _, Result, fail};

/// Returns a file's text without the white space around it.
pub fn read(path: &Path) -> Result<String> {
    Ok(fs::read_to_string(path).at(path)?.trim().to_owned())
}

/// Replaces a file in one step, and creates its folder if needed. Only the owner can read the file.
pub fn write(path: &Path, text: &str) -> Result {
    create_dir(path.parent().unwrap_or(path))?;
    lectern_base::atomic_file::write(path, format!("{}\n", text.trim_end()).as_bytes(), 0o600).at(path)
}

/// Creates a folder, and returns its path without symbolic links.
pub fn create_dir(path: &Path) -> Result<PathBuf> {
    fs::create_dir_all(path)
        .and_then(|()| path.canonicalize())
        .or_else(|error| fail(format!("cannot create the folder {}: {error}", path.display())))
}

/// Moves a file or folder, after syncing it.
pub fn rename(from: &Path, to: &Path) -> Result {
    lectern_base::atomic_file::publish(from, to).at(to)
}

/// Locks `dir/NAME.lock` until the result is dropped or the process ends. `holder` names the command that takes it.
pub fn lock(dir: &Path, name: &str, holder: &str) -> Result<File> {
    let path = dir.join(format!("{name}.lock"));
    let file = File::create(&path).at(&path)?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => {
            fail(format!("another {holder} is working in {}; wait until it ends", dir.display()))
        }
        Err(TryLockError::Error(error)) => Err(error).at(&path),
    }
}

/// Fails unless the disk of `dir` has `mib` MiB free.
pub fn require_space(dir: &Path, mib: u64) -> Result {
    let disk = rustix::fs::statvfs(dir).at(dir)?;
    let free = disk.f_bavail.saturating_mul(disk.f_frsize) >> 20;
    if free >= mib {
        return Ok(());
    }
    fail(format!("{} has {free} MiB free, but {mib} MiB are needed. Free some space, or use --dir.", dir.display()))
}
