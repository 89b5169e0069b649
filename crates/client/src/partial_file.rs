//! Gives a file a temporary name while it is being written, and moves it into place afterwards.

use std::path::{Path, PathBuf};
use std::{fs, io};

use lectern_base::atomic_file::publish;

use crate::ClientError;

/// The maximum number of bytes of a file name to reuse in a temporary name. The original name can be as long as the
/// file system's limit of 255 bytes, which would leave no room for a suffix.
const NAME_BYTES: usize = 200;

/// Returns a hidden temporary path in the same directory as `path`. `suffix` distinguishes the new path from those of
/// other temporary files.
pub(crate) fn temp_path_for(path: &Path, suffix: &str) -> PathBuf {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    path.with_file_name(format!(".{}.{suffix}", &name[..name.floor_char_boundary(NAME_BYTES)]))
}

pub(crate) fn file_exists_error(path: &Path) -> ClientError {
    ClientError::local_file(format!("{} exists and is different; it was not replaced", path.display()))
}

/// Moves a finished temporary file, which the caller has synced, to `path`.
///
/// If `replace` is false, uses a hard link, which fails atomically if `path` exists. This avoids overwriting a file
/// that was created concurrently.
pub(crate) fn move_into_place(temp_path: &Path, path: &Path, replace: bool) -> Result<(), ClientError> {
    let placed = if replace { publish(temp_path, path) } else { fs::hard_link(temp_path, path) };
    match placed {
        Ok(()) if replace => Ok(()),
        Ok(()) => fs::remove_file(temp_path).map_err(|error| ClientError::io(temp_path, error)),
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Err(file_exists_error(path)),
        // Some file systems don't support hard links, so fall back to renaming.
        Err(_) if !replace && path.symlink_metadata().is_err() => {
            publish(temp_path, path).map_err(|error| ClientError::io(path, error))
        }
        Err(error) => Err(ClientError::io(path, error)),
    }
}
