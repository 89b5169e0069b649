//! A folder for files that are on their way, for this account alone, and gone with the value.

use std::path::{Path, PathBuf};

use lectern_client::private_file;

use crate::Result;

/// The folder.
#[derive(Debug)]
pub struct Scratch(PathBuf);

impl Scratch {
    /// Makes one in the system's place for temporary files.
    pub fn new() -> Result<Self> {
        let path = std::env::temp_dir().join(format!("lectern-{}", lectern_client::new_key()));
        private_file::make_directory(&path)?;
        Ok(Self(path))
    }

    /// Returns where it is.
    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        // An error can no longer be shown, and the system empties the folder now and then.
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
