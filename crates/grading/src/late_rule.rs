//! Calculates late deductions. The grade and the warning before a late submission both use this code.
//!
//! A student may have an *allowance* of *units*, such as late days, that pay for lateness. There are three stages:
//!
//! 1. [`Rule::late_ms`] measures the lateness, skipping days off if the rule says so.
//! 2. [`Rule::units_spent`] decides how many units the work uses. This never depends on the score, so grading one
//!    assignment doesn't change the grade of another.
//! 3. [`Rule::price`] applies the rule's deduction steps to the lateness that the units haven't paid for.

use lectern_proto::v1::{
    AssignmentGroupSettings, AssignmentSettings, DeductionBasis, DeductionLimit, GradingPolicy, LateInterval,
    LatePolicy, LateRule, LateStep,
};

use crate::calendar::{Calendar, DAY_MS, DAY_SECONDS};
use crate::late::{share, started_intervals};
use crate::points::POINT;
use crate::{earn_back, timed};

/// The name of the allowance that `GradingPolicy::late_days` defines.
pub const LATE_DAYS: &str = "late-days";
/// An hour in seconds.
pub const HOUR_SECONDS: u32 = 3_600;

/// Returns the late rule for an assignment. The assignment's own rule overrides its group's rule, which overrides the
/// course's rule.
pub fn resolve(
    policy: &GradingPolicy,
    group: Option<&AssignmentGroupSettings>,
    assignment: Option<&AssignmentSettings>,
) -> LateRule {
    if assignment.is_some_and(timed::is_timed) {
        return timed::late_rule();
    }

    let own = assignment.and_then(|assignment| assignment.late_rule.as_ref());
    let mut rule = own.or_else(|| group?.late_rule.as_ref()).cloned().unwrap_or_else(|| of_course(policy));
    if assignment.is_some_and(|assignment| !earn_back::fits(assignment)) {
        rule.earn_back = None;
    }
    rule
}

/// Returns the course's late rule. If the policy has none, builds a rule that spends late days first and then applies
/// the policy's `late` deduction.
pub fn of_course(policy: &GradingPolicy) -> LateRule {
    let simple = || LateRule { steps: steps_of(policy.late), allowance: LATE_DAYS.into(), ..LateRule::default() };
    policy.late_rule.clone().unwrap_or_else(simple)
}

/// Converts a simple late policy, such as 10 % a day, to the equivalent deduction steps of a `LateRule`.
pub fn steps_of(late: Option<LatePolicy>) -> Vec<LateStep> {
    let late = late.unwrap_or_default();
    let every_seconds = match late.interval() {
        LateInterval::Hour if late.deduct > 0 => HOUR_SECONDS,
        LateInterval::Day if late.deduct > 0 => DAY_SECONDS,
        _ => return Vec::new(),
    };
    vec![LateStep { deduct: late.deduct, every_seconds, floor: late.floor, ..LateStep::default() }]
}

/// Converts a late rule's deduction steps to a simple policy, such as 10 % a day. Returns `None` if there are no steps,
/// or if a `LatePolicy` can't express them.
pub fn simple_policy(steps: &[LateStep]) -> Option<LatePolicy> {
    let step = steps.first()?;
    let interval = if step.every_seconds == HOUR_SECONDS { LateInterval::Hour } else { LateInterval::Day };
    let late = LatePolicy { deduct: step.deduct, interval: interval.into(), floor: step.floor };
    (steps_of(Some(late)) == steps).then_some(late)
}

/// Returns how many units, such as late days, the allowance `name` gives each student. Returns `None` if the course has
/// no such allowance.
pub fn allowance_units(policy: &GradingPolicy, name: &str) -> Option<u32> {
    if name == LATE_DAYS {
        return Some(policy.late_days);
    }
    policy.allowances.iter().find(|allowance| allowance.name == name).map(|allowance| allowance.units)
}

/// A late rule, together with the course calendar that is needed to count days.
#[derive(Clone, Debug, Default)]
pub struct Rule {
    /// The rule, as [`resolve`] returns it.
    pub settings: LateRule,
    /// The course's calendar.
    pub calendar: Calendar,
}

