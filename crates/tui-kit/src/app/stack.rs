//! Opens and closes screens, without letting the stack grow forever or hold the same work twice.

use super::overlay::MAX_ESC_PRESSES;
use super::{App, Layer};
use crate::action::BACK;
use crate::program::Program;
use crate::screen::{Event, Navigation, Screen, ScreenId, Tone, Unsaved};
use crate::selection::Selection;

/// The menu opens everything over the current screen. Beyond this depth, the oldest screens close.
const MAX_DEPTH: usize = 12;

impl<P: Program> App<P> {
    /// Applies queued navigation steps. Screens may queue more steps as they open or close, and those steps are applied
    /// too.
    pub(super) fn apply_moves(&mut self) {
        while !self.out.moves.is_empty() {
            for (source, step) in std::mem::take(&mut self.out.moves) {
                self.apply(source, step);
            }
        }
    }

    /// Applies a navigation step requested by the screen `source`. If `source` is `None`, the step applies to the top
    /// screen.
    fn apply(&mut self, source: Option<ScreenId>, step: Navigation<P>) {
        let top = self.layers.len().saturating_sub(1);
        let at = match source {
            None => Some(top),
            Some(id) => self.layers.iter().position(|layer| layer.id == id),
        };
        let of_source = || Some(self.layers.get(at?)?.selection(&self.model));
        let selection = self.errand.selection.clone().or_else(of_source).unwrap_or_default();

        match (step, at) {
            (Navigation::Push(screen), at) => self.push(at.map_or(self.layers.len(), |at| at + 1), screen, selection),
            (Navigation::Pop, Some(at)) if self.layers.len() > 1 => {
                self.close(at);
                if at == top {
                    self.with_top(|screen, cx| screen.send(Event::Resumed, cx));
                }
            }
            // The screen is the only one left, or is already closed.
            (Navigation::Pop, _) => {}
            (Navigation::Replace(screen), Some(at)) => {
                self.close(at);
                self.open(at, screen, selection);
            }
            (Navigation::Replace(screen), None) => self.open(self.layers.len(), screen, selection),
            (Navigation::Reset(screen), _) => {
                for layer in self.layers.drain(..).chain(self.dock.take()).chain(self.banners.drain(..)) {
                    self.out.operations.close(layer.id);
                    self.closed.push(layer.id);
                }
                self.open(0, screen, Selection::default());
            }
            (Navigation::FocusDock, _) => self.focus_dock(),
            (Navigation::LeaveDock, _) => self.leave_dock(),
        }
    }

    pub(super) fn open(&mut self, at: usize, screen: Box<dyn Screen<P>>, opened_for: Selection) {
        let id = ScreenId(self.next_screen);
        self.next_screen += 1;
        self.layers.insert(at.min(self.layers.len()), Layer { opened_for, ..Layer::new(id, screen) });
        self.uncover_top();
        self.with_screen(id, |screen, cx| screen.send(Event::Opened, cx));
    }

    pub(super) fn close(&mut self, at: usize) {
        let id = self.layers[at].id;
        self.with_screen(id, |screen, cx| screen.send(Event::Closing, cx));
        self.layers.remove(at);
        self.out.operations.close(id);
        self.closed.push(id);
    }

    /// Opens `screen` at depth `at`.
    ///
    /// If it is exclusive and already open, this returns to the open copy. A copy that shows another student closes
    /// instead, because either could move on to the other's student.
    pub(super) fn push(&mut self, at: usize, screen: Box<dyn Screen<P>>, opened_for: Selection) {
        let wanted = screen.selection(&self.model, opened_for.clone());
        let Some(depth) = self.depth_of_copy(&*screen, &wanted) else {
            self.open(at, screen, opened_for);
            return self.close_oldest();
        };

        let copy = &self.layers[depth];
        let can_close = matches!(copy.screen.unsaved(&self.model), None | Some(Unsaved::SavedLocally(_)));
        if can_close && copy.selection(&self.model) != wanted {
            // Esc makes a screen save its work.
            self.with_screen(copy.id, |copy, cx| _ = (0..MAX_ESC_PRESSES).all(|_| copy.perform(&BACK, cx)));
            self.close(depth);
            self.open(at - usize::from(depth < at), screen, opened_for);
        } else {
            self.return_to(depth);
        }
    }

    /// Goes back to the screen at `depth`. If unsaved text is in the way, says so and returns false.
    pub(super) fn return_to(&mut self, depth: usize) -> bool {
        self.go_back_to(depth);
        let has_arrived = self.layers.len() <= depth + 1;
        if !has_arrived {
            self.show_toast(Tone::Bad, "Save or close this screen first.".into());
        }
        has_arrived
    }

    /// Returns the depth at which an exclusive screen is already open for the same assignment.
    fn depth_of_copy(&self, screen: &dyn Screen<P>, selection: &Selection) -> Option<usize> {
        let wanted = screen.about(&self.model);
        if !wanted.is_exclusive {
            return None;
        }

        self.layers.iter().position(|layer| {
            let open = layer.about(&self.model);
            open.scope.name == wanted.scope.name
                && open.title == wanted.title
                && layer.selection(&self.model).hw() == selection.hw()
        })
    }

    /// Closes one screen if there are too many. The first one, the last two and those with work in progress stay.
    fn close_oldest(&mut self) {
        if self.layers.len() <= MAX_DEPTH {
            return;
        }

        let is_idle =
            |layer: &Layer<P>| !layer.about(&self.model).is_exclusive && layer.screen.unsaved(&self.model).is_none();
        if let Some(depth) = (1..self.layers.len() - 2).find(|depth| is_idle(&self.layers[*depth])) {
            self.close(depth);
        }
    }
}
