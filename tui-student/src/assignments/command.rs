//! The `assignment list`, `show` and `fetch` subcommands.

use lectern_features::coursework::{assignment, timed, transfer};
use lectern_session::{Result, Session};

use super::args::AssignmentCommand;

pub async fn run(command: AssignmentCommand, session: &Session) -> Result<()> {
    match command {
        AssignmentCommand::Read(command) => assignment::read(&command, session).await,
        AssignmentCommand::Fetch { assignment, into } => {
            let found = assignment::get(&assignment, session).await?;
            timed::require_started(&assignment, &found)?;
            transfer::save_files(&found.attachments, &into, session).await
        }
    }
}
