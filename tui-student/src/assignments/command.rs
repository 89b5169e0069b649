//! The `assignment list`, `show` and `fetch` subcommands.

use lectern_frontend::features::coursework::transfer::Download;
use lectern_frontend::features::coursework::{assignment, timed, transfer};
use lectern_frontend::session::{Result, Session};

use super::args::AssignmentCommand;

pub async fn run(command: AssignmentCommand, session: &Session) -> Result<()> {
    match command {
        AssignmentCommand::Read(command) => assignment::read(&command, session).await,
        AssignmentCommand::Fetch { assignment, into } => {
            let found = assignment::get(&assignment, session).await?;
            timed::require_started(&assignment, &found)?;
            assignment::require_starter(&found)?;
            if !into.force.force {
                let advice = format!(
                    "to get corrected files and keep your work: lectern-student start {assignment} --dir {}",
                    into.dir.display()
                );
                transfer::require_no_conflict(&Download::in_dir(&into.dir, &found.attachments), &advice).await?;
            }
            transfer::save_files(&found.attachments, &into, session).await
        }
    }
}