/// The deduction for late work, with the facts that explain it.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Price {
    /// The points to deduct. Never more than the score.
    pub deducted: i64,
    /// The lateness that remains after spending allowance units, such as late days.
    pub unpaid_ms: i64,
    /// The late rule's deduction step that applies, or `None` if the work isn't late enough for any step.
    pub step: Option<LateStep>,
    /// How many times `step.deduct` was applied, such as 3 for a daily deduction on work that is three days late.
    pub intervals: u32,
    /// The maximum deduction, score floor or score cap that determined the amount, if any.
    pub limit: DeductionLimit,
}

impl Rule {
    /// Returns the lateness, skipping days off if the rule counts only working days. Work after the due date is at
    /// least 1 ms late, even on a day off.
    ///
    /// The caller decides whether the grace period makes the work on time.
    pub fn late_ms(&self, due_ms: i64, submitted_ms: i64) -> i64 {
        if submitted_ms <= due_ms {
            0
        } else if self.settings.working_days {
            self.calendar.working_ms(due_ms, submitted_ms).max(1)
        } else {
            self.calendar.elapsed_ms(due_ms, submitted_ms)
        }
    }

    /// Returns the time at which an assignment due at `due_ms` stops accepting late work, or `None` if it never does.
    pub fn closes_at_ms(&self, due_ms: i64) -> Option<i64> {
        let seconds = self.settings.closes_after_seconds?;
        Some(if self.settings.closes_in_working_days {
            self.calendar.add_working_days(due_ms, seconds / DAY_SECONDS)
        } else {
            self.calendar.add(due_ms, seconds)
        })
    }

    /// Returns the name of the allowance that students can spend to offset lateness, such as `late-days`.
    pub fn allowance(&self) -> Option<&str> {
        Some(self.settings.allowance.as_str()).filter(|name| !name.is_empty())
    }

    /// Returns how many units the work would spend from an unlimited allowance. Returns 0 if spending units wouldn't
    /// benefit the student.
    pub fn units_wanted(&self, late_ms: i64, possible: i64) -> u32 {
        if self.allowance().is_none() {
            return 0;
        }
        let LateRule { steps, refuse_unpaid, paid_is_on_time, max_units, .. } = &self.settings;
        let free_ms = if *refuse_unpaid || *paid_is_on_time {
            Some(0)
        } else {
            // Lateness is free until the first deduction step that would lower a perfect score. Don't spend allowance
            // units on that free period.
            let costs = |step: &&LateStep| deduction(step, possible, possible, 1).0 > 0;
            steps.iter().find(costs).map(begins_ms)
        };
        let wanted = free_ms.map_or(0, |free_ms| started_intervals(late_ms - free_ms, self.unit_ms()));
        if *max_units == 0 { wanted } else { wanted.min(*max_units) }
    }

    /// Returns how many of the `available` allowance units, such as late days, the work spends. Returns 0 if they
    /// wouldn't reduce the deduction from a perfect score. For example, covering only part of the lateness doesn't
    /// reduce a flat deduction.
    pub fn units_spent(&self, late_ms: i64, possible: i64, available: u32) -> u32 {
        let units = self.units_wanted(late_ms, possible).min(available);
        let deducted = |units| self.price(possible, possible, late_ms, units).deducted;
        let helps = self.settings.refuse_unpaid || self.unpaid_ms(late_ms, units) == 0 || deducted(units) < deducted(0);
        if helps { units } else { 0 }
    }

    /// Returns the lateness that remains after spending `units`.
    pub fn unpaid_ms(&self, late_ms: i64, units: u32) -> i64 {
        late_ms.saturating_sub(i64::from(units).saturating_mul(self.unit_ms())).max(0)
    }

    /// Returns true if the formula function `on_time` treats the work as on time, after spending `units` on it.
    pub fn is_on_time(&self, late_ms: i64, units: u32) -> bool {
        late_ms <= 0 || (self.settings.paid_is_on_time && self.unpaid_ms(late_ms, units) == 0)
    }

