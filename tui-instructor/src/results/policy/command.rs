//! The `policy` subcommands, which show and change a course's grading scheme and its rules for late and missing work.

use lectern_cli::deadlines::lateness;
use lectern_cli::json;
use lectern_grading::{Percent, Scheme, results};
use lectern_proto::v1;
use lectern_session::args::CourseArg;
use lectern_session::{Error, Result, Session};
use lectern_text::{self as text, format};
use serde_json::json;

use crate::results::policy::args::{IntervalArg, PolicyArgs, PolicyCommand};
use crate::results::{formulas, groups};
use crate::rule_change;

pub async fn run(command: PolicyCommand, session: &Session) -> Result<()> {
    match command {
        PolicyCommand::Show { course } => {
            let current = get(&course, session).await?;
            show(&current.policy.unwrap_or_default(), &current.groups, session)
        }
        PolicyCommand::Set { course, policy, reason, consent } => {
            let current = get(&course, session).await?;
            let changed = apply_args(&policy, current.policy.unwrap_or_default()).map_err(Error::usage)?;
            let request = v1::UpdateGradingPolicyRequest {
                course: course.to_string(),
                policy: Some(changed),
                revision: current.revision,
                reason: reason.reason,
                lower: false,
            };
            let Some(set) = rule_change::command::apply(request, consent, session).await? else { return Ok(()) };
            show(&set.policy.unwrap_or_default(), &current.groups, session)
        }
    }
}

async fn get(course: &CourseArg, session: &Session) -> Result<v1::GetGradingPolicyResponse> {
    session.call(v1::GetGradingPolicyRequest { course: course.to_string() }).await
}

/// Returns true if the course's late rule is more than a percentage for each hour or day.
pub fn has_late_steps(policy: &v1::GradingPolicy) -> bool {
    policy.late.is_none() && policy.late_rule.as_ref().is_some_and(|rule| !rule.steps.is_empty())
}

fn apply_args(args: &PolicyArgs, mut policy: v1::GradingPolicy) -> std::result::Result<v1::GradingPolicy, String> {
    // Saturate on overflow, so that the server still rejects the value as too large.
    let percent = |value: i64| u32::try_from(value).unwrap_or(u32::MAX);
    if let Some(scheme) = &args.scheme {
        set_scheme(&mut policy, scheme)?;
    }
    policy.show_points = args.show_points.unwrap_or(policy.show_points);
    let edits_penalty = args.late_percent.is_some() || args.late_floor.is_some() || args.late_every.is_some();
    // A percentage with its interval is a whole rule, which replaces the steps.
    let is_whole_rule = args.late_percent.is_some_and(|percent| percent > 0) && args.late_every.is_some();
    if edits_penalty && !is_whole_rule && has_late_steps(&policy) {
        return Err(
            "these options cannot change the steps of this course's late rule; use `late set` or `late delete`".into(),
        );
    }
    let mut late = policy.late.unwrap_or_default();
    late.deduct = args.late_percent.map_or(late.deduct, percent);
    late.floor = args.late_floor.map_or(late.floor, percent);
    match args.late_every {
        Some(IntervalArg::Hour) => late.set_interval(v1::LateInterval::Hour),
        Some(IntervalArg::Day) => late.set_interval(v1::LateInterval::Day),
        None if late.deduct > 0 && late.interval() == v1::LateInterval::Unspecified => {
            return Err("choose with --late-every whether to deduct by the hour or by the day".into());
        }
        None => {}
    }
    policy.late = Some(late).filter(|late| *late != v1::LatePolicy::default());
    match args.missing.as_deref() {
        Some("none") => policy.missing_percent = None,
        Some(typed) => policy.missing_percent = Some(percent(format::parse_percent(typed)?)),
        None => {}
    }
    policy.late_days = args.late_days.unwrap_or(policy.late_days);
    Ok(policy)
}

