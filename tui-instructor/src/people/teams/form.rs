//! The forms for sets of teams and their members.

use lectern_frontend::features::courses::team::describe_draw;
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form, Kind};

use super::import::PreviewImport;
use super::{Teams, screen};
use crate::app::{FormScreen, Job};
use crate::ui::course_fields::check_slug;
use crate::ui::fields::{check_number, number, toggle};
use crate::ui::import::{PREVIEW_NOTE, one_path, preview};
use crate::ui::labels;

pub fn set(course: &str, set: Option<&v1::TeamSet>) -> FormScreen {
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
    let title = if set.is_some() { format!("Teams {}", existing.name) } else { "New team set".into() };
    let course = course.to_owned();
    FormScreen::new(title, "this set", Form::new(fields), move |form| {
        let (size, sign_up) = (number(form, "size"), form.toggle("sign-up"));
        let course = course.clone();
        let job = if existing.set_id.is_empty() {
            let name = form.text("name");
            let teams = screen::teams_of(&course, &name, size);
            let request = v1::CreateTeamSetRequest { course, name, max_size: size, self_sign_up: sign_up };
            Job::change(request, |_, cx| cx.push(teams))
        } else {
            let team_set = existing.set_id.clone();
            Job::save(v1::UpdateTeamSetRequest { course, team_set, max_size: Some(size), self_sign_up: Some(sign_up) })
        };
        Ok(job.saying("Set saved."))
    })
    .note("If students sign up, they can join and leave until their team has started to work.")
}

pub(super) fn team(teams: &Teams, team: Option<&v1::Team>) -> FormScreen {
    let existing = team.cloned().unwrap_or_default();
    let members = Field::picker("members", "Members", Kind::Students.of(&teams.course)).several(&usernames(&existing));
    let mut fields = vec![members];
    if team.is_none() {
        fields.insert(0, Field::text("name", "Name").required());
    }
    let title = if team.is_some() { format!("Members of {}", existing.name) } else { "New team".into() };
    let team_from_form = move |form: &Form| match &*existing.name {
        "" => v1::Team { name: form.text("name"), ..Default::default() },
        _ => existing.clone(),
    };
    let (saved, reloaded) = (teams.clone(), teams.clone());
    let before = team_from_form.clone();
    FormScreen::new(title, "this team", Form::new(fields), move |form| {
        Ok(set_members(&saved, &team_from_form(form), form.picked("members")).saying("Team saved."))
    })
    .on_conflict(teams.clone(), move |all, typed, _| {
        let name = before(typed).name;
        let now = all.iter().find(|team| team.name.to_lowercase() == name.to_lowercase()).cloned();
        // If someone else deleted the team in the meantime, saving creates it again.
        Some(self::team(&reloaded, Some(&now.unwrap_or_else(|| v1::Team { name, ..Default::default() }))))
    })
    .note("Students leave their other team of this set. They share the submissions made from now on.")
}

/// The team size that a draw proposes if the set has no limit.
const DEFAULT_SIZE: u32 = 4;

/// Builds the form that draws teams of at most `max_size` students, or of any size if that is 0.
pub(super) fn draw(teams: &Teams, max_size: u32) -> FormScreen {
    let proposed = if max_size == 0 { DEFAULT_SIZE } else { max_size };
    let size = Field::text("size", "Team size").required().value(&proposed.to_string()).suggested().check(check_number);
    let teams = teams.clone();
    FormScreen::new("Random teams", "this", Form::new([size]), move |form| {
        let size = number(form, "size");
        if max_size > 0 && size > max_size {
            return Err(FieldError { field: "size", message: format!("This set allows at most {max_size}.") });
        }

        Ok(Job::change(teams.draw(size), |drawn, cx| cx.toast(Tone::Good, describe_draw(&drawn))))
    })
    .note("For each student without a team in this set.")
}

/// The choice that takes a member out of their team.
const NO_TEAM: &str = "none";

/// Builds the form for moving a member to another team or to no team. When the form is rebuilt after a conflict,
/// `chosen` holds the user's earlier choices.
pub(super) fn move_member(teams: &Teams, from: &v1::Team, all: &[v1::Team], chosen: Option<&Form>) -> FormScreen {
    let others: Vec<v1::Team> = all.iter().filter(|team| team.team_id != from.team_id).cloned().collect();
    let nowhere = (NO_TEAM.to_owned(), "no team".to_owned());
    let destinations = others.iter().map(|team| (team.team_id.clone(), team.name.clone())).chain([nowhere]);
    let mut form = Form::new([
        Field::choice("who", "Who", from.members.iter().map(|who| (&*who.username, labels::name(Some(who)))))
            .unselected(),
        Field::choice("to", "Move to", destinations).unselected(),
    ]);
    if let Some(chosen) = chosen {
        for field in ["who", "to"] {
            form.set(field, chosen.choice(field));
        }
        form.mark_saved();
    }
    let (saved, reloaded) = (teams.clone(), teams.clone());
    let team_id = from.team_id.clone();
    let from = from.clone();
    FormScreen::new(format!("Move a member of {}", from.name), "this", form, move |form| {
        let who = form.choice("who");
        let job = match others.iter().find(|team| team.team_id == form.choice("to")) {
            Some(to) => set_members(&saved, to, [usernames(to), vec![who.to_owned()]].concat()),
            None => set_members(&saved, &from, usernames(&from).into_iter().filter(|it| it != who).collect()),
        };
        Ok(job.saying("Teams changed."))
    })
    .on_conflict(teams.clone(), move |all, chosen, _| {
        let from = all.iter().find(|team| team.team_id == team_id)?;
        // Rebuild the form only if the chosen member and destination are still valid. Otherwise a retry could move
        // a different member, or move the member to a different team.
        let (who, to) = (chosen.choice("who"), chosen.choice("to"));
        let destination_exists = to == NO_TEAM || all.iter().any(|team| team.team_id == to);
        let is_possible = destination_exists && from.members.iter().any(|member| member.username == who);
        is_possible.then(|| move_member(&reloaded, from, &all, Some(chosen)))
    })
    .note("Earlier submissions keep their original members.")
}

fn usernames(team: &v1::Team) -> Vec<String> {
    team.members.iter().map(|member| member.username.clone()).collect()
}

/// Builds the form that imports teams from a CSV file into a team set.
pub(super) fn import(teams: &Teams) -> FormScreen {
    let hint = "CSV or workbook with a team column, and emails, usernames or names";
    let form = Form::new([
        Field::paths("teams", "Teams").required().hint(hint),
        Field::toggle("fill", "Fill down").hint("a row without a team continues the team above it"),
        Field::text("prefix", "Group prefix").hint("picks one of a student's groups, such as Team"),
    ]);
    let teams = teams.clone();
    FormScreen::new(format!("Import teams into {}", teams.team_set), "this", form, move |form| {
        Ok(preview(PreviewImport {
            teams: teams.clone(),
            file: one_path(form, "teams")?,
            fill_down: form.toggle("fill"),
            group_prefix: form.text("prefix"),
        }))
    })
    .file_fields(&["teams"])
    .note("Students who are not in the file keep their team.")
    .note(PREVIEW_NOTE)
}

/// Replaces a team's members, unless the team has changed since it was read.
fn set_members(teams: &Teams, team: &v1::Team, members: Vec<String>) -> Job {
    Job::save(teams.set_members(&team.name, members, Some(team.revision)))
}
