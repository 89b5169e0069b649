//! Builds the end-of-term report. It lists each student's final grade for the registrar, and warns about anything
//! unfinished, such as ungraded work.
//!
//! The report is built from the same gradebook rows as the file exported for the registrar, so the two can't disagree.
//! The final grades screen and subcommand, the exports and `course complete` all take their warnings from this report.

pub mod keys;
mod warnings;

use std::time::Duration;

use lectern_cli::courses::section::{InSection, Section};
use lectern_grading::contract;
use lectern_proto::v1;
use lectern_session::args::CourseArg;
use lectern_session::{Result, Session, pages};
use lectern_text as text;

use crate::results::gradebook;
pub use warnings::{Warning, uncounted_slugs};

/// The maximum number of grades that the server posts (makes visible to students) in one request.
const MAX_POSTED: u32 = 20_000;
/// How often to ask whether a recalculation has finished.
const POLL_INTERVAL: Duration = Duration::from_millis(250);

/// A course's final grades and unfinished work.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    /// The students, sorted by username.
    pub students: Vec<Student>,
    /// Warnings about anything unfinished, such as ungraded work or open extensions.
    pub warnings: Vec<Warning>,
    /// The number of grades that students can't see yet.
    pub hidden: u32,
}

/// One student's final grade.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Student {
    /// The student's account.
    pub person: v1::PersonRef,
    /// The registrar's id for the student. Empty if the account has none.
    pub sis_user_id: String,
    /// The current and final grade.
    pub total: v1::CourseTotal,
    /// Why the final grade may still change or differ from the current one, such as `hw3 to grade`.
    pub notes: Vec<String>,
}

impl InSection for Student {
    fn is_in(&self, section: &Section) -> bool {
        section.contains(Some(&self.person))
    }
}

/// The state of one student's work on one assignment, if it needs attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Unfinished {
    ToGrade,
    /// The work has no submission and no grade, but the gradebook doesn't flag it as missing. An example is a paper
    /// exam that the student didn't take.
    NoGrade,
    Hidden,
    NotDue,
    Missing,
}

/// The data that a report is built from.
pub struct Sources<'a> {
    /// The whole gradebook.
    pub book: &'a v1::GetGradebookResponse,
    /// All of the course's assignments. The report uses their grade counts for anonymously graded and unpublished
    /// assignments, whose grades the gradebook leaves out.
    pub assignments: &'a [v1::Assignment],
    /// The grading policy, whose formulas may name unpublished assignments.
    pub policy: Option<&'a v1::GradingPolicy>,
    /// The course's entry on the home screen. It provides the numbers of pending regrade and late-work requests.
    pub home: Option<&'a v1::HomeCourse>,
    /// The number of undecided requests for an extension.
    pub time_requests: usize,
}

impl Sources<'_> {
    /// Builds the report.
    pub fn report(&self) -> Report {
        let mut students: Vec<Student> = self.book.rows.iter().map(|row| self.student(row)).collect();
        students.sort_by(|a, b| a.person.username.cmp(&b.person.username));
        Report { students, warnings: warnings::all(self), hidden: self.assignments.iter().map(hidden_grades).sum() }
    }

    fn student(&self, row: &v1::GradebookRow) -> Student {
        let total = row.total.clone().unwrap_or_default();
        let mut notes = Vec::new();
        if contract::is_set_by_hand(&total) {
            notes.push("set by hand".to_owned());
        }
        if !total.unmet_excuses.is_empty() {
            notes.push(format!("excused from {} at a cost", total.unmet_excuses.join(" and ")));
        }
        if !row.correction.is_empty() {
            notes.push(format!("corrected from {}", text::clean(&row.correction)));
        }
        for extension in &row.open_extensions {
            notes.push(format!("extension for {}", self.describe_extension(extension)));
        }
        for (kind, label) in [
            (Unfinished::ToGrade, "to grade"),
            (Unfinished::NoGrade, "without a grade"),
            (Unfinished::Hidden, "hidden"),
            (Unfinished::Missing, "missing"),
            (Unfinished::NotDue, "not due yet"),
        ] {
            let columns = self.book.columns.iter().enumerate();
            let columns = columns.filter(|(index, _)| self.unfinished(row, *index) == Some(kind));
            let slugs: Vec<&str> = columns.map(|(_, column)| &*column.slug).collect();
            match slugs.len() {
                0 => {}
                1 | 2 => notes.push(format!("{} {label}", slugs.join(" and "))),
                count => notes.push(format!("{count} {label}")),
            }
        }
        if row.sis_user_id.is_empty() {
            notes.push("no SIS id".into());
        }
        Student { person: row.student.clone().unwrap_or_default(), sis_user_id: row.sis_user_id.clone(), total, notes }
    }

    /// Returns why the student's work in gradebook column `index` needs attention, if it does. Returns `None` for
    /// excused or anonymously graded work, and for unsubmitted work with an open extension.
    fn unfinished(&self, row: &v1::GradebookRow, index: usize) -> Option<Unfinished> {
        let (cell, column) = (row.cells.get(index)?, self.book.columns.get(index)?);
        let is_here = |column: u32| column as usize == index;
        let is_bonus = |group: &v1::AssignmentGroup| {
            group.group_id == column.group_id && group.settings.as_ref().is_some_and(|settings| settings.bonus)
        };
        match cell.score {
            _ if cell.excused || cell.hidden => None,
            _ if cell.needs_grading => Some(Unfinished::ToGrade),
            Some(_) => (!cell.posted).then_some(Unfinished::Hidden),
            // Work without a score counts as 0. That is harmless if the final grade was set by hand, or if the
            // assignment is worth no points or only bonus points.
            None if row.total.as_ref().is_some_and(contract::is_set_by_hand) => None,
            None if column.points_possible == 0 || self.book.groups.iter().any(is_bonus) => None,
            None if row.open_extensions.iter().any(|extension| is_here(extension.column)) => None,
            None if row.not_due.iter().copied().any(is_here) => Some(Unfinished::NotDue),
            None if cell.missing => Some(Unfinished::Missing),
            None => Some(Unfinished::NoGrade),
        }
    }

    /// Describes an extension, such as `hw3 until 2026-12-01 23:59 CET`.
    fn describe_extension(&self, extension: &v1::OpenExtension) -> String {
        let slug = self.book.columns.get(extension.column as usize).map_or("", |column| &*column.slug);
        match extension.until_ms {
            Some(until_ms) => format!("{slug} until {}", text::time(until_ms)),
            None => format!("{slug} without a date"),
        }
    }
}

