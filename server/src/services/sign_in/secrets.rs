//! Generates bearer tokens and one-time codes. Only their hashes are stored in the log and the state.

use lectern_lms::to_hex;

/// The prefix of every token. It lets secret scanners detect leaked tokens.
const TOKEN_PREFIX: &str = "lct_";
const TOKEN_BYTES: usize = blake3::OUT_LEN;
/// The characters used in codes. There are 32, so each encodes 5 bits. The easily confused 0, 1, I and O are left out.
const CODE_ALPHABET: &[u8; 32] = b"23456789ABCDEFGHJKLMNPQRSTUVWXYZ";
const CODE_GROUPS: usize = 4;
const JOIN_CODE_GROUPS: usize = 3;
const CODE_GROUP_CHARS: usize = 4;

/// A newly generated secret. Only its owner receives the text, and only the id is written to the log.
pub struct Secret {
    /// The secret itself, as its owner sends or types it.
    pub text: String,
    /// The BLAKE3 hash of the secret.
    pub id: Vec<u8>,
}

/// The operating system's random number generator failed.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("the system's random source failed: {0}")]
pub struct NoRandomness(#[from] getrandom::Error);

/// Generates a bearer token: `lct_` followed by 32 random bytes in hexadecimal.
pub fn new_token() -> Result<Secret, NoRandomness> {
    let mut bytes = [0; TOKEN_BYTES];
    getrandom::fill(&mut bytes)?;
    Ok(Secret { text: format!("{TOKEN_PREFIX}{}", to_hex(bytes)), id: blake3::hash(&bytes).as_bytes().to_vec() })
}

/// Returns a token's id, which is the BLAKE3 hash of its 32 bytes. Returns `None` if `text` is malformed.
pub fn token_id(text: &str) -> Option<[u8; 32]> {
    // The token's bytes have the same length and hex encoding as a hash, so reuse the hash parser.
    let secret = blake3::Hash::from_hex(text.strip_prefix(TOKEN_PREFIX)?).ok()?;
    Some(*blake3::hash(secret.as_bytes()).as_bytes())
}

/// Generates an 80-bit one-time code, such as `7KQM-X2PA-94TV-HWNC`.
pub fn new_code() -> Result<Secret, NoRandomness> {
    new_code_with_groups(CODE_GROUPS)
}

/// Generates a 60-bit code for joining a course, such as `7KQM-X2PA-94TV`. It is short because a whole class copies it
/// by hand.
pub fn new_join_code() -> Result<Secret, NoRandomness> {
    new_code_with_groups(JOIN_CODE_GROUPS)
}

fn new_code_with_groups(groups: usize) -> Result<Secret, NoRandomness> {
    let mut bytes = vec![0; groups * CODE_GROUP_CHARS];
    getrandom::fill(&mut bytes)?;
    let groups: Vec<String> = bytes
        .chunks(CODE_GROUP_CHARS)
        .map(|group| group.iter().map(|byte| char::from(CODE_ALPHABET[usize::from(byte & 31)])).collect())
        .collect();
    let text = groups.join("-");
    let id = code_hash(&text).to_vec();
    Ok(Secret { text, id })
}

/// Returns the BLAKE3 hash of a code, ignoring case, dashes and spaces.
pub fn code_hash(text: &str) -> [u8; 32] {
    let normalized: String = text.chars().filter(|c| c.is_alphanumeric()).map(|c| c.to_ascii_uppercase()).collect();
    *blake3::hash(normalized.as_bytes()).as_bytes()
}

/// Generates a random salt, from which the nodes derive a receipt signing key.
pub fn new_salt() -> Result<Vec<u8>, NoRandomness> {
    let mut bytes = [0; 32];
    getrandom::fill(&mut bytes)?;
    Ok(bytes.to_vec())
}

/// Generates a ULID with the timestamp `now_ms`. The ULID is the seed for the ids that are created when a command is
/// applied.
pub fn new_id_seed(now_ms: i64) -> Result<String, NoRandomness> {
    let mut bytes = [0; 16];
    getrandom::fill(&mut bytes)?;
    let time = u64::try_from(now_ms).unwrap_or(0);
    Ok(ulid::Ulid::from_parts(time, u128::from_be_bytes(bytes)).to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn token_id_is_derived_from_text() {
        let token = new_token().unwrap();
        assert_eq!(token.text.len(), 4 + 64);
        assert_eq!(token_id(&token.text).unwrap().to_vec(), token.id);
        assert_ne!(new_token().unwrap().text, token.text);
    }

    #[test]
    fn malformed_token_has_no_id() {
        let token = new_token().unwrap().text;
        for text in ["", "lct_", "lct_zz", &token[4..], &token[..token.len() - 2], &format!("{token}00")] {
            assert!(token_id(text).is_none(), "{text}");
        }
    }

    #[test]
    fn code_hash_ignores_case_and_dashes() {
        let code = new_code().unwrap();
        assert_eq!(code.text.len(), 19);
        assert!(code.text.split('-').all(|group| group.len() == 4));
        assert!(code.text.bytes().all(|byte| byte == b'-' || CODE_ALPHABET.contains(&byte)));
        let typed = format!(" {} ", code.text.to_lowercase().replace('-', " "));
        assert_eq!(code_hash(&typed).to_vec(), code.id);
        assert_ne!(code_hash(&new_code().unwrap().text).to_vec(), code.id);
        assert_eq!(new_join_code().unwrap().text.len(), 14);
    }

    #[test]
    fn id_seeds_are_time_ordered_ulids() {
        let seed = new_id_seed(1_788_264_000_000).unwrap();
        assert!(lectern_lms::ids::is_id(&seed), "{seed}");
        assert!(seed.as_str() < new_id_seed(1_788_264_000_001).unwrap().as_str());
    }
}
