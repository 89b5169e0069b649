//! Setting, posting and explaining single grades.

pub mod above_total;
pub mod args;
pub mod command;
pub mod mark;
pub mod open_work;
pub mod posting_warnings;
pub mod running_exams;
pub mod screen;
#[cfg(test)]
pub mod tests;
pub mod waiting_tests;

use lectern_frontend::features::grading::explanation;
use lectern_frontend::features::grading::score_parts::ScoreParts;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Error, Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

/// The note beside a new score of an excused student.
pub const EXCUSED_NOTE: &str = "excused, so it doesn't count";

/// How a student's course grade came about.
pub type CourseGrade = v1::ExplainCourseGradeRequest;

/// How a student's scores came about.
#[derive(Clone, Debug, PartialEq)]
pub struct Scores {
    pub course: String,
    /// The assignment's slug, or empty for all assignments.
    pub assignment: String,
    /// The student's username or id.
    pub user: String,
}

impl Query for Scores {
    type Output = Vec<v1::ScoreExplanation>;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Grade, EventKind::Grading, EventKind::Submission];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        explanation::fetch(&self.course, &self.assignment, &self.user, session).await
    }
}

/// A student's grade, and the rubric scores of the attempt that counts.
pub type Marks = v1::GetMarkingRequest;

/// Posts or hides the grades of `users`. An empty list means all students.
pub fn post(hw: &AssignmentRef, users: Vec<String>, hide: bool) -> v1::PostGradesRequest {
    v1::PostGradesRequest { users, hide, ..hw.request() }
}

/// Returns the attempt that a grade is for. If there are several attempts, the grader must name one, because a new
/// attempt may have arrived while the grader was reading the work.
pub fn graded_attempt(named: Option<u32>, latest: u32, user: &str) -> Result<u32> {
    match (named, latest) {
        (Some(named), _) => Ok(named),
        (None, 0 | 1) => Ok(latest),
        (None, _) => Err(Error::usage(format!(
            "{user} submitted {latest} attempts; name the one that you graded, such as --attempt {latest}"
        ))),
    }
}

/// Returns the words to add to a score that a late penalty or a curve has changed.
pub fn parts_note(grade: &v1::Grade) -> String {
    let parts = ScoreParts::of_grade(grade);
    if parts.is_plain() { String::new() } else { format!(": {parts}") }
}

/// Returns the sentences to add if a new score doesn't count.
pub fn excused_warning(grade: &v1::Grade) -> &'static str {
    if grade.excused {
        " The student is excused, so it doesn't count. To count it, use `extend set --excused false`."
    } else {
        ""
    }
}
