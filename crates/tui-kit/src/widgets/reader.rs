//! A viewer for a paged document that loads on demand. Pages can arrive in any order while the user reads. The viewer
//! reports which pages it needs next, so the screen only fetches pages that the user is about to see.
//!
//! ```
//! use lectern_tui_kit::widgets::reader::{Page, Reader};
//!
//! let mut reader = Reader::default();
//! assert_eq!(reader.pages_to_fetch(), Some(1..2));
//! reader.set_total(42);
//! reader.put(&Page { number: 1, text: "Consensus".into(), scanned: false });
//! assert_eq!(reader.pages_to_fetch(), Some(2..5));
//! reader.mark_requested(2..5);
//! assert_eq!(reader.pages_to_fetch(), None);
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use crossterm::event::{KeyEvent, MouseEvent};
use lectern_documents::extract::{FORMULA_MARK, PICTURE_MARK};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::reading::ink::{Piece, Row, Run, TextStyle, Tone};
use super::reading::{ReadingState, ScrollLimit, Source, wrap};
use super::{Outcome, Part};
use crate::action::{Action, REFRESH};
use crate::remote::Failure;
use crate::render_context::Canvas;
use crate::text;

/// The number of pages to prefetch beyond the visible ones.
const PREFETCH_PAGES: u32 = 2;
const MAX_PAGES_PER_REQUEST: u32 = 16;

/// A fetched page, to be added to the reader.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Page {
    /// The page number, starting at 1.
    pub number: u32,
    /// The page's text.
    pub text: String,
    /// True if the page has no text, as with a scan.
    pub scanned: bool,
}

/// The cleaned content of a loaded page.
struct LoadedPage {
    text: String,
    /// The styled ranges of the page's formula and picture placeholders.
    marks: Vec<Run>,
    scanned: bool,
}

/// A document's pages and their loading state.
#[derive(Default)]
struct Book {
    loaded: BTreeMap<u32, LoadedPage>,
    total: Option<u32>,
    in_flight: BTreeSet<u32>,
    failed: BTreeMap<u32, String>,
}

impl Book {
    /// Returns the number of pages. If the total is unknown, assumes that one more page follows the highest loaded
    /// page.
    fn count(&self) -> u32 {
        let highest = self.loaded.last_key_value().map_or(0, |(number, _)| *number);
        self.total.map_or(highest.saturating_add(1), |total| total.max(highest))
    }

    fn loaded_page(&self, section: usize) -> Option<&LoadedPage> {
        self.loaded.get(&page_number(section))
    }

    fn is_missing(&self, number: u32) -> bool {
        !self.loaded.contains_key(&number) && !self.in_flight.contains(&number) && !self.failed.contains_key(&number)
    }

    /// Returns the first run of consecutive missing pages in `range`, limited to `MAX_PAGES_PER_REQUEST` pages.
    fn missing(&self, range: Range<u32>) -> Option<Range<u32>> {
        let start = range.clone().find(|number| self.is_missing(*number))?;
        let limit = range.end.min(start.saturating_add(MAX_PAGES_PER_REQUEST));
        let end = (start..limit).find(|number| !self.is_missing(*number)).unwrap_or(limit);
        Some(start..end)
    }
}

/// Converts a section index, which starts at 0, to a page number.
fn page_number(section: usize) -> u32 {
    u32::try_from(section).unwrap_or(u32::MAX).saturating_add(1)
}

fn section(number: u32) -> usize {
    usize::try_from(number.saturating_sub(1)).unwrap_or(usize::MAX)
}

impl Source for Book {
    fn section_count(&self) -> usize {
        usize::try_from(self.count()).unwrap_or(usize::MAX)
    }

    fn searchable(&self) -> impl Iterator<Item = usize> {
        self.loaded.keys().map(|number| section(*number))
    }

    fn text(&self, section: usize) -> &str {
        self.loaded_page(section).map_or("", |page| &page.text)
    }

    fn runs(&self, section: usize) -> &[Run] {
        self.loaded_page(section).map_or_default(|page| page.marks.as_slice())
    }

