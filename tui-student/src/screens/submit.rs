//! Submitting: what it will be, a question, how far it is, and the receipt.

use std::path::PathBuf;

use crossterm::event::KeyEvent;
use lectern_cli::folder::{Junk, is_junk, junk_in_words};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, BACK, Scope};
use lectern_tui_kit::remote::{Failure, Remote, RequestId, Shown};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Confirm, Cx, KitWork, Screen, Tone, Unsaved};
use lectern_tui_kit::widgets::line::LineInput;
use lectern_tui_kit::widgets::{Outcome, Part as _, progress as transfer};
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::actions::{ADD_DRAFT, ADD_FILES, COPY, DONE, HAND_IN_SCOPE, JUNK, NOTE, RECEIPT_SCOPE, SUBMIT};
use crate::effects::{Effect, HandedIn, Message, Offer, Picked, PickedFiles, Progress, Stored};
use crate::model::{AssignmentRef, HandOver, Model};
use crate::program::Student;
use crate::screens::files::{Files, Then};
use crate::screens::{attempt, receipt};
use crate::words;

/// The text about other attempts, for work in time.
const KEPT: &str = "This one will count. Earlier attempts are kept.";
/// The text about work after the closing date.
const AFTER_LOCK: &str = "The assignment is closed. Your instructor decides whether to accept your work.";

/// The stage of the submission.
enum Stage {
    /// Nothing was sent.
    Review,
    /// It is on its way.
    Sending {
        request: RequestId,
        progress: Option<Progress>,
        /// Of the bytes, once some are on their way.
        upload: Option<transfer::Progress>,
    },
    /// It is there.
    Done(HandedIn),
}

/// The work to submit.
pub struct HandIn {
    place: AssignmentRef,
    text: String,
    paths: Vec<PathBuf>,
    look: Remote<PickedFiles>,
    note: LineInput,
    noting: bool,
    stage: Stage,
    failure: Option<Failure>,
    /// The reason why an interrupted submission would start again.
    unkept: Option<Failure>,
    asked: RequestId,
    /// The draft was asked for, and what the server has of it is awaited.
    draft: Option<RequestId>,
    /// It was to be handed in while the files were still looked at: the question comes when they were.
    hurried: bool,
    /// Whether files such as `node_modules` are submitted, too.
    with_junk: bool,
}

impl HandIn {
    /// A text (empty for none), and files or one directory.
    pub fn new(place: AssignmentRef, text: String, paths: Vec<PathBuf>) -> Self {
        Self {
            place,
            text,
            paths,
            look: Remote::default(),
            note: LineInput::default(),
            noting: false,
            stage: Stage::Review,
            failure: None,
            unkept: None,
            asked: RequestId::default(),
            draft: None,
            hurried: false,
            with_junk: false,
        }
    }

    fn look_at(&mut self, cx: &mut Cx<'_, Student>) {
        if self.paths.is_empty() {
            self.look = Remote::known(PickedFiles::default());
        } else {
            self.look.start(cx.request(Effect::LookAt(self.paths.clone())));
        }
    }

    /// The files that are submitted.
    fn files(&self) -> impl Iterator<Item = &Picked> {
        let look = self.look.value();
        let junk = look.filter(|_| !self.with_junk).map(|look| &look.junk[..]).unwrap_or_default();
        let all = look.into_iter().flat_map(|look| &look.files);
        all.filter(move |file| !is_junk(junk, &file.name))
    }

    /// Returns what is wrong with it, as far as can be known here.
    fn objection(&self, model: &Model) -> Option<String> {
        let look = match self.look.shown() {
            Shown::Ready { value, failure: None, .. } => value,
            Shown::Ready { failure: Some(failure), .. } | Shown::Failed(failure) => {
                return Some(text::clean(&placeholders::sentence(failure)));
            }
            Shown::Loading | Shown::Idle => return Some("Still reading the files.".into()),
        };
        if self.draft.is_some() {
            return Some("Still loading the draft.".into());
        }
        if self.text.is_empty() && self.files().next().is_none() {
            return Some("Add a text or files first.".into());
        }
        let settings = model.assignment(&self.place)?.settings.as_ref()?;
        let kinds = match (look.files.is_empty(), look.directory) {
            (true, _) => None,
            (false, true) => Some(("a directory", [v1::SubmissionType::Directory, v1::SubmissionType::Directory])),
            (false, false) => Some(("files", [v1::SubmissionType::Files, v1::SubmissionType::Files])),
        };
        if let Some((what, kinds)) = kinds
            && !words::accepts(settings, &kinds)
        {
            return Some(format!("This assignment accepts {}, not {what}.", words::accepted(settings)));
        }
        if let Some(why) = words::refuses_text(settings).filter(|_| !self.text.is_empty()) {
            return Some(why);
        }
        self.files().find_map(|file| file_objection(file, settings))
    }

