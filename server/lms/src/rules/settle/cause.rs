//! Why a grade changes, and what each cause may do to it. Every write of a grade passes [`Cause::judge`].

use lectern_grading::derive::{self, Score, Source};
use lectern_proto::internal::v1::GradeRecord;

use crate::records::grade;
use crate::records::origin::Origin;

/// The cause of a change to a grade.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cause {
    /// A person gave this score to this student.
    Grader,
    /// A person raised a part of the score, such as one criterion. They don't expect the total to fall.
    Raise,
    /// A person undid a bulk change.
    Undo,
    /// The student or their team made a new attempt, or somebody chose which attempt counts.
    Attempt,
    /// The rules changed, and the instructor agreed that posted grades may fall.
    Consent,
    /// The rules, the time or the student's other work changed.
    Rules,
    /// The grade got feedback, or was posted or hidden.
    Details,
}

/// The decision about a change to a stored grade.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    Allow,
    /// A posted score would fall without consent. It stays, and is marked as frozen.
    Freeze,
    /// Something automatic would replace a person's score. The grade stays as it is.
    Keep,
}

impl Cause {
    /// Returns the cause for a change of rules whose request has this `lower` field.
    pub(crate) fn of_rules(lower: bool) -> Self {
        if lower { Self::Consent } else { Self::Rules }
    }

    /// Returns true if this cause may lower a posted score.
    pub(crate) fn may_lower(self) -> bool {
        match self {
            Self::Grader | Self::Undo | Self::Attempt | Self::Consent => true,
            Self::Raise | Self::Rules | Self::Details => false,
        }
    }

    /// Returns true if a person decided about this very score.
    pub(crate) fn is_person(self) -> bool {
        match self {
            Self::Grader | Self::Raise | Self::Undo => true,
            Self::Attempt | Self::Consent | Self::Rules | Self::Details => false,
        }
    }

    /// Decides whether this cause may replace `before` with `after`. If `after` is `None`, the grade is being removed.
    pub(super) fn judge(self, before: &GradeRecord, after: Option<&GradeRecord>) -> Verdict {
        let is_by_person = |grade: &GradeRecord| Origin::of(grade).is_person();
        if is_by_person(before) && !after.is_some_and(is_by_person) && !self.is_person() {
            Verdict::Keep
        } else if before.posted && !self.may_lower() && falls(before, after) {
            Verdict::Freeze
        } else {
            Verdict::Allow
        }
    }
}

fn falls(before: &GradeRecord, after: Option<&GradeRecord>) -> bool {
    // The score for missing work ends as soon as the work isn't missing, whatever takes its place.
    let is_missing = Origin::of(before) == Origin::Missing;
    let Some(after) = after else { return !is_missing };
    if is_missing && after.attempt > 0 {
        return false;
    }

    // A grade from before release 0.3 doesn't record its points possible. `student.rs` knows them, and guards it.
    let Some(mut possible_before) = before.points_possible else { return false };
    let Some(possible) = after.points_possible else { return false };

    let score = |grade: &GradeRecord| Score {
        source: Source::Person,
        attempt: grade.attempt,
        entered: grade.entered_score,
        deducted: grade.points_deducted,
        curved: 0,
        waived: grade.late_waived,
        units: 0,
    };

    let mut stored = score(before);
    if let Some(deducted) = grade::unscaled_deduction(before, possible) {
        // What a curve adds depends on the deduction. `student.rs` knows the curves, and guards this grade too.
        if before.curve_points != 0 {
            return false;
        }

        stored.deducted = deducted;
        possible_before = possible;
    }

    derive::falls((stored, possible_before), (Some(score(after)), possible))
}
