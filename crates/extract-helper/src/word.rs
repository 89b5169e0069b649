//! Reads Word documents (`.docx`). This module runs only in the child process.
//!
//! The text keeps headings, list numbers and tables in Markdown's notation. A Word file doesn't store its pages, so
//! the text is cut into pages of about the size of a printed one.

use std::io::Cursor;
use std::path::Path;

use lectern_extract::{Failure, FailureKind, LINES_PER_PAGE, Page};
use office_oxide::docx::DocxDocument;

use crate::parse::failure;

/// A page ends with the first line that reaches this size.
const PAGE_BYTES: usize = 3000;
/// The start of an encrypted document, and of a document in Word's old format.
const COMPOUND_FILE: [u8; 4] = [0xd0, 0xcf, 0x11, 0xe0];

/// Reads `file` and passes each page to `emit`, in order. Returns the number of pages, which is at least 1.
pub fn parse(file: &Path, mut emit: impl FnMut(Page) -> std::io::Result<()>) -> Result<u32, Failure> {
    let bytes = std::fs::read(file).map_err(|error| failure(FailureKind::Unreadable, &error))?;
    if bytes.starts_with(&COMPOUND_FILE) {
        let stream: Vec<u8> = "EncryptedPackage".encode_utf16().flat_map(u16::to_le_bytes).collect();
        return Err(if bytes.windows(stream.len()).any(|window| window == stream) {
            failure(FailureKind::Encrypted, &"the package is encrypted")
        } else {
            failure(FailureKind::Damaged, &"it is a .doc file under the name .docx")
        });
    }
    if !bytes.starts_with(b"PK") {
        return Err(failure(FailureKind::Damaged, &"it is not a Word document"));
    }
    let document = DocxDocument::from_reader(Cursor::new(bytes));
    let text = unescape(&document.map_err(|error| failure(FailureKind::Damaged, &error))?.to_markdown());
    let mut number = 0;
    for page in paginate(&text) {
        number += 1;
        emit(Page::from_pdf(number, &page)).map_err(|error| failure(FailureKind::Output, &error))?;
    }
    Ok(number)
}

/// Removes Markdown's backslash escapes and marks for bold text, so that words are shown and found as they were typed.
fn unescape(markdown: &str) -> String {
    let (mut text, mut chars) = (String::with_capacity(markdown.len()), markdown.chars().peekable());
    while let Some(c) = chars.next() {
        if c == '*' && chars.next_if_eq(&'*').is_some() {
            continue;
        }
        text.push(chars.next_if(|next| c == '\\' && next.is_ascii_punctuation()).unwrap_or(c));
    }
    text
}

/// Cuts text into pages between lines. Empty text gives one empty page.
fn paginate(text: &str) -> Vec<String> {
    let (mut pages, mut page, mut lines) = (Vec::new(), String::new(), 0);
    for line in text.split_inclusive('\n') {
        if (page.len() >= PAGE_BYTES || lines >= LINES_PER_PAGE) && !line.trim().is_empty() {
            pages.push(std::mem::take(&mut page));
            lines = 0;
        }
        page.push_str(line);
        lines += 1;
    }
    pages.push(page);
    pages
}
