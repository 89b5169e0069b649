//! Signed submission receipts. A receipt is a human-readable text that records what the cluster stored for a
//! submission. It can be verified offline.
//!
//! `sign` creates a receipt with a `SigningKey`. `Receipt` parses one and verifies it against a `PublicKey`.
//!
//! ```text
//! Lectern receipt, format 1
//! cluster: 01K4…
//! course: cs101
//! assignment: hw1
//! student: ada 01K4…
//! attempt: 1
//! submission: 01K4…
//! handed in: 2026-09-01T12:00:00.123Z
//! stored: 2026-09-01T12:00:00.123Z
//! due: 2026-09-02T21:59:59Z
//! late: no
//! log: index 118, term 2
//! digests: BLAKE3
//! text: <64 hexadecimal digits> 1204
//! file: <64 hexadecimal digits> 88211 src/main.rs
//! key: 16 hexadecimal digits
//! signature: 128 hexadecimal digits
//! ```
//!
//! * The text is deterministic. The same submission and key produce the same bytes on every node, at any time.
//! * The Ed25519 signature covers every byte before the last line, and the last line has only one valid encoding.
//!   Changing any byte therefore makes verification fail.
//! * The `text` line appears only if text was submitted, and there is one `file` line per file. The number after each
//!   digest is the size in bytes.

mod key;
mod text;

pub use hex::encode as to_hex;
pub use key::{BadKey, PublicKey, SigningKey};
pub use text::{MAX_RECEIPT_BYTES, Receipt, ReceiptError, sign};
