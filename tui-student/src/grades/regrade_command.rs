//! The `regrade request` and `regrade list` subcommands.

use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::grading::regrade;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

use super::args::RegradeCommand;

pub async fn run(command: RegradeCommand, session: &Session) -> Result<()> {
    match command {
        RegradeCommand::Request { assignment, criterion, body } => {
            let request = v1::RequestRegradeRequest { criterion, body: body.read()?, ..assignment.request() };
            regrade::show(&session.call(request).await?.thread.unwrap_or_default(), regrade::STAFF, session)
        }
        RegradeCommand::List { course } => {
            regrade::list(&course, false, false, regrade::STAFF, &SectionArg::default(), session).await
        }
    }
}
