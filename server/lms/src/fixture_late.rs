//! Test helpers for late rules and allowances.

use crate::fixture::{Class, RunResult};
use crate::records::policy;
use crate::store::prelude::*;
use lectern_grading::late_rule::LATE_DAYS;
use lectern_grading::late_text;
use lectern_proto::v1;

/// Returns a late rule that spends late days, with `options` applied to it.
pub(crate) fn rule(options: &[(&str, &str)]) -> v1::LateRule {
    let mut rule = v1::LateRule { allowance: LATE_DAYS.into(), ..Default::default() };
    for (name, value) in options {
        late_text::set_option(&mut rule, name, value).unwrap();
    }
    rule
}

impl Class {
    /// Applies `change` to the course's grading policy, and returns the policy as the server stored it.
    pub(crate) fn change_policy(
        &mut self,
        change: impl FnOnce(&mut v1::GradingPolicy),
    ) -> RunResult<v1::GradingPolicy> {
        let mut policy =
            policy::read(&self.world.store, CourseId::new(&self.course_id)).unwrap().policy.unwrap_or_default();
        change(&mut policy);
        self.set_policy(policy).map(|response| response.policy.unwrap())
    }

    pub(crate) fn set_allowance(&mut self, name: &str, units: u32) -> RunResult<v1::GradingPolicy> {
        self.change_policy(|policy| policy.allowances.push(v1::Allowance { name: name.into(), units }))
    }

    /// Returns an assignment as a user sees it.
    pub(crate) fn seen_by(&self, who: &str, slug: &str) -> v1::Assignment {
        self.view_of(who).assignment(slug).unwrap()
    }
}
