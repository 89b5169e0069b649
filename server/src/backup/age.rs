//! Records the time of a node's last backup. The backup command writes the time when it finishes, and the node reports
//! the time in its status and as a metric.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::{fs, io};

use lectern_proto::v1::{BackupFork, BackupSchedule};
use serde::{Deserialize, Serialize};

use super::storage::Storage;
use super::{Interval, history, notes};
use crate::store::LAST_BACKUP;

/// A file that exists if the last backup is on the same file system as the data directory.
const SHARES_DISK: &str = "last-backup-shares-disk";
const SCHEDULE: &str = "backup-schedule";

/// A node's last completed backup.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct LastBackup {
    /// The creation time, in Unix milliseconds.
    pub(crate) at_ms: i64,
    /// Whether the repository is on the same file system as the data directory.
    pub(crate) shares_disk: bool,
    /// Whether a verification has failed, and nothing has repaired that.
    pub(crate) is_damaged: bool,
    pub(crate) schedule: Option<BackupSchedule>,
    pub(crate) fork: Option<BackupFork>,
}

/// Only backups to the scheduled repository count, so that one on a local disk can't hide a failing upload.
#[derive(Serialize, Deserialize)]
struct Schedule {
    repository: String,
    interval_ms: i64,
    last_at_ms: i64,
}

impl Schedule {
    fn load(data_dir: &Path) -> Option<Self> {
        serde_json::from_slice(&fs::read(data_dir.join(SCHEDULE)).ok()?).ok()
    }
}

/// Records a completed backup. With `interval`, the next one is expected in the same storage after that time.
pub(super) fn record(data_dir: &Path, storage: &dyn Storage, at_ms: i64, interval: Option<Interval>) -> io::Result<()> {
    let marker = data_dir.join(SHARES_DISK);
    if let Some(folder) = storage.folder()
        && fs::metadata(data_dir)?.dev() == fs::metadata(folder)?.dev()
    {
        notes::write(data_dir, SHARES_DISK, "")?;
    } else if marker.exists() {
        fs::remove_file(marker)?;
    }

    let repository = notes::tag(storage);
    let known = Schedule::load(data_dir).filter(|known| known.repository == repository);
    if let Some(interval_ms) = interval.map(Interval::as_millis).or(known.map(|known| known.interval_ms)) {
        let schedule = Schedule { repository, interval_ms, last_at_ms: at_ms };
        notes::write(data_dir, SCHEDULE, &serde_json::to_string(&schedule)?)?;
    }

    notes::write(data_dir, LAST_BACKUP, &format!("{at_ms}\n"))
}

/// Returns the tag of the repository that the node's scheduled backups use.
pub(super) fn scheduled_repository(data_dir: &Path) -> Option<String> {
    Schedule::load(data_dir).map(|schedule| schedule.repository)
}

/// Returns the last completed backup.
pub(crate) fn last(data_dir: &Path) -> Option<LastBackup> {
    Some(LastBackup {
        at_ms: fs::read_to_string(data_dir.join(LAST_BACKUP)).ok()?.trim().parse().ok()?,
        shares_disk: data_dir.join(SHARES_DISK).exists(),
        is_damaged: super::failures::any(data_dir),
        schedule: Schedule::load(data_dir)
            .map(|it| BackupSchedule { interval_ms: it.interval_ms, last_at_ms: it.last_at_ms }),
        fork: history::noted_fork(data_dir),
    })
}

#[cfg(test)]
mod tests {
    use super::super::storage::Folder;
    use super::*;

    #[test]
    fn other_repository_does_not_meet_schedule() {
        let temp = tempfile::tempdir().unwrap();
        let remote = Folder::new(Path::new("/dev"));
        let recorded = |storage: &Folder, at_ms, interval| {
            record(temp.path(), storage, at_ms, interval).unwrap();
            let last = last(temp.path()).unwrap();
            (last.at_ms, last.shares_disk, last.schedule.unwrap().last_at_ms)
        };

        assert_eq!(last(temp.path()), None);
        assert_eq!(recorded(&remote, 7, "1h".parse().ok()), (7, false, 7));
        assert_eq!(recorded(&Folder::new(temp.path()), 8, None), (8, true, 7));
        assert_eq!(recorded(&remote, 9, None), (9, false, 9));
    }
}
