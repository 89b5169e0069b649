//! A running quiz or exam.

pub mod args;
pub mod command;
pub mod correction;
pub mod form;
pub mod keys;
mod questions;
pub mod screen;
#[cfg(test)]
pub mod tests;

mod reopening;

use lectern_frontend::session::args::{AssignmentRef, duration};
use lectern_frontend::session::{Query, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_proto::v1::{EventKind, ExamineeState};

use self::reopening::{LeaveOut, describe_reopening, reopen};

/// The students of a quiz by name, with the state of their attempts.
///
/// It doesn't name quiz events, because each student's start and end causes one.
#[derive(Clone, Debug, PartialEq)]
pub struct Examinees {
    pub hw: AssignmentRef,
    /// The only section to list, or an empty string for all.
    pub section: String,
}

impl Query for Examinees {
    type Output = v1::ListExamineesResponse;
    const EVENTS: &[EventKind] = &[EventKind::Assignment];

    fn course(&self) -> Option<&str> {
        Some(&self.hw.course)
    }

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let request = v1::ListExamineesRequest { section: self.section.clone(), ..self.hw.request() };
        let mut all = session.all_pages(request).await?;
        all.examinees.sort_by_cached_key(|it| it.student.as_ref().map(|student| student.name.to_lowercase()));
        Ok(all)
    }
}

const NO_EXAMINEES: &str = "No students have this quiz.";

/// Builds the request that gives running attempts more time.
fn add_time(quiz: &AssignmentRef, whom: v1::ExamineeSelection, seconds: u32, reason: String) -> v1::AddQuizTimeRequest {
    v1::AddQuizTimeRequest { selection: Some(whom), seconds, reason, ..quiz.request() }
}

/// Builds the request that ends students' attempts, as if they had finished.
fn end(quiz: &AssignmentRef, users: Vec<String>, no_more_attempts: bool, reason: String) -> v1::EndQuizAttemptsRequest {
    v1::EndQuizAttemptsRequest { users, reason, no_more_attempts, ..quiz.request() }
}

fn usernames(examinees: &[v1::Examinee]) -> Vec<String> {
    let students = examinees.iter().filter_map(|it| it.student.as_ref());
    students.map(|student| text::clean(&student.username)).collect()
}

/// Parses a length of time, and returns it in seconds. A bare number means minutes.
pub fn parse_minutes(text: &str) -> std::result::Result<u32, String> {
    let text = text.trim();
    let with_unit = if text.bytes().all(|byte| byte.is_ascii_digit()) { format!("{text}m") } else { text.to_owned() };
    let seconds = duration(&with_unit).ok().and_then(|length| u32::try_from(length.as_secs()).ok());
    seconds.filter(|seconds| *seconds > 0).ok_or_else(|| format!("`{text}` is not a duration; write 90s, 10m or 1h"))
}

/// Returns true if the student's latest attempt has ended.
fn has_ended(examinee: &v1::Examinee) -> bool {
    matches!(examinee.state(), ExamineeState::Submitted | ExamineeState::TimedOut)
}

/// Returns true if the student started the thread.
fn has_asked(examinee: &v1::Examinee, thread: &v1::Thread) -> bool {
    let people = examinee.student.as_ref().zip(thread.author.as_ref());
    people.is_some_and(|(student, author)| student.user_id == author.user_id)
}

/// Returns a label for a student's progress in a quiz, such as `not started`.
fn state(examinee: &v1::Examinee) -> &'static str {
    match examinee.state() {
        _ if examinee.barred => "barred",
        ExamineeState::InProgress if examinee.reopened => "reopened",
        ExamineeState::InProgress if examinee.attempt > 1 => "new attempt",
        ExamineeState::InProgress => "in progress",
        ExamineeState::Submitted if submits_files(examinee) => "finished",
        ExamineeState::Submitted => "submitted",
        ExamineeState::TimedOut => "timed out",
        ExamineeState::Excused => "excused",
        ExamineeState::NotStarted | ExamineeState::Unspecified => "not started",
    }
}

/// Returns the milliseconds left in a quiz attempt, or `None` if it isn't in progress or has no end time.
fn left_ms(examinee: &v1::Examinee, now_ms: i64) -> Option<i64> {
    examinee.ends_at_ms.filter(|_| examinee.state() == ExamineeState::InProgress).map(|end| (end - now_ms).max(0))
}

/// Formats the time left, such as `1:05:09` or `4:30`.
fn time_left(examinee: &v1::Examinee, now_ms: i64) -> String {
    match left_ms(examinee, now_ms).map(|ms| (ms + 999) / 1000) {
        Some(seconds) if seconds >= 3600 => format!("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60),
        Some(seconds) => format!("{}:{:02}", seconds / 60, seconds % 60),
        None if examinee.state() == ExamineeState::InProgress => "no end".into(),
        None => String::new(),
    }
}

/// Formats the number of answers, such as `3/10`.
fn answered(examinee: &v1::Examinee) -> String {
    if examinee.attempt == 0 {
        return String::new();
    }
    format!("{}/{}", examinee.questions_answered, examinee.questions_total)
}

/// Returns true if the student has a timed assignment, not a quiz.
fn submits_files(examinee: &v1::Examinee) -> bool {
    examinee.submissions.is_some()
}

/// Describes the last submission to a timed assignment, such as `10:50 (#3)`.
fn last_submission(examinee: &v1::Examinee, format_time: impl Fn(i64) -> String) -> String {
    match examinee.last_submitted_at_ms {
        Some(at_ms) => format!("{} (#{})", format_time(at_ms), examinee.submissions()),
        None if examinee.started_at_ms.is_some() => "none".into(),
        None => String::new(),
    }
}

/// Formats the time that was added, such as `+10 min`.
fn added(examinee: &v1::Examinee) -> String {
    match examinee.added_seconds {
        0 => String::new(),
        seconds if seconds % 60 == 0 => format!("+{} min", seconds / 60),
        seconds => format!("+{seconds} s"),
    }
}

/// Summarizes the students' progress in a quiz, such as `12 in progress, 3 finished, 2 not started`.
fn summary<'a>(examinees: impl Iterator<Item = &'a v1::Examinee>) -> String {
    let (mut running, mut finished, mut timed_out, mut waiting) = (0, 0, 0, 0);
    for examinee in examinees {
        running += u32::from(examinee.state() == ExamineeState::InProgress);
        finished += u32::from(examinee.state() == ExamineeState::Submitted);
        timed_out += u32::from(examinee.state() == ExamineeState::TimedOut);
        waiting += u32::from(examinee.state() == ExamineeState::NotStarted);
    }

    let timed_out = if timed_out > 0 { format!(", {timed_out} timed out") } else { String::new() };
    format!("{running} in progress, {finished} finished{timed_out}, {waiting} not started")
}
