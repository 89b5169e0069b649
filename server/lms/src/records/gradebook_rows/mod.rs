//! Gradebook rows. Each row stores one student's status for all assignments of a course in a single value.
//!
//! A large course's gradebook has a million cells. Reading the grade, the attempt and the grading queue entry for each
//! cell would be too slow. So every command that changes one of those records also updates the student's row.
//!
//! Rows don't store anything that depends on the clock or on dates, such as whether work is missing.

use lectern_grading::Mark;
use lectern_proto::internal::v1::{GradeRecord, GradebookRowRecord};

use crate::records::grade;
use crate::store::StoreError;
use crate::store::prelude::*;

const GRADED: u32 = 1;
const POSTED: u32 = 2;
const LATE: u32 = 4;
const NEEDS_GRADING: u32 = 8;
const EXCUSED: u32 = 16;
const LATE_WAIVED: u32 = 32;
const FROZEN: u32 = 64;
const WANTS_LATE_DAYS: u32 = 128;
const PAID_ON_TIME: u32 = 256;
const MISSING: u32 = 512;

/// A student's status for one assignment.
#[allow(clippy::struct_excessive_bools, reason = "independent flags, each stored as one bit")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cell {
    /// The score after the late deduction, or `None` if there is no grade.
    pub score: Option<i64>,
    pub posted: bool,
    /// Whether the attempt that counts is late.
    pub late: bool,
    pub needs_grading: bool,
    pub excused: bool,
    /// Whether the late deduction for the graded attempt is waived.
    pub late_waived: bool,
    /// Whether the grade is marked as frozen.
    pub frozen: bool,
    /// Whether any eligible attempt would spend late days if it were the attempt that counts.
    pub wants_late_days: bool,
    /// Whether the work is late, but its late days make it count as on time.
    pub paid_on_time: bool,
    /// Whether the score is for missing work. Never set for a grade from before release 0.3.
    pub missing: bool,
    pub attempts: u32,
    pub graded_attempt: u32,
    pub grade_revision: u64,
    /// The number of late days spent on the attempt that counts.
    pub late_days: u32,
    pub context: CellContext,
}

/// What a cell depends on, but doesn't store. `Ledger::row` fills it in.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct CellContext {
    /// Whether the assignment is only for other students.
    pub not_assigned: bool,
    /// Whether the student doesn't see the assignment.
    pub not_shown: bool,
    /// Whether the score records that the student didn't do the work, or didn't come.
    pub not_done: bool,
    /// Whether the latest attempt is late, if the attempt that counts would give away a hidden score.
    pub latest_is_late: Option<bool>,
}

impl Cell {
    /// Returns true if `late_days` count against an allowance. Waived lateness is free, unless a newer attempt is
    /// waiting for a grade.
    pub(crate) fn spends_late_days(&self) -> bool {
        self.late_days > 0 && !self.excused && (!self.late_waived || self.needs_grading)
    }

    /// Returns what the cell contributes to the course grade. With `posted_only`, a hidden score is left out.
    pub(crate) fn mark(&self, posted_only: bool) -> Mark {
        let score = self.score.filter(|_| self.posted || !posted_only);
        let not_assigned = if posted_only { self.context.not_shown } else { self.context.not_assigned };
        Mark {
            score,
            excused: self.excused || not_assigned,
            not_assigned,
            done: self.attempts > 0 || (score.is_some() && !self.missing && !self.context.not_done),
            late: self.context.latest_is_late.filter(|_| posted_only).unwrap_or(self.late && !self.paid_on_time),
        }
    }

    /// Updates the cell after a grade was set, posted or hidden.
    pub(crate) fn set_grade(&mut self, grade: &GradeRecord) {
        self.score = Some(grade::score(grade));
        self.posted = grade.posted;
        self.late_waived = grade.late_waived;
        self.frozen = grade.is_frozen;
        self.missing = grade.automatic && grade.attempt == 0;
        self.graded_attempt = grade.attempt;
        self.grade_revision = grade.revision;
    }

    pub(crate) fn clear_grade(&mut self) {
        *self = Self { score: None, posted: false, late_waived: false, graded_attempt: 0, grade_revision: 0, ..*self };
        (self.frozen, self.missing) = (false, false);
    }
}

