//! Who grades which students.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

/// The progress of each grader of an assignment.
#[derive(Clone, Debug, PartialEq)]
pub struct Progress {
    /// The assignment.
    pub hw: AssignmentRef,
}

impl Query for Progress {
    type Output = v1::GetGradingProgressResponse;
    const EVENTS: &[EventKind] = &[EventKind::Grade, EventKind::GradingHold, EventKind::Submission];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let AssignmentRef { course, assignment } = self.hw.clone();
        session.call(v1::GetGradingProgressRequest { course, assignment }).await
    }
}

/// Who is grading which student at the moment.
#[derive(Clone, Debug, PartialEq)]
pub struct Holds {
    /// The assignment.
    pub hw: AssignmentRef,
}

impl Query for Holds {
    type Output = Vec<v1::GradingHold>;
    const EVENTS: &[EventKind] = &[EventKind::GradingHold];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let AssignmentRef { course, assignment } = self.hw.clone();
        Ok(session.call(v1::ListGradingHoldsRequest { course, assignment }).await?.holds)
    }
}

/// Distributes the students without a grader among `graders`, or all students if `anew` is set.
fn assign(hw: &AssignmentRef, graders: Vec<String>, anew: bool, reason: String) -> v1::AssignGradersRequest {
    let AssignmentRef { course, assignment } = hw.clone();
    v1::AssignGradersRequest { course, assignment, graders, anew, reason, ..Default::default() }
}

/// Returns a message such as `3 students have a new grader`.
fn reassigned_message(changed: u32) -> String {
    format!("{} a new grader", lectern_frontend::text::count(changed, "student has", "students have"))
}
