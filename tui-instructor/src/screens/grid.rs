//! A table widget whose columns are defined by the server. The columns may not all fit on the screen.
//!
//! The name column is fixed, and the other columns scroll horizontally to follow the selection. Only the visible cells
//! are rendered.

use std::cell::{Cell, RefCell};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::Range;

use crossterm::event::{KeyCode, KeyEvent, MouseEvent, MouseEventKind};
use lectern_tui_kit::action::{Action, BACK, FILTER, SORT};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::cursor::Cursor;
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::actions::{LEFT, RIGHT};

/// The space between two columns.
const GAP: u16 = 2;
/// The width of the pointer that marks the selected row.
const POINTER_WIDTH: u16 = 2;

/// The maximum width of the name column.
const MAX_NAME_WIDTH: u16 = 28;
/// The width of the percentage bar next to each name.
const BAR_WIDTH: u16 = 10;
/// The minimum table width at which the bars are shown.
const MIN_WIDTH_FOR_BAR: u16 = 96;
/// A cell is highlighted as good if its value reaches this percentage of the column's maximum.
const HIGH_PERCENT: i64 = 90;

/// Describes a value column of the grid.
#[derive(Clone, Debug)]
pub struct GridColumn {
    /// The column header.
    pub title: String,
    /// The value of a perfect score, or 0 if the column has no maximum.
    pub max_value: i64,
    /// Formats the column's mean.
    pub format_mean: fn(i64) -> String,
    /// If true, the column is hidden until at least one of its cells has a value.
    pub is_hidden_while_empty: bool,
}

/// The content of a grid cell.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct GridCell {
    /// The text to display.
    pub text: String,
    /// Determines the cell's style.
    pub kind: CellKind,
}

/// The kind of value in a cell, which determines its style.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CellKind {
    /// An ordinary value.
    #[default]
    Plain,
    /// An unimportant value, drawn dimmed.
    Quiet,
    /// A cell that needs action, such as a submission to grade.
    ToDo,
    /// A problem, such as missing work.
    Bad,
}

/// Provides the data for one row of the grid.
pub trait GridRow {
    /// Returns the row's unique key. The selection follows this key when rows move.
    fn key(&self) -> &str;

    /// Returns the text of the name column, truncated to `width`.
    fn name(&self, width: usize, ellipsis: &str) -> String;

    /// Returns the text used to sort by name and to match the filter.
    fn search_text(&self) -> String;

    /// Returns the cell in a value column. Column 0 is the first column after the name.
    fn cell(&self, column: usize) -> GridCell;

    /// Returns a cell's numeric value, used for sorting and for the mean. `None` sorts below every value.
    fn value(&self, column: usize) -> Option<i64>;

    /// Returns false if the column's mean leaves out this row's value.
    fn counts_in_mean(&self, _column: usize) -> bool {
        true
    }

    /// Returns the value of the bar next to the name, in hundredths of a percent.
    fn bar_percent(&self) -> Option<i64>;
}

/// A sortable, filterable table with a fixed name column and horizontally scrolling value columns.
pub struct Grid<R> {
    columns: Vec<GridColumn>,
    /// The indexes of the columns that aren't hidden.
    visible_columns: Vec<usize>,
    /// The cached mean of each column over the filtered rows. Calculated on the first draw after the rows change.
    means: RefCell<BTreeMap<usize, Option<i64>>>,
    rows: Vec<R>,
    /// The indexes of the rows that match the filter, in display order.
    shown_rows: Vec<usize>,
    /// The selected row, as an index into `shown_rows`.
    cursor: Cursor,
    column: usize,
    /// The sort column and whether the order is descending. Here, column 0 is the name column.
    sorting: Option<(usize, bool)>,
    filter: LineInput,
    filtering: bool,
    /// The position of the leftmost value column on the screen. Set while drawing.
    first_column: Cell<usize>,
    /// The x coordinate where the value columns start, and the width of each. Set while drawing.
    drawn_columns: Cell<(u16, u16)>,
}

