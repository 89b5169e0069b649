//! From pages to sections: a text falls apart at its headings, and loses what stands at the top or foot of every page.

use std::collections::HashMap;

use lectern_search::{Page, Section};

/// So many lines at each end of a page may be a running head or foot.
const EDGE_LINES: usize = 2;
/// A line that stands on one in so many pages, and on two at least, belongs to the pages and not to the text.
const ONE_IN: usize = 3;
/// A heading has at most so many words.
const HEADING_WORDS: usize = 10;
/// A longer line is not a heading. Each chunk of a section has a copy of its heading.
const MAX_HEADING_BYTES: usize = 1_000;

/// Cuts Markdown at its headings. What stands before the first one has the material's title.
pub fn of_markdown(title: &str, pages: &[Page]) -> Vec<Section> {
    let mut in_code = false;
    cut(title, pages, |line, _| {
        in_code ^= line.trim_start().starts_with("```");
        let heading = line.trim_start_matches('#');
        let is_heading = !in_code && heading.len() < line.len() && heading.starts_with(' ');
        is_heading.then(|| heading.trim().trim_end_matches('#').trim_end().to_owned())
    })
}

/// Cuts plain text, or the text of a PDF, at the lines that look like headings.
pub fn of_plain(title: &str, pages: &[Page]) -> Vec<Section> {
    let pages = without_running_lines(pages);
    let widest = pages.iter().flat_map(|page| page.text.lines()).map(|line| line.chars().count()).max();
    let widest = widest.unwrap_or_default();
    cut(title, &pages, |line, around| is_heading(line, around, widest).then(|| line.trim().to_owned()))
}

/// The lines around a line: the one before it, and those after it.
struct Around<'a> {
    before: Option<&'a str>,
    after: &'a str,
}

