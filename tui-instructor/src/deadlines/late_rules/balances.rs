//! The list of each student's remaining allowances, such as late days, and the form that gives a student more.

use lectern_cli::courses::section::{InSection, Section};
use lectern_cli::deadlines::late_rule::balances;
use lectern_grading::late_rule::LATE_DAYS;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{BALANCES_SCOPE, GIVE_UNITS};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::deadlines::late_rules::command::given_message;
use crate::legacy::form::{FieldError, FormScreen};
use crate::legacy::listing::{Listing, Rows};
use crate::ui::fields::reason;
use crate::ui::{labels, names};

/// Lists the students of a course with their allowances.
pub struct Balances {
    /// The course's short name.
    pub course: String,
}

impl Listing for Balances {
    type Row = v1::StudentAllowances;
    /// The names of the course's allowances, and each student's remaining balances.
    type Value = (Vec<String>, Vec<v1::StudentAllowances>);

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Grading];
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = InSection::is_in;
    const ROW_ACTIONS: &'static [Action] = &[OPEN, GIVE_UNITS];
    const NO_SELECTION_MESSAGE: &'static str = "No student is selected.";

    fn scope(&self) -> &'static Scope {
        &BALANCES_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let name = |row: &Self::Row| row.student.as_ref().map(names::with_username).unwrap_or_default();
        let columns = vec![
            Column::new("student", Width::Fill(1), move |row: &Self::Row, _| Line::raw(name(row)))
                .sorted_by(move |a, b| name(a).cmp(&name(b))),
            Column::new("left", Width::Fill(1), |row: &Self::Row, _| Line::raw(balances(&row.allowances))),
        ];
        let table = Table::new(columns, name, "No students yet.");
        List::with_rows(table, "the allowances", |(_, students): &Self::Value| students.clone())
    }

    fn title(&self) -> String {
        "allowances".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Allowances in {}", self.course)
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Allowances(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Allowances(students) = message { Some(students) } else { None }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let Some(form) = self.form(rows.selected().filter(|_| *action == GIVE_UNITS), rows, cx.model) else {
            return false;
        };
        cx.push(form);
        true
    }

    fn form(&self, row: Option<&Self::Row>, rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        let (course, student) = (self.course.clone(), row?.student.clone()?);
        let allowances = [LATE_DAYS].into_iter().chain(rows.value()?.0.iter().map(String::as_str));
        let form = Form::new([
            Field::text("units", "More units").required().hint("a negative number takes added units back"),
            Field::choice("allowance", "Of", allowances.map(|name| (name, name))),
            reason(),
        ]);
        let title = format!("More units for {}", labels::name(Some(&student)));
        let screen = FormScreen::new(title, "this", form, move |form| {
            let units = form.text("units").parse();
            let request = v1::GiveUnitsRequest {
                course: course.clone(),
                user: student.user_id.clone(),
                allowance: form.choice("allowance").into(),
                units: units.map_err(|_| FieldError { field: "units", message: "Type a whole number.".into() })?,
                reason: form.text("reason"),
            };
            Ok(Change::GiveUnits(request).into())
        });
        Some(screen.on_success(|made, cx| {
            if let Made::GiveUnits(v1::GiveUnitsResponse { student: Some(student) }) = made {
                cx.toast(Tone::Good, given_message(student));
            }
        }))
    }
}