impl<R> Default for Grid<R> {
    fn default() -> Self {
        Self {
            columns: Vec::new(),
            visible_columns: Vec::new(),
            means: RefCell::default(),
            rows: Vec::new(),
            shown_rows: Vec::new(),
            cursor: Cursor::default(),
            column: 0,
            sorting: None,
            filter: LineInput::default(),
            filtering: false,
            first_column: Cell::default(),
            drawn_columns: Cell::default(),
        }
    }
}

impl<R: GridRow> Grid<R> {
    /// Returns the value columns, which exclude the name column.
    pub fn columns(&self) -> &[GridColumn] {
        &self.columns
    }

    /// Replaces the value columns.
    pub fn set_columns(&mut self, columns: Vec<GridColumn>) {
        self.column = self.column.min(columns.len().saturating_sub(1));
        self.columns = columns;
        self.rearrange();
    }

    /// Returns all rows in insertion order, ignoring the filter and sorting.
    pub fn rows(&self) -> &[R] {
        &self.rows
    }

    /// Returns all rows for editing. The caller must not change the rows' keys or reorder the rows.
    pub fn rows_mut(&mut self) -> &mut [R] {
        &mut self.rows
    }

    /// Returns the rows that match the filter, in display order.
    pub fn shown_rows(&self) -> impl Iterator<Item = &R> {
        self.shown_rows.iter().filter_map(|at| self.rows.get(*at))
    }

    /// Replaces the rows in the range `old` with `rows`, keeping the selection, filter and sort order.
    pub fn replace(&mut self, old: Range<usize>, rows: Vec<R>) {
        let key = self.selected().map(|row| row.key().to_owned());
        drop(self.rows.splice(old, rows));
        self.arrange(key);
    }

    /// Returns the selected row, or `None` if no rows are shown.
    pub fn selected(&self) -> Option<&R> {
        self.shown_rows.get(self.cursor.selected()).and_then(|index| self.rows.get(*index))
    }

    /// Returns the rows currently on the screen, as indexes into `rows`.
    pub fn on_screen(&self) -> &[usize] {
        &self.shown_rows[self.cursor.on_screen(self.shown_rows.len())]
    }

    /// Returns the index of the selected column. Column 0 is the first column after the name.
    pub fn column(&self) -> usize {
        self.column
    }

    fn arrange(&mut self, key: Option<String>) {
        let query = text::folded(self.filter.text());
        let rows = &self.rows;
        let matches_filter = |row: &R| query.is_empty() || text::folded(&row.search_text()).contains(&query);
        let mut shown: Vec<usize> = (0..rows.len()).filter(|at| matches_filter(&rows[*at])).collect();
        let order = |at: usize, column: usize| rows[at].value(column - 1);
        match self.sorting {
            None => {}
            Some((0, _)) => shown.sort_by_cached_key(|at| text::folded(&rows[*at].search_text())),
            Some((column, true)) => shown.sort_by_cached_key(|at| Reverse(order(*at, column))),
            Some((column, false)) => shown.sort_by_cached_key(|at| order(*at, column)),
        }
        self.shown_rows = shown;
        self.means.borrow_mut().clear();
        let rows = &self.rows;
        let is_visible =
            |at: &usize| !self.columns[*at].is_hidden_while_empty || rows.iter().any(|row| row.value(*at).is_some());
        self.visible_columns = (0..self.columns.len()).filter(is_visible).collect();
        self.column = self.visible_columns.get(self.column_position()).copied().unwrap_or(0);
        let found = key.and_then(|key| self.shown_rows.iter().position(|at| self.rows[*at].key() == key));
        self.cursor.select(found.unwrap_or(self.cursor.selected()), self.shown_rows.len());
    }

    /// Returns the selected column's position among the visible columns. If the selected column is hidden, returns the
    /// position of the next visible column.
    fn column_position(&self) -> usize {
        self.visible_columns.partition_point(|at| *at < self.column).min(self.visible_columns.len().saturating_sub(1))
    }

    fn move_column(&mut self, step: isize) {
        let position =
            self.column_position().saturating_add_signed(step).min(self.visible_columns.len().saturating_sub(1));
        self.column = self.visible_columns.get(position).copied().unwrap_or(0);
    }

