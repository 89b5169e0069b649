//! Rubrics, and scores by criterion.

pub mod args;
pub mod command;
pub mod criteria;
pub mod keys;
pub mod screen;

use lectern_proto::v1::{self, EventKind};
use lectern_session::args::AssignmentRef;
use lectern_session::{Query, Result, Session};

/// An assignment's rubric.
#[derive(Clone, Debug, PartialEq)]
pub struct Rubric {
    /// The assignment.
    pub hw: AssignmentRef,
}

impl Rubric {
    /// Creates the query for an assignment.
    pub fn of(hw: &AssignmentRef) -> Self {
        Self { hw: hw.clone() }
    }
}

impl Query for Rubric {
    type Output = v1::Rubric;
    const EVENTS: &[EventKind] = &[EventKind::Rubric];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let AssignmentRef { course, assignment } = self.hw.clone();
        Ok(session.call(v1::GetRubricRequest { course, assignment }).await?.rubric.unwrap_or_default())
    }
}
