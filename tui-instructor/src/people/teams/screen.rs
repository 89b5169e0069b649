//! The lists of a course's team sets and of the teams in a set, with their forms.

use lectern_cli::courses::section::{InSection, Section};
use lectern_cli::courses::team::{describe_draw, members};
use lectern_proto::v1;
use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Confirm, Tone};
use lectern_tui_kit::widgets::form::{Field, Form};
use lectern_tui_kit::widgets::list::List;
use lectern_tui_kit::widgets::table::{Column, Table, Width};
use ratatui::text::Line;

use super::keys::{ASSIGN_RANDOM_TEAMS, IMPORT_TEAMS, MOVE_MEMBER, TEAM_SETS_SCOPE, TEAMS_SCOPE};
use crate::app::effects::{Change, Effect, Made, Message, Read};
use crate::app::model::Model;
use crate::app::program::Cx;
use crate::courses::course::form::check_slug;
use crate::legacy::form::FormScreen;
use crate::legacy::import;
use crate::legacy::listing::{Listing, Rows, screen_of};
use crate::ui::fields::{check_number, number, split_names, toggle};
use crate::ui::keys::DELETE;
use crate::ui::labels;

/// The list of a course's team sets.
pub struct TeamSets {
    /// The course's slug.
    pub course: String,
}

impl Listing for TeamSets {
    type Row = v1::TeamSet;
    type Value = Vec<v1::TeamSet>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Team];
    const NO_SELECTION_MESSAGE: &'static str = "No set of teams is selected.";
    const DELETED_MESSAGE: &'static str = "Set deleted.";

    fn scope(&self) -> &'static Scope {
        &TEAM_SETS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let empty = "No teams yet. Press a to add a set of teams. Assignments then name the set.";
        List::new(Table::new(set_columns(), |set: &v1::TeamSet| set.name.clone(), empty), "the teams")
    }

    fn title(&self) -> String {
        "teams".into()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Sets of teams in {}", self.course)
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(Read::TeamSets(self.course.clone()))
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::TeamSets(sets) = message { Some(sets) } else { None }
    }

    fn form(&self, set: Option<&v1::TeamSet>, _rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        Some(set_form(&self.course, set))
    }

    fn open(&self, set: &v1::TeamSet, cx: &mut Cx<'_>) -> bool {
        cx.push(screen_of(Teams { course: self.course.clone(), set: set.name.clone() }));
        true
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let set = rows.selected().filter(|_| *action == DELETE)?;
        let question = Confirm {
            question: format!("Delete the set {} with its {} teams?", set.name, set.teams),
            consequence: "This works only if no assignment uses it. Submissions are kept.".into(),
            yes: "delete".into(),
        };
        let request = v1::DeleteTeamSetRequest { course: self.course.clone(), team_set: set.set_id.clone() };
        Some((question, Change::DeleteTeamSet(request)))
    }
}

