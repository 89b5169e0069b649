//! A read-only viewer for another version of a draft.

use crossterm::event::MouseEvent;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, REFRESH, Scope};
use lectern_tui_kit::remote::{Failure, Remote, RequestId};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{Cx, Screen};
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::actions::{USE_VERSION, VERSION_SCOPE};
use crate::effects::{Effect, Message, OtherVersion};
use crate::labels;
use crate::model::{AssignmentRef, Model, ScreenResult};
use crate::program::Student;

/// Shows a version of a draft, without allowing edits.
pub struct Version {
    assignment_ref: AssignmentRef,
    which: OtherVersion,
    draft: Remote<v1::DraftRevision>,
    scroll: Scroll,
}

impl Version {
    /// Creates a viewer for another version of the draft. The viewer loads that version from the server.
    pub fn draft(assignment_ref: AssignmentRef, version: OtherVersion) -> Self {
        Self { assignment_ref, which: version, draft: Remote::default(), scroll: Scroll::default() }
    }

    fn load(&mut self, cx: &mut Cx<'_, Student>) {
        self.draft.start(cx.request(Effect::OtherDraft(self.assignment_ref.clone(), self.which)));
    }

    fn text(&self) -> Option<&str> {
        self.draft.value().map(|draft| draft.text.as_str())
    }

    fn heading(&self, canvas: &Canvas<'_>) -> String {
        let Some(draft) = self.draft.value() else { return self.which.to_string() };
        format!("{}, saved by {} {}", self.which, labels::saved_by(draft), canvas.ctx.relative_time(draft.saved_at_ms))
    }
}

impl Screen<Student> for Version {
    fn scope(&self) -> &'static Scope {
        &VERSION_SCOPE
    }

    fn title(&self, _model: &Model) -> String {
        match self.which {
            OtherVersion::Revision(revision) => format!("revision {revision}"),
            OtherVersion::BeforeTeam => "your own".into(),
        }
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == USE_VERSION && self.text().is_none()).then(|| "Still loading.".into())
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
        if let Message::ServerDraft(draft) = message {
            let gone = || Failure::local("this version was deleted");
            self.draft.finish(request, draft.and_then(|draft| draft.ok_or_else(gone)));
        }
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let heading = self.heading(canvas);
        let area = canvas.pane(area, &heading, true);
        let Some(area) = placeholders::draw_load_state(&self.draft, "this version", area, canvas) else { return };
        let lines = text::wrap(&text::clean_body(self.text().unwrap_or_default()), area.width.into());
        self.scroll.view(lines.len(), |at| Line::raw(lines[at].clone()), area, canvas);
    }
}
