//! Detects a CSV file's delimiter and handles the quirks of spreadsheet exports and handwritten files.

use std::collections::BTreeMap;

use crate::spreadsheet::TableError;
use crate::spreadsheet::split::{line_at, split};

/// The candidate delimiters. On a tie, the first wins. The comma is last because ordinary text contains commas more
/// often than the other candidates.
pub(crate) const DELIMITERS: [u8; 4] = *b"\t;|,";
/// The number of rows that are sampled to detect the delimiter.
const SAMPLE_ROWS: usize = 500;

/// Returns the delimiter that splits the most rows into an equal number of cells.
pub(crate) fn detect_delimiter(text: &str) -> u8 {
    let mut best = (0, b',');
    for delimiter in DELIMITERS {
        let mut widths: BTreeMap<usize, usize> = BTreeMap::new();
        let rows = split(text, delimiter).flatten().filter(|line| line.cells.len() > 1 && !line.is_empty());
        for line in rows.take(SAMPLE_ROWS) {
            *widths.entry(line.cells.len()).or_default() += 1;
        }
        let rows = widths.into_values().max().unwrap_or(0);
        if rows > best.0 {
            best = (rows, delimiter);
        }
    }
    best.1
}

/// Returns the delimiter declared by an Excel-style first line such as `sep=;`. Blanks that line in `text`, keeping its
/// line break.
pub(crate) fn take_separator_line(text: &mut String) -> Option<u8> {
    let end = text.find(['\r', '\n'])?;
    let (name, declared) = text[..end].trim_matches('"').split_at_checked(4)?;
    let declared = declared.bytes().next().filter(|declared| *declared == b'\t' || declared.is_ascii_punctuation())?;
    if !name.eq_ignore_ascii_case("sep=") {
        return None;
    }
    text.replace_range(..end, "");
    Some(declared)
}

/// Removes spaces before quoted cells, because the parser only recognizes a quote at the start of a cell. Fails on an
/// unclosed quote, because the parser would read all following rows as part of that cell.
pub(crate) fn trim_before_quotes(text: &str, delimiter: u8) -> Result<String, TableError> {
    let bytes = text.as_bytes();
    let (mut trimmed, mut copied, mut at) = (String::with_capacity(text.len()), 0, 0);
    while at < bytes.len() {
        let begin = at;
        while bytes.get(at) == Some(&b' ') && delimiter != b' ' {
            at += 1;
        }
        if bytes.get(at) == Some(&b'"') {
            trimmed.push_str(&text[copied..begin]);
            copied = at;
            at = end_of_quoted(bytes, at).ok_or_else(|| TableError::OpenQuote { line: line_at(bytes, at) })?;
        }
        while bytes.get(at).is_some_and(|byte| *byte != delimiter && !matches!(byte, b'\r' | b'\n')) {
            at += 1;
        }
        at += 1;
    }
    trimmed.push_str(&text[copied..]);
    Ok(trimmed)
}

/// Given an opening quote at `at`, returns the offset just past its closing quote. A doubled quote is an escaped quote.
fn end_of_quoted(bytes: &[u8], mut at: usize) -> Option<usize> {
    loop {
        at += 1;
        at += bytes.get(at..)?.iter().position(|byte| *byte == b'"')?;
        if bytes.get(at + 1) != Some(&b'"') {
            return Some(at + 1);
        }
        at += 1;
    }
}
