//! The list of students who opened a material, with the time each first opened it.

use lectern_proto::v1::{self, Opening};
use lectern_tui_kit::action::Action;
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};

use super::keys::OPENINGS_SCOPE;
use super::{NO_OPENINGS, Openings, openings_of};
use crate::app::previews::{self, Pane};
use crate::app::{Instructor, Rows};
use crate::ui::section_filter::filtered_list;

pub fn list(course: &str, material: &v1::Material) -> impl Screen<Instructor> + use<> {
    let query = openings_of(course, &material.slug);
    filtered_list(course, List { query, title: material.title.clone() })
}

struct List {
    query: Openings,
    title: String,
}

impl Listing<Instructor> for List {
    type Row = Opening;
    type Query = Openings;

    const ROW_ACTIONS: &[Action] = &[];

    fn about(&self) -> About {
        About::new(&OPENINGS_SCOPE, "opened")
    }

    fn list(&self) -> Rows<Self> {
        let key = |opening: &Opening| opening.student.clone().unwrap_or_default().user_id;
        LiveTable::new(self.query.clone(), Table::new(columns(), key, NO_OPENINGS), "who opened it")
    }

    fn selection(&self, row: &Self::Row, list: Selection) -> Selection {
        list.with_student(row.student.as_ref())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Who opened {}", self.title)
    }

    fn preview(&self, row: &Opening, pane: &Pane<'_>) -> Option<Preview> {
        Some(previews::student(&self.query.0.course, row.student.as_ref()?, pane))
    }
}

fn columns() -> Vec<Column<Opening>> {
    let name = |opening: &Opening| opening.student.clone().unwrap_or_default().name;
    vec![
        Column::text("student", Width::Fill(1), name).min_width(12),
        Column::time("first opened", Width::Fixed(18), |opening: &Opening| Some(opening.opened_at_ms)),
    ]
}