    /// Returns true if the rule refuses the work, because the allowance `units` (such as late days) don't cover all of
    /// its lateness. The student then needs permission from staff.
    pub fn refuses(&self, late_ms: i64, units: u32) -> bool {
        self.settings.refuse_unpaid && self.unpaid_ms(late_ms, units) > 0
    }

    /// Calculates the deduction from the score `entered`. The allowance `units`, such as late days, are subtracted from
    /// the lateness first.
    pub fn price(&self, entered: i64, possible: i64, late_ms: i64, units: u32) -> Price {
        let unpaid_ms = self.unpaid_ms(late_ms, units);
        let Some(step) = self.settings.steps.iter().rev().find(|step| unpaid_ms > begins_ms(step)) else {
            return Price { unpaid_ms, ..Price::default() };
        };
        let intervals = match step.every_seconds {
            0 => 1,
            seconds => started_intervals(unpaid_ms - begins_ms(step), i64::from(seconds) * 1000),
        };
        let (deducted, limit) = deduction(step, entered, possible, intervals);
        Price { deducted, unpaid_ms, step: Some(*step), intervals, limit }
    }

    fn unit_ms(&self) -> i64 {
        if self.settings.unit_seconds == 0 { DAY_MS } else { i64::from(self.settings.unit_seconds) * 1000 }
    }
}

/// Converts lateness to days, rounding up.
pub fn days_late(late_ms: i64) -> u32 {
    started_intervals(late_ms, DAY_MS)
}

fn begins_ms(step: &LateStep) -> i64 {
    i64::from(step.after_seconds) * 1000
}