/// Describes the policy's late deduction, late days and score for missing work, one line each.
fn penalty_lines(policy: &v1::GradingPolicy) -> Vec<String> {
    let late = match &policy.late_rule {
        Some(rule) => lectern_cli::deadlines::late_rule::describe(rule, policy),
        None => lateness::describe_penalty(policy.late, None).unwrap_or_else(|| "nothing is deducted".into()),
    };
    let mut lines = vec![format!("Late    {late}")];
    if policy.late_days > 0 {
        lines.push(format!("Days    {} for each student", text::count(policy.late_days, "late day", "late days")));
    }
    lines.extend(policy.allowances.iter().map(|it| format!("Allows  {}: {} for each student", it.name, it.units)));
    if let Some(missing) = policy.missing_percent {
        lines.push(format!("Missing {} of the points", format::percent(Some(missing.into()))));
    }
    lines
}

/// Replaces the grading scheme. A scheme that ends in `points` is stored as a result table, so that older programs can't
/// mistake its boundaries for percentages.
pub fn set_scheme(policy: &mut v1::GradingPolicy, text: &str) -> std::result::Result<(), String> {
    if points_scheme(policy).is_some() {
        policy.results.clear();
    }
    let Some(levels) = text.trim().strip_suffix(" points") else {
        let top = text.split_whitespace().next().and_then(|level| level.rsplit_once('='));
        if let Some((name, from)) = top
            && Percent::parse(from).is_ok_and(|from| results::is_out_of_reach(policy, from))
        {
            return Err(format!(
                "nobody can reach the {from} % that {name} needs; for points, write \"{text} points\""
            ));
        }
        policy.levels = parse_levels(text)?;
        return Ok(());
    };
    if !policy.results.is_empty() {
        return Err("the course has a result table; put the boundaries there, such as \"A: points >= 900\"".into());
    }
    let mut previous = i64::MAX;
    for level in levels.split_whitespace() {
        let (name, from) = level.rsplit_once('=').ok_or_else(|| format!("`{level}` is not a level; write A=900"))?;
        let from = format::parse_points(from)?;
        if from >= previous {
            return Err("levels go from high to low".into());
        }
        let condition = if from == 0 { String::new() } else { format!("{POINTS_CONDITION}{}", text::points(from)) };
        policy.results.push(v1::ResultRow { label: name.into(), condition, passes: None });
        previous = from;
    }
    if previous != 0 {
        return Err("the last level must start at 0".into());
    }
    (policy.levels, policy.show_points) = (Vec::new(), true);
    Ok(())
}

/// A grading scheme with boundaries in points is stored as a result table. Each row's condition starts with this
/// prefix.
const POINTS_CONDITION: &str = "points >= ";

/// If the result table represents a grading scheme with boundaries in points, formats that scheme in the syntax that
/// [`set_scheme`] accepts.
fn points_scheme(policy: &v1::GradingPolicy) -> Option<String> {
    let (last, rows) = policy.results.split_last().filter(|(_, rows)| !rows.is_empty())?;
    if policy.results.iter().any(|row| row.label.contains([' ', '{'])) {
        return None;
    }
    let level = |row: &v1::ResultRow| {
        let from = row.condition.strip_prefix(POINTS_CONDITION).filter(|from| format::parse_points(from).is_ok())?;
        Some(format!("{}={from} ", row.label))
    };
    Some(format!("{}{}=0 points", rows.iter().map(level).collect::<Option<String>>()?, last.label))
}

/// Formats the grading scheme as [`set_scheme`] reads it. Returns an empty string if there is none.
pub fn format_scheme(policy: &v1::GradingPolicy) -> String {
    text::clean(&points_scheme(policy).unwrap_or_else(|| format_levels(&policy.levels)))
}

/// Parses grading levels such as `A=90 B=80 F=0`. The text `none` means no levels.
pub fn parse_levels(text: &str) -> std::result::Result<Vec<v1::GradingLevel>, String> {
    if text.trim() == "none" {
        return Ok(Vec::new());
    }
    let scheme = Scheme::parse(text)?;
    Ok(scheme.levels().iter().map(|level| v1::GradingLevel { name: level.name.clone(), from: level.from.0 }).collect())
}

/// Formats grading levels in the syntax that `parse_levels` accepts, such as `A=90 F=0`.
pub fn format_levels(levels: &[v1::GradingLevel]) -> String {
    let level = |level: &v1::GradingLevel| format!("{}={}", level.name, format::percent_number(level.from));
    levels.iter().map(level).collect::<Vec<_>>().join(" ")
}

