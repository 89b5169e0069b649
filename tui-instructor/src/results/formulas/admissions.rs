//! The screen that shows which students may take an assignment that has a prerequisite.

use lectern_cli::courses::section::{InSection, Section};
use lectern_cli::grading::course_grade;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::course_grade::CourseGradeScreen;
use super::keys::{ADMISSIONS_SCOPE, WAIVE_PREREQUISITE};
use crate::app::effects::{Effect, Message, Read};
use crate::app::model::AssignmentRef;
use crate::app::program::Cx;
use crate::legacy::listing::{Listing, Rows};
use crate::ui::labels;

/// Lists all students, and whether each may take the assignment.
pub struct Admissions {
    /// The assignment.
    pub hw: AssignmentRef,
}

fn is_admitted(row: &v1::StudentAdmission) -> bool {
    row.admission.as_ref().is_some_and(|admission| admission.admitted)
}

impl Listing for Admissions {
    type Row = v1::StudentAdmission;
    type Value = Vec<v1::StudentAdmission>;

    const EVENTS: &'static [v1::EventKind] =
        &[v1::EventKind::Assignment, v1::EventKind::Enrollment, v1::EventKind::Grade, v1::EventKind::Grading];
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = InSection::is_in;
    const ROW_ACTIONS: &'static [Action] = &[OPEN];
    const NO_SELECTION_MESSAGE: &'static str = "No student is selected.";

    fn scope(&self) -> &'static Scope {
        &ADMISSIONS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let columns = vec![
            Column::new("student", Width::Fill(1), |row: &Self::Row, _| Line::raw(labels::name(row.student.as_ref()))),
            Column::new("admission", Width::Fill(3), |row: &Self::Row, ctx| {
                let style = if is_admitted(row) { ctx.theme.good } else { ctx.theme.warn };
                Line::styled(row.admission.as_ref().map(course_grade::admission).unwrap_or_default(), style)
            }),
        ];
        let key = |row: &Self::Row| row.student.as_ref().map(|student| student.username.clone()).unwrap_or_default();
        List::new(Table::new(columns, key, "This course has no students yet."), "the admission list")
    }

    fn title(&self) -> String {
        "admission".into()
    }

    fn heading(&self, rows: &Rows<Self>) -> String {
        let count =
            |all: &Self::Value| format!(": {} of {}", all.iter().filter(|it| is_admitted(it)).count(), all.len());
        format!("Admitted to {}{}", self.hw.assignment, rows.value().map(count).unwrap_or_default())
    }

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Admissions(self.hw.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Admissions(students) = message { Some(students) } else { None }
    }

    fn open(&self, row: &Self::Row, cx: &mut Cx<'_>) -> bool {
        cx.push(CourseGradeScreen::new(&self.hw.course, &row.student.clone().unwrap_or_default()));
        true
    }

    fn act(&mut self, action: &Action, _rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        if *action == WAIVE_PREREQUISITE {
            cx.push(crate::deadlines::extensions::screen::list(&self.hw));
        }
        *action == WAIVE_PREREQUISITE
    }
}
