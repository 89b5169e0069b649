//! Scrolling and search, shared by the page reader and the Markdown view. A long text is split into sections, and only
//! the sections near the screen are laid out.

pub mod find;
pub mod flow;
pub mod ink;
pub mod wrap;

use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::ops::Range;
use std::rc::Rc;

use crossterm::event::{KeyEvent, MouseEvent, MouseEventKind};
use find::Query;
use ink::{Highlight, Row, Run};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::line::LineInput;
use super::{Outcome, Part as _};
use crate::action::{
    Action, BACK, BOTTOM, DOWN, FIND, NEXT_MATCH, PAGE_DOWN, PAGE_UP, PREVIOUS_MATCH, READER_PAGE_DOWN, READER_PAGE_UP,
    TOP, UP,
};
use crate::render_context::Canvas;
use crate::text;

/// The maximum width of a text. Longer lines are hard to read.
pub const MAX_TEXT_WIDTH: u16 = 100;

/// A row that was drawn on the screen.
pub struct DrawnRow {
    /// The section that the row belongs to.
    pub section: usize,
    /// All rows of that section.
    pub rows: Rc<[Row]>,
    /// The index of this row in `rows`.
    pub index: usize,
    /// The cells that the row was drawn in.
    pub area: Rect,
}

/// A text that is split into sections, such as pages or paragraphs.
pub trait Source {
    /// Returns the number of sections.
    fn section_count(&self) -> usize;
    /// Returns the indexes of the searchable sections, in order.
    fn searchable(&self) -> impl Iterator<Item = usize>;
    /// Returns a section's cleaned text, or an empty string if the section isn't loaded.
    fn text(&self, section: usize) -> &str;
    /// Returns a section's styled ranges, in order and without overlaps.
    fn runs(&self, section: usize) -> &[Run];
    /// Lays out a section for the given width. Must return at least one row.
    fn rows(&self, section: usize, width: usize, plain: bool) -> Vec<Row>;
}

/// Identifies a laid-out row within the text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct RowPosition {
    section: usize,
    /// The row within the section. A value past the end means the last row.
    row: usize,
}

/// The size and mode used for layout, taken from the last frame. Before the first frame, the size is 80x24.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Viewport {
    width: usize,
    height: usize,
    plain: bool,
}

/// A search match: a byte range within a section.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Match {
    section: usize,
    range: Range<usize>,
}

/// How far down the text can be scrolled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScrollLimit {
    /// Scrolling stops when the last row reaches the bottom of the screen.
    LastRow,
    /// Scrolling continues until the last section is at the top of the screen, even if that leaves blank rows below the
    /// section.
    LastSection,
}

/// The scroll position and search state for a text. The text is not stored here, but passed to each method.
pub struct ReadingState {
    scroll_limit: ScrollLimit,
    position: Cell<RowPosition>,
    viewport: Cell<Viewport>,
    laid_out: RefCell<HashMap<usize, Rc<[Row]>>>,
    query: LineInput,
    last_query: String,
    typing: bool,
    /// The scroll position when the search started. Restored if the search is cancelled.
    origin: RowPosition,
    matches: Vec<Match>,
    current: Option<usize>,
}

impl ReadingState {
    /// Creates a state at the top of the text, with no search.
    pub fn new(scroll_limit: ScrollLimit) -> Self {
        Self {
            scroll_limit,
            position: Cell::default(),
            viewport: Cell::new(Viewport { width: 80, height: 24, plain: false }),
            laid_out: RefCell::default(),
            query: LineInput::default(),
            last_query: String::new(),
            typing: false,
            origin: RowPosition::default(),
            matches: Vec::new(),
            current: None,
        }
    }

    /// Returns the number of sections in the layout cache.
    #[cfg(test)]
    pub fn laid_out_count(&self) -> usize {
        self.laid_out.borrow().len()
    }

    fn rows(&self, source: &impl Source, section: usize) -> Rc<[Row]> {
        if let Some(rows) = self.laid_out.borrow().get(&section) {
            return Rc::clone(rows);
        }
        let viewport = self.viewport.get();
        let rows: Rc<[Row]> = source.rows(section, viewport.width, viewport.plain).into();
        self.laid_out.borrow_mut().insert(section, Rc::clone(&rows));
        rows
    }

    fn last_row(&self, source: &impl Source, section: usize) -> RowPosition {
        RowPosition { section, row: self.rows(source, section).len().saturating_sub(1) }
    }

