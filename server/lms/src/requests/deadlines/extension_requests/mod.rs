//! Requests for an extension. A student asks before the due date. The request is granted automatically if the
//! assignment's late rule allows that. Otherwise, an instructor decides.
//!
//! A granted request becomes an ordinary extension. The student's reason may be about health, so teaching assistants
//! can't read it and it stays out of the audit trail.

use std::collections::BTreeSet;

use lectern_grading::calendar::{Calendar, DAY_SECONDS};
use lectern_grading::late_text;
use lectern_proto::internal::v1::{AssignmentRecord, ExtensionPaymentRecord, TimeRequestRecord};
use lectern_proto::v1::{self, Allowance, EventKind, ExtensionRule, GradingPolicy, TimeRequestState};

use crate::access::prelude::*;
use crate::records::allowances::{self, Book};
use crate::records::{
    assignment, attempt_lock, dates, extension, late_rules, late_settings, late_terms, policy, time_request,
};
use crate::requests::deadlines::postponing;
use crate::rules::{audit, settle};
use crate::store::tables::Key;

/// The maximum size of a student's reason or an instructor's answer.
const MAX_TEXT_BYTES: usize = 2_000;

/// Stores the caller's extension request, and grants it immediately if it qualifies for an automatic extension.
/// Requesting 0 seconds withdraws the caller's pending request.
pub(crate) fn request_time(tx: &mut Tx<'_, '_>, request: &v1::RequestTimeRequest) -> Result<v1::RequestTimeResponse> {
    let access = tx.course(&request.course, Role::Student)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let user_id = tx.actor.user_id().to_owned();
    if request.seconds == 0 {
        let mut record = pending(&*tx.store, &assignment, &user_id)?;
        record.set_state(TimeRequestState::Withdrawn);
        return Ok(v1::RequestTimeResponse { request: Some(put(tx, &access, &assignment, record)?) });
    }
    late_settings::check_duration(request.seconds)?;
    validate::body("reason", &request.reason, MAX_TEXT_BYTES)?;
    let policy = policy::read(&*tx.store, assignment.course_id())?.policy.unwrap_or_default();
    let rule = late_rules::of(&*tx.store, &access.course, &policy, &assignment)?;
    let extensions = rule.settings.extensions.unwrap_or_default();
    if extensions.no_requests {
        return refuse(because::time_requests_off(&assignment.slug));
    }
    let due_ms = current_due_ms(&*tx.store, &assignment, &user_id)?;
    if dates::effective(&*tx.store, &access.course, &assignment, &user_id)?.is_late(tx.now_ms()) {
        return refuse(because::too_late_to_ask(&assignment.slug));
    }
    let mut record = TimeRequestRecord {
        assignment_id: assignment.assignment_id.clone(),
        user_id: user_id.into(),
        state: TimeRequestState::Pending.into(),
        requested_at_ms: tx.now_ms(),
        seconds: request.seconds,
        reason: request.reason.trim().into(),
        from_due_at_ms: due_ms,
        due_at_ms: rule.calendar.add(due_ms, request.seconds),
        ..TimeRequestRecord::default()
    };
    // Once a grade is posted, new attempts may no longer count. In that case, don't grant the extension automatically:
    // it would let a new attempt replace the posted grade, which only staff may allow.
    if !attempt_lock::holds_all(&*tx.store, &assignment, record.user_id())?
        && is_short(&*tx.store, &assignment, &extensions, &rule.calendar, &record)?
        && pay(tx, &assignment, &policy, &extensions, &mut record)?
    {
        grant(tx, &access, &assignment, &rule.calendar, &mut record)?;
    } else if record.reason.is_empty() {
        return refuse(because::time_request_needs_reason());
    }
    Ok(v1::RequestTimeResponse { request: Some(put(tx, &access, &assignment, record)?) })
}

