//! Draws a table. Only the rows on the screen are read.

use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::column::{self, GAP, POINTER_WIDTH};
use super::{Table, details};
use crate::render_context::{Canvas, RenderContext};
use crate::text;

impl<R> Table<R> {
    /// Draws the table. `focused` is true if the table has the keyboard focus.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        self.ctx.replace(canvas.ctx.clone());
        self.headings.borrow_mut().clear();
        let area = area.intersection(canvas.buf.area);
        let with_filter = self.filtering || !self.filter.text().is_empty();
        let filter_rows = u16::from(with_filter).min(area.height);
        if with_filter {
            self.view_filter(Rect { y: area.bottom() - filter_rows, height: filter_rows, ..area }, canvas, focused);
        }
        let area = Rect { height: area.height - filter_rows, ..area };
        if self.shown.is_empty() {
            self.cursor.hide();
            let message = if self.rows.is_empty() { self.empty.as_str() } else { "No matches." };
            let dim = canvas.ctx.theme.dim;
            return canvas.lines(area, text::wrapped(&canvas.ctx.key_hint(message), area.width, dim));
        }
        let heading_rows = u16::from(self.has_headings || self.sorting.is_some()).min(area.height);
        let body = Rect { y: area.y + heading_rows, height: area.height - heading_rows, ..area };
        let needed = column::needed(&self.columns, &self.rows);
        let render_cells = |at: usize| {
            let mut cells = vec![Line::default(); self.columns.len()];
            for column in &needed {
                cells[*column] = self.columns[*column].render_cell(&self.rows[self.shown[at]], canvas.ctx);
            }
            cells
        };

        // Whether details are needed depends on the cells, so start from what the last frame found.
        let may_have_details = focused && !canvas.has_preview && !canvas.ctx.plain;
        let split = |hides_content: bool| {
            if may_have_details && hides_content { details::split(body, self.shown.len()) } else { (body, Rect::ZERO) }
        };
        let mut window = self.cursor.window(split(self.hides_content.get()).0, self.shown.len());
        let mut cells: Vec<_> = window.clone().map(render_cells).collect();
        let widths = column::layout(&self.columns, &needed, area.width);

        let is_hidden = |column: &usize| widths.iter().all(|(drawn, _)| drawn != column);
        self.hidden_columns.replace((0..self.columns.len()).filter(is_hidden).collect());
        canvas.can_sort |= focused && self.shown.len() > 1 && !self.sortable_columns().is_empty();

        self.hides_content.set(column::hides_content(&self.columns, &needed, &widths));
        let (body, details_area) = split(self.hides_content.get());
        let final_window = self.cursor.window(body, self.shown.len());
        if final_window != window {
            window = final_window;
            cells = window.clone().map(render_cells).collect();
        }