    /// Returns the position `count` rows further down, stopping at the last row of the text.
    fn forward(&self, source: &impl Source, mut position: RowPosition, mut count: usize) -> RowPosition {
        loop {
            let last = self.last_row(source, position.section).row;
            if position.row + count <= last {
                return RowPosition { row: position.row + count, ..position };
            }
            if position.section + 1 >= source.section_count() {
                return RowPosition { row: last, ..position };
            }
            count -= last + 1 - position.row;
            position = RowPosition { section: position.section + 1, row: 0 };
        }
    }

    fn back(&self, source: &impl Source, mut position: RowPosition, mut count: usize) -> RowPosition {
        while position.row < count {
            if position.section == 0 {
                return RowPosition::default();
            }
            count -= position.row + 1;
            position = self.last_row(source, position.section - 1);
        }
        RowPosition { row: position.row - count, ..position }
    }

    /// Returns the row at the top of the screen. This is the scroll position, clamped to the scroll limit.
    fn top(&self, source: &impl Source) -> RowPosition {
        let Some(last_section) = source.section_count().checked_sub(1) else {
            return RowPosition::default();
        };
        let position = self.position.get();
        let position = RowPosition { section: position.section.min(last_section), ..position };
        let position = position.min(self.last_row(source, position.section));
        let height = self.viewport.get().height.max(1);
        let limit = match self.scroll_limit {
            ScrollLimit::LastSection if position.section < last_section => return position,
            ScrollLimit::LastSection => {
                let rows = self.rows(source, last_section).len();
                RowPosition { section: last_section, row: rows.saturating_sub(height) }
            }
            ScrollLimit::LastRow => self.back(source, self.last_row(source, last_section), height - 1),
        };
        position.min(limit)
    }

    /// Returns the index of the section at the top of the screen.
    pub fn top_section(&self, source: &impl Source) -> usize {
        self.top(source).section
    }

    /// Returns the index of the section at the bottom of the screen.
    pub fn bottom_section(&self, source: &impl Source) -> usize {
        if source.section_count() == 0 {
            return 0;
        }
        self.forward(source, self.top(source), self.viewport.get().height.saturating_sub(1)).section
    }

    /// Scrolls to the start of a section.
    pub fn go_to(&mut self, section: usize) {
        self.position.set(RowPosition { section, row: 0 });
    }

    /// Scrolls to the row that has this byte of a section's text.
    pub fn go_to_offset(&mut self, source: &impl Source, section: usize, offset: usize) {
        let row = ink::row_of(&self.rows(source, section), offset);
        self.position.set(RowPosition { section, row });
    }

    fn move_by(&mut self, source: &impl Source, rows: isize) {
        if source.section_count() == 0 {
            return;
        }
        let top = self.top(source);
        let count = rows.unsigned_abs();
        let position = if rows < 0 { self.back(source, top, count) } else { self.forward(source, top, count) };
        self.position.set(position);
    }

    /// Handles an action of the `READER` group. Esc ends a search. Returns false if the action wasn't handled.
    pub fn act(&mut self, action: &Action, source: &impl Source) -> bool {
        let page = isize::try_from(self.viewport.get().height.max(2) - 1).unwrap_or(1);
        match *action {
            DOWN => self.move_by(source, 1),
            UP => self.move_by(source, -1),
            PAGE_DOWN | READER_PAGE_DOWN => self.move_by(source, page),
            PAGE_UP | READER_PAGE_UP => self.move_by(source, -page),
            TOP => self.go_to(0),
            BOTTOM => self.position.set(RowPosition { section: usize::MAX, row: usize::MAX }),
            FIND => {
                if !self.typing {
                    // Start with an empty query. Pressing Enter while the query is empty repeats the previous search.
                    self.last_query = self.query.text().to_owned();
                    self.query.set("");
                }
                self.typing = true;
                self.origin = self.top(source);
            }
            NEXT_MATCH => self.cycle_match(source, true),
            PREVIOUS_MATCH => self.cycle_match(source, false),
            BACK if self.typing || self.has_query() => {
                if self.typing {
                    self.position.set(self.origin);
                }
                self.typing = false;
                self.query.set("");
                self.search(source);
            }
            _ => return false,
        }
        true
    }

    /// Returns true while the user is typing a search query.
    pub fn text_focus(&self) -> bool {
        self.typing
    }

    /// Returns true if the search query is not empty.
    pub fn has_query(&self) -> bool {
        !self.query.text().is_empty()
    }

