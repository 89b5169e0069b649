//! Things that several laws do to a copy of the term.

use lectern_lms::Table;
use lectern_proto::POINT;
use lectern_proto::internal::v1::{FinalGradeRecord, GradeRecord};
use lectern_proto::v1::{self, SubmissionType};

use crate::book::Cell;
use crate::class::{HOUR_MS, INSTRUCTOR, Name};
use crate::story::Step;
use crate::term::{Term, username};

/// A student's course grade.
#[derive(Debug, PartialEq)]
pub(super) struct Total {
    pub current: Option<i64>,
    pub last: Option<i64>,
    pub letters: [String; 2],
    pub has_problem: bool,
    /// Whether the formulas give no grade, because an assignment has no weight or a retake has no original.
    pub is_unpaired: bool,
}

/// The exception for [`Total::is_unpaired`].
pub(super) const UNPAIRED: &str =
    "a formula gives no grade while an assignment lacks its weight, or a retake its original";

/// The exception for [`Term::loses_stored_grade`].
pub(super) const STORED: &str =
    "a completed course's grade hides a formula's problem until the student's own work changes";

impl Total {
    pub fn of(total: Option<&v1::CourseTotal>) -> Self {
        let total = total.cloned().unwrap_or_default();
        Self {
            current: total.current,
            last: total.r#final,
            letters: [total.current_level, total.final_level],
            has_problem: !total.problem.is_empty(),
            is_unpaired: ["more assignments than", "the work that it replaces"]
                .iter()
                .any(|it| total.problem.contains(it)),
        }
    }
}

/// Returns each student's name, course grade and remaining allowances.
pub(super) fn standings(term: &Term) -> Vec<(String, Total, Vec<u32>)> {
    let balances = read!(term, INSTRUCTOR, list_allowances {}).unwrap_or_default().students;
    let gradebook = term.gradebook();
    let standing = |(row, balances): (&v1::GradebookRow, v1::StudentAllowances)| {
        let left = balances.allowances.iter().map(|it| it.left).collect();
        (username(row.student.as_ref()).to_owned(), Total::of(row.total.as_ref()), left)
    };
    gradebook.rows.iter().zip(balances).map(standing).collect()
}

impl Term {
    /// Plays a step on a copy.
    pub(super) fn after_step(&self, step: &Step) -> Option<Self> {
        let mut copy = self.clone();
        copy.now_ms += i64::from(step.wait_hours) * HOUR_MS;
        copy.after(step.who, step.body.clone())
    }

    /// Applies the current rules to frozen grades too.
    pub(super) fn thawed(&self) -> Option<Self> {
        self.with(command!(RecalculateGrades { lower: true }))
    }

    /// Returns true if a student has a grade from the course's completion, and only `changed` shows that the formulas
    /// now need another section's work.
    pub(super) fn loses_stored_grade(&self, changed: &Self, user: Name) -> bool {
        let records: Vec<FinalGradeRecord> =
            self.records(Table::FinalGrades, &[&self.ids.course, &self.ids.users[user]]);
        let needs_other_work = |term: &Self| {
            term.row(user).is_some_and(|row| row.calculated.iter().any(|it| it.problem.contains("needs work that")))
        };
        records.iter().any(|it| !it.stored.is_empty()) && !needs_other_work(self) && needs_other_work(changed)
    }

    pub(super) fn total(&self, user: Name) -> Option<Total> {
        Some(Total::of(self.row(user)?.total.as_ref()))
    }

    /// Submits now, unless the student has submitted or the work is done on paper.
    pub(super) fn submitted(&self, cell: Cell) -> Option<Self> {
        let Cell { assignment, user } = cell;
        let after = if !self.attempts(cell).is_empty() {
            self.clone()
        } else if self.takes(assignment, SubmissionType::Quiz) {
            self.later(1)
                .after(user, command!(StartQuizAttempt { assignment }))?
                .after(user, command!(FinishQuizAttempt { assignment }))?
        } else if assignment == crate::draw::timed::EXAM {
            self.later(1)
                .after(user, command!(StartQuizAttempt { assignment, timed_assignment: true }))?
                .with_file(cell)?
        } else if self.takes(assignment, SubmissionType::Text) {
            self.later(1).after(user, command!(Submit { assignment, text: "work" }))?
        } else {
            return Some(self.clone());
        };
        (!after.attempts(cell).is_empty()).then_some(after)
    }

