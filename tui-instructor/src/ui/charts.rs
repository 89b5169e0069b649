//! Small column charts for the home screen and the previews.

use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::text;
use ratatui::layout::{Rect, Size};
use ratatui::style::Style;
use ratatui::text::{Line, Span};

/// The maximum width of a column, including the gap after it.
pub const MAX_COLUMN_WIDTH: usize = 7;

/// Draws a column for each count, and labels both ends of the axis in the last row. If the area is large enough, each
/// count is written above its column.
pub fn columns(counts: &[u32], ends: [&str; 2], style: Style, area: Rect, canvas: &mut Canvas<'_>) {
    canvas.lines(area, column_lines(counts, ends, style, area.as_size(), canvas.ctx));
}

/// Renders the chart that [`columns`] draws.
pub fn column_lines(
    counts: &[u32],
    ends: [&str; 2],
    style: Style,
    size: Size,
    ctx: &RenderContext,
) -> Vec<Line<'static>> {
    if counts.is_empty() || size.height < 2 {
        return Vec::new();
    }
    let step = (usize::from(size.width) / counts.len()).clamp(1, MAX_COLUMN_WIDTH);
    let width = (step - 1).max(1);
    let highest = counts.iter().copied().max().unwrap_or(0).max(1);
    let rows = usize::from(size.height) - 1;
    let has_numbers = rows >= 3 && step > 1 && highest.to_string().len() <= width;
    let levels = ctx.glyphs.levels;
    let steps = (rows - usize::from(has_numbers)) * levels.len();
    let height_of = |count: u32| (count as usize * steps).div_ceil(highest as usize);
    let mut lines: Vec<Line<'static>> = Vec::new();
    for row in (0..rows).rev() {
        let below = row * levels.len();
        let cell = |count: &u32| match height_of(*count) {
            0 if row == 0 => Span::styled(text::pad(&levels[0].repeat(width), step, ""), ctx.theme.border),
            height if height > below => {
                let glyph = levels[(height - below - 1).min(levels.len() - 1)];
                Span::styled(text::pad(&glyph.repeat(width), step, ""), style)
            }
            height if has_numbers && height > 0 && height.div_ceil(levels.len()) == row => {
                Span::styled(format!("{count:^width$} "), ctx.theme.dim)
            }
            _ => Span::raw(" ".repeat(step)),
        };
        lines.push(counts.iter().map(cell).collect());
    }
    let axis_width = (step * counts.len() - (step - width)).max(text::width(ends[0]) + text::width(ends[1]) + 1);
    let gap = " ".repeat(axis_width - text::width(ends[0]) - text::width(ends[1]));
    lines.push(Line::styled(format!("{}{gap}{}", ends[0], ends[1]), ctx.theme.dim));
    lines
}

#[cfg(test)]
mod tests {
    use lectern_test_kit::screens::render;
    use lectern_tui_kit::theme::ThemeName;

    use super::*;

    #[test]
    fn chart_columns_are_scaled_and_labelled() {
        let ctx = RenderContext::new(ThemeName::Mono, false);
        let picture = render(9, 4, &ctx, |area, canvas| columns(&[1, 0, 4], ["a", "z"], Style::new(), area, canvas));
        let lines: Vec<&str> = picture.lines().take(4).map(str::trim_end).collect();
        assert_eq!(lines, ["      4", "1     ██", "▄▄ ▁▁ ██", "a      z"]);
    }
}
