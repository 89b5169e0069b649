//! Gathers everything about one student in a course, for `roster show` and the student's page.

pub mod command;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_course::questions::format_span;
use lectern_frontend::features::deadlines::late_rule::balances;
use lectern_frontend::features::grading::course_grade::both_current_grades;
use lectern_frontend::session::{Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

use super::roster::latecomers::Deadlines;
use super::roster::section_of;

/// The reason recorded in the audit trail when a student is excused from work that was due before they joined.
pub const LATE_JOINER_REASON: &str = "joined after it was due";

/// Why there is nothing to excuse for a student who joined late.
pub const NOTHING_MISSED: &str = "The student missed no work before joining.";

/// Everything about one student.
#[derive(Clone, Debug, PartialEq)]
pub struct Student {
    pub course: String,
    /// A username or id.
    pub user: String,
}

impl Query for Student {
    type Output = StudentReport;
    const EVENTS: &[EventKind] = &[
        EventKind::Assignment,
        EventKind::Enrollment,
        EventKind::Grade,
        EventKind::Grading,
        EventKind::Submission,
        EventKind::Thread,
    ];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let course = &self.course;
        let mut report = StudentGrades { course: course.clone(), user: self.user.clone() }.run(session).await?;
        let user_id = report.enrollment.person.clone().unwrap_or_default().user_id;
        let request = v1::ListAllowancesRequest { course: course.clone(), user: user_id.clone(), ..Default::default() };
        report.allowances = session.call(request).await?.students.pop().unwrap_or_default().allowances;
        let undated =
            report.work.iter().filter(|it| it.dates.due_at_ms.is_none() && it.cell.score.is_none() && !it.cell.excused);
        let undated: Vec<String> = undated.map(|work| work.column.slug.clone()).collect();
        if !undated.is_empty() {
            report.deadlines = Deadlines::fetch(course, |slug| undated.iter().any(|it| it == slug), session).await?;
        }
        report.threads = session.list(v1::ListThreadsRequest::of(course)).await?;
        report.threads.retain(|thread| thread.author.as_ref().is_some_and(|author| author.user_id == user_id));
        Ok(report)
    }
}

impl Student {
    pub fn of(course: &str, user: &str) -> Self {
        Self { course: course.to_owned(), user: user.to_owned() }
    }
}

/// The part of [`Student`] that takes a single call: the enrolment, grades and dates.
#[derive(Clone, Debug, PartialEq)]
pub struct StudentGrades {
    pub course: String,
    /// A username or id.
    pub user: String,
}

impl Query for StudentGrades {
    type Output = StudentReport;
    const EVENTS: &[EventKind] =
        &[EventKind::Assignment, EventKind::Enrollment, EventKind::Grade, EventKind::Grading, EventKind::Submission];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let request = v1::GetStudentRequest { course: self.course.clone(), user: self.user.clone() };
        Ok(StudentReport::new(session.call(request).await?))
    }
}

/// One student's enrolment, grades, allowances and discussion threads in a course.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StudentReport {
    pub enrollment: v1::Enrollment,
    /// The course grade, including scores that aren't posted yet.
    pub total: v1::CourseTotal,
    /// The published assignments, in the order of the student's due dates.
    pub work: Vec<StudentWork>,
    /// What the student has left of the late days and other allowances.
    pub allowances: Vec<v1::AllowanceBalance>,
    /// The threads that the student started.
    pub threads: Vec<v1::Thread>,
    /// When the meetings took place for which the student has no score.
    pub deadlines: Deadlines,
}

/// A student's state in one assignment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct StudentWork {
    /// The assignment.
    pub column: v1::GradebookColumn,
    /// The submission and its grade.
    pub cell: v1::GradebookCell,
    /// The due date, the extension and the late days spent.
    pub dates: v1::StudentDates,
}

impl StudentReport {
    /// Builds a report from a `GetStudent` response. Leaves `allowances` and `threads` empty, since they need separate
    /// calls.
    pub fn new(response: v1::GetStudentResponse) -> Self {
        let mut book = response.gradebook.unwrap_or_default();
        let row = book.rows.pop().unwrap_or_default();
        let parts = book.columns.into_iter().zip(row.cells).zip(response.dates);
        let mut work: Vec<StudentWork> =
            parts.map(|((column, cell), dates)| StudentWork { column, cell, dates }).collect();
        work.sort_by_key(|work| work.dates.due_at_ms.unwrap_or(i64::MAX));
        let enrollment = response.enrollment.unwrap_or_default();
        Self { enrollment, total: row.total.unwrap_or_default(), work, ..Self::default() }
    }

