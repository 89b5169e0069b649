//! The screen for choosing local files for a form field.

use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{KitWork, Screen};
use lectern_tui_kit::widgets::file_picker::FilePicker;
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;

use super::keys::PICKER_SCOPE;
use crate::app::effects::Message;
use crate::app::model::Model;
use crate::app::program::{Cx, Instructor};

/// The slot through which the chosen files are passed back to the form.
pub type Picked = Rc<RefCell<Vec<PathBuf>>>;

/// A file picker that stores the chosen files in a `Picked` slot and then closes.
pub struct PickScreen {
    picker: FilePicker,
    picked: Picked,
    /// The latest directory listing request. Results of earlier requests, including errors, are ignored.
    listing_request: RequestId,
}

impl PickScreen {
    /// Creates a picker that starts in the directory `start`.
    pub fn new(start: &Path, picked: Picked) -> Self {
        let home = lectern_base::platform::fs::home_dir();
        Self { picker: FilePicker::new(start, home), picked, listing_request: RequestId::default() }
    }

    /// Requests a directory listing if the picker needs one.
    fn request_listing(&mut self, cx: &mut Cx<'_>) {
        if let Some(dir) = self.picker.wants() {
            self.listing_request = cx.kit(KitWork::List(dir));
        }
    }

    fn choose(&self, cx: &mut Cx<'_>) {
        let chosen = self.picker.chosen();
        if !chosen.is_empty() {
            self.picked.replace(chosen);
            cx.pop();
        }
    }
}

impl Screen<Instructor> for PickScreen {
    fn scope(&self) -> &'static Scope {
        &PICKER_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        "choose a file".into()
    }

    fn opened(&mut self, cx: &mut Cx<'_>) {
        self.request_listing(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_>) -> bool {
        let used = self.picker.act(action);
        self.request_listing(cx);
        if !used && *action == OPEN {
            self.choose(cx);
            return true;
        }
        used
    }

    fn part(&self) -> Option<&dyn Part> {
        Some(&self.picker)
    }

    fn part_mut(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.picker)
    }

    fn on_outcome(&mut self, outcome: Outcome, cx: &mut Cx<'_>) {
        if outcome == Outcome::Chosen {
            self.choose(cx);
        }
        self.request_listing(cx);
    }

    fn received(&mut self, _request: RequestId, _message: Message, _cx: &mut Cx<'_>) {}

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_>) {
        if let KitAnswer::Listed(listing) = answer
            && request == self.listing_request
        {
            self.picker.listed(listing);
            self.request_listing(cx);
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Choose a file", true);
        self.picker.view(inner, canvas, true);
    }
}
