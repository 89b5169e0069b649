//! Extensions: other dates or limits for a student or a section.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod requests;
pub mod screen;

use lectern_proto::v1::{self, EventKind};
use lectern_session::args::AssignmentRef;
use lectern_session::{Query, Result, Session};

/// An assignment's extensions and excused students.
#[derive(Clone, Debug, PartialEq)]
pub struct Extensions {
    /// The assignment.
    pub hw: AssignmentRef,
}

impl Extensions {
    /// Creates the query for an assignment.
    pub fn of(hw: &AssignmentRef) -> Self {
        Self { hw: hw.clone() }
    }
}

impl Query for Extensions {
    type Output = Vec<v1::Override>;
    const EVENTS: &[EventKind] = &[EventKind::Grading];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let AssignmentRef { course, assignment } = self.hw.clone();
        session.list(v1::ListOverridesRequest { course, assignment, ..Default::default() }).await
    }
}
