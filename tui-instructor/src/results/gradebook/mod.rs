//! The gradebook and its exports.

pub mod args;
pub mod command;
pub mod fill;
pub mod form;
pub mod keys;
pub mod screen;
pub mod statistics;
#[cfg(test)]
pub mod tests;

use lectern_proto::v1::{self, EventKind};
use lectern_session::args::AssignmentRef;
use lectern_session::{Change, Error, Query, Result, Session};

use crate::app::model::WorkRef;
use crate::deadlines::extensions;
use crate::grading::bulk::criteria;
use crate::grading::grades;
use crate::ui::records;

/// The reason in the audit trail when the user excuses a student by typing `ex` into a cell.
const EXCUSE_REASON: &str = "excused in the gradebook";

/// The gradebook in Canvas's columns, once all rule changes are applied to it.
#[derive(Clone, Debug, PartialEq)]
pub struct GradebookCsv {
    /// The course's slug.
    pub course: String,
}

impl Query for GradebookCsv {
    type Output = Vec<u8>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        records::wait_for_recalculation(&self.course, session).await?;
        session.client().export_gradebook(&self.course).await
    }
}

/// An assignment's scores by criterion or question.
#[derive(Clone, Debug, PartialEq)]
pub struct ScoresCsv {
    /// The assignment.
    pub hw: AssignmentRef,
}

impl Query for ScoresCsv {
    type Output = Vec<u8>;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        criteria::export(&self.hw, session).await
    }
}

/// The distribution of scores.
#[derive(Clone, Debug, PartialEq)]
pub struct Statistics {
    /// The assignment. An empty slug selects the course's current grades.
    pub hw: AssignmentRef,
}

impl Query for Statistics {
    type Output = v1::GetStatisticsResponse;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Enrollment, EventKind::Grade, EventKind::Grading];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let AssignmentRef { course, assignment } = self.hw.clone();
        session.call(v1::GetStatisticsRequest { course, assignment }).await
    }
}

/// Saves what was typed into a cell of the gradebook. The output is `None` for an excuse.
#[derive(Clone, Debug, PartialEq)]
pub enum SetCell {
    /// A score for the attempt that counts.
    Score(TypedScore),
    /// An excuse.
    Excuse {
        /// The assignment.
        hw: AssignmentRef,
        /// The student's id.
        user_id: String,
    },
}

/// A score that was typed into a cell of the gradebook.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypedScore {
    /// The student and the assignment.
    pub work_ref: WorkRef,
    /// The score before any late deduction.
    pub score: i64,
    /// The grade's revision when typing began.
    pub base_revision: u64,
    /// The student's number of attempts when typing began.
    pub attempts: u32,
}

impl Change for SetCell {
    type Output = Option<v1::SetGradeResponse>;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        match self {
            Self::Score(typed) => set_score(typed, session).await.map(Some),
            Self::Excuse { hw, user_id } => {
                extensions::excuse(&hw, &[&user_id], EXCUSE_REASON, session).await.map(|()| None)
            }
        }
    }
}

async fn set_score(typed: TypedScore, session: &Session) -> Result<v1::SetGradeResponse> {
    let TypedScore { work_ref: WorkRef { hw, user }, score, base_revision, attempts } = typed;
    let (attempt, grade) = grades::current_attempt_and_grade(&hw, &user, session).await?;
    if attempt > attempts {
        return Err(Error::usage("the student has just submitted new work"));
    }
    // The score may be set already: the user typed it into a teammate's cell, or an earlier try's response was lost.
    if grade
        .as_ref()
        .is_some_and(|it| it.revision > base_revision && it.entered_score == score && it.attempt == attempt)
    {
        return Ok(v1::SetGradeResponse { grade, ..Default::default() });
    }
    session.call(v1::SetGradeRequest { base_revision, ..grades::set_score(&hw, &user, score, attempt, grade) }).await
}
