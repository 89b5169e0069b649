//! A simple column of single-line text fields for the account screens.
//!
//! This is separate from [`crate::widgets::form::Form`] because an account screen is often the program's first screen.
//! In a `Form`, Esc closes the whole form. Here, Esc only stops typing mode, so that `q`, `?` and `:` work as actions.
//! Enter resumes typing mode. Another difference is that these fields aren't validated individually: all errors appear
//! in one place.

use std::cell::Cell;

use crossterm::event::{KeyCode, KeyEvent, MouseButton, MouseEvent, MouseEventKind};
use ratatui::layout::{Position, Rect};
use ratatui::text::Line;

use crate::action::{Action, BACK, NEXT_FIELD, PREVIOUS_FIELD};
use crate::chord::Chord;
use crate::render_context::Canvas;
use crate::text;
use crate::widgets::form::MAX_OPEN_FIELDS;
use crate::widgets::line::LineInput;
use crate::widgets::{Outcome, Part};

/// A list of labelled text fields, one of which has the focus.
#[derive(Debug)]
pub(super) struct Fields {
    lines: Vec<(&'static str, LineInput)>,
    focus: usize,
    typing: bool,
    /// For each field, whether it still holds its default, which typing replaces.
    has_default: Vec<bool>,
    /// The area that the fields were last drawn in, for locating mouse clicks.
    drawn: Cell<Rect>,
}

impl Fields {
    /// Creates the fields from labels and inputs, and focuses the first empty one.
    pub(super) fn new(lines: Vec<(&'static str, LineInput)>) -> Self {
        let focus = lines.iter().position(|(_, line)| line.text().is_empty()).unwrap_or(0);
        assert!(lines.len() <= MAX_OPEN_FIELDS, "an account form has no More row");
        let has_default = lines.iter().map(|(_, line)| !line.text().is_empty()).collect();
        Self { lines, focus, typing: true, has_default, drawn: Cell::default() }
    }

    /// Treats the first field's text as the start of the value, so that typing adds to it.
    pub(super) fn keep_prefix(&mut self) {
        self.has_default[0] = false;
    }

    fn drop_default(&mut self) {
        if std::mem::take(&mut self.has_default[self.focus]) {
            self.lines[self.focus].1.replace("");
        }
    }

    pub(super) fn text(&self, field: usize) -> &str {
        self.lines[field].1.text()
    }

    pub(super) fn clear(&mut self, field: usize) {
        self.lines[field].1.set("");
        self.focus = field;
        self.typing = true;
    }

    pub(super) fn first_empty_label(&self) -> Option<&'static str> {
        self.lines.iter().find(|(_, line)| line.text().trim().is_empty()).map(|(label, _)| *label)
    }

    /// Draws one field per row.
    pub(super) fn view(&self, area: Rect, canvas: &mut Canvas<'_>) {
        self.drawn.set(Rect { height: self.height().min(area.height), ..area });
        let widest = self.lines.iter().map(|(label, _)| text::width(label)).max().unwrap_or(0);
        for (row, (at, (label, line))) in area.rows().zip(self.lines.iter().enumerate()) {
            let focused = self.typing && at == self.focus;
            let pointer = if focused { canvas.ctx.glyphs.pointer } else { " " };
            let label = format!("{pointer} {}  ", text::pad(label, widest, ""));
            line.view(&label, row, canvas, focused);
            if focused && self.has_default[at] {
                let [start, width] = [&*label, line.text()].map(|it| u16::try_from(text::width(it)).unwrap_or(0));
                canvas.style(Rect { x: row.x + start, width, ..row }.intersection(row), canvas.ctx.theme.selected);
            }
        }
        if !self.typing {
            let below = Rect { y: area.y.saturating_add(self.height()), height: 1, ..area };
            if below.y < area.bottom() {
                canvas.line(below, Line::styled("  Press enter to type.", canvas.ctx.theme.dim));
            }
        }
    }

    pub(super) fn height(&self) -> u16 {
        u16::try_from(self.lines.len()).unwrap_or(u16::MAX)
    }
}

impl Part for Fields {
    fn act(&mut self, action: &Action) -> bool {
        let count = self.lines.len();
        match *action {
            NEXT_FIELD if self.typing => self.focus = (self.focus + 1) % count,
            PREVIOUS_FIELD if self.typing => self.focus = (self.focus + count - 1) % count,
            NEXT_FIELD | PREVIOUS_FIELD => self.typing = true,
            BACK if self.typing => self.typing = false,
            _ => return false,
        }
        true
    }

    fn text_focus(&self) -> bool {
        self.typing
    }

    /// Handles a key. Returns [`Outcome::Chosen`] if Enter was pressed in the last field.
    fn key(&mut self, key: KeyEvent) -> Outcome {
        if !self.typing {
            if key.code == KeyCode::Enter {
                self.typing = true;
                return Outcome::Changed;
            }
            return Outcome::Ignored;
        }
        if Chord::of(&key).is_character() {
            self.drop_default();
        }
        let outcome = self.lines[self.focus].1.key(key);
        self.has_default[self.focus] &= outcome != Outcome::Changed;

        match (key.code, outcome) {
            (_, Outcome::Chosen) if self.focus + 1 == self.lines.len() => return Outcome::Chosen,
            (KeyCode::Down, _) | (_, Outcome::Chosen) => self.focus = (self.focus + 1).min(self.lines.len() - 1),
            (KeyCode::Up, _) => self.focus = self.focus.saturating_sub(1),
            (_, outcome) => return outcome,
        }
        Outcome::Changed
    }

    fn paste(&mut self, pasted: &str) {
        if self.typing {
            self.drop_default();
            self.lines[self.focus].1.paste(pasted);
        }
    }

    /// Focuses the clicked field and resumes typing.
    fn mouse(&mut self, event: MouseEvent) -> Outcome {
        let drawn = self.drawn.get();
        let is_click = event.kind == MouseEventKind::Down(MouseButton::Left);
        if !is_click || !drawn.contains(Position::new(event.column, event.row)) {
            return Outcome::Ignored;
        }
        self.focus = usize::from(event.row - drawn.y);
        self.typing = true;
        Outcome::Changed
    }
}
