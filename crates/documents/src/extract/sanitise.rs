//! Removes characters that must not reach a terminal or a search index.

use unicode_normalization::UnicodeNormalization as _;

/// Makes text safe to display in a terminal and to index.
///
/// Removes control characters (except newline and tab), byte-order marks and noncharacters, and converts line endings
/// to `\n`. Expands the ligatures that PDF fonts use, such as `ﬁ`, so that a search for "file" finds the word.
pub fn sanitise(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        match c {
            '\n' | '\t' => out.push(c),
            '\r' => {
                chars.next_if_eq(&'\n');
                out.push('\n');
            }
            '\u{2028}' | '\u{2029}' => out.push('\n'),
            '\u{feff}' | '\u{fffe}' | '\u{ffff}' => {}
            c if c.is_control() => {}
            // The Latin ligatures.
            '\u{fb00}'..='\u{fb06}' => out.extend(std::iter::once(c).nfkc()),
            c => out.push(c),
        }
    }
    out
}
