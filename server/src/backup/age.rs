//! When a node was last backed up. The backup writes it down when it is complete; the node reads it for its metrics.

use std::path::Path;
use std::{fs, io};

use lectern_atomic_file::Replacement;

use crate::store::LAST_BACKUP;

/// A backup of that moment is complete.
pub(super) fn note(data_dir: &Path, created_at_ms: i64) -> io::Result<()> {
    Replacement::new(&data_dir.join(LAST_BACKUP), format!("{created_at_ms}\n").as_bytes(), 0o666)?.commit()
}

/// Of which moment the last complete one is, Unix milliseconds.
pub(crate) fn last_ms(data_dir: &Path) -> Option<i64> {
    fs::read_to_string(data_dir.join(LAST_BACKUP)).ok()?.trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_knows_its_last_backup() {
        let temp = tempfile::tempdir().unwrap();
        assert_eq!(last_ms(temp.path()), None);
        for at_ms in [7, 1_700_000_000_000] {
            note(temp.path(), at_ms).unwrap();
            assert_eq!(last_ms(temp.path()), Some(at_ms));
        }
    }
}
