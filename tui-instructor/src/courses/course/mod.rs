//! Creating, changing and deleting courses.

pub mod args;
pub mod command;
pub mod form;
pub mod keys;
pub mod retention;
pub mod screen;
#[cfg(test)]
pub mod tests;
pub mod time_zone;

use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{All, Change, Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

/// Returns true if the user is a TA of `course`, and no administrator.
pub async fn is_only_assistant(course: &str, session: &Session) -> Result<bool> {
    let details = lectern_frontend::features::courses::course::get(&CourseArg::new(course), session).await?;
    if details.my_type() != v1::EnrollmentType::Ta {
        return Ok(false);
    }

    let user = session.call(v1::WhoAmIRequest {}).await?.user.unwrap_or_default();
    Ok(!user.rights.unwrap_or_default().admin)
}

#[derive(Clone, Debug, PartialEq)]
pub struct Course {
    pub course: String,
}

impl Course {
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

/// All courses on the server, for administrators.
pub type AllCourses = All<v1::ListCoursesRequest>;

/// Creates a course. An empty code becomes the short name, and an empty time zone the user's own.
#[derive(Clone, Debug, PartialEq)]
pub struct Create(pub v1::CreateCourseRequest);

impl Change for Create {
    type Output = v1::Course;

    async fn apply(mut self, session: &Session) -> Result<v1::Course> {
        if self.0.code.is_empty() {
            self.0.code.clone_from(&self.0.slug);
        }
        if self.0.time_zone.is_empty() {
            self.0.time_zone = session.once("time zone", time_zone::current_default_zone(session)).await?;
        }
        Ok(session.call(self.0).await?.course.unwrap_or_default())
    }
}

/// Publishes, hides, completes or deletes a course. This changes no grade, so there is nothing to review.
#[derive(Clone, Debug, PartialEq)]
pub struct SetState {
    /// The course's slug or id.
    pub course: String,
    pub state: v1::CourseState,
    /// Whether deleting the course may delete students' work.
    pub with_work: bool,
}

impl Change for SetState {
    type Output = v1::Course;

    async fn apply(self, session: &Session) -> Result<v1::Course> {
        let Self { course, state, with_work } = self;
        let request = v1::UpdateCourseRequest { course, state: Some(state.into()), with_work, ..Default::default() };
        Ok(session.call(request).await?.course.unwrap_or_default())
    }
}
