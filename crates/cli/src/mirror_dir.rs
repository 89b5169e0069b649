//! A local folder that mirrors a list of files. Each run adds new files, replaces changed ones and removes old ones.
//! Files that a person changed or added stay.
//!
//! The folder's journal ([`JOURNAL`]) has a line for each file that was written, so that the next run continues an
//! interrupted one. If a file differs from its line, a person changed it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use lectern_client::{Destination, Progress, private_file};
use lectern_proto::v1;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::task::JoinSet;

use crate::args::ForceArg;
use crate::progress::Bar;
use crate::{Error, Result, Session, format, text};

/// The name of the journal in the folder.
pub const JOURNAL: &str = ".lectern-folder";
/// The number of simultaneous downloads: enough to use the connection, and few compared with the limit of an account.
const AT_ONCE: usize = 4;
/// The time between two updates of the progress bar.
const DRAWN: Duration = Duration::from_millis(100);

/// A file that the folder should contain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wanted {
    /// Its path in the folder, with `/` between the parts, as [`crate::safe_filename`] makes it.
    pub path: String,
    /// Its content.
    pub content: Content,
}

/// The content of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    /// A file of the cluster.
    Stored(v1::FileRef),
    /// These bytes.
    Bytes(Vec<u8>),
}

/// The result for a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Became {
    /// It is new.
    Added,
    /// It was replaced by a newer version.
    Updated,
    /// It was there already.
    Unchanged,
    /// It was removed, because the list no longer has it.
    Removed,
    /// A person changed it, so it stays.
    Yours,
}

/// The folder, locked for this process.
pub struct MirrorDir {
    root: PathBuf,
    path: PathBuf,
    journal: File,
    kept: BTreeMap<String, WrittenFile>,
    notes: BTreeMap<String, Value>,
}

/// A file as it was written.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct WrittenFile {
    size: u64,
    digest: String,
}

/// A line of the journal.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    Folder { version: u32, of: String },
    Given { path: String, file: WrittenFile },
    Gone { path: String },
    Note { key: String, value: Value },
}

impl Became {
    /// Returns the word for scripts and people.
    pub fn name(self) -> &'static str {
        match self {
            Self::Added => "added",
            Self::Updated => "updated",
            Self::Unchanged => "unchanged",
            Self::Removed => "removed",
            Self::Yours => "yours",
        }
    }
}

impl MirrorDir {
    /// Opens the folder, and creates it if it is missing. `of` names its contents. A folder with other contents is
    /// refused, and so is one that another run is using.
    pub fn open(root: &Path, of: &str) -> Result<Self> {
        Self::open_part(root, "", of)
    }

    /// Does the same for a folder with several parts, each with a name.
    pub fn open_part(root: &Path, part: &str, of: &str) -> Result<Self> {
        fs::create_dir_all(root).map_err(|error| Error::io(root, error))?;
        let path = journal(root, part);
        let mut options = File::options();
        options.create(true).append(true).read(true);
        #[cfg(unix)]
        std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        let journal = options.open(&path).map_err(|error| Error::io(&path, error))?;
        if !private_file::take(&journal) {
            return Err(Error::local_file(format!("another run is using {}; wait until it ends", root.display())));
        }
        let said = private_file::read(&path)?.unwrap_or_default();
        let mut folder = Self { root: root.into(), path, journal, kept: BTreeMap::new(), notes: BTreeMap::new() };
        match folder.recall(&said) {
            None => folder.write(&Line::Folder { version: 1, of: of.into() })?,
            Some(held) if held == of => {}
            Some(held) => {
                let message = format!("{} contains {}; choose another folder", root.display(), text::clean(&held));
                return Err(Error::local_file(message));
            }
        }
        Ok(folder)
    }

    /// Tells whether this part of a folder exists.
    pub fn exists(root: &Path, part: &str) -> bool {
        journal(root, part).exists()
    }

    /// Reads the journal, and returns what the folder contains. An incomplete line counts as missing, so its file is
    /// checked again.
    fn recall(&mut self, said: &str) -> Option<String> {
        let mut of = None;
        for line in said.lines().filter_map(|line| serde_json::from_str(line).ok()) {
            match line {
                Line::Folder { of: what, .. } => of = Some(what),
                Line::Given { path, file } => drop(self.kept.insert(path, file)),
                Line::Gone { path } => drop(self.kept.remove(&path)),
                Line::Note { key, value } => drop(self.notes.insert(key, value)),
            }
        }
        of
    }

