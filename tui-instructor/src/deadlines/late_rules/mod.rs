//! A course's late rules, and the requests that change them.

pub mod args;
pub mod balances;
pub mod command;
mod days_off;
mod form;
pub mod keys;
mod penalty;
pub mod screen;
#[cfg(test)]
pub mod tests;

use lectern_client::{Code, Reason};
use lectern_frontend::features::deadlines::late_rule::{describe, units};
use lectern_frontend::session::{Change, Error, Query, Result, Session};
use lectern_frontend::text;
use lectern_grading::{earn_back, late_rule};
use lectern_proto::v1;
use lectern_proto::v1::EventKind;

use crate::results::policy::Policy;
use crate::rule_change;
use crate::rule_change::ConsentArgs;

/// Something that can have a late rule.
#[derive(Clone, Debug, PartialEq)]
pub enum Owner {
    Course,
    Group(Box<v1::AssignmentGroup>),
    Assignment(Box<v1::Assignment>),
}

/// The late rule that applies to a course, group or assignment.
pub struct RuleInForce {
    /// The rule, which may be inherited.
    pub rule: v1::LateRule,
    /// Where the rule is set.
    pub source: Owner,
}

/// Everything in a course that has or inherits a late rule.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LateRules {
    /// The course's slug.
    pub course: String,
    /// The grading policy, its revision, and the course's assignment groups.
    pub grading: v1::GetGradingPolicyResponse,
    pub assignments: Vec<v1::Assignment>,
}

impl LateRules {
    /// Reads a course's policy and groups, without its assignments.
    async fn without_assignments(course: &str, session: &Session) -> Result<Self> {
        Ok(Self { course: course.into(), grading: Policy::of(course).run(session).await?, assignments: Vec::new() })
    }

    pub fn policy(&self) -> v1::GradingPolicy {
        self.grading.policy.clone().unwrap_or_default()
    }

    /// Returns the course, then its groups, then its assignments.
    pub fn owners(&self) -> Vec<Owner> {
        let groups = self.grading.groups.iter().map(|group| Owner::Group(Box::new(group.clone())));
        let assignments = self.assignments.iter().map(|assignment| Owner::Assignment(Box::new(assignment.clone())));
        [Owner::Course].into_iter().chain(groups).chain(assignments).collect()
    }

    /// Returns the late rule that applies to `owner`, and where that rule is set. An assignment without its own rule
    /// inherits its group's, and a group inherits the course's.
    pub fn in_force(&self, owner: &Owner) -> RuleInForce {
        if let Some(rule) = owner.own_rule() {
            return RuleInForce { rule: rule.clone(), source: owner.clone() };
        }
        let group_id = owner.assignment_settings().map(|settings| &settings.group);
        let mut inherited = match self.grading.groups.iter().find(|group| Some(&group.group_id) == group_id) {
            Some(group) => self.in_force(&Owner::Group(Box::new(group.clone()))),
            None => RuleInForce { rule: late_rule::of_course(&self.policy()), source: Owner::Course },
        };
        if owner.assignment_settings().is_some_and(|settings| !earn_back::fits(settings)) {
            inherited.rule.earn_back = None;
        }
        inherited
    }

    /// Describes the late rule that applies to `owner`. If `owner` is a retake, also says how much of a student's
    /// allowance it uses, such as one of their retake tokens.
    pub fn describe(&self, owner: &Owner) -> String {
        let rule = describe(&self.in_force(owner).rule, &self.policy());
        match owner.retake() {
            Some(retake) => format!("{rule}; taking it uses {}", units(retake.units, &retake.allowance)),
            None => rule,
        }
    }

    /// Returns the change that replaces the course's policy.
    pub fn set_policy(&self, policy: v1::GradingPolicy, reason: String) -> Save {
        let (course, revision) = (self.course.clone(), self.grading.revision);
        Save::Policy(v1::UpdateGradingPolicyRequest {
            course,
            policy: Some(policy),
            revision,
            reason,
            ..Default::default()
        })
    }

    /// Returns the change that replaces an assignment's settings.
    pub fn set_assignment(assignment: &v1::Assignment, settings: v1::AssignmentSettings, reason: String) -> Save {
        Save::Assignment(v1::UpdateAssignmentRequest {
            course: assignment.course_slug.clone(),
            assignment: assignment.slug.clone(),
            settings: Some(settings),
            revision: assignment.revision,
            reason,
            ..Default::default()
        })
    }

