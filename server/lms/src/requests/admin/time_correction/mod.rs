//! Corrects the cluster time after the nodes' clocks were wrong, and marks the submissions that got a wrong timestamp.
//!
//! A submission with a timestamp in the future was really made before the correction, so its timestamp is set to the
//! time of the correction. Dates that the wrong clocks had already passed are in the future again. If work was wrongly
//! scored as missing, that score is removed. Other effects are not undone. For example, a quiz attempt that ended too
//! early stays ended.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AssignmentRecord, CorrectTime, ScheduledTimeMark, SubmissionRecord};

use crate::access::prelude::*;
use crate::records::{assignment, dates, submission};
use crate::rules::checks::leases;
use crate::rules::{audit, deadline_sweep, full_disks, missing, outage, schedule, settle};
use crate::store::keys::Parts as _;
use crate::store::phrases::audit_messages;

const SUBMISSIONS_PER_BATCH: usize = 500;
const COURSES_PER_BATCH: usize = 10;

/// Sets the cluster time to this command's timestamp, even if that moves the time backwards. If submissions may have
/// wrong timestamps, schedules a background job to repair them.
pub(crate) fn correct_time(tx: &mut Tx<'_, '_>, command: &CorrectTime) -> Result<()> {
    let (before_ms, now_ms) = (lookup::cluster(tx.store)?.now_ms, tx.now_ms());
    outage::truncate_to_now(tx)?;
    full_disks::truncate_to_now(tx)?;
    outage::record(tx, command.leaderless_since_ms)?;
    leases::adjust_to_corrected_time(tx)?;
    if before_ms > now_ms || command.false_since_ms.is_some() {
        let from_ms = command.false_since_ms.map_or(now_ms, |since_ms| since_ms.min(now_ms));
        let before_index = tx.context.index;
        schedule_batch(tx, ScheduledTimeMark { from_ms, before_index, corrected_ms: now_ms, ..Default::default() });
    }
    audit::Entry::for_cluster("time.correct", &audit_messages::cluster_time())
        .before(&dates::rfc3339(before_ms))
        .after(&dates::rfc3339(now_ms))
        .write(tx);
    Ok(())
}

fn schedule_batch(tx: &mut Tx<'_, '_>, entry: ScheduledTimeMark) {
    let id = ("time ", entry.before_index).encode();
    schedule::at(tx, schedule::LOW_PRIORITY, &id, What::TimeMark(entry));
}

/// Runs the next batch of repairs after a time correction: first submissions, then course dates. Returns the number of
/// records examined.
pub(crate) fn run_batch(tx: &mut Tx<'_, '_>, entry: &ScheduledTimeMark) -> Result<usize> {
    if entry.in_courses { reschedule_courses(tx, entry) } else { correct_submissions(tx, entry) }
}

/// Marks and corrects the wrong timestamps in one batch of submissions, then schedules the next batch.
fn correct_submissions(tx: &mut Tx<'_, '_>, entry: &ScheduledTimeMark) -> Result<usize> {
    let rows = tx.store.records(tables::Submissions, (), resume_key(entry), Order::Ascending, SUBMISSIONS_PER_BATCH)?;
    let (count, last) = (rows.len(), rows.last().map(|(key, _)| key.clone()));
    let (mut students, mut changed) = (Vec::new(), Vec::new());
    for (key, mut work) in rows {
        if work.stamped_at_ms < entry.from_ms || work.index >= entry.before_index {
            continue;
        }
        work.unconfirmed_at_ms.get_or_insert(work.stamped_at_ms);
        work.stamped_at_ms = work.stamped_at_ms.min(entry.corrected_ms);
        work.submitted_at_ms = work.submitted_at_ms.min(entry.corrected_ms);
        let user_id = submission::user_of(work.submitter.as_ref()).to_owned();
        students.push((work.course_id().to_owned(), work.assignment_id().to_owned(), user_id));
        tx.put(tables::Submissions, tables::Submissions.parts(&key), &work);
        changed.push(key);
    }
    students.dedup();
    for (course_id, assignment_id, user_id) in students {
        let course = tx.store.get(tables::Courses, &course_id)?;
        let assignment = tx.store.get(tables::Assignments, (&course_id, &assignment_id))?;
        let (Some(course), Some(assignment)) = (course, assignment) else { continue };
        settle::rules_changed_now(tx, &course, &assignment, &user_id)?;
    }
    // Clear the `late` flags so that receipts are correct. This must come last, because the loop above needs the old
    // flags to restore grades and late days.
    for key in changed {
        let work = tx.store.get(tables::Submissions, tables::Submissions.parts(&key))?;
        if let Some(work) =
            work.filter(|work| work.late && work.due_at_ms.is_none_or(|due| work.submitted_at_ms <= due))
        {
            tx.put(tables::Submissions, tables::Submissions.parts(&key), &SubmissionRecord { late: false, ..work });
        }
    }
    let next = match last.filter(|_| count == SUBMISSIONS_PER_BATCH) {
        Some(after_key) => ScheduledTimeMark { after_key, ..entry.clone() },
        None => ScheduledTimeMark { after_key: Vec::new(), in_courses: true, ..entry.clone() },
    };
    schedule_batch(tx, next);
    Ok(count)
}

/// For one batch of courses, reschedules the jobs for release dates and due dates that are still in the future.
fn reschedule_courses(tx: &mut Tx<'_, '_>, entry: &ScheduledTimeMark) -> Result<usize> {
    let rows = tx.store.records(tables::Courses, (), resume_key(entry), Order::Ascending, COURSES_PER_BATCH)?;
    let mut count = 0;
    for (_, course) in &rows {
        let assignments = assignment::published_assignments(&*tx.store, course.id())?;
        count += 1 + assignments.len();
        for assignment in &assignments {
            reschedule_assignment(tx, assignment)?;
        }
        count += reschedule_releases(tx, course.id())?;
    }
    if let Some((after_key, _)) = rows.last().filter(|_| rows.len() == COURSES_PER_BATCH) {
        schedule_batch(tx, ScheduledTimeMark { after_key: after_key.clone(), ..entry.clone() });
    }
    Ok(count)
}

fn reschedule_assignment(tx: &mut Tx<'_, '_>, assignment: &AssignmentRecord) -> StoreResult<()> {
    let settings = assignment.settings.as_ref();
    let (unlock, due) = settings.map_or((None, None), |settings| (settings.unlock_at_ms, settings.due_at_ms));
    schedule::release(tx, unlock, assignment.course_id(), &assignment.assignment_id);
    if due.is_some_and(|due| due > tx.now_ms()) {
        missing::schedule_sweep(tx, assignment, due)?;
        deadline_sweep::sweep_assignment(tx, assignment, None)?;
    }
    Ok(())
}

fn reschedule_releases(tx: &mut Tx<'_, '_>, course_id: &CourseId) -> StoreResult<usize> {
    let modules = tx.store.scan(tables::Modules, course_id, limits::MODULES_PER_COURSE)?;
    let materials = tx.store.scan(tables::Materials, course_id, limits::MATERIALS_PER_COURSE)?;
    for module in modules.iter().filter_map(|record| record.module.as_ref()) {
        schedule::release(tx, module.release_at_ms, course_id, &module.module_id);
    }
    for material in &materials {
        schedule::release(tx, material.release_at_ms, course_id, &material.material_id);
    }
    Ok(modules.len() + materials.len())
}

fn resume_key(entry: &ScheduledTimeMark) -> Option<&[u8]> {
    Some(&*entry.after_key).filter(|key| !key.is_empty())
}

#[cfg(test)]
mod tests;