    fn write(&mut self, line: &Line) -> Result<()> {
        // The newline comes first, so that this line is complete after an incomplete one.
        let written = writeln!(self.journal, "\n{}", json!(line)).and_then(|()| self.journal.flush());
        written.map_err(|error| Error::io(&self.path, error))
    }

    /// Saves a note beside the files.
    pub fn note(&mut self, key: &str, value: Value) -> Result<()> {
        if self.notes.get(key) == Some(&value) {
            return Ok(());
        }
        self.write(&Line::Note { key: key.into(), value: value.clone() })?;
        self.notes.insert(key.into(), value);
        Ok(())
    }

    /// Returns a note.
    pub fn noted(&self, key: &str) -> Option<&Value> {
        self.notes.get(key)
    }

    /// Brings the folder in line with `wanted`, and returns what happened to each file, sorted by path. Files that a
    /// person changed are replaced only if `force`.
    pub async fn hold(
        &mut self,
        wanted: Vec<Wanted>,
        force: ForceArg,
        session: &Session,
    ) -> Result<Vec<(String, Became)>> {
        let paths: BTreeSet<&str> = wanted.iter().map(|wanted| &*wanted.path).collect();
        let gone: Vec<String> = self.kept.keys().filter(|path| !paths.contains(&***path)).cloned().collect();
        let mut done = Vec::new();
        // Removals come first, because a file can become a folder.
        for path in gone {
            let became = self.remove(&path).await?;
            done.extend(became.map(|became| (path, became)));
        }
        let mut to_come = Vec::new();
        for wanted in wanted {
            let (place, became) = self.look(&wanted, force).await?;
            match became {
                Became::Added | Became::Updated => to_come.push((wanted, place, became)),
                Became::Unchanged => {
                    self.given(&wanted)?;
                    done.push((wanted.path, became));
                }
                Became::Yours | Became::Removed => done.push((wanted.path, became)),
            }
        }
        self.fetch(to_come, &mut done, session).await?;
        done.sort();
        Ok(done)
    }

    /// Examines the place of a file, and decides what happens to it.
    async fn look(&self, wanted: &Wanted, force: ForceArg) -> Result<(Destination, Became)> {
        let place = Destination::at(&self.root.join(&wanted.path))?;
        let became = if !place.exists() {
            Became::Added
        } else if place.holds(&wanted.content.as_file()).await? {
            Became::Unchanged
        } else if force.force || self.is_as_given(&wanted.path, &place).await? {
            Became::Updated
        } else {
            Became::Yours
        };
        Ok((place, became))
    }

    async fn is_as_given(&self, path: &str, place: &Destination) -> Result<bool> {
        match self.kept.get(path) {
            Some(kept) => {
                let digest =
                    blake3::Hash::from_hex(&kept.digest).map(|hash| hash.as_bytes().to_vec()).unwrap_or_default();
                place.holds(&v1::FileRef { size: kept.size, digest, ..v1::FileRef::default() }).await
            }
            None => Ok(false),
        }
    }

    /// Removes a file that nobody changed, and then the empty folders above it. Does nothing if it is gone already.
    async fn remove(&mut self, path: &str) -> Result<Option<Became>> {
        let full = self.root.join(path);
        let is_there = full.symlink_metadata().is_ok_and(|there| there.is_file());
        let became = if !is_there {
            None
        } else if self.is_as_given(path, &Destination::at(&full)?).await? {
            fs::remove_file(&full).map_err(|error| Error::io(&full, error))?;
            let above = full.ancestors().skip(1).take_while(|folder| *folder != self.root);
            // The first folder that is not empty ends this.
            let _ = above.map(fs::remove_dir).take_while(io::Result::is_ok).count();
            Some(Became::Removed)
        } else {
            Some(Became::Yours)
        };
        self.write(&Line::Gone { path: path.into() })?;
        self.kept.remove(path);
        Ok(became)
    }

