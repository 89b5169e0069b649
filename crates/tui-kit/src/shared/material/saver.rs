//! Saves a file to a path that the user types, or opens the file in an external viewer. Any screen that shows files can
//! embed the `Saver`, which draws one line at the bottom.

use std::path::PathBuf;

use crossterm::event::KeyEvent;
use lectern_proto::v1;
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::{Destination, Effect, Message};
use crate::action::{Action, BACK, Group};
use crate::program::KitAnswer;
use crate::remote::{Failure, RequestId};
use crate::render_context::Canvas;
use crate::screen::{Confirm, Cx, Event, KitWork, Tone};
use crate::shared::SharedScreens;
use crate::widgets::line::LineInput;
use crate::widgets::{Outcome, Part};
use crate::{placeholders, shared, text};

/// Save the file.
pub const SAVE: Action =
    Action::new("save", &["w"], "save", "Save the file on this machine and verify its checksum.").in_bar();
/// Open the file in an external viewer.
pub const VIEW: Action = Action::new(
    "view",
    &["o"],
    "open externally",
    "Download the file, and open it in your own viewer (LECTERN_OPENER).",
)
.in_bar();

/// The actions for saving and opening files.
pub const FILES: Group = Group { name: "files", title: "Files", actions: &[SAVE, VIEW] };

#[derive(Debug)]
struct Download {
    request: RequestId,
    name: String,
    for_viewer: bool,
    /// The bytes downloaded so far, and the total size.
    progress: Option<(u64, u64)>,
}

/// The "Save as" prompt and the current download. While the user types a path, the saver is the screen's focused
/// [`Part`].
#[derive(Debug, Default)]
pub struct Saver {
    prompt: Option<(LineInput, v1::FileRef)>,
    download: Option<Download>,
    replacing: Option<(RequestId, v1::FileRef, PathBuf)>,
    last_file: Option<v1::FileRef>,
}

impl Saver {
    /// Asks where to save a file.
    pub fn ask<P: SharedScreens>(&mut self, file: &v1::FileRef, cx: &mut Cx<'_, P>) {
        // Pressing Enter on a file also calls this method, but bypasses the framework's check that disables `SAVE` for
        // guests. The check is therefore repeated here.
        if let Some(refusal) = crate::guest::disabled_reason::<P>(&SAVE) {
            return cx.toast(Tone::Bad, refusal);
        }
        let name = lectern_frontend::features::coursework::transfer::local_name(&file.name);
        self.prompt = Some((LineInput::new(&name.to_string_lossy()), file.clone()));
    }

    fn start<P: SharedScreens>(&mut self, file: &v1::FileRef, to: Destination, cx: &mut Cx<'_, P>) {
        let for_viewer = to == Destination::Viewer;
        let request = cx.request_shared(shared::Effect::Material(Effect::Save { file: file.clone(), to }));
        self.last_file = Some(file.clone());
        self.download = Some(Download { request, name: file.name.clone(), for_viewer, progress: None });
    }

    /// Returns the reason why `SAVE` or `VIEW` is unavailable right now, if any.
    pub fn disabled(&self, action: &Action, file: Option<&v1::FileRef>) -> Option<String> {
        if *action != SAVE && *action != VIEW {
            return None;
        }
        match (&self.download, file) {
            (Some(download), _) => Some(format!("Still downloading {}.", download.name)),
            (None, None) => Some("No file is selected.".into()),
            (None, Some(_)) => None,
        }
    }

    /// Performs a [`FILES`] action on the selected file, or closes the prompt on Esc. Returns true if the action was
    /// handled.
    pub fn act_on_file<P: SharedScreens>(
        &mut self,
        action: &Action,
        file: Option<&v1::FileRef>,
        cx: &mut Cx<'_, P>,
    ) -> bool {
        match (*action, file) {
            (SAVE, Some(file)) => self.ask(file, cx),
            (VIEW, Some(file)) => self.start(file, Destination::Viewer, cx),
            (SAVE | VIEW, None) => {}
            _ => return self.act(action),
        }
        true
    }

    /// Handles the outcome of a key press in the path prompt, and starts the download on Enter. Call this from
    /// [`crate::screen::Screen::input`]. Returns false if the prompt isn't open.
    pub fn on_outcome<P: SharedScreens>(&mut self, outcome: Outcome, cx: &mut Cx<'_, P>) -> bool {
        if outcome == Outcome::Chosen
            && let Some((line, file)) = self.prompt.take()
        {
            let path = PathBuf::from(line.text().trim());
            self.start(&file, Destination::Path { path, replace: false }, cx);
            return true;
        }
        self.prompt.is_some()
    }

