//! Remembers failed verifications in a node's data directory, where its status and `doctor` find them.
//!
//! `verify` is only given a repository, and a damaged one may have no readable manifest. So the repository lists its
//! nodes' data directories in plain text. A directory counts only if it names the repository in turn.
//!
//! Nothing here fails if a directory isn't writable, because the commands report damage themselves.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use lectern_atomic_file::Replacement;

use super::repository::{HEADER_FILE, Repository};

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
pub(super) struct Failures {
    root: PathBuf,
    /// Tells a node's repositories apart, including copies of one.
    tag: String,
}

impl Failures {
    pub(super) fn of(root: &Path) -> Self {
        let root = root.canonicalize().unwrap_or_else(|_| root.into());
        let tag = blake3::hash(root.as_os_str().as_encoded_bytes()).to_hex()[..16].to_owned();
        Self { root, tag }
    }

    /// Lets the node in `data_dir` hear of failures. Call this only once the repository has opened.
    pub(super) fn subscribe(&self, data_dir: &Path) {
        let Ok(data_dir) = data_dir.canonicalize() else { return };
        let write = |path: &Path, text: &str| Replacement::new(path, text.as_bytes(), 0o666)?.commit();
        let _ignored = write(&self.header_record(&data_dir), &self.header_digest().unwrap_or_default());
        let listed = self.listed();
        if !listed.lines().any(|line| Path::new(line) == data_dir) {
            let _ignored = write(&self.root.join(NODES), &format!("{listed}{}\n", data_dir.display()));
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
    pub(super) fn check_header(&self) {
        let digest = self.header_digest();
        let known = self.data_dirs().into_iter().map(|data_dir| fs::read_to_string(self.header_record(&data_dir)));
        self.set(Failure::Header, known.flatten().any(|known| Some(known) != digest));
    }

    /// Clears the notes on backups that were repaired or deleted.
    pub(super) fn review(&self, repository: &Repository) {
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
            for name in notes(&data_dir).filter(|name| name.contains(&self.tag) && !still_holds(name)) {
                let _ignored = fs::remove_file(data_dir.join(name));
            }
        }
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
        fs::read_to_string(self.root.join(NODES)).unwrap_or_default()
    }

    fn data_dirs(&self) -> Vec<PathBuf> {
        self.listed().lines().map(PathBuf::from).filter(|data_dir| self.header_record(data_dir).exists()).collect()
    }

    fn header_record(&self, data_dir: &Path) -> PathBuf {
        data_dir.join(format!("{HEADER_PREFIX}{}", self.tag))
    }

    fn header_digest(&self) -> Option<String> {
        Some(blake3::hash(&fs::read(self.root.join(HEADER_FILE)).ok()?).to_string())
    }
}

/// Returns true if a verification has failed, and nothing has repaired that.
pub(super) fn any(data_dir: &Path) -> bool {
    notes(data_dir).next().is_some()
}

fn notes(data_dir: &Path) -> impl Iterator<Item = String> {
    let entries = fs::read_dir(data_dir).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().into_string().ok()).filter(|name| name.starts_with(NOTE_PREFIX))
}
