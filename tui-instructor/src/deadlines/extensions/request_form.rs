//! The facts of a student's extension request, and the form that grants or declines it.

use lectern_frontend::features::deadlines::extension_request::{describe, state};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::text::span;
use lectern_grading::late_text::{format_duration, parse_length};
use lectern_proto::v1;
use lectern_tui_kit::form_screen::FieldError;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::decide;
use crate::app::{FormScreen, Job};
use crate::ui::labels;

/// Returns the request's labelled values. Empty ones are left out.
pub fn facts(request: &v1::TimeRequest) -> Vec<(&'static str, String)> {
    let facts = [
        ("Student", labels::name(request.student.as_ref())),
        ("Assignment", request.assignment_slug.clone()),
        ("State", state(request).to_owned()),
        ("Asks for", format!("{} more", span(request.seconds.into()))),
        ("Decided by", labels::name(request.decided_by.as_ref())),
        ("Answer", request.answer.clone()),
    ];
    facts.into_iter().filter(|(_, value)| !value.is_empty()).collect()
}

/// Builds the form for granting or declining a request. A grant may be for another length of time.
pub fn decision_form(request: &v1::TimeRequest, grant: bool) -> FormScreen {
    let length = Field::text("time", "More time").value(&format_duration(request.seconds)).hint("such as 2d or a week");
    let answer = Field::text("answer", "Answer").hint("for the student");
    let fields = grant.then_some(length).into_iter().chain([answer]);
    let (who, verb) = (labels::name(request.student.as_ref()), if grant { "Grant" } else { "Decline" });
    let title = format!("{verb}: {} for {who}", request.assignment_slug);
    let note = format!("{who} asks for {} more: {}", span(request.seconds.into()), request.reason);
    let request = request.clone();
    FormScreen::new(title, "this", Form::new(fields), move |form| {
        let seconds = grant.then(|| parse_length(&form.text("time"))).transpose();
        let seconds = seconds.map_err(|message| FieldError { field: "time", message })?;
        let hw = AssignmentRef::new(&request.course_slug, &request.assignment_slug);
        let mut decision = decide(hw, labels::username(request.student.as_ref()), seconds, form.text("answer"));
        decision.requested_at_ms = Some(request.requested_at_ms);
        Ok(Job::change(decision, |decided, cx| {
            cx.toast(Tone::Good, describe(&decided.request.unwrap_or_default()));
        }))
    })
    .note(note)
}
