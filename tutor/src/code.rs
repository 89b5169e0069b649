//! Finds the code in a Markdown answer, so that the code can be shown unchanged. A piece of code opens with a run of
//! backticks and closes with a run of the same length.

/// The minimum number of backticks that opens a code block. A block may span several sentences.
const MIN_BLOCK_BACKTICKS: usize = 3;

/// Separates code from prose in text that arrives in pieces.
#[derive(Debug, Clone, Copy, Default)]
pub struct CodeTracker {
    /// The number of backticks that opened the current code block, or 0 outside a block.
    open: usize,
}

impl CodeTracker {
    /// Splits the next piece of text into parts. Each part comes with a flag that is true for code.
    pub fn parts<'a>(&mut self, piece: &'a str) -> Vec<(&'a str, bool)> {
        let (mut parts, mut rest) = (Vec::new(), piece);
        while !rest.is_empty() {
            let (end, is_code) = self.first_part(rest);
            let (part, after) = rest.split_at(end);
            parts.push((part, is_code));
            rest = after;
        }
        parts
    }

    /// Returns the fence that closes the current code block, or an empty string outside a block.
    pub fn closing_fence(self) -> String {
        if self.open > 0 { format!("\n{}", "`".repeat(self.open)) } else { String::new() }
    }

    /// Returns the end offset of the first part of `text`, and whether that part is code.
    fn first_part(&mut self, text: &str) -> (usize, bool) {
        let code_start = if self.open > 0 { 0 } else { text.find('`').unwrap_or(text.len()) };
        if code_start > 0 {
            return (code_start, false);
        }
        let opening_len = if self.open > 0 { 0 } else { leading_backticks(text) };
        let run_len = self.open.max(opening_len);
        if let Some(end) = find_run_end(&text[opening_len..], run_len) {
            self.open = 0;
            (opening_len + end, true)
        } else if run_len >= MIN_BLOCK_BACKTICKS {
            self.open = run_len;
            (text.len(), true)
        } else {
            // An unclosed inline backtick is ordinary text.
            (opening_len, false)
        }
    }
}

/// Returns the number of backticks at the start of `text`.
fn leading_backticks(text: &str) -> usize {
    text.len() - text.trim_start_matches('`').len()
}

/// Returns the end offset of the next run of exactly `length` backticks.
fn find_run_end(text: &str, length: usize) -> Option<usize> {
    let mut at = 0;
    while let Some(start) = text[at..].find('`') {
        let found = leading_backticks(&text[at + start..]);
        at += start + found;
        if found == length {
            return Some(at);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn code_parts(pieces: &[&str]) -> Vec<String> {
        let mut code = CodeTracker::default();
        let parts = pieces.iter().flat_map(|piece| code.parts(piece));
        parts.filter(|(_, is_code)| *is_code).map(|(part, _)| part.to_owned()).collect()
    }

    #[test]
    fn inline_code_needs_matching_backticks() {
        assert_eq!(code_parts(&["Write `a[1]` or ``a`[2]``, and `stop."]), ["`a[1]`", "``a`[2]``"]);
        assert!(code_parts(&["It repeats."]).is_empty());
    }

    #[test]
    fn code_block_can_span_several_pieces() {
        let pieces = ["So:\n```python\na = [1]\n\n", "b = `[2]`\n", "```\nIt `ends`."];
        assert_eq!(code_parts(&pieces), ["```python\na = [1]\n\n", "b = `[2]`\n", "```", "`ends`"]);
    }

    proptest::proptest! {
        #[test]
        fn parts_concatenate_to_input(text in "[`a\\n ]{0,40}") {
            let mut code = CodeTracker::default();
            let whole: String = code.parts(&text).into_iter().map(|(part, _)| part).collect();
            proptest::prop_assert_eq!(whole, text);
        }
    }
}
