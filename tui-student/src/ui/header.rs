//! Draws the header lines above a text or a list. On a short screen, the header is compact to leave space for the
//! content.

use lectern_tui_kit::render_context::{Canvas, is_short};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

/// Returns how many lines each group of header fields may use: one on a short screen, otherwise no limit.
pub fn max_lines_per_group(area: Rect) -> usize {
    if is_short(area) { 1 } else { usize::MAX }
}

/// Draws the header at the top of `area`, and returns the remaining area below it. On a short screen, lines share
/// a row if they fit.
pub fn draw(lines: Vec<Line<'static>>, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
    let lines = if is_short(area) {
        canvas.ctx.facts(lines.into_iter().filter(|line| line.width() > 0).map(with_styled_spans), area.width)
    } else {
        lines
    };

    let gap = usize::from(!lines.is_empty() && !is_short(area));
    let used = u16::try_from(lines.len() + gap).unwrap_or(u16::MAX).min(area.height);
    canvas.lines(area, lines);
    Rect { y: area.y + used, height: area.height - used, ..area }
}

/// Moves a line's style into its spans, so that it doesn't spread to what shares its row.
fn with_styled_spans(line: Line<'static>) -> Line<'static> {
    line.spans.into_iter().map(|span| Span::styled(span.content, line.style.patch(span.style))).collect()
}
