//! Converts a rendered screen into a text snapshot: the characters first, then the styles.

use std::fmt::Write as _;

use lectern_tui_kit::headless::buffer_text;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::{Position, Rect};
use ratatui::style::{Color, Modifier};

/// Draws `view` into a new buffer, and returns the buffer and the cursor position. Useful for tests that only check
/// that drawing doesn't panic.
pub fn draw(
    width: u16,
    height: u16,
    ctx: &RenderContext,
    view: impl FnOnce(Rect, &mut Canvas<'_>),
) -> (Buffer, Option<Position>) {
    let area = Rect::new(0, 0, width, height);
    let mut buf = Buffer::empty(area);
    let mut canvas = Canvas::new(&mut buf, ctx);
    view(area, &mut canvas);
    let cursor = canvas.cursor;
    (buf, cursor)
}

/// Draws `view` into a new buffer, and returns its [`picture`] followed by the cursor position.
pub fn render(width: u16, height: u16, ctx: &RenderContext, view: impl FnOnce(Rect, &mut Canvas<'_>)) -> String {
    let (buf, cursor) = draw(width, height, ctx, view);
    let mut text = picture(&buf);
    if let Some(at) = cursor {
        let _ = writeln!(text, "cursor {},{}", at.x, at.y);
    }
    text
}

/// Returns the buffer's text, followed by one line for each row that has styles, such as `3: 0..5 cyan bold, 7..9 red`.
/// Consecutive rows with identical styles share a line, such as `4-9: 0..1 cyan`.
pub fn picture(buf: &Buffer) -> String {
    let mut text = buffer_text(buf).trim_end().to_owned();
    text.push_str("\n---\n");
    let rows: Vec<(u16, String)> = buf.area.rows().map(|row| (row.y, runs(buf, row))).collect();
    for same in rows.chunk_by(|(_, above), (_, below)| above == below) {
        let [(first, styles), ..] = same else { continue };
        let last = usize::from(*first) + same.len() - 1;
        let _ = match styles.as_str() {
            "" => Ok(()),
            styles if same.len() == 1 => writeln!(text, "{first}: {styles}"),
            styles => writeln!(text, "{first}-{last}: {styles}"),
        };
    }
    text
}

/// Describes the styled column ranges of a row. Blank cells between two cells of the same style don't split a range.
fn runs(buf: &Buffer, row: Rect) -> String {
    let mut runs: Vec<(u16, u16, String)> = Vec::new();
    for x in row.left()..row.right() {
        let style = describe_style(&buf[(x, row.y)]);
        let is_gap = |from: u16| (from..x).all(|x| is_blank(&buf[(x, row.y)]));
        match runs.last_mut() {
            _ if style.is_empty() => {}
            Some((_, end, before)) if *before == style && is_gap(*end) => *end = x + 1,
            _ => runs.push((x, x + 1, style)),
        }
    }
    runs.iter().map(|(start, end, style)| format!("{start}..{end} {style}")).collect::<Vec<_>>().join(", ")
}

/// Returns true if the cell looks empty, which means that its text colour is invisible.
fn is_blank(cell: &Cell) -> bool {
    let visible_modifiers = Modifier::UNDERLINED | Modifier::REVERSED | Modifier::CROSSED_OUT;
    cell.symbol() == " " && cell.bg == Color::Reset && !cell.modifier.intersects(visible_modifiers)
}

fn describe_style(cell: &Cell) -> String {
    if is_blank(cell) {
        return String::new();
    }
    let mut words = Vec::new();
    if cell.fg != Color::Reset {
        words.push(cell.fg.to_string().to_lowercase());
    }
    if cell.bg != Color::Reset {
        words.push(format!("on {}", cell.bg.to_string().to_lowercase()));
    }
    words.extend(cell.modifier.iter_names().map(|(name, _)| name.to_lowercase().replace('_', " ")));
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use ratatui::style::Style;

    use super::*;

    #[test]
    fn merges_adjacent_rows_with_equal_styles() {
        let mut buf = Buffer::empty(Rect::new(0, 0, 12, 4));
        let bold = Style::new().add_modifier(Modifier::BOLD);
        for y in 1..3 {
            buf.set_string(0, y, "two words", bold);
            buf.set_string(10, y, "x", Style::new().fg(Color::Red));
        }
        buf.set_string(1, 3, "a b", bold.add_modifier(Modifier::REVERSED));
        let expected = "\ntwo words x\ntwo words x\n a b\n---\n1-2: 0..9 bold, 10..11 red\n3: 1..4 bold reversed\n";
        assert_eq!(picture(&buf), expected);
    }
}