/// A student's cells, sorted by assignment number. An assignment without an entry has the default cell.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Row(Vec<(u32, Cell)>);

impl Row {
    /// Reads a student's row. Returns an empty row if none is stored.
    pub(crate) fn read(store: &dyn Store, course_id: &CourseId, user_id: &UserId) -> StoreResult<Self> {
        let record = store.get(tables::GradebookRows, (course_id, user_id))?;
        record.map_or_else(|| Ok(Self::default()), |record| Self::from_record(&record))
    }

    pub(crate) fn from_record(record: &GradebookRowRecord) -> StoreResult<Self> {
        let GradebookRowRecord { numbers, flags, scores, attempts, graded_attempts, grade_revisions, late_days } =
            record;
        let lengths =
            [flags.len(), scores.len(), attempts.len(), graded_attempts.len(), grade_revisions.len(), late_days.len()];
        if lengths.iter().any(|length| *length != numbers.len()) {
            let problem = "its lists differ in length".to_owned();
            return Err(StoreError::Damaged { table: Table::GradebookRows, problem });
        }
        let cell = |at: usize| Cell {
            score: (flags[at] & GRADED != 0).then_some(scores[at]),
            posted: flags[at] & POSTED != 0,
            late: flags[at] & LATE != 0,
            needs_grading: flags[at] & NEEDS_GRADING != 0,
            excused: flags[at] & EXCUSED != 0,
            late_waived: flags[at] & LATE_WAIVED != 0,
            frozen: flags[at] & FROZEN != 0,
            wants_late_days: flags[at] & WANTS_LATE_DAYS != 0,
            paid_on_time: flags[at] & PAID_ON_TIME != 0,
            missing: flags[at] & MISSING != 0,
            attempts: attempts[at],
            graded_attempt: graded_attempts[at],
            grade_revision: grade_revisions[at],
            late_days: late_days[at],
            context: CellContext::default(),
        };
        Ok(Self(numbers.iter().enumerate().map(|(at, number)| (*number, cell(at))).collect()))
    }

    pub(crate) fn to_record(&self) -> GradebookRowRecord {
        let mut record = GradebookRowRecord::default();
        for (number, cell) in &self.0 {
            let bits = [
                (cell.score.is_some(), GRADED),
                (cell.posted, POSTED),
                (cell.late, LATE),
                (cell.needs_grading, NEEDS_GRADING),
                (cell.excused, EXCUSED),
                (cell.late_waived, LATE_WAIVED),
                (cell.frozen, FROZEN),
                (cell.wants_late_days, WANTS_LATE_DAYS),
                (cell.paid_on_time, PAID_ON_TIME),
                (cell.missing, MISSING),
            ];
            record.numbers.push(*number);
            record.flags.push(bits.into_iter().filter(|(set, _)| *set).map(|(_, bit)| bit).sum());
            record.scores.push(cell.score.unwrap_or(0));
            record.attempts.push(cell.attempts);
            record.graded_attempts.push(cell.graded_attempt);
            record.grade_revisions.push(cell.grade_revision);
            record.late_days.push(cell.late_days);
        }
        record
    }

    /// Returns the cell for the given assignment number.
    pub(crate) fn cell(&self, number: u32) -> Cell {
        self.0.binary_search_by_key(&number, |(number, _)| *number).map_or_else(|_| Cell::default(), |at| self.0[at].1)
    }

    /// Returns the stored cells with their assignment numbers.
    pub(crate) fn cells(&self) -> impl Iterator<Item = (u32, Cell)> + '_ {
        self.0.iter().copied()
    }

    pub(crate) fn set(&mut self, number: u32, cell: Cell) {
        match self.0.binary_search_by_key(&number, |(number, _)| *number) {
            Ok(at) => self.0[at].1 = cell,
            Err(at) => self.0.insert(at, (number, cell)),
        }
    }

    /// Applies `update` to one cell and returns the row as a record to store.
    pub(crate) fn with_updated_cell(mut self, number: u32, update: impl FnOnce(&mut Cell)) -> GradebookRowRecord {
        let mut cell = self.cell(number);
        update(&mut cell);
        self.set(number, cell);
        self.to_record()
    }
}

#[cfg(test)]
mod tests;
