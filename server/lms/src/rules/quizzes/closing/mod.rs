//! Closes quiz attempts automatically when their time runs out.
//!
//! An attempt ends at its time limit or at the student's closing date, whichever comes first. Extra time from an
//! extension is added to both. If the end falls within an outage, the end is postponed like any other date
//! (`dates.rs`). Time lost to outages is also added back to the time limit. The end is always calculated from the
//! current dates and limit, so time added during an attempt takes effect. An attempt with neither a time limit nor a
//! closing date ends when the course is completed.
//!
//! A scheduled job runs at the expected end. It either closes the attempt with the saved answers or reschedules itself.
//! When the dates change for a whole quiz, a separate job reschedules the quiz's open attempts in bounded batches.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{
    AssignmentRecord, CourseRecord, QuizAttemptRecord, ScheduledQuizEnd, ScheduledQuizWatch,
};
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::records::quizzes::{attempt, quiz, time};
use crate::records::{assignment, timed};
use crate::rules::quizzes::{attempt_record, completion, exams};
use crate::rules::schedule;
use crate::store::keys::{ID_BYTES, Parts as _};

/// The maximum number of attempts that one job reschedules.
const BATCH: usize = 200;
/// The maximum number of quizzes whose students are notified of an outage. The newest quizzes come first.
const MAX_NOTIFIED_QUIZZES: usize = 1_000;

/// Stores an attempt as in progress, and starts its clock. Returns the end time, or `None` if the attempt has no end.
pub(crate) fn start_clock(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
) -> StoreResult<Option<i64>> {
    attempt_record::put(tx, attempt);
    tx.put_raw(tables::OpenQuizAttempts, attempt::open_attempt_key(attempt), attempt.attempt.to_be_bytes().to_vec());
    exams::begin(tx, attempt);

    let ends_at_ms = schedule_close(tx, course, assignment, attempt)?;
    attempt_record::notify(tx, attempt);
    Ok(ends_at_ms)
}

/// Schedules a job that closes the attempt when its time runs out. Returns the end time, or `None` if the attempt has
/// no end.
pub(crate) fn schedule_close(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    attempt: &QuizAttemptRecord,
) -> StoreResult<Option<i64>> {
    let end = time::ends_at(&*tx.store, course, assignment, attempt)?;
    if let Some(end) = end {
        let entry = ScheduledQuizEnd {
            course_id: attempt.course_id.clone(),
            assignment_id: attempt.assignment_id.clone(),
            user_id: attempt.user_id.clone(),
            attempt: attempt.attempt,
        };
        let id = ("quiz ", attempt.assignment_id(), attempt.user_id(), attempt.attempt).encode();
        schedule::at(tx, end.saturating_add(1).max(tx.now_ms()), &id, What::QuizEnd(entry));
    }
    if timed::is_timed(assignment) {
        attempt_record::notify_of_dates(tx, attempt);
    }
    Ok(end)
}

/// Notifies everyone who is taking a quiz that an outage has ended, because the outage may have extended their time.
pub(crate) fn notify_of_outage(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let mut before: Option<Vec<u8>> = None;
    for _ in 0..MAX_NOTIFIED_QUIZZES {
        let last = tx.store.range(Table::OpenQuizAttempts, &[], before.as_deref(), Order::Descending, 1)?.pop();
        let Some((mut owner, number)) = last else { break };
        let open = tx.store.get(tables::QuizAttempts, tables::QuizAttempts.parts(&[&*owner, &*number].concat()))?;
        if let Some(open) = open {
            // Only the clock of a timed assignment has no questions.
            let kind = if open.questions.is_empty() { EventKind::Assignment } else { EventKind::Quiz };
            tx.event(kind, open.course_id(), &open.assignment_id, Audience::Course);
        }
        // Skip to the next quiz, so that each quiz gets one event however many students are taking it.
        owner.truncate(ID_BYTES);
        before = Some(owner);
    }
    Ok(())
}

