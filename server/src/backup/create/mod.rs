//! Creates backups.
//!
//! The first backup can take hours. To avoid blocking the node for that long, a backup opens all the files it needs,
//! releases the node, and only then stores the large files. After the release, the node is free to start, to stop and
//! to delete files.

use std::collections::{BTreeMap, HashMap};
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::mem;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use lectern_lms::{StoreExt as _, Table, lookup, to_hex};
use lectern_proto::internal::v1::ClusterRecord;

use super::checked::Checked;
use super::error::io_error;
use super::failures::{self, Failures};
use super::history::{self, Past};
use super::manifest::{self, BackedUpFile, Manifest};
use super::progress::Progress;
use super::repository::Repository;
use super::source::Source;
use super::storage::{Access, Storage};
use super::{BackupError, Interval, age};
use crate::descriptors::Descriptors;
use crate::store::{Caches, StateDb};

/// The RocksDB cache size for reading a checkpoint's metadata.
const CACHE_BYTES: usize = 32 << 20;
/// File descriptors reserved for everything other than the node's state files.
const RESERVED_DESCRIPTORS: u64 = 64;
const LOW_FILE_LIMIT_WARNING: &str = "lectern-server: the limit of open files is low, so the node can't start while this backup runs if \
                    it is stopped. Raise the limit with `ulimit -n`, or with LimitNOFILE in a systemd unit";

/// The result of a backup.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Created {
    pub(super) manifest: Manifest,
    /// The number of files whose content was not in the repository yet.
    pub(super) added_files: usize,
    /// The number of committed entries that the backup lacks because the node stopped before applying them.
    pub(super) missing_entries: u64,
    /// The cluster of the repository's previous backup, if it is unrelated to this one.
    pub(super) other_cluster: Option<String>,
    /// The newest backup of another history of this cluster.
    pub(super) other_history: Option<Manifest>,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct CreateOptions {
    /// Whether to read an immutable file even if an earlier backup has one with the same name, length and date.
    pub(super) reread: bool,
    /// When the next backup is expected.
    pub(super) interval: Option<Interval>,
}

/// Backs up the node in `data_dir`.
pub(super) fn create(
    data_dir: &Path,
    storage: &dyn Storage,
    passphrase: &[u8],
    options: CreateOptions,
) -> Result<Created, BackupError> {
    let failures = Failures::of(storage);
    failures.check_header()?;
    let repository = Repository::open(storage, passphrase, Access::Write)?;

    let max_open_files = Descriptors::claim().map_or(0, |descriptors| descriptors.allowed);
    let created = PendingBackup::start(&repository, data_dir, options.reread, max_open_files)?.finish()?;

    repository.set_suspect(false);
    failures.subscribe(data_dir);
    failures.review(&repository);
    history::note_fork(data_dir, storage, created.other_history.as_ref());
    if created.manifest.confirmed
        && let Err(problem) = age::record(data_dir, storage, created.manifest.created_at_ms, options.interval)
    {
        let _ignored =
            writeln!(io::stderr(), "lectern-server: the node's metrics will not show this backup: {problem}");
    }
    Ok(created)
}

/// A backup in progress. All mutable files are stored, and only immutable files remain.
struct PendingBackup<'a> {
    repository: &'a Repository<'a>,
    /// The sizes of the repository's objects when the backup started.
    object_sizes: HashMap<String, u64>,
    progress: Progress,
    created: Created,
    /// The files still to be stored. They are opened before the node is released, because the node may delete them
    /// after the release.
    remaining: Vec<(StateFile, Option<File>)>,
    source: Option<Source>,
}

/// A file in the state's RocksDB directory.
struct StateFile {
    path: PathBuf,
    name: String,
    bytes: u64,
    modified_ns: i64,
}

impl StateFile {
    fn open(&self) -> Result<File, BackupError> {
        File::open(&self.path).map_err(io_error("read", &self.path))
    }
}

