//! Creating, changing and deleting courses.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod retention;
pub mod screen;
pub mod time_zone;

use lectern_proto::v1::{self, EventKind};
use lectern_session::{Query, Result, Session};

/// One course.
#[derive(Clone, Debug, PartialEq)]
pub struct Course {
    /// The course's slug.
    pub course: String,
}

impl Course {
    /// Creates the query for the course with this slug.
    pub fn of(course: &str) -> Self {
        Self { course: course.to_owned() }
    }
}

impl Query for Course {
    type Output = v1::Course;
    const EVENTS: &[EventKind] = &[EventKind::Course];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        Ok(session.call(v1::GetCourseRequest { course: self.course.clone() }).await?.course.unwrap_or_default())
    }
}
