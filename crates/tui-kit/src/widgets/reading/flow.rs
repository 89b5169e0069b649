//! Joins the hard-wrapped lines of a PDF page into paragraphs, so that they can be rewrapped for the terminal.

use lectern_documents::extract::PICTURE_MARK;

use crate::text::width;

/// Lines are only joined if the page's longest line is at least this wide. A narrower page is probably a list or a
/// title page.
const MIN_PAGE_WIDTH: usize = 40;

/// Joins hard-wrapped lines into paragraphs. Keeps line breaks that look deliberate: those after a short line, and
/// those before a blank line, an indented line or a list item.
pub fn paragraphs(page: &str) -> String {
    let longest = page.lines().map(width).max().unwrap_or(0);
    let mut text = String::with_capacity(page.len());
    let mut lines = page.lines().peekable();
    while let Some(line) = lines.next() {
        text.push_str(line);
        let Some(next) = lines.peek() else { break };
        let is_full = longest >= MIN_PAGE_WIDTH && width(line) * 4 >= longest * 3;
        if !(is_full && is_continuation(next)) {
            text.push('\n');
        } else if !line.ends_with('-') {
            text.push(' ');
        }
    }
    text
}

/// Returns true if `line` could continue the previous line's sentence.
fn is_continuation(line: &str) -> bool {
    let starts_paragraph = |ch: char| ch.is_whitespace() || matches!(ch, '•' | '-' | '–' | '*' | '▪' | '◦');
    let is_numbered = || {
        let rest = line.trim_start_matches(|ch: char| ch.is_ascii_digit());
        rest.len() < line.len() && rest.starts_with(['.', ')'])
    };
    line.chars().next().is_some_and(|first| !starts_paragraph(first)) && !is_numbered() && line != PICTURE_MARK
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn joins_hard_wrapped_lines() {
        let page = "A name stands for a value. When the value changes the\nname stands for another one, and whoever reads the pro-\ngram \
                    has to know which.\n\nThe next paragraph begins here.";
        assert_eq!(
            paragraphs(page),
            "A name stands for a value. When the value changes the name stands for another one, and whoever reads the pro-gram has \
             to know which.\n\nThe next paragraph begins here."
        );
    }

    #[test]
    fn keeps_deliberate_line_breaks() {
        let page = "The computer follows the text from the top to the bottom:\n  total = 60 * hours\n- an item that is about as long \
                    as the line above it\n1. a number that begins a line of about that length, too\n\nshort\nend";
        assert_eq!(paragraphs(page), page);
        assert_eq!(paragraphs("one\ntwo\nthree"), "one\ntwo\nthree");
    }
}
