//! Private temporary folders for files that are being transferred or unpacked.

use std::path::{Path, PathBuf};

use lectern_client::private_file;

use crate::session::Result;

/// A temporary folder that only the current user can access. It is deleted on drop.
#[derive(Debug)]
pub struct Scratch(PathBuf);

impl Scratch {
    /// Creates a new folder in the system's temporary directory.
    pub fn new() -> Result<Self> {
        let path = std::env::temp_dir().join(format!("lectern-{}", lectern_client::new_key()));
        private_file::make_directory(&path)?;
        Ok(Self(path))
    }

    /// Returns the folder's path.
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // Ignore errors: `drop` can't report them, and the system cleans its temporary directory periodically.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
