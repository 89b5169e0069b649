//! Reads an unbound alt-key as Esc and then the key.
//!
//! A terminal sends the same bytes for both, and tmux joins an Esc with a key that follows it quickly. The user may also
//! have pressed alt by mistake, so this never discards text or answers a dialog.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use super::{App, Overlay};
use crate::action::UNDO;
use crate::chord::Chord;
use crate::keyboard_layout;
use crate::program::Program;

/// After an Esc, these start or end a terminal's control sequence.
const SEQUENCE_MARKS: &str = "[]\\O";
/// With alt, these move or delete in an editor.
const EDITOR_KEYS: &str = "bdfhnpv<>";

impl<P: Program> App<P> {
    /// Handles a key event from the terminal, which may stand for two keys.
    pub(super) fn terminal_key(&mut self, key: KeyEvent) {
        if !self.is_unbound_alt_key(key) || !self.is_escape_harmless() {
            return self.key(key);
        }

        self.key(KeyCode::Esc.into());
        self.apply_moves();

        if self.overlay.is_none() && self.out.confirm.is_none() {
            self.key(KeyEvent::new(key.code, key.modifiers.difference(KeyModifiers::ALT)));
        }
    }

    fn is_unbound_alt_key(&self, key: KeyEvent) -> bool {
        let latin = keyboard_layout::to_latin(key);
        let Some(letter) = latin.code.as_char() else { return false };
        let is_reserved = SEQUENCE_MARKS.contains(letter) || (self.text_focus() && EDITOR_KEYS.contains(letter));
        if is_reserved || key.modifiers.difference(KeyModifiers::SHIFT) != KeyModifiers::ALT {
            return false;
        }

        [key, latin].iter().map(Chord::of).all(|chord| {
            self.bound_action(chord).is_none()
                && self.demo_action(chord).is_none()
                && self.keymap.editing_action(chord).is_none()
        })
    }

    /// Screens for writing, which list undo, keep their text on Esc or ask first. A filter or a prompt drops it.
    fn is_escape_harmless(&self) -> bool {
        match &self.overlay {
            Some(Overlay::Menu(menu)) => menu.takes_keys(),
            Some(_) => false,
            None => !self.text_focus() || self.scope().is_some_and(|scope| scope.actions().any(|it| *it == UNDO)),
        }
    }
}
