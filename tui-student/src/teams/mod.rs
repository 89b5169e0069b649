//! Showing, joining and leaving teams.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;

use lectern_frontend::features::courses::team;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Teams {
    /// The team set, including the student's own team.
    pub set: v1::TeamSet,
    pub teams: Vec<v1::Team>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct TeamsOfSet {
    pub course: String,
    /// The team set's name.
    pub set: String,
}

impl Query for TeamsOfSet {
    type Output = Teams;
    const EVENTS: &[EventKind] = &[EventKind::Team];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let sets = session.call(v1::ListTeamSetsRequest { course: self.course.clone() }).await?.team_sets;
        let set = sets.into_iter().find(|known| known.name == self.set).unwrap_or_default();
        Ok(Teams { set, teams: team::in_set(&self.course, &self.set, session).await? })
    }
}

/// Says for whom an earlier submission doesn't count, and what to do about it.
fn describe_unshared(work: &v1::UnsharedWork) -> String {
    let names: Vec<&str> = work.left_out.iter().map(|member| &*member.name).collect();
    let advice = if work.can_submit { "Submit it again as a team." } else { "If you did it together, tell the staff." };
    let slug = &work.assignment_slug;
    lectern_frontend::text::clean(&format!(
        "The earlier submission of {slug} doesn't count for {}. {advice}",
        names.join(", ")
    ))
}

fn join(course: &str, team_set: &str, team: String) -> v1::JoinTeamRequest {
    v1::JoinTeamRequest { course: course.to_owned(), team_set: team_set.to_owned(), team }
}

fn leave(course: &str, team_set: &str) -> v1::LeaveTeamRequest {
    v1::LeaveTeamRequest { course: course.to_owned(), team_set: team_set.to_owned() }
}
