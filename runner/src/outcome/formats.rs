//! Converts an autograder's formatted output, such as HTML, to plain text. Lectern's programs can only show plain text.

/// Converts `text` from one of Gradescope's output formats to plain text. Returns `None` if the format is already
/// readable, as Markdown is.
pub fn to_plain(text: &str, format: &str) -> Option<String> {
    match format {
        "html" => Some(lectern_course::questions::html_to_text(text, false)),
        "simple_format" if text.contains(['<', '&']) => Some(lectern_course::questions::html_to_text(text, true)),
        "ansi" => Some(without_escapes(text)),
        _ => None,
    }
}

/// Removes terminal escape sequences, such as colours (ECMA-48).
pub fn without_escapes(text: &str) -> String {
    let mut pieces = text.split('\u{1b}');
    let first = pieces.next().unwrap_or_default();
    let rest = pieces.map(|piece| {
        let after = |text: &str, is_last: fn(char) -> bool| text.find(is_last).map(|at| at + 1);
        let end = match piece.chars().next() {
            Some('[') => after(&piece[1..], |c| ('@'..='~').contains(&c)).map(|end| end + 1),
            // `ESC ]` starts a window title or a hyperlink. The sequence ends at a BEL character, or at the next ESC.
            Some(']') => after(piece, |c| c == '\u{7}').or(Some(piece.len())),
            _ => after(piece, |c| ('0'..='~').contains(&c)).filter(|end| *end <= 2),
        };
        &piece[end.unwrap_or_default()..]
    });
    std::iter::once(first).chain(rest).collect()
}

/// Removes the white space at the end of each line.
pub fn without_trailing_spaces(text: &str) -> String {
    text.lines().map(str::trim_end).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn terminal_escape_sequences_are_removed() {
        assert_eq!(without_escapes("[\u{1b}[1;31mERROR\u{1b}(B\u{1b}[m] é\u{1b}"), "[ERROR] é");
        assert_eq!(without_escapes("\u{1b}]8;;http://a\u{1b}\\link\u{1b}]8;;\u{7}!"), "link!");
    }
}
