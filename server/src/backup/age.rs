//! Records the time of a node's last backup. The backup command writes the time when it finishes, and the node reports
//! the time as a metric.

use std::path::Path;
use std::{fs, io};

use lectern_atomic_file::Replacement;

use crate::store::LAST_BACKUP;

/// Atomically records the creation time of a completed backup.
pub(super) fn record(data_dir: &Path, created_at_ms: i64) -> io::Result<()> {
    Replacement::new(&data_dir.join(LAST_BACKUP), format!("{created_at_ms}\n").as_bytes(), 0o666)?.commit()
}

/// Returns the creation time of the last completed backup, in Unix milliseconds.
pub(crate) fn last_ms(data_dir: &Path) -> Option<i64> {
    fs::read_to_string(data_dir.join(LAST_BACKUP)).ok()?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn records_last_backup_time() {
        let temp = tempfile::tempdir().unwrap();
        assert_eq!(last_ms(temp.path()), None);
        for at_ms in [7, 1_700_000_000_000] {
            record(temp.path(), at_ms).unwrap();
            assert_eq!(last_ms(temp.path()), Some(at_ms));
        }
    }
}
