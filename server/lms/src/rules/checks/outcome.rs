//! Records the outcome of a check, and delivers it to all students whose attempts share the check.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord, CheckReportRecord, CourseRecord, ScheduledOutcome};
use lectern_proto::v1::{CheckReport, CheckState, EventKind};
use prost::Message as _;

use crate::access::prelude::*;
use crate::records::checks::{check, of_attempt, parse_attempt_key, unscored};
use crate::records::effective_attempt;
use crate::rules::checks::{bundle, leases, rerun, retest, scores, storage, totals};
use crate::rules::settle::Cause;
use crate::rules::{help_queue, schedule, settle, usage};

/// The maximum number of attempts that one job delivers an outcome to.
const BATCH: usize = 50;
/// The cost of one attempt, counted against the work budget of scheduled jobs.
const WEIGHT: usize = 10;

/// Finishes a running check. `report` is `None` if all tries have failed.
pub(crate) fn finish(tx: &mut Tx<'_, '_>, before: &CheckRecord, report: Option<&CheckReport>) -> StoreResult<()> {
    leases::release(tx, before)?;

    let mut check = CheckRecord { ended_at_ms: Some(tx.now_ms()), lease: None, ..before.clone() };
    if let Some(report) = report {
        check.set_state(CheckState::Checked);
        check.score = report.score;
        check.max_score = report.max_score;
        totals::add_to_result(tx, &mut check)?;
        check.ended_by_lease_id = before.lease.as_ref().map_or_default(|lease| lease.lease_id.clone());

        let record = CheckReportRecord { report: Some(report.clone()) };
        usage::add_text(tx, check.course_id(), None, record.encoded_len())?;
        tx.put(tables::CheckReports, &check.check_id, &record);
        help_queue::update_answers(tx, &check, report)?;
    } else {
        check.set_state(CheckState::Failed);
        if check.attempts > 0 {
            storage::notify_instructors(tx, &check, |checker| checker.failed_at_ms = check.ended_at_ms)?;
        }
    }

    storage::put(tx, Some(before), &check);
    storage::update_counts(tx, check.assignment_id(), check.attempts, (before.state(), check.state()))?;
    bundle::release(tx, &check)?;
    deliver(tx, &check.check_id, UserId::EMPTY);
    Ok(())
}

/// Schedules delivery of a check's outcome to one student. If `user_id` is empty, delivers it to all students who share
/// the check.
pub(crate) fn deliver(tx: &mut Tx<'_, '_>, check_id: &str, user_id: &UserId) {
    let job = ScheduledOutcome { check_id: check_id.into(), user_id: user_id.into(), ..ScheduledOutcome::default() };
    schedule_batch(tx, job);
}

/// If an attempt's check has an outcome, delivers the outcome again, so that the student's grade is recalculated.
/// Called when a different attempt starts to count.
pub(crate) fn redeliver(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    attempt: u32,
) -> StoreResult<()> {
    if assignment.checker
        && let Some(row) = of_attempt(&*tx.store, assignment.id(), user_id, attempt)?
        && !row.check_id.is_empty()
    {
        deliver(tx, &row.check_id, user_id);
    }
    Ok(())
}

fn schedule_batch(tx: &mut Tx<'_, '_>, job: ScheduledOutcome) {
    let id = [b"outcome ", job.check_id.as_bytes(), job.user_id.as_bytes()].concat();
    schedule::at(tx, schedule::LOW_PRIORITY, &id, What::CheckOutcome(job));
}

/// Runs a scheduled job that delivers an outcome to the next batch of attempts. Returns the amount of work done.
pub(crate) fn run_batch(tx: &mut Tx<'_, '_>, job: &ScheduledOutcome) -> Result<usize> {
    let Some(check) = check(&*tx.store, &job.check_id)? else { return Ok(0) };
    let Some(course) = tx.store.get(tables::Courses, check.course_id())? else { return Ok(0) };
    let Some(assignment) = lookup::assignment(&*tx.store, check.course_id(), &check.assignment_id)? else {
        return Ok(0);
    };

    let prefix = (&*job.check_id, job.user_id());
    let after = if job.after_key.is_empty() { None } else { Some(&*job.after_key) };
    let size = tx.store.batch_size(BATCH);
    let rows = tx.store.prefix(tables::CheckSharers, prefix, after, Order::Ascending, size)?;
    for (key, _) in &rows {
        let (user_id, attempt) = parse_attempt_key(key);
        deliver_to_attempt(tx, &course, &assignment, &check, user_id, attempt)?;
    }

    if rows.len() == size
        && let Some((last, _)) = rows.last()
    {
        schedule_batch(tx, ScheduledOutcome { after_key: last.clone(), ..job.clone() });
    }
    Ok(rows.len() * WEIGHT)
}

fn deliver_to_attempt(
    tx: &mut Tx<'_, '_>,
    course: &CourseRecord,
    assignment: &AssignmentRecord,
    check: &CheckRecord,
    user_id: &UserId,
    attempt: u32,
) -> Result<()> {
    let assignment_id = assignment.id();
    let Some(before) = of_attempt(&*tx.store, assignment_id, user_id, attempt)? else { return Ok(()) };
    if retest::is_retest(&before, &check.check_id) {
        return retest::finish(tx, course, assignment, (user_id, attempt), before);
    }

    // The check of a rerun is only tallied. The student sees it once the rerun is applied.
    let is_shown = before.check_id == check.check_id;

    let mut row = before.clone();
    if is_shown && check.state() == CheckState::Checked {
        row.ended_at_ms.get_or_insert(tx.now_ms());
    }
    let is_counted = rerun::count(tx, assignment_id, &mut row)?;
    if row != before {
        tx.put(tables::CheckedAttempts, (assignment_id, user_id, attempt), &row);
    }

    if is_shown {
        // This comes first, because a later recalculation may not lower a posted score.
        if unscored::forfeits_points_for_submitting(&*tx.store, assignment, user_id, attempt)?
            && effective_attempt::attempt(&*tx.store, assignment_id, user_id)? == attempt
        {
            settle::work_changed(tx, assignment, user_id, Cause::Attempt)?;
        }
        scores::update_grade(tx, course, assignment, user_id, scores::Occasion::Result(attempt))?;
        tx.event(EventKind::Submission, course.id(), assignment_id, Audience::UserAndStaff(user_id.into()));
    }
    if is_counted {
        rerun::follow_student(tx, course, assignment, user_id)?;
    }
    Ok(())
}
