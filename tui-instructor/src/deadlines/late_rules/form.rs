//! The forms for a late rule, and for the course's allowances, weekends and holidays.

use lectern_grading::late_rule::LATE_DAYS;
use lectern_grading::late_text;
use lectern_grading::late_text::format_holidays;
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::days_off::{format_weekend, parse_holidays, parse_weekend};
use super::{CourseRules, LateRules, Owner, RuleInForce, Save, penalty};
use crate::app::{FormScreen, Job};
use crate::ui::fields::{check_number, number, reason, split_names};
use crate::ui::{late_example, pairs};

/// The option with the deductions, which is written in words.
const PENALTY: &str = "steps";
const USUAL_FIELDS: [&str; 4] = [PENALTY, "closes", "days", "allowance"];

/// Builds the form for editing a late rule. Each of `late_text::OPTIONS` gets a form field with the same name.
pub fn rule(rules: &LateRules, owner: &Owner) -> FormScreen {
    let RuleInForce { rule: before, source } = rules.in_force(owner);
    let policy = rules.policy();
    let named: Vec<&str> = policy.allowances.iter().map(|allowance| &*allowance.name).collect();
    let usual = late_text::options(&v1::LateRule::default());
    let mut fields = vec![penalty_field(&before.steps)];
    for (name, value) in late_text::options(&before).into_iter().filter(|(name, _)| *name != PENALTY) {
        let is_empty = is_typed(name) && matches!(value.as_str(), "none" | "never");
        let usual = usual.iter().find(|(option, _)| *option == name).map_or("", |(_, value)| value);
        fields.push(option_field(name, &named).value(if is_empty { "" } else { &value }).usually(usual));
    }
    if matches!(owner, Owner::Assignment(_)) && !named.is_empty() {
        let retake = owner.retake();
        let choices = [("none", "nothing")].into_iter().chain(named.iter().map(|name| (*name, *name)));
        fields.push(Field::choice("retake", "Retake uses", choices).value(retake.map_or("none", |it| &it.allowance)));
        let units = retake.map_or(1, |it| it.units).to_string();
        fields.push(
            Field::text("retake-units", "Units for a retake")
                .value(&units)
                .usually("1")
                .continuing()
                .check(check_number),
        );
    }
    fields.push(reason());
    let form = Form::with_more(fields, &USUAL_FIELDS);

    let (read, name, has_retakes) = (CourseRules { course: rules.course.clone() }, owner.name(), !named.is_empty());
    let note = if source == *owner {
        "If the penalty has several steps, only the last one that the work reaches applies.".to_owned()
    } else {
        format!("This is the rule of {}. If you change it here, {name} gets its own.", source.name())
    };
    let (rules, owner) = (rules.clone(), owner.clone());
    FormScreen::new(format!("Late rule of {name}"), "the changed rule", form, move |form| {
        let steps =
            penalty::parse(&form.text(PENALTY)).map_err(|error| FieldError { field: PENALTY, message: error.0 })?;
        let value =
            |field: &'static str| if is_typed(field) { form.text(field) } else { form.choice(field).to_owned() };
        let rule = v1::LateRule { steps, ..with_changed_options(&before, value)? };
        let rule = Some(rule).filter(|rule| source == owner || *rule != before);
        let mut change = rules.set_rule(&owner, rule, form.text("reason"));
        if let Save::Assignment(v1::UpdateAssignmentRequest { settings: Some(settings), .. }) = &mut change
            && has_retakes
        {
            let retake = v1::Retake { allowance: form.choice("retake").into(), units: number(form, "retake-units") };
            settings.retake = Some(retake).filter(|retake| retake.allowance != "none");
        }
        Ok(Job::save(change).saying("Late rule saved."))
    })
    .on_conflict(read, move |latest, _, _| {
        Some(rule(&latest, &latest.owners().into_iter().find(|owner| owner.name() == name)?))
    })
    .note(note)
}

