//! Repairs a RocksDB write-ahead log whose last write was torn by a power cut.
//!
//! A file's new size can reach the disk before the file's last bytes do. Those bytes then read as zeros. They were
//! never synced, so nothing in them was acknowledged. RocksDB tolerates a record that is cut short by the end of the
//! file, but reports corruption if the rest of a record is zeros. After the zeros are truncated, the record is merely
//! cut short.
//!
//! Nothing else is changed, so RocksDB still reports real corruption (trap 29 in `server/raft/tests/README.md`).
//!
//! `PointInTime` recovery would open such a log too, but it silently drops everything after any damage.

use std::fs::File;
use std::io::{self, Read as _, Seek as _, SeekFrom};
use std::path::{Path, PathBuf};

use super::record_files::{LOG_BLOCK, damaged_record, files, has_extension};

/// Disks write whole sectors, so only whole sectors of zeros count as unwritten. A shorter run of zeros may be real
/// data at the end of a record whose other bytes are corrupt.
const SECTOR: usize = 512;

/// Looks for a torn write in the newest non-empty write-ahead log. Returns the file and the offset at which to truncate
/// it, or `None` if there are no zeros to remove.
pub(super) fn find(dir: &Path) -> io::Result<Option<(PathBuf, u64)>> {
    let mut block = Vec::with_capacity(LOG_BLOCK);
    for log in files(dir, |name| has_extension(name, "log"))?.into_iter().rev() {
        let mut file = File::open(&log)?;
        let length = file.metadata()?.len();
        for at in (0..length.div_ceil(LOG_BLOCK as u64)).rev().map(|number| number * LOG_BLOCK as u64) {
            file.seek(SeekFrom::Start(at))?;
            block.clear();
            file.by_ref().take(LOG_BLOCK as u64).read_to_end(&mut block)?;
            let Some(last) = block.iter().rposition(|byte| *byte != 0) else { continue };
            // An intact record may end in zeros, so keep the whole block unless it has a damaged record. The all-zero
            // blocks after this block contain no records.
            let written =
                if damaged_record(&block).is_some() { (last + 1).next_multiple_of(SECTOR) } else { LOG_BLOCK };
            let end = at + written as u64;
            return Ok((end < length).then_some((log, end)));
        }
    }
    Ok(None)
}

/// Truncates the zeros that a torn write left in the log. Doesn't return errors, because any problem is reported when
/// the database is opened afterwards.
pub(super) fn truncate(dir: &Path) {
    let Ok(Some((log, end))) = find(dir) else { return };
    let path = log.display();
    tracing::warn!(%path, end, "removing zeros at the end of the log: unfinished writes that did not reach the disk");
    let cut = File::options().write(true).open(&log).and_then(|file| {
        file.set_len(end)?;
        file.sync_all()
    });
    if let Err(problem) = cut {
        tracing::error!(%path, %problem, "the zeros could not be removed");
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use lectern_raft::Disk as _;

    use super::*;
    use crate::store::LogDb;
    use crate::store::testing::{caches, open_log, write_log};

    /// The offsets at which the lost data begins in the tests: inside a block, at a block boundary, and near the end of
    /// [`LONG`] bytes.
    const LOST_FROM: [u64; 6] = [512, 4_096, 32_768, 61_440, 98_304, 99_840];
    const LONG: usize = 100_000;

    fn newest_log(dir: &Path) -> PathBuf {
        files(dir, |name| has_extension(name, "log")).unwrap().pop().unwrap()
    }

    fn size(file: &Path) -> u64 {
        fs::metadata(file).unwrap().len()
    }

    fn resize(file: &Path, size: u64) {
        File::options().write(true).open(file).unwrap().set_len(size).unwrap();
    }

    /// Overwrites the file with zeros from the offset `from` to the end, without changing its size.
    fn zero_from(file: &Path, from: u64) {
        let whole = size(file);
        resize(file, from);
        resize(file, whole);
    }

    /// Writes a short value followed by `last`, and returns the log file that contains both.
    fn write(dir: &Path, last: &[u8]) -> PathBuf {
        let log = open_log(dir);
        write_log(&log, &[1], b"synced");
        write_log(&log, &[2], last);
        log.sync().unwrap();
        newest_log(dir)
    }

    fn values(log: &LogDb) -> Vec<Vec<u8>> {
        log.scan(&[0], &[9], u64::MAX).unwrap().into_iter().map(|(_, value)| value).collect()
    }

    #[test]
    fn synced_records_are_kept_when_torn_log_is_opened() {
        for from in LOST_FROM {
            let temp = tempfile::tempdir().unwrap();
            let file = write(temp.path(), &vec![7; LONG]);
            zero_from(&file, from);
            let before = size(&file);
            let read_only = LogDb::open_read_only(temp.path(), &caches()).unwrap();
            assert_eq!(values(&read_only), [b"synced"], "{from}");
            assert_eq!(size(&file), before, "a read-only open doesn't truncate the file");
            drop(read_only);
            assert_eq!(values(&open_log(temp.path())), [b"synced"], "{from}");
            assert_eq!(values(&open_log(temp.path())), [b"synced"], "{from}");
        }
    }

    /// The record's own data has zeros just before the block boundary, and the rest of the record is lost.
    #[test]
    fn record_torn_at_block_boundary_is_repaired() {
        let temp = tempfile::tempdir().unwrap();
        let mut last = vec![7; LONG];
        last[LOG_BLOCK - 2_000..LOG_BLOCK].fill(0);
        zero_from(&write(temp.path(), &last), LOG_BLOCK as u64);
        assert_eq!(values(&open_log(temp.path())), [b"synced"]);
    }

    #[test]
    fn newer_log_with_only_zeros_is_skipped() {
        let temp = tempfile::tempdir().unwrap();
        zero_from(&write(temp.path(), &vec![7; LONG]), LOST_FROM[1]);
        let newer = temp.path().join("000999.log");
        File::create(&newer).unwrap();
        resize(&newer, 5_000);
        assert_eq!(values(&open_log(temp.path())), [b"synced"]);
    }

    #[test]
    fn keeps_intact_record_ending_in_zeros() {
        for (length, trailing_zeros) in [(20_000, 0), (20_000, 50_000), (LONG, 0), (LONG, 50_000)] {
            let temp = tempfile::tempdir().unwrap();
            let last = vec![0; length];
            let file = write(temp.path(), &last);
            resize(&file, size(&file) + trailing_zeros);
            assert_eq!(values(&open_log(temp.path())), [b"synced".to_vec(), last], "{length} {trailing_zeros}");
        }
    }

    #[test]
    fn corruption_is_not_treated_as_torn_write() {
        let temp = tempfile::tempdir().unwrap();
        let file = write(temp.path(), &[7; 1_000]);
        let mut bytes = fs::read(&file).unwrap();
        let middle = bytes.len() / 2;
        bytes[middle] ^= 1;
        bytes.resize(bytes.len() + 10_000, 0);
        fs::write(&file, bytes).unwrap();
        assert!(LogDb::open(temp.path(), &caches()).err().unwrap().is_damage());
    }
}
