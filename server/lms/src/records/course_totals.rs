//! Calculates course grades. The published assignments, groups and grading policy are read once and reused for every
//! student. `lectern-grading` does the arithmetic.

use lectern_grading::contract::{self, AssignmentInfo};
use lectern_grading::results::{CourseGrade, CourseRules, Prerequisite};
use lectern_grading::{Mark, Percent, Plan, Totals};
use lectern_proto::internal::v1::{AssignmentRecord, FinalGradeRecord};
use lectern_proto::v1::{
    Admission, AssignmentGroup, CourseTotal, ExplainCourseGradeResponse, GradingPolicy, GroupTotal,
};

use crate::records::assignment::{self, points_possible};
use crate::records::gradebook_rows::Row;
use crate::records::{anonymous, audience, final_grade, group, policy};
use crate::store::refusal::Result;
use crate::store::{Store, StoreResult};

/// The inputs to a course's grade calculation: its assignments, groups and grading policy.
pub(crate) struct Ledger {
    /// The published assignments, oldest first.
    pub assignments: Vec<AssignmentRecord>,
    /// The assignment groups, oldest first.
    pub groups: Vec<AssignmentGroup>,
    /// The course's grading policy.
    pub policy: GradingPolicy,
    /// The compiled columns, result table and scheme.
    pub rules: CourseRules,
    plan: Plan,
}

impl Ledger {
    /// Reads the course's published assignments, groups and grading policy.
    pub(crate) fn open(store: &dyn Store, course_id: &str) -> Result<Self> {
        let assignments = assignment::published_assignments(store, course_id)?;
        let groups = group::list(store, course_id)?;
        let policy = policy::read(store, course_id)?.policy.unwrap_or_default();
        let infos: Vec<AssignmentInfo<'_>> = assignments.iter().map(assignment_info).collect();
        let rules = CourseRules::new(&policy, &groups, &infos);
        let plan = contract::plan(&groups, infos.into_iter());
        Ok(Self { assignments, groups, policy, rules, plan })
    }

    /// Reads a student's gradebook row. An assignment is marked as excused if it is for other sections, or if the
    /// student's section is excused from it.
    pub(crate) fn row(&self, store: &dyn Store, course_id: &str, user_id: &str) -> StoreResult<Row> {
        audience::row(store, course_id, &self.assignments, user_id)
    }

    /// Returns a student's mark for each assignment. Anonymously graded work counts as not done, because a total would
    /// otherwise reveal whose work is whose.
    pub(crate) fn marks(&self, row: &Row, posted_only: bool) -> Vec<Mark> {
        let mark = |assignment: &AssignmentRecord| {
            let cell = row.cell(assignment.number);
            if anonymous::is_active(assignment) && !(posted_only && cell.posted) {
                Mark { excused: cell.excused, ..Mark::default() }
            } else {
                cell.mark(posted_only)
            }
        };
        self.assignments.iter().map(mark).collect()
    }

    /// Calculates a student's totals from their marks, one for each assignment.
    pub(crate) fn totals(&mut self, marks: &[Mark]) -> Totals {
        self.plan.totals(marks)
    }

    /// Returns the total for each group. Ungrouped assignments come last, under an empty group id.
    pub(crate) fn group_totals(&self, totals: &Totals) -> Vec<GroupTotal> {
        contract::group_totals(&self.groups, totals)
    }

    /// Returns the current and final grade, applying the final grade override if there is one.
    pub(crate) fn total(&self, totals: &Totals, final_override: Option<FinalGradeRecord>) -> CourseTotal {
        self.grade(totals, final_override).total
    }

    /// Like [`Self::total`], but also returns the values of the calculated columns.
    pub(crate) fn grade(&self, totals: &Totals, final_override: Option<FinalGradeRecord>) -> CourseGrade {
        let final_override = final_override.unwrap_or_default();
        let grade = self.rules.grade(totals, final_override.percent.map(Percent));
        CourseGrade { total: final_grade::relabel(grade.total, final_override, grade.is_lowest), ..grade }
    }

    /// Explains a course grade. `open` holds the indexes of the assignments that can still get a score.
    pub(crate) fn explain(&mut self, marks: &[Mark], open: &[usize]) -> ExplainCourseGradeResponse {
        self.rules.explain(&mut self.plan, marks, open)
    }

    /// Decides whether a student's marks meet a prerequisite.
    pub(crate) fn admission(&mut self, prerequisite: &Prerequisite, marks: &[Mark]) -> Admission {
        self.rules.admission(&mut self.plan, prerequisite, marks)
    }
}

/// Returns the properties of an assignment that affect the course grade.
pub(crate) fn assignment_info(assignment: &AssignmentRecord) -> AssignmentInfo<'_> {
    AssignmentInfo {
        assignment_id: &assignment.assignment_id,
        slug: &assignment.slug,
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
