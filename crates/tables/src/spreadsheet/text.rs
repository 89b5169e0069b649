//! Detects files that aren't tables, and strips Markdown code fences.

/// Recognizes unsupported formats that people may mistake for a table. Returns a description for the error message.
pub(crate) fn detect_other_format(bytes: &[u8]) -> Option<&'static str> {
    let has = |needle: &[u8]| bytes.windows(needle.len()).any(|window| window.eq_ignore_ascii_case(needle));
    match bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes).trim_ascii_start() {
        [b'P', b'K', 3, 4, ..] if has(b"word/document") => Some("a Word document"),
        [b'P', b'K', 3, 4, ..] if has(b"Index/Document.iwa") => Some("a Numbers document"),
        [b'P', b'K', 3, 4, ..] if has(b"xl/workbook.bin") => Some("a binary Excel workbook"),
        [b'P', b'K', 3, 4, ..] => Some("a zip file"),
        [b'%', b'P', b'D', b'F', ..] => Some("a PDF file"),
        [0x1f, 0x8b, ..] => Some("a gzip file"),
        // Some systems export HTML or XML under the name `.xls`.
        [b'<', ..] if has(b"<table") => Some("a web page or XML, which a spreadsheet can open"),
        _ => None,
    }
}

/// Removes the Markdown code fence around a table that was copied from a chat. Leaves the fence lines empty to preserve
/// line numbers.
pub(crate) fn remove_fence(text: &mut String) {
    let has_fence = text.trim_start().starts_with("```");
    if !has_fence {
        return;
    }
    if let Some(last) = text.trim_end().rfind('\n').map(|at| at + 1)
        && text[last..].trim() == "```"
    {
        text.truncate(last);
    }
    let start = text.len() - text.trim_start().len();
    let end = text[start..].find(['\r', '\n']).map_or(text.len(), |at| start + at);
    text.replace_range(start..end, "");
}
