//! Previews changes to grading rules, and asks the user to confirm them. This is done here for all screens, so that
//! they don't each have to implement it.

use std::sync::PoisonError;

use lectern_proto::v1;
use lectern_proto::v1::rule_change::Request;
use lectern_tui_kit::program::Reply;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::shared::{call_with_key, check_auth};

use super::{Change, Env, Made, changes};
use crate::app::program::Instructor;
use crate::rule_change::{self, Consent, Plan, User};

/// Sends a change to the server. If the change affects grades, asks the user to confirm it first.
pub(super) async fn make(env: &Env, key: &str, mut change: Change, reply: &Reply<Instructor>) -> Result<Made, Failure> {
    if let Some(feature) = new_feature(&change) {
        check_auth(rule_change::require_new_server(feature, &env.session).await, reply).await?;
    }
    let mut scaling = None;
    for write in rule_change::in_change(&mut change) {
        let request = write.to_request();
        let plan = review(env, &format!("{key}-{}", rule_change::course(&request)), &[request], reply).await?;
        let plan = plan.ok_or_else(|| Failure::local("you cancelled the change"))?;
        write.set_lower(plan.lower);
        scaling = plan.scaling;
    }
    let made = Box::pin(changes::make(env, key, change, reply)).await?;
    if let Some(scaling) = scaling {
        call_with_key(&env.session, &format!("{key}-scale"), scaling, reply).await?;
    }
    Ok(made)
}

/// If the change uses a feature that servers before version 0.3 would silently ignore, returns that feature's name for
/// an error message.
fn new_feature(change: &Change) -> Option<&'static str> {
    let settings = match change {
        Change::UpdateCourse(request) => return request.keep_times.then_some("keeping the times of day"),
        Change::RecalculateGrades(_) => return Some("recalculating"),
        Change::SetFinalGrade(request) if !request.label.is_empty() || !request.levels.is_empty() => {
            return Some("a final grade other than a percentage");
        }
        Change::UpdateGradingPolicy(request) => return new_policy_feature(request.policy.as_ref()?),
        Change::UpdateAssignmentGroup(request) => {
            return request.settings.as_ref()?.late_rule.is_some().then_some("a late rule");
        }
        Change::SetOverride(request) => return request.settings.as_ref()?.admitted.then_some("waiving a prerequisite"),
        Change::CreateAssignment(request) | Change::AddAssignment { request, .. } => request.settings.as_ref()?,
        Change::UpdateAssignment(request) | Change::ReplaceAttachments { request, .. } => request.settings.as_ref()?,
        _ => return None,
    };
    let features = [
        (settings.points_for_submitting, "giving points for submitting"),
        (!settings.sections.is_empty(), "choosing sections"),
        (settings.late_rule.is_some(), "a late rule"),
        (settings.retake.is_some(), "a retake"),
        (!settings.prerequisite.is_empty(), "a prerequisite"),
    ];
    features.into_iter().find_map(|(is_used, name)| is_used.then_some(name))
}

/// If the policy uses a feature that servers before version 0.3 would silently ignore, returns that feature's name for
/// an error message.
fn new_policy_feature(policy: &v1::GradingPolicy) -> Option<&'static str> {
    let features = [
        (!policy.columns.is_empty() || !policy.results.is_empty(), "a formula"),
        (policy.show_points, "showing totals in points"),
        (policy.late_rule.is_some(), "a late rule"),
        (!policy.allowances.is_empty(), "an allowance"),
        (policy.days_off.is_some(), "setting days off"),
    ];
    features.into_iter().find_map(|(is_used, name)| is_used.then_some(name))
}

/// Previews how the writes affect grades, and asks the user to confirm them. The confirmation is cached by idempotency
/// key, so that a retry sends an identical request. The cache also avoids a second preview, which the server would
/// refuse if it had already applied the first try.
async fn review(env: &Env, key: &str, writes: &[Request], reply: &Reply<Instructor>) -> Result<Option<Plan>, Failure> {
    let known = env.plans.lock().unwrap_or_else(PoisonError::into_inner).get(key).cloned();
    if known.is_some() {
        return Ok(known);
    }
    let plan = rule_change::review(writes, Consent::default(), &User::Screen(reply), &env.session).await;
    let plan = check_auth(plan, reply).await?.map(|plan| Plan { impact: None, ..plan });
    if let Some(plan) = &plan {
        env.plans.lock().unwrap_or_else(PoisonError::into_inner).insert(key.to_owned(), plan.clone());
    }
    Ok(plan)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_and_late_rules_need_new_server() {
        let feature = |policy| {
            let request = v1::UpdateGradingPolicyRequest { policy: Some(policy), ..Default::default() };
            new_feature(&Change::UpdateGradingPolicy(request))
        };
        let (results, late_rule) = (vec![v1::ResultRow::default()], Some(v1::LateRule::default()));
        assert_eq!(feature(v1::GradingPolicy { results, ..Default::default() }), Some("a formula"));
        assert_eq!(feature(v1::GradingPolicy { late_rule, ..Default::default() }), Some("a late rule"));
        assert_eq!(feature(v1::GradingPolicy { late_days: 3, ..Default::default() }), None);
    }
}
