//! The plan of a bulk grade change: what happens to each grade, before anything is written.

use std::collections::{BTreeMap, BTreeSet};

use lectern_proto::internal::v1::{
    AssignmentRecord, BulkChangeRecord, CurveRecord, GradeRecord, GrantedPointsRecord, Words,
};
use lectern_proto::v1::PersonRef;

use super::{excuses, kept_curves};
use crate::access::actor::CourseAccess;
use crate::records::{anonymous, grade};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{Store, StoreResult};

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
    /// Returns true if a new score takes the place of a curved one, and keeps none of its curves.
    pub(super) fn removes_curves(&self) -> bool {
        let was_curved = self.before.as_ref().is_some_and(|before| before.curved.is_some());
        was_curved && matches!(&self.after, NewGrade::Grade(after) if after.curved.is_none())
    }
}

/// The new state of a grade.
pub(crate) enum NewGrade {
    /// Sets the grade to this record. The time, author and revision are filled in when the grade is written. If the
    /// record already names a grader, that grader is kept. An automatic grade for missing work has no grader.
    Grade(Box<GradeRecord>),
    /// Undoes a change by restoring the earlier grade, including its original grader and time.
    Restored { grade: Box<GradeRecord>, late_days: u32 },
    /// Removes the grade.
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
    pub(super) quiet_changes: Vec<kept_curves::QuietChange>,
    /// Whether this is an import of scores to which no late penalty applies.
    pub(super) has_final_scores: bool,
    pub(crate) unchanged: usize,
    /// For a curve, how many of its scores are for missing work.
    pub(super) missing_work: usize,
    /// For a curve, how many of its scores already have a curve.
    pub(super) already_curved: usize,
    /// For a curve, the curve that it replaces on each student's grade.
    pub(super) replaced_curves: BTreeMap<UserIdBuf, CurveRecord>,
    /// For a curve, the students whom it leaves out, and who therefore only lose the curve that it replaces.
    pub(super) uncurved: BTreeSet<UserIdBuf>,
    /// For clearing a quiz's scores and undoing that, the points from regrades that each student has afterwards.
    pub(super) granted: BTreeMap<UserIdBuf, GrantedPointsRecord>,
    /// For an import, the curved grades whose raw scores it repeats. Each has an index into `assignments`.
    pub(super) reentered: Vec<(usize, UserIdBuf)>,
    /// The action name for the audit trail, such as `grade.import`.
    pub(crate) action: &'static str,
    /// The description shown in the history of bulk changes.
    pub(crate) description: Words,
    /// The earlier change that this plan undoes, if any.
    pub(crate) undoes: Option<BulkChangeRecord>,
}

impl Plan {
    /// Creates an empty plan.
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
            quiet_changes: Vec::new(),
            has_final_scores: false,
            unchanged: 0,
            missing_work: 0,
            already_curved: 0,
            replaced_curves: BTreeMap::new(),
            uncurved: BTreeSet::new(),
            granted: BTreeMap::new(),
            reentered: Vec::new(),
            action,
            description,
            undoes: None,
        }
    }

    /// Returns true if the caller must not see this change. Clearing a team's score, and undoing that, can reach a member
    /// outside their sections.
    pub(super) fn hides(&self, store: &dyn Store, change: &Change) -> Result<bool> {
        let reaches_team = self.undoes.is_some() || matches!(change.after, NewGrade::Cleared(_));
        Ok(reaches_team && !self.access.sees_user(store, &change.user_id)?)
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
            Self::Grade(grade) | Self::Curved(grade) | Self::Restored { grade, .. } => Some(grade),
            Self::Cleared(grade) => grade.as_deref(),
            Self::Removed => None,
        }
    }

    pub(crate) fn score(&self) -> Option<i64> {
        self.grade().map(grade::score)
    }
}
