//! The `allowance` subcommands. An allowance is a budget, such as three late days, that each student can spend on late
//! work or retakes.

use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::features::deadlines::late_rule::{balances, balances_json, units};
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep};
use lectern_grading::late_rule::LATE_DAYS;
use lectern_proto::v1;
use serde_json::{Value, json};

use crate::deadlines::late_rules::args::AllowanceCommand;
use crate::deadlines::late_rules::{LateRules, fetch_balances, given_message, not_found};
use crate::rule_change::{self, ConsentArgs};

pub async fn run(command: AllowanceCommand, session: &Session) -> Result<()> {
    match command {
        AllowanceCommand::List { course, student, section } => {
            list(&course, &student.unwrap_or_default(), &section, session).await
        }
        AllowanceCommand::Set { course, name, units, reason, consent } => {
            set(&course, &name, units, reason.reason, consent, session).await
        }
        AllowanceCommand::Remove { course, name, reason, consent } => {
            delete(&course, &name, reason.reason, consent, session).await
        }
        AllowanceCommand::Give { course, student, units, allowance, reason, preview } => {
            let course = course.to_string();
            let request = v1::GiveUnitsRequest { course, user: student, allowance, units, reason: reason.reason };
            give(request, preview.into(), session).await
        }
        AllowanceCommand::Charge { assignment, name, units, reason, consent } => {
            let retake = (name != "none").then_some(v1::Retake { allowance: name, units });
            charge(&assignment, retake, reason.reason, consent, session).await
        }
    }
}

async fn list(course: &str, student: &str, section: &SectionArg, session: &Session) -> Result<()> {
    let students = fetch_balances(course, student, session).await?;
    let students = section.filter(course, students, session).await?;

    session.show(json::list("students", students.iter().map(student_json).collect()), || {
        let rows = students
            .iter()
            .filter(|it| !it.allowances.is_empty())
            .map(|it| vec![it.student.clone().unwrap_or_default().username, balances(&it.allowances)]);
        text::table(&[keep("student"), cut("left")], rows, "No allowances yet. Create one with `allowance set`.")
    })
}

async fn set(
    course: &str,
    name: &str,
    units: u32,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let rules = LateRules::without_assignments(course, session).await?;
    let mut policy = rules.policy();
    match policy.allowances.iter_mut().find(|allowance| allowance.name == name) {
        Some(allowance) => allowance.units = units,
        None if name == LATE_DAYS => policy.late_days = units,
        None => policy.allowances.push(v1::Allowance { name: name.into(), units }),
    }

    let is_applied = rules.set_policy(policy, reason).with_consent(consent, session).await?;
    if !is_applied {
        return Ok(());
    }
    session.show(json!({"allowance": name, "units": units}), || format!("{name}: {units} for each student."))
}

async fn delete(course: &str, name: &str, reason: String, consent: ConsentArgs, session: &Session) -> Result<()> {
    let rules = LateRules::without_assignments(course, session).await?;
    let mut policy = rules.policy();
    policy.allowances.retain(|allowance| allowance.name != name);
    if name == LATE_DAYS {
        policy.late_days = 0;
    } else if policy == rules.policy() {
        return Err(not_found(format!("{course} has no allowance `{}`", text::clean(name))));
    }

    let is_applied = rules.set_policy(policy, reason).with_consent(consent, session).await?;
    if !is_applied {
        return Ok(());
    }
    session.show(json!({ "removed": name }), || format!("Allowance {name} removed."))
}

async fn give(request: v1::GiveUnitsRequest, consent: ConsentArgs, session: &Session) -> Result<()> {
    let Some(response) = rule_change::apply(request, consent, session).await? else {
        return Ok(());
    };
    let student = response.student.unwrap_or_default();
    session.show(student_json(&student), || given_message(&student))
}

async fn charge(
    target: &AssignmentRef,
    retake: Option<v1::Retake>,
    reason: String,
    consent: ConsentArgs,
    session: &Session,
) -> Result<()> {
    let assignment = assignment::get(target, session).await?;
    let mut settings = assignment.settings.clone().unwrap_or_default();
    settings.retake.clone_from(&retake);

    let is_applied = LateRules::set_assignment(&assignment, settings, reason).with_consent(consent, session).await?;
    if !is_applied {
        return Ok(());
    }

    let cost = match &retake {
        Some(retake) => units(retake.units, &retake.allowance),
        None => "no allowance".into(),
    };
    session.show(json!({ "retake": json::retake(retake.as_ref()) }), || format!("Taking {target} uses {cost}."))
}

fn student_json(it: &v1::StudentAllowances) -> Value {
    json!({"student": json::person(it.student.as_ref()), "allowances": balances_json(&it.allowances)})
}
