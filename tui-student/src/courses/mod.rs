//! The student's courses and their syllabuses.

pub mod args;
pub mod command;
pub mod keys;
pub mod syllabus;

use lectern_frontend::features::courses::course;
use lectern_frontend::features::coursework::{assignment, offline};
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;
use lectern_tui_kit::operation::Job;

use crate::app::model::AssignmentRef;
use crate::app::program::Student;

/// The server events that can change an assignment's status.
pub const ASSIGNMENT_EVENTS: &[EventKind] = &[
    EventKind::Assignment,
    EventKind::Course,
    EventKind::Draft,
    EventKind::ExtensionRequest,
    EventKind::Grade,
    EventKind::Grading,
    EventKind::Pledge,
    EventKind::Submission,
];

/// The course with this slug, with its syllabus.
#[derive(Clone, Debug, PartialEq)]
pub struct CourseDetails(pub String);

impl Query for CourseDetails {
    type Output = v1::Course;
    const EVENTS: &[EventKind] = &[EventKind::Course];

    fn course(&self) -> Option<&str> {
        Some(&self.0)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        course::get(&CourseArg::new(&self.0), session).await
    }
}

/// The assignments of the course with this slug. They are also saved for offline use.
#[derive(Clone, Debug, PartialEq)]
pub struct AssignmentList(pub String);

impl Query for AssignmentList {
    type Output = Vec<v1::Assignment>;
    const EVENTS: &[EventKind] = ASSIGNMENT_EVENTS;

    fn course(&self) -> Option<&str> {
        Some(&self.0)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let assignments = assignment::all(&self.0, session).await?;
        offline::save_assignments(session, &self.0, &assignments).await;
        Ok(assignments)
    }
}

/// Returns the job that loads a course's assignments into the model, for previews. It ignores errors.
pub fn cache_assignments(course: &str) -> Job<Student> {
    let course = course.to_owned();
    Job::<Student>::query(AssignmentList(course.clone()), |found, cx| drop(cx.model.assignments.insert(course, found)))
        .quiet()
}

/// An assignment, and the cluster time.
#[derive(Clone, Debug, PartialEq)]
pub struct AssignmentDetails(pub AssignmentRef);

impl Query for AssignmentDetails {
    type Output = (v1::Assignment, i64);
    const EVENTS: &[EventKind] = ASSIGNMENT_EVENTS;

    fn course(&self) -> Option<&str> {
        Some(&self.0.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let found = assignment::fetch(&self.0, session).await?;
        Ok((found.assignment.unwrap_or_default(), found.now_ms))
    }
}

/// The copy of an assignment that is saved on this machine, if any.
#[derive(Clone, Debug, PartialEq)]
pub struct SavedAssignment(pub AssignmentRef);

impl Query for SavedAssignment {
    type Output = Option<v1::Assignment>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        Ok(offline::assignment(session, &self.0).await)
    }
}
