//! Compares a course's grades before and after previewed changes of rules, and counts the differences.

use std::cmp::Ordering;

use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord};
use lectern_proto::v1;
use lectern_proto::v1::rule_change::Request;

use crate::records::assignment::points_possible;
use crate::records::course_totals::Ledger;
use crate::records::gradebook_rows::{Cell, Row};
use crate::records::{anonymous, final_grade, grade};
use crate::store::prelude::*;

/// A course's grading data, either before or after the previewed rule changes.
struct State<'a> {
    store: &'a dyn Store,
    ledger: Ledger,
}

impl State<'_> {
    fn row(&self, student: &EnrollmentRecord) -> Result<Row> {
        Ok(self.ledger.row(self.store, student.course_id(), student.user_id())?)
    }

    fn total(&mut self, student: &EnrollmentRecord, row: &Row) -> Result<v1::CourseTotal> {
        let posted_only = false;
        let marks = self.ledger.marks(row, posted_only);
        let final_grade = final_grade::read(self.store, student.course_id(), student.user_id())?;
        Ok(self.ledger.total(self.store, student.course_id(), student.user_id(), &marks, final_grade)?)
    }
}

/// Compares students' grades before and after the changes.
pub(super) struct Comparison<'a> {
    before: State<'a>,
    after: State<'a>,
    columns: Vec<Column>,
    /// Whether to also report grades that were already frozen before the changes. A frozen grade keeps its score
    /// although the rules would lower it.
    counts_all_frozen: bool,
    response: v1::PreviewRuleChangesResponse,
}

impl<'a> Comparison<'a> {
    pub(super) fn new(
        before: &'a dyn Store,
        after: &'a dyn Store,
        course_id: &CourseId,
        changes: &[v1::RuleChange],
    ) -> Result<Self> {
        let before = State { store: before, ledger: Ledger::open(before, course_id)? };
        let after = State { store: after, ledger: Ledger::open(after, course_id)? };
        let columns = after.ledger.assignments.iter().map(|new| Column::new(new, &before.ledger)).collect();
        let counts_all_frozen =
            changes.iter().any(|change| matches!(change.request, Some(Request::RecalculateGrades(_))));

        Ok(Self { before, after, columns, counts_all_frozen, response: v1::PreviewRuleChangesResponse::default() })
    }

    /// Adds the changes to one student's scores, course grade and letter grade.
    pub(super) fn add(&mut self, student: &EnrollmentRecord) -> Result<()> {
        let old_row = self.before.row(student)?;
        let new_row = self.after.row(student)?;
        self.add_scores(student.user_id(), &old_row, &new_row)?;

        let old_total = self.before.total(student, &old_row)?;
        let new_total = self.after.total(student, &new_row)?;
        self.add_total(student.user_id(), &old_total, &new_total)?;
        self.add_letter(student.user_id(), old_total, new_total)
    }

    pub(super) fn into_response(self) -> v1::PreviewRuleChangesResponse {
        self.response
    }

    fn add_scores(&mut self, user_id: &UserId, old_row: &Row, new_row: &Row) -> Result<()> {
        let store = self.after.store;
        let response = &mut self.response;

        for column in &self.columns {
            let old = old_row.cell(column.assignment.number);
            let new = new_row.cell(column.assignment.number);
            let direction = column.direction(old, new);
            let is_frozen = new.frozen && (!old.frozen || self.counts_all_frozen);

            response.typed_scores += u32::from(column.leaves_score_unscaled(store, user_id)?);
            response.up += u32::from(direction.is_gt());
            response.down += u32::from(direction.is_lt());
            response.posted_down += u32::from(direction.is_lt() && old.posted);
            response.frozen += u32::from(is_frozen);

            if new.excused && !old.excused && old.score > Some(0) && !anonymous::is_active(&column.assignment) {
                response.warnings.push(v1::ScoreWarning {
                    kind: v1::ScoreWarningKind::Excused.into(),
                    student: Some(lookup::person(store, user_id)?),
                    assignment_slug: column.assignment.slug.clone(),
                    unused_score: old.score,
                    ..v1::ScoreWarning::default()
                });
            }

            // Anonymous work is counted, but never listed.
            if (direction.is_ne() || is_frozen) && !anonymous::is_active(&column.assignment) {
                response.scores.push(v1::ScoreChange {
                    student: Some(lookup::person(store, user_id)?),
                    assignment_slug: column.assignment.slug.clone(),
                    before: old.score,
                    after: new.score,
                    possible_before: column.possible_before,
                    possible_after: column.possible_after,
                    posted: old.posted || new.posted,
                    frozen: is_frozen,
                });
            }
        }
        Ok(())
    }

