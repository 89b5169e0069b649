//! The backup repository: a directory of encrypted objects and manifests.

use std::fs::{self, DirBuilder, File, OpenOptions, TryLockError};
use std::io::{self, BufWriter, Read, Write};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::BackupError;
use super::encrypt::{self, ContentInfo, EncryptError};
use super::error::io_error;
use super::failures::Failures;
use super::keys::{Keys, WrappedKey};
use super::manifest::Manifest;
use crate::store::{SET_ASIDE, disk_space, sync_dir};

const FORMAT: u32 = 1;
pub(super) const HEADER_FILE: &str = "repository.json";
const LOCK: &str = "lock";
const OBJECTS: &str = "objects";
const BACKUPS: &str = "backups";
const PARTIAL: &str = "partial";
const DAMAGED: &str = "damaged";
/// The disk space to leave free. On a small disk, only a tenth of the disk is left free. A node may be using the same
/// disk, and a node stops if it cannot write.
const MIN_FREE_BYTES: u64 = 1 << 30;
const FREE_SPACE_ADVICE: &str = "delete old backups with `lectern-server backup prune`, or free some space";

/// Purpose strings for encrypted files. They are authenticated together with the content.
const OBJECT_PURPOSE: &str = "object";
const MANIFEST_PURPOSE: &str = "backup";

/// The contents of `repository.json`.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Header {
    format: u32,
    repository_id: String,
    key: WrappedKey,
}

/// The access that a command needs to a repository.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Access {
    /// Shared access. Other readers are allowed, but no writer.
    Read,
    /// Exclusive access.
    Write,
}

/// An open repository. It stays locked until this value is dropped.
pub(super) struct Repository {
    root: PathBuf,
    keys: Keys,
    _lock: File,
}

/// The result of storing a file in the repository.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Stored {
    pub(super) content: ContentInfo,
    /// The number of bytes added to the repository. Zero if the content was already there.
    pub(super) added_bytes: u64,
}

impl Repository {
    /// Creates a repository in an empty or new directory, and returns its id.
    pub(super) fn init(root: &Path, passphrase: &[u8]) -> Result<String, BackupError> {
        require_empty(root)?;
        for dir in [root.to_path_buf(), root.join(OBJECTS), root.join(BACKUPS), root.join(PARTIAL)] {
            create_private_dir(&dir)?;
        }
        let lock = root.join(LOCK);
        private_file_options().create_new(true).open(&lock).map_err(io_error("write", &lock))?;
        let repository_id = ulid::Ulid::generate().to_string();
        let (_, key) = Keys::generate(passphrase, &repository_id)?;
        let header = Header { format: FORMAT, repository_id: repository_id.clone(), key };
        let mut text = serde_json::to_vec_pretty(&header).expect("the header serializes to JSON");
        text.push(b'\n');
        // Write the header last, because its presence marks the directory as a repository.
        let (path, partial) = (root.join(HEADER_FILE), root.join(PARTIAL).join(HEADER_FILE));
        let written = private_file_options().create_new(true).open(&partial).and_then(|mut file| {
            file.write_all(&text)?;
            file.sync_all()?;
            fs::rename(&partial, &path)?;
            sync_dir(root)
        });
        written.map_err(io_error("write", &path))?;
        Ok(repository_id)
    }

    /// Returns true if `root` holds a repository.
    pub(super) fn exists(root: &Path) -> bool {
        root.join(HEADER_FILE).exists()
    }

