//! Scrolls through all parts of a submission as if they were one text.
//!
//! The position is a part and a row in it. So only the parts on the screen are laid out, and a file that arrives late
//! doesn't move the others.

use std::cell::Cell;

use crossterm::event::{MouseEvent, MouseEventKind};
use lectern_tui_kit::action::{Action, BOTTOM, DOWN, PAGE_DOWN, PAGE_UP, READER_PAGE_DOWN, READER_PAGE_UP, TOP, UP};

const WHEEL_ROWS: isize = 3;

/// A row of a part.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Spot {
    pub part: usize,
    pub row: usize,
}

/// The parts to scroll through.
pub trait Parts {
    /// Returns the number of parts, which is at least 1.
    fn count(&self) -> usize;
    /// Returns the number of rows in a part, which is at least 1.
    fn height(&self, part: usize) -> usize;

    /// Returns the row that is `rows` below `from`, or above it if negative. Stops at both ends.
    fn offset(&self, from: Spot, rows: isize) -> Spot {
        let mut part = from.part.min(self.count() - 1);
        let mut row = from.row.min(self.height(part) - 1).cast_signed().saturating_add(rows);
        while row < 0 && part > 0 {
            part -= 1;
            row += self.height(part).cast_signed();
        }
        while row >= self.height(part).cast_signed() && part + 1 < self.count() {
            row -= self.height(part).cast_signed();
            part += 1;
        }
        Spot { part, row: row.max(0).cast_unsigned().min(self.height(part) - 1) }
    }

    /// Returns up to `height` rows, starting at `top`.
    fn rows_from(&self, top: Spot, height: usize) -> Vec<Spot> {
        let rows_of = |part| {
            let first = if part == top.part { top.row } else { 0 };
            (first..self.height(part)).map(move |row| Spot { part, row })
        };
        (top.part..self.count()).flat_map(rows_of).take(height).collect()
    }
}

/// The scroll position, and the part that keys such as `o` apply to.
#[derive(Debug, Default)]
pub struct WorkScroll {
    part: Cell<usize>,
    /// The row that should be at the top. Near the end, an earlier one is.
    top: Cell<Spot>,
    /// The rows scrolled since the last frame. Only drawing knows where they lead.
    pending: Cell<isize>,
    /// The height of the last frame, minus one.
    page: Cell<isize>,
}

impl WorkScroll {
    /// Returns the index of the current part.
    pub fn part(&self) -> usize {
        self.part.get()
    }

    /// Makes a part the current one, without scrolling.
    pub fn select_part(&self, part: usize) {
        self.part.set(part);
    }

    /// Scrolls to a row, and makes its part the current one.
    pub fn scroll_to(&self, top: Spot) {
        self.part.set(top.part);
        self.top.set(top);
        self.pending.set(0);
    }

    /// Handles a key that scrolls through `count` parts. Returns false for any other action.
    pub fn act(&self, action: &Action, count: usize) -> bool {
        let page = self.page.get().max(1);
        match *action {
            DOWN => self.scroll_by(1),
            UP => self.scroll_by(-1),
            PAGE_DOWN | READER_PAGE_DOWN => self.scroll_by(page),
            PAGE_UP | READER_PAGE_UP => self.scroll_by(-page),
            TOP => self.scroll_to(Spot::default()),
            BOTTOM => self.scroll_to(Spot { part: count.saturating_sub(1), row: usize::MAX }),
            _ => return false,
        }
        true
    }

    pub fn mouse(&self, event: MouseEvent) {
        match event.kind {
            MouseEventKind::ScrollDown => self.scroll_by(WHEEL_ROWS),
            MouseEventKind::ScrollUp => self.scroll_by(-WHEEL_ROWS),
            _ => {}
        }
    }

    fn scroll_by(&self, rows: isize) {
        self.pending.set(self.pending.get().saturating_add(rows));
    }

    /// Returns the rows to draw, after scrolling as little as possible to show those from `reveal[0]` to `reveal[1]`.
    /// Scrolling makes the part at the top the current one, unless `keeps_part` is set.
    pub fn window(&self, parts: &impl Parts, height: usize, reveal: Option<[Spot; 2]>, keeps_part: bool) -> Vec<Spot> {
        let page = height.saturating_sub(1).cast_signed();
        self.page.set(page);
        let filling_screen = |top: Spot| parts.offset(parts.offset(top, page), -page);

        let mut top = filling_screen(self.top.get());
        let scrolled = filling_screen(parts.offset(top, self.pending.take()));
        if scrolled != top {
            top = scrolled;
            self.top.set(top);
            if !keeps_part {
                self.part.set(top.part);
            }
        }
        if let Some([first, last]) = reveal {
            top = top.max(parts.offset(last, -page)).min(first);
            self.top.set(top);
        }
        parts.rows_from(top, height)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::collections::BTreeSet;

    use super::*;

    /// Parts with these heights, and the indexes of those that were measured.
    struct Heights(Vec<usize>, RefCell<BTreeSet<usize>>);

    impl Parts for Heights {
        fn count(&self) -> usize {
            self.0.len()
        }

        fn height(&self, part: usize) -> usize {
            self.1.borrow_mut().insert(part);
            self.0[part]
        }
    }

    fn shown(scroll: &WorkScroll, parts: &Heights) -> Vec<(usize, usize)> {
        scroll.window(parts, 3, None, false).iter().map(|spot| (spot.part, spot.row)).collect()
    }

    #[test]
    fn scrolls_across_parts_and_stops_at_both_ends() {
        let parts = Heights(vec![2, 1, 3], RefCell::default());
        let scroll = WorkScroll::default();
        scroll.act(&UP, 3);
        assert_eq!(shown(&scroll, &parts), [(0, 0), (0, 1), (1, 0)]);

        scroll.act(&PAGE_DOWN, 3);
        assert_eq!((shown(&scroll, &parts), scroll.part()), (vec![(1, 0), (2, 0), (2, 1)], 1));

        scroll.act(&PAGE_DOWN, 3);
        assert_eq!(shown(&scroll, &parts), [(2, 0), (2, 1), (2, 2)]);

        scroll.act(&UP, 3);
        assert_eq!(shown(&scroll, &parts)[0], (1, 0));
    }

    #[test]
    fn lays_out_only_the_parts_on_the_screen() {
        let parts = Heights(vec![10_000; 20], RefCell::default());
        let scroll = WorkScroll::default();
        shown(&scroll, &parts);
        scroll.act(&BOTTOM, 20);
        assert_eq!(shown(&scroll, &parts)[2], (19, 9_999));
        assert_eq!(parts.1.take(), [0, 19].into());
    }
}
