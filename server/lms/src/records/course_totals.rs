//! Calculates course grades. The published assignments, groups and grading policy are read once and reused for every
//! student. `lectern-grading` does the arithmetic.

use lectern_grading::contract::{self, AssignmentInfo};
use lectern_grading::{Mark, Percent, Plan, Scheme, Totals};
use lectern_proto::internal::v1::{AssignmentRecord, FinalGradeRecord};
use lectern_proto::v1::{AssignmentGroup, CourseTotal, GradingPolicy, GroupTotal};

use crate::records::assignment::{self, points_possible};
use crate::records::{final_grade, group, policy};
use crate::store::Store;
use crate::store::refusal::Result;

/// The inputs to a course's grade calculation: its assignments, groups and grading policy.
pub(crate) struct Ledger {
    /// The published assignments, oldest first.
    pub assignments: Vec<AssignmentRecord>,
    /// The assignment groups, oldest first.
    pub groups: Vec<AssignmentGroup>,
    /// The course's grading policy.
    pub policy: GradingPolicy,
    scheme: Scheme,
    plan: Plan,
}

impl Ledger {
    /// Reads the course's published assignments, groups and grading policy.
    pub(crate) fn open(store: &dyn Store, course_id: &str) -> Result<Self> {
        let assignments = assignment::published_assignments(store, course_id)?;
        let groups = group::list(store, course_id)?;
        let policy = policy::read(store, course_id)?.policy.unwrap_or_default();
        let scheme = contract::scheme(&policy).unwrap_or_default();
        let plan = contract::plan(&groups, assignments.iter().map(counting));
        Ok(Self { assignments, groups, policy, scheme, plan })
    }

    /// Calculates a student's totals from their marks, one for each assignment.
    pub(crate) fn totals(&mut self, marks: &[Mark]) -> Totals {
        self.plan.totals(marks)
    }

    /// Returns the total for each group. Ungrouped assignments come last, under an empty group id.
    pub(crate) fn group_totals(&self, totals: &Totals) -> Vec<GroupTotal> {
        contract::group_totals(&self.groups, totals)
    }

    /// Returns the course percentages and their letter grades, applying the final grade override if there is one.
    pub(crate) fn total(&self, totals: &Totals, final_override: Option<FinalGradeRecord>) -> CourseTotal {
        let final_override = final_override.unwrap_or_default();
        let total = contract::total(&self.scheme, totals, final_override.percent.map(Percent));
        final_grade::relabel(total, final_override)
    }
}

fn counting(assignment: &AssignmentRecord) -> AssignmentInfo<'_> {
    AssignmentInfo {
        assignment_id: &assignment.assignment_id,
        group_id: assignment::group_id(assignment),
        possible: points_possible(assignment),
    }
}

/// Returns the unweighted sums over all groups, as `(current score, current possible, final score, final possible)`.
pub(crate) fn sums(totals: &Totals) -> (i64, i64, i64, i64) {
    totals.course.groups.iter().fold((0, 0, 0, 0), |sum, group| {
        (
            sum.0 + group.current.score,
            sum.1 + group.current.possible,
            sum.2 + group.r#final.score,
            sum.3 + group.r#final.possible,
        )
    })
}
