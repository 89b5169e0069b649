//! Refuses changes whose new fields a server before version 0.3 would silently ignore.

use lectern_proto::v1;
use lectern_proto::v1::rule_change::Request;
use lectern_session::{Result, Session};

use super::require_new_server;

/// Fails if the write uses a feature that the server is too old for.
pub async fn check_server(write: &Request, session: &Session) -> Result<()> {
    match new_feature(write) {
        Some(feature) => require_new_server(feature, session).await,
        None => Ok(()),
    }
}

/// Returns the name of a feature of version 0.3 that the write uses.
fn new_feature(write: &Request) -> Option<&'static str> {
    let settings = match write {
        Request::UpdateCourse(request) => return request.keep_times.then_some("keeping the times of day"),
        Request::RecalculateGrades(_) => return Some("recalculating"),
        Request::UpdateGradingPolicy(request) => return new_policy_feature(request.policy.as_ref()?),
        Request::UpdateAssignmentGroup(request) => {
            return request.settings.as_ref()?.late_rule.is_some().then_some("a late rule");
        }
        Request::SetOverride(request) => {
            return request.settings.as_ref()?.admitted.then_some("waiving a prerequisite");
        }
        Request::CreateAssignment(request) => request.settings.as_ref()?,
        Request::UpdateAssignment(request) => request.settings.as_ref()?,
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_and_late_rules_need_new_server() {
        let feature = |policy| {
            let request = v1::UpdateGradingPolicyRequest { policy: Some(policy), ..Default::default() };
            new_feature(&Request::UpdateGradingPolicy(request))
        };
        let (results, late_rule) = (vec![v1::ResultRow::default()], Some(v1::LateRule::default()));
        assert_eq!(feature(v1::GradingPolicy { results, ..Default::default() }), Some("a formula"));
        assert_eq!(feature(v1::GradingPolicy { late_rule, ..Default::default() }), Some("a late rule"));
        assert_eq!(feature(v1::GradingPolicy { late_days: 3, ..Default::default() }), None);
    }
}
