//! Detects files that aren't CSV, and strips Markdown code fences.

/// Recognizes binary formats that people may mistake for CSV, such as Excel workbooks. Returns a description for the
/// error message.
pub(crate) fn detect_binary_format(bytes: &[u8]) -> Option<&'static str> {
    let has = |needle: &[u8]| bytes.windows(needle.len()).any(|window| window == needle);
    match bytes {
        [b'P', b'K', 3, 4, ..] if has(b"xl/") => Some("an Excel workbook"),
        [b'P', b'K', 3, 4, ..] if has(b"opendocument.spreadsheet") => Some("an OpenDocument spreadsheet"),
        [b'P', b'K', 3, 4, ..] => Some("a zip file"),
        [0xd0, 0xcf, 0x11, 0xe0, ..] => Some("an old Excel workbook"),
        [b'%', b'P', b'D', b'F', ..] => Some("a PDF file"),
        [0x1f, 0x8b, ..] => Some("a gzip file"),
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