    /// Reports a change of the current grade, or else one of the final grade. Neither includes anonymous work.
    fn add_total(&mut self, user_id: &UserId, old: &v1::CourseTotal, new: &v1::CourseTotal) -> Result<()> {
        let is_final = old.current == new.current;
        let (before, after) = if is_final { (old.r#final, new.r#final) } else { (old.current, new.current) };
        if before == after {
            return Ok(());
        }

        self.response.total_changes.push(v1::TotalChange {
            student: Some(lookup::person(self.after.store, user_id)?),
            before,
            after,
            is_final,
            before_is_calculated: old.is_score,
            after_is_calculated: new.is_score,
        });
        Ok(())
    }

    /// Reports a change of the current letter grade, or else one of the final letter grade.
    fn add_letter(&mut self, user_id: &UserId, old: v1::CourseTotal, new: v1::CourseTotal) -> Result<()> {
        let mut change = if old.current_level != new.current_level {
            v1::LetterChange { student: None, before: old.current_level, after: new.current_level }
        } else if old.final_level != new.final_level {
            v1::LetterChange { student: None, before: old.final_level, after: new.final_level }
        } else {
            return Ok(());
        };

        change.student = Some(lookup::person(self.after.store, user_id)?);
        self.response.letters += 1;
        self.response.letter_changes.push(change);
        Ok(())
    }
}

/// An assignment that is published once the changes are applied.
struct Column {
    assignment: AssignmentRecord,
    possible_before: i64,
    possible_after: i64,
}

impl Column {
    fn new(assignment: &AssignmentRecord, before: &Ledger) -> Self {
        let old = before.assignments.iter().find(|old| old.number == assignment.number);
        Self {
            assignment: assignment.clone(),
            possible_before: points_possible(old.unwrap_or(assignment)),
            possible_after: points_possible(assignment),
        }
    }

    /// Returns true if the points possible change, and the student has a typed score that doesn't follow them.
    fn leaves_score_unscaled(&self, store: &dyn Store, user_id: &UserId) -> Result<bool> {
        // A rubric scales typed scores itself.
        if self.possible_before == self.possible_after || self.assignment.rubric {
            return Ok(false);
        }

        let Some(grade) = grade::grade(store, self.assignment.id(), user_id)? else { return Ok(false) };
        Ok(grade::is_typed(&self.assignment, &grade))
    }

    /// Returns whether a score rises or falls. If the work becomes missing, the score counts as falling.
    fn direction(&self, old: Cell, new: Cell) -> Ordering {
        match (old.score, new.score) {
            (None, None) => Ordering::Equal,
            (None, Some(_)) if new.graded_attempt == 0 => Ordering::Less,
            (Some(_), None) if old.graded_attempt > 0 => Ordering::Less,
            (None, Some(_)) | (Some(_), None) => Ordering::Greater,
            (Some(before), Some(after)) => self.compare_shares(before, after),
        }
    }

    /// Compares the score `after` with the score `before`, each as a fraction of its points possible.
    fn compare_shares(&self, before: i64, after: i64) -> Ordering {
        if self.possible_before == self.possible_after || self.possible_before == 0 {
            return after.cmp(&before);
        }

        // Cross-multiply, and ignore a difference that rounding on the scale with fewer points could explain.
        let scaled_after = i128::from(after) * i128::from(self.possible_before);
        let scaled_before = i128::from(before) * i128::from(self.possible_after);
        let rounding = i128::from(self.possible_before.max(self.possible_after));
        if (scaled_after - scaled_before).abs() <= rounding {
            return Ordering::Equal;
        }
        scaled_after.cmp(&scaled_before)
    }
}
