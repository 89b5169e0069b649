//! Derives keys from titles.

use crate::MAX_SLUG_CHARS;

/// Leaves room for a checksum and a number.
const MAX_STEM_CHARS: usize = 24;

/// Derives an unused key from a title in any script. For example, `It is right!` becomes `it-is-right`.
///
/// If that key is empty or taken, it gets a checksum of the title, as in `part-3f2a` with the `fallback` `part`. A
/// running number would move to another title when a file is reordered, and take the scores along.
pub fn key_from(title: &str, fallback: &str, is_taken: impl Fn(&str) -> bool) -> String {
    let plain = ascii_words(title, MAX_SLUG_CHARS);
    if !plain.is_empty() && !is_taken(&plain) {
        return plain;
    }

    let stem = ascii_words(if plain.is_empty() { fallback } else { title }, MAX_STEM_CHARS);
    let mut checksum = flate2::Crc::new();
    checksum.update(title.trim().as_bytes());
    let marked = format!("{stem}-{:04x}", checksum.sum() & 0xffff);

    let numbered = (2..u32::MAX).map(|number| format!("{marked}-{number}"));
    std::iter::once(marked.clone()).chain(numbered).find(|key| !is_taken(key)).unwrap_or_default()
}

pub(crate) fn ascii_words(text: &str, max_chars: usize) -> String {
    let lower = text.to_lowercase();
    let words: Vec<&str> = lower.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let key: String = words.join("-").chars().take(max_chars).collect();
    key.trim_end_matches('-').into()
}