/// Returns the points that `step` deducts for `intervals` periods of lateness (such as days), rounded half up. Also
/// returns the maximum, floor or cap that determined the amount, if any.
fn deduction(step: &LateStep, entered: i64, possible: i64, intervals: u32) -> (i64, DeductionLimit) {
    let mut limit = DeductionLimit::Unspecified;
    let mut amount = i128::from(step.base) + i128::from(step.deduct) * i128::from(intervals);
    if step.maximum > 0 && amount > step.maximum.into() {
        (amount, limit) = (step.maximum.into(), DeductionLimit::Maximum);
    }
    let mut points = match step.basis() {
        DeductionBasis::Unspecified => share(amount, possible),
        DeductionBasis::Earned => share(amount, entered),
        DeductionBasis::Points => amount * i128::from(POINT / 100),
    };
    let above = |percent: u32| (i128::from(entered) - share(percent.into(), possible)).max(0);
    if points > above(step.floor) {
        points = above(step.floor);
        limit = if step.floor > 0 { DeductionLimit::Floor } else { DeductionLimit::Unspecified };
    }
    if let Some(excess) = step.cap.map(above).filter(|excess| *excess > points) {
        (points, limit) = (excess, DeductionLimit::Cap);
    }
    (i64::try_from(points).expect("the deduction is at most the score"), limit)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::late::HOUR_MS;

    const DAILY: LatePolicy = LatePolicy { deduct: 1_000, interval: LateInterval::Day as i32, floor: 0 };

    fn rule(steps: &[LateStep]) -> Rule {
        let settings = LateRule { steps: steps.into(), allowance: LATE_DAYS.into(), ..LateRule::default() };
        Rule { settings, calendar: Calendar::default() }
    }

    fn daily() -> LateStep {
        steps_of(Some(DAILY))[0]
    }

    /// Returns the score after the late deduction, for work that earned `entered` out of 100 and is `hours` late.
    fn score(rule: &Rule, entered: i64, hours: i64, units: u32) -> i64 {
        entered - rule.price(entered * POINT, 100 * POINT, hours * HOUR_MS, units).deducted / POINT
    }

    #[test]
    fn most_specific_late_rule_wins() {
        let policy = GradingPolicy { late: Some(DAILY), ..GradingPolicy::default() };
        let capped = |max_units| Some(LateRule { max_units, ..LateRule::default() });
        let group = AssignmentGroupSettings { late_rule: capped(1), ..AssignmentGroupSettings::default() };
        let own = AssignmentSettings { late_rule: capped(2), ..AssignmentSettings::default() };
        assert_eq!(resolve(&policy, None, None), rule(&[daily()]).settings);
        assert_eq!(resolve(&policy, Some(&group), Some(&AssignmentSettings::default())).max_units, 1);
        assert_eq!(resolve(&policy, Some(&group), Some(&own)).max_units, 2);
    }

    #[test]
    fn simple_late_policy_converts_to_steps_and_back() {
        assert_eq!(simple_policy(&[daily()]), Some(DAILY));
        assert_eq!(simple_policy(&[LateStep { maximum: 1, ..daily() }]), None);
    }

    #[test]
    fn second_late_day_begins_after_24_hours() {
        let rule = rule(&[daily()]);
        assert_eq!(days_late(rule.late_ms(0, DAY_MS)), 1);
        assert_eq!(days_late(rule.late_ms(0, DAY_MS + HOUR_MS / 2)), 2);
    }

    #[test]
    fn only_latest_applicable_deduction_step_is_used() {
        let capped = |days, cap| LateStep { after_seconds: days * DAY_SECONDS, cap: Some(cap), ..LateStep::default() };
        let first = LateStep { deduct: 1_000, floor: 4_000, ..LateStep::default() };
        let rule = rule(&[first, capped(2, 4_000), capped(5, 100)]);
        assert_eq!([0, 1, 48, 49, 120, 121].map(|hours| score(&rule, 70, hours, 0)), [70, 60, 60, 40, 40, 1]);
        assert_eq!([45, 30].map(|entered| score(&rule, entered, 1, 0)), [40, 30]);
    }

    #[test]
    fn deduction_uses_configured_basis_and_stops_at_maximum() {
        let of = |basis: DeductionBasis, deduct| rule(&[LateStep { basis: basis.into(), deduct, ..daily() }]);
        assert_eq!(score(&of(DeductionBasis::Earned, 1_000), 50, 30, 0), 40);
        assert_eq!(score(&of(DeductionBasis::Points, 300), 50, 30, 0), 44);
        assert_eq!(score(&rule(&[LateStep { maximum: 2_500, ..daily() }]), 50, 300, 0), 25);
        assert_eq!(score(&rule(&[daily()]), 50, 300, 0), 0);
    }

    #[test]
    fn each_deduction_step_counts_days_from_its_start() {
        let steeper = LateStep { after_seconds: 2 * DAY_SECONDS, base: 2_000, deduct: 2_500, ..daily() };
        let rule = rule(&[daily(), steeper]);
        assert_eq!([48, 49, 73].map(|hours| score(&rule, 100, hours, 0)), [80, 55, 30]);
        assert_eq!(score(&rule, 100, 73, 2), 80);
    }

    #[test]
    fn late_days_are_spent_only_if_student_benefits() {
        let wanted = |rule: &Rule, possible| rule.units_wanted(3 * DAY_MS, possible * POINT);
        assert_eq!([100, 0].map(|possible| wanted(&rule(&[daily()]), possible)), [3, 0]);
        assert_eq!(wanted(&rule(&[LateStep { after_seconds: DAY_SECONDS, ..daily() }]), 100), 2);
        let mut free = rule(&[]);
        assert_eq!(wanted(&free, 100), 0);
        (free.settings.refuse_unpaid, free.settings.max_units) = (true, 2);
        assert_eq!(wanted(&free, 100), 2);
        assert!(free.refuses(3 * DAY_MS, 2) && !free.refuses(2 * DAY_MS, 2));
    }

    #[test]
    fn late_days_stay_unspent_unless_they_reduce_deduction() {
        let spent = |step, available| rule(&[step]).units_spent(3 * DAY_MS, 100 * POINT, available);
        let flat = LateStep { every_seconds: 0, ..daily() };
        assert_eq!([spent(daily(), 2), spent(flat, 2), spent(flat, 3)], [2, 0, 3]);
    }

    #[test]
    fn late_days_can_make_work_on_time() {
        let mut rule = rule(&[daily()]);
        assert!(!rule.is_on_time(DAY_MS, 1));
        rule.settings.paid_is_on_time = true;
        assert!(rule.is_on_time(DAY_MS, 1) && !rule.is_on_time(DAY_MS + 1, 1));
    }
}
