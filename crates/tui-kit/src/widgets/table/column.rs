//! Table columns, and the algorithm that divides the table's width among them.

use std::cell::Cell;
use std::cmp::Ordering;

use ratatui::text::{Line, Span};

use crate::render_context::RenderContext;
use crate::text;

/// The preferred width of a column. If the column's content needs less space, the unused width is given to columns
/// whose content is truncated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Width {
    /// A fixed width. The column only grows beyond it if there is spare space.
    Fixed(u16),
    /// A share of the remaining width, by weight. The default minimum width is 8.
    Fill(u16),
}

/// The default minimum width of a `Fill` column. Other columns are dropped to make room for this width.
const MIN_FILL_WIDTH: u16 = 8;
/// A table grows beyond this width only to show truncated content, because very wide rows are hard to follow.
const MAX_PADDED_WIDTH: u16 = 120;
/// Up to this width, a title gets spare space before any other column.
const MAX_FAVOURED_WIDTH: u16 = 48;
/// The growth priority of a `Fill` column whose content already fits, so that extra width would only be padding.
const PADDING_RANK: u8 = 4;
pub(super) const GAP: u16 = 2;
/// The width reserved at the left for the pointer that marks the selected row.
pub(super) const POINTER_WIDTH: u16 = 2;

type CellFn<R> = Box<dyn Fn(&R, &RenderContext) -> Line<'static>>;
type CompareFn<R> = Box<dyn Fn(&R, &R) -> Ordering>;

/// A table column, with a title, a width and a function that renders each row's cell.
pub struct Column<R> {
    pub(super) title: &'static str,
    pub(super) width: Width,
    pub(super) align_right: bool,
    /// The minimum width of a `Fill` column. Other columns are dropped to make room for this width.
    pub(super) min_width: u16,
    /// If the table is too narrow, the columns with the highest `drop_order` are dropped first. 0 means never drop.
    pub(super) drop_order: u8,
    is_needed: fn(&[R]) -> bool,
    pub(super) cell: CellFn<R>,
    pub(super) order: Option<CompareFn<R>>,
    /// The width of the widest cell drawn so far, including the title. This value never shrinks, so that columns don't
    /// jump while scrolling.
    widest: Cell<u16>,
    /// Whether any cell drawn so far had more than a dash in it.
    has_content: Cell<bool>,
}

impl<R: 'static> Column<R> {
    /// Creates a column that shows a text of each row, and is [sorted by](Self::sorted_by) that text.
    pub fn text(title: &'static str, width: Width, text_of: impl Fn(&R) -> String + Copy + 'static) -> Self {
        Self::new(title, width, move |row, _| Line::raw(text_of(row)))
            .sorted_by(move |a, b| text_of(a).cmp(&text_of(b)))
    }

    /// Creates a column that shows a time of each row, or a dash, and is [sorted by](Self::sorted_by) that time.
    pub fn time(title: &'static str, width: Width, at_ms: impl Fn(&R) -> Option<i64> + Copy + 'static) -> Self {
        Self::new(title, width, move |row, ctx| Line::raw(ctx.optional_time(at_ms(row))))
            .sorted_by(move |a, b| at_ms(a).cmp(&at_ms(b)))
    }
}

impl<R> Column<R> {
    /// Creates a column. By default, the column is never dropped. Control characters are removed from its cells before
    /// drawing.
    pub fn new(
        title: &'static str,
        width: Width,
        cell: impl Fn(&R, &RenderContext) -> Line<'static> + 'static,
    ) -> Self {
        let widest = Cell::new(clamp_to_u16(text::width(title)));
        Self {
            title,
            width,
            align_right: false,
            min_width: MIN_FILL_WIDTH,
            drop_order: 0,
            is_needed: |_| true,
            cell: Box::new(cell),
            order: None,
            widest,
            has_content: Cell::new(false),
        }
    }

    /// Aligns the column to the right.
    #[must_use]
    pub fn right(mut self) -> Self {
        self.align_right = true;
        self
    }

    /// Sets the minimum width of a `Fill` column. The minimum is ignored if dropping other columns can't make enough
    /// room for it.
    #[must_use]
    pub fn min_width(mut self, cells: u16) -> Self {
        self.min_width = cells;
        self
    }

    /// Allows dropping this column if the table is too narrow. Higher numbers are dropped first, and 0 means never.
    #[must_use]
    pub fn drop_order(mut self, drop_order: u8) -> Self {
        self.drop_order = drop_order;
        self
    }

    /// Shows the column only if `is_needed` holds for the table's rows, for example if they differ in it.
    #[must_use]
    pub fn shown_if(mut self, is_needed: fn(&[R]) -> bool) -> Self {
        self.is_needed = is_needed;
        self
    }

    /// Sets how the column is sorted, and adds it to those that the sort key goes through. Without this, a click on the
    /// heading sorts by what the cells show.
    #[must_use]
    pub fn sorted_by(mut self, order: impl Fn(&R, &R) -> Ordering + 'static) -> Self {
        self.order = Some(Box::new(order));
        self
    }

