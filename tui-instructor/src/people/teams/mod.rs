//! Teams of students who submit work together.

pub mod args;
pub mod command;
pub mod form;
mod import;
pub mod keys;
pub mod latecomers;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::{All, Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

/// A course's sets of teams.
pub type TeamSets = All<v1::ListTeamSetsRequest>;

/// The teams of one set.
#[derive(Clone, Debug, PartialEq)]
pub struct Teams {
    pub course: String,
    /// The set's name or id.
    pub team_set: String,
}

impl Query for Teams {
    type Output = Vec<v1::Team>;
    const EVENTS: &[EventKind] = &[EventKind::Team, EventKind::Enrollment];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self { course, team_set } = self.clone();
        session.list(v1::ListTeamsRequest { course, team_set, ..Default::default() }).await
    }
}

impl Teams {
    pub fn of(course: &str, team_set: &str) -> Self {
        Self { course: course.to_owned(), team_set: team_set.to_owned() }
    }

    /// Creates a team, or replaces its members. With a `base_revision`, it fails if the team has changed since.
    fn set_members(&self, team: &str, members: Vec<String>, base_revision: Option<u64>) -> v1::SetTeamRequest {
        let Self { course, team_set } = self.clone();
        v1::SetTeamRequest { course, team_set, team: team.to_owned(), members, base_revision, lower: false }
    }

    /// Puts the students who have no team into random teams.
    fn draw(&self, size: u32) -> v1::DrawTeamsRequest {
        let Self { course, team_set } = self.clone();
        v1::DrawTeamsRequest { course, team_set, size }
    }

    fn delete(&self, team: &str) -> v1::DeleteTeamRequest {
        let Self { course, team_set } = self.clone();
        v1::DeleteTeamRequest { course, team_set, team: team.to_owned() }
    }

    fn delete_set(&self) -> v1::DeleteTeamSetRequest {
        let Self { course, team_set } = self.clone();
        v1::DeleteTeamSetRequest { course, team_set }
    }
}

/// The teams of one set, and the members who have no part in a teammate's work.
#[derive(Clone, Debug, PartialEq)]
pub struct Overview(Teams);

impl Query for Overview {
    type Output = (Vec<v1::Team>, Vec<latecomers::Latecomer>);
    // Submissions and grades are left out, because each would read the whole class's work again.
    const EVENTS: &[EventKind] = Teams::EVENTS;

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        Ok((self.0.run(session).await?, latecomers::read(&self.0, session).await?))
    }
}
