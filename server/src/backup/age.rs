//! Records the time of a node's last backup. The backup command writes the time when it finishes, and the node reports
//! the time in its status and as a metric.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::{fs, io};

use lectern_atomic_file::Replacement;

use crate::store::LAST_BACKUP;

/// A file that exists if the last backup is on the same file system as the data directory.
const SHARES_DISK: &str = "last-backup-shares-disk";

/// A node's last completed backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LastBackup {
    /// The creation time, in Unix milliseconds.
    pub(crate) at_ms: i64,
    /// Whether the repository is on the same file system as the data directory.
    pub(crate) shares_disk: bool,
    /// Whether a verification has failed, and nothing has repaired that.
    pub(crate) is_damaged: bool,
}

/// Records a completed backup to `repository`.
pub(super) fn record(data_dir: &Path, repository: &Path, created_at_ms: i64) -> io::Result<()> {
    let marker = data_dir.join(SHARES_DISK);
    if fs::metadata(data_dir)?.dev() == fs::metadata(repository)?.dev() {
        Replacement::new(&marker, b"", 0o666)?.commit()?;
    } else if marker.exists() {
        fs::remove_file(marker)?;
    }
    Replacement::new(&data_dir.join(LAST_BACKUP), format!("{created_at_ms}\n").as_bytes(), 0o666)?.commit()
}

/// Returns the last completed backup.
pub(crate) fn last(data_dir: &Path) -> Option<LastBackup> {
    let at_ms = fs::read_to_string(data_dir.join(LAST_BACKUP)).ok()?.trim().parse().ok()?;
    let is_damaged = super::failures::any(data_dir);
    Some(LastBackup { at_ms, shares_disk: data_dir.join(SHARES_DISK).exists(), is_damaged })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_last_backup() {
        let temp = tempfile::tempdir().unwrap();
        assert_eq!(last(temp.path()), None);
        for (repository, at_ms, shares_disk) in [(temp.path(), 7, true), (Path::new("/dev"), 1_700_000_000_000, false)]
        {
            record(temp.path(), repository, at_ms).unwrap();
            assert_eq!(last(temp.path()), Some(LastBackup { at_ms, shares_disk, is_damaged: false }));
        }
    }
}
