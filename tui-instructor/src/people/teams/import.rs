//! Imports the teams of a set from a file.

use std::path::{Path, PathBuf};

use lectern_proto::v1::{self, EventKind};
use lectern_session::{Query, Result, Session};
use lectern_sis::{Note, read_teams};

use super::Teams;
use crate::app::Cx;
use crate::rule_change::Reviewed;
use crate::ui::import::{Counts, Import, Preview, report};
use crate::ui::import_rows::{bad_file, read_file, require_all, with_notes};

/// Reads a file of teams. Returns the request that imports them, and the notes about the file.
pub fn read(teams: &Teams, file: &Path, all_or_nothing: bool) -> Result<(v1::ImportTeamsRequest, Vec<Note>)> {
    let lectern_sis::Teams { csv, notes } = read_teams(&read_file(file)?).map_err(bad_file)?;
    let partial = require_all(&notes, all_or_nothing)?;
    let Teams { course, team_set } = teams.clone();
    Ok((v1::ImportTeamsRequest { course, team_set, csv, partial, ..Default::default() }, notes))
}

/// What importing a file of teams would do.
#[derive(Clone, Debug, PartialEq)]
pub struct PreviewImport {
    /// The set to import into.
    pub teams: Teams,
    /// The file.
    pub file: PathBuf,
}

impl Query for PreviewImport {
    type Output = Preview<Reviewed<v1::ImportTeamsRequest>>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let (request, notes) = read(&self.teams, &self.file, false)?;
        let response = session.call(v1::ImportTeamsRequest { preview: true, ..request.clone() }).await?;
        Ok(Preview { change: Reviewed(request), counts: counts(&response), rows: with_notes(response.rows, &notes) })
    }
}

impl Import for Reviewed<v1::ImportTeamsRequest> {
    fn finished(response: v1::ImportTeamsResponse, cx: &mut Cx<'_>) {
        report(&counts(&response), cx);
    }
}

fn counts(response: &v1::ImportTeamsResponse) -> Counts {
    vec![(response.moved, "moved"), (response.unchanged, "unchanged")]
}
