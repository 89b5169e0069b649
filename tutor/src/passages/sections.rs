//! Splits a material's pages into sections at headings, and removes running headers and footers.

use std::collections::HashMap;

use lectern_search::{FenceTracker, LineKind, Page, Section};

use super::markup;

/// The number of lines at the top and bottom of a page that may be a running header or footer.
const EDGE_LINES: usize = 2;
/// A line is a running header or footer if it appears on at least two pages, and on at least 1/N of all pages. This
/// constant is N.
const RUNNING_LINE_PAGE_RATIO: usize = 3;
const MAX_HEADING_WORDS: usize = 10;
/// The maximum length of a heading. It is limited because each chunk of a section has a copy of the heading.
const MAX_HEADING_BYTES: usize = 1_000;

/// Splits Markdown at its headings, without its markup for websites. Text before the first heading gets the
/// material's title.
pub fn split_markdown(title: &str, pages: &[Page]) -> Vec<Section> {
    let mut tracker = FenceTracker::default();
    split_at_headings(title, &markup::strip(pages), |line, _| {
        let in_code = tracker.read(line) != LineKind::Prose;
        let heading = line.trim_start_matches('#');
        let is_heading = !in_code && heading.len() < line.len() && heading.starts_with(' ');
        is_heading.then(|| heading.trim().trim_end_matches('#').trim_end().to_owned())
    })
}

/// Splits plain text, or text extracted from a PDF, at lines that look like headings.
pub fn split_plain(title: &str, pages: &[Page]) -> Vec<Section> {
    let pages = without_running_lines(pages);
    let widest = pages.iter().flat_map(|page| page.text.lines()).map(|line| line.chars().count()).max();
    let widest = widest.unwrap_or_default();
    split_at_headings(title, &pages, |line, context| is_heading(line, context, widest).then(|| line.trim().to_owned()))
}

/// The previous line, and the rest of the page after the current line.
struct LineContext<'a> {
    before: Option<&'a str>,
    after: &'a str,
}

