//! The text form of keys and certificates (RFC 7468).

use base64::prelude::{BASE64_STANDARD, Engine as _};

/// This many bytes fill a line of 64 characters.
const BYTES_PER_LINE: usize = 48;

pub(crate) fn encode(label: &str, der: &[u8]) -> String {
    let lines: Vec<String> = der.chunks(BYTES_PER_LINE).map(|bytes| BASE64_STANDARD.encode(bytes)).collect();
    format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", lines.join("\n"))
}

/// Returns the content of each block with this label, or `None` if one is damaged.
pub(crate) fn decode(label: &str, text: &str) -> Option<Vec<Vec<u8>>> {
    let begin = format!("-----BEGIN {label}-----");
    let end = format!("-----END {label}-----");

    let mut blocks = Vec::new();
    for block in text.split(&begin).skip(1) {
        let (lines, _) = block.split_once(&end)?;
        blocks.push(BASE64_STANDARD.decode(lines.split_whitespace().collect::<String>()).ok()?);
    }
    Some(blocks)
}
