//! Lets the tutor detect that a reply would reveal an answer key, although the tutor never receives the key. The
//! cluster hashes the correct answers into a fingerprint, and the tutor checks its replies against that fingerprint.
//!
//! Start with [`Fingerprint`], which holds the digests. The `numbers` and `tokenizer` modules split text into the
//! normalised pieces that are hashed. `Quotes` detects whether one text quotes another.
//!
//! A fingerprint keeps the tutor from revealing an answer, whether by accident or because a student persuaded the
//! tutor. The fingerprint doesn't stop an attacker who can read the tutor's memory, since a short number can be
//! recovered from its digest by brute force.

mod digest;
mod numbers;
mod tokenizer;

pub use digest::{Fingerprint, MAX_PHRASE_WORDS, RUN_WORDS};
pub use numbers::{Number, format_number, numbers};
pub use tokenizer::{Quotes, Word, has_no_spaces, join_words, phrases, runs, word_count, words};
