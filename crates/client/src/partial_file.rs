//! Names a file while it is being written, and moves it into place afterwards.

use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::ClientError;

/// The longest part of a name to which something is added. File systems allow 255 bytes, and people use them.
const NAME_BYTES: usize = 200;

/// Returns a hidden name beside a file, for its replacement. `mark` tells it from others.
pub(crate) fn hidden_beside(path: &Path, mark: &str) -> PathBuf {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    path.with_file_name(format!(".{}.{mark}", &name[..name.floor_char_boundary(NAME_BYTES)]))
}

/// Makes the refusal to replace a file.
pub(crate) fn in_the_way(path: &Path) -> ClientError {
    ClientError::local_file(format!("{} exists and is different; it was not replaced", path.display()))
}

/// Gives a finished file its name. Without `replace` this is one step, so that a file that appears at the same moment
/// stays.
pub(crate) fn put_in_place(part: &Path, path: &Path, replace: bool) -> Result<(), ClientError> {
    let placed = if replace { fs::rename(part, path) } else { fs::hard_link(part, path) };
    match placed {
        Ok(()) if replace => Ok(()),
        Ok(()) => fs::remove_file(part).map_err(|error| ClientError::io(part, error)),
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => Err(in_the_way(path)),
        // Some file systems have no links.
        Err(_) if !replace && path.symlink_metadata().is_err() => {
            fs::rename(part, path).map_err(|error| ClientError::io(path, error))
        }
        Err(error) => Err(ClientError::io(path, error)),
    }
}