    fn rows(&self, section: usize, width: usize, plain: bool) -> Vec<Row> {
        let number = page_number(section);
        let mut rows = Vec::new();
        if number > 1 {
            rows.push(Row::note(page_rule(number, width, plain), Tone::Dim));
        }
        let mut note = |message: &str, tone| {
            rows.extend(wrap::ranges(message, width).into_iter().map(|line| Row::note(&message[line], tone)));
        };
        match (self.loaded_page(section), self.failed.get(&number)) {
            (None, Some(error)) => note(error, Tone::Bad),
            (None, None) => note("Loading this page.", Tone::Dim),
            (Some(page), _) => {
                match (page.scanned, page.text.is_empty()) {
                    (true, true) => note("This page has no text. It may be a scan or a drawing.", Tone::Dim),
                    (false, true) => note("This page is empty.", Tone::Dim),
                    (_, false) => {}
                }
                if !page.text.is_empty() {
                    let lines = wrap::ranges(&page.text, width).into_iter();
                    rows.extend(lines.map(|line| Row(vec![Piece::Text(line)])));
                }
            }
        }
        if number < self.count() {
            rows.push(Row::default());
        }
        rows
    }
}

/// Finds the `⟦formula⟧` and `⟦picture⟧` placeholders in a page's text, and returns a styled range for each.
fn marks(text: &str) -> Vec<Run> {
    let mark_at = |at: usize| [FORMULA_MARK, PICTURE_MARK].into_iter().find(|mark| text[at..].starts_with(mark));
    let ranges = text.match_indices('⟦').filter_map(|(at, _)| Some(at..at + mark_at(at)?.len()));
    ranges.map(|range| Run { range, style: TextStyle::of(Tone::Code) }).collect()
}

fn page_rule(number: u32, width: usize, plain: bool) -> String {
    if plain {
        return format!("page {number}");
    }
    let label = format!("── page {number} ");
    let rest = width.saturating_sub(text::width(&label));
    format!("{label}{}", "─".repeat(rest))
}

/// A scrollable, searchable view of a paged document.
pub struct Reader {
    book: Book,
    reading: ReadingState,
}

impl Default for Reader {
    /// Creates a reader with no pages and an unknown page count.
    fn default() -> Self {
        Self { book: Book::default(), reading: ReadingState::new(ScrollLimit::LastSection) }
    }
}

impl Reader {
    /// Sets the number of pages.
    pub fn set_total(&mut self, total: u32) {
        self.book.total = Some(total);
        // Redo the layout, since every page but the last ends with a blank row.
        self.reading.invalidate_layout();
    }

    /// Adds a fetched page, replacing any earlier version.
    pub fn put(&mut self, page: &Page) {
        if page.number == 0 {
            return;
        }
        let count = self.book.count();
        let text = text::clean_body(&page.text).replace('\t', "    ");
        let loaded = LoadedPage { marks: marks(&text), text: text.trim_end().to_owned(), scanned: page.scanned };
        self.book.loaded.insert(page.number, loaded);
        self.book.in_flight.remove(&page.number);
        self.book.failed.remove(&page.number);
        if self.book.count() != count {
            self.reading.invalidate_layout();
        }
        self.reading.section_changed(&self.book, section(page.number));
    }

    /// Returns the next pages to fetch: pages on or near the screen that haven't been loaded or requested.
    ///
    /// During a search this also returns all other missing pages, in batches, since a search covers the whole document.
    pub fn pages_to_fetch(&self) -> Option<Range<u32>> {
        let book = &self.book;
        let end = book.count().saturating_add(1);
        let (first, last) = (self.current_page(), page_number(self.reading.bottom_section(book)));
        // Stop at the first missing page. Its placeholder is shorter than the real page, so later pages that are
        // visible now may be pushed off the screen once the page loads.
        let last = (first..last).find(|number| !book.loaded.contains_key(number)).unwrap_or(last);
        let ahead = last.saturating_add(PREFETCH_PAGES + 1).min(end);
        let behind = first.saturating_sub(1).max(1);
        let near = book.missing(first..ahead).or_else(|| book.missing(behind..first));
        near.or_else(|| self.reading.has_query().then(|| book.missing(1..end)).flatten())
    }

    /// Marks pages as requested, so that [`Reader::pages_to_fetch`] doesn't return them again.
    pub fn mark_requested(&mut self, pages: Range<u32>) {
        self.book.in_flight.extend(pages);
    }

    /// Records that fetching these pages failed. The error is shown in place of each page.
    pub fn mark_failed(&mut self, pages: Range<u32>, failure: &Failure) {
        let error = text::clean(&failure.sentence());
        for page in pages {
            self.book.in_flight.remove(&page);
            if !self.book.loaded.contains_key(&page) {
                self.book.failed.insert(page, error.clone());
            }
        }
        self.reading.invalidate_layout();
    }

    /// Clears all failures, so that the failed pages are fetched again.
    pub fn retry(&mut self) {
        self.book.failed.clear();
        self.reading.invalidate_layout();
    }

