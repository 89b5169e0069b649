//! Types that describe the layout of a table's keys and values.

use crate::store::keys::ID_BYTES;
use crate::store::tables::Table;

/// One part of a key, with its name. A variable-length part must come last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyPart {
    /// A ULID, 26 characters.
    Id(&'static str),
    /// Text up to the end of the key.
    Text(&'static str),
    /// A 4-byte number.
    U32(&'static str),
    /// An 8-byte number.
    U64(&'static str),
    /// Unix milliseconds, 8 bytes.
    Time(&'static str),
    /// A digest of content, 32 bytes.
    Digest(&'static str),
    /// A secret that extends to the end of the key. It is never displayed.
    Secret(&'static str),
    /// A ULID, digest or token id that extends to the end of the key. It is displayed only if it is a ULID.
    Subject(&'static str),
}

/// The type of a table's values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueShape {
    /// A format byte followed by the named `lectern.internal.v1` message.
    Record(&'static str),
    /// Text.
    Text,
    /// An empty value. Only the presence of the key matters.
    Nothing,
    /// A 4-byte number.
    U32,
    /// An 8-byte number.
    U64,
    /// Unix milliseconds, 8 bytes.
    Time,
    /// Raw file contents.
    Content,
    /// A key into another table.
    Key(Table),
}

/// The layout of a table's rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shape {
    /// The parts of each key, in order.
    pub key: &'static [KeyPart],
    /// The type of each value.
    pub value: ValueShape,
}

impl Shape {
    /// Returns true if the key's length is valid for this layout.
    pub fn fits(&self, key: &[u8]) -> bool {
        let min_length: usize = self.key.iter().filter_map(|part| part.length()).sum();
        let has_variable_part = self.key.iter().any(|part| part.length().is_none());
        key.len() == min_length || (has_variable_part && key.len() > min_length)
    }
}

impl KeyPart {
    /// Returns the part's name, such as `course_id`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Id(name)
            | Self::Text(name)
            | Self::U32(name)
            | Self::U64(name)
            | Self::Time(name)
            | Self::Digest(name)
            | Self::Secret(name)
            | Self::Subject(name) => name,
        }
    }

    /// Returns the part's length in bytes, or `None` if the length varies.
    pub fn length(self) -> Option<usize> {
        match self {
            Self::Id(_) => Some(ID_BYTES),
            Self::U32(_) => Some(size_of::<u32>()),
            Self::U64(_) | Self::Time(_) => Some(size_of::<u64>()),
            Self::Digest(_) => Some(blake3::OUT_LEN),
            Self::Text(_) | Self::Secret(_) | Self::Subject(_) => None,
        }
    }
}
