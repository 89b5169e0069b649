//! Calculates course grades. The published assignments, groups and grading policy are read once and reused for every
//! student. `lectern-grading` does the arithmetic.
//!
//! Completing a course stores its grades (`rules/grade_review.rs`). A stored grade replaces the calculated one for as
//! long as the student's scores and the course's grading rules stay the same, whatever a later release would calculate.

use lectern_grading::contract::Outline;
use lectern_grading::results::{CourseRules, OpenWork, Prerequisite};
use lectern_grading::{Edition, Mark, Percent, Plan, Totals, contract, earn_back, late_rule};
use lectern_proto::internal::v1::{
    AssignmentRecord, CalculatedColumnRecord, CourseGradeRecord, FinalGradeRecord, FormulaBindings,
};
use lectern_proto::v1::{
    Admission, AssignmentGroup, AssignmentGroupSettings, CalculatedValue, CourseTotal, ExplainCourseGradeResponse,
    GradingPolicy, GroupTotal,
};
use prost::Message as _;

use crate::records::assignment::{self, points_possible};
use crate::records::gradebook_rows::Row;
use crate::records::outline::StoredOutline;
use crate::records::quizzes::quiz;
use crate::records::{anonymous, audience, dates, final_grade, lateness, make_ups, submission};
use crate::store::prelude::*;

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
    /// Which assignments the formulas' names, pairs and weights stand for.
    bindings: FormulaBindings,
    edition: Edition,
    plan: Plan,
}

impl Ledger {
    /// Reads the course's published assignments, groups and grading policy.
    pub(crate) fn open(store: &dyn Store, course_id: &CourseId) -> Result<Self> {
        Ok(Self::of(StoredOutline::read(store, course_id)?))
    }

    pub(crate) fn of(course: StoredOutline) -> Self {
        let (rules, plan, bindings) = {
            let outline = Outline { edition: course.edition, ..course.outline() };
            let rules = CourseRules::of(&course.policy, &outline);
            let plan = rules.plan(&outline);
            (rules, plan, outline.bindings)
        };

        let StoredOutline { policy, groups, mut assignments, edition, .. } = course;
        assignments.retain(assignment::is_published);
        Self { assignments, groups, policy, rules, bindings, edition, plan }
    }

