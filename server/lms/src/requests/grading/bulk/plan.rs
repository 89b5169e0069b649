//! The plan of a bulk grade change: what happens to each grade, before anything is written.

use lectern_proto::internal::v1::{AssignmentRecord, BulkChangeRecord, CurvesRecord, GradeRecord, Words};
use lectern_proto::v1::PersonRef;

use super::excuses;
use crate::access::prelude::*;
use crate::records::{anonymous, grade};

/// A planned change to one grade.
pub(crate) struct Change {
    /// The line number in the imported file, or 0 if there is no file.
    pub(crate) line: u64,
    pub(crate) user_id: UserIdBuf,
    /// The student as shown to the grader. Anonymized if the assignment is graded anonymously.
    pub(crate) student: PersonRef,
    /// An index into `Plan::assignments`.
    pub(crate) assignment: usize,
    pub(crate) before: Option<GradeRecord>,
    pub(crate) after: NewGrade,
}

impl Change {
    /// Returns true if a final score takes the place of a curved one.
    pub(super) fn removes_curves(&self) -> bool {
        let was_curved = self.before.as_ref().is_some_and(|before| before.curve_points != 0);
        was_curved && matches!(&self.after, NewGrade::Grade(after) if !after.skipped_curve_ids.is_empty())
    }
}

/// The new state of a grade.
pub(crate) enum NewGrade {
    /// Sets the grade to this record. The time, author and revision are filled in when the grade is written. If the
    /// record already names a grader, that grader is kept. An automatic grade for missing work has no grader.
    Grade(Box<GradeRecord>),
    /// Undoes a change by restoring the earlier grade, including its original grader and time.
    Restored(Box<GradeRecord>),
    Removed,
    /// Sets the grade to this record, which differs only in its curves.
    Curved(Box<GradeRecord>),
    /// Takes back a typed score. Holds the grade that returns, if any.
    Cleared(Option<Box<GradeRecord>>),
}

/// A grade that the request covers but leaves unchanged. The preview lists the grade and why it was skipped.
pub(crate) struct SkippedGrade {
    pub(crate) student: PersonRef,
    pub(crate) assignment: usize,
    pub(crate) score: Option<i64>,
    pub(crate) reason: Words,
}

/// The planned effects of a bulk grade change.
pub(crate) struct Plan {
    pub(crate) access: CourseAccess,
    pub(crate) assignments: Vec<AssignmentRecord>,
    pub(crate) changes: Vec<Change>,
    pub(crate) skipped: Vec<SkippedGrade>,
    pub(super) excuses: excuses::Excuses,
    /// The new curves of the plan's only assignment, if they change.
    pub(super) curves: Option<CurvesRecord>,
    pub(crate) unchanged: usize,
    /// For a curve, how many of its scores already have a curve.
    pub(super) already_curved: usize,
    /// True if a curve isn't added, because its students already have it.
    pub(super) is_repeated_curve: bool,
    /// The action name for the audit trail, such as `grade.import`.
    pub(crate) action: &'static str,
    /// The description shown in the history of bulk changes.
    pub(crate) description: Words,
    /// The earlier change that this plan undoes, if any.
    pub(crate) undoes: Option<BulkChangeRecord>,
}

impl Plan {
    pub(crate) fn new(
        access: CourseAccess,
        assignments: Vec<AssignmentRecord>,
        action: &'static str,
        description: Words,
    ) -> Self {
        Self {
            access,
            assignments,
            changes: Vec::new(),
            skipped: Vec::new(),
            excuses: excuses::Excuses::new(),
            curves: None,
            unchanged: 0,
            already_curved: 0,
            is_repeated_curve: false,
            action,
            description,
            undoes: None,
        }
    }

    /// Lists a student's grade as left unchanged. `assignment` is an index into `assignments`.
    pub(super) fn skip(&mut self, student: PersonRef, assignment: usize, grade: Option<&GradeRecord>, reason: Words) {
        self.skipped.push(SkippedGrade { student, assignment, score: grade.map(grade::score), reason });
    }

    /// Returns true if the caller must not see this change. A team's score can reach a member outside their sections.
    pub(super) fn hides(&self, store: &dyn Store, change: &Change) -> Result<bool> {
        Ok(!self.access.sees_user(store, &change.user_id)?)
    }

    /// Returns a digest of the plan. Plans that make the same changes to the same grades have the same digest.
    ///
    /// A secret is hashed into the digest. Otherwise, a grader could identify anonymous students by computing the
    /// digest for each possible user id.
    pub(crate) fn digest(&self, store: &dyn Store) -> StoreResult<Vec<u8>> {
        let mut hasher = anonymous::secret_hasher(store, "lectern 2026 plans of many grades")?;
        for change in &self.changes {
            let revision = change.before.as_ref().map_or(0, |grade| grade.revision);
            hasher.update(self.assignments[change.assignment].assignment_id.as_bytes());
            hasher.update(change.user_id.as_bytes());
            hasher.update(&revision.to_be_bytes());
            hasher.update(&change.after.score().unwrap_or(-1).to_be_bytes());
            hasher.update(&change.after.grade().map_or(0, |grade| grade.attempt).to_be_bytes());
        }

        Ok(hasher.finalize().as_bytes().to_vec())
    }
}

impl NewGrade {
    pub(crate) fn grade(&self) -> Option<&GradeRecord> {
        match self {
            Self::Grade(grade) | Self::Curved(grade) | Self::Restored(grade) => Some(grade),
            Self::Cleared(grade) => grade.as_deref(),
            Self::Removed => None,
        }
    }

    pub(crate) fn score(&self) -> Option<i64> {
        self.grade().map(grade::score)
    }
}
