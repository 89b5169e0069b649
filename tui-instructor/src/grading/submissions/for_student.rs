//! The `submission create` subcommand, which submits work for a student.

use lectern_cli::courses::course;
use lectern_cli::coursework::{folder, transfer};
use lectern_cli::json;
use lectern_proto::v1;
use lectern_session::args::{AssignmentRef, CourseArg};
use lectern_session::{Error, Result, Session, input, output};
use lectern_text as text;
use serde_json::json;

use crate::grading::submissions::args::StaffSubmissionArgs;
use crate::rule_change::require_new_server;
use crate::ui::dates;

pub async fn run(args: StaffSubmissionArgs, session: &Session) -> Result<()> {
    require_new_server("submitting for a student", session).await?;
    let zone = dates::zone(&course::get(&CourseArg::new(&args.assignment.course), session).await?.time_zone)?;
    let parse_past = |at: &str| lectern_text::dates::parse_past(at, &zone, text::now_ms(), false);
    let submitted_at_ms = args.at.as_deref().map(parse_past).transpose().map_err(Error::usage)?;
    let text = args.text.as_deref().map(input::text_or_stdin).transpose()?.unwrap_or_default();
    let (mut upload_id, mut directory) = (String::new(), false);
    if !args.paths.is_empty() {
        let files;
        (files, directory) = folder::collect(&args.paths, &args.folder, session)?;
        upload_id = transfer::upload_named(&args.assignment.course, &files, session).await?;
    }
    let AssignmentRef { course, assignment } = args.assignment.clone();
    let (user, reason) = (args.user, args.reason);
    let request =
        v1::SubmitForStudentRequest { course, assignment, user, text, upload_id, directory, submitted_at_ms, reason };
    let done = session.call(request).await?;
    let value = json!({
        "student": json::person(done.student.as_ref()), "attempt": done.attempt, "late": done.late,
        "submitted_at": json::time(Some(done.submitted_at_ms)), "counted": json::counted(done.counted.as_ref()),
    });
    session.show(value, || describe(&done))?;
    if !counts(&done) {
        let (username, attempt) = (done.student.unwrap_or_default().username, done.attempt);
        output::note(&format!(
            "note: To make it count, run: submission choose {} {username} {attempt}",
            args.assignment
        ));
    }
    Ok(())
}

/// Returns the confirmation for `submission create`. It mentions if a different attempt still counts towards the grade.
pub fn describe(done: &v1::SubmitForStudentResponse) -> String {
    let name = done.student.as_ref().map(|student| text::clean(&student.name)).unwrap_or_default();
    let (at, timeliness) = (text::time(done.submitted_at_ms), if done.late { "late" } else { "on time" });
    let stored = format!("Submitted attempt {} for {name}, dated {at} ({timeliness}).", done.attempt);
    match done.counted.filter(|_| !counts(done)) {
        Some(counted) => format!("{stored} Attempt {} still counts.", counted.attempt),
        None => stored,
    }
}

fn counts(done: &v1::SubmitForStudentResponse) -> bool {
    done.counted.is_none_or(|counted| counted.attempt == done.attempt)
}
