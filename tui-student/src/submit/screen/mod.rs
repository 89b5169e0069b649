//! The submit screen. The student reviews and confirms the submission, watches its progress, and gets a receipt.

mod consequence;
mod view;

use std::path::PathBuf;

use lectern_client::Reason;
use lectern_frontend::features::coursework::assignment::accepts_directory;
use lectern_frontend::features::coursework::folder::{is_junk, join_names};
use lectern_frontend::features::coursework::missing_files;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK};
use lectern_tui_kit::remote::{Failure, Remote, RemoteState, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Cx, Event, KitWork, Screen, Tone, Unsaved, UserInput};
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::{Outcome, Part as _, progress as transfer};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;

use self::consequence::consequence;
use super::keys::{ADD_DRAFT, ADD_FILES, DONE, NOTE, RECEIPT_SCOPE, SUBMISSION_SCOPE, SUBMIT, TOGGLE_JUNK};
use crate::app::distant_keys::RECEIPT_IN_ATTEMPT;
use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, Model, ScreenResult};
use crate::app::program::Student;
use crate::submissions;
use crate::submit::files::{AfterPick, FilesScreen};
use crate::submit::sending::{PickedFile, PickedFiles, Progress, SubmitRequest, SubmitResult};
use crate::ui::keys::COPY;
use crate::ui::{labels, show_failure};

/// Shown when work is queued while the student's time runs.
const QUEUED_IN_EXAM: &str =
    "Queued, NOT submitted. Keep working, and keep this app open: it sends your work when the server is back.";

#[derive(Default)]
enum Stage {
    /// The student is reviewing the work before sending it.
    #[default]
    Review,
    Sending {
        request: RequestId,
        progress: Option<Progress>,
        /// The upload's progress in bytes, once the upload has started.
        upload: Option<transfer::Progress>,
    },
    /// The server has stored the work.
    Done(SubmitResult),
}

#[derive(Default, PartialEq, Eq)]
enum Source {
    /// The student chose them.
    #[default]
    Picker,
    /// They are whatever the working folder holds, except for the names in `left_out`.
    WorkingFolder { left_out: Vec<String> },
}

/// The files of a folder that are left out because of their type.
#[derive(Default)]
struct Unaccepted {
    names: Vec<String>,
    allowed_extensions: Vec<String>,
}

impl Unaccepted {
    fn describe(&self) -> Option<String> {
        let names = text::clean(&join_names(self.names.iter().cloned()));
        let allowed = self.allowed_extensions.join(", ");
        (!names.is_empty()).then(|| format!("{names} (only {allowed} files are accepted)"))
    }
}

#[derive(Default)]
pub struct SubmitScreen {
    assignment_ref: AssignmentRef,
    text: String,
    paths: Vec<PathBuf>,
    source: Source,
    scan: Remote<PickedFiles>,
    unaccepted: Unaccepted,
    note: LineInput,
    editing_note: bool,
    stage: Stage,
    failure: Option<Failure>,
    /// The error from saving the submission's progress locally, if any. Without saved progress, an interrupted
    /// submission has to start again.
    progress_save_error: Option<Failure>,
    submit_prompt: RequestId,
    /// The request that is loading the draft. `None` once the server's copy of the draft is no longer needed.
    draft_request: Option<RequestId>,
    /// Whether the student pressed submit while the files were still being scanned. The confirmation prompt opens when
    /// the scan finishes.
    submit_after_scan: bool,
    /// Whether to include junk files, such as `node_modules`.
    with_junk: bool,
    /// Says that the files fail public tests.
    test_warning: Option<String>,
}

impl SubmitScreen {
    /// Creates the screen. `text` may be empty, and `paths` holds either files or a single directory.
    pub fn new(assignment_ref: AssignmentRef, text: String, paths: Vec<PathBuf>) -> Self {
        Self { assignment_ref, text, paths, ..Self::default() }
    }

    /// Adds a warning about the files' test results to the review.
    pub fn with_test_warning(self, test_warning: Option<String>) -> Self {
        Self { test_warning, ..self }
    }