    /// Removes what an interrupted `init` left in `root`. Removes nothing if the directory holds anything else.
    pub(super) fn undo_init(root: &Path) {
        let names = |dir: &Path| fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.file_name());
        let is_ours =
            |name: std::ffi::OsString| [OBJECTS, BACKUPS, PARTIAL, LOCK, "lost+found"].iter().any(|it| name == *it);
        if !names(root).all(is_ours) || names(&root.join(OBJECTS)).chain(names(&root.join(BACKUPS))).next().is_some() {
            return;
        }
        // Ignore errors. If anything can't be removed, the next `init` reports that the directory isn't empty.
        for file in [root.join(PARTIAL).join(HEADER_FILE), root.join(LOCK)] {
            let _ = fs::remove_file(file);
        }
        for dir in [OBJECTS, BACKUPS, PARTIAL] {
            let _ = fs::remove_dir(root.join(dir));
        }
    }

    /// Opens and locks a repository. When opening for writing, also deletes partial files left by an interrupted
    /// backup.
    pub(super) fn open(root: &Path, passphrase: &[u8], access: Access) -> Result<Self, BackupError> {
        let path = root.join(HEADER_FILE);
        let text = fs::read(&path).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => BackupError::NoRepository(root.to_path_buf()),
            _ => io_error("read", &path)(error),
        })?;
        let what = || path.display().to_string();
        let damaged = |error: serde_json::Error| BackupError::Damaged { what: what(), why: error.to_string() };
        let format = serde_json::from_slice::<serde_json::Value>(&text).map_err(damaged)?["format"].as_u64();
        if format.is_some_and(|format| format > u64::from(FORMAT)) {
            return Err(BackupError::UnsupportedVersion {
                what: what(),
                version: format!("format {}", format.unwrap_or_default()),
            });
        }
        let header: Header = serde_json::from_slice(&text).map_err(damaged)?;
        let keys = Keys::unlock(passphrase, &header.repository_id, &header.key)
            .ok_or_else(|| BackupError::WrongPassphrase(root.to_path_buf()))?;
        let lock = lock(root, access)?;
        let repository = Self { root: root.to_path_buf(), keys, _lock: lock };
        if access == Access::Write {
            repository.delete_partial_files()?;
        }
        Ok(repository)
    }

    /// Returns the notes of failed verifications.
    pub(super) fn failures(&self) -> Failures {
        Failures::of(&self.root)
    }

    /// Fails if storing `bytes` more would leave too little free disk space.
    pub(super) fn require_free_space(&self, bytes: u64) -> Result<(), BackupError> {
        require_free_space(&self.root, bytes, FREE_SPACE_ADVICE)
    }

    /// Stores a file's content, unless the repository has an intact copy. The content is durable once
    /// [`Repository::sync`] returns.
    pub(super) fn store(&self, from: &mut impl Read) -> Result<Stored, BackupError> {
        let partial = self.root.join(PARTIAL).join(ulid::Ulid::generate().to_string());
        let content = self.write_encrypted(&partial, OBJECT_PURPOSE, from)?;
        let path = self.object_path(&content.digest);
        if path.exists() && self.is_intact(&content.digest) {
            fs::remove_file(&partial).map_err(io_error("delete", &partial))?;
            return Ok(Stored { content, added_bytes: 0 });
        }
        create_private_dir(path.parent().expect("an object path has a parent"))?;
        let added_bytes = fs::metadata(&partial).map_err(io_error("read", &partial))?.len();
        fs::rename(&partial, &path).map_err(io_error("write", &path))?;
        Ok(Stored { content, added_bytes })
    }

    /// Returns true if the repository has an object with this digest.
    pub(super) fn has(&self, digest: &blake3::Hash) -> bool {
        self.object_path(digest).is_file()
    }

    /// Returns true if the object with this digest can be read back.
    pub(super) fn is_intact(&self, digest: &blake3::Hash) -> bool {
        self.read_object(digest, "", &mut io::sink()).is_ok()
    }

    /// Returns true if a read has found a damaged object since the last backup.
    pub(super) fn is_suspect(&self) -> bool {
        self.root.join(DAMAGED).exists()
    }

    /// Sets the result of [`Repository::is_suspect`]. Does nothing if the repository is read-only.
    pub(super) fn set_suspect(&self, is_suspect: bool) {
        let path = self.root.join(DAMAGED);
        let _ignored = if is_suspect { fs::write(path, "") } else { fs::remove_file(path) };
    }

    /// Returns true if `root` has at least one backup. Needs no passphrase.
    pub(super) fn has_backups(root: &Path) -> bool {
        fs::read_dir(root.join(BACKUPS)).is_ok_and(|mut backups| backups.next().is_some())
    }

    /// Syncs the object directories. The object files were already synced when they were written.
    pub(super) fn sync(&self) -> Result<(), BackupError> {
        let objects = self.root.join(OBJECTS);
        for dir in subdirs(&objects)?.iter().chain([&objects]) {
            sync_dir(dir).map_err(io_error("sync", dir))?;
        }
        Ok(())
    }

    /// Decrypts the object with this digest into `to` and verifies the digest. `name` is only used in error messages.
    pub(super) fn read_object(
        &self,
        digest: &blake3::Hash,
        name: &str,
        to: &mut impl Write,
    ) -> Result<(), BackupError> {
        let path = self.object_path(digest);
        let content = self.read_encrypted(&path, &format!("{} ({name})", path.display()), OBJECT_PURPOSE, to)?;
        if content.digest != *digest {
            let what = format!("{} ({name})", path.display());
            return Err(BackupError::Damaged { what, why: "it holds something else".into() });
        }
        Ok(())
    }

    /// Writes a manifest atomically and durably. This completes the backup.
    pub(super) fn add_manifest(&self, manifest: &Manifest) -> Result<(), BackupError> {
        let partial = self.root.join(PARTIAL).join(ulid::Ulid::generate().to_string());
        self.write_encrypted(&partial, &format!("{MANIFEST_PURPOSE} {}", manifest.id), &mut &*manifest.to_json())?;
        let (dir, path) = (self.root.join(BACKUPS), self.manifest_path(&manifest.id));
        fs::rename(&partial, &path).and_then(|()| sync_dir(&dir)).map_err(io_error("write", &path))
    }

    /// Reads, decrypts and validates the manifest of backup `id`.
    pub(super) fn manifest(&self, id: &str) -> Result<Manifest, BackupError> {
        if !lectern_lms::ids::is_id(id) || !self.manifest_path(id).is_file() {
            return Err(BackupError::UnknownBackup { id: id.into(), path: self.root.clone() });
        }
        let path = self.manifest_path(id);
        let mut json = Vec::new();
        self.read_encrypted(&path, &path.display().to_string(), &format!("{MANIFEST_PURPOSE} {id}"), &mut json)?;
        Manifest::parse(id, &json)
    }

    /// Returns the ids of all backups, oldest first.
    pub(super) fn backups(&self) -> Result<Vec<String>, BackupError> {
        let dir = self.root.join(BACKUPS);
        let mut ids = Vec::new();
        for entry in fs::read_dir(&dir).map_err(io_error("read", &dir))? {
            let name = entry.map_err(io_error("read", &dir))?.file_name().to_string_lossy().into_owned();
            if lectern_lms::ids::is_id(&name) {
                ids.push(name);
            }
        }
        ids.sort();
        Ok(ids)
    }

    /// Returns a new backup id that sorts after all existing ids.
    ///
    /// The clock may have been ahead when an earlier backup was made. With purely time-based ids, new backups would
    /// look older than that backup, and `prune` would delete them.
    pub(super) fn next_id(&self) -> Result<String, BackupError> {
        let now = ulid::Ulid::generate();
        let after = |newest: &String| ulid::Ulid::from_string(newest).ok()?.increment().ok();
        Ok(self.backups()?.last().and_then(after).map_or(now, |after| after.max(now)).to_string())
    }

    /// Returns the manifest of backup `id`, or of the newest backup if `id` is `None`.
    pub(super) fn manifest_or_newest(&self, id: Option<&str>) -> Result<Manifest, BackupError> {
        match (id, self.backups()?.last()) {
            (Some(id), _) => self.manifest(id),
            (None, Some(newest)) => self.manifest(newest),
            (None, None) => Err(BackupError::NoBackups(self.root.clone())),
        }
    }

    /// Deletes a manifest and syncs its directory.
    pub(super) fn delete_manifest(&self, id: &str) -> Result<(), BackupError> {
        let (dir, path) = (self.root.join(BACKUPS), self.manifest_path(id));
        fs::remove_file(&path).and_then(|()| sync_dir(&dir)).map_err(io_error("delete", &path))
    }

    /// Deletes all objects except those with the given digests. Returns the number of files and bytes deleted.
    pub(super) fn delete_all_but<'a>(
        &self,
        kept: impl Iterator<Item = &'a blake3::Hash>,
    ) -> Result<(u64, u64), BackupError> {
        let kept: std::collections::HashSet<PathBuf> = kept.map(|digest| self.object_path(digest)).collect();
        let (mut files, mut bytes) = (0, 0);
        for dir in subdirs(&self.root.join(OBJECTS))? {
            for entry in fs::read_dir(&dir).map_err(io_error("read", &dir))? {
                let path = entry.map_err(io_error("read", &dir))?.path();
                if !kept.contains(&path) {
                    bytes += fs::metadata(&path).map_err(io_error("read", &path))?.len();
                    fs::remove_file(&path).map_err(io_error("delete", &path))?;
                    files += 1;
                }
            }
        }
        Ok((files, bytes))
    }

    fn object_path(&self, digest: &blake3::Hash) -> PathBuf {
        let name = self.keys.object_name(digest);
        self.root.join(OBJECTS).join(&name[..2]).join(&name)
    }

    fn manifest_path(&self, id: &str) -> PathBuf {
        self.root.join(BACKUPS).join(id)
    }

    /// Encrypts `from` into a new file and syncs the file.
    fn write_encrypted(&self, path: &Path, purpose: &str, from: &mut impl Read) -> Result<ContentInfo, BackupError> {
        let file = private_file_options().create_new(true).open(path).map_err(io_error("write", path))?;
        let mut file = BufWriter::new(file);
        let content = encrypt::encrypt(&self.keys.content, purpose, from, &mut file).map_err(|error| match error {
            EncryptError::Io(source) => io_error("write", path)(source),
            EncryptError::Damaged(why) => BackupError::Damaged { what: path.display().to_string(), why: why.into() },
        })?;
        let synced = file.into_inner().map_err(io::IntoInnerError::into_error).and_then(|file| file.sync_all());
        synced.map_err(io_error("write", path))?;
        Ok(content)
    }

    fn read_encrypted(
        &self,
        path: &Path,
        what: &str,
        purpose: &str,
        to: &mut impl Write,
    ) -> Result<ContentInfo, BackupError> {
        let damaged = |why: String| BackupError::Damaged { what: what.into(), why };
        let file = File::open(path).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => damaged("it is missing".into()),
            _ => io_error("read", path)(error),
        })?;
        encrypt::decrypt(&self.keys.content, purpose, &mut io::BufReader::new(file), to).map_err(|error| match error {
            EncryptError::Io(source) => {
                BackupError::Io { what: "read, or write out,", path: path.to_path_buf(), source }
            }
            EncryptError::Damaged(why) => damaged(why.into()),
        })
    }

    /// Deletes partial files left by an interrupted backup.
    fn delete_partial_files(&self) -> Result<(), BackupError> {
        let dir = self.root.join(PARTIAL);
        // The directory may be missing, because some copy tools skip empty directories.
        create_private_dir(&dir)?;
        for entry in fs::read_dir(&dir).map_err(io_error("read", &dir))? {
            let path = entry.map_err(io_error("read", &dir))?.path();
            fs::remove_file(&path).map_err(io_error("delete", &path))?;
        }
        Ok(())
    }
}

