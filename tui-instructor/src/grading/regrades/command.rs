//! The `regrade` subcommands, which list, decide and reassign students' regrade requests.

use lectern_frontend::features::grading::regrade;
use lectern_frontend::session::args::{AssignmentRef, NumberedArg};
use lectern_frontend::session::{Change as _, Result, Session};
use lectern_proto::v1;

use super::args::RegradeCommand;
use super::reassign;
use crate::grading::grades::args::MarkArg;
use crate::grading::grades::mark;
use crate::grading::score_notes;

pub async fn run(command: RegradeCommand, session: &Session) -> Result<()> {
    match command {
        RegradeCommand::List { course, open, mine, section } => {
            regrade::list(&course, open, mine, regrade::INSTRUCTORS, &section, session).await
        }
        RegradeCommand::Grant { request, given, score, marks, keep_curve: _, body } => {
            let decision = v1::DecideRegradeRequest {
                grant: true,
                body: body.read()?,
                entered_score: given,
                keep_curve: given.is_some(),
                score,
                ..Default::default()
            };
            decide(&request, decision, marks, session).await
        }
        RegradeCommand::Deny { request, body } => {
            let decision = v1::DecideRegradeRequest { body: body.read()?, ..Default::default() };
            decide(&request, decision, Vec::new(), session).await
        }
        RegradeCommand::Route { request, to } => {
            let user = if to == "instructors" { String::new() } else { to };
            regrade::show(
                &reassign(&request.course, request.number, user).apply(session).await?.thread.unwrap_or_default(),
                regrade::INSTRUCTORS,
                session,
            )
        }
    }
}

async fn decide(
    request: &NumberedArg,
    mut decision: v1::DecideRegradeRequest,
    marks: Vec<MarkArg>,
    session: &Session,
) -> Result<()> {
    let (course, number) = (request.course.clone(), request.number);
    let get = v1::GetThreadRequest { course: course.clone(), number, ..Default::default() };
    let asked = session.call(get).await?.thread.unwrap_or_default();
    let hw = AssignmentRef::new(&request.course, &asked.assignment_slug);
    let student = asked.author.unwrap_or_default().username;
    if !marks.is_empty() && asked.regrade.is_some() {
        decision.marks = mark::of_graded_attempt(&hw, &student, marks, session).await?;
    }

    let grade_revision = asked.regrade.unwrap_or_default().grade_revision;
    let grant = decision.grant;
    let decided = session.call(v1::DecideRegradeRequest { course, number, grade_revision, ..decision }).await?;
    regrade::show(&decided.thread.unwrap_or_default(), regrade::INSTRUCTORS, session)?;

    if grant {
        score_notes::warn_after_grading(&hw, &student, session).await;
    }
    Ok(())
}
