//! Verifies that a backup can be restored, by decrypting it and reading all its data.

use std::collections::HashSet;
use std::fs;
use std::io::{self, Write};
use std::path::Path;

use jiff::Timestamp;
use lectern_lms::{ALL_TABLES, Order, Store, lookup};
use tempfile::TempDir;

use super::checked::Checked;
use super::error::io_error;
use super::failures::{self, Failure, Failures};
use super::files::{private_file_options, require_free_space};
use super::manifest::{BackedUpFile, Manifest};
use super::progress::Progress;
use super::repository::Repository;
use super::storage::{Access, Storage};
use super::{BackupError, Interval, scratch};
use crate::store::{Caches, DiskProblem, StateDb, StoreProblem, require_known_format, sync_dir};

/// The RocksDB cache size for reading an extracted backup.
const CACHE_BYTES: usize = 32 << 20;
/// The number of rows to read at once. A row that holds a file chunk takes 256 KiB.
const PAGE_ROWS: usize = 64;

/// A backup that passed verification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Verified {
    pub(super) manifest: Manifest,
    pub(super) extent: Extent,
}

/// How much of a backup was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Extent {
    /// All files, and all rows of the tables in them.
    Complete { rows: u64 },
    /// The files that no earlier verification has read.
    NewFiles { files: usize, bytes: u64 },
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Selection<'a> {
    Newest,
    /// The newest backup, but only its new files while the last complete verification is more recent than this.
    NewFiles(Interval),
    One(&'a str),
    All,
}

pub(super) struct VerifyResult {
    pub(super) id: String,
    pub(super) outcome: Result<Verified, BackupError>,
}

/// Extracts and reads the selected backups as a restore would, using a temporary directory in `scratch`. If one backup
/// is damaged, the others are still verified.
pub(super) fn verify(
    storage: &dyn Storage,
    passphrase: &[u8],
    selection: Selection<'_>,
    scratch: &Path,
) -> Result<Vec<VerifyResult>, BackupError> {
    let failures = Failures::of(storage);
    failures.check_header()?;
    let repository = Repository::open(storage, passphrase, Access::Read)?;
    let mut ids = repository.backups()?;
    let is_newest = matches!(selection, Selection::Newest | Selection::NewFiles(_));
    if let Selection::One(id) = selection {
        if !ids.iter().any(|existing| existing == id) {
            return Err(BackupError::UnknownBackup { id: id.into(), path: storage.name().into() });
        }
        ids = vec![id.to_owned()];
    }
    if is_newest {
        ids.drain(..ids.len().saturating_sub(1));
    }
    if ids.is_empty() {
        return Err(BackupError::NoBackups(storage.name().into()));
    }

    let now_ms = Timestamp::now().as_millisecond();
    let data_dirs = if is_newest { failures.data_dirs() } else { Vec::new() };
    let remember = |result: &VerifyResult, complete_at_ms| {
        for data_dir in &data_dirs {
            match &result.outcome {
                Ok(_) => Checked { backup: result.id.clone(), complete_at_ms }.save(data_dir, failures.tag()),
                Err(error) if error.is_inaccessible() => {}
                Err(_) => Checked::forget(data_dir, failures.tag()),
            }
        }
    };

    if let Selection::NewFiles(interval) = selection
        && !repository.is_suspect()?
        && !data_dirs.iter().any(|data_dir| failures::any(data_dir))
        && let Some(checked) = data_dirs.iter().find_map(|it| Checked::recent(it, failures.tag(), interval, now_ms))
        && let Ok(earlier) = repository.manifest(&checked.backup)
        && let Ok(manifest) = repository.manifest(&ids[0])
    {
        let result = VerifyResult { id: ids.remove(0), outcome: verify_new_files(&repository, manifest, &earlier) };
        remember(&result, checked.complete_at_ms);
        return Ok(vec![result]);
    }

    let results = verify_completely(&repository, ids, scratch)?;
    for result in &results {
        remember(result, now_ms);
    }
    Ok(results)
}

fn verify_completely(
    repository: &Repository<'_>,
    ids: Vec<String>,
    scratch: &Path,
) -> Result<Vec<VerifyResult>, BackupError> {
    let failures = repository.failures();
    let largest = ids.iter().filter_map(|id| Some(repository.manifest(id).ok()?.bytes())).max();
    require_free_space(scratch, largest.unwrap_or_default(), "name a directory with more space: --scratch DIR")?;
    let scratch = scratch::create(scratch).map_err(io_error("write to", scratch))?;
    let check = |id: String| {
        let outcome = repository
            .manifest(&id)
            .inspect_err(|error| {
                if !error.is_inaccessible() {
                    failures.set(Failure::Files(&id), true);
                }
            })
            .and_then(|manifest| verify_one(repository, manifest, scratch.path()));
        match outcome {
            Err(error @ BackupError::Disk(DiskProblem::Store(StoreProblem::NewerFormat { .. }))) => Err(error),
            outcome => Ok(VerifyResult { id, outcome }),
        }
    };
    ids.into_iter().map(check).collect()
}