    /// Edits the search query. Enter confirms the query and returns the focus to the text.
    pub fn key(&mut self, key: KeyEvent, source: &impl Source) -> Outcome {
        if !self.typing {
            return Outcome::Ignored;
        }
        match self.query.key(key) {
            Outcome::Chosen => {
                self.typing = false;
                if self.query.text().is_empty() {
                    self.query.set(&std::mem::take(&mut self.last_query));
                    self.query_changed(source);
                }
            }
            Outcome::Left => drop(self.act(&BACK, source)),
            Outcome::Changed => self.query_changed(source),
            Outcome::Ignored => return Outcome::Ignored,
        }
        Outcome::Changed
    }

    /// Pastes into the search query, if the user is typing one.
    pub fn paste(&mut self, pasted: &str, source: &impl Source) {
        if self.typing {
            self.query.paste(pasted);
            self.query_changed(source);
        }
    }

    /// Scrolls with the mouse wheel.
    pub fn mouse(&mut self, event: MouseEvent, source: &impl Source) -> Outcome {
        match event.kind {
            MouseEventKind::ScrollDown => self.move_by(source, 3),
            MouseEventKind::ScrollUp => self.move_by(source, -3),
            _ => return Outcome::Ignored,
        }
        Outcome::Changed
    }

    /// Reruns the search and jumps to the first match after the position where the search started.
    fn query_changed(&mut self, source: &impl Source) {
        self.search(source);
        self.position.set(self.origin);
        self.go_to_match_from(source, self.origin);
    }

    fn search(&mut self, source: &impl Source) {
        let query = Query::new(self.query.text());
        let in_section = |section| {
            let ranges = query.matches(source.text(section)).into_iter();
            ranges.map(move |range| Match { section, range })
        };
        self.matches = if query.is_empty() { Vec::new() } else { source.searchable().flat_map(in_section).collect() };
        self.current = None;
    }

    /// Updates the layout and the search matches after a section's text has changed.
    pub fn section_changed(&mut self, source: &impl Source, section: usize) {
        self.laid_out.borrow_mut().remove(&section);
        let start = self.matches.partition_point(|found| found.section < section);
        let end = self.matches.partition_point(|found| found.section <= section);
        let found = Query::new(self.query.text()).matches(source.text(section));
        let added = found.len();
        self.matches.splice(start..end, found.into_iter().map(|range| Match { section, range }));
        self.current = match self.current {
            Some(at) if at >= end => Some(at - (end - start) + added),
            Some(at) if at >= start => None,
            other => other,
        };
    }

    /// Scrolls to the top after the whole text was replaced. Keeps the search query and reruns it.
    pub fn restart(&mut self, source: &impl Source) {
        self.laid_out.borrow_mut().clear();
        self.go_to(0);
        self.origin = RowPosition::default();
        self.search(source);
    }

    /// Clears the layout cache. Call this when a change affects the layout of more than one section.
    pub fn invalidate_layout(&mut self) {
        self.laid_out.borrow_mut().clear();
    }

    /// Jumps to the first match at or after `position`, wrapping around to the start of the text.
    fn go_to_match_from(&mut self, source: &impl Source, position: RowPosition) {
        let from = self.matches.partition_point(|found| found.section < position.section);
        let is_above = |found: &Match| {
            found.section == position.section
                && ink::row_of(&self.rows(source, found.section), found.range.start) < position.row
        };
        let at = from + self.matches[from..].partition_point(is_above);
        let wrapped = if at < self.matches.len() { at } else { 0 };
        self.go_to_match(source, wrapped);
    }

    /// Jumps to the next or previous match, wrapping around at the ends.
    fn cycle_match(&mut self, source: &impl Source, next: bool) {
        let count = self.matches.len();
        match self.current {
            _ if count == 0 => {}
            Some(at) => self.go_to_match(source, (at + if next { 1 } else { count - 1 }) % count),
            None if next => self.go_to_match_from(source, self.top(source)),
            None => {
                let top = self.top(source);
                let before = self.matches.partition_point(|found| found.section < top.section);
                self.go_to_match(source, (before + count - 1) % count);
            }
        }
    }

    fn go_to_match(&mut self, source: &impl Source, at: usize) {
        let Some(found) = self.matches.get(at) else {
            return;
        };
        self.current = Some(at);
        let section = found.section;
        let position = RowPosition { section, row: ink::row_of(&self.rows(source, section), found.range.start) };
        let top = self.top(source);
        let height = self.viewport.get().height.max(1);
        if position < top || position > self.forward(source, top, height - 1) {
            self.position.set(self.back(source, position, height / 3));
        }
    }

