//! The `late` and `allowance` subcommands. An allowance is a budget, such as three late days, that each student can
//! spend on late work or retakes.

use std::collections::BTreeSet;

use lectern_cli::courses::section::SectionArg;
use lectern_cli::coursework::assignment;
use lectern_cli::deadlines::late_rule::{balances, balances_json, to_json, units};
use lectern_cli::json;
use lectern_client::Code;
use lectern_grading::late_rule::LATE_DAYS;
use lectern_grading::late_text;
use lectern_proto::v1;
use lectern_session::{Error, Result, Session, pages};
use lectern_text as text;
use lectern_text::table::{cut, keep};
use serde_json::{Value, json};

use crate::app::effects::Change;
use crate::deadlines::late_rules::args::{AllowanceCommand, LateCommand, RuleOwnerArgs};
use crate::deadlines::late_rules::{LateRules, Owner, format_holidays, format_weekend, parse_holidays, parse_weekend};
use crate::rule_change;
use crate::rule_change::args::ConsentArgs;

/// Runs a `late` subcommand.
pub async fn run(command: LateCommand, session: &Session) -> Result<()> {
    match command {
        LateCommand::Show(owner) => show(&owner, session).await,
        LateCommand::Set { owner: args, rule: options, reason, consent } => {
            let (rules, owner) = find(&args, session).await?;
            let (mut rule, options) = (rules.rule(&owner).0, options.options());
            if options.is_empty() {
                return Err(Error::usage("nothing to change; add an option, such as --step deduct=10,every=1d"));
            }
            for (name, value) in options {
                late_text::set_option(&mut rule, name, &value).map_err(Error::usage)?;
            }
            if !save(rules.set_rule(&owner, Some(rule), reason.reason), consent, session).await? {
                return Ok(());
            }
            show(&args, session).await
        }
        LateCommand::Clear { owner: args, reason, consent } => {
            let (rules, owner) = find(&args, session).await?;
            if owner != Owner::Course && owner.own_rule().is_none() {
                return Err(not_found(format!("{} has no late rule of its own", owner.name())));
            }
            if !save(rules.set_rule(&owner, None, reason.reason), consent, session).await? {
                return Ok(());
            }
            show(&args, session).await
        }
        LateCommand::DaysOff { course, holiday, remove, weekend, reason, consent } => {
            let rules = read_policy(&course.to_string(), session).await?;
            let before = rules.policy().days_off.unwrap_or_default();
            let days = change_days_off(&before, &holiday, &remove, weekend.as_deref()).map_err(Error::usage)?;
            if days != before {
                let days_off = Some(days.clone()).filter(|days| *days != v1::DaysOff::default());
                let request = rules.set_policy(v1::GradingPolicy { days_off, ..rules.policy() }, reason.reason);
                if !save(Change::UpdateGradingPolicy(request), consent, session).await? {
                    return Ok(());
                }
            }
            let weekend = format_weekend(&days.weekend);
            let value = json!({"weekend": weekend.split(',').collect::<Vec<_>>(), "holidays": days.holidays});
            session.show(value, || {
                let holidays = if days.holidays.is_empty() { "none".into() } else { format_holidays(&days.holidays) };
                format!("Weekend   {weekend}\nHolidays  {holidays}")
            })
        }
    }
}

