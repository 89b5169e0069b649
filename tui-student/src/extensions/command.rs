//! The `extend` subcommands, which ask for an extension.

use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::deadlines::extension_request;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

use super::args::ExtendCommand;

pub async fn run(command: ExtendCommand, session: &Session) -> Result<()> {
    match command {
        ExtendCommand::Request { assignment, by, reason } => request(&assignment, by, reason, session).await,
        ExtendCommand::Withdraw { assignment } => request(&assignment, 0, String::new(), session).await,
        ExtendCommand::List { scope } => extension_request::list(&scope, false, &SectionArg::default(), session).await,
    }
}

/// Asks for `seconds` more time. Asking for none withdraws a pending request.
async fn request(assignment: &AssignmentRef, seconds: u32, reason: String, session: &Session) -> Result<()> {
    let response = session.call(v1::RequestTimeRequest { seconds, reason, ..assignment.request() }).await?;
    extension_request::show(&response.request.unwrap_or_default(), session)
}
