//! Finds the one member who stands for each team in a list of work to grade.

use std::collections::BTreeSet;

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::EventKind;

use crate::grading::submissions::Submissions;
use crate::ui::{labels, records};

/// The usernames in an assignment's grading queue, which has one member of each team. While grading is anonymous, only
/// the server knows who is in a team.
#[derive(Clone, Debug, PartialEq)]
pub struct TeamQueue(pub AssignmentRef);

impl Query for TeamQueue {
    type Output = BTreeSet<String>;
    const EVENTS: &[EventKind] = Submissions::EVENTS;

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let queue = records::summaries(&self.0, true, session).await?;
        Ok(queue.iter().map(|row| labels::username(row.submitter.as_ref())).collect())
    }
}
