//! The help overlay. It lists the screen's available actions and their keys.

use std::cell::Cell;

use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::App;
use crate::action::Action;
use crate::program::Program;
use crate::render_context::Canvas;
use crate::text;

/// The scroll state of the help overlay.
#[derive(Default)]
pub(super) struct Help {
    offset: usize,
    /// The maximum scroll offset, as of the last draw.
    max_offset: Cell<Option<usize>>,
}

impl Help {
    /// Handles a key press. Returns true if the help should close.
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
        self.offset = self.offset.saturating_add_signed(rows).min(self.max_offset.get().unwrap_or(usize::MAX));
    }
}

impl<P: Program> App<P> {
    pub(super) fn view_help(&self, help: &Help, area: Rect, canvas: &mut Canvas<'_>) {
        canvas.clear(area);
        let inner = canvas.pane(area, "Keys of this screen", true);
        let lines = self.help_lines(usize::from(inner.width), canvas);
        let max_offset = lines.len().saturating_sub(inner.height.into());
        canvas.lines(inner, lines.into_iter().skip(help.offset.min(max_offset)));
        help.max_offset.set(Some(max_offset));
        canvas.scroll_markers(inner, help.offset.min(max_offset) > 0, help.offset < max_offset);
    }

    fn help_lines(&self, width: usize, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
        let (Some(layer), theme) = (self.focused(), canvas.ctx.theme) else { return Vec::new() };
        let scope = layer.screen.scope();
        let mut lines = Vec::new();
        for (key, action) in self.demo_bindings() {
            lines.push(Line::from(vec![Span::styled(format!("  {key:18}"), theme.key), Span::raw(action.help)]));
        }
        if !lines.is_empty() {
            lines.insert(0, Line::styled("Demo", theme.title));
            lines.push(Line::default());
        }

        // The dock's key works on every screen, but only the dock's scope is sure to list it.
        let dock = P::dock(&self.model).filter(|dock| scope.actions().all(|action| action != dock.toggle));
        let dock_group = dock
            .and_then(|dock| Some((dock.scope, dock.scope.all_groups().find(|it| it.actions.contains(dock.toggle))?)));
        for (scope, group) in scope.all_groups().map(|group| (scope, group)).chain(dock_group) {
            let available: Vec<&Action> =
                group.actions.iter().filter(|it| self.disabled(it).is_none() && !self.is_shadowed(it)).collect();
            if available.is_empty() {
                continue;
            }
            lines.push(Line::styled(group.title, theme.title));
            // Actions with the same help text, such as those on the digit keys, share one line.
            for similar in available.chunk_by(|one, next| one.help == next.help) {
                let [action, ..] = similar else { continue };
                let keys = if let [_] = similar {
                    self.keymap.keys(scope, action).iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
                } else {
                    let ends =
                        [action, &similar[similar.len() - 1]].map(|action| self.keymap.display_key(scope, action));
                    ends.join(canvas.ctx.glyphs.dash)
                };
                // Keys that don't fit beside their help get a line of their own.
                let fits = text::width(&keys) < 18;
                lines.extend((!fits).then(|| Line::styled(format!("  {keys}"), theme.key)));
                let keys = text::pad(if fits { &keys } else { "" }, 18, "");
                let mut sentences = text::wrap(action.help, width.saturating_sub(20)).into_iter();
                lines.push(Line::from(vec![
                    Span::styled(format!("  {keys}"), theme.key),
                    Span::raw(sentences.next().unwrap_or_default()),
                ]));
                let indent = " ".repeat(20);
                lines.extend(sentences.map(|more| Line::raw(format!("{indent}{more}"))));
            }
            lines.push(Line::default());
        }
        lines
    }
}
