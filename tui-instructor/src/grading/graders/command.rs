//! Runs the `grader` subcommands.

use futures_util::future::try_join;
use lectern_frontend::features::json;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change as _, Query as _, Result, Session};
use lectern_frontend::text::{self as text, format};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::GraderCommand;
use super::{Holds, Progress, assign, reassigned_message};

pub async fn run(command: GraderCommand, session: &Session) -> Result<()> {
    match command {
        GraderCommand::List { assignment } => list(&assignment, session).await,
        GraderCommand::Assign { assignment, graders, sections, students, anew, reason } => {
            let section = |(section, grader)| v1::SectionGrader { section, grader };
            let request = v1::AssignGradersRequest {
                sections: sections.into_iter().map(section).collect(),
                users: students,
                ..assign(&assignment, graders, anew, reason.reason)
            };
            let done = request.apply(session).await?;
            let progress = done.progress.unwrap_or_default();
            let mut value = to_json(&progress, &[]);
            value["changed"] = done.changed.into();
            session.show(value, || format!("{}.\n{}", reassigned_message(done.changed), describe(&progress, &[])))
        }
    }
}

async fn list(assignment: &AssignmentRef, session: &Session) -> Result<()> {
    let (progress, holds) =
        try_join(assignment.request::<Progress>().run(session), assignment.request::<Holds>().run(session)).await?;
    session.show(to_json(&progress, &holds), || describe(&progress, &holds))
}

/// Returns the grader's hold, if any. A hold marks the work that a grader currently has open.
fn current_hold<'h>(holds: &'h [v1::GradingHold], grader: &v1::GraderProgress) -> Option<&'h v1::GradingHold> {
    let id = |person: Option<&v1::PersonRef>| person.map(|person| person.user_id.clone());
    holds.iter().find(|hold| id(hold.grader.as_ref()) == id(grader.grader.as_ref()))
}

fn to_json(progress: &v1::GetGradingProgressResponse, holds: &[v1::GradingHold]) -> Value {
    let grader = |it: &v1::GraderProgress| {
        let open_hold = current_hold(holds, it);
        json!({
            "grader": json::person(it.grader.as_ref()), "students": it.students, "graded": it.graded,
            "waiting": it.waiting, "given": it.given, "mean": it.mean.map(format::points),
            "reads": json::person(open_hold.and_then(|hold| hold.student.as_ref())),
            "until": json::time(open_hold.map(|hold| hold.expires_at_ms)),
        })
    };
    json!({ "graders": progress.graders.iter().map(grader).collect::<Value>(), "unassigned": progress.unassigned })
}

fn describe(progress: &v1::GetGradingProgressResponse, holds: &[v1::GradingHold]) -> String {
    let rows = progress.graders.iter().map(|it| {
        let reading = current_hold(holds, it).and_then(|hold| hold.student.clone()).unwrap_or_default().username;
        vec![
            it.grader.clone().unwrap_or_default().username,
            it.students.to_string(),
            it.graded.to_string(),
            it.waiting.to_string(),
            it.given.to_string(),
            it.mean.map_or_else(|| "–".into(), text::points),
            reading,
        ]
    });
    let columns = ["grader", "students", "graded", "to grade", "grades given", "mean", "grading now"];
    let table = text::table(&columns, rows, "No graders are assigned, and there are no grades yet.");
    match progress.unassigned {
        0 => table,
        unassigned => format!("{table}\n{} no grader.", text::count(unassigned, "student has", "students have")),
    }
}
