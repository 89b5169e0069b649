//! The access log screen. For each day, it shows which staff members read which students' work.

use lectern_cli::courses::section::{InSection, Section};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::ACCESSES_SCOPE;
use crate::app::effects::{Effect, Message, Read};
use crate::legacy::listing::{Listing, Rows};
use crate::ui::labels;

/// Lists a course's access log.
pub struct Accesses {
    /// The course's slug.
    pub course: String,
}

impl Listing for Accesses {
    type Row = v1::Access;
    type Value = Vec<v1::Access>;

    const EVENTS: &'static [v1::EventKind] = &[];
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = InSection::is_in;
    const ROW_ACTIONS: &'static [Action] = &[];

    fn scope(&self) -> &'static Scope {
        &ACCESSES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Access| {
            let (reader, student) = (labels::username(it.reader.as_ref()), labels::username(it.student.as_ref()));
            format!("{} {reader} {student} {}", it.first_at_ms, it.assignment_slug)
        };
        List::new(Table::new(columns(), key, "No staff member has opened a submission yet."), "access log")
    }

    fn title(&self) -> String {
        "who read".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Submissions read by staff".into()
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Accesses(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Accesses(accesses) = message { Some(accesses) } else { None }
    }
}

fn columns() -> Vec<Column<v1::Access>> {
    type Row = v1::Access;
    let (reader, student) = (|it: &Row| labels::name(it.reader.as_ref()), |it: &Row| labels::name(it.student.as_ref()));
    vec![
        Column::new("when", Width::Fixed(17), |it: &Row, ctx| Line::raw(ctx.time(it.first_at_ms)))
            .drop_order(1)
            .sorted_by(|a, b| a.first_at_ms.cmp(&b.first_at_ms)),
        Column::new("who", Width::Fill(1), move |it: &Row, _| Line::raw(reader(it)))
            .min_width(14)
            .sorted_by(move |a, b| reader(a).cmp(&reader(b))),
        Column::new("read the work of", Width::Fill(1), move |it: &Row, _| Line::raw(student(it)))
            .min_width(16)
            .sorted_by(move |a, b| student(a).cmp(&student(b))),
        Column::new("at", Width::Fixed(12), |it: &Row, _| Line::raw(it.assignment_slug.clone()))
            .drop_order(2)
            .sorted_by(|a, b| a.assignment_slug.cmp(&b.assignment_slug)),
    ]
}
