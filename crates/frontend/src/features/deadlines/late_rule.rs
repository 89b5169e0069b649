//! Describes the rules for late work, and warns a student if submitting would cost points or units of an allowance. An
//! allowance is a budget that each student can spend, such as 3 late days.
//!
//! The cost comes from `lectern_grading::late_quote`, which uses the same code that calculates the grade.

use jiff::tz::TimeZone;
use lectern_grading::calendar::{Calendar, DAY_SECONDS};
use lectern_grading::late_quote::{self, Share};
use lectern_grading::late_rule::{self, HOUR_SECONDS, LATE_DAYS, Rule};
use lectern_grading::late_text;
use lectern_proto::v1::{self, DeductionBasis};
use serde_json::{Value, json};

use crate::features::deadlines::earn_back;
use crate::text::{self as text, format};

/// Formats an amount of an allowance: `2 late days`, or `1 of the tokens` for an allowance named "tokens".
pub fn units(count: u32, allowance: &str) -> String {
    match allowance {
        LATE_DAYS => text::count(count, "late day", "late days"),
        name => format!("{count} of the {}", text::clean(name)),
    }
}

/// Describes how much is left of each of a student's allowances, such as `2 of 3 late days, 1 of 1 retakes`.
pub fn balances(all: &[v1::AllowanceBalance]) -> String {
    let balance = |it: &v1::AllowanceBalance| {
        let name = if it.name == LATE_DAYS { "late days".to_owned() } else { text::clean(&it.name) };
        format!("{} of {} {name}", it.left, it.units)
    };
    all.iter().map(balance).collect::<Vec<_>>().join(", ")
}

/// Describes the allowances that a student has besides late days. Returns `None` if there are none.
pub fn other_balances(all: &[v1::AllowanceBalance]) -> Option<String> {
    let others: Vec<_> = all.iter().filter(|it| it.name != LATE_DAYS).cloned().collect();
    (!others.is_empty()).then(|| format!("Left: {}", balances(&others)))
}

/// Formats hundredths of a percent.
pub(crate) fn percent(hundredths: u32) -> String {
    format::percent(Some(hundredths.into()))
}

/// Formats an amount that `step` deducts, such as `10%`, `10% of the score` or `10 points`.
pub(crate) fn amount(step: &v1::LateStep, hundredths: u32) -> String {
    match step.basis() {
        DeductionBasis::Unspecified => percent(hundredths),
        DeductionBasis::Earned => format!("{} of the score", percent(hundredths)),
        DeductionBasis::Points => text::with_points(i64::from(hundredths) * 100),
    }
}

/// Describes one step of a late penalty, such as `10% off per day or part of a day, down to 50%`.
pub fn describe_step(step: &v1::LateStep, working_days: bool) -> String {
    let amount = |hundredths| amount(step, hundredths);
    let span = |seconds: u32| {
        let span = text::span(seconds.into());
        if working_days { span.replace("day", "working day") } else { span }
    };
    let every = match step.every_seconds {
        0 => String::new(),
        60 => " per minute or part of a minute".into(),
        HOUR_SECONDS => " per hour or part of an hour".into(),
        DAY_SECONDS if working_days => " per working day or part of a day".into(),
        DAY_SECONDS => " per day or part of a day".into(),
        seconds => format!(" per {} or part of that", span(seconds)),
    };
    let parts = [
        (step.base > 0).then(|| format!("{} off", amount(step.base))),
        (step.deduct > 0)
            .then(|| format!("{}{} off{every}", if step.base > 0 { "plus " } else { "" }, amount(step.deduct))),
        (step.maximum > 0).then(|| format!("at most {} off", amount(step.maximum))),
        (step.floor > 0).then(|| format!("down to {}", percent(step.floor))),
        step.cap.map(|cap| format!("scores at most {}", percent(cap))),
    ];
    let parts: Vec<String> = parts.into_iter().flatten().collect();
    let cost = if parts.is_empty() { "no penalty".into() } else { parts.join(", ") };
    if step.after_seconds == 0 { cost } else { format!("after {}: {cost}", span(step.after_seconds)) }
}