        if heading_rows > 0 {
            self.view_header(area, &widths, canvas);
        }
        canvas.scroll_markers(body, window.start > 0, window.end < self.shown.len());
        if window.len() < self.shown.len() {
            canvas.border_note(area, &format!("{} of {}", self.cursor.selected() + 1, self.shown.len()));
        }
        for ((row, at), cells) in body.rows().zip(window).zip(cells) {
            if at == self.cursor.selected() && !details_area.is_empty() {
                details::view(&self.columns, &cells, &widths, details_area, canvas);
            }
            self.view_row(row, at, cells, &widths, canvas, focused);
        }
    }

    fn view_filter(&self, area: Rect, canvas: &mut Canvas<'_>, focused: bool) {
        let count = format!(" {} of {}", self.shown.len(), self.rows.len());
        let width = u16::try_from(count.len()).unwrap_or(0).min(area.width / 2);
        let line = Rect { width: area.width - width, ..area };
        self.filter.view("/", line, canvas, focused && self.filtering);
        canvas.line(Rect { x: line.right(), width, ..area }, Line::styled(count, canvas.ctx.theme.dim));
    }

    fn view_header(&self, area: Rect, widths: &[(usize, u16)], canvas: &mut Canvas<'_>) {
        let ctx = canvas.ctx;
        let mut spans = vec![Span::raw(" ".repeat(usize::from(POINTER_WIDTH)))];
        let mut gap = 0;
        let mut x = area.x.saturating_add(POINTER_WIDTH);
        for (index, width) in widths {
            spans.push(Span::raw(" ".repeat(gap)));
            let column = &self.columns[*index];
            if !column.title.is_empty() {
                let heading = Rect { x, width: *width, height: 1, ..area };
                self.headings.borrow_mut().push((heading.intersection(area), *index));
            }
            x = x.saturating_add(width + GAP);

            let mark = match self.sorting {
                Some(sorting) if sorting.column == *index && sorting.descending => ctx.glyphs.descending,
                Some(sorting) if sorting.column == *index => ctx.glyphs.ascending,
                _ => "",
            };
            // If the title fills the column, put the sort arrow in the gap after the column.
            let fits = text::width(column.title) + text::width(mark) <= usize::from(*width);
            let (inside, behind) =
                if fits { (format!("{}{mark}", column.title), "") } else { (column.title.into(), mark) };
            spans.push(Span::styled(aligned(&inside, *width, column.align_right, ctx), ctx.theme.title));
            spans.push(Span::styled(behind, ctx.theme.title));
            gap = usize::from(GAP).saturating_sub(text::width(behind));
        }
        canvas.line(area, Line::from(spans));
    }

    fn view_row(
        &self,
        area: Rect,
        at: usize,
        mut cells: Vec<Line<'static>>,
        widths: &[(usize, u16)],
        canvas: &mut Canvas<'_>,
        focused: bool,
    ) {
        let ctx = canvas.ctx;
        // Only the focused table marks its selected row, so that a screen with several tables shows a single cursor.
        let is_selected = focused && at == self.cursor.selected();
        let pointer = if is_selected { ctx.glyphs.pointer } else { "" };
        let mut before = text::pad(pointer, POINTER_WIDTH.into(), "");
        if self.is_marked(&self.rows[self.shown[at]]) {
            before = text::pad(pointer, 1, "") + ctx.glyphs.unread;
        }
        let mut spans = Vec::new();
        for (column, width) in widths {
            let cell = std::mem::take(&mut cells[*column]);
            spans.push(Span::raw(std::mem::replace(&mut before, " ".repeat(GAP.into()))));
            spans.extend(fit_cell(cell, *width, self.columns[*column].align_right, ctx));
        }

        let row = &self.rows[self.shown[at]];
        let style = match &self.row_style {
            _ if self.is_finished(row, ctx.now_ms) => ctx.theme.dim,
            Some(style) => style(row, ctx),
            None => Style::new(),
        };
        canvas.line(area, Line::from(spans).style(style));
        if is_selected {
            canvas.style(area, ctx.theme.selected);
            // Move the terminal's cursor to the selected row, since screen readers read the cursor's line.
            if ctx.plain && canvas.cursor.is_none() && !area.is_empty() {
                canvas.cursor = Some(area.as_position());
            }
        }
    }
}

fn aligned(content: &str, width: u16, right: bool, ctx: &RenderContext) -> String {
    let pad = if right { text::pad_left } else { text::pad };
    pad(content, width.into(), ctx.glyphs.ellipsis)
}

/// Truncates or pads a cell to `width`, keeping the styles of its spans.
fn fit_cell(cell: Line<'static>, width: u16, right: bool, ctx: &RenderContext) -> Vec<Span<'static>> {
    let width = usize::from(width);
    let line = text::fit_line(cell, width, ctx.glyphs.ellipsis);
    let fill = Span::raw(" ".repeat(width.saturating_sub(line.width())));
    let mut spans = line.spans;
    spans.insert(if right { 0 } else { spans.len() }, fill);
    spans
}