    /// Uploads and submits a file.
    pub(super) fn with_file(&self, cell: Cell) -> Option<Self> {
        let Cell { assignment, user } = cell;
        let data = self.now_ms.to_string().into_bytes();
        let digest = *blake3::hash(&data).as_bytes();
        let files = [message!(FileDeclaration { name: "main.py", size: data.len() as u64, digest })];
        let chunk = lectern_proto::internal::v1::command::Body::PutChunk(message!(PutChunkRequest { data, digest }));

        self.after(user, command!(Pledge { assignment, files }))?
            .after(user, chunk)?
            .after(user, command!(Submit { assignment, pledge_id: crate::client::LATEST }))
    }

    /// Gives one student exactly this score before deductions, without a curve.
    pub(super) fn typed(&self, cell: Cell, score: i64, waive_late: bool) -> Option<Self> {
        let Cell { assignment, user } = cell;
        let set = |score: i64| command!(SetGrade { assignment, user, score, waive_late, only_this_student: true });
        let after = self.with(set(score))?;
        if after.grade(cell)?.entered == score {
            return Some(after);
        }

        // Repeating the raw score has kept its curve, which only a different score removes.
        after.with(set(score + POINT / 8))?.with(set(score))
    }

    /// Gives one student a share of the points, and posts the score.
    pub(super) fn scored(&self, cell: Cell, percent: u32, waive_late: bool) -> Option<Self> {
        let assignment = cell.assignment;
        let score = self.settings(assignment)?.points_possible * i64::from(percent) / 100;
        let after = self.typed(cell, score, waive_late)?;
        if after.grade(cell)?.posted {
            return Some(after);
        }
        after.with(command!(PostGrades { assignment })).filter(|it| !it.is_anonymous(assignment))
    }

    /// Excuses a student, and keeps the rest of their extension.
    pub(super) fn excused(&self, cell: Cell) -> Option<Self> {
        let settings = v1::OverrideSettings { excused: true, ..self.extension(cell).unwrap_or_default() };
        self.with(command!(SetOverride { assignment: cell.assignment, user: cell.user, settings, reason: "ill" }))
    }

    /// Asks for a regrade. Also returns the request's number.
    pub(super) fn with_regrade_request(&self, Cell { assignment, user }: Cell) -> Option<(Self, u64)> {
        let asked = self.after(user, command!(RequestRegrade { assignment, body: "Please." }))?;
        let number = read!(asked, user, list_regrades {})?.regrades.first()?.number;
        Some((asked, number))
    }

    /// Returns the assignments that count for a student.
    pub(super) fn work_of(&self, user: Name) -> Vec<Cell> {
        let grades = read!(self, user, list_my_grades {}).unwrap_or_default().grades;
        grades.iter().filter(|it| !it.excused).filter_map(|it| crate::client::cell(&it.assignment_slug, user)).collect()
    }

    /// Returns true if a score was typed out of `possible` points, and was not scaled when the points changed.
    pub(super) fn was_typed_for(&self, cell: Cell, possible: i64) -> bool {
        let Some(grade) = self.records_of::<GradeRecord>(Table::Grades, cell).pop() else { return false };
        grade.points_possible != possible && grade.kept.is_some_and(|kept| kept.out_of == possible)
    }

    pub(super) fn is_in_group(&self, assignment: Name, group: &str) -> bool {
        self.group_of(assignment).is_some_and(|it| it.slug == group)
    }

    pub(super) fn shows(&self, user: Name, assignment: Name) -> bool {
        read!(self, user, get_assignment { assignment }).is_some()
    }
}
