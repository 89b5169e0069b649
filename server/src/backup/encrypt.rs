//! The encrypted file format. A file is split into pieces, and each piece is compressed if that helps, then encrypted
//! and authenticated.
//!
//! ```text
//! file   = "lctbak01", salt (32 random bytes), piece, piece, …
//! piece  = length and last flag (4 bytes), ChaCha20-Poly1305 of (kind, body)
//! ```
//!
//! Each file has its own key, which is the keyed hash of the file's salt. A nonce therefore only has to be unique
//! within a file, and consists of the piece number and a flag for the last piece. This is the STREAM construction
//! (Hoang, Reyhanitabar, Rogaway and Vizár, 2015), also used by the `age` tool and by Tink.
//!
//! Decryption fails if a piece is modified, moved, repeated, omitted or truncated. Each piece also authenticates a
//! purpose string, so a manifest can't be mistaken for a data file.

use std::io::{self, Read, Write};

use flate2::Compression;
use flate2::read::DeflateDecoder;
use flate2::write::DeflateEncoder;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};

const MAGIC: &[u8; 8] = b"lctbak01";
const SALT_BYTES: usize = 32;
/// The maximum plaintext size of a piece.
const PIECE_BYTES: usize = 1 << 20;
/// The maximum size of an encrypted piece: one kind byte, the content and the authentication tag.
const MAX_ENCRYPTED_BYTES: usize = 1 + PIECE_BYTES + 16;
const LAST_PIECE_FLAG: u32 = 1 << 31;
/// The size of the sample that is compressed first, to test whether a piece is compressible. Most RocksDB files are
/// already compressed.
const SAMPLE_BYTES: usize = 32 << 10;

const PLAIN: u8 = 0;
const DEFLATED: u8 = 1;

/// The digest and length of a file's plaintext.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct ContentInfo {
    /// The BLAKE3 hash of the plaintext.
    pub(super) digest: blake3::Hash,
    /// The length of the plaintext.
    pub(super) bytes: u64,
}

#[derive(Debug, thiserror::Error)]
pub(super) enum EncryptError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("{0}")]
    Damaged(&'static str),
}

/// Encrypts everything in `from` and writes it to `to`. Decryption requires the same `purpose`. The caller must sync
/// `to`.
pub(super) fn encrypt(
    key: &[u8; 32],
    purpose: &str,
    from: &mut impl Read,
    to: &mut impl Write,
) -> Result<ContentInfo, EncryptError> {
    let mut salt = [0; SALT_BYTES];
    getrandom::fill(&mut salt).map_err(io::Error::other)?;
    to.write_all(MAGIC)?;
    to.write_all(&salt)?;
    let cipher = file_cipher(key, &salt);
    let mut hasher = blake3::Hasher::new();
    let mut piece = Vec::with_capacity(PIECE_BYTES);
    for number in 0_u64.. {
        piece.clear();
        from.by_ref().take(PIECE_BYTES as u64).read_to_end(&mut piece)?;
        hasher.update(&piece);
        let last = piece.len() < PIECE_BYTES;
        let mut ciphertext = encode_piece(&piece)?;
        cipher
            .seal_in_place_append_tag(nonce(number, last), Aad::from(purpose), &mut ciphertext)
            .map_err(|_| io::Error::other("a piece could not be encrypted"))?;
        let length = u32::try_from(ciphertext.len()).expect("the ciphertext length fits in u32");
        to.write_all(&(length | if last { LAST_PIECE_FLAG } else { 0 }).to_be_bytes())?;
        to.write_all(&ciphertext)?;
        if last {
            break;
        }
    }
    Ok(ContentInfo { digest: hasher.finalize(), bytes: hasher.count() })
}

