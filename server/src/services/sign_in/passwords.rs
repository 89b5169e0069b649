//! Password strength checks, and argon2id hashes as PHC strings.

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use argon2::password_hash::phc::{Output, ParamsString, Salt};
use argon2::{Algorithm, Argon2, Params, PasswordHash, Version, password_hash};
use lectern_lms::Reason;
use subtle::ConstantTimeEq as _;
use tonic::Status;
use unicode_normalization::UnicodeNormalization as _;

use super::hash_pool::{HashPool, Input};
use crate::services::errors;

const MIN_CHARS: usize = 10;
/// The maximum password length in bytes. It is limited because argon2 hashes its entire input.
const MAX_BYTES: usize = 1024;
const ALGORITHM: Algorithm = Algorithm::Argon2id;
const VERSION: Version = Version::V0x13;
/// The argon2id memory cost. OWASP's preferred parameters are 19 MiB, two passes and one lane.
const MEMORY_KIB: u32 = 19 * 1024;
const PASSES: u32 = 2;
const LANES: u32 = 1;
/// The maximum number of sign-ins that wait for an identity provider.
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

/// Hashes and verifies passwords, running at most one job per CPU core. Callers first get a turn in the sign-in queue.
#[derive(Clone)]
pub struct Passwords {
    pool: Arc<HashPool>,
}

impl Default for Passwords {
    fn default() -> Self {
        let cores = std::thread::available_parallelism().map_or(2, usize::from);
        Self { pool: HashPool::new(u32::try_from(cores).unwrap_or(u32::MAX)) }
    }
}

impl Passwords {
    /// Returns the time that each waiting password adds to the wait of the next one.
    pub fn pace(&self) -> Duration {
        self.pool.pace()
    }

    /// Hashes `password`, and returns the hash as a PHC string.
    pub async fn hash(&self, password: String) -> Result<String, Status> {
        let salt = password_hash::try_generate_salt().map_err(internal)?;
        let argon2 = Argon2::new(ALGORITHM, VERSION, params());
        let input = Input { argon2, password: normalize(&password), salt: salt.to_vec() };
        let output = self.pool.hash(input).await.map_err(internal)?;
        encode(&salt, &output).map_err(internal)
    }

    /// Returns true if `password` matches `hash`, which is a PHC string. If `hash` is `None` or invalid, returns false
    /// after taking as long as a real check, so that timing doesn't reveal which users exist.
    pub async fn verify(&self, password: String, hash: Option<String>) -> Result<bool, Status> {
        if password.len() > MAX_BYTES {
            return Ok(false);
        }
        let Some((input, expected)) = hash.and_then(|hash| decode(&hash, &password)) else {
            return self.hash(password).await.map(|_| false);
        };

        let output = self.pool.hash(input).await.map_err(internal)?;
        Ok(output.as_slice().ct_eq(expected.as_bytes()).into())
    }
}

fn params() -> Params {
    Params::new(MEMORY_KIB, PASSES, LANES, None).expect("the parameters are within argon2's bounds")
}

/// Returns the PHC string of a new hash.
fn encode(salt: &[u8], output: &[u8]) -> password_hash::Result<String> {
    let hash = PasswordHash {
        algorithm: ALGORITHM.ident(),
        version: Some(VERSION.into()),
        params: ParamsString::try_from(params())?,
        salt: Some(Salt::new(salt)?),
        hash: Some(Output::new(output)?),
    };
    Ok(hash.to_string())
}

/// Reads a PHC string. Returns how to hash `password` in the same way, and the output if that password is right.
fn decode(hash: &str, password: &str) -> Option<(Input, Output)> {
    let hash = PasswordHash::new(hash).ok()?;
    let algorithm = Algorithm::try_from(hash.algorithm.as_str()).ok()?;
    let version = hash.version.map_or(Ok(VERSION), Version::try_from).ok()?;
    let argon2 = Argon2::new(algorithm, version, Params::try_from(&hash).ok()?);

    let input = Input { argon2, password: normalize(password), salt: hash.salt?.to_vec() };
    Some((input, hash.hash?))
}

fn internal(error: impl Display) -> Status {
    errors::internal(&error.to_string())
}

/// Normalizes a password to Unicode NFC. Accented characters may arrive composed or decomposed, depending on the user's
/// system.
fn normalize(password: &str) -> String {
    password.nfc().collect()
}

#[cfg(test)]
mod tests {
    use argon2::{PasswordHasher as _, PasswordVerifier as _};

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

    /// Earlier releases hash and verify with the library's own functions.
    #[tokio::test]
    async fn hashes_are_interchangeable_with_the_library() {
        let passwords = Passwords::default();
        let ours = passwords.hash("right".into()).await.unwrap();
        assert_eq!(Argon2::default().verify_password(b"right", ours.as_str()), Ok(()));

        let unusual = Argon2::new(Algorithm::Argon2i, Version::V0x10, Params::new(64, 3, 2, Some(16)).unwrap());
        for argon2 in [Argon2::from(params()), unusual] {
            let theirs = argon2.hash_password(b"right").unwrap().to_string();
            assert!(passwords.verify("right".into(), Some(theirs.clone())).await.unwrap());
            assert!(!passwords.verify("wrong".into(), Some(theirs)).await.unwrap());
        }

        let (without_output, _) = ours.rsplit_once('$').unwrap();
        for invalid in ["", without_output] {
            assert!(!passwords.verify("right".into(), Some(invalid.into())).await.unwrap());
        }
    }

    #[tokio::test]
    async fn unicode_accents_are_normalized_before_verification() {
        let passwords = Passwords::default();
        let hash = passwords.hash("caf\u{e9} au lait".into()).await.unwrap();
        assert!(hash.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"), "{hash}");
        assert!(passwords.verify("cafe\u{301} au lait".into(), Some(hash.clone())).await.unwrap());
        assert!(!passwords.verify("cafe au lait".into(), Some(hash.clone())).await.unwrap());
        assert!(!passwords.verify("nobody's password".into(), None).await.unwrap());
        assert_ne!(passwords.hash("caf\u{e9} au lait".into()).await.unwrap(), hash);
    }
}