    /// Returns the mean of a column. Only rows that match the filter and have a value in that column are included.
    fn mean(&self, column: usize) -> Option<i64> {
        *self.means.borrow_mut().entry(column).or_insert_with(|| {
            let rows = self.shown_rows().filter(|row| row.counts_in_mean(column));
            let values: Vec<i128> = rows.filter_map(|row| row.value(column)).map(i128::from).collect();
            let count = i128::try_from(values.len()).ok().filter(|count| *count > 0)?;
            i64::try_from((2 * values.iter().sum::<i128>() + count).div_euclid(2 * count)).ok()
        })
    }

    fn rearrange(&mut self) {
        let key = self.selected().map(|row| row.key().to_owned());
        self.arrange(key);
    }

    fn move_by(&mut self, rows: isize) {
        self.cursor.move_by(rows, self.shown_rows.len());
    }

    /// Cycles the sort order: descending by the selected column, then ascending, then by name.
    fn cycle_sort(&mut self) {
        let selected = self.column + 1;
        self.sorting = match self.sorting {
            Some((column, true)) if column == selected => Some((selected, false)),
            Some((column, false)) if column == selected => Some((0, false)),
            _ => Some((selected, true)),
        };
        self.rearrange();
    }

    /// Returns the column at the screen coordinate `x`. If `x` is within the name column, returns the selected column.
    fn column_at(&self, x: u16) -> usize {
        let (start, cell_width) = self.drawn_columns.get();
        let after_names = x.checked_sub(start).map(|x| self.first_column.get() + usize::from(x / (cell_width + GAP)));
        after_names.and_then(|position| self.visible_columns.get(position)).copied().unwrap_or(self.column)
    }

    /// Returns the range of non-hidden columns that fit on the screen, and the width of each column.
    fn on_screen_columns(&self, width: u16) -> (Range<usize>, u16) {
        let widest = self.columns.iter().map(|column| text::width(&column.title)).max().unwrap_or(0);
        let cell_width = u16::try_from(widest).unwrap_or(u16::MAX).clamp(8, 12);
        let fits = usize::from(width / (cell_width + GAP)).max(1);
        let (count, selected) = (self.visible_columns.len(), self.column_position());
        let lowest = (selected + 1).saturating_sub(fits);
        let first = self.first_column.get().clamp(lowest, selected.max(lowest)).min(count.saturating_sub(fits));
        self.first_column.set(first);
        (first..(first + fits).min(count), cell_width)
    }

    /// Draws the grid, or the `empty` message if it has no rows.
    pub fn view(&self, empty: &str, area: Rect, canvas: &mut Canvas<'_>) {
        let with_filter = self.filtering || !self.filter.text().is_empty();
        let filter = Rect { y: area.bottom().saturating_sub(1), height: area.height.min(1), ..area };
        let area = if with_filter { Rect { height: area.height.saturating_sub(1), ..area } } else { area };
        if with_filter {
            self.filter.view("/", filter, canvas, self.filtering);
        }
        if self.shown_rows.is_empty() {
            self.cursor.hide();
            let notice =
                if self.rows.is_empty() { empty } else { "No student has this in their name, username or id." };
            return canvas.lines(area, text::wrapped(notice, area.width, canvas.ctx.theme.dim));
        }
        let bar = if area.width >= MIN_WIDTH_FOR_BAR && !canvas.ctx.plain { BAR_WIDTH + GAP } else { 0 };
        let min_name_width = (area.width / 3).clamp(10, MAX_NAME_WIDTH).min(area.width);
        let (columns, cell_width) =
            self.on_screen_columns(area.width.saturating_sub(min_name_width + POINTER_WIDTH + bar));
        // The name column gets the space left over by the value columns.
        let taken = u16::try_from(columns.len()).unwrap_or(u16::MAX).saturating_mul(cell_width + GAP);
        let name = area
            .width
            .saturating_sub(taken.saturating_add(POINTER_WIDTH + bar))
            .min(MAX_NAME_WIDTH)
            .max(min_name_width);
        let layout = RowLayout { columns, name, bar, cell_width };
        self.view_header(area, &layout, canvas);
        let with_mean = self.shown_rows.len() > 1 && area.height >= 8;
        let body = Rect {
            y: area.y.saturating_add(1),
            height: area.height.saturating_sub(if with_mean { 2 } else { 1 }),
            ..area
        };
        self.drawn_columns.set((area.x + POINTER_WIDTH + name + bar, cell_width));
        let window = self.cursor.window(body, self.shown_rows.len());
        canvas.scroll_markers(body, window.start > 0, window.end < self.shown_rows.len());
        let below = u16::try_from(window.len()).unwrap_or(u16::MAX).min(body.height);
        for (row, at) in body.rows().zip(window) {
            self.view_row(row, at, &layout, canvas);
        }
        if with_mean {
            self.view_mean(Rect { y: body.y + below, height: 1, ..area }, &layout, canvas);
        }
    }