    /// Returns true if the assignment's late rule lets students earn back points. It reads no row.
    pub(crate) fn allows_earning_back(&self, assignment: &AssignmentRecord) -> bool {
        let group = self.groups.iter().find(|group| group.group_id == assignment::group_id(assignment));
        let group = group.and_then(|group| group.settings.as_ref());
        earn_back::of(&late_rule::resolve(&self.policy, group, assignment.settings.as_ref())).is_some()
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
            mark.not_assigned &= self.edition != Edition::Level10;
            if anonymous::is_active(assignment) && !(posted_only && cell.posted) {
                Mark { score: None, done: false, late: false, ..mark }
            } else {
                mark
            }
        };
        let mut marks: Vec<Mark> = self.assignments.iter().map(mark).collect();
        if self.edition != Edition::Level10 {
            make_ups::drop_replaced(&self.assignments, &mut marks);
        }
        marks
    }

    /// Returns a student's course grade for `marks`, one for each assignment. That is the stored grade if there is one
    /// for these marks. `final_override` is applied if it is given.
    pub(crate) fn grade(
        &mut self,
        store: &dyn Store,
        course_id: &CourseId,
        user_id: &UserId,
        marks: &[Mark],
        final_override: Option<FinalGradeRecord>,
    ) -> StoreResult<CourseGradeRecord> {
        let final_override = final_override.unwrap_or_default();
        let stored = final_grade::read(store, course_id, user_id)?.unwrap_or_default().stored;
        if !stored.is_empty() {
            let digest = self.inputs_digest(marks, &final_override);
            if let Some(mut grade) = stored.into_iter().find(|grade| grade.inputs_digest == digest) {
                grade.total.get_or_insert_default().override_revision = final_override.revision;
                return Ok(grade);
            }
        }
        Ok(self.calculate(marks, final_override))
    }

    /// Like [`Self::grade`], but returns only the current and the final grade.
    pub(crate) fn total(
        &mut self,
        store: &dyn Store,
        course_id: &CourseId,
        user_id: &UserId,
        marks: &[Mark],
        final_override: Option<FinalGradeRecord>,
    ) -> StoreResult<CourseTotal> {
        Ok(self.grade(store, course_id, user_id, marks, final_override)?.total.unwrap_or_default())
    }

    /// Calculates a course grade, and ignores the stored ones. To show a student's grade, use [`Self::grade`].
    pub(crate) fn calculate(&mut self, marks: &[Mark], final_override: FinalGradeRecord) -> CourseGradeRecord {
        let totals = self.plan.totals(marks);
        let grade = self.rules.grade(&totals, final_override.percent.map(Percent));
        let grade = final_grade::relabel(grade, final_override);

        let columns = self.rules.column_names().into_iter().zip(grade.columns);
        CourseGradeRecord {
            inputs_digest: Vec::new(),
            total: Some(grade.total),
            groups: self.group_totals(&totals),
            columns: columns.map(|(name, value)| CalculatedColumnRecord { name, value: Some(value) }).collect(),
            dropped: self.dropped_numbers(&totals.dropped),
            dropped_in_final: self.dropped_numbers(&totals.dropped_in_final),
        }
    }

    /// Returns the total for each group. Ungrouped assignments come last, under an empty group id.
    fn group_totals(&self, totals: &Totals) -> Vec<GroupTotal> {
        let groups = contract::group_totals(&self.groups, totals).into_iter().zip(self.rules.group_usage());
        groups.map(|(total, usage)| GroupTotal { usage: (*usage).into(), ..total }).collect()
    }

    fn dropped_numbers(&self, is_dropped: &[bool]) -> Vec<u32> {
        let dropped = (0..is_dropped.len()).filter(|index| is_dropped[*index] && self.rules.applies_drops(*index));
        dropped.map(|index| self.assignments[index].number).collect()
    }

    /// Returns a grade's value for each calculated column that the gradebook shows.
    pub(crate) fn column_values(&self, grade: &CourseGradeRecord) -> Vec<CalculatedValue> {
        let value = |name: String| grade.columns.iter().find(|column| column.name == name)?.value.clone();
        self.rules.column_names().into_iter().map(|name| value(name).unwrap_or_default()).collect()
    }

    /// Hashes everything that the staff can change about a student's course grade.
    ///
    /// Stored grades are found by this hash, so a release must never change it for the same inputs.
    pub(crate) fn inputs_digest(&self, marks: &[Mark], final_override: &FinalGradeRecord) -> Vec<u8> {
        let policy = GradingPolicy {
            levels: self.policy.levels.clone(),
            columns: self.policy.columns.clone(),
            results: self.policy.results.clone(),
            show_points: self.policy.show_points,
            ..GradingPolicy::default()
        };
        let final_override = FinalGradeRecord {
            percent: final_override.percent,
            label: final_override.label.clone(),
            levels: final_override.levels.clone(),
            ..FinalGradeRecord::default()
        };
        let mut hasher = blake3::Hasher::new();
        hasher.update(&policy.encode_length_delimited_to_vec());
        hasher.update(&self.bindings.encode_length_delimited_to_vec());
        hasher.update(&final_override.encode_length_delimited_to_vec());

        for group in &self.groups {
            let settings =
                AssignmentGroupSettings { name: String::new(), ..group.settings.clone().unwrap_or_default() };
            hasher.update(group.group_id.as_bytes());
            hasher.update(&settings.encode_length_delimited_to_vec());
        }

        // Work for other students, such as the make-up for an Incomplete, changes nothing for this one.
        let reads_done = self.rules.reads_done();
        for (assignment, mark) in self.assignments.iter().zip(marks).filter(|(_, mark)| !mark.not_assigned) {
            let flags = [mark.score.is_some(), mark.excused, reads_done && mark.done, reads_done && mark.late];
            hasher.update(assignment.assignment_id.as_bytes());
            hasher.update(&flags.map(u8::from));
            hasher.update(&mark.score.unwrap_or(0).to_be_bytes());
            hasher.update(&points_possible(assignment).to_be_bytes());
            hasher.update(assignment::group_id(assignment).as_bytes());
        }
        hasher.finalize().as_bytes().to_vec()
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
pub(crate) fn sums(grade: &CourseGradeRecord) -> (i64, i64, i64, i64) {
    grade.groups.iter().fold((0, 0, 0, 0), |sum, group| {
        (
            sum.0 + group.current_score,
            sum.1 + group.current_possible,
            sum.2 + group.final_score,
            sum.3 + group.final_possible,
        )
    })
}
