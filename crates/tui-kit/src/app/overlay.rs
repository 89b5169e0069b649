//! The overlays: the menu, confirmations and the quit dialog. An overlay covers the current screen and
//! captures the keyboard.

use crossterm::event::{KeyCode, KeyEvent};

use super::App;
use super::confirm::{ConfirmDialog, OnConfirm, Reply};
use super::menu::Menu;
use crate::action::BACK;
use crate::chord::Chord;
use crate::keyboard_layout;
use crate::program::Program;
use crate::screen::{Navigation, Tone, Unsaved};

/// The maximum number of Esc presses needed to close a screen. The first presses might only exit a text field or a
/// filter.
pub(super) const MAX_ESC_PRESSES: usize = 3;

/// A dialog that captures the keyboard while it is open.
pub(super) enum Overlay {
    Menu(Box<Menu>),
    Confirm(ConfirmDialog),
    /// The program is waiting for pending writes before it exits.
    Quitting {
        /// Whether the user agreed to discard unsaved text.
        discard_unsaved: bool,
    },
}

impl<P: Program> App<P> {
    pub(super) fn overlay_key(&mut self, key: KeyEvent) {
        let chord = Chord::of(&keyboard_layout::to_latin(key)).to_string();
        match &mut self.overlay {
            Some(Overlay::Menu(_)) => self.menu_key(key),
            // This letter is on the Y key, but it also starts the Russian and Ukrainian words for "no".
            Some(Overlay::Confirm(_)) if matches!(key.code, KeyCode::Char('н' | 'Н')) => {
                self.show_toast(Tone::Plain, "Choose your answer with the arrow keys, and press enter.".into());
            }
            Some(Overlay::Confirm(question)) => {
                if let Some(reply) = question.key(&chord) {
                    self.answer_question(reply);
                }
            }
            Some(Overlay::Quitting { .. }) => match chord.as_str() {
                "esc" => self.overlay = None,
                "q" | "ctrl-c" => self.ended = true,
                _ => {}
            },
            None => {}
        }
    }

    /// Returns to the screen at `depth` by simulating Esc presses. Stops at a screen that would ask for confirmation before
    /// closing.
    pub(super) fn go_back_to(&mut self, depth: usize) {
        let mut presses = 0;
        while presses < MAX_ESC_PRESSES
            && let Some([.., top]) = self.layers.get(depth + 1..)
            && matches!(top.screen.unsaved(&self.model), None | Some(Unsaved::SavedLocally(_)))
        {
            let count = self.layers.len();
            if self.with_top(|screen, cx| screen.perform(&BACK, cx)) == Some(false) {
                self.out.moves.push((None, Navigation::Pop));
            }
            if self.out.confirm.take().is_some() {
                return;
            }
            self.apply_moves();
            presses = if self.layers.len() < count { 0 } else { presses + 1 };
        }
    }

    fn answer_question(&mut self, reply: Reply) {
        let Some(Overlay::Confirm(question)) = self.overlay.take() else { return };
        let Some(outcome) = question.outcome(reply) else { return };
        match outcome {
            OnConfirm::Confirmed(screen, request) => {
                // The first screen can ask from below the others, which must save their work before a sign-out.
                let is_from_home = self.layers.first().is_some_and(|home| home.id == screen);
                if !is_from_home || self.return_to(0) {
                    self.accept_dialog(screen, request);
                }
            }
            // Pop by id, because the screen may have closed since the dialog opened.
            OnConfirm::Pop(screen) => self.out.moves.push((Some(screen), Navigation::Pop)),
            OnConfirm::Quit => self.begin_quit(true),
        }
    }

    /// Shows the top screen's next queued confirmation, unless an overlay is already open.
    pub(super) fn show_next_confirmation(&mut self) {
        let top = self.focused().map(|layer| layer.id);
        let Self { questions, layers, dock, overlay, .. } = self;
        questions.retain(|(screen, _)| layers.iter().chain(dock.as_ref()).any(|layer| layer.id == *screen));
        if overlay.is_none()
            && let Some(at) = questions.iter().position(|(screen, _)| Some(*screen) == top)
            && let Some((_, question)) = questions.remove(at)
        {
            *overlay = Some(Overlay::Confirm(question));
        }
    }
}