fn lock(root: &Path, access: Access) -> Result<File, BackupError> {
    let path = root.join(LOCK);
    // NFS only grants an exclusive lock on a file that is open for writing.
    let lock = File::options().read(true).write(access == Access::Write).open(&path);
    let lock = lock.map_err(io_error("open", &path))?;
    let locked = match access {
        Access::Read => lock.try_lock_shared(),
        Access::Write => lock.try_lock(),
    };
    match locked {
        Ok(()) => Ok(lock),
        Err(TryLockError::WouldBlock) => Err(BackupError::Busy(root.to_path_buf())),
        Err(TryLockError::Error(source)) => Err(io_error("lock", &path)(source)),
    }
}

/// Fails if the directory is not empty. A missing directory, or one with only `lost+found`, counts as empty.
pub(super) fn require_empty(dir: &Path) -> Result<(), BackupError> {
    let entries = match fs::read_dir(dir) {
        Ok(entries) => entries,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        Err(source) => return Err(io_error("read", dir)(source)),
    };
    for entry in entries {
        let name = entry.map_err(io_error("read", dir))?.file_name();
        let is_left_by_set_aside = name == SET_ASIDE || (name == "LOCK" && dir.join(SET_ASIDE).exists());
        if name != "lost+found" && !is_left_by_set_aside {
            return Err(BackupError::NotEmpty(dir.to_path_buf()));
        }
    }
    Ok(())
}