    pub fn for_working_folder(assignment_ref: AssignmentRef, paths: Vec<PathBuf>, left_out: Vec<String>) -> Self {
        Self { source: Source::WorkingFolder { left_out }, ..Self::new(assignment_ref, String::new(), paths) }
    }

    /// Leaves out a folder's unaccepted files. A file that the student chose by name is refused instead.
    fn leave_out_unaccepted(&self, picked: &mut PickedFiles, model: &Model) -> Option<Unaccepted> {
        if !picked.directory && self.source == Source::Picker {
            return None;
        }
        let settings = model.assignment(&self.assignment_ref)?.settings.as_ref()?;
        let names = picked.leave_out_unaccepted(settings)?;
        Some(Unaccepted { names, allowed_extensions: settings.allowed_extensions.clone() })
    }

    fn scan_files(&mut self, cx: &mut Cx<'_, Student>) {
        self.unaccepted = Unaccepted::default();
        if self.paths.is_empty() {
            self.scan = Remote::known(PickedFiles::default());
        } else {
            self.scan.start(cx.request(Effect::ScanFiles(self.paths.clone())));
        }
    }

    /// Returns the files to submit. Junk files are left out unless `with_junk` is set.
    fn files(&self) -> impl Iterator<Item = &PickedFile> {
        let scan = self.scan.value();
        let junk = scan.filter(|_| !self.with_junk).map_or_default(|scan| &scan.junk[..]);
        let all = scan.into_iter().flat_map(|scan| &scan.files);
        all.filter(move |file| !is_junk(junk, &file.name))
    }

    /// Returns the reason why the work can't be submitted, if the client can detect one.
    fn validation_error(&self, model: &Model) -> Option<String> {
        let scan = match self.scan.state() {
            RemoteState::Ready { value, failure: None, .. } => value,
            RemoteState::Ready { failure: Some(failure), .. } | RemoteState::Failed(failure) => {
                return Some(text::clean(&placeholders::failure_message(failure)));
            }
            RemoteState::Loading | RemoteState::Idle => return Some("Still reading the files.".into()),
        };
        if self.draft_request.is_some() {
            return Some("Still loading the draft.".into());
        }
        if self.text.is_empty() && self.files().next().is_none() {
            return Some("Add text or files first.".into());
        }
        let assignment = model.assignment(&self.assignment_ref)?;
        let settings = assignment.settings.as_ref()?;
        let (label, is_accepted) = if scan.directory {
            ("a directory", accepts_directory(assignment))
        } else {
            ("files", labels::accepts(settings, &[v1::SubmissionType::Files]))
        };
        if !scan.files.is_empty() && !is_accepted {
            return Some(format!("This assignment accepts {}, not {label}.", labels::accepted(settings)));
        }
        if let Some(why) = labels::text_not_accepted_message(settings).filter(|_| !self.text.is_empty()) {
            return Some(why);
        }
        self.files().find_map(|file| file_validation_error(file, settings))
    }

    /// Names a file that the tests need, and that the work lacks. It uses only what the app has already read.
    fn file_warning(&self, model: &Model) -> Option<String> {
        missing_files::warning(model.assignment(&self.assignment_ref)?, self.files().map(|file| file.name.as_str()))
    }

    fn confirm_submit(&mut self, cx: &mut Cx<'_, Student>) {
        let known = cx.model.assignment(&self.assignment_ref);
        if let Some(why) = known.and_then(|assignment| labels::cannot_submit_message(assignment, cx.now_ms)) {
            return cx.toast(Tone::Bad, why);
        }
        // If the assignment isn't loaded, we can't tell whether this attempt is late. An earlier attempt may count
        // instead of a late one, so don't promise that this attempt will count.
        let fallback = || "Earlier attempts are kept.".into();
        let notice = known.map_or_else(fallback, |assignment| consequence(assignment, cx.now_ms));
        let retake = known
            .and_then(lectern_frontend::features::deadlines::late_rule::retake_notice)
            .map(|cost| format!(" {cost}"));
        let has_team = known.is_some_and(|assignment| assignment.team.is_some());
        let whose = if has_team { "Your team's" } else { "Your" };
        let left_out = self.unaccepted.describe().map_or_default(|names| format!(" Left out: {names}."));
        let missing = self.file_warning(cx.model).map_or_default(|warning| format!("{warning} "));
        let consequence =
            format!("{missing}{whose} work: {}.{left_out} {notice}{}", self.summary(), retake.unwrap_or_default());
        self.submit_prompt = cx.confirm(Confirm {
            question: format!("Submit {}?", self.assignment_ref),
            consequence,
            yes: "submit".into(),
        });
    }