/// Reschedules the closing of open attempts after a date change. If `affected` is `None`, a background job reschedules
/// the attempts of all students.
pub(crate) fn reschedule(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    affected: Option<&BTreeSet<UserIdBuf>>,
) -> Result<()> {
    if let Some(students) = affected {
        return Ok(reschedule_students(tx, course, assignment, students)?);
    }
    if !attempt::has_no_open_attempts(&*tx.store, assignment.id())? {
        schedule_batch(tx, assignment, UserId::EMPTY);
    }
    Ok(())
}

/// Reschedules the open attempts of all quizzes in a course, because a changed late rule can move their closing times.
pub(crate) fn reschedule_for_late_rule(tx: &mut Tx<'_, '_>, course: &CourseRecord) -> Result<()> {
    for assignment in crate::records::assignment::published_assignments(&*tx.store, course.id())? {
        reschedule(tx, course, &assignment, None)?;
    }
    Ok(())
}

/// Adds a job that reschedules the next batch of a quiz's open attempts, starting after `after_user_id`.
fn schedule_batch(tx: &mut Tx<'_, '_>, quiz: &AssignmentRecord, after_user_id: &UserId) {
    let (course_id, assignment_id) = (quiz.course_id.clone(), quiz.assignment_id.clone());
    let id = [b"quiz watch ", assignment_id.as_bytes(), after_user_id.as_bytes()].concat();
    let entry = ScheduledQuizWatch { course_id, assignment_id, after_user_id: after_user_id.into() };
    schedule::at(tx, tx.now_ms(), &id, What::QuizWatch(entry));
}

/// Reschedules the closing of the next batch of open attempts. Returns the number of attempts in the batch.
pub(crate) fn reschedule_batch(tx: &mut Tx<'_, '_>, entry: &ScheduledQuizWatch) -> Result<usize> {
    let course = tx.store.get(tables::Courses, entry.course_id())?;
    let quiz = tx.store.get(tables::Assignments, (entry.course_id(), entry.assignment_id()))?;
    let (Some(course), Some(quiz)) = (course, quiz) else { return Ok(0) };
    let user_ids = attempt::users_with_open_attempt(&*tx.store, quiz.assignment_id(), entry.after_user_id(), BATCH)?;
    reschedule_students(tx, &course, &quiz, &user_ids)?;
    if let Some(last) = user_ids.last().filter(|_| user_ids.len() == BATCH) {
        schedule_batch(tx, &quiz, last);
    }
    Ok(user_ids.len())
}

/// Schedules the closing of each of these students' open attempts.
fn reschedule_students<'u>(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    user_ids: impl IntoIterator<Item = &'u UserIdBuf>,
) -> StoreResult<()> {
    for user_id in user_ids {
        let latest = attempt::latest(&*tx.store, assignment.id(), user_id)?;
        if let Some(open) = latest.filter(attempt::is_in_progress) {
            schedule_close(tx, course, assignment, &open)?;
        }
    }
    Ok(())
}

/// Reschedules the open attempts of all quizzes and timed work in a course that has just been completed.
pub(crate) fn reschedule_completed_course(tx: &mut Tx<'_, '_>, course: &CourseRecord) -> Result<()> {
    let published = assignment::published_assignments(&*tx.store, course.id())?;
    for timed in published.iter().filter(|assignment| quiz::has_clock(assignment)) {
        reschedule(tx, course, timed, None)?;
    }
    Ok(())
}

/// Runs a scheduled job that closes an attempt if its time has run out, and otherwise reschedules itself.
pub(crate) fn run(tx: &mut Tx<'_, '_>, entry: &ScheduledQuizEnd) -> Result<()> {
    let key = (entry.assignment_id(), entry.user_id(), entry.attempt);
    let attempt = tx.store.get(tables::QuizAttempts, key)?;
    let course = tx.store.get(tables::Courses, entry.course_id())?;
    let assignment = tx.store.get(tables::Assignments, (entry.course_id(), entry.assignment_id()))?;
    let open = attempt.filter(attempt::is_in_progress);
    let (Some(attempt), Some(course), Some(assignment)) = (open, course, assignment) else { return Ok(()) };
    let end = time::ends_at(&*tx.store, &course, &assignment, &attempt)?;
    if time::is_over(end, tx.now_ms()) {
        completion::complete(tx, &course, &assignment, attempt, end)?;
    } else {
        schedule_close(tx, &course, &assignment, &attempt)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
