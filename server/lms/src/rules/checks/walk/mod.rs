//! A *walk* applies a checker operation, such as a rerun, to all students of an assignment in batches. The first batch
//! runs immediately, and the rest run as scheduled jobs.

mod queue_rerun;
mod resume;
pub(super) mod switch_results;

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AssignmentRecord, CheckWalk, CheckerRecord, CourseRecord, ScheduledCheckWalk};
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::records::checks::{checker, parse_attempt_key};
use crate::rules::checks::{rerun, scores, storage};
use crate::rules::schedule;

/// The maximum number of rows per batch.
const BATCH: usize = 100;
/// The cost of one row, counted against the work budget of scheduled jobs.
const WEIGHT: usize = 10;

/// Starts a walk and runs its first batch. `rerun_id` is empty if the walk doesn't belong to a rerun.
pub(crate) fn begin(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord, walk: CheckWalk, rerun_id: &str) -> Result<()> {
    let first = ScheduledCheckWalk {
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        walk: walk.into(),
        rerun_id: rerun_id.into(),
        after_key: Vec::new(),
    };
    run_batch(tx, &first)?;
    Ok(())
}

/// Runs the next batch of a walk. Returns the amount of work done.
pub(crate) fn run_batch(tx: &mut Tx<'_, '_>, job: &ScheduledCheckWalk) -> Result<usize> {
    let Some(course) = tx.store.get(tables::Courses, job.course_id())? else { return Ok(0) };
    let Some(assignment) = lookup::assignment(&*tx.store, job.course_id(), &job.assignment_id)? else { return Ok(0) };
    let Some(checker) = checker::of(&*tx.store, &assignment)? else { return Ok(0) };

    // A walk that belongs to a rerun ends if that rerun is gone.
    let is_current_rerun = checker.rerun.as_ref().is_some_and(|rerun| rerun.rerun_id == job.rerun_id);
    if !job.rerun_id.is_empty() && !is_current_rerun {
        return Ok(0);
    }

    match visit_batch(tx, &course, &assignment, &checker, job)? {
        Some(after_key) => schedule_batch(tx, ScheduledCheckWalk { after_key, ..job.clone() }),
        None => finish(tx, job)?,
    }

    tx.event(EventKind::Assignment, job.course_id(), &job.assignment_id, Audience::Staff);
    Ok(BATCH * WEIGHT)
}

/// Visits the rows of one batch. If the batch was full, returns the key of its last row.
fn visit_batch(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    checker: &CheckerRecord,
    job: &ScheduledCheckWalk,
) -> Result<Option<Vec<u8>>> {
    let after = if job.after_key.is_empty() { None } else { Some(&*job.after_key) };
    let size = tx.store.batch_size(BATCH);

    // A rerun goes by students, because it also covers attempts that were never checked.
    if job.walk() == CheckWalk::Rerun {
        let rows = tx.store.records(tables::Enrollments, job.course_id(), after, Order::Ascending, size)?;
        for (_, student) in &rows {
            queue_rerun::visit(tx, course, assignment, checker, student)?;
        }
        return Ok(rows.get(size - 1).map(|(key, _)| key.clone()));
    }

    let rows = tx.store.records(tables::CheckedAttempts, job.assignment_id(), after, Order::Ascending, size)?;
    for (key, row) in &rows {
        let (user_id, attempt) = parse_attempt_key(key);
        match job.walk() {
            CheckWalk::Resume => resume::visit(tx, course, assignment, user_id, row)?,
            CheckWalk::Review => scores::update_grade(tx, course, assignment, user_id, scores::Occasion::Review)?,
            _ => switch_results::visit(tx, course, assignment, job, user_id, attempt, row)?,
        }
    }
    Ok(rows.get(size - 1).map(|(key, _)| key.clone()))
}

fn schedule_batch(tx: &mut Tx<'_, '_>, job: ScheduledCheckWalk) {
    // The id includes the kind of walk, so that different walks don't overwrite each other's job.
    let kind = u8::try_from(job.walk).unwrap_or(0);
    let id = [b"checks ", job.assignment_id.as_bytes(), &[kind]].concat();
    schedule::at(tx, schedule::LOW_PRIORITY, &id, What::CheckWalk(job));
}

fn finish(tx: &mut Tx<'_, '_>, job: &ScheduledCheckWalk) -> StoreResult<()> {
    storage::change_checker(tx, job.assignment_id(), |checker| {
        if let Some(rerun) = &mut checker.rerun
            && rerun.rerun_id == job.rerun_id
        {
            rerun.busy = false;
            rerun::end_if_settled(rerun);
        }
        // Nobody had submitted anything.
        checker.rerun.take_if(|rerun| rerun.is_automatic && !rerun.busy && rerun.total == 0);
    })
}
