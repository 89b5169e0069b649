//! `extension …`: work that came after the lock date.

use lectern_cli::args::CourseArg;
use lectern_cli::{Result, Session, extension, json};
use lectern_proto::v1;
use serde_json::json;

use crate::cli::ExtensionCommand;

pub async fn run(command: ExtensionCommand, session: &Session) -> Result<()> {
    match command {
        ExtensionCommand::List { scope, pending } => extension::list(&scope, pending, session).await,
        ExtensionCommand::Accept { course, request, reason } => decide(&course, request, true, reason, session).await,
        ExtensionCommand::Decline { course, request, reason } => decide(&course, request, false, reason, session).await,
    }
}

async fn decide(course: &CourseArg, request_id: String, accept: bool, reason: String, session: &Session) -> Result<()> {
    let request = v1::DecideExtensionRequestRequest { course: course.to_string(), request_id, accept, reason };
    let decided = session.call(request).await?;
    let kept = decided.request.unwrap_or_default();
    let value = json!({
        "request": json::extension_request(&kept), "submission": decided.submission.as_ref().map(json::submission),
        "counted": json::counted(decided.counted.as_ref()),
    });
    session.show(value, || match &decided.submission {
        Some(submission) => accepted_in_words(submission.attempt, "", decided.counted),
        None => "Declined. The work is kept.".into(),
    })
}

/// Describes late work that was accepted, and which attempt is graded. `whose` is ` of Ada` or empty.
pub fn accepted_in_words(attempt: u32, whose: &str, counted: Option<v1::Counted>) -> String {
    match counted.map(|counted| counted.attempt).filter(|counts| *counts != attempt) {
        Some(counts) => {
            format!(
                "Accepted. Attempt {counts}{whose} still counts. `submission choose` makes attempt {attempt} count."
            )
        }
        None => format!("Accepted as attempt {attempt}{whose}."),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accepted_work_that_nobody_will_grade_says_so() {
        let words = |attempt| accepted_in_words(2, " of Ada", Some(v1::Counted { attempt, ..v1::Counted::default() }));
        assert_eq!(words(1), "Accepted. Attempt 1 of Ada still counts. `submission choose` makes attempt 2 count.");
        assert_eq!(words(2), "Accepted as attempt 2 of Ada.");
    }
}
