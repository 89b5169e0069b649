//! Keeps a local folder in sync with a list of files. Each run adds new files, replaces outdated ones and removes those
//! that are no longer listed. Files that the user changed or added are left alone.
//!
//! The folder's journal ([`JOURNAL`]) records each file that was written, so an interrupted run can be resumed. If a
//! file differs from its journal record, it counts as changed by the user.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use lectern_client::{Destination, Progress, SmallFiles, private_file};
use lectern_proto::v1;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::task::JoinSet;

use crate::files::safe_filename::LocalNames;
use crate::session::args::ForceArg;
use crate::session::progress::Bar;
use crate::session::{Error, Result, Session};
use crate::text::{self as text, format};

/// The name of the journal file inside the mirrored folder.
pub const JOURNAL: &str = ".lectern-folder";
/// The number of concurrent downloads. This is enough to make good use of the connection, and is well below the
/// server's limit per account.
const MAX_CONCURRENT_DOWNLOADS: usize = 4;
const REDRAW_INTERVAL: Duration = Duration::from_millis(100);

/// A file that the folder should contain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MirrorFile {
    /// The `/`-separated path within the folder, as produced by [`crate::files::safe_filename`].
    pub path: String,
    /// The content that the file should have.
    pub content: Content,
}

/// The source of a mirrored file's content.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// A file to download from the server.
    Stored(v1::FileRef),
    /// Bytes that are already in memory.
    Bytes(Vec<u8>),
}

/// The outcome of syncing one file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SyncOutcome {
    /// The file is new.
    Added,
    /// The file was replaced by a newer version.
    Updated,
    /// The file was already up to date.
    Unchanged,
    /// The file was removed because it is no longer listed.
    Removed,
    /// The user changed the file, so it was left alone.
    UserModified,
}

/// An open mirrored folder. Its journal is locked so that no other run can use the folder at the same time.
pub struct MirrorDir {
    root: PathBuf,
    journal_path: PathBuf,
    journal: File,
    written: BTreeMap<String, WrittenFile>,
    notes: BTreeMap<String, Value>,
}

/// The size and digest that a file had when it was written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct WrittenFile {
    size: u64,
    digest: String,
}

/// A journal record, stored as one line of JSON.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum JournalRecord {
    Folder { version: u32, of: String },
    Given { path: String, file: WrittenFile },
    Gone { path: String },
    Note { key: String, value: Value },
}

impl SyncOutcome {
    /// Returns the outcome's name as it appears in the output.
    pub fn name(self) -> &'static str {
        match self {
            Self::Added => "added",
            Self::Updated => "updated",
            Self::Unchanged => "unchanged",
            Self::Removed => "removed",
            Self::UserModified => "yours",
        }
    }
}

impl MirrorDir {
    /// Opens the folder, creating it if necessary. `label` describes the folder's contents, such as
    /// `submissions of cs101/hw1`. Fails if the folder was created with a different label, or if another run is using
    /// the folder.
    pub fn open(root: &Path, label: &str) -> Result<Self> {
        Self::open_part(root, "", label)
    }

    /// Opens one named part of a folder that holds several mirrors. Each part has its own journal. See `open` for
    /// `label` and the errors.
    pub fn open_part(root: &Path, part: &str, label: &str) -> Result<Self> {
        fs::create_dir_all(root).map_err(|error| Error::io(root, error))?;
        let path = journal_path(root, part);
        let mut options = lectern_base::platform::fs::private_options();
        options.create(true).append(true).read(true);
        let mut journal = options.open(&path).map_err(|error| Error::io(&path, error))?;
        if !private_file::try_lock(&journal) {
            return Err(Error::local_file(format!("another run is using {}; wait until it ends", root.display())));
        }
        // Read through the handle that holds the lock. On Windows, no other handle can read a locked file.
        let mut journal_text = String::new();
        journal.read_to_string(&mut journal_text).map_err(|error| Error::io(&path, error))?;
        let mut folder =
            Self { root: root.into(), journal_path: path, journal, written: BTreeMap::new(), notes: BTreeMap::new() };
        match folder.replay_journal(&journal_text) {
            None => folder.append_record(&JournalRecord::Folder { version: 1, of: label.into() })?,
            Some(existing) if existing == label => {}
            Some(existing) => {
                let message = format!("{} contains {}; choose another folder", root.display(), text::clean(&existing));
                return Err(Error::local_file(message));
            }
        }
        Ok(folder)
    }

