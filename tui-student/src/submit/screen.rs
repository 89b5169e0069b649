//! The submit screen. The student reviews and confirms the submission, watches its progress, and gets a receipt.

use std::path::PathBuf;

use crossterm::event::KeyEvent;
use lectern_client::Reason;
use lectern_features::coursework::assignment::accepts_directory;
use lectern_features::coursework::folder::{Junk, describe_junk, is_junk, join_names};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, Scope};
use lectern_tui_kit::remote::{Failure, Remote, RemoteState, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Cx, KitWork, Screen, Tone, Unsaved};
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::{Outcome, Part as _, progress as transfer};
use lectern_tui_kit::{files, placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{ADD_DRAFT, ADD_FILES, DONE, NOTE, RECEIPT_SCOPE, SUBMISSION_SCOPE, SUBMIT, TOGGLE_JUNK};
use crate::app::effects::{Effect, Message};
use crate::app::model::{AssignmentRef, Model, ScreenResult};
use crate::app::program::Student;
use crate::submissions;
use crate::submissions::receipt;
use crate::submit::files::{AfterPick, FilesScreen};
use crate::submit::sending::{AcceptedAttempt, PickedFile, PickedFiles, Progress, SubmitRequest, SubmitResult};
use crate::ui::keys::COPY;
use crate::ui::labels;

/// Shown when the student resubmits before the due date.
const RESUBMIT_NOTICE: &str = "This one will count. Earlier attempts are kept.";
/// Shown when the student submits after the closing date.
const CLOSED_NOTICE: &str = "The assignment is closed. Your instructor decides whether to accept your work.";
/// Shown when work is queued while the student's time runs.
const QUEUED_IN_EXAM: &str =
    "Queued, NOT submitted. Keep working, and keep this app open: it sends your work when the server is back.";

/// The stage of the submission.
enum Stage {
    /// The student is reviewing the work before sending it.
    Review,
    /// The work is being sent.
    Sending {
        request: RequestId,
        progress: Option<Progress>,
        /// The upload's progress in bytes, once the upload has started.
        upload: Option<transfer::Progress>,
    },
    /// The server has stored the work.
    Done(SubmitResult),
}

/// Where the files come from.
#[derive(PartialEq, Eq)]
enum Source {
    /// The student chose them.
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

/// The screen for reviewing and submitting work for an assignment.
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
        Self {
            assignment_ref,
            text,
            paths,
            source: Source::Picker,
            scan: Remote::default(),
            unaccepted: Unaccepted::default(),
            note: LineInput::default(),
            editing_note: false,
            stage: Stage::Review,
            failure: None,
            progress_save_error: None,
            submit_prompt: RequestId::default(),
            draft_request: None,
            submit_after_scan: false,
            with_junk: false,
            test_warning: None,
        }
    }

    /// Adds a warning about the files' test results to the review.
    pub fn with_test_warning(self, test_warning: Option<String>) -> Self {
        Self { test_warning, ..self }
    }

    /// Creates the screen for the files of a working folder.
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
        let junk = scan.filter(|_| !self.with_junk).map(|scan| &scan.junk[..]).unwrap_or_default();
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

    fn confirm_submit(&mut self, cx: &mut Cx<'_, Student>) {
        let known = cx.model.assignment(&self.assignment_ref);
        if let Some(why) = known.and_then(|assignment| labels::cannot_submit_message(assignment, cx.now_ms)) {
            return cx.toast(Tone::Bad, why);
        }
        // If the assignment isn't loaded, we can't tell whether this attempt is late. An earlier attempt may count
        // instead of a late one, so don't promise that this attempt will count.
        let fallback = || "Earlier attempts are kept.".into();
        let notice = known.map_or_else(fallback, |assignment| consequence(assignment, cx.now_ms));
        let retake =
            known.and_then(lectern_features::deadlines::late_rule::retake_notice).map(|cost| format!(" {cost}"));
        let has_team = known.is_some_and(|assignment| assignment.team.is_some());
        let whose = if has_team { "Your team's" } else { "Your" };
        let left_out = self.unaccepted.describe().map(|names| format!(" Left out: {names}.")).unwrap_or_default();
        let consequence = format!("{whose} work: {}.{left_out} {notice}{}", self.summary(), retake.unwrap_or_default());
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
                let has_receipt = stored.receipt.is_ok() || lectern_session::guest::is_on();
                let receipt = if has_receipt { "" } else { " To get its receipt, open the attempt and press R." };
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

    fn review_lines(&self, model: &Model, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
        let (ctx, theme) = (canvas.ctx, canvas.ctx.theme);
        let label = |name: &str| Span::styled(text::pad(name, 8, ""), theme.dim);
        let mut lines = vec![Line::styled(format!("Your submission to {}", self.assignment_ref), theme.title)];
        if let Some(due) = model.assignment(&self.assignment_ref).and_then(labels::effective_due_date) {
            let style = labels::due_style(Some(due), false, ctx);
            lines.push(Line::from(vec![label("due"), Span::styled(ctx.relative_time(due), style)]));
        }
        if let Some(warning) = &self.test_warning {
            lines.push(Line::from(vec![label("tests"), Span::styled(warning.clone(), theme.warn)]));
        }
        if !self.text.is_empty() {
            let first = text::first_line(&self.text);
            let size = text::pad_left(&text::size(self.text.len() as u64), 10, "");
            lines.push(Line::from(vec![label("text"), Span::raw(size), Span::styled(format!("  {first}"), theme.dim)]));
        }
        if let Source::WorkingFolder { left_out } = &self.source
            && !left_out.is_empty()
        {
            let names = text::clean(&join_names(left_out.iter().cloned()));
            lines.push(Line::styled(format!("left out: {names}"), theme.warn));
        }
        if let Some(found) = self.scan.value() {
            if let Some(folder) = self.paths.first().filter(|_| found.directory) {
                lines.push(Line::from(vec![label("folder"), Span::raw(text::clean(&files::display(folder)))]));
            }
            lines
                .extend(self.unaccepted.describe().map(|names| Line::styled(format!("left out: {names}"), theme.warn)));
            lines.extend(self.junk_line(&found.junk, canvas));
            for skipped in &found.skipped {
                lines.push(Line::styled(format!("left out: {}", text::clean(skipped)), theme.warn));
            }
            for file in self.files() {
                let size = text::pad_left(&text::size(file.size), 10, "");
                lines.push(Line::from(vec![
                    label("file"),
                    Span::raw(size),
                    Span::raw(format!("  {}", text::clean(&file.name))),
                ]));
            }
        }
        lines
    }

    /// Returns a line that lists the junk files and says whether they will be submitted. Returns `None` if there are no
    /// junk files.
    fn junk_line(&self, junk: &[Junk], canvas: &Canvas<'_>) -> Option<Line<'static>> {
        let names = text::clean(&describe_junk(junk));
        let message = if self.with_junk {
            format!("included: {names}. Press the . key to leave it out.")
        } else {
            format!("left out: {names}. Press the . key to include it.")
        };
        (!junk.is_empty()).then(|| Line::styled(message, canvas.ctx.theme.warn))
    }

    fn view_review(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let mut lines = self.review_lines(model, canvas);
        let mut footer = Vec::new();
        if let Some(failure) = &self.failure {
            let message = format!(
                "{} Not submitted: {}",
                canvas.ctx.glyphs.failed,
                text::clean_body(&placeholders::failure_message(failure))
            );
            footer.extend(text::wrapped(&message, area.width, theme.bad));
            let advice = self.scan.value().and_then(|scan| scan.largest_folder_hint.as_ref());
            if let Some(advice) = advice.filter(|_| failure.has_reason(Reason::TooMany)) {
                footer.extend(text::wrapped(&text::clean(advice), area.width, theme.text));
            }
        } else if let Some(why) = self.validation_error(model) {
            footer.extend(text::wrapped(&why, area.width, theme.warn));
        }
        let footer_height = u16::try_from(footer.len() + 2).unwrap_or(u16::MAX).min(area.height);
        let top = Rect { height: area.height - footer_height, ..area };
        let max_lines = usize::from(top.height);
        if lines.len() > max_lines && max_lines > 0 {
            let hidden = lines.len() - max_lines + 1;
            lines.truncate(max_lines - 1);
            lines.push(Line::styled(format!("… and {}", text::count(hidden as u64, "more line")), theme.dim));
        }
        let used = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(top.height);
        canvas.lines(top, lines);
        let row = Rect { y: top.y + used, height: 1.min(footer_height), ..area };
        if self.editing_note || !self.note.text().is_empty() {
            self.note.view("note    ", row, canvas, self.editing_note);
        } else {
            canvas.line(row, Line::styled("note    none. Press e to write one to the grader.", theme.dim));
        }
        canvas.lines(Rect { y: row.y + 2.min(footer_height), height: footer_height.saturating_sub(2), ..area }, footer);
    }

    fn view_sending(
        &self,
        model: &Model,
        progress: Option<&Progress>,
        upload: Option<&transfer::Progress>,
        area: Rect,
        canvas: &mut Canvas<'_>,
    ) {
        let theme = canvas.ctx.theme;
        let heading = format!("Submitting {} to {}", self.summary(), self.assignment_ref);
        let mut lines: Vec<Line<'_>> = text::wrapped(&heading, area.width, theme.title).collect();
        lines.push(Line::default());
        match progress {
            Some(progress) => lines.extend(progress_lines(progress, area.width, canvas)),
            None => lines.push(Line::styled("Starting …", theme.info)),
        }
        let used = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height);
        canvas.lines(area, lines);
        let mut below = Rect { y: area.y + used, height: area.height - used, ..area };
        if let Some(upload) = upload.filter(|_| !matches!(progress, Some(Progress::Waiting { .. }))) {
            upload.view(Rect { height: below.height.min(2), ..below }, canvas);
            below = Rect { y: below.y + below.height.min(2), height: below.height.saturating_sub(2), ..below };
        }
        let last = Rect { y: below.y + below.height.min(1), height: below.height.saturating_sub(1), ..below };
        let is_any_exam_running = model.sittings.running.values().any(|sitting| sitting.is_pressing);
        let (message, style) = match &self.progress_save_error {
            Some(why) => {
                let why = placeholders::failure_message(why);
                let message = format!("Don't quit until this is submitted. Its progress can't be saved: {why}");
                (message, theme.warn)
            }
            None if !is_any_exam_running && matches!(progress, Some(Progress::Waiting { queued: true, .. })) => {
                ("If you quit, it is sent only when you open the app again, which may be late.".into(), theme.dim)
            }
            None => ("You can leave this screen. It continues in the background.".into(), theme.dim),
        };
        let message = text::clean_body(&message);
        // If there is only one row, don't wrap the text. Unwrapped text is visibly truncated, so the student can tell
        // that there is more.
        let lines = if last.height > 1 { text::wrap(&message, last.width.into()) } else { vec![message] };
        canvas.lines(last, lines.into_iter().map(|line| Line::styled(line, style)));
    }

    fn view_done(submitted: &SubmitResult, area: Rect, canvas: &mut Canvas<'_>) {
        let (area, lines) = match submitted {
            SubmitResult::Submission(stored) => {
                let below = receipt::view(&stored.submission, stored.receipt.is_ok(), area, canvas);
                (below, receipt_notes(stored, below.width, canvas))
            }
            SubmitResult::LateWorkRequest => {
                let message = format!("NOT submitted: {}", labels::KEPT_AS_REQUEST);
                (area, text::wrapped(&message, area.width, canvas.ctx.theme.warn).collect())
            }
        };
        canvas.lines(area, lines);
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

/// Explains the consequences of submitting at `now_ms`, for the confirmation prompt.
fn consequence(assignment: &v1::Assignment, now_ms: i64) -> String {
    let mine = assignment.mine.unwrap_or_default();
    if mine.lock_at_ms.is_some_and(|lock| lock < now_ms) {
        return CLOSED_NOTICE.into();
    }
    if mine.resubmission_needs_staff {
        return "Your grade is posted. This attempt will count only if the staff choose it.".into();
    }
    if labels::effective_due_date(assignment).is_none_or(|due| due >= now_ms) {
        let (used, allowed) = (mine.attempts_used, mine.allowed_attempts);
        let counted = || (allowed > 0).then(|| format!("This is attempt {} of {allowed}.", used + 1));
        let last = labels::last_attempt_warning(used, allowed).or_else(counted);
        return match mine.attempts_used {
            0 if mine.clock.is_some() => last.unwrap_or_else(|| "You can submit again until your time ends.".into()),
            0 => last.unwrap_or_else(|| "You can submit again until it closes.".into()),
            _ => last.map_or_else(|| RESUBMIT_NOTICE.into(), |last| format!("{last} {RESUBMIT_NOTICE}")),
        };
    }
    if lectern_features::deadlines::late_rule::keeps_on_time_attempt(assignment) {
        let unless = if mine.score.is_some() { "the staff choose" } else { "you choose" };
        return format!(
            "The due date has passed. Your earlier attempt was on time and still counts, unless {unless} this one."
        );
    }
    if assignment.late_terms.is_some() {
        let cost = lectern_features::deadlines::late_rule::cost_at(assignment, now_ms, "Submitting now");
        return format!("The due date has passed. {}", cost.unwrap_or_else(|| "Submitting now costs nothing.".into()));
    }
    let cost = labels::late_penalty(assignment).map_or_else(String::new, |cost| format!(": {cost}"));
    format!("The due date has passed, so it will be late{cost}.")
}

/// Returns the notes below the receipt. The notes say where to find the signed receipt. They also warn if the attempt
/// that counts is not this one.
fn receipt_notes(stored: &AcceptedAttempt, width: u16, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
    let theme = canvas.ctx.theme;
    let AcceptedAttempt { submission, counted, receipt } = stored;
    let mut lines = Vec::new();
    if counted.attempt != submission.attempt {
        lines.push((lectern_features::coursework::submission::explain_still_counts(submission, counted), theme.warn));
        lines.push(("To make another one count, select it on the assignment's screen and press *.".into(), theme.dim));
    }
    lines.push(match receipt {
        _ if lectern_session::guest::is_on() => {
            let assignment_ref = AssignmentRef::new(&submission.course_slug, &submission.assignment_slug);
            (format!("To print the signed receipt: ssh me@HOST receipt show {assignment_ref}"), theme.text)
        }
        Ok(path) => (format!("The signed receipt is saved as {}", files::display(path)), theme.text),
        Err(failure) => {
            let why = placeholders::failure_message(failure);
            (
                format!("There is no signed receipt yet. To get it later, open the attempt and press R. {why}"),
                theme.warn,
            )
        }
    });
    lines.into_iter().flat_map(|(message, style)| text::wrapped(&text::clean_body(&message), width, style)).collect()
}

/// Describes the submission's progress, wrapped to `width`.
fn progress_lines(progress: &Progress, width: u16, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
    let theme = canvas.ctx.theme;
    let (message, style) = match progress {
        Progress::Reading(bytes) => {
            (format!("Reading your files ({}) and calling the server …", text::size(*bytes)), theme.info)
        }
        Progress::Pledged { at_ms, after_lock: false } => {
            (format!("Your submission time is {}.", canvas.ctx.time(*at_ms)), theme.info)
        }
        Progress::Pledged { after_lock: true, .. } => {
            ("It is too late. Your instructor decides whether to accept your work.".into(), theme.warn)
        }
        Progress::Uploading { .. } => ("Uploading. Your submission time is already set.".into(), theme.info),
        Progress::Submitting => ("Waiting for the servers to store it …".into(), theme.info),
        Progress::Waiting { failure, queued, pledged_at_ms } => {
            let pledged_at = pledged_at_ms.map(|at_ms| canvas.ctx.time(at_ms));
            (waiting_message(failure, *queued, pledged_at), theme.warn)
        }
        Progress::LocalSaveFailed(why) => (placeholders::failure_message(why), theme.warn),
    };
    text::wrapped(&text::clean_body(&message), width, style).collect()
}

/// Says what to do while the app keeps trying, and which time will count. The error's own advice is left out, because
/// it tells the user to try again.
fn waiting_message(failure: &Failure, is_queued: bool, pledged_at: Option<String>) -> String {
    let state = if is_queued { "It is queued on this machine, because" } else { "It has to wait, because" };
    let obstacle = labels::obstacle(&failure.reason);
    let time = match pledged_at {
        Some(time) => format!("The time that counts is already set: {time}. It is kept for at least an hour."),
        None => labels::TIME_THAT_COUNTS.to_owned(),
    };
    format!("NOT submitted. {state} {obstacle}. Keep this app open: it sends your work as soon as it can. {time}")
}

impl Screen<Student> for SubmitScreen {
    fn scope(&self) -> &'static Scope {
        if matches!(self.stage, Stage::Done(_)) { &RECEIPT_SCOPE } else { &SUBMISSION_SCOPE }
    }

    fn title(&self, _model: &Model) -> String {
        "submit".into()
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

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.scan_files(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_, Student>) {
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

    fn text_focus(&self) -> bool {
        self.editing_note
    }

    fn key(&mut self, key: KeyEvent, _cx: &mut Cx<'_, Student>) {
        if self.editing_note && matches!(self.note.key(key), Outcome::Chosen | Outcome::Left) {
            self.editing_note = false;
        }
    }

    fn paste(&mut self, pasted: &str, _cx: &mut Cx<'_, Student>) {
        if self.editing_note {
            self.note.paste(pasted);
        }
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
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
                        cx.toast(Tone::Bad, format!("The draft {how}: {}", placeholders::failure_message(&failure)));
                    }
                }
            }
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        if request == self.submit_prompt && matches!(self.stage, Stage::Review) {
            self.send(cx);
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
        let inner = if area.height > 12 && !shows_receipt { canvas.pane(area, "Submit", true) } else { area };
        match &self.stage {
            Stage::Review => self.view_review(model, inner, canvas),
            Stage::Sending { progress, upload, .. } => {
                self.view_sending(model, progress.as_ref(), upload.as_ref(), inner, canvas);
            }
            Stage::Done(submitted) => Self::view_done(submitted, inner, canvas),
        }
    }
}
