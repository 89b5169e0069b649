//! The `quiz` subcommands for a running quiz or exam: `live`, `add-time` and `reopen`.

use lectern_cli::json;
use lectern_proto::v1::{self, ExamineeState};
use lectern_session::args::AssignmentRef;
use lectern_session::{Result, Session, output, pages};
use lectern_text as text;
use lectern_text::table::{cut, keep, spare};
use serde_json::{Value, json};

use crate::deadlines::extensions::args::ExtensionTargetArgs;
use crate::quizzes::proctoring::args::{ExamineeArgs, ProctorCommand};

pub async fn run(command: ProctorCommand, session: &Session) -> Result<()> {
    match command {
        ProctorCommand::Live { quiz, section } => {
            let list = fetch(&quiz, &section.unwrap_or_default(), session).await?;
            show(&list.examinees, list.now_ms, &format!("{}.", summary(list.examinees.iter())), session)
        }
        ProctorCommand::AddTime { quiz: AssignmentRef { course, assignment }, seconds, whom, reason } => {
            let (selection, reason) = (Some(selection(whom)), reason.reason);
            let done = session.call(v1::AddQuizTimeRequest { course, assignment, selection, seconds, reason }).await?;
            let students = text::count(done.examinees.len(), "student", "students");
            let message = format!("Added {} for {students}.", text::span(seconds.into()));
            show(&done.examinees, done.now_ms, &message, session)
        }
        ProctorCommand::Reopen { quiz: AssignmentRef { course, assignment }, whom, seconds, reason } => {
            let (selection, seconds, reason) = (Some(selection(whom)), seconds.unwrap_or(0), reason.reason);
            let request = v1::ReopenQuizAttemptsRequest { course, assignment, selection, seconds, reason };
            let done = session.call(request).await?;
            show(&done.examinees, done.now_ms, &describe_reopening(&done.examinees), session)
        }
    }
}

/// Fetches all students of a quiz, and sorts them by name.
pub async fn fetch(quiz: &AssignmentRef, section: &str, session: &Session) -> Result<v1::ListExamineesResponse> {
    let (mut examinees, mut page_token) = (Vec::new(), String::new());
    loop {
        let mut page = session.call(list_request(quiz, section, page_token)).await?;
        examinees.append(&mut page.examinees);
        if page.next_page_token.is_empty() {
            examinees.sort_by_cached_key(|it| it.student.as_ref().map(|student| student.name.to_lowercase()));
            return Ok(v1::ListExamineesResponse { examinees, ..page });
        }
        page_token = page.next_page_token;
    }
}

fn list_request(quiz: &AssignmentRef, section: &str, page_token: String) -> v1::ListExamineesRequest {
    let AssignmentRef { course, assignment } = quiz.clone();
    v1::ListExamineesRequest { course, assignment, section: section.into(), page_size: 500, page_token }
}

/// Prints a note if extra time was given to students whose quiz attempts have already ended. The time has no effect on
/// those attempts, so the note suggests `quiz reopen`.
pub async fn note_ended_attempts(quiz: &AssignmentRef, whom: &ExtensionTargetArgs, session: &Session) {
    let section = whom.section.as_deref().unwrap_or_default();
    // Ignore errors. This call fails on an older server, which doesn't support `quiz reopen` either, so there is
    // nothing to suggest.
    let Ok(examinees) = pages::all(session, |page_token| list_request(quiz, section, page_token)).await else { return };
    let is_meant = |student: &&v1::PersonRef| {
        whom.student.as_ref().is_none_or(|name| student.user_id == *name || student.username.eq_ignore_ascii_case(name))
    };
    let ended = examinees.iter().filter(|it| has_ended(it)).filter_map(|it| it.student.as_ref()).filter(is_meant);
    let (attempts, option) = match (ended.count(), &whom.student) {
        (0, _) => return,
        (_, Some(name)) => (format!("the attempt of {name}, which has"), format!("--student {name}")),
        (count, None) => {
            (text::count(count, "attempt that has", "attempts that have"), format!("--section \"{section}\""))
        }
    };
    output::note(&format!(
        "note: Extra time changes nothing for {attempts} ended. To continue with the saved answers, run: quiz reopen \
         {quiz} {option} --time 20m"
    ));
}

/// Returns true if the student's latest attempt has ended.
pub fn has_ended(examinee: &v1::Examinee) -> bool {
    matches!(examinee.state(), ExamineeState::Submitted | ExamineeState::TimedOut)
}

