//! Opens a screen over the others, without letting the stack grow forever or hold the same work twice.

use super::overlay::MAX_ESC_PRESSES;
use super::{App, Layer};
use crate::action::BACK;
use crate::program::Program;
use crate::screen::{Screen, Tone, Unsaved};
use crate::selection::Selection;

/// The menu opens everything over the current screen. Beyond this depth, the oldest screens close.
const MAX_DEPTH: usize = 12;

impl<P: Program> App<P> {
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
            self.with_screen(copy.id, |copy, cx| _ = (0..MAX_ESC_PRESSES).all(|_| copy.act(&BACK, cx)));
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
        let is_copy = |layer: &Layer<P>| {
            layer.screen.scope().name == screen.scope().name
                && layer.screen.title(&self.model) == screen.title(&self.model)
                && layer.selection(&self.model).hw() == selection.hw()
        };
        if screen.is_exclusive() { self.layers.iter().position(is_copy) } else { None }
    }

    /// Closes one screen if there are too many. The first one, the last two and those with work in progress stay.
    fn close_oldest(&mut self) {
        if self.layers.len() <= MAX_DEPTH {
            return;
        }

        let is_idle = |layer: &Layer<P>| !layer.screen.is_exclusive() && layer.screen.unsaved(&self.model).is_none();
        if let Some(depth) = (1..self.layers.len() - 2).find(|depth| is_idle(&self.layers[*depth])) {
            self.close(depth);
        }
    }
}
