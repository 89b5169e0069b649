//! The form that asks for an extension.

use jiff::Span;
use lectern_frontend::features::deadlines::{extension_request, late_rule};
use lectern_frontend::text::dates;
use lectern_grading::late_text::{parse_duration, parse_length};
use lectern_proto::v1;
use lectern_tui_kit::form_screen::{FieldError, FormScreen};
use lectern_tui_kit::operation::Job;
use lectern_tui_kit::screen::{Cx, Tone};
use lectern_tui_kit::widgets::form::{Field, Form};

use super::keys::MORE_TIME_SCOPE;
use crate::app::model::AssignmentRef;
use crate::app::program::Student;

/// Opens the form, unless the due date has passed. If a request is pending, the form opens regardless, so that the
/// student can withdraw the request.
pub fn open(assignment: &v1::Assignment, cx: &mut Cx<'_, Student>) {
    let grace_ms = assignment.late_terms.as_ref().map_or(0, |terms| i64::from(terms.grace_seconds) * 1000);
    let is_overdue = assignment.mine.and_then(|mine| mine.due_at_ms).is_some_and(|due| due + grace_ms < cx.now_ms);
    if is_overdue && pending_request(assignment).is_none() {
        cx.toast(Tone::Bad, "The due date has passed. Ask your instructor for an extension.");
    } else {
        cx.push(form(assignment));
    }
}

/// Asks how much more time the student needs, and why.
pub(crate) fn form(assignment: &v1::Assignment) -> FormScreen<Student> {
    let pending = pending_request(assignment);
    let hint = if pending.is_some() { "such as 2d; 0 withdraws your request" } else { "such as 12h or 2d" };
    let reason = pending.map_or("", |request| &request.reason);
    let due_ms = assignment.mine.and_then(|mine| mine.due_at_ms);
    let form = Form::new([
        Field::text("time", "More time").required().hint(hint).explain(move |typed, ctx| {
            let seconds = parse_length(typed).ok()?;
            let span = Span::new().days(seconds / 86_400).seconds(seconds % 86_400);
            Some(format!("until {}", ctx.time_and_zone(dates::shift(due_ms?, span, &ctx.zone)?)))
        }),
        Field::text("reason", "Reason").value(reason).hint("needed if your instructor decides; only they can read it"),
    ]);

    let parse = if pending.is_some() { parse_duration } else { parse_length };
    let assignment_ref = AssignmentRef::new(&assignment.course_slug, &assignment.slug);
    let title = format!("Ask for an extension of {}", assignment.slug);
    let screen = FormScreen::new(title, "your request", form, move |form| {
        let seconds = parse(&form.text("time")).map_err(|message| FieldError { field: "time", message })?;
        let request = v1::RequestTimeRequest { seconds, reason: form.text("reason"), ..assignment_ref.request() };
        Ok(Job::change(request, |done, cx| {
            cx.toast(Tone::Good, extension_request::describe(&done.request.unwrap_or_default()));
        }))
    });

    let rule = assignment.late_terms.as_ref().and_then(|terms| terms.rule.as_ref());
    let who = match rule.and_then(late_rule::describe_extensions) {
        Some(automatic) => format!("Here, {automatic}. Your instructor decides on the others."),
        None => "Your instructor decides.".into(),
    };
    screen
        .sending(&MORE_TIME_SCOPE, "extension", "NOT sent")
        .timed_note(move |ctx| format!("It is due {}. {who}", due_ms.map_or_default(|due| ctx.time(due))))
        .warning(request_status(assignment))
}

/// Returns why the student can't ask for an extension, if that is known without asking the server.
pub fn unavailable(assignment: Option<&v1::Assignment>) -> Option<String> {
    let Some(assignment) = assignment else { return Some("The assignment is not loaded yet.".into()) };
    let rule = assignment.late_terms.as_ref().and_then(|terms| terms.rule.as_ref());
    if rule.is_none_or(|rule| rule.extensions.as_ref().is_some_and(|extensions| extensions.no_requests)) {
        return Some("You can't ask for an extension here. Ask your instructor.".into());
    }
    assignment.mine.and_then(|mine| mine.due_at_ms).is_none().then(|| "This assignment has no due date.".into())
}

/// Describes the student's extension request for the assignment's header. Returns `None` if there is no request, or if
/// it was withdrawn, or granted without a message from the instructor.
pub fn request_status(assignment: &v1::Assignment) -> Option<String> {
    let request = assignment.late_terms.as_ref()?.request.as_ref()?;
    let is_news = match request.state() {
        v1::TimeRequestState::Granted => !request.answer.is_empty(),
        state => state != v1::TimeRequestState::Withdrawn,
    };
    is_news.then(|| extension_request::describe(request))
}

fn pending_request(assignment: &v1::Assignment) -> Option<&v1::TimeRequest> {
    let request = assignment.late_terms.as_ref()?.request.as_ref()?;
    (request.state() == v1::TimeRequestState::Pending).then_some(request)
}
