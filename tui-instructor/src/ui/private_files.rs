//! Reads and writes local files that only the user may access. These files hold data such as one-time codes, gradebooks
//! and submissions.

use std::fs;
use std::io::Write as _;
use std::path::Path;

use lectern_platform::fs::{create_private_dir, private_options};
use lectern_tui_kit::remote::Failure;

/// Writes a new file that only the user can read. Fails if the file already exists.
pub fn write(path: &Path, bytes: &[u8]) -> Result<(), Failure> {
    let written = private_options().write(true).create_new(true).open(path).and_then(|mut file| {
        file.write_all(bytes)?;
        file.sync_all()
    });
    written.map_err(|error| match error.kind() {
        std::io::ErrorKind::AlreadyExists => {
            Failure::local(format!("{} exists already; choose another name", path.display()))
        }
        _ => io_failure(path, &error),
    })
}

/// Reads a whole file.
pub fn read(path: &Path) -> Result<Vec<u8>, Failure> {
    fs::read(path).map_err(|error| io_failure(path, &error))
}

/// Creates a directory and any missing parents, accessible only to the user.
pub fn make_dir(path: &Path) -> Result<(), Failure> {
    create_private_dir(path).map_err(|error| io_failure(path, &error))
}

fn io_failure(path: &Path, error: &std::io::Error) -> Failure {
    Failure::local(format!("{}: {error}", path.display()))
}
