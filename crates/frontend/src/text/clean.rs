//! Removes characters that are unsafe to print in a terminal.

/// Makes a line from the server safe to print on a terminal. Removes control characters, bidirectional marks, invisible
/// characters and U+FE0F.
pub fn clean(text: &str) -> String {
    text.chars().filter(|c| !is_unsafe(*c)).collect()
}

/// Makes multi-line text from the server safe to print on a terminal. Keeps newlines and tabs.
pub fn clean_body(text: &str) -> String {
    text.chars().filter(|c| matches!(c, '\n' | '\t') || !is_unsafe(*c)).collect()
}

/// Returns true if a terminal might interpret the character instead of displaying it.
pub fn is_unsafe(c: char) -> bool {
    c.is_control()
        || matches!(c,
            '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}'
            | '\u{fe0f}' | '\u{feff}' | '\u{fff9}'..='\u{fffb}' | '\u{e0000}'..='\u{e007f}')
}
