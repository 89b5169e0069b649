//! Who grades which students.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::All;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;

/// The progress of each grader of an assignment.
pub type Progress = v1::GetGradingProgressRequest;

/// Who is grading which student at the moment.
pub type Holds = All<v1::ListGradingHoldsRequest>;

/// Distributes the students without a grader among `graders`, or all students if `anew` is set.
fn assign(hw: &AssignmentRef, graders: Vec<String>, anew: bool, reason: String) -> v1::AssignGradersRequest {
    v1::AssignGradersRequest { graders, anew, reason, ..hw.request() }
}

/// Returns a message such as `3 students have a new grader`.
fn reassigned_message(changed: u32) -> String {
    format!("{} a new grader", lectern_frontend::text::count(changed, "student has", "students have"))
}
