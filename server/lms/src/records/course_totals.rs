//! Calculates course grades. The published assignments, groups and grading policy are read once and reused for every
//! student. `lectern-grading` does the arithmetic.

use lectern_grading::results::{CourseGrade, CourseRules, OpenWork, Prerequisite};
use lectern_grading::{Edition, Mark, Percent, Plan, Totals, contract};
use lectern_proto::internal::v1::{AssignmentRecord, FinalGradeRecord};
use lectern_proto::v1::{
    Admission, AssignmentGroup, CourseTotal, ExplainCourseGradeResponse, GradingPolicy, GroupTotal,
};

use crate::records::assignment::{self, points_possible};
use crate::records::gradebook_rows::Row;
use crate::records::outline::StoredOutline;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, audience, dates, final_grade, lateness, make_ups, submission};
use crate::store::prelude::*;
use crate::store::refusal::Result;
use crate::store::{Store, StoreExt, StoreResult, tables};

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
    pub edition: Edition,
    plan: Plan,
}

impl Ledger {
    /// Reads the course's published assignments, groups and grading policy.
    pub(crate) fn open(store: &dyn Store, course_id: &CourseId) -> Result<Self> {
        Ok(Self::of(StoredOutline::read(store, course_id)?))
    }

    pub(crate) fn of(course: StoredOutline) -> Self {
        let (rules, plan) = {
            let outline = course.outline();
            (CourseRules::of(&course.policy, &outline), outline.plan())
        };

        let StoredOutline { policy, groups, mut assignments, edition, .. } = course;
        assignments.retain(assignment::is_published);
        Self { assignments, groups, policy, rules, edition, plan }
    }

    /// Reads a student's gradebook row. An assignment is marked as excused if it is for other sections, or if the
    /// student's section is excused from it.
    pub(crate) fn row(&self, store: &dyn Store, course_id: &CourseId, user_id: &UserId) -> StoreResult<Row> {
        let mut row = audience::row(store, course_id, &self.assignments, user_id)?;
        if !self.rules.reads_done() || self.edition == Edition::Level10 {
            return Ok(row);
        }

        for assignment in &self.assignments {
            let mut cell = row.cell(assignment.number);
            if cell.attempts == 0 && cell.score.is_some() {
                cell.context.not_done = is_not_done(store, assignment, user_id)?;
            } else if cell.attempts > 1 && !cell.posted && quiz::is_quiz(assignment) {
                let latest = submission::latest(store, assignment.id(), user_id)?;
                cell.context.latest_is_late = latest.as_ref().map(lateness::is_late);
            }
            row.set(assignment.number, cell);
        }
        Ok(row)
    }

    /// Returns a student's mark for each assignment. Anonymously graded work counts as not done, because a total would
    /// otherwise reveal whose work is whose.
    pub(crate) fn marks(&self, row: &Row, posted_only: bool) -> Vec<Mark> {
        let mark = |assignment: &AssignmentRecord| {
            let cell = row.cell(assignment.number);
            let mut mark = cell.mark(posted_only);
            mark.not_assigned &= self.edition == Edition::Current;
            if anonymous::is_active(assignment) && !(posted_only && cell.posted) {
                Mark { score: None, done: false, late: false, ..mark }
            } else {
                mark
            }
        };
        let mut marks: Vec<Mark> = self.assignments.iter().map(mark).collect();
        if self.edition == Edition::Current {
            make_ups::drop_replaced(&self.assignments, &mut marks);
        }
        marks
    }

    /// Calculates a student's totals from their marks, one for each assignment.
    pub(crate) fn totals(&mut self, marks: &[Mark]) -> Totals {
        self.plan.totals(marks)
    }

    /// Returns the total for each group. Ungrouped assignments come last, under an empty group id.
    pub(crate) fn group_totals(&self, totals: &Totals) -> Vec<GroupTotal> {
        let groups = contract::group_totals(&self.groups, totals).into_iter().zip(self.rules.group_usage());
        groups.map(|(total, usage)| GroupTotal { usage: (*usage).into(), ..total }).collect()
    }

    /// Returns the current and final grade, applying the final grade override if there is one.
    pub(crate) fn total(&self, totals: &Totals, final_override: Option<FinalGradeRecord>) -> CourseTotal {
        self.grade(totals, final_override).total
    }

    /// Like [`Self::total`], but also returns the values of the calculated columns.
    pub(crate) fn grade(&self, totals: &Totals, final_override: Option<FinalGradeRecord>) -> CourseGrade {
        let final_override = final_override.unwrap_or_default();
        let grade = self.rules.grade(totals, final_override.percent.map(Percent));
        final_grade::relabel(grade, final_override)
    }

    /// Explains a course grade.
    pub(crate) fn explain(&mut self, marks: &[Mark], open: &[OpenWork]) -> ExplainCourseGradeResponse {
        self.rules.explain(&mut self.plan, marks, open)
    }

    /// Decides whether a student's marks meet a prerequisite.
    pub(crate) fn admission(&mut self, prerequisite: &Prerequisite, marks: &[Mark]) -> Admission {
        self.rules.admission(&mut self.plan, prerequisite, marks)
    }
}

/// Returns true if the score of a student who submitted nothing stands for missing work or an absence. A 0 on paper
/// doesn't, because the student may have earned it.
fn is_not_done(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<bool> {
    let grade = store.get(tables::Grades, (assignment.id(), user_id))?.unwrap_or_default();
    let zero_is_missing = assignment.settings.as_ref().is_some_and(dates::takes_submissions)
        || (assignment::is_meeting(assignment) && points_possible(assignment) > 0);
    Ok(match grade.check_in {
        Some(check_in) => !check_in.present,
        None => grade.automatic || (grade.entered_score == 0 && zero_is_missing),
    })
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
