//! A read-only viewer for another version of a draft, or for the text of a submitted attempt.

use crossterm::event::MouseEvent;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::remote::{Failure, Remote, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;

use crate::actions::{ATTEMPT_TEXT_SCOPE, USE_VERSION, VERSION_SCOPE};
use crate::effects::{Effect, Message, OtherVersion};
use crate::model::{AssignmentRef, Model, ScreenResult};
use crate::program::Student;

/// The source of the text.
#[allow(clippy::large_enum_variant, reason = "a screen has one")]
enum Source {
    /// A version of the draft, which is loaded from the server.
    Draft(OtherVersion, Remote<v1::DraftRevision>),
    /// A submitted attempt that is already loaded: its number, text and line comments.
    Attempt(u32, String, Vec<v1::LineComment>),
}

/// Shows a draft version or an attempt's text, without allowing edits.
pub struct Version {
    assignment_ref: AssignmentRef,
    source: Source,
    scroll: Scroll,
}

impl Version {
    /// Creates a viewer for another version of the draft. The viewer loads that version from the server.
    pub fn draft(assignment_ref: AssignmentRef, other: OtherVersion) -> Self {
        Self { assignment_ref, source: Source::Draft(other, Remote::default()), scroll: Scroll::default() }
    }

    /// Creates a viewer for a submitted attempt's text and line comments.
    pub fn attempt(assignment_ref: AssignmentRef, submission: &v1::Submission) -> Self {
        let mut comments = submission.line_comments.clone();
        comments.retain(|comment| comment.file_id.is_empty());
        let source = Source::Attempt(submission.attempt, submission.text.clone(), comments);
        Self { assignment_ref, source, scroll: Scroll::default() }
    }

    /// Wraps the text to `width`, and inserts each grader comment below the line that it refers to.
    fn lines(&self, width: usize, comment_style: Style) -> Vec<Line<'static>> {
        let comments = match &self.source {
            Source::Attempt(_, _, comments) => comments.as_slice(),
            Source::Draft(..) => &[],
        };
        let body = text::clean_body(self.text().unwrap_or_default());
        let mut lines = Vec::new();
        for (number, line) in (1..).zip(body.split('\n')) {
            lines.extend(text::wrap(line, width).into_iter().map(Line::from));
            for comment in comments.iter().filter(|comment| comment.line == number) {
                let author = comment.author.as_ref().map(|author| text::clean(&author.name)).unwrap_or_default();
                let comment_text = text::clean_body(&format!("  {author}: {}", comment.text));
                lines.extend(text::wrap(&comment_text, width).into_iter().map(|row| Line::styled(row, comment_style)));
            }
        }
        lines
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        if let Source::Draft(other, remote) = &mut self.source {
            remote.start(cx.request(Effect::OtherDraft(self.assignment_ref.clone(), *other)));
        }
    }

    fn text(&self) -> Option<&str> {
        match &self.source {
            Source::Draft(_, remote) => remote.value().map(|draft| draft.text.as_str()),
            Source::Attempt(_, text, _) => Some(text),
        }
    }

    fn heading(&self, canvas: &Canvas<'_>) -> String {
        match &self.source {
            Source::Draft(other, remote) => match remote.value() {
                Some(draft) => format!(
                    "{other}, saved by {} {}",
                    text::clean(&draft.device_label),
                    canvas.ctx.relative_time(draft.saved_at_ms)
                ),
                None => other.to_string(),
            },
            Source::Attempt(attempt, ..) => format!("Text of attempt {attempt}"),
        }
    }
}

impl Screen<Student> for Version {
    fn scope(&self) -> &'static Scope {
        match self.source {
            Source::Draft(..) => &VERSION_SCOPE,
            Source::Attempt(..) => &ATTEMPT_TEXT_SCOPE,
        }
    }

    fn title(&self, _model: &Model) -> String {
        match &self.source {
            Source::Draft(OtherVersion::Revision(revision), _) => format!("revision {revision}"),
            Source::Draft(OtherVersion::BeforeTeam, _) => "your own".into(),
            Source::Attempt(..) => "text".into(),
        }
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == USE_VERSION && self.text().is_none()).then(|| "It is not loaded yet.".into())
    }

    fn opened(&mut self, cx: &mut Cx<'_, Student>) {
        self.load(cx);
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            USE_VERSION => {
                if let Some(text) = self.text() {
                    cx.model.screen_result = Some((self.assignment_ref.clone(), ScreenResult::Text(text.to_owned())));
                    cx.pop();
                }
            }
            REFRESH => self.load(cx),
            _ => return self.scroll.act(action),
        }
        true
    }

    fn mouse(&mut self, event: MouseEvent, _cx: &mut Cx<'_, Student>) {
        self.scroll.mouse(event);
    }

    fn received(&mut self, request: RequestId, message: Message, _cx: &mut Cx<'_, Student>) {
        if let (Message::ServerDraft(draft), Source::Draft(_, remote)) = (message, &mut self.source) {
            let gone = || Failure::local("it is kept no longer");
            remote.finish(request, draft.and_then(|draft| draft.ok_or_else(gone)));
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let heading = self.heading(canvas);
        let area = canvas.pane(area, &heading, true);
        if let Source::Draft(_, remote) = &self.source
            && placeholders::draw_load_state(remote, "this version", area, canvas).is_none()
        {
            return;
        }
        let lines = self.lines(area.width.into(), canvas.ctx.theme.info);
        self.scroll.view(lines.len(), |at| lines[at].clone(), area, canvas);
    }
}