    fn given(&mut self, wanted: &Wanted) -> Result<()> {
        let file = wanted.content.as_file();
        let file = WrittenFile { size: file.size, digest: format::hex(&file.digest) };
        if self.kept.get(&wanted.path) != Some(&file) {
            self.write(&Line::Given { path: wanted.path.clone(), file: file.clone() })?;
            self.kept.insert(wanted.path.clone(), file);
        }
        Ok(())
    }

    async fn fetch(
        &mut self,
        to_come: Vec<(Wanted, Destination, Became)>,
        done: &mut Vec<(String, Became)>,
        session: &Session,
    ) -> Result<()> {
        let bytes_total = to_come.iter().map(|(wanted, ..)| wanted.content.as_file().size).sum();
        let arrived = Arc::new(AtomicU64::new(0));
        let bar = Bar::new("Saving", session.is_json());
        let mut on_their_way = JoinSet::new();
        let mut to_come = to_come.into_iter();
        loop {
            while on_their_way.len() < AT_ONCE
                && let Some((wanted, place, became)) = to_come.next()
            {
                let full = self.root.join(&wanted.path);
                if let Some(folder) = full.parent() {
                    fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
                }
                let (client, arrived) = (session.client().clone(), arrived.clone());
                on_their_way.spawn(async move {
                    let replace = became == Became::Updated;
                    let saved = match &wanted.content {
                        Content::Bytes(bytes) => place.write(bytes, replace),
                        Content::Stored(file) => {
                            let so_far = AtomicU64::new(0);
                            let progress = |progress: Progress| {
                                let before = so_far.swap(progress.bytes_done, Ordering::Relaxed);
                                arrived.fetch_add(progress.bytes_done.saturating_sub(before), Ordering::Relaxed);
                            };
                            lectern_client::save(&client, file, &place, replace, &progress).await.map(|_| ())
                        }
                    };
                    saved.map(|()| (wanted, became))
                });
            }
            tokio::select! {
                one = on_their_way.join_next() => match one {
                    None => break,
                    Some(one) => {
                        let (wanted, became) = one.map_err(|error| Error::io(&self.root, io::Error::other(error)))??;
                        self.given(&wanted)?;
                        done.push((wanted.path, became));
                    }
                },
                () = tokio::time::sleep(DRAWN) => {}
            }
            bar.update(Progress { bytes_done: arrived.load(Ordering::Relaxed).min(bytes_total), bytes_total });
        }
        bar.finish();
        Ok(())
    }
}

fn journal(root: &Path, part: &str) -> PathBuf {
    root.join(if part.is_empty() { JOURNAL.to_owned() } else { format!("{JOURNAL}.{part}") })
}

impl Content {
    /// Returns the size and the digest.
    fn as_file(&self) -> v1::FileRef {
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

/// Writes what happened to each file, for scripts.
pub fn to_json(root: &Path, files: &[(String, Became)]) -> Value {
    let file = |(path, became): &(String, Became)| {
        json!({"path": root.join(path).display().to_string(), "state": became.name(),
            "already_there": matches!(became, Became::Unchanged | Became::Yours)})
    };
    files.iter().map(file).collect()
}

/// Describes how many files were added, replaced and removed, and which ones a person changed.
pub fn in_words(root: &Path, files: &[(String, Became)]) -> String {
    let count = |wanted: Became| files.iter().filter(|(_, became)| *became == wanted).count();
    let kinds = [
        (Became::Added, "new"),
        (Became::Updated, "replaced"),
        (Became::Removed, "removed"),
        (Became::Unchanged, "there already"),
    ];
    let counts: Vec<String> = kinds
        .into_iter()
        .filter(|(became, _)| count(*became) > 0)
        .map(|(became, word)| format!("{} {word}", count(became)))
        .collect();
    let counts = if counts.is_empty() { "no files".into() } else { counts.join(", ") };
    let mut lines = vec![format!("{}: {counts}.", root.display())];
    let yours: Vec<String> = files
        .iter()
        .filter(|(_, became)| *became == Became::Yours)
        .map(|(path, _)| format!("  {}", text::clean(path)))
        .collect();
    if !yours.is_empty() {
        lines.push(format!("You changed {}, which stayed as before:", text::count(yours.len(), "file", "files")));
        lines.extend(yours);
    }
    lines.join("\n")
}

#[cfg(test)]
#[path = "mirror_dir_tests.rs"]
mod tests;
