//! Input and themes for the tests of widgets.

use crossterm::event::{KeyModifiers, MouseEvent, MouseEventKind};

use super::{Outcome, Part};
use crate::chord::Chord;
use crate::render_context::RenderContext;
use crate::theme::ThemeName;

/// Presses keys that are separated by spaces, and returns the outcome of the last one.
pub fn press(part: &mut impl Part, keys: &str) -> Outcome {
    keys.split(' ').map(|key| part.key(key.parse::<Chord>().unwrap().event())).last().unwrap()
}

pub fn mouse(kind: MouseEventKind, column: u16, row: u16) -> MouseEvent {
    MouseEvent { kind, column, row, modifiers: KeyModifiers::NONE }
}

pub fn dark() -> RenderContext {
    RenderContext::new(ThemeName::Dark, false)
}

pub fn mono() -> RenderContext {
    RenderContext::new(ThemeName::Mono, false)
}
