//! The form with which staff submit work on a student's behalf.

use lectern_proto::v1::{self, SubmissionType};
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::{SubmitForStudent, describe_submitted};
use crate::app::model::{AssignmentRef, Model};
use crate::app::{FormScreen, Job};
use crate::ui::course_fields::zone_of;
use crate::ui::labels;

/// Returns true if staff can submit on a student's behalf, which requires an assignment that accepts text or files.
pub fn is_possible(settings: &v1::AssignmentSettings) -> bool {
    takes_text(settings) || takes_files(settings)
}

fn takes_text(settings: &v1::AssignmentSettings) -> bool {
    settings.submission_types().any(|kind| kind == SubmissionType::Text)
}

fn takes_files(settings: &v1::AssignmentSettings) -> bool {
    settings.submission_types().any(|kind| matches!(kind, SubmissionType::Files | SubmissionType::Directory))
}

/// Builds the form for submitting on a student's behalf. The text and file fields each appear only if the assignment
/// accepts that kind of submission.
pub fn form(
    hw: &AssignmentRef,
    settings: &v1::AssignmentSettings,
    student: &v1::PersonRef,
    model: &Model,
) -> FormScreen {
    let (has_text, has_files) = (takes_text(settings), takes_files(settings));
    let mut fields = Vec::new();
    fields.extend(has_files.then(|| Field::paths("files", "Files").hint("files, or one directory")));
    fields.push(Field::past_date("at", "Sent at").hint("such as fri 17:00; decides lateness; empty: now"));
    fields.push(Field::text("reason", "Reason").required().hint("the student can read it"));
    fields.extend(has_text.then(|| Field::body("text", "Text").rows(6)));
    let title = format!("Submit {} for {}", hw.assignment, labels::name(Some(student)));
    let (hw, user, zone) = (hw.clone(), student.username.clone(), zone_of(&hw.course, model));
    let screen = FormScreen::new(title, "this submission", Form::new(fields), move |form| {
        let request = v1::SubmitForStudentRequest {
            course: hw.course.clone(),
            assignment: hw.assignment.clone(),
            user: user.clone(),
            text: if has_text { form.text("text") } else { String::new() },
            submitted_at_ms: form.date("at"),
            reason: form.text("reason"),
            ..Default::default()
        };
        let paths = if has_files { form.paths("files") } else { Vec::new() };
        if paths.is_empty() && request.text.is_empty() {
            let field = if has_files { "files" } else { "text" };
            return Err(FieldError { field, message: "There is nothing to submit yet.".into() });
        }
        Ok(Job::change(SubmitForStudent { request, paths }, |done, cx| cx.toast(Tone::Good, describe_submitted(&done))))
    })
    .zone(zone)
    .note("The closing date and the attempt limit don't apply. The receipt and the audit log name you.");
    if has_files { screen.file_fields(&["files"]) } else { screen }
}
