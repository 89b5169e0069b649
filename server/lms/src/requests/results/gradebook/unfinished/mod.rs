//! Finds what must be finished before a student's final grade can be reported.
//!
//! Work that is past due and was never submitted is finished, and counts as 0.

use lectern_grading::{Mark, contract};
use lectern_proto::POINT;
use lectern_proto::internal::v1::{AssignmentRecord, FinalGradeRecord};
use lectern_proto::v1::{CourseState, GradebookRow, Unfinished, UnfinishedKind};

use super::Gradebook;
use crate::access::prelude::*;
use crate::records::assignment::{self, points_possible};
use crate::records::checks::pending;
use crate::records::earn_back::Window;
use crate::records::gradebook_rows::Cell;
use crate::records::quizzes::{attempt, quiz};
use crate::records::{anonymous, assignment_counts, audience, dates, effective_attempt, grade, marking};

/// An assignment whose score may still change for one student.
#[derive(Clone, Copy)]
struct Pending {
    column: usize,
    kind: UnfinishedKind,
}

impl Gradebook<'_> {
    /// Fills in each row's `unfinished`.
    pub(super) fn add_unfinished(&mut self, rows: &mut [GradebookRow]) -> Result<()> {
        if self.access.course.state() == CourseState::Completed {
            return Ok(());
        }

        let unpublished = self.ledger.rules.unpublished();
        let class_wide: Vec<_> = self.ledger.assignments.iter().map(|it| self.class_wide(it)).collect::<Result<_>>()?;
        for row in rows {
            let total = row.total.clone().unwrap_or_default();
            if contract::is_set_by_hand(&total) {
                continue;
            }

            let work = self.unfinished_work(row, &class_wide)?.into_iter();
            let work = work.map(|it| (it.kind, &self.ledger.assignments[it.column].slug));
            let unpublished = unpublished.iter().map(|slug| (UnfinishedKind::Unpublished, slug));
            let excuses = total.unmet_excuses.iter().map(|slug| (UnfinishedKind::UnmetExcuse, slug));
            let all = work.chain(unpublished).chain(excuses);
            row.unfinished = all.map(|(kind, slug)| Unfinished { kind: kind.into(), slug: slug.clone() }).collect();
        }
        Ok(())
    }

    /// Returns why an assignment is unfinished for the whole class, if it is.
    fn class_wide(&self, assignment: &AssignmentRecord) -> Result<Option<UnfinishedKind>> {
        let store = self.view.store;
        let counts = assignment_counts::of(store, assignment.id())?;
        if anonymous::is_active(assignment) && counts.submitted + counts.graded > 0 {
            return Ok(Some(UnfinishedKind::Anonymous));
        }

        let is_online = assignment.settings.as_ref().is_some_and(dates::takes_submissions);
        if is_online || counts.graded > 0 || self.is_bonus(assignment) {
            return Ok(None);
        }

        // One student can miss an exam on paper. If several have no score and nobody has one, it isn't graded yet.
        let mut students = 0;
        for member in enrollment::of_course(store, self.access.course.id())? {
            if enrollment::is_graded_student(&member) && audience::includes(store, assignment, member.user_id())? {
                students += 1;
            }
            if students > 1 {
                return Ok(Some(UnfinishedKind::NoScores));
            }
        }
        Ok(None)
    }

    fn is_bonus(&self, assignment: &AssignmentRecord) -> bool {
        let group = self.ledger.groups.iter().find(|group| group.group_id == assignment::group_id(assignment));
        group.and_then(|group| group.settings.as_ref()).is_some_and(|settings| settings.bonus)
    }

    /// Returns the student's unfinished assignments that could change the final grade.
    fn unfinished_work(&mut self, row: &GradebookRow, class_wide: &[Option<UnfinishedKind>]) -> Result<Vec<Pending>> {
        let store = self.view.store;
        let student = row.student.clone().unwrap_or_default();
        let stored = self.ledger.row(store, self.access.course.id(), student.user_id())?;

        let mut pending = Vec::new();
        for (column, assignment) in self.ledger.assignments.iter().enumerate() {
            let cell = stored.cell(assignment.number);
            if cell.excused {
                continue;
            }

            let not_due = is_not_due(row, column).then_some(UnfinishedKind::NotDue);
            // Under anonymous grading, the student's own progress would reveal whose work is whose.
            let kind = if class_wide[column] == Some(UnfinishedKind::Anonymous) {
                class_wide[column]
            } else if anonymous::is_active(assignment) {
                not_due.or(class_wide[column])
            } else {
                self.own_progress(assignment, student.user_id(), &cell)?.or(not_due).or(class_wide[column])
            };
            pending.extend(kind.map(|kind| Pending { column, kind }));
        }

        let marks = self.ledger.marks(&stored, false);
        let levels = row.total.as_ref().map_or_default(|total| total.override_levels.clone());
        let own_scheme = FinalGradeRecord { levels, ..FinalGradeRecord::default() };
        Ok(self.keep_decisive(pending, &marks, &own_scheme))
    }

    /// Returns what the student's work is waiting for, if they have started it.
    fn own_progress(
        &self,
        assignment: &AssignmentRecord,
        user_id: &UserId,
        cell: &Cell,
    ) -> Result<Option<UnfinishedKind>> {
        let store = self.view.store;
        if quiz::is_quiz(assignment) && attempt::has_open_attempt(store, assignment.id(), user_id)? {
            return Ok(Some(UnfinishedKind::OpenAttempt));
        }

        let is_ungraded = if cell.attempts == 0 {
            self.is_half_scored(assignment, user_id)?
        } else if cell.needs_grading || cell.score.is_none() {
            true
        } else if cell.graded_attempt < cell.attempts {
            let counted = effective_attempt::of(store, assignment.id(), user_id)?.counted;
            pending::awaits_tests(store, assignment, user_id, counted)?
        } else if assignment.checker
            && let Some(grade) = grade::grade(store, assignment.id(), user_id)?
        {
            pending::is_provisional(store, assignment, &grade)?
        } else {
            false
        };
        if is_ungraded {
            return Ok(Some(UnfinishedKind::Ungraded));
        }
        Ok(self.can_earn_back(assignment, user_id, cell)?.then_some(UnfinishedKind::EarnBack))
    }

    /// Returns true if the student has lost points, and still has time to earn some back.
    fn can_earn_back(&self, assignment: &AssignmentRecord, user_id: &UserId, cell: &Cell) -> Result<bool> {
        if !cell.posted || !self.ledger.allows_earning_back(assignment) {
            return Ok(false);
        }

        let store = self.view.store;
        let Some(window) = Window::read(store, &self.access.course, assignment, user_id)? else { return Ok(false) };
        Ok(window.can_gain(store, assignment, self.view.now_ms)?)
    }

    /// Returns true if work without a submission has a partly scored rubric. No grading queue lists such work.
    fn is_half_scored(&self, assignment: &AssignmentRecord, user_id: &UserId) -> Result<bool> {
        if !assignment.rubric {
            return Ok(false);
        }

        let store = self.view.store;
        Ok(match grade::grade(store, assignment.id(), user_id)? {
            Some(grade) if !grade.automatic => marking::lacks_criterion(store, assignment, &grade)?,
            _ => !marking::marked_criteria(store, assignment, user_id, 0)?.is_empty(),
        })
    }

    /// Keeps the work for which 0 and full marks give different final grades.
    fn keep_decisive(&mut self, pending: Vec<Pending>, marks: &[Mark], own_scheme: &FinalGradeRecord) -> Vec<Pending> {
        if pending.is_empty() {
            return pending;
        }

        let full_marks: Vec<i64> = pending.iter().map(|it| self.full_marks(it.column)).collect();
        let mut result = |is_full: &dyn Fn(usize) -> bool| {
            let mut marks = marks.to_vec();
            for (work, full) in pending.iter().zip(&full_marks) {
                let mark = &mut marks[work.column];
                let is_full = is_full(work.column);
                mark.score = Some(if is_full { *full } else { 0 });
                mark.done |= is_full;
            }
            let grade = self.ledger.calculate(&marks, own_scheme.clone());
            let total = grade.total.unwrap_or_default();
            (total.r#final, total.final_level)
        };

        let worst = result(&|_| false);
        let best = result(&|_| true);
        if worst == best {
            return Vec::new();
        }

        let mut decisive = pending.clone();
        decisive.retain(|it| result(&|at| at == it.column) != worst || result(&|at| at != it.column) != best);
        // With a rule such as "any two of four", only several assignments together make a difference.
        if decisive.is_empty() { pending } else { decisive }
    }

    /// Bonus work can earn points although it is worth none.
    fn full_marks(&self, column: usize) -> i64 {
        let assignment = &self.ledger.assignments[column];
        match points_possible(assignment) {
            0 if self.is_bonus(assignment) => POINT,
            possible => possible,
        }
    }
}

/// Returns true if the student still has time for the work in a column.
fn is_not_due(row: &GradebookRow, column: usize) -> bool {
    if row.has_left {
        return false;
    }

    // A 0 may have been given for missing work before the extension.
    let has_credit = row.cells[column].score > Some(0);
    let has_extension = row.open_extensions.iter().any(|it| it.column as usize == column);
    row.not_due.iter().any(|it| *it as usize == column) || (has_extension && !has_credit)
}

#[cfg(test)]
mod tests;
