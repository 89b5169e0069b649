//! The dialect of a CSV file: its separator, and the other habits of spreadsheets and people.

use std::collections::BTreeMap;

use crate::Problem;
use crate::split::{line_at, split};

/// Separators. Where two fit alike, the first counts: text has more commas in it than anything else.
pub(crate) const DELIMITERS: [u8; 4] = [b'\t', b';', b'|', b','];
/// Rows that are looked at.
const ROWS: usize = 500;

/// The separator that makes the most rows equally long.
pub(crate) fn delimiter(text: &str) -> u8 {
    let mut best = (0, b',');
    for delimiter in DELIMITERS {
        let mut widths: BTreeMap<usize, usize> = BTreeMap::new();
        for line in split(text, delimiter).flatten().filter(|line| line.cells.len() > 1 && !line.is_empty()).take(ROWS)
        {
            *widths.entry(line.cells.len()).or_default() += 1;
        }
        let rows = widths.into_values().max().unwrap_or(0);
        if rows > best.0 {
            best = (rows, delimiter);
        }
    }
    best.1
}

/// The separator that a first line such as `sep=;` tells Excel. Nothing is left of the line but its end.
pub(crate) fn take_separator_line(text: &mut String) -> Option<u8> {
    let end = text.find(['\r', '\n'])?;
    let (name, told) = text[..end].trim_matches('"').split_at_checked(4)?;
    let told = told.bytes().next().filter(|told| *told == b'\t' || told.is_ascii_punctuation())?;
    if !name.eq_ignore_ascii_case("sep=") {
        return None;
    }
    text.replace_range(..end, "");
    Some(told)
}

/// The text without spaces before quoted cells, which are quoted only without them. Refused where a quoted cell has no end: it would
/// swallow the rows below it.
pub(crate) fn tidy(text: &str, delimiter: u8) -> Result<String, Problem> {
    let bytes = text.as_bytes();
    let (mut tidy, mut copied, mut at) = (String::with_capacity(text.len()), 0, 0);
    while at < bytes.len() {
        let begin = at;
        while bytes.get(at) == Some(&b' ') && delimiter != b' ' {
            at += 1;
        }
        if bytes.get(at) == Some(&b'"') {
            tidy.push_str(&text[copied..begin]);
            copied = at;
            at = end_of_quoted(bytes, at).ok_or_else(|| Problem::OpenQuote { line: line_at(bytes, at) })?;
        }
        while bytes.get(at).is_some_and(|byte| *byte != delimiter && !matches!(byte, b'\r' | b'\n')) {
            at += 1;
        }
        at += 1;
    }
    tidy.push_str(&text[copied..]);
    Ok(tidy)
}

/// The place behind the mark that closes the quoted text beginning at `at`; two marks are one in the text.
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
