//! The help of a screen: its actions, their keys, and why one cannot be done now.

use std::cell::Cell;

use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::App;
use crate::program::Program;
use crate::render_context::Canvas;
use crate::text;

/// The scroll position.
#[derive(Default)]
pub(super) struct Help {
    offset: usize,
    /// The largest offset when it was last drawn.
    most: Cell<Option<usize>>,
}

impl Help {
    /// True when the key closes it.
    pub(super) fn key(&mut self, chord: &str) -> bool {
        match chord {
            "j" | "down" => self.scroll(1),
            "k" | "up" => self.scroll(-1),
            "pagedown" | "space" | "ctrl-d" | "ctrl-f" => self.scroll(10),
            "pageup" | "ctrl-u" | "ctrl-b" => self.scroll(-10),
            "G" | "end" => self.scroll(isize::MAX),
            "g" | "home" => self.offset = 0,
            _ => return true,
        }
        false
    }

    pub(super) fn scroll(&mut self, rows: isize) {
        self.offset = self.offset.saturating_add_signed(rows).min(self.most.get().unwrap_or(usize::MAX));
    }
}

impl<P: Program> App<P> {
    pub(super) fn view_help(&self, help: &Help, area: Rect, canvas: &mut Canvas<'_>) {
        canvas.clear(area);
        let inner = canvas.pane(area, "Keys of this screen", true);
        let lines = self.help_lines(usize::from(inner.width), canvas);
        let most = lines.len().saturating_sub(usize::from(inner.height).saturating_sub(1));
        let below = Rect { height: inner.height.saturating_sub(1), ..inner };
        canvas.lines(below, lines.into_iter().skip(help.offset.min(most)));
        help.most.set(Some(most));
        canvas.more(below, help.offset.min(most) > 0, help.offset < most);
        let last = Rect { y: inner.bottom().saturating_sub(1), height: inner.height.min(1), ..inner };
        canvas.line(
            last,
            Line::styled(
                "j and k scroll. Keys in (brackets) in the bottom line are unavailable.",
                canvas.look.theme.dim,
            ),
        );
    }

    fn help_lines(&self, room: usize, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
        let (Some(layer), theme) = (self.layers.last(), canvas.look.theme) else { return Vec::new() };
        let scope = layer.screen.scope();
        let mut lines = Vec::new();
        for group in scope.all_groups() {
            lines.push(Line::styled(group.title, theme.title));
            // Actions that differ by their keys alone, such as those of digits, are one line.
            for same in group.actions.chunk_by(|one, next| one.help == next.help) {
                let [action, ..] = same else { continue };
                let keys = if let [_] = same {
                    self.keymap.keys(scope, action).iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
                } else {
                    let ends = [action, &same[same.len() - 1]].map(|action| self.keymap.shown(scope, action));
                    ends.join(canvas.look.glyphs.dash)
                };
                let keys = text::pad(&keys, 18, canvas.look.glyphs.ellipsis);
                let mut sentences = text::wrap(action.help, room.saturating_sub(20)).into_iter();
                lines.push(Line::from(vec![
                    Span::styled(format!("  {keys}"), theme.key),
                    Span::raw(sentences.next().unwrap_or_default()),
                ]));
                let indent = " ".repeat(20);
                lines.extend(sentences.map(|more| Line::raw(format!("{indent}{more}"))));
                if let Some(reason) = self.disabled(action) {
                    let why = text::wrap(&format!("not now: {}", text::clean(&reason)), room.saturating_sub(20));
                    lines.extend(why.into_iter().map(|why| Line::styled(format!("{indent}{why}"), theme.dim)));
                }
            }
            lines.push(Line::default());
        }
        lines
    }
}
