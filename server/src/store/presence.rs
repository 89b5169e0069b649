//! Checks that the files of an open database are still in their directory.

use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// Returns true if the database at `path` is gone. Any other error proves nothing.
pub(crate) fn is_database_missing(path: &Path) -> bool {
    matches!(path.join("CURRENT").try_exists(), Ok(false))
}

/// Follows the file that RocksDB appends the Raft log to. Its name ends in `.log`, which attracts cleanup scripts.
pub(crate) struct LogPresence {
    directory: PathBuf,
    /// The number and inode of the newest write-ahead file that has been seen.
    newest: Option<(u64, u64)>,
}

impl LogPresence {
    pub(crate) fn new(directory: PathBuf) -> Self {
        let newest = newest_file(&directory).ok().flatten();
        Self { directory, newest }
    }

    /// Returns true if the log was deleted, or replaced by a copy.
    pub(crate) fn is_deleted(&mut self) -> bool {
        if is_database_missing(&self.directory) {
            return true;
        }
        if let Some((number, inode)) = self.newest
            && let Ok(metadata) = fs::metadata(self.directory.join(format!("{number:06}.log")))
        {
            return metadata.ino() != inode;
        }

        // RocksDB only deletes the file once it has started one with a higher number.
        let Ok(found) = newest_file(&self.directory) else { return false };
        found < std::mem::replace(&mut self.newest, found)
    }
}

fn newest_file(directory: &Path) -> io::Result<Option<(u64, u64)>> {
    let mut newest = None;
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        if let Some(number) = entry.file_name().to_str().and_then(|name| name.strip_suffix(".log")?.parse::<u64>().ok())
        {
            newest = newest.max(Some((number, entry.metadata()?.ino())));
        }
    }
    Ok(newest)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::testing::{open_log, write_log};

    #[test]
    fn tells_deletion_from_rotation() {
        let temp = tempfile::tempdir().unwrap();
        let log = open_log(temp.path());
        let mut presence = LogPresence::new(temp.path().into());

        write_log(&log, &[1], &[2]);
        log.db.flush().unwrap();
        assert!(!presence.is_deleted());

        for path in fs::read_dir(temp.path()).unwrap().map(|entry| entry.unwrap().path()) {
            if path.extension().is_some_and(|extension| extension == "log") {
                let _rocksdb_may_be_first = fs::remove_file(path);
            }
        }
        assert!(presence.is_deleted());
    }
}
