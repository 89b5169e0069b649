//! A student's clock in a timed assignment, such as a programming exam: its requests and its wording.

use lectern_proto::v1;
use serde_json::{Value, json};

use crate::features::coursework::offline;
use crate::features::json;
use crate::session::args::AssignmentRef;
use crate::session::{Change, Error, Result, Session};
use crate::text;

/// Returns the caller's clock, or `None` unless they are a student and the assignment is timed.
pub fn clock(assignment: &v1::Assignment) -> Option<v1::Clock> {
    assignment.mine?.clock
}

/// Returns the caller's clock until the server has confirmed its end.
pub fn running_clock(assignment: &v1::Assignment) -> Option<v1::Clock> {
    assignment.mine.filter(|mine| mine.under_way)?.clock
}

/// Returns true if the assignment is timed, and the caller hasn't started it.
pub fn awaits_start(assignment: &v1::Assignment) -> bool {
    clock(assignment).is_some_and(|clock| clock.started_at_ms.is_none())
}

/// Fails if the assignment's files are hidden because the caller hasn't started it.
pub fn require_started(name: &AssignmentRef, assignment: &v1::Assignment) -> Result<()> {
    if awaits_start(assignment) {
        return Err(Error::usage(format!("{name} has a time limit; start it first: lectern-student start {name}")));
    }
    Ok(())
}

/// Returns true if `now_ms` is between the caller's opening and closing dates.
pub fn is_in_window(assignment: &v1::Assignment, now_ms: i64) -> bool {
    let mine = assignment.mine.unwrap_or_default();
    mine.unlock_at_ms.is_none_or(|at_ms| at_ms <= now_ms) && mine.lock_at_ms.is_none_or(|at_ms| now_ms <= at_ms)
}

/// Builds the request that starts the caller's clock.
pub fn start_request(name: &AssignmentRef, access_code: &str) -> v1::StartQuizAttemptRequest {
    v1::StartQuizAttemptRequest { access_code: access_code.trim().into(), timed_assignment: true, ..name.request() }
}

/// Stops the caller's clock.
///
/// The server doesn't say whether the student or the proctor stopped a clock, so this machine remembers it.
#[derive(Clone, Debug, PartialEq)]
pub struct Finish {
    name: AssignmentRef,
    /// The clock's end, which differs after the staff have reopened the assignment.
    ends_at_ms: Option<i64>,
}

impl Finish {
    /// Creates the change for the assignment's running clock.
    pub fn new(name: &AssignmentRef, assignment: &v1::Assignment) -> Self {
        Self { name: name.clone(), ends_at_ms: clock(assignment).map(|clock| clock.ends_at_ms) }
    }
}

impl Change for Finish {
    type Output = v1::QuizAttempt;

    async fn apply(self, session: &Session) -> Result<Self::Output> {
        // An open app may hear of the end before this call returns.
        let copy_name = finished_copy_name(&self.name);
        offline::save(session, &copy_name, finished_mark(self.ends_at_ms)).await;

        // A student has one clock, which is attempt 1.
        let finished = session.call(v1::FinishQuizAttemptRequest { attempt: 1, ..self.name.request() }).await;
        if finished.as_ref().is_err_and(|error| !matches!(error, Error::OutcomeUnknown { .. })) {
            offline::save(session, &copy_name, Vec::new()).await;
        }
        Ok(finished?.attempt.unwrap_or_default())
    }
}

/// Returns true if the student used this machine to stop the clock that would have ended at `ends_at_ms`.
pub async fn was_finished_here(name: &AssignmentRef, ends_at_ms: Option<i64>, session: &Session) -> bool {
    offline::read(session, &finished_copy_name(name)).await == Some(finished_mark(ends_at_ms))
}

fn finished_copy_name(name: &AssignmentRef) -> String {
    format!("finished {name}")
}

fn finished_mark(ends_at_ms: Option<i64>) -> Vec<u8> {
    ends_at_ms.unwrap_or_default().to_be_bytes().to_vec()
}

/// Says what a student must know before they start at `now_ms`.
pub fn start_warning(assignment: &v1::Assignment, now_ms: i64) -> String {
    let clock = clock(assignment).unwrap_or_default();
    let limit = text::span(clock.time_limit_seconds.into());
    let left = seconds_until(clock.ends_at_ms, now_ms);
    let time = if left < u64::from(clock.time_limit_seconds) {
        format!("It closes soon, so you have only {} instead of {limit}.", text::span(left))
    } else {
        format!("You have {limit}, and can't pause the clock.")
    };

    let is_exam = assignment.settings.as_ref().is_some_and(|settings| settings.exam);
    let exam = if is_exam { " Until you finish, you can't use the forum, practise or ask the tutor." } else { "" };
    format!("{time} Saving a file doesn't submit it.{exam}")
}

/// Says what a student must know before they finish early.
pub fn finish_warning(assignment: &v1::Assignment, now_ms: i64) -> String {
    let work = match assignment.mine.and_then(|mine| mine.submitted_at_ms) {
        Some(at_ms) if now_ms - at_ms < 60_000 => "Your last submission (less than a minute ago) counts.".into(),
        Some(at_ms) => format!("Your last submission ({}) counts.", text::relative_time(at_ms, now_ms)),
        None => "You have submitted NOTHING.".into(),
    };
    format!("{work} You can't submit after finishing.")
}

/// Says when the caller's time ended. Returns `None` unless it has.
pub fn describe_end(assignment: &v1::Assignment) -> Option<String> {
    let clock = clock(assignment).filter(|clock| clock.started_at_ms.is_some())?;
    running_clock(assignment).is_none().then(|| format!("Your time ended at {}.", text::time(clock.ends_at_ms)))
}

/// Says how much time the caller has left.
pub fn describe_time_left(ends_at_ms: i64, now_ms: i64) -> String {
    format!("You have {} left, until {}.", text::span(seconds_until(ends_at_ms, now_ms)), text::time(ends_at_ms))
}

/// Describes the caller's time limit, such as `exam of 1 hour`.
pub fn describe_limit(assignment: &v1::Assignment) -> Option<String> {
    let settings = assignment.settings.as_ref().filter(|it| lectern_grading::timed::is_timed(it))?;
    let seconds = clock(assignment).map_or(settings.time_limit_seconds, |clock| clock.time_limit_seconds);
    let kind = if settings.exam { "exam" } else { "limit" };
    Some(format!("{kind} of {}", text::span(seconds.into())))
}

/// Converts a clock to JSON.
pub fn to_json(clock: v1::Clock) -> Value {
    json!({
        "time_limit_seconds": clock.time_limit_seconds, "needs_access_code": clock.needs_access_code,
        "started_at": json::time(clock.started_at_ms), "ends_at": json::time(Some(clock.ends_at_ms)),
        "timed_out": clock.timed_out,
    })
}

fn seconds_until(end_ms: i64, now_ms: i64) -> u64 {
    u64::try_from(end_ms - now_ms).unwrap_or(0).div_ceil(1000)
}
