//! Late-work requests, which ask the staff to accept work that was sent after the assignment closed.

use lectern_proto::v1;

use crate::features::courses::section::SectionArg;
use crate::features::json;
use crate::session::args::ScopeArg;
use crate::session::{Result, Session};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// Returns a request's state as a word.
pub fn state(request: &v1::ExtensionRequest) -> &'static str {
    match request.state() {
        v1::ExtensionState::Pending => "pending",
        v1::ExtensionState::Accepted => "granted",
        v1::ExtensionState::Declined => "declined",
        v1::ExtensionState::Unspecified => "",
    }
}

/// Prints the late-work requests that the user may see, for a course or a single assignment.
pub async fn list(scope: &ScopeArg, pending_only: bool, section: &SectionArg, session: &Session) -> Result<()> {
    let ScopeArg { course, assignment } = scope.clone();
    let request = v1::ListExtensionRequestsRequest { course, assignment, pending_only, ..Default::default() };
    let requests = session.list(request).await?;
    let requests = section.filter(&scope.course, requests, session).await?;
    let value = json::list("requests", requests.iter().map(json::extension_request).collect());
    session.show(value, || {
        let rows = requests.iter().map(|request| {
            vec![
                request.request_id.clone(),
                request.assignment_slug.clone(),
                request.requester.as_ref().map_or_default(|person| person.username.clone()),
                text::time(request.offered_at_ms),
                state(request).into(),
            ]
        });
        let columns = [keep("request"), cut("assignment"), cut("student"), spare("sent"), keep("state")];
        text::table(&columns, rows, "No late-work requests.")
    })
}
