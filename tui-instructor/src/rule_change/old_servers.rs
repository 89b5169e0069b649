//! Refuses changes whose new fields an older server would silently ignore.

use lectern_course_folder::settings::Requirement;
use lectern_proto::v1::rule_change::Request;
use lectern_proto::{Release, v1};
use lectern_session::{Error, Result, Session};

/// Fails if the write uses a feature that the server is too old for.
pub async fn check_server(write: &Request, session: &Session) -> Result<()> {
    match requirement(write) {
        Some(requirement) => require(&requirement, session).await,
        None => Ok(()),
    }
}

/// Fails if the server is older than the required release.
pub async fn require(requirement: &Requirement, session: &Session) -> Result<()> {
    if session.supports(requirement.release).await? {
        return Ok(());
    }
    Err(unmet(requirement))
}

/// Fails if the server is older than version 0.3, which added `feature`.
pub async fn require_new_server(feature: &str, session: &Session) -> Result<()> {
    require(&Requirement::new(Release::V0_3, feature), session).await
}

/// Returns the error for a feature that needs a server of version 0.3.
pub fn old_server(feature: &str) -> Error {
    unmet(&Requirement::new(Release::V0_3, feature))
}

fn unmet(Requirement { release, feature }: &Requirement) -> Error {
    Error::usage(format!("{feature} needs a server of version {release}; nothing was changed"))
}

fn requirement(write: &Request) -> Option<Requirement> {
    match write {
        Request::CreateAssignment(request) => Requirement::of(request.settings.as_ref()?),
        Request::UpdateAssignment(request) => Requirement::of(request.settings.as_ref()?),
        Request::UpdateAssignmentGroup(request) => Requirement::of(request.settings.as_ref()?),
        Request::UpdateGradingPolicy(request) => Requirement::of(request.policy.as_ref()?),
        Request::SetChecker(request) => {
            Requirement::of(&v1::Checker { settings: request.settings.clone(), ..Default::default() })
        }
        Request::UpdateCourse(request) if request.keep_times => {
            Some(Requirement::new(Release::V0_3, "keeping the times of day"))
        }
        Request::UpdateCourse(request) => {
            Requirement::of(&v1::Course { sis_course_id: request.sis_course_id.clone()?, ..Default::default() })
        }
        Request::RegradeItem(request) if !request.topic.is_empty() => {
            Some(Requirement::new(Release::V0_6, "regrading a topic"))
        }
        Request::RecalculateGrades(_) => Some(Requirement::new(Release::V0_3, "recalculating")),
        Request::SetOverride(request) if request.settings.as_ref()?.admitted => {
            Some(Requirement::new(Release::V0_3, "waiving a prerequisite"))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formulas_and_late_rules_need_new_server() {
        let release = |policy| {
            let request = v1::UpdateGradingPolicyRequest { policy: Some(policy), ..Default::default() };
            requirement(&Request::UpdateGradingPolicy(request)).map(|it| it.release)
        };
        let results = vec![v1::ResultRow::default()];
        let late_rule = Some(v1::LateRule::default());
        assert_eq!(release(v1::GradingPolicy { results, ..Default::default() }), Some(Release::V0_3));
        assert_eq!(release(v1::GradingPolicy { late_rule, ..Default::default() }), Some(Release::V0_3));
        assert_eq!(release(v1::GradingPolicy { late_days: 3, ..Default::default() }), None);
    }

    #[test]
    fn error_names_the_newest_setting() {
        let message = |group: &v1::AssignmentGroupSettings| unmet(&Requirement::of(group).unwrap()).to_string();
        let mut group = v1::AssignmentGroupSettings { bonus: true, ..Default::default() };
        assert_eq!(message(&group), "the setting `bonus` needs a server of version 0.2; nothing was changed");

        group.late_rule = Some(v1::LateRule::default());
        assert_eq!(message(&group), "the setting `late` needs a server of version 0.3; nothing was changed");
    }
}
