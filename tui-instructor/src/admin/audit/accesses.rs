//! The access log screen. For each day, it shows which staff members read which students' work.

use lectern_proto::v1;
use lectern_tui_kit::action::Action;
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};

use super::keys::ACCESSES_SCOPE;
use super::{Accesses, MAX_SHOWN, NO_ACCESSES};
use crate::app::{Instructor, Rows};
use crate::ui::labels;
use crate::ui::section_filter::filtered_list;

/// Returns the screen that lists the access log of the course with this slug.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    filtered_list(course, List { course: course.to_owned() })
}

struct List {
    course: String,
}

impl Listing<Instructor> for List {
    type Row = v1::Access;
    type Query = Accesses;

    const HEADING: &'static str = "Submissions read by staff";
    const ROW_ACTIONS: &[Action] = &[];

    fn about(&self) -> About {
        About::new(&ACCESSES_SCOPE, "who read")
    }

    fn list(&self) -> Rows<Self> {
        let key = |it: &v1::Access| {
            let (reader, student) = (labels::username(it.reader.as_ref()), labels::username(it.student.as_ref()));
            format!("{} {reader} {student} {}", it.first_at_ms, it.assignment_slug)
        };
        let filter = v1::ListAccessesRequest::of(&self.course);
        LiveTable::new(Accesses { filter, limit: MAX_SHOWN }, Table::new(columns(), key, NO_ACCESSES), "access log")
    }
}

fn columns() -> Vec<Column<v1::Access>> {
    type Row = v1::Access;
    let (reader, student) = (|it: &Row| labels::name(it.reader.as_ref()), |it: &Row| labels::name(it.student.as_ref()));
    vec![
        Column::time("when", Width::Fixed(17), |it: &Row| Some(it.first_at_ms)).drop_order(1),
        Column::text("who", Width::Fill(1), reader).min_width(14),
        Column::text("read the work of", Width::Fill(1), student).min_width(16),
        Column::text("at", Width::Fixed(12), |it: &Row| it.assignment_slug.clone()).drop_order(2),
    ]
}
