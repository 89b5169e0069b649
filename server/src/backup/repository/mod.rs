//! The backup repository: encrypted objects and manifests.

use std::collections::{HashMap, HashSet};
use std::io::{self, Read, Write};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::BackupError;
use super::encrypt::{self, ContentInfo, EncryptError};
use super::error::io_error;
use super::failures::Failures;
use super::files::require_free_space;
use super::keys::{Keys, WrappedKey};
use super::manifest::Manifest;
use super::storage::{Access, BACKUPS, HEADER_FILE, Lock, NewFile, OBJECTS, Storage};

const FORMAT: u32 = 1;
const DAMAGED: &str = "damaged";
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

/// An open repository. It stays locked until this value is dropped.
pub(super) struct Repository<'a> {
    storage: &'a dyn Storage,
    keys: Keys,
    lock: Box<dyn Lock>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Stored {
    pub(super) content: ContentInfo,
    /// The number of bytes added to the repository. Zero if the content was already there.
    pub(super) added_bytes: u64,
}

impl<'a> Repository<'a> {
    /// Creates a repository in empty storage, and returns its id.
    pub(super) fn init(storage: &dyn Storage, passphrase: &[u8]) -> Result<String, BackupError> {
        let lock = storage.create()?;

        let repository_id = ulid::Ulid::generate().to_string();
        let (_, key) = Keys::generate(passphrase, &repository_id)?;
        let header = Header { format: FORMAT, repository_id: repository_id.clone(), key };
        let mut text = serde_json::to_vec_pretty(&header).expect("the header serializes to JSON");
        text.push(b'\n');

        // Write the header last, because its presence marks a repository.
        lock.check()?;
        storage.write(HEADER_FILE, &text)?;
        Ok(repository_id)
    }

    /// Opens and locks a repository.
    pub(super) fn open(storage: &'a dyn Storage, passphrase: &[u8], access: Access) -> Result<Self, BackupError> {
        let root = storage.name();
        let text = storage.read(HEADER_FILE)?.ok_or_else(|| BackupError::NoRepository(root.into()))?;

        let what = || root.join(HEADER_FILE).display().to_string();
        let damaged = |error: serde_json::Error| BackupError::Damaged { what: what(), why: error.to_string() };
        let format = serde_json::from_slice::<serde_json::Value>(&text).map_err(damaged)?["format"].as_u64();
        if let Some(format) = format.filter(|format| *format > u64::from(FORMAT)) {
            return Err(BackupError::UnsupportedVersion { what: what(), version: format!("format {format}") });
        }
        let header: Header = serde_json::from_slice(&text).map_err(damaged)?;
        let keys = Keys::unlock(passphrase, &header.repository_id, &header.key)
            .ok_or_else(|| BackupError::WrongPassphrase(root.to_path_buf()))?;

        Ok(Self { storage, keys, lock: storage.lock(access)? })
    }

