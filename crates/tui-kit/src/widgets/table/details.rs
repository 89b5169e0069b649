//! Shows below a table what its selected row has lost to a lack of width: cut cells and dropped columns.

use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::column::{Column, POINTER_WIDTH, is_blank};
use crate::render_context::Canvas;
use crate::text;

/// The rows that the details need: a rule and two lines.
const MIN_HEIGHT: u16 = 3;
/// The height from which even a table that fills its area gives up rows for the details.
const TALL_HEIGHT: u16 = 24;

/// Divides the area below the headings between `count` rows and the details.
pub(super) fn split(body: Rect, count: usize) -> (Rect, Rect) {
    let blank_rows = body.height.saturating_sub(u16::try_from(count).unwrap_or(u16::MAX));
    let height = match blank_rows {
        MIN_HEIGHT.. => blank_rows,
        _ if body.height >= TALL_HEIGHT => MIN_HEIGHT,
        _ => 0,
    };
    let rows = Rect { height: body.height - height, ..body };
    (rows, Rect { y: rows.bottom(), height, ..body })
}

/// Draws those of a row's `cells` that don't appear in full in columns of these `widths`.
pub(super) fn view<R>(
    columns: &[Column<R>],
    cells: &[Line<'static>],
    widths: &[(usize, u16)],
    area: Rect,
    canvas: &mut Canvas<'_>,
) {
    let ctx = canvas.ctx;
    let text_area = Rect { x: area.x + POINTER_WIDTH, width: area.width.saturating_sub(2 * POINTER_WIDTH), ..area };

    let mut cut = Vec::new();
    let mut dropped = Vec::new();
    for (at, (column, cell)) in columns.iter().zip(cells).enumerate() {
        let width = widths.iter().find(|(shown, _)| *shown == at).map(|(_, width)| usize::from(*width));
        if column.title.is_empty() || is_blank(cell, ctx) || width.is_some_and(|width| cell.width() <= width) {
            continue;
        }

        let label = format!("{}: ", column.title);
        let indent = text::width(&label);
        let value_width = usize::from(text_area.width).saturating_sub(indent).max(1);
        let mut label = Span::styled(label, ctx.theme.dim);
        if width.is_none() && cell.width() <= value_width {
            dropped.push(Line::from([vec![label], cell.spans.clone()].concat()));
            continue;
        }

        let shown = text::fit(&cell.to_string(), value_width * usize::from(area.height), ctx.glyphs.ellipsis);
        for row in text::wrap(&shown, value_width) {
            cut.push(Line::from(vec![std::mem::replace(&mut label, Span::raw(" ".repeat(indent))), Span::raw(row)]));
        }
    }
    if cut.is_empty() && dropped.is_empty() {
        return;
    }

    let lines = [cut, ctx.facts(dropped, text_area.width)].concat();
    let rule = Line::styled("─".repeat(text_area.width.into()), ctx.theme.border);
    let gap = (lines.len() + 2 <= area.height.into()).then(Line::default);
    // The right margin is included, so that a scroll marker has room beside a full row.
    let with_margin = Rect { width: area.width.saturating_sub(POINTER_WIDTH), ..text_area };
    canvas.lines(with_margin, gap.into_iter().chain([rule]).chain(lines));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::render;
    use crate::widgets::table::Width;
    use crate::widgets::testing::dark;

    #[test]
    fn marker_is_on_the_last_row_even_if_it_is_full() {
        let columns = [Column::new("note", Width::Fill(1), |(): &(), _| Line::default())];
        let cells = [Line::raw("x".repeat(200))];

        let shown = render(30, 3, &dark(), |area, canvas| view(&columns, &cells, &[(0, 10)], area, canvas));

        assert!(shown.lines().nth(2).is_some_and(|row| row.ends_with("x ▼")), "{shown}");
    }
}
