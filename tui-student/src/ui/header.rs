//! Draws the header lines above a text or a list. On a short screen, the header is compact to leave space for the
//! content.

use lectern_tui_kit::render_context::Canvas;
use ratatui::layout::Rect;
use ratatui::text::Line;

/// Screens with at most this many rows get a compact header.
pub const MAX_COMPACT_HEIGHT: u16 = 14;

/// Returns how many lines each group of header fields may use: one on a short screen, otherwise no limit.
pub fn max_lines_per_group(area: Rect) -> usize {
    if area.height > MAX_COMPACT_HEIGHT { usize::MAX } else { 1 }
}

/// Draws the header at the top of `area`, and returns the remaining area below it.
pub fn draw(lines: Vec<Line<'static>>, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
    let gap = usize::from(!lines.is_empty() && area.height > MAX_COMPACT_HEIGHT);
    let used = u16::try_from(lines.len() + gap).unwrap_or(u16::MAX).min(area.height);
    canvas.lines(area, lines);
    Rect { y: area.y + used, height: area.height - used, ..area }
}
