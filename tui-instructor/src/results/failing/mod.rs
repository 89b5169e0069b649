//! The students behind a count such as "19 of 30 failing".

pub mod failed_tests;
pub mod keys;
pub mod screen;
#[cfg(test)]
pub mod tests;

use futures_util::future::try_join;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use lectern_frontend::features::checks::check;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Query, Result, Session};
use lectern_proto::v1::{self, EventKind};

use crate::ui::{labels, records};

/// Each student's result takes a request. This many are in flight together.
const REQUESTS_AT_ONCE: usize = 8;

/// Which of a student's attempts a count is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Attempt {
    /// The one that counts for the grade.
    Counted,
    /// The latest, unless it was tested before this time in Unix milliseconds.
    LatestSince(i64),
}

/// The students who fail a test.
#[derive(Clone, Debug, PartialEq)]
pub struct Failing {
    pub hw: AssignmentRef,
    pub test: String,
    /// The attempt whose result decides.
    pub attempt: Attempt,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Failures {
    assignment: v1::Assignment,
    students: Vec<FailingStudent>,
    /// The number of students who have a result.
    tested: usize,
    /// What the staff have written to those who fail the test.
    answer: String,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct FailingStudent {
    /// A number in place of the name while grading is anonymous.
    person: Option<v1::PersonRef>,
    attempt: u32,
    /// The score of all tests.
    score: i64,
    /// What the test printed.
    output: String,
}

impl Failing {
    /// Returns the result of a student's attempt, if it has one that the count includes.
    async fn result_of(&self, row: v1::SubmissionSummary, session: &Session) -> Result<Option<StudentResult>> {
        let (attempt, since_ms) = match self.attempt {
            Attempt::Counted => (row.counted.map_or(0, |counted| counted.attempt), i64::MIN),
            Attempt::LatestSince(since_ms) => (0, since_ms),
        };
        let check = check::get(&self.hw, &labels::username(row.submitter.as_ref()), attempt, session).await?;
        let Some(check) = check.filter(|check| check.queued_at_ms >= since_ms) else { return Ok(None) };
        let Some(report) = check.report else { return Ok(None) };

        Ok(Some(match report.tests.into_iter().find(|test| test.name == self.test && !test.passed) {
            None => StudentResult::Passes,
            Some(test) => StudentResult::Fails(FailingStudent {
                person: row.submitter,
                attempt: check.attempt,
                score: report.score,
                output: test.output,
            }),
        }))
    }

    async fn answer(&self, session: &Session) -> Result<String> {
        let all = session.call(self.hw.request::<v1::ListTestAnswersRequest>()).await?;

        let answer = all.answers.into_iter().find(|answer| answer.test == self.test);
        Ok(answer.map_or_default(|answer| answer.text))
    }
}

enum StudentResult {
    Passes,
    Fails(FailingStudent),
}

impl Query for Failing {
    type Output = Failures;
    // The query reads every student's result, which is too much to repeat after each submission.
    const EVENTS: &[EventKind] = &[];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Failures> {
        let (assignment, mut rows) =
            try_join(records::Assignment::of(&self.hw).run(session), records::summaries(&self.hw, false, session))
                .await?;
        rows.retain(|row| row.attempts > 0);

        let requests: Vec<_> = rows.into_iter().map(|row| self.result_of(row, session)).collect();
        let results: Vec<_> = stream::iter(requests).buffered(REQUESTS_AT_ONCE).try_collect().await?;
        let tested = results.iter().flatten().count();

        let mut students = Vec::new();
        for result in results {
            if let Some(StudentResult::Fails(student)) = result {
                students.push(student);
            }
        }

        Ok(Failures { assignment, students, tested, answer: self.answer(session).await? })
    }
}
