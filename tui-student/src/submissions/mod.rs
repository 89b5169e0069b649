//! The student's attempts and their receipts.

pub mod args;
pub mod command;
pub mod keys;
pub mod lost;
pub mod receipt;
pub mod receipt_command;
pub mod screen;

use std::path::PathBuf;

use lectern_frontend::features::coursework::receipt::save_for_attempt;
use lectern_frontend::features::coursework::submission;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

use crate::app::model::AssignmentRef;
use crate::courses::ASSIGNMENT_EVENTS;

/// The student's attempts, unfinished uploads and late-work requests for one assignment.
#[derive(Clone, Debug, Default, PartialEq)]
#[expect(clippy::struct_field_names, reason = "`attempts` is the clearest name for the list")]
pub struct Attempts {
    /// The submitted attempts, oldest first.
    pub attempts: Vec<v1::Submission>,
    /// The attempt that counts, and why.
    pub counted: v1::Counted,
    /// Unfinished uploads.
    pub pledges: Vec<v1::Pledge>,
    /// Late-work requests, for work that arrived after the assignment closed.
    pub requests: Vec<v1::ExtensionRequest>,
}

impl Attempts {
    pub fn has_multiple(&self) -> bool {
        self.attempts.len() > 1
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct MyAttempts(pub AssignmentRef);

impl Query for MyAttempts {
    type Output = Attempts;
    const EVENTS: &[EventKind] = ASSIGNMENT_EVENTS;

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let requests = session.list(self.0.request::<v1::ListExtensionRequestsRequest>());
        let (found, requests) = tokio::try_join!(submission::attempts(&self.0, "", session), requests)?;
        Ok(Attempts {
            attempts: found.attempts,
            counted: found.counted.unwrap_or_default(),
            pledges: found.pledges,
            requests,
        })
    }
}

/// Fetches an attempt's receipt, saves it on this machine, and returns its path.
#[derive(Clone, Debug, PartialEq)]
pub struct SaveReceipt(pub AssignmentRef, pub u32);

impl Query for SaveReceipt {
    type Output = PathBuf;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let Self(AssignmentRef { course, assignment }, attempt) = self;
        Ok(save_for_attempt(course, assignment, *attempt, session).await?.1)
    }
}