/// Grants or declines a pending extension request.
pub(crate) fn decide_time_request(
    tx: &mut Tx<'_, '_>,
    request: &v1::DecideTimeRequestRequest,
) -> Result<v1::DecideTimeRequestResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let student = enrollment::require_student(&*tx.store, &access, &request.user)?;
    validate::body("answer", &request.answer, MAX_TEXT_BYTES)?;
    late_settings::check_duration(request.seconds)?;
    let mut record = pending(&*tx.store, &assignment, student.user_id())?;
    if request.requested_at_ms.is_some_and(|at_ms| at_ms != record.requested_at_ms) {
        return refuse(because::time_request_changed(&student.username));
    }
    record.decided_by_user_id = tx.actor.user_id().into();
    record.answer = request.answer.trim().into();
    if request.grant {
        let policy = policy::read(&*tx.store, assignment.course_id())?.policy.unwrap_or_default();
        let calendar = late_rules::calendar(&access.course, &policy);
        if request.seconds > 0 {
            record.due_at_ms = calendar.add(record.from_due_at_ms, request.seconds);
        }
        grant(tx, &access, &assignment, &calendar, &mut record)?;
    } else {
        record.set_state(TimeRequestState::Declined);
        record.decided_at_ms = Some(tx.now_ms());
        let subject = format!("{}/{} {}", access.course.slug, assignment.slug, student.username);
        audit::Entry::new(assignment.course_id(), "override.decline", &subject)
            .before(&format!("+{}", late_text::format_duration(record.seconds)))
            .write(tx);
    }
    Ok(v1::DecideTimeRequestResponse { request: Some(put(tx, &access, &assignment, record)?) })
}

/// Lists extension requests. A student gets their own, and an instructor gets all requests in the course.
pub fn list_time_requests(
    view: &View<'_>,
    request: &v1::ListTimeRequestsRequest,
) -> Result<v1::ListTimeRequestsResponse> {
    let access = CourseAccess::open(view.store, view.actor, &request.course)?;
    let (store, course_id) = (view.store, access.course.id());
    if access.is_staff() {
        access.require_instructor()?;
    }
    let only = Some(&request.assignment).filter(|name| !name.is_empty());
    let only = only.map(|name| assignment::open(store, &access, name)).transpose()?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let prefix = if access.is_staff() {
        tables::TimeRequests.prefix(course_id)
    } else {
        tables::TimeRequests.prefix((course_id, view.actor.user_id()))
    };
    let table = if request.pending_only { Table::PendingTimeRequests } else { Table::TimeRequests };
    let (requests, next_page_token) = paging::collect(store, table, &prefix, Order::Ascending, &page, |key, _| {
        let Some((record, assignment)) = with_assignment(store, &access, tables::TimeRequests.parts(key))? else {
            return Ok(None);
        };
        if only.as_ref().is_some_and(|only| only.number != assignment.number) {
            return Ok(None);
        }
        Ok(Some(time_request::to_proto(store, &access.course, &assignment, record)?))
    })?;
    Ok(v1::ListTimeRequestsResponse { requests, next_page_token })
}

/// Reads a request with its assignment. Returns `None` if the student has left or the caller can't see the assignment.
pub(crate) fn with_assignment(
    store: &dyn Store,
    access: &CourseAccess,
    key: Key<'_, tables::TimeRequests>,
) -> StoreResult<Option<(TimeRequestRecord, AssignmentRecord)>> {
    let course_id = access.course.id();
    let Some(record) = store.get(tables::TimeRequests, key)? else { return Ok(None) };
    let is_student =
        enrollment::find(store, course_id, record.user_id())?.is_some_and(|it| enrollment::is_graded_student(&it));
    let assignment = assignment::find_visible(store, access, &record.assignment_id)?;
    Ok(assignment.filter(|_| is_student).map(|it| (record, it)))
}

