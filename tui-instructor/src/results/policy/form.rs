//! The form for a course's grading scheme, late deductions and score for missing work.

use jiff::tz::TimeZone;
use lectern_course::settings::has_late_steps;
use lectern_frontend::features::deadlines::late_rule;
use lectern_frontend::text::format::parse_percent;
use lectern_proto::v1;
use lectern_tui_kit::widgets::form::Form;

use super::{Policy, update};
use crate::app::{FormScreen, Job};
use crate::ui::fields::reason;
use crate::ui::late_example;
use crate::ui::settings::fields;

const FIRST_FIELDS: [&str; 6] = ["scheme", "show_points", "late_percent", "late_every", "late_floor", "late_days"];

pub fn edit(course: &str, current: &v1::GetGradingPolicyResponse) -> FormScreen {
    let before = current.policy.clone().unwrap_or_default();
    let is_simple = !has_late_steps(&before);
    let note = match before.late_rule.as_ref().filter(|_| !is_simple) {
        Some(rule) => {
            format!("Late rule: {}. To change it, search for the late rules.", late_rule::describe(rule, &before))
        }
        None => "You see the effect on existing grades first. For more, such as closing late work, search for the late rules.".into(),
    };
    let mut fields = fields::build(&before, &TimeZone::UTC, &FIRST_FIELDS, |name, field| match name {
        "late_percent" => field.shown_if(move |_| is_simple).explain_with(|form, _| {
            let has_late_days = form.text("late_days").parse::<u32>().is_ok_and(|days| days > 0);
            let condition = if has_late_days { ", once the late days are used up" } else { "" };
            Some(format!("{}{condition}", late_example::example(vec![late_step(form)?])))
        }),
        "late_every" | "late_floor" => {
            field.continuing().shown_if(move |form| is_simple && !form.text("late_percent").is_empty())
        }
        _ => field,
    });
    fields.push(reason());
    let revision = current.revision;
    let slug = course.to_owned();
    let course = course.to_owned();
    FormScreen::new("Grading policy", "the changed policy", Form::new(fields), move |form| {
        let request = update(&slug, fields::read(form, &before)?, revision, form.text("reason"));
        Ok(Job::save(request).saying("Grading policy saved."))
    })
    .on_conflict(Policy::of(&course), move |latest, _, _| Some(edit(&course, &latest)))
    .note(note)
}

/// Reads the typed penalty, if there is a valid one.
fn late_step(form: &Form) -> Option<v1::LateStep> {
    let percent = |name| parse_percent(&form.text(name)).ok().and_then(|it| u32::try_from(it).ok());
    Some(v1::LateStep {
        deduct: percent("late_percent").filter(|deduct| *deduct > 0)?,
        every_seconds: if form.choice("late_every") == "hour" { 3_600 } else { 86_400 },
        floor: percent("late_floor").unwrap_or(0),
        ..Default::default()
    })
}
