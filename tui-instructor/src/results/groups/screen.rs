//! Shows a course's assignment groups with their weights and drop rules, and the grading scheme.

use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{GROUPS_SCOPE, POLICY};
use super::{delete, form, format_drop_rules};
use crate::app::{Cx, Instructor, Job, Model, Rows};
use crate::results::policy::{self, Policy, format_scheme, format_weight, weight_scaling_note};
use crate::ui::keys::{ADD, DELETE, EDIT};

pub struct Groups {
    /// The course's short name.
    pub course: String,
}

impl Listing<Instructor> for Groups {
    type Row = v1::AssignmentGroup;
    type Query = Policy;

    const HEADING: &'static str = "Groups and weights";
    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT, DELETE];
    const NO_SELECTION_MESSAGE: &'static str = "No group is selected.";

    fn about(&self) -> About {
        About::new(&GROUPS_SCOPE, "weights")
    }

    fn list(&self) -> Rows<Self> {
        let empty = format!("No groups yet. Press {ADD} to add one.");
        let table = Table::new(columns(), |it: &v1::AssignmentGroup| it.slug.clone(), empty);
        LiveTable::with_rows(Policy::of(&self.course), table, "the groups", |response| response.groups.clone())
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        (*action == POLICY && rows.value().is_none()).then(|| "The policy is not loaded yet.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match (*action, rows.selected(), rows.value()) {
            (EDIT | OPEN, Some(group), _) => {
                let assignments = cx.model.cache.assignments.get(&self.course).map_or_default(Vec::as_slice);
                cx.push(form::edit(&self.course, group, assignments));
            }
            (DELETE, Some(group), _) => {
                let question = Confirm {
                    question: format!("Delete the group {}?", group.slug),
                    consequence: "This works only if no assignment is in it.".into(),
                    yes: "delete".into(),
                };
                let request = delete(&self.course, &group.group_id, String::new());
                cx.start(Job::save(request).confirm(question).saying("Group deleted."));
            }
            (POLICY, _, Some(current)) => cx.push(policy::form::edit(&self.course, current)),
            _ => return false,
        }
        true
    }

    fn cached(&self, model: &Model) -> Option<v1::GetGradingPolicyResponse> {
        model.cache.policies.get(&self.course).cloned()
    }

    fn store_in_cache(&self, policy: &v1::GetGradingPolicyResponse, model: &mut Model) {
        model.cache.policies.insert(self.course.clone(), policy.clone());
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(content_area) = rows.view_status(area, canvas) else { return };
        let Some(response) = rows.value() else { return };
        let theme = canvas.ctx.theme;
        let has_weights = response.groups.iter().filter_map(|it| it.settings.as_ref()).any(|it| it.weight > 0);
        let weights = match weight_scaling_note(&response.groups) {
            Some(note) => (note, theme.warn),
            None if has_weights => ("The weights add up to 100%.".to_owned(), theme.dim),
            None => ("No group has a weight: points are added up.".to_owned(), theme.dim),
        };
        let levels = response.policy.as_ref().map_or_default(format_scheme);
        let has_table = response.policy.as_ref().is_some_and(|policy| !policy.results.is_empty());
        let scheme = if levels.is_empty() && has_table {
            "The result table gives the course grade.".into()
        } else if levels.is_empty() {
            canvas.ctx.key_hint(&format!("No grading scheme. Press {POLICY} to add one."))
        } else {
            format!("Scheme: {}", crate::ui::pairs::to_words(&levels))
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

fn columns() -> Vec<Column<v1::AssignmentGroup>> {
    let settings = |it: &v1::AssignmentGroup| it.settings.clone().unwrap_or_default();
    vec![
        Column::new("group", Width::Fixed(12), |it: &v1::AssignmentGroup, _| Line::raw(it.slug.clone())),
        Column::new("name", Width::Fill(1), move |it: &v1::AssignmentGroup, _| Line::raw(settings(it).name)),
        Column::new("weight", Width::Fixed(8), move |it: &v1::AssignmentGroup, ctx| match settings(it).weight {
            0 => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
            _ => Line::raw(format_weight(&settings(it))),
        })
        .right(),
        Column::new("dropped", Width::Fixed(22), move |it: &v1::AssignmentGroup, ctx| {
            let settings = settings(it);
            match (settings.drop_lowest, settings.drop_highest) {
                (0, 0) => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
                // The column has no room for the exceptions.
                _ => Line::raw(format_drop_rules(&v1::AssignmentGroupSettings { never_drop: Vec::new(), ..settings })),
            }
        })
        .drop_order(1),
    ]
}