fn pending(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<TimeRequestRecord> {
    match time_request::read(store, assignment, user_id)? {
        Some(record) if record.state() == TimeRequestState::Pending => Ok(record),
        _ => refuse(because::no_pending_time_request(&lookup::person(store, user_id)?.username, &assignment.slug)),
    }
}

fn current_due_ms(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<i64> {
    let (due, _) = dates::configured_due_and_lock(assignment, &extension::in_effect(store, assignment, user_id)?);
    due.ok_or_else(|| because::no_due_date_to_move(&assignment.slug).into())
}

/// Returns true if the requested date is within the limit for automatic extensions.
///
/// The limit is measured from the due date of the student's section, ignoring individual extensions. So students can't
/// exceed it through repeated requests or their teammates' requests.
fn is_short(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    rule: &ExtensionRule,
    calendar: &Calendar,
    record: &TimeRequestRecord,
) -> StoreResult<bool> {
    let inherited = extension::inherited(store, assignment, record.user_id())?;
    let (due, _) = dates::configured_due_and_lock(assignment, &inherited);
    let latest_ms = due.map(|due| calendar.add(due, rule.automatic_seconds));
    Ok(record.seconds <= rule.automatic_seconds && latest_ms.is_some_and(|latest_ms| record.due_at_ms <= latest_ms))
}

/// Charges an automatic extension to the student's allowance (e.g. late days). Returns false if too little of the
/// allowance is left. The extension applies to the whole team, so every member pays, whoever asked.
fn pay(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    policy: &GradingPolicy,
    rule: &ExtensionRule,
    record: &mut TimeRequestRecord,
) -> StoreResult<bool> {
    if rule.allowance.is_empty() {
        return Ok(true);
    }
    let (course_id, user_id) = (assignment.course_id(), record.user_id());
    let units = if rule.costs_per_day { record.seconds.div_ceil(DAY_SECONDS) } else { 1 };
    let mut payers = BTreeSet::from([user_id.to_owned()]);
    payers.extend(late_terms::submitters(&*tx.store, assignment, user_id)?);
    let book = Book::open(&*tx.store, course_id, policy)?;
    for payer in &payers {
        if book.account(&*tx.store, payer)?.left(&rule.allowance, None).unwrap_or(0) < units {
            return Ok(false);
        }
    }
    for payer in &payers {
        let mut stored = allowances::read(&*tx.store, course_id, payer)?;
        let (assignment_id, allowance) = (assignment.assignment_id.clone(), rule.allowance.clone());
        stored.payments.push(ExtensionPaymentRecord { assignment_id, allowance, units });
        tx.put(tables::StudentAllowances, (course_id, payer), &stored);
    }
    settle::late_rules_changed(tx, course_id, Some(&payers))?;
    record.paid = Some(Allowance { name: rule.allowance.clone(), units });
    Ok(true)
}

/// Moves the student's due date to the date in `record`, unless their current due date is already later.
fn grant(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    calendar: &Calendar,
    record: &mut TimeRequestRecord,
) -> Result<()> {
    let due_ms = current_due_ms(&*tx.store, assignment, record.user_id())?;
    let seconds = u32::try_from((calendar.elapsed_ms(due_ms, record.due_at_ms) + 999) / 1000).unwrap_or(u32::MAX);
    if seconds > 0 {
        let whom = v1::SetOverrideRequest { user: record.user_id.clone(), ..Default::default() };
        postponing::postpone(tx, access, assignment, calendar, &whom, seconds)?;
    }
    record.due_at_ms = record.due_at_ms.max(due_ms);
    record.set_state(TimeRequestState::Granted);
    record.decided_at_ms = Some(tx.now_ms());
    Ok(())
}

fn put(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    record: TimeRequestRecord,
) -> StoreResult<v1::TimeRequest> {
    let key = time_request::key(assignment, record.user_id());
    tx.put(tables::TimeRequests, key, &record);
    if record.state() == TimeRequestState::Pending {
        tx.put_raw(tables::PendingTimeRequests, key, Vec::new());
    } else {
        tx.delete(tables::PendingTimeRequests, key);
    }
    let audience = Audience::UserAndStaff(record.user_id.clone());
    tx.event(EventKind::ExtensionRequest, assignment.course_id(), &assignment.assignment_id, audience);
    time_request::to_proto(&*tx.store, &access.course, assignment, record)
}

#[cfg(test)]
mod tests;
