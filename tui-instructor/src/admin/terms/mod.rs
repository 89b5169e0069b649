//! The academic terms that all courses share.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

/// All academic terms.
#[derive(Clone, Debug, PartialEq)]
pub struct Terms;

impl Query for Terms {
    type Output = Vec<v1::Term>;
    const EVENTS: &[EventKind] = &[EventKind::Course];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.list(v1::ListTermsRequest::default()).await
    }
}

/// Deletes the term with this name or id.
fn delete(term: &str) -> v1::DeleteTermRequest {
    v1::DeleteTermRequest { term: term.to_owned() }
}
