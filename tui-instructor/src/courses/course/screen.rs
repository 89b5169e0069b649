//! The administrator's list of all courses on the server.

use lectern_frontend::session::All;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::screen::About;
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{COURSE_AUDIT, COURSES_SCOPE};
use super::{AllCourses, form};
use crate::app::{Cx, Instructor, Rows, open};
use crate::people::roster;
use crate::ui::keys::{DELETE_COURSE, IMPORT};

pub struct Courses;

impl Listing<Instructor> for Courses {
    type Row = v1::Course;
    type Query = AllCourses;

    const HEADING: &'static str = "All courses";
    const ROW_ACTIONS: &'static [Action] = &[OPEN, COURSE_AUDIT, DELETE_COURSE];
    const NO_SELECTION_MESSAGE: &'static str = "No course is selected.";

    fn about(&self) -> About {
        About::new(&COURSES_SCOPE, "all courses")
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |course: &v1::Course| course.course_id.clone(), "No courses yet.");
        LiveTable::new(All(v1::ListCoursesRequest { all: true, ..Default::default() }), table, "the courses")
    }

    fn selection(&self, row: &Self::Row, _list: Selection) -> Selection {
        Selection::of_course(&row.slug)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(course)) => open::course(&course.slug, cx),
            (COURSE_AUDIT, Some(course)) => open::audit_log(&course.slug, cx),
            (IMPORT, _) => cx.push(roster::form::import("")),
            (DELETE_COURSE, Some(course)) => cx.push(form::deletion(&course.slug, &course.title)),
            _ => return false,
        }
        true
    }
}

fn state_label(course: &v1::Course) -> &'static str {
    match course.state() {
        v1::CourseState::Unpublished => "unpublished",
        v1::CourseState::Available => "published",
        v1::CourseState::Completed => "completed",
        v1::CourseState::Deleted => "deleted",
        v1::CourseState::Unspecified => "",
    }
}

/// Returns the sort key for the term column: the start date, then the name. Terms without a date sort by name.
fn term_key(course: &v1::Course) -> (Option<i64>, &str) {
    (course.in_term.as_ref().and_then(|term| term.starts_at_ms), &course.term)
}

fn columns() -> Vec<Column<v1::Course>> {
    type Row = v1::Course;
    vec![
        Column::text("course", Width::Fixed(12), |it: &Row| it.slug.clone()),
        Column::text("title", Width::Fill(1), |it: &Row| it.title.clone()).min_width(24),
        Column::new("term", Width::Fixed(14), |it: &Row, _| Line::raw(it.term.clone()))
            .drop_order(2)
            .sorted_by(|a, b| term_key(a).cmp(&term_key(b))),
        Column::new("state", Width::Fixed(11), |it: &Row, _| Line::raw(state_label(it)))
            .drop_order(1)
            .sorted_by(|a, b| a.state.cmp(&b.state)),
        Column::new("students", Width::Fixed(8), |it: &Row, _| Line::raw(it.student_count.to_string()))
            .right()
            .sorted_by(|a, b| a.student_count.cmp(&b.student_count)),
    ]
}
