//! The gradebook and its exports.

pub mod args;
pub mod command;
pub mod exports;
pub mod fill;
pub mod form;
pub mod keys;
pub mod screen;
pub mod statistics;
#[cfg(test)]
pub mod tests;

use lectern_client::Reason;
use lectern_frontend::features::courses::course;
use lectern_frontend::features::coursework::submission;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Change, Error, Query, Result, Session};
use lectern_grading::grade_edit;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::{self, EventKind};
use lectern_tui_kit::action::BACK;

use crate::app::distant_keys::CHANGES_IN_GRADEBOOK;
use crate::app::model::WorkRef;
use crate::deadlines::extensions;
use crate::grading::bulk::{BulkChange, criteria};
use crate::grading::{grades, score_notes};
use crate::ui::records;

/// The reason in the audit trail when the user excuses a student by typing `ex` into a cell.
const EXCUSE_REASON: &str = "excused in the gradebook";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GradeTable {
    pub csv: Vec<u8>,
    /// The warning about grades whose tests hadn't finished when the export began.
    pub waiting_tests: Option<String>,
}

/// The gradebook in Canvas's columns, once all rule changes are applied to it.
#[derive(Clone, Debug, PartialEq)]
pub struct GradebookCsv {
    pub course: String,
}

impl Query for GradebookCsv {
    type Output = GradeTable;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        records::wait_for_recalculation(&self.course, session).await?;
        let waiting_tests = grades::waiting_tests::read(&AssignmentRef::new(&self.course, ""), &[], session).await?;
        let course_id = course::get(&CourseArg::new(&self.course), session).await?.course_id;
        let csv = session.client().export_gradebook(&self.course).await?;
        Ok(GradeTable { csv: lectern_tables::sis::mark_gradebook(&csv, &course_id), waiting_tests })
    }
}

/// An assignment's scores by criterion or question.
#[derive(Clone, Debug, PartialEq)]
pub struct ScoresCsv {
    pub hw: AssignmentRef,
}

impl Query for ScoresCsv {
    type Output = GradeTable;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let waiting_tests = grades::waiting_tests::read(&self.hw, &[], session).await?;
        Ok(GradeTable { csv: criteria::export(&self.hw, session).await?, waiting_tests })
    }
}

/// The distribution of scores. An empty assignment selects the course's current grades.
pub type Statistics = v1::GetStatisticsRequest;

/// Saves what was typed into a cell of the gradebook.
#[derive(Clone, Debug, PartialEq)]
pub enum SetCell {
    /// A score for the attempt that counts.
    Score(TypedScore),
    /// An emptied cell.
    Clear {
        work_ref: WorkRef,
        /// The grade's revision when the cell was emptied.
        base_revision: u64,
    },
    Excuse {
        hw: AssignmentRef,
        user_id: String,
    },
}

/// A score that was typed into a cell of the gradebook.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TypedScore {
    pub work_ref: WorkRef,
    /// The raw score.
    pub score: i64,
    /// The grade's revision when typing began.
    pub base_revision: u64,
    /// The student's number of attempts when typing began.
    pub attempts: u32,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct SavedCell {
    /// The student's grade now. `None` after an excuse.
    pub grade: Option<v1::Grade>,
    pub is_excuse: bool,
    /// The number of teammates who got the same score.
    pub teammates: usize,
    /// Something to point out to the grader.
    pub note: Option<String>,
}

impl Change for SetCell {
    type Output = SavedCell;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        match self {
            Self::Score(typed) => set_score(typed, session).await,
            Self::Clear { work_ref, base_revision } => clear_score(work_ref, base_revision, session).await,
            Self::Excuse { hw, user_id } => {
                extensions::excuse(&hw, &[&user_id], EXCUSE_REASON, session).await?;
                Ok(SavedCell { is_excuse: true, ..SavedCell::default() })
            }
        }
    }
}

async fn clear_score(work_ref: WorkRef, base_revision: u64, session: &Session) -> Result<SavedCell> {
    let AssignmentRef { course, assignment } = work_ref.hw.clone();
    let scores = v1::ClearScores { users: vec![work_ref.user.clone()], base_revision: Some(base_revision) };
    let change = BulkChange { course, assignment, import: What::Clear(scores).into(), ..BulkChange::default() };
    let cleared = Box::pin(change.apply(session)).await?.changed;

    let note = format!(
        "Cleared {}. To undo this, press {BACK}, then {CHANGES_IN_GRADEBOOK}.",
        lectern_frontend::text::count(cleared, "score", "scores")
    );
    let grade = grades::Marks { user: work_ref.user, ..work_ref.hw.request() }.run(session).await?.grade;
    Ok(SavedCell { grade, note: Some(note), ..SavedCell::default() })
}

async fn set_score(typed: TypedScore, session: &Session) -> Result<SavedCell> {
    let TypedScore { work_ref: WorkRef { hw, user }, score, base_revision, attempts } = typed;
    let (attempt, grade) = current_attempt_and_grade(&hw, &user, session).await?;
    if attempt > attempts {
        return Err(Error::usage("the student has just submitted new work"));
    }

    // The score may be set already: the user typed it into a teammate's cell, or an earlier try's response was lost.
    let is_set = |it: &v1::Grade| it.revision > base_revision && it.raw_score() == score && it.attempt == attempt;
    let saved = match &grade {
        Some(current) if is_set(current) => v1::SetGradeResponse { grade, ..Default::default() },
        _ => {
            let AssignmentRef { course, assignment } = hw.clone();
            let kept = grade_edit::with_score(grade.as_ref(), score, attempt);
            session.call(v1::SetGradeRequest { course, assignment, user: user.clone(), base_revision, ..kept }).await?
        }
    };

    let note = score_notes::after_grading(&hw, &user, session).await;
    Ok(SavedCell { grade: saved.grade, teammates: saved.also.len(), note, ..SavedCell::default() })
}

/// Returns the number of the attempt that counts, or 0 if nothing was submitted, and the current grade.
async fn current_attempt_and_grade(
    hw: &AssignmentRef,
    user: &str,
    session: &Session,
) -> Result<(u32, Option<v1::Grade>)> {
    match submission::get(hw, user, 0, session).await {
        Ok(submission) => Ok((submission.attempt, submission.grade)),
        // There may be a grade without a submission.
        Err(error) if error.is_refused_for(Reason::NotFound) => {
            Ok((0, grades::Marks { user: user.into(), ..hw.request() }.run(session).await?.grade))
        }
        Err(error) => Err(error),
    }
}
