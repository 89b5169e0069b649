//! Hexadecimal encoding and decoding.

pub use ::hex::encode as to_hex;

/// Decodes a hexadecimal string. Returns `None` if it is invalid.
pub fn from_hex(text: &str) -> Option<Vec<u8>> {
    ::hex::decode(text).ok()
}
