//! Tracks a table's selected row and scroll position. The table owns the rows, and passes their count to each method.

use std::cell::Cell;
use std::ops::Range;

use crossterm::event::{MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::{Position, Rect};

use super::Outcome;
use crate::action::{Action, BOTTOM, DOWN, PAGE_DOWN, PAGE_UP, READER_PAGE_DOWN, READER_PAGE_UP, TOP, UP};

/// The number of rows to move per step of the mouse wheel.
const WHEEL_ROWS: isize = 3;

/// The selected row, and the window of visible rows that follows it.
#[derive(Debug, Default)]
pub struct Cursor {
    selected: usize,
    /// The first visible row. Both this field and `drawn` (the area of the last frame) are unknown until the table is
    /// drawn.
    first: Cell<usize>,
    drawn: Cell<Rect>,
}

impl Cursor {
    /// Returns the index of the selected row.
    pub fn selected(&self) -> usize {
        self.selected
    }

    /// Selects `row`, clamped to the last of the `count` rows.
    pub fn select(&mut self, row: usize, count: usize) {
        self.selected = row.min(count.saturating_sub(1));
    }

    /// Makes `row` the first visible row, as far as the selection stays visible and the window full.
    pub fn scroll_to(&mut self, row: usize) {
        self.first.set(row);
    }

    /// Moves the selection down by `rows`, or up if `rows` is negative.
    pub fn move_by(&mut self, rows: isize, count: usize) {
        self.select(self.selected.saturating_add_signed(rows), count);
    }

    /// Handles a navigation action. Returns false for any other action.
    pub fn act(&mut self, action: &Action, count: usize) -> bool {
        let page = isize::try_from(self.drawn.get().height.max(2) - 1).unwrap_or(1);
        match *action {
            DOWN => self.move_by(1, count),
            UP => self.move_by(-1, count),
            TOP => self.selected = 0,
            BOTTOM => self.move_by(isize::MAX, count),
            PAGE_DOWN | READER_PAGE_DOWN => self.move_by(page, count),
            PAGE_UP | READER_PAGE_UP => self.move_by(-page, count),
            _ => return false,
        }
        true
    }

    /// Handles a mouse event over the rows. The wheel moves the selection, and a click selects a row. Clicking the
    /// selected row with the left button returns `Outcome::Chosen`.
    pub fn mouse(&mut self, event: MouseEvent, count: usize) -> Outcome {
        let area = self.drawn.get();
        if !area.contains(Position::new(event.column, event.row)) {
            return Outcome::Ignored;
        }
        match event.kind {
            MouseEventKind::ScrollDown => self.move_by(WHEEL_ROWS, count),
            MouseEventKind::ScrollUp => self.move_by(-WHEEL_ROWS, count),
            MouseEventKind::Down(button @ (MouseButton::Left | MouseButton::Right)) => {
                let row = self.first.get() + usize::from(event.row - area.y);
                if row >= count {
                    return Outcome::Ignored;
                }
                if std::mem::replace(&mut self.selected, row) == row && button == MouseButton::Left {
                    return Outcome::Chosen;
                }
            }
            _ => return Outcome::Ignored,
        }
        Outcome::Changed
    }

    /// Returns the range of rows to draw in `area`, with one row per line. Scrolls only as far as needed to keep the
    /// selection visible.
    pub fn window(&self, area: Rect, count: usize) -> Range<usize> {
        self.drawn.set(area);
        let rows = self.on_screen(count);
        self.first.set(rows.start);
        rows
    }

    /// Like [`Cursor::window`], but also shows the first row while the second is selected, because it may be a heading.
    pub fn window_with_row_above(&self, area: Rect, count: usize) -> Range<usize> {
        if self.selected == 1 {
            self.first.set(0);
        }
        self.window(area, count)
    }

    /// Returns the range of rows that the next frame will draw, assuming that the height is unchanged.
    pub fn on_screen(&self, count: usize) -> Range<usize> {
        let height = usize::from(self.drawn.get().height).max(1);
        let last_first = count.saturating_sub(height);
        let lowest = (self.selected + 1).saturating_sub(height);
        let first = self.first.get().clamp(lowest, self.selected.max(lowest)).min(last_first);
        first..(first + height).min(count)
    }

    /// Records that no rows are drawn, so that mouse events are ignored.
    pub fn hide(&self) {
        self.drawn.set(Rect::ZERO);
    }
}

#[cfg(test)]
mod tests {
    use crossterm::event::KeyModifiers;

    use super::*;

    const BODY: Rect = Rect { x: 2, y: 5, width: 20, height: 4 };

    fn event(kind: MouseEventKind, row: u16) -> MouseEvent {
        MouseEvent { kind, column: 4, row, modifiers: KeyModifiers::NONE }
    }

    #[test]
    fn scrolls_minimally_to_follow_selection() {
        let mut cursor = Cursor::default();
        assert_eq!(cursor.window(BODY, 10), 0..4);
        cursor.act(&PAGE_DOWN, 10);
        assert_eq!((cursor.selected(), cursor.window(BODY, 10)), (3, 0..4));
        cursor.act(&DOWN, 10);
        assert_eq!(cursor.window(BODY, 10), 1..5);
        cursor.act(&UP, 10);
        assert_eq!(cursor.window(BODY, 10), 1..5);
        cursor.act(&BOTTOM, 10);
        assert_eq!((cursor.selected(), cursor.window(BODY, 10)), (9, 6..10));
        cursor.select(9, 3);
        assert_eq!((cursor.selected(), cursor.window(BODY, 3)), (2, 0..3));
        cursor.select(9, 0);
        assert_eq!((cursor.selected(), cursor.window(BODY, 0)), (0, 0..0));
        cursor.select(7, 10);
        assert_eq!(cursor.on_screen(10), 4..8);
    }

    #[test]
    fn mouse_only_works_over_rows() {
        let click = MouseEventKind::Down(MouseButton::Left);
        let mut cursor = Cursor::default();
        assert_eq!(cursor.mouse(event(click, 5), 10), Outcome::Ignored, "nothing was drawn yet");
        cursor.window(BODY, 3);
        assert_eq!(cursor.mouse(event(click, 6), 3), Outcome::Changed);
        assert_eq!((cursor.selected(), cursor.mouse(event(click, 6), 3)), (1, Outcome::Chosen));
        assert_eq!(cursor.mouse(event(click, 8), 3), Outcome::Ignored, "below the last row");
        assert_eq!(cursor.mouse(event(MouseEventKind::ScrollDown, 4), 3), Outcome::Ignored, "above the first row");
        assert_eq!(cursor.mouse(event(MouseEventKind::ScrollDown, 5), 3), Outcome::Changed);
        assert_eq!(cursor.selected(), 2);
        cursor.hide();
        assert_eq!(cursor.mouse(event(click, 5), 3), Outcome::Ignored);
    }
}
