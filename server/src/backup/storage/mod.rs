//! Where a repository's files are kept: in a folder, or in an S3 bucket. Both have the same layout, so a repository
//! can be copied from one to the other.

mod folder;
mod s3;

use std::ffi::OsStr;
use std::fmt;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};

pub(crate) use folder::Folder;

use super::error::io_error;
use super::{BackupError, EnvFile};

pub(super) const HEADER_FILE: &str = "repository.json";
pub(super) const OBJECTS: &str = "objects";
pub(super) const BACKUPS: &str = "backups";
const LOCK: &str = "lock";

/// A repository's address, as the operator writes it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Location {
    Folder(PathBuf),
    S3(crate::s3::Address),
}

impl Location {
    /// Never takes a mistyped URL for a folder, because the backups would silently stay on this machine.
    pub(crate) fn parse(text: impl AsRef<OsStr>) -> Result<Self, crate::s3::Error> {
        let readable = text.as_ref().to_string_lossy();
        if readable.contains("://") || readable.to_ascii_lowercase().starts_with("s3:") {
            return readable.parse().map(Self::S3);
        }
        Ok(Self::Folder(text.as_ref().into()))
    }

    /// Prepares the storage, without reading from it.
    pub(crate) fn storage(&self, settings: &EnvFile) -> Result<Box<dyn Storage>, BackupError> {
        Ok(match self {
            Self::Folder(root) => Box::new(Folder::new(root)),
            Self::S3(address) => Box::new(s3::S3::new(address, settings)?),
        })
    }
}

impl fmt::Display for Location {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Folder(root) => root.display().fmt(f),
            Self::S3(address) => address.fmt(f),
        }
    }
}

/// The access that a command needs to a repository.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    /// Shared access. Other readers are allowed, but no writer.
    Read,
    /// Exclusive access.
    Write,
}

/// The files of one repository. A key is a file's relative path.
pub(crate) trait Storage {
    /// Returns the path or address, for messages.
    fn name(&self) -> &Path;

    /// Returns the folder, if the files are on this machine.
    fn folder(&self) -> Option<&Path>;

    /// Prepares a new repository and locks it. Fails if the storage isn't empty.
    fn create(&self) -> Result<Box<dyn Lock>, BackupError>;

    fn lock(&self, access: Access) -> Result<Box<dyn Lock>, BackupError>;

    /// Returns `None` if the file doesn't exist.
    fn open(&self, key: &str) -> Result<Option<Box<dyn Read>>, BackupError>;

    fn contains(&self, key: &str) -> Result<bool, BackupError>;

    /// Returns the key and size of every file below a folder.
    fn list(&self, folder: &str) -> Result<Vec<(String, u64)>, BackupError>;

    /// Starts a file, which is invisible until it is committed.
    fn new_file(&self) -> Result<Box<dyn NewFile + '_>, BackupError>;

    /// Deletes a file durably.
    fn delete(&self, key: &str) -> Result<(), BackupError>;

    /// Returns true if the deletions so far, which include releasing a lock, have shown that the storage keeps deleted
    /// files for good.
    fn keeps_deleted_files(&self) -> bool {
        false
    }

    /// Reads a small file. Returns `None` if it doesn't exist.
    fn read(&self, key: &str) -> Result<Option<Vec<u8>>, BackupError> {
        let Some(mut file) = self.open(key)? else { return Ok(None) };

        let mut content = Vec::new();
        file.read_to_end(&mut content).map_err(io_error("read", &self.name().join(key)))?;
        Ok(Some(content))
    }

    /// Replaces a small file.
    fn write(&self, key: &str, content: &[u8]) -> Result<(), BackupError> {
        let mut file = self.new_file()?;
        file.write_all(content).map_err(io_error("write", &self.name().join(key)))?;
        file.commit(key).map(drop)
    }
}

/// A file that is being written. Dropping it discards it.
pub(crate) trait NewFile: Write {
    /// Stores the file atomically and durably, and returns its size.
    fn commit(self: Box<Self>, key: &str) -> Result<u64, BackupError>;
}

/// A repository's lock, which is released on drop.
pub(crate) trait Lock {
    /// Fails if the lock was lost.
    fn check(&self) -> Result<(), BackupError>;
}
