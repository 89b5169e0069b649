//! Forms to create and edit assignment groups, and to edit the grading policy.

use lectern_proto::v1;
use lectern_text::format::{parse_percent, percent_number};
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::effects::{Change, Made, Message, Read};
use crate::courses::course::form::check_slug;
use crate::legacy::form::{FieldError, FormScreen};
use crate::results::policy::command::{format_scheme, has_late_steps, set_scheme};
use crate::ui::fields::{check_number, number, reason, split_names, toggle};

/// Builds the form for a new assignment group.
pub fn create(course: &str) -> FormScreen {
    let mut fields =
        vec![Field::text("slug", "Short name").required().hint("such as homework; it never changes").check(check_slug)];
    fields.extend(settings_fields(&v1::AssignmentGroupSettings::default(), &[]));
    let course = course.to_owned();
    FormScreen::new("New group", "the new group", Form::new(fields), move |form| {
        let request = v1::CreateAssignmentGroupRequest {
            course: course.clone(),
            slug: form.text("slug"),
            settings: Some(parse_settings(form, v1::AssignmentGroupSettings::default())?),
        };
        Ok(Change::CreateAssignmentGroup(request).into())
    })
    .note("Select the group in an assignment's settings.")
    .on_success(|made, cx| {
        if let Made::CreateAssignmentGroup(v1::CreateAssignmentGroupResponse { group: Some(group) }) = made {
            cx.toast(Tone::Good, format!("Group {} added.", group.slug));
        }
    })
}

/// Builds the form that edits an assignment group. `assignments` lists the course's assignments, so that the form can
/// show the never-dropped assignments by short name.
pub fn edit(course: &str, group: &v1::AssignmentGroup, assignments: &[v1::Assignment]) -> FormScreen {
    let mut fields = settings_fields(&group.settings.clone().unwrap_or_default(), assignments);
    fields.push(reason());
    let (course, before) = (course.to_owned(), group.clone());
    let (read, id, assignments) = (Read::Policy(course.clone()), group.group_id.clone(), assignments.to_vec());
    FormScreen::new(format!("Group {}", group.slug), "the changed group", Form::new(fields), move |form| {
        let request = v1::UpdateAssignmentGroupRequest {
            course: course.clone(),
            group: before.group_id.clone(),
            settings: Some(parse_settings(form, before.settings.clone().unwrap_or_default())?),
            revision: before.revision,
            reason: form.text("reason"),
            lower: false,
        };
        Ok(Change::UpdateAssignmentGroup(request).into())
    })
    .on_conflict(read, move |message, _, _| {
        let Message::Policy(course, Ok(latest)) = message else { return None };
        Some(edit(course, latest.groups.iter().find(|it| it.group_id == id)?, &assignments))
    })
    .note("All grades are recalculated immediately.")
    .on_success(|made, cx| {
        if let Made::UpdateAssignmentGroup(v1::UpdateAssignmentGroupResponse { group: Some(group) }) = made {
            cx.toast(Tone::Good, format!("Group {} saved.", group.slug));
        }
    })
}

