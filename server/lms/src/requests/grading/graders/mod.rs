//! Coordinates the graders of an assignment:
//!
//! * `shares` assigns students to graders.
//! * `notifications` notifies graders of newly assigned students.
//! * `progress` reports each grader's progress.
//! * `holds` tracks which submission each grader is working on.
//!
//! These features don't restrict permissions: any staff member may grade any student. If two graders change the same
//! grade, the revision check detects the conflict.

pub(crate) mod holds;
pub(crate) mod notifications;
pub(crate) mod progress;
pub(crate) mod shares;

pub(crate) use holds::hold_grading;
pub use holds::list_grading_holds;
pub(crate) use notifications::assigned_students;
pub use progress::get_grading_progress;
pub(crate) use shares::assign_graders;
