//! Every stored score of the course, including those that anonymous grading hides from all readers.
//!
//! The law of agreement checks that the public reads show the same scores.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use lectern_grading::curve::CENT;
use lectern_grading::points;
use lectern_lms::Table;
use lectern_proto::internal::v1::{
    AssignmentRecord, CurvesRecord, EnrollmentRecord, GradeRecord, MarkingRecord, SubmissionRecord, TeamRecord,
};
use lectern_proto::v1::{AssignmentSettings, EnrollmentState, EnrollmentType, SubmissionType};

use crate::class::{LIMITED_TA, Name, STUDENTS};
use crate::draw::syllabus;
use crate::term::Term;

/// One student's work on one assignment.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Cell {
    pub assignment: Name,
    pub user: Name,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    Typed,
    Rubric,
    /// A regrade that a correction can raise further.
    Minimum,
    Tests,
    /// A quiz, or the points for submitting.
    Automatic,
    Missing,
    Attendance,
}

#[allow(clippy::struct_excessive_bools, reason = "independent facts about a grade")]
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Grade {
    pub score: i64,
    /// The score before the late deduction.
    pub entered: i64,
    /// What curves add. `entered` includes it.
    pub curved: i64,
    pub possible: i64,
    pub attempt: u32,
    pub origin: Origin,
    pub posted: bool,
    pub frozen: bool,
    pub waived: bool,
    /// True if a team member was graded individually.
    pub own: bool,
}

/// A cell whose grade differs between two terms.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Difference {
    pub cell: Cell,
    pub old: Option<Grade>,
    pub new: Option<Grade>,
}

pub(crate) struct Book {
    pub assignments: BTreeMap<Name, AssignmentRecord>,
    pub grades: BTreeMap<Cell, Grade>,
}

impl Book {
    /// The tables that a book is read from.
    pub const TABLES: [Table; 2] = [Table::Assignments, Table::Grades];

    pub fn read(term: &Term) -> Self {
        let mut book = Self { assignments: BTreeMap::new(), grades: BTreeMap::new() };
        for record in term.records::<AssignmentRecord>(Table::Assignments, &[&term.ids.course]) {
            let Some(assignment) = syllabus::slug(&record.slug).filter(|_| !record.deleted) else { continue };
            let possible = record.settings.as_ref().map_or(0, |it| it.points_possible);
            for grade in term.records::<GradeRecord>(Table::Grades, &[&record.assignment_id]) {
                let user = term.ids.student(&grade.user_id).expect("only students have grades");
                book.grades.insert(Cell { assignment, user }, Grade::new(&grade, possible));
            }
            book.assignments.insert(assignment, record);
        }
        book
    }
}

impl Grade {
    fn new(record: &GradeRecord, possible: i64) -> Self {
        let origin = match record {
            GradeRecord { automatic: true, attempt: 0, .. } => Origin::Missing,
            GradeRecord { automatic: true, .. } => Origin::Automatic,
            GradeRecord { by_rubric: true, .. } => Origin::Rubric,
            GradeRecord { minimum: Some(_), .. } => Origin::Minimum,
            GradeRecord { check_in: Some(_), .. } => Origin::Attendance,
            _ if record.grader_user_id.is_empty()
                && (record.adjusted_by_user_id.is_empty() || record.restored_revision.is_some()) =>
            {
                Origin::Tests
            }
            _ => Origin::Typed,
        };
        Self {
            score: record.entered_score - record.points_deducted,
            entered: record.entered_score,
            curved: record.curve_points,
            possible,
            attempt: record.attempt,
            origin,
            posted: record.posted,
            frozen: record.is_frozen,
            waived: record.late_waived,
            own: record.own,
        }
    }

    /// Returns the score before the late penalty and the curves.
    pub fn raw(self) -> i64 {
        self.entered - self.curved
    }

