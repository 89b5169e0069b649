//! Helps an instructor make tests and practice questions, and finds tests that would grade wrongly.
//!
//! Start reading at [`findings`], which tries new tests before students get them. [`generate`] makes tests from a
//! solution, and questions from the examples in a course's notes.

mod editable_tests;
pub(crate) mod findings;
pub(crate) mod generate;
mod hand_written;
mod own_score;
mod silent_steps;
mod test_list;
pub(crate) mod unsolved;
