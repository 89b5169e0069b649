//! The draft screen, where the student writes the text of a submission.
//!
//! Edits are saved locally at once, and on the server shortly after. A status line shows the state of both copies. If
//! another device saves a conflicting version, both versions are kept.

mod saving;

use crossterm::event::{KeyCode, KeyEvent};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, REFRESH};
use lectern_tui_kit::list_screen::ListScreen;
use lectern_tui_kit::program::{KitAnswer, concerns};
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Cx, Event, KitWork, Screen, Tone, Unsaved, UserInput};
use lectern_tui_kit::widgets::Part as _;
use lectern_tui_kit::widgets::editor::Editor;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use saving::{Local, Remote};

use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, Model, ScreenResult};
use crate::app::open;
use crate::app::program::Student;
use crate::drafts::history::History;
use crate::drafts::keys::{DRAFT_SCOPE, EXTERNAL_EDITOR, SHOW_VERSIONS, SUBMIT_DRAFT, TYPE};
use crate::drafts::version::Version;
use crate::ui::labels;

/// The maximum text size if the assignment sets no limit.
const MAX_BYTES: u64 = 1 << 20;

/// Input received before the local draft has loaded. It is replayed once the draft is in the editor.
#[derive(Debug)]
enum BufferedInput {
    Key(KeyEvent),
    Paste(String),
}

/// The editor screen for an assignment's draft.
pub struct Draft {
    assignment_ref: AssignmentRef,
    username: String,
    editor: Editor,
    typing: bool,
    local: Local,
    remote: Remote,
    /// The id of the `OpenDraft` request, which loads the local and server drafts.
    opening: RequestId,
    /// Input waiting for the local draft to load. `None` once it has loaded.
    buffered_input: Option<Vec<BufferedInput>>,
    /// The timer for the next server save, or for retrying a failed load.
    pause: Option<RequestId>,
    /// The pending request while the text is open in an external editor.
    external_edit: Option<RequestId>,
}

impl Draft {
    /// Creates the screen. The draft is loaded when the screen opens.
    pub fn new(assignment_ref: AssignmentRef) -> Self {
        Self {
            assignment_ref,
            username: String::new(),
            editor: Editor::new(""),
            typing: true,
            local: Local::default(),
            remote: Remote::default(),
            opening: RequestId::default(),
            buffered_input: Some(Vec::new()),
            pause: None,
            external_edit: None,
        }
    }

    /// Runs `edit` on the editor, and saves the draft if the text changed.
    fn apply_edit<T>(&mut self, edit: impl FnOnce(&mut Editor) -> T, cx: &mut Cx<'_, Student>) -> T {
        let before = self.editor.revision();
        let done = edit(&mut self.editor);
        if self.editor.revision() != before {
            self.text_changed(cx);
        }
        done
    }

    fn apply_external_edit(&mut self, text: Result<String, Failure>, cx: &mut Cx<'_, Student>) {
        match text {
            // Strip the trailing newline that editors add.
            Ok(text) => {
                let text = text.strip_suffix('\n').unwrap_or(&text);
                if text != self.editor.text() {
                    self.editor.replace(text);
                    self.text_changed(cx);
                }
            }
            Err(failure) => cx.toast(Tone::Bad, failure.sentence()),
        }
    }

    fn submit(&mut self, cx: &mut Cx<'_, Student>) {
        self.save_local(cx);
        self.save_remote(cx);
        open::review(self.assignment_ref.clone(), self.editor.text(), cx);
    }