impl<'a> PendingBackup<'a> {
    /// Starts a backup by storing the mutable files. If the remaining files fit within the `max_open_files` limit,
    /// opens them all and releases the node.
    fn start(
        repository: &'a Repository<'a>,
        data_dir: &Path,
        reread: bool,
        max_open_files: u64,
    ) -> Result<Self, BackupError> {
        let earlier = readable_manifests(repository)?;
        let source = Source::acquire(data_dir)?;

        let mut manifest = initial_manifest(&source, repository.next_id()?)?;
        manifest.authority = crate::former_cluster::saved_authority(data_dir);
        manifest.history = Past::load(data_dir, &manifest.cluster_id).history_of(&manifest, &earlier);
        manifest.is_journaled = history::add_to_journal(data_dir, &manifest).unwrap_or(false);

        let previous = earlier.last().filter(|previous| !manifest.continues(previous));
        let other_cluster =
            previous.map(|previous| previous.cluster_id.clone()).filter(|id| *id != manifest.cluster_id);
        let other_history = earlier.iter().rfind(|other| manifest.is_fork_of(other)).cloned();

        let is_suspect = repository.is_suspect()? || failures::any(data_dir);
        let known = if reread { BTreeMap::new() } else { known_files(&earlier, &manifest) };
        let files = list_state_files(&source.directory)?;
        let progress = Progress::new("backing up", files.iter().map(|file| file.bytes).sum());
        let missing_entries = source.committed.map_or(0, |committed| committed.saturating_sub(manifest.index));
        let created = Created { manifest, added_files: 0, missing_entries, other_cluster, other_history };
        let object_sizes = repository.object_sizes()?;
        let mut pending =
            Self { repository, object_sizes, progress, created, remaining: Vec::new(), source: Some(source) };

        for file in files {
            let known = known.get(&file.name).filter(|it| (it.bytes, it.modified_ns) == (file.bytes, file.modified_ns));
            if let Some(known) = known {
                // An object of an unexpected size is read back, because it may have been truncated.
                let object_bytes = pending.object_bytes(&known.digest());
                let is_trusted = !is_suspect && object_bytes == known.object_bytes;
                if object_bytes.is_some() && (is_trusted || repository.is_intact(&known.digest())) {
                    pending.progress.skip(file.bytes);
                    pending.created.manifest.files.push(BackedUpFile { object_bytes, ..known.clone() });
                    continue;
                }
                // The file is stored again under its old name, so a verification wouldn't take it for a new one.
                Checked::forget(data_dir, repository.failures().tag());
            }

            if BackedUpFile::is_immutable(&file.name) {
                pending.remaining.push((file, None));
            } else {
                let content = file.open()?;
                pending.store(file, content)?;
            }
        }
        pending.release_source(max_open_files)?;
        Ok(pending)
    }

    fn object_bytes(&self, digest: &blake3::Hash) -> Option<u64> {
        self.object_sizes.get(&self.repository.object_key(digest)).copied()
    }

    fn release_source(&mut self, max_open_files: u64) -> Result<(), BackupError> {
        if self.remaining.len() as u64 + RESERVED_DESCRIPTORS > max_open_files {
            self.progress.print_line(LOW_FILE_LIMIT_WARNING);
            return Ok(());
        }
        for (file, content) in &mut self.remaining {
            *content = Some(file.open()?);
        }
        drop(self.source.take());
        Ok(())
    }

    fn store(&mut self, file: StateFile, content: File) -> Result<(), BackupError> {
        self.repository.require_free_space(file.bytes)?;
        let stored = self.repository.store(&mut self.progress.wrap_reader(content))?;
        self.created.added_files += usize::from(stored.added_bytes > 0);
        self.created.manifest.added_bytes += stored.added_bytes;
        let StateFile { name, modified_ns, .. } = file;
        let digest = stored.content.digest.to_hex().to_string();
        let object_bytes = match stored.added_bytes {
            0 => self.object_bytes(&stored.content.digest),
            added => Some(added),
        };
        let file = BackedUpFile { name, bytes: stored.content.bytes, digest, modified_ns, object_bytes };
        self.created.manifest.files.push(file);
        Ok(())
    }

    /// Stores the remaining files, then writes the manifest. The backup exists once the manifest is written.
    fn finish(mut self) -> Result<Created, BackupError> {
        for (file, content) in mem::take(&mut self.remaining) {
            let content = content.map_or_else(|| file.open(), Ok)?;
            self.store(file, content)?;
        }
        self.created.manifest.files.sort_by(|one, other| one.name.cmp(&other.name));
        self.repository.add_manifest(&self.created.manifest)?;
        Ok(self.created)
    }
}

