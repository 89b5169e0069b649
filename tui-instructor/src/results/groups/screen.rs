//! Shows a course's assignment groups with their weights and drop rules, and the grading scheme.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::Confirm;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::form;
use super::keys::{GROUPS_SCOPE, POLICY};
use crate::app::effects::{Change, Effect, Message, Read};
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::legacy::form::FormScreen;
use crate::legacy::listing::{Listing, Rows};
use crate::results::groups::command;
use crate::results::policy::command::format_scheme;
use crate::ui::keys::DELETE;

/// Lists the assignment groups of a course.
pub struct Groups {
    /// The course's short name.
    pub course: String,
}

impl Listing for Groups {
    type Row = v1::AssignmentGroup;
    type Value = v1::GetGradingPolicyResponse;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Grading];
    const NO_SELECTION_MESSAGE: &'static str = "No group is selected.";
    const DELETED_MESSAGE: &'static str = "Group deleted.";

    fn scope(&self) -> &'static Scope {
        &GROUPS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |it: &v1::AssignmentGroup| it.slug.clone(), EMPTY);
        List::with_rows(table, "the groups", |response: &v1::GetGradingPolicyResponse| response.groups.clone())
    }

    fn title(&self) -> String {
        "weights".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        "Groups and weights".into()
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::Policy(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Policy(_, policy) = message { Some(policy) } else { None }
    }

    fn form(&self, group: Option<&v1::AssignmentGroup>, _rows: &Rows<Self>, model: &Model) -> Option<FormScreen> {
        let assignments = model.cache.assignments.get(&self.course).map(Vec::as_slice).unwrap_or_default();
        Some(match group {
            None => form::create(&self.course),
            Some(group) => form::edit(&self.course, group, assignments),
        })
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let group = rows.selected().filter(|_| *action == DELETE)?;
        let question = Confirm {
            question: format!("Delete the group {}?", group.slug),
            consequence: "This works only if no assignment is in it.".into(),
            yes: "delete".into(),
        };
        let (course, group) = (self.course.clone(), group.group_id.clone());
        Some((
            question,
            Change::DeleteAssignmentGroup(v1::DeleteAssignmentGroupRequest { course, group, reason: String::new() }),
        ))
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        (*action == POLICY && rows.value().is_none()).then(|| "The policy is not loaded yet.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let Some(response) = rows.value().filter(|_| *action == POLICY) else { return false };
        cx.push(form::policy(&self.course, response));
        true
    }

    fn cached(&self, model: &Model) -> Option<Self::Value> {
        model.cache.policies.get(&self.course).cloned()
    }

    fn store_in_cache(&self, policy: &Self::Value, model: &mut Model) {
        model.cache.policies.insert(self.course.clone(), policy.clone());
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(content_area) = rows.view_status(area, canvas) else { return };
        let Some(response) = rows.value() else { return };
        let theme = canvas.ctx.theme;
        let has_weights = response.groups.iter().filter_map(|it| it.settings.as_ref()).any(|it| it.weight > 0);
        let weights = match command::weight_scaling_note(&response.groups) {
            Some(note) => (note, theme.warn),
            None if has_weights => ("The weights add up to 100 %.".to_owned(), theme.dim),
            None => ("No group has a weight: points are added up.".to_owned(), theme.dim),
        };
        let levels = response.policy.as_ref().map(format_scheme).unwrap_or_default();
        let has_table = response.policy.as_ref().is_some_and(|policy| !policy.results.is_empty());
        let scheme = if levels.is_empty() && has_table {
            "The result table gives the course grade.".into()
        } else if levels.is_empty() {
            "No grading scheme. Press S to add one.".into()
        } else {
            format!("Scheme {levels}")
        };
        let notes = [weights, (scheme, theme.dim)];
        let lines: Vec<Line<'static>> =
            notes.iter().flat_map(|(note, style)| text::wrapped(note, content_area.width, *style)).collect();
        let footer_height = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(content_area.height / 2);
        let table = Rect { height: content_area.height - footer_height, ..content_area };
        rows.table().view(table, canvas, true);
        canvas.lines(Rect { y: table.bottom(), height: footer_height, ..content_area }, lines);
    }
}

const EMPTY: &str = "No groups yet. Press a to add one.";

fn columns() -> Vec<Column<v1::AssignmentGroup>> {
    let settings = |it: &v1::AssignmentGroup| it.settings.clone().unwrap_or_default();
    vec![
        Column::new("group", Width::Fixed(12), |it: &v1::AssignmentGroup, _| Line::raw(it.slug.clone())),
        Column::new("name", Width::Fill(1), move |it: &v1::AssignmentGroup, _| Line::raw(settings(it).name)),
        Column::new("weight", Width::Fixed(8), move |it: &v1::AssignmentGroup, ctx| match settings(it).weight {
            0 => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
            _ => Line::raw(command::format_weight(&settings(it))),
        })
        .right(),
        Column::new("dropped", Width::Fixed(22), move |it: &v1::AssignmentGroup, ctx| {
            let settings = settings(it);
            match (settings.drop_lowest, settings.drop_highest) {
                (0, 0) => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
                (lowest, 0) => Line::raw(format!("{lowest} lowest")),
                (0, highest) => Line::raw(format!("{highest} highest")),
                (lowest, highest) => Line::raw(format!("{lowest} lowest, {highest} highest")),
            }
        })
        .drop_order(1),
    ]
}
