//! Reads Word documents (`.docx`). This module runs only in the child process.
//!
//! The text keeps headings, list numbers and tables in Markdown's notation. A Word file doesn't store its pages, so
//! the text is cut into pages of about the size of a printed one.

use std::io::Cursor;
use std::path::Path;

use lectern_extract::{FORMULA_MARK, Failure, FailureKind, LINES_PER_PAGE, Page};
use office_oxide::core::editable::EditablePackage;
use office_oxide::core::opc::PartName;
use office_oxide::docx::DocxDocument;

use crate::parse::failure;

/// A page ends with the first line that reaches this size.
const PAGE_BYTES: usize = 3000;
/// The start of an encrypted document, and of a document in Word's old format.
const COMPOUND_FILE: [u8; 4] = [0xd0, 0xcf, 0x11, 0xe0];
/// The end tag of an equation.
const EQUATION_END: &str = "</m:oMath>";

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
    let bytes = with_marked_equations(&bytes).unwrap_or(bytes);
    let document = DocxDocument::from_reader(Cursor::new(bytes));
    let text = unescape(&document.map_err(|error| failure(FailureKind::Damaged, &error))?.to_markdown());
    let mut number = 0;
    for page in paginate(&text) {
        number += 1;
        emit(Page::from_pdf(number, &page)).map_err(|error| failure(FailureKind::Output, &error))?;
    }
    Ok(number)
}

/// Returns a copy of a document with its equations marked. Returns `None` if it has none, or can't be copied.
fn with_marked_equations(bytes: &[u8]) -> Option<Vec<u8>> {
    let mut package = EditablePackage::from_reader(Cursor::new(bytes)).ok()?;
    let mut has_equations = false;
    for path in ["/word/document.xml", "/word/footnotes.xml", "/word/endnotes.xml"] {
        let name = PartName::new(path).ok()?;
        let xml = package.get_part(&name).and_then(|part| std::str::from_utf8(part).ok());
        if let Some(marked) = xml.filter(|xml| xml.contains(EQUATION_END)).map(mark_equations) {
            package.set_part(name, marked.into_bytes());
            has_equations = true;
        }
    }
    if !has_equations {
        return None;
    }
    let mut copy = Cursor::new(Vec::new());
    package.write_to(&mut copy).ok()?;
    Some(copy.into_inner())
}

/// Replaces the text of each equation that has fractions, scripts, brackets or other structure with a mark. The parser
/// only joins an equation's `m:t` elements, so it would read ½ as `12`.
fn mark_equations(xml: &str) -> String {
    // Every structure has at least one of these arguments.
    const ARGUMENT_ENDS: [&str; 5] = ["</m:e>", "</m:num>", "</m:den>", "</m:sub>", "</m:sup>"];
    // The parser also joins the lines of a displayed formula.
    let xml = xml.replace("</m:oMath><m:oMath>", "<m:t>; </m:t></m:oMath><m:oMath>");
    let mut marked = String::with_capacity(xml.len());
    for piece in xml.split_inclusive(EQUATION_END) {
        match piece.strip_suffix(EQUATION_END) {
            Some(body) if ARGUMENT_ENDS.into_iter().any(|end| body.contains(end)) => {
                // The parser skips unknown elements, and renaming keeps the XML well-formed.
                let hidden = body.replace("<m:t>", "<m:x>").replace("<m:t ", "<m:x ").replace("</m:t>", "</m:x>");
                marked.extend([hidden.as_str(), "<m:t>", FORMULA_MARK, "</m:t>", EQUATION_END]);
            }
            _ => marked.push_str(piece),
        }
    }
    marked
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