    fn ask(&mut self, cx: &mut Cx<'_, Student>) {
        let known = cx.model.assignment(&self.place);
        if let Some(why) = known.and_then(|assignment| words::closed(assignment, cx.now_ms)) {
            return cx.toast(Tone::Bad, why);
        }
        // Without a known date it may be late, and an earlier attempt may still count.
        let kept = || "Earlier attempts are kept.".into();
        let then = known.map_or_else(kept, |assignment| consequence(assignment, cx.now_ms));
        let consequence = format!("Your work: {}. {then}", self.summary());
        self.asked =
            cx.confirm(Confirm { question: format!("Submit {}?", self.place), consequence, yes: "submit".into() });
    }

    /// Keys outrun a disk: what was ordered before the files were looked at is asked now.
    fn ask_if_hurried(&mut self, cx: &mut Cx<'_, Student>) {
        if !std::mem::take(&mut self.hurried) {
            return;
        }
        match self.objection(cx.model) {
            Some(why) => cx.toast(Tone::Bad, why),
            None => self.ask(cx),
        }
    }

    fn send(&mut self, cx: &mut Cx<'_, Student>) {
        let offer = Offer {
            place: self.place.clone(),
            username: cx.model.account.username.clone(),
            text: self.text.clone(),
            comment: self.note.text().trim().to_owned(),
            paths: self.paths.clone(),
            with_junk: self.with_junk,
        };
        let request = cx.request(Effect::HandIn(offer));
        cx.model.sending.insert(self.place.clone());
        (self.failure, self.unkept) = (None, None);
        self.stage = Stage::Sending { request, progress: None, upload: None };
    }

    fn heard(&mut self, from: RequestId, news: Progress, now_ms: i64) {
        let Stage::Sending { request, progress, upload } = &mut self.stage else { return };
        if *request != from {
            return;
        }
        if let Progress::Unkept(why) = news {
            self.unkept = Some(why);
            return;
        }
        if let Progress::Uploading { done, total } = news {
            upload.get_or_insert_with(|| transfer::Progress::new(total)).sample(done, now_ms);
        }
        *progress = Some(news);
    }

    fn ended(&mut self, outcome: Result<HandedIn, Failure>, cx: &mut Cx<'_, Student>) {
        cx.model.sending.remove(&self.place);
        match outcome {
            Ok(handed_in) => {
                if matches!(handed_in, HandedIn::Submission(_)) {
                    cx.toast(Tone::Good, format!("Submitted {}.", self.place));
                }
                self.stage = Stage::Done(handed_in);
            }
            Err(failure) => {
                self.stage = Stage::Review;
                self.failure = Some(failure);
            }
        }
    }

    /// Leaves for the assignment, which shows what was handed in.
    fn leave(&self, cx: &mut Cx<'_, Student>) {
        cx.model.hand_over = Some((self.place.clone(), HandOver::HandedIn));
        cx.pop();
    }

    /// `a text of 1.2 KiB and 2 files of 3.0 MiB`.
    fn summary(&self) -> String {
        let mut parts = Vec::new();
        if !self.text.is_empty() {
            parts.push(format!("a text of {}", text::size(self.text.len() as u64)));
        }
        if let Some(look) = self.look.value().filter(|look| !look.files.is_empty()) {
            let bytes = text::size(self.files().map(|file| file.size).sum());
            let count = text::count(self.files().count() as u64, "file");
            let kind = if look.directory { "a directory with " } else { "" };
            parts.push(format!("{kind}{count} of {bytes}"));
        }
        parts.join(" and ")
    }

