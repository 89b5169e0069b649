//! Password strength checks, and argon2id hashing with limited concurrency.

use std::sync::Arc;

use argon2::password_hash::{PasswordHasher as _, PasswordVerifier as _};
use argon2::{Algorithm, Argon2, Params, Version};
use lectern_lms::Reason;
use tonic::Status;
use unicode_normalization::UnicodeNormalization as _;

use super::errors;
use crate::limits::ConcurrencyLimit;

/// The minimum password length in characters.
const MIN_CHARS: usize = 10;
/// The maximum password length in bytes. It is limited because argon2 hashes its entire input.
const MAX_BYTES: usize = 1024;
/// The argon2id memory cost. OWASP's preferred parameters are 19 MiB, two passes and one lane.
const MEMORY_KIB: u32 = 19 * 1024;
const PASSES: u32 = 2;
const LANES: u32 = 1;
/// The maximum number of queued sign-ins. Enough for a large class whose students all sign in at once.
pub const MAX_QUEUED: usize = 512;

/// Common passwords that attackers try first. The comparison ignores case. It also ignores trailing digits and symbols,
/// because people add those to reach the minimum length.
const COMMON: &[&str] = &[
    "abcdefghij",
    "administrator",
    "asdfghjkl",
    "asdfghjklqwertyuiop",
    "baseball",
    "basketball",
    "changeme",
    "chocolate",
    "computer",
    "correcthorsebatterystaple",
    "default",
    "dragon",
    "football",
    "iloveyou",
    "iloveyouforever",
    "lectern",
    "letmein",
    "liverpool",
    "manchester",
    "master",
    "michael",
    "monkey",
    "password",
    "passwort",
    "princess",
    "qazwsxedc",
    "qwerty",
    "qwertyuiop",
    "qwertz",
    "qwertzuiop",
    "secret",
    "shadow",
    "spiderman",
    "starwars",
    "student",
    "sunshine",
    "superman",
    "teacher",
    "trustno",
    "university",
    "universitaet",
    "unknown",
    "welcome",
    "whatever",
    "zaq1zaq1",
    "1q2w3e4r5t",
    "1qaz2wsx3edc",
    "q1w2e3r4t5",
];

/// Rejects a password that is too short, too long, too common, or equal to the username.
pub fn check(username: &str, password: &str) -> Result<(), Status> {
    let weak = |message: &str| Err(errors::refused(Reason::WeakPassword, message));
    if password.len() > MAX_BYTES {
        return weak("a password has at most 1024 bytes");
    }
    if password.nfc().count() < MIN_CHARS {
        return weak("a password has at least 10 characters; four random words make a good one");
    }
    let lower = password.to_lowercase();
    let username = username.to_lowercase();
    let stem = lower.trim_end_matches(|c: char| !c.is_alphabetic());
    if !username.is_empty() && (lower == username || stem == username) {
        return weak("the password must not be your username; four random words make a good one");
    }
    if COMMON.contains(&stem) || COMMON.contains(&lower.as_str()) || is_trivial_pattern(&lower) {
        return weak("this password is too common; four random words make a good one");
    }
    Ok(())
}

/// Returns true if the password has only one or two distinct characters, or is a sequence like 1234567890 or
/// abcdefghijk.
fn is_trivial_pattern(password: &str) -> bool {
    let chars: Vec<u32> = password.chars().map(u32::from).collect();
    let mut distinct = chars.clone();
    distinct.sort_unstable();
    distinct.dedup();
    // 0 comes after 9 on a keyboard.
    let follows = |a: u32, b: u32| b == a + 1 || (a == u32::from('9') && b == u32::from('0'));
    distinct.len() < 3
        || chars.windows(2).all(|pair| follows(pair[0], pair[1]))
        || chars.windows(2).all(|pair| follows(pair[1], pair[0]))
}

/// Hashes and verifies passwords, running at most one job per CPU core.
#[derive(Clone)]
pub struct Passwords {
    limit: ConcurrencyLimit,
    /// When the user doesn't exist, the password is checked against this hash, so that timing doesn't reveal which
    /// users exist.
    dummy_hash: Arc<str>,
}