    /// Draws the row of column means.
    fn view_mean(&self, area: Rect, layout: &RowLayout, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let mut line = text::pad("  mean", usize::from(layout.name + POINTER_WIDTH + layout.bar), ctx.glyphs.ellipsis);
        for column in &self.visible_columns[layout.columns.clone()] {
            let label = self.mean(*column).map(self.columns[*column].format_mean).unwrap_or_default();
            line += &text::pad_left(&label, layout.cell_width.into(), ctx.glyphs.ellipsis);
            line += "  ";
        }
        canvas.line(area, Line::styled(line, ctx.theme.title));
    }

    fn view_header(&self, area: Rect, layout: &RowLayout, canvas: &mut Canvas<'_>) {
        let (ctx, RowLayout { columns, name, bar, cell_width }) = (canvas.ctx, layout);
        let sort_arrow = |column: usize| match self.sorting {
            Some((sorted, descending)) if sorted == column => {
                if descending {
                    ctx.glyphs.descending
                } else {
                    ctx.glyphs.ascending
                }
            }
            _ => "",
        };
        let mut spans = vec![Span::styled(
            text::pad(
                &format!("  student{}", sort_arrow(0)),
                usize::from(name + bar + POINTER_WIDTH),
                ctx.glyphs.ellipsis,
            ),
            ctx.theme.title,
        )];
        for at in &self.visible_columns[columns.clone()] {
            let title = format!("{}{}", self.columns[*at].title, sort_arrow(at + 1));
            let style = if *at == self.column { ctx.theme.accent } else { ctx.theme.title };
            spans.push(Span::styled(text::pad_left(&title, (*cell_width).into(), ctx.glyphs.ellipsis), style));
            spans.push(Span::raw("  "));
        }
        let more = (columns.start > 0, columns.end < self.visible_columns.len());
        canvas.line(area, Line::from(spans));
        let width = 1.min(area.width);
        if more.1 {
            let edge = Rect { x: area.right() - width, width, ..area };
            canvas.line(edge, Line::styled(">", ctx.theme.dim));
        }
        if more.0 {
            let edge = Rect { x: area.x + name + bar + 1, width, ..area };
            canvas.line(edge, Line::styled("<", ctx.theme.dim));
        }
    }

