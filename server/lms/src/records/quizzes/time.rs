//! Calculates when a quiz attempt ends, and which due date applies to it.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, QuizAttemptRecord};
use lectern_proto::v1::{AttemptDates, CourseState, KeepScore, OverrideSettings};

use crate::records::dates::{self, EffectiveDates};
use crate::records::extension;
use crate::records::quizzes::quiz;
use crate::store::prelude::*;

/// Returns when an attempt ends, or `None` if it has no deadline. The attempt ends at the time limit or the closing
/// date, whichever comes first. Extra time and outages postpone the end. A reopened attempt has its own time instead.
pub(crate) fn ends_at(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
) -> StoreResult<Option<i64>> {
    let overrides = with_added_time(store, assignment, attempt)?;
    if let Some(continuation) = &attempt.continuation {
        let Some(duration_ms) = continuation.duration_ms else {
            return end_if_course_completed(store, course, assignment, attempt);
        };
        let added_ms = i64::from(overrides.extra_seconds.saturating_sub(continuation.extra_seconds)) * 1000;
        let start_ms = continuation.reopened_at_ms;
        return dates::extend_by_outages(store, start_ms, start_ms + duration_ms + added_ms).map(Some);
    }
    let limit_ms = i64::from(limit_seconds(store, assignment, attempt)?) * 1000;
    let by_limit = (limit_ms > 0).then(|| attempt.started_at_ms.saturating_add(limit_ms));
    let earliest_end = |lock: Option<i64>| by_limit.into_iter().chain(lock).min();
    let lock = dates::with_override(store, course, assignment, &overrides)?.lock_at_ms;
    let end = earliest_end(lock)
        .map(|end| dates::after_outages(store, end.saturating_add(extra_ms(&overrides))))
        .transpose()?;
    // Fall back to the effective closing date, because the configured dates omit a closing date that comes from the
    // late rule.
    let lock = dates::configured_due_and_lock(assignment, &overrides).1.or(lock);
    let extended_end = earliest_end(lock).map(|end| extend_deadline(store, attempt, &overrides, end)).transpose()?;
    match end.max(extended_end) {
        None => end_if_course_completed(store, course, assignment, attempt),
        end => Ok(end),
    }
}

/// Returns the student's extension, with the time that staff added to this attempt as extra time.
fn with_added_time(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
) -> StoreResult<OverrideSettings> {
    let overrides = extension::in_effect(store, assignment, attempt.user_id())?;
    Ok(OverrideSettings { extra_seconds: overrides.extra_seconds.saturating_add(attempt.added_seconds), ..overrides })
}

/// Returns an attempt's time limit in seconds, or 0 for no limit. If the quiz's limit has changed since the attempt
/// started, the more generous limit applies.
fn limit_seconds(store: &dyn Store, assignment: &AssignmentRecord, attempt: &QuizAttemptRecord) -> StoreResult<u32> {
    let initial_limit = attempt.time_limit_seconds;
    if initial_limit == 0 {
        return Ok(initial_limit);
    }
    Ok(match quiz::time_limit_seconds(store, assignment)?.unwrap_or(initial_limit) {
        0 => 0,
        current_limit => current_limit.max(initial_limit),
    })
}

/// Returns the end time of an attempt that has no deadline, if its course is completed.
///
/// Nobody can submit in a completed course, so the attempt ends at the time of its last saved answer. However, the
/// attempt stays open if ending it could lower the score that the student got from earlier attempts.
fn end_if_course_completed(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
) -> StoreResult<Option<i64>> {
    if course.state() != CourseState::Completed {
        return Ok(None);
    }
    let keep = quiz::read(store, assignment)?.and_then(|quiz| quiz.settings).unwrap_or_default().keep();
    if attempt.attempt > 1 && matches!(keep, KeepScore::Latest | KeepScore::Average) {
        return Ok(None);
    }
    Ok(Some(last_answer_ms(attempt)))
}

/// Returns when the student last saved an answer, or else when the attempt started.
fn last_answer_ms(attempt: &QuizAttemptRecord) -> i64 {
    attempt.questions.iter().filter_map(|question| question.saved_at_ms).max().unwrap_or(attempt.started_at_ms)
}