    /// Returns the change that sets `owner`'s late rule, or removes it if `late_rule` is `None`. A course without a
    /// late rule deducts no points for late work.
    pub fn set_rule(&self, owner: &Owner, late_rule: Option<v1::LateRule>, reason: String) -> Save {
        match owner {
            Owner::Course => {
                let late = late_rule.as_ref().and_then(|rule| late_rule::simple_policy(&rule.steps));
                let mut policy = v1::GradingPolicy { late, late_rule: None, ..self.policy() };
                // Only store the full `late_rule` if the simpler `late` field can't express the same rule.
                policy.late_rule = late_rule.filter(|rule| *rule != late_rule::of_course(&policy));
                self.set_policy(policy, reason)
            }
            Owner::Group(group) => Save::Group(v1::UpdateAssignmentGroupRequest {
                course: self.course.clone(),
                group: group.group_id.clone(),
                settings: Some(v1::AssignmentGroupSettings { late_rule, ..group.settings.clone().unwrap_or_default() }),
                revision: group.revision,
                reason,
                ..Default::default()
            }),
            Owner::Assignment(assignment) => {
                let settings = v1::AssignmentSettings { late_rule, ..assignment.settings.clone().unwrap_or_default() };
                Self::set_assignment(assignment, settings, reason)
            }
        }
    }
}

impl Owner {
    /// Returns a name that is unique in the course, such as `group labs`.
    pub fn name(&self) -> String {
        match self {
            Self::Course => "the course".into(),
            Self::Group(group) => format!("group {}", group.slug),
            Self::Assignment(assignment) => assignment.slug.clone(),
        }
    }

    /// Returns the rule that is set directly on this group or assignment, or `None` if the rule is inherited.
    pub fn own_rule(&self) -> Option<&v1::LateRule> {
        match self {
            Self::Group(group) => group.settings.as_ref()?.late_rule.as_ref(),
            _ => self.assignment_settings()?.late_rule.as_ref(),
        }
    }

    /// If this is a retake assignment, returns its cost: which of a student's allowances it uses, and how many units.
    pub fn retake(&self) -> Option<&v1::Retake> {
        self.assignment_settings()?.retake.as_ref()
    }

    fn assignment_settings(&self) -> Option<&v1::AssignmentSettings> {
        if let Self::Assignment(assignment) = self { assignment.settings.as_ref() } else { None }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct CourseRules {
    /// The course's slug.
    pub course: String,
}

impl Query for CourseRules {
    type Output = LateRules;
    const EVENTS: &[EventKind] = &[EventKind::Assignment, EventKind::Grading];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let assignments = session.list(v1::ListAssignmentsRequest::of(&self.course)).await?;
        Ok(LateRules { assignments, ..LateRules::without_assignments(&self.course, session).await? })
    }
}

/// Saves the settings that hold a late rule or an allowance.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "only one exists at a time")]
pub enum Save {
    Policy(v1::UpdateGradingPolicyRequest),
    Group(v1::UpdateAssignmentGroupRequest),
    Assignment(v1::UpdateAssignmentRequest),
}

impl Save {
    /// Previews the effect on grades, and then saves. Returns false after a dry run, or if the user cancels.
    async fn with_consent(self, consent: ConsentArgs, session: &Session) -> Result<bool> {
        Ok(match self {
            Self::Policy(request) => rule_change::apply(request, consent, session).await?.is_some(),
            Self::Group(request) => rule_change::apply(request, consent, session).await?.is_some(),
            Self::Assignment(request) => rule_change::apply(request, consent, session).await?.is_some(),
        })
    }
}

impl Change for Save {
    type Output = ();

    async fn apply(self, session: &Session) -> Result<()> {
        self.with_consent(ConsentArgs::default(), session).await.map(drop)
    }
}

/// The names of a course's allowances besides late days, and what each student has left.
#[derive(Clone, Debug, PartialEq)]
pub struct Allowances {
    /// The course's slug.
    pub course: String,
}

impl Query for Allowances {
    type Output = (Vec<String>, Vec<v1::StudentAllowances>);
    const EVENTS: &[EventKind] = &[EventKind::Grading];

    fn course(&self) -> Option<&str> {
        Some(&self.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let policy = Policy::of(&self.course).run(session).await?.policy.unwrap_or_default();
        let names = policy.allowances.into_iter().map(|allowance| allowance.name).collect();
        Ok((names, fetch_balances(&self.course, "", session).await?))
    }
}

/// Fetches what one student has left, or what all have if `student` is empty.
async fn fetch_balances(course: &str, student: &str, session: &Session) -> Result<Vec<v1::StudentAllowances>> {
    let request = v1::ListAllowancesRequest { course: course.into(), page_size: 1, ..Default::default() };
    if session.call(request.clone()).await?.withheld {
        let message = "only instructors see balances during anonymous grading";
        return Err(Error::refused(Code::PermissionDenied, Reason::WrongRole, message));
    }
    session.list(v1::ListAllowancesRequest { user: student.into(), ..request }).await
}

/// Says what a student has left after getting more units.
fn given_message(student: &v1::StudentAllowances) -> String {
    let name = student.student.as_ref().map_or_else(String::new, |student| text::clean(&student.username));
    match &*student.allowances {
        [] => format!("{name} has no allowances."),
        all => format!("{name} has {} left.", lectern_frontend::features::deadlines::late_rule::balances(all)),
    }
}

fn not_found(message: String) -> Error {
    Error::refused(Code::NotFound, Reason::NotFound, message)
}
