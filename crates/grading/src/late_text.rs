//! Parses and formats late rules as text, for command-line options, forms, course archives and the audit trail.
//!
//! A rule is written as a list of named [`OPTIONS`]. The option `steps` lists the deductions, as in
//! `deduct=10,every=1d,floor=40; after=2d,cap=40`.

use jiff::civil::Date;
use lectern_proto::v1::{DeductionBasis, EarnBackRule, ExtensionRule, LateRule, LateStep};

use crate::calendar::DAY_SECONDS;
use crate::late_rule::HOUR_SECONDS;
use crate::points::{self, POINT};
use crate::{Percent, earn_back};

/// The names of a rule's options.
pub const OPTIONS: [&str; 17] = [
    "steps",
    "closes",
    "days",
    "allowance",
    "unit",
    "max-units",
    "when-empty",
    "team",
    "paid-on-time",
    "latest-counts",
    "requests",
    "auto-extend",
    "auto-allowance",
    "auto-cost",
    "earn-back",
    "earn-back-within",
    "earn-back-allowance",
];

/// Returns the value of each of the [`OPTIONS`].
pub fn options(rule: &LateRule) -> Vec<(&'static str, String)> {
    let either = |is_on: bool, off: &str, on: &str| if is_on { on } else { off }.to_owned();
    let or_none = |text: &str| if text.is_empty() { "none" } else { text }.to_owned();
    let extensions = rule.extensions.clone().unwrap_or_default();
    let earning = rule.earn_back.clone().unwrap_or_default();
    let closes = match rule.closes_after_seconds {
        None => "never".into(),
        Some(seconds) if rule.closes_in_working_days => format!("{}wd", seconds / DAY_SECONDS),
        Some(seconds) => format_duration(seconds),
    };
    let values = [
        or_none(&rule.steps.iter().map(format_step).collect::<Vec<_>>().join("; ")),
        closes,
        either(rule.working_days, "calendar", "working"),
        or_none(&rule.allowance),
        format_duration(if rule.unit_seconds == 0 { DAY_SECONDS } else { rule.unit_seconds }),
        either(rule.max_units > 0, "none", &rule.max_units.to_string()),
        either(rule.refuse_unpaid, "deduct", "refuse"),
        either(rule.all_members_pay, "each", "all"),
        rule.paid_is_on_time.to_string(),
        rule.latest_counts.to_string(),
        (!extensions.no_requests).to_string(),
        either(extensions.automatic_seconds > 0, "none", &format_duration(extensions.automatic_seconds)),
        or_none(&extensions.allowance),
        either(extensions.costs_per_day, "extension", "day"),
        either(earning.percent > 0, "none", &format!("{}%", format_hundredths(earning.percent))),
        format_duration(earn_back::seconds(&earning)),
        or_none(&earning.allowance),
    ];
    OPTIONS.into_iter().zip(values).collect()
}

/// Returns the name and value of each option that differs from its default.
pub fn changed_options(rule: &LateRule) -> Vec<(&'static str, String)> {
    let defaults = options(&LateRule::default());
    options(rule).into_iter().filter(|option| !defaults.contains(option)).collect()
}

