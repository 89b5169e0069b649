//! A course's late rules, and the requests that change them. The subcommands and the screens share this code.

pub mod args;
pub mod balances;
pub mod command;
pub mod keys;
pub mod screen;

use std::collections::BTreeSet;

use jiff::Span;
use jiff::civil::Date;
use lectern_cli::deadlines::late_rule::{describe, units};
use lectern_grading::late_rule;
pub use lectern_grading::late_text::format_holidays;
use lectern_proto::v1;

use crate::app::effects::Change;

const WEEKDAYS: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
/// The longest range of holidays, in days.
const MAX_RANGE: usize = 366;

/// Something that can have a late rule.
#[derive(Clone, Debug, PartialEq)]
pub enum Owner {
    /// The course.
    Course,
    /// An assignment group.
    Group(Box<v1::AssignmentGroup>),
    /// An assignment.
    Assignment(Box<v1::Assignment>),
}

/// Everything in a course that has or inherits a late rule.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct LateRules {
    /// The course's slug.
    pub course: String,
    /// The grading policy, its revision, and the course's assignment groups.
    pub grading: v1::GetGradingPolicyResponse,
    /// The assignments.
    pub assignments: Vec<v1::Assignment>,
}

impl LateRules {
    /// Returns the course's grading policy.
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
    pub fn rule(&self, owner: &Owner) -> (v1::LateRule, Owner) {
        if let Some(rule) = owner.own_rule() {
            return (rule.clone(), owner.clone());
        }
        let group_id = owner.assignment_settings().map(|settings| &settings.group);
        match self.grading.groups.iter().find(|group| Some(&group.group_id) == group_id) {
            Some(group) => self.rule(&Owner::Group(Box::new(group.clone()))),
            None => (late_rule::of_course(&self.policy()), Owner::Course),
        }
    }

    /// Describes the late rule that applies to `owner`. If `owner` is a retake, also says how much of a student's
    /// allowance it uses, such as one of their retake tokens.
    pub fn describe(&self, owner: &Owner) -> String {
        let rule = describe(&self.rule(owner).0, &self.policy());
        match owner.retake() {
            Some(retake) => format!("{rule}; taking it uses {}", units(retake.units, &retake.allowance)),
            None => rule,
        }
    }

    /// Returns the request that replaces the course's policy.
    pub fn set_policy(&self, policy: v1::GradingPolicy, reason: String) -> v1::UpdateGradingPolicyRequest {
        let (course, revision) = (self.course.clone(), self.grading.revision);
        v1::UpdateGradingPolicyRequest { course, policy: Some(policy), revision, reason, ..Default::default() }
    }

    /// Returns the request that replaces an assignment's settings.
    pub fn set_assignment(
        assignment: &v1::Assignment,
        settings: v1::AssignmentSettings,
        reason: String,
    ) -> v1::UpdateAssignmentRequest {
        v1::UpdateAssignmentRequest {
            course: assignment.course_slug.clone(),
            assignment: assignment.slug.clone(),
            settings: Some(settings),
            revision: assignment.revision,
            reason,
            ..Default::default()
        }
    }

    /// Returns the change that sets `owner`'s late rule, or removes it if `late_rule` is `None`. A course without a
    /// late rule deducts no points for late work.
    pub fn set_rule(&self, owner: &Owner, late_rule: Option<v1::LateRule>, reason: String) -> Change {
        match owner {
            Owner::Course => {
                let late = late_rule.as_ref().and_then(|rule| late_rule::simple_policy(&rule.steps));
                let mut policy = v1::GradingPolicy { late, late_rule: None, ..self.policy() };
                // Only store the full `late_rule` if the simpler `late` field can't express the same rule.
                policy.late_rule = late_rule.filter(|rule| *rule != late_rule::of_course(&policy));
                Change::UpdateGradingPolicy(self.set_policy(policy, reason))
            }
            Owner::Group(group) => Change::UpdateAssignmentGroup(v1::UpdateAssignmentGroupRequest {
                course: self.course.clone(),
                group: group.group_id.clone(),
                settings: Some(v1::AssignmentGroupSettings { late_rule, ..group.settings.clone().unwrap_or_default() }),
                revision: group.revision,
                reason,
                ..Default::default()
            }),
            Owner::Assignment(assignment) => {
                let settings = v1::AssignmentSettings { late_rule, ..assignment.settings.clone().unwrap_or_default() };
                Change::UpdateAssignment(Self::set_assignment(assignment, settings, reason))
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

/// Parses dates and ranges such as `2026-12-21..2027-01-03`, separated by spaces or commas.
pub fn parse_holidays(text: &str) -> Result<BTreeSet<String>, String> {
    let date = |text: &str| text.parse::<Date>().map_err(|_| format!("`{text}` is not a date; write 2026-12-25"));
    let mut days = BTreeSet::new();
    for part in text.split([' ', ',']).filter(|part| !part.is_empty()) {
        let (first, last) = part.split_once("..").unwrap_or((part, part));
        let (first, last) = (date(first)?, date(last)?);
        let range: Vec<Date> =
            first.series(Span::new().days(1)).take_while(|day| *day <= last).take(MAX_RANGE + 1).collect();
        if !(1..=MAX_RANGE).contains(&range.len()) {
            return Err(format!("`{part}` must end after it begins, and within a year"));
        }
        days.extend(range.iter().map(Date::to_string));
    }
    Ok(days)
}

/// Parses weekdays such as `fri,sat` into numbers, where Monday is 1 and Sunday is 7.
pub fn parse_weekend(text: &str) -> Result<Vec<u32>, String> {
    let number = |typed: &str| {
        let found = WEEKDAYS.iter().zip(1..).find(|(name, _)| typed.len() >= 3 && name.starts_with(typed));
        found.map(|(_, number)| number).ok_or_else(|| format!("`{typed}` is not a day of the week, such as sat"))
    };
    text.to_lowercase().split([' ', ',']).filter(|day| !day.is_empty()).map(number).collect()
}

/// Formats weekday numbers as text that [`parse_weekend`] accepts. An empty list means the default, `sat,sun`.
pub fn format_weekend(weekend: &[u32]) -> String {
    let weekend = if weekend.is_empty() { &[6, 7][..] } else { weekend };
    let days = WEEKDAYS.iter().zip(1..).filter(|(_, number)| weekend.contains(number));
    days.map(|(name, _)| &name[..3]).collect::<Vec<_>>().join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn holidays_and_weekends_are_parsed_and_formatted_back() {
        let typed = "2026-11-26 2026-12-30..2027-01-02";
        let days = Vec::from_iter(parse_holidays(typed).unwrap());
        assert_eq!((days.len(), format_holidays(&days)), (5, typed.into()));
        for bad in ["christmas", "2026-02-30", "2026-12-30..2026-12-01", "2026-01-01..2036-01-01"] {
            assert!(parse_holidays(bad).is_err(), "{bad}");
        }
        assert_eq!(format_weekend(&parse_weekend("Friday, sat").unwrap()), "fri,sat");
    }

    #[test]
    fn simple_deduction_is_stored_without_full_late_rule() {
        let mut rule = late_rule::of_course(&v1::GradingPolicy::default());
        lectern_grading::late_text::set_option(&mut rule, "steps", "deduct=10,every=1d").unwrap();
        let change = LateRules::default().set_rule(&Owner::Course, Some(rule), String::new());
        let Change::UpdateGradingPolicy(request) = change else { panic!("{change:?}") };
        let policy = request.policy.unwrap();
        assert_eq!((policy.late.unwrap().deduct, policy.late_rule), (1_000, None));
    }
}
