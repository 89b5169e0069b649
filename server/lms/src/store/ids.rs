//! Deterministic id generation. A command carries a ULID as its seed, and new ids count up from the seed.

/// Generates consecutive ids, starting with the seed. All replicas therefore generate the same ids.
#[derive(Clone, Debug)]
pub struct IdSource {
    pub(crate) next: u128,
}

const ALPHABET: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/// The position of each byte in [`ALPHABET`].
const DIGITS: [Option<u8>; 256] = {
    let mut digits = [None; 256];
    let mut digit = 0_u8;
    while (digit as usize) < ALPHABET.len() {
        digits[ALPHABET[digit as usize] as usize] = Some(digit);
        digit += 1;
    }
    digits
};

impl IdSource {
    /// Creates a source that starts at `seed`. Returns `None` if `seed` is not a ULID.
    pub fn new(seed: &str) -> Option<Self> {
        parse(seed).map(|next| Self { next })
    }

    /// Returns the next id.
    pub fn next_id(&mut self) -> String {
        let id = format(self.next);
        self.next = self.next.wrapping_add(1);
        id
    }
}

/// Returns an id that sorts after all ids created at or before `time_ms` (Unix milliseconds).
pub fn first_after(time_ms: i64) -> String {
    const TIME_BITS: u32 = 48;
    let time = u128::try_from(time_ms).unwrap_or(0).saturating_add(1).min((1 << TIME_BITS) - 1);
    format(time << (u128::BITS - TIME_BITS))
}

/// Returns a content-based id: the first 16 bytes of the digest, formatted as a ULID.
pub(crate) fn from_digest(digest: &blake3::Hash) -> String {
    let (prefix, _) = digest.as_bytes().split_first_chunk().expect("a digest has 32 bytes");
    format(u128::from_be_bytes(*prefix))
}

/// Returns true if `text` is a ULID in canonical, upper-case form.
pub fn is_id(text: &str) -> bool {
    parse(text).is_some()
}

fn parse(text: &str) -> Option<u128> {
    if text.len() != 26 || !(b'0'..=b'7').contains(&text.as_bytes()[0]) {
        return None;
    }
    text.bytes().try_fold(0_u128, |value, byte| {
        let digit = DIGITS[usize::from(byte)]?;
        Some((value << 5) | u128::from(digit))
    })
}

fn format(value: u128) -> String {
    (0..26).rev().map(|position| ALPHABET[((value >> (5 * position)) & 31) as usize] as char).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_count_up_from_seed() {
        let mut source = IdSource::new("01ARZ3NDEKTSV4RRFFQ69G5FZZ").unwrap();
        let ids: Vec<String> = (0..3).map(|_| source.next_id()).collect();
        assert_eq!(ids, ["01ARZ3NDEKTSV4RRFFQ69G5FZZ", "01ARZ3NDEKTSV4RRFFQ69G5G00", "01ARZ3NDEKTSV4RRFFQ69G5G01"]);
    }

    #[test]
    fn rejects_invalid_ulids() {
        for text in
            ["", "short", "81ARZ3NDEKTSV4RRFFQ69G5FZZ", "01arz3ndektsv4rrffq69g5fzz", "01ARZ3NDEKTSV4RRFFQ69G5FZÉ"]
        {
            assert!(!is_id(text), "{text}");
        }
    }
}