/// Sets one of the [`OPTIONS`].
pub fn set_option(rule: &mut LateRule, name: &str, value: &str) -> Result<(), String> {
    let value = value.trim();
    let is_none = matches!(value, "" | "none");
    let either = |off: &str, on: &str| {
        if value == on || value == off { Ok(value == on) } else { Err(format!("`{value}` is neither {off} nor {on}")) }
    };
    let allowance = if is_none { "" } else { value }.to_owned();
    let mut extensions = rule.extensions.clone().unwrap_or_default();
    let mut earning = rule.earn_back.clone().unwrap_or_default();
    match name {
        "steps" if is_none => rule.steps.clear(),
        "steps" => rule.steps = parse_steps(value)?,
        "closes" => (rule.closes_after_seconds, rule.closes_in_working_days) = parse_closes(value)?,
        "days" => rule.working_days = either("calendar", "working")?,
        "allowance" => rule.allowance = allowance,
        "unit" => rule.unit_seconds = Some(parse_length(value)?).filter(|unit| *unit != DAY_SECONDS).unwrap_or(0),
        "max-units" if is_none => rule.max_units = 0,
        "max-units" => {
            let problem = || format!("`{value}` is not a number above 0; to spend no units, set the allowance to none");
            rule.max_units = value.parse().ok().filter(|units| *units > 0).ok_or_else(problem)?;
        }
        "when-empty" => rule.refuse_unpaid = either("deduct", "refuse")?,
        "team" => rule.all_members_pay = either("each", "all")?,
        "paid-on-time" => rule.paid_is_on_time = either("false", "true")?,
        "latest-counts" => rule.latest_counts = either("false", "true")?,
        "requests" => extensions.no_requests = !either("false", "true")?,
        "auto-extend" if is_none => extensions.automatic_seconds = 0,
        "auto-extend" => extensions.automatic_seconds = parse_duration(value)?,
        "auto-allowance" => extensions.allowance = allowance,
        "auto-cost" => extensions.costs_per_day = either("extension", "day")?,
        "earn-back" if is_none || parse_share(value)? == 0 => earning = EarnBackRule::default(),
        "earn-back" => earning.percent = parse_share(value)?,
        "earn-back-within" if is_none => earning.within_seconds = 0,
        "earn-back-within" => {
            let seconds = parse_length(value)?;
            earning.within_seconds = if seconds == earn_back::DEFAULT_SECONDS { 0 } else { seconds };
        }
        "earn-back-allowance" => earning.allowance = allowance,
        _ => return Err(format!("a late rule has no option `{name}`")),
    }
    rule.extensions = Some(extensions).filter(|extensions| *extensions != ExtensionRule::default());
    rule.earn_back = Some(earning).filter(|earning| *earning != EarnBackRule::default());
    Ok(())
}

/// Parses how long after the due date an assignment closes, such as `2d`, `5wd` or `never`. Returns the seconds, and
/// whether they were given as working days (`wd`).
fn parse_closes(text: &str) -> Result<(Option<u32>, bool), String> {
    match text.strip_suffix("wd") {
        _ if matches!(text, "" | "none" | "never") => Ok((None, false)),
        Some(days) => {
            let seconds = days.trim().parse::<u32>().ok().and_then(|days| days.checked_mul(DAY_SECONDS));
            Ok((Some(seconds.ok_or_else(|| format!("`{text}` is not a number of working days, such as 5wd"))?), true))
        }
        None => Ok((Some(parse_duration(text)?), false)),
    }
}

/// Parses deduction steps that are separated by semicolons, and sorts them by when they begin.
fn parse_steps(text: &str) -> Result<Vec<LateStep>, String> {
    let steps = text.split(';').filter(|step| !step.trim().is_empty()).map(parse_step);
    let mut steps = steps.collect::<Result<Vec<_>, _>>()?;
    steps.sort_by_key(|step| step.after_seconds);
    Ok(steps)
}

fn parse_step(text: &str) -> Result<LateStep, String> {
    let (mut step, mut seen) = (LateStep::default(), Vec::new());
    for part in text.split(',').map(str::trim).filter(|part| !part.is_empty()) {
        let Some((name, value)) = part.split_once('=').map(|(name, value)| (name.trim(), value.trim())) else {
            return Err(format!("`{part}` has no value; a step looks like deduct=10,every=1d"));
        };
        if seen.contains(&name) {
            return Err(format!("a step has `{name}` twice; separate steps with a semicolon"));
        }
        seen.push(name);
        match (name, value) {
            ("after", _) => step.after_seconds = parse_duration(value)?,
            ("every", _) => step.every_seconds = parse_length(value)?,
            ("deduct", _) => step.deduct = parse_hundredths(value)?,
            ("base", _) => step.base = parse_hundredths(value)?,
            ("max", _) => step.maximum = parse_hundredths(value)?,
            ("floor", _) => step.floor = parse_hundredths(value)?,
            ("cap", _) => step.cap = Some(parse_hundredths(value)?),
            ("of", "possible") => step.set_basis(DeductionBasis::Unspecified),
            ("of", "earned") => step.set_basis(DeductionBasis::Earned),
            ("of", "points") => step.set_basis(DeductionBasis::Points),
            ("of", _) => return Err(format!("`of={value}` is unknown; use possible, earned or points")),
            _ => return Err(format!("a step has no `{name}`; use after, deduct, every, base, max, of, floor or cap")),
        }
    }
    if !["deduct", "base", "cap"].iter().any(|name| seen.contains(name)) {
        return Err(format!("the step `{}` takes nothing; add deduct or cap", text.trim()));
    }
    Ok(step)
}

