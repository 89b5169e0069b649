//! Lists and describes requests for an extension.

use lectern_proto::v1;
use lectern_proto::v1::TimeRequestState;
use serde_json::{Value, json};

use crate::features::courses::section::SectionArg;
use crate::features::deadlines::late_rule;
use crate::features::json;
use crate::session::args::ScopeArg;
use crate::session::{Result, Session};
use crate::text;
use crate::text::table::{cut, keep};

/// Prints the extension requests that the signed-in user may see.
pub async fn list(scope: &ScopeArg, pending_only: bool, section: &SectionArg, session: &Session) -> Result<()> {
    let ScopeArg { course, assignment } = scope.clone();
    let request = v1::ListTimeRequestsRequest { course, assignment, pending_only, ..Default::default() };
    let all = session.list(request).await?;
    let all = section.filter(&scope.course, all, session).await?;
    session.show(json::list("requests", all.iter().map(to_json).collect()), || {
        let rows = all.iter().map(|it| {
            let student = it.student.as_ref().map_or_else(String::new, |student| student.username.clone());
            let (state, words) = (state(it).into(), if it.answer.is_empty() { &it.reason } else { &it.answer });
            vec![it.assignment_slug.clone(), student, text::time(it.due_at_ms), state, text::clean(words)]
        });
        let columns = [keep("assignment"), keep("student"), keep("until"), keep("state"), cut("reason or answer")];
        text::table(&columns, rows, if pending_only { "No pending requests." } else { "No extension requests." })
    })
}

/// Prints a request that was just made or decided.
pub fn show(request: &v1::TimeRequest, session: &Session) -> Result<()> {
    session.show(json!({ "request": to_json(request) }), || describe(request))
}

/// Returns a request's state as a word.
pub fn state(request: &v1::TimeRequest) -> &'static str {
    match request.state() {
        TimeRequestState::Pending | TimeRequestState::Unspecified => "pending",
        TimeRequestState::Granted => "granted",
        TimeRequestState::Declined => "declined",
        TimeRequestState::Withdrawn => "withdrawn",
    }
}

/// Describes a request's state in sentences.
pub fn describe(request: &v1::TimeRequest) -> String {
    let (slug, due) = (&request.assignment_slug, text::time(request.due_at_ms));
    let state = match request.state() {
        TimeRequestState::Pending | TimeRequestState::Unspecified => {
            format!("Extension until {due} requested. The due date stays until an instructor grants it.")
        }
        TimeRequestState::Granted => format!("Extension granted: {slug} is due {due}."),
        TimeRequestState::Declined => "Extension declined.".into(),
        TimeRequestState::Withdrawn => "Extension request withdrawn.".into(),
    };
    let paid = request.paid.as_ref().map(|paid| format!("It used {}.", late_rule::units(paid.units, &paid.name)));
    let answer = Some(text::clean(&request.answer)).filter(|answer| !answer.is_empty());
    [state].into_iter().chain(paid).chain(answer).collect::<Vec<_>>().join(" ")
}

fn to_json(request: &v1::TimeRequest) -> Value {
    let state = match request.state() {
        TimeRequestState::Pending | TimeRequestState::Unspecified => "open",
        _ => state(request),
    };

    json!({
        "course": request.course_slug, "assignment": request.assignment_slug,
        "student": json::person(request.student.as_ref()), "state": state,
        "requested_at": json::time(Some(request.requested_at_ms)), "seconds": request.seconds, "reason": request.reason,
        "due_at": json::time(Some(request.due_at_ms)), "decided_by": json::person(request.decided_by.as_ref()),
        "decided_at": json::time(request.decided_at_ms), "answer": request.answer,
        "paid": request.paid.as_ref().map(|paid| json!({"allowance": paid.name, "units": paid.units})),
    })
}
