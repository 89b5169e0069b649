//! The repository's keys. A random master key is encrypted with the passphrase and stored. The master key is only used
//! to derive the other keys.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::{OpenOptionsExt as _, PermissionsExt as _};
use std::path::Path;

use argon2::{Algorithm, Argon2, Params, Version};
use lectern_lms::{from_hex, to_hex};
use ring::aead::Aad;
use serde::{Deserialize, Serialize};

use super::BackupError;
use super::encrypt::{new_cipher, nonce};
use crate::services::secrets::NoRandomness;

const KEY_BYTES: usize = 32;
/// The argon2id parameters that RFC 9106 recommends when memory is limited. A backup runs argon2id only once.
/// The unit tests open many repositories, so they use less memory. The end-to-end tests use the real value.
const MEMORY_KIB: u32 = if cfg!(test) { 64 } else { 64 << 10 };
const PASSES: u32 = 3;
const LANES: u32 = 4;
/// Limits on the stored argon2id parameters. This program never writes larger values.
const MAX_MEMORY_KIB: u32 = 1 << 20;
const MAX_PASSES: u32 = 32;
/// Shorter passphrases are rejected because they are too easy to guess.
const MIN_PASSPHRASE_CHARS: usize = 12;

const CONTENT_CONTEXT: &str = "lectern 2026-11 backup: content";
const NAMES_CONTEXT: &str = "lectern 2026-11 backup: names of files";

/// The keys derived from the master key. Does not implement `Debug`, so that the keys are never logged.
pub(super) struct Keys {
    /// The key that encrypts files.
    pub(super) content: [u8; KEY_BYTES],
    names: [u8; KEY_BYTES],
}

/// The master key, encrypted with a key that argon2id derives from the passphrase.
#[derive(Clone, Debug, Serialize, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub(super) struct WrappedKey {
    memory_kib: u32,
    passes: u32,
    lanes: u32,
    salt: String,
    sealed: String,
}

impl Keys {
    fn from_master(master: &[u8; KEY_BYTES]) -> Self {
        Self { content: blake3::derive_key(CONTENT_CONTEXT, master), names: blake3::derive_key(NAMES_CONTEXT, master) }
    }

    /// Generates a master key and encrypts it with `passphrase`. The repository id is authenticated as associated data.
    pub(super) fn generate(passphrase: &[u8], repository_id: &str) -> Result<(Self, WrappedKey), NoRandomness> {
        let (mut master, mut salt) = ([0; KEY_BYTES], [0; KEY_BYTES]);
        getrandom::fill(&mut master)?;
        getrandom::fill(&mut salt)?;
        let wrapping =
            wrapping_key(passphrase, &salt, MEMORY_KIB, PASSES, LANES).expect("the argon2 parameters are valid");
        let mut sealed = master.to_vec();
        // The salt is new, so the wrapping key is used only once and a fixed nonce is safe.
        new_cipher(&wrapping)
            .seal_in_place_append_tag(nonce(0, true), Aad::from(repository_id), &mut sealed)
            .expect("a key is short enough to encrypt");
        let wrapped = WrappedKey {
            memory_kib: MEMORY_KIB,
            passes: PASSES,
            lanes: LANES,
            salt: to_hex(salt),
            sealed: to_hex(&sealed),
        };
        Ok((Self::from_master(&master), wrapped))
    }

    /// Decrypts the master key and derives the keys. Returns `None` if the passphrase is wrong or `wrapped` is invalid.
    pub(super) fn unlock(passphrase: &[u8], repository_id: &str, wrapped: &WrappedKey) -> Option<Self> {
        if wrapped.memory_kib > MAX_MEMORY_KIB || wrapped.passes > MAX_PASSES {
            return None;
        }
        let salt = from_hex(&wrapped.salt)?;
        let wrapping = wrapping_key(passphrase, &salt, wrapped.memory_kib, wrapped.passes, wrapped.lanes)?;
        let mut sealed = from_hex(&wrapped.sealed)?;
        let master = new_cipher(&wrapping).open_in_place(nonce(0, true), Aad::from(repository_id), &mut sealed).ok()?;
        Some(Self::from_master(&(*master).try_into().ok()?))
    }

    /// Returns the object name for the content with this digest. To an attacker without the key, the name reveals
    /// neither the content nor whether the content matches a known file.
    pub(super) fn object_name(&self, digest: &blake3::Hash) -> String {
        blake3::keyed_hash(&self.names, digest.as_bytes()).to_hex().to_string()
    }
}

