//! A table widget with filtering and sorting. It keeps its selection when the rows are reloaded, and only reads the
//! visible rows when drawing.
//!
//! ```
//! use lectern_tui_kit::widgets::table::{Column, Table, Width};
//! use ratatui::text::Line;
//!
//! let columns = vec![
//!     Column::new("name", Width::Fill(1), |row: &(u32, String), _| Line::raw(row.1.clone())),
//!     Column::new("points", Width::Fixed(6), |row: &(u32, String), _| Line::raw(row.0.to_string())).right().drop_order(1).sorted_by(|a, b| a.0.cmp(&b.0)),
//! ];
//! let mut table = Table::new(columns, |row: &(u32, String)| row.1.clone(), "Nobody is here yet.");
//! table.set_rows(vec![(3, "ada".into()), (5, "bob".into())]);
//! assert_eq!(table.selected().map(|row| row.0), Some(3));
//! ```

mod column;
mod details;
mod print;
mod sort_key;
#[cfg(test)]
mod tests;
mod timing;
mod view;

use std::cell::{Cell, RefCell};
use std::cmp::Ordering;
use std::collections::BTreeSet;

pub use column::{Column, Width};
use crossterm::event::{KeyCode, KeyEvent, MouseButton, MouseEvent, MouseEventKind};
pub use print::print;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::text::Line;
pub use timing::Timing;

use super::cursor::Cursor;
use super::line::LineInput;
use super::{Outcome, Part};
use crate::action::{Action, BACK, FILTER, SORT};
use crate::render_context::{Purpose, RenderContext};
use crate::text;
use crate::theme::ThemeName;

type RowStyleFn<R> = Box<dyn Fn(&R, &RenderContext) -> Style>;
/// Decides whether a row is shown.
pub type Restriction<R> = Box<dyn Fn(&R) -> bool>;

/// The column that the table is sorted by, and the direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Sorting {
    column: usize,
    descending: bool,
}

/// A sortable, filterable table with rows of type `R`.
pub struct Table<R> {
    columns: Vec<Column<R>>,
    key: Box<dyn Fn(&R) -> String>,
    empty: String,
    row_style: Option<RowStyleFn<R>>,
    timing: Option<timing::TimingFn<R>>,
    /// In a queue, returns true for the rows that wait for the user.
    is_pending: Option<fn(&R) -> bool>,
    /// Ranks the rows of a table without dates. A live table opens on the first row with the lowest rank.
    opening_rank: Option<fn(&R) -> u8>,
    /// Returns extra text for the filter to search, in addition to the row's cells.
    extra_filter_text: fn(&R) -> String,
    /// Hides rows, in addition to the filter that the user types.
    restriction: Option<Restriction<R>>,
    rows: Vec<R>,
    /// The indexes of the `rows` that match the filter, in display order.
    shown: Vec<usize>,
    /// The selection, as a position in `shown`.
    cursor: Cursor,
    /// The keys of the rows that the user has marked for an action on several rows.
    marks: BTreeSet<String>,
    sorting: Option<Sorting>,
    filter: LineInput,
    filtering: bool,
    has_headings: bool,
    /// The [folded](text::folded) text of each row, which the filter searches. The list stays empty until a filter is
    /// used.
    filter_texts: Vec<String>,
    /// The render context of the last frame, so that the filter sees cells as they were displayed.
    ctx: RefCell<RenderContext>,
    /// Where the last frame drew each heading, with the index of its column.
    headings: RefCell<Vec<(Rect, usize)>>,
    /// The indexes of the columns that the last frame left out.
    hidden_columns: RefCell<Vec<usize>>,
    /// Whether the last frame cut or dropped a column with content.
    hides_content: Cell<bool>,
}

impl<R> Table<R> {
    /// Creates an empty table. `key` identifies a row, so that the row stays selected when it moves. The message
    /// `empty` is shown when there are no rows.
    pub fn new(columns: Vec<Column<R>>, key: impl Fn(&R) -> String + 'static, empty: impl Into<String>) -> Self {
        Self {
            columns,
            key: Box::new(key),
            empty: empty.into(),
            row_style: None,
            timing: None,
            is_pending: None,
            opening_rank: None,
            extra_filter_text: |_| String::new(),
            restriction: None,
            rows: Vec::new(),
            shown: Vec::new(),
            cursor: Cursor::default(),
            marks: BTreeSet::new(),
            sorting: None,
            filter: LineInput::default(),
            filtering: false,
            has_headings: true,
            filter_texts: Vec::new(),
            ctx: RefCell::new(RenderContext::new(ThemeName::Mono, false)),
            headings: RefCell::default(),
            hidden_columns: RefCell::default(),
            hides_content: Cell::new(false),
        }
    }

    /// Sets a function that styles each row, e.g. to make unread rows bold.
    #[must_use]
    pub fn row_style(mut self, style: impl Fn(&R, &RenderContext) -> Style + 'static) -> Self {
        self.row_style = Some(Box::new(style));
        self
    }

    /// Hides the column headings unless the user sorts the table. For short lists whose cells explain themselves.
    #[must_use]
    pub fn without_headings(mut self) -> Self {
        self.has_headings = false;
        self
    }

