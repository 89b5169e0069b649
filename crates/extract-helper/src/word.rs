//! Reads Word documents (`.docx`). This module runs only in the child process.
//!
//! The text keeps headings, list numbers and tables in Markdown's notation. A Word file doesn't store its pages, so
//! the text is cut into pages of about the size of a printed one.

use std::io::Cursor;
use std::path::Path;

use lectern_documents::extract::{FORMULA_MARK, Failure, FailureKind, LINES_PER_PAGE, PICTURE_MARK, Page};
use lectern_documents::math::{Part, linear};
use office_oxide::core::editable::EditablePackage;
use office_oxide::core::opc::PartName;
use office_oxide::docx::DocxDocument;

use crate::parse::failure;

/// The target size of a page. The page ends after the line that brings it to this size.
const PAGE_BYTES: usize = 3000;
/// The magic bytes of Microsoft's compound file format, which encrypted documents and old `.doc` files use.
const COMPOUND_FILE: [u8; 4] = [0xd0, 0xcf, 0x11, 0xe0];
const EQUATION_END: &str = "</m:oMath>";
/// The end tags of drawings, old-style pictures and embedded objects.
const PICTURE_ENDS: [&str; 3] = ["</w:drawing>", "</w:pict>", "</w:object>"];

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
    let bytes = with_marks(&bytes).unwrap_or(bytes);
    let document = DocxDocument::from_reader(Cursor::new(bytes));
    let text = plain_text(&document.map_err(|error| failure(FailureKind::Damaged, &error))?.to_markdown());
    let mut number = 0;
    for page in paginate(&text) {
        number += 1;
        emit(Page::from_pdf(number, &page)).map_err(|error| failure(FailureKind::Output, &error))?;
    }
    Ok(number)
}

/// Returns a copy of a Word document with text placeholders for its pictures and complex equations. Returns `None` if
/// it has no pictures or equations, or can't be copied.
fn with_marks(bytes: &[u8]) -> Option<Vec<u8>> {
    let mut package = EditablePackage::from_reader(Cursor::new(bytes)).ok()?;
    let mut has_marks = false;
    let needs_marks = |xml: &str| xml.contains(EQUATION_END) || PICTURE_ENDS.into_iter().any(|end| xml.contains(end));
    for path in ["/word/document.xml", "/word/footnotes.xml", "/word/endnotes.xml"] {
        let name = PartName::new(path).ok()?;
        let xml = package.get_part(&name).and_then(|part| std::str::from_utf8(part).ok());
        if let Some(marked) = xml.filter(|xml| needs_marks(xml)).map(|xml| mark_pictures(&mark_equations(xml))) {
            package.set_part(name, marked.into_bytes());
            has_marks = true;
        }
    }
    if !has_marks {
        return None;
    }
    let mut copy = Cursor::new(Vec::new());
    package.write_to(&mut copy).ok()?;
    Some(copy.into_inner())
}

/// Replaces an equation with a placeholder if it has structure, such as fractions, superscripts or brackets. The parser
/// only concatenates an equation's `m:t` elements, so it would read ½ as `12`.
fn mark_equations(xml: &str) -> String {
    // An equation with structure contains at least one of these end tags.
    const ARGUMENT_ENDS: [&str; 5] = ["</m:e>", "</m:num>", "</m:den>", "</m:sub>", "</m:sup>"];
    // Separate the lines of a displayed formula with semicolons, because the parser would run them together.
    let xml = xml.replace("</m:oMath><m:oMath>", "<m:t>; </m:t></m:oMath><m:oMath>");
    let mut marked = String::with_capacity(xml.len());
    for piece in xml.split_inclusive(EQUATION_END) {
        match piece.strip_suffix(EQUATION_END) {
            Some(body) if ARGUMENT_ENDS.into_iter().any(|end| body.contains(end)) => {
                // Hide the equation's text by renaming its elements. The parser skips unknown elements, and the XML
                // stays well-formed.
                let hidden = body.replace("<m:t>", "<m:x>").replace("<m:t ", "<m:x ").replace("</m:t>", "</m:x>");
                marked.extend([hidden.as_str(), "<m:t>", FORMULA_MARK, "</m:t>", EQUATION_END]);
            }
            _ => marked.push_str(piece),
        }
    }
    marked
}

/// Inserts a text placeholder after each picture. Word may store one picture in several formats inside
/// `mc:AlternateContent`, and those share one placeholder.
fn mark_pictures(xml: &str) -> String {
    let (mut marked, mut depth, mut has_picture) = (String::with_capacity(xml.len()), 0_usize, false);
    for piece in xml.split_inclusive('>') {
        marked.push_str(piece);
        depth += usize::from(piece.contains("<mc:AlternateContent") && !piece.ends_with("/>"));
        depth = depth.saturating_sub(usize::from(piece.ends_with("</mc:AlternateContent>")));
        has_picture |= PICTURE_ENDS.into_iter().any(|end| piece.ends_with(end));
        if has_picture && depth == 0 {
            marked.extend(["<w:t>", PICTURE_MARK, "</w:t>"]);
            has_picture = false;
        }
    }
    marked
}

/// Unescapes the parser's Markdown, and converts the text in `<sup>` and `<sub>` tags to superscripts and subscripts.
fn plain_text(markdown: &str) -> String {
    let markdown = markdown.replace("</sup><sup>", "").replace("</sub><sub>", "");
    let mut parts = Vec::new();
    // The parser escapes any `>` in the document's text, so this only matches tags that the parser generated.
    for piece in markdown.split_inclusive("</sup>").flat_map(|piece| piece.split_inclusive("</sub>")) {
        let raised = piece.strip_suffix("</sup>").and_then(|rest| rest.rsplit_once("<sup>"));
        let lowered = piece.strip_suffix("</sub>").and_then(|rest| rest.rsplit_once("<sub>"));
        let (text, below, above) = match (raised, lowered) {
            (Some((text, above)), _) => (text, "", above),
            (_, Some((text, below))) => (text, below, ""),
            _ => (piece, "", ""),
        };
        parts.extend([Part::Text(unescape(text)), Part::Scripts { below: unescape(below), above: unescape(above) }]);
    }
    linear(&parts)
}

/// Removes Markdown's backslash escapes and `**` markers, so that display and search use the text as it was typed.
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

/// Splits text into pages at line boundaries. Empty text gives one empty page.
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
