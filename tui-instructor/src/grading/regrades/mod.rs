//! Students' requests for a regrade.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod page;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::All;
use lectern_frontend::text::format::regrade_state;
use lectern_proto::v1;

/// A course's regrade requests, including decided ones.
pub type RegradeRequests = All<v1::ListRegradesRequest>;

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