    /// Opens the confirmation prompt if the student pressed submit before the file scan finished.
    fn confirm_deferred_submit(&mut self, cx: &mut Cx<'_, Student>) {
        if !std::mem::take(&mut self.submit_after_scan) {
            return;
        }
        match self.validation_error(cx.model) {
            Some(why) => cx.toast(Tone::Bad, why),
            None => self.confirm_submit(cx),
        }
    }

    fn send(&mut self, cx: &mut Cx<'_, Student>) {
        let offer = SubmitRequest {
            assignment_ref: self.assignment_ref.clone(),
            username: cx.model.account.username.clone(),
            text: self.text.clone(),
            comment: self.note.text().trim().to_owned(),
            paths: self.paths.clone(),
            with_junk: self.with_junk,
            allowed_extensions: self.unaccepted.allowed_extensions.clone(),
        };
        let request = cx.request(Effect::Submit(offer));
        cx.model.sending.insert(self.assignment_ref.clone());
        (self.failure, self.progress_save_error) = (None, None);
        self.stage = Stage::Sending { request, progress: None, upload: None };
    }

    fn is_in_exam(&self, model: &Model) -> bool {
        model.sittings.running.contains_key(&self.assignment_ref)
    }

    fn handle_progress(&mut self, from: RequestId, update: Progress, cx: &mut Cx<'_, Student>) {
        let is_in_exam = self.is_in_exam(cx.model);
        let Stage::Sending { request, progress, upload } = &mut self.stage else { return };
        if *request != from {
            return;
        }
        if let Progress::LocalSaveFailed(why) = update {
            self.progress_save_error = Some(why);
            return;
        }
        if let Progress::Uploading { done, total } = update {
            upload.get_or_insert_with(|| transfer::Progress::new(total)).sample(done, cx.now_ms);
        }
        // While the disks are full, each try gets as far as the upload. That is no progress until a byte has arrived.
        let awaits_space =
            matches!(progress, Some(Progress::Waiting { failure, .. }) if failure.has_reason(Reason::DisksFull));
        if awaits_space
            && matches!(update, Progress::Reading(_) | Progress::Pledged { .. } | Progress::Uploading { done: 0, .. })
        {
            return;
        }
        if is_in_exam && matches!(update, Progress::Waiting { queued: true, .. }) {
            cx.toast(Tone::Bad, QUEUED_IN_EXAM);
            cx.pop();
        }
        *progress = Some(update);
    }

    fn handle_outcome(&mut self, outcome: Result<SubmitResult, Failure>, cx: &mut Cx<'_, Student>) {
        cx.model.sending.remove(&self.assignment_ref);
        match outcome {
            // In an exam, the student goes straight back to work. The receipt is saved, and is also on the attempt's screen.
            Ok(SubmitResult::Submission(stored))
                if self.is_in_exam(cx.model) && stored.counted.attempt == stored.submission.attempt =>
            {
                let has_receipt = stored.receipt.is_ok() || lectern_frontend::session::guest::is_on();
                let receipt = if has_receipt {
                    ""
                } else {
                    &format!(" To get its receipt, open the attempt and press {RECEIPT_IN_ATTEMPT}.")
                };
                let attempt = stored.submission.attempt;
                cx.toast(Tone::Good, format!("Submitted {}, attempt {attempt}.{receipt}", self.assignment_ref));
                self.leave(cx);
            }
            Ok(submitted) => {
                if matches!(submitted, SubmitResult::Submission(_)) {
                    cx.toast(Tone::Good, format!("Submitted {}.", self.assignment_ref));
                }
                self.stage = Stage::Done(submitted);
            }
            Err(failure) => {
                self.stage = Stage::Review;
                self.failure = Some(failure);
            }
        }
    }

