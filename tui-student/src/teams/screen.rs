//! The team screen. It lists the teams for an assignment, and lets the student join or leave one if self sign-up is
//! allowed.

use lectern_frontend::features::courses::team::members;
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, OPEN};
use lectern_tui_kit::list_screen::Listing;
use lectern_tui_kit::operation::{Job, Ticket};
use lectern_tui_kit::render_context::{Canvas, RenderContext};
use lectern_tui_kit::screen::{About, Confirm, Cx};
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::live_table::LiveTable;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::layout::Rect;
use ratatui::text::Line;

use super::keys::{CREATE_TEAM, LEAVE_TEAM, TEAM_SCOPE};
use crate::app::Rows;
use crate::app::program::Student;
use crate::teams::{Teams, TeamsOfSet};

/// Lists the teams in a team set, and lets the student sign up for one.
pub struct TeamSignUp {
    course: String,
    set: String,
    change: Ticket<()>,
}

impl TeamSignUp {
    pub fn new(course: &str, set: &str) -> Self {
        Self { course: course.into(), set: set.into(), change: Ticket::default() }
    }

    /// Asks for confirmation before joining `team`, or before leaving the current team if `team` is `None`.
    fn confirm_change(&mut self, team: Option<String>, set: &v1::TeamSet, cx: &mut Cx<'_, Student>) {
        let question = match (&team, &set.mine) {
            (Some(team), _) => format!("Join {team}?"),
            (None, mine) => format!("Leave {}?", mine.as_ref().map_or("your team", |mine| &mine.name)),
        };
        let confirm = Confirm {
            question,
            consequence: "You can't leave a team that has saved a draft or submitted.".into(),
            yes: if team.is_some() { "join" } else { "leave" }.into(),
        };
        let job = match team {
            Some(team) => Job::save(super::join(&self.course, &self.set, team)),
            None => Job::save(super::leave(&self.course, &self.set)),
        };
        self.change = cx.start(job.confirm(confirm).saying("Team changed.").failing("Your team was not changed"));
    }
}

fn team_set(rows: &Rows<TeamSignUp>) -> v1::TeamSet {
    rows.value().map_or_default(|all| all.set.clone())
}

impl Listing<Student> for TeamSignUp {
    type Row = v1::Team;
    type Query = TeamsOfSet;

    const NO_SELECTION_MESSAGE: &'static str = "No team is selected.";

    fn about(&self) -> About {
        About::new(&TEAM_SCOPE, "team")
    }

    fn list(&self) -> Rows<Self> {
        let columns = vec![
            Column::new("team", Width::Fixed(18), |team: &v1::Team, _: &RenderContext| Line::raw(team.name.clone())),
            Column::new("members", Width::Fill(1), |team: &v1::Team, _: &RenderContext| Line::raw(members(team))),
        ];
        let table = Table::new(
            columns,
            |team: &v1::Team| team.team_id.clone(),
            format!("No teams yet. Press {CREATE_TEAM} to create one."),
        );
        let query = TeamsOfSet { course: self.course.clone(), set: self.set.clone() };
        LiveTable::with_rows(query, table, "the teams", |all: &Teams| all.teams.clone())
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Teams of {}", self.set)
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        if !matches!(*action, OPEN | CREATE_TEAM | LEAVE_TEAM) {
            return None;
        }
        let set = team_set(rows);
        match *action {
            _ if !set.self_sign_up => Some("The staff assign these teams. Ask them to change yours.".into()),
            _ if self.change.is_running() => Some("Your change is being saved.".into()),
            LEAVE_TEAM if set.mine.is_none() => Some("You aren't in a team.".into()),
            _ => None,
        }
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_, Student>) -> bool {
        let team = match (*action, rows.selected()) {
            (OPEN, Some(team)) => Some(team.name.clone()),
            (CREATE_TEAM, _) => Some(format!("Team of {}", cx.model.account.username)),
            (LEAVE_TEAM, _) => None,
            _ => return false,
        };
        self.confirm_change(team, &team_set(rows), cx);
        true
    }

    fn view(&self, rows: &Rows<Self>, area: Rect, canvas: &mut Canvas<'_>) {
        let Some(content_area) = rows.view_status(area, canvas) else { return };
        let set = team_set(rows);
        let status = match set.mine {
            Some(team) => format!("You are in {}: {}.", team.name, members(&team)),
            None if set.self_sign_up => canvas.ctx.key_hint(&format!(
                "You aren't in a team. Press {OPEN} to join the selected one, or {CREATE_TEAM} to create one."
            )),
            None => "You aren't in a team. What you submit is yours alone.".into(),
        };

        let theme = canvas.ctx.theme;
        let mut lines: Vec<_> = text::wrapped(&status, content_area.width, theme.info).collect();
        for work in &set.unshared_work {
            lines.extend(text::wrapped(&super::describe_unshared(work), content_area.width, theme.warn));
        }
        let below = canvas.header(content_area, lines);
        rows.table().view(below, canvas, true);
    }
}
