//! One page of text.

use serde::{Deserialize, Serialize};
use unicode_normalization::UnicodeNormalization as _;

use crate::extract::{PICTURE_MARK, sanitise};

/// The maximum size of a page's image. A larger image is scaled down, so that it fits in one response.
pub const MAX_IMAGE_BYTES: usize = 3 << 20;

/// A request for the image of a page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct PageImage {
    /// The page, counted from 1.
    pub page: u32,
    /// The maximum width in pixels.
    pub max_width: u16,
    /// The maximum height in pixels.
    pub max_height: u16,
}

/// Returns true if `name` is the name of a Word document.
pub fn is_docx(name: impl AsRef<std::path::Path>) -> bool {
    name.as_ref().extension().is_some_and(|extension| extension.eq_ignore_ascii_case("docx"))
}

/// Returns true if `name` is the name of a picture that can be drawn: a PNG or JPEG file.
pub fn is_picture(name: &str) -> bool {
    let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
    ["png", "jpg", "jpeg"].iter().any(|known| extension.eq_ignore_ascii_case(known))
}

/// One page of text, sanitised for a terminal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page {
    /// The page's position in the document, counted from 1. It may differ from the number printed on the page.
    pub number: u32,
    /// The page's text. It contains no control characters except newline and tab.
    pub text: String,
    /// True if the page has no extractable text, as with a scan, a drawing or a blank page. Also true, with
    /// empty text, if the parser failed on this page of an otherwise readable document.
    pub scanned: bool,
}

impl Page {
    /// Creates a page from the text of a PDF page. Sanitises the text and detects whether the page is scanned. The text
    /// is normalised to NFC, so that searches match accented letters.
    pub fn from_pdf(number: u32, text: &str) -> Self {
        let text: String = sanitise(text).nfc().collect();
        let scanned = text.split(PICTURE_MARK).all(|part| part.trim().is_empty());
        Self { number, text, scanned }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_slide_is_not_a_scan() {
        assert!(!Page::from_pdf(1, "Questions?\n⟦picture⟧").scanned);
        assert!(Page::from_pdf(1, "⟦picture⟧\n").scanned);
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
