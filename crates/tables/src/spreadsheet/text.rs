//! Detects files that aren't tables, and strips Markdown code fences.

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag};

/// Recognizes unsupported formats that people may mistake for a table. Returns a description for the error message.
pub(crate) fn detect_other_format(bytes: &[u8]) -> Option<&'static str> {
    let has = |needle: &[u8]| bytes.windows(needle.len()).any(|window| window.eq_ignore_ascii_case(needle));
    match bytes.trim_ascii_start() {
        [b'P', b'K', 3, 4, ..] if has(b"word/document") => Some("a Word document"),
        [b'P', b'K', 3, 4, ..] if has(b"Index/Document.iwa") => Some("a Numbers document"),
        [b'P', b'K', 3, 4, ..] if has(b"xl/workbook.bin") => Some("a binary Excel workbook"),
        [b'P', b'K', 3, 4, ..] => Some("a zip file"),
        [b'%', b'P', b'D', b'F', ..] => Some("a PDF file"),
        [0x1f, 0x8b, ..] => Some("a gzip file"),
        _ => None,
    }
}

/// Removes the Markdown code fence around a table that was copied from a chat. Leaves the fence lines empty to preserve
/// line numbers.
pub(crate) fn remove_fence(text: &mut String) {
    let mut events = Parser::new(text).into_offset_iter();
    let Some((Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_))), block)) = events.next() else { return };

    let mut table = "\n".repeat(text[..block.start].matches('\n').count() + 1);
    while let Some((Event::Text(rows), _)) = events.next() {
        table += &rows;
    }
    *text = table + &text[block.end..];
}