fn verify_one(repository: &Repository<'_>, manifest: Manifest, scratch: &Path) -> Result<Verified, BackupError> {
    let temp = TempDir::new_in(scratch).map_err(io_error("write to", scratch))?;
    extract(repository, &manifest, temp.path(), "verifying")?;
    // A backup that this build can't read must not be marked as damaged.
    require_known_format(temp.path())?;

    let rows = open_extracted(&manifest, temp.path()).and_then(|state| read_all(&state));
    let failures = repository.failures();
    failures.set(Failure::Files(&manifest.id), false);
    failures.set(Failure::Content(&manifest.id), rows.is_err());
    Ok(Verified { extent: Extent::Complete { rows: rows? }, manifest })
}

/// Decrypts the files that `earlier` lacks, and compares their digests. Nothing is written to disk.
fn verify_new_files(
    repository: &Repository<'_>,
    manifest: Manifest,
    earlier: &Manifest,
) -> Result<Verified, BackupError> {
    let known: HashSet<&str> = earlier.files.iter().map(|file| file.digest.as_str()).collect();
    let new: Vec<_> = manifest.files.iter().filter(|file| !known.contains(file.digest.as_str())).collect();
    let bytes = new.iter().map(|file| file.bytes).sum();

    let progress = Progress::new("verifying", bytes);
    for listed in &new {
        read_back(repository, &manifest, listed, &mut progress.wrap_writer(io::sink()))?;
    }
    Ok(Verified { extent: Extent::NewFiles { files: new.len(), bytes }, manifest })
}

/// Decrypts one file of a backup into `to`, and notes any damage.
fn read_back(
    repository: &Repository<'_>,
    manifest: &Manifest,
    listed: &BackedUpFile,
    to: &mut impl Write,
) -> Result<(), BackupError> {
    let read = repository.read_object(&listed.digest(), &listed.name, to);
    // The error may also come from writing the copy.
    if read.as_ref().is_err_and(|error| !error.is_inaccessible()) && !repository.is_intact(&listed.digest()) {
        repository.set_suspect(true);
        repository.failures().set(Failure::Files(&manifest.id), true);
    }
    read
}

/// Decrypts a backup's files into an existing, empty directory. Checks and syncs each file.
pub(super) fn extract(
    repository: &Repository<'_>,
    manifest: &Manifest,
    directory: &Path,
    progress_label: &'static str,
) -> Result<(), BackupError> {
    let progress = Progress::new(progress_label, manifest.bytes());
    for listed in &manifest.files {
        let path = directory.join(&listed.name);
        let file = private_file_options().create_new(true).open(&path).map_err(io_error("write", &path))?;
        read_back(repository, manifest, listed, &mut progress.wrap_writer(&file))?;
        file.sync_all().map_err(io_error("sync", &path))?;
        if fs::metadata(&path).map_err(io_error("read", &path))?.len() != listed.bytes {
            let what = format!("the manifest of backup {}", manifest.id);
            return Err(BackupError::Damaged { what, why: format!("{} has another length", listed.name) });
        }
    }
    sync_dir(directory).map_err(io_error("sync", directory))
}

/// Opens an extracted backup read-only, and checks that its state matches the manifest.
pub(super) fn open_extracted(manifest: &Manifest, directory: &Path) -> Result<StateDb, BackupError> {
    let state = StateDb::open_read_only(directory, &Caches::new(CACHE_BYTES, CACHE_BYTES))?;
    let meta = state.meta()?;
    let cluster = lookup::cluster(&state.newest())?;
    let differs = |what: &str| BackupError::Damaged {
        what: format!("backup {}", manifest.id),
        why: format!("its state has {what} than its manifest says"),
    };
    if (meta.index, meta.term) != (manifest.index, manifest.term) {
        return Err(differs("applied another entry"));
    }
    if Some(meta.chain) != manifest.chain() {
        return Err(differs("another hash chain"));
    }
    if cluster.cluster_id != manifest.cluster_id || cluster.feature_level != manifest.feature_level {
        return Err(differs("another cluster or feature level"));
    }
    Ok(state)
}

/// Reads every row of every table, which makes RocksDB verify each block's checksum. Returns the number of rows.
fn read_all(state: &StateDb) -> Result<u64, BackupError> {
    let (store, mut rows) = (state.read(), 0);
    for table in ALL_TABLES {
        let mut from = Vec::new();
        loop {
            let page = store.range(*table, &from, None, Order::Ascending, PAGE_ROWS)?;
            rows += page.len() as u64;
            let Some((last, _)) = page.last().filter(|_| page.len() == PAGE_ROWS) else { break };
            from.clone_from(last);
            from.push(0);
        }
    }
    Ok(rows)
}
