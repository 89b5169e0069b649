//! Recalculates many students' grades after a rule change, in batches.
//!
//! A handler only queues a recalculation. The first batch runs once the command has stored all its changes, so a small
//! course is up to date by the time the response is sent. Further batches run as jobs, even if the course is completed
//! meanwhile.

mod pending;
mod students;

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{RecalculationRecord, ScheduledRecalculation};
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::rules::schedule;

pub(crate) use pending::{Consent, job, late_rules_changed, queue, refunds_changed, rules_changed, take};
pub(crate) use students::{next_students, settle_students};

/// The size of the first batch, which runs as part of the command that changed the rules. A small course fits in it.
const FIRST_BATCH: BatchSize = BatchSize { students: 250, work: 500 };
/// The size of the batches that run as jobs. It is small, because submissions wait while a batch is applied.
const LATER_BATCH: BatchSize = BatchSize { students: 100, work: 100 };
/// How much each gradebook cell or attempt counts against the work budget that scheduled jobs share. One full batch
/// uses up that budget, so a submission never waits for more than one batch.
pub(crate) const WEIGHT: usize = 20;

/// The limits of one batch.
#[derive(Clone, Copy)]
struct BatchSize {
    /// The maximum number of students.
    students: usize,
    /// The maximum number of gradebook cells plus attempts to read. A batch may exceed this to finish its last student.
    work: usize,
}

/// Starts the recalculations that the command has queued.
pub(crate) fn start(tx: &mut Tx<'_, '_>, consent: Consent) -> Result<()> {
    let mut work = 0;
    for job in take(tx, consent)? {
        let changes_rules_for_all = job.user_ids.is_empty() && !job.scores_only;
        if changes_rules_for_all && !job.lower {
            withdraw_consent(tx, &job)?;
        }

        if work < FIRST_BATCH.work {
            work += run_batch(tx, job, FIRST_BATCH)?;
        } else {
            schedule_rest(tx, job);
        }
    }
    Ok(())
}

/// Stops running recalculations from lowering posted grades if they share an assignment with `job`. Their remaining
/// batches will use the newest rules, but lowering was only allowed for the earlier rule change.
fn withdraw_consent(tx: &mut Tx<'_, '_>, job: &ScheduledRecalculation) -> StoreResult<()> {
    let rows = tx.store.records(tables::Recalculations, job.course_id(), None, Order::Ascending, usize::MAX)?;
    for (key, mut running) in rows {
        if running.lower && share_an_assignment(&job.assignment_ids, &running.assignment_ids) {
            running.lower = false;
            tx.put(tables::Recalculations, tables::Recalculations.parts(&key), &running);
        }
    }
    Ok(())
}

/// Compares the assignment ids of two jobs. An empty list stands for all assignments.
fn share_an_assignment(ours: &[String], theirs: &[String]) -> bool {
    ours.is_empty() || theirs.is_empty() || ours.iter().any(|id| theirs.contains(id))
}

/// Runs one batch of a scheduled recalculation. Returns how much of the scheduler's work budget it used.
pub(crate) fn run(tx: &mut Tx<'_, '_>, job: ScheduledRecalculation) -> Result<usize> {
    Ok(run_batch(tx, job, LATER_BATCH)? * WEIGHT)
}

/// Runs one batch and schedules the next. Returns the number of cells and attempts that it read.
fn run_batch(tx: &mut Tx<'_, '_>, mut job: ScheduledRecalculation, size: BatchSize) -> Result<usize> {
    let was_scheduled = !job.recalculation_id.is_empty();
    if was_scheduled {
        // A later change of rules may have withdrawn the consent.
        let record = tx.store.get(tables::Recalculations, (job.course_id(), &job.recalculation_id))?;
        job.lower &= record.is_some_and(|record| record.lower);
    }

    let limit = tx.store.batch_size(size.students);
    let students = next_students(&*tx.store, job.course_id(), &job.user_ids, job.after_user_id(), limit)?;
    let progress = settle_students(tx, &job, &students, size.work)?;

    if let Some(last) = progress.resume_after(&students, limit) {
        job.after_user_id = last.into();
        schedule_rest(tx, job);
    } else if was_scheduled {
        tx.delete(tables::Recalculations, (job.course_id(), &job.recalculation_id));
        tx.event(EventKind::Grading, job.course_id(), &job.course_id, Audience::Staff);
    }
    Ok(progress.work)
}

/// Schedules a job's next batch. The first time, it also records the recalculation as running.
fn schedule_rest(tx: &mut Tx<'_, '_>, mut job: ScheduledRecalculation) {
    if job.recalculation_id.is_empty() {
        job.recalculation_id = tx.ids.next_id();
        let record = RecalculationRecord { assignment_ids: job.assignment_ids.clone(), lower: job.lower };
        tx.put(tables::Recalculations, (job.course_id(), &job.recalculation_id), &record);
    }

    let id = [b"recalculate ", job.recalculation_id.as_bytes()].concat();
    schedule::at(tx, tx.now_ms(), &id, What::Recalculation(job));
}
