//! A temporary directory for decrypted files. It is deleted on exit, including on SIGINT, SIGTERM and SIGHUP.

use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use tempfile::TempDir;
use tokio::runtime::Builder;
use tokio::signal::unix::{SignalKind, signal};

use crate::fatal;

/// The directory for large temporary files. `/tmp` is avoided because it is often held in memory, and the node needs
/// that memory.
const LARGE_TEMP_DIR: &str = "/var/tmp";
/// The maximum number of attempts to delete the directory. An attempt can fail while files are still being written.
const MAX_DELETE_ATTEMPTS: usize = 1_000;

/// Returns `TMPDIR` if it is set, otherwise `/var/tmp` if it exists, otherwise the system's temporary directory.
pub(super) fn default_parent() -> PathBuf {
    let from_env = std::env::var_os("TMPDIR").filter(|dir| !dir.is_empty()).map(PathBuf::from);
    let large = || Some(PathBuf::from(LARGE_TEMP_DIR)).filter(|dir| dir.is_dir());
    from_env.or_else(large).unwrap_or_else(std::env::temp_dir)
}

/// Creates a private temporary directory in `parent`. Also spawns a thread that waits for a termination signal, then
/// deletes the directory and exits the process.
pub(super) fn create(parent: &Path) -> io::Result<TempDir> {
    let runtime = Builder::new_current_thread().enable_all().build()?;
    let context = runtime.enter();
    // Install the signal handlers before creating the directory, so that a signal can't leave it behind.
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut terminate = signal(SignalKind::terminate())?;
    let mut hangup = signal(SignalKind::hangup())?;
    drop(context);
    let private = Permissions::from_mode(0o700);
    let directory = tempfile::Builder::new().prefix("lectern-verify-").permissions(private).tempdir_in(parent)?;
    let path = directory.path().to_path_buf();
    let watch = move || {
        runtime.block_on(async {
            tokio::select! {
                _ = interrupt.recv() => {}
                _ = terminate.recv() => {}
                _ = hangup.recv() => {}
            }
        });
        // Retry, because the main thread keeps creating files until the directory is gone.
        let is_deleted = (0..MAX_DELETE_ATTEMPTS).any(|_| fs::remove_dir_all(&path).is_ok() || !path.exists());
        let outcome =
            if is_deleted { "the decrypted files were deleted" } else { "the decrypted files are still there" };
        fatal::stop(&format!("it was told to; {outcome}: {}", path.display()))
    };
    std::thread::Builder::new().name("scratch".into()).spawn(watch)?;
    Ok(directory)
}
