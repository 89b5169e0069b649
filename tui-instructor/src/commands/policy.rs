//! The `policy` subcommands, which show and change a course's grading scheme and its rules for late and missing work.

use lectern_cli::args::CourseArg;
use lectern_cli::{Error, Result, Session, format, json, lateness, text};
use lectern_grading::Scheme;
use lectern_proto::v1;
use serde_json::json;

use super::group;
use crate::cli::{IntervalArg, PolicyArgs, PolicyCommand};

pub async fn run(command: PolicyCommand, session: &Session) -> Result<()> {
    match command {
        PolicyCommand::Show { course } => {
            let current = get(&course, session).await?;
            show(&current.policy.unwrap_or_default(), &current.groups, session)
        }
        PolicyCommand::Set { course, policy, reason } => {
            let current = get(&course, session).await?;
            let changed = apply_args(&policy, current.policy.unwrap_or_default()).map_err(Error::usage)?;
            let request = v1::UpdateGradingPolicyRequest {
                course: course.to_string(),
                policy: Some(changed),
                revision: current.revision,
                reason: reason.reason,
                lower: false,
            };
            let set = session.call(request).await?;
            show(&set.policy.unwrap_or_default(), &current.groups, session)
        }
    }
}

async fn get(course: &CourseArg, session: &Session) -> Result<v1::GetGradingPolicyResponse> {
    session.call(v1::GetGradingPolicyRequest { course: course.to_string() }).await
}

fn apply_args(args: &PolicyArgs, mut policy: v1::GradingPolicy) -> std::result::Result<v1::GradingPolicy, String> {
    // Saturate on overflow, so that the server still rejects the value as too large.
    let percent = |value: i64| u32::try_from(value).unwrap_or(u32::MAX);
    if let Some(scheme) = &args.scheme {
        policy.levels = parse_levels(scheme)?;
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
    let late = lateness::describe_penalty(policy.late, None).unwrap_or_else(|| "nothing is deducted".into());
    let mut lines = vec![format!("Late    {late}")];
    if policy.late_days > 0 {
        lines.push(format!("Days    {} for each student", text::count(policy.late_days, "late day", "late days")));
    }
    if let Some(missing) = policy.missing_percent {
        lines.push(format!("Missing {} of the points", format::percent(Some(missing.into()))));
    }
    lines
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
        lines.push(match &*policy.levels {
            [] => "There is no grading scheme: grades are percentages.".into(),
            levels => format!("Scheme  {}", format_levels(levels)),
        });
        lines.extend(penalty_lines(policy));
        for group in groups {
            let settings = group.settings.clone().unwrap_or_default();
            let weight = match settings.weight {
                0 => "no weight".into(),
                _ => super::group::format_weight(&settings),
            };
            lines.push(format!("Group   {} ({}): {weight}", group.slug, text::clean(&settings.name)));
        }
        lines.extend(group::weight_scaling_note(groups));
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