/// Builds the form for a course's grading policy: the grading scheme, late deductions and the score for missing work.
pub fn policy(course: &str, response: &v1::GetGradingPolicyResponse) -> FormScreen {
    let policy = response.policy.clone().unwrap_or_default();
    let late = policy.late.unwrap_or_default();
    let is_simple = !has_late_steps(&policy);
    let note = match policy.late_rule.as_ref().filter(|_| !is_simple) {
        Some(rule) => format!(
            "Late rule: {}. To change it, press : and type late rules.",
            lectern_cli::deadlines::late_rule::describe(rule, &policy)
        ),
        None => "Changes apply to existing grades too. You see their effect first.".into(),
    };
    let percent = |value: u32| if value == 0 { String::new() } else { percent_number(value.into()) };
    let form = Form::new([
        Field::list("levels", "Scheme")
            .value(&format_scheme(&policy))
            .hint("such as: A=90 B=80 F=0, or A=900 B=800 F=0 points"),
        toggle("points", "Totals in points", policy.show_points),
        percent_field("late", "Late penalty")
            .value(&percent(late.deduct))
            .hint("% of the points per day or hour")
            .shown_if(move |_| is_simple),
        Field::choice("every", "… per", [("day", "day"), ("hour", "hour")])
            .value(if late.interval() == v1::LateInterval::Hour { "hour" } else { "day" })
            .shown_if(move |_| is_simple),
        percent_field("floor", "… minimum (%)")
            .value(&percent(late.floor))
            .hint("the penalty stops at this score; empty: 0")
            .shown_if(move |_| is_simple),
        Field::text("days", "Late days")
            .value(&policy.late_days.to_string())
            .hint("free late days per student in this course")
            .check(check_number),
        percent_field("missing", "Missing (%)")
            .value(&policy.missing_percent.map(|value| percent_number(value.into())).unwrap_or_default())
            .hint("the score for missing work; empty: none"),
        reason(),
    ]);
    let (course, revision) = (course.to_owned(), response.revision);
    let read = Read::Policy(course.clone());
    FormScreen::new("Grading policy", "the changed policy", form, move |form| {
        let mut policy = v1::GradingPolicy { show_points: form.toggle("points"), ..policy.clone() };
        if form.text("levels") != format_scheme(&policy) {
            set_scheme(&mut policy, &form.text("levels")).map_err(|message| FieldError { field: "levels", message })?;
        }
        let interval = if form.choice("every") == "hour" { v1::LateInterval::Hour } else { v1::LateInterval::Day };
        let deduct = parse_percent_field(form, "late")?.unwrap_or(0);
        let late = v1::LatePolicy {
            deduct,
            interval: interval.into(),
            floor: parse_percent_field(form, "floor")?.unwrap_or(0),
        };
        let changed = v1::GradingPolicy {
            late: (deduct > 0).then_some(late),
            missing_percent: parse_percent_field(form, "missing")?,
            late_days: number(form, "days"),
            ..policy.clone()
        };
        let request = v1::UpdateGradingPolicyRequest {
            course: course.clone(),
            policy: Some(changed),
            revision,
            reason: form.text("reason"),
            lower: false,
        };
        Ok(Change::UpdateGradingPolicy(request).into())
    })
    .on_conflict(read, |message, _, _| {
        let Message::Policy(course, Ok(latest)) = message else { return None };
        Some(self::policy(course, latest))
    })
    .note(note)
    .on_success(|_, cx| cx.toast(Tone::Good, "Grading policy saved."))
}

fn percent_field(name: &'static str, label: &'static str) -> Field {
    Field::text(name, label).check(|typed| parse_percent(typed).map(|_| ()))
}

/// Parses a percentage field. Returns `None` if the field is empty.
fn parse_percent_field(form: &Form, field: &'static str) -> Result<Option<u32>, FieldError> {
    let typed = form.text(field);
    if typed.is_empty() {
        return Ok(None);
    }
    let value = parse_percent(&typed).map_err(|message| FieldError { field, message })?;
    u32::try_from(value).map(Some).map_err(|_| FieldError { field, message: "At most 100.".into() })
}

fn settings_fields(settings: &v1::AssignmentGroupSettings, assignments: &[v1::Assignment]) -> Vec<Field> {
    let never_drop: Vec<String> = settings.never_drop.iter().map(|id| slug_of(id, assignments)).collect();
    let weight = if settings.weight == 0 { String::new() } else { percent_number(settings.weight.into()) };
    vec![
        Field::text("name", "Name").required().value(&settings.name),
        percent_field("weight", "Weight (%)")
            .value(&weight)
            .hint("a share of the course grade; if no group has one, points are added up"),
        toggle("bonus", "Bonus", settings.bonus).hint("adds to the total, and is never required"),
        Field::text("lowest", "Drop lowest").value(&settings.drop_lowest.to_string()).check(check_number),
        Field::text("highest", "Drop highest").value(&settings.drop_highest.to_string()).check(check_number),
        Field::list("never", "Never drop")
            .value(&never_drop.join(" "))
            .hint("short names of assignments, such as: hw1 hw2"),
    ]
}

fn slug_of(id: &str, assignments: &[v1::Assignment]) -> String {
    let found = assignments.iter().find(|assignment| assignment.assignment_id == id);
    found.map_or_else(|| id.to_owned(), |assignment| assignment.slug.clone())
}

fn parse_settings(form: &Form, before: v1::AssignmentGroupSettings) -> Result<v1::AssignmentGroupSettings, FieldError> {
    Ok(v1::AssignmentGroupSettings {
        name: form.text("name"),
        weight: parse_percent_field(form, "weight")?.unwrap_or(0),
        drop_lowest: number(form, "lowest"),
        drop_highest: number(form, "highest"),
        never_drop: split_names(&form.text("never")),
        bonus: form.toggle("bonus"),
        ..before
    })
}
