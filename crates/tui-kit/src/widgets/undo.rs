//! Undo and redo for text fields.
//!
//! The app delivers both actions as keys. They then take the same path as typing, so they reach the focused field of any
//! screen, and the screen saves or filters as it does after any other edit.

use std::collections::VecDeque;

use crossterm::event::KeyCode;

use crate::action::{Action, UNDO};

/// Stands for the undo action. No keyboard has this key.
pub(crate) const UNDO_KEY: KeyCode = KeyCode::F(254);
/// Stands for the redo action. No keyboard has this key.
pub(crate) const REDO_KEY: KeyCode = KeyCode::F(255);

/// The maximum number of edits that a history can undo.
const MAX_STEPS: usize = 200;

/// Returns the key that stands for an action of [`crate::action::EDITING`].
pub(crate) fn key_for(action: &Action) -> KeyCode {
    if *action == UNDO { UNDO_KEY } else { REDO_KEY }
}

/// The states of a field before and after its current one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct History<T> {
    earlier: VecDeque<T>,
    undone: Vec<T>,
}

impl<T> History<T> {
    /// Records the state before an edit.
    pub(super) fn record(&mut self, before: T) {
        if self.earlier.len() == MAX_STEPS {
            self.earlier.pop_front();
        }
        self.earlier.push_back(before);
        self.undone.clear();
    }

    /// Returns the state before `current`, if there is one.
    pub(super) fn undo(&mut self, current: T) -> Option<T> {
        let before = self.earlier.pop_back()?;
        self.undone.push(current);
        Some(before)
    }

    /// Returns the state that was last undone, if there is one.
    pub(super) fn redo(&mut self, current: T) -> Option<T> {
        let after = self.undone.pop()?;
        self.earlier.push_back(current);
        Some(after)
    }
}
