//! Validates late rules, allowances and days off, and describes them for the audit trail.

use std::collections::BTreeSet;

use jiff::civil::Date;
use lectern_grading::calendar::DAY_SECONDS;
use lectern_grading::late_rule::{self, LATE_DAYS};
use lectern_grading::{earn_back, late_text};
use lectern_proto::v1::{AssignmentSettings, DaysOff, DeductionBasis, GradingPolicy, LateRule, LateStep};

use crate::records::{allowances, group, policy};
use crate::store::prelude::*;

/// 100 %, in hundredths of a percent.
const HUNDRED_PERCENT: u32 = 10_000;
/// The largest late deduction: one million points. The value is in hundredths of a point.
const MAX_DEDUCTION: u32 = 100_000_000;
const MAX_STEPS: usize = 20;
const MAX_ALLOWANCES: usize = 20;
const MAX_HOLIDAYS: usize = 400;
/// The longest duration that a late rule or an extension may specify, in days.
const MAX_DAYS: u32 = 366;
/// The maximum number of units in an allowance. Also limits the extra units that staff can add.
pub(crate) const MAX_UNITS: u32 = 10_000;

/// Validates the late-work settings of a grading policy that replaces `before`. A policy stores its late deductions
/// twice, in the simple `late` field and in `late_rule`, so this also keeps the two consistent.
pub(crate) fn check_policy(
    store: &dyn Store,
    course_id: &CourseId,
    before: Option<&GradingPolicy>,
    mut policy: GradingPolicy,
) -> Result<GradingPolicy> {
    let unset = GradingPolicy::default();
    let before = before.unwrap_or(&unset);
    let is_rule_unchanged = policy.late_rule == before.late_rule;
    if let Some(rule) = &mut policy.late_rule {
        let steps = late_rule::steps_of(policy.late);
        if is_rule_unchanged && steps != late_rule::steps_of(before.late) {
            rule.steps = steps;
        }
        policy.late = late_rule::simple_policy(&rule.steps);
    }
    if policy.allowances.len() > MAX_ALLOWANCES {
        return refuse(because::too_many_allowances(&MAX_ALLOWANCES));
    }
    let mut names = BTreeSet::from([LATE_DAYS, "none"]);
    for allowance in &policy.allowances {
        validate::slug("allowance", &allowance.name)?;
        if !names.insert(&allowance.name) {
            return refuse(because::allowance_name_taken(&allowance.name));
        }
        if allowance.units > MAX_UNITS {
            return refuse(because::bad_units(&MAX_UNITS));
        }
    }
    for removed in before.allowances.iter().filter(|old| !names.contains(old.name.as_str())) {
        require_unused(store, course_id, &policy, &removed.name)?;
    }
    check_rule(&policy, policy.late_rule.as_ref())?;
    policy.days_off = policy.days_off.take().map(check_days_off).transpose()?;
    Ok(policy)
}

/// Validates the late rule of an assignment group.
pub(crate) fn check_group(store: &dyn Store, course_id: &CourseId, rule: Option<&LateRule>) -> Result<()> {
    check_rule(&policy::read(store, course_id)?.policy.unwrap_or_default(), rule)
}

/// Validates an assignment's late rule and, if the assignment is a retake, its cost in allowance units.
pub(crate) fn check_assignment(store: &dyn Store, course_id: &CourseId, settings: &AssignmentSettings) -> Result<()> {
    let policy = policy::read(store, course_id)?.policy.unwrap_or_default();
    check_rule(&policy, settings.late_rule.as_ref())?;
    match &settings.retake {
        None => Ok(()),
        Some(retake) if retake.allowance == LATE_DAYS => refuse(because::retake_spends_late_days()),
        Some(retake) if !(1..=MAX_UNITS).contains(&retake.units) => refuse(because::bad_units(&MAX_UNITS)),
        Some(retake) => require_allowance(&policy, &retake.allowance),
    }
}

/// Refuses an assignment whose own rule lets students earn back points, although they can't submit it again.
pub(crate) fn check_earning_back(settings: &AssignmentSettings) -> Result<()> {
    if settings.late_rule.as_ref().and_then(earn_back::of).is_some() && !earn_back::fits(settings) {
        return refuse(because::earning_back_does_not_fit());
    }
    Ok(())
}

/// Refuses if the course has no allowance with this name.
pub(crate) fn require_allowance(policy: &GradingPolicy, name: &str) -> Result<()> {
    if late_rule::allowance_units(policy, name).is_some() {
        return Ok(());
    }
    let known: Vec<&str> = [LATE_DAYS].into_iter().chain(policy.allowances.iter().map(|it| &*it.name)).collect();
    refuse(because::no_allowance(&validate::line("allowance", name)?, &known.join(", ")))
}

/// Refuses a duration of more than a year.
pub(crate) fn check_duration(seconds: u32) -> Result<()> {
    if seconds > MAX_DAYS * DAY_SECONDS { refuse(because::late_time_too_long(&MAX_DAYS)) } else { Ok(()) }
}

