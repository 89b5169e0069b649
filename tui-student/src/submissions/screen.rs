//! The attempt screen, which lists an attempt's files and shows the selected one. They can be saved or opened.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::operation::{Job, LiveData};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Cx, Event, KitWork, Screen, Tone, UserInput};
use lectern_tui_kit::shared::material::Saver;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use lectern_tui_kit::widgets::{Outcome, Part};
use lectern_tui_kit::{files, text};
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::text::{Line, Span};

use super::keys::{ATTEMPT_SCOPE, SAVE_RECEIPT};
use crate::app::model::{AssignmentRef, Model};
use crate::app::program::Student;
use crate::submissions::SaveReceipt;
use crate::ui::keys::COPY;
use crate::ui::labels;
use crate::ui::source::{Document, SourceScreen, SourceView};

/// The screen for a single submitted attempt.
pub struct Attempt {
    assignment_ref: AssignmentRef,
    submission: v1::Submission,
    contents: Table<Document>,
    code: SourceView,
    saver: Saver,
}

impl Attempt {
    pub fn new(assignment_ref: AssignmentRef, submission: v1::Submission) -> Self {
        let mut contents = table();
        contents.set_rows(Document::all(&submission));
        Self { assignment_ref, submission, contents, code: SourceView::default(), saver: Saver::default() }
    }

    fn file(&self) -> Option<&v1::FileRef> {
        self.contents.selected()?.file()
    }

    fn open(&self, cx: &mut Cx<'_, Student>) {
        if let Some(document) = self.contents.selected() {
            cx.push(SourceScreen::new(document.clone()));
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

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        if let Some(document) = self.contents.selected() {
            self.code.show(document);
        }
        vec![&mut self.code.source]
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
        self.saver.on(event, cx);
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let area = self.saver.view(area, canvas);
        let header = self.header_lines(area.width, canvas.ctx);
        let used = u16::try_from(header.len()).unwrap_or(u16::MAX).min(area.height);
        canvas.lines(area, header);

        // The code gets at least two thirds of the rest.
        let rest = Rect { y: area.y + used, height: area.height - used, ..area };
        let list_rows = u16::try_from(self.contents.rows().len() + 1).unwrap_or(u16::MAX).min(rest.height / 3).max(2);
        let [list, code] = Layout::vertical([Constraint::Length(list_rows), Constraint::Fill(1)]).areas(rest);
        self.contents.view(list, canvas, true);
        if let Some(document) = self.contents.selected() {
            let inner = canvas.pane(code, &text::clean(&document.name()), false);
            self.code.view(inner, canvas);
        }
    }
}

fn table() -> Table<Document> {
    let columns = vec![
        Column::new("file", Width::Fill(1), |document: &Document, _| Line::raw(document.name())),
        Column::new("size", Width::Fixed(9), |document: &Document, ctx| {
            Line::styled(document.file().map_or_default(|file| text::size(file.size)), ctx.theme.dim)
        })
        .right(),
    ];
    Table::new(columns, Document::name, "This attempt is empty.")
}