impl Report {
    /// Joins the warnings with `separator`. Returns `None` if nothing is unfinished.
    pub fn summary(&self, separator: &str) -> Option<String> {
        let sentences: Vec<&str> = self.warnings.iter().map(|warning| &*warning.message).collect();
        (!sentences.is_empty()).then(|| sentences.join(separator))
    }
}

/// Returns how many of an assignment's grades aren't posted yet, or 0 if the assignment is unpublished.
fn hidden_grades(assignment: &v1::Assignment) -> u32 {
    let is_published = assignment.settings.as_ref().is_some_and(|settings| settings.published);
    assignment.counts.filter(|_| is_published).map_or(0, |counts| counts.graded.saturating_sub(counts.posted))
}

/// Fetches a course's report.
pub async fn fetch(course: &str, session: &Session) -> Result<Report> {
    let book = gradebook::command::fetch_all(&CourseArg::new(course), session).await?;
    let assignments = list_assignments(course, session).await?;
    let policy = session.call(v1::GetGradingPolicyRequest { course: course.into() }).await?.policy;
    let home = session.call(v1::GetHomeRequest {}).await?;
    let home = home.courses.iter().find(|it| it.slug == course || it.course_id == course);
    let request = |page_token| v1::ListTimeRequestsRequest {
        course: course.into(),
        pending_only: true,
        page_token,
        ..Default::default()
    };
    // Servers before version 0.3 don't support extension requests and fail this call, so count an error as 0.
    let time_requests = pages::all(session, request).await.map_or(0, |requests| requests.len());
    Ok(Sources { book: &book, assignments: &assignments, policy: policy.as_ref(), home, time_requests }.report())
}

/// Waits until the server has applied all rule changes to the course's grades. Calls `on_wait` once if it has to wait.
pub async fn wait_for_recalculation(course: &str, session: &Session, on_wait: impl FnOnce()) -> Result<()> {
    let request = v1::GetGradebookRequest { course: course.into(), page_size: 1, ..Default::default() };
    let mut on_wait = Some(on_wait);
    while session.call(request.clone()).await?.recalculating {
        if let Some(on_wait) = on_wait.take() {
            on_wait();
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(())
}

/// The result of [`post_all`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Posted {
    /// The number of grades that were posted.
    pub changed: u32,
    /// The slugs of the assignments whose grades were not posted, because anonymous grading is still in progress.
    pub skipped: Vec<String>,
}

impl Posted {
    /// Describes the result in a sentence or two.
    pub fn describe(&self) -> String {
        let posted = format!("Posted {}.", text::count(self.changed, "grade", "grades"));
        match &*self.skipped {
            [] => posted,
            slugs => format!("{posted} Not posted, because anonymous grading is unfinished: {}.", slugs.join(", ")),
        }
    }
}

/// Posts the hidden grades of all published assignments. Running it again after a failure posts the rest.
pub async fn post_all(course: &str, session: &Session) -> Result<Posted> {
    let mut posted = Posted::default();
    for assignment in list_assignments(course, session).await?.into_iter().filter(|it| hidden_grades(it) > 0) {
        // Skip assignments that are still being graded anonymously. Posting would reveal the students' names, which
        // can't be undone.
        let is_anonymous = assignment.settings.as_ref().is_some_and(|settings| settings.anonymous_grading);
        if is_anonymous && assignment.counts.is_some_and(|counts| counts.needs_grading > 0 && counts.posted == 0) {
            posted.skipped.push(assignment.slug);
            continue;
        }
        let request =
            v1::PostGradesRequest { course: course.into(), assignment: assignment.slug, ..Default::default() };
        loop {
            let changed = session.call(request.clone()).await?.changed;
            posted.changed += changed;
            if changed < MAX_POSTED {
                break;
            }
        }
    }
    Ok(posted)
}

async fn list_assignments(course: &str, session: &Session) -> Result<Vec<v1::Assignment>> {
    let request = |page_token| v1::ListAssignmentsRequest { course: course.into(), page_token, ..Default::default() };
    pages::all(session, request).await
}

pub mod command;
pub mod form;
pub mod registrar_file;
pub mod screen;
#[cfg(test)]
mod tests;
