//! The form for setting a final grade manually.

use lectern_frontend::features::grading::course_grade::final_grade;
use lectern_frontend::text::format;
use lectern_frontend::text::format::{parse_percent, percent_number};
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::Total;
use crate::app::{FormScreen, Job};
use crate::results::policy::{format_levels, parse_levels};
use crate::ui::fields::reason;
use crate::ui::pairs;

/// Builds the form that overrides a student's calculated final grade.
/// `page_token` names the student's gradebook page, which is read again after a conflict.
pub fn form(course: &str, student: v1::PersonRef, total: &v1::CourseTotal, page_token: Option<String>) -> FormScreen {
    let calculated = total.r#final.map_or_else(|| "nothing yet".into(), |percent| format::percent(Some(percent)));
    let form = Form::new([
        Field::text("percent", "Final (%)")
            .value(&total.r#override.map_or_default(percent_number))
            .hint("such as 90")
            .check(|typed| parse_percent(typed).map(drop)),
        Field::text("label", "Grade").value(&total.override_label).hint("such as I (Incomplete) or W (Withdrawn)"),
        Field::text("scheme", "Own scheme")
            .value(&pairs::to_words(&format_levels(&total.override_levels)))
            .hint("for pass/fail, such as: P 70, NP 0")
            .check(|typed| parse_scheme(typed).map(drop)),
        reason().required(),
    ]);
    let request = v1::SetFinalGradeRequest {
        course: course.to_owned(),
        user: student.username.clone(),
        base_revision: total.override_revision,
        ..Default::default()
    };
    let course = course.to_owned();
    let latest = Total { course: course.clone(), user: student.user_id.clone(), page_token: page_token.clone() };
    FormScreen::new(format!("Final grade of {}", student.name), "this", form, move |form| {
        Ok(Job::change(read_grade(form, request.clone())?, |saved, cx| {
            cx.toast(Tone::Good, format!("Final grade saved: {}", final_grade(&saved.total.unwrap_or_default())));
        }))
    })
    .on_conflict(latest, move |total, _, _| Some(self::form(&course, student.clone(), &total?, page_token.clone())))
    .note(format!("Calculated: {calculated}. Fill in one of the first three, or none for the calculated grade."))
    .note("The student sees a set grade once the course is completed.")
}

fn parse_scheme(typed: &str) -> Result<Vec<v1::GradingLevel>, String> {
    parse_levels(&pairs::from_words(typed)?)
}

fn read_grade(form: &Form, request: v1::SetFinalGradeRequest) -> Result<v1::SetFinalGradeRequest, FieldError> {
    if let Some(field) = ["percent", "label", "scheme"].into_iter().filter(|name| !form.text(name).is_empty()).nth(1) {
        return Err(FieldError { field, message: "Fill in only one of the first three.".into() });
    }
    let percent = match &*form.text("percent") {
        "" => None,
        typed => Some(parse_percent(typed).map_err(|message| FieldError { field: "percent", message })?),
    };
    let levels = parse_scheme(&form.text("scheme")).map_err(|message| FieldError { field: "scheme", message })?;
    Ok(v1::SetFinalGradeRequest { percent, label: form.text("label"), levels, reason: form.text("reason"), ..request })
}