/// Sets only the options whose `value` has changed. Emptying "Earn back" then also removes its time and its cost.
pub(super) fn with_changed_options(
    before: &v1::LateRule,
    value: impl Fn(&'static str) -> String,
) -> Result<v1::LateRule, FieldError> {
    let mut rule = before.clone();
    for (field, old) in late_text::options(before).into_iter().filter(|(name, _)| *name != PENALTY) {
        let new = value(field);
        if new != old {
            late_text::set_option(&mut rule, field, &new).map_err(|message| FieldError { field, message })?;
        }
    }
    Ok(rule)
}

fn penalty_field(steps: &[v1::LateStep]) -> Field {
    Field::text(PENALTY, "Penalty")
        .value(&penalty::format(steps))
        .hint("such as: 10% per day; after 3 days, no credit")
        .check(|typed| penalty::parse(typed).map(drop).map_err(|error| error.0))
        .explain(|typed, _| penalty::parse(typed).ok().filter(|steps| !steps.is_empty()).map(late_example::example))
}

/// Returns true if the option is edited in a text field, and false if it is picked from a list of choices.
fn is_typed(option: &str) -> bool {
    matches!(option, "closes" | "unit" | "max-units" | "auto-extend" | "earn-back" | "earn-back-within")
}

fn option_field(name: &'static str, allowances: &[&str]) -> Field {
    let typed = |label: &str, hint: &str| {
        let check = move |typed: &str| late_text::set_option(&mut v1::LateRule::default(), name, typed);
        Field::text(name, label).hint(hint).check(check)
    };
    let allowance = |label: &str| {
        let own = allowances.iter().map(|name| (*name, *name));
        Field::choice(name, label, [("none", "nothing"), (LATE_DAYS, "late days")].into_iter().chain(own))
    };
    let either = |label: &str, choices: [(&str, &str); 2]| Field::choice(name, label, choices);
    let yes_or_no = |label: &str| either(label, [("false", "no"), ("true", "yes")]);

    match name {
        "closes" => typed("Closes after", "such as 0, 48h or 5wd (working days); empty: never"),
        "days" => either("Count", [("calendar", "all days"), ("working", "working days")]),
        "allowance" => allowance("Students first spend").hint("the penalty starts once these are used up"),
        "unit" => typed("One unit covers", "such as 1d or 1h"),
        "max-units" => typed("Units at most", "for one assignment; empty: no limit"),
        "when-empty" => either("Without units", [("deduct", "apply the penalty"), ("refuse", "refuse the work")]),
        "team" => either("In a team", [("each", "each pays alone"), ("all", "all must pay")]),
        "paid-on-time" => yes_or_no("Paid work is on time").hint("in calculated columns"),
        "latest-counts" => yes_or_no("Latest counts").hint("a late attempt replaces one that was on time"),
        "requests" => yes_or_no("Students can ask").hint("for an extension, before the due date"),
        "auto-extend" => typed("Grant at once", "up to this much for each assignment, such as 24h"),
        "auto-allowance" => allowance("An extension costs"),
        "earn-back" => typed("Earn back", "of what a resubmission gains, such as 80%; empty: nothing"),
        "earn-back-within" => typed("Resubmit within", "after the grade is posted, such as 7d"),
        "earn-back-allowance" => allowance("Resubmitting costs"),
        _ => either("One unit buys", [("extension", "an extension"), ("day", "a day")]),
    }
}

/// Builds the form for editing the course's per-student allowances (such as late days), weekends and holidays.
pub fn settings(rules: &LateRules) -> FormScreen {
    let policy = rules.policy();
    let days = policy.days_off.clone().unwrap_or_default();
    let allowances: Vec<String> = policy.allowances.iter().map(|it| format!("{}={}", it.name, it.units)).collect();
    let form = Form::new([
        Field::text("days", "Late days").value(&policy.late_days.to_string()).check(check_number),
        Field::text("allowances", "Other allowances")
            .value(&pairs::to_words(&allowances.join(" ")))
            .hint("such as: retakes 2, tokens 4"),
        Field::text("weekend", "Weekend").value(&format_weekend(&days.weekend)),
        Field::text("holidays", "Holidays")
            .value(&format_holidays(&days.holidays))
            .hint("such as: 2026-11-26 2026-12-21..2027-01-03"),
        reason(),
    ]);
    let (read, rules) = (CourseRules { course: rules.course.clone() }, rules.clone());
    FormScreen::new("Allowances and days off", "the changed settings", form, move |form| {
        let error = |field| move |message| FieldError { field, message };
        let mut weekend = parse_weekend(&form.text("weekend")).map_err(error("weekend"))?;
        if weekend == [6, 7] {
            weekend.clear();
        }
        let holidays = parse_holidays(&form.text("holidays")).map_err(error("holidays"))?.into_iter().collect();
        let policy = v1::GradingPolicy {
            late_days: number(form, "days"),
            allowances: parse_allowances(&form.text("allowances")).map_err(error("allowances"))?,
            days_off: Some(v1::DaysOff { weekend, holidays }).filter(|days| *days != v1::DaysOff::default()),
            ..rules.policy()
        };
        Ok(Job::save(rules.set_policy(policy, form.text("reason"))).saying("Allowances and days off saved."))
    })
    .on_conflict(read, |latest, _, _| Some(settings(&latest)))
    .note("Every student has these units. Weekends and holidays matter only to rules with working days.")
}

fn parse_allowances(typed: &str) -> Result<Vec<v1::Allowance>, String> {
    let allowance = |part: String| {
        let parsed = part.split_once('=').and_then(|(name, units)| Some((name.to_owned(), units.parse().ok()?)));
        let (name, units) = parsed.ok_or_else(|| format!("Write `{part}` as a name and a number: retakes 2."))?;
        Ok(v1::Allowance { name, units })
    };
    split_names(&pairs::from_words(typed)?).into_iter().map(allowance).collect()
}