    /// Compares two scores as shares of their points, ignoring the rounding of the last digits.
    pub fn compare_share(self, other: Self) -> std::cmp::Ordering {
        if self.possible == other.possible || self.possible == 0 || other.possible == 0 {
            return self.score.cmp(&other.score);
        }
        let gap = self.score * other.possible - other.score * self.possible;
        (gap / (2 * self.possible.max(other.possible))).cmp(&0)
    }
}

impl Difference {
    /// Returns true if the scores differ. Scaling rounds curves and missing work, so those are compared to 0.01.
    pub fn changes_score(&self) -> bool {
        if let Some((old, new)) = self.old.zip(self.new)
            && (old.origin == Origin::Missing || old.curved != 0)
        {
            return (old.score - new.score).abs() >= CENT;
        }
        self.old.map(|it| it.score) != self.new.map(|it| it.score)
    }

    /// Returns true if the points changed, and the score missed its share only in the last digit.
    pub fn is_rounded(&self) -> bool {
        self.old.zip(self.new).is_some_and(|(old, new)| {
            new.compare_share(old).is_eq() && old.score * new.possible != new.score * old.possible
        })
    }

    /// Describes the kind of grade, so that different faults get different titles.
    pub fn kind(&self) -> String {
        let grade = self.old.or(self.new);
        grade.map_or_default(|it| format!("{}{:?}", if it.frozen { "frozen " } else { "" }, it.origin))
    }
}

impl Term {
    pub fn grade(&self, cell: Cell) -> Option<Grade> {
        self.book().grades.get(&cell).copied()
    }

    pub fn differences(&self, new: &Self) -> Vec<Difference> {
        if std::ptr::eq(self.book(), new.book()) {
            return Vec::new();
        }
        let added = new.book().grades.keys().filter(|cell| self.grade(**cell).is_none());
        let cells = self.book().grades.keys().chain(added);
        cells
            .map(|&cell| Difference { cell, old: self.grade(cell), new: new.grade(cell) })
            .filter(|it| it.old != it.new)
            .collect()
    }

    pub fn settings(&self, assignment: &str) -> Option<&AssignmentSettings> {
        self.book().assignments.get(assignment)?.settings.as_ref()
    }

    pub fn assignments(&self, keep: impl Fn(&AssignmentSettings) -> bool) -> Vec<Name> {
        self.book().assignments.keys().copied().filter(|slug| self.settings(slug).is_some_and(&keep)).collect()
    }

    pub fn takes(&self, assignment: &str, kind: SubmissionType) -> bool {
        self.settings(assignment).is_some_and(|it| it.submission_types.contains(&kind.into()))
    }

    pub fn is_anonymous(&self, assignment: &str) -> bool {
        self.settings(assignment).is_some_and(|it| it.anonymous_grading)
            && self.book().assignments[assignment].names_shown_at_ms.is_none()
    }

    pub fn has_curves(&self, assignment: Name) -> bool {
        let Some(record) = self.book().assignments.get(assignment) else { return false };
        !self.records::<CurvesRecord>(Table::Curves, &[&self.ids.course, &record.assignment_id]).is_empty()
    }

    pub fn is_team_work(&self, assignment: &str) -> bool {
        self.settings(assignment).is_some_and(|it| !it.team_set.is_empty())
    }

    /// Returns a cell's records in a table that is keyed by assignment and student.
    pub fn records_of<M: prost::Message + Default>(&self, table: Table, cell: Cell) -> Vec<M> {
        let Some(assignment) = self.book().assignments.get(cell.assignment) else { return Vec::new() };
        self.records(table, &[&assignment.assignment_id, &self.ids.users[cell.user]])
    }

    pub fn attempts(&self, cell: Cell) -> Vec<SubmissionRecord> {
        self.records_of(Table::Submissions, cell)
    }

    pub fn is_resubmission(&self, cell: Cell, attempt: u32) -> bool {
        self.attempts(cell).iter().any(|it| it.attempt == attempt && it.resubmission.is_some())
    }

    pub fn enrollment(&self, user: Name) -> Option<EnrollmentRecord> {
        self.records(Table::Enrollments, &[&self.ids.course, &self.ids.users[user]]).pop()
    }