    /// Returns the number of the page at the top of the screen, starting at 1.
    pub fn current_page(&self) -> u32 {
        page_number(self.reading.top_section(&self.book))
    }

    /// Returns the number of pages, if known.
    pub fn total(&self) -> Option<u32> {
        self.book.total.map(|_| self.book.count())
    }

    /// Scrolls to the top of a page. If `number` is past the end, scrolls to the last page.
    pub fn go_to_page(&mut self, number: u32) {
        self.reading.go_to(section(number.clamp(1, self.book.count().max(1))));
    }

    /// Scrolls to the line of a loaded page that consists of `heading`, if there is one.
    pub fn go_to_heading(&mut self, page: u32, heading: &str) {
        let mut offset = 0;
        for line in self.book.text(section(page)).split_inclusive('\n') {
            if !heading.is_empty() && line.trim() == heading {
                return self.reading.go_to_offset(&self.book, section(page), offset);
            }
            offset += line.len();
        }
    }

    /// Draws the visible pages below a title row with the current page number.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        let area = area.intersection(canvas.buf.area);
        let title_rows = u16::from(area.height > 2);
        let body = Rect { y: area.y + title_rows, height: area.height - title_rows, ..area };
        let is_fully_loaded = u64::from(self.book.count()) <= self.book.loaded.len() as u64;
        self.reading.view(&self.book, body, canvas, focused, if is_fully_loaded { "" } else { " so far" });
        if title_rows > 0 {
            let mut title = Line::from(Span::styled(self.title(), canvas.ctx.theme.title));
            if !self.book.failed.is_empty() {
                let hint = canvas.ctx.key_hint(&format!("Press {REFRESH} to try again."));
                title.push_span(Span::styled(format!("  {hint}"), canvas.ctx.theme.dim));
            }
            canvas.line(area, title);
        }
    }

    /// Returns the current position as text, e.g. `page 3 of 42`.
    pub fn title(&self) -> String {
        match self.total() {
            Some(0) => "This text has no pages.".into(),
            Some(total) => format!("page {} of {total}", self.current_page()),
            None => format!("page {}", self.current_page()),
        }
    }
}

impl Part for Reader {
    /// Handles an action of the `READER` group. Esc ends a search.
    fn act(&mut self, action: &Action) -> bool {
        self.reading.act(action, &self.book)
    }

    /// Returns true while the user is typing a search query.
    fn text_focus(&self) -> bool {
        self.reading.text_focus()
    }

    /// Edits the search query. Enter confirms the query and returns the focus to the document.
    fn key(&mut self, key: KeyEvent) -> Outcome {
        self.reading.key(key, &self.book)
    }

    /// Pastes into the search query.
    fn paste(&mut self, pasted: &str) {
        self.reading.paste(pasted, &self.book);
    }

    /// Scrolls with the mouse wheel.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        self.reading.mouse(event, &self.book)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::{BACK, BOTTOM, DOWN, FIND, NEXT_MATCH, PAGE_DOWN, PAGE_UP, PREVIOUS_MATCH, TOP, UP};
    use crate::render_context::RenderContext;
    use crate::testkit::{draw, render};
    use crate::theme::ThemeName;
    use crate::widgets::testing::press;

    fn page(number: u32, text: &str) -> Page {
        Page { number, text: text.into(), scanned: false }
    }

    fn page_text(number: u32) -> String {
        let sentence = |line| format!("Line {line} of page {number}: a leader is elected by a majority of its peers.");
        (1..=12).map(sentence).collect::<Vec<_>>().join("\n")
    }

    fn reader(loaded: Range<u32>, total: u32) -> Reader {
        let mut reader = Reader::default();
        reader.set_total(total);
        for number in loaded {
            reader.put(&page(number, &page_text(number)));
        }
        reader
    }

    fn render_with(reader: &Reader, width: u16, height: u16, ctx: &RenderContext) -> String {
        render(width, height, ctx, |area, canvas| reader.view(area, canvas, true))
    }

    fn render_reader(reader: &Reader, width: u16, height: u16) -> String {
        render_with(reader, width, height, &RenderContext::new(ThemeName::Dark, false))
    }

    fn find(reader: &mut Reader, query: &str) {
        reader.act(&FIND);
        reader.paste(query);
        press(reader, "enter");
    }

