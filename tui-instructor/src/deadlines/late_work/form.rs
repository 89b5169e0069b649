//! The facts of a late-work request, and the form that grants or declines it.

use lectern_frontend::features::deadlines::late_work::state;
use lectern_tui_kit::screen::Tone;
use lectern_tui_kit::text;
use lectern_tui_kit::widgets::form::{Field, Form};

use super::{LateWork, accepted_message, decide};
use crate::app::{FormScreen, Job};
use crate::ui::labels;

/// Returns the request's labelled values. Empty ones are left out.
pub fn facts(request: &LateWork) -> Vec<(&'static str, String)> {
    let files = request.files.iter().map(|file| format!("{} ({})", file.name, text::size(file.size)));
    let facts = [
        ("Student", labels::name(request.requester.as_ref())),
        ("Assignment", request.assignment_slug.clone()),
        ("State", state(request).to_owned()),
        ("Note", request.comment.clone()),
        ("Files", files.collect::<Vec<_>>().join("\n")),
        ("Decided by", labels::name(request.decided_by.as_ref())),
        ("Reason", request.reason.clone()),
    ];
    facts.into_iter().filter(|(_, value)| !value.is_empty()).collect()
}

/// Builds the form for accepting or declining a request. Declining requires a reason. The student sees any reason that
/// is given.
pub fn decision_form(request: &LateWork, accept: bool) -> FormScreen {
    let (verb, consequence) = if accept {
        ("Grant", "It becomes a submission, at the time it was sent.")
    } else {
        ("Decline", "It is kept and does not count.")
    };
    let who = labels::name(request.requester.as_ref());
    let mut reason = Field::text("reason", "Reason").hint("the student sees it");
    if !accept {
        reason = reason.required();
    }
    let (course, id) = (request.course_slug.clone(), request.request_id.clone());
    FormScreen::new(
        format!("{verb}: {} for {who}", request.assignment_slug),
        "this",
        Form::new([reason]),
        move |form| {
            let who = who.clone();
            Ok(Job::change(decide(&course, &id, accept, form.text("reason")), move |decided, cx| {
                let message = match &decided.submission {
                    Some(submission) => accepted_message(submission.attempt, &format!(" of {who}"), decided.counted),
                    None => format!("Declined. The work of {who} is kept."),
                };
                cx.toast(Tone::Good, message);
            }))
        },
    )
    .note(consequence)
}
