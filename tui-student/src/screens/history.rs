//! Lists the versions of a draft that are saved on the server. The student can read a version and load it into the
//! editor.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::listing::Listing;
use lectern_tui_kit::remote::{Failure, RequestId};
use lectern_tui_kit::screen::Cx;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use crate::actions::HISTORY_SCOPE;
use crate::effects::{Effect, Message, OtherVersion, Read};
use crate::model::{AssignmentRef, Model, ScreenResult};
use crate::program::Student;
use crate::screens::version::Version;

/// The list of a draft's saved versions.
pub struct History {
    assignment_ref: AssignmentRef,
}

impl History {
    /// Creates the version list for an assignment's draft.
    pub fn new(assignment_ref: AssignmentRef) -> Self {
        Self { assignment_ref }
    }
}

impl Listing<Student> for History {
    type Row = v1::DraftRevision;
    type Value = Vec<v1::DraftRevision>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Draft];
    const NO_SELECTION_MESSAGE: &'static str = "No version is saved yet.";

    fn scope(&self) -> &'static Scope {
        &HISTORY_SCOPE
    }

    fn list(&self) -> List<v1::DraftRevision> {
        List::new(table(), "the versions")
    }

    fn title(&self) -> String {
        "versions".into()
    }

    fn heading(&self, _rows: &List<v1::DraftRevision>) -> String {
        format!("Versions of your draft for {}", self.assignment_ref)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::DraftRevisions(self.assignment_ref.clone()))
    }

    fn received(
        &mut self,
        _request: RequestId,
        message: Message,
        _rows: &mut List<v1::DraftRevision>,
        _cx: &mut Cx<'_, Student>,
    ) -> Option<Result<Vec<v1::DraftRevision>, Failure>> {
        if let Message::DraftRevisions(list) = message { Some(list) } else { None }
    }

    fn act(&mut self, action: &Action, rows: &mut List<v1::DraftRevision>, cx: &mut Cx<'_, Student>) -> bool {
        let Some(draft) = rows.selected().filter(|_| *action == OPEN) else { return false };
        cx.push(Version::draft(self.assignment_ref.clone(), OtherVersion::Revision(draft.revision)));
        true
    }

    fn should_close(&self, model: &Model) -> bool {
        matches!(&model.screen_result, Some((assignment_ref, ScreenResult::Text(_))) if *assignment_ref == self.assignment_ref)
    }
}

fn table() -> Table<v1::DraftRevision> {
    let columns = vec![
        Column::new("version", Width::Fixed(7), |it: &v1::DraftRevision, _| Line::raw(it.revision.to_string())).right(),
        Column::new("saved", Width::Fixed(17), |it: &v1::DraftRevision, ctx| Line::raw(ctx.time(it.saved_at_ms))),
        Column::new("size", Width::Fixed(9), |it: &v1::DraftRevision, _| Line::raw(text::size(it.text_bytes))).right(),
        Column::new("by", Width::Fill(1), |it: &v1::DraftRevision, _| Line::raw(crate::labels::saved_by(it))),
    ];
    Table::new(columns, |it: &v1::DraftRevision| it.revision.to_string(), "No version is saved yet.")
}
