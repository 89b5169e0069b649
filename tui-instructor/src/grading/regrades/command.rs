//! The `regrade` subcommands, which list, decide and reassign students' regrade requests.

use lectern_cli::grading::regrade;
use lectern_proto::v1;
use lectern_session::args::NumberedArg;
use lectern_session::{Result, Session};

use crate::grading::regrades::args::RegradeCommand;

pub async fn run(command: RegradeCommand, session: &Session) -> Result<()> {
    match command {
        RegradeCommand::List { course, open, mine, section } => {
            regrade::list(&course, open, mine, regrade::INSTRUCTORS, &section, session).await
        }
        RegradeCommand::Grant { request, given, score, body } => {
            decide(&request, true, (given, score), body.read()?, session).await
        }
        RegradeCommand::Deny { request, body } => decide(&request, false, (None, None), body.read()?, session).await,
        RegradeCommand::Route { request, to } => {
            let user = if to == "instructors" { String::new() } else { to };
            let request = v1::RouteRegradeRequest { course: request.course, number: request.number, user };
            regrade::show(&session.call(request).await?.thread.unwrap_or_default(), regrade::INSTRUCTORS, session)
        }
    }
}

/// Grants or denies a regrade request. A new score can be given either before the late deduction (`entered_score`) or
/// after it (`score`).
async fn decide(
    request: &NumberedArg,
    grant: bool,
    (entered_score, score): (Option<i64>, Option<i64>),
    body: String,
    session: &Session,
) -> Result<()> {
    let (course, number) = (request.course.clone(), request.number);
    let get = v1::GetThreadRequest { course: course.clone(), number, ..Default::default() };
    let current = session.call(get).await?.thread.and_then(|thread| thread.regrade).unwrap_or_default();
    if entered_score.is_some() && current.score_before.is_some() && current.entered_score.is_none() {
        return Err(crate::rule_change::old_server("--given"));
    }
    let request = v1::DecideRegradeRequest {
        course,
        number,
        grant,
        body,
        score,
        grade_revision: current.grade_revision,
        entered_score,
    };
    regrade::show(&session.call(request).await?.thread.unwrap_or_default(), regrade::INSTRUCTORS, session)
}
