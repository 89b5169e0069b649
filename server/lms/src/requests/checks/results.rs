//! Queries that return check results to students and graders.

use lectern_proto::internal::v1::{AssignmentRecord, CheckRecord, CheckedAttemptRecord};
use lectern_proto::v1::{self, CheckReport, CheckState};

use crate::access::prelude::*;
use crate::records::checks::shown::{self, Reader};
use crate::records::checks::{check, checker, of_attempt, parse_attempt_key, queue, total, unscored};
use crate::records::help_queue::answers::has_current_tests;
use crate::records::{anonymous, assignment, submission};
use crate::requests::messages::help_queue::answers;
use crate::store::decode;

/// The failure message shown for a failed check when the runner gave no reason.
const TIMEOUT_REASON: &str = "the runner did not report in time";

/// Returns the check of one attempt. The report includes only the parts that the caller may see.
pub fn get_check(view: &View<'_>, request: &v1::GetCheckRequest) -> Result<v1::GetCheckResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let user_id = submission::resolve_user_for_assignment(view, &access, &assignment, &request.user)?;
    let attempt = match request.attempt {
        0 => submission::attempts_used(view.store, assignment.id(), &user_id)?,
        attempt => attempt,
    };
    let empty = v1::GetCheckResponse::default();
    let checker_record = checker::of(view.store, &assignment)?.filter(|it| access.is_staff() || !it.stopped);
    let Some(checker_record) = checker_record else { return Ok(empty) };
    let Some(row) = of_attempt(view.store, assignment.id(), &user_id, attempt)? else { return Ok(empty) };
    let Some(record) = check(view.store, &row.check_id)? else { return Ok(empty) };
    view.record_read(&access, assignment.id(), &user_id);
    let mut shown = summary(view, &access, &assignment, (&user_id, attempt), &row, &record)?;
    match record.state() {
        CheckState::Waiting => shown.before = queue::count_ahead(view.store, &record)?,
        CheckState::Checked => {
            let reader = Reader::of(view, &access, &assignment, &user_id)?;
            let per_day = checker::settings(&checker::newest(view.store, &checker_record)?).results_per_day;
            if per_day > 0 && !reader.is_grader && !reader.is_closed {
                let student_key = (assignment.id(), &*user_id);
                shown.shown_at_ms =
                    shown::visible_at_ms(view.store, student_key, attempt, per_day)?.filter(|at| *at > view.now_ms);
            }
            if shown.shown_at_ms.is_none() {
                let report = view.store.get(tables::CheckReports, &record.check_id)?;
                let mut report = report.and_then(|report| report.report).unwrap_or_default();
                shown.hidden_tests = reader.redact(&mut report, total::of_check(&record));
                if !reader.is_grader {
                    let is_current = has_current_tests(view.store, assignment.id(), record.version)?;
                    answers::add_to_report(view, assignment.course_id(), assignment.id(), &mut report, is_current)?;
                }
                shown.report = Some(report);
            }
        }
        CheckState::Running | CheckState::Failed | CheckState::Unspecified => {}
    }
    anonymous::redact_check(view, &assignment, &user_id, &mut shown)?;
    Ok(v1::GetCheckResponse { check: Some(shown) })
}

/// Returns a check without its tests and output. Only graders get the score, and the whole failure message.
fn summary(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    (user_id, attempt): (&UserId, u32),
    row: &CheckedAttemptRecord,
    check: &CheckRecord,
) -> Result<v1::Check> {
    let (score, max_score) = (check.score, total::of_check(check));
    let is_scored = access.is_staff() && check.state() == CheckState::Checked;
    let is_failed = check.state() == CheckState::Failed;
    let compiler_errors = if is_failed { check.tries.last().map(|last| &last.compiler_errors) } else { None };
    Ok(v1::Check {
        check_id: check.check_id.clone(),
        state: check.state,
        version: check.version,
        attempt,
        student: Some(anonymous::person(view, assignment, user_id)?),
        queued_at_ms: row.queued_at_ms,
        // Identical submissions share a check, so the check may have ended before this attempt was queued. Showing that
        // earlier end time would tell the student that an identical submission exists.
        ended_at_ms: check.ended_at_ms.map(|ended_at_ms| ended_at_ms.max(row.queued_at_ms)),
        report: is_scored.then(|| CheckReport { score, max_score, ..CheckReport::default() }),
        failure: failure(check, access.is_staff()).into(),
        compiler_errors: compiler_errors.cloned().unwrap_or_default(),
        unreadable: unscored::is_withheld(check),
        ..v1::Check::default()
    })
}

/// Returns why a check has no result. After the first line of a withheld score's reason, it may quote hidden tests.
fn failure(check: &CheckRecord, is_staff: bool) -> &str {
    let Some(last) = check.tries.last().filter(|_| check.state() == CheckState::Failed) else { return "" };
    match (is_staff, last.reason.as_str()) {
        (true, "") => TIMEOUT_REASON,
        (true, reason) => reason,
        (false, reason) if last.unreadable => reason.lines().next().unwrap_or_default(),
        (false, _) => "",
    }
}

/// Lists an assignment's checks, ordered by student. During anonymous grading, they are ordered by anonymous number.
pub fn list_checks(view: &View<'_>, request: &v1::ListChecksRequest) -> Result<v1::ListChecksResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let summarize = |key: &[u8], row: &CheckedAttemptRecord| -> Result<Option<v1::Check>> {
        let (user_id, attempt) = parse_attempt_key(key);
        let is_wanted =
            |check: &CheckRecord| request.state() == CheckState::Unspecified || request.state() == check.state();
        match check(view.store, &row.check_id)?.filter(is_wanted) {
            Some(check) if access.sees_user(view.store, user_id)? => {
                let mut shown = summary(view, &access, &assignment, (user_id, attempt), row, &check)?;
                anonymous::redact_check(view, &assignment, user_id, &mut shown)?;
                Ok(Some(shown))
            }
            _ => Ok(None),
        }
    };
    let prefix = assignment.id();
    if !anonymous::is_active(&assignment) {
        let (checks, next_page_token) =
            paging::collect(view.store, tables::CheckedAttempts, prefix, Order::Ascending, &page, |key, bytes| {
                summarize(key, &decode(Table::CheckedAttempts, bytes)?)
            })?;
        return Ok(v1::ListChecksResponse { checks, next_page_token });
    }
    let (students, next_page_token) =
        paging::collect(view.store, tables::AnonymousPeople, prefix, Order::Ascending, &page, |_, user_id| {
            let (student_prefix, limit) = ((assignment.id(), UserId::decode(user_id)), limits::ATTEMPTS_SCANNED);
            let rows = view.store.records(tables::CheckedAttempts, student_prefix, None, Order::Ascending, limit)?;
            let mut checks = Vec::new();
            for (key, row) in rows {
                checks.extend(summarize(&key, &row)?);
            }
            Ok((!checks.is_empty()).then_some(v1::ListChecksResponse { checks, next_page_token: String::new() }))
        })?;
    let checks = students.into_iter().flat_map(|student| student.checks).collect();
    Ok(v1::ListChecksResponse { checks, next_page_token })
}