    /// Returns two lists of short phrases about the student. The first has their username, id, section and email
    /// address. The second has their grade, allowances and extra quiz time.
    pub fn facts(&self) -> [Vec<String>; 2] {
        let member = &self.enrollment;
        let username = member.person.clone().unwrap_or_default().username;
        let id = if member.sis_user_id.is_empty() { String::new() } else { format!("id {}", member.sis_user_id) };
        let email = if member.email == username { String::new() } else { member.email.clone() };
        let identity = [username, id, section_fact(member), email];
        let standing = [
            self.total.current.map(|_| format!("Current grade {}", both_current_grades(&self.total))),
            Some(balances(&self.allowances)).filter(|left| !left.is_empty()).map(|left| format!("{left} left")),
            (member.extra_time_percent > 0).then(|| format!("{}% extra time in quizzes", member.extra_time_percent)),
        ];
        [identity.into_iter().filter(|fact| !fact.is_empty()).collect(), standing.into_iter().flatten().collect()]
    }

    /// Returns the slugs of work that was due before the student joined, and is neither submitted, graded nor excused.
    pub fn missed_before_joining(&self) -> Vec<String> {
        let is_missed = |work: &&StudentWork| {
            let cell = &work.cell;
            (cell.away
                || work.dates.due_at_ms.is_some_and(|due| due < self.enrollment.created_at_ms)
                || self.deadlines.met_before(&work.column.slug, &self.enrollment))
                && cell.attempts == 0
                && cell.score.is_none()
                && !cell.excused
        };
        self.work.iter().filter(is_missed).map(|work| work.column.slug.clone()).collect()
    }
}

impl StudentWork {
    /// Returns a short status label, such as `missing` or `to grade`.
    pub fn status(&self) -> &'static str {
        match &self.cell {
            cell if cell.not_assigned => "not assigned",
            cell if cell.excused => "excused",
            cell if cell.hidden => "anonymous",
            cell if cell.needs_grading => "to grade",
            cell if cell.missing => "missing",
            cell if cell.late => "late",
            cell if cell.score.is_some() => "graded",
            cell if cell.attempts > 0 => "submitted",
            _ => "",
        }
    }

    /// Returns the score and its maximum, such as `7.5/10`, or an empty string if there is no score.
    pub fn score(&self) -> String {
        let possible = text::points(self.column.points_possible);
        self.cell.score.map_or_default(|score| format!("{}/{possible}", text::points(score)))
    }

    /// Returns notes to show next to the score, such as `extension, 2 late days, not posted`.
    pub fn notes(&self) -> String {
        self.notes_beside(self.status())
    }

    /// Returns the status, with `hidden` for graded work whose score isn't posted.
    pub fn status_with_posting(&self) -> &'static str {
        match self.status() {
            "graded" if !self.cell.posted => "hidden",
            status => status,
        }
    }

    /// Returns the notes that add something to `status`.
    pub fn notes_beside(&self, status: &str) -> String {
        let extension = self.dates.extension.unwrap_or_default();
        let has_own_dates = extension.due.or(extension.lock).or(extension.unlock).is_some();
        let notes = [
            has_own_dates.then(|| "extension".to_owned()),
            (extension.extra_attempts > 0)
                .then(|| text::count(extension.extra_attempts, "more attempt", "more attempts")),
            (extension.extra_seconds > 0).then(|| format!("{} more", format_span(extension.extra_seconds))),
            (self.dates.late_days > 0).then(|| text::count(self.dates.late_days, "late day", "late days")),
            (self.cell.score.is_some() && !self.cell.posted && status != "hidden").then(|| "not posted".to_owned()),
            self.cell.dropped.then(|| "dropped".to_owned()),
        ];
        notes.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }
}

/// Names the student's sections so that they read as such. The default section says nothing, and is left out.
fn section_fact(member: &v1::Enrollment) -> String {
    let names = section_of(member);
    if names.is_empty() || names == lectern_proto::DEFAULT_SECTION {
        String::new()
    } else if names.to_lowercase().contains("section") {
        names
    } else {
        format!("section {names}")
    }
}

/// Returns the state of a thread in one word.
pub fn thread_state(thread: &v1::Thread) -> &'static str {
    match thread.state() {
        v1::ThreadState::Open => "open",
        v1::ThreadState::Answered => "answered",
        v1::ThreadState::Resolved | v1::ThreadState::Unspecified => "resolved",
    }
}