    /// Returns the notes of failed verifications.
    pub(super) fn failures(&self) -> Failures<'a> {
        Failures::of(self.storage)
    }

    /// Fails if storing `bytes` more would leave too little free disk space.
    pub(super) fn require_free_space(&self, bytes: u64) -> Result<(), BackupError> {
        self.storage.folder().map_or(Ok(()), |root| require_free_space(root, bytes, FREE_SPACE_ADVICE))
    }

    /// Stores a file's content durably, unless the repository has an intact copy.
    pub(super) fn store(&self, from: &mut impl Read) -> Result<Stored, BackupError> {
        let (file, content) = self.write_encrypted(OBJECT_PURPOSE, from)?;
        if self.has(&content.digest)? && self.is_intact(&content.digest) {
            return Ok(Stored { content, added_bytes: 0 });
        }

        self.lock.check()?;
        let added_bytes = file.commit(&self.object_key(&content.digest))?;
        Ok(Stored { content, added_bytes })
    }

    pub(super) fn has(&self, digest: &blake3::Hash) -> Result<bool, BackupError> {
        self.storage.contains(&self.object_key(digest))
    }

    /// Returns true if the object with this digest can be read back.
    pub(super) fn is_intact(&self, digest: &blake3::Hash) -> bool {
        self.read_object(digest, "", &mut io::sink()).is_ok()
    }

    /// Returns true if a read has found a damaged object since the last backup.
    pub(super) fn is_suspect(&self) -> Result<bool, BackupError> {
        self.storage.contains(DAMAGED)
    }

    /// Sets the result of [`Repository::is_suspect`]. Does nothing if the repository is read-only.
    pub(super) fn set_suspect(&self, is_suspect: bool) {
        let _ignored = if is_suspect { self.storage.write(DAMAGED, b"") } else { self.storage.delete(DAMAGED) };
    }

    /// Decrypts the object with this digest into `to` and verifies the digest. `name` is only used in error messages.
    pub(super) fn read_object(
        &self,
        digest: &blake3::Hash,
        name: &str,
        to: &mut impl Write,
    ) -> Result<(), BackupError> {
        let key = self.object_key(digest);
        let what = format!("{} ({name})", self.path(&key).display());

        let why = match self.read_encrypted(&key, &what, OBJECT_PURPOSE, to)? {
            Some(content) if content.digest == *digest => return Ok(()),
            Some(_) => "it holds something else",
            None => "it is missing",
        };
        Err(BackupError::Damaged { what, why: why.into() })
    }

    /// Writes a manifest atomically and durably. This completes the backup.
    pub(super) fn add_manifest(&self, manifest: &Manifest) -> Result<(), BackupError> {
        let purpose = format!("{MANIFEST_PURPOSE} {}", manifest.id);
        let (file, _) = self.write_encrypted(&purpose, &mut &*manifest.to_json())?;

        self.lock.check()?;
        file.commit(&manifest_key(&manifest.id)).map(drop)
    }

    /// Reads, decrypts and validates the manifest of backup `id`.
    pub(super) fn manifest(&self, id: &str) -> Result<Manifest, BackupError> {
        let unknown = || BackupError::UnknownBackup { id: id.into(), path: self.storage.name().into() };
        if !lectern_lms::ids::is_id(id) {
            return Err(unknown());
        }

        let key = manifest_key(id);
        let what = self.path(&key).display().to_string();
        let mut json = Vec::new();
        self.read_encrypted(&key, &what, &format!("{MANIFEST_PURPOSE} {id}"), &mut json)?.ok_or_else(unknown)?;
        Manifest::parse(id, &json)
    }

    /// Returns the ids of all backups, oldest first.
    pub(super) fn backups(&self) -> Result<Vec<String>, BackupError> {
        let files = self.storage.list(BACKUPS)?;
        let names = files.iter().filter_map(|(key, _)| Some(key.split_once('/')?.1));

        let mut ids: Vec<String> = names.filter(|name| lectern_lms::ids::is_id(name)).map(str::to_owned).collect();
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
            (None, None) => Err(BackupError::NoBackups(self.storage.name().into())),
        }
    }

    /// Deletes a manifest durably.
    pub(super) fn delete_manifest(&self, id: &str) -> Result<(), BackupError> {
        self.lock.check()?;
        self.storage.delete(&manifest_key(id))
    }

    /// Deletes all objects except those with the given digests. Returns the number of files and bytes deleted.
    pub(super) fn delete_all_but<'d>(
        &self,
        kept: impl Iterator<Item = &'d blake3::Hash>,
    ) -> Result<(u64, u64), BackupError> {
        let kept: HashSet<String> = kept.map(|digest| self.object_key(digest)).collect();
        let mut unused = self.storage.list(OBJECTS)?;
        unused.retain(|(key, _)| !kept.contains(key));

        for (key, _) in &unused {
            self.lock.check()?;
            self.storage.delete(key)?;
        }
        Ok((unused.len() as u64, unused.iter().map(|(_, bytes)| bytes).sum()))
    }

    /// Returns the size of every object, by its key.
    pub(super) fn object_sizes(&self) -> Result<HashMap<String, u64>, BackupError> {
        Ok(self.storage.list(OBJECTS)?.into_iter().collect())
    }

    pub(super) fn object_key(&self, digest: &blake3::Hash) -> String {
        let name = self.keys.object_name(digest);
        format!("{OBJECTS}/{}/{name}", &name[..2])
    }

    fn path(&self, key: &str) -> PathBuf {
        self.storage.name().join(key)
    }

    /// Encrypts `from` into a new file, which the caller commits.
    fn write_encrypted(
        &self,
        purpose: &str,
        from: &mut impl Read,
    ) -> Result<(Box<dyn NewFile + 'a>, ContentInfo), BackupError> {
        let root = self.storage.name();
        let mut file = self.storage.new_file()?;

        let content = encrypt::encrypt(&self.keys.content, purpose, from, &mut file).map_err(|error| match error {
            EncryptError::Io(source) => io_error("write to", root)(source),
            EncryptError::Damaged(why) => BackupError::Damaged { what: root.display().to_string(), why: why.into() },
        })?;
        Ok((file, content))
    }

    /// Decrypts a file into `to`. Returns `None` if it doesn't exist.
    fn read_encrypted(
        &self,
        key: &str,
        what: &str,
        purpose: &str,
        to: &mut impl Write,
    ) -> Result<Option<ContentInfo>, BackupError> {
        let Some(mut file) = self.storage.open(key)? else { return Ok(None) };

        encrypt::decrypt(&self.keys.content, purpose, &mut file, to).map(Some).map_err(|error| match error {
            EncryptError::Io(source) => io_error("read, or write out,", &self.path(key))(source),
            EncryptError::Damaged(why) => BackupError::Damaged { what: what.into(), why: why.into() },
        })
    }
}

fn manifest_key(id: &str) -> String {
    format!("{BACKUPS}/{id}")
}

#[cfg(test)]
mod tests;
