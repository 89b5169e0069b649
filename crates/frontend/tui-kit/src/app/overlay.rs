//! The overlays: the help, the finder, confirmations and the quit dialog. An overlay covers the current screen and
//! captures the keyboard.

use crossterm::event::{KeyCode, KeyEvent, MouseEvent, MouseEventKind};

use super::App;
use super::confirm::{ConfirmDialog, OnConfirm, Reply};
use super::finder::{Choice, Finder, KeyOutcome};
use super::help::Help;
use crate::action::BACK;
use crate::chord::Chord;
use crate::keyboard_layout;
use crate::program::Program;
use crate::screen::{Navigation, Tone, Unsaved};

/// The maximum number of Esc presses needed to close a screen. The first presses might only exit a text field or a
/// filter.
const MAX_ESC_PRESSES: usize = 3;

/// A dialog that captures the keyboard while it is open.
pub(super) enum Overlay {
    Help(Help),
    Finder(Finder),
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
            Some(Overlay::Help(help)) => {
                let closes = help.key(&chord);
                self.overlay = self.overlay.take().filter(|_| !closes);
            }
            Some(Overlay::Finder(finder)) => {
                let outcome = finder.key(key, &chord);
                self.finish_finding(outcome);
            }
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

    pub(super) fn overlay_mouse(&mut self, event: MouseEvent) {
        match (&mut self.overlay, event.kind) {
            (Some(Overlay::Help(help)), MouseEventKind::ScrollDown) => help.scroll(3),
            (Some(Overlay::Help(help)), MouseEventKind::ScrollUp) => help.scroll(-3),
            (Some(Overlay::Finder(finder)), _) => {
                let outcome = finder.mouse(event);
                self.finish_finding(outcome);
            }
            _ => {}
        }
    }

    fn finish_finding(&mut self, outcome: KeyOutcome) {
        match outcome {
            KeyOutcome::Stay => {}
            KeyOutcome::Close => self.overlay = None,
            KeyOutcome::Choose(choice) => {
                let Some(Overlay::Finder(finder)) = self.overlay.take() else { return };
                match choice {
                    Choice::Action(action) => self.act(action),
                    Choice::Home => self.go_home(),
                    Choice::Task(index) => self.choose_task(index, &finder),
                    Choice::Target(index, place) => self.start_task(index, &place),
                    Choice::Place(place) => {
                        self.go_home();
                        self.with_top(|_, cx| P::visit(&place, cx));
                    }
                }
            }
        }
    }

    /// Returns to the first screen by simulating Esc presses. Stops at a screen that would ask for confirmation before
    /// closing.
    pub(super) fn go_home(&mut self) {
        let mut presses = 0;
        while presses < MAX_ESC_PRESSES
            && let [_, .., top] = &*self.layers
            && matches!(top.screen.unsaved(&self.model), None | Some(Unsaved::SavedLocally(_)))
        {
            let depth = self.layers.len();
            if self.with_top(|screen, cx| screen.act(&BACK, cx)) == Some(false) {
                self.out.moves.push((None, Navigation::Pop));
            }
            if self.out.confirm.take().is_some() {
                return;
            }
            self.apply_moves();
            presses = if self.layers.len() < depth { 0 } else { presses + 1 };
        }
    }

    fn answer_question(&mut self, reply: Reply) {
        let Some(Overlay::Confirm(question)) = self.overlay.take() else { return };
        let Some(outcome) = question.outcome(reply) else { return };
        match outcome {
            OnConfirm::Confirmed(screen, request) => {
                self.accept_dialog(screen, request);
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