impl Passwords {
    /// Creates the hasher. This computes the dummy hash, which takes tens of milliseconds.
    pub fn new() -> Result<Self, argon2::password_hash::Error> {
        let cores = std::thread::available_parallelism().map_or(2, usize::from);
        let dummy_hash = hash_blocking("nobody's password")?;
        Ok(Self { limit: ConcurrencyLimit::new("sign-ins", cores, MAX_QUEUED), dummy_hash: dummy_hash.into() })
    }

    /// Hashes `password`, and returns the hash as a PHC string.
    pub async fn hash(&self, password: String) -> Result<String, Status> {
        let hashed = self.run(move || hash_blocking(&password)).await?;
        hashed.map_err(|error| errors::internal(&error.to_string()))
    }

    /// Returns true if `password` matches `hash`, which is a PHC string. If `hash` is `None`, returns false after
    /// taking as long as a real check.
    pub async fn verify(&self, password: String, hash: Option<String>) -> Result<bool, Status> {
        if password.len() > MAX_BYTES {
            return Ok(false);
        }
        let dummy_hash = Arc::clone(&self.dummy_hash);
        self.run(move || {
            let matches = verify_blocking(&password, hash.as_deref().unwrap_or(&dummy_hash));
            matches && hash.is_some()
        })
        .await
    }

    async fn run<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, Status> {
        let permit = self.limit.enter().await?;
        // The task holds the permit, so that cancelling the call doesn't release the permit while hashing is still
        // running.
        let done = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            work()
        });
        done.await.map_err(|error| errors::internal(&error.to_string()))
    }
}

fn argon2() -> Argon2<'static> {
    let params = Params::new(MEMORY_KIB, PASSES, LANES, None).expect("the parameters are within argon2's bounds");
    Argon2::new(Algorithm::Argon2id, Version::V0x13, params)
}

/// Normalizes a password to Unicode NFC. Accented characters may arrive composed or decomposed, depending on the user's
/// system.
fn normalize(password: &str) -> String {
    password.nfc().collect()
}

fn hash_blocking(password: &str) -> Result<String, argon2::password_hash::Error> {
    Ok(argon2().hash_password(normalize(password).as_bytes())?.to_string())
}

fn verify_blocking(password: &str, hash: &str) -> bool {
    argon2().verify_password(normalize(password).as_bytes(), hash).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_weak_passwords() {
        let weak = [
            "",
            "short",
            "123456789",
            "password123",
            "Password1234!",
            "qwertyuiop",
            "aaaaaaaaaaaa",
            "ababababab",
            "1234567890",
            "0987654321",
            "abcdefghijklm",
            "ada.lovelace",
            "Ada.Lovelace1815",
            "correcthorsebatterystaple",
        ];
        for password in weak {
            let status = check("ada.lovelace", password).expect_err(password);
            assert_eq!(status.code(), tonic::Code::InvalidArgument);
            assert!(password.is_empty() || !status.message().contains(password), "{password}");
        }
        assert!(check("ada", &"x y z".repeat(300)).is_err());
    }

    #[test]
    fn accepts_strong_passwords() {
        for password in ["lovelace writes notes", "grün-blau-7-Krähe", "tfjB7ahquk", "密码密码一二三四五六七八"]
        {
            assert!(check("ada", password).is_ok(), "{password}");
        }
    }

    #[tokio::test]
    async fn unicode_accents_are_normalized_before_verification() {
        let passwords = Passwords::new().unwrap();
        let hash = passwords.hash("caf\u{e9} au lait".into()).await.unwrap();
        assert!(hash.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"), "{hash}");
        assert!(passwords.verify("cafe\u{301} au lait".into(), Some(hash.clone())).await.unwrap());
        assert!(!passwords.verify("cafe au lait".into(), Some(hash.clone())).await.unwrap());
        assert!(!passwords.verify("nobody's password".into(), None).await.unwrap());
        assert_ne!(passwords.hash("caf\u{e9} au lait".into()).await.unwrap(), hash);
    }
}
