//! A course's grading policy.

pub mod args;
pub mod command;
pub mod form;
#[cfg(test)]
pub mod tests;

use lectern_course::settings::scheme;
pub use lectern_course::settings::scheme::{format_levels, parse_levels};
use lectern_frontend::features::grading::course_grade::one_line;
use lectern_frontend::text;
use lectern_frontend::text::format;
use lectern_grading::results;
use lectern_proto::v1;

use crate::app::{Cx, Job};

/// A course's grading policy and assignment groups.
pub type Policy = v1::GetGradingPolicyRequest;

/// Loads a course's policy into the model's cache.
pub fn load(course: &str, cx: &mut Cx<'_>) {
    let slug = course.to_owned();
    let job = Job::query(Policy::of(course), |policy, cx| drop(cx.model.cache.policies.insert(slug, policy)));
    cx.start_for_model(job.quiet());
}

/// Builds the request that replaces the policy which has this `revision`.
pub fn update(
    course: &str,
    policy: v1::GradingPolicy,
    revision: u64,
    reason: String,
) -> v1::UpdateGradingPolicyRequest {
    v1::UpdateGradingPolicyRequest { course: course.to_owned(), policy: Some(policy), revision, reason, lower: false }
}

/// Formats the grading scheme, such as `A=90 F=0`. Returns an empty string if there is none.
pub fn format_scheme(policy: &v1::GradingPolicy) -> String {
    lectern_frontend::text::clean(&scheme::format(policy))
}

/// 100 %, in hundredths of a percent.
const HUNDRED_PERCENT: i64 = 10_000;

/// If the weights don't add up to 100 %, returns a note that explains how they are scaled. Bonus groups don't count
/// towards the sum. Returns `None` if no group has a weight.
pub fn weight_scaling_note(groups: &[v1::AssignmentGroup]) -> Option<String> {
    let counted = |group: &v1::AssignmentGroup| group.settings.clone().filter(|settings| !settings.bonus);
    let weight = |group: &v1::AssignmentGroup| counted(group).map_or(0, |settings| i64::from(settings.weight));
    let total: i64 = groups.iter().map(weight).sum();
    if total == 0 || total == HUNDRED_PERCENT {
        return None;
    }
    let share = |group: &v1::AssignmentGroup| {
        let part = (weight(group) * HUNDRED_PERCENT + total / 2) / total;
        (part > 0).then(|| format!("{} {}", group.slug, format::percent(Some(part))))
    };
    let shares: Vec<String> = groups.iter().filter_map(share).collect();
    let bonus = if total > HUNDRED_PERCENT {
        "\nFor extra credit, make a group a bonus, which only adds: `group edit … --bonus true`."
    } else {
        ""
    };
    let (total, shares) = (format::percent(Some(total)), shares.join(", "));
    Some(format!("The weights add up to {total}, so they are scaled: {shares}.{bonus}"))
}

/// Formats a group's weight, such as `40%`, or `+5%` for a bonus group.
pub fn format_weight(settings: &v1::AssignmentGroupSettings) -> String {
    let sign = if settings.bonus { "+" } else { "" };
    match settings.weight {
        0 if settings.bonus => "bonus".into(),
        0 => "–".into(),
        weight => format!("{sign}{}", format::percent(Some(weight.into()))),
    }
}

/// Formats each column as `name = formula`.
pub fn column_lines(policy: &v1::GradingPolicy) -> impl Iterator<Item = String> {
    policy.columns.iter().map(|column| format!("{} = {}", text::clean(&column.name), one_line(&column.formula)))
}

/// Formats each row of the result table in the syntax that the `result set` subcommand accepts.
pub fn result_lines(policy: &v1::GradingPolicy) -> impl Iterator<Item = String> {
    policy.results.iter().map(|row| text::clean(&results::format_row(row)))
}