/// Fails if writing `bytes` more to `dir` would leave too little space for a node on the same disk.
pub(super) fn require_free_space(dir: &Path, bytes: u64, advice: &'static str) -> Result<(), BackupError> {
    let (free, total) = disk_space(dir);
    let needed = bytes.saturating_add(MIN_FREE_BYTES.min(total / 10));
    // Skip the check if the file system doesn't report its size.
    if total == 0 || needed <= free {
        return Ok(());
    }
    let (free_mib, needed_mib) = (free >> 20, needed.div_ceil(1 << 20));
    Err(BackupError::InsufficientSpace { path: dir.to_path_buf(), free_mib, needed_mib, advice })
}

/// Creates a directory that only its owner can access, unless it already exists.
pub(super) fn create_private_dir(dir: &Path) -> Result<(), BackupError> {
    DirBuilder::new().recursive(true).mode(0o700).create(dir).map_err(io_error("make", dir))
}

/// Returns options for writing a file that only its owner can access.
pub(super) fn private_file_options() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.write(true).mode(0o600);
    options
}

fn subdirs(parent: &Path) -> Result<Vec<PathBuf>, BackupError> {
    let entries = fs::read_dir(parent).and_then(Iterator::collect::<io::Result<Vec<_>>>);
    Ok(entries.map_err(io_error("read", parent))?.into_iter().map(|entry| entry.path()).collect())
}

#[cfg(test)]
mod tests;
