//! The outcome of a check, and the students who share it.

use lectern_proto::internal::v1::{
    AssignmentRecord, CheckRecord, CheckReportRecord, CourseRecord, ScheduleRecord, ScheduledOutcome,
    schedule_record::What,
};
use lectern_proto::v1::{CheckReport, CheckState, EventKind};
use prost::Message as _;

use crate::access::context::{Audience, Tx};
use crate::records::checks::{attempt_in, check, of_attempt};
use crate::rules::checks::{bundle, leases, place, rerun, scores, totals};
use crate::rules::{schedule, usage};
use crate::store::keys::{key1, key2, key3};
use crate::store::levels::CHECKER_TOTALS;
use crate::store::refusal::Result;
use crate::store::{Order, StoreExt, StoreResult, lookup, tables};

/// Attempts that are told in one go.
const BATCH: usize = 50;
/// The work for each of them, beside that of other jobs of the schedule.
const WEIGHT: usize = 10;

/// Ends a check that was running: with a report, or without one after three runners.
pub(crate) fn end(tx: &mut Tx<'_, '_>, before: &CheckRecord, report: Option<&CheckReport>) -> StoreResult<()> {
    leases::free(tx, before)?;
    let mut check = CheckRecord { ended_at_ms: Some(tx.now_ms()), lease: None, ..before.clone() };
    check.set_state(if report.is_some() { CheckState::Checked } else { CheckState::Failed });
    if let Some(report) = report {
        (check.score, check.max_score) = (report.score, report.max_score);
        check.total = totals::for_result(tx, &check)?;
        check.ended_by_lease_id = before.lease.as_ref().map(|lease| lease.lease_id.clone()).unwrap_or_default();
        let record = CheckReportRecord { report: Some(report.clone()) };
        usage::add_text(tx, &check.course_id, None, record.encoded_len())?;
        tx.put(tables::CheckReports, key1(&check.check_id), &record);
    } else if check.attempts > 0 && tx.context.feature_level >= CHECKER_TOTALS {
        place::notify_instructors(tx, &check, |checker| checker.failed_at_ms = check.ended_at_ms)?;
    }
    place::put(tx, Some(before), &check);
    place::count(tx, &check.assignment_id, check.attempts, (before.state(), check.state()))?;
    bundle::release(tx, &check)?;
    tell(tx, &check.check_id, "");
    Ok(())
}

/// Has the outcome of a check reach a student, or everyone who shares it.
pub(crate) fn tell(tx: &mut Tx<'_, '_>, check_id: &str, user_id: &str) {
    go_on_later(
        tx,
        ScheduledOutcome { check_id: check_id.into(), user_id: user_id.into(), ..ScheduledOutcome::default() },
    );
}

/// Another attempt counts: its outcome, where it has one, reaches the student again, and so their grade.
pub(crate) fn tell_again(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    user_id: &str,
    attempt: u32,
) -> StoreResult<()> {
    let row =
        if assignment.checker { of_attempt(&*tx.store, &assignment.assignment_id, user_id, attempt)? } else { None };
    if let Some(row) = row.filter(|row| !row.check_id.is_empty()) {
        tell(tx, &row.check_id, user_id);
    }
    Ok(())
}

fn go_on_later(tx: &mut Tx<'_, '_>, entry: ScheduledOutcome) {
    let id = [b"outcome ", entry.check_id.as_bytes(), entry.user_id.as_bytes()].concat();
    schedule::at(tx, schedule::WHENEVER, &id, ScheduleRecord { what: Some(What::CheckOutcome(entry)) });
}

/// Tells the next attempts; returns the work.
pub(crate) fn go_on(tx: &mut Tx<'_, '_>, entry: &ScheduledOutcome) -> Result<usize> {
    let Some(check) = check(&*tx.store, &entry.check_id)? else { return Ok(0) };
    let course = tx.store.record(tables::Courses, &key1(&check.course_id))?;
    let assignment = lookup::assignment(&*tx.store, &check.course_id, &check.assignment_id)?;
    let (Some(course), Some(assignment)) = (course, assignment) else { return Ok(0) };
    let (prefix, after) =
        (key2(&entry.check_id, &entry.user_id), Some(&*entry.after_key).filter(|key| !key.is_empty()));
    let rows = tx.store.prefix(tables::CheckSharers, &prefix, after, Order::Ascending, BATCH)?;
    for (key, _) in &rows {
        let (user_id, attempt) = attempt_in(key);
        tell_one(tx, (&course, &assignment), &check, &user_id, attempt)?;
    }
    if let Some((last, _)) = rows.last().filter(|_| rows.len() == BATCH) {
        go_on_later(tx, ScheduledOutcome { after_key: last.clone(), ..entry.clone() });
    }
    Ok(rows.len() * WEIGHT)
}

fn tell_one(
    tx: &mut Tx<'_, '_>,
    (course, assignment): (&CourseRecord, &AssignmentRecord),
    check: &CheckRecord,
    user_id: &str,
    attempt: u32,
) -> Result<()> {
    let assignment_id = &*assignment.assignment_id;
    let Some(before) = of_attempt(&*tx.store, assignment_id, user_id, attempt)? else { return Ok(()) };
    let (mut row, is_shown) = (before.clone(), before.check_id == check.check_id);
    if is_shown && check.state() == CheckState::Checked {
        row.ended_at_ms.get_or_insert(tx.now_ms());
    }
    rerun::count(tx, assignment_id, &mut row)?;
    if row != before {
        tx.put(tables::CheckedAttempts, key3(assignment_id, user_id, attempt), &row);
    }
    if is_shown {
        scores::settle(tx, course, assignment, user_id)?;
        tx.event(EventKind::Submission, &course.course_id, assignment_id, Audience::UserAndStaff(user_id.into()));
    }
    Ok(())
}
