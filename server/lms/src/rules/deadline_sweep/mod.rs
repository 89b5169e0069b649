//! Rechecks each student's work on an assignment against the current dates. The work may now be missing, no longer
//! missing, or less late.
//!
//! Every operation that changes dates calls this module with the affected students. Examples are an extension, a new
//! due date, a longer grace period, and a move to another section or team. These students then get a
//! recalculation (`settle/batches/`).
//!
//! A *sweep* is a scheduled job that visits an assignment's students in bounded batches. One is scheduled for the
//! moment when work can first be missing.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, ScheduledRecalculation, ScheduledRecheck};
use lectern_proto::v1::CourseState;

use crate::access::prelude::*;
use crate::records::{assignment, assignment_counts, dates, policy, team};
use crate::rules::settle::{self, batches};
use crate::rules::{missing, schedule};

/// The maximum number of students per batch.
pub(crate) const BATCH: usize = 250;
/// The maximum number of students plus attempts visited per batch. A batch may exceed this limit to finish its last
/// student.
pub(crate) const MAX_WORK: usize = 1_000;
/// If a date change affects more students than this, the whole course is swept. The limit is high enough for two full
/// teams.
const MAX_LISTED_STUDENTS: usize = 100;

/// Rechecks the students whose dates may have changed, and their teammates. If `affected` is `None`, rechecks all
/// students.
pub(crate) fn sweep_assignment(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    affected: Option<&BTreeSet<UserIdBuf>>,
) -> StoreResult<()> {
    if !dates_affect_grades(tx, assignment)? {
        return Ok(());
    }

    let students = match affected {
        Some(students) if students.len() <= MAX_LISTED_STUDENTS => Some(with_teammates(tx, assignment, students)?),
        _ => None,
    };

    let assignment_ids = vec![assignment.assignment_id.clone()];
    settle::rules_changed(tx, assignment.course_id(), assignment_ids, students.as_ref())
}

/// Returns true if other dates for the assignment could change a grade.
fn dates_affect_grades(tx: &Tx<'_, '_>, assignment: &AssignmentRecord) -> StoreResult<bool> {
    let counts = assignment_counts::of(&*tx.store, assignment.id())?;
    if counts.graded > 0 || counts.submitted > 0 {
        return Ok(true);
    }

    // A preview must also show the work that becomes missing.
    let policy = policy::read(&*tx.store, assignment.course_id())?.policy.unwrap_or_default();
    Ok(policy.missing_percent.is_some())
}

/// Returns `students`, their current teammates, and those with whom they have submitted the assignment.
fn with_teammates(
    tx: &Tx<'_, '_>,
    assignment: &AssignmentRecord,
    students: &BTreeSet<UserIdBuf>,
) -> StoreResult<BTreeSet<UserIdBuf>> {
    let mut user_ids = BTreeSet::new();
    for user_id in students {
        user_ids.extend(team::member_ids(&*tx.store, assignment.id(), user_id)?);
        user_ids.extend(team::co_authors(&*tx.store, assignment.id(), user_id)?);
    }
    Ok(user_ids)
}

/// Calls `sweep_assignment` for each published assignment in the course that matches `filter`.
pub(crate) fn sweep_assignments(
    tx: &mut Tx<'_, '_>,
    course_id: &CourseId,
    affected: Option<&BTreeSet<UserIdBuf>>,
    filter: impl Fn(&AssignmentRecord) -> bool,
) -> Result<()> {
    for assignment in assignment::published_assignments(&*tx.store, course_id)? {
        if filter(&assignment) {
            sweep_assignment(tx, &assignment, affected)?;
        }
    }
    Ok(())
}

/// Schedules a sweep of all students of an assignment at `at_ms`.
pub(crate) fn sweep_at(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, at_ms: i64) {
    schedule_batch(tx, at_ms, sweep_of_all(assignment));
}

