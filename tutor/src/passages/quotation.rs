//! Helpers for quoting a passage as Markdown.

use lectern_search::{FenceTracker, Passage, is_code};

/// The format of a material's text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum TextFormat {
    /// Markdown.
    #[default]
    Markdown,
    /// Plain text, or text extracted from a PDF. Line breaks and spaces are significant.
    Plain,
}

/// Escapes the characters of plain prose that Markdown would read as markup. Others stay as they are, because the
/// command line prints Markdown unrendered.
pub(crate) fn escape(text: &str) -> String {
    let mut escaped = String::new();
    for (at, c) in text.char_indices() {
        let before = text[..at].trim_end_matches(c).chars().next_back();
        let after = text[at..].trim_start_matches(c).chars().next();
        let is_markup = match c {
            '\\' | '`' | '$' => true,
            '*' | '~' => before != Some(' ') || after != Some(' '),
            '_' => !(before.is_some_and(char::is_alphanumeric) && after.is_some_and(char::is_alphanumeric)),
            '<' | '&' => after.is_some_and(|next| next.is_alphabetic() || "/!?#".contains(next)),
            ']' => matches!(after, Some('(' | ':')),
            '#' | '>' => at == 0,
            _ => false,
        };
        if is_markup {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escaped
}

/// Escapes a heading like [`escape`], but keeps its code between backticks as code.
pub(crate) fn escape_heading(heading: &str) -> String {
    let is_paired = heading.matches('`').count().is_multiple_of(2) && !heading.contains("``");
    if !is_paired {
        return escape(heading);
    }

    let escape_prose = |(at, part): (usize, &str)| if at.is_multiple_of(2) { escape(part) } else { part.to_owned() };
    let parts: Vec<String> = heading.split('`').enumerate().map(escape_prose).collect();
    parts.join("`")
}

/// Wraps plain text in a code block, so that it isn't read as Markdown.
pub(crate) fn fenced(text: &str) -> String {
    let fence = "`".repeat(longest_backtick_run(text).max(2) + 1);
    format!("{fence}text\n{}\n{fence}", text.trim_end())
}

/// Returns the title of a passage's material and the page numbers, such as `Book, page 7`.
pub(crate) fn source(passage: &Passage) -> String {
    lectern_client::citation_label(&passage.material_title, &pages(passage))
}

/// Returns a passage's page numbers. Omits page 0, which marks a text without pages.
pub fn pages(passage: &Passage) -> Vec<u32> {
    let mut pages: Vec<u32> = passage.parts.iter().map(|part| part.page).filter(|page| *page > 0).collect();
    pages.dedup();
    pages
}

/// Closes an unterminated Markdown code block, since a passage may end in the middle of one.
pub(crate) fn close_code_block(text: &str) -> String {
    let mut tracker = FenceTracker::default();
    for line in text.lines() {
        tracker.read(line);
    }
    tracker.closing().map_or_else(|| text.into(), |fence| format!("{text}\n{fence}"))
}

/// Joins the text of a passage's pages. A sentence that spans a page break stays in one paragraph.
pub(crate) fn join_pages(passage: &Passage) -> String {
    let mut text = String::new();
    for part in &passage.parts {
        if !text.is_empty() {
            let last_paragraph = text.rsplit("\n\n").next().unwrap_or_default();
            let ends_code =
                is_code(last_paragraph) && part.text.trim_start_matches('\n').starts_with(char::is_uppercase);
            text += if ends_code || text.ends_with(['.', '!', '?', ':', ')', '"']) { "\n\n" } else { "\n" };
        }
        text += part.text.trim_matches('\n');
    }
    text
}

fn longest_backtick_run(text: &str) -> usize {
    text.split(|c| c != '`').map(str::len).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn escapes_only_what_would_be_markup() {
        let harmless = "If a < b, then 2 ** n * s[0] is days_left.";
        assert_eq!(escape(harmless), harmless);
        assert_eq!(escape("# a*b*c <b> __init__"), r"\# a\*b\*c \<b> \_\_init\_\_");
    }

    #[test]
    fn heading_keeps_its_code() {
        assert_eq!(escape_heading("`__init__` and a*b"), r"`__init__` and a\*b");
        assert_eq!(escape_heading("The ` key"), r"The \` key");
    }

    #[test]
    fn prose_on_the_next_page_is_not_part_of_code() {
        let mut passage = crate::fixture::passage(1, ">>> 1 + 1\n2");
        passage.parts.push(lectern_search::Part { page: 2, text: "That is the sum.".into() });
        assert_eq!(join_pages(&passage), ">>> 1 + 1\n2\n\nThat is the sum.");
    }

    #[test]
    fn closes_block_that_broke_off() {
        assert_eq!(close_code_block("So:\n```\nn = 1"), "So:\n```\nn = 1\n```");
    }
}
