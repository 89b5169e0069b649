//! Layout helpers for screens with several panels of code or output.

use lectern_tui_kit::render_context::RenderContext;
use lectern_tui_kit::text;
use ratatui::layout::Rect;
use ratatui::text::Span;

const MIN_TWO_COLUMN_WIDTH: u16 = 76;
/// The minimum height that stacked panels can share. In fewer rows, their frames would leave nothing to read.
const MIN_SHARED_HEIGHT: u16 = 12;

/// Returns true if panels can be drawn side by side. Screen readers need a single column.
pub fn has_two_columns(area: Rect, ctx: &RenderContext) -> bool {
    area.width >= MIN_TWO_COLUMN_WIDTH && !ctx.plain
}

/// Returns true if [`stack`] may collapse panels to their titles. The focused panel must then be the main one.
pub fn collapses(area: Rect) -> bool {
    area.height < MIN_SHARED_HEIGHT
}

/// Splits `area` into a left part of `width` columns and the rest.
pub fn split_at(area: Rect, width: u16) -> (Rect, Rect) {
    let left = Rect { width: width.min(area.width), ..area };
    (left, Rect { x: left.right(), width: area.width - left.width, ..area })
}

/// Stacks panels vertically. `needed` holds the height that each panel asks for. The panel at index `main` gets all
/// rows that the others leave, and at least half of `area` if it needs that much. In a low area it gets all that it
/// needs, and the others may keep only their titles.
pub fn stack(area: Rect, needed: &[u16], main: usize) -> Vec<Rect> {
    let titles: u16 = needed.iter().enumerate().map(|(at, rows)| u16::from(at != main && *rows > 0)).sum();
    let reserved = if collapses(area) { titles.min(area.height) } else { area.height / 2 };
    let mut spare = area.height.saturating_sub(needed.get(main).copied().unwrap_or(0)).max(reserved);

    let mut heights = vec![0; needed.len()];
    // Each panel may take an equal share of the spare rows. Serve the shortest panels first, so that the rows they
    // don't need go to the taller ones.
    let mut others: Vec<usize> = (0..needed.len()).filter(|at| *at != main).collect();
    others.sort_by_key(|at| needed[*at]);
    for (done, at) in others.iter().enumerate() {
        heights[*at] = needed[*at].min(spare / u16::try_from(others.len() - done).unwrap_or(u16::MAX));
        spare -= heights[*at];
    }
    let used: u16 = heights.iter().sum();
    if let Some(height) = heights.get_mut(main) {
        *height = area.height - used;
    }
    let mut y = area.y;
    let place = |height: u16| {
        y += height;
        Rect { y: y - height, height, ..area }
    };
    heights.into_iter().map(place).collect()
}

/// Returns the height of a framed table with `rows` rows.
pub fn table_height(rows: usize) -> u16 {
    u16::try_from(rows.max(1)).unwrap_or(u16::MAX).saturating_add(3)
}

/// Breaks a line of code or output into rows of `width` columns. Unlike word wrapping, this keeps every space.
pub fn hard_wrap(spans: &[Span<'_>], width: usize) -> Vec<Vec<Span<'static>>> {
    wrap(spans, width, false)
}

/// Breaks a line of code into rows of `width` columns. It keeps every space, and splits only words and strings that
/// are longer than a row.
pub fn wrap_code(spans: &[Span<'_>], width: usize) -> Vec<Vec<Span<'static>>> {
    wrap(spans, width, true)
}

/// Returns the start of `code` that stays on one row: a word and the quoted string after it, as far as they fit.
fn unbreakable(code: &str, width: usize) -> &str {
    let (word, rest) = code.split_at(code.find(|letter: char| !letter.is_alphanumeric()).unwrap_or(code.len()));
    let string = ['"', '\''].into_iter().find_map(|quote| rest.strip_prefix(quote)?.split_once(quote));
    let with_string = string.map(|(_, after)| &code[..code.len() - after.len()]);
    with_string.into_iter().chain([word]).find(|unit| text::width(unit) <= width).unwrap_or_default()
}

fn wrap(spans: &[Span<'_>], width: usize, keeps_words: bool) -> Vec<Vec<Span<'static>>> {
    let (mut rows, mut row, mut used) = (Vec::new(), Vec::new(), 0);
    for span in spans {
        let mut piece = String::new();
        let content = span.content.replace('\t', "    ");
        let mut unit_end = 0;
        for (at, letter) in content.char_indices() {
            let cells = text::width(letter.encode_utf8(&mut [0; 4]));
            let mut needed = cells;
            if keeps_words && at >= unit_end && !content[..at].ends_with(char::is_alphanumeric) {
                let unit = unbreakable(&content[at..], width);
                unit_end = at + unit.len();
                needed = needed.max(text::width(unit));
            }

            if used > 0 && used + needed > width {
                row.push(Span::styled(std::mem::take(&mut piece), span.style));
                rows.push(std::mem::take(&mut row));
                used = 0;
            }
            piece.push(letter);
            used += cells;
        }
        row.push(Span::styled(piece, span.style));
    }
    rows.push(row);
    rows
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use ratatui::text::Line;

    use super::*;

    #[test]
    fn hard_wrap_keeps_spaces_and_wide_letters() {
        let rows = hard_wrap(&[Span::raw("a  "), Span::raw("漢字 ")], 4);
        let rows: Vec<String> = rows.into_iter().map(|row| Line::from(row).to_string()).collect();
        assert_eq!(rows, ["a  ", "漢字", " "]);
    }

    #[test]
    fn wrap_code_splits_only_long_words_and_strings() {
        let rows = |code: &str| -> Vec<String> {
            wrap_code(&[Span::raw(code)], 8).into_iter().map(|row| Line::from(row).to_string()).collect()
        };
        assert_eq!(rows("f(a, letters) abcdefghij"), ["f(a, ", "letters)", " abcdefg", "hij"]);
        assert_eq!(rows("['a', '1 d 2']"), ["['a', ", "'1 d 2']"]);
    }

    proptest! {
        #[test]
        fn stack_fills_area(height in 0_u16..80, needed in prop::collection::vec(0_u16..200, 1..4), main in 0_usize..3) {
            let area = Rect::new(0, 1, 80, height);
            let panels = stack(area, &needed, main % needed.len());
            prop_assert_eq!(panels.last().map(|last| last.bottom()), Some(area.bottom()));
        }
    }
}
