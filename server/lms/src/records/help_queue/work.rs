//! The code and the test result that a ticket carries, and who may read them.
//!
//! A ticket shows everybody the same result: the always visible tests. The student stands beside the staff's screen.

use lectern_proto::internal::v1::{FileRecord, FileUse, SubmissionRecord, TicketRecord};
use lectern_proto::v1::{self, CheckReport, CheckState};

use crate::access::prelude::*;
use crate::records::anonymous;
use crate::records::checks::shown::{self, Reader};
use crate::records::checks::{self, checker, public_run, total};
use crate::records::help_queue::{find, is_taken_by};

/// Returns true if the caller is staff who may read the ticket: they see its student, or have taken it.
pub(crate) fn is_open_to_staff(view: &View<'_>, access: &CourseAccess, ticket: &TicketRecord) -> StoreResult<bool> {
    Ok(access.is_staff()
        && (is_taken_by(ticket, view.actor.user_id()) || access.sees_user(view.store, ticket.user_id())?))
}

/// Brings a ticket up to date with its work. Call this before showing or comparing its test.
///
/// A pending result may have arrived, and grading may have become anonymous.
pub(crate) fn refresh(store: &dyn Store, ticket: &mut TicketRecord, now_ms: i64) -> StoreResult<()> {
    if ticket.assignment_id.is_empty() {
        return Ok(());
    }

    let assignment = lookup::shared_assignment(store, ticket.course_id(), &ticket.assignment_id)?;
    if assignment.is_none_or(|assignment| anonymous::is_active(&assignment)) {
        ticket.test.clear();
        ticket.run_id.clear();
        ticket.attempt = 0;
        ticket.tests = None;
    } else if ticket.tests.is_some_and(|tests| tests.pending) {
        let check = result(store, ticket, now_ms)?.unwrap_or_default();
        ticket.tests = summary(&check);
        if ticket.test.is_empty() {
            ticket.test = failing_tests(&check).into_iter().next().unwrap_or_default();
        }
    }
    Ok(())
}

fn summary(check: &v1::Check) -> Option<v1::TestSummary> {
    if matches!(check.state(), CheckState::Waiting | CheckState::Running) || check.shown_at_ms.is_some() {
        return Some(v1::TestSummary { pending: true, ..v1::TestSummary::default() });
    }
    if check.state() == CheckState::Failed {
        return Some(v1::TestSummary { unscored: true, ..v1::TestSummary::default() });
    }

    let report = check.report.as_ref().filter(|report| !report.tests.is_empty())?;
    let count = |passed: bool| report.tests.iter().filter(|test| test.passed == passed).count();
    let [passed, failed] = [true, false].map(|passed| u32::try_from(count(passed)).unwrap_or(u32::MAX));
    Some(v1::TestSummary { passed, failed, score: report.score, max_score: report.max_score, ..Default::default() })
}

/// Returns the names of a check's failed tests, in order.
pub(crate) fn failing_tests(check: &v1::Check) -> Vec<String> {
    let tests = check.report.iter().flat_map(|report| &report.tests);
    tests.filter(|test| !test.passed).map(|test| test.name.clone()).collect()
}

/// Returns the result of a ticket's work, if it has one.
pub(crate) fn result(store: &dyn Store, ticket: &TicketRecord, now_ms: i64) -> StoreResult<Option<v1::Check>> {
    if ticket.run_id.is_empty() {
        return submission_result(store, ticket, now_ms);
    }

    let Some(run) = public_run::find(store, &ticket.run_id)? else { return Ok(None) };
    let mut check = v1::Check { state: run.state, failure: run.failure, ..v1::Check::default() };
    if let Some(report) = run.report {
        let max_score = report.max_score;
        add_report(&mut check, report, max_score);
    }
    Ok(Some(check))
}

fn submission_result(store: &dyn Store, ticket: &TicketRecord, now_ms: i64) -> StoreResult<Option<v1::Check>> {
    if ticket.attempt == 0 {
        return Ok(None);
    }

    let student = (ticket.assignment_id(), ticket.user_id());
    let tests = store.get(tables::Checkers, ticket.assignment_id())?;
    let Some(tests) = tests.filter(|tests| !tests.stopped && !tests.removed) else { return Ok(None) };
    let Some(row) = checks::of_attempt(store, student.0, student.1, ticket.attempt)? else { return Ok(None) };
    let Some(record) = checks::check(store, &row.check_id)? else { return Ok(None) };

    let mut check = v1::Check { state: record.state, attempt: ticket.attempt, ..v1::Check::default() };
    if record.state() == CheckState::Failed
        && let Some(last) = record.tries.last()
    {
        check.compiler_errors.clone_from(&last.compiler_errors);
        check.unreadable = last.unreadable;
        if last.unreadable {
            // The rest may quote hidden tests.
            check.failure = last.reason.lines().next().unwrap_or_default().into();
        }
    }
    if record.state() != CheckState::Checked {
        return Ok(Some(check));
    }

    // A ticket must not be a way around the daily limit on results.
    let per_day = checker::settings(&checker::newest(store, &tests)?).results_per_day;
    if per_day > 0 {
        check.shown_at_ms = shown::visible_at_ms(store, student, ticket.attempt, per_day)?.filter(|at| *at > now_ms);
    }
    if check.shown_at_ms.is_none() {
        let stored = store.get(tables::CheckReports, &record.check_id)?.unwrap_or_default();
        add_report(&mut check, stored.report.unwrap_or_default(), total::of_check(&record));
    }
    Ok(Some(check))
}

fn add_report(check: &mut v1::Check, mut report: CheckReport, total: i64) {
    let anybody = Reader { is_grader: false, is_closed: false, is_graded: false };
    check.hidden_tests = anybody.redact(&mut report, total);
    check.report = Some(report);
}

/// Returns the submission that a ticket carries.
pub(crate) fn submission(store: &dyn Store, ticket: &TicketRecord) -> StoreResult<Option<SubmissionRecord>> {
    if ticket.attempt == 0 {
        return Ok(None);
    }
    store.get(tables::Submissions, (ticket.assignment_id(), ticket.user_id(), ticket.attempt))
}

/// Returns the ids of the files that a ticket carries.
pub(crate) fn file_ids(store: &dyn Store, ticket: &TicketRecord) -> StoreResult<Vec<String>> {
    if ticket.run_id.is_empty() {
        return Ok(submission(store, ticket)?.unwrap_or_default().file_ids);
    }
    Ok(public_run::find(store, &ticket.run_id)?.unwrap_or_default().file_ids)
}

/// Returns true if a ticket lets the caller read a file.
pub(crate) fn shares_file(view: &View<'_>, access: &CourseAccess, file: &FileRecord) -> StoreResult<bool> {
    let course_id = access.course.id();
    let user_id = view.actor.user_id();

    let mut tickets = Vec::new();
    if file.r#use() == FileUse::PublicRun {
        let run = public_run::find(view.store, &file.used_by_id)?.unwrap_or_default();
        tickets.extend(find(view.store, course_id, run.ticket)?);
    } else if file.r#use() == FileUse::Submission && access.is_limited() {
        tickets = view.store.scan(tables::LiveTickets, course_id, usize::MAX)?;
        tickets.retain(|ticket| is_taken_by(ticket, user_id));
    }

    for mut ticket in tickets {
        refresh(view.store, &mut ticket, view.now_ms)?;
        let is_reader = ticket.user_id == user_id || is_open_to_staff(view, access, &ticket)?;
        if is_reader && file_ids(view.store, &ticket)?.contains(&file.file_id) {
            return Ok(true);
        }
    }
    Ok(false)
}
