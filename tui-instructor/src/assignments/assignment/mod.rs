//! Assignments and their settings.

pub mod activity;
pub mod args;
pub mod attachments;
pub mod batch;
pub mod command;
pub mod duplicate;
pub mod form;
pub mod keys;
pub mod screen;
pub mod student_files;
#[cfg(test)]
pub mod tests;
mod writes;

pub use attachments::Attachments;
use jiff::tz::TimeZone;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::POINT;
use lectern_proto::v1::{self, EventKind};
pub use writes::{Create, Excuse, Several, Update, create_with_settings, delete, update};

use crate::ui::records;
pub use crate::ui::records::{Assignment, is_on_paper};

/// A course's assignments, in the order of their due dates.
#[derive(Clone, Debug, PartialEq)]
pub struct Assignments {
    pub course: String,
}

impl Query for Assignments {
    type Output = Vec<v1::Assignment>;
    const EVENTS: &[EventKind] =
        &[EventKind::Assignment, EventKind::Enrollment, EventKind::Grade, EventKind::Submission];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let mut all = session.list(v1::ListAssignmentsRequest::of(&self.course)).await?;
        all.sort_by_key(|it| it.settings.as_ref().and_then(|settings| settings.due_at_ms).unwrap_or(i64::MAX));
        for assignment in &mut all {
            count_teams_once(assignment, session).await?;
        }
        Ok(all)
    }
}

/// Corrects the count of work to grade. The server counts each member of a team, but its queue lists the team once.
async fn count_teams_once(assignment: &mut v1::Assignment, session: &Session) -> Result<()> {
    if !records::has_teams(assignment) || assignment.counts.is_none_or(|counts| counts.needs_grading < 2) {
        return Ok(());
    }

    let queue = records::summaries(&reference(assignment), true, session).await?;
    assignment.counts.get_or_insert_default().needs_grading = u32::try_from(queue.len()).unwrap_or(u32::MAX);
    Ok(())
}

/// Returns the default settings of a new assignment. The assignment is published, is worth 100 points, and accepts text
/// or files. Its grades are hidden until they are posted.
pub fn default_settings(slug: &str) -> v1::AssignmentSettings {
    v1::AssignmentSettings {
        title: slug.to_owned(),
        points_possible: 100 * POINT,
        submission_types: vec![v1::SubmissionType::Text.into(), v1::SubmissionType::Files.into()],
        post_manually: true,
        published: true,
        ..Default::default()
    }
}

/// Returns the course and slug of an assignment.
pub fn reference(assignment: &v1::Assignment) -> AssignmentRef {
    AssignmentRef { course: assignment.course_slug.clone(), assignment: assignment.slug.clone() }
}

/// Returns true if students can see the assignment.
pub fn is_published(assignment: &v1::Assignment) -> bool {
    assignment.settings.as_ref().is_some_and(|settings| settings.published)
}

/// Returns an assignment's due date in milliseconds, if it has one.
pub fn due_at_ms(assignment: &v1::Assignment) -> Option<i64> {
    assignment.settings.as_ref().and_then(|settings| settings.due_at_ms)
}

/// Names the attachments that an edit has removed, if there are any.
fn removed_files(before: &v1::Assignment, after: &v1::Assignment) -> Option<String> {
    let removed = before.attachments.iter().filter(|old| after.attachments.iter().all(|new| new.name != old.name));
    let names: Vec<String> = removed.map(|file| lectern_frontend::text::clean(&file.name)).collect();
    (!names.is_empty()).then(|| names.join(", "))
}

/// Returns the time zone in which a course's dates are typed.
async fn course_zone(course: &str, session: &Session) -> Result<TimeZone> {
    crate::ui::dates::zone(
        &lectern_frontend::features::courses::course::get(&CourseArg::new(course), session).await?.time_zone,
    )
}