    #[test]
    fn goes_to_a_heading_and_not_to_a_mention() {
        let mut reader = reader(1..4, 3);
        reader.put(&page(2, &format!("Terms come later.\n{}\nTerms\nA term has one leader.", page_text(2))));
        reader.go_to_heading(2, "Terms");
        assert!(render_reader(&reader, 40, 10).starts_with(&format!("page 2 of 3\n{:39}▲\nA term", "Terms")));
    }

    #[test]
    fn title_shows_current_page() {
        let mut reader = reader(1..4, 3);
        assert!(render_reader(&reader, 40, 10).starts_with("page 1 of 3\nLine 1 of page 1"));
        reader.go_to_page(2);
        assert!(render_reader(&reader, 40, 10).starts_with("page 2 of 3\n── page 2 ───"));
        reader.act(&UP);
        assert_eq!(reader.current_page(), 1);
        reader.act(&BOTTOM);
        let bottom = render_reader(&reader, 40, 10);
        assert!(bottom.starts_with("page 3 of 3") && bottom.contains("Line 12 of page 3"), "{bottom}");
        reader.act(&DOWN);
        assert_eq!(render_reader(&reader, 40, 10), bottom, "scrolling stops at the bottom");
        reader.act(&TOP);
        reader.act(&UP);
        assert_eq!(reader.current_page(), 1);
    }

    #[test]
    fn page_up_undoes_page_down() {
        let mut reader = reader(1..6, 5);
        reader.go_to_page(3);
        let before = render_reader(&reader, 60, 20);
        for _ in 0..3 {
            assert!(reader.act(&PAGE_DOWN));
        }
        assert_ne!(render_reader(&reader, 60, 20), before);
        for _ in 0..3 {
            reader.act(&PAGE_UP);
        }
        assert_eq!(render_reader(&reader, 60, 20), before);
    }

    #[test]
    fn fetches_nearby_missing_pages_once() {
        let mut reader = reader(1..3, 42);
        render_reader(&reader, 40, 60);
        assert_eq!(reader.pages_to_fetch(), Some(3..6));
        reader.mark_requested(3..6);
        assert_eq!(reader.pages_to_fetch(), None);
        reader.go_to_page(20);
        assert_eq!(reader.pages_to_fetch(), Some(20..23));
        reader.mark_requested(20..23);
        assert_eq!(reader.pages_to_fetch(), Some(19..20), "the previous page is prefetched");
        reader.act(&BOTTOM);
        assert_eq!(reader.pages_to_fetch(), Some(42..43));
        for number in 3..43 {
            reader.put(&page(number, "here"));
        }
        assert_eq!(reader.pages_to_fetch(), None);
    }

    #[test]
    fn failed_page_shows_error_until_retry() {
        let mut reader = Reader::default();
        reader.mark_requested(1..2);
        assert!(render_reader(&reader, 60, 5).contains("Loading this page."));
        reader.mark_failed(1..2, &Failure::local("The cluster has no leader."));
        assert!(render_reader(&reader, 60, 5).contains("The cluster has no leader."));
        assert_eq!(reader.pages_to_fetch(), None);
        reader.retry();
        assert_eq!(reader.pages_to_fetch(), Some(1..2));
    }

    #[test]
    fn assumes_one_more_page_when_total_is_unknown() {
        let mut reader = Reader::default();
        reader.put(&page(1, "one"));
        assert!(render_reader(&reader, 40, 10).starts_with("page 1\none\n\n── page 2"));
        assert_eq!(reader.pages_to_fetch(), Some(2..3));
        reader.set_total(1);
        assert!(render_reader(&reader, 40, 10).starts_with("page 1 of 1\none\n---"));
        assert_eq!(reader.pages_to_fetch(), None);
    }

    #[test]
    fn shows_notice_when_there_is_no_text() {
        let mut reader = Reader::default();
        reader.set_total(2);
        reader.put(&Page { number: 1, text: " \n".into(), scanned: true });
        reader.put(&page(2, ""));
        let screen = render_reader(&reader, 100, 10);
        assert!(screen.contains("This page has no text.") && screen.contains("This page is empty."), "{screen}");
        let mut nothing = Reader::default();
        nothing.set_total(0);
        assert!(render_reader(&nothing, 40, 10).starts_with("This text has no pages."));
    }