/// Runs an `allowance` subcommand.
pub async fn allowance(command: AllowanceCommand, session: &Session) -> Result<()> {
    match command {
        AllowanceCommand::List { course, student, section } => {
            list_balances(&course.to_string(), &student.unwrap_or_default(), &section, session).await
        }
        AllowanceCommand::Set { course, name, units, reason, consent } => {
            let rules = read_policy(&course.to_string(), session).await?;
            let mut policy = rules.policy();
            match policy.allowances.iter_mut().find(|allowance| allowance.name == name) {
                Some(allowance) => allowance.units = units,
                None if name == LATE_DAYS => policy.late_days = units,
                None => policy.allowances.push(v1::Allowance { name: name.clone(), units }),
            }
            if !save(Change::UpdateGradingPolicy(rules.set_policy(policy, reason.reason)), consent, session).await? {
                return Ok(());
            }
            session.show(json!({"allowance": name, "units": units}), || format!("{name}: {units} for each student."))
        }
        AllowanceCommand::Remove { course, name, reason, consent } => {
            let rules = read_policy(&course.to_string(), session).await?;
            let mut policy = rules.policy();
            policy.allowances.retain(|allowance| allowance.name != name);
            if name == LATE_DAYS {
                policy.late_days = 0;
            } else if policy == rules.policy() {
                return Err(not_found(format!("{course} has no allowance `{}`", text::clean(&name))));
            }
            if !save(Change::UpdateGradingPolicy(rules.set_policy(policy, reason.reason)), consent, session).await? {
                return Ok(());
            }
            session.show(json!({ "removed": name }), || format!("Allowance {name} removed."))
        }
        AllowanceCommand::Give { course, student, units, allowance, reason, preview } => {
            let (course, reason) = (course.to_string(), reason.reason);
            let request = v1::GiveUnitsRequest { course, user: student, allowance, units, reason };
            let Some(given) = rule_change::command::apply(request, preview.into(), session).await? else {
                return Ok(());
            };
            let student = given.student.unwrap_or_default();
            session.show(student_json(&student), || given_message(&student))
        }
        AllowanceCommand::Charge { assignment, name, units: cost, reason, consent } => {
            let found = assignment::get(&assignment, session).await?;
            let retake = (name != "none").then(|| v1::Retake { allowance: name.clone(), units: cost });
            let value = json!({ "retake": json::retake(retake.as_ref()) });
            let cost = if retake.is_some() { units(cost, &name) } else { "no allowance".into() };
            let settings = v1::AssignmentSettings { retake, ..found.settings.clone().unwrap_or_default() };
            if !save(
                Change::UpdateAssignment(LateRules::set_assignment(&found, settings, reason.reason)),
                consent,
                session,
            )
            .await?
            {
                return Ok(());
            }
            session.show(value, || format!("Taking {assignment} uses {cost}."))
        }
    }
}

/// Returns the confirmation for `allowance give`, which lists the student's remaining allowances.
pub fn given_message(student: &v1::StudentAllowances) -> String {
    let name = student.student.as_ref().map_or_else(String::new, |student| text::clean(&student.username));
    match &*student.allowances {
        [] => format!("{name} has no allowances."),
        all => format!("{name} has left: {}.", balances(all)),
    }
}

fn change_days_off(
    before: &v1::DaysOff,
    added: &[String],
    removed: &[String],
    weekend: Option<&str>,
) -> std::result::Result<v1::DaysOff, String> {
    let mut holidays: BTreeSet<String> = before.holidays.iter().cloned().collect();
    holidays.extend(parse_holidays(&added.join(" "))?);
    Ok(v1::DaysOff {
        weekend: weekend.map_or_else(|| Ok(before.weekend.clone()), parse_weekend)?,
        holidays: holidays.difference(&parse_holidays(&removed.join(" "))?).cloned().collect(),
    })
}

/// Previews how a change affects grades, and then saves it. Returns false after a dry run, or if the user cancels.
async fn save(change: Change, consent: ConsentArgs, session: &Session) -> Result<bool> {
    crate::rule_change::require_new_server("a late rule or an allowance", session).await?;
    match change {
        Change::UpdateGradingPolicy(request) => {
            Ok(rule_change::command::apply(request, consent, session).await?.is_some())
        }
        Change::UpdateAssignmentGroup(request) => {
            Ok(rule_change::command::apply(request, consent, session).await?.is_some())
        }
        Change::UpdateAssignment(request) => {
            Ok(rule_change::command::apply(request, consent, session).await?.is_some())
        }
        other => unreachable!("expected a settings change, got {other:?}"),
    }
}

