//! Converts an autograder's formatted output, such as HTML, to plain text. Lectern's programs can only show plain text.

use serde_json::Value;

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

/// Converts a JSON value to a string. Some checkers write numbers in text fields.
pub fn to_text(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        other => other.to_string(),
    }
}

/// Removes terminal escape sequences, such as colours (ECMA-48).
pub fn without_escapes(text: &str) -> String {
    anstream::adapter::strip_str(text).to_string()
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
