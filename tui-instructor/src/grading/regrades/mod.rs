//! Students' requests for a regrade.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod page;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::{All, Change, Result, Session};
use lectern_frontend::text::format::regrade_state;
use lectern_proto::v1::{self};

/// A course's regrade requests, including decided ones.
pub type RegradeRequests = All<v1::ListRegradesRequest>;

/// What the staff answer to a regrade request.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Decision {
    pub grant: bool,
    /// The message to the student.
    pub body: String,
    /// The new score before any late deduction.
    pub entered_score: Option<i64>,
    /// The new score after any late deduction.
    pub score: Option<i64>,
    /// New scores for criteria or written answers.
    pub marks: Vec<v1::MarkChange>,
}

/// Grants or declines a regrade request, unless the grade has changed since `current` was read.
#[derive(Clone, Debug, PartialEq)]
pub struct Decide {
    pub course: String,
    pub number: u64,
    /// The request as the user saw it.
    pub current: v1::Regrade,
    /// The answer.
    pub decision: Decision,
}

impl Change for Decide {
    type Output = v1::Thread;

    async fn apply(self, session: &Session) -> Result<v1::Thread> {
        let Self { course, number, current, decision } = self;
        let Decision { grant, body, entered_score, score, marks } = decision;

        let request = v1::DecideRegradeRequest {
            course,
            number,
            grant,
            body,
            score,
            grade_revision: current.grade_revision,
            entered_score,
            keep_curve: entered_score.is_some(),
            marks,
        };
        Ok(session.call(request).await?.thread.unwrap_or_default())
    }
}

/// Passes a request to a staff member, or to the course's instructors if `user` is empty.
fn reassign(course: &str, number: u64, user: String) -> v1::RouteRegradeRequest {
    v1::RouteRegradeRequest { course: course.into(), number, user }
}

/// Returns the thread's regrade request if it is still undecided.
fn open_regrade(thread: &v1::Thread) -> Option<&v1::Regrade> {
    thread.regrade.as_ref().filter(|regrade| regrade.state() == v1::RegradeState::Active)
}

/// Returns why the request can no longer be decided or reassigned, if that is so.
fn decided_reason(thread: &v1::Thread) -> Option<String> {
    let regrade = thread.regrade.as_ref().filter(|regrade| regrade.state() != v1::RegradeState::Active)?;
    Some(format!("This request is already {}.", regrade_state(regrade)))
}
