//! Rechecks each student's work on an assignment against the current dates. The work may now be missing, no longer
//! missing, or less late.
//!
//! Every operation that changes dates calls this module with the affected students. Examples are an extension, a new
//! due date, a longer grace period, and a move to another section or team. A scheduled job (a sweep) then visits these
//! students, or the whole course, in bounded batches, and applies `lateness_recalc.rs` and `missing.rs` to each
//! student. A sweep is also scheduled for the moment when work can first be missing.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{
    AssignmentRecord, CourseRecord, EnrollmentRecord, ScheduleRecord, ScheduledRecheck, schedule_record::What,
};
use lectern_proto::v1::CourseState;

use crate::access::context::Tx;
use crate::access::enrollment;
use crate::records::{assignment, assignment_counts, policy, team};
use crate::rules::{lateness_recalc, missing, schedule};
use crate::store::keys::{key1, key2};
use crate::store::refusal::Result;
use crate::store::words::trail;
use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// The maximum number of students per batch.
pub(crate) const BATCH: usize = 250;
/// The maximum number of students plus attempts visited per batch. A batch may exceed this limit to finish its last
/// student.
const MAX_WORK: usize = 1_000;
/// If a date change affects more students than this, the whole course is swept. The limit is high enough for two full
/// teams.
const MAX_LISTED_STUDENTS: usize = 100;

/// Schedules an immediate sweep of students whose dates may have changed, and of their teammates. If `affected` is
/// `None`, sweeps all students.
pub(crate) fn sweep_assignment(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    affected: Option<&BTreeSet<String>>,
) -> StoreResult<()> {
    let counts = assignment_counts::of(&*tx.store, &assignment.assignment_id)?;
    let has_scores = counts.graded > 0;
    let has_work = counts.submitted > 0;
    if !has_scores && !has_work {
        return Ok(());
    }
    let listed = affected.filter(|students| students.len() <= MAX_LISTED_STUDENTS);
    let mut user_ids = BTreeSet::new();
    for user_id in listed.into_iter().flatten() {
        user_ids.extend(team::member_ids(&*tx.store, &assignment.assignment_id, user_id)?);
    }
    if listed.is_none() || !user_ids.is_empty() {
        schedule_batch(tx, assignment, tx.now_ms(), user_ids.into_iter().collect(), String::new());
    }
    Ok(())
}

/// Calls `sweep_assignment` for each published assignment in the course that matches `filter`.
pub(crate) fn sweep_assignments(
    tx: &mut Tx<'_, '_>,
    course_id: &str,
    affected: Option<&BTreeSet<String>>,
    filter: impl Fn(&AssignmentRecord) -> bool,
) -> Result<()> {
    for it in assignment::published_assignments(&*tx.store, course_id)?.iter().filter(|it| filter(it)) {
        sweep_assignment(tx, it, affected)?;
    }
    Ok(())
}

/// Schedules a sweep of all students of an assignment at `at_ms`.
pub(crate) fn sweep_at(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, at_ms: i64) {
    schedule_batch(tx, assignment, at_ms, Vec::new(), String::new());
}

fn schedule_batch(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    at_ms: i64,
    user_ids: Vec<String>,
    after_user_id: String,
) {
    let entry = ScheduledRecheck {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        after_user_id,
        user_ids,
    };
    // The job that opens the assignment may be scheduled for the same time under the plain assignment id, so add a
    // prefix to this job's id. Also include the resume position and the students, so that two sweeps never overwrite
    // each other's job.
    let mut id = [b"missing ", assignment.assignment_id.as_bytes(), entry.after_user_id.as_bytes()].concat();
    if !entry.user_ids.is_empty() {
        id.extend_from_slice(blake3::hash(entry.user_ids.concat().as_bytes()).as_bytes());
    }
    schedule::at(tx, at_ms.max(tx.now_ms()), &id, ScheduleRecord { what: Some(What::Recheck(entry)) });
}

/// Runs one batch of a sweep that was scheduled for `due_at_ms`. Returns the amount of work done.
pub(crate) fn run(tx: &mut Tx<'_, '_>, due_at_ms: i64, entry: &ScheduledRecheck) -> Result<usize> {
    let key = key2(&entry.course_id, &entry.assignment_id);
    let assignment = tx.store.record(tables::Assignments, &key)?;
    let course = tx.store.record(tables::Courses, &key1(&entry.course_id))?;
    let (Some(assignment), Some(course)) = (assignment, course) else { return Ok(0) };
    let missing_percent = policy::read(&*tx.store, &entry.course_id)?.policy.and_then(|policy| policy.missing_percent);
    let open = match course.state() {
        CourseState::Available | CourseState::Unpublished => true,
        // Finish a sweep if it had already started or become due by the time the course was completed.
        CourseState::Completed => {
            course.completed_at_ms.is_some_and(|at| due_at_ms <= at || !entry.after_user_id.is_empty())
        }
        CourseState::Deleted | CourseState::Unspecified => false,
    };
    if !open || assignment.deleted || !assignment::is_published(&assignment) {
        return Ok(0);
    }
    let mut batch = next_batch(&*tx.store, entry)?;
    let (visited, work) = recalculate_lateness(tx, &course, &assignment, &batch)?;
    let more = batch.len() == BATCH || visited < batch.len();
    batch.truncate(visited);
    let students = batch.iter().filter(|enrollment| enrollment::is_current_student(enrollment));
    let students: Vec<&str> = students.map(|enrollment| &*enrollment.user_id).collect();
    let not_missing = missing::no_longer_missing(tx, &course, &assignment, &students)?;
    missing::remove_scores(tx, &course, &assignment, &not_missing, &trail::not_missing_now())?;
    if let Some(percent) = missing_percent {
        missing::apply_policy(tx, &course, &assignment, &students, percent)?;
    }
    if let Some(last) = batch.last().filter(|_| more) {
        schedule_batch(tx, &assignment, tx.now_ms(), entry.user_ids.clone(), last.user_id.clone());
    }
    Ok(work)
}

/// Returns the next batch of enrollments for a sweep.
fn next_batch(store: &dyn Store, entry: &ScheduledRecheck) -> StoreResult<Vec<EnrollmentRecord>> {
    let ScheduledRecheck { course_id, after_user_id, user_ids, .. } = entry;
    let mut batch = Vec::new();
    if user_ids.is_empty() {
        let after = (!after_user_id.is_empty()).then(|| key2(course_id, after_user_id));
        let rows = store.records(tables::Enrollments, &key1(course_id), after.as_deref(), Order::Ascending, BATCH)?;
        batch.extend(rows.into_iter().map(|(_, enrollment)| enrollment));
    }
    for user_id in user_ids.iter().filter(|user_id| *user_id > after_user_id) {
        batch.extend(enrollment::find(store, course_id, user_id)?);
    }
    Ok(batch)
}

/// Recalculates lateness for the students in `batch`, until `MAX_WORK` is reached. Returns the number of students
/// visited and the amount of work done.
fn recalculate_lateness(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    batch: &[EnrollmentRecord],
) -> Result<(usize, usize)> {
    let mut work = 0;
    for (visited, enrollment) in batch.iter().enumerate() {
        if work >= MAX_WORK {
            return Ok((visited, work));
        }
        work += 1;
        if enrollment::is_graded_student(enrollment) {
            work += lateness_recalc::reduce_lateness(tx, course, assignment, &enrollment.user_id)?;
        }
    }
    Ok((batch.len(), work))
}

#[cfg(test)]
#[path = "deadline_sweep_tests.rs"]
mod tests;