/// Returns the submission time of an attempt that ended at `ended_ms`. If its time ran out after the due date, that is
/// the time of the last saved answer, because leaving a quiz open is no late work.
pub(crate) fn submitted_at(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
    ended_ms: i64,
) -> StoreResult<i64> {
    let was_left_open = attempt.timed_out
        && attempt.continuation.is_none()
        && dates_for_lateness(store, course, assignment, attempt, ended_ms)?.is_late(ended_ms);
    Ok(if was_left_open { last_answer_ms(attempt).min(ended_ms) } else { ended_ms })
}

/// Returns the dates that decide whether an attempt that ended at `ended_ms` is late. If the attempt was in progress at
/// the due date, the student's extra time also extends the due date. Using extra time therefore never makes a student
/// late.
pub(crate) fn dates_for_lateness(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
    ended_ms: i64,
) -> StoreResult<EffectiveDates> {
    let overrides = with_added_time(store, assignment, attempt)?;
    let usual = dates::with_override(store, course, assignment, &overrides)?;
    if let Some(continuation) = &attempt.continuation {
        // Reopening an attempt must not add lateness. Move the due date so that the continuation is no more overdue
        // than the original attempt.
        let moved_ms = ended_ms - continuation.overdue_ms.unwrap_or(0).max(0);
        return Ok(EffectiveDates { due_at_ms: usual.due_at_ms.map(|due| due.max(moved_ms)), ..usual });
    }
    let was_in_progress = usual.due_at_ms.is_some_and(|due| (attempt.started_at_ms..ended_ms).contains(&due));
    if !was_in_progress {
        return Ok(usual);
    }
    let with_extra = |due: i64| dates::after_outages(store, due.saturating_add(extra_ms(&overrides)));
    let due_with_extra = usual.due_at_ms.map(with_extra).transpose()?;
    let (due, _) = dates::configured_due_and_lock(assignment, &overrides);
    let due = due.map(|due| extend_deadline(store, attempt, &overrides, due)).transpose()?;
    Ok(EffectiveDates { due_at_ms: due_with_extra.max(due), ..usual })
}

/// Returns the due and closing dates of an attempt that a student would start at `now_ms`.
pub(crate) fn dates_of_new_attempt(
    store: &dyn Store,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    now_ms: i64,
) -> StoreResult<AttemptDates> {
    // Without a time limit, the attempt runs until the quiz closes for it.
    let attempt = QuizAttemptRecord { user_id: user_id.into(), started_at_ms: now_ms, ..QuizAttemptRecord::default() };
    let dates = dates_for_lateness(store, course, assignment, &attempt, i64::MAX)?;
    let lock_at_ms = dates.lock_at_ms.and(ends_at(store, course, assignment, &attempt)?);
    Ok(AttemptDates { due_at_ms: dates.due_at_ms, lock_at_ms })
}

/// Returns how long after the original attempt its continuation ended, or 0 if `attempt` continues none. The due date
/// moves by this much, so that an extension that covers the original covers the continuation too.
pub(crate) fn continued_for_ms(store: &dyn Store, attempt: &QuizAttemptRecord) -> StoreResult<i64> {
    for number in (1..attempt.attempt).rev().filter(|_| attempt.continuation.is_some()) {
        let key = (attempt.assignment_id(), attempt.user_id(), number);
        if store.get(tables::QuizAttempts, key)?.is_some_and(|it| it.continuation.is_none()) {
            let submitted_ms = store.get(tables::Submissions, key)?.map(|it| it.submitted_at_ms);
            return Ok(attempt.completed_at_ms.zip(submitted_ms).map_or(0, |(last, first)| last - first));
        }
    }
    Ok(0)
}

/// If a deadline falls during an attempt, extends the deadline by the student's extra time. If the attempt has a time
/// limit, also adds the time lost to outages.
fn extend_deadline(
    store: &dyn Store,
    attempt: &QuizAttemptRecord,
    overrides: &OverrideSettings,
    date_ms: i64,
) -> StoreResult<i64> {
    let date_ms = date_ms.saturating_add(extra_ms(overrides));
    if attempt.time_limit_seconds == 0 {
        return Ok(date_ms);
    }
    dates::extend_by_outages(store, attempt.started_at_ms, date_ms)
}

fn extra_ms(overrides: &OverrideSettings) -> i64 {
    i64::from(overrides.extra_seconds) * 1000
}

/// Returns whether an attempt's end time has passed.
pub(crate) fn is_over(ends_at_ms: Option<i64>, now_ms: i64) -> bool {
    ends_at_ms.is_some_and(|end| now_ms > end)
}