    pub fn is_enrolled(&self, user: Name) -> bool {
        self.enrollment(user)
            .is_some_and(|it| it.state() == EnrollmentState::Active && it.r#type() == EnrollmentType::Student)
    }

    pub fn students(&self) -> Vec<Name> {
        STUDENTS.into_iter().filter(|user| self.is_enrolled(user)).collect()
    }

    /// Returns true if the student is in the section of the limited teaching assistant.
    pub fn is_in_section_a(&self, user: Name) -> bool {
        let limit = self.enrollment(LIMITED_TA).unwrap_or_default().only_section_ids;
        self.enrollment(user)
            .is_some_and(|it| it.more_section_ids.iter().chain([&it.section_id]).any(|id| limit.contains(id)))
    }

    /// Returns the student and those who made an attempt with them. Attempt 0 stands for work that is missing.
    pub fn coauthors(&self, cell: Cell, attempt: u32) -> Vec<Name> {
        if attempt == 0 && self.is_team_work(cell.assignment) {
            let team = |user| self.graded_team(Cell { user, ..cell }).unwrap_or_else(|| self.current_team(user));
            return team(cell.user).into_iter().filter(|other| team(other).contains(&cell.user)).collect();
        }
        let ids = self.attempts(cell).into_iter().filter(|it| it.attempt == attempt).flat_map(|it| it.member_user_ids);
        ids.filter_map(|id| self.ids.student(&id)).filter(|it| *it != cell.user).chain([cell.user]).collect()
    }

    /// Returns the team that was graded for work without a submission.
    pub fn graded_team(&self, cell: Cell) -> Option<Vec<Name>> {
        let graded = self.records_of::<GradeRecord>(Table::Grades, cell).into_iter().map(|it| it.member_user_ids);
        let marked = self.records_of::<MarkingRecord>(Table::Markings, cell).into_iter().map(|it| it.member_user_ids);
        let ids = graded.chain(marked).find(|ids| !ids.is_empty())?;
        Some(ids.iter().filter_map(|id| self.ids.student(id)).collect())
    }

    pub fn current_team(&self, user: Name) -> Vec<Name> {
        let mut teams = self.records::<TeamRecord>(Table::Teams, &[]).into_iter().map(|it| it.member_user_ids);
        let ids = teams.find(|ids| ids.contains(&self.ids.users[user]));
        ids.map_or(vec![user], |ids| ids.iter().filter_map(|id| self.ids.student(id)).collect())
    }

    /// Returns the student, their team, and everybody they have submitted or been graded with.
    pub fn teammates(&self, user: Name) -> BTreeSet<Name> {
        let teams = self.records::<TeamRecord>(Table::Teams, &[]).into_iter().map(|it| it.member_user_ids);
        let team_work = self.assignments(|it| !it.team_set.is_empty());
        let graded = team_work.iter().filter_map(|&assignment| self.graded_team(Cell { assignment, user })).flatten();
        let attempts = team_work.iter().copied().flat_map(|assignment| self.attempts(Cell { assignment, user }));
        let all = teams.chain(attempts.map(|it| it.member_user_ids)).filter(|ids| ids.contains(&self.ids.users[user]));
        all.flatten().filter_map(|id| self.ids.student(&id)).chain(graded).chain([user]).collect()
    }
}

impl fmt::Debug for Cell {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.assignment, self.user)
    }
}

impl fmt::Debug for Grade {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [score, possible, entered] = [self.score, self.possible, self.entered].map(points::format);
        write!(f, "{score} of {possible}, {:?} {entered}, attempt {}", self.origin, self.attempt)?;
        let flags = [(self.posted, "posted"), (self.frozen, "frozen"), (self.waived, "waived"), (self.own, "own")];
        flags.into_iter().filter(|(is_set, _)| *is_set).try_for_each(|(_, flag)| write!(f, ", {flag}"))
    }
}