fn cut(title: &str, pages: &[Page], mut heading: impl FnMut(&str, &Around<'_>) -> Option<String>) -> Vec<Section> {
    let mut sections = vec![Section { title: title.into(), pages: Vec::new() }];
    for page in pages {
        let (mut begin, mut at, mut before) = (0, 0, None);
        for line in page.text.split_inclusive('\n') {
            let end = at + line.len();
            let title = heading(line, &Around { before, after: &page.text[end..] });
            if let Some(title) = title.filter(|title| title.len() <= MAX_HEADING_BYTES) {
                end_page(&mut sections, page.number, &page.text[begin..at]);
                sections.push(Section { title, pages: Vec::new() });
                begin = at;
            }
            (at, before) = (end, Some(line));
        }
        end_page(&mut sections, page.number, &page.text[begin..]);
    }
    sections
}

fn end_page(sections: &mut [Section], number: u32, text: &str) {
    if let Some(section) = sections.last_mut().filter(|_| !text.trim().is_empty()) {
        section.pages.push(Page { number, text: text.into() });
    }
}

/// Returns whether a line is a heading in a text that is `widest` characters wide: a few words that begin a paragraph,
/// end without a full stop, and end their line though the next word had room there.
fn is_heading(line: &str, around: &Around<'_>, widest: usize) -> bool {
    let line = line.trim_end();
    let words = line.split_whitespace().count();
    let named = line.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.' || c == ' ');
    let ends = line.ends_with(|c: char| c.is_alphanumeric() || matches!(c, ')' | '?' | '’' | '\''));
    let is_code =
        line.contains(['=', '{', '}', ';', '<', '>', '"', '_']) || line.contains("()") || line.starts_with(' ');
    let begins = around.before.is_none_or(|before| before.trim().is_empty());
    if !begins || is_code || !ends || words > HEADING_WORDS || !named.starts_with(char::is_uppercase) {
        return false;
    }
    // Underlined, or followed by a line of text that is longer than a row of a table.
    let next = around.after.lines().find(|line| !line.chars().all(|c| c.is_whitespace() || "=-~".contains(c)));
    let Some(next) = next.map(str::trim) else { return false };
    let is_item = |line: &str| line.starts_with(|c: char| c.is_ascii_digit());
    if is_item(line) && is_item(next) {
        return false;
    }
    let first = next.split(' ').next().unwrap_or_default().chars().count();
    let length = line.chars().count();
    length + 1 + first < widest && next.chars().count() > length && next.chars().count() * 5 > widest * 2
}

/// The pages without the lines at their edges that stand on many of them, whatever numbers these have.
fn without_running_lines(pages: &[Page]) -> Vec<Page> {
    let mut known: HashMap<String, usize> = HashMap::new();
    for page in pages {
        let mut here: Vec<String> = edges(&page.text).into_iter().map(without_numbers).collect();
        here.sort_unstable();
        here.dedup();
        for line in here {
            *known.entry(line).or_default() += 1;
        }
    }
    let runs = |line: &str| {
        let times = known.get(&without_numbers(line)).copied().unwrap_or_default();
        times > 1 && times * ONE_IN >= pages.len()
    };
    let kept = |page: &Page| {
        let mut text = page.text.as_str();
        for _ in 0..EDGE_LINES {
            let lines = edges(text);
            let (Some(first), Some(last)) = (lines.first(), lines.last()) else { break };
            if runs(last) {
                text = text.trim_end().strip_suffix(last.trim_end()).unwrap_or(text);
            }
            if runs(first) && text.trim_start().starts_with(first.trim()) {
                text = text.split_once(first.trim()).map_or(text, |(_, rest)| rest);
            }
        }
        Page { number: page.number, text: text.trim_matches('\n').into() }
    };
    pages.iter().map(kept).collect()
}

/// The first and the last lines of a page that have words.
fn edges(text: &str) -> Vec<&str> {
    let lines: Vec<&str> = text.lines().filter(|line| !line.trim().is_empty()).collect();
    let last = lines.len().saturating_sub(EDGE_LINES).max(EDGE_LINES.min(lines.len()));
    lines.iter().take(EDGE_LINES).chain(&lines[last..]).copied().collect()
}

/// A line as it is the same on every page.
fn without_numbers(line: &str) -> String {
    let digits = line.trim().split(|c: char| c.is_ascii_digit()).filter(|part| !part.is_empty());
    let line = digits.collect::<Vec<_>>().join("#");
    // A page number alone, and one at the end.
    line.trim_end_matches('#').trim().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page(number: u32, text: &str) -> Page {
        Page { number, text: text.into() }
    }

    fn shown(sections: &[Section]) -> Vec<(&str, Vec<u32>)> {
        let pages = |section: &Section| section.pages.iter().map(|page| page.number).collect();
        sections.iter().map(|section| (section.title.as_str(), pages(section))).collect()
    }

    #[test]
    fn markdown_falls_into_sections_at_its_headings_and_keeps_its_pages() {
        let pages =
            [page(1, "Hello.\n# Loops\nA loop.\n```\n# no heading\n```\n"), page(2, "It ends.\n## While\nAs long.\n")];
        let sections = of_markdown("Notes", &pages);
        assert_eq!(shown(&sections), [("Notes", vec![1]), ("Loops", vec![1, 2]), ("While", vec![2])]);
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
    fn the_text_of_a_pdf_falls_into_sections_at_lines_that_look_like_headings() {
        let sections = of_plain("Notes 1", &[page(1, FIRST), page(2, SECOND)]);
        assert_eq!(shown(&sections), [("Notes 1", vec![]), ("Two divisions", vec![1, 2]), ("Names", vec![2])]);
    }

    #[test]
    fn what_stands_at_the_foot_of_every_page_is_in_no_section_and_the_rest_is_unchanged() {
        let pages = [page(1, FIRST), page(2, SECOND)];
        let sections = of_plain("Notes 1", &pages);
        let parts: Vec<&Page> = sections.iter().flat_map(|section| &section.pages).collect();
        assert!(parts.iter().all(|part| !part.text.contains("CS 101")), "{parts:?}");
        assert!(parts.iter().all(|part| pages[part.number as usize - 1].text.contains(&part.text)));
        assert!(parts[0].text.ends_with("print(number)"), "{parts:?}");
    }

    #[test]
    fn a_page_that_repeats_a_line_of_its_own_keeps_it() {
        let one = [page(1, "Stop.\n\nLook.\n\nStop.\n")];
        assert_eq!(without_running_lines(&one)[0].text, one[0].text.trim_end());
        assert!(without_running_lines(&[page(1, "")])[0].text.is_empty());
    }

    proptest::proptest! {
        #[test]
        fn any_pages_are_cut_into_pieces_of_them(texts in proptest::collection::vec("[A-Za-z0-9 .\\n#`é]{0,80}", 0..5)) {
            let pages: Vec<Page> = (1..).zip(&texts).map(|(number, text)| page(number, text)).collect();
            for sections in [of_plain("t", &pages), of_markdown("t", &pages)] {
                for part in sections.iter().flat_map(|section| &section.pages) {
                    proptest::prop_assert!(texts[part.number as usize - 1].contains(&part.text));
                }
            }
        }
    }

    #[test]
    fn overlong_heading_is_text() {
        let sections = of_markdown("Notes", &[Page { number: 1, text: format!("# {}", "word ".repeat(1_000)) }]);
        assert_eq!(sections.iter().map(|section| &*section.title).collect::<Vec<_>>(), ["Notes"]);
    }
}
