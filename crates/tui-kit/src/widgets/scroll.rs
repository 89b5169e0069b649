//! Scrolls a long list of lines with the keyboard or the mouse wheel.

use std::cell::Cell;

use crossterm::event::{MouseEvent, MouseEventKind};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::{Outcome, Part};
use crate::action::{Action, BOTTOM, DOWN, PAGE_DOWN, PAGE_UP, READER_PAGE_DOWN, READER_PAGE_UP, TOP, UP};
use crate::render_context::Canvas;

const WHEEL_LINES: usize = 3;

/// The columns that text without a frame must leave free for the scroll markers.
pub const MARKER_WIDTH: u16 = 2;

/// A scroll position, stored as the index of the first visible line.
#[derive(Debug, Default)]
pub struct Scroll {
    first: Cell<usize>,
    /// The largest valid value of `first`. Set while drawing.
    max_first: Cell<usize>,
    /// The number of lines scrolled per page, which is the height minus one. This field is set while drawing.
    page: Cell<usize>,
}

impl Scroll {
    /// Handles an action of the `READER_MOVES` group. Returns false for any other action.
    pub fn act(&mut self, action: &Action) -> bool {
        let (first, page) = (self.first(), self.page.get().max(1));
        let target = match *action {
            DOWN => first + 1,
            UP => first.saturating_sub(1),
            PAGE_DOWN | READER_PAGE_DOWN => first + page,
            PAGE_UP | READER_PAGE_UP => first.saturating_sub(page),
            TOP => 0,
            BOTTOM => usize::MAX,
            _ => return false,
        };
        self.first.set(target.min(self.max_first.get()));
        true
    }

    /// Scrolls with the mouse wheel.
    pub fn mouse(&mut self, event: MouseEvent) -> Outcome {
        let first = self.first();
        self.first.set(match event.kind {
            MouseEventKind::ScrollDown => (first + WHEEL_LINES).min(self.max_first.get()),
            MouseEventKind::ScrollUp => first.saturating_sub(WHEEL_LINES),
            _ => return Outcome::Ignored,
        });
        Outcome::Changed
    }

    /// Scrolls to the top.
    pub fn to_start(&mut self) {
        self.first.set(0);
    }

    /// Returns the index of the first visible line.
    pub fn first(&self) -> usize {
        self.first.get().min(self.max_first.get())
    }

    /// Returns true if not all lines fitted when they were last drawn.
    pub fn is_cut(&self) -> bool {
        self.max_first.get() > 0
    }

    /// Returns true if the last line is visible.
    pub fn is_at_end(&self) -> bool {
        self.first.get() >= self.max_first.get()
    }

    /// Makes `first` the first visible line. Takes `&self` so that it can be called while drawing.
    pub fn scroll_to(&self, first: usize) {
        self.first.set(first);
    }

    /// Scrolls as little as possible to show `lines`. If they don't all fit, shows the start of the range.
    pub fn reveal(&mut self, lines: std::ops::Range<usize>) {
        let height = self.page.get() + 1;
        self.first.set(self.first().max(lines.end.saturating_sub(height)).min(lines.start));
    }

    /// Scrolls to the bottom, and stays there as lines are added.
    pub fn to_end(&mut self) {
        self.first.set(usize::MAX);
    }

    /// Draws the visible part of `count` lines. Calls `line` only for the visible lines.
    pub fn view<'t>(&self, count: usize, line: impl Fn(usize) -> Line<'t>, area: Rect, canvas: &mut Canvas<'_>) {
        let height = usize::from(area.height);
        self.max_first.set(count.saturating_sub(height));
        self.page.set(height.saturating_sub(1));
        let first = self.first();
        canvas.lines(area, (first..count.min(first + height)).map(line));
        canvas.scroll_markers(area, first > 0, first + height < count);
    }
}

impl Part for Scroll {
    fn act(&mut self, action: &Action) -> bool {
        Scroll::act(self, action)
    }

    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        Scroll::mouse(self, event)
    }
}

#[cfg(test)]
mod tests {
    use crossterm::event::KeyModifiers;

    use super::*;
    use crate::testkit::render;
    use crate::widgets::testing::mono;

    /// Also checks that only the visible lines are built.
    #[test]
    fn scrolling_stops_at_both_ends() {
        let mut scroll = Scroll::default();
        let top_line = |scroll: &Scroll| {
            let lines_built = Cell::new(0);
            let screen = render(10, 3, &mono(), |area, canvas| {
                scroll.view(
                    100_000,
                    |at| {
                        lines_built.set(lines_built.get() + 1);
                        Line::raw(at.to_string())
                    },
                    area,
                    canvas,
                );
            });
            assert_eq!(lines_built.get(), 3);
            screen.split_whitespace().next().unwrap_or_default().to_owned()
        };
        assert_eq!(top_line(&scroll), "0");
        scroll.act(&UP);
        scroll.act(&PAGE_DOWN);
        assert_eq!(top_line(&scroll), "2");
        scroll.act(&BOTTOM);
        scroll.act(&DOWN);
        assert_eq!(top_line(&scroll), "99997");
        let wheel = |kind| MouseEvent { kind, column: 0, row: 0, modifiers: KeyModifiers::NONE };
        scroll.mouse(wheel(MouseEventKind::ScrollUp));
        assert_eq!(top_line(&scroll), "99994");
        scroll.mouse(wheel(MouseEventKind::ScrollDown));
        scroll.mouse(wheel(MouseEventKind::ScrollDown));
        assert_eq!(top_line(&scroll), "99997");
        scroll.act(&TOP);
        assert_eq!(top_line(&scroll), "0");
        scroll.reveal(4..6);
        assert_eq!((top_line(&scroll), scroll.first()), ("3".to_owned(), 3));
        scroll.reveal(4..5);
        assert_eq!(scroll.first(), 3);
        scroll.reveal(1..9);
        assert_eq!(scroll.first(), 1);
    }

    #[test]
    fn scroll_arrows_are_shown_on_the_border() {
        let mut scroll = Scroll::default();
        let shown = |scroll: &Scroll| {
            render(12, 5, &mono(), |area, canvas| {
                let inner = canvas.pane(area, "", false);
                scroll.view(5, |at| Line::raw(at.to_string()), inner, canvas);
            })
        };
        assert!(shown(&scroll).contains("│0         │\n│1         │\n│2         ▼\n"), "{}", shown(&scroll));
        scroll.act(&BOTTOM);
        assert!(shown(&scroll).contains("│2         ▲\n│3         │\n│4         │\n"), "{}", shown(&scroll));
    }
}
