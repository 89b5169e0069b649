//! The `team` subcommands, which show, join and leave teams.

use lectern_frontend::features::courses::team;
use lectern_frontend::session::{OptionalRead as _, Result, Session};
use lectern_proto::v1;
use serde_json::json;

use super::args::TeamCommand;

pub async fn run(command: TeamCommand, session: &Session) -> Result<()> {
    match command {
        TeamCommand::Read(command) => team::read(command, session).await,
        TeamCommand::Join { course, team_set, team } => {
            let request = super::join(&course, &team_set, team);
            team::show(&session.call(request).await?.team.unwrap_or_default(), session)?;
            warn_about_unshared_work(&course, &team_set, session).await;
            Ok(())
        }
        TeamCommand::Leave { course, team_set } => {
            session.call(super::leave(&course, &team_set)).await?;
            session.show(json!({"left": team_set}), || format!("You left your team in {team_set}."))
        }
    }
}

async fn warn_about_unshared_work(course: &str, team_set: &str, session: &Session) {
    let response = session.call(v1::ListTeamSetsRequest { course: course.to_owned() }).await;
    let sets = response.or_warn("what your team has submitted").unwrap_or_default().team_sets;
    let set = sets.into_iter().find(|set| set.name == team_set || set.set_id == team_set).unwrap_or_default();
    for work in &set.unshared_work {
        session.note(&format!("warning: {}", super::describe_unshared(work)));
    }
}
