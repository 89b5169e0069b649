//! The `team` subcommands, which manage teams of students who submit work together.

use lectern_frontend::features::courses::team;
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::v1;
use serde_json::json;

use super::args::TeamCommand;
use super::{Teams, import, latecomers};
use crate::rule_change;
use crate::ui::import_rows::{require_some, show_import};

pub async fn run(command: TeamCommand, session: &Session) -> Result<()> {
    match command {
        TeamCommand::Read(command) => team::read(command, session).await,
        TeamCommand::Create { course, team_set, max_size, sign_up } => {
            let (course, name) = (course.to_string(), team_set);
            let request = v1::CreateTeamSetRequest { course, name, max_size, self_sign_up: sign_up };
            show_set(&session.call(request).await?.team_set.unwrap_or_default(), session)
        }
        TeamCommand::Update { course, team_set, max_size, sign_up } => {
            let course = course.to_string();
            let request = v1::UpdateTeamSetRequest { course, team_set, max_size, self_sign_up: sign_up };
            show_set(&session.call(request).await?.team_set.unwrap_or_default(), session)
        }
        TeamCommand::Set { course, team_set, team, members, consent } => {
            let teams = Teams::of(&course, &team_set);
            let request = teams.set_members(&team, members, None);
            let Some(response) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
            let set = response.team.unwrap_or_default();
            team::show(&set, session)?;
            latecomers::warn_after_team_change(&teams, Some(&set), session).await;
            Ok(())
        }
        TeamCommand::Draw { course, team_set, size } => {
            let teams = Teams::of(&course, &team_set);
            let drawn = session.call(teams.draw(size)).await?;
            let value = json!({"teams": drawn.teams, "students": drawn.students});
            session.show(value, || team::describe_draw(&drawn))?;
            latecomers::warn_after_team_change(&teams, None, session).await;
            Ok(())
        }
        TeamCommand::Import { course, team_set, file, fill_down, group_prefix, all_or_nothing, consent } => {
            let teams = Teams::of(&course, &team_set);
            let prefix = group_prefix.unwrap_or_default();
            let mut file = import::TeamFile::read(&teams, &file, fill_down, &prefix, all_or_nothing, session).await?;
            let preview = consent.preview;
            if !rule_change::confirm_import(&mut file.request, consent, session).await? {
                return Ok(());
            }
            let response = file.send(preview, session).await?;
            require_some(&response.rows)?;
            let totals = [("teams", response.teams), ("moved", response.moved), ("unchanged", response.unchanged)];
            show_import(&response.rows, &totals, file.notes(), preview, session)?;
            if !preview {
                latecomers::warn_after_team_change(&teams, None, session).await;
            }
            Ok(())
        }
        TeamCommand::Delete { team: None, consent, .. } if consent.dry_run => {
            Err(Error::usage("--dry-run needs the name of a team"))
        }
        TeamCommand::Delete { course, team_set, team: None, .. } => {
            session.call(Teams::of(&course, &team_set).delete_set()).await?;
            session.show(json!({"deleted": team_set}), || format!("Deleted the set {team_set} and its teams."))
        }
        TeamCommand::Delete { course, team_set, team: Some(team), consent } => {
            let request = Teams::of(&course, &team_set).delete(&team);
            let Some(_) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
            session.show(json!({"deleted": team}), || format!("Deleted team {team}."))
        }
    }
}

fn show_set(set: &v1::TeamSet, session: &Session) -> Result<()> {
    session.show(team::set_to_json(set), || {
        let who = if set.self_sign_up { "students sign up" } else { "staff assign the teams" };
        format!("{}: {who}.", set.name)
    })
}