    #[test]
    fn cycles_through_search_matches_on_all_pages() {
        let mut reader = reader(1..4, 3);
        reader.go_to_page(2);
        render_reader(&reader, 40, 10);
        reader.act(&FIND);
        assert!(reader.text_focus());
        reader.paste("LINE 12");
        assert!(render_reader(&reader, 40, 10).contains("2 of 3"), "search starts at the current position");
        press(&mut reader, "esc");
        assert_eq!((reader.current_page(), reader.text_focus()), (2, false));
        find(&mut reader, "line 12");
        reader.act(&NEXT_MATCH);
        assert!(render_reader(&reader, 40, 10).contains("3 of 3"));
        reader.act(&NEXT_MATCH);
        let screen = render_reader(&reader, 40, 10);
        assert!(screen.contains("1 of 3") && screen.contains("Line 12 of page 1"), "{screen}");
        reader.act(&PREVIOUS_MATCH);
        assert!(render_reader(&reader, 40, 10).contains("3 of 3"));
        assert!(reader.act(&BACK), "Back clears the search highlights");
        assert!(!reader.act(&BACK), "a second Back is left to the screen");
    }

    #[test]
    fn all_pages_are_fetched_for_a_search() {
        let mut reader = reader(1..3, 40);
        find(&mut reader, "line 12 of");
        assert!(render_reader(&reader, 60, 10).contains("1 of 2 so far"));
        while let Some(pages) = reader.pages_to_fetch() {
            assert!(pages.len() <= 16);
            reader.mark_requested(pages.clone());
            for number in pages.rev() {
                reader.put(&page(number, &page_text(number)));
            }
        }
        let screen = render_reader(&reader, 60, 10);
        assert!(screen.contains("1 of 40") && !screen.contains("so far"), "{screen}");
        find(&mut reader, " nothing like it");
        assert!(render_reader(&reader, 60, 10).contains("not found"));
    }

    #[test]
    fn scroll_position_is_kept_after_resize() {
        let mut reader = reader(1..4, 3);
        reader.go_to_page(2);
        render_reader(&reader, 30, 8);
        for _ in 0..7 {
            reader.act(&DOWN);
        }
        let top = |screen: &str| screen.lines().nth(1).unwrap_or_default()[..12].to_owned();
        let narrow = render_reader(&reader, 30, 8);
        assert!(top(&narrow).starts_with("Line 3 of pa"), "{narrow}");
        assert_eq!(top(&render_reader(&reader, 90, 8)), top(&narrow));
    }

    #[test]
    fn only_pages_near_the_screen_are_laid_out() {
        let reader = reader(1..400, 399);
        render_reader(&reader, 80, 24);
        assert!(reader.reading.laid_out_count() < 5);
    }

    #[test]
    fn reader_matches_snapshots() {
        let mut reader = reader(1..2, 3);
        reader.put(&Page { number: 2, text: String::new(), scanned: true });
        for _ in 0..6 {
            reader.act(&DOWN);
        }
        find(&mut reader, "majority of");
        let dark = RenderContext::new(ThemeName::Dark, false);
        insta::assert_snapshot!("reader_80x24", render_with(&reader, 80, 24, &dark));
        insta::assert_snapshot!("reader_40x12", render_with(&reader, 40, 12, &dark));
        insta::assert_snapshot!(
            "reader_plain",
            render_with(&reader, 80, 24, &RenderContext::new(ThemeName::Mono, true))
        );
    }

    proptest::proptest! {
        #[test]
        fn random_input_never_panics(
            steps in proptest::collection::vec((0_usize..18, 0_u32..9), 0..40),
            width in 0_u16..300,
            height in 0_u16..100,
        ) {
            let mut reader = Reader::default();
            for (step, number) in steps {
                match step {
                    0 => reader.put(&page(number, &page_text(number))),
                    1 => reader.put(&page(number, "")),
                    2 => reader.put(&Page { number, text: "漢字 İ e\u{301} line".repeat(90), scanned: true }),
                    3 => reader.set_total(number),
                    4 => reader.go_to_page(number),
                    5 => reader.mark_requested(number..number + 2),
                    6 => reader.mark_failed(number..number + 2, &Failure::local("gone")),
                    7 => reader.paste("LINE i"),
                    8 => drop(press(&mut reader, "backspace")),
                    9 => drop(press(&mut reader, "enter")),
                    other => {
                        let actions = [DOWN, UP, PAGE_DOWN, PAGE_UP, BOTTOM, FIND, NEXT_MATCH, PREVIOUS_MATCH];
                        reader.act(&actions[other - 10]);
                    }
                }
                let (width, height) = if number % 2 == 0 { (width, height) } else { (height, width / 3) };
                draw(width, height, &RenderContext::new(ThemeName::Dark, false), |area, canvas| reader.view(area, canvas, true));
                reader.pages_to_fetch();
            }
        }
    }
}