    /// Adds extra text for the filter to search in each row, such as an id that no column shows.
    #[must_use]
    pub fn extra_filter_text(mut self, text_fn: fn(&R) -> String) -> Self {
        self.extra_filter_text = text_fn;
        self
    }

    /// Shows only the rows that `restriction` accepts, or all rows if it is `None`.
    pub fn restrict(&mut self, restriction: Option<Restriction<R>>) {
        self.restriction = restriction;
        self.refilter();
    }

    pub(super) fn typed_filter(&self) -> &str {
        self.filter.text()
    }

    /// Sets the message shown when there are no rows.
    pub fn set_empty_message(&mut self, message: &str) {
        message.clone_into(&mut self.empty);
    }

    /// Replaces the rows. Keeps the filter, the sort order and the selection.
    pub fn set_rows(&mut self, rows: Vec<R>) {
        let key = self.selected().map(|row| (self.key)(row));
        self.rows = rows;
        self.filter_texts.clear();
        self.filter_and_sort(key);
    }

    /// Returns all rows, ignoring the filter and the sort order.
    pub fn rows(&self) -> &[R] {
        &self.rows
    }

    /// Returns the rows that match the filter, in display order.
    pub fn shown(&self) -> impl Iterator<Item = &R> {
        self.shown.iter().filter_map(|index| self.rows.get(*index))
    }

    /// Returns the number of rows that match the filter.
    pub fn shown_count(&self) -> usize {
        self.shown.len()
    }

    /// Returns the selected row, if any.
    pub fn selected(&self) -> Option<&R> {
        self.shown.get(self.cursor.selected()).and_then(|index| self.rows.get(*index))
    }

    /// Returns the index of the selected row in display order.
    pub fn position(&self) -> usize {
        self.cursor.selected()
    }

    /// Selects the row with the given key. Returns false if the row doesn't exist or is filtered out.
    pub fn select_key(&mut self, key: &str) -> bool {
        let found = self.shown.iter().position(|index| (self.key)(&self.rows[*index]) == key);
        self.cursor.select(found.unwrap_or(self.cursor.selected()), self.shown.len());
        found.is_some()
    }

    /// Returns the keys of all rows, ignoring the filter.
    pub fn keys(&self) -> BTreeSet<String> {
        self.rows.iter().map(|row| (self.key)(row)).collect()
    }

    /// Selects the first row whose key is not among `earlier`, if there is one.
    pub(super) fn select_added(&mut self, earlier: &BTreeSet<String>) {
        let added = self.shown().position(|row| !earlier.contains(&(self.key)(row)));
        if let Some(position) = added {
            self.cursor.select(position, self.shown.len());
        }
    }

    /// Moves the selection by the given number of rows. Negative values move up.
    pub fn move_by(&mut self, rows: isize) {
        self.cursor.move_by(rows, self.shown.len());
    }

    /// Marks or unmarks the selected row, and moves down.
    pub fn toggle_mark(&mut self) {
        let Some(key) = self.selected().map(|row| (self.key)(row)) else { return };
        if !self.marks.remove(&key) {
            self.marks.insert(key);
        }
        self.move_by(1);
    }

    /// Unmarks all rows.
    pub fn clear_marks(&mut self) {
        self.marks.clear();
    }

    /// Returns the marked rows, including those that the filter hides.
    pub fn marked(&self) -> Vec<&R> {
        self.rows.iter().filter(|row| self.is_marked(row)).collect()
    }

    /// Returns the rows that an action applies to: the marked rows, or else the selected row.
    pub fn targets(&self) -> Vec<&R> {
        let marked = self.marked();
        if marked.is_empty() { self.selected().into_iter().collect() } else { marked }
    }

    fn is_marked(&self, row: &R) -> bool {
        !self.marks.is_empty() && self.marks.contains(&(self.key)(row))
    }

    fn refilter(&mut self) {
        let key = self.selected().map(|row| (self.key)(row));
        self.filter_and_sort(key);
    }

    /// Filters and sorts the rows, then reselects the row whose key is `selected`.
    fn filter_and_sort(&mut self, selected: Option<String>) {
        let query = text::folded(self.filter.text());
        let mut shown: Vec<usize> = if query.is_empty() {
            (0..self.rows.len()).collect()
        } else {
            self.cache_filter_texts();
            (0..self.rows.len()).filter(|index| self.filter_texts[*index].contains(&query)).collect()
        };
        if let Some(accepts) = &self.restriction {
            shown.retain(|index| accepts(&self.rows[*index]));
        }
        if let Some(sorting) = self.sorting {
            self.sort(&mut shown, sorting);
        }
        self.shown = shown;
        if !selected.is_some_and(|key| self.select_key(&key)) {
            // The selected row is gone, so keep the cursor's position, clamped to the remaining rows.
            self.cursor.move_by(0, self.shown.len());
        }
    }

