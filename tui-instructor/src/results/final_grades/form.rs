//! The form for setting a final grade manually.

use lectern_proto::v1;
use lectern_text::format;
use lectern_text::format::{parse_percent, percent_number};
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use crate::app::effects::{Change, Made, Message, Read};
use crate::legacy::form::{FieldError, FormScreen};
use crate::results::policy::command::{format_levels, parse_levels};
use crate::ui::fields::reason;

/// Builds the form that overrides a student's calculated final grade.
///
/// After a conflict, `reload` fetches the student's total again. It must read either a gradebook page or the
/// end-of-term report.
pub fn form(course: &str, student: v1::PersonRef, total: &v1::CourseTotal, reload: Read) -> FormScreen {
    let calculated = total.r#final.map_or_else(|| "nothing yet".into(), |percent| format::percent(Some(percent)));
    let form = Form::new([
        Field::text("percent", "Final (%)")
            .value(&total.r#override.map(percent_number).unwrap_or_default())
            .hint("such as 90")
            .check(|typed| parse_percent(typed).map(drop)),
        Field::text("label", "Grade").value(&total.override_label).hint("such as I (Incomplete) or W (Withdrawn)"),
        Field::text("scheme", "Own scheme")
            .value(&format_levels(&total.override_levels))
            .hint("such as P=70 NP=0 for pass/fail")
            .check(|typed| parse_levels(typed).map(drop)),
        reason().required(),
    ]);
    let request = v1::SetFinalGradeRequest {
        course: course.to_owned(),
        user: student.username.clone(),
        base_revision: total.override_revision,
        ..Default::default()
    };
    let course = course.to_owned();
    FormScreen::new(format!("Final grade of {}", student.name), "this", form, move |form| {
        Ok(Change::SetFinalGrade(read_grade(form, request.clone())?).into())
    })
    .on_conflict(reload.clone(), move |message, _, _| {
        let total = total_of(&student.user_id, message)?;
        Some(self::form(&course, student.clone(), total, reload.clone()))
    })
    .note(format!("Calculated: {calculated}. Fill in one of the first three, or none for the calculated grade."))
    .note("The student sees a set grade once the course is completed.")
    .on_success(|made, cx| {
        let Made::SetFinalGrade(response) = made else { return };
        let grade = lectern_cli::grading::course_grade::final_grade(&response.total.clone().unwrap_or_default());
        cx.toast(Tone::Good, format!("Final grade saved: {grade}"));
    })
}

fn read_grade(form: &Form, request: v1::SetFinalGradeRequest) -> Result<v1::SetFinalGradeRequest, FieldError> {
    if let Some(field) = ["percent", "label", "scheme"].into_iter().filter(|name| !form.text(name).is_empty()).nth(1) {
        return Err(FieldError { field, message: "Fill in only one of the first three.".into() });
    }
    let percent = match &*form.text("percent") {
        "" => None,
        typed => Some(parse_percent(typed).map_err(|message| FieldError { field: "percent", message })?),
    };
    let levels = parse_levels(&form.text("scheme")).map_err(|message| FieldError { field: "scheme", message })?;
    Ok(v1::SetFinalGradeRequest { percent, label: form.text("label"), levels, reason: form.text("reason"), ..request })
}

fn total_of<'m>(user_id: &str, message: &'m Message) -> Option<&'m v1::CourseTotal> {
    match message {
        Message::Gradebook(Ok(page)) => {
            page.rows.iter().find(|row| row.student.as_ref().is_some_and(|it| it.user_id == user_id))?.total.as_ref()
        }
        Message::EndOfTerm(Ok(report)) => {
            report.students.iter().find(|student| student.person.user_id == user_id).map(|student| &student.total)
        }
        _ => None,
    }
}