/// Splits pages into sections. `heading` returns a title for each line that starts a new section.
fn split_at_headings(
    title: &str,
    pages: &[Page],
    mut heading: impl FnMut(&str, &LineContext<'_>) -> Option<String>,
) -> Vec<Section> {
    let mut sections = vec![Section { title: title.into(), pages: Vec::new() }];
    for page in pages {
        let (mut begin, mut at, mut before) = (0, 0, None);
        for line in page.text.split_inclusive('\n') {
            let end = at + line.len();
            let title = heading(line, &LineContext { before, after: &page.text[end..] });
            if let Some(title) = title.filter(|title| title.len() <= MAX_HEADING_BYTES) {
                append_page(&mut sections, page.number, &page.text[begin..at]);
                sections.push(Section { title, pages: Vec::new() });
                begin = at;
            }
            (at, before) = (end, Some(line));
        }
        append_page(&mut sections, page.number, &page.text[begin..]);
    }
    sections
}

fn append_page(sections: &mut [Section], number: u32, text: &str) {
    if let Some(section) = sections.last_mut().filter(|_| !text.trim().is_empty()) {
        section.pages.push(Page { number, text: text.into() });
    }
}

/// Returns true if a line looks like a heading. `widest` is the width of the surrounding text, in characters.
///
/// A heading has only a few words, starts a paragraph and has no full stop. A heading also ends before the right
/// margin, leaving enough room for the first word of the next line.
fn is_heading(line: &str, context: &LineContext<'_>, widest: usize) -> bool {
    let line = line.trim_end();
    let words = line.split_whitespace().count();
    let unnumbered = line.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.' || c == ' ');
    let ends_like_heading = line.ends_with(|c: char| c.is_alphanumeric() || matches!(c, ')' | '?' | '’' | '\''));
    let is_code =
        line.contains(['=', '{', '}', ';', '<', '>', '"', '_']) || line.contains("()") || line.starts_with(' ');
    let starts_paragraph = context.before.is_none_or(|before| before.trim().is_empty());
    if !starts_paragraph
        || is_code
        || !ends_like_heading
        || words > MAX_HEADING_WORDS
        || !unnumbered.starts_with(char::is_uppercase)
    {
        return false;
    }
    // Skip the heading's underline, if any. The next line must be long enough to be prose rather than a table row.
    let next = context.after.lines().find(|line| !line.chars().all(|c| c.is_whitespace() || "=-~".contains(c)));
    let Some(next) = next.map(str::trim) else { return false };
    let is_item = |line: &str| line.starts_with(|c: char| c.is_ascii_digit());
    if is_item(line) && is_item(next) {
        return false;
    }
    let next_word_len = next.split(' ').next().unwrap_or_default().chars().count();
    let length = line.chars().count();
    length + 1 + next_word_len < widest && next.chars().count() > length && next.chars().count() * 5 > widest * 2
}

/// Removes running headers and footers: lines that recur at the top or bottom of many pages, ignoring digits.
fn without_running_lines(pages: &[Page]) -> Vec<Page> {
    let mut page_counts: HashMap<String, usize> = HashMap::new();
    for page in pages {
        let mut page_lines: Vec<String> = edge_lines(&page.text).into_iter().map(without_numbers).collect();
        page_lines.sort_unstable();
        page_lines.dedup();
        for line in page_lines {
            *page_counts.entry(line).or_default() += 1;
        }
    }
    let is_running_line = |line: &str| {
        let times = page_counts.get(&without_numbers(line)).copied().unwrap_or_default();
        times > 1 && times * RUNNING_LINE_PAGE_RATIO >= pages.len()
    };
    let strip_page = |page: &Page| {
        let mut text = page.text.as_str();
        for _ in 0..EDGE_LINES {
            let lines = edge_lines(text);
            let (Some(first), Some(last)) = (lines.first(), lines.last()) else { break };
            if is_running_line(last) {
                text = text.trim_end().strip_suffix(last.trim_end()).unwrap_or(text);
            }
            if is_running_line(first) && text.trim_start().starts_with(first.trim()) {
                text = text.split_once(first.trim()).map_or(text, |(_, rest)| rest);
            }
        }
        Page { number: page.number, text: text.trim_matches('\n').into() }
    };
    pages.iter().map(strip_page).collect()
}

/// Returns the first and last `EDGE_LINES` non-blank lines of a page.
fn edge_lines(text: &str) -> Vec<&str> {
    let lines: Vec<&str> = text.lines().filter(|line| !line.trim().is_empty()).collect();
    let last = lines.len().saturating_sub(EDGE_LINES).max(EDGE_LINES.min(lines.len()));
    lines.iter().take(EDGE_LINES).chain(&lines[last..]).copied().collect()
}

/// Masks the numbers in a line, so that a header or footer compares equal across pages.
fn without_numbers(line: &str) -> String {
    // A page that was rebuilt from its glyphs has the dot operator in place of the middle dot.
    let line = line.replace('⋅', "·");
    let digits = line.trim().split(|c: char| c.is_ascii_digit()).filter(|part| !part.is_empty());
    let line = digits.collect::<Vec<_>>().join("#");
    // A bare page number yields an empty string, and a trailing page number is dropped.
    line.trim_end_matches('#').trim().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(number: u32, text: &str) -> Page {
        Page { number, text: text.into() }
    }

    fn outline(sections: &[Section]) -> Vec<(&str, Vec<u32>)> {
        let pages = |section: &Section| section.pages.iter().map(|page| page.number).collect();
        sections.iter().map(|section| (section.title.as_str(), pages(section))).collect()
    }

    #[test]
    fn splits_markdown_at_headings() {
        let pages =
            [page(1, "Hello.\n# Loops\nA loop.\n```\n# no heading\n```\n"), page(2, "It ends.\n## While\nAs long.\n")];
        let sections = split_markdown("Notes", &pages);
        assert_eq!(outline(&sections), [("Notes", vec![1]), ("Loops", vec![1, 2]), ("While", vec![2])]);
        assert!(sections[1].pages[0].text.contains("# no heading"));
    }

    const FIRST: &str = "Two divisions\nPython has two division operators. The slash always gives a float, and the\n\
                         double slash the quotient. Compare\n\nt = d / s\n\nwith that. Write it so:\n\n\
                         for number in numbers:\n    print(number)\n\n\nCS 101 · Values 1\n";
    const SECOND: &str = "It goes on here, on the next page, with some more words than a heading has.\n\n\
                          Names\nA name is bound to a value by an assignment, which is written with one sign.\n\n\
                          1. What is true before the first round?\n2. What is true after each of the rounds, and why \
                          is it?\n\nround a b\n0 252 198\n\n\nCS 101 · Values 2\n";

    #[test]
    fn splits_pdf_text_at_likely_headings() {
        let sections = split_plain("Notes 1", &[page(1, FIRST), page(2, SECOND)]);
        assert_eq!(outline(&sections), [("Notes 1", vec![]), ("Two divisions", vec![1, 2]), ("Names", vec![2])]);
    }

    #[test]
    fn removes_only_running_footers() {
        let pages = [page(1, FIRST), page(2, SECOND)];
        let sections = split_plain("Notes 1", &pages);
        let parts: Vec<&Page> = sections.iter().flat_map(|section| &section.pages).collect();
        assert!(parts.iter().all(|part| !part.text.contains("CS 101")), "{parts:?}");
        assert!(parts.iter().all(|part| pages[part.number as usize - 1].text.contains(&part.text)));
        assert!(parts[0].text.ends_with("print(number)"), "{parts:?}");
    }

    #[test]
    fn footer_of_rebuilt_page_matches_the_others() {
        assert_eq!(without_numbers("CS 101 ⋅ Loops 2"), without_numbers("CS 101 · Loops"));
    }

    #[test]
    fn keeps_line_repeated_within_one_page() {
        let one = [page(1, "Stop.\n\nLook.\n\nStop.\n")];
        assert_eq!(without_running_lines(&one)[0].text, one[0].text.trim_end());
        assert!(without_running_lines(&[page(1, "")])[0].text.is_empty());
    }

    proptest::proptest! {
        #[test]
        fn sections_are_substrings_of_pages(texts in proptest::collection::vec("[A-Za-z0-9 .\\n#`é]{0,80}", 0..5)) {
            let pages: Vec<Page> = (1..).zip(&texts).map(|(number, text)| page(number, text)).collect();
            for sections in [split_plain("t", &pages), split_markdown("t", &pages)] {
                for part in sections.iter().flat_map(|section| &section.pages) {
                    proptest::prop_assert!(texts[part.number as usize - 1].contains(&part.text));
                }
            }
        }
    }

    #[test]
    fn overlong_heading_is_treated_as_body_text() {
        let sections = split_markdown("Notes", &[Page { number: 1, text: format!("# {}", "word ".repeat(1_000)) }]);
        assert_eq!(sections.iter().map(|section| &*section.title).collect::<Vec<_>>(), ["Notes"]);
    }
}
