//! The `submission` subcommands list, show and download students' work. The `next` subcommand lists work to grade.

use lectern_frontend::features::checks::check;
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::courses::{course, mirror_dir};
use lectern_frontend::features::coursework::assignment::grades_to_post;
use lectern_frontend::features::coursework::{folder, submission, transfer};
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Change as _, Error, OptionalRead as _, Query as _, Result, Session, input, output};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::{StaffSubmissionArgs, SubmissionCommand};
use super::diff::{Base, Changes};
use super::{describe_submitted, is_counted, submit_files};
use crate::app::model::WorkRef;
use crate::grading::offline::{Download, Downloaded, GRADES};
use crate::ui::dates;
use crate::ui::records::summaries;

pub async fn run(command: SubmissionCommand, session: &Session) -> Result<()> {
    match command {
        SubmissionCommand::List { assignment, user: Some(user), .. } => {
            submission::print_attempts(&assignment, &user, session).await
        }
        SubmissionCommand::List { assignment, user: None, needs_grading, section } => {
            list(&assignment, needs_grading, &section, session).await
        }
        SubmissionCommand::Add(args) => create(args, session).await,
        SubmissionCommand::Show { assignment, user, attempt } => show(&assignment, &user, attempt, session).await,
        SubmissionCommand::Choose { assignment, user, attempt, reason } => {
            let (course, assignment) = (assignment.course, assignment.assignment);
            let request = v1::ChooseAttemptRequest { course, assignment, attempt, user, reason: reason.reason };
            let counted = session.call(request).await?.counted.unwrap_or_default();
            let value = json!({ "counted": json::counted(Some(&counted)) });
            session.show(value, || submission::explain_counted_attempt(&counted, "the student"))
        }
        SubmissionCommand::Read { assignment, user, attempt, file, pages } => {
            let found = submission::get(&assignment, &user, attempt, session).await?;
            submission::read_file(&found, file.as_deref(), pages, session).await
        }
        SubmissionCommand::Diff { assignment, user, from, to } => {
            let base = from.map_or(Base::Before(0), Base::Attempt);
            let diff =
                Changes { work_ref: WorkRef { hw: assignment, user }, base, to: to.unwrap_or(0) }.run(session).await?;
            session.show(diff.to_json(), || diff.describe())
        }
        SubmissionCommand::Fetch { assignment, user: Some(user), into, git, .. } => {
            let found = submission::get(&assignment, &user, 0, session).await?;
            if git {
                lectern_frontend::git::save_history(&assignment, &user, found.attempt, &into.dir, session).await?;
            }
            transfer::save_files(&found.files, &into, session).await
        }
        SubmissionCommand::Fetch { assignment, user: None, into, nbgrader, git, section } => {
            let download = Download {
                force: into.force.force,
                nbgrader: nbgrader.nbgrader,
                with_history: git,
                section,
                ..Download::new(assignment, into.dir.clone())
            };
            let Downloaded { students, files, warnings } = download.apply(session).await?;
            for warning in warnings {
                output::note(&warning);
            }
            session.show(json!({"students": students, "files": mirror_dir::to_json(&into.dir, &files)}), || {
                let students = text::count(students, "student has", "students have");
                let mut lines = vec![format!("{students} submitted.")];
                if !files.is_empty() {
                    lines.push(mirror_dir::describe(&into.dir, &files));
                }

                let sheet = into.dir.join(GRADES);
                if sheet.exists() {
                    lines.push(format!("Enter the scores in {}, then run `feedback upload`.", sheet.display()));
                }
                lines.join("\n")
            })
        }
    }
}

async fn show(assignment: &AssignmentRef, user: &str, attempt: u32, session: &Session) -> Result<()> {
    let (found, counted) = submission::get_with_counted(assignment, user, attempt, session).await?;
    let mut value = json::submission(&found);
    value["counted"] = json::counted(Some(&counted));

    let mut lines = vec![submission::explain_counted_attempt(&counted, "the student")];
    if found.attempt == counted.attempt && !session.is_json() {
        let tests = check::get(assignment, user, found.attempt, session).await.if_available()?.flatten();
        lines.extend(why_no_score(found.grade.is_some(), tests.as_ref()));
    }
    lines.push(submission::describe(&found));
    session.show(value, || lines.join("\n"))
}

