//! Divides a screen between a list and its preview.

use ratatui::layout::Rect;

use crate::render_context::RenderContext;
use crate::widgets::preview::MIN_SPLIT_WIDTH;
use crate::widgets::table::Table;

/// The rows that a list needs besides its items: two borders, the column headings, and one for the filter.
const FRAME_ROWS: u16 = 4;
/// The smallest preview below a list: two borders and three lines.
const MIN_HEIGHT: u16 = 5;
/// With this many free rows, the preview goes below the list, which then keeps all its columns.
const ROOMY_HEIGHT: u16 = 14;
/// From this width on, a list keeps its columns beside the preview too.
const ROOMY_WIDTH: u16 = 170;
/// The most that a list takes of a very wide screen.
const MAX_LIST_WIDTH: u16 = 122;

/// The space that a list needs.
#[derive(Clone, Copy, Debug)]
pub struct ListShape {
    height: u16,
    needs_full_width: bool,
}

impl ListShape {
    /// Describes a list with this many rows, in a pane of its own.
    pub fn rows(count: usize) -> Self {
        let height = u16::try_from(count).unwrap_or(u16::MAX).saturating_add(FRAME_ROWS);
        Self { height, needs_full_width: false }
    }

    /// Describes a table. Its filter is ignored, so that the layout doesn't jump while the user types.
    pub fn of<R>(table: &Table<R>) -> Self {
        Self::rows(table.rows().len())
    }

    /// Allows the preview only below the list.
    #[must_use]
    pub fn full_width(self) -> Self {
        Self { needs_full_width: true, ..self }
    }
}

/// Returns the areas of the list and of its preview, or `None` if there is no room for a preview. A screen reader gets
/// none, because it would read the preview after every move.
pub(super) fn split(area: Rect, shape: ListShape, ctx: &RenderContext) -> Option<(Rect, Rect)> {
    if ctx.plain || area.height < MIN_HEIGHT {
        return None;
    }

    let free_rows = area.height.saturating_sub(shape.height);
    let fits_beside = area.width >= MIN_SPLIT_WIDTH && !shape.needs_full_width;
    if fits_beside && (free_rows < ROOMY_HEIGHT || area.width >= ROOMY_WIDTH) {
        let list = Rect { width: (area.width / 5 * 3 + 3).min(MAX_LIST_WIDTH), ..area };
        return Some((list, Rect { x: list.right(), width: area.width - list.width, ..area }));
    }
    if free_rows < MIN_HEIGHT {
        return None;
    }

    let list = Rect { height: shape.height, ..area };
    Some((list, Rect { y: list.bottom(), height: free_rows, ..area }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::widgets::testing::dark;

    fn preview_area(width: u16, height: u16, shape: ListShape) -> Option<Rect> {
        split(Rect::new(0, 0, width, height), shape, &dark()).map(|(_, preview)| preview)
    }

    #[test]
    fn preview_takes_the_space_that_the_list_leaves() {
        assert_eq!(preview_area(118, 36, ListShape::rows(10)), Some(Rect::new(0, 14, 118, 22)));
        assert_eq!(preview_area(118, 36, ListShape::rows(30)), Some(Rect::new(72, 0, 46, 36)));
        assert_eq!(preview_area(200, 36, ListShape::rows(10)), Some(Rect::new(122, 0, 78, 36)));
        assert_eq!(preview_area(78, 20, ListShape::rows(10)), Some(Rect::new(0, 14, 78, 6)));
        assert_eq!(preview_area(78, 20, ListShape::rows(12)), None);
        assert_eq!(preview_area(118, 36, ListShape::rows(100_000).full_width()), None);
    }
}
