//! The screen for choosing the files or the directory to submit.

use std::path::PathBuf;

use lectern_frontend::features::coursework::assignment::accepts_directory;
use lectern_tui_kit::action::{Action, OPEN, REFRESH};
use lectern_tui_kit::program::KitAnswer;
use lectern_tui_kit::remote::RequestId;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Cx, Event, KitWork, Screen, UserInput};
use lectern_tui_kit::widgets::file_picker::{FilePicker, MARK};
use lectern_tui_kit::widgets::{Outcome, Part};
use ratatui::layout::Rect;

use super::keys::{CONFIRM_DIRECTORY, CONFIRM_FILES, FILES_SCOPE};
use crate::app::model::{AssignmentRef, Model, ScreenResult};
use crate::app::program::Student;
use crate::submit::screen::SubmitScreen;
use crate::ui::labels;

/// The next step after the user has chosen files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AfterPick {
    /// Open the submit screen with the chosen files.
    Submit,
    /// Return the chosen files to the previous screen.
    Return,
}

/// A file picker for an assignment's submission.
pub struct FilesScreen {
    assignment_ref: AssignmentRef,
    after_pick: AfterPick,
    picker: FilePicker,
    /// The latest directory listing request. Responses to earlier requests are ignored, including failures.
    listing_request: RequestId,
}

impl FilesScreen {
    /// Creates a picker that starts in the current directory.
    pub fn new(assignment_ref: AssignmentRef, after_pick: AfterPick) -> Self {
        Self::starting_in(".", assignment_ref, after_pick)
    }

    /// Creates a picker that starts in the directory `start`.
    pub fn starting_in(start: impl Into<PathBuf>, assignment_ref: AssignmentRef, after_pick: AfterPick) -> Self {
        let home = lectern_base::platform::fs::home_dir();
        Self { assignment_ref, after_pick, picker: FilePicker::new(start, home), listing_request: RequestId::default() }
    }

    /// Requests a directory listing if the picker needs one. The picker does no I/O itself.
    fn request_listing(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(dir) = self.picker.wants() {
            self.listing_request = cx.kit(KitWork::List(dir));
        }
    }

    fn finish_with(&self, paths: Vec<PathBuf>, cx: &mut Cx<'_, Student>) {
        match self.after_pick {
            AfterPick::Submit => cx.replace(SubmitScreen::new(self.assignment_ref.clone(), String::new(), paths)),
            AfterPick::Return => {
                cx.model.screen_result = Some((self.assignment_ref.clone(), ScreenResult::Files(paths)));
                cx.pop();
            }
        }
    }

    fn finish_with_chosen(&self, cx: &mut Cx<'_, Student>) {
        let chosen = self.picker.chosen();
        if !chosen.is_empty() {
            self.finish_with(chosen, cx);
        }
    }
}

impl Screen<Student> for FilesScreen {
    fn about(&self, _model: &Model) -> About {
        About::new(&FILES_SCOPE, "files")
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            CONFIRM_FILES if self.picker.chosen().is_empty() => {
                Some(format!("Select a file, or mark several with {MARK}."))
            }
            CONFIRM_DIRECTORY if self.picker.dir().as_os_str().is_empty() || self.picker.is_changing_dir() => {
                Some("The directory is still being read.".into())
            }
            CONFIRM_DIRECTORY => {
                let assignment = model.assignment(&self.assignment_ref)?;
                let settings = assignment.settings.as_ref()?;
                let refuses = !accepts_directory(assignment);
                refuses.then(|| format!("This assignment accepts {}, not a directory.", labels::accepted(settings)))
            }
            MARK if self.picker.is_dir_selected() => Some(match self.disabled(&CONFIRM_DIRECTORY, model) {
                None => format!("Only files can be selected. Press {CONFIRM_DIRECTORY} to submit a directory."),
                Some(_) => format!("Only files can be selected. Press {OPEN} to open this directory."),
            }),
            _ => None,
        }
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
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

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        let mut handled = true;
        match *action {
            CONFIRM_FILES => self.finish_with_chosen(cx),
            CONFIRM_DIRECTORY => self.finish_with(vec![self.picker.chosen_dir()], cx),
            REFRESH => self.picker.refresh(),
            OPEN => {
                if !self.picker.act(action) {
                    self.finish_with_chosen(cx);
                }
            }
            _ => handled = self.picker.act(action),
        }
        self.request_listing(cx);
        handled
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.picker)
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        if input.give_to(self.part()) == Outcome::Chosen {
            self.finish_with_chosen(cx);
        }
        self.request_listing(cx);
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        self.picker.view(area, canvas, true);
    }
}
