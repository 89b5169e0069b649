//! Scrolls a question that is taller than its screen.

use std::cell::RefCell;
use std::ops::Range;

use crossterm::event::MouseEvent;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::actions::{SCROLL_DOWN, SCROLL_UP};
use crate::action::{Action, DOWN, PAGE_DOWN, PAGE_UP, UP};
use crate::render_context::Canvas;
use crate::widgets::scroll::Scroll;

/// What the student is working on. The view follows when this changes, and is otherwise free to scroll.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Focus {
    pub(super) cursor: usize,
    pub(super) chosen: Vec<u32>,
    /// The height of the view, once the result is shown. A pane that opens below must not hide the result.
    pub(super) result_height: Option<u16>,
}

/// The scroll position of one question. It starts at the top.
#[derive(Debug, Default)]
pub struct QuestionScroll {
    scroll: Scroll,
    focus: RefCell<Option<Focus>>,
}

impl QuestionScroll {
    /// Handles the arrows and the page keys. The arrows move `cursor` among the options, and scroll at either end.
    pub fn act(&mut self, action: &Action, cursor: &mut usize, options: usize) {
        match *action {
            DOWN if *cursor + 1 < options => *cursor += 1,
            UP if *cursor > 0 => *cursor -= 1,
            SCROLL_DOWN => _ = self.scroll.act(&PAGE_DOWN),
            SCROLL_UP => _ = self.scroll.act(&PAGE_UP),
            _ => _ = self.scroll.act(action),
        }
    }

    /// Scrolls with the mouse wheel.
    pub fn mouse(&mut self, event: MouseEvent) {
        self.scroll.mouse(event);
    }

    /// Says why the page keys do nothing, if so. The key bar then leaves them out.
    pub fn disabled_reason(&self) -> Option<String> {
        (!self.scroll.is_cut()).then(|| "The whole question is shown.".into())
    }

    /// Scrolls as little as possible to show `lines` in `height` rows, if the focus has changed.
    pub(super) fn follow(&self, focus: &Focus, lines: Range<usize>, height: u16) {
        let before = self.focus.replace(Some(focus.clone()));
        if before.map_or(focus.cursor > 0, |before| before != *focus) {
            self.scroll.scroll_to(self.scroll.first().max(lines.end.saturating_sub(height.into())).min(lines.start));
        }
    }

    /// Draws `lines` in at most `max_height` rows at the top of `area`, and returns the rest.
    pub(super) fn view(&self, lines: &[Line<'static>], max_height: u16, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        let height = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(max_height);
        self.scroll.view(lines.len(), |at| lines[at].clone(), Rect { height, ..area }, canvas);
        Rect { y: area.y + height, height: area.height - height, ..area }
    }
}
