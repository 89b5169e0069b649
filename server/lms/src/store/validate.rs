//! Validates user input such as slugs, names and longer texts.

use unicode_normalization::UnicodeNormalization;

use crate::store::limits;
use crate::store::phrases::{Value, because};
use crate::store::refusal::{Refusal, Result, refuse};

/// Validates a slug: 1 to 40 characters from `a-z`, `0-9` and `-`, not starting with `-`.
pub fn slug(field: &(impl Value + ?Sized), text: &str) -> Result<()> {
    let is_valid = !text.is_empty()
        && text.len() <= limits::SLUG_CHARS
        && !text.starts_with('-')
        && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-');
    if is_valid {
        return Ok(());
    }
    refuse(because::bad_slug(&field, &text))
}

/// Validates a single line of text, and returns it trimmed and normalized to NFC.
///
/// The line must not be empty, contain control characters or exceed [`limits::NAME_BYTES`].
pub fn line(field: &(impl Value + ?Sized), text: &str) -> Result<String> {
    let text = optional_line(field, text)?;
    if text.is_empty() {
        return refuse(because::empty(&field));
    }
    Ok(text)
}

/// Like [`line()`], but allows an empty line.
pub fn optional_line(field: &(impl Value + ?Sized), text: &str) -> Result<String> {
    let text: String = text.trim().nfc().collect();
    if text.len() > limits::NAME_BYTES {
        return Err(too_long(field, text.len(), limits::NAME_BYTES).into());
    }
    if text.chars().any(is_forbidden_char) {
        return refuse(because::control_characters(&field));
    }
    Ok(text)
}

/// Validates multi-line text of up to `max_bytes`. Refuses control characters except newline, carriage return and tab.
pub fn body(field: &(impl Value + ?Sized), text: &str, max_bytes: usize) -> Result<()> {
    if text.len() > max_bytes {
        return Err(too_long(field, text.len(), max_bytes).into());
    }
    if !is_plain_ascii(text) && text.chars().any(|c| is_forbidden_char(c) && !matches!(c, '\n' | '\r' | '\t')) {
        return refuse(because::control_characters(&field));
    }
    Ok(())
}

/// Returns true if `text` has only printable ASCII characters, line breaks and tabs. It doesn't stop early, so that the
/// compiler can check many bytes at once.
fn is_plain_ascii(text: &str) -> bool {
    text.bytes().fold(true, |is_plain, byte| is_plain & matches!(byte, b' '..=b'~' | b'\n' | b'\r' | b'\t'))
}

/// Checks that `text` is empty or looks like an IANA time zone name. The API layer checks that the zone exists.
pub fn time_zone(text: &str) -> Result<()> {
    let is_well_formed = text.len() <= 64 && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"/_+-".contains(&b));
    if is_well_formed { Ok(()) } else { refuse(because::bad_time_zone(&text)) }
}

/// Checks that a score or point value is between 0 and one million points.
pub fn points(field: &(impl Value + ?Sized), points: i64) -> Result<()> {
    if (0..=limits::MAX_POINTS).contains(&points) {
        return Ok(());
    }
    refuse(because::bad_points(&field))
}

/// Returns the refusal for a text that exceeds its length limit.
pub fn too_long(field: &(impl Value + ?Sized), bytes: usize, limit: usize) -> Refusal {
    because::too_long(&field, &bytes, &limit).with("limit", limit).with("actual", bytes)
}

/// Returns true for control characters, and for bidirectional overrides, which can disguise text by reordering it.
pub fn is_forbidden_char(c: char) -> bool {
    c.is_control() || matches!(c, '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn body_refuses_exactly_the_forbidden_characters() {
        for c in ('\0'..='\u{FF}').chain('\u{2020}'..='\u{2070}') {
            let is_allowed = !is_forbidden_char(c) || "\n\r\t".contains(c);
            assert_eq!(body("text", &format!("a{c}b"), 10).is_ok(), is_allowed, "{c:?}");
        }
    }
}
