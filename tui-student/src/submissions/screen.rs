//! The attempt screen, which shows an attempt's submission time, contents and digests. Its files can be read,
//! saved or opened.

use lectern_frontend::features::coursework::source::Source;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::operation::Job;
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Cx, Event, KitWork, Screen, Tone, UserInput};
use lectern_tui_kit::shared::material::Saver;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{files, shared, text};
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use super::keys::{ATTEMPT_SCOPE, SAVE_RECEIPT};
use crate::app::effects::Message;
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::submissions::SaveReceipt;
use crate::ui::keys::COPY;
use crate::ui::labels;
use crate::ui::source::{Document, SourceScreen};

/// A row in the attempt's contents: its text or one of its files.
#[derive(Clone, Debug)]
enum Item {
    Text { bytes: u64, digest: Vec<u8> },
    File(v1::FileRef),
}

/// The screen for a single submitted attempt.
pub struct Attempt {
    assignment_ref: AssignmentRef,
    submission: v1::Submission,
    contents: Table<Item>,
    saver: Saver,
}

impl Attempt {
    /// Creates the screen for a submission that is already loaded.
    pub fn new(assignment_ref: AssignmentRef, submission: v1::Submission) -> Self {
        let mut contents = table();
        let text = (!submission.text_digest.is_empty())
            .then(|| Item::Text { bytes: submission.text.len() as u64, digest: submission.text_digest.clone() });
        contents.set_rows(text.into_iter().chain(submission.files.iter().cloned().map(Item::File)).collect());
        Self { assignment_ref, submission, contents, saver: Saver::default() }
    }

    fn file(&self) -> Option<&v1::FileRef> {
        match self.contents.selected() {
            Some(Item::File(file)) => Some(file),
            _ => None,
        }
    }

    fn open(&self, cx: &mut Cx<'_, Student>) {
        match self.contents.selected() {
            Some(Item::Text { .. }) => {
                cx.push(SourceScreen::new(Document::Text(Source::of_text(&self.submission))));
            }
            Some(Item::File(file)) => cx.push(SourceScreen::new(Document::of_file(file, &self.submission))),
            None => {}
        }
    }

    fn header_lines(&self, width: u16, ctx: &RenderContext) -> Vec<Line<'static>> {
        let (theme, submission) = (ctx.theme, &self.submission);
        let mut lines = ctx.facts(
            [
                Span::styled(format!("Attempt {}", submission.attempt), theme.title),
                Span::raw(ctx.time(submission.submitted_at_ms)),
                labels::timeliness(submission, ctx),
            ],
            width,
        );
        if let Some(note) = lectern_frontend::features::coursework::submission::staff_note(submission) {
            lines.extend(text::wrapped(&note, width, theme.info));
        }
        if !submission.comment.is_empty() {
            let note = format!("note to the grader: {}", text::clean(&submission.comment));
            lines.extend(text::wrapped(&note, width, theme.text));
        }
        for document in Document::all(submission).iter().filter(|document| document.comment_count() > 0) {
            let count = lectern_frontend::text::count(document.comment_count(), "comment", "comments");
            lines.push(Line::styled(format!("{} has {count}.", document.name()), theme.info));
        }
        lines.push(Line::default());
        lines
    }
}

/// Formats an attempt's number, submission time and digests for the clipboard.
pub fn clipboard_text(submission: &v1::Submission) -> String {
    let mut lines = vec![format!(
        "{}/{} attempt {}, submitted at {}",
        submission.course_slug,
        submission.assignment_slug,
        submission.attempt,
        lectern_frontend::text::format::rfc3339(submission.submitted_at_ms)
    )];
    if !submission.text_digest.is_empty() {
        lines.push(format!("{}  text", lectern_frontend::text::hex(&submission.text_digest)));
    }
    lines.extend(
        submission
            .files
            .iter()
            .map(|file| format!("{}  {}", lectern_frontend::text::hex(&file.digest), text::clean(&file.name))),
    );
    lines.join("\n")
}

impl Screen<Student> for Attempt {
    fn about(&self, _model: &Model) -> About {
        About::new(&ATTEMPT_SCOPE, format!("attempt {}", self.submission.attempt))
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        self.saver.disabled(action, self.file())
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        let file = self.file().cloned();
        match *action {
            OPEN => self.open(cx),
            COPY => {
                cx.kit(KitWork::Copy(clipboard_text(&self.submission)));
                cx.toast(Tone::Good, "Copied the attempt, time and checksums.");
            }
            SAVE_RECEIPT => {
                let job = Job::query(SaveReceipt(self.assignment_ref.clone(), self.submission.attempt), |path, cx| {
                    cx.toast(Tone::Good, format!("The receipt is saved as {}.", files::display(&path)));
                });
                cx.start(job.failing("No receipt"));
            }
            _ => return self.saver.act_on_file(action, file.as_ref(), cx) || self.contents.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(if self.saver.text_focus() { &mut self.saver } else { &mut self.contents })
    }

    fn input(&mut self, input: UserInput<'_>, cx: &mut Cx<'_, Student>) {
        let outcome = input.give_to(self.part());
        if !self.saver.on_outcome(outcome, cx) && outcome == Outcome::Chosen {
            cx.try_act(self, &OPEN);
        }
    }

    fn on(&mut self, event: Event<'_, Student>, cx: &mut Cx<'_, Student>) {
        match event {
            Event::Received(request, message) => {
                if let Message::Shared(shared::Message::Material(message)) = message {
                    self.saver.received(request, message, cx);
                }
            }
            Event::Kit(request, answer) => self.saver.on_kit_answer(request, &answer, cx),
            Event::Confirmed(request) => self.saver.confirmed(request, cx),
            _ => {}
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.saver.view(area, canvas);
        let header = self.header_lines(area.width, canvas.ctx);
        let used = u16::try_from(header.len()).unwrap_or(u16::MAX).min(area.height);
        canvas.lines(area, header);
        self.contents.view(Rect { y: area.y + used, height: area.height - used, ..area }, canvas, true);
    }
}

fn table() -> Table<Item> {
    let name = |part: &Item| match part {
        Item::Text { .. } => "text".to_owned(),
        Item::File(file) => file.name.clone(),
    };
    let columns = vec![
        Column::new("file", Width::Fill(1), move |part: &Item, _| Line::raw(name(part))),
        Column::new("size", Width::Fixed(9), |part: &Item, ctx| {
            let bytes = match part {
                Item::Text { bytes, .. } => *bytes,
                Item::File(file) => file.size,
            };
            Line::styled(text::size(bytes), ctx.theme.dim)
        })
        .right(),
        Column::new("BLAKE3 checksum", Width::Fill(3), |part: &Item, _| {
            let digest = match part {
                Item::Text { digest, .. } => digest,
                Item::File(file) => &file.digest,
            };
            Line::raw(lectern_frontend::text::hex(digest))
        }),
    ];
    Table::new(columns, name, "This attempt is empty.")
}
