//! Draws the submit screen's three stages: the review, the progress and the receipt.

use lectern_client::Reason;
use lectern_frontend::features::coursework::folder::{Junk, describe_junk, join_names};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::widgets::progress as transfer;
use lectern_tui_kit::{files, placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::{Source, SubmitScreen};
use crate::app::distant_keys::{CHOOSE_IN_ASSIGNMENT, RECEIPT_IN_ATTEMPT};
use crate::app::model::{AssignmentRef, Model};
use crate::submissions::receipt;
use crate::submit::keys::{NOTE, TOGGLE_JUNK};
use crate::submit::outbox::OLDER_VERSION_QUEUED;
use crate::submit::sending::{AcceptedAttempt, Progress, SubmitResult};
use crate::ui::labels;

const KEEP_OPEN: &str = "Keep this app open, and your work is sent.";

impl SubmitScreen {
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
            let names = join_names(left_out.iter().cloned());
            lines.push(Line::styled(format!("left out: {names}"), theme.warn));
        }
        if let Some(found) = self.scan.value() {
            if let Some(folder) = self.paths.first().filter(|_| found.directory) {
                lines.push(Line::from(vec![label("folder"), Span::raw(files::display(folder))]));
            }
            lines
                .extend(self.unaccepted.describe().map(|names| Line::styled(format!("left out: {names}"), theme.warn)));
            lines.extend(self.junk_line(&found.junk, canvas));
            for skipped in &found.skipped {
                lines.push(Line::styled(format!("left out: {skipped}"), theme.warn));
            }
            for file in self.files() {
                let size = text::pad_left(&text::size(file.size), 10, "");
                lines.push(Line::from(vec![label("file"), Span::raw(size), Span::raw(format!("  {}", file.name))]));
            }
        }
        lines
    }

    /// Returns a line that lists the junk files and says whether they will be submitted. Returns `None` if there are no
    /// junk files.
    fn junk_line(&self, junk: &[Junk], canvas: &Canvas<'_>) -> Option<Line<'static>> {
        let names = describe_junk(junk);
        let message = if self.with_junk {
            canvas.ctx.key_hint(&format!("included: {names}. Press the {TOGGLE_JUNK} key to leave it out."))
        } else {
            canvas.ctx.key_hint(&format!("left out: {names}. Press the {TOGGLE_JUNK} key to include it."))
        };
        (!junk.is_empty()).then(|| Line::styled(message, canvas.ctx.theme.warn))
    }

    pub(super) fn view_review(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.ctx.theme;
        let mut lines = self.review_lines(model, canvas);
        let mut footer = Vec::new();
        if let Some(failure) = &self.failure {
            let message =
                format!("{} Not submitted: {}", canvas.ctx.glyphs.failed, placeholders::failure_message(failure));
            footer.extend(text::wrapped(&message, area.width, theme.bad));
            let advice = self.scan.value().and_then(|scan| scan.largest_folder_hint.as_ref());
            if let Some(advice) = advice.filter(|_| failure.has_reason(Reason::TooMany)) {
                footer.extend(text::wrapped(advice, area.width, theme.text));
            }
        } else if let Some(why) = self.validation_error(model).or_else(|| self.file_warning(model)) {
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
            let hint = canvas.ctx.key_hint(&format!("note    none. Press {NOTE} to write one to the grader."));
            canvas.line(row, Line::styled(hint, theme.dim));
        }
        canvas.lines(Rect { y: row.y + 2.min(footer_height), height: footer_height.saturating_sub(2), ..area }, footer);
    }

    pub(super) fn view_sending(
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
        let (message, style) = match (&self.progress_save_error, progress) {
            (Some(why), _) => {
                let why = placeholders::failure_message(why);
                (format!("Don't quit until this is submitted. Its progress can't be saved: {why}"), theme.warn)
            }
            (None, Some(Progress::Waiting { queued: true, .. })) if !is_any_exam_running => {
                (format!("{KEEP_OPEN} If you quit, it may be late."), theme.text)
            }
            (None, Some(Progress::Waiting { .. })) => (format!("{KEEP_OPEN} You can leave this screen."), theme.text),
            (None, _) => ("You can leave this screen. It continues in the background.".into(), theme.dim),
        };
        // If there is only one row, don't wrap the text. Unwrapped text is visibly truncated, so the student can tell
        // that there is more.
        let lines = if last.height > 1 { text::wrap(&message, last.width.into()) } else { vec![message] };
        canvas.lines(last, lines.into_iter().map(|line| Line::styled(line, style)));
    }

    pub(super) fn view_done(submitted: &SubmitResult, area: Rect, canvas: &mut Canvas<'_>) {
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

/// Returns the notes below the receipt. The notes say where to find the signed receipt. They also warn if the attempt
/// that counts is not this one.
fn receipt_notes(stored: &AcceptedAttempt, width: u16, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
    let theme = canvas.ctx.theme;
    let AcceptedAttempt { submission, counted, receipt } = stored;
    let mut lines = Vec::new();
    if counted.attempt != submission.attempt {
        lines.push((
            lectern_frontend::features::coursework::submission::explain_still_counts(submission, counted),
            theme.warn,
        ));
        let advice = if counted.locked {
            "Only the staff can make this one count. Ask your instructor.".into()
        } else {
            canvas.ctx.key_hint(&format!(
                "To make another one count, select it on the assignment's screen and press {CHOOSE_IN_ASSIGNMENT}."
            ))
        };
        lines.push((advice, theme.dim));
    }
    lines.push(match receipt {
        _ if lectern_frontend::session::guest::is_on() => {
            let assignment_ref = AssignmentRef::new(&submission.course_slug, &submission.assignment_slug);
            (format!("To print the signed receipt: ssh me@HOST receipt show {assignment_ref}"), theme.text)
        }
        Ok(path) => (format!("The signed receipt is saved as {}", files::display(path)), theme.text),
        Err(failure) => {
            let why = placeholders::failure_message(failure);
            (
                canvas.ctx.key_hint(&format!(
                    "There is no signed receipt yet. To get it later, open the attempt and press \
                     {RECEIPT_IN_ATTEMPT}. {why}"
                )),
                theme.warn,
            )
        }
    });
    lines.into_iter().flat_map(|(message, style)| text::wrapped(&message, width, style)).collect()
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
        Progress::Waiting { failure, queued, pledged_at_ms, has_older_version } => {
            let state = if *queued { "It is queued on this machine" } else { "It has to wait" };
            let state = format!("NOT submitted. {state}: {}.", labels::obstacle(&failure.reason));
            let time = time_that_counts(pledged_at_ms.map(|at_ms| canvas.ctx.time(at_ms)));
            let notes = has_older_version.then_some(OLDER_VERSION_QUEUED).into_iter().chain([time.as_str()]);
            let notes = notes.flat_map(|note| text::wrapped(note, width, theme.dim));
            return text::wrapped(&state, width, theme.warn).chain(notes).collect();
        }
        Progress::LocalSaveFailed(why) => (placeholders::failure_message(why), theme.warn),
    };
    text::wrapped(&message, width, style).collect()
}

fn time_that_counts(pledged_at: Option<String>) -> String {
    match pledged_at {
        Some(time) => format!("The time that counts is already set: {time}. It is kept for at least an hour."),
        None => "The time that counts is its arrival. A server outage extends the deadline.".into(),
    }
}
