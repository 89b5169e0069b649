//! How well students know each topic.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
pub mod stuck;
pub mod stuck_screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::All;
use lectern_proto::v1;

/// A course's topics with the students' results, the hardest first.
pub type Topics = All<v1::GetTopicMapRequest>;

const NO_TOPICS: &str = "No data yet. It comes from quizzes and practice.";
