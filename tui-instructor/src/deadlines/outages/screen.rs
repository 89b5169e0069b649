//! The list of the cluster's outages, and the form for one that it didn't record.

use jiff::tz::TimeZone;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::extending::ExtendScreen;
use super::keys::{ADD_PERIOD, OUTAGES_SCOPE};
use super::{CourseOutages, Plan, default_extension, describe_length, length_seconds};
use crate::app::{Cx, FormScreen, Instructor, Job, Rows};
use crate::ui::course_fields::zone_of;

/// Returns the screen that lists the cluster's outages. Opening one lets the user extend the course's dates.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned(), has_loaded: false })
}

struct List {
    course: String,
    has_loaded: bool,
}

impl Listing<Instructor> for List {
    type Row = v1::Outage;
    type Query = CourseOutages;

    const HEADING: &'static str = "Outages";
    const NO_SELECTION_MESSAGE: &str = "No outage is selected.";

    fn about(&self) -> About {
        About::new(&OUTAGES_SCOPE, "outages")
    }

    fn list(&self) -> Rows<Self> {
        let key = |outage: &v1::Outage| outage.started_at_ms.to_string();
        let empty = format!("The servers recorded no outages. Press {ADD_PERIOD} to add a period.");
        let table = Table::new(columns(), key, empty);
        LiveTable::with_rows(CourseOutages(self.course.clone()), table, "the outages", |list| list.outages.clone())
    }

    /// Starts on the outage that `outage extend` would choose.
    fn answered(&mut self, rows: &mut Rows<Self>, _cx: &mut Cx<'_>) {
        let Some(list) = rows.value() else { return };
        if !std::mem::replace(&mut self.has_loaded, true)
            && let Some(outage) = list.suggested
        {
            rows.table_mut().select_key(&outage.started_at_ms.to_string());
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(outage)) => cx.push(ExtendScreen::new(&self.course, *outage)),
            (ADD_PERIOD, _) => cx.push(period_form(&self.course, zone_of(&self.course, cx.model))),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let hint = canvas.ctx.key_hint(&format!(
            "Press {OPEN} to extend the dates in {} that fell during an outage or soon after it.",
            self.course
        ));
        let below = canvas.header(area, text::wrapped(&hint, area.width, canvas.ctx.theme.dim));
        rows.view(below, canvas);
    }
}

/// Returns the form for an outage that the servers didn't record. It leads to the preview.
fn period_form(course: &str, zone: TimeZone) -> FormScreen {
    let form = Form::new([
        Field::past_date("from", "From").required(),
        Field::past_date("until", "Until").required(),
        Field::text("reason", "Reason").hint("for the audit log, such as: campus network failed"),
    ]);
    let note = format!("This affects only {course}. You see the dates before they move.");
    let course = course.to_owned();
    FormScreen::new("Period of the outage", "the period", form, move |form| {
        let date = |field| form.date(field).ok_or_else(|| FieldError { field, message: "Write a date.".into() });
        let outage = v1::Outage { started_at_ms: date("from")?, ended_at_ms: date("until")?, ..Default::default() };

        let extension =
            v1::OutageExtension { ended_at_ms: Some(outage.ended_at_ms), ..default_extension(&course, &outage) };
        let reason = form.text("reason");
        // Planning first keeps the form open if the server refuses the period.
        Ok(Job::query(Plan(extension.clone()), move |_, cx| {
            cx.push(ExtendScreen::with_reason(extension, outage, reason));
        }))
    })
    .verb("preview")
    .zone(zone)
    .note(note)
}

fn columns() -> Vec<Column<v1::Outage>> {
    vec![
        Column::new("began", Width::Fixed(18), |outage: &v1::Outage, ctx| Line::raw(ctx.time(outage.started_at_ms))),
        Column::new("ended", Width::Fixed(18), |outage: &v1::Outage, ctx| Line::raw(ctx.time(outage.ended_at_ms)))
            .drop_order(1),
        Column::new("took", Width::Fill(1), |outage: &v1::Outage, _| Line::raw(describe_length(outage)))
            .sorted_by(|a, b| length_seconds(a).cmp(&length_seconds(b))),
    ]
}
