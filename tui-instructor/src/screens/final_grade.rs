//! The form for setting a final grade manually.

use lectern_cli::format::{self, parse_percent, percent_number};
use lectern_proto::v1;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::fields::reason;
use super::form::{FieldError, FormScreen};
use crate::effects::{Change, Message, Read};

/// Builds the form that overrides the calculated final grade of the student in `row`.
///
/// `page_token` identifies the gradebook page that contains the row. That page is reloaded after a conflict.
pub fn form(course: &str, row: &v1::GradebookRow, page_token: &str) -> FormScreen {
    let total = row.total.clone().unwrap_or_default();
    let student = row.student.clone().unwrap_or_default();
    let computed = total.r#final.map_or_else(|| "nothing yet".into(), |percent| format::percent(Some(percent)));
    let form = Form::new([
        Field::text("percent", "Final (%)")
            .value(&total.r#override.map(percent_number).unwrap_or_default())
            .hint("such as 90; empty: as computed")
            .check(|typed| parse_percent(typed).map(|_| ())),
        reason().required(),
    ]);
    let (course, user, name) = (course.to_owned(), student.username, student.name);
    let (course_slug, student_id, page_token) = (course.clone(), student.user_id, page_token.to_owned());
    let read = Read::Gradebook(course.clone(), page_token.clone());
    FormScreen::new(format!("Final grade of {name}"), "this", form, move |form| {
        let percent = match &*form.text("percent") {
            "" => None,
            typed => Some(parse_percent(typed).map_err(|message| FieldError { field: "percent", message })?),
        };
        let request = v1::SetFinalGradeRequest {
            course: course.clone(),
            user: user.clone(),
            percent,
            base_revision: total.override_revision,
            reason: form.text("reason"),
        };
        Ok(Change::SetFinalGrade(request).into())
    })
    .on_conflict(read, move |message, _, _| {
        let Message::Gradebook(Ok(page)) = message else { return None };
        let is_same_student = |row: &&v1::GradebookRow| row.student.as_ref().is_some_and(|it| it.user_id == student_id);
        page.rows.iter().find(is_same_student).map(|row| self::form(&course_slug, row, &page_token))
    })
    .note(format!("Computed: {computed}. The student sees a set grade once the course is completed."))
    .on_success(|_, cx| cx.toast(Tone::Good, "Final grade saved."))
}