/// Formats one deduction step of a late rule, as in `deduct=10,every=1d`.
pub fn format_step(step: &LateStep) -> String {
    let number = format_hundredths;
    let parts = [
        (step.after_seconds > 0).then(|| format!("after={}", format_duration(step.after_seconds))),
        (step.base > 0).then(|| format!("base={}", number(step.base))),
        (step.deduct > 0 || (step.base == 0 && step.cap.is_none())).then(|| format!("deduct={}", number(step.deduct))),
        (step.every_seconds > 0).then(|| format!("every={}", format_duration(step.every_seconds))),
        (step.basis() == DeductionBasis::Earned).then(|| "of=earned".into()),
        (step.basis() == DeductionBasis::Points).then(|| "of=points".into()),
        (step.maximum > 0).then(|| format!("max={}", number(step.maximum))),
        (step.floor > 0).then(|| format!("floor={}", number(step.floor))),
        step.cap.map(|cap| format!("cap={}", number(cap))),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(",")
}

fn format_hundredths(hundredths: u32) -> String {
    points::format(i64::from(hundredths) * (POINT / 100))
}

fn parse_hundredths(text: &str) -> Result<u32, String> {
    let number = Percent::parse(text.trim_end_matches('%').trim()).ok().and_then(|it| u32::try_from(it.0).ok());
    number.ok_or_else(|| format!("`{text}` is not a number with at most two decimals, such as 10 or 0.25"))
}

/// Parses a percentage. Refuses `0.8` and `1`, by which people mean 80% and 100%.
fn parse_share(text: &str) -> Result<u32, String> {
    let hundredths = parse_hundredths(text)?;
    if (1..=100).contains(&hundredths) && !text.ends_with('%') {
        return Err(format!("`{text}` would mean {text}%; write a percentage, such as {hundredths}%"));
    }
    Ok(hundredths)
}

/// Parses a duration, such as `36h`, `1d12h`, `2 days` or `a week more`, and returns it in seconds.
pub fn parse_duration(text: &str) -> Result<u32, String> {
    let problem = || format!("`{text}` is not a duration; write 30m, 12h, 2d or 1w");
    let lower = text.trim().to_lowercase();
    let typed = lower.strip_prefix('+').unwrap_or(&lower);
    let typed = typed.strip_suffix(" more").unwrap_or(typed);
    let mut rest = ["a ", "an ", "one "].iter().find_map(|one| typed.strip_prefix(one)).unwrap_or(typed).trim();
    match rest {
        "" => return Err(problem()),
        "0" => return Ok(0),
        _ => {}
    }
    let mut total = 0_u32;
    while !rest.is_empty() {
        let (number, tail) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
        let tail = tail.trim_start();
        let (unit, tail) = tail.split_at(tail.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(tail.len()));
        // A spelled-out unit needs no number: `day` means `1d`.
        let is_alone = number.is_empty() && total == 0 && unit.len() > 2 && !unit.ends_with('s');
        let number: u32 = if is_alone { 1 } else { number.parse().map_err(|_| problem())? };
        let unit_seconds = match unit {
            "s" | "second" | "seconds" => 1,
            "m" | "min" | "minute" | "minutes" => 60,
            "h" | "hour" | "hours" => HOUR_SECONDS,
            "d" | "day" | "days" => DAY_SECONDS,
            "w" | "week" | "weeks" => 7 * DAY_SECONDS,
            _ => return Err(problem()),
        };
        let sum = number.checked_mul(unit_seconds).and_then(|seconds| seconds.checked_add(total));
        total = sum.ok_or_else(|| format!("`{text}` is too long"))?;
        rest = tail.trim_start();
    }
    Ok(total)
}

/// Parses a duration that must be longer than 0.
pub fn parse_length(text: &str) -> Result<u32, String> {
    Some(parse_duration(text)?).filter(|seconds| *seconds > 0).ok_or_else(|| format!("`{text}` must be longer than 0"))
}

/// Formats a duration in the largest unit that divides it, such as `2d` or `36h`.
pub fn format_duration(seconds: u32) -> String {
    let units = [(DAY_SECONDS, "d"), (HOUR_SECONDS, "h"), (60, "m")];
    let (length, unit) = units.into_iter().find(|(length, _)| seconds.is_multiple_of(*length)).unwrap_or((1, "s"));
    if seconds == 0 { "0".into() } else { format!("{}{unit}", seconds / length) }
}

/// Formats sorted holidays and joins consecutive days, as in `2026-11-26 2026-12-21..2027-01-03`.
pub fn format_holidays(holidays: &[String]) -> String {
    let days: Vec<Date> = holidays.iter().filter_map(|day| day.parse().ok()).collect();
    let ranges = days.chunk_by(|day, next| day.tomorrow().ok() == Some(*next)).map(|range| match range {
        [first, .., last] => format!("{first}..{last}"),
        _ => range[0].to_string(),
    });
    ranges.collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_parse_with_short_or_long_units() {
        let hours = |text| parse_duration(text).map(|seconds| seconds / HOUR_SECONDS);
        for (text, expected) in [("a week more", 168), ("+7d", 168), ("1d12h", 36), ("2 days", 48), ("day", 24)] {
            assert_eq!(hours(text), Ok(expected), "{text}");
        }
        for text in ["", "7", "d", "days", "-1d", "1.5d", "1d x", "1 month", "99999999999d", "9999999d", "１d"] {
            assert!(hours(text).is_err(), "{text}");
        }
    }

    #[test]
    fn late_rule_options_round_trip_through_text() {
        let values = [
            "deduct=10,floor=40; after=2d,base=20,deduct=0.25,every=1h,of=earned,max=50; after=5d,cap=0",
            "5wd",
            "working",
            "tokens",
            "12h",
            "2",
            "refuse",
            "all",
            "true",
            "true",
            "false",
            "3d",
            "permits",
            "day",
            "62.5%",
            "10d",
            "redos",
        ];
        let expected: Vec<_> = OPTIONS.into_iter().zip(values.map(String::from)).collect();
        let mut rule = LateRule::default();
        for (name, value) in &expected {
            set_option(&mut rule, name, value).unwrap();
        }
        assert_eq!(changed_options(&rule), expected);
        for (name, value) in options(&LateRule::default()) {
            set_option(&mut rule, name, &value).unwrap();
        }
        assert_eq!(rule, LateRule::default());
    }

    #[test]
    fn share_written_as_a_fraction_is_refused() {
        assert_eq!(parse_share("0.8").unwrap_err(), "`0.8` would mean 0.8%; write a percentage, such as 80%");
        for (text, hundredths) in [("80", 8_000), ("80%", 8_000), ("0.8%", 80), ("0", 0)] {
            assert_eq!(parse_share(text), Ok(hundredths));
        }
    }

    #[test]
    fn invalid_deduction_step_gets_specific_error() {
        for (steps, cause) in [
            ("10", "`10` has no value"),
            ("deduct=ten", "`ten` is not a number"),
            ("deduct=10,each=1d", "no `each`"),
            ("deduct=10,every=0", "longer than 0"),
            ("deduct=10,deduct=20", "twice"),
            ("after=2d", "takes nothing"),
        ] {
            let error = parse_steps(steps).unwrap_err();
            assert!(error.contains(cause), "{error}");
        }
    }
}