/// Decrypts a file. Each piece is written as soon as it is authenticated, so `to` may hold partial output after an
/// error.
pub(super) fn decrypt(
    key: &[u8; 32],
    purpose: &str,
    from: &mut impl Read,
    to: &mut impl Write,
) -> Result<ContentInfo, EncryptError> {
    let mut magic = [0; MAGIC.len()];
    read_exact(from, &mut magic)?;
    if magic != *MAGIC {
        return Err(EncryptError::Damaged("it is not a sealed file"));
    }
    let mut salt = [0; SALT_BYTES];
    read_exact(from, &mut salt)?;
    let cipher = file_cipher(key, &salt);
    let mut hasher = blake3::Hasher::new();
    for number in 0_u64.. {
        let mut header = [0; 4];
        read_exact(from, &mut header)?;
        let header = u32::from_be_bytes(header);
        let last = header & LAST_PIECE_FLAG != 0;
        let length = (header & !LAST_PIECE_FLAG) as usize;
        if length > MAX_ENCRYPTED_BYTES {
            return Err(EncryptError::Damaged("a piece says that it is too long"));
        }
        let mut ciphertext = vec![0; length];
        read_exact(from, &mut ciphertext)?;
        let plaintext = cipher
            .open_in_place(nonce(number, last), Aad::from(purpose), &mut ciphertext)
            .map_err(|_| EncryptError::Damaged("its content was changed, or sealed with another key"))?;
        let piece = decode_piece(plaintext)?;
        hasher.update(&piece);
        to.write_all(&piece)?;
        if last {
            break;
        }
    }
    if from.read(&mut [0])? > 0 {
        return Err(EncryptError::Damaged("something was added to its end"));
    }
    Ok(ContentInfo { digest: hasher.finalize(), bytes: hasher.count() })
}

fn read_exact(from: &mut impl Read, buffer: &mut [u8]) -> Result<(), EncryptError> {
    from.read_exact(buffer).map_err(|error| match error.kind() {
        io::ErrorKind::UnexpectedEof => EncryptError::Damaged("its end is missing"),
        _ => error.into(),
    })
}

fn file_cipher(key: &[u8; 32], salt: &[u8; SALT_BYTES]) -> LessSafeKey {
    new_cipher(blake3::keyed_hash(key, salt).as_bytes())
}

/// Returns a `ChaCha20-Poly1305` cipher for `key`. The key must not be used for anything else.
pub(super) fn new_cipher(key: &[u8; 32]) -> LessSafeKey {
    LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, key).expect("the key has the algorithm's length"))
}

/// Builds a piece's nonce from its number and its last-piece flag.
pub(super) fn nonce(number: u64, last: bool) -> Nonce {
    let mut nonce = [0; NONCE_LEN];
    nonce[..8].copy_from_slice(&number.to_be_bytes());
    nonce[NONCE_LEN - 1] = u8::from(last);
    Nonce::assume_unique_for_key(nonce)
}

/// Prefixes a piece with its kind byte. Compresses the piece if that saves at least 10%.
fn encode_piece(piece: &[u8]) -> io::Result<Vec<u8>> {
    let helps = |compressed: usize, plain: usize| compressed * 10 <= plain * 9;
    let sample = &piece[..piece.len().min(SAMPLE_BYTES)];
    if helps(deflate(sample)?.len(), sample.len()) {
        let whole = deflate(piece)?;
        if helps(whole.len(), piece.len()) {
            return Ok(whole);
        }
    }
    let mut plain = Vec::with_capacity(MAX_ENCRYPTED_BYTES);
    plain.push(PLAIN);
    plain.extend_from_slice(piece);
    Ok(plain)
}

fn deflate(piece: &[u8]) -> io::Result<Vec<u8>> {
    let mut encoder = DeflateEncoder::new(vec![DEFLATED], Compression::fast());
    encoder.write_all(piece)?;
    encoder.finish()
}

