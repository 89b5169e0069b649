//! Widgets that screens are built from.
//!
//! Each widget keeps its own state, handles user input (see [`Part`]), and draws itself into an area of any size.
//! Content that is off screen adds nothing to the cost of drawing.

pub mod chart;
pub mod course_grade;
pub mod cursor;
pub mod editor;
pub mod file_picker;
pub mod form;
pub mod graph;
pub mod line;
pub mod live_table;
pub mod markdown;
pub mod picture;
pub mod preview;
pub mod progress;
pub mod raft_log;
pub mod reader;
pub(crate) mod reading;
pub mod scroll;
pub mod series;
pub mod table;
#[cfg(test)]
pub(crate) mod testing;
pub mod timeline;
pub(crate) mod undo;

use crossterm::event::{KeyEvent, MouseEvent};

use crate::action::Action;

/// The result of passing an input to a widget.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The widget didn't use the input.
    Ignored,
    /// The widget's appearance changed.
    Changed,
    /// The user chose a row or confirmed a line of input, and the screen should act on that choice.
    Chosen,
    /// The user left the widget without choosing anything.
    Left,
}

impl Outcome {
    /// Returns true unless the widget ignored the input.
    pub fn was_used(self) -> bool {
        self != Self::Ignored
    }
}

/// A widget, such as a table, a form or an editor, that handles keys, pastes and mouse events. To route input to a
/// widget, a screen returns that widget from [`crate::screen::Screen::part`].
pub trait Part {
    /// Returns this widget if it is a form.
    fn as_form(&mut self) -> Option<&mut form::Form> {
        None
    }

    /// Handles an action. Returns false if the widget doesn't use the action. The screen then handles the action.
    fn act(&mut self, action: &Action) -> bool;

    /// Returns true if the user is typing in the widget, so that keys are treated as text instead of shortcuts.
    fn text_focus(&self) -> bool {
        false
    }

    /// Handles a key that isn't bound to an action.
    fn key(&mut self, _key: KeyEvent) -> Outcome {
        Outcome::Ignored
    }

    /// Handles pasted text. Widgets without a text input ignore it.
    fn paste(&mut self, _pasted: &str) {}

    /// Handles a click or the mouse wheel. The event's position is in screen coordinates.
    fn mouse(&mut self, _event: MouseEvent) -> Outcome {
        Outcome::Ignored
    }
}
