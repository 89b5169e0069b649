//! Builds table keys by concatenating parts. All parts have a fixed width, except that the last may vary in length.
//!
//! Ids are 26-character ULIDs. Numbers are big-endian, so that keys sort in numeric order.

/// The length of an id, in bytes.
pub const ID_BYTES: usize = 26;
/// A placeholder for "no id" in a key. It marks cluster-wide audit entries and a course's total usage, for example.
pub const NO_ID: &str = "00000000000000000000000000";

/// One part of a key.
pub trait Part {
    /// Appends this part's bytes to `key`.
    fn append(&self, key: &mut Vec<u8>);
}

impl Part for &str {
    fn append(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(self.as_bytes());
    }
}

impl Part for &String {
    fn append(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(self.as_bytes());
    }
}

impl Part for &[u8] {
    fn append(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(self);
    }
}

impl Part for u32 {
    fn append(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(&self.to_be_bytes());
    }
}

impl Part for u64 {
    fn append(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(&self.to_be_bytes());
    }
}

impl Part for i64 {
    /// Appends a timestamp. Times before 1970 are clamped to 1970.
    fn append(&self, key: &mut Vec<u8>) {
        key.extend_from_slice(&u64::try_from(*self).unwrap_or(0).to_be_bytes());
    }
}

/// Returns a key of one part.
pub fn key1(a: impl Part) -> Vec<u8> {
    // Reserve enough for a digest or a token id, which are longer than a ULID.
    let mut key = Vec::with_capacity(blake3::OUT_LEN);
    a.append(&mut key);
    key
}

/// Returns a key of two parts.
pub fn key2(a: impl Part, b: impl Part) -> Vec<u8> {
    let mut key = Vec::with_capacity(2 * ID_BYTES);
    a.append(&mut key);
    b.append(&mut key);
    key
}

/// Returns a key of three parts.
pub fn key3(a: impl Part, b: impl Part, c: impl Part) -> Vec<u8> {
    let mut key = Vec::with_capacity(3 * ID_BYTES);
    a.append(&mut key);
    b.append(&mut key);
    c.append(&mut key);
    key
}
