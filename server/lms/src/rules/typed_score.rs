//! Decides what a typed or imported score does to a grade's curves. Every route that takes a score asks here.
//!
//! Say that a raw 70 with a curve of +8 shows 78. Entering 70 again is no new score, so the grade stays 78. Entering 73
//! replaces the curve too, and gives 73. With `keep_curve`, it gives 81.
//!
//! A script that enters the raw scores and then curves them must be safe to run again. So once 70 was entered again,
//! another curve of +8 replaces the first one.

use lectern_proto::internal::v1::{AssignmentRecord, CurvedRecord, GradeRecord, ReplacedRecord};
use lectern_proto::v1;

use crate::access::context::Tx;
use crate::records::{curves, grade};
use crate::rules::settle::{self, Cause};
use crate::store::prelude::*;
use crate::store::refusal::Result;

/// A score that a person gives, before any late penalty.
#[derive(Clone, Copy)]
pub(crate) struct TypedScore {
    pub(crate) score: i64,
    pub(crate) attempt: u32,
    /// Whether the grader asked to apply the curves to this score.
    pub(crate) keep_curve: bool,
}

/// The curves that apply to a typed score.
pub(crate) struct KeptCurves {
    curved: CurvedRecord,
    /// The curves that an earlier typed score replaced, and that stay replaced.
    dropped: Option<CurvedRecord>,
}

impl TypedScore {
    pub(crate) fn of(request: &v1::SetGradeRequest) -> Self {
        Self { score: request.score, attempt: request.attempt, keep_curve: request.keep_curve }
    }

    /// Returns true if this is the score that `stored` already has, with or without its curves.
    pub(crate) fn repeats(self, stored: &GradeRecord) -> bool {
        if self.keep_curve {
            let restores_curves = stored.curved.is_none() && curves::dropped(stored).is_some();
            return self.is_raw_score_of(stored) && !restores_curves;
        }

        let is_entered_score = self.attempt == stored.attempt && self.score == stored.entered_score;
        is_entered_score || self.is_raw_score_of(stored)
    }

    /// Returns the curves of `stored` that apply to this score, or `None` if it replaces them.
    ///
    /// `keep_curve` also brings back the curves that an earlier score replaced, so that a grader can add a forgotten flag.
    pub(crate) fn kept_curves(self, stored: &GradeRecord) -> Option<KeptCurves> {
        let is_repeated = self.is_raw_score_of(stored);
        let keeps_curves = self.keep_curve || is_repeated;
        if !keeps_curves {
            return None;
        }

        let kept = match (stored.curved.clone(), curves::dropped(stored).cloned()) {
            (Some(curved), dropped) => KeptCurves { curved, dropped },
            (None, Some(dropped)) if self.keep_curve => KeptCurves { curved: dropped, dropped: None },
            (None, _) => return None,
        };

        Some(kept)
    }

    /// Returns true if this enters the raw score of a curved grade again, without asking to keep the curves.
    pub(crate) fn reenters_raw_score(self, stored: &GradeRecord) -> bool {
        !self.keep_curve && self.is_raw_score_of(stored) && curves::added_points(stored) != 0
    }

    fn is_raw_score_of(self, stored: &GradeRecord) -> bool {
        self.attempt == stored.attempt && self.score == curves::raw_score(stored)
    }
}

impl KeptCurves {
    /// Takes the curves out of what the new score replaces, and returns them.
    pub(crate) fn take_from(self, replaced: &mut Option<ReplacedRecord>) -> CurvedRecord {
        replaced.get_or_insert_default().curved = self.dropped;
        self.curved
    }
}

/// Notes that a student's raw score was entered again, so that the same curves replace those that it kept.
pub(crate) fn mark_curves_replaceable(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> Result<()> {
    let Some(before) = grade::grade(&*tx.store, assignment.id(), user_id)? else { return Ok(()) };

    let mut after = before.clone();
    for curve in after.curved.iter_mut().flat_map(|curved| &mut curved.curves) {
        curve.is_replaceable = true;
    }

    if after != before {
        settle::put_grade(tx, assignment, Some(&before), &after, Cause::Details)?;
    }
    Ok(())
}
