//! A student's running attempt at a quiz or timed assignment, which every screen and command reminds them of.

pub mod announcements;
pub mod footer;

use lectern_proto::v1::{self, EventKind, QuizAttemptState};
use serde::{Deserialize, Serialize};

use crate::features::coursework::{assignment, offline, timed};
use crate::features::quizzes::quiz;
use crate::session::args::AssignmentRef;
use crate::session::{Query, Result, Session};

/// The name of the offline copy of the running sittings.
const SAVED: &str = "sittings";

/// A running attempt at a quiz or timed assignment.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sitting {
    /// The course's slug.
    pub course: String,
    /// The assignment's slug.
    pub assignment: String,
    /// False for a timed assignment.
    pub is_quiz: bool,
    /// True if it is an exam or has a time limit. Any other quiz can stay open for days.
    pub is_pressing: bool,
    /// When the student started.
    pub started_at_ms: i64,
    /// When the student's time ends, if ever.
    pub ends_at_ms: Option<i64>,
}

impl Sitting {
    /// Returns the caller's sitting of a timed assignment, if their clock is running.
    pub fn of_assignment(name: &AssignmentRef, assignment: &v1::Assignment) -> Option<Self> {
        let clock = timed::running_clock(assignment)?;
        Some(Self {
            course: name.course.clone(),
            assignment: name.assignment.clone(),
            is_quiz: false,
            is_pressing: true,
            started_at_ms: clock.started_at_ms?,
            ends_at_ms: Some(clock.ends_at_ms),
        })
    }

    /// Returns the sitting of a quiz attempt, if that is in progress.
    pub fn of_attempt(name: &AssignmentRef, attempt: &v1::QuizAttempt, has_time_limit: bool) -> Option<Self> {
        (attempt.state() == QuizAttemptState::InProgress).then(|| Self {
            course: name.course.clone(),
            assignment: name.assignment.clone(),
            is_quiz: true,
            is_pressing: attempt.exam || has_time_limit,
            started_at_ms: attempt.started_at_ms,
            ends_at_ms: attempt.ends_at_ms,
        })
    }

    /// Returns the name of its assignment.
    pub fn name(&self) -> AssignmentRef {
        AssignmentRef::new(&self.course, &self.assignment)
    }

    /// Returns true if the time is up by this machine's clock only. An outage or the staff may have added some.
    pub fn awaits_end(&self, now_ms: i64) -> bool {
        self.ends_at_ms.is_some_and(|end_ms| end_ms < now_ms)
    }
}

/// What the server says about the caller's attempt.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Status {
    /// The assignment.
    pub assignment: v1::Assignment,
    /// The running attempt, if any.
    pub sitting: Option<Sitting>,
    /// True if the latest attempt ended because its time ran out.
    pub timed_out: bool,
    /// The cluster time.
    pub now_ms: i64,
}

/// The state of the caller's attempt at a quiz or timed assignment. It is also saved for commands during an outage.
///
/// It names no events, because each saved answer causes one.
#[derive(Clone, Debug, PartialEq)]
pub struct SittingStatus(pub AssignmentRef);

impl Query for SittingStatus {
    type Output = Status;
    const EVENTS: &[EventKind] = &[];

    async fn run(&self, session: &Session) -> Result<Self::Output> {
        let name = &self.0;
        let details = assignment::fetch(name, session).await?;
        let assignment = details.assignment.unwrap_or_default();
        if quiz::is_quiz(&assignment) {
            let found = quiz::get(name, session).await?;
            return Ok(Status::of_quiz(name, assignment, &found).save(name, session).await);
        }

        let sitting = Sitting::of_assignment(name, &assignment);
        let timed_out = timed::clock(&assignment).is_some_and(|clock| clock.timed_out);
        Ok(Status { assignment, sitting, timed_out, now_ms: details.now_ms }.save(name, session).await)
    }
}

impl Status {
    /// Like [`SittingStatus`], but takes one call instead of two. It is refused unless the assignment is a quiz.
    async fn read_quiz(name: &AssignmentRef, session: &Session) -> Result<Self> {
        let mut found = quiz::get_with_assignment(name, session).await?;
        let assignment = found.assignment.take().unwrap_or_default();
        offline::save_assignment(session, &assignment).await;
        Ok(Self::of_quiz(name, assignment, &found).save(name, session).await)
    }

    fn of_quiz(name: &AssignmentRef, assignment: v1::Assignment, found: &v1::GetQuizResponse) -> Self {
        let has_time_limit = found.quiz.as_ref().is_some_and(|quiz| quiz.time_limit_seconds > 0);
        let latest = found.attempts.last();
        let sitting = latest.and_then(|attempt| Sitting::of_attempt(name, attempt, has_time_limit));
        Self { assignment, sitting, timed_out: latest.is_some_and(|attempt| attempt.timed_out), now_ms: found.now_ms }
    }

    async fn save(self, name: &AssignmentRef, session: &Session) -> Self {
        save(name, self.sitting.as_ref(), session).await;
        self
    }
}

/// Returns the pressing sittings that were running when this machine last asked.
async fn saved(session: &Session) -> Vec<Sitting> {
    let Some(bytes) = offline::read(session, SAVED).await else { return Vec::new() };
    serde_json::from_slice(&bytes).unwrap_or_default()
}

async fn save(name: &AssignmentRef, sitting: Option<&Sitting>, session: &Session) {
    let mut all = saved(session).await;
    all.retain(|it| it.name() != *name);
    all.extend(sitting.filter(|it| it.is_pressing).cloned());
    offline::save(session, SAVED, serde_json::to_vec(&all).unwrap_or_default()).await;
}