fn set_form(course: &str, set: Option<&v1::TeamSet>) -> FormScreen {
    let existing = set.cloned().unwrap_or_default();
    let mut fields = Vec::new();
    if set.is_none() {
        fields.push(Field::text("name", "Short name").required().hint("such as labs").check(check_slug));
    }
    let size = existing.max_size.to_string();
    fields.extend([
        toggle("sign-up", "Students sign up", existing.self_sign_up),
        Field::text("size", "At most").value(&size).hint("members; 0: any number").check(check_number),
    ]);
    let title = if set.is_some() { format!("Teams {}", existing.name) } else { "New set of teams".into() };
    let course = course.to_owned();
    FormScreen::new(title, "this set", Form::new(fields), move |form| {
        let (size, sign_up) = (number(form, "size"), form.toggle("sign-up"));
        let course = course.clone();
        Ok(if existing.set_id.is_empty() {
            let name = form.text("name");
            Change::CreateTeamSet(v1::CreateTeamSetRequest { course, name, max_size: size, self_sign_up: sign_up })
                .into()
        } else {
            Change::UpdateTeamSet(v1::UpdateTeamSetRequest {
                course,
                team_set: existing.set_id.clone(),
                max_size: Some(size),
                self_sign_up: Some(sign_up),
            })
            .into()
        })
    })
    .note("If students sign up, they can join and leave until their team has started to work.")
    .on_success(|_, cx| cx.toast(Tone::Good, "Set saved."))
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

/// The list of the teams in one team set.
#[derive(Clone)]
struct Teams {
    course: String,
    set: String,
}

impl Listing for Teams {
    type Row = v1::Team;
    type Value = Vec<v1::Team>;

    const EVENTS: &'static [v1::EventKind] = &[v1::EventKind::Team, v1::EventKind::Enrollment];
    const IS_IN_SECTION: fn(&Self::Row, &Section) -> bool = InSection::is_in;
    const NO_SELECTION_MESSAGE: &'static str = "No team is selected.";
    const DELETED_MESSAGE: &'static str = "Team deleted.";

    fn scope(&self) -> &'static Scope {
        &TEAMS_SCOPE
    }

    fn list(&self) -> Rows<Self> {
        let empty = "No teams yet. Press a to add one, D to assign students at random, or i to import them.";
        let columns = vec![
            Column::new("team", Width::Fixed(16), |team: &v1::Team, _| Line::raw(team.name.clone()))
                .sorted_by(|a, b| a.name.cmp(&b.name)),
            Column::new("members", Width::Fill(1), |team: &v1::Team, _| Line::raw(members(team))).min_width(30),
        ];
        List::new(Table::new(columns, |team: &v1::Team| team.team_id.clone(), empty), "the teams")
    }

    fn title(&self) -> String {
        self.set.clone()
    }

    fn heading(&self, _rows: &Rows<Self>) -> String {
        format!("Teams of {}", self.set)
    }

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    fn read(&self) -> Effect {
        Effect::Read(self.read_all())
    }

    fn extract_response(message: Message) -> Option<Result<Self::Value, Failure>> {
        if let Message::Teams(teams) = message { Some(teams) } else { None }
    }

    fn form(&self, team: Option<&v1::Team>, _rows: &Rows<Self>, _model: &Model) -> Option<FormScreen> {
        Some(self.team_form(team))
    }

    fn confirmation(&self, action: &Action, rows: &Rows<Self>) -> Option<(Confirm, Change)> {
        let team = rows.selected().filter(|_| *action == DELETE)?;
        let question = Confirm {
            question: format!("Delete the team {}?", team.name),
            consequence: "Its members are then in no team.".into(),
            yes: "delete".into(),
        };
        let request =
            v1::DeleteTeamRequest { course: self.course.clone(), team_set: self.set.clone(), team: team.name.clone() };
        Some((question, Change::DeleteTeam(request)))
    }

    fn disabled(&self, action: &Action, rows: &Rows<Self>) -> Option<String> {
        let is_empty = rows.selected().is_none_or(|team| team.members.is_empty());
        (*action == MOVE_MEMBER && is_empty).then(|| "This team has no members.".into())
    }

    fn act(&mut self, action: &Action, rows: &mut Rows<Self>, cx: &mut Cx<'_>) -> bool {
        match *action {
            ASSIGN_RANDOM_TEAMS => cx.push(self.draw_form()),
            IMPORT_TEAMS => cx.push(import::teams(&self.course, &self.set)),
            MOVE_MEMBER => {
                if let Some(team) = rows.selected() {
                    cx.push(self.move_form(team, rows.value().map(Vec::as_slice).unwrap_or_default(), None));
                }
            }
            _ => return false,
        }
        true
    }
}

impl Teams {
    fn read_all(&self) -> Read {
        Read::Teams(self.course.clone(), self.set.clone())
    }

    /// Builds the change that replaces a team's members. The change uses the revision in `team` as its base revision.
    fn with_members(&self, team: &v1::Team, members: Vec<String>) -> Change {
        Change::SetTeam(v1::SetTeamRequest {
            course: self.course.clone(),
            team_set: self.set.clone(),
            team: team.name.clone(),
            members,
            base_revision: Some(team.revision),
            lower: false,
        })
    }

