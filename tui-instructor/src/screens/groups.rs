//! The groups of a course: weights, what is dropped, and the grading scheme.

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

use super::form::FormScreen;
use super::group_form;
use super::listing::{Listing, Rows};
use crate::actions::{self, DELETE, POLICY};
use crate::commands::group;
use crate::commands::policy::levels_in_words;
use crate::effects::{Change, Effect, Message, Read};
use crate::model::Model;
use crate::program::Cx;

/// The groups of a course.
pub struct Groups {
    /// Its slug.
    pub course: String,
}

impl Listing for Groups {
    type Row = v1::AssignmentGroup;
    type Value = v1::GetGradingPolicyResponse;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Grading];
    const NO_ROW: &'static str = "No group is selected.";
    const DELETED: &'static str = "Group deleted.";

    fn scope(&self) -> &'static Scope {
        &actions::GROUPS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let table = Table::new(columns(), |it: &v1::AssignmentGroup| it.slug.clone(), EMPTY);
        List::of(table, "the groups", |read: &v1::GetGradingPolicyResponse| read.groups.clone())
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

    fn answer(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Policy(_, policy) = message { Some(policy) } else { None }
    }

    fn form(&self, group: Option<&v1::AssignmentGroup>, _rows: &Rows<Self>, model: &Model) -> Option<FormScreen> {
        let assignments = model.known.assignments.get(&self.course).map(Vec::as_slice).unwrap_or_default();
        Some(match group {
            None => group_form::create(&self.course),
            Some(group) => group_form::edit(&self.course, group, assignments),
        })
    }

    fn question(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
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
        let Some(read) = rows.value().filter(|_| *action == POLICY) else { return false };
        cx.push(group_form::policy(&self.course, read));
        true
    }

    fn known(&self, model: &Model) -> Option<Self::Value> {
        model.known.policies.get(&self.course).cloned()
    }

    fn remember(&self, policy: &Self::Value, model: &mut Model) {
        model.known.policies.insert(self.course.clone(), policy.clone());
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(room) = rows.room(area, canvas) else { return };
        let Some(read) = rows.value() else { return };
        let theme = canvas.look.theme;
        let has_weights = read.groups.iter().filter_map(|it| it.settings.as_ref()).any(|it| it.weight > 0);
        let weights = match group::sum(&read.groups) {
            Some(words) => (words, theme.warn),
            None if has_weights => ("The weights add up to 100 %.".to_owned(), theme.dim),
            None => ("No group has a weight: points are added up.".to_owned(), theme.dim),
        };
        let levels = read.policy.as_ref().map(|policy| levels_in_words(&policy.levels)).unwrap_or_default();
        let scheme = if levels.is_empty() {
            "No grading scheme. Press p to add one.".into()
        } else {
            format!("Scheme {levels}")
        };
        let said = [weights, (scheme, theme.dim)];
        let lines: Vec<Line<'static>> =
            said.iter().flat_map(|(words, style)| text::wrapped(words, room.width, *style)).collect();
        let below = u16::try_from(lines.len()).unwrap_or(u16::MAX).min(room.height / 2);
        let table = Rect { height: room.height - below, ..room };
        rows.table().view(table, canvas, true);
        canvas.lines(Rect { y: table.bottom(), height: below, ..room }, lines);
    }
}

const EMPTY: &str = "No groups yet. Press a to add one.";

fn columns() -> Vec<Column<v1::AssignmentGroup>> {
    let settings = |it: &v1::AssignmentGroup| it.settings.clone().unwrap_or_default();
    vec![
        Column::new("group", Width::Fixed(12), |it: &v1::AssignmentGroup, _| Line::raw(it.slug.clone())),
        Column::new("name", Width::Fill(1), move |it: &v1::AssignmentGroup, _| Line::raw(settings(it).name)),
        Column::new("weight", Width::Fixed(8), move |it: &v1::AssignmentGroup, look| match settings(it).weight {
            0 => Line::styled(look.glyphs.dash, look.theme.dim),
            _ => Line::raw(group::weight_in_words(&settings(it))),
        })
        .right(),
        Column::new("dropped", Width::Fixed(22), move |it: &v1::AssignmentGroup, look| {
            let settings = settings(it);
            match (settings.drop_lowest, settings.drop_highest) {
                (0, 0) => Line::styled(look.glyphs.dash, look.theme.dim),
                (lowest, 0) => Line::raw(format!("{lowest} lowest")),
                (0, highest) => Line::raw(format!("{highest} highest")),
                (lowest, highest) => Line::raw(format!("{lowest} lowest, {highest} highest")),
            }
        })
        .keep(1),
    ]
}