/// Schedules a sweep of one student at `at_ms`.
pub(crate) fn sweep_student_at(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, user_id: &UserId, at_ms: i64) {
    schedule_batch(tx, at_ms, ScheduledRecheck { user_ids: vec![user_id.into()], ..sweep_of_all(assignment) });
}

fn sweep_of_all(assignment: &AssignmentRecord) -> ScheduledRecheck {
    ScheduledRecheck {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        ..ScheduledRecheck::default()
    }
}

fn schedule_batch(tx: &mut Tx<'_, '_>, at_ms: i64, sweep: ScheduledRecheck) {
    // The job that opens the assignment may be scheduled for the same time under the plain assignment id, so add a
    // prefix to this job's id. Also include the resume position and the students, so that two sweeps never overwrite
    // each other's job.
    let mut id = [b"missing ", sweep.assignment_id.as_bytes(), sweep.after_user_id.as_bytes()].concat();
    if !sweep.user_ids.is_empty() {
        let students_digest = blake3::hash(sweep.user_ids.concat().as_bytes());
        id.extend_from_slice(students_digest.as_bytes());
    }

    schedule::at(tx, at_ms.max(tx.now_ms()), &id, What::Recheck(sweep));
}

/// Returns the recalculation that a sweep makes.
pub(crate) fn recalculation(sweep: &ScheduledRecheck) -> ScheduledRecalculation {
    let assignment_ids = vec![sweep.assignment_id.clone()];
    ScheduledRecalculation { assignment_ids, scores_only: true, skip_on_time: true, ..batches::job(sweep.course_id()) }
}

/// Runs one batch of a sweep that was scheduled for `due_at_ms`. Returns the amount of work done.
pub(crate) fn run(tx: &mut Tx<'_, '_>, due_at_ms: i64, sweep: &ScheduledRecheck) -> Result<usize> {
    let key = (sweep.course_id(), sweep.assignment_id());
    let Some(assignment) = tx.store.get(tables::Assignments, key)? else { return Ok(0) };
    let Some(course) = tx.store.get(tables::Courses, sweep.course_id())? else { return Ok(0) };
    if !may_run(&course, due_at_ms, sweep) || assignment.deleted || !assignment::is_published(&assignment) {
        return Ok(0);
    }

    // An outage may have moved the due date. Even if everybody has submitted, a student can still join before it.
    if let Some(due_ms) = assignment.settings.as_ref().and_then(|settings| settings.due_at_ms) {
        let moved_ms = dates::deadline_after_outages(&*tx.store, due_ms)?;
        if moved_ms > due_ms.max(tx.now_ms()) {
            missing::schedule_sweep(tx, &assignment, Some(moved_ms))?;
        }
    }

    let size = tx.store.batch_size(BATCH);
    let batch = batches::next_students(&*tx.store, sweep.course_id(), &sweep.user_ids, sweep.after_user_id(), size)?;
    let progress = batches::settle_students(tx, &recalculation(sweep), &batch, MAX_WORK)?;

    if let Some(last) = progress.resume_after(&batch, size) {
        let rest = ScheduledRecheck { after_user_id: last.into(), ..sweep.clone() };
        schedule_batch(tx, tx.now_ms(), rest);
    }
    Ok(progress.work)
}

/// Returns true if the course's state allows a sweep that was scheduled for `due_at_ms`.
fn may_run(course: &CourseRecord, due_at_ms: i64, sweep: &ScheduledRecheck) -> bool {
    let has_started = !sweep.after_user_id.is_empty();
    match course.state() {
        CourseState::Available | CourseState::Unpublished => true,
        // Finish a sweep if it had already started or become due by the time the course was completed.
        CourseState::Completed => course.completed_at_ms.is_some_and(|end_ms| has_started || due_at_ms <= end_ms),
        CourseState::Deleted | CourseState::Unspecified => false,
    }
}

#[cfg(test)]
mod tests;