    fn team_form(&self, team: Option<&v1::Team>) -> FormScreen {
        let existing = team.cloned().unwrap_or_default();
        let members = Field::list("members", "Members").value(&usernames(&existing).join(" "));
        let mut fields = vec![members.hint("usernames, with spaces")];
        if team.is_none() {
            fields.insert(0, Field::text("name", "Name").required());
        }
        let title = if team.is_some() { format!("Members of {}", existing.name) } else { "New team".into() };
        let team_from_form = move |form: &Form| match &*existing.name {
            "" => v1::Team { name: form.text("name"), ..Default::default() },
            _ => existing.clone(),
        };
        let (teams, listing, before) = (self.clone(), self.clone(), team_from_form.clone());
        FormScreen::new(title, "this team", Form::new(fields), move |form| {
            Ok(teams.with_members(&team_from_form(form), split_names(&form.text("members"))).into())
        })
        .on_conflict(self.read_all(), move |message, typed, _| {
            let Message::Teams(Ok(all)) = message else { return None };
            let name = before(typed).name;
            let now = all.iter().find(|team| team.name.to_lowercase() == name.to_lowercase()).cloned();
            // If someone else deleted the team in the meantime, saving creates it again.
            Some(listing.team_form(Some(&now.unwrap_or_else(|| v1::Team { name, ..Default::default() }))))
        })
        .note("Students leave their other team of this set. They share the submissions made from now on.")
        .on_success(|_, cx| cx.toast(Tone::Good, "Team saved."))
    }

    fn draw_form(&self) -> FormScreen {
        let size = Field::text("size", "Team size").required().value("4").check(check_number);
        let (course, team_set) = (self.course.clone(), self.set.clone());
        FormScreen::new("Random teams", "this", Form::new([size]), move |form| {
            let size = number(form, "size");
            Ok(Change::DrawTeams(v1::DrawTeamsRequest { course: course.clone(), team_set: team_set.clone(), size })
                .into())
        })
        .note("For each student without a team in this set.")
        .on_success(|made, cx| {
            if let Made::DrawTeams(made) = made {
                cx.toast(Tone::Good, describe_draw(made));
            }
        })
    }

    /// Builds the form for moving a member to another team or to no team. When the form is rebuilt after a conflict,
    /// `chosen` holds the user's earlier choices.
    fn move_form(&self, from: &v1::Team, all: &[v1::Team], chosen: Option<&Form>) -> FormScreen {
        let others: Vec<v1::Team> = all.iter().filter(|team| team.team_id != from.team_id).cloned().collect();
        let nowhere = (String::new(), "no team".to_owned());
        let destinations = others.iter().map(|team| (team.team_id.clone(), team.name.clone())).chain([nowhere]);
        let mut form = Form::new([
            Field::choice("who", "Who", from.members.iter().map(|who| (&*who.username, labels::name(Some(who))))),
            Field::choice("to", "Move to", destinations),
        ]);
        if let Some(chosen) = chosen {
            for field in ["who", "to"] {
                form.set(field, chosen.choice(field));
            }
            form.mark_saved();
        }
        let (listing, team_id) = (self.clone(), from.team_id.clone());
        let (teams, from) = (self.clone(), from.clone());
        FormScreen::new(format!("Move a member of {}", from.name), "this", form, move |form| {
            let who = form.choice("who");
            Ok(match others.iter().find(|team| team.team_id == form.choice("to")) {
                Some(to) => teams.with_members(to, [usernames(to), vec![who.to_owned()]].concat()),
                None => {
                    teams.with_members(&from, usernames(&from).into_iter().filter(|member| member != who).collect())
                }
            }
            .into())
        })
        .on_conflict(self.read_all(), move |message, chosen, _| {
            let Message::Teams(Ok(all)) = message else { return None };
            let from = all.iter().find(|team| team.team_id == team_id)?;
            // Rebuild the form only if the chosen member and destination are still valid. Otherwise a retry could move
            // a different member, or move the member to a different team.
            let (who, to) = (chosen.choice("who"), chosen.choice("to"));
            let destination_exists = to.is_empty() || all.iter().any(|team| team.team_id == to);
            let is_possible = destination_exists && from.members.iter().any(|member| member.username == who);
            is_possible.then(|| listing.move_form(from, all, Some(chosen)))
        })
        .note("Earlier submissions stay with the members of that time.")
        .on_success(|_, cx| cx.toast(Tone::Good, "Teams changed."))
    }
}

fn usernames(team: &v1::Team) -> Vec<String> {
    team.members.iter().map(|member| member.username.clone()).collect()
}
