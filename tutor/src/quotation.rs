//! Formats a passage as a verbatim quotation with its source.

use lectern_search::Passage;
use textwrap::core::Word;
use textwrap::{Options, WordSeparator, WordSplitter};

use crate::fences::strip_invisible;

/// The width to which plain text is rewrapped. This width leaves space for a thread's borders in an 80-column terminal.
const COLUMNS: usize = 72;
/// Text narrower than this is assumed not to be hard-wrapped, so its lines are never joined.
const MIN_WRAPPED_COLUMNS: usize = 60;

/// The format of a material's text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum TextFormat {
    /// Markdown.
    #[default]
    Markdown,
    /// Plain text, or text extracted from a PDF. Line breaks and spaces are significant.
    Plain,
}

/// Formats a passage verbatim as Markdown, followed by its source.
pub fn quotation(passage: &Passage, text_format: TextFormat) -> String {
    let text = match text_format {
        TextFormat::Markdown => close_code_block(strip_invisible(&passage.text()).trim()),
        TextFormat::Plain => fenced(&reflow(&strip_invisible(&join_pages(passage)))),
    };
    format!("{text}\n\n— {}", source(passage))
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
    let fences = text.lines().filter(|line| line.trim_start().starts_with("```")).count();
    if fences.is_multiple_of(2) { text.into() } else { format!("{text}\n```") }
}

/// Joins the text of a passage's pages. A sentence that spans a page break stays in one paragraph.
pub(crate) fn join_pages(passage: &Passage) -> String {
    let mut text = String::new();
    for part in &passage.parts {
        if !text.is_empty() {
            text += if text.ends_with(['.', '!', '?', ':', ')', '"']) { "\n\n" } else { "\n" };
        }
        text += part.text.trim_matches('\n');
    }
    text
}

/// Rewraps the paragraphs of a plain text to [`COLUMNS`].
///
/// A line break is kept if the next word would have fit on the line. Such breaks are deliberate, as in code, tables and
/// headings.
fn reflow(text: &str) -> String {
    let widest = text.lines().map(|line| line.chars().count()).max().unwrap_or_default();
    let mut output = String::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let mut paragraph = line.to_owned();
        let mut last = line;
        let mut is_prose = line.ends_with(['.', '!', '?']) && !line.starts_with([' ', '>']);
        while let Some(next) =
            lines.next_if(|next| widest >= MIN_WRAPPED_COLUMNS && is_continuation(last, next, widest))
        {
            paragraph = format!("{paragraph} {next}");
            (last, is_prose) = (next, true);
        }
        if is_prose {
            output += &wrap(&paragraph);
        } else {
            output += line;
        }
        output.push('\n');
    }
    output
}

/// Returns true if `line` was wrapped at the text's width, so that `next` continues its paragraph.
fn is_continuation(line: &str, next: &str, widest: usize) -> bool {
    const SLACK: usize = 8;
    let word = next.split(' ').next().unwrap_or_default().chars().count();
    let is_prose = !next.starts_with(|c: char| c.is_whitespace() || "–•->".contains(c)) && word > 0;
    is_prose && !line.starts_with([' ', '>']) && line.chars().count() + 1 + word + SLACK > widest
}

/// Wraps a paragraph at spaces to [`COLUMNS`] characters.
pub(crate) fn wrap(paragraph: &str) -> String {
    let words = WordSeparator::Custom(|line| {
        let words = WordSeparator::AsciiSpace.find_words(line);
        Box::new(words.map(|word| Word { width: word.chars().count(), ..word }))
    });
    let options = Options::new(COLUMNS).break_words(false).word_splitter(WordSplitter::NoHyphenation);
    textwrap::fill(paragraph, options.word_separator(words))
}

/// Returns the length of the longest run of backticks.
fn longest_backtick_run(text: &str) -> usize {
    text.split(|c| c != '`').map(str::len).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use lectern_search::Part;

    use super::*;
    use crate::fixture::passage;

    #[test]
    fn markdown_is_quoted_verbatim_with_its_page_number() {
        let quoted = quotation(&passage(7, "A  loop\nrepeats."), TextFormat::Markdown);
        assert_eq!(quoted, "A  loop\nrepeats.\n\n— Book, page 7");
        let broken_off = quotation(&passage(7, "So:\n```\nn = 1"), TextFormat::Markdown);
        assert_eq!(broken_off, "So:\n```\nn = 1\n```\n\n— Book, page 7");
    }

    /// A thread rejects messages that contain bidirectional control characters.
    #[test]
    fn strips_bidi_controls_from_hebrew() {
        let quoted = quotation(&passage(7, "\u{202B}לולאה\u{202C}"), TextFormat::Markdown);
        assert_eq!(quoted, "לולאה\n\n— Book, page 7");
    }

    #[test]
    fn reflows_pdf_prose_but_not_code() {
        let text = "Two divisions\nPython has two division operators. The slash always gives a float, even if the result is\n\
                    whole. The double slash gives the quotient.\n\n>>> 7 / 2\n3.5\n\nwhile n != 1:\n    n = n // 2";
        let mut two_pages = passage(2, text);
        two_pages.parts.push(Part { page: 3, text: "    print(n)\n".into() });
        let expected = "```text\nTwo divisions\nPython has two division operators. The slash always gives a float, even\n\
                        if the result is whole. The double slash gives the quotient.\n\n>>> 7 / 2\n3.5\n\n\
                        while n != 1:\n    n = n // 2\n    print(n)\n```\n\n— Book, pages 2–3";
        assert_eq!(quotation(&two_pages, TextFormat::Plain), expected);
    }

    proptest::proptest! {
        #[test]
        fn reflow_keeps_all_words(text in "([a-z`>]{1,9}[ \\n]{1,2}){0,80}") {
            let quoted = quotation(&passage(1, &text), TextFormat::Plain);
            let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
            let all = words(&quoted);
            // Skip the code fences and the source line.
            proptest::prop_assert_eq!(all[1..all.len() - 5].to_vec(), words(&text));
        }
    }
}
