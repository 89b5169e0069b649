//! Cuts plain text into pages.

use crate::extract::{Page, sanitise};

/// The maximum number of lines on a page of plain text or Markdown.
pub const LINES_PER_PAGE: usize = 60;

/// The maximum number of sections when a text is split at form feeds. No real document has this many. The limit bounds
/// memory use, since a page needs far more memory than the form feed that creates it.
const MAX_SECTIONS: usize = 20_000;

/// Splits plain text or Markdown into pages of [`LINES_PER_PAGE`] lines. A form feed ends a page early.
///
/// Concatenating the pages gives exactly the sanitised text. Pages are never empty, so empty text has no pages. Pages
/// are never marked as [`scanned`](Page::scanned), even if they are very short.
pub fn paginate_text(text: &str) -> Vec<Page> {
    let mut pages: Vec<Page> = Vec::new();
    let mut push = |text: String| {
        if !text.is_empty() {
            let number = u32::try_from(pages.len() + 1).unwrap_or(u32::MAX);
            pages.push(Page { number, text, scanned: false });
        }
    };
    for section in text.splitn(MAX_SECTIONS, '\u{c}') {
        let section = sanitise(section);
        let mut page = String::new();
        for (index, line) in section.split_inclusive('\n').enumerate() {
            if index > 0 && index % LINES_PER_PAGE == 0 {
                push(std::mem::take(&mut page));
            }
            page.push_str(line);
        }
        push(page);
    }
    pages
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn splits_121_lines_into_three_pages() {
        let mut text = (1..=121).map(|n| format!("line {n}")).collect::<Vec<_>>().join("\n");
        text.push('\n');
        let pages = paginate_text(&text);
        assert_eq!(pages.len(), 3);
        assert!(pages[1].text.starts_with("line 61\n") && pages[1].text.ends_with("line 120\n"));
        assert_eq!(pages[2], Page { number: 3, text: "line 121\n".into(), scanned: false });
    }

    #[test]
    fn page_is_ended_by_form_feed() {
        let pages = paginate_text("one\u{c}two\r\n\u{c}\u{c}");
        assert_eq!(pages.iter().map(|p| p.text.as_str()).collect::<Vec<_>>(), ["one", "two\n"]);
    }

    #[test]
    fn number_of_pages_from_form_feeds_is_limited() {
        let pages = paginate_text(&"a\u{c}".repeat(MAX_SECTIONS + 2));
        assert_eq!((pages.len(), &*pages[0].text, &*pages[MAX_SECTIONS - 1].text), (MAX_SECTIONS, "a", "aaa"));
    }

    #[test]
    fn empty_text_has_no_pages() {
        assert_eq!(paginate_text(""), []);
        assert_eq!(paginate_text("\u{feff}\u{c}"), []);
    }

    #[test]
    fn strips_control_characters() {
        assert_eq!(sanitise("a\u{1b}[2Jb\u{9b}31m\u{7f}\0c\td"), "a[2Jb31mc\td");
    }

    #[test]
    fn normalises_ligatures_and_line_endings() {
        assert_eq!(sanitise("e\u{fb03}cient \u{fb01}le\r\nnext\rlast"), "efficient file\nnext\nlast");
    }

    proptest! {
        #[test]
        fn concatenated_pages_equal_sanitised_text(text in "(\\PC|[\n\r\t\u{c}\u{1b}\u{0}]){0,400}") {
            let whole = paginate_text(&text).into_iter().map(|p| p.text).collect::<String>();
            let expected = text.split('\u{c}').map(sanitise).collect::<String>();
            prop_assert_eq!(whole, expected);
        }

        #[test]
        #[ignore = "slow"]
        fn pages_have_valid_numbers_and_lengths(lines in prop::collection::vec("[a-z\u{c}]{0,3}", 0..400)) {
            for (index, page) in paginate_text(&lines.join("\n")).iter().enumerate() {
                prop_assert_eq!(page.number as usize, index + 1);
                prop_assert!(!page.text.is_empty());
                prop_assert!(page.text.lines().count() <= LINES_PER_PAGE);
            }
        }

        #[test]
        fn sanitise_removes_controls_and_is_idempotent(text in any::<String>()) {
            let once = sanitise(&text);
            prop_assert!(once.chars().all(|c| !c.is_control() || c == '\n' || c == '\t'));
            prop_assert_eq!(sanitise(&once), once);
        }
    }
}
