//! Imports accounts from a file.

use std::path::{Path, PathBuf};

use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EventKind};
use lectern_tables::sis::{Note, read_people};

use crate::app::Cx;
use crate::ui::import::{Import, Preview, report};
use crate::ui::import_rows::{bad_file, counts, read_file, require_all, with_notes};

/// Reads a file of people. Returns the request that imports them, and the notes about the file.
pub fn read(file: &Path, all_or_nothing: bool) -> Result<(v1::ImportUsersRequest, Vec<Note>)> {
    let people = read_people(&[read_file(file)?]).map_err(bad_file)?;
    let partial = require_all(&people.notes, all_or_nothing)?;
    Ok((v1::ImportUsersRequest { csv: people.to_csv(|_| true), preview: false, partial }, people.notes))
}

pub fn totals(response: &v1::ImportUsersResponse) -> [(&'static str, u32); 2] {
    [("created", response.created), ("unchanged", response.unchanged)]
}

/// What importing a file of people would do.
#[derive(Clone, Debug, PartialEq)]
pub struct PreviewImport {
    pub file: PathBuf,
}

impl Query for PreviewImport {
    type Output = Preview<v1::ImportUsersRequest>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let (change, notes) = read(&self.file, false)?;
        let response = session.call(v1::ImportUsersRequest { preview: true, ..change.clone() }).await?;
        Ok(Preview { change, counts: counts(&totals(&response)), rows: with_notes(response.rows, &notes) })
    }
}

impl Import for v1::ImportUsersRequest {
    fn finished(response: v1::ImportUsersResponse, cx: &mut Cx<'_>) {
        report(&counts(&totals(&response)), cx);
    }
}