    /// Sorts indexes of rows. Equal rows keep their order.
    fn sort(&self, indexes: &mut [usize], sorting: Sorting) {
        let column = &self.columns[sorting.column];
        let directed = |order: Ordering| if sorting.descending { order.reverse() } else { order };
        if let Some(order) = &column.order {
            return indexes.sort_by(|a, b| directed(order(&self.rows[*a], &self.rows[*b])));
        }

        let ctx = RenderContext { purpose: Purpose::Sorting, ..self.ctx.borrow().clone() };
        let keys: Vec<_> = self.rows.iter().map(|row| sort_key::of(&plain_text(&(column.cell)(row, &ctx)))).collect();
        indexes.sort_by(|a, b| directed(keys[*a].cmp(&keys[*b])));
    }

    /// Sorts by a column: first ascending, then descending, and then in the original order again.
    fn sort_by_column(&mut self, column: usize) {
        self.sorting = match self.sorting.filter(|sorting| sorting.column == column) {
            None => Some(Sorting { column, descending: false }),
            Some(Sorting { descending: false, .. }) => Some(Sorting { column, descending: true }),
            Some(_) => None,
        };
        self.show_new_order();
    }

    /// Applies the sort order that the user has chosen, and selects the first row.
    fn show_new_order(&mut self) {
        self.filter_and_sort(None);
        self.cursor.select(0, self.shown.len());
    }

    /// Returns the indexes of the visible columns that the sort key goes through.
    fn sortable_columns(&self) -> Vec<usize> {
        let hidden = self.hidden_columns.borrow();
        (0..self.columns.len()).filter(|at| self.columns[*at].order.is_some() && !hidden.contains(at)).collect()
    }

    /// Caches each row's text, rendered with the last frame's context. This avoids rebuilding the text on every
    /// keystroke in the filter.
    fn cache_filter_texts(&mut self) {
        if self.filter_texts.len() == self.rows.len() {
            return;
        }
        let ctx = self.ctx.borrow();
        let cells = |row: &R| {
            self.columns.iter().map(|column| plain_text(&(column.cell)(row, &ctx)) + "\n").collect::<String>()
        };
        self.filter_texts =
            self.rows.iter().map(|row| text::folded(&(cells(row) + &(self.extra_filter_text)(row)))).collect();
    }

    /// Switches to the next sort order. The rows are sorted by each visible column in turn, first ascending and then
    /// descending. After the last column, the rows return to their original order.
    fn sort_next(&mut self) {
        let sortable = self.sortable_columns();
        if sortable.is_empty() && self.sorting.is_none() {
            return;
        }

        self.sorting = match self.sorting {
            Some(Sorting { column, descending: false }) if sortable.contains(&column) => {
                Some(Sorting { column, descending: true })
            }
            Some(Sorting { column, .. }) => {
                sortable.iter().find(|at| **at > column).map(|at| Sorting { column: *at, descending: false })
            }
            None => sortable.first().map(|at| Sorting { column: *at, descending: false }),
        };
        self.show_new_order();
    }
}

impl<R> Part for Table<R> {
    /// Handles an action of the `LIST` group. Esc clears the filter, then the marks. The screen must handle [`crate::action::OPEN`]
    /// itself.
    fn act(&mut self, action: &Action) -> bool {
        match *action {
            FILTER => {
                self.filtering = true;
                // Drop the cached text, since relative times may have changed.
                self.filter_texts.clear();
            }
            SORT => self.sort_next(),
            BACK if self.filtering || !self.filter.text().is_empty() => {
                self.filtering = false;
                self.filter.set("");
                self.refilter();
            }
            BACK if !self.marked().is_empty() => self.clear_marks(),
            _ => return self.cursor.act(action, self.shown.len()),
        }
        true
    }

    /// Returns true while the user is typing a filter.
    fn text_focus(&self) -> bool {
        self.filtering
    }

    /// Edits the filter. Enter confirms the filter and returns the focus to the rows. Up and Down move the selection
    /// even during editing.
    fn key(&mut self, key: KeyEvent) -> Outcome {
        if !self.filtering {
            return Outcome::Ignored;
        }
        match key.code {
            KeyCode::Down => self.move_by(1),
            KeyCode::Up => self.move_by(-1),
            _ => match self.filter.key(key) {
                Outcome::Chosen => self.filtering = false,
                Outcome::Left => drop(self.act(&BACK)),
                Outcome::Changed => self.refilter(),
                Outcome::Ignored => return Outcome::Ignored,
            },
        }
        Outcome::Changed
    }

    /// Pastes into the filter.
    fn paste(&mut self, pasted: &str) {
        if self.filtering {
            self.filter.paste(pasted);
            self.refilter();
        }
    }

    /// The wheel moves the selection while the pointer is over the rows. A click selects a row, and a click on the
    /// selected row opens it. A click on a heading sorts by its column.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        let at = Position::new(event.column, event.row);
        let heading = self.headings.get_mut().iter().find(|(area, _)| area.contains(at)).map(|(_, column)| *column);
        if let (Some(column), MouseEventKind::Down(MouseButton::Left)) = (heading, event.kind) {
            self.sort_by_column(column);
            return Outcome::Changed;
        }
        self.cursor.mouse(event, self.shown.len())
    }
}

fn plain_text(line: &Line<'_>) -> String {
    line.spans.iter().map(|span| span.content.as_ref()).collect()
}
