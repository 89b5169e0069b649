//! Encodes table keys by concatenating their parts. All parts have a fixed width, except that the last may vary in
//! length.
//!
//! Ids are 26-character ULIDs. Numbers are big-endian, so that keys sort in numeric order.

use crate::store::shapes::KeyPart;

/// The length of an id, in bytes.
pub const ID_BYTES: usize = 26;
/// A placeholder for "no id" in a key. It marks cluster-wide audit entries and a course's total usage, for example.
pub const NO_ID: &str = "00000000000000000000000000";

/// One part of a key.
pub trait Part<'a> {
    /// Appends this part's bytes to `key`.
    fn append(self, key: &mut Vec<u8>);

    /// Reads a part from its bytes. Malformed bytes give an empty text or zero.
    fn decode(bytes: &'a [u8]) -> Self;
}

impl<'a> Part<'a> for &'a str {
    fn append(self, key: &mut Vec<u8>) {
        key.extend_from_slice(self.as_bytes());
    }

    fn decode(bytes: &'a [u8]) -> Self {
        str::from_utf8(bytes).unwrap_or_default()
    }
}

impl<'a> Part<'a> for &'a [u8] {
    fn append(self, key: &mut Vec<u8>) {
        key.extend_from_slice(self);
    }

    fn decode(bytes: &'a [u8]) -> Self {
        bytes
    }
}

impl Part<'_> for u32 {
    fn append(self, key: &mut Vec<u8>) {
        key.extend_from_slice(&self.to_be_bytes());
    }

    fn decode(bytes: &[u8]) -> Self {
        bytes.try_into().map_or(0, Self::from_be_bytes)
    }
}

impl Part<'_> for u64 {
    fn append(self, key: &mut Vec<u8>) {
        key.extend_from_slice(&self.to_be_bytes());
    }

    fn decode(bytes: &[u8]) -> Self {
        bytes.try_into().map_or(0, Self::from_be_bytes)
    }
}

impl Part<'_> for i64 {
    /// Appends a timestamp. Times before 1970 are clamped to 1970.
    fn append(self, key: &mut Vec<u8>) {
        u64::try_from(self).unwrap_or(0).append(key);
    }

    fn decode(bytes: &[u8]) -> Self {
        bytes.try_into().map_or(0, Self::from_be_bytes)
    }
}

/// A single [`Part`], or a tuple of parts.
pub trait Parts<'a> {
    /// Concatenates the parts.
    fn encode(self) -> Vec<u8>;

    /// Splits `key` into the parts that `layout` describes.
    fn split(key: &'a [u8], layout: &[KeyPart]) -> Self;
}

impl<'a, A: Part<'a>> Parts<'a> for A {
    fn encode(self) -> Vec<u8> {
        // Reserve enough for a digest or a token id, which are longer than a ULID.
        let mut key = Vec::with_capacity(blake3::OUT_LEN);
        self.append(&mut key);
        key
    }

    fn split(key: &'a [u8], _: &[KeyPart]) -> Self {
        A::decode(key)
    }
}

macro_rules! tuple_parts {
    ($($part:ident $index:tt),+) => {
        impl<'a, $($part: Part<'a>),+> Parts<'a> for ($($part),+) {
            fn encode(self) -> Vec<u8> {
                let mut key = Vec::with_capacity([$($index),+].len() * ID_BYTES);
                $(self.$index.append(&mut key);)+
                key
            }

            fn split(mut key: &'a [u8], layout: &[KeyPart]) -> Self {
                ($($part::decode(take(&mut key, &layout[$index..]))),+)
            }
        }
    };
}

tuple_parts!(A 0, B 1);
tuple_parts!(A 0, B 1, C 2);
tuple_parts!(A 0, B 1, C 2, D 3);
tuple_parts!(A 0, B 1, C 2, D 3, E 4);

/// Removes the bytes of the first of `parts` from the front of `key`, and returns them. The last part takes all bytes.
fn take<'a>(key: &mut &'a [u8], parts: &[KeyPart]) -> &'a [u8] {
    let length = parts[0].length().filter(|_| parts.len() > 1);
    let (taken, rest) = key.split_at(length.unwrap_or(usize::MAX).min(key.len()));
    *key = rest;
    taken
}

/// Encodes a time that an index stores as its value.
pub(crate) fn time_value(time_ms: i64) -> Vec<u8> {
    time_ms.encode()
}
