//! The people who are enrolled in a course.

pub mod args;
pub mod command;
pub mod keys;
pub mod latecomers;
pub mod registrar;
pub mod screen;

use lectern_proto::v1::{self, EventKind};
use lectern_session::{Query, Result, Session};

/// A course's enrolments.
#[derive(Clone, Debug, PartialEq)]
pub struct Roster {
    /// The course's slug.
    pub course: String,
}

impl Roster {
    /// Creates the query for the course with this slug.
    pub fn of(course: &str) -> Self {
        Self { course: course.to_owned() }
    }
}

impl Query for Roster {
    type Output = Vec<v1::Enrollment>;
    const EVENTS: &[EventKind] = &[EventKind::Enrollment, EventKind::Account];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        session.list(v1::ListEnrollmentsRequest { course: self.course.clone(), ..Default::default() }).await
    }
}
