//! Lists and formats teams, for both students and staff.

use clap::Subcommand;
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::features::courses::people::Names;
use crate::features::courses::section::SectionArg;
use crate::features::json;
use crate::session::args::CourseArg;
use crate::session::{Result, Session};
use crate::text;

/// Team subcommands available to both students and staff.
#[derive(Subcommand, Debug)]
pub enum ReadCommand {
    /// List a course's team sets, or the teams in one set.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The team set whose teams to list. Without it, the sets are listed.
        team_set: Option<String>,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
}

/// Runs a read-only `team` subcommand.
pub async fn read(command: ReadCommand, session: &Session) -> Result<()> {
    let ReadCommand::List { course, team_set, section } = command;
    match team_set {
        None => list_sets(&course, session).await,
        Some(team_set) => list_teams(&course, &team_set, &section, session).await,
    }
}

async fn list_sets(course: &CourseArg, session: &Session) -> Result<()> {
    let sets = session.call(v1::ListTeamSetsRequest { course: course.to_string() }).await?.team_sets;
    session.show(json::list("team_sets", sets.iter().map(set_to_json).collect()), || {
        let rows = sets.iter().map(|set| {
            let size = if set.max_size == 0 { "any size".into() } else { format!("at most {}", set.max_size) };
            let mine = set.mine.as_ref().map_or_else(|| "–".into(), |team| team.name.clone());
            vec![
                set.name.clone(),
                set.teams.to_string(),
                size,
                if set.self_sign_up { "students sign up" } else { "assigned by staff" }.into(),
                mine,
            ]
        });
        text::table(&["set", "teams", "size", "", "you are in"], rows, "No teams yet.")
    })
}

async fn list_teams(course: &CourseArg, team_set: &str, section: &SectionArg, session: &Session) -> Result<()> {
    let teams = in_set(course, team_set, session).await?;
    let teams = section.filter(&course.to_string(), teams, session).await?;
    session.show(json::list("teams", teams.iter().map(json::team).collect()), || {
        let names = Names::new(teams.iter().flat_map(|team| &team.members));
        let rows = teams.iter().map(|team| vec![team.name.clone(), format_members(team, &names)]);
        text::table(&["team", "members"], rows, section.empty_message("This set has no teams yet."))
    })
}

/// Summarises the result of randomly assigning students to teams, such as `12 students in 4 new teams.`
pub fn describe_draw(response: &v1::DrawTeamsResponse) -> String {
    let teams = text::count(response.teams, "new team", "new teams");
    format!("{} in {teams}.", text::count(response.students, "student", "students"))
}

/// Lists a team's members by name, such as `Ada Lovelace, Bob`.
pub fn members(team: &v1::Team) -> String {
    format_members(team, &Names::new(&team.members))
}

fn format_members(team: &v1::Team, names: &Names) -> String {
    let names: Vec<String> = team.members.iter().map(|person| names.name(person)).collect();
    if names.is_empty() { "nobody".into() } else { names.join(", ") }
}

/// Prints a team that was created, changed or joined.
pub fn show(team: &v1::Team, session: &Session) -> Result<()> {
    session.show(json::team(team), || format!("{}: {}.", text::clean(&team.name), text::clean(&members(team))))
}

/// Formats a team set as JSON.
pub fn set_to_json(set: &v1::TeamSet) -> Value {
    json!({
        "id": set.set_id, "name": set.name, "max_size": set.max_size, "self_sign_up": set.self_sign_up,
        "teams": set.teams, "mine": set.mine.as_ref().map(json::team),
    })
}

/// Fetches the teams of a team set.
pub async fn in_set(course: &str, team_set: &str, session: &Session) -> Result<Vec<v1::Team>> {
    let (course, team_set) = (course.to_owned(), team_set.to_owned());
    session.list(v1::ListTeamsRequest { course, team_set, ..Default::default() }).await
}
