//! Encodes table keys by concatenating their parts. All parts have a fixed width, except that the last may vary in
//! length.
//!
//! Ids are 26-character ULIDs. Numbers are big-endian, so that keys sort in numeric order.

use std::ops::Deref;

use crate::store::shapes::KeyPart;

/// The length of an id, in bytes.
pub const ID_BYTES: usize = 26;
/// A placeholder for "no id" in a key. It marks cluster-wide audit entries and a course's total usage, for example.
pub const NO_ID: &str = "00000000000000000000000000";

/// The longest key that a [`KeyBuffer`] holds without allocating.
const INLINE_BYTES: usize = 4 * ID_BYTES;

/// An encoded key. Short keys stay on the stack, because a command or query looks up dozens of them.
pub enum KeyBuffer {
    /// A key in the first bytes of an array, and its length.
    Inline([u8; INLINE_BYTES], usize),
    /// A longer key.
    Heap(Vec<u8>),
}

impl KeyBuffer {
    const EMPTY: Self = Self::Inline([0; INLINE_BYTES], 0);

    fn push(&mut self, part: &[u8]) {
        match self {
            Self::Inline(bytes, length) if *length + part.len() <= INLINE_BYTES => {
                bytes[*length..][..part.len()].copy_from_slice(part);
                *length += part.len();
            }
            _ => *self = Self::Heap([&**self, part].concat()),
        }
    }
}

impl Deref for KeyBuffer {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        match self {
            Self::Inline(bytes, length) => &bytes[..*length],
            Self::Heap(bytes) => bytes,
        }
    }
}

/// One part of a key.
pub trait Part<'a> {
    /// Appends this part's bytes to `key`.
    fn append(self, key: &mut KeyBuffer);

    /// Reads a part from its bytes. Malformed bytes give an empty text or zero.
    fn decode(bytes: &'a [u8]) -> Self;
}

impl<'a> Part<'a> for &'a str {
    fn append(self, key: &mut KeyBuffer) {
        key.push(self.as_bytes());
    }

    fn decode(bytes: &'a [u8]) -> Self {
        str::from_utf8(bytes).unwrap_or_default()
    }
}

impl<'a> Part<'a> for &'a [u8] {
    fn append(self, key: &mut KeyBuffer) {
        key.push(self);
    }

    fn decode(bytes: &'a [u8]) -> Self {
        bytes
    }
}

impl Part<'_> for u32 {
    fn append(self, key: &mut KeyBuffer) {
        key.push(&self.to_be_bytes());
    }

    fn decode(bytes: &[u8]) -> Self {
        bytes.try_into().map_or(0, Self::from_be_bytes)
    }
}

impl Part<'_> for u64 {
    fn append(self, key: &mut KeyBuffer) {
        key.push(&self.to_be_bytes());
    }

    fn decode(bytes: &[u8]) -> Self {
        bytes.try_into().map_or(0, Self::from_be_bytes)
    }
}

impl Part<'_> for i64 {
    /// Appends a timestamp. Times before 1970 are clamped to 1970.
    fn append(self, key: &mut KeyBuffer) {
        u64::try_from(self).unwrap_or(0).append(key);
    }

    fn decode(bytes: &[u8]) -> Self {
        bytes.try_into().map_or(0, Self::from_be_bytes)
    }
}

/// A single [`Part`], or a tuple of parts.
pub trait Parts<'a>: Sized {
    /// Concatenates the parts, for a lookup.
    fn into_buffer(self) -> KeyBuffer;

    /// Concatenates the parts, for a key that is kept.
    fn encode(self) -> Vec<u8> {
        self.into_buffer().to_vec()
    }

    /// Splits `key` into the parts that `layout` describes.
    fn split(key: &'a [u8], layout: &[KeyPart]) -> Self;
}

impl<'a, A: Part<'a>> Parts<'a> for A {
    fn into_buffer(self) -> KeyBuffer {
        let mut key = KeyBuffer::EMPTY;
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
            fn into_buffer(self) -> KeyBuffer {
                let mut key = KeyBuffer::EMPTY;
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_of_any_length_are_encoded_whole() {
        for length in 0..2 * INLINE_BYTES {
            let text = "t".repeat(length);
            let expected = format!("{NO_ID}{text}{NO_ID}");
            assert_eq!((NO_ID, text.as_str(), NO_ID).encode(), expected.into_bytes());
        }
    }
}
