//! The list of students who opened a material, with the time each first opened it.

use lectern_cli::courses::section::{InSection, Section};
use lectern_proto::v1::{self, Opening};
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::OPENINGS_SCOPE;
use crate::app::effects::{Effect, Message, Read};
use crate::legacy::listing::{Listing, Rows};

/// The students who opened a material.
pub struct Openings {
    /// The course's slug.
    pub course: String,
    /// The material that the students opened.
    pub material: v1::Material,
}

impl Listing for Openings {
    type Row = Opening;
    type Value = Vec<Opening>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Material];
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = InSection::is_in;
    const ROW_ACTIONS: &'static [Action] = &[];

    fn scope(&self) -> &'static Scope {
        &OPENINGS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let key = |opening: &Opening| opening.student.clone().unwrap_or_default().user_id;
        List::new(Table::new(columns(), key, "No student has opened it yet."), "who opened it")
    }

    fn title(&self) -> String {
        "opened".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Who opened {}", text::clean(&self.material.title))
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Openings(self.course.clone(), self.material.slug.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Openings(openings) = message { Some(openings) } else { None }
    }
}

fn columns() -> Vec<Column<Opening>> {
    let name = |opening: &Opening| opening.student.clone().unwrap_or_default().name;
    vec![
        Column::new("student", Width::Fill(1), move |opening: &Opening, _| Line::raw(name(opening)))
            .min_width(12)
            .sorted_by(move |a, b| name(a).cmp(&name(b))),
        Column::new("first opened", Width::Fixed(18), |opening: &Opening, ctx| {
            Line::raw(ctx.time(opening.opened_at_ms))
        })
        .sorted_by(|a, b| a.opened_at_ms.cmp(&b.opened_at_ms)),
    ]
}
