//! Asking for more time.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_proto::v1;

use crate::app::model::AssignmentRef;

/// Returns the request for `seconds` more time. Asking for none withdraws a pending request.
fn request_time(assignment: AssignmentRef, seconds: u32, reason: String) -> v1::RequestTimeRequest {
    let AssignmentRef { course, assignment } = assignment;
    v1::RequestTimeRequest { course, assignment, seconds, reason }
}