    /// Returns true if the folder has a journal for this part.
    pub fn exists(root: &Path, part: &str) -> bool {
        journal_path(root, part).exists()
    }

    /// Loads the journal's records and returns the folder's label, or `None` for a new journal. If a line is
    /// incomplete, it is skipped, and the file that it describes is checked again.
    fn replay_journal(&mut self, journal_text: &str) -> Option<String> {
        let mut label = None;
        for line in journal_text.lines().filter_map(|line| serde_json::from_str(line).ok()) {
            match line {
                JournalRecord::Folder { of: recorded, .. } => label = Some(recorded),
                JournalRecord::Given { path, file } => drop(self.written.insert(path, file)),
                JournalRecord::Gone { path } => drop(self.written.remove(&path)),
                JournalRecord::Note { key, value } => drop(self.notes.insert(key, value)),
            }
        }
        label
    }

    fn append_record(&mut self, line: &JournalRecord) -> Result<()> {
        // Start with a newline, in case an interrupted run left the previous line incomplete.
        let written = writeln!(self.journal, "\n{}", json!(line)).and_then(|()| self.journal.flush());
        written.map_err(|error| Error::io(&self.journal_path, error))
    }

    /// Stores a value in the journal under `key`, for later runs to read.
    pub fn set_note(&mut self, key: &str, value: Value) -> Result<()> {
        if self.notes.get(key) == Some(&value) {
            return Ok(());
        }
        self.append_record(&JournalRecord::Note { key: key.into(), value: value.clone() })?;
        self.notes.insert(key.into(), value);
        Ok(())
    }

    /// Returns the value that `set_note` stored under `key`.
    pub fn get_note(&self, key: &str) -> Option<&Value> {
        self.notes.get(key)
    }

    /// Syncs the folder with `wanted` and returns each file's outcome, sorted by path. Files that the user changed are
    /// only replaced if `force` is set.
    pub async fn sync(
        &mut self,
        mut wanted: Vec<MirrorFile>,
        force: ForceArg,
        session: &Session,
    ) -> Result<Vec<(String, SyncOutcome)>> {
        let mut names = LocalNames::default();
        for file in &mut wanted {
            file.path = names.make_unique(&file.path);
        }
        let paths: BTreeSet<&str> = wanted.iter().map(|wanted| &*wanted.path).collect();
        let obsolete: Vec<String> = self.written.keys().filter(|path| !paths.contains(&***path)).cloned().collect();
        let mut outcomes = Vec::new();
        // Remove obsolete files first, because a new folder may need a path that an obsolete file occupies.
        for path in obsolete {
            let outcome = self.remove(&path).await?;
            outcomes.extend(outcome.map(|outcome| (path, outcome)));
        }
        let mut pending = Vec::new();
        for wanted in wanted {
            let (destination, outcome) = self.plan(&wanted, force).await?;
            match outcome {
                SyncOutcome::Added | SyncOutcome::Updated => pending.push((wanted, destination, outcome)),
                SyncOutcome::Unchanged => {
                    self.record_written(&wanted)?;
                    outcomes.push((wanted.path, outcome));
                }
                SyncOutcome::UserModified | SyncOutcome::Removed => outcomes.push((wanted.path, outcome)),
            }
        }
        self.fetch(pending, &mut outcomes, session).await?;
        outcomes.sort();
        Ok(outcomes)
    }

