//! The audit log screen, which shows who changed what, when and why.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::accesses::Accesses;
use super::keys::{ACCESSES, ALL_AUDIT_SCOPE, AUDIT_SCOPE};
use crate::app::effects::{Effect, Message, Read};
use crate::app::program::Cx;
use crate::legacy::listing::{Listing, Rows, screen_of};
use crate::ui::detail::DetailScreen;
use crate::ui::labels;

/// Lists the audit log of a course or of the whole server.
pub struct Audit {
    /// The course's slug, or empty for the whole server.
    pub course: String,
}

impl Listing for Audit {
    type Row = v1::AuditEntry;
    type Value = Vec<v1::AuditEntry>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Audit];
    const NO_SELECTION_MESSAGE: &'static str = "No changes yet.";
    const ROW_ACTIONS: &'static [Action] = &[OPEN];

    fn scope(&self) -> &'static Scope {
        // A course's audit log is a tab of the course screen, so its key bindings differ from those of the server's
        // audit log.
        if self.course.is_empty() { &ALL_AUDIT_SCOPE } else { &AUDIT_SCOPE }
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |entry: &v1::AuditEntry| entry.audit_id.clone(), Self::NO_SELECTION_MESSAGE);
        List::new(table, "the audit trail")
    }

    fn title(&self) -> String {
        "audit".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        if self.course.is_empty() { "Audit trail of all courses" } else { "Audit" }.into()
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course).filter(|course| !course.is_empty()).map(String::as_str)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Audit(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Audit(entries) = message { Some(entries) } else { None }
    }

    fn open(&self, entry: &v1::AuditEntry, cx: &mut Cx<'_>) -> bool {
        let facts = vec![
            ("Who", labels::name(entry.actor.as_ref())),
            ("What", action_label(&entry.action)),
            ("Of", entry.subject.clone()),
            ("Before", or_dash(&entry.before)),
            ("After", or_dash(&entry.after)),
            ("Why", or_dash(&entry.reason)),
        ];
        cx.push(DetailScreen::new("Audit entry", facts, String::new()).with_time("When", entry.at_ms));
        true
    }

    fn act(&mut self, action: &Action, _rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        if *action == ACCESSES {
            cx.push(screen_of(Accesses { course: self.course.clone() }));
        }
        *action == ACCESSES
    }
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
        Column::new("when", Width::Fixed(17), |it: &Row, ctx| Line::raw(ctx.time(it.at_ms)))
            .drop_order(1)
            .sorted_by(|a, b| a.at_ms.cmp(&b.at_ms)),
        Column::new("who", Width::Fixed(12), |it: &Row, _| Line::raw(labels::username(it.actor.as_ref())))
            .drop_order(2)
            .sorted_by(|a, b| labels::username(a.actor.as_ref()).cmp(&labels::username(b.actor.as_ref()))),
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