    /// Formats the match counter, e.g. `2 of 7`.
    fn match_count_label(&self) -> String {
        match (self.current, self.matches.len()) {
            (_, 0) => "not found".into(),
            (Some(at), count) => format!("{} of {count}", at + 1),
            (None, count) => format!("{count} found"),
        }
    }

    /// Draws the text and the search bar. `count_suffix` is appended to the match counter. Callers use the suffix to
    /// show that only part of the text was searched.
    pub fn view(&self, source: &impl Source, area: Rect, canvas: &mut Canvas<'_>, focused: bool, count_suffix: &str) {
        self.view_within(source, area, MAX_TEXT_WIDTH, canvas, focused, count_suffix);
    }

    /// Returns true if the last row of the view is the search bar.
    pub fn has_search_bar(&self) -> bool {
        self.typing || self.has_query()
    }

    /// Like `view`, but the text takes at most `text_width` columns. Returns the rows that were drawn.
    pub fn view_within(
        &self,
        source: &impl Source,
        area: Rect,
        text_width: u16,
        canvas: &mut Canvas<'_>,
        focused: bool,
        count_suffix: &str,
    ) -> Vec<DrawnRow> {
        let mut drawn = Vec::new();
        let area = area.intersection(canvas.buf.area);
        let search_rows = u16::from(self.has_search_bar()).min(area.height);
        if search_rows > 0 {
            let line = Rect { y: area.bottom() - search_rows, height: search_rows, ..area };
            self.view_search_bar(line, canvas, focused, count_suffix);
        }
        let body = Rect { width: area.width.min(text_width), height: area.height - search_rows, ..area };
        if body.is_empty() || source.section_count() == 0 {
            return drawn;
        }
        self.resize(source, body, canvas.ctx.plain);
        let top = self.top(source);
        let mut position = top;
        let mut highlights = self.highlights_in(position.section);
        for at in body.rows() {
            let rows = self.rows(source, position.section);
            if let Some(row) = rows.get(position.row) {
                let (text, runs) = (source.text(position.section), source.runs(position.section));
                canvas.line(at, row.line(text, runs, &highlights, canvas.ctx));
            }
            drawn.push(DrawnRow { section: position.section, rows: Rc::clone(&rows), index: position.row, area: at });
            position.row += 1;
            if position.row >= rows.len() {
                position = RowPosition { section: position.section + 1, row: 0 };
                if position.section >= source.section_count() {
                    break;
                }
                highlights = self.highlights_in(position.section);
            }
        }
        let (above, below) = (top != RowPosition::default(), position.section < source.section_count());
        canvas.scroll_markers(Rect { width: area.width, ..body }, above, below);
        drawn
    }

    fn highlights_in(&self, section: usize) -> Vec<Highlight> {
        let start = self.matches.partition_point(|found| found.section < section);
        let matches = self.matches.iter().enumerate().skip(start);
        let here = matches.take_while(|(_, found)| found.section == section);
        here.map(|(at, found)| Highlight { range: found.range.clone(), current: self.current == Some(at) }).collect()
    }

    fn view_search_bar(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool, count_suffix: &str) {
        let count =
            if self.has_query() { format!(" {}{count_suffix}", self.match_count_label()) } else { String::new() };
        let width = u16::try_from(text::width(&count)).unwrap_or(u16::MAX).min(area.width / 2);
        let line = Rect { width: area.width - width, ..area };
        self.query.view("/", line, canvas, focused && self.typing);
        canvas.line(Rect { x: line.right(), width, ..area }, Line::styled(count, canvas.ctx.theme.dim));
    }

    /// Updates the viewport. If the text must be rewrapped, the passage at the top of the screen stays at the top.
    fn resize(&self, source: &impl Source, body: Rect, plain: bool) {
        let viewport = Viewport { width: body.width.into(), height: body.height.into(), plain };
        let before = self.viewport.replace(viewport);
        if (before.width, before.plain) == (viewport.width, viewport.plain) {
            return;
        }
        let position = self.position.get();
        let laid_out = std::mem::take(&mut *self.laid_out.borrow_mut());
        let start = laid_out.get(&position.section).and_then(|rows| rows.get(position.row)).and_then(Row::start);
        if let Some(start) = start {
            let row = ink::row_of(&self.rows(source, position.section), start);
            self.position.set(RowPosition { row, ..position });
        }
    }
}