    /// Returns to the assignment screen or the workbench, which shows the new submission.
    fn leave(&self, cx: &mut Cx<'_, Student>) {
        cx.model.screen_result = Some((self.assignment_ref.clone(), ScreenResult::Submitted));
        cx.pop();
    }

    /// Describes the work, such as `a text of 1.2 KiB and 2 files of 3.0 MiB`.
    fn summary(&self) -> String {
        let mut parts = Vec::new();
        if !self.text.is_empty() {
            parts.push(format!("text ({})", text::size(self.text.len() as u64)));
        }
        if let Some(scan) = self.scan.value().filter(|scan| !scan.files.is_empty()) {
            let bytes = text::size(self.files().map(|file| file.size).sum());
            let count = text::count(self.files().count() as u64, "file");
            let kind = if scan.directory { "a directory with " } else { "" };
            parts.push(format!("{kind}{count} ({bytes})"));
        }
        parts.join(" and ")
    }

    fn on_resume(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(ScreenResult::Files(paths)) = cx.model.take_screen_result(&self.assignment_ref) {
            self.paths = paths;
            self.source = Source::Picker;
            self.test_warning = None;
            self.scan_files(cx);
        }
        if self.failure.as_ref().is_some_and(|failure| failure.has_reason(Reason::Queued)) {
            // The work is now in the outbox. Close this screen, since submitting again would create a second attempt.
            cx.pop();
        }
    }

    fn on_message(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::Queued(Ok(queued)) => cx.model.queued = queued,
            Message::LookedAt(mut scan) => {
                let unaccepted = scan.as_mut().ok().and_then(|picked| self.leave_out_unaccepted(picked, cx.model));
                if self.scan.finish(request, scan) {
                    self.unaccepted = unaccepted.unwrap_or_default();
                    self.confirm_deferred_submit(cx);
                }
            }
            Message::Progress(progress) => self.handle_progress(request, progress, cx),
            Message::HandedIn { outcome, .. } => self.handle_outcome(outcome, cx),
            Message::KeptDraft(Ok(Some(local))) if self.draft_request == Some(request) => {
                // If the local draft has unsynced text, use it. Otherwise wait for the server's draft, which may have
                // been edited on another machine.
                self.draft_request.take_if(|_| !local.synced && !local.text.is_empty());
                self.text = local.text;
            }
            Message::ServerDraft(draft) if self.draft_request.take_if(|pending| *pending == request).is_some() => {
                match draft {
                    Ok(Some(draft)) => self.text = draft.text,
                    Ok(None) if self.text.is_empty() => cx.toast(Tone::Plain, "There is no draft."),
                    Ok(None) => {}
                    Err(failure) => {
                        let how =
                            if self.text.is_empty() { "is not submitted" } else { "on this machine will be submitted" };
                        show_failure(&failure, &format!("The draft {how}"), cx);
                    }
                }
            }
            _ => {}
        }
    }
}

/// Returns an error message if the assignment won't accept `file`, because of its extension or its size.
fn file_validation_error(file: &PickedFile, settings: &v1::AssignmentSettings) -> Option<String> {
    if !labels::accepts_file(&file.name, settings) {
        let allowed = settings.allowed_extensions.join(", ");
        return Some(format!("This assignment accepts only {allowed} files, not {}.", file.name));
    }
    (settings.max_file_bytes > 0 && file.size > settings.max_file_bytes)
        .then(|| format!("{} is larger than {}.", file.name, text::size(settings.max_file_bytes)))
}