    fn view_row(&self, area: Rect, at: usize, layout: &RowLayout, canvas: &mut Canvas<'_>) {
        let (ctx, RowLayout { columns, name, bar, cell_width }) = (canvas.ctx, layout);
        let row = &self.rows[self.shown_rows[at]];
        let selected = at == self.cursor.selected();
        let pointer = if selected { ctx.glyphs.pointer } else { "" };
        // Leave a space after the name, because the next cell may fill its whole width.
        let width = usize::from(*name).saturating_sub(1);
        let mut spans = vec![
            Span::raw(text::pad(pointer, 2, "")),
            Span::raw(text::pad(&row.name(width, ctx.glyphs.ellipsis), width, "")),
            Span::raw(" "),
        ];
        if *bar > 0 {
            spans.extend(bar_spans(row.bar_percent(), ctx));
        }
        for column in &self.visible_columns[columns.clone()] {
            let grid_cell = row.cell(*column);
            let max_value = self.columns[*column].max_value;
            let is_high = max_value > 0
                && row
                    .value(*column)
                    .is_some_and(|value| value.saturating_mul(100) >= max_value.saturating_mul(HIGH_PERCENT));
            let mut style = match grid_cell.kind {
                CellKind::Plain if is_high => ctx.theme.good,
                CellKind::Plain => ctx.theme.text,
                CellKind::Quiet => ctx.theme.dim,
                CellKind::ToDo => ctx.theme.accent,
                CellKind::Bad => ctx.theme.bad,
            };
            if selected && *column == self.column {
                style = ctx.theme.selected;
            }
            spans.push(Span::styled(text::pad_left(&grid_cell.text, (*cell_width).into(), ctx.glyphs.ellipsis), style));
            spans.push(Span::raw("  "));
        }
        canvas.line(area, Line::from(spans));
        if selected {
            canvas.style(area, ctx.theme.selected_unfocused);
        }
    }
}

/// The layout of a row: the range of visible columns on the screen, and the widths of the name, bar and cells.
struct RowLayout {
    columns: Range<usize>,
    name: u16,
    bar: u16,
    cell_width: u16,
}

/// Renders a percentage bar ten cells wide, followed by the column gap.
fn bar_spans(percent: Option<i64>, ctx: &RenderContext) -> [Span<'static>; 3] {
    let cells = usize::from(BAR_WIDTH);
    let filled = percent.map(|percent| usize::try_from((percent + 500) / 1_000).unwrap_or(0).min(cells));
    let rest = filled.map_or(0, |filled| cells - filled);
    let style =
        if percent.is_some_and(|percent| percent >= HIGH_PERCENT * 100) { ctx.theme.good } else { ctx.theme.text };
    [
        Span::styled(ctx.glyphs.full.repeat(filled.unwrap_or(0)), style),
        Span::styled(ctx.glyphs.empty.repeat(rest), ctx.theme.border),
        Span::raw(" ".repeat(usize::from(GAP) + if filled.is_none() { cells } else { 0 })),
    ]
}

impl<R: GridRow> Part for Grid<R> {
    /// Handles an action from the `LIST` or `GRADEBOOK` group.
    fn act(&mut self, action: &Action) -> bool {
        match *action {
            LEFT => self.move_column(-1),
            RIGHT => self.move_column(1),
            SORT => self.cycle_sort(),
            FILTER => self.filtering = true,
            BACK if self.filtering || !self.filter.text().is_empty() => {
                self.filtering = false;
                self.filter.set("");
                self.rearrange();
            }
            _ => return self.cursor.act(action, self.shown_rows.len()),
        }
        true
    }

    /// Returns true while the user is typing a filter.
    fn text_focus(&self) -> bool {
        self.filtering
    }

    /// Handles a key press while the user is typing a filter.
    fn key(&mut self, key: KeyEvent) -> Outcome {
        if !self.filtering {
            return Outcome::Ignored;
        }
        match (key.code, self.filter.key(key)) {
            (KeyCode::Down, _) => self.move_by(1),
            (KeyCode::Up, _) => self.move_by(-1),
            (_, Outcome::Chosen) => self.filtering = false,
            (_, Outcome::Left) => drop(self.act(&BACK)),
            _ => self.rearrange(),
        }
        Outcome::Changed
    }

    /// Pastes text into the filter, if it is being edited.
    fn paste(&mut self, pasted: &str) {
        if self.filtering {
            self.filter.paste(pasted);
            self.rearrange();
        }
    }

    /// The mouse wheel moves through the rows. A click selects a cell, or returns `Outcome::Chosen` if the cell was
    /// already selected.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        let outcome = self.cursor.mouse(event, self.shown_rows.len());
        if outcome.was_used() && matches!(event.kind, MouseEventKind::Down(_)) {
            let column = self.column_at(event.column);
            if std::mem::replace(&mut self.column, column) != column {
                return Outcome::Changed;
            }
        }
        outcome
    }
}

#[cfg(test)]
#[path = "grid_tests.rs"]
mod tests;
