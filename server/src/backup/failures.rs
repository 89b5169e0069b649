//! Remembers failed verifications in a node's data directory, where its status and `doctor` find them.
//!
//! `verify` is only given a repository, and a damaged one may have no readable manifest. So the repository lists its
//! nodes' data directories in plain text. A directory counts only if it names the repository in turn.
//!
//! Nothing here fails if a directory isn't writable, because the commands report damage themselves.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use super::repository::Repository;
use super::storage::{HEADER_FILE, Storage};
use super::{BackupError, notes};

/// A repository's list of data directories, one a line.
const NODES: &str = "nodes";
/// The start of the names of a data directory's files that hold the digest of a repository's header.
const HEADER_PREFIX: &str = "backup-header-";
/// The start of the names of a data directory's notes.
const NOTE_PREFIX: &str = "backup-failed-";

/// What failed its verification.
#[derive(Clone, Copy)]
pub(super) enum Failure<'a> {
    /// `repository.json` has changed or is missing.
    Header,
    /// This backup's manifest or one of its files can't be read back. A later backup may replace the file.
    Files(&'a str),
    /// The node's own files were damaged when this backup was made.
    Content(&'a str),
}

/// The notes about one repository, for those of its nodes that are on this machine.
pub(super) struct Failures<'a> {
    storage: &'a dyn Storage,
    tag: String,
}

impl<'a> Failures<'a> {
    pub(super) fn of(storage: &'a dyn Storage) -> Self {
        Self { storage, tag: notes::tag(storage) }
    }

    /// Lets the node in `data_dir` hear of failures. Call this only once the repository has opened.
    pub(super) fn subscribe(&self, data_dir: &Path) {
        let Ok(data_dir) = data_dir.canonicalize() else { return };
        if let Ok(Some(digest)) = self.header_digest() {
            let _ignored = notes::write(&data_dir, &format!("{HEADER_PREFIX}{}", self.tag), &digest);
        }

        let listed = self.listed();
        if !listed.lines().any(|line| Path::new(line) == data_dir) {
            let _ignored = self.storage.write(NODES, format!("{listed}{}\n", data_dir.display()).as_bytes());
        }
    }

    /// Notes or clears a failure.
    pub(super) fn set(&self, failure: Failure<'_>, has_failed: bool) {
        for data_dir in self.data_dirs() {
            let path = data_dir.join(self.note_name(failure));
            let _ignored = if has_failed { File::create_new(path).map(drop) } else { fs::remove_file(path) };
        }
    }

    /// Compares the header with the one that opened last. By itself, a damaged key looks like a wrong passphrase.
    pub(super) fn check_header(&self) -> Result<(), BackupError> {
        let digest = self.header_digest()?;
        let known = self.data_dirs().into_iter().map(|data_dir| fs::read_to_string(self.header_record(&data_dir)));
        self.set(Failure::Header, known.flatten().any(|known| Some(known) != digest));
        Ok(())
    }

    /// Clears the notes on backups that were repaired or deleted.
    pub(super) fn review(&self, repository: &Repository<'_>) {
        let Ok(ids) = repository.backups() else { return };
        let is_intact = |id: &str| {
            let manifest = repository.manifest(id);
            manifest.is_ok_and(|manifest| manifest.files.iter().all(|file| repository.is_intact(&file.digest())))
        };
        let still_holds = |name: &str| {
            ids.iter().any(|id| {
                name == self.note_name(Failure::Content(id))
                    || (name == self.note_name(Failure::Files(id)) && !is_intact(id))
            })
        };
        for data_dir in self.data_dirs() {
            for name in
                notes::list(&data_dir, NOTE_PREFIX).filter(|name| name.contains(&self.tag) && !still_holds(name))
            {
                let _ignored = fs::remove_file(data_dir.join(name));
            }
        }
    }

    /// Returns the repository's [`notes::tag`].
    pub(super) fn tag(&self) -> &str {
        &self.tag
    }

    fn note_name(&self, failure: Failure<'_>) -> String {
        let tag = &self.tag;
        match failure {
            Failure::Header => format!("{NOTE_PREFIX}{tag}-header"),
            Failure::Files(id) => format!("{NOTE_PREFIX}{tag}-files-{id}"),
            Failure::Content(id) => format!("{NOTE_PREFIX}{tag}-content-{id}"),
        }
    }

    fn listed(&self) -> String {
        String::from_utf8(self.storage.read(NODES).ok().flatten().unwrap_or_default()).unwrap_or_default()
    }

    /// Returns the data directories of the repository's nodes on this machine.
    pub(super) fn data_dirs(&self) -> Vec<PathBuf> {
        self.listed().lines().map(PathBuf::from).filter(|data_dir| self.header_record(data_dir).exists()).collect()
    }

    fn header_record(&self, data_dir: &Path) -> PathBuf {
        data_dir.join(format!("{HEADER_PREFIX}{}", self.tag))
    }

    fn header_digest(&self) -> Result<Option<String>, BackupError> {
        Ok(self.storage.read(HEADER_FILE)?.map(|header| blake3::hash(&header).to_string()))
    }
}

/// Returns true if the node has made a backup to the repository with this tag.
pub(super) fn is_subscribed(data_dir: &Path, repository: &str) -> bool {
    data_dir.join(format!("{HEADER_PREFIX}{repository}")).exists()
}

/// Returns true if a verification has failed, and nothing has repaired that.
pub(super) fn any(data_dir: &Path) -> bool {
    notes::list(data_dir, NOTE_PREFIX).next().is_some()
}