    fn review_lines(&self, model: &Model, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
        let (look, theme) = (canvas.look, canvas.look.theme);
        let label = |words: &str| Span::styled(text::pad(words, 8, ""), theme.dim);
        let mut lines = vec![Line::styled(format!("Your submission to {}", self.place), theme.title)];
        if let Some(due) = model.assignment(&self.place).and_then(words::due_of) {
            let style = words::due_style(Some(due), false, look);
            lines.push(Line::from(vec![label("due"), Span::styled(look.distance(due), style)]));
        }
        if !self.text.is_empty() {
            let first = text::clean(self.text.lines().next().unwrap_or_default());
            let size = text::pad_left(&text::size(self.text.len() as u64), 10, "");
            lines.push(Line::from(vec![label("text"), Span::raw(size), Span::styled(format!("  {first}"), theme.dim)]));
        }
        if let Some(found) = self.look.value() {
            if let Some(folder) = self.paths.first().filter(|_| found.directory) {
                lines.push(Line::from(vec![label("folder"), Span::raw(text::clean(&folder.display().to_string()))]));
            }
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

    /// Returns what is hardly the person's work, and whether it goes along.
    fn junk_line(&self, junk: &[Junk], canvas: &Canvas<'_>) -> Option<Line<'static>> {
        let names = text::clean(&junk_in_words(junk));
        let words = if self.with_junk {
            format!("submitted, too: {names}. Press x to leave it out.")
        } else {
            format!("left out: {names}. Press x to submit it, too.")
        };
        (!junk.is_empty()).then(|| Line::styled(words, canvas.look.theme.warn))
    }

    fn view_review(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let theme = canvas.look.theme;
        let mut lines = self.review_lines(model, canvas);
        let mut last = Vec::new();
        if let Some(failure) = &self.failure {
            let words = format!(
                "{} Not submitted: {}",
                canvas.look.glyphs.failed,
                text::clean_body(&placeholders::sentence(failure))
            );
            last.extend(text::wrapped(&words, area.width, theme.bad));
            let advice = self.look.value().and_then(|look| look.heaviest.as_ref());
            if let Some(advice) = advice.filter(|_| failure.is_for("TOO_MANY")) {
                last.extend(text::wrapped(&text::clean(advice), area.width, theme.text));
            }
        } else if let Some(why) = self.objection(model) {
            last.extend(text::wrapped(&why, area.width, theme.warn));
        }
        let below = u16::try_from(last.len() + 2).unwrap_or(u16::MAX).min(area.height);
        let top = Rect { height: area.height - below, ..area };
        let room = usize::from(top.height);
        if lines.len() > room && room > 0 {
            let hidden = lines.len() - room + 1;
            lines.truncate(room - 1);
            lines.push(Line::styled(format!("… and {}", text::count(hidden as u64, "more line")), theme.dim));
        }
        let used = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(top.height);
        canvas.lines(top, lines);
        let row = Rect { y: top.y + used, height: 1.min(below), ..area };
        if self.noting || !self.note.text().is_empty() {
            self.note.view("note    ", row, canvas, self.noting);
        } else {
            canvas.line(row, Line::styled("note    none. Press n to write one to the grader.", theme.dim));
        }
        canvas.lines(Rect { y: row.y + 2.min(below), height: below.saturating_sub(2), ..area }, last);
    }

    fn view_sending(
        &self,
        progress: Option<&Progress>,
        upload: Option<&transfer::Progress>,
        area: Rect,
        canvas: &mut Canvas<'_>,
    ) {
        let theme = canvas.look.theme;
        let heading = format!("Submitting {} to {}", self.summary(), self.place);
        let mut lines: Vec<Line<'_>> = text::wrapped(&heading, area.width, theme.title).collect();
        lines.push(Line::default());
        match progress {
            Some(progress) => lines.extend(progress_lines(progress, area.width, canvas)),
            None => lines.push(Line::styled("Starting …", theme.info)),
        }
        let used = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(area.height);
        canvas.lines(area, lines);
        let mut below = Rect { y: area.y + used, height: area.height - used, ..area };
        if let Some(upload) = upload {
            upload.view(Rect { height: below.height.min(2), ..below }, canvas);
            below = Rect { y: below.y + below.height.min(2), height: below.height.saturating_sub(2), ..below };
        }
        let last = Rect { y: below.y + below.height.min(1), height: below.height.saturating_sub(1), ..below };
        let (words, style) = match &self.unkept {
            Some(why) => {
                let why = placeholders::sentence(why);
                let words = format!(
                    "Stay in the program until this is submitted. This machine cannot save how far it is: {why}"
                );
                (words, theme.warn)
            }
            None if matches!(progress, Some(Progress::Waiting { queued: true, .. })) => {
                ("You can leave the program. The next start sends it.".into(), theme.dim)
            }
            None => ("You can leave this screen. It continues in the background.".into(), theme.dim),
        };
        let words = text::clean_body(&words);
        // With one row, omitted text is marked.
        let lines = if last.height > 1 { text::wrap(&words, last.width.into()) } else { vec![words] };
        canvas.lines(last, lines.into_iter().map(|line| Line::styled(line, style)));
    }

    fn view_done(handed_in: &HandedIn, area: Rect, canvas: &mut Canvas<'_>) {
        let (area, lines) = match handed_in {
            HandedIn::Submission(stored) => {
                let below = receipt::view(&stored.submission, stored.receipt.is_ok(), area, canvas);
                (below, remarks(stored, below.width, canvas))
            }
            HandedIn::Request => {
                let words = format!("NOT submitted: {}", words::KEPT_AS_REQUEST);
                (area, text::wrapped(&words, area.width, canvas.look.theme.warn).collect())
            }
        };
        canvas.lines(area, lines);
    }
}

/// Why a file will be refused.
fn file_objection(file: &Picked, settings: &v1::AssignmentSettings) -> Option<String> {
    if !words::is_taken(&file.name, settings) {
        let allowed = settings.allowed_extensions.join(", ");
        return Some(format!("This assignment accepts only {allowed} files, not {}.", file.name));
    }
    (settings.max_file_bytes > 0 && file.size > settings.max_file_bytes)
        .then(|| format!("{} is larger than {}.", file.name, text::size(settings.max_file_bytes)))
}

/// Returns what follows from submitting at that moment.
fn consequence(assignment: &v1::Assignment, now_ms: i64) -> String {
    let mine = assignment.mine.unwrap_or_default();
    if mine.lock_at_ms.is_some_and(|lock| lock < now_ms) {
        return AFTER_LOCK.into();
    }
    if mine.resubmission_needs_staff {
        return "Your grade is posted. This attempt will count only if the staff choose it.".into();
    }
    if words::due_of(assignment).is_none_or(|due| due >= now_ms) {
        let (used, allowed) = (mine.attempts_used, mine.allowed_attempts);
        let counted = || (allowed > 0).then(|| format!("This is attempt {} of {allowed}.", used + 1));
        let last = words::last_attempt(used, allowed).or_else(counted);
        return match mine.attempts_used {
            0 => last.unwrap_or_else(|| "You can submit again until it closes.".into()),
            _ => last.map_or_else(|| KEPT.into(), |last| format!("{last} {KEPT}")),
        };
    }
    if mine.submitted_at_ms.is_some() && !mine.late {
        let unless = if mine.score.is_some() { "the staff choose" } else { "you choose" };
        return format!(
            "The due date has passed. Your earlier attempt was on time and still counts, unless {unless} this one."
        );
    }
    let cost = words::cost_of_lateness(assignment).map_or_else(String::new, |cost| format!(": {cost}"));
    format!("The due date has passed, so it will be late{cost}.")
}

/// Returns what is said below the receipt: which attempt counts where that is another one, and where the signed receipt
/// is.
fn remarks(stored: &Stored, width: u16, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
    let theme = canvas.look.theme;
    let Stored { submission, counted, receipt } = stored;
    let mut lines = Vec::new();
    if counted.attempt != submission.attempt {
        lines.push((lectern_cli::submission::still_counts(submission, counted), theme.warn));
        lines.push(("To make another one count, select it on the assignment's screen and press c.".into(), theme.dim));
    }
    lines.push(match receipt {
        _ if lectern_cli::guest::is_on() => {
            let place = AssignmentRef::new(&submission.course_slug, &submission.assignment_slug);
            (format!("To print the signed receipt: ssh me@HOST receipt show {place}"), theme.text)
        }
        Ok(path) => (format!("The signed receipt is saved as {}", path.display()), theme.text),
        Err(failure) => {
            let why = placeholders::sentence(failure);
            (
                format!("There is no signed receipt yet. To get it later, open the attempt and press R. {why}"),
                theme.warn,
            )
        }
    });
    lines.into_iter().flat_map(|(words, style)| text::wrapped(&text::clean_body(&words), width, style)).collect()
}

/// Returns where it stands, in words.
fn progress_lines(progress: &Progress, width: u16, canvas: &Canvas<'_>) -> Vec<Line<'static>> {
    let theme = canvas.look.theme;
    let (words, style) = match progress {
        Progress::Reading(bytes) => (format!("Reading your files: {}", text::size(*bytes)), theme.info),
        Progress::Pledged { at_ms, after_lock: false } => {
            (format!("Your submission time is {}.", canvas.look.time(*at_ms)), theme.info)
        }
        Progress::Pledged { after_lock: true, .. } => (AFTER_LOCK.into(), theme.warn),
        Progress::Uploading { .. } => ("Uploading. Your submission time is fixed already.".into(), theme.info),
        Progress::Submitting => ("Waiting for the servers to store it …".into(), theme.info),
        Progress::Waiting { failure, queued: false } => {
            (format!("The server cannot take it yet. Trying again: {}", placeholders::sentence(failure)), theme.warn)
        }
        Progress::Waiting { failure, queued: true } => {
            let why = placeholders::sentence(failure);
            (
                format!("NOT submitted. It is queued on this machine, and sent as soon as the server answers ({why})."),
                theme.warn,
            )
        }
        Progress::Unkept(why) => (placeholders::sentence(why), theme.warn),
    };
    text::wrapped(&text::clean_body(&words), width, style).collect()
}

impl Screen<Student> for HandIn {
    fn scope(&self) -> &'static Scope {
        if matches!(self.stage, Stage::Done(_)) { &RECEIPT_SCOPE } else { &HAND_IN_SCOPE }
    }

    fn title(&self, _model: &Model) -> String {
        "submit".into()
    }

    fn disabled(&self, action: &Action, model: &Model) -> Option<String> {
        if *action == COPY && matches!(self.stage, Stage::Done(HandedIn::Request)) {
            return Some("Nothing was submitted, so there is no receipt.".into());
        }
        let ours = [SUBMIT, ADD_FILES, ADD_DRAFT, NOTE, JUNK];
        match (&self.stage, *action) {
            (_, action) if !ours.contains(&action) => None,
            (Stage::Sending { .. }, _) => Some("It is being submitted. You can leave this screen.".into()),
            (Stage::Done(_), _) => Some("It is submitted.".into()),
            (Stage::Review, SUBMIT) if model.sending.contains(&self.place) => Some("It is being submitted.".into()),
            (Stage::Review, SUBMIT) if !self.look.is_loading() => self.objection(model),
            (Stage::Review, ADD_DRAFT) if self.text.is_empty() => {
                model.assignment(&self.place)?.settings.as_ref().and_then(words::refuses_text)
            }
            (Stage::Review, JUNK) if self.look.value().is_none_or(|look| look.junk.is_empty()) => {
                Some("There is no known junk in it.".into())
            }
            (Stage::Review, _) => None,
        }
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.look_at(cx);
    }

    fn resumed(&mut self, cx: &mut Cx<'_, Student>) {
        if let Some(HandOver::Files(paths)) = cx.model.take_over(&self.place) {
            self.paths = paths;
            self.look_at(cx);
        }
        if self.failure.as_ref().is_some_and(|failure| failure.is_for("QUEUED")) {
            // It is sent from the outbox now: handed in here once more, it would be another attempt.
            cx.pop();
        }
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        // Submitting ends the note.
        self.noting &= *action != SUBMIT;
        match *action {
            DONE => self.leave(cx),
            COPY => {
                if let Stage::Done(HandedIn::Submission(stored)) = &self.stage {
                    cx.kit(KitWork::Copy(attempt::plain(&stored.submission)));
                    cx.toast(Tone::Good, "Attempt, time and digests are in the clipboard.");
                }
            }
            SUBMIT if self.look.is_loading() => self.hurried = true,
            SUBMIT => self.ask(cx),
            ADD_FILES => {
                self.hurried = false;
                cx.push(Files::new(self.place.clone(), Then::Return));
            }
            ADD_DRAFT if self.text.is_empty() => {
                let (place, username) = (self.place.clone(), cx.model.account.username.clone());
                self.draft = Some(cx.request(Effect::OpenDraft { place, username }));
            }
            ADD_DRAFT => {
                self.text.clear();
                self.draft = None;
            }
            NOTE => self.noting = true,
            JUNK => self.with_junk = !self.with_junk,
            BACK if self.noting => self.noting = false,
            BACK if matches!(self.stage, Stage::Done(_)) => self.leave(cx),
            _ => return false,
        }
        true
    }

    fn text_focus(&self) -> bool {
        self.noting
    }

    fn key(&mut self, key: KeyEvent, _cx: &mut Cx<'_, Student>) {
        if self.noting && matches!(self.note.key(key), Outcome::Chosen | Outcome::Left) {
            self.noting = false;
        }
    }

    fn paste(&mut self, pasted: &str, _cx: &mut Cx<'_, Student>) {
        if self.noting {
            self.note.paste(pasted);
        }
    }

    fn received(&mut self, request: RequestId, message: Message, cx: &mut Cx<'_, Student>) {
        match message {
            Message::Queued(Ok(queued)) => cx.model.queued = queued,
            Message::LookedAt(look) => {
                if self.look.finish(request, look) {
                    self.ask_if_hurried(cx);
                }
            }
            Message::Progress(progress) => self.heard(request, progress, cx.now_ms),
            Message::HandedIn { outcome, .. } => self.ended(outcome, cx),
            Message::KeptDraft(Ok(Some(kept))) if self.draft == Some(request) => {
                // Text that never reached the server is nowhere else; the rest may have been changed elsewhere.
                self.draft.take_if(|_| !kept.synced && !kept.text.is_empty());
                self.text = kept.text;
            }
            Message::ServerDraft(draft) if self.draft.take_if(|asked| *asked == request).is_some() => match draft {
                Ok(Some(draft)) => self.text = draft.text,
                Ok(None) if self.text.is_empty() => cx.toast(Tone::Plain, "There is no draft."),
                Ok(None) => {}
                Err(failure) => {
                    let how =
                        if self.text.is_empty() { "is not submitted" } else { "is submitted as this machine has it" };
                    cx.toast(Tone::Bad, format!("The draft {how}: {}", placeholders::sentence(&failure)));
                }
            },
            _ => {}
        }
    }

    fn confirmed(&mut self, request: RequestId, cx: &mut Cx<'_, Student>) {
        if request == self.asked && matches!(self.stage, Stage::Review) {
            self.send(cx);
        }
    }

    fn unsaved(&self, _model: &Model) -> Option<Unsaved> {
        let is_typed = matches!(self.stage, Stage::Review) && !self.note.text().trim().is_empty();
        is_typed.then(|| Unsaved::Typed("your note to the grader".into()))
    }

    fn wakes_at(&self, model: &Model, now_ms: i64) -> Option<i64> {
        let due = model.assignment(&self.place).and_then(words::due_of)?;
        Some(text::distance_changes_at(due, now_ms))
    }

    fn view(&self, model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let is_ticket = matches!(self.stage, Stage::Done(HandedIn::Submission(_)));
        let inner = if area.height > 12 && !is_ticket { canvas.pane(area, "Submit", true) } else { area };
        match &self.stage {
            Stage::Review => self.view_review(model, inner, canvas),
            Stage::Sending { progress, upload, .. } => {
                self.view_sending(progress.as_ref(), upload.as_ref(), inner, canvas);
            }
            Stage::Done(handed_in) => Self::view_done(handed_in, inner, canvas),
        }
    }
}
