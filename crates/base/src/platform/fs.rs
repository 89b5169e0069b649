//! Portable file operations: permissions, symlinks and renames.
//!
//! Unix permission modes are ignored on Windows. There, a new file inherits the permissions of its folder, and the
//! user's profile folder is private by default.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::platform::System;

/// How often a rename is tried on Windows, and the pause between two tries.
const RENAME_TRIES: u32 = 20;
const RENAME_PAUSE: Duration = Duration::from_millis(50);

/// Returns options that create a file with the given Unix mode, less the umask.
#[cfg_attr(windows, allow(unused_variables, unused_mut))]
pub fn options_with_mode(mode: u32) -> OpenOptions {
    let mut options = File::options();
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, mode);
    options
}

/// Returns options that create a file that only the user can read.
pub fn private_options() -> OpenOptions {
    options_with_mode(0o600)
}

/// Creates a directory and any missing parents, accessible only to the user.
pub fn create_private_dir(path: &Path) -> io::Result<()> {
    let mut builder = fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.recursive(true).create(path)
}

/// Returns a file's Unix permissions, or `None` on Windows.
#[cfg_attr(windows, allow(unused_variables))]
pub fn mode(metadata: &fs::Metadata) -> Option<u32> {
    #[cfg(unix)]
    return Some(std::os::unix::fs::MetadataExt::mode(metadata) & 0o777);
    #[cfg(windows)]
    None
}

/// Passes a file's Unix permissions to `change`, and sets the result if it is different. Does nothing on Windows.
#[cfg_attr(windows, allow(unused_variables))]
pub fn change_mode(path: &Path, change: impl FnOnce(u32) -> u32) -> io::Result<()> {
    #[cfg(unix)]
    if let Some(old) = mode(&path.metadata()?) {
        let new = change(old);
        if new != old {
            fs::set_permissions(path, std::os::unix::fs::PermissionsExt::from_mode(new))?;
        }
    }
    Ok(())
}

/// Returns true if the file's owner may execute it. On Windows, a file counts if it starts with `#!`, as in Git Bash.
pub fn is_executable(path: &Path) -> bool {
    path.metadata().is_ok_and(|metadata| mode(&metadata).map_or_else(|| is_script(path), |mode| mode & 0o100 != 0))
}

fn is_script(path: &Path) -> bool {
    let mut start = [0; 2];
    File::open(path).and_then(|mut file| file.read_exact(&mut start)).is_ok() && start == *b"#!"
}

/// Syncs a file or directory. Succeeds on a file system that can't sync it, as is true of some network shares.
pub fn sync_if_supported(path: &Path) -> io::Result<()> {
    if !System::CURRENT.is_unix() && path.is_dir() {
        return Ok(());
    }

    // Windows only syncs a file that is open for writing.
    let file = File::options().read(true).write(!System::CURRENT.is_unix()).open(path)?;
    match file.sync_all() {
        Err(error) if is_sync_unsupported(&error) => Ok(()),
        result => result,
    }
}

fn is_sync_unsupported(error: &io::Error) -> bool {
    // On macOS, `ENOTSUP` has no `ErrorKind`.
    #[cfg(unix)]
    if rustix::io::Errno::from_io_error(error) == Some(rustix::io::Errno::NOTSUP) {
        return true;
    }
    matches!(error.kind(), io::ErrorKind::InvalidInput | io::ErrorKind::Unsupported)
}

/// Syncs everything on the file system that holds `path`. Fails on systems other than Linux.
#[cfg_attr(not(target_os = "linux"), allow(unused_variables))]
pub fn sync_file_system(path: &Path) -> io::Result<()> {
    #[cfg(target_os = "linux")]
    return Ok(rustix::fs::syncfs(File::open(path)?)?);
    #[cfg(not(target_os = "linux"))]
    Err(io::ErrorKind::Unsupported.into())
}

/// Renames a file or directory. On Windows, retries for a second, because renaming fails while a virus scanner has the
/// file open.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    for _ in 1..RENAME_TRIES {
        match fs::rename(from, to) {
            Err(error) if is_in_use(System::CURRENT, &error) => std::thread::sleep(RENAME_PAUSE),
            result => return result,
        }
    }
    fs::rename(from, to)
}

/// Returns true for `ERROR_ACCESS_DENIED` and `ERROR_SHARING_VIOLATION`, which Windows reports for an open file.
fn is_in_use(system: System, error: &io::Error) -> bool {
    system == System::Windows && matches!(error.raw_os_error(), Some(5 | 32))
}

/// Resolves a path. On Windows, omits the `\\?\` prefix where possible, because git and editors don't understand it.
pub fn canonicalize(path: &Path) -> io::Result<PathBuf> {
    dunce::canonicalize(path)
}

/// Returns the user's home directory, or the root if there is none.
pub fn home_dir() -> PathBuf {
    std::env::home_dir().unwrap_or_else(|| PathBuf::from("/"))
}

/// Makes the running program available as `path`. On Windows, `.exe` is added.
pub fn link_current_program(path: &Path) -> io::Result<()> {
    let program = canonicalize(&std::env::current_exe()?)?;
    // On Unix, use a symlink, which works even in a directory that is mounted `noexec`. On Windows, copy the program,
    // because creating a symlink needs a special privilege.
    #[cfg(unix)]
    return std::os::unix::fs::symlink(program, path);
    #[cfg(windows)]
    fs::copy(program, path.with_extension("exe")).map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_scripts_by_shebang() {
        let dir = tempfile::tempdir().unwrap();
        for (content, expected) in [("#!/bin/sh\n", true), ("# notes\n", false), ("", false)] {
            fs::write(dir.path().join("file"), content).unwrap();
            assert_eq!(is_script(&dir.path().join("file")), expected, "{content}");
        }
    }

    /// Error codes 5 and 32 mean that a file is in use on Windows, but mean `EIO` and `EPIPE` on Unix.
    #[test]
    fn only_windows_retries_renames() {
        let error = io::Error::from_raw_os_error(32);
        assert_eq!(System::ALL.map(|system| is_in_use(system, &error)), [false, false, true]);
    }
}
