//! The versions of a draft that the server keeps. Each can be read, and put into the editor.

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
use crate::effects::{Effect, Message, Other, Read};
use crate::model::{AssignmentRef, HandOver, Model};
use crate::program::Student;
use crate::screens::version::Version;

/// The versions of one draft.
pub struct History {
    place: AssignmentRef,
}

impl History {
    /// Of the draft for an assignment.
    pub fn new(place: AssignmentRef) -> Self {
        Self { place }
    }
}

impl Listing<Student> for History {
    type Row = v1::DraftRevision;
    type Value = Vec<v1::DraftRevision>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Draft];
    const NO_ROW: &'static str = "No version is saved yet.";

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
        format!("Versions of your draft for {}", self.place)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::DraftRevisions(self.place.clone()))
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
        cx.push(Version::draft(self.place.clone(), Other::Revision(draft.revision)));
        true
    }

    fn is_over(&self, model: &Model) -> bool {
        matches!(&model.hand_over, Some((place, HandOver::Text(_))) if *place == self.place)
    }
}

fn table() -> Table<v1::DraftRevision> {
    let columns = vec![
        Column::new("version", Width::Fixed(7), |it: &v1::DraftRevision, _| Line::raw(it.revision.to_string())).right(),
        Column::new("saved", Width::Fixed(17), |it: &v1::DraftRevision, look| Line::raw(look.time(it.saved_at_ms))),
        Column::new("size", Width::Fixed(9), |it: &v1::DraftRevision, _| Line::raw(text::size(it.text_bytes))).right(),
        Column::new("on", Width::Fill(1), |it: &v1::DraftRevision, _| Line::raw(it.device_label.clone())),
    ];
    Table::new(columns, |it: &v1::DraftRevision| it.revision.to_string(), "No version is saved yet.")
}
