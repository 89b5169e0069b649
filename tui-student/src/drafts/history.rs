//! Lists the versions of a draft that are saved on the server. The student can read a version and load it into the
//! editor.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::screen::{About, Cx};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::HISTORY_SCOPE;
use crate::app::Rows;
use crate::app::model::{AssignmentRef, Model, ScreenResult};
use crate::app::program::Student;
use crate::drafts::version::Version;
use crate::drafts::{DraftRevisions, OtherVersion};

/// The list of a draft's saved versions.
pub struct History {
    assignment_ref: AssignmentRef,
}

impl History {
    pub fn new(assignment_ref: AssignmentRef) -> Self {
        Self { assignment_ref }
    }
}

impl Listing<Student> for History {
    type Row = v1::DraftRevision;
    type Query = DraftRevisions;

    const NO_SELECTION_MESSAGE: &'static str = "No version is saved yet.";

    fn about(&self) -> About {
        About::new(&HISTORY_SCOPE, "versions")
    }

    fn list(&self) -> Rows<Self> {
        LiveTable::new(self.assignment_ref.request(), table(), "the versions")
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Versions of your draft for {}", self.assignment_ref)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) -> bool {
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
        Column::new("by", Width::Fill(1), |it: &v1::DraftRevision, _| Line::raw(crate::ui::labels::saved_by(it))),
    ];
    Table::new(columns, |it: &v1::DraftRevision| it.revision.to_string(), "No version is saved yet.")
}
