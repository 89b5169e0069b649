//! Publishes files and folders atomically and durably: readers see either the old or the new contents, even after a
//! power cut.
//!
//! Every program that gives finished work its final name does so through [`publish()`]. [`write()`] and [`Replacement`]
//! first put a file's new contents into a hidden temporary file in the same directory.

mod publish;

use std::ffi::OsString;
use std::fs::File;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

pub use publish::publish;

/// Replaces the file at `path`. `mode` gives the Unix permissions, to which the umask is applied.
pub fn write(path: &Path, contents: &[u8], mode: u32) -> io::Result<()> {
    Replacement::new(path, contents, mode)?.commit()
}

/// A temporary file that will replace a target file. Dropping it without calling `commit` deletes the temporary file.
///
/// Use this type instead of [`write()`] if you need to do something between writing and renaming.
#[derive(Debug)]
pub struct Replacement {
    temporary: NamedTempFile,
    path: PathBuf,
}

impl Replacement {
    /// Writes `contents` to a temporary file beside `path`. `mode` gives the Unix permissions, to which the umask is
    /// applied.
    pub fn new(path: &Path, contents: &[u8], mode: u32) -> io::Result<Self> {
        let mut prefix = OsString::from(".");
        prefix.push(path.file_name().unwrap_or_default());
        prefix.push(".");
        let directory = path.parent().unwrap_or(Path::new("."));
        // Unlike `tempfile_in`, `make_in` keeps the temporary name out of error messages.
        let temporary = tempfile::Builder::new().prefix(&prefix).make_in(directory, |path| create(path, mode))?;
        temporary.as_file().write_all(contents)?;
        Ok(Self { temporary, path: path.to_owned() })
    }

    /// Returns the temporary file.
    pub fn file(&self) -> &File {
        self.temporary.as_file()
    }

    /// Publishes the temporary file as the target.
    pub fn commit(self) -> io::Result<()> {
        // Don't use `NamedTempFile::persist`: on Windows, it can't replace a file that another process is reading.
        let mut temporary = self.temporary.into_temp_path();
        publish(&temporary, &self.path)?;
        temporary.disable_cleanup(true);
        Ok(())
    }
}

fn create(path: &Path, mode: u32) -> io::Result<File> {
    crate::platform::fs::options_with_mode(mode).write(true).create_new(true).open(path)
}

#[cfg(all(test, unix))]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt as _;

    use super::*;

    #[test]
    fn writing_replaces_file_contents_and_permissions() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key");
        write(&path, b"old contents", 0o644).unwrap();
        write(&path, b"new", 0o600).unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"new");
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    }

    #[test]
    fn old_file_is_kept_without_commit() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key");
        fs::write(&path, "old").unwrap();
        drop(Replacement::new(&path, b"new", 0o600).unwrap());
        assert_eq!(fs::read(&path).unwrap(), b"old");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    }

    #[test]
    fn temporary_file_is_removed_when_rename_fails() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("directory");
        fs::create_dir(&path).unwrap();
        assert!(write(&path, b"new", 0o600).is_err());
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    }
}