fn show(policy: &v1::GradingPolicy, groups: &[v1::AssignmentGroup], session: &Session) -> Result<()> {
    let value = json!({"policy": json::policy(policy), "groups": groups.iter().map(json::group).collect::<Vec<_>>()});
    session.show(value, || {
        let mut lines = Vec::new();
        match &*format_scheme(policy) {
            "" if policy.results.is_empty() => lines.push("There is no grading scheme: grades are percentages.".into()),
            "" => {}
            scheme => lines.push(format!("Scheme  {scheme}")),
        }
        if policy.show_points {
            lines.push("Totals  in points".into());
        }
        lines.extend(formulas::command::column_lines(policy).map(|column| format!("Column  {column}")));
        if points_scheme(policy).is_none() {
            lines.extend(formulas::command::result_lines(policy).map(|row| format!("Result  {row}")));
        }
        lines.extend(penalty_lines(policy));
        for group in groups {
            let settings = group.settings.clone().unwrap_or_default();
            let weight = match settings.weight {
                0 => "no weight".into(),
                _ => crate::results::groups::command::format_weight(&settings),
            };
            lines.push(format!("Group   {} ({}): {weight}", group.slug, text::clean(&settings.name)));
        }
        lines.extend(groups::command::weight_scaling_note(groups));
        lines.join("\n")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn grading_levels_survive_a_round_trip() {
        let parsed = parse_levels("A=90 B+=87.5 F=0").unwrap();
        assert_eq!(format_levels(&parsed), "A=90 B+=87.5 F=0");
        assert_eq!(parse_levels(&format_levels(&parsed)), Ok(parsed));
        assert_eq!(parse_levels("none"), Ok(Vec::new()));
        assert!(parse_levels("A=90").is_err());
    }

    #[test]
    fn scheme_in_points_becomes_result_table() {
        let mut policy = v1::GradingPolicy::default();
        assert!(set_scheme(&mut policy, "A=1900 B=750 F=0").unwrap_err().contains("F=0 points"));
        set_scheme(&mut policy, "A=1900 B=750.5 F=0 points").unwrap();
        assert_eq!((&*policy.results[1].condition, policy.show_points), ("points >= 750.5", true));
        assert_eq!(format_scheme(&policy), "A=1900 B=750.5 F=0 points");
        set_scheme(&mut policy, "A=90 F=0").unwrap();
        assert_eq!((policy.results.len(), policy.levels.len()), (0, 2));
    }

    #[test]
    fn late_options_are_refused_for_a_rule_with_steps() {
        let rule = v1::LateRule { steps: vec![v1::LateStep::default(); 2], ..Default::default() };
        let policy = v1::GradingPolicy { late_rule: Some(rule), ..Default::default() };
        let apply = |args| apply_args(&args, policy.clone());
        assert!(apply(PolicyArgs { late_percent: Some(0), ..Default::default() }).unwrap_err().contains("late set"));
        assert!(apply(PolicyArgs { late_floor: Some(8_000), ..Default::default() }).is_err());
        assert!(apply(PolicyArgs { late_days: Some(2), ..Default::default() }).is_ok());
    }

    /// Also checks that a late deduction requires `--late-every`.
    #[test]
    fn omitted_options_keep_current_policy() {
        let before = v1::GradingPolicy { late_days: 3, missing_percent: Some(0), ..Default::default() };
        let late = PolicyArgs { late_percent: Some(1_000), ..PolicyArgs::default() };
        assert!(apply_args(&late, before.clone()).unwrap_err().contains("--late-every"));
        let late = PolicyArgs { late_every: Some(IntervalArg::Day), late_floor: Some(5_000), ..late };
        let after = apply_args(&late, before.clone()).unwrap();
        assert_eq!((after.late_days, after.missing_percent), (3, Some(0)));
        assert_eq!(penalty_lines(&after)[0], "Late    10 % off for each day begun, down to 50 %");
        let none = PolicyArgs { missing: Some("none".into()), ..PolicyArgs::default() };
        assert_eq!(apply_args(&none, before).unwrap().missing_percent, None);
    }
}