    /// Compares a wanted file with the file on disk, and decides what to do with it.
    async fn plan(&self, wanted: &MirrorFile, force: ForceArg) -> Result<(Destination, SyncOutcome)> {
        let destination = Destination::at(&self.root.join(&wanted.path))?;
        let outcome = if !destination.exists() {
            SyncOutcome::Added
        } else if destination.is_identical_to(&wanted.content.to_file_ref()).await? {
            SyncOutcome::Unchanged
        } else if force.force || self.matches_journal(&wanted.path, &destination).await? {
            SyncOutcome::Updated
        } else {
            SyncOutcome::UserModified
        };
        Ok((destination, outcome))
    }

    async fn matches_journal(&self, path: &str, destination: &Destination) -> Result<bool> {
        let Some(recorded) = self.written.get(path) else { return Ok(false) };
        let digest = blake3::Hash::from_hex(&recorded.digest).map_or_default(|hash| hash.as_bytes().to_vec());
        destination.is_identical_to(&v1::FileRef { size: recorded.size, digest, ..v1::FileRef::default() }).await
    }

    /// Removes a file, unless the user changed it. Also removes any parent folders that become empty. Returns `None` if
    /// the file is already gone.
    async fn remove(&mut self, path: &str) -> Result<Option<SyncOutcome>> {
        let full_path = self.root.join(path);
        let exists = full_path.symlink_metadata().is_ok_and(|metadata| metadata.is_file());
        let outcome = if !exists {
            None
        } else if self.matches_journal(path, &Destination::at(&full_path)?).await? {
            fs::remove_file(&full_path).map_err(|error| Error::io(&full_path, error))?;
            let parents = full_path.ancestors().skip(1).take_while(|folder| *folder != self.root);
            // Stop at the first folder that isn't empty.
            let _ = parents.map(fs::remove_dir).take_while(io::Result::is_ok).count();
            Some(SyncOutcome::Removed)
        } else {
            Some(SyncOutcome::UserModified)
        };
        self.append_record(&JournalRecord::Gone { path: path.into() })?;
        self.written.remove(path);
        Ok(outcome)
    }

    fn record_written(&mut self, wanted: &MirrorFile) -> Result<()> {
        let file = wanted.content.to_file_ref();
        let file = WrittenFile { size: file.size, digest: format::hex(&file.digest) };
        if self.written.get(&wanted.path) != Some(&file) {
            self.append_record(&JournalRecord::Given { path: wanted.path.clone(), file: file.clone() })?;
            self.written.insert(wanted.path.clone(), file);
        }
        Ok(())
    }

    async fn fetch(
        &mut self,
        pending: Vec<(MirrorFile, Destination, SyncOutcome)>,
        outcomes: &mut Vec<(String, SyncOutcome)>,
        session: &Session,
    ) -> Result<()> {
        let bytes_total = pending.iter().map(|(wanted, ..)| wanted.content.to_file_ref().size).sum();
        let bytes_received = Arc::new(AtomicU64::new(0));
        let bar = Bar::of("Saving", session);
        let mut downloads = JoinSet::new();
        let stored: Vec<&v1::FileRef> = pending.iter().filter_map(|(wanted, ..)| wanted.content.stored()).collect();
        let mut small_files = SmallFiles::new(session.client(), stored);
        let mut pending = pending.into_iter();
        loop {
            while downloads.len() < MAX_CONCURRENT_DOWNLOADS
                && let Some((wanted, destination, outcome)) = pending.next()
            {
                let full_path = self.root.join(&wanted.path);
                if let Some(folder) = full_path.parent() {
                    fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
                }
                let packed = match wanted.content.stored() {
                    Some(file) => small_files.get(file).await,
                    None => None,
                };
                let (client, bytes_received) = (session.client().clone(), bytes_received.clone());
                downloads.spawn(async move {
                    let replace = outcome == SyncOutcome::Updated;
                    let saved = match (&wanted.content, &packed) {
                        (Content::Bytes(bytes), _) | (_, Some(bytes)) => {
                            bytes_received.fetch_add(bytes.len() as u64, Ordering::Relaxed);
                            destination.write(bytes, replace)
                        }
                        (Content::Stored(file), None) => {
                            let so_far = AtomicU64::new(0);
                            let progress = |progress: Progress| {
                                let before = so_far.swap(progress.bytes_done, Ordering::Relaxed);
                                bytes_received.fetch_add(progress.bytes_done.saturating_sub(before), Ordering::Relaxed);
                            };
                            lectern_client::save(&client, file, &destination, replace, &progress).await.map(|_| ())
                        }
                    };
                    saved.map(|()| (wanted, outcome))
                });
            }
            tokio::select! {
                one = downloads.join_next() => match one {
                    None => break,
                    Some(one) => {
                        let (wanted, outcome) = one.map_err(|error| Error::io(&self.root, io::Error::other(error)))??;
                        if matches!(&wanted.content, Content::Stored(file) if file.executable) {
                            lectern_client::make_executable(&self.root.join(&wanted.path))?;
                        }
                        self.record_written(&wanted)?;
                        outcomes.push((wanted.path, outcome));
                    }
                },
                () = tokio::time::sleep(REDRAW_INTERVAL) => {}
            }
            bar.update(Progress { bytes_done: bytes_received.load(Ordering::Relaxed).min(bytes_total), bytes_total });
        }
        bar.finish();
        Ok(())
    }
}