fn check_rule(policy: &GradingPolicy, rule: Option<&LateRule>) -> Result<()> {
    let Some(rule) = rule else { return Ok(()) };
    if rule.steps.len() > MAX_STEPS {
        return refuse(because::too_many_late_steps(&MAX_STEPS));
    }
    if !rule.steps.is_sorted_by(|first, second| first.after_seconds < second.after_seconds) {
        return refuse(because::late_steps_out_of_order());
    }
    rule.steps.iter().try_for_each(check_step)?;
    let closes = rule.closes_after_seconds.unwrap_or(0);
    let automatic = rule.extensions.as_ref().map_or(0, |extensions| extensions.automatic_seconds);
    check_duration(closes.max(rule.unit_seconds).max(automatic))?;
    if let Some(earning) = &rule.earn_back {
        check_duration(earning.within_seconds)?;
        if earning.percent > HUNDRED_PERCENT {
            return refuse(because::earns_back_too_much());
        }
        if earning.percent == 0 && *earning != lectern_proto::v1::EarnBackRule::default() {
            return refuse(because::earning_back_needs_share());
        }
    }
    if rule.closes_in_working_days && !closes.is_multiple_of(DAY_SECONDS) {
        return refuse(because::partial_working_day());
    }
    if rule.refuse_unpaid && rule.allowance.is_empty() {
        return refuse(because::refusing_needs_allowance());
    }
    allowances_of(rule).try_for_each(|name| require_allowance(policy, name))
}

fn check_step(step: &LateStep) -> Result<()> {
    check_duration(step.after_seconds.max(step.every_seconds))?;
    let amount = step.deduct.max(step.base).max(step.maximum);
    if DeductionBasis::try_from(step.basis).is_err() || amount > MAX_DEDUCTION {
        return refuse(because::bad_late_step());
    }
    let percent = if step.basis() == DeductionBasis::Points { 0 } else { amount };
    if percent.max(step.floor).max(step.cap.unwrap_or(0)) > HUNDRED_PERCENT {
        return refuse(because::more_than_all_points());
    }
    Ok(())
}

/// Validates a course's weekend days and holidays, and returns them sorted and without duplicates.
fn check_days_off(days: DaysOff) -> Result<DaysOff> {
    let weekend: BTreeSet<u32> = days.weekend.into_iter().collect();
    if weekend.len() == 7 || weekend.iter().any(|day| !(1..=7).contains(day)) {
        return refuse(because::bad_weekend());
    }
    let holidays: BTreeSet<String> = days.holidays.into_iter().collect();
    if holidays.len() > MAX_HOLIDAYS {
        return refuse(because::too_many_holidays(&MAX_HOLIDAYS));
    }
    if let Some(bad) = holidays.iter().find(|text| !text.parse::<Date>().is_ok_and(|day| day.to_string() == **text)) {
        return refuse(because::bad_holiday(&validate::line("holiday", bad)?));
    }
    Ok(DaysOff { weekend: weekend.into_iter().collect(), holidays: holidays.into_iter().collect() })
}

fn allowances_of(rule: &LateRule) -> impl Iterator<Item = &str> {
    let of_extensions = rule.extensions.iter().map(|extensions| &*extensions.allowance);
    let of_resubmissions = rule.earn_back.iter().map(|earning| &*earning.allowance);
    of_extensions.chain(of_resubmissions).chain([&*rule.allowance]).filter(|name| !name.is_empty())
}

fn require_unused(store: &dyn Store, course_id: &CourseId, policy: &GradingPolicy, name: &str) -> Result<()> {
    let spends = |rule: Option<&LateRule>| rule.into_iter().flat_map(allowances_of).any(|it| it == name);
    if spends(policy.late_rule.as_ref()) {
        let course = crate::store::lookup::course(store, course_id)?.unwrap_or_default();
        return refuse(because::allowance_in_use(&name, &course.slug));
    }
    for group in group::list(store, course_id)? {
        if spends(group.settings.unwrap_or_default().late_rule.as_ref()) {
            return refuse(because::allowance_in_use(&name, &group.slug));
        }
    }
    for assignment in allowances::assignments(store, course_id)? {
        let settings = assignment.settings.unwrap_or_default();
        if spends(settings.late_rule.as_ref()) || settings.retake.is_some_and(|retake| retake.allowance == name) {
            return refuse(because::allowance_in_use(&name, &assignment.slug));
        }
    }
    Ok(())
}

/// Formats a late rule for the audit trail, such as `late rule [steps deduct=10,every=1d | closes 2d]`.
pub(crate) fn rule_text(rule: Option<&LateRule>) -> Option<String> {
    let options = late_text::changed_options(rule?).into_iter().map(|(name, value)| format!("{name} {value}"));
    Some(format!("late rule [{}]", options.collect::<Vec<_>>().join(" | ")))
}

/// Formats an assignment's late rule and, if the assignment is a retake, its cost in allowance units. Returns an empty
/// string if there is neither.
pub(crate) fn assignment_text(settings: &AssignmentSettings) -> String {
    let retake = settings.retake.as_ref().map(|retake| format!("retake [{} {}]", retake.units, retake.allowance));
    rule_text(settings.late_rule.as_ref()).into_iter().chain(retake).collect::<Vec<_>>().join("; ")
}

/// Formats a policy's late rule, allowances and days off.
pub(crate) fn policy_texts(policy: &GradingPolicy) -> Vec<String> {
    let allowances = policy.allowances.iter().map(|it| format!("allowance [{} {}]", it.units, it.name));
    let days_off = policy.days_off.as_ref().map(|days| {
        let all = days.weekend.iter().map(u32::to_string).chain([late_text::format_holidays(&days.holidays)]);
        format!("days off [{}]", all.collect::<Vec<_>>().join(" "))
    });
    rule_text(policy.late_rule.as_ref()).into_iter().chain(allowances).chain(days_off).collect()
}
