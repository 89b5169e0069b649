//! The list of each student's remaining allowances, such as late days, and the form that gives a student more.

use lectern_frontend::features::deadlines::late_rule::balances;
use lectern_grading::late_rule::LATE_DAYS;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::screen::{About, Screen, Tone};
use lectern_tui_kit::selection::Selection;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{BALANCES_SCOPE, GIVE_UNITS};
use super::{Allowances, given_message};
use crate::app::previews::{self, Pane};
use crate::app::{Cx, FormScreen, Instructor, Job, Rows};
use crate::ui::fields::reason;
use crate::ui::section_filter::filtered_list;
use crate::ui::{labels, names};

/// Returns the screen that lists the students of a course with their allowances.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    filtered_list(course, List { course: course.to_owned() })
}

struct List {
    course: String,
}

impl Listing<Instructor> for List {
    type Row = v1::StudentAllowances;
    type Query = Allowances;

    const ROW_ACTIONS: &[Action] = &[OPEN, GIVE_UNITS];
    const NO_SELECTION_MESSAGE: &str = "No student is selected.";

    fn about(&self) -> About {
        About::new(&BALANCES_SCOPE, "allowances")
    }

    fn list(&self) -> Rows<Self> {
        let name = |row: &Self::Row| row.student.as_ref().map_or_default(names::with_username);
        let columns = vec![
            Column::text("student", Width::Fill(1), name),
            Column::new("left", Width::Fill(1), |row: &Self::Row, _| Line::raw(balances(&row.allowances))),
        ];
        let table = Table::new(columns, name, "No students yet.");
        LiveTable::with_rows(Allowances { course: self.course.clone() }, table, "the allowances", |(_, students)| {
            students.clone()
        })
    }

    fn selection(&self, row: &Self::Row, list: Selection) -> Selection {
        list.with_student(row.student.as_ref())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Allowances in {}", self.course)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.value(), rows.selected().and_then(|row| row.student.clone())) {
            (OPEN | GIVE_UNITS, Some((names, _)), Some(student)) => cx.push(form(&self.course, student, names)),
            _ => return false,
        }
        true
    }

    fn preview(&self, row: &v1::StudentAllowances, pane: &Pane<'_>) -> Option<Preview> {
        Some(previews::student(&self.course, row.student.as_ref()?, pane))
    }
}

pub fn form(course: &str, student: v1::PersonRef, names: &[String]) -> FormScreen {
    let allowances = [LATE_DAYS].into_iter().chain(names.iter().map(String::as_str));
    let form = Form::new([
        Field::text("units", "More units").required().hint("a negative number takes added units back"),
        Field::choice("allowance", "Of", allowances.map(|name| (name, name))),
        reason(),
    ]);
    let course = course.to_owned();
    FormScreen::new(format!("More units for {}", labels::name(Some(&student))), "this", form, move |form| {
        let units = form.text("units").parse();
        let request = v1::GiveUnitsRequest {
            course: course.clone(),
            user: student.user_id.clone(),
            allowance: form.choice("allowance").into(),
            units: units.map_err(|_| FieldError { field: "units", message: "Type a whole number.".into() })?,
            reason: form.text("reason"),
        };
        Ok(Job::change(request, |given, cx| {
            cx.toast(Tone::Good, given_message(&given.student.unwrap_or_default()));
        }))
    })
}