    /// Handles an event that the screen has no use for itself.
    pub fn on<P: SharedScreens>(&mut self, event: Event<'_, P>, cx: &mut Cx<'_, P>) {
        match event {
            Event::Received(request, message) => {
                if let Some(shared::Message::Material(message)) = P::into_shared(message) {
                    self.received(request, message, cx);
                }
            }
            Event::Kit(request, answer) => self.on_kit_answer(request, &answer, cx),
            Event::Confirmed(request) => self.confirmed(request, cx),
            _ => {}
        }
    }

    /// Handles a message that the screen received. Ignores messages that aren't about the current download.
    pub fn received<P: SharedScreens>(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, P>) {
        let Some(under_way) = self.download.as_mut().filter(|download| download.request == request) else { return };
        match message {
            Message::Saving { done, total } => under_way.progress = Some((done, total)),
            Message::Exists(path) => {
                self.download = None;
                self.confirm_replacing(path, cx);
            }
            Message::Saved(Ok(path)) if under_way.for_viewer => {
                under_way.progress = None;
                under_way.request = cx.kit(KitWork::Open(path));
            }
            Message::Saved(Ok(path)) => {
                self.download = None;
                cx.toast(Tone::Good, format!("Saved {}. Checksum verified.", path.display()));
            }
            Message::Saved(Err(failure)) => {
                let error = format!("{} is not saved: {}", under_way.name, placeholders::failure_message(&failure));
                self.download = None;
                cx.toast(Tone::Bad, error);
            }
        }
    }

    fn confirm_replacing<P: SharedScreens>(&mut self, path: PathBuf, cx: &mut Cx<'_, P>) {
        let Some(file) = self.last_file.clone() else { return };
        let request = cx.confirm(Confirm {
            question: format!("Replace {}?", path.display()),
            consequence: "A file with this name exists.".into(),
            yes: "replace".into(),
        });
        self.replacing = Some((request, file, path));
    }

    /// Replaces the existing file if `request` is the "Replace?" prompt. Ignores other confirmations.
    pub fn confirmed<P: SharedScreens>(&mut self, request: RequestId, cx: &mut Cx<'_, P>) {
        if let Some((_, file, path)) = self.replacing.take_if(|(asked, ..)| *asked == request) {
            self.start(&file, Destination::Path { path, replace: true }, cx);
        }
    }

    /// Shows the result of opening the file in the external viewer.
    pub fn on_kit_answer<P: SharedScreens>(&mut self, request: RequestId, answer: &KitAnswer, cx: &mut Cx<'_, P>) {
        let KitAnswer::Opened(opened) = answer else { return };
        if let Some(download) = self.download.take_if(|download| download.request == request) {
            match opened {
                Ok(()) => cx.toast(Tone::Good, format!("{} is open in your viewer.", download.name)),
                Err(failure) => self.offer_to_save(failure, cx),
            }
        }
    }

    /// Without a desktop, as in a browser or on a login server, a saved file is the way to the user's viewer.
    fn offer_to_save<P: SharedScreens>(&mut self, failure: &Failure, cx: &mut Cx<'_, P>) {
        cx.toast(Tone::Bad, format!("{}. Press enter to save it instead.", failure.message));
        if let Some(file) = self.last_file.clone() {
            self.ask(&file, cx);
        }
    }

    /// Draws the prompt or the download progress in the bottom row, if either is active. Returns the remaining area.
    pub fn view(&self, area: Rect, canvas: &mut Canvas<'_>) -> Rect {
        if self.prompt.is_none() && self.download.is_none() || area.height < 2 {
            return area;
        }
        let row = Rect { y: area.bottom() - 1, height: 1, ..area };
        canvas.clear(row);
        if let Some((line, _)) = &self.prompt {
            line.view("Save as: ", row, canvas, true);
        } else if let Some(download) = &self.download {
            canvas.line(row, Line::styled(progress_text(download), canvas.ctx.theme.info));
        }
        Rect { height: area.height - 1, ..area }
    }
}

impl Part for Saver {
    /// Closes the prompt on Esc. Ignores all other actions.
    fn act(&mut self, action: &Action) -> bool {
        *action == BACK && self.prompt.take().is_some()
    }

    /// Returns whether a path is being typed.
    fn text_focus(&self) -> bool {
        self.prompt.is_some()
    }

    fn key(&mut self, key: KeyEvent) -> Outcome {
        let outcome = self.prompt.as_mut().map_or(Outcome::Ignored, |(line, _)| line.key(key));
        if outcome == Outcome::Left {
            self.prompt = None;
        }
        outcome
    }

    fn paste(&mut self, pasted: &str) {
        if let Some((line, _)) = &mut self.prompt {
            line.paste(pasted);
        }
    }
}

fn progress_text(download: &Download) -> String {
    let name = text::clean(&download.name);
    match download.progress {
        Some((done, total)) if total > 0 => {
            format!("Downloading {name}: {} of {} ({}%)", text::size(done), text::size(total), done * 100 / total)
        }
        _ => format!("Downloading {name} …"),
    }
}
