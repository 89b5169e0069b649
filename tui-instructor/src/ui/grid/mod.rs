//! A table widget whose columns are defined by the server. The columns may not all fit on the screen.
//!
//! The name column is fixed, and so is the first value column if there is room. The others scroll horizontally to follow
//! the selection. Only the visible cells are rendered.

mod shape;

use std::cell::{Cell, RefCell};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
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

use crate::ui::keys::{FIRST_COLUMN, LAST_COLUMN, LEFT, PAGE_LEFT, PAGE_RIGHT, RIGHT, SECTION_FILTER, SELECT_ROW};
use shape::Shape;

const GAP: u16 = 2;
/// The width of the pointer that marks the selected row.
const POINTER_WIDTH: u16 = 2;

const MAX_NAME_WIDTH: u16 = 28;
/// The width of the percentage bar next to each name.
const BAR_WIDTH: u8 = 10;
/// The minimum table width at which the bars are shown.
const MIN_WIDTH_FOR_BAR: u16 = 96;
/// The minimum table width at which ids and sections are shown.
const MIN_WIDTH_FOR_DETAILS: u16 = 140;
/// The minimum table width at which the first value column stays in place.
const MIN_WIDTH_FOR_PINNING: u16 = 70;
/// The maximum width of a row's id and section.
const MAX_DETAILS_WIDTH: u16 = 26;
/// The number of rows to measure when sizing the name and details columns. The limit keeps drawing fast in a large
/// course.
const MEASURED_ROWS: usize = 100;
/// A cell is highlighted as good if its value reaches this percentage of the column's maximum.
const HIGH_PERCENT: i64 = 90;
/// Values below this percentage of their maximum are highlighted as low.
const LOW_PERCENT: i64 = 60;

/// Describes a value column of the grid.
#[derive(Clone, Debug)]
pub struct GridColumn {
    pub title: String,
    /// The value of a perfect score, or 0 if the column has no maximum.
    pub max_value: i64,
    pub format_mean: fn(i64) -> String,
    /// If true, the column is hidden until at least one of its cells has a value.
    pub is_hidden_while_empty: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct GridCell {
    pub text: String,
    /// Determines the cell's style.
    pub kind: CellKind,
}

/// The kind of value in a cell, which determines its style.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum CellKind {
    #[default]
    Plain,
    /// An unimportant value, drawn dimmed.
    Quiet,
    /// A cell that needs action, such as a submission to grade.
    ToDo,
    /// A problem, such as missing work.
    Bad,
}

pub trait GridRow {
    /// Returns the row's unique key. The selection follows this key when rows move.
    fn key(&self) -> &str;

    /// Returns the text of the name column, truncated to `width`.
    fn name(&self, width: usize, ellipsis: &str) -> String;

    /// Returns the text used to sort by name and to match the filter.
    fn search_text(&self) -> String;

    fn sections(&self) -> Vec<&str> {
        Vec::new()
    }

    /// Returns the text that a wide screen shows after the name.
    fn details(&self) -> String {
        String::new()
    }

    /// Returns the cell in a value column. Column 0 is the first column after the name.
    fn cell(&self, column: usize) -> GridCell;

    /// Returns a cell's numeric value, used for sorting and for the mean. Rows without one come last.
    fn value(&self, column: usize) -> Option<i64>;

    /// Returns false if the column's mean leaves out this row's value.
    fn counts_in_mean(&self, _column: usize) -> bool {
        true
    }

    /// Returns the value of the bar next to the name, in hundredths of a percent.
    fn bar_percent(&self) -> Option<i64>;
}

/// A sortable, filterable table with a fixed name column and horizontally scrolling value columns.
#[derive(Default)]
pub struct Grid<R> {
    columns: Vec<GridColumn>,
    /// The indexes of all columns, in display order.
    order: Vec<usize>,
    /// The indexes of the columns that aren't hidden, in display order.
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
    /// The number of columns that have scrolled out on the left. Set while drawing.
    scrolled: Cell<usize>,
    /// The number of value columns that don't scroll. Set while drawing.
    pinned: Cell<usize>,
    /// The x coordinate at which each column on the screen starts, and the column's index. Set while drawing.
    drawn_columns: RefCell<Vec<(u16, usize)>>,
    /// The widths of each column that has been drawn. They never shrink, so that columns don't jump while scrolling.
    shapes: RefCell<BTreeMap<usize, Shape>>,
    /// The section whose rows are shown, or `None` for all rows.
    section: Option<String>,
    /// The keys of the rows that the user has marked.
    marks: BTreeSet<String>,
    /// Cells to draw instead of the rows' own, by row key and column.
    pub overlays: BTreeMap<(String, usize), GridCell>,
}