/// Builds the manifest for a backup of `source`, with an empty file list.
fn initial_manifest(source: &Source, id: String) -> Result<Manifest, BackupError> {
    let (state, cluster) = open_state(source)?;
    let meta = state.meta()?;
    let tables = state.newest();
    let mut predecessors = BTreeMap::new();
    for id in lookup::predecessors(&tables)? {
        let restored: Option<ClusterRecord> = tables.get(Table::Cluster, id.as_bytes())?;
        predecessors.extend(restored.map(|restored| (id, restored.now_ms)));
    }
    Ok(Manifest {
        format: manifest::FORMAT,
        id,
        created_at_ms: Timestamp::now().as_millisecond(),
        version: env!("CARGO_PKG_VERSION").into(),
        cluster_id: source.identity.cluster_id.clone(),
        predecessors,
        lists_predecessors: true,
        history: String::new(),
        is_journaled: false,
        authority: None,
        epoch: source.identity.epoch,
        node: source.identity.node,
        incarnation: source.identity.incarnation.clone(),
        index: meta.index,
        term: meta.term,
        chain: to_hex(meta.chain),
        feature_level: cluster.feature_level,
        state_time_ms: cluster.now_ms,
        confirmed: source.confirmed,
        files: Vec::new(),
        added_bytes: 0,
    })
}

/// Opens the state and reads its cluster record. Fails if the state is empty or belongs to another cluster.
fn open_state(source: &Source) -> Result<(StateDb, ClusterRecord), BackupError> {
    let no_state_error =
        || BackupError::Node("this node has no state yet; start it, and back it up when it has a leader".into());
    if !source.directory.join("CURRENT").is_file() {
        return Err(no_state_error());
    }
    let state = StateDb::open_read_only(&source.directory, &Caches::new(CACHE_BYTES, CACHE_BYTES))?;
    let cluster = lookup::cluster(&state.newest())?;
    match cluster.cluster_id.as_str() {
        "" => Err(no_state_error()),
        id if id == source.identity.cluster_id => Ok((state, cluster)),
        id => Err(BackupError::Damaged {
            what: source.directory.display().to_string(),
            why: format!("it belongs to cluster {id}, but the node belongs to cluster {}", source.identity.cluster_id),
        }),
    }
}

/// Returns the manifests, oldest first. Skips damaged ones, which `backup verify` reports.
fn readable_manifests(repository: &Repository<'_>) -> Result<Vec<Manifest>, BackupError> {
    let mut manifests = Vec::new();
    for id in repository.backups()? {
        match repository.manifest(&id) {
            Ok(manifest) => manifests.push(manifest),
            Err(BackupError::Damaged { .. } | BackupError::UnsupportedVersion { .. }) => {}
            Err(problem) => return Err(problem),
        }
    }
    Ok(manifests)
}

/// Returns the immutable files of the newest backup of the same disk and history, keyed by name.
fn known_files(earlier: &[Manifest], new: &Manifest) -> BTreeMap<String, BackedUpFile> {
    let newest = earlier.iter().rfind(|old| old.incarnation == new.incarnation && old.history == new.history);
    let files = newest.into_iter().flat_map(|old| &old.files).filter(|file| BackedUpFile::is_immutable(&file.name));

    files.map(|file| (file.name.clone(), file.clone())).collect()
}

/// Lists the RocksDB files in a directory. Skips the text logs, the lock file and any file whose name isn't a RocksDB
/// file name.
fn list_state_files(directory: &Path) -> Result<Vec<StateFile>, BackupError> {
    let mut files = Vec::new();
    for entry in fs::read_dir(directory).map_err(io_error("read", directory))? {
        let entry = entry.map_err(io_error("read", directory))?;
        let (path, name) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
        let metadata = entry.metadata().map_err(io_error("read", &path))?;
        if metadata.is_file() && manifest::is_safe_file_name(&name) && name != "LOCK" && !name.starts_with("LOG") {
            files.push(StateFile { path, name, bytes: metadata.len(), modified_ns: modified_ns(&metadata) });
        }
    }
    Ok(files)
}

fn modified_ns(metadata: &fs::Metadata) -> i64 {
    metadata.mtime().saturating_mul(1_000_000_000).saturating_add(metadata.mtime_nsec())
}

#[cfg(test)]
mod tests;
