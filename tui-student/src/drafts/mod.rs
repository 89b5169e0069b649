//! Drafts of written work, on this machine and on the server.

pub mod args;
pub mod command;
pub mod history;
pub mod keys;
mod local;
pub mod screen;
#[cfg(test)]
pub mod tests;
pub mod version;

use std::fmt;

use lectern_client::Reason;
use lectern_frontend::session::{All, Query, Result, Session};
use lectern_proto::v1::{self, EventKind};
pub use local::{Drafts, LOST_REVISION, LocalDraft, contains_text};

use crate::app::model::AssignmentRef;

/// Identifies a version of a draft on the server. The latest revision is never identified this way.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OtherVersion {
    Revision(u64),
    /// The text that the student wrote before joining a team.
    BeforeTeam,
}

impl fmt::Display for OtherVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Revision(revision) => write!(f, "Revision {revision}"),
            Self::BeforeTeam => f.write_str("What you wrote alone"),
        }
    }
}

/// Fetches the team's draft if the user is in a team and `own` is false. Otherwise fetches the user's own draft. Fails
/// with `NOT_FOUND` if there is no draft.
pub async fn get(assignment: &AssignmentRef, revision: u64, own: bool, session: &Session) -> Result<v1::DraftRevision> {
    let request = v1::GetDraftRequest { revision, own, ..assignment.request() };
    Ok(session.call(request).await?.draft.unwrap_or_default())
}

/// Like [`get`], but returns `None` if there is no such draft.
pub async fn find(
    assignment: &AssignmentRef,
    revision: u64,
    own: bool,
    session: &Session,
) -> Result<Option<v1::DraftRevision>> {
    match get(assignment, revision, own, session).await {
        Err(error) if error.is_refused_for(Reason::NotFound) => Ok(None),
        found => found.map(Some),
    }
}

/// An earlier version of a draft, unless it was deleted.
#[derive(Clone, Debug, PartialEq)]
pub struct DraftVersion(pub AssignmentRef, pub OtherVersion);

impl Query for DraftVersion {
    type Output = Option<v1::DraftRevision>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        match self.1 {
            OtherVersion::Revision(revision) => find(&self.0, revision, false, session).await,
            OtherVersion::BeforeTeam => find(&self.0, 0, true, session).await,
        }
    }
}

/// The revisions of a draft, latest first.
pub type DraftRevisions = All<v1::ListDraftRevisionsRequest>;
