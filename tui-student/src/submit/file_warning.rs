//! The warning of `submit` about a missing file. It never asks, and the submission never waits for it.

use std::pin::pin;
use std::time::Duration;

use lectern_frontend::features::coursework::{missing_files, offline};
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session, output};
use lectern_proto::v1;

/// How long the confirmation of a stored submission waits for the warning.
const PATIENCE: Duration = Duration::from_millis(500);

/// Prints the warning about the files `names`. With `--json`, standard error is kept for an error's JSON.
pub(super) fn print(assignment: &v1::Assignment, names: &[String], session: &Session) {
    if session.is_json() {
        return;
    }
    if let Some(warning) = missing_files::warning(assignment, names.iter().map(String::as_str)) {
        output::note(&format!("warning: {warning}"));
    }
}

/// Reads the assignment while the work is being sent. If the server doesn't answer, this machine's copy is used.
pub(super) async fn print_during<T>(
    submitting: impl Future<Output = Result<T>>,
    assignment: &AssignmentRef,
    names: &[String],
    session: &Session,
) -> Result<T> {
    let warning = async {
        let found = match session.call(assignment.request::<v1::GetAssignmentRequest>()).await {
            Ok(details) => details.assignment,
            // The submission itself reports what is wrong with the server.
            Err(_) => offline::assignment(session, assignment).await,
        };
        print(&found.unwrap_or_default(), names, session);
    };
    let mut warning = Box::pin(warning);
    let mut submitting = pin!(submitting);

    let submitted = tokio::select! {
        biased;
        submitted = &mut submitting => submitted,
        () = &mut warning => return submitting.await,
    };

    // Work that didn't arrive must be queued at once.
    let is_printed = submitted.is_ok() && tokio::time::timeout(PATIENCE, warning).await.is_ok();
    if !is_printed && let Some(saved) = offline::assignment(session, assignment).await {
        print(&saved, names, session);
    }
    submitted
}
