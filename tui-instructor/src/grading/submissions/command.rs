//! The `submission` subcommands list, show and download students' work. The `next` subcommand lists work to grade.

use lectern_cli::courses::section::SectionArg;
use lectern_cli::coursework::assignment::grades_to_post;
use lectern_cli::coursework::{submission, transfer};
use lectern_cli::json;
use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_session::{Result, Session, output, pages};
use lectern_text as text;
use lectern_text::table::{cut, keep, spare};
use serde_json::Value;

use crate::grading::submissions::args::SubmissionCommand;
use crate::grading::submissions::diff;
use crate::grading::submissions::diff::Base;
use crate::grading::{offline, rubrics};

pub async fn run(command: SubmissionCommand, session: &Session) -> Result<()> {
    match command {
        SubmissionCommand::List { assignment, user: Some(user), .. } => {
            submission::print_attempts(&assignment, &user, session).await
        }
        SubmissionCommand::List { assignment, user: None, needs_grading, section } => {
            section.require_names(&assignment, session).await?;
            list(&assignment, needs_grading, &section, session).await
        }
        SubmissionCommand::Add(args) => super::for_student::run(args, session).await,
        SubmissionCommand::Show { assignment, user, attempt } => {
            let (found, counted) = submission::get_with_counted(&assignment, &user, attempt, session).await?;
            let mut value = json::submission(&found);
            value["counted"] = json::counted(Some(&counted));
            session.show(value, || {
                format!(
                    "{}\n{}",
                    submission::explain_counted_attempt(&counted, "the student"),
                    submission::describe(&found)
                )
            })
        }
        SubmissionCommand::Choose { assignment, user, attempt, reason } => {
            let (course, assignment) = (assignment.course, assignment.assignment);
            let request = v1::ChooseAttemptRequest { course, assignment, attempt, user, reason: reason.reason };
            let counted = session.call(request).await?.counted.unwrap_or_default();
            let value = serde_json::json!({ "counted": json::counted(Some(&counted)) });
            session.show(value, || submission::explain_counted_attempt(&counted, "the student"))
        }
        SubmissionCommand::Read { assignment, user, attempt, file, pages } => {
            let found = submission::get(&assignment, &user, attempt, session).await?;
            submission::read_file(&found, file.as_deref(), pages, session).await
        }
        SubmissionCommand::Diff { assignment, user, from, to } => {
            let base = from.map_or(Base::Before(0), Base::Attempt);
            let diff = diff::load(&assignment, &user, base, to.unwrap_or(0), session).await?;
            session.show(diff.to_json(), || diff.describe())
        }
        SubmissionCommand::Fetch { assignment, user: Some(user), into, git, .. } => {
            let found = submission::get(&assignment, &user, 0, session).await?;
            if git {
                lectern_git::save_history(&assignment, &user, found.attempt, &into.dir, session).await?;
            }
            transfer::save_files(&found.files, &into, session).await
        }
        SubmissionCommand::Fetch { assignment, user: None, into, nbgrader, git, section } => {
            offline::fetch_all(&assignment, &into, &nbgrader, git, &SectionArg { section }, session).await
        }
    }
}

/// Returns the number of the attempt that counts for a student, or 0 if nothing was submitted. Also returns the
/// student's current grade, even if the grade is hidden.
///
/// The caller sets the new grade on the returned attempt, even if the student submits again in the meantime.
pub async fn current_attempt_and_grade(
    assignment: &AssignmentRef,
    user: &str,
    session: &Session,
) -> Result<(u32, Option<v1::Grade>)> {
    match submission::get(assignment, user, 0, session).await {
        Ok(submission) => Ok((submission.attempt, submission.grade)),
        // There may be a grade without a submission.
        Err(error) if error.is_refused_for("NOT_FOUND") => {
            Ok((0, rubrics::command::marking(assignment, user, 0, session).await?.grade))
        }
        Err(error) => Err(error),
    }
}

/// Returns a submission summary for every student, or only for those who need a grade if `needs_grading` is set.
pub async fn summaries(
    assignment: &AssignmentRef,
    needs_grading: bool,
    session: &Session,
) -> Result<Vec<v1::SubmissionSummary>> {
    pages::all(session, |page_token| v1::ListSubmissionsRequest {
        course: assignment.course.clone(),
        assignment: assignment.assignment.clone(),
        needs_grading,
        page_token,
        ..Default::default()
    })
    .await
}

async fn list(assignment: &AssignmentRef, needs_grading: bool, section: &SectionArg, session: &Session) -> Result<()> {
    let rows = summaries(assignment, needs_grading, session).await?;
    let rows = section.filter(&assignment.course, rows, session).await?;
    let value = json::list("submissions", rows.iter().map(json::submission_summary).collect());
    session.show(value, || {
        let lines = rows.iter().map(|row| {
            let person = row.submitter.clone().unwrap_or_default();
            let timing = match (row.missing, row.late) {
                (true, _) => "missing",
                (_, true) => "late",
                _ => "",
            };
            vec![
                person.username,
                person.name,
                json::enum_name(row.state().as_str_name(), "WORKFLOW_STATE"),
                submission::attempts_label(row),
                text::optional_time(row.submitted_at_ms),
                timing.to_owned(),
                row.grade.as_ref().map_or_else(|| "–".into(), |grade| text::points(grade.score)),
            ]
        });
        let empty = if needs_grading { "No work needs a grade." } else { "This course has no students yet." };
        let columns = [
            keep("username"),
            cut("name"),
            keep("state"),
            spare("attempts"),
            spare("submitted"),
            keep(""),
            keep("score"),
        ];
        text::table(&columns, lines, section.empty_message(empty))
    })
}

/// Lists the assignments with work to grade or grades to post, in every course where the caller is on the staff.
pub async fn next(session: &Session) -> Result<()> {
    let home = session.call(v1::GetHomeRequest {}).await?;
    let mut waiting = Vec::new();
    let mut to_post = Vec::new();
    let staff = [v1::EnrollmentType::Ta as u32, v1::EnrollmentType::Instructor as u32];
    for course in home.courses.iter().filter(|course| course.needs_grading > 0 || staff.contains(&course.my_type)) {
        let assignments = pages::all(session, |page_token| v1::ListAssignmentsRequest {
            course: course.slug.clone(),
            page_token,
            ..Default::default()
        })
        .await?;
        if course.state() != v1::CourseState::Completed && !course.done {
            to_post.extend(assignments.iter().filter(|it| grades_to_post(it) > 0).cloned());
        }
        waiting.extend(
            assignments.into_iter().filter(|it| it.counts.as_ref().is_some_and(|counts| counts.needs_grading > 0)),
        );
    }
    let mut value = json::list("needs_grading", waiting.iter().map(json::assignment).collect());
    value["needs_posting"] = to_post.iter().map(json::assignment).collect::<Value>();
    session.show(value, || {
        let rows = waiting.iter().map(|assignment| {
            let count = assignment.counts.map_or(0, |counts| counts.needs_grading);
            let title = assignment.settings.as_ref().map(|settings| settings.title.clone()).unwrap_or_default();
            vec![format!("{}/{}", assignment.course_slug, assignment.slug), title, count.to_string()]
        });
        text::table(&["assignment", "title", "to grade"], rows, "No work needs a grade.")
    })?;
    for assignment in to_post.iter().filter(|_| !session.is_json()) {
        let grades = text::count(grades_to_post(assignment), "grade", "grades");
        output::note(&format!("{grades} to post: grade post {}/{}", assignment.course_slug, assignment.slug));
    }
    Ok(())
}