    /// Returns the status of the local save. A local save takes only milliseconds, so only the icon changes during the
    /// save. Keeping the text the same stops the status line from flickering while the student types.
    fn local_status(&self, canvas: &Canvas<'_>) -> Vec<Span<'static>> {
        let (theme, glyphs) = (canvas.ctx.theme, canvas.ctx.glyphs);
        let saved = |mark| vec![mark, Span::styled(" saved here", theme.good)];
        match &self.local {
            Local { failure: Some(failure), .. } => {
                let message = format!("{} not saved here: {}", glyphs.failed, text::clean(&failure.message));
                vec![Span::styled(message, theme.bad)]
            }
            Local { saved_revision: None, saving: None, .. } => vec![Span::styled("nothing saved here yet", theme.dim)],
            Local { saved_revision, .. } if *saved_revision == Some(self.editor.revision()) => {
                saved(Span::styled(glyphs.done, theme.good))
            }
            Local { slow: true, .. } => vec![Span::styled("saving here …", theme.info)],
            Local { .. } => saved(Span::styled(glyphs.pending, theme.info)),
        }
    }

    /// Returns the server save status.
    fn remote_status(&self, canvas: &Canvas<'_>) -> Span<'static> {
        let (theme, glyphs) = (canvas.ctx.theme, canvas.ctx.glyphs);
        let why = |failure: &Failure| text::clean(&placeholders::failure_message(failure));
        let saving = Span::styled("saving on the server …", theme.info);
        match &self.remote {
            Remote { retry_error: Some(failure), .. } => {
                Span::styled(format!("not on the server yet, trying again: {}", why(failure)), theme.warn)
            }
            Remote { saving: Some(_), .. } => saving,
            Remote { failure: Some(failure), loaded: true, .. } => {
                Span::styled(format!("{} not on the server: {}", glyphs.failed, why(failure)), theme.bad)
            }
            Remote { failure: Some(failure), .. } => Span::styled(
                format!("the server's draft is not loaded yet, trying again: {}", why(failure)),
                theme.warn,
            ),
            Remote { loaded: false, .. } => Span::styled("loading the server's draft …", theme.info),
            Remote { saved_revision, base, .. } if *saved_revision == Some(self.editor.revision()) => {
                Span::styled(format!("{} saved on the server, revision {base}", glyphs.done), theme.good)
            }
            Remote { base: 0, .. } if self.editor.is_empty() => Span::styled("no draft on the server yet", theme.dim),
            // A save is about to start. Show it as in progress, so that the status doesn't change at every pause in
            // typing.
            Remote { .. } => saving,
        }
    }

    /// Lays out the local and server statuses on one line if they fit, or else on two.
    fn state_lines(&self, width: u16, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
        let (local, remote) = (self.local_status(canvas), self.remote_status(canvas));
        // Hide the local status from guests, whose local copy is deleted when they disconnect.
        let local = (!lectern_frontend::session::guest::is_on()).then(|| Line::from(local));
        let mut lines = canvas.ctx.facts(local.into_iter().chain([Line::from(remote)]), width);
        if let Some(other) = self.remote.other {
            let message = canvas.ctx.key_hint(&format!("{other} is kept, too. Press {SHOW_VERSIONS} to see it."));
            lines.push(Line::styled(message, canvas.ctx.theme.warn));
        }
        lines
    }

    fn on_open(&mut self, cx: &mut Cx<'_, Student>) {
        let limit = cx
            .model
            .assignment(&self.assignment_ref)
            .and_then(|known| known.settings.as_ref())
            .map(|it| it.max_text_bytes);
        let limit = limit.filter(|limit| *limit > 0).unwrap_or(MAX_BYTES);
        let editor = Editor::new("").placeholder("Write here. Markdown is fine.");
        self.editor = editor.max_bytes(usize::try_from(limit).unwrap_or(usize::MAX));
        self.username.clone_from(&cx.model.account.username);
        let (assignment_ref, username) = (self.assignment_ref.clone(), self.username.clone());
        self.opening = cx.request(Effect::OpenDraft { assignment_ref, username });
        self.remote.reading = Some(self.opening);
    }

    fn on_resume(&mut self, cx: &mut Cx<'_, Student>) {
        match cx.model.take_screen_result(&self.assignment_ref) {
            Some(ScreenResult::Submitted) => {
                // Pass the result on to the assignment screen below.
                cx.model.screen_result = Some((self.assignment_ref.clone(), ScreenResult::Submitted));
                return cx.pop();
            }
            Some(ScreenResult::Text(text)) => self.editor.replace(&text),
            Some(ScreenResult::Files(_)) | None => {}
        }
        // Retry a failed save. The cause may be gone, for example if the session had expired and the user has now
        // signed in again.
        if self.remote.failure.take().is_some() {
            self.save_remote(cx);
            self.read_server(cx);
        }
        self.text_changed(cx);
    }

    fn on_message(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::KeptDraft(local_draft) if request == self.opening => self.on_local_loaded(local_draft, cx),
            Message::ServerDraft(draft) if self.remote.reading == Some(request) => self.on_remote_loaded(draft, cx),
            Message::Kept(result) => {
                if let Some(write) = self.local.saving.take_if(|write| write.request == request) {
                    self.local.slow = false;
                    self.local.failure = result.err();
                    if self.local.failure.is_none() {
                        self.local.saved_revision = Some(write.revision);
                        self.save_local(cx);
                    } else {
                        self.end_slow_pause(cx);
                    }
                }
            }
            Message::DraftWaits(failure) if self.remote.saving.is_some_and(|it| it.request == request) => {
                self.remote.retry_error = Some(failure);
            }
            Message::DraftSaved(saved) => self.on_remote_saved(request, saved, cx),
            Message::Paused => self.on_timer(request, cx),
            _ => {}
        }
    }

    fn on_kit_answer(&mut self, request: RequestId, answer: KitAnswer, cx: &mut Cx<'_, Student>) {
        if self.external_edit.take_if(|editing| *editing == request).is_none() {
            return;
        }
        match answer {
            KitAnswer::Edited(text) => {
                self.apply_external_edit(text, cx);
                self.read_server(cx);
            }
            KitAnswer::Interrupted(text) => {
                self.apply_external_edit(Ok(text), cx);
                self.on_quit(cx);
            }
            _ => {}
        }
    }

    fn on_quit(&mut self, cx: &mut Cx<'_, Student>) {
        if self.buffered_input.is_some() {
            // The draft hasn't loaded yet, so there are no edits to save.
            return;
        }
        // If the write in flight doesn't include the last keystrokes, stop waiting for that write and start a new one.
        let revision = self.editor.revision();
        self.local.saving.take_if(|write| write.revision != revision);
        self.save_local(cx);
        // Save even if the server's draft hasn't loaded. If another device saved in the meantime, the server keeps both
        // versions.
        self.remote.loaded = true;
        self.remote.saving.take_if(|saving| saving.revision != revision);
        self.save_remote(cx);
    }

    fn on_key(&mut self, key: KeyEvent, cx: &mut Cx<'_, Student>) {
        if let Some(buffered) = &mut self.buffered_input {
            return buffered.push(BufferedInput::Key(key));
        }
        if !self.typing {
            // Outside typing mode, the up, down and page keys still move through the text.
            if matches!(key.code, KeyCode::Down | KeyCode::Up | KeyCode::PageDown | KeyCode::PageUp) {
                self.editor.key(key);
            }
            return;
        }
        self.apply_edit(|editor| editor.key(key), cx);
        if let Some(copied) = self.editor.take_copied() {
            cx.kit(KitWork::Copy(copied));
        }
    }
}

impl Screen<Student> for Draft {
    fn about(&self, _model: &Model) -> About {
        About::new(&DRAFT_SCOPE, "draft").exclusive()
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        match *action {
            SUBMIT_DRAFT if self.editor.is_empty() => Some("Write something first.".into()),
            SUBMIT_DRAFT if model.sending.contains(&self.assignment_ref) => Some("Still submitting.".into()),
            SUBMIT_DRAFT => {
                self.editor.excess().map(|bytes| format!("The text is too long by {}.", text::size(bytes as u64)))
            }
            SHOW_VERSIONS if self.remote.other.is_none() && self.remote.base == 0 => {
                Some("No version is saved on the server yet.".into())
            }
            TYPE if self.typing => Some("You are typing.".into()),
            _ => None,
        }
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Opened => self.on_open(cx),
            Event::Resumed => self.on_resume(cx),
            Event::Received(request, message) => self.on_message(request, message, cx),
            Event::Kit(request, answer) => self.on_kit_answer(request, answer, cx),
            Event::Changed(change) => {
                if concerns(change, None, &[v1::EventKind::Draft]) {
                    self.on_remote_changed(change, cx);
                }
            }
            Event::Quit => self.on_quit(cx),
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            SUBMIT_DRAFT => self.submit(cx),
            EXTERNAL_EDITOR if self.buffered_input.is_some() => {
                cx.toast(Tone::Plain, "Your draft is still loading. Try again in a moment.");
            }
            EXTERNAL_EDITOR => {
                let work = KitWork::Edit {
                    text: self.editor.text(),
                    about: self.assignment_ref.to_string(),
                    extension: "md".into(),
                };
                self.external_edit = Some(cx.kit(work));
            }
            SHOW_VERSIONS => match self.remote.other {
                Some(other) => cx.push(Version::draft(self.assignment_ref.clone(), other)),
                None => cx.push(ListScreen::new(History::new(self.assignment_ref.clone()))),
            },
            TYPE => self.typing = true,
            REFRESH => self.read_server(cx),
            BACK if self.typing => self.typing = false,
            BACK => {
                self.on_quit(cx);
                return false;
            }
            _ => return self.apply_edit(|editor| editor.act(action), cx),
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        self.typing
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        match input {
            UserInput::Key(key) => self.on_key(key, cx),
            UserInput::Paste(pasted) => {
                self.typing = true;
                if let Some(buffered) = &mut self.buffered_input {
                    return buffered.push(BufferedInput::Paste(pasted.to_owned()));
                }
                self.editor.paste(pasted);
                self.text_changed(cx);
            }
            UserInput::Mouse(event) => {
                self.editor.mouse(event);
            }
        }
    }

    /// Warns a guest if saving to the server failed, because guests have no local draft after they disconnect.
    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        (lectern_frontend::session::guest::is_on() && self.remote.failure.is_some())
            .then(|| Unsaved::Typed("your draft".into()))
    }

    fn wakes_at(&self, model: &Model, now_ms: i64) -> Option<i64> {
        let due = model.assignment(&self.assignment_ref).and_then(labels::effective_due_date)?;
        Some(text::relative_time_changes_at(due, now_ms))
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let states = self.state_lines(area.width, canvas);
        let rows = u16::try_from(states.len()).unwrap_or(u16::MAX).min(area.height / 2);
        let body = Rect { height: area.height - rows, ..area };
        let assignment = model.assignment(&self.assignment_ref);
        let title = match assignment.and_then(labels::effective_due_date) {
            Some(due) => format!("{}, due {}", self.assignment_ref, canvas.ctx.relative_time(due)),
            None => self.assignment_ref.to_string(),
        };
        let inner = if body.height > 10 { canvas.text_pane(body, &title, self.typing) } else { body };
        self.editor.view(inner, canvas, self.typing);
        canvas.lines(Rect { y: body.bottom(), height: rows, ..area }, states);
    }
}
