//! Reads and calculates the grades of one student that a change can reach.

use lectern_grading::derive::{self, Bank, Outcome, Score, Work};
use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{ScoreStep, ScoreStepKind};

use crate::access::prelude::*;
use crate::records::gradebook_rows::{Cell, Row};
use crate::records::retention;
use crate::rules::settle::facts::{Facts, Reading, Rules, Trigger};
use crate::rules::settle::kept::{Keeper, Occasion};
use crate::rules::settle::team_limits::TeamLimits;

/// A student's work on the assignments being recalculated, plus any other work that draws on the same late days.
///
/// The lists have one entry for each assignment, in the order of the gradebook.
pub(super) struct Student<'a> {
    pub user_id: UserIdBuf,
    pub cells: Vec<Facts<'a>>,
    pub works: Vec<Work>,
    /// The number of the assignment whose attempts or quiz result have just changed, or 0 if there is none. Its
    /// automatic score is treated as newly entered.
    pub new_work: u32,
    occasions: Vec<Occasion>,
    bank: Bank,
}

/// One assignment, as it was read.
struct Entry<'a> {
    facts: Facts<'a>,
    work: Work,
    /// False for work that only shares late days with the work that changed.
    is_target: bool,
}

impl Entry<'_> {
    /// Returns true if the work spends, holds or wants allowance units.
    fn involves_bank(&self) -> bool {
        let Facts { assignment, cell, .. } = &self.facts;
        // Work that wanted units may have reserved them for a superseded attempt, without spending any.
        let had_claim = cell.wants_late_days;
        super::is_retake(assignment) || had_claim || cell.late_days > 0 || self.work.wants_units()
    }
}

impl<'a> Student<'a> {
    /// Reads a student's work on `targets`, and on other assignments if late days are involved.
    pub(super) fn read(
        view: &View<'_>,
        rules: &'a Rules<'_>,
        teams: &mut TeamLimits,
        user_id: &UserId,
        targets: &[&'a AssignmentRecord],
        trigger: &Trigger<'_>,
    ) -> Result<Self> {
        let course_id = rules.course.id();
        let row = Row::read(view.store, course_id, user_id)?;
        let mut all = Vec::new();
        for &target in targets {
            let cell = row.cell(target.number);
            let Reading { facts, work } = Facts::read(view, rules, target, cell, user_id, trigger)?;
            all.push(Entry { facts, work, is_target: true });
        }

        let mut bank = Bank::new();
        if all.iter().any(Entry::involves_bank) {
            bank = rules.bank(view.store, user_id)?;
            let has_units = bank.values().any(|units| *units > 0);
            let competes = |number: u32, cell: Cell| {
                let may_spend = cell.late_days > 0 || (has_units && (cell.late || cell.wants_late_days));
                may_spend && targets.iter().all(|target| target.number != number)
            };

            if row.cells().any(|(number, cell)| competes(number, cell)) {
                for other in rules.assignments(view.store)? {
                    let cell = row.cell(other.number);
                    if !competes(other.number, cell) {
                        continue;
                    }

                    let Reading { facts, work } = Facts::read(view, rules, other, cell, user_id, &Trigger::Refresh)?;
                    all.push(Entry { facts, work, is_target: false });
                }
            }

            for Entry { facts, work, .. } in &mut all {
                teams.apply(view, rules, facts, work)?;
            }
        }

        all.sort_by_key(|entry| entry.facts.assignment.number);

        let new_work = match trigger {
            Trigger::Work { .. } => targets.first().map_or(0, |target| target.number),
            _ => 0,
        };

        let mut student = Self {
            user_id: user_id.into(),
            cells: Vec::new(),
            works: Vec::new(),
            new_work,
            occasions: Vec::new(),
            bank,
        };

        for Entry { facts, work, is_target } in all {
            // Skip work whose submissions have been deleted, because its grade can't be recalculated without them.
            let is_deleted =
                facts.submissions.is_empty() && (facts.cell.attempts > 0 || retention::is_deleted(rules.course));
            if is_deleted && facts.given.is_none() && !matches!(trigger, Trigger::Explain) {
                continue;
            }

            student.occasions.push(trigger.occasion(is_target));
            student.cells.push(facts);
            student.works.push(work);
        }
        Ok(student)
    }

    /// Calculates the outcome for each assignment.
    pub(super) fn derive(&self) -> Vec<Outcome> {
        derive::derive(&self.works, &self.bank)
    }

    /// Returns what decides whether the grade at index `at` shows the score of `outcome`.
    pub(super) fn keeper(&self, at: usize, outcome: Outcome, index: u64) -> Keeper<'_> {
        Keeper {
            facts: &self.cells[at],
            work: &self.works[at],
            calculated: outcome.score,
            units: outcome.units,
            occasion: self.occasions[at],
            index,
        }
    }

    /// Returns the allowance units that the assignment with this number could spend at `at_ms`.
    pub(super) fn units_available(&self, number: u32, at_ms: i64) -> Option<u32> {
        let at = self.cells.iter().position(|facts| facts.assignment.number == number)?;

        // The bank is only read if the work has a use for units.
        let allowance = self.works[at].rule.allowance()?;
        if !self.bank.contains_key(allowance) || self.works[at].excused {
            return None;
        }

        Some(derive::units_available(&self.works, &self.bank, allowance, at, at_ms))
    }

    /// Returns true if spending an allowance (e.g. late days) on the assignment `changed` can affect how much is left
    /// for the student's team submissions, and therefore their teammates' grades.
    pub(super) fn affects_teammates(&self, changed: &AssignmentRecord) -> bool {
        let Some(at) = self.cells.iter().position(|facts| facts.assignment.number == changed.number) else {
            return false;
        };

        // A team's limit is read from the stored grades, so it doesn't know of one that is being entered.
        if self.cells[at].given.is_some() && self.works[at].attempts.iter().any(|it| it.max_units.is_some()) {
            return true;
        }

        let since_ms = self.works[at].attempts.iter().map(|it| it.submitted_ms).min();
        let others = self.works[..at].iter().chain(&self.works[at + 1..]);
        others.flat_map(|work| &work.attempts).any(|it| it.max_units.is_some() && Some(it.submitted_ms) >= since_ms)
    }

    /// Explains the stored score of the assignment with this number. `outcomes` is what [`Self::derive`] returned.
    pub(super) fn explain(&self, outcomes: &[Outcome], number: u32) -> Vec<ScoreStep> {
        let at = self.cells.iter().position(|facts| facts.assignment.number == number);
        let Some(at) = at else { return Vec::new() };
        let Some(stored) = self.cells[at].stored_score() else { return Vec::new() };

        let is_stored = |score: Score| {
            score.entered == stored.entered && score.deducted == stored.deducted && score.curved == stored.curved
        };
        let frozen = if outcomes[at].score.is_some_and(is_stored) { None } else { Some(stored) };

        let mut steps = derive::explain(&self.works[at], &outcomes[at], frozen);
        if stored.attempt > 0 && self.cells[at].submissions.is_empty() {
            // The submissions were deleted, so we can't calculate the score that the current rules would give.
            // Omit the `Frozen` step, which shows that score.
            steps.retain(|step| step.kind() != ScoreStepKind::Frozen);
        }
        steps
    }
}
