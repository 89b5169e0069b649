//! The `policy` subcommands, which show and change a course's grading scheme and its rules for late and missing work.

use jiff::tz::TimeZone;
use lectern_course::settings::scheme;
use lectern_frontend::features::deadlines::late_rule;
use lectern_frontend::features::json;
use lectern_frontend::session::{Query as _, Result, Session};
use lectern_frontend::text::{self as text, format};
use lectern_proto::v1;
use serde_json::json;

use super::args::PolicyCommand;
use super::{Policy, format_scheme, format_weight, update, weight_scaling_note};
use crate::rule_change;

pub async fn run(command: PolicyCommand, session: &Session) -> Result<()> {
    match command {
        PolicyCommand::Show { course } => {
            let current = Policy::of(&course).run(session).await?;
            show(&current.policy.unwrap_or_default(), &current.groups, session)
        }
        PolicyCommand::Set { course, policy, reason, consent } => {
            let current = Policy::of(&course).run(session).await?;
            let changed = policy.apply(&current.policy.unwrap_or_default(), &TimeZone::UTC)?;
            let request = update(&course, changed, current.revision, reason.reason);
            let Some(set) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
            show(&set.policy.unwrap_or_default(), &current.groups, session)
        }
    }
}

/// Describes the policy's late deduction, late days and score for missing work, one line each.
pub(super) fn penalty_lines(policy: &v1::GradingPolicy) -> Vec<String> {
    let late = match &policy.late_rule {
        Some(rule) => late_rule::describe(rule, policy),
        None => late_rule::describe_for_course(policy, None).unwrap_or_else(|| "no penalty".into()),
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
        lines.extend(super::column_lines(policy).map(|column| format!("Column  {column}")));
        if scheme::in_points(policy).is_none() {
            lines.extend(super::result_lines(policy).map(|row| format!("Result  {row}")));
        }
        lines.extend(penalty_lines(policy));
        for group in groups {
            let settings = group.settings.clone().unwrap_or_default();
            let weight = match settings.weight {
                0 => "no weight".into(),
                _ => format_weight(&settings),
            };
            lines.push(format!("Group   {} ({}): {weight}", group.slug, text::clean(&settings.name)));
        }
        lines.extend(weight_scaling_note(groups));
        lines.join("\n")
    })
}
