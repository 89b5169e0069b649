//! Imports the teams of a set from a file.

use std::path::{Path, PathBuf};

use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EventKind};
use lectern_tables::sis::{Course, EmptyTeam, Note, read_teams};

use super::Teams;
use crate::app::Cx;
use crate::rule_change;
use crate::ui::import::{Counts, Import, Preview, report};
use crate::ui::import_rows::{bad_file, read_file, require_all, to_student, with_notes};
use crate::ui::records::Roster;

/// A file of teams that has been read.
pub struct TeamFile {
    pub request: v1::ImportTeamsRequest,
    contents: lectern_tables::sis::Teams,
}

impl TeamFile {
    /// Reads a file, and matches the names and email addresses in it against the course's students.
    pub async fn read(
        teams: &Teams,
        file: &Path,
        fill_down: bool,
        group_prefix: &str,
        all_or_nothing: bool,
        session: &Session,
    ) -> Result<Self> {
        let file = read_file(file)?;
        let Teams { course, team_set } = teams.clone();
        let roster = Roster::of(&course).run(session).await?;
        let students = roster
            .into_iter()
            .filter(|member| member.r#type() == v1::EnrollmentType::Student)
            .map(to_student)
            .collect();

        let class = Course { slug: course.clone(), students, assignments: Vec::new() };
        let empty = if fill_down { EmptyTeam::SameAsAbove } else { EmptyTeam::NoTeam };
        let contents = read_teams(&file, &class, empty, group_prefix).map_err(bad_file)?;
        let partial = require_all(&contents.notes, all_or_nothing)?;

        let request =
            v1::ImportTeamsRequest { course, team_set, csv: contents.csv.clone(), partial, ..Default::default() };
        Ok(Self { request, contents })
    }

    pub fn notes(&self) -> &[Note] {
        &self.contents.notes
    }

    /// Sends the request, after the user has seen its effect on grades. The rows of the response have the file's line
    /// numbers.
    pub async fn send(&self, preview: bool, session: &Session) -> Result<v1::ImportTeamsResponse> {
        let request = v1::ImportTeamsRequest { preview, ..self.request.clone() };
        let mut response = rule_change::send_as_is(request, session).await?;
        for row in &mut response.rows {
            row.line = self.contents.file_line(row.line);
        }
        Ok(response)
    }
}

/// What importing a file of teams would do.
#[derive(Clone, Debug, PartialEq)]
pub struct PreviewImport {
    /// The set to import into.
    pub teams: Teams,
    pub file: PathBuf,
    /// Whether a row without a team continues the team above it.
    pub fill_down: bool,
    /// The start of the teams' names, if a cell lists several groups.
    pub group_prefix: String,
}

impl Query for PreviewImport {
    type Output = Preview<v1::ImportTeamsRequest>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let file = TeamFile::read(&self.teams, &self.file, self.fill_down, &self.group_prefix, false, session).await?;
        let response = file.send(true, session).await?;
        let counts = counts(&response);
        let rows = with_notes(response.rows, file.notes());
        Ok(Preview { change: file.request, counts, rows })
    }
}

impl Import for v1::ImportTeamsRequest {
    fn finished(response: v1::ImportTeamsResponse, cx: &mut Cx<'_>) {
        report(&counts(&response), cx);
    }
}

fn counts(response: &v1::ImportTeamsResponse) -> Counts {
    vec![(response.moved, "moved"), (response.unchanged, "unchanged")]
}
