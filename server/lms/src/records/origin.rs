//! Where a stored score came from. The origin decides what may replace the score.

use lectern_proto::internal::v1::GradeRecord;

/// The origin of a score. It is read from the record's fields, so grades of every release have one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// A person set the number: by typing, importing, regrading or taking attendance.
    Typed,
    /// The total of a rubric in which a person scored or adjusted something.
    Rubric,
    /// The total of a rubric that tests scored alone.
    RubricByTests,
    /// The share of the tests that passed.
    Tests,
    /// An attempt earned it directly: a quiz's result, or the points for submitting.
    Attempt,
    /// The score for missing work, which lasts only while the work is missing.
    Missing,
}

impl Origin {
    pub(crate) fn of(grade: &GradeRecord) -> Self {
        if grade.automatic {
            return if grade.attempt == 0 { Self::Missing } else { Self::Attempt };
        }

        // Editing a rubric and undoing a bulk change also record their author, who gave no score.
        let is_adjusted =
            !grade.adjusted_by_user_id.is_empty() && !grade.by_rubric && grade.restored_revision.is_none();
        match (!grade.grader_user_id.is_empty() || is_adjusted, grade.by_rubric) {
            (true, true) => Self::Rubric,
            (true, false) => Self::Typed,
            (false, true) => Self::RubricByTests,
            (false, false) => Self::Tests,
        }
    }

    /// Returns true if a person gave the score. Nothing automatic replaces such a score.
    pub(crate) fn is_person(self) -> bool {
        matches!(self, Self::Typed | Self::Rubric)
    }
}