impl<R: GridRow> Grid<R> {
    /// Returns the value columns, which exclude the name column.
    pub fn columns(&self) -> &[GridColumn] {
        &self.columns
    }

    /// Replaces the value columns. They are shown in the order of their `rank`. The selection and the sort order follow
    /// their column's title.
    pub fn set_columns<K: Ord>(&mut self, columns: Vec<GridColumn>, rank: impl Fn(usize) -> K) {
        let moved = |old: usize| {
            let title = &self.columns.get(old)?.title;
            (0..columns.len()).filter(|at| columns[*at].title == *title).min_by_key(|at| at.abs_diff(old))
        };
        self.column = moved(self.column).unwrap_or(self.column.min(columns.len().saturating_sub(1)));
        if let Some((sorted @ 1.., descending)) = self.sorting {
            self.sorting = moved(sorted - 1).map(|at| (at + 1, descending));
        }
        if columns.len() != self.columns.len() {
            self.shapes.borrow_mut().clear();
        }
        self.order = (0..columns.len()).collect();
        self.order.sort_by_cached_key(|at| rank(*at));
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

    /// Selects the first column for which `is_wanted` returns true. The search starts at the leftmost column on the
    /// screen, and wraps around.
    pub fn select_column(&mut self, is_wanted: impl Fn(usize) -> bool) {
        let first = self.scrolled.get() + self.pinned.get();
        let (before, rest) = self.visible_columns.split_at(first.min(self.visible_columns.len()));
        self.column = rest.iter().chain(before).copied().find(|at| is_wanted(*at)).unwrap_or(self.column);
    }

    pub fn marked_count(&self) -> usize {
        self.marks.len()
    }

    /// Returns the rows that an action applies to: the marked rows, or else the selected row.
    pub fn targets(&self) -> Vec<&R> {
        if self.marks.is_empty() {
            return self.selected().into_iter().collect();
        }
        self.rows.iter().filter(|row| self.marks.contains(row.key())).collect()
    }

    /// Returns the section whose rows are shown, or `None` if all are.
    pub fn section(&self) -> Option<&str> {
        self.section.as_deref()
    }

    /// Returns true if the rows are in more than one section.
    pub fn has_sections(&self) -> bool {
        let Some(first) = self.rows.first().map(GridRow::sections) else { return false };
        self.rows.iter().any(|row| row.sections() != first)
    }

    /// Shows the next section in alphabetical order, or all rows after the last section.
    fn next_section(&mut self) {
        let current = self.section.as_deref().unwrap_or_default();
        let next = self.rows.iter().flat_map(GridRow::sections).filter(|name| *name > current).min();
        self.section = next.map(ToOwned::to_owned);
        self.rearrange();
    }

    fn toggle_mark(&mut self) {
        let Some(key) = self.selected().map(|row| row.key().to_owned()) else { return };
        if !self.marks.remove(&key) {
            self.marks.insert(key);
        }
        self.move_by(1);
    }

    fn arrange(&mut self, key: Option<String>) {
        let query = text::folded(self.filter.text());
        let rows = &self.rows;
        let section = self.section.as_deref();
        let matches_filter = |row: &R| {
            section.is_none_or(|section| row.sections().contains(&section))
                && (query.is_empty() || text::folded(&row.search_text()).contains(&query))
        };
        let mut shown: Vec<usize> = (0..rows.len()).filter(|at| matches_filter(&rows[*at])).collect();
        let order = |at: usize, column: usize| rows[at].value(column - 1);
        match self.sorting {
            None => {}
            Some((0, _)) => shown.sort_by_cached_key(|at| text::folded(&rows[*at].search_text())),
            Some((column, true)) => shown.sort_by_cached_key(|at| Reverse(order(*at, column))),
            Some((column, false)) => shown.sort_by_cached_key(|at| order(*at, column).unwrap_or(i64::MAX)),
        }
        self.shown_rows = shown;
        self.means.borrow_mut().clear();
        let rows = &self.rows;
        let is_visible =
            |at: &usize| !self.columns[*at].is_hidden_while_empty || rows.iter().any(|row| row.value(*at).is_some());
        self.visible_columns = self.order.iter().copied().filter(is_visible).collect();
        self.column = self.visible_columns.get(self.column_position()).copied().unwrap_or(0);
        let found = key.and_then(|key| self.shown_rows.iter().position(|at| self.rows[*at].key() == key));
        self.cursor.select(found.unwrap_or(self.cursor.selected()), self.shown_rows.len());
    }

    /// Returns the selected column's position among the visible columns. Returns 0 if that column is hidden.
    fn column_position(&self) -> usize {
        self.visible_columns.iter().position(|at| *at == self.column).unwrap_or(0)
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

    /// Cycles the sort order: ascending by the selected column, then descending, then by name. Selects the first row.
    fn cycle_sort(&mut self) {
        let selected = self.column + 1;
        self.sorting = match self.sorting {
            Some((column, false)) if column == selected => Some((selected, true)),
            Some((column, true)) if column == selected => Some((0, false)),
            _ => Some((selected, false)),
        };
        self.rearrange();
        self.select_first_row();
    }

    /// Sorts by a value column, with the lowest value first.
    pub fn sort_ascending(&mut self, column: usize) {
        self.sorting = Some((column + 1, false));
        self.rearrange();
    }

    pub fn select_first_row(&mut self) {
        self.cursor.select(0, self.shown_rows.len());
    }

    /// Returns true if the first row in display order is selected.
    pub fn is_on_first_row(&self) -> bool {
        self.cursor.selected() == 0
    }

    /// Returns the column at the screen coordinate `x`. If `x` is within the name column, returns the selected column.
    fn column_at(&self, x: u16) -> usize {
        self.drawn_columns.borrow().iter().rfind(|(start, _)| *start <= x).map_or(self.column, |(_, column)| *column)
    }

    /// Returns the number of scrolling columns on the screen.
    fn page_columns(&self) -> isize {
        let scrolling = self.drawn_columns.borrow().len().saturating_sub(self.pinned.get());
        isize::try_from(scrolling).unwrap_or(1).max(1)
    }

    fn cell(&self, row: &R, column: usize) -> GridCell {
        let overlay = (!self.overlays.is_empty()).then(|| self.overlays.get(&(row.key().to_owned(), column)));
        overlay.flatten().cloned().unwrap_or_else(|| row.cell(column))
    }

    fn mean_text(&self, column: usize) -> String {
        self.mean(column).map_or_default(self.columns[column].format_mean)
    }

    /// Returns the shape that fits a column's title, its mean and its cells on the screen.
    fn shape(&self, column: usize) -> Shape {
        let mut shape = self.shapes.borrow().get(&column).copied().unwrap_or_default();
        // The sort arrow takes a cell.
        shape.other = shape.other.max(text::width(&self.columns[column].title) + 1);
        for at in self.on_screen() {
            shape.fit(&self.cell(&self.rows[*at], column).text);
        }
        shape.fit(&self.mean_text(column));
        self.shapes.borrow_mut().insert(column, shape);
        shape
    }

    /// Returns the columns that fit into `width`, with their shapes. Scrolls as little as needed to show the selection.
    fn on_screen_columns(&self, width: u16) -> Vec<(usize, Shape)> {
        let all = &self.visible_columns;
        let pinned = self.pinned.get();
        let fitting = |columns: &mut dyn Iterator<Item = &usize>| {
            let (mut found, mut used) = (Vec::new(), 0);
            for column in all[..pinned].iter().copied().chain(columns.copied()) {
                let shape = self.shape(column);
                used += shape.width() + usize::from(GAP);
                if used > usize::from(width) && found.len() > pinned {
                    break;
                }
                found.push((column, shape));
            }
            found
        };

        let selected = self.column_position().max(pinned);
        let Some(up_to_selected) = all.get(pinned..=selected) else { return Vec::new() };
        let lowest = selected + 1 + pinned - fitting(&mut up_to_selected.iter().rev()).len();
        let first = (self.scrolled.get() + pinned).clamp(lowest, selected);
        self.scrolled.set(first - pinned);
        fitting(&mut all[first..].iter())
    }

    fn layout(&self, width: u16, ctx: &RenderContext) -> RowLayout {
        let widest = |text_of: &dyn Fn(&R) -> String, max: u16| {
            let widths = self.rows.iter().take(MEASURED_ROWS).map(|row| text::width(&text_of(row)));
            u16::try_from(widths.max().unwrap_or(0)).unwrap_or(max).min(max)
        };
        let name = widest(&|row| row.name(usize::MAX, ""), (width / 10 * 3).min(MAX_NAME_WIDTH)).max(10) + 1;
        let details = if width >= MIN_WIDTH_FOR_DETAILS { widest(&|row| row.details(), MAX_DETAILS_WIDTH) } else { 0 };
        let details = if details > 0 { details + GAP } else { 0 };
        let bar = if width >= MIN_WIDTH_FOR_BAR && !ctx.plain { u16::from(BAR_WIDTH) + GAP } else { 0 };
        let start = POINTER_WIDTH + name + details + bar;

        self.pinned.set(usize::from(width >= MIN_WIDTH_FOR_PINNING && self.visible_columns.len() > 1));
        RowLayout { columns: self.on_screen_columns(width.saturating_sub(start)), name, details, bar, start }
    }

    /// Draws the grid, or the `empty` message if it has no rows.
    pub fn view(&self, empty: &str, area: Rect, canvas: &mut Canvas<'_>) {
        canvas.can_sort = true;
        let with_filter = self.filtering || !self.filter.text().is_empty();
        let filter = Rect { y: area.bottom().saturating_sub(1), height: area.height.min(1), ..area };
        let area = if with_filter { Rect { height: area.height.saturating_sub(1), ..area } } else { area };
        if with_filter {
            self.filter.view("/", filter, canvas, self.filtering);
        }
        if self.shown_rows.is_empty() {
            self.cursor.hide();
            let notice = if self.rows.is_empty() { empty } else { "No name, username, id or section matches." };
            return canvas.lines(area, text::wrapped(notice, area.width, canvas.ctx.theme.dim));
        }
        let with_mean = self.shown_rows.len() > 1 && area.height >= 8;
        let body = Rect {
            y: area.y.saturating_add(1),
            height: area.height.saturating_sub(if with_mean { 2 } else { 1 }),
            ..area
        };
        let window = self.cursor.window(body, self.shown_rows.len());
        let layout = self.layout(area.width, canvas.ctx);
        self.view_header(area, &layout, canvas);
        canvas.scroll_markers(body, window.start > 0, window.end < self.shown_rows.len());
        let below = u16::try_from(window.len()).unwrap_or(u16::MAX).min(body.height);
        for (row, at) in body.rows().zip(window) {
            self.view_row(row, at, &layout, canvas);
        }
        if with_mean {
            self.view_mean(Rect { y: body.y + below, height: 1, ..area }, &layout, canvas);
        }
    }

    fn view_mean(&self, area: Rect, layout: &RowLayout, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let mut line = text::pad("  mean", layout.start.into(), ctx.glyphs.ellipsis);
        for (column, shape) in &layout.columns {
            line += &shape.align(&self.mean_text(*column), ctx);
            line += "  ";
        }
        canvas.line(area, Line::styled(line.trim_end().to_owned(), ctx.theme.title));
    }

    fn view_header(&self, area: Rect, layout: &RowLayout, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let sort_arrow = |column: usize| match self.sorting {
            Some((sorted, true)) if sorted == column => ctx.glyphs.descending,
            Some((sorted, false)) if sorted == column => ctx.glyphs.ascending,
            _ => "",
        };
        let names = text::pad(&format!("  student{}", sort_arrow(0)), layout.start.into(), ctx.glyphs.ellipsis);
        let mut spans = vec![Span::styled(names, ctx.theme.title)];
        let (mut x, mut drawn) = (area.x.saturating_add(layout.start), Vec::new());
        for (column, shape) in &layout.columns {
            let title = format!("{}{}", self.columns[*column].title, sort_arrow(column + 1));
            let style = if *column == self.column { ctx.theme.accent } else { ctx.theme.title };
            spans.push(Span::styled(text::pad_left(&title, shape.width(), ctx.glyphs.ellipsis), style));
            spans.push(Span::raw("  "));
            drawn.push((x, *column));
            x = x.saturating_add(u16::try_from(shape.width()).unwrap_or(0) + GAP);
        }
        let pinned = self.pinned.get();
        let scrolling_x = drawn.get(pinned).map_or(area.right(), |(x, _)| *x);
        self.drawn_columns.replace(drawn);
        canvas.line(area, Line::from(spans));
        let (first, width) = (self.scrolled.get(), 1.min(area.width));
        if first + layout.columns.len() < self.visible_columns.len() {
            canvas.line(Rect { x: area.right() - width, width, ..area }, Line::styled(">", ctx.theme.dim));
        }
        if first > 0 && scrolling_x < area.right() {
            canvas.line(Rect { x: scrolling_x - 1, width, ..area }, Line::styled("<", ctx.theme.dim));
        }
    }

    fn view_row(&self, area: Rect, at: usize, layout: &RowLayout, canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let row = &self.rows[self.shown_rows[at]];
        let selected = at == self.cursor.selected();
        let pointer = if selected { ctx.glyphs.pointer } else { " " };
        let mark = if self.marks.contains(row.key()) { ctx.glyphs.unread } else { " " };
        let name = row.name(usize::from(layout.name) - 1, ctx.glyphs.ellipsis);
        let mut spans = vec![
            Span::raw(format!("{pointer}{mark}")),
            Span::styled(
                text::pad(&name, layout.name.into(), ""),
                if selected { ctx.theme.accent } else { ctx.theme.text },
            ),
        ];
        if layout.details > 0 {
            let details = text::pad(&row.details(), usize::from(layout.details - GAP), ctx.glyphs.ellipsis);
            spans.push(Span::styled(format!(" {details} "), ctx.theme.dim));
        }
        match row.bar_percent().filter(|_| layout.bar > 0) {
            Some(percent) => {
                let style = if percent >= HIGH_PERCENT * 100 { ctx.theme.good } else { ctx.theme.focus };
                spans.push(Span::raw(" "));
                spans.extend(ctx.meter(percent, 10_000, BAR_WIDTH, style));
                spans.push(Span::raw(" "));
            }
            None => spans.push(Span::raw(" ".repeat(layout.bar.into()))),
        }
        for (column, shape) in &layout.columns {
            let cell = self.cell(row, *column);
            let max_value = self.columns[*column].max_value;
            let is_high =
                |value: i64| max_value > 0 && value.saturating_mul(100) >= max_value.saturating_mul(HIGH_PERCENT);
            let is_low =
                |value: i64| max_value > 0 && value.saturating_mul(100) < max_value.saturating_mul(LOW_PERCENT);
            let style = match cell.kind {
                _ if selected && *column == self.column => ctx.theme.selected,
                CellKind::Plain if row.value(*column).is_some_and(is_high) => ctx.theme.good,
                CellKind::Plain if row.value(*column).is_some_and(is_low) => ctx.theme.warn,
                CellKind::Plain => ctx.theme.text,
                CellKind::Quiet => ctx.theme.dim,
                CellKind::ToDo => ctx.theme.accent,
                CellKind::Bad => ctx.theme.bad,
            };
            spans.push(Span::styled(shape.align(&cell.text, ctx), style));
            spans.push(Span::raw("  "));
        }
        canvas.line(area, Line::from(spans));
        // A screen reader reads the line that has the terminal's cursor.
        if selected && ctx.plain && canvas.cursor.is_none() && !area.is_empty() {
            canvas.cursor = Some(area.as_position());
        }
    }
}

/// The layout of a row: the columns on the screen, and the widths of what comes before them.
struct RowLayout {
    columns: Vec<(usize, Shape)>,
    name: u16,
    details: u16,
    bar: u16,
    /// The total width before the first value column.
    start: u16,
}

impl<R: GridRow> Part for Grid<R> {
    /// Handles an action from the `LIST` or `GRADEBOOK` group.
    fn act(&mut self, action: &Action) -> bool {
        match *action {
            LEFT => self.move_column(-1),
            RIGHT => self.move_column(1),
            PAGE_LEFT => self.move_column(-self.page_columns()),
            PAGE_RIGHT => self.move_column(self.page_columns()),
            FIRST_COLUMN => self.move_column(isize::MIN),
            LAST_COLUMN => self.move_column(isize::MAX),
            SECTION_FILTER => self.next_section(),
            SELECT_ROW => self.toggle_mark(),
            SORT => self.cycle_sort(),
            FILTER => self.filtering = true,
            BACK if self.filtering || !self.filter.text().is_empty() => {
                self.filtering = false;
                self.filter.set("");
                self.rearrange();
            }
            BACK if !self.marks.is_empty() => self.marks.clear(),
            BACK if self.section.is_some() => {
                self.section = None;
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
mod tests;
