//! Reads a student's clock in a timed assignment, such as a programming exam.
//!
//! The clock is one quiz attempt without questions, so extra time, outages and proctoring work as in a quiz. Its number
//! has nothing to do with the student's submissions. Starting opens the assignment for the student, and the clock's end
//! is their due and closing date.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, QuizAttemptRecord};
use lectern_proto::v1;

use crate::records::dates::EffectiveDates;
use crate::records::extension;
use crate::records::quizzes::{attempt, time};
use crate::store::prelude::*;

/// Returns true if the assignment has a time limit. It is false for every quiz.
pub(crate) fn is_timed(assignment: &AssignmentRecord) -> bool {
    assignment.settings.as_ref().is_some_and(lectern_grading::timed::is_timed)
}

/// Returns a student's clock, or `None` if they haven't started or the assignment isn't timed.
pub(crate) fn clock(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
) -> StoreResult<Option<QuizAttemptRecord>> {
    if !is_timed(assignment) {
        return Ok(None);
    }
    attempt::latest(store, assignment.id(), user_id)
}

/// Returns a student's own dates. `window` has the dates between which they can start.
pub(crate) fn own_dates(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    window: EffectiveDates,
) -> StoreResult<EffectiveDates> {
    let Some(clock) = clock(store, assignment, user_id)? else { return Ok(window) };
    let ends_at_ms = match clock.completed_at_ms {
        None => time::ends_at(store, course, assignment, &clock)?,
        ended => ended,
    };

    Ok(EffectiveDates {
        // Moving the window must not take the task from a student whose clock is running.
        unlock_at_ms: window.unlock_at_ms.map(|opens_ms| opens_ms.min(clock.started_at_ms)),
        due_at_ms: ends_at_ms,
        lock_at_ms: ends_at_ms,
        awaits_start: false,
        ..window
    })
}

/// Returns the clock as a student with these `dates` sees it, or `None` if the assignment isn't timed.
pub(crate) fn to_proto(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    dates: &EffectiveDates,
) -> StoreResult<Option<v1::Clock>> {
    let Some(settings) = assignment.settings.as_ref().filter(|it| lectern_grading::timed::is_timed(it)) else {
        return Ok(None);
    };
    let clock = clock(store, assignment, user_id)?;
    let extra_seconds = extension::in_effect(store, assignment, user_id)?.extra_seconds;

    let mut ends_at_ms = dates.lock_at_ms.unwrap_or_default();
    if clock.is_none() {
        ends_at_ms += i64::from(extra_seconds) * 1000;
    }

    Ok(Some(v1::Clock {
        time_limit_seconds: settings.time_limit_seconds.saturating_add(extra_seconds),
        needs_access_code: !settings.access_code.is_empty(),
        started_at_ms: clock.as_ref().map(|clock| clock.started_at_ms),
        ends_at_ms,
        timed_out: clock.is_some_and(|clock| clock.timed_out),
    }))
}
