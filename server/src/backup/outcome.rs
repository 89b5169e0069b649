//! Records how each step of the backup job last ended, in the node's data directory. The node reports failures in its
//! status and its metrics, where `doctor` and the alert rules find them.
//!
//! A step also records that it has started, and locks that note while it runs. So a step that is killed, for example by
//! the OOM killer or a power cut, counts as failed too.

use std::fs::{self, File};
use std::io::{self, BufReader};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use lectern_proto::v1::{BackupFailure, BackupStep};
use serde::{Deserialize, Serialize};

use super::{age, failures, notes};

/// The steps, with their names in notes and metrics.
const STEPS: [(BackupStep, &str); 3] =
    [(BackupStep::Backup, "backup"), (BackupStep::Verify, "verify"), (BackupStep::Prune, "prune")];
const NOTE_PREFIX: &str = "backup-outcome-";
const INTERRUPTED: &str = "it was killed, or the machine was restarted";
const MAX_ERROR_CHARS: usize = 1_000;

#[derive(Clone, Default, Serialize, Deserialize)]
struct Note {
    /// The repository's [`notes::tag`].
    repository: String,
    /// The start of a run that hasn't ended, in Unix milliseconds.
    started_at_ms: Option<i64>,
    /// The failure of the last run that has ended.
    failure: Option<Failure>,
    /// Whether the last successful run found that the storage keeps deleted files.
    keeps_versions: bool,
}

#[derive(Clone, Serialize, Deserialize)]
struct Failure {
    at_ms: i64,
    error: String,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct JobStatus {
    pub(crate) failures: Vec<BackupFailure>,
    pub(crate) keeps_versions: bool,
}

impl JobStatus {
    pub(crate) fn load(data_dir: &Path) -> Self {
        let mut status = Self::default();
        for (step, _) in STEPS {
            let Some((note, file)) = read(data_dir, step) else { continue };

            // A step that ends replaces its note before it releases the lock.
            let is_abandoned = || file.try_lock_shared().is_ok() && file.metadata().is_ok_and(|it| it.nlink() > 0);
            let failure = match note.started_at_ms {
                Some(at_ms) if is_abandoned() => Some(Failure { at_ms, error: INTERRUPTED.into() }),
                _ => note.failure,
            };

            let report = |it: Failure| BackupFailure { step: step.into(), failed_at_ms: it.at_ms, error: it.error };
            status.failures.extend(failure.map(report));
            status.keeps_versions |= step == BackupStep::Backup && note.keeps_versions;
        }
        status
    }

    /// Returns the name of each step, and whether its last run failed.
    pub(crate) fn steps(&self) -> [(&'static str, bool); 3] {
        STEPS.map(|(step, name)| (name, self.failures.iter().any(|failure| failure.step() == step)))
    }
}

/// Returns true if a repository is the one of the node's backup job. A run with any other, such as a copy on a local
/// disk or a mistyped address, must neither raise an alert nor end one.
pub(super) fn is_job_repository(data_dir: &Path, repository: &str) -> bool {
    match age::scheduled_repository(data_dir) {
        Some(scheduled) => scheduled == repository,
        None => failures::is_subscribed(data_dir, repository),
    }
}

/// One run of a step. If it is dropped without a result, the step counts as interrupted.
///
/// Nothing here fails if a directory isn't writable, because the commands report errors themselves.
pub(super) struct Run {
    step: BackupStep,
    nodes: Vec<Started>,
}

struct Started {
    data_dir: PathBuf,
    note: Note,
    _lock: Option<File>,
}

impl Run {
    /// Records the start of a step in those of `data_dirs` that hold a node.
    pub(super) fn start(step: BackupStep, repository: &str, data_dirs: Vec<PathBuf>) -> Self {
        let start = |data_dir: PathBuf| {
            let earlier = read(&data_dir, step).map(|(note, _)| note).filter(|note| note.repository == repository);
            let note = Note { repository: repository.into(), started_at_ms: None, ..earlier.unwrap_or_default() };

            let running = Note { started_at_ms: Some(Timestamp::now().as_millisecond()), ..note.clone() };
            Started { _lock: write(&data_dir, step, &running).ok(), data_dir, note }
        };
        let nodes = data_dirs.into_iter().filter(|data_dir| data_dir.join("LOCK").exists()).map(start).collect();

        Self { step, nodes }
    }

