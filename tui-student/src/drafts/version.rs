//! A read-only viewer for another version of a draft.

use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::operation::{Live, LiveData};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Cx, Screen};
use lectern_tui_kit::widgets::Part;
use lectern_tui_kit::widgets::scroll::Scroll;
use lectern_tui_kit::{placeholders, text};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{USE_VERSION, VERSION_SCOPE};
use crate::app::model::{AssignmentRef, Model, ScreenResult};
use crate::app::program::Student;
use crate::drafts::{DraftVersion, OtherVersion};
use crate::ui::labels;

/// Shows a version of a draft, without allowing edits.
pub struct Version {
    assignment_ref: AssignmentRef,
    which: OtherVersion,
    draft: Live<DraftVersion>,
    scroll: Scroll,
}

impl Version {
    /// Creates a viewer for another version of the draft. The viewer loads that version from the server.
    pub fn draft(assignment_ref: AssignmentRef, version: OtherVersion) -> Self {
        let draft = Live::new(DraftVersion(assignment_ref.clone(), version));
        Self { assignment_ref, which: version, draft, scroll: Scroll::default() }
    }

    fn revision(&self) -> Option<&v1::DraftRevision> {
        self.draft.value()?.as_ref()
    }

    fn text(&self) -> Option<&str> {
        self.revision().map(|draft| draft.text.as_str())
    }

    fn heading(&self, canvas: &Canvas<'_>) -> String {
        let Some(draft) = self.revision() else { return self.which.to_string() };
        format!("{}, saved by {} {}", self.which, labels::saved_by(draft), canvas.ctx.relative_time(draft.saved_at_ms))
    }
}

impl Screen<Student> for Version {
    fn about(&self, _model: &Model) -> About {
        let title: String = match self.which {
            OtherVersion::Revision(revision) => format!("revision {revision}"),
            OtherVersion::BeforeTeam => "your own".into(),
        };
        About::new(&VERSION_SCOPE, title)
    }

    fn disabled(&self, action: &Action, _model: &Model) -> Option<String> {
        (*action == USE_VERSION && self.text().is_none()).then(|| "Still loading.".into())
    }

    fn queries(&mut self) -> Vec<&mut dyn LiveData<Student>> {
        vec![&mut self.draft]
    }

    fn act(&mut self, action: &Action, cx: &mut Cx<'_, Student>) -> bool {
        match *action {
            USE_VERSION => {
                if let Some(text) = self.text() {
                    cx.model.screen_result = Some((self.assignment_ref.clone(), ScreenResult::Text(text.to_owned())));
                    cx.pop();
                }
            }
            _ => return self.scroll.act(action),
        }
        true
    }

    fn part(&mut self) -> Option<&mut dyn Part> {
        Some(&mut self.scroll)
    }

    fn view(&self, _model: &Model, area: Rect, canvas: &mut Canvas<'_>) {
        let heading = self.heading(canvas);
        let area = canvas.text_pane(area, &heading, true);
        if self.draft.value().is_some_and(Option::is_none) {
            return placeholders::draw_failure(
                &Failure::local("this version was deleted"),
                "this version",
                area,
                canvas,
            );
        }
        let Some(area) = placeholders::draw_load_state(self.draft.remote(), "this version", area, canvas) else {
            return;
        };
        let lines = text::wrap(self.text().unwrap_or_default(), area.width.into());
        self.scroll.view(lines.len(), |at| Line::raw(lines[at].clone()), area, canvas);
    }
}
