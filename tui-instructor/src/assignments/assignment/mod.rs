//! Assignments and their settings.

pub mod activity;
pub mod args;
pub mod batch;
pub mod command;
pub mod duplicate;
pub mod form;
pub mod keys;
pub mod screen;

use lectern_proto::v1::{self, EventKind};
use lectern_session::args::AssignmentRef;
use lectern_session::{Query, Result, Session};

/// One assignment.
#[derive(Clone, Debug, PartialEq)]
pub struct Assignment {
    /// The assignment.
    pub hw: AssignmentRef,
}

impl Assignment {
    /// Creates the query for an assignment.
    pub fn of(hw: &AssignmentRef) -> Self {
        Self { hw: hw.clone() }
    }
}

impl Query for Assignment {
    type Output = v1::Assignment;
    const EVENTS: &[EventKind] = &[EventKind::Assignment];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        lectern_cli::coursework::assignment::get(&self.hw, session).await
    }
}

/// A course's assignments, in the order of their due dates.
#[derive(Clone, Debug, PartialEq)]
pub struct Assignments {
    /// The course's slug.
    pub course: String,
}

impl Query for Assignments {
    type Output = Vec<v1::Assignment>;
    const EVENTS: &[EventKind] =
        &[EventKind::Assignment, EventKind::Enrollment, EventKind::Grade, EventKind::Submission];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut all =
            session.list(v1::ListAssignmentsRequest { course: self.course.clone(), ..Default::default() }).await?;
        all.sort_by_key(|it| it.settings.as_ref().and_then(|settings| settings.due_at_ms).unwrap_or(i64::MAX));
        Ok(all)
    }
}
