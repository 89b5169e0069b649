//! The `late` subcommands.

pub mod allowance;

use lectern_frontend::features::deadlines::late_rule::to_json;
use lectern_frontend::features::json;
use lectern_frontend::session::{Error, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_grading::late_text::{self, format_holidays};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::{LateCommand, LateRuleArgs, RuleOwnerArgs};
use super::days_off::{self, format_weekend};
use super::{CourseRules, LateRules, Owner, not_found};
use crate::rule_change::ConsentArgs;

/// Runs a `late` subcommand.
pub async fn run(command: LateCommand, session: &Session) -> Result<()> {
    match command {
        LateCommand::Show(owner) => show(&owner, session).await,
        LateCommand::Set { owner, rule, reason, consent } => set(&owner, *rule, reason.reason, consent, session).await,
        LateCommand::Clear { owner, reason, consent } => delete(&owner, reason.reason, consent, session).await,
        LateCommand::DaysOff { course, holiday, remove, weekend, reason, consent } => {
            let rules = LateRules::without_assignments(&course, session).await?;
            let before = rules.policy().days_off.unwrap_or_default();
            let days = days_off::change(&before, &holiday, &remove, weekend.as_deref()).map_err(Error::usage)?;
            if days == before {
                return show_days_off(&days, session);
            }
            set_days_off(&rules, &days, reason.reason, consent, session).await
        }
    }
}

async fn show(args: &RuleOwnerArgs, session: &Session) -> Result<()> {
    let rules = LateRules::without_assignments(&args.scope.course, session).await?;
    let owner = find_owner(args, &rules, session).await?;

    // A course also lists the groups and assignments that depart from its rule.
    let mut others = Vec::new();
    if owner == Owner::Course {
        others = CourseRules { course: rules.course.clone() }.run(session).await?.owners();
        others.retain(|other| other.own_rule().is_some() || other.retake().is_some());
    }

    let mut value = rule_json(&rules, &owner);
    value["others"] = others.iter().map(|other| rule_json(&rules, other)).collect();
    session.show(value, || {
        let owners = [&owner].into_iter().chain(&others);
        owners.map(|owner| rule_line(&rules, owner)).collect::<Vec<_>>().join("\n")
    })
}

async fn set(
    args: &RuleOwnerArgs,
    options: LateRuleArgs,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let rules = LateRules::without_assignments(&args.scope.course, session).await?;
    let owner = find_owner(args, &rules, session).await?;
    let options = options.options();
    if options.is_empty() {
        return Err(Error::usage("nothing to change; add an option, such as --step deduct=10,every=1d"));
    }

    let mut rule = rules.in_force(&owner).rule;
    for (name, value) in options {
        late_text::set_option(&mut rule, name, &value).map_err(Error::usage)?;
    }

    let is_applied = rules.set_rule(&owner, Some(rule), reason).with_consent(consent, session).await?;
    if !is_applied {
        return Ok(());
    }
    show(args, session).await
}

async fn delete(args: &RuleOwnerArgs, reason: String, consent: ConsentArgs, session: &Session) -> Result<()> {
    let rules = LateRules::without_assignments(&args.scope.course, session).await?;
    let owner = find_owner(args, &rules, session).await?;
    if owner != Owner::Course && owner.own_rule().is_none() {
        return Err(not_found(format!("{} has no late rule of its own", owner.name())));
    }

    let is_applied = rules.set_rule(&owner, None, reason).with_consent(consent, session).await?;
    if !is_applied {
        return Ok(());
    }
    show(args, session).await
}

async fn set_days_off(
    rules: &LateRules,
    days: &v1::DaysOff,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let mut policy = rules.policy();
    policy.days_off = if *days == v1::DaysOff::default() { None } else { Some(days.clone()) };

    let is_applied = rules.set_policy(policy, reason).with_consent(consent, session).await?;
    if !is_applied {
        return Ok(());
    }
    show_days_off(days, session)
}

fn show_days_off(days: &v1::DaysOff, session: &Session) -> Result<()> {
    let weekend = format_weekend(&days.weekend);
    let value = json!({"weekend": weekend.split(',').collect::<Vec<_>>(), "holidays": days.holidays});
    session.show(value, || {
        let holidays = if days.holidays.is_empty() { "none".into() } else { format_holidays(&days.holidays) };
        format!("Weekend   {weekend}\nHolidays  {holidays}")
    })
}

/// Returns the course, group or assignment that the arguments name.
async fn find_owner(args: &RuleOwnerArgs, rules: &LateRules, session: &Session) -> Result<Owner> {
    let course = args.scope.course.clone();
    let assignment = args.scope.assignment.clone();

    if let Some(name) = &args.group {
        if !assignment.is_empty() {
            return Err(Error::usage("name either an assignment or a group"));
        }
        let group = rules.grading.groups.iter().find(|group| group.slug == *name || group.group_id == *name);
        let group = group.ok_or_else(|| not_found(format!("{course} has no group `{}`", text::clean(name))))?;
        return Ok(Owner::Group(Box::new(group.clone())));
    }
    if assignment.is_empty() {
        return Ok(Owner::Course);
    }

    let response = session.call(v1::GetAssignmentRequest { course, assignment }).await?;
    Ok(Owner::Assignment(Box::new(response.assignment.unwrap_or_default())))
}

fn rule_json(rules: &LateRules, owner: &Owner) -> Value {
    let in_force = rules.in_force(owner);
    json!({
        "for": owner.name(),
        "from": in_force.source.name(),
        "rule": to_json(Some(&in_force.rule)),
        "retake": json::retake(owner.retake()),
    })
}

fn rule_line(rules: &LateRules, owner: &Owner) -> String {
    let source = rules.in_force(owner).source;
    let from = if source == *owner { String::new() } else { format!(" (the rule of {})", source.name()) };
    format!("Late work in {}{from}: {}.", owner.name(), rules.describe(owner))
}
