//! The roster import as the preview screen runs it.

use lectern_frontend::session::{Change, Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

use super::registrar::{self, RosterImportOptions, RosterImportPlan};
use crate::app::Cx;
use crate::rule_change::ImportArgs;
use crate::ui::import::{Import, Preview, report};
use crate::ui::import_rows::{counts, with_notes};

/// What importing the registrar's files would do.
#[derive(Clone, Debug, PartialEq)]
pub struct PreviewImport(pub RosterImportOptions);

impl Query for PreviewImport {
    type Output = Preview<ImportRosters>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let RosterImportPlan { rosters, response, mut notes, caveat, .. } = registrar::plan(&self.0, session).await?;
        notes.extend(caveat);
        let counts = counts(&registrar::totals(&response));
        Ok(Preview { change: ImportRosters(rosters), rows: with_notes(response.rows, &notes), counts })
    }
}

/// Imports one roster for each course. The user first sees how grades would change, and may cancel.
#[derive(Clone, Debug, PartialEq)]
pub struct ImportRosters(pub Vec<v1::ImportRosterRequest>);

impl Change for ImportRosters {
    type Output = v1::ImportRosterResponse;

    async fn apply(mut self, session: &Session) -> Result<Self::Output> {
        if !registrar::review(&mut self.0, ImportArgs::default(), session).await? {
            return Ok(v1::ImportRosterResponse::default());
        }
        registrar::import(self.0, session).await
    }
}

impl Import for ImportRosters {
    fn finished(response: v1::ImportRosterResponse, cx: &mut Cx<'_>) {
        report(&counts(&registrar::totals(&response)), cx);
    }
}