impl Screen<Student> for SubmitScreen {
    fn about(&self, _model: &Model) -> About {
        let scope = if matches!(self.stage, Stage::Done(_)) { &RECEIPT_SCOPE } else { &SUBMISSION_SCOPE };
        About::new(scope, "submit")
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        if *action == COPY && matches!(self.stage, Stage::Done(SubmitResult::LateWorkRequest)) {
            return Some("Nothing was submitted, so there is no receipt.".into());
        }
        let review_actions = [SUBMIT, ADD_FILES, ADD_DRAFT, NOTE, TOGGLE_JUNK];
        match (&self.stage, *action) {
            (_, action) if !review_actions.contains(&action) => None,
            (Stage::Sending { .. }, _) => Some("Still submitting. You can leave this screen.".into()),
            (Stage::Done(_), _) => Some("Already submitted.".into()),
            (Stage::Review, SUBMIT) if model.sending.contains(&self.assignment_ref) => Some("Still submitting.".into()),
            (Stage::Review, SUBMIT) if !self.scan.is_loading() => self.validation_error(model),
            (Stage::Review, ADD_DRAFT) if self.text.is_empty() => {
                model.assignment(&self.assignment_ref)?.settings.as_ref().and_then(labels::text_not_accepted_message)
            }
            (Stage::Review, TOGGLE_JUNK) if self.scan.value().is_none_or(|scan| scan.junk.is_empty()) => {
                Some("There are no junk files.".into())
            }
            (Stage::Review, _) => None,
        }
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Opened => self.scan_files(cx),
            Event::Resumed => self.on_resume(cx),
            Event::Received(request, message) => self.on_message(request, message, cx),
            Event::Confirmed(request) => {
                if request == self.submit_prompt && matches!(self.stage, Stage::Review) {
                    self.send(cx);
                }
            }
            _ => {}
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        // Stop editing the note when the student submits.
        self.editing_note &= *action != SUBMIT;
        match *action {
            DONE => self.leave(cx),
            COPY => {
                if let Stage::Done(SubmitResult::Submission(stored)) = &self.stage {
                    cx.kit(KitWork::Copy(submissions::screen::clipboard_text(&stored.submission)));
                    cx.toast(Tone::Good, "Copied the attempt, time and checksums.");
                }
            }
            SUBMIT if self.scan.is_loading() => self.submit_after_scan = true,
            SUBMIT => self.confirm_submit(cx),
            ADD_FILES => {
                self.submit_after_scan = false;
                cx.push(FilesScreen::new(self.assignment_ref.clone(), AfterPick::Return));
            }
            ADD_DRAFT if self.text.is_empty() => {
                let (assignment_ref, username) = (self.assignment_ref.clone(), cx.model.account.username.clone());
                self.draft_request = Some(cx.request(Effect::OpenDraft { assignment_ref, username }));
            }
            ADD_DRAFT => {
                self.text.clear();
                self.draft_request = None;
            }
            NOTE => self.editing_note = true,
            TOGGLE_JUNK => self.with_junk = !self.with_junk,
            BACK if self.editing_note => self.editing_note = false,
            BACK if matches!(self.stage, Stage::Done(_)) => self.leave(cx),
            _ => return false,
        }
        true
    }

    fn text_focus(&mut self) -> bool {
        self.editing_note
    }

    fn input(&mut self, input: UserInput<'_>, _cx: &mut Cx<'_, Student>) {
        match input {
            UserInput::Key(key) => {
                if self.editing_note && matches!(self.note.key(key), Outcome::Chosen | Outcome::Left) {
                    self.editing_note = false;
                }
            }
            UserInput::Paste(pasted) => {
                if self.editing_note {
                    self.note.paste(pasted);
                }
            }
            UserInput::Mouse(_) => {}
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        let is_typed = matches!(self.stage, Stage::Review) && !self.note.text().trim().is_empty();
        is_typed.then(|| Unsaved::Typed("your note to the grader".into()))
    }

    fn wakes_at(&self, model: &Model, now_ms: i64) -> Option<i64> {
        let due = model.assignment(&self.assignment_ref).and_then(labels::effective_due_date)?;
        Some(text::relative_time_changes_at(due, now_ms))
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let shows_receipt = matches!(self.stage, Stage::Done(SubmitResult::Submission(_)));
        let inner = if area.height > 12 && !shows_receipt { canvas.text_pane(area, "Submit", true) } else { area };
        match &self.stage {
            Stage::Review => self.view_review(model, inner, canvas),
            Stage::Sending { progress, upload, .. } => {
                self.view_sending(model, progress.as_ref(), upload.as_ref(), inner, canvas);
            }
            Stage::Done(submitted) => Self::view_done(submitted, inner, canvas),
        }
    }
}