    /// Returns the cleaned cell for `row`, and updates `widest`.
    pub(super) fn render_cell(&self, row: &R, ctx: &RenderContext) -> Line<'static> {
        let line = (self.cell)(row, ctx);
        let clean = |span: &Span<'_>| Span::styled(text::clean(&span.content), line.style.patch(span.style));
        let line = Line::from(line.spans.iter().map(clean).collect::<Vec<_>>());
        self.widest.set(self.widest.get().max(clamp_to_u16(line.width())));
        self.has_content.set(self.has_content.get() || !is_blank(&line, ctx));
        line
    }

    /// Returns true if the column names its rows: it is flexible, and never dropped.
    fn is_title(&self) -> bool {
        matches!(self.width, Width::Fill(_)) && self.drop_order == 0
    }

    /// Returns true if some cell drawn so far is wider than `cells`.
    fn is_cut_at(&self, cells: u16) -> bool {
        cells < self.widest.get()
    }

    /// Returns the width to reserve for this column. For a `Fill` column, this is `self.min_width` if `use_min_width`
    /// is set, and `MIN_FILL_WIDTH` otherwise.
    fn planned_width(&self, use_min_width: bool) -> u16 {
        match self.width {
            Width::Fixed(cells) => cells,
            Width::Fill(_) if use_min_width => self.min_width,
            Width::Fill(_) => MIN_FILL_WIDTH,
        }
    }

    /// Returns this column's priority for growing beyond a width of `cells`, or `None` if it shouldn't grow. The lowest
    /// value wins:
    ///
    /// 1. Truncated titles.
    /// 2. Other truncated `Fill` columns.
    /// 3. Truncated `Fixed` columns.
    /// 4. Columns below their planned width.
    /// 5. Other `Fill` columns.
    fn growth_priority(&self, cells: u16, use_min_width: bool) -> Option<(u8, u16)> {
        let planned = self.planned_width(use_min_width);
        let excess = cells.saturating_sub(planned);
        match (self.width, self.is_cut_at(cells)) {
            (Width::Fill(weight), true) => {
                let is_favoured = self.is_title() && cells < MAX_FAVOURED_WIDTH;
                Some((u8::from(!is_favoured), excess / weight.max(1)))
            }
            (Width::Fixed(_), true) => Some((2, excess)),
            _ if cells < planned => Some((3, cells)),
            (Width::Fill(weight), false) => Some((PADDING_RANK, excess / weight.max(1))),
            (Width::Fixed(_), false) => None,
        }
    }
}

/// Returns true if a cell is empty, or has only the dash that stands for a missing value.
pub(super) fn is_blank(cell: &Line<'_>, ctx: &RenderContext) -> bool {
    cell.spans.iter().map(|span| span.content.trim()).all(|content| content.is_empty() || content == ctx.glyphs.dash)
}

fn clamp_to_u16(width: usize) -> u16 {
    u16::try_from(width).unwrap_or(u16::MAX)
}

/// Returns the total width of the columns, including the pointer and a gap after each column.
fn total_width(widths: impl Iterator<Item = u16>) -> u16 {
    widths.fold(POINTER_WIDTH, |sum, cells| sum.saturating_add(cells + GAP))
}

/// Returns the indexes of the columns that these rows need.
pub(super) fn needed<R>(columns: &[Column<R>], rows: &[R]) -> Vec<usize> {
    (0..columns.len()).filter(|at| (columns[*at].is_needed)(rows)).collect()
}

/// Chooses among the `needed` columns, and returns the index and width of each. Render the cells first.
///
/// If not everything fits, the columns without content go first, and then those with the highest drop order. A title
/// that is still cut also displaces the next of those if it has no heading, such as a bar.
pub(super) fn layout<R>(columns: &[Column<R>], needed: &[usize], table_width: u16) -> Vec<(usize, u16)> {
    let mut visible = needed.to_vec();
    loop {
        let widths = widths(columns, &visible, table_width);
        let is_too_wide = total_width(visible.iter().map(|at| columns[*at].planned_width(true))) > table_width;
        let cut = || widths.iter().filter(|(at, cells)| columns[*at].is_cut_at(*cells));
        let is_title_cut = cut().any(|(at, cells)| columns[*at].is_title() && *cells < MAX_FAVOURED_WIDTH);

        let is_empty = |at: &usize| !columns[*at].has_content.get() && !columns[*at].is_title();
        let empty = visible.iter().copied().rfind(is_empty).filter(|_| is_too_wide || cut().next().is_some());
        let optional = visible.iter().copied().filter(|at| columns[*at].drop_order > 0);
        let optional = optional.max_by_key(|at| columns[*at].drop_order);
        let optional = optional.filter(|at| is_too_wide || (is_title_cut && columns[*at].title.is_empty()));

        let Some(dropped) = empty.or(optional) else { return widths };
        visible.retain(|at| *at != dropped);
    }
}

/// Returns true if a column with a heading and content is cut or dropped.
pub(super) fn hides_content<R>(columns: &[Column<R>], needed: &[usize], widths: &[(usize, u16)]) -> bool {
    needed.iter().any(|at| {
        let column = &columns[*at];
        let cells = widths.iter().find(|(shown, _)| shown == at).map_or(0, |(_, cells)| *cells);
        !column.title.is_empty() && column.has_content.get() && column.is_cut_at(cells)
    })
}

/// Returns the index and width of each visible column. Render the cells first, since the widths depend on their
/// content.
pub(super) fn widths<R>(columns: &[Column<R>], visible: &[usize], table_width: u16) -> Vec<(usize, u16)> {
    let use_min_width = total_width(visible.iter().map(|at| columns[*at].planned_width(true))) <= table_width;
    let initial_width = |at: usize| (at, columns[at].planned_width(use_min_width).min(columns[at].widest.get()));
    let mut widths: Vec<(usize, u16)> = visible.iter().map(|at| initial_width(*at)).collect();
    for used in total_width(widths.iter().map(|(_, cells)| *cells))..table_width {
        let candidates = widths
            .iter_mut()
            .filter_map(|(at, cells)| Some((columns[*at].growth_priority(*cells, use_min_width)?, cells)));
        let Some(((rank, _), cells)) = candidates.min_by_key(|(priority, _)| *priority) else { break };
        if rank == PADDING_RANK && used >= MAX_PADDED_WIDTH {
            break;
        }
        *cells += 1;
    }
    widths
}
