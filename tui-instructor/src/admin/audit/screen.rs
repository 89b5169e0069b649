//! The audit log screen, which shows who changed what, when and why.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::preview::Preview;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{ALL_AUDIT_SCOPE, AUDIT_SCOPE, COURSE_LOGS};
use super::{AuditTrail, MAX_SHOWN};
use crate::app::distant_keys::AUDIT_IN_COURSES;
use crate::app::previews::Pane;
use crate::app::{Cx, Instructor, Rows, open};
use crate::ui::detail::DetailScreen;
use crate::ui::labels;

/// Returns the screen that lists the audit log of a course, or the entries outside all courses if `course` is empty.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(List { course: course.to_owned() })
}

struct List {
    course: String,
}

impl Listing<Instructor> for List {
    type Row = v1::AuditEntry;
    type Query = AuditTrail;

    const NO_SELECTION_MESSAGE: &str = "No changes yet.";

    fn about(&self) -> About {
        // A course's audit log is a tab of the course screen, so its key bindings differ from those of the server's
        // audit log.
        let scope = if self.course.is_empty() { &ALL_AUDIT_SCOPE } else { &AUDIT_SCOPE };
        About::new(scope, "audit")
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |entry: &v1::AuditEntry| entry.audit_id.clone(), Self::NO_SELECTION_MESSAGE);
        let filter = v1::ListAuditRequest::of(&self.course);
        LiveTable::new(AuditTrail { filter, limit: MAX_SHOWN }, table, "the audit log")
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        if self.course.is_empty() { "Audit log of the server" } else { "Audit" }.into()
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected()) {
            (OPEN, Some(entry)) => cx.push(details(entry)),
            (COURSE_LOGS, _) => open::all_courses(cx),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &Rows<Self>, mut area: Rect, canvas: &mut Canvas<'_>) {
        if self.course.is_empty() {
            let note = format!(
                "Grades are in each course's own log. Press {COURSE_LOGS} for the courses, then {AUDIT_IN_COURSES} on one."
            );
            let note: Vec<_> = text::wrapped(&canvas.ctx.key_hint(&note), area.width, canvas.ctx.theme.dim).collect();
            area = canvas.header(area, note);
        }
        rows.view(area, canvas);
    }

    fn preview(&self, entry: &v1::AuditEntry, pane: &Pane<'_>) -> Option<Preview> {
        let when = ("When", pane.ctx.time(entry.at_ms));
        Some(Preview { title: "Audit entry".into(), lines: pane.fields([when].into_iter().chain(facts(entry))) })
    }
}

fn details(entry: &v1::AuditEntry) -> impl Screen<Instructor> + use<> {
    DetailScreen::new("Audit entry", facts(entry), String::new()).with_time("When", entry.at_ms)
}

fn facts(entry: &v1::AuditEntry) -> Vec<(&'static str, String)> {
    vec![
        ("Who", labels::name(entry.actor.as_ref())),
        ("What", action_label(&entry.action)),
        ("Of", entry.subject.clone()),
        ("Before", or_dash(&entry.before)),
        ("After", or_dash(&entry.after)),
        ("Why", or_dash(&entry.reason)),
    ]
}

fn or_dash(text: &str) -> String {
    if text.is_empty() { "–".into() } else { text.to_owned() }
}

/// Formats an audit action for display, e.g. `grade.set` as "grade set".
fn action_label(action: &str) -> String {
    action.replace(['.', '_'], " ")
}

fn columns() -> Vec<Column<v1::AuditEntry>> {
    type Row = v1::AuditEntry;
    vec![
        Column::time("when", Width::Fixed(17), |it: &Row| Some(it.at_ms)).drop_order(1),
        Column::text("who", Width::Fixed(12), |it: &Row| labels::username(it.actor.as_ref())).drop_order(2),
        Column::new("what", Width::Fixed(18), |it: &Row, _| Line::raw(action_label(&it.action)))
            .sorted_by(|a, b| a.action.cmp(&b.action)),
        Column::new("of", Width::Fill(2), |it: &Row, _| Line::raw(it.subject.clone())).min_width(16),
        Column::new("change", Width::Fill(2), |it: &Row, ctx| {
            let arrow = if ctx.plain { "->" } else { "→" };
            let text = match (it.before.is_empty(), it.after.is_empty()) {
                (true, true) => String::new(),
                (true, false) => it.after.clone(),
                _ => format!("{} {arrow} {}", it.before, it.after),
            };
            Line::raw(text)
        })
        .drop_order(3),
        Column::new("why", Width::Fill(1), |it: &Row, ctx| Line::styled(it.reason.clone(), ctx.theme.dim))
            .drop_order(4),
    ]
}