fn journal_path(root: &Path, part: &str) -> PathBuf {
    root.join(if part.is_empty() { JOURNAL.to_owned() } else { format!("{JOURNAL}.{part}") })
}

impl Drop for MirrorDir {
    fn drop(&mut self) {
        // Closing the file isn't enough: a program that another thread is starting shares the lock for a moment.
        let _ = self.journal.unlock();
    }
}

impl Content {
    fn stored(&self) -> Option<&v1::FileRef> {
        match self {
            Self::Stored(file) => Some(file),
            Self::Bytes(_) => None,
        }
    }

    fn to_file_ref(&self) -> v1::FileRef {
        match self {
            Self::Stored(file) => file.clone(),
            Self::Bytes(bytes) => v1::FileRef {
                size: bytes.len() as u64,
                digest: blake3::hash(bytes).as_bytes().to_vec(),
                ..v1::FileRef::default()
            },
        }
    }
}

/// Converts each file's path and sync outcome to JSON.
pub fn to_json(root: &Path, files: &[(String, SyncOutcome)]) -> Value {
    let file = |(path, outcome): &(String, SyncOutcome)| {
        json!({"path": root.join(path).display().to_string(), "state": outcome.name(),
            "already_there": matches!(outcome, SyncOutcome::Unchanged | SyncOutcome::UserModified)})
    };
    files.iter().map(file).collect()
}

/// Summarises a sync: counts the files by outcome, and lists the files that the user changed.
pub fn describe(root: &Path, files: &[(String, SyncOutcome)]) -> String {
    let count = |wanted: SyncOutcome| files.iter().filter(|(_, outcome)| *outcome == wanted).count();
    let kinds = [
        (SyncOutcome::Added, "new"),
        (SyncOutcome::Updated, "replaced"),
        (SyncOutcome::Removed, "removed"),
        (SyncOutcome::Unchanged, "unchanged"),
    ];
    let counts: Vec<String> = kinds
        .into_iter()
        .filter(|(outcome, _)| count(*outcome) > 0)
        .map(|(outcome, word)| format!("{} {word}", count(outcome)))
        .collect();
    let counts = if counts.is_empty() { "no files".into() } else { counts.join(", ") };
    let mut lines = vec![format!("{}: {counts}.", root.display())];
    let modified: Vec<String> = files
        .iter()
        .filter(|(_, outcome)| *outcome == SyncOutcome::UserModified)
        .map(|(path, _)| format!("  {}", text::clean(path)))
        .collect();
    if !modified.is_empty() {
        let files = text::count(modified.len(), "file", "files");
        lines.push(format!("You changed {files}, which Lectern did not overwrite:"));
        lines.extend(modified);
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests;
