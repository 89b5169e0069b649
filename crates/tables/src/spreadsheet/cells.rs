//! Normalizes cell text and undoes changes that spreadsheets make to it.

use unicode_normalization::UnicodeNormalization as _;

/// The characters that make a spreadsheet treat a cell as a formula.
pub(crate) const FORMULA_PREFIXES: [char; 4] = ['=', '+', '-', '@'];

/// Cleans up a cell's text.
///
/// Trims whitespace and zero-width characters. Turns `="007"` into `007`: this kind of formula is used to stop a
/// spreadsheet from converting an id to a number. Combines letters and their accents into single characters (NFC).
pub fn clean(cell: &str) -> String {
    let is_blank = |c: char| c.is_whitespace() || matches!(c, '\0' | '\u{feff}' | '\u{200b}'..='\u{200f}');
    let cell = cell.trim_matches(is_blank);
    let cell = cell.strip_circumfix("=\"", '"').unwrap_or(cell);
    cell.nfc().map(|c| if matches!(c, '\u{a0}' | '\u{202f}') { ' ' } else { c }).collect()
}

/// Removes the leading apostrophe that stops a spreadsheet from treating a cell as a formula.
pub fn unescape_formula(cell: &str) -> &str {
    cell.strip_prefix('\'').filter(|text| text.starts_with(FORMULA_PREFIXES)).unwrap_or(cell)
}

/// Strips the `.0` that programs append to an id when they treat the id as a number. Returns `None` unless the cell
/// consists of digits followed by `.0`.
pub fn strip_float_suffix(cell: &str) -> Option<&str> {
    cell.strip_suffix(".0").filter(|id| !id.is_empty() && id.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Returns true if a spreadsheet converted an id to scientific notation such as `1.23457E+11`, which loses the last
/// digits.
pub fn is_truncated_id(cell: &str) -> bool {
    let number = cell.split_once("E+").filter(|(_, exponent)| exponent.len() > 1);
    number.is_some_and(|(digits, exponent)| {
        exponent.bytes().all(|byte| byte.is_ascii_digit())
            && digits.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.')
    })
}

/// Replaces the full-width characters used in Chinese and Japanese text with their ASCII equivalents (NFKC).
pub fn normalize_width(name: &str) -> String {
    name.nfkc().collect()
}

/// Normalizes a label, such as a column name, for comparison. `SIS Login ID`, `sis_login_id` and `Sis-Login-Id.` all
/// become `sis login id`.
pub fn fold(text: &str) -> String {
    let mut folded = String::with_capacity(text.len());
    for c in text.nfkc().flat_map(char::to_lowercase) {
        if c.is_alphanumeric() {
            folded.push(c);
        } else if !folded.is_empty() && !folded.ends_with(' ') {
            folded.push(' ');
        }
    }
    folded.truncate(folded.trim_end().len());
    folded
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn normalizes_cells_and_column_names() {
        for (cell, expected) in
            [(" Zoë\u{a0}", "Zoë"), ("Zoe\u{308}", "Zoë"), ("=\"007\"", "007"), ("x\0\0", "x"), ("=1", "=1")]
        {
            assert_eq!(clean(cell), expected, "{cell:?}");
        }
        for name in ["SIS Login ID", "sis_login_id", " Sis-Login-Id.", "ＳＩＳ　login id"] {
            assert_eq!(fold(name), "sis login id", "{name:?}");
        }
        assert_eq!((unescape_formula("'=x"), unescape_formula("'x")), ("=x", "'x"));
        assert_eq!(
            (strip_float_suffix("1001.0"), strip_float_suffix("1001"), strip_float_suffix("v1.0")),
            (Some("1001"), None, None)
        );
        assert!(is_truncated_id("1.23457E+11") && !is_truncated_id("1E5") && !is_truncated_id("E+11x"));
        assert_eq!(normalize_width("Essay（731）"), "Essay(731)");
    }
}
