//! Runs the `late-work` subcommands (alias `extension`), for work sent after an assignment closed.

use lectern_cli::deadlines::late_work;
use lectern_cli::json;
use lectern_proto::v1;
use lectern_session::args::CourseArg;
use lectern_session::{Result, Session};
use serde_json::json;

use crate::deadlines::late_work::args::LateWorkCommand;

pub async fn run(command: LateWorkCommand, session: &Session) -> Result<()> {
    match command {
        LateWorkCommand::List { scope, pending, section } => late_work::list(&scope, pending, &section, session).await,
        LateWorkCommand::Accept { course, request, reason } => decide(&course, request, true, reason, session).await,
        LateWorkCommand::Decline { course, request, reason } => decide(&course, request, false, reason, session).await,
    }
}

async fn decide(course: &CourseArg, request_id: String, accept: bool, reason: String, session: &Session) -> Result<()> {
    let request = v1::DecideExtensionRequestRequest { course: course.to_string(), request_id, accept, reason };
    let decided = session.call(request).await?;
    let late_request = decided.request.unwrap_or_default();
    let value = json!({
        "request": json::extension_request(&late_request), "submission": decided.submission.as_ref().map(json::submission),
        "counted": json::counted(decided.counted.as_ref()),
    });
    session.show(value, || match &decided.submission {
        Some(submission) => accepted_message(submission.attempt, "", decided.counted),
        None => "Declined. The work is kept.".into(),
    })
}

/// Returns the message shown when late work is accepted. If a different attempt still counts for the grade, the message
/// says so. `owner_suffix` is empty or names the student, as in ` of Ada`.
pub fn accepted_message(attempt: u32, owner_suffix: &str, counted: Option<v1::Counted>) -> String {
    match counted.map(|counted| counted.attempt).filter(|counts| *counts != attempt) {
        Some(counts) => {
            format!(
                "Accepted. Attempt {counts}{owner_suffix} still counts. `submission choose` makes attempt {attempt} count."
            )
        }
        None => format!("Accepted as attempt {attempt}{owner_suffix}."),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn message_says_when_earlier_attempt_still_counts() {
        let message = |attempt| accepted_message(2, " of Ada", Some(v1::Counted { attempt, ..v1::Counted::default() }));
        assert_eq!(message(1), "Accepted. Attempt 1 of Ada still counts. `submission choose` makes attempt 2 count.");
        assert_eq!(message(2), "Accepted as attempt 2 of Ada.");
    }
}
