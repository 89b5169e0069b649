//! The warning of `submit` about a missing file. It never asks, and the submission never waits for it.

use std::pin::pin;

use lectern_features::coursework::{missing_files, offline};
use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_session::{Session, output};

/// Prints the warning about the files `names`. With `--json`, standard error is kept for an error's JSON.
pub(super) fn print(assignment: &v1::Assignment, names: &[String], session: &Session) {
    if session.is_json() {
        return;
    }
    if let Some(warning) = missing_files::warning(assignment, names.iter().map(String::as_str)) {
        output::note(&format!("warning: {warning}"));
    }
}

/// Reads the assignment while the work is being sent. If the server doesn't answer first, this machine's copy is used.
pub(super) async fn print_during<T>(
    submitting: impl Future<Output = T>,
    assignment: &AssignmentRef,
    names: &[String],
    session: &Session,
) -> T {
    let mut submitting = pin!(submitting);
    let request =
        v1::GetAssignmentRequest { course: assignment.course.clone(), assignment: assignment.assignment.clone() };
    let reading = Box::pin(session.call(request));

    let submitted = tokio::select! {
        biased;
        submitted = &mut submitting => submitted,
        // The submission itself reports what is wrong with the server.
        Ok(details) = reading => {
            print(&details.assignment.unwrap_or_default(), names, session);
            return submitting.await;
        }
    };

    if let Some(saved) = offline::assignment(session, assignment).await {
        print(&saved, names, session);
    }
    submitted
}
