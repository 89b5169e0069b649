//! Calculates one student's grades. A grade that must not be lowered is frozen at its stored value instead.

use lectern_grading::derive::{self, Bank, Outcome, Score, Source, Work};
use lectern_grading::points;
use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{ScoreStep, ScoreStepKind};

use crate::access::context::View;
use crate::records::gradebook_rows::{Cell, Row};
use crate::records::retention;
use crate::rules::settle::facts::{Cause, Facts, RuleChange, Rules};
use crate::rules::settle::team_limits::TeamLimits;
use crate::store::refusal::Result;

/// Restricts how a recalculation may change a stored grade.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Guard {
    /// The grade may rise or fall.
    Free,
    /// The grade is posted. If the rules would lower it, it is frozen instead.
    Posted,
    /// The grade is already frozen, and stays frozen if the rules would lower it.
    Frozen,
    /// The grade must not change: it was stored below feature level 10, and no rule has changed.
    Fixed,
}

/// A student's work on the assignments being recalculated, plus any other work that draws on the same late days.
///
/// The lists have one entry for each assignment, in the order of the gradebook.
pub(super) struct Student<'a> {
    pub user_id: String,
    pub cells: Vec<Facts<'a>>,
    pub works: Vec<Work>,
    /// The number of the assignment whose attempts or quiz result have just changed, or 0 if there is none. Its
    /// automatic score is treated as newly entered.
    pub new_work: u32,
    guards: Vec<Guard>,
    /// Each assignment's points possible at the time when its grade was stored.
    former_points: Vec<i64>,
    bank: Bank,
}