/// Explains why an attempt has no grade, or why its tests gave it none. `tests` is the attempt's check.
fn why_no_score(has_grade: bool, tests: Option<&v1::Check>) -> Option<String> {
    match tests {
        Some(tests) if tests.state() == v1::CheckState::Failed => {
            let head = if has_grade { "No test score" } else { "No score" };
            let cause = if !tests.compiler_errors.is_empty() {
                "it doesn't compile"
            } else if tests.unreadable {
                "the tests' results can't be used"
            } else {
                "the autograder failed"
            };
            Some(format!("{head}: {cause}.\n{}", check::describe(tests, true)).trim_end().to_owned())
        }
        _ if has_grade => None,
        Some(tests) if check::is_pending(tests) => Some("No score yet: its tests haven't finished.".into()),
        _ => Some("No score yet: it waits for a grader.".into()),
    }
}

pub async fn list(
    assignment: &AssignmentRef,
    needs_grading: bool,
    section: &SectionArg,
    session: &Session,
) -> Result<()> {
    section.require_names(assignment, session).await?;
    let rows = summaries(assignment, needs_grading, session).await?;
    let rows = section.filter(&assignment.course, rows, session).await?;
    let value = json::list("submissions", rows.iter().map(json::submission_summary).collect());
    session.show(value, || {
        let lines = rows.iter().map(|row| {
            let person = row.submitter.clone().unwrap_or_default();
            let remark = match (row.missing, row.late) {
                _ if row.excused => "excused",
                (true, _) => "missing",
                (_, true) if row.unscored => "late, no test score",
                _ if row.unscored => "no test score",
                (_, true) => "late",
                _ => "",
            };
            vec![
                person.username,
                person.name,
                json::enum_name(row.state().as_str_name(), "WORKFLOW_STATE"),
                submission::attempts_label(row),
                text::optional_time(row.submitted_at_ms),
                remark.to_owned(),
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
        let assignments = session.list(v1::ListAssignmentsRequest::of(&course.slug)).await?;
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
            let title = assignment.settings.as_ref().map_or_default(|settings| settings.title.clone());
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

async fn create(args: StaffSubmissionArgs, session: &Session) -> Result<()> {
    let zone = dates::zone(&course::get(&CourseArg::new(&args.assignment.course), session).await?.time_zone)?;
    let parse_past = |at: &str| lectern_frontend::text::dates::parse_past(at, &zone, text::now_ms(), false);
    let submitted_at_ms = args.at.as_deref().map(parse_past).transpose().map_err(Error::usage)?;
    let text = args.text.as_deref().map(input::text_or_stdin).transpose()?.unwrap_or_default();
    let (files, directory) = match &*args.paths {
        [] => (None, false),
        paths => folder::collect(paths, &args.folder, session).map(|(files, directory)| (Some(files), directory))?,
    };
    let request = v1::SubmitForStudentRequest {
        user: args.user,
        text,

        directory,
        submitted_at_ms,
        reason: args.reason,
        ..args.assignment.request()
    };
    let done = submit_files(request, files, session).await?;
    let value = json!({
        "student": json::person(done.student.as_ref()), "attempt": done.attempt, "late": done.late,
        "submitted_at": json::time(Some(done.submitted_at_ms)), "counted": json::counted(done.counted.as_ref()),
    });
    session.show(value, || describe_submitted(&done))?;
    if !is_counted(&done) {
        let (username, attempt) = (done.student.unwrap_or_default().username, done.attempt);
        output::note(&format!(
            "note: To make it count, run: submission choose {} {username} {attempt}",
            args.assignment
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn missing_score_is_explained() {
        let in_state = |state: v1::CheckState| v1::Check { state: state.into(), ..Default::default() };
        let broken = v1::Check { compiler_errors: "expected `;`".into(), ..in_state(v1::CheckState::Failed) };
        let waiting = in_state(v1::CheckState::Waiting);

        assert_eq!(why_no_score(false, Some(&broken)).unwrap(), "No score: it doesn't compile.\n    expected `;`");
        assert!(why_no_score(true, Some(&broken)).unwrap().starts_with("No test score: "));
        assert_eq!(why_no_score(false, Some(&waiting)).unwrap(), "No score yet: its tests haven't finished.");
        assert_eq!(why_no_score(false, None).unwrap(), "No score yet: it waits for a grader.");
        assert_eq!(why_no_score(true, Some(&in_state(v1::CheckState::Checked))), None);
    }
}
