//! The `test show` subcommand.

use lectern_frontend::features::checks::check;
use lectern_frontend::session::{Result, Session, output};

use super::args::CheckCommand;
use super::has_failed_test;

pub async fn run(command: CheckCommand, session: &Session) -> Result<()> {
    match command {
        CheckCommand::Show { assignment, attempt } => {
            let found = check::get(&assignment, "", attempt, session).await?;
            check::show(&assignment, found.as_ref(), false, session)?;
            if !session.is_json() && found.as_ref().is_some_and(has_failed_test) {
                output::note(&format!("To find the cause: test why {assignment}"));
            }
            Ok(())
        }
        CheckCommand::Why(args) => super::why::run(args, session).await,
        CheckCommand::Trace(args) => super::trace::command::run(args, session).await,
        CheckCommand::Run(args) => super::run::run(args, session).await,
    }
}