impl<'a> Student<'a> {
    /// Reads a student's work on `targets`, and on other assignments if late days are involved.
    pub(super) fn read(
        view: &View<'_>,
        rules: &'a Rules<'_>,
        teams: &mut TeamLimits,
        user_id: &str,
        targets: &[&'a AssignmentRecord],
        cause: &Cause<'_>,
    ) -> Result<Self> {
        let course_id = &rules.course.course_id;
        let row = Row::read(view.store, course_id, user_id)?;
        let mut all = Vec::new();
        for &target in targets {
            let (facts, work) = Facts::read(view, rules, (target, row.cell(target.number)), user_id, cause)?;
            all.push((facts, work, true));
        }
        let involves_bank = all.iter().any(|(facts, work, _)| {
            let is_retake = facts.assignment.settings.as_ref().is_some_and(|settings| settings.retake.is_some());
            is_retake || facts.cell.late_days > 0 || work.wants_units()
        });
        let mut bank = Bank::new();
        if involves_bank {
            bank = rules.bank(view.store, user_id)?;
            let has_units = bank.values().any(|units| *units > 0);
            let competes = |number: u32, cell: Cell| {
                let may_spend = cell.late_days > 0 || (has_units && (cell.late || cell.wants_late_days));
                may_spend && targets.iter().all(|target| target.number != number)
            };
            if row.cells().any(|(number, cell)| competes(number, cell)) {
                for other in rules.assignments(view.store)?.iter().filter(|it| competes(it.number, row.cell(it.number)))
                {
                    let cell = (other, row.cell(other.number));
                    let (facts, work) = Facts::read(view, rules, cell, user_id, &Cause::Refresh)?;
                    all.push((facts, work, false));
                }
            }
            for (facts, work, _) in &mut all {
                teams.apply(view, rules, facts, work)?;
            }
        }
        all.sort_by_key(|(facts, ..)| facts.assignment.number);

        let mut student = Self {
            user_id: user_id.into(),
            cells: Vec::new(),
            works: Vec::new(),
            new_work: targets.first().filter(|_| matches!(cause, Cause::Work { .. })).map_or(0, |it| it.number),
            guards: Vec::new(),
            former_points: Vec::new(),
            bank,
        };
        for (facts, work, is_target) in all {
            // Skip work whose submissions have been deleted, because its grade can't be recalculated without them.
            let is_deleted =
                facts.submissions.is_empty() && (facts.cell.attempts > 0 || retention::is_deleted(rules.course));
            if is_deleted && facts.given.is_none() && !matches!(cause, Cause::Explain) {
                continue;
            }
            let changed_from =
                if let (Cause::Rules(change), true) = (cause, is_target) { change.former_points } else { None };
            let stored_points = facts.grade.as_ref().and_then(|grade| grade.points_possible);
            student.former_points.push(stored_points.or(changed_from).unwrap_or(work.possible));
            student.guards.push(guard(&facts, &work, cause, is_target));
            student.cells.push(facts);
            student.works.push(work);
        }
        Ok(student)
    }

    /// Calculates the grade for each assignment. Sets `Work::frozen` on those that must keep their stored value.
    pub(super) fn derive(&mut self) -> Vec<Outcome> {
        for at in 0..self.works.len() {
            self.works[at].frozen = self.cells[at].stored_score().filter(|_| self.guards[at] == Guard::Fixed);
        }
        // A frozen grade keeps the late days that it spent. Another assignment may then lack them, and its grade may
        // need freezing too. Repeat until no more grades are frozen.
        loop {
            let outcomes = derive::derive(&self.works, &self.bank);
            let falling = |guard: Guard| -> Vec<usize> {
                let guarded = (0..self.works.len()).filter(|at| self.guards[*at] == guard);
                guarded.filter(|at| self.falls(*at, &outcomes[*at])).collect()
            };
            let mut frozen = falling(Guard::Frozen);
            if frozen.is_empty() {
                frozen = falling(Guard::Posted);
            }
            if frozen.is_empty() {
                return outcomes;
            }
            for at in frozen {
                self.works[at].frozen = self.frozen_score(at);
            }
        }
    }

    /// Returns true if spending an allowance (e.g. late days) on the assignment `changed` can affect how much is left
    /// for the student's team submissions, and therefore their teammates' grades.
    pub(super) fn affects_teammates(&self, changed: &AssignmentRecord) -> bool {
        let Some(at) = self.cells.iter().position(|facts| facts.assignment.number == changed.number) else {
            return false;
        };
        // An allowance pays for retakes before any late work, so a retake can also affect earlier submissions.
        let is_retake = changed.settings.as_ref().is_some_and(|settings| settings.retake.is_some());
        let since_ms = self.works[at].attempts.iter().map(|it| it.submitted_ms).min().filter(|_| !is_retake);
        let others = self.works[..at].iter().chain(&self.works[at + 1..]);
        others.flat_map(|work| &work.attempts).any(|it| it.max_units.is_some() && Some(it.submitted_ms) >= since_ms)
    }

    /// Returns true if the grade at index `at` was stored before feature level 10 and must not be changed.
    pub(super) fn is_fixed(&self, at: usize) -> bool {
        self.guards[at] == Guard::Fixed
    }

    fn falls(&self, at: usize, outcome: &Outcome) -> bool {
        let work = &self.works[at];
        let stored = self.cells[at].stored_score().filter(|_| work.frozen.is_none());
        stored.is_some_and(|stored| derive::falls((stored, self.former_points[at]), (outcome.score, work.possible)))
    }

    /// Returns the score that a grade keeps when it is frozen. If the points possible have changed, the score is scaled
    /// to match, unless it came from a person or a quiz.
    fn frozen_score(&self, at: usize) -> Option<Score> {
        let stored = self.cells[at].stored_score()?;
        if matches!(stored.source, Source::Person | Source::Quiz) {
            return Some(stored);
        }
        let scale = |score| points::share(score, self.former_points[at], self.works[at].possible).unwrap_or(score);
        Some(Score { entered: scale(stored.entered), deducted: scale(stored.deducted), ..stored })
    }

    /// Explains the stored score of the assignment with this number.
    pub(super) fn explain(&mut self, number: u32) -> Vec<ScoreStep> {
        let at = self.cells.iter().position(|facts| facts.assignment.number == number);
        let Some((at, stored)) = at.and_then(|at| Some((at, self.cells[at].stored_score()?))) else {
            return Vec::new();
        };
        for (other, work) in self.works.iter_mut().enumerate() {
            let is_frozen = other != at && matches!(self.guards[other], Guard::Frozen | Guard::Fixed);
            work.frozen = self.cells[other].stored_score().filter(|_| is_frozen);
        }
        let mut outcome = derive::derive(&self.works, &self.bank)[at];
        let unfrozen = outcome.score;
        if unfrozen.map(|score| (score.entered, score.deducted)) != Some((stored.entered, stored.deducted)) {
            self.works[at].frozen = Some(stored);
            outcome = derive::derive(&self.works, &self.bank)[at];
        }
        let mut steps = derive::explain(&self.works[at], &outcome, unfrozen);
        if stored.attempt > 0 && self.cells[at].submissions.is_empty() {
            // The submissions were deleted, so we can't calculate the score that the current rules would give.
            // Omit the `Frozen` step, which shows that score.
            steps.retain(|step| step.kind() != ScoreStepKind::Frozen);
        }
        steps
    }
}

fn guard(facts: &Facts<'_>, work: &Work, cause: &Cause<'_>, is_target: bool) -> Guard {
    let Some(grade) = &facts.grade else { return Guard::Free };
    let is_old = grade.points_possible.is_none();
    let posted = |lower: bool| if grade.posted && !lower { Guard::Posted } else { Guard::Free };
    match *cause {
        Cause::Given(_) if is_target => Guard::Free,
        // Don't protect a score for missing work, because the first attempt must remove it.
        Cause::Work { .. } if is_target && grade.automatic && grade.attempt == 0 => Guard::Free,
        Cause::Work { lower, .. } if is_target && (grade.automatic || work.given.is_none()) => posted(lower),
        Cause::Rules(RuleChange { lower_since, unfreeze, .. }) => {
            // If this recalculation may lower grades, only respect freezes from before it started. A later command may
            // have frozen the grade merely because the recalculation hadn't reached it yet.
            let is_frozen = grade.frozen.is_some_and(|frozen| lower_since.is_none_or(|since| frozen.index < since));
            if (is_old || is_frozen) && !(unfreeze && is_target) {
                Guard::Frozen
            } else {
                posted(lower_since.is_some())
            }
        }
        _ if is_old => Guard::Fixed,
        _ if grade.frozen.is_some() => Guard::Frozen,
        _ => posted(false),
    }
}
