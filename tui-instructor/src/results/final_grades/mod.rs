//! The end of term: final grades, the warnings about unfinished work, and the registrar's file.

pub mod command;
pub mod form;
pub mod keys;
pub mod registrar_file;
mod report;
pub mod screen;
mod teams;
#[cfg(test)]
pub mod tests;
mod unfinished;
mod warnings;

use futures_util::future::try_join3;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change, OptionalRead as _, Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1::{self, EventKind};
pub use report::{Report, Sources, Student};
use report::{hidden_grades, is_being_graded_anonymously, tested_to_post};
pub use warnings::uncounted_slugs;

use crate::grading::grades::posting_warnings;
use crate::grading::grades::posting_warnings::PostingWarnings;
use crate::grading::{grades, score_notes};
use crate::ui::names;
use crate::ui::records::{self, gradebook_page};

/// The maximum number of grades that the server posts in one request.
const MAX_POSTED: u32 = 20_000;

/// Each student's final grade in a course, and the unfinished work.
#[derive(Clone, Debug, PartialEq)]
pub struct FinalGrades {
    pub course: String,
}

impl Query for FinalGrades {
    type Output = Report;
    const EVENTS: &[EventKind] =
        &[EventKind::Assignment, EventKind::Enrollment, EventKind::Grade, EventKind::Grading, EventKind::Submission];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let course = &self.course;
        let waiting = grades::waiting_tests::read(&AssignmentRef::new(course, ""), &[], session).await?;
        let (book, assignments, home) = try_join3(
            records::gradebook_with_unfinished(course, session),
            assignment::all(course, session),
            session.call(v1::GetHomeRequest {}),
        )
        .await?;
        let home = home.courses.iter().find(|it| it.slug == *course || it.course_id == *course);
        let request = v1::ListTimeRequestsRequest { course: course.clone(), pending_only: true, ..Default::default() };
        let time_requests = session.list(request).await.if_available()?.map_or(0, |requests| requests.len());

        let mut notes = Vec::new();
        for column in &book.columns {
            notes.push(score_notes::read(&AssignmentRef::new(course, &column.slug), "", session).await?);
        }

        let team_work = teams::read(course, &assignments, session).await?;
        let tested = tested_to_post(&assignments);
        let PostingWarnings { above_total, open_work } = posting_warnings::read(course, &tested, &[], session).await?;

        let sources = Sources {
            book: &book,
            assignments: &assignments,
            home,
            time_requests,
            notes: &notes,
            team_work: &team_work,
        };
        let mut report = Report { above_total, open_work, ..sources.report() };
        if let Some(message) = waiting {
            report.warnings.insert(0, warnings::Warning { kind: grades::waiting_tests::KIND, message });
        }
        Ok(report)
    }
}

impl Report {
    /// Reads the report once all rule changes have reached the grades.
    pub async fn settled(course: &str, session: &Session) -> Result<Self> {
        records::wait_for_recalculation(course, session).await?;
        FinalGrades { course: course.into() }.run(session).await
    }
}

/// Completes a course, unless a final grade rests on something unfinished. The request may change other settings too.
#[derive(Clone, Debug, PartialEq)]
pub struct Complete(pub v1::UpdateCourseRequest);

impl Change for Complete {
    type Output = v1::UpdateCourseResponse;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        Report::settled(&self.0.course, session).await?.require_finished(|_| true)?;
        session.call(self.0).await
    }
}

/// A student's course total, or `None` if they aren't in the gradebook.
#[derive(Clone, Debug, PartialEq)]
pub struct Total {
    pub course: String,
    /// The student's username or id.
    pub user: String,
    /// The token of the student's gradebook page, if it is known. It saves reading the other pages.
    pub page_token: Option<String>,
}

impl Query for Total {
    type Output = Option<v1::CourseTotal>;
    const EVENTS: &[EventKind] = &[EventKind::Grade, EventKind::Grading];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let book = match self.page_token.clone() {
            Some(token) => gradebook_page(&self.course, token).run(session).await?,
            None => records::gradebook(&self.course, session).await?,
        };
        let is_student = |it: &v1::PersonRef| names::is_named(it, &self.user);
        Ok(book.rows.into_iter().find(|row| row.student.as_ref().is_some_and(is_student)).and_then(|row| row.total))
    }
}

/// Posts the hidden grades of all published assignments. Applying it again after a failure posts the rest.
#[derive(Clone, Debug, PartialEq)]
pub struct PostAll {
    pub course: String,
}

impl Change for PostAll {
    type Output = Posted;

    async fn apply(self, session: &Session) -> Result<Posted> {
        let mut posted = Posted::default();
        for assignment in assignment::all(&self.course, session).await?.into_iter().filter(|it| hidden_grades(it) > 0) {
            // Skip assignments that are still being graded anonymously. Posting would reveal the students' names, which
            // can't be undone.
            if is_being_graded_anonymously(&assignment) {
                posted.skipped.push(assignment.slug);
                continue;
            }
            let request = grades::post(&AssignmentRef::new(&self.course, &assignment.slug), Vec::new(), false);
            loop {
                let v1::PostGradesResponse { changed, awaiting_tests } = session.call(request.clone()).await?;
                posted.changed += changed;
                if changed < MAX_POSTED {
                    posted.awaiting_tests += awaiting_tests;
                    break;
                }
            }
        }
        Ok(posted)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Posted {
    /// The number of grades that were posted.
    pub changed: u32,
    /// The number of grades that were left out, because the tests may still change them.
    pub awaiting_tests: u32,
    /// The slugs of the assignments whose grades were not posted, because anonymous grading is still in progress.
    pub skipped: Vec<String>,
}

impl Posted {
    /// Describes the result in a sentence or two.
    pub fn describe(&self) -> String {
        let left_out = grades::waiting_tests::not_posted(self.awaiting_tests);
        let posted = format!("Posted {}.{left_out}", text::count(self.changed, "grade", "grades"));
        match &*self.skipped {
            [] => posted,
            slugs => format!("{posted} Not posted, because anonymous grading is unfinished: {}.", slugs.join(", ")),
        }
    }
}
