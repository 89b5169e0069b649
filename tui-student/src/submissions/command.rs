//! The `submission` subcommands: `list`, `show`, `fetch`, `read`, `choose` and `withdraw`.

use lectern_frontend::features::coursework::{submission, transfer};
use lectern_frontend::features::json;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;
use serde_json::json;

use super::args::SubmissionCommand;

pub async fn run(command: SubmissionCommand, session: &Session) -> Result<()> {
    match command {
        SubmissionCommand::List { assignment } => submission::print_attempts(&assignment, "", session).await,
        SubmissionCommand::Show { assignment, attempt } => {
            let found = submission::get(&assignment, "", attempt, session).await?;
            session.show(json::submission(&found), || submission::describe(&found))
        }
        SubmissionCommand::Fetch { assignment, attempt, into } => {
            let found = submission::get(&assignment, "", attempt, session).await?;
            transfer::save_files(&found.files, &into, session).await
        }
        SubmissionCommand::Read { assignment, attempt, file, pages } => {
            let found = submission::get(&assignment, "", attempt, session).await?;
            submission::read_file(&found, file.as_deref(), pages, session).await
        }
        SubmissionCommand::Choose { assignment, attempt } => {
            let request = v1::ChooseAttemptRequest { attempt, ..assignment.request() };
            let counted = session.call(request).await?.counted.unwrap_or_default();
            session.show(json!({ "counted": json::counted(Some(&counted)) }), || {
                submission::explain_counted_attempt(&counted, "you")
            })
        }
        SubmissionCommand::Withdraw { pledge } => {
            session.call(v1::WithdrawPledgeRequest { pledge_id: pledge.clone() }).await?;
            session.show(json!({ "withdrawn": pledge }), || "Upload cancelled. Nothing was submitted.".into())
        }
    }
}
