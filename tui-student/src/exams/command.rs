//! Starts a student's clock from the command line.

use lectern_frontend::features::coursework::timed;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session, input, output};
use lectern_proto::v1;

/// Asks for the access code or else for confirmation, and starts the clock. Returns false if the student declines.
pub async fn start_clock(
    name: &AssignmentRef,
    details: &v1::GetAssignmentResponse,
    code: Option<&str>,
    yes: bool,
    session: &Session,
) -> Result<bool> {
    let found = details.assignment.clone().unwrap_or_default();
    let mut code = code.map(input::text_or_stdin).transpose()?;

    // Outside the window there is nothing to confirm, and the server's refusal gives the date.
    if timed::is_in_window(&found, details.now_ms) {
        let needs_code = timed::clock(&found).is_some_and(|clock| clock.needs_access_code);
        let warning = timed::start_warning(&found, details.now_ms);

        if needs_code && code.is_none() && input::is_interactive(session) {
            let typed = input::ask(&warning, "Type the access code to start, or nothing to cancel:")?;
            if typed.trim().is_empty() {
                return Ok(false);
            }
            code = Some(typed);
        } else if yes {
            output::note(&warning);
        } else if !input::confirm_with(&warning, "Start now?")? {
            return Ok(false);
        }
    }

    session.call(timed::start_request(name, &code.unwrap_or_default())).await?;
    Ok(true)
}
