//! Calculates one student's grades. A grade that must not be lowered is frozen at its stored value instead.

use lectern_grading::derive::{self, Bank, Outcome, Score, Source, Work};
use lectern_grading::points;
use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{ScoreStep, ScoreStepKind};

use crate::access::context::View;
use crate::records::gradebook_rows::{Cell, Row};
use crate::records::origin::Origin;
use crate::records::{grade, retention};
use crate::rules::settle::Cause;
use crate::rules::settle::facts::{Facts, Reading, RuleChange, Rules, Trigger};
use crate::rules::settle::team_limits::TeamLimits;
use crate::store::prelude::*;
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
    /// The grade is posted or frozen, and gets a new score. That must not bring in rules that nobody agreed to.
    Rescored,
    /// The grade must not change: it was stored before release 0.3, and no rule has changed.
    Fixed,
}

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
    pub causes: Vec<Cause>,
    /// Whether the score that is being entered was turned down, because its cause may not lower the grade.
    pub keeps_stored: bool,
    guards: Vec<Guard>,
    /// Each assignment's points possible at the time when its grade was stored.
    former_points: Vec<i64>,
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
        let is_retake = assignment.settings.as_ref().is_some_and(|settings| settings.retake.is_some());
        // Work that wanted units may have reserved them for a superseded attempt, without spending any.
        let had_claim = cell.wants_late_days;
        is_retake || had_claim || cell.late_days > 0 || self.work.wants_units()
    }

    /// Returns the points possible at the time when the grade was stored.
    fn former_points(&self, trigger: &Trigger<'_>) -> i64 {
        let possible = self.work.possible;
        if let Some(grade) = &self.facts.grade {
            if grade::unscaled_deduction(grade, possible).is_some() {
                return possible;
            }

            if let Some(stored) = grade.points_possible {
                return stored;
            }
        }

        match trigger {
            Trigger::Rules(change) if self.is_target => change.former_points.unwrap_or(possible),
            _ => possible,
        }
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
            causes: Vec::new(),
            keeps_stored: false,
            guards: Vec::new(),
            former_points: Vec::new(),
            bank,
        };

        for entry in all {
            let former_points = entry.former_points(trigger);
            let Entry { facts, work, is_target } = entry;

            // Skip work whose submissions have been deleted, because its grade can't be recalculated without them.
            let is_deleted =
                facts.submissions.is_empty() && (facts.cell.attempts > 0 || retention::is_deleted(rules.course));
            if is_deleted && facts.given.is_none() && !matches!(trigger, Trigger::Explain) {
                continue;
            }

            student.former_points.push(former_points);
            student.guards.push(guard(&facts, &work, trigger, is_target));
            student.causes.push(trigger.cause(is_target));
            student.cells.push(facts);
            student.works.push(work);
        }
        Ok(student)
    }

    /// Calculates the grade for each assignment. Sets `Work::frozen` on those that must keep their stored value.
    pub(super) fn derive(&mut self) -> Vec<Outcome> {
        for at in 0..self.works.len() {
            self.works[at].frozen = if self.is_fixed(at) { self.cells[at].stored_score() } else { None };
        }

        // A frozen grade keeps the late days that it spent. Another assignment may then lack them, and its grade may
        // need freezing too. Repeat until no more grades are frozen.
        loop {
            let outcomes = derive::derive(&self.works, &self.bank);
            // A new score is limited last, because a grade that stays frozen may leave it more late days.
            let stays_frozen = !self.falling(Guard::Frozen, &outcomes).is_empty();
            if !stays_frozen && self.limit_new_score(&outcomes) {
                continue;
            }

            let frozen = self.next_freezes(&outcomes);
            if frozen.is_empty() {
                return self.thaw_needless(outcomes);
            }

            for at in frozen {
                self.works[at].frozen = self.raised_score(at, &outcomes[at]).or_else(|| self.frozen_score(at));
            }
        }
    }

    /// Ends each freeze that the others have made needless, because they leave its work enough late days.
    fn thaw_needless(&mut self, mut outcomes: Vec<Outcome>) -> Vec<Outcome> {
        let is_guarded = |at: &usize| matches!(self.guards[*at], Guard::Posted | Guard::Frozen);
        let guarded = (0..self.works.len()).filter(is_guarded);
        let frozen: Vec<usize> = guarded.filter(|at| self.works[*at].frozen.is_some()).collect();
        if frozen.len() < 2 {
            return outcomes;
        }

        let points = |outcome: &Outcome| outcome.score.map(|score| score.points());
        for at in frozen {
            let kept = self.works[at].frozen.take();
            let thawed = derive::derive(&self.works, &self.bank);

            let lowers_any = thawed.iter().zip(&outcomes).any(|(new, old)| points(new) < points(old));
            if lowers_any || !self.next_freezes(&thawed).is_empty() {
                self.works[at].frozen = kept;
            } else {
                outcomes = thawed;
            }
        }
        outcomes
    }

    /// Returns the indexes of the grades to freeze in this round.
    fn next_freezes(&self, outcomes: &[Outcome]) -> Vec<usize> {
        let still_frozen = self.falling(Guard::Frozen, outcomes);
        if !still_frozen.is_empty() {
            return still_frozen;
        }

        // Grades that stay frozen come first, because the late days that they leave may save the others.
        let mut posted = self.falling(Guard::Posted, outcomes);
        let was_frozen = |at: &usize| self.cells[*at].cell.frozen;
        if posted.iter().any(was_frozen) {
            posted.retain(was_frozen);
        }
        posted
    }

    /// Returns the indexes of the grades that have this guard and would fall.
    fn falling(&self, guard: Guard, outcomes: &[Outcome]) -> Vec<usize> {
        let guarded = (0..self.works.len()).filter(|at| self.guards[*at] == guard);
        guarded.filter(|at| self.falls(*at, &outcomes[*at])).collect()
    }

    /// Freezes the score that is being entered if the current rules would take too much from it. Returns true if so.
    fn limit_new_score(&mut self, outcomes: &[Outcome]) -> bool {
        let Some(at) = self.guards.iter().position(|guard| *guard == Guard::Rescored) else { return false };
        if self.works[at].frozen.is_some() {
            return false;
        }

        let Some(new) = outcomes[at].score else { return false };
        let Some(stored) = self.cells[at].stored_score() else { return false };

        let limited = match self.deduction_limit(at, &stored, &new) {
            Some(deducted) if deducted < new.deducted => {
                Some(self.works[at].apply_curves(Score { deducted, units: stored.units, ..new }))
            }
            _ if self.thaws_for_nothing(at, &stored, &new) => Some(Score { units: stored.units, ..new }),
            _ => None,
        };

        let outcome = Outcome { score: limited.or(Some(new)), ..outcomes[at] };
        self.keeps_stored = !self.causes[at].may_lower() && self.falls(at, &outcome);
        if self.keeps_stored
            && let Some(given) = &mut self.works[at].given
            && given.attempt != stored.attempt
        {
            // The waiver of a score that was turned down frees no late days.
            given.waived = false;
        }

        self.works[at].frozen = if self.keeps_stored { self.frozen_score(at) } else { limited };
        self.works[at].frozen.is_some()
    }

    /// Returns true if ending a freeze would spend more late days on an attempt that earns no points even with them.
    fn thaws_for_nothing(&self, at: usize, stored: &Score, new: &Score) -> bool {
        self.cells[at].cell.frozen
            && !matches!(self.causes[at], Cause::Consent)
            && new.attempt == stored.attempt
            && new.units > stored.units
            && new.points() == 0
    }

    /// Returns the most that may be deducted from a new score for the same attempt, or `None` if the rules decide.
    fn deduction_limit(&self, at: usize, stored: &Score, new: &Score) -> Option<i64> {
        let grade = self.cells[at].grade.as_ref()?;
        let is_agreed = self.causes[at] == Cause::Consent && grade.frozen.is_none();
        if is_agreed || new.attempt != stored.attempt || new.waived != stored.waived {
            return None;
        }

        let work = &self.works[at];
        let former = grade.unscaled.map_or(self.former_points[at], |it| it.points_possible);
        let deducted = grade.unscaled.map_or(stored.deducted, |it| it.points_deducted);
        let scale = |score| points::share(score, former, work.possible).unwrap_or(score);

        // If the rules would take more from the old score than was deducted, the old deduction stays. Both numbers are
        // rounded, so they may differ in the last digit.
        let by_rules = work.deduction(&Score { entered: scale(stored.entered), ..*new });
        let old_deduction = scale(deducted);
        let kept = if by_rules > old_deduction + 1 { Some(old_deduction) } else { None };

        // A higher score must not end up lower. A typed score takes the place of the curves too.
        let replaced = if work.curves.is_empty() { stored.entered + stored.curved } else { stored.entered };
        let raise = new.entered - replaced;
        let no_loss = if raise >= 0 { Some(stored.deducted + raise) } else { None };

        kept.into_iter().chain(no_loss).min()
    }

    /// Returns the score of a frozen grade whose test or quiz result has just risen. It keeps its deduction.
    fn raised_score(&self, at: usize, outcome: &Outcome) -> Option<Score> {
        let stored = self.cells[at].stored_score()?;
        let new = outcome.score?;
        let is_same_work = self.cells[at].assignment.number == self.new_work
            && self.former_points[at] == self.works[at].possible
            && new.source == stored.source
            && new.attempt == stored.attempt;
        if !is_same_work || new.entered <= stored.entered {
            return None;
        }

        Some(self.works[at].apply_curves(Score { entered: new.entered, ..stored }))
    }

    /// Returns the allowance units that the assignment with this number could spend at `at_ms`, if it weren't frozen.
    pub(super) fn units_after_freeze(mut self, number: u32, at_ms: i64) -> Option<u32> {
        let at = self.cells.iter().position(|facts| facts.assignment.number == number)?;
        self.guards[at] = Guard::Free;
        self.derive();

        // The bank is only read if the work has a use for units.
        let allowance = self.works[at].rule.allowance()?;
        if !self.bank.contains_key(allowance) || self.works[at].excused {
            return None;
        }

        Some(derive::units_available(&self.works, &self.bank, allowance, at, at_ms))
    }

    /// Returns the former points possible of the grade at index `at`, if they have just changed and it must not fall.
    pub(super) fn protected_points(&self, at: usize) -> Option<i64> {
        let is_protected = self.guards[at] != Guard::Free;
        let former = self.former_points[at];
        if is_protected && former != self.works[at].possible { Some(former) } else { None }
    }

    /// Returns true if spending an allowance (e.g. late days) on the assignment `changed` can affect how much is left
    /// for the student's team submissions, and therefore their teammates' grades.
    pub(super) fn affects_teammates(&self, changed: &AssignmentRecord) -> bool {
        let Some(at) = self.cells.iter().position(|facts| facts.assignment.number == changed.number) else {
            return false;
        };

        // An allowance pays for retakes before any late work, so a retake can also affect earlier submissions.
        let is_retake = changed.settings.as_ref().is_some_and(|settings| settings.retake.is_some());
        let since_ms = if is_retake { None } else { self.works[at].attempts.iter().map(|it| it.submitted_ms).min() };
        let others = self.works[..at].iter().chain(&self.works[at + 1..]);
        others.flat_map(|work| &work.attempts).any(|it| it.max_units.is_some() && Some(it.submitted_ms) >= since_ms)
    }

    /// Returns true if the grade at index `at` was stored before release 0.3 and must not be changed.
    pub(super) fn is_fixed(&self, at: usize) -> bool {
        self.guards[at] == Guard::Fixed
    }

    fn falls(&self, at: usize, outcome: &Outcome) -> bool {
        let work = &self.works[at];
        if work.frozen.is_some() {
            return false;
        }

        let Some(stored) = self.cells[at].stored_score() else { return false };
        if outcome.score.is_some_and(|new| self.thaws_for_nothing(at, &stored, &new)) {
            return true;
        }

        // Scaling and deductions are both rounded, so tolerate a difference in the last digit. An automatic score is
        // derived anew, while scaling multiplies the rounding of the stored one.
        let rounding =
            if stored.source == Source::Person { 1 } else { 2 + work.possible / self.former_points[at].max(1) };
        if self.keeps_share(at)
            && let Some(kept) = self.frozen_score(at)
            && let Some(new) = outcome.score
            && new.points() < kept.points() - rounding
        {
            return true;
        }

        derive::falls((stored, self.former_points[at]), (outcome.score, work.possible))
    }

    /// Returns true if a rubric has changed the points of a score. Nobody scales such a score later, so it is its
    /// share of the points that must not fall.
    fn keeps_share(&self, at: usize) -> bool {
        let facts = &self.cells[at];
        let former = self.former_points[at];
        let possible = self.works[at].possible;
        facts.assignment.rubric
            && former != possible
            && former.min(possible) > 0
            && facts.stored_score().is_some_and(|stored| stored.source != Source::Quiz)
    }

    /// Returns the score that a grade keeps when it is frozen. If the points possible have changed, the score is scaled
    /// to match. A quiz's score is not, and a person's score only if a rubric changed the points.
    fn frozen_score(&self, at: usize) -> Option<Score> {
        let stored = self.cells[at].stored_score()?;
        if matches!(stored.source, Source::Person | Source::Quiz) && !self.keeps_share(at) {
            return Some(stored);
        }

        let scale = |score| points::share(score, self.former_points[at], self.works[at].possible).unwrap_or(score);
        let max = if self.keeps_share(at) { grade::max_score(self.cells[at].assignment) } else { i64::MAX };
        let entered = scale(stored.entered).min(max);
        let deducted = scale(stored.deducted).min(max);
        let curved = scale(stored.entered + stored.curved).min(max) - entered;
        Some(Score { entered, deducted, curved, ..stored })
    }

    /// Explains the stored score of the assignment with this number.
    pub(super) fn explain(&mut self, number: u32) -> Vec<ScoreStep> {
        let at = self.cells.iter().position(|facts| facts.assignment.number == number);
        let Some(at) = at else { return Vec::new() };
        let Some(stored) = self.cells[at].stored_score() else { return Vec::new() };

        for (other, work) in self.works.iter_mut().enumerate() {
            let is_frozen = other != at && matches!(self.guards[other], Guard::Frozen | Guard::Fixed);
            work.frozen = if is_frozen { self.cells[other].stored_score() } else { None };
        }

        let mut outcome = derive::derive(&self.works, &self.bank)[at];
        let unfrozen = outcome.score;
        let is_stored = |score: Score| {
            score.entered == stored.entered && score.deducted == stored.deducted && score.curved == stored.curved
        };
        if !unfrozen.is_some_and(is_stored) {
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

fn guard(facts: &Facts<'_>, work: &Work, trigger: &Trigger<'_>, is_target: bool) -> Guard {
    let Some(grade) = &facts.grade else { return Guard::Free };
    let is_old = grade.points_possible.is_none();
    let posted = |cause: Cause| if grade.posted && !cause.may_lower() { Guard::Posted } else { Guard::Free };
    let cause = trigger.cause(is_target);

    match *trigger {
        // Don't protect a score for missing work, because the first attempt must remove it.
        Trigger::Given(..) | Trigger::Work { .. } if is_target && Origin::of(grade) == Origin::Missing => Guard::Free,
        Trigger::Given(..) if is_target => {
            let is_protected = (grade.posted || grade.frozen.is_some()) && cause != Cause::Undo;
            if is_protected { Guard::Rescored } else { Guard::Free }
        }
        Trigger::Work { replace_person: true, cause: Cause::Grader } if is_target && grade.frozen.is_some() => {
            Guard::Rescored
        }
        Trigger::Work { .. } if is_target && (grade.automatic || work.given.is_none()) => posted(cause),
        Trigger::Rules(RuleChange { lower_since, unfreeze, .. }) => {
            // If this recalculation may lower grades, only respect freezes from before it started. A later command may
            // have frozen the grade merely because the recalculation hadn't reached it yet.
            let is_frozen = grade.frozen.is_some_and(|frozen| lower_since.is_none_or(|since| frozen.index < since));

            // A curve above what the late rule allows is frozen too. Taking it away needs consent, even before posting.
            let keeps_curve = !grade.adjusted_by_user_id.is_empty() && !cause.may_lower();
            let is_released = unfreeze && is_target && !keeps_curve;
            if (is_old || is_frozen) && !is_released { Guard::Frozen } else { posted(cause) }
        }
        _ if is_old => Guard::Fixed,
        _ if grade.frozen.is_some() => Guard::Frozen,
        Trigger::Given(..) => posted(cause),
        _ => posted(Cause::Rules),
    }
}
