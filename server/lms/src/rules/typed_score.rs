//! Decides which curves apply to a typed or imported score. Every route that takes a score asks here.
//!
//! Say that a raw 70 with a curve of +8 shows 78. A raw 73 then gives 81. A 73 that is sent without `keep_curve` already
//! includes the curve, and stays 73. Entering 70 again is no new score in either case.

use lectern_proto::internal::v1::{AssignmentRecord, GradeRecord};
use lectern_proto::v1;

use crate::records::curves;
use crate::records::origin::Origin;
use crate::store::prelude::*;

/// How a person means the score in a `SetGrade` request.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Meaning {
    /// It stands until somebody clears it.
    Exact,
    /// It was typed for a teammate. It is a new score even if it repeats a calculated one, so the members stay equal.
    Shared,
    /// It is what the student sees, so it skips the curves even if it repeats the raw score.
    Final,
    /// It grants a regrade, and may be a minimum (`minimum.rs`).
    Regrade,
}

/// A score that a person gives, before any late penalty.
#[derive(Clone, Copy)]
pub(crate) struct TypedScore {
    pub(crate) score: i64,
    pub(crate) attempt: u32,
    /// Whether the curves apply to this score.
    pub(crate) keep_curve: bool,
}

impl TypedScore {
    pub(crate) fn of(request: &v1::SetGradeRequest) -> Self {
        Self { score: request.score, attempt: request.attempt, keep_curve: request.keep_curve }
    }

    /// Returns true if this is the score that `stored` already has, with or without its curves.
    pub(crate) fn repeats(self, stored: &GradeRecord) -> bool {
        if self.keep_curve {
            return self.is_raw_score_of(stored) && stored.skipped_curve_ids.is_empty();
        }

        let is_entered_score = self.attempt == stored.attempt && self.score == stored.entered_score;
        is_entered_score || self.is_raw_score_of(stored)
    }

    /// Returns true if this score comes before the curves of `stored`, instead of including them.
    pub(crate) fn is_before_curves(self, stored: &GradeRecord) -> bool {
        self.keep_curve || self.is_raw_score_of(stored)
    }

    /// Returns the ids of the curves that this score skips when it replaces `stored`.
    pub(crate) fn skipped_curves(
        self,
        store: &dyn Store,
        assignment: &AssignmentRecord,
        user_id: &UserId,
        stored: Option<&GradeRecord>,
    ) -> StoreResult<Vec<String>> {
        if self.keep_curve {
            return Ok(Vec::new());
        }

        if let Some(stored) = stored
            && self.is_raw_score_of(stored)
            && Origin::of(stored) != Origin::Missing
        {
            return Ok(stored.skipped_curve_ids.clone());
        }
        curves::ids_for(store, assignment, user_id)
    }

    fn is_raw_score_of(self, stored: &GradeRecord) -> bool {
        self.attempt == stored.attempt && self.score == curves::shown_raw_score(stored)
    }
}
