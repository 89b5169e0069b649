//! How well students know each topic.

pub mod args;
pub mod command;
pub mod keys;
pub mod screen;
pub mod stuck;
pub mod stuck_screen;
#[cfg(test)]
pub mod tests;

use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

/// A course's topics with the students' results, the hardest first.
#[derive(Clone, Debug, PartialEq)]
pub struct Topics {
    /// The course's slug.
    pub course: String,
}

impl Query for Topics {
    type Output = Vec<v1::TopicStanding>;
    const EVENTS: &[EventKind] = &[EventKind::Quiz];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        Ok(session.call(v1::GetTopicMapRequest { course: self.course.clone() }).await?.topics)
    }
}

const NO_TOPICS: &str = "No data yet. It comes from quizzes and practice.";
