//! A course's grading policy: the grading scheme (e.g. letter grades) and the course-wide rules for late and missing
//! work.

use lectern_grading::results::Occasion;
use lectern_grading::{Percent, SchemeError, contract, scheme};
use lectern_proto::internal::v1::{GradingPolicyRecord, Words};
use lectern_proto::v1::{self, EventKind, GradingPolicy};

use crate::access::prelude::*;
use crate::records::course_totals::Ledger;
use crate::records::{assignment, group, late_settings, lateness, policy};
use crate::rules::quizzes::closing;
use crate::rules::{audit, formulas, missing, settle, unknown_fields};
use crate::store::phrases;
use crate::store::phrases::audit_messages;
use crate::store::refusal::check_revision;

/// Returns a course's grading policy and assignment groups. Everyone in the course can read them.
pub fn get_grading_policy(
    view: &View<'_>,
    request: &v1::GetGradingPolicyRequest,
) -> Result<v1::GetGradingPolicyResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let record = policy::read(view.store, access.course.id())?;
    let mut groups = group::list(view.store, access.course.id())?;
    let mut response = v1::GetGradingPolicyResponse::default();
    if access.is_staff() {
        let rules = Ledger::open(view.store, access.course.id())?.rules;
        response.meanings = rules.meanings();
        response.rule_warnings = rules.warnings();
    } else {
        let published = assignment::visible_assignments(view.store, &access)?;
        groups = group::without_unpublished(groups, &published);
    }
    Ok(v1::GetGradingPolicyResponse {
        policy: Some(record.policy.unwrap_or_default()),
        groups,
        revision: record.revision,
        ..response
    })
}

/// Replaces a course's grading policy. Only instructors can do this.
pub(crate) fn update_grading_policy(
    tx: &mut Tx<'_, '_>,
    request: &v1::UpdateGradingPolicyRequest,
) -> Result<v1::UpdateGradingPolicyResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let course_id = access.course.id();
    let reason = validate::optional_line("reason", &request.reason)?;
    let before = policy::read(&*tx.store, course_id)?;
    check_revision(request.revision, before.revision, || Ok(because::policy_changed()))?;
    let Some(policy) = &request.policy else { return refuse(because::no_policy()) };
    let policy = unknown_fields::keep(tx, policy, before.policy.as_ref())?;
    check_scheme(&policy)?;
    lateness::check(&policy)?;
    let mut policy = late_settings::check_policy(&*tx.store, course_id, before.policy.as_ref(), policy)?;
    if policy.late_rule.is_some() || policy.days_off.is_some() {
        closing::reschedule_for_late_rule(tx, &access.course)?;
    }
    let old = before.policy.clone().unwrap_or_default();
    formulas::check_policy(&*tx.store, course_id, &old, &mut policy)?;
    formulas::audit_changes(tx, &access, &old, &policy, &reason);
    let is_missing_changed = old.missing_percent != policy.missing_percent;
    if is_missing_changed
        || (old.late, old.late_days, &old.late_rule) != (policy.late, policy.late_days, &policy.late_rule)
        || (&old.allowances, &old.days_off) != (&policy.allowances, &policy.days_off)
    {
        settle::late_rules_changed(tx, course_id, None)?;
    }
    let has_new_formulas = (&old.columns, &old.results) != (&policy.columns, &policy.results);
    audit::Entry::new(course_id, "policy.update", &access.course.slug)
        .before(&describe_for_audit(&old))
        .after(&describe_for_audit(&policy))
        .reason(&reason)
        .write(tx);
    let after = GradingPolicyRecord { policy: Some(policy), revision: before.revision + 1, ..before };
    tx.put(tables::GradingPolicies, course_id, &after);
    if has_new_formulas {
        formulas::bind(tx, course_id, Occasion::Saved)?;
    }
    if is_missing_changed {
        missing::schedule_all_sweeps(tx, course_id)?;
    }
    tx.event(EventKind::Grading, course_id, course_id, Audience::Course);
    Ok(v1::UpdateGradingPolicyResponse { policy: after.policy, revision: after.revision })
}

/// Refuses if the policy's levels are not a valid grading scheme.
pub(crate) fn check_scheme(policy: &GradingPolicy) -> Result<()> {
    for level in &policy.levels {
        validate::line("level", &level.name)?;
    }
    match contract::scheme(policy) {
        Ok(_) => Ok(()),
        Err(SchemeError::Name) => refuse(because::scheme_names(&scheme::MAX_NAME)),
        Err(SchemeError::Order) => refuse(because::scheme_order()),
        Err(SchemeError::Bottom) => refuse(because::scheme_bottom()),
        Err(SchemeError::TooMany) => refuse(because::scheme_too_long(&scheme::MAX_LEVELS)),
    }
}

/// Describes a policy for the audit trail, e.g. `A from 90.00 %, F from 0.00 %; late: 10.00 % a day, 50.00 % left;
/// missing: 0.00 %; 3 late days`.
fn describe_for_audit(policy: &GradingPolicy) -> Words {
    let percent = |hundredths: u32| Percent(hundredths.into()).to_string();
    let level = |level: &v1::GradingLevel| audit_messages::level(&level.name, &Percent(level.from).to_string());
    let mut parts = vec![match &*policy.levels {
        [] => audit_messages::no_grading_scheme(),
        levels => phrases::joined(", ", levels.iter().map(level).collect()),
    }];
    if let Some(late) = policy.late.filter(|late| late.deduct > 0) {
        let describe_deduction = if late.interval() == v1::LateInterval::Hour {
            audit_messages::late_an_hour
        } else {
            audit_messages::late_a_day
        };
        parts.push(describe_deduction(&percent(late.deduct), &percent(late.floor)));
    }
    if let Some(missing) = policy.missing_percent {
        parts.push(audit_messages::missing_percent(&percent(missing)));
    }
    if policy.late_days > 0 {
        parts.push(audit_messages::late_days(&policy.late_days));
    }
    if policy.show_points {
        parts.push(audit_messages::totals_in_points());
    }
    parts.extend(late_settings::policy_texts(policy).iter().map(phrases::Value::to_words));
    phrases::joined("; ", parts)
}

#[cfg(test)]
mod tests;
