//! Runs `backup`, `backup verify` or `backup prune` as a step of the backup job: waits for the repository's lock, and
//! records the outcome.

use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, Instant};

use lectern_proto::v1::BackupStep;

use super::failures::Failures;
use super::outcome::{self, Run};
use super::storage::Storage;
use super::{BackupError, EnvFile, Interval, Location, notes};
use crate::subcommand::{CliError, UnconfirmedBackup, print_warning};

const FIRST_PAUSE: Duration = Duration::from_secs(1);
const MAX_PAUSE: Duration = Duration::from_mins(1);

/// One command of the backup job.
pub(super) struct Step<'a> {
    pub(super) kind: BackupStep,
    pub(super) location: Location,
    pub(super) passphrase_file: &'a Path,
    /// The node to report to. Without one, the repository names its nodes, provided that it can be read.
    pub(super) data_dir: Option<PathBuf>,
    pub(super) purpose: Purpose,
}

/// Decides whether a command's outcome is recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Purpose {
    /// The command states an interval, so a scheduler runs it.
    Scheduled,
    /// It is part of the job if it uses the job's repository.
    Routine,
    /// The job never does this, such as verifying an old backup.
    OneOff,
}

/// The error of a verification that found damage. `failures.rs` reports that until it is repaired.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct DamageFound(pub(super) String);

impl Step<'_> {
    pub(super) fn run(self, command: impl FnOnce(&dyn Storage) -> Result<(), CliError>) -> Result<(), CliError> {
        let tag = notes::location_tag(&self.location);
        let storage = self.location.storage(&EnvFile::beside(self.passphrase_file));

        let mut data_dirs = match (self.data_dir, &storage) {
            _ if self.purpose == Purpose::OneOff => Vec::new(),
            (Some(data_dir), _) => vec![data_dir],
            (None, Ok(storage)) => Failures::of(&**storage).data_dirs(),
            (None, Err(_)) => Vec::new(),
        };
        data_dirs.retain(|data_dir| self.purpose == Purpose::Scheduled || outcome::is_job_repository(data_dir, &tag));
        let run = Run::start(self.kind, &tag, data_dirs);

        let result = storage.map_err(CliError::from).and_then(|storage| {
            command(&*storage)?;
            Ok(self.kind != BackupStep::Verify && storage.keeps_deleted_files())
        });

        match &result {
            Ok(keeps_versions) => run.succeed(*keeps_versions),
            Err(error) if error.is::<DamageFound>() => run.withdraw(),
            // Operators back up a stopped node on purpose, for example before an upgrade.
            Err(error) if error.is::<UnconfirmedBackup>() && self.purpose != Purpose::Scheduled => run.withdraw(),
            Err(error) => run.fail(&error.to_string()),
        }

        if result? && self.kind == BackupStep::Prune {
            warn_of_versions(&self.location);
        }
        Ok(())
    }
}

/// Tells the operator that deleting backups doesn't delete their data.
pub(super) fn warn_of_versions(location: &dyn std::fmt::Display) {
    print_warning(&format!(
        "{location} has versioning, so deleted backups keep their space and their personal data. Add a lifecycle rule \
         that expires noncurrent versions, and let the key read the lifecycle rules. See \"Versioning and Object \
         Lock\" in docs/operating/backups.md."
    ));
}

/// Repeats `attempt` while another command has locked the repository, for up to `wait`.
pub(super) fn when_unlocked<T>(
    wait: Option<Interval>,
    mut attempt: impl FnMut() -> Result<T, BackupError>,
) -> Result<T, BackupError> {
    let Some(wait) = wait else { return attempt() };
    let started = Instant::now();
    let mut pause = FIRST_PAUSE;

    loop {
        let result = attempt();
        let remaining = wait.as_duration().saturating_sub(started.elapsed());
        if remaining.is_zero() || !result.as_ref().is_err_and(BackupError::is_locked) {
            return result;
        }

        if pause == FIRST_PAUSE {
            print_warning(&format!("another command is using the repository. Waiting up to {wait} for it."));
        }
        // In S3, two commands that ask at the same moment both back off, so they must not keep the same rhythm.
        let percent = 50 + u32::try_from(ulid::Ulid::generate().random() % 51).unwrap_or_default();
        thread::sleep((pause * percent / 100).min(remaining));
        pause = MAX_PAUSE.min(pause * 2);
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::super::JobStatus;
    use super::super::storage::{Access, Folder};
    use super::*;

    #[test]
    fn waits_for_lock_only_if_asked() {
        let dir = tempfile::tempdir().unwrap();
        let storage = Folder::new(dir.path());
        let mut held = Some(storage.create().unwrap());
        assert!(matches!(when_unlocked(None, || storage.lock(Access::Write)), Err(BackupError::Busy(_))));

        let locked = when_unlocked("1h".parse().ok(), || storage.lock(Access::Write).inspect_err(|_| held = None));
        assert!(locked.is_ok());
    }

    #[test]
    fn only_the_jobs_repository_counts() {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join("LOCK"), "").unwrap();
        let failures_after = |repository: &str, purpose, result: Result<(), CliError>| {
            let step = Step {
                kind: BackupStep::Backup,
                location: Location::Folder(dir.path().join(repository)),
                passphrase_file: Path::new("passphrase"),
                data_dir: Some(dir.path().into()),
                purpose,
            };
            let _printed = step.run(|_| result);
            JobStatus::load(dir.path()).failures.len()
        };

        assert_eq!(failures_after("typo", Purpose::Routine, Err("no repository".into())), 0);
        assert_eq!(failures_after("nightly", Purpose::Scheduled, Err(UnconfirmedBackup("alone".into()).into())), 1);
        assert_eq!(failures_after("copy", Purpose::Routine, Ok(())), 1);
        assert_eq!(failures_after("nightly", Purpose::Scheduled, Ok(())), 0);
    }
}