fn decode_piece(encoded: &[u8]) -> Result<Vec<u8>, EncryptError> {
    match encoded.split_first() {
        Some((&PLAIN, body)) => Ok(body.to_vec()),
        Some((&DEFLATED, body)) => {
            let mut piece = Vec::new();
            DeflateDecoder::new(body).take(PIECE_BYTES as u64 + 1).read_to_end(&mut piece)?;
            if piece.len() > PIECE_BYTES {
                return Err(EncryptError::Damaged("a piece is longer than any"));
            }
            Ok(piece)
        }
        _ => Err(EncryptError::Damaged("a piece is of a kind that this program does not know")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::testing::noise;

    const KEY: [u8; 32] = [7; 32];

    fn encrypt_bytes(content: &[u8]) -> Vec<u8> {
        let mut ciphertext = Vec::new();
        let info = encrypt(&KEY, "test", &mut &*content, &mut ciphertext).unwrap();
        assert_eq!(info, ContentInfo { digest: blake3::hash(content), bytes: content.len() as u64 });
        ciphertext
    }

    fn decrypt_bytes(ciphertext: &[u8], key: &[u8; 32], purpose: &str) -> Result<Vec<u8>, String> {
        let mut content = Vec::new();
        let info = decrypt(key, purpose, &mut &*ciphertext, &mut content).map_err(|error| error.to_string())?;
        assert_eq!(info, ContentInfo { digest: blake3::hash(&content), bytes: content.len() as u64 });
        Ok(content)
    }

    #[test]
    fn round_trips_at_piece_boundaries() {
        for length in [0, 1, PIECE_BYTES - 1, PIECE_BYTES, PIECE_BYTES + 1, 3 * PIECE_BYTES] {
            let content = noise(0, length);
            assert!(decrypt_bytes(&encrypt_bytes(&content), &KEY, "test").unwrap() == content, "{length}");
        }
    }

    #[test]
    fn compresses_only_compressible_content() {
        let text = b"the same words again and again, ".repeat(50_000);
        assert!(encrypt_bytes(&text).len() < text.len() / 10);
        assert!(decrypt_bytes(&encrypt_bytes(&text), &KEY, "test").unwrap() == text);
        let noise = noise(0, 100_000);
        assert!(encrypt_bytes(&noise).len() < noise.len() + 200);
    }

    #[test]
    fn ciphertext_differs_each_time() {
        assert_ne!(encrypt_bytes(b"same"), encrypt_bytes(b"same"));
    }

    #[test]
    fn rejects_wrong_key_or_purpose() {
        let file = encrypt_bytes(b"content");
        assert!(decrypt_bytes(&file, &[8; 32], "test").unwrap_err().contains("another key"));
        assert!(decrypt_bytes(&file, &KEY, "backup").is_err());
    }

    #[test]
    fn detects_every_flipped_bit() {
        let file = encrypt_bytes(b"a short content");
        for offset in 0..file.len() {
            for bit in 0..8 {
                let mut damaged = file.clone();
                damaged[offset] ^= 1 << bit;
                assert!(decrypt_bytes(&damaged, &KEY, "test").is_err(), "byte {offset}, bit {bit}");
            }
        }
    }

    #[test]
    fn detects_missing_reordered_or_extra_pieces() {
        let file = encrypt_bytes(&noise(0, 3 * PIECE_BYTES + 10));
        let head = MAGIC.len() + SALT_BYTES;
        let piece = 4 + MAX_ENCRYPTED_BYTES;
        let (first, second) = (&file[head..head + piece], &file[head + piece..head + 2 * piece]);
        let rest = &file[head + 2 * piece..];
        let file_with = |pieces: &[&[u8]]| [&[&file[..head]], pieces].concat().concat();
        assert!(decrypt_bytes(&file_with(&[first, second, rest]), &KEY, "test").is_ok());
        assert_eq!(decrypt_bytes(&file_with(&[first, second]), &KEY, "test").unwrap_err(), "its end is missing");
        for tampered in [
            file_with(&[second, first, rest]),
            file_with(&[first, rest]),
            file_with(&[first, first, second, rest]),
            file_with(&[first, second, rest, first]),
            file_with(&[]),
            file[..file.len() - 1].to_vec(),
            [&file[..], b"x"].concat(),
            Vec::new(),
        ] {
            assert!(decrypt_bytes(&tampered, &KEY, "test").is_err());
        }
    }
}
