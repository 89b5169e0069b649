//! Leaves a screen or the program, and asks first if typed text would be lost.

use super::App;
use super::confirm::{ConfirmDialog, OnConfirm};
use super::overlay::Overlay;
use crate::action::QUIT;
use crate::demo::DemoApp;
use crate::program::Program;
use crate::screen::{Event, Navigation, Tone, Unsaved};

impl<P: Program> App<P> {
    pub(super) fn back(&mut self) {
        if self.layers.len() < 2 {
            return self.show_toast(Tone::Plain, format!("Press {QUIT} to quit."));
        }
        let Some(layer) = self.layers.last() else { return };
        let question = match layer.screen.unsaved(&self.model) {
            Some(Unsaved::Typed(what)) => ConfirmDialog::discard(&what, OnConfirm::Pop(layer.id)),
            Some(Unsaved::ShownOnce(question)) => ConfirmDialog::leave(question, OnConfirm::Pop(layer.id)),
            Some(Unsaved::InFlight(what)) => ConfirmDialog::close_while_sending(&what, layer.id),
            Some(Unsaved::SavedLocally(_)) | None => return self.out.moves.push((None, Navigation::Pop)),
        };
        self.overlay = Some(Overlay::Confirm(question));
    }

    /// Returns the confirmation dialog to show before quitting, if some typed text has not reached the cluster yet.
    pub(super) fn quit_confirmation(&self) -> Option<ConfirmDialog> {
        let screens = self.layers.iter().rev().chain(&self.dock).map(|layer| layer.screen.unsaved(&self.model));
        screens.chain([P::unsaved(&self.model)]).find_map(|unsaved| match unsaved? {
            Unsaved::Typed(what) => Some(ConfirmDialog::discard(&what, OnConfirm::Quit)),
            Unsaved::SavedLocally(what) if lectern_frontend::session::guest::is_on() => {
                Some(ConfirmDialog::discard(&what, OnConfirm::Quit))
            }
            Unsaved::SavedLocally(what) => Some(ConfirmDialog::quit_with_local_draft(&what)),
            Unsaved::ShownOnce(question) => Some(ConfirmDialog::leave(question, OnConfirm::Quit)),
            Unsaved::InFlight(_) => None,
        })
    }

    /// Quits, after asking about unsaved text. In the demo, `next_app` then opens.
    pub(super) fn quit(&mut self, next_app: Option<DemoApp>) {
        if let Some(demo) = &mut self.demo {
            demo.next_app = next_app;
        }
        match self.quit_confirmation() {
            Some(question) => self.overlay = Some(Overlay::Confirm(question)),
            None => self.begin_quit(false),
        }
    }

    /// Starts quitting. The program exits once all pending writes have finished.
    pub(super) fn begin_quit(&mut self, discard_unsaved: bool) {
        self.each_screen(|screen, cx| screen.send(Event::Quit, cx));
        self.overlay = Some(Overlay::Quitting { discard_unsaved });
    }

    /// Exits now that all writes have finished. If a write was rejected, the user's text is still unsaved, so this
    /// function first asks for confirmation. `discard_unsaved` skips that confirmation.
    pub(super) fn complete_quit(&mut self, discard_unsaved: bool) {
        match self.quit_confirmation().filter(|_| !discard_unsaved) {
            Some(question) => self.overlay = Some(Overlay::Confirm(question)),
            None => self.ended = true,
        }
    }
}