/// Describes what late work costs. If students spend an allowance before they lose points, `budget` is the text for
/// that allowance, such as `2 late days left`.
fn describe_cost(rule: &v1::LateRule, budget: Option<String>) -> Option<String> {
    let steps: Vec<String> = rule.steps.iter().map(|step| describe_step(step, rule.working_days)).collect();
    let after = if rule.refuse_unpaid {
        Some("only with the instructor's approval".to_owned())
    } else {
        (!steps.is_empty()).then(|| steps.join("; "))
    };
    let terms = [
        (rule.unit_seconds > 0).then(|| format!("each covers {}", text::span(rule.unit_seconds.into()))),
        (rule.max_units > 0).then(|| format!("at most {} per assignment", rule.max_units)),
        rule.all_members_pay.then(|| "all team members pay".into()),
    ];
    let terms: Vec<String> = terms.into_iter().flatten().collect();
    let budget =
        budget.map(|budget| if terms.is_empty() { budget } else { format!("{budget} ({})", terms.join(", ")) });
    match (budget, after) {
        (Some(budget), Some(after)) => Some(format!("{budget}, then {after}")),
        (budget, after) => budget.or(after),
    }
}

/// Describes a rule for staff, such as `late days, then 10% off per day or part of a day; closes 2 days after it is due`.
pub fn describe(rule: &v1::LateRule, policy: &v1::GradingPolicy) -> String {
    let budget = match &*rule.allowance {
        "" => None,
        LATE_DAYS => (policy.late_days > 0).then(|| "late days".into()),
        name => Some(text::clean(name)),
    };
    let closes = rule.closes_after_seconds.map(|seconds| match seconds {
        0 => "closes when it is due".into(),
        _ if rule.closes_in_working_days => {
            format!("closes {} after it is due", text::count(seconds / DAY_SECONDS, "working day", "working days"))
        }
        _ => format!("closes {} after it is due", text::span(seconds.into())),
    });
    let parts = [
        Some(describe_cost(rule, budget).unwrap_or_else(|| "no penalty".into())),
        closes,
        rule.paid_is_on_time.then(|| "paid work counts as on time".into()),
        rule.latest_counts.then(|| "the latest attempt counts".into()),
        describe_extensions(rule),
        earn_back::describe_rule(rule),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join("; ")
}

/// Describes a late rule's policy on extension requests: either they aren't allowed, or short extensions are granted
/// automatically. Returns `None` if staff decide every request.
pub fn describe_extensions(rule: &v1::LateRule) -> Option<String> {
    let extensions = rule.extensions.as_ref()?;
    if extensions.no_requests {
        return Some("no extension requests".into());
    }
    let cost = match (&*extensions.allowance, extensions.costs_per_day) {
        ("", _) => String::new(),
        (name, false) => format!(", for {}", units(1, name)),
        (name, true) => format!(", for {} a day", units(1, name)),
    };
    let limit = Some(extensions.automatic_seconds).filter(|seconds| *seconds > 0)?;
    Some(format!("extensions of up to {} are granted at once{cost}", text::span(limit.into())))
}

/// Describes what late work costs the student, such as `2 late days left, then 10% off per day or part of a day`.
pub fn describe_for_student(assignment: &v1::Assignment) -> Option<String> {
    let mine = assignment.mine?;
    let terms = assignment.late_terms.as_ref()?;
    let rule = terms.rule.as_ref().filter(|_| !terms.payers.is_empty())?;
    describe_cost(rule, mine.late_days_left.map(|left| format!("{} left", units(left, &rule.allowance))))
}

/// Describes what late work costs under the course's rule. Groups and assignments may have other rules.
pub fn describe_for_course(policy: &v1::GradingPolicy, late_days_left: Option<u32>) -> Option<String> {
    let rule = &late_rule::of_course(policy);
    let days_left = late_days_left.map(|left| format!("{} left", units(left, LATE_DAYS)));
    if rule.allowance == LATE_DAYS {
        return describe_cost(rule, days_left);
    }
    let cost = describe_cost(rule, (!rule.allowance.is_empty()).then(|| text::clean(&rule.allowance)));
    match (cost, days_left) {
        (Some(cost), Some(left)) => Some(format!("{cost}; {left} for work that allows them")),
        (cost, left) => cost.or(left),
    }
}

/// Returns a notice of how much of an allowance the student spends by starting a retake. Returns `None` if the
/// assignment isn't a retake, or if the student has already paid for it.
pub fn retake_notice(assignment: &v1::Assignment) -> Option<String> {
    let retake = assignment.settings.as_ref()?.retake.as_ref()?;
    let left = assignment.late_terms.as_ref()?.retake_units_left?;
    Some(format!("Taking this uses {}. You have {left} left.", units(retake.units, &retake.allowance)))
}

/// Describes what submitting at `at_ms` would cost the student and each teammate. The text begins with `subject`, such
/// as `Submitting now`. Returns `None` if there is no cost.
pub fn cost_at(assignment: &v1::Assignment, at_ms: i64, subject: &str) -> Option<String> {
    let terms = assignment.late_terms.as_ref()?;
    let due_ms = assignment.mine?.due_at_ms.filter(|due| at_ms > due + i64::from(terms.grace_seconds) * 1000)?;
    let calendar = Calendar::new(TimeZone::get(&terms.time_zone).unwrap_or(TimeZone::UTC), terms.days_off.as_ref());
    let rule = Rule { settings: terms.rule.clone()?, calendar };
    let possible = assignment.settings.as_ref().map_or(0, |settings| settings.points_possible);
    let quote = late_quote::quote(&rule, &terms.payers, possible, rule.late_ms(due_ms, at_ms));
    let allowance = &rule.settings.allowance;
    if quote.refused {
        let who = if terms.payers.len() > 1 { "your team" } else { "you" };
        let name = text::clean(&allowance.replace('-', " "));
        return Some(format!("{subject} needs your instructor's approval: it takes more {name} than {who} can spend."));
    }
    if quote.shares.iter().all(|share| *share == Share::default()) {
        return None;
    }
    let cost = |share: &Share, left: Option<u32>| {
        let left = left.map_or_else(String::new, |left| format!(" (you have {left})"));
        let spent = (share.units > 0).then(|| format!("uses {}{left}", units(share.units, allowance)));
        let lost = (share.deducted > 0)
            .then(|| format!("costs up to {} of {}", text::points(share.deducted), text::with_points(possible)));
        let parts: Vec<String> = spent.into_iter().chain(lost).collect();
        if parts.is_empty() { "costs nothing".into() } else { parts.join(" and ") }
    };
    let sentences = terms.payers.iter().zip(&quote.shares).enumerate().map(|(index, (payer, share))| {
        if index == 0 {
            return format!("{subject} {}.", cost(share, payer.units));
        }
        let name = payer.student.as_ref().map_or_else(String::new, |student| text::clean(&student.name));
        format!("For your teammate {name}, it {}.", cost(share, None))
    });
    Some(sentences.collect::<Vec<_>>().join(" "))
}

/// Returns true if the student has an on-time attempt that would still count if they submitted again late.
pub fn keeps_on_time_attempt(assignment: &v1::Assignment) -> bool {
    let rule = assignment.late_terms.as_ref().and_then(|terms| terms.rule.as_ref());
    let has_one = assignment.mine.is_some_and(|mine| mine.submitted_at_ms.is_some() && !mine.late);
    has_one && !rule.is_some_and(|rule| rule.latest_counts)
}

/// Warns of what starting a quiz at `now_ms` can cost, because it is a retake or may end late.
pub fn quiz_warning(assignment: &v1::Assignment, quiz: &v1::Quiz, now_ms: i64) -> Option<String> {
    let late = late_attempt_warning(assignment, quiz, now_ms);
    let notices: Vec<String> = retake_notice(assignment).into_iter().chain(late).collect();
    (!notices.is_empty()).then(|| notices.join(" "))
}

/// Lateness is measured at the end of the attempt, against the attempt's own due date.
fn late_attempt_warning(assignment: &v1::Assignment, quiz: &v1::Quiz, now_ms: i64) -> Option<String> {
    let mine = assignment.mine?;
    let usual_due_ms = mine.due_at_ms?;
    if mine.lock_at_ms.is_some_and(|lock_ms| lock_ms < now_ms) {
        return None;
    }

    let dates =
        quiz.next_attempt.unwrap_or(v1::AttemptDates { due_at_ms: mine.due_at_ms, lock_at_ms: mine.lock_at_ms });
    // A screen may have loaded the quiz before it became overdue.
    let due_ms = if usual_due_ms < now_ms { usual_due_ms } else { dates.due_at_ms? };
    let end_ms = (now_ms + i64::from(quiz.time_limit_seconds) * 1000).min(dates.lock_at_ms.unwrap_or(i64::MAX));
    let mine = v1::MySubmissionState { due_at_ms: Some(due_ms), ..mine };
    let attempt = v1::Assignment { mine: Some(mine), ..assignment.clone() };

    let now = cost_at(&attempt, now_ms, "Finishing now");
    let is_same = cost_at(&attempt, end_ms, "Finishing now") == now;
    let at_end = if is_same { None } else { cost_at(&attempt, end_ms, "Using all your time") };
    let costs: Vec<String> = now.into_iter().chain(at_end).collect();

    let subject = if due_ms < now_ms {
        "It was"
    } else if due_ms > usual_due_ms {
        "With your extra time, this attempt is"
    } else {
        "It is"
    };
    (!costs.is_empty()).then(|| format!("{subject} due {}. {}", text::time(due_ms), costs.join(" ")))
}

/// Converts a late rule to JSON. Each value has the same format as the matching option of the `late set` command.
pub fn to_json(rule: Option<&v1::LateRule>) -> Value {
    let Some(rule) = rule else { return Value::Null };
    let options = late_text::options(rule).into_iter().map(|(name, value)| {
        (name.replace('-', "_"), value.parse::<bool>().map_or_else(|_| json!(value), Value::Bool))
    });
    let mut value = Value::Object(options.collect());
    value["steps"] = rule.steps.iter().map(late_text::format_step).collect();
    value
}

/// Converts a student's allowances to JSON.
pub fn balances_json(all: &[v1::AllowanceBalance]) -> Value {
    all.iter().map(|it| json!({"name": it.name, "units": it.units, "extra": it.extra, "left": it.left})).collect()
}

#[cfg(test)]
mod tests {
    use lectern_grading::calendar::DAY_MS;
    use lectern_proto::POINT;

    use super::*;

    fn rule(options: &[(&str, &str)]) -> v1::LateRule {
        let mut rule = v1::LateRule { allowance: LATE_DAYS.into(), ..Default::default() };
        for (name, value) in options {
            late_text::set_option(&mut rule, name, value).unwrap();
        }
        rule
    }

    /// Returns an assignment that is worth 100 points and due at time 0. `late_days` holds each team member's remaining
    /// late days.
    fn assignment(rule: v1::LateRule, late_days: &[u32]) -> v1::Assignment {
        let student = Some(v1::PersonRef { name: "Olga".into(), ..Default::default() });
        let payers = late_days.iter().map(|days| v1::LatePayer { student: student.clone(), units: Some(*days) });
        v1::Assignment {
            settings: Some(v1::AssignmentSettings { points_possible: 100 * POINT, ..Default::default() }),
            mine: Some(v1::MySubmissionState { due_at_ms: Some(0), ..Default::default() }),
            late_terms: Some(v1::LateTerms {
                rule: Some(rule),
                grace_seconds: 60,
                payers: payers.collect(),
                ..Default::default()
            }),
            ..Default::default()
        }
    }

    #[test]
    fn late_warning_states_cost_for_each_teammate() {
        let cost = |team| {
            let team = assignment(rule(&[("steps", "deduct=20,every=1d"), ("team", team)]), &[1, 0]);
            cost_at(&team, DAY_MS, "This").unwrap()
        };
        let olga = "For your teammate Olga, it costs up to 20 of 100 points.";
        assert_eq!(cost("each"), format!("This uses 1 late day (you have 1). {olga}"));
        assert_eq!(cost("all"), format!("This costs up to 20 of 100 points. {olga}"));
    }

    #[test]
    fn late_days_are_described_before_deduction() {
        let daily = v1::LatePolicy { deduct: 1_000, interval: v1::LateInterval::Day.into(), floor: 5_000 };
        let hourly = v1::LatePolicy { deduct: 50, interval: v1::LateInterval::Hour.into(), floor: 0 };
        for (late, days_left, expected) in [
            (Some(daily), None, Some("10% off per day or part of a day, down to 50%")),
            (Some(daily), Some(1), Some("1 late day left, then 10% off per day or part of a day, down to 50%")),
            (None, Some(0), Some("0 late days left")),
            (Some(hourly), None, Some("0.5% off per hour or part of an hour")),
            (Some(v1::LatePolicy::default()), None, None),
        ] {
            let policy = v1::GradingPolicy { late, ..Default::default() };
            assert_eq!(describe_for_course(&policy, days_left).as_deref(), expected);
        }
    }

    #[test]
    fn course_summary_follows_late_rule() {
        let summary = |option| {
            let late_rule = Some(rule(&[("steps", "deduct=5,every=1d"), option]));
            describe_for_course(&v1::GradingPolicy { late_rule, ..Default::default() }, Some(4)).unwrap()
        };
        assert_eq!(summary(("when-empty", "refuse")), "4 late days left, then only with the instructor's approval");
        assert_eq!(
            summary(("allowance", "none")),
            "5% off per day or part of a day; 4 late days left for work that allows them"
        );
    }

    #[test]
    fn no_warning_if_submitting_costs_nothing() {
        let daily = assignment(rule(&[("steps", "deduct=20,every=1d")]), &[1]);
        assert_eq!(cost_at(&daily, 60_000, "This"), None, "grace period");
        assert_eq!(cost_at(&assignment(rule(&[]), &[1]), DAY_MS, "This"), None);
    }

    #[test]
    fn warns_if_late_work_needs_instructor_approval() {
        let strict = assignment(rule(&[("when-empty", "refuse")]), &[1]);
        assert!(cost_at(&strict, DAY_MS + 1, "This").unwrap().contains("needs your instructor's approval"));
    }

    #[test]
    fn extra_time_is_not_said_to_cost() {
        let quiz = assignment(rule(&[("steps", "deduct=20,every=1d")]), &[0]);
        let next_attempt = Some(v1::AttemptDates { due_at_ms: Some(300_000), lock_at_ms: None });
        let rules = v1::Quiz { time_limit_seconds: 900, next_attempt, ..Default::default() };

        assert_eq!(quiz_warning(&quiz, &rules, -700_000), None);
        assert!(quiz_warning(&quiz, &rules, -100_000).unwrap().starts_with("With your extra time"));
        assert!(quiz_warning(&quiz, &rules, 100_000).unwrap().contains("Finishing now costs"));
    }

    #[test]
    fn quiz_warns_if_attempt_could_end_late() {
        let rules = v1::Quiz { time_limit_seconds: 600, ..Default::default() };
        let quiz = assignment(rule(&[("steps", "deduct=20,every=1d")]), &[0]);
        assert_eq!(quiz_warning(&quiz, &rules, -700_000), None);
        let warning = quiz_warning(&quiz, &rules, -100_000).unwrap();
        assert!(warning.ends_with("Using all your time costs up to 20 of 100 points."));
        assert!(quiz_warning(&quiz, &rules, 100_000).unwrap().ends_with("Finishing now costs up to 20 of 100 points."));
    }

    #[test]
    fn rule_description_lists_every_penalty_step() {
        let steps = "deduct=10,every=1d,floor=40; after=2d,cap=40";
        let rule = rule(&[("steps", steps), ("days", "working"), ("closes", "5wd")]);
        assert_eq!(
            describe(&rule, &v1::GradingPolicy::default()),
            "10% off per working day or part of a day, down to 40%; after 2 working days: scores at most 40%; closes 5 \
             working days after it is due"
        );
    }
}