/// Reads a course's policy and groups, without its assignments.
async fn read_policy(course: &str, session: &Session) -> Result<LateRules> {
    let grading = session.call(v1::GetGradingPolicyRequest { course: course.into() }).await?;
    Ok(LateRules { course: course.into(), grading, assignments: Vec::new() })
}

/// Reads all late rules of a course.
pub async fn read(course: &str, session: &Session) -> Result<LateRules> {
    let request = |page_token| v1::ListAssignmentsRequest { course: course.into(), page_token, ..Default::default() };
    let assignments = pages::all(session, request).await?;
    Ok(LateRules { assignments, ..read_policy(course, session).await? })
}

async fn find(args: &RuleOwnerArgs, session: &Session) -> Result<(LateRules, Owner)> {
    let (course, assignment) = (args.scope.course.clone(), args.scope.assignment.clone());
    let rules = read_policy(&course, session).await?;
    let owner = match (&args.group, assignment.is_empty()) {
        (Some(_), false) => return Err(Error::usage("name either an assignment or a group")),
        (Some(name), true) => {
            let group = rules.grading.groups.iter().find(|group| group.slug == *name || group.group_id == *name);
            let group = group.ok_or_else(|| not_found(format!("{course} has no group `{}`", text::clean(name))))?;
            Owner::Group(Box::new(group.clone()))
        }
        (None, false) => {
            let found = session.call(v1::GetAssignmentRequest { course, assignment }).await?;
            Owner::Assignment(Box::new(found.assignment.unwrap_or_default()))
        }
        (None, true) => Owner::Course,
    };
    Ok((rules, owner))
}

async fn show(args: &RuleOwnerArgs, session: &Session) -> Result<()> {
    let (rules, owner) = find(args, session).await?;
    let mut others = if owner == Owner::Course { read(&rules.course, session).await?.owners() } else { Vec::new() };
    others.retain(|other| other.own_rule().is_some() || other.retake().is_some());
    let entry = |owner: &Owner| {
        let (rule, source) = rules.rule(owner);
        json!({"for": owner.name(), "from": source.name(), "rule": to_json(Some(&rule)), "retake": json::retake(owner.retake())})
    };
    let mut value = entry(&owner);
    value["others"] = others.iter().map(entry).collect();
    session.show(value, || {
        let line = |owner: &Owner| {
            let source = rules.rule(owner).1;
            let from = if source == *owner { String::new() } else { format!(" (the rule of {})", source.name()) };
            format!("Late work in {}{from}: {}.", owner.name(), rules.describe(owner))
        };
        [&owner].into_iter().chain(&others).map(line).collect::<Vec<_>>().join("\n")
    })
}

async fn list_balances(course: &str, student: &str, section: &SectionArg, session: &Session) -> Result<()> {
    let first = v1::ListAllowancesRequest { course: course.into(), page_size: 1, ..Default::default() };
    if session.call(first).await?.withheld {
        return Err(Error::refused(
            Code::PermissionDenied,
            "WRONG_ROLE",
            "only instructors see balances during anonymous grading",
        ));
    }
    let all = pages::all(session, |page_token| v1::ListAllowancesRequest {
        course: course.into(),
        user: student.into(),
        page_token,
        ..Default::default()
    })
    .await?;
    let all = section.filter(course, all, session).await?;
    session.show(json::list("students", all.iter().map(student_json).collect()), || {
        let rows = all
            .iter()
            .filter(|it| !it.allowances.is_empty())
            .map(|it| vec![it.student.clone().unwrap_or_default().username, balances(&it.allowances)]);
        text::table(&[keep("student"), cut("left")], rows, "No allowances yet. Create one with `allowance set`.")
    })
}

fn student_json(it: &v1::StudentAllowances) -> Value {
    json!({"student": json::person(it.student.as_ref()), "allowances": balances_json(&it.allowances)})
}

fn not_found(message: String) -> Error {
    Error::refused(Code::NotFound, "NOT_FOUND", message)
}