    pub(super) fn succeed(self, keeps_versions: bool) {
        for Started { data_dir, note, .. } in &self.nodes {
            let _ignored = write(data_dir, self.step, &Note { failure: None, keeps_versions, ..note.clone() });

            // The job has moved, so the failures with its former repository no longer matter.
            for (step, _) in STEPS {
                if self.step == BackupStep::Backup
                    && read(data_dir, step).is_some_and(|(other, _)| other.repository != note.repository)
                {
                    let _ignored = fs::remove_file(data_dir.join(note_name(step)));
                }
            }
        }
    }

    pub(super) fn fail(self, error: &str) {
        let error = error.chars().take(MAX_ERROR_CHARS).collect();
        let failure = Some(Failure { at_ms: Timestamp::now().as_millisecond(), error });

        for Started { data_dir, note, .. } in &self.nodes {
            let _ignored = write(data_dir, self.step, &Note { failure: failure.clone(), ..note.clone() });
        }
    }

    /// Ends a run that says nothing about the job, and leaves the previous outcome in place.
    pub(super) fn withdraw(self) {
        for Started { data_dir, note, .. } in &self.nodes {
            let _ignored = write(data_dir, self.step, note);
        }
    }
}

fn note_name(step: BackupStep) -> String {
    let name = STEPS.iter().find(|(known, _)| *known == step).map_or("", |(_, name)| name);
    format!("{NOTE_PREFIX}{name}")
}

fn read(data_dir: &Path, step: BackupStep) -> Option<(Note, File)> {
    let file = File::open(data_dir.join(note_name(step))).ok()?;
    Some((serde_json::from_reader(BufReader::new(&file)).ok()?, file))
}

/// Returns the note's lock.
fn write(data_dir: &Path, step: BackupStep, note: &Note) -> io::Result<File> {
    notes::write_locked(data_dir, &note_name(step), &serde_json::to_string(note)?)
}

#[cfg(test)]
mod tests {
    use BackupStep::{Backup, Prune, Verify};

    use super::*;

    struct Node(tempfile::TempDir);

    impl Node {
        fn new() -> Self {
            let dir = tempfile::tempdir().unwrap();
            fs::write(dir.path().join("LOCK"), "").unwrap();
            Self(dir)
        }

        fn start(&self, step: BackupStep, repository: &str) -> Run {
            Run::start(step, repository, vec![self.0.path().into()])
        }

        fn failures(&self) -> Vec<(BackupStep, String)> {
            JobStatus::load(self.0.path()).failures.into_iter().map(|it| (it.step(), it.error)).collect()
        }
    }

    #[test]
    fn failure_stays_until_its_own_step_succeeds() {
        let node = Node::new();
        node.start(Prune, "bucket").fail("denied");

        node.start(Backup, "bucket").succeed(false);
        node.start(Prune, "bucket").withdraw();
        let running = node.start(Prune, "bucket");
        assert_eq!(node.failures(), [(Prune, "denied".into())]);

        running.succeed(false);
        assert_eq!(node.failures(), []);
    }

    #[test]
    fn killed_step_has_failed() {
        let node = Node::new();
        let running = node.start(Verify, "bucket");
        assert_eq!(node.failures(), []);

        // A process that another test forks holds the lock until it executes its program.
        drop(running);
        File::open(node.0.path().join(note_name(Verify))).unwrap().lock_shared().unwrap();
        assert_eq!(node.failures(), [(Verify, INTERRUPTED.into())]);
    }

    #[test]
    fn new_repository_clears_old_failures() {
        let node = Node::new();
        node.start(Backup, "old").succeed(true);
        node.start(Prune, "old").fail("denied");
        assert!(JobStatus::load(node.0.path()).keeps_versions);

        node.start(Backup, "new").succeed(false);
        assert_eq!(JobStatus::load(node.0.path()), JobStatus::default());
    }
}
