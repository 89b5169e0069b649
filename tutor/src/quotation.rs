//! A passage as students read it: its own words, and where they stand.

use lectern_search::Passage;
use textwrap::core::Word;
use textwrap::{Options, WordSeparator, WordSplitter};

use crate::fences::visible;

/// The width that a text without marks is set to again: a terminal has 80 columns, and a thread has edges.
const COLUMNS: usize = 72;
/// A narrower text has no lines that its width has ended.
const LEAST_COLUMNS: usize = 60;

/// How a material's text is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Writing {
    /// Markdown.
    #[default]
    Markdown,
    /// Plain text, or what was read from a PDF: its lines and spaces mean something.
    Plain,
}

/// The passage in Markdown, word for word, with its source below.
pub fn quotation(passage: &Passage, writing: Writing) -> String {
    let text = match writing {
        Writing::Markdown => closed(visible(&passage.text()).trim()),
        Writing::Plain => {
            let text = set(&visible(&joined(passage)));
            let fence = "`".repeat(longest_row(&text).max(2) + 1);
            format!("{fence}text\n{}\n{fence}", text.trim_end())
        }
    };
    format!("{text}\n\n— {}", source(passage))
}

/// Returns where a passage stands, in words.
fn source(passage: &Passage) -> String {
    lectern_client::cited_place(&passage.material_title, &pages(passage))
}

/// The pages that a passage stands on. The number 0 is that of a text without pages.
pub fn pages(passage: &Passage) -> Vec<u32> {
    let mut pages: Vec<u32> = passage.parts.iter().map(|part| part.page).filter(|page| *page > 0).collect();
    pages.dedup();
    pages
}

/// Markdown whose last block of code is closed: the passage may end in the middle of it.
fn closed(text: &str) -> String {
    let fences = text.lines().filter(|line| line.trim_start().starts_with("```")).count();
    if fences.is_multiple_of(2) { text.into() } else { format!("{text}\n```") }
}

/// The text of all pages. A sentence that goes on over the page goes on here, too.
fn joined(passage: &Passage) -> String {
    let mut text = String::new();
    for part in &passage.parts {
        if !text.is_empty() {
            text += if text.ends_with(['.', '!', '?', ':', ')', '"']) { "\n\n" } else { "\n" };
        }
        text += part.text.trim_matches('\n');
    }
    text
}

/// A plain text with its paragraphs set to [`COLUMNS`]. Lines that ended before the next word had no room were ended on purpose,
/// as those of programs, tables and headings are, and stay.
fn set(text: &str) -> String {
    let widest = text.lines().map(|line| line.chars().count()).max().unwrap_or_default();
    let mut set = String::new();
    let mut lines = text.lines().peekable();
    while let Some(line) = lines.next() {
        let mut paragraph = line.to_owned();
        let mut last = line;
        let mut is_text = line.ends_with(['.', '!', '?']) && !line.starts_with([' ', '>']);
        while let Some(next) = lines.next_if(|next| widest >= LEAST_COLUMNS && goes_on(last, next, widest)) {
            paragraph = format!("{paragraph} {next}");
            (last, is_text) = (next, true);
        }
        if is_text {
            set += &wrap(&paragraph);
        } else {
            set += line;
        }
        set.push('\n');
    }
    set
}

/// Returns whether the width of the text has ended this line, so that the next one belongs to it.
fn goes_on(line: &str, next: &str, widest: usize) -> bool {
    const SLACK: usize = 8;
    let word = next.split(' ').next().unwrap_or_default().chars().count();
    let is_text = !next.starts_with(|c: char| c.is_whitespace() || "–•->".contains(c)) && word > 0;
    is_text && !line.starts_with([' ', '>']) && line.chars().count() + 1 + word + SLACK > widest
}

/// Wraps a paragraph at spaces to [`COLUMNS`] characters.
fn wrap(paragraph: &str) -> String {
    let words = WordSeparator::Custom(|line| {
        let words = WordSeparator::AsciiSpace.find_words(line);
        Box::new(words.map(|word| Word { width: word.chars().count(), ..word }))
    });
    let options = Options::new(COLUMNS).break_words(false).word_splitter(WordSplitter::NoHyphenation);
    textwrap::fill(paragraph, options.word_separator(words))
}

/// The most backticks in a row.
fn longest_row(text: &str) -> usize {
    text.split(|c| c != '`').map(str::len).max().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use lectern_search::Part;

    use super::*;
    use crate::citations::tests::passage;

    #[test]
    fn markdown_is_quoted_as_it_is_with_its_page() {
        let quoted = quotation(&passage(7, "A  loop\nrepeats."), Writing::Markdown);
        assert_eq!(quoted, "A  loop\nrepeats.\n\n— Book, page 7");
        let broken_off = quotation(&passage(7, "So:\n```\nn = 1"), Writing::Markdown);
        assert_eq!(broken_off, "So:\n```\nn = 1\n```\n\n— Book, page 7");
    }

    #[test]
    fn a_page_in_hebrew_is_quoted_with_nothing_that_a_thread_refuses() {
        let quoted = quotation(&passage(7, "\u{202B}לולאה\u{202C}"), Writing::Markdown);
        assert_eq!(quoted, "לולאה\n\n— Book, page 7");
    }

    #[test]
    fn the_paragraphs_of_a_pdf_fit_the_screen_and_its_programs_stay() {
        let text = "Two divisions\nPython has two division operators. The slash always gives a float, even if the result is\n\
                    whole. The double slash gives the quotient.\n\n>>> 7 / 2\n3.5\n\nwhile n != 1:\n    n = n // 2";
        let mut over_two = passage(2, text);
        over_two.parts.push(Part { page: 3, text: "    print(n)\n".into() });
        let expected = "```text\nTwo divisions\nPython has two division operators. The slash always gives a float, even\n\
                        if the result is whole. The double slash gives the quotient.\n\n>>> 7 / 2\n3.5\n\n\
                        while n != 1:\n    n = n // 2\n    print(n)\n```\n\n— Book, pages 2–3";
        assert_eq!(quotation(&over_two, Writing::Plain), expected);
    }

    proptest::proptest! {
        #[test]
        fn no_word_is_lost(text in "([a-z`>]{1,9}[ \\n]{1,2}){0,80}") {
            let quoted = quotation(&passage(1, &text), Writing::Plain);
            let words = |text: &str| text.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
            let all = words(&quoted);
            // Between the fences.
            proptest::prop_assert_eq!(all[1..all.len() - 5].to_vec(), words(&text));
        }
    }
}
