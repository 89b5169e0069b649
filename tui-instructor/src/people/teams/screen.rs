//! The lists of a course's team sets and of the teams in a set, with their forms.

use lectern_frontend::features::courses::team::members;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::{ListScreen, Listing};
use lectern_tui_kit::render_context::Canvas;
use lectern_tui_kit::screen::{About, Confirm, Screen};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{ASSIGN_RANDOM_TEAMS, IMPORT_TEAMS, MOVE_MEMBER, TEAM_SETS_SCOPE, TEAMS_SCOPE};
use super::latecomers::Latecomer;
use super::{Overview, TeamSets, Teams, form};
use crate::app::{Cx, Instructor, Job, Rows};
use crate::ui::keys::{ADD, DELETE, EDIT};
use crate::ui::section_filter::filtered_list;

/// Returns the screen that lists the sets of teams in the course with this slug.
pub fn list(course: &str) -> impl Screen<Instructor> + use<> {
    ListScreen::new(SetList { course: course.to_owned() })
}

struct SetList {
    course: String,
}

impl Listing<Instructor> for SetList {
    type Row = v1::TeamSet;
    type Query = TeamSets;

    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT, DELETE];
    const NO_SELECTION_MESSAGE: &str = "No team set is selected.";

    fn about(&self) -> About {
        About::new(&TEAM_SETS_SCOPE, "teams")
    }

    fn list(&self) -> Rows<Self> {
        let empty = format!("No teams yet. Press {ADD} to add a team set, then choose it in an assignment.");
        let table = Table::new(set_columns(), |set: &v1::TeamSet| set.name.clone(), empty);
        LiveTable::new(TeamSets::of(&self.course), table, "the teams")
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Team sets in {}", self.course)
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let course = &self.course;
        match (*action, rows.selected()) {
            (EDIT, Some(set)) => cx.push(form::set(course, Some(set))),
            (OPEN, Some(set)) => cx.push(teams_of(course, &set.name, set.max_size)),
            (DELETE, Some(set)) => {
                let question = Confirm {
                    question: format!("Delete the set {} with its {} teams?", set.name, set.teams),
                    consequence: "This works only if no assignment uses it. Submissions are kept.".into(),
                    yes: "delete".into(),
                };
                let job = Job::save(Teams::of(course, &set.set_id).delete_set());
                cx.start(job.confirm(question).saying("Set deleted."));
            }
            _ => return false,
        }
        true
    }
}

fn set_columns() -> Vec<Column<v1::TeamSet>> {
    type Row = v1::TeamSet;
    let sign_up_label = |set: &Row| if set.self_sign_up { "students sign up" } else { "assigned by staff" };
    vec![
        Column::new("set", Width::Fill(1), |set: &Row, _| Line::raw(set.name.clone())),
        Column::new("teams", Width::Fixed(6), |set: &Row, _| Line::raw(set.teams.to_string())).right(),
        Column::new("at most", Width::Fixed(8), |set: &Row, ctx| match set.max_size {
            0 => Line::styled(ctx.glyphs.dash, ctx.theme.dim),
            size => Line::raw(size.to_string()),
        })
        .right()
        .drop_order(1),
        Column::new("", Width::Fixed(18), move |set: &Row, ctx| Line::styled(sign_up_label(set), ctx.theme.dim))
            .drop_order(2),
    ]
}

pub(super) fn teams_of(course: &str, set: &str, max_size: u32) -> impl Screen<Instructor> + use<> {
    filtered_list(course, TeamList { teams: Teams::of(course, set), max_size })
}

struct TeamList {
    teams: Teams,
    /// The most members that a team should have, or 0 for any number.
    max_size: u32,
}

impl Listing<Instructor> for TeamList {
    type Row = v1::Team;
    type Query = Overview;

    const ROW_ACTIONS: &[Action] = &[OPEN, EDIT, DELETE];
    const NO_SELECTION_MESSAGE: &str = "No team is selected.";

    fn about(&self) -> About {
        About::new(&TEAMS_SCOPE, &self.teams.team_set)
    }

    fn list(&self) -> Rows<Self> {
        let empty = format!(
            "No teams yet. Press {ADD} to add one, {ASSIGN_RANDOM_TEAMS} to assign students at random, or {IMPORT_TEAMS} to import them."
        );
        let columns = vec![
            Column::text("team", Width::Fixed(16), |team: &v1::Team| team.name.clone()),
            Column::new("members", Width::Fill(1), |team: &v1::Team, _| Line::raw(members(team))).min_width(30),
        ];
        let table = Table::new(columns, |team: &v1::Team| team.team_id.clone(), empty);
        LiveTable::with_rows(Overview(self.teams.clone()), table, "the teams", |(teams, _)| teams.clone())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Teams of {}", self.teams.team_set)
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let is_empty = rows.selected().is_none_or(|team| team.members.is_empty());
        (*action == MOVE_MEMBER && is_empty).then(|| "This team has no members.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        let teams = &self.teams;
        match (*action, rows.selected()) {
            (ADD, _) => cx.push(form::team(teams, None)),
            (OPEN | EDIT, Some(team)) => cx.push(form::team(teams, Some(team))),
            (DELETE, Some(team)) => {
                let question = Confirm {
                    question: format!("Delete the team {}?", team.name),
                    consequence: "Its members are then in no team.".into(),
                    yes: "delete".into(),
                };
                cx.start(Job::save(teams.delete(&team.name)).confirm(question).saying("Team deleted."));
            }
            (MOVE_MEMBER, Some(team)) => {
                cx.push(form::move_member(teams, team, rows.value().map_or_default(|(all, _)| all.as_slice()), None));
            }
            (ASSIGN_RANDOM_TEAMS, _) => cx.push(form::draw(teams, self.max_size)),
            (IMPORT_TEAMS, _) => cx.push(form::import(teams)),
            _ => return false,
        }
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let warning = rows.value().and_then(|(_, latecomers)| describe_latecomers(latecomers));
        let lines = warning.map(|warning| text::wrapped(&warning, area.width, canvas.ctx.theme.warn));
        let below = canvas.header(area, lines.into_iter().flatten());
        rows.view(below, canvas);
    }
}

fn describe_latecomers(all: &[Latecomer]) -> Option<String> {
    const MAX_NAMED: usize = 3;

    if all.is_empty() {
        return None;
    }
    let named: Vec<String> = all.iter().take(MAX_NAMED).map(Latecomer::label).collect();
    let more = if all.len() > MAX_NAMED { format!(" and {} more", all.len() - MAX_NAMED) } else { String::new() };
    Some(format!("No credit until the team submits again: {}{more}.", named.join(", ")))
}
