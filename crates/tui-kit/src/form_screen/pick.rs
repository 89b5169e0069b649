//! The screen for choosing local files for a form field.

use std::cell::RefCell;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use ratatui::layout::Rect;

use super::keys::PICKER_SCOPE;
use crate::action::{Action, OPEN};
use crate::program::KitAnswer;
use crate::remote::RequestId;
use crate::render_context::Canvas;
use crate::screen::{About, Cx, Event, KitWork, Screen, UserInput};
use crate::shared::SharedScreens;
use crate::widgets::file_picker::FilePicker;
use crate::widgets::{Outcome, Part};

/// The slot through which the chosen files are passed back to the form.
pub(super) type Picked = Rc<RefCell<Vec<PathBuf>>>;

/// A file picker that stores the chosen files in a `Picked` slot and then closes.
pub(super) struct PickScreen {
    picker: FilePicker,
    picked: Picked,
    /// The latest directory listing request. Results of earlier requests, including errors, are ignored.
    listing_request: RequestId,
}

impl PickScreen {
    pub(super) fn new(start: &Path, picked: Picked) -> Self {
        let home = lectern_base::platform::fs::home_dir();
        Self { picker: FilePicker::new(start, home), picked, listing_request: RequestId::default() }
    }

    /// Requests a directory listing if the picker needs one.
    fn request_listing<P: SharedScreens>(&mut self, cx: &mut Cx<'_, P>) {
        if let Some(dir) = self.picker.wants() {
            self.listing_request = cx.kit(KitWork::List(dir));
        }
    }

    fn choose<P: SharedScreens>(&self, cx: &mut Cx<'_, P>) {
        let chosen = self.picker.chosen();
        if !chosen.is_empty() {
            self.picked.replace(chosen);
            cx.pop();
        }
    }
}

impl<P: SharedScreens> Screen<P> for PickScreen {
    fn about(&self, _model: &P::Model) -> About {
        About::new(&PICKER_SCOPE, "choose a file")
    }

    fn on(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Opened => self.request_listing(cx),
            Event::Kit(request, answer) => {
                if let KitAnswer::Listed(listing) = answer
                    && request == self.listing_request
                {
                    self.picker.listed(listing);
                    self.request_listing(cx);
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, P>) -> bool {
        let used = self.picker.act(action);
        self.request_listing(cx);
        if !used && *action == OPEN {
            self.choose(cx);
            return true;
        }
        used
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.picker)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, P>) {
        if input.give_to(Some(&mut self.picker)) == Outcome::Chosen {
            self.choose(cx);
        }
        self.request_listing(cx);
    }

    fn view(&self, _model: &P::Model, area: Rect, canvas: &mut Canvas<'_>) {
        let inner = canvas.pane(area, "Choose a file", true);
        self.picker.view(inner, canvas, true);
    }
}
