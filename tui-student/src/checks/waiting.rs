//! The test result that is printed after `submit`.

use std::time::{Duration, Instant};

use lectern_frontend::features::checks::check;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::progress::Spinner;
use lectern_frontend::session::{OptionalRead as _, Session, output};
use lectern_proto::v1;

use super::has_failed_test;

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long to wait for a check's result after submitting from a terminal.
const RESULT_TIMEOUT: Duration = Duration::from_secs(10);

/// Waits a few seconds for the test result of a new submission and prints it. Does nothing unless a user is watching
/// the terminal.
///
/// A failed read is only a warning, because the submission itself has already succeeded.
pub async fn wait_for_result(submission: &v1::Submission, session: &Session) {
    if session.is_json() || !output::stderr_is_terminal() {
        return;
    }
    let assignment_ref = AssignmentRef::new(&submission.course_slug, &submission.assignment_slug);
    let (line, began) = (Spinner::new(false), Instant::now());
    let found = loop {
        let read = check::get(&assignment_ref, "", submission.attempt, session).await;
        let found = match read {
            Ok(Some(found)) if check::is_pending(&found) && began.elapsed() <= RESULT_TIMEOUT => found,
            read => break read,
        };
        line.set_message(&format!("Autograder: {}", check::status_text(&found)));
        tokio::time::sleep(POLL_INTERVAL).await;
    };
    line.finish();
    if let Some(found) = found.or_warn("the test results").flatten() {
        output::note(&format_result(&assignment_ref, &found));
    }
}

fn format_result(assignment_ref: &AssignmentRef, found: &v1::Check) -> String {
    let status = check::status_text(found);
    if check::is_pending(found) {
        return format!("\nAutograder: {status}. To see the result later: test show {assignment_ref}");
    }
    let advice =
        if has_failed_test(found) { format!("To find the cause: test why {assignment_ref}") } else { String::new() };
    format!("\nAutograder: {status}\n{}\n{advice}", check::describe(found, false)).trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_for_pending_check_suggests_the_show_command() {
        let assignment_ref = AssignmentRef::new("cs101", "hw1");
        let waiting = v1::Check { state: v1::CheckState::Waiting.into(), before: 2, ..Default::default() };
        let message = format_result(&assignment_ref, &waiting);
        assert!(message.contains("2 ahead") && message.ends_with("test show cs101/hw1"), "{message}");
    }
}
