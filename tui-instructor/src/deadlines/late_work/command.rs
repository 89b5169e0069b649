//! Runs the `late-work` subcommands (alias `extension`), for work sent after an assignment closed.

use lectern_frontend::features::deadlines::late_work;
use lectern_frontend::features::json;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Change as _, Result, Session};
use serde_json::json;

use super::accepted_message;
use super::args::LateWorkCommand;

pub async fn run(command: LateWorkCommand, session: &Session) -> Result<()> {
    match command {
        LateWorkCommand::List { scope, pending, section } => late_work::list(&scope, pending, &section, session).await,
        LateWorkCommand::Accept { course, request, reason } => decide(&course, request, true, reason, session).await,
        LateWorkCommand::Decline { course, request, reason } => decide(&course, request, false, reason, session).await,
    }
}

async fn decide(course: &CourseArg, id: String, accept: bool, reason: String, session: &Session) -> Result<()> {
    let decided = super::decide(course, &id, accept, reason).apply(session).await?;
    let work = decided.request.unwrap_or_default();
    let value = json!({
        "request": json::extension_request(&work), "submission": decided.submission.as_ref().map(json::submission),
        "counted": json::counted(decided.counted.as_ref()),
    });
    session.show(value, || match &decided.submission {
        Some(submission) => accepted_message(submission.attempt, "", decided.counted),
        None => "Declined. The work is kept.".into(),
    })
}
