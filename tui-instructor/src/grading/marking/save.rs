//! Tracks a grade without a rubric, from the grader's input until the cluster has saved it.

use lectern_frontend::text::format::points;
use lectern_proto::v1;
use lectern_tui_kit::remote::Failure;
use serde::{Deserialize, Serialize};

/// The grade typed for one student, not yet validated or sent.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GradeInput {
    /// The score as typed, or `None` if it wasn't edited.
    pub score: Option<String>,
    /// The feedback, or `None` if it wasn't edited.
    pub feedback: Option<String>,
    /// For team work, whether the grade applies to this student only. `None` if it wasn't edited.
    pub alone: Option<bool>,
    /// Whether the late deduction is waived, or `None` if it wasn't edited.
    pub waived: Option<bool>,
    /// The attempt shown when typing began, or `None` if the submission wasn't loaded yet.
    pub attempt: Option<u32>,
    /// The grade's revision when typing began. If `None`, the save is based on the newest known revision.
    pub seen: Option<u64>,
}

/// A grade that was sent to the cluster.
#[derive(Clone, Debug, PartialEq)]
pub struct Save {
    /// The idempotency key, reused for every retry.
    pub key: String,
    pub request: v1::SetGradeRequest,
    pub state: SaveState,
    /// A newer grade that is queued to be sent after this one.
    pub next: Option<ParsedGrade>,
}

#[derive(Clone, Debug, PartialEq)]
pub enum SaveState {
    Pending,
    /// The request failed with a transient error, and is retried automatically.
    Waiting(Failure),
    Saved,
    /// The cluster refused the grade. The input was moved back into a [`GradeInput`].
    Failed(Failure),
}

/// A validated grade that is ready to be sent.
#[derive(Clone, Debug, PartialEq)]
pub struct ParsedGrade {
    pub score: i64,
    pub feedback: String,
    pub attempt: u32,
    /// Whether the grade applies to this student only, rather than to their team.
    pub individual: bool,
    pub waived: bool,
}

impl GradeInput {
    /// Fills in the input from a grade that was already sent. Any field that was edited since then keeps its edited
    /// value.
    pub fn restore(&mut self, sent: ParsedGrade) {
        self.score.get_or_insert_with(|| points(sent.score));
        self.feedback.get_or_insert(sent.feedback);
        self.alone.get_or_insert(sent.individual);
        self.waived.get_or_insert(sent.waived);
        self.attempt = Some(sent.attempt);
    }
}

impl SaveState {
    /// Returns true if the cluster hasn't accepted or refused the save yet.
    pub fn is_in_flight(&self) -> bool {
        matches!(self, Self::Pending | Self::Waiting(_))
    }
}

impl Save {
    pub fn is_in_flight(&self) -> bool {
        self.state.is_in_flight()
    }

    pub fn sent_grade(&self) -> ParsedGrade {
        let v1::SetGradeRequest { score, attempt, only_this_student: individual, waive_late: waived, .. } =
            self.request;
        ParsedGrade { score, feedback: self.request.feedback.clone(), attempt, individual, waived }
    }
}

impl ParsedGrade {
    /// Returns true if this typed grade equals the saved `grade`, in which case saving would change nothing.
    pub fn matches(&self, grade: &v1::Grade) -> bool {
        grade.raw_score() == self.score
            && grade.feedback == self.feedback
            && grade.attempt == self.attempt
            && grade.own == self.individual
            && grade.late_waived == self.waived
    }
}
