//! Why a grade changes, and what each cause may do to it.

use lectern_proto::internal::v1::GradeRecord;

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

    /// Returns false if something automatic would replace a person's score. If `after` is `None`, the grade is being
    /// removed.
    pub(super) fn may_replace(self, before: &GradeRecord, after: Option<&GradeRecord>) -> bool {
        let is_by_person = |grade: &GradeRecord| Origin::of(grade).is_person();
        self.is_person() || !is_by_person(before) || after.is_some_and(is_by_person)
    }
}