/// Returns a label for a student's progress in a quiz, such as `not started`.
pub fn state(examinee: &v1::Examinee) -> &'static str {
    match examinee.state() {
        ExamineeState::InProgress if examinee.reopened => "reopened",
        ExamineeState::InProgress => "under way",
        ExamineeState::Submitted => "submitted",
        ExamineeState::TimedOut => "time ran out",
        ExamineeState::Excused => "excused",
        ExamineeState::NotStarted | ExamineeState::Unspecified => "not started",
    }
}

/// Returns the milliseconds left in a quiz attempt, or `None` if it isn't in progress or has no end time.
pub fn left_ms(examinee: &v1::Examinee, now_ms: i64) -> Option<i64> {
    examinee.ends_at_ms.filter(|_| examinee.state() == ExamineeState::InProgress).map(|end| (end - now_ms).max(0))
}

/// Formats the time left, such as `1:05:09` or `4:30`.
pub fn time_left(examinee: &v1::Examinee, now_ms: i64) -> String {
    match left_ms(examinee, now_ms).map(|ms| (ms + 999) / 1000) {
        Some(seconds) if seconds >= 3600 => format!("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60),
        Some(seconds) => format!("{}:{:02}", seconds / 60, seconds % 60),
        None if examinee.state() == ExamineeState::InProgress => "no end".into(),
        None => String::new(),
    }
}

/// Formats the number of answers, such as `3/10`.
pub fn answered(examinee: &v1::Examinee) -> String {
    if examinee.attempt == 0 {
        return String::new();
    }
    format!("{}/{}", examinee.questions_answered, examinee.questions_total)
}

/// Formats the time that was added, such as `+10 min`.
pub fn added(examinee: &v1::Examinee) -> String {
    match examinee.added_seconds {
        0 => String::new(),
        seconds if seconds % 60 == 0 => format!("+{} min", seconds / 60),
        seconds => format!("+{seconds} s"),
    }
}

/// Summarizes the students' progress in a quiz, such as `12 under way, 3 finished, 2 not started`.
pub fn summary<'a>(examinees: impl Iterator<Item = &'a v1::Examinee>) -> String {
    let (mut running, mut ended, mut waiting) = (0, 0, 0);
    for examinee in examinees {
        running += u32::from(examinee.state() == ExamineeState::InProgress);
        ended += u32::from(has_ended(examinee));
        waiting += u32::from(examinee.state() == ExamineeState::NotStarted);
    }
    format!("{running} under way, {ended} finished, {waiting} not started")
}

/// Returns the confirmation for `quiz reopen`. It warns if students may already have seen their results.
pub fn describe_reopening(examinees: &[v1::Examinee]) -> String {
    let reopened = format!("Reopened {}. The time is running.", text::count(examinees.len(), "attempt", "attempts"));
    match examinees.iter().filter(|it| it.sees_results).count() {
        0 => reopened,
        count => format!("{reopened} {} could see their results.", text::count(count, "student", "students")),
    }
}

fn selection(args: ExamineeArgs) -> v1::ExamineeSelection {
    v1::ExamineeSelection { users: args.students, section: args.section.unwrap_or_default(), everyone: args.all }
}

fn show(examinees: &[v1::Examinee], now_ms: i64, message: &str, session: &Session) -> Result<()> {
    session.show(json::list("students", examinees.iter().map(|it| to_json(it, now_ms)).collect()), || {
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
                answered(it),
            ]
        });
        let columns = [
            keep("username"),
            cut("name"),
            spare("section"),
            keep("state"),
            keep("left"),
            keep("added"),
            keep("answered"),
        ];
        format!("{}\n{message}", text::table(&columns, rows, "No students have this quiz."))
    })
}

fn to_json(examinee: &v1::Examinee, now_ms: i64) -> Value {
    json!({
        "student": json::person(examinee.student.as_ref()), "sections": examinee.sections,
        "state": json::enum_name(examinee.state().as_str_name(), "EXAMINEE_STATE"), "attempt": examinee.attempt,
        "started_at": json::time(examinee.started_at_ms), "ends_at": json::time(examinee.ends_at_ms),
        "seconds_left": left_ms(examinee, now_ms).map(|ms| ms / 1000), "added_seconds": examinee.added_seconds,
        "questions_answered": examinee.questions_answered, "questions_total": examinee.questions_total,
        "last_saved_at": json::time(examinee.last_saved_at_ms), "reopened": examinee.reopened,
        "sees_results": examinee.sees_results,
    })
}
