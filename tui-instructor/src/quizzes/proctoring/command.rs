//! The `quiz` subcommands for a running quiz or exam: `live`, `add-time`, `end` and `reopen`.

use lectern_frontend::features::json;
use lectern_frontend::features::messages::threads::ExamQuestions;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Change as _, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::args::{ExamineeArgs, ProctorCommand};
use super::{
    Examinees, LeaveOut, NO_EXAMINEES, add_time, added, answered, describe_reopening, end, last_submission, left_ms,
    reopen, state, submits_files, summary, time_left, usernames,
};

pub async fn run(command: ProctorCommand, session: &Session) -> Result<()> {
    match command {
        ProctorCommand::Live { quiz, section } => {
            let list = Examinees { hw: quiz.clone(), section: section.unwrap_or_default() }.run(session).await?;
            let questions = ExamQuestions { exam: quiz, open_only: true }.run(session).await?;

            let mut lines = vec![format!("{}.", summary(list.examinees.iter()))];
            lines.extend(questions.iter().filter_map(|thread| describe_question(thread, &list.examinees)));
            show(&list.examinees, list.now_ms, &lines.join("\n"), session)
        }
        ProctorCommand::AddTime { quiz, seconds, whom, reason } => {
            let done = add_time(&quiz, selection(whom), seconds, reason.reason).apply(session).await?;
            let students = text::count(done.examinees.len(), "student", "students");
            let message = format!("Added {} for {students}.", text::span(seconds.into()));
            show(&done.examinees, done.now_ms, &message, session)
        }
        ProctorCommand::End { quiz, students, no_more_attempts, reason } => {
            let done = end(&quiz, students, no_more_attempts, reason.reason).apply(session).await?;

            let message = format!("Ended {quiz} for {}.", usernames(&done.examinees).join(", "));
            show(&done.examinees, done.now_ms, &message, session)?;
            warn_if_attempts_remain(&quiz, done.examinees, session);
            Ok(())
        }
        ProctorCommand::Reopen { quiz, whom, seconds, include_finished, include_earlier, reason } => {
            let may_surprise = whom.students.is_empty() && seconds.is_none() && !include_finished;
            let leave_out = LeaveOut {
                finished: seconds.is_some() && !include_finished,
                earlier_sittings: seconds.is_some() && !include_earlier,
            };
            let change = reopen(&quiz, selection(whom), seconds.unwrap_or(0), leave_out, reason.reason);
            let done = change.apply(session).await?;

            // Asking first would stop a released script that runs at a terminal.
            if may_surprise {
                session.note("warning: these students had finished, and may have left. To undo this, use `quiz end`.");
            }
            show_reopened(&done, session)
        }
    }
}

fn warn_if_attempts_remain(quiz: &AssignmentRef, mut examinees: Vec<v1::Examinee>, session: &Session) {
    examinees.retain(|it| it.can_start_again);
    let names = usernames(&examinees);
    if !names.is_empty() {
        session.note(&format!(
            "warning: {} can start again, because attempts remain. To prevent it, run: quiz end {quiz} --student {} \
             --no-more-attempts",
            names.join(", "),
            names.join(",")
        ));
    }
}

fn selection(args: ExamineeArgs) -> v1::ExamineeSelection {
    v1::ExamineeSelection { users: args.students, section: args.section.unwrap_or_default(), everyone: args.all }
}

fn show(examinees: &[v1::Examinee], now_ms: i64, message: &str, session: &Session) -> Result<()> {
    session.show(students_json(examinees, now_ms), || format!("{}\n{message}", table(examinees, now_ms)))
}

fn show_reopened(done: &v1::ReopenQuizAttemptsResponse, session: &Session) -> Result<()> {
    let people = |all: &[v1::Examinee]| all.iter().map(|it| json::person(it.student.as_ref())).collect::<Value>();
    let mut value = students_json(&done.examinees, done.now_ms);
    value["left_out"] =
        json!({ "finished": people(&done.finished), "earlier_sittings": people(&done.earlier_sittings) });

    session.show(value, || {
        let mut lines = vec![table(&done.examinees, done.now_ms)];
        lines.extend(describe_reopening(done, usize::MAX));
        if !done.finished.is_empty() || !done.earlier_sittings.is_empty() {
            lines.push("To reopen it for them too, use --student, --include-finished or --include-earlier.".into());
        }
        lines.join("\n")
    })
}

fn table(examinees: &[v1::Examinee], now_ms: i64) -> String {
    let rows = examinees.iter().map(|it| {
        let student = it.student.clone().unwrap_or_default();
        let sections = it.sections.join(", ");
        vec![
            student.username,
            student.name,
            sections,
            state(it).into(),
            time_left(it, now_ms),
            added(it),
            if submits_files(it) { last_submission(it, text::time_of_day) } else { answered(it) },
        ]
    });
    let columns = [
        keep("username"),
        cut("name"),
        spare("section"),
        keep("state"),
        keep("left"),
        keep("added"),
        keep(if examinees.iter().any(submits_files) { "last submission" } else { "answered" }),
    ];
    text::table(&columns, rows, NO_EXAMINEES)
}

fn students_json(examinees: &[v1::Examinee], now_ms: i64) -> Value {
    json::list("students", examinees.iter().map(|it| to_json(it, now_ms)).collect())
}

fn to_json(examinee: &v1::Examinee, now_ms: i64) -> Value {
    json!({
        "student": json::person(examinee.student.as_ref()), "sections": examinee.sections,
        "state": json::enum_name(examinee.state().as_str_name(), "EXAMINEE_STATE"), "attempt": examinee.attempt,
        "started_at": json::time(examinee.started_at_ms), "ends_at": json::time(examinee.ends_at_ms),
        "seconds_left": left_ms(examinee, now_ms).map(|ms| ms / 1000), "added_seconds": examinee.added_seconds,
        "questions_answered": examinee.questions_answered, "questions_total": examinee.questions_total,
        "last_saved_at": json::time(examinee.last_saved_at_ms), "reopened": examinee.reopened,
        "sees_results": examinee.sees_results, "can_start_again": examinee.can_start_again, "barred": examinee.barred,
        "submissions": examinee.submissions, "last_submitted_at": json::time(examinee.last_submitted_at_ms),
    })
}

/// Describes an unanswered question, if one of `examinees` has asked it.
fn describe_question(thread: &v1::Thread, examinees: &[v1::Examinee]) -> Option<String> {
    let student = examinees.iter().find(|it| super::has_asked(it, thread))?.student.as_ref()?;
    let line = format!("{} asks in {}/{}: {}", student.username, thread.course_slug, thread.number, thread.title);
    Some(text::clean(&line))
}
