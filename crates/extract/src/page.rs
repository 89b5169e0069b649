//! One page of text.

use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization as _;

use crate::sanitise;

/// A PDF page with fewer non-whitespace characters than this is treated as a scanned image.
pub const MIN_TEXT_CHARS: usize = 20;

/// One page of text, sanitised for a terminal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page {
    /// The page's position in the document, counted from 1. It may differ from the number printed on the page.
    pub number: u32,
    /// The page's text. It contains no control characters except newline and tab.
    pub text: String,
    /// True if the page has almost no extractable text, as with a scan, a drawing or a blank page. Also true, with
    /// empty text, if the parser failed on this page of an otherwise readable document.
    pub scanned: bool,
}

impl Page {
    /// Creates a page from the text of a PDF page. Sanitises the text and detects whether the page is scanned. The text
    /// is normalised to NFC, so that searches match accented letters.
    pub fn from_pdf(number: u32, text: &str) -> Self {
        let text: String = sanitise(text).nfc().collect();
        let scanned = text.chars().filter(|c| !c.is_whitespace()).take(MIN_TEXT_CHARS).count() < MIN_TEXT_CHARS;
        Self { number, text, scanned }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_with_under_twenty_characters_is_treated_as_scanned() {
        assert!(Page::from_pdf(1, "a b c d e f g h i j k l m n o p q r s").scanned);
        assert!(!Page::from_pdf(1, "a b c d e f g h i j k l m n o p q r s t").scanned);
    }

    #[test]
    fn normalises_accents_to_nfc() {
        assert_eq!(Page::from_pdf(1, "recursio\u{301}n").text, "recursi\u{f3}n");
    }

    #[test]
    fn control_characters_do_not_count_as_text() {
        assert!(Page::from_pdf(1, &"\u{7}".repeat(40)).scanned);
    }
}