fn wrapping_key(passphrase: &[u8], salt: &[u8], memory_kib: u32, passes: u32, lanes: u32) -> Option<[u8; KEY_BYTES]> {
    let params = Params::new(memory_kib, passes, lanes, Some(KEY_BYTES)).ok()?;
    let mut key = [0; KEY_BYTES];
    Argon2::new(Algorithm::Argon2id, Version::V0x13, params).hash_password_into(passphrase, salt, &mut key).ok()?;
    Some(key)
}

/// Reads the passphrase from the first line of a file. Rejects world-accessible files and short passphrases.
pub(super) fn read_passphrase(path: &Path) -> Result<Vec<u8>, BackupError> {
    let passphrase_error = |problem: String| BackupError::Passphrase { path: path.to_path_buf(), problem };
    let mode = fs::metadata(path).map_err(|error| passphrase_error(error.to_string()))?.permissions().mode();
    if mode & 0o007 != 0 {
        return Err(passphrase_error(format!(
            "everyone on this machine can read it; run `chmod 600 {}`",
            path.display()
        )));
    }
    let text = fs::read_to_string(path).map_err(|error| passphrase_error(error.to_string()))?;
    let passphrase = text.lines().next().unwrap_or_default();
    if passphrase.chars().count() < MIN_PASSPHRASE_CHARS {
        return Err(passphrase_error(format!(
            "its first line has fewer than {MIN_PASSPHRASE_CHARS} characters; use a longer passphrase"
        )));
    }
    Ok(passphrase.as_bytes().to_vec())
}

/// Creates a file with a random passphrase. Returns false if the file already exists.
pub(super) fn create_passphrase_file(path: &Path) -> Result<bool, BackupError> {
    let passphrase_error = |problem: String| BackupError::Passphrase { path: path.to_path_buf(), problem };
    let mut file = match OpenOptions::new().write(true).create_new(true).mode(0o600).open(path) {
        Ok(file) => file,
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => return Ok(false),
        Err(error) => return Err(passphrase_error(error.to_string())),
    };
    let mut bytes = [0; KEY_BYTES];
    getrandom::fill(&mut bytes).map_err(NoRandomness::from)?;
    writeln!(file, "{}", to_hex(bytes))
        .and_then(|()| file.sync_all())
        .map_err(|error| passphrase_error(error.to_string()))?;
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unlock_requires_matching_passphrase_and_repository() {
        let (keys, wrapped) = Keys::generate(b"correct horse", "r1").unwrap();
        let opened = Keys::unlock(b"correct horse", "r1", &wrapped).unwrap();
        assert_eq!((opened.content, opened.names), (keys.content, keys.names));
        assert!(Keys::unlock(b"correct hors", "r1", &wrapped).is_none());
        assert!(Keys::unlock(b"correct horse", "r2", &wrapped).is_none());
        let too_much_memory = WrappedKey { memory_kib: MAX_MEMORY_KIB + 1, ..wrapped.clone() };
        assert!(Keys::unlock(b"correct horse", "r1", &too_much_memory).is_none());
        let broken = WrappedKey { sealed: "abc".into(), ..wrapped };
        assert!(Keys::unlock(b"correct horse", "r1", &broken).is_none());
    }

    #[test]
    fn object_names_depend_on_key() {
        let digest = blake3::hash(b"content");
        let (one, other) = (Keys::from_master(&[1; 32]), Keys::from_master(&[2; 32]));
        assert_eq!(one.object_name(&digest), one.object_name(&digest));
        assert_ne!(one.object_name(&digest), other.object_name(&digest));
        assert_ne!(one.object_name(&digest), digest.to_hex().to_string());
    }

    #[test]
    fn creates_and_validates_passphrase_file() {
        let temp = tempfile::tempdir().unwrap();
        let path = temp.path().join("passphrase");
        assert!(create_passphrase_file(&path).unwrap());
        let passphrase = read_passphrase(&path).unwrap();
        assert_eq!(passphrase.len(), 2 * KEY_BYTES);
        assert!(!create_passphrase_file(&path).unwrap());
        assert_eq!(read_passphrase(&path).unwrap(), passphrase);
        fs::set_permissions(&path, fs::Permissions::from_mode(0o604)).unwrap();
        assert!(read_passphrase(&path).unwrap_err().to_string().contains("chmod 600"));
        fs::set_permissions(&path, fs::Permissions::from_mode(0o600)).unwrap();
        fs::write(&path, "short\n").unwrap();
        assert!(read_passphrase(&path).unwrap_err().to_string().contains("longer passphrase"));
    }
}
