//! The screen that shows which students may take an assignment that has a prerequisite.

use lectern_frontend::features::grading::course_grade;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::course_grade::CourseGradeScreen;
use super::is_admitted;
use super::keys::ADMISSIONS_SCOPE;
use crate::app::model::AssignmentRef;
use crate::app::previews::{self, Pane};
use crate::app::{Cx, Instructor, Rows};
use crate::ui::labels;
use crate::ui::section_filter::filtered_list;

/// Lists all students, and whether each may take the assignment.
struct Admissions {
    hw: AssignmentRef,
}

pub fn list(hw: &AssignmentRef) -> impl Screen<Instructor> + use<> {
    filtered_list(&hw.course, Admissions { hw: hw.clone() })
}

impl Listing<Instructor> for Admissions {
    type Row = v1::StudentAdmission;
    type Query = super::Admissions;

    const NO_SELECTION_MESSAGE: &'static str = "No student is selected.";

    fn about(&self) -> About {
        About::new(&ADMISSIONS_SCOPE, "admission")
    }

    fn list(&self) -> Rows<Self> {
        let columns = vec![
            Column::new("student", Width::Fill(1), |row: &Self::Row, _| Line::raw(labels::name(row.student.as_ref()))),
            Column::new("admission", Width::Fill(3), |row: &Self::Row, ctx| {
                let style = if is_admitted(row) { ctx.theme.good } else { ctx.theme.warn };
                Line::styled(row.admission.as_ref().map_or_default(course_grade::admission), style)
            }),
        ];
        let key = |row: &Self::Row| row.student.as_ref().map_or_default(|student| student.username.clone());
        LiveTable::new(
            super::Admissions { hw: self.hw.clone() },
            Table::new(columns, key, "This course has no students yet."),
            "the admission list",
        )
    }

    fn selection(&self, row: &Self::Row, _list: Selection) -> Selection {
        Selection::of_assignment(&self.hw).with_student(row.student.as_ref())
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        let count =
            |all: &Vec<Self::Row>| format!(": {} of {}", all.iter().filter(|it| is_admitted(it)).count(), all.len());
        format!("Admitted to {}{}", self.hw.assignment, rows.value().map_or_default(count))
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected().and_then(|row| row.student.as_ref())) {
            (OPEN, Some(student)) => cx.push(CourseGradeScreen::new(&self.hw.course, student)),
            _ => return false,
        }
        true
    }

    fn preview(&self, row: &v1::StudentAdmission, pane: &Pane<'_>) -> Option<Preview> {
        Some(previews::student(&self.hw.course, row.student.as_ref()?, pane))
    }
}
