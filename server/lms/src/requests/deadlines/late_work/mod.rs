//! Late-work requests (called extension requests in the API). Work sent after an assignment closes is stored until an
//! instructor accepts or declines it.

use lectern_proto::internal::v1::{AssignmentRecord, ExtensionRequestRecord, FileUse, SubmissionRecord, Words};
use lectern_proto::v1::{self, Counted, EventKind, ExtensionState};

use crate::access::prelude::*;
use crate::records::{anonymous, assignment, effective_attempt, git_history, lateness, submission, team_dates};
use crate::requests::coursework::submissions;
use crate::rules::new_attempt::Work;
use crate::rules::{anonymity, audit, counts, pushes, stored_files, team_work, usage};
use crate::store::decode;
use crate::store::phrases::names;

/// Creates a pending late-work request for work that was sent after the assignment closed.
pub(crate) fn create_request(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    work: Work,
) -> Result<ExtensionRequestRecord> {
    let user_id = tx.actor.user_id().to_owned();
    check_request_limit(&*tx.store, assignment, &user_id)?;
    let request_id = tx.ids.next_id();
    let mut file_ids = submissions::store_files(tx, &work, FileUse::ExtensionRequest, &request_id)?;
    let git = pushes::take_pack(tx, work.session.as_ref(), &mut file_ids)?;
    // Record the team's members now. A student who joins the team between now and the request's acceptance didn't
    // contribute to the work.
    let (team_id, member_user_ids) = team_work::start_team_of(tx, assignment, &user_id, work.at_ms)?;
    let record = ExtensionRequestRecord {
        request_id,
        course_id: assignment.course_id.clone(),
        assignment_id: assignment.assignment_id.clone(),
        submitter: Some(submission::by_user(&user_id)),
        offered_at_ms: work.at_ms,
        state: ExtensionState::Pending.into(),
        text: work.text,
        file_ids,
        git,
        directory: work.directory,
        comment: work.comment,
        idempotency_key: tx.idempotency_key.clone(),
        team_id: Some(team_id),
        member_user_ids,
        ..ExtensionRequestRecord::default()
    };
    anonymity::assign_number(tx, assignment, &user_id)?;
    let (course_id, id) = (record.course_id(), &record.request_id);
    tx.put(tables::ExtensionRequests, (course_id, id), &record);
    let by_user = (course_id, &*user_id, &**id);
    tx.put_raw(tables::ExtensionRequestsByUser, by_user, record.assignment_id.clone().into_bytes());
    tx.put_raw(tables::PendingExtensionRequests, (course_id, id), Vec::new());
    counts::extension_request(tx, record.assignment_id())?;
    tx.event(EventKind::ExtensionRequest, course_id, id, Audience::UserAndStaff(user_id.into()));
    Ok(record)
}

/// Accepts or declines a late-work request. Accepting creates a submission, dated when the work was sent. Only
/// instructors may decide.
pub(crate) fn decide_extension_request(
    tx: &mut Tx<'_, '_>,
    request: &v1::DecideExtensionRequestRequest,
) -> Result<v1::DecideExtensionRequestResponse> {
    let access = tx.course(&request.course, Role::Instructor)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let course_id = access.course.id();
    let key = (course_id, &*request.request_id);
    let Some(mut record) = tx.store.get(tables::ExtensionRequests, key)? else {
        return refuse(because::no_late_work_request(&request.request_id, &access.course.slug));
    };
    if record.state() != ExtensionState::Pending {
        return refuse(because::late_work_decided(&state_label(record.state())));
    }
    let assignment = assignment::open(&*tx.store, &access, &record.assignment_id)?;
    record.set_state(if request.accept { ExtensionState::Accepted } else { ExtensionState::Declined });
    record.decided_by_user_id = tx.actor.user_id().into();
    record.decided_at_ms = Some(tx.now_ms());
    record.reason.clone_from(&reason);
    tx.put(tables::ExtensionRequests, key, &record);
    tx.delete(tables::PendingExtensionRequests, key);
    let accepted = if request.accept { Some(accept(tx, &access, &assignment, &record)?) } else { None };
    write_audit(tx, &access, &assignment, &record)?;
    let audience = Audience::UserAndStaff(submission::user_of(record.submitter.as_ref()).into());
    tx.event(EventKind::ExtensionRequest, course_id, &record.request_id, audience);
    let view = tx.view();
    let (submission, counted) = accepted.unzip();
    let submission = submission.map(|it| submission::to_proto(&view, &access, &assignment, it)).transpose()?;
    Ok(v1::DecideExtensionRequestResponse { request: Some(to_proto(&view, &access, record)?), submission, counted })
}

/// Lists a course's late-work requests, oldest first. Staff get the requests of the students they oversee, and students
/// get their own.
pub fn list_extension_requests(
    view: &View<'_>,
    request: &v1::ListExtensionRequestsRequest,
) -> Result<v1::ListExtensionRequestsResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let assignment_id = match &*request.assignment {
        "" => String::new(),
        assignment => assignment::open(view.store, &access, assignment)?.assignment_id,
    };
    let course_id = access.course.id();
    let (table, prefix) = match (access.is_staff(), request.pending_only) {
        (true, true) => (Table::PendingExtensionRequests, tables::PendingExtensionRequests.prefix(course_id)),
        (true, false) => (Table::ExtensionRequests, tables::ExtensionRequests.prefix(course_id)),
        (false, _) => {
            (Table::ExtensionRequestsByUser, tables::ExtensionRequestsByUser.prefix((course_id, view.actor.user_id())))
        }
    };
    let (requests, next_page_token) =
        paging::collect(view.store, table, &prefix, Order::Ascending, &page, |key, bytes| {
            let id = &String::from_utf8_lossy(&key[prefix.len()..]);
            let record: Option<ExtensionRequestRecord> = match table {
                Table::ExtensionRequests => Some(decode(table, bytes)?),
                _ => view.store.get(tables::ExtensionRequests, (course_id, id))?,
            };
            let Some(record) = record else { return Ok(None) };
            let requester = submission::user_of(record.submitter.as_ref());
            if access.is_staff() && !access.oversees(view.store, requester)? {
                return Ok(None);
            }
            let wanted = Some(record).filter(|record| {
                (assignment_id.is_empty() || record.assignment_id == assignment_id)
                    && (!request.pending_only || record.state() == ExtensionState::Pending)
            });
            Ok(wanted.map(|record| to_proto(view, &access, record)).transpose()?)
        })?;
    Ok(v1::ListExtensionRequestsResponse { requests, next_page_token })
}

/// Counts the pending requests from students whom the caller can see. Scans at most `limit` requests.
pub(crate) fn pending_count(store: &dyn Store, access: &CourseAccess, limit: usize) -> StoreResult<usize> {
    let course_id = access.course.id();
    let pending = store.prefix(tables::PendingExtensionRequests, course_id, None, Order::Ascending, limit)?;
    if !access.is_limited() {
        return Ok(pending.len());
    }
    let mut visible = 0;
    for (key, _) in pending {
        let record = store.get(tables::ExtensionRequests, tables::ExtensionRequests.parts(&key))?;
        let requester = record.as_ref().map_or(UserId::EMPTY, |record| submission::user_of(record.submitter.as_ref()));
        visible += usize::from(access.sees_user(store, requester)?);
    }
    Ok(visible)
}

/// Converts a late-work request to its API message.
pub(crate) fn to_proto(
    view: &View<'_>,
    access: &CourseAccess,
    record: ExtensionRequestRecord,
) -> StoreResult<v1::ExtensionRequest> {
    let assignment = lookup::assignment(view.store, record.course_id(), &record.assignment_id)?.unwrap_or_default();
    let user_id = submission::user_of(record.submitter.as_ref());
    view.record_read(access, record.assignment_id(), user_id);
    let decided_by = lookup::optional_person(view.store, record.decided_by_user_id())?;
    Ok(v1::ExtensionRequest {
        requester: Some(anonymous::person(view, &assignment, user_id)?),
        files: anonymous::files(view, &assignment, user_id, &record.file_ids)?,
        course_slug: access.course.slug.clone(),
        assignment_slug: assignment.slug,
        request_id: record.request_id,
        assignment_id: record.assignment_id,
        directory: record.directory,
        offered_at_ms: record.offered_at_ms,
        state: record.state,
        text: record.text,
        comment: record.comment,
        decided_by,
        decided_at_ms: record.decided_at_ms,
        reason: record.reason,
    })
}

fn check_request_limit(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<()> {
    let prefix = (assignment.course_id(), user_id);
    let scan_limit = limits::EXTENSION_REQUESTS * limits::ASSIGNMENTS_PER_COURSE;
    let own = store.prefix(tables::ExtensionRequestsByUser, prefix, None, Order::Ascending, scan_limit)?;
    let count = own.iter().filter(|(_, id)| **id == *assignment.assignment_id.as_bytes()).count();
    if count < limits::EXTENSION_REQUESTS {
        return Ok(());
    }
    Err(because::too_many_late_work_requests(&count, &assignment.slug).into())
}

fn accept(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    record: &ExtensionRequestRecord,
) -> Result<(SubmissionRecord, Counted)> {
    let user_id = submission::user_of(record.submitter.as_ref());
    let team_id = record.team_id().to_owned();
    let member_user_ids = record.member_user_ids.clone();
    let dates = team_dates::Dates::of(&*tx.store, &access.course, assignment, user_id)?;
    let dates = dates.for_authors(&*tx.store, &access.course, assignment, &team_id, &member_user_ids)?;
    stored_files::reassign(tx, &record.file_ids, FileUse::Submission, &assignment.assignment_id)?;
    stored_files::reassign(
        tx,
        git_history::own_pack(record.git.as_ref()),
        FileUse::Submission,
        &assignment.assignment_id,
    )?;
    // The request keeps its own copy of the text, so the submission's copy counts as additional storage.
    let text_bytes = record.text.len() + record.comment.len();
    usage::add_text(tx, record.course_id(), Some(user_id), text_bytes)?;
    let mut submission = SubmissionRecord {
        submission_id: tx.ids.next_id(),
        course_id: record.course_id.clone(),
        assignment_id: record.assignment_id.clone(),
        submitter: record.submitter.clone(),
        submitted_at_ms: record.offered_at_ms,
        stamped_at_ms: tx.now_ms(),
        due_at_ms: dates.due_at_ms,
        late: dates.is_late(record.offered_at_ms),
        text: record.text.clone(),
        text_digest: submission::text_digest(&record.text),
        file_ids: record.file_ids.clone(),
        git: record.git.clone(),
        directory: record.directory,
        comment: record.comment.clone(),
        idempotency_key: record.idempotency_key.clone(),
        team_id,
        member_user_ids,
        ..SubmissionRecord::default()
    };
    require_newest(&*tx.store, &submission)?;
    submission.member_user_ids = members_without_newer(&*tx.store, &submission)?;
    team_work::submit_for_recorded_team(tx, assignment, submission)
}

/// Refuses the late work if the student has a newer submission that would count instead.
fn require_newest(store: &dyn Store, work: &SubmissionRecord) -> Result<()> {
    match superseding_submission(store, work, submission::user_of(work.submitter.as_ref()))? {
        Some(newer) => refuse(because::newer_work_counts(&newer.attempt)),
        None => Ok(()),
    }
}

/// Returns the members of the team that sent the work, except those who have since made a newer submission outside the
/// team. Their newer submission continues to count.
fn members_without_newer(store: &dyn Store, work: &SubmissionRecord) -> StoreResult<Vec<String>> {
    let mut members = Vec::new();
    for user_id in work.member_user_ids() {
        if superseding_submission(store, work, user_id)?.is_none() {
            members.push(user_id.into());
        }
    }
    Ok(members)
}

/// Returns the student's counted submission if it takes precedence over `work`. If that submission and `work` are both
/// late or both on time, the newer of the two takes precedence.
fn superseding_submission(
    store: &dyn Store,
    work: &SubmissionRecord,
    user_id: &UserId,
) -> StoreResult<Option<SubmissionRecord>> {
    let counted = effective_attempt::of(store, work.assignment_id(), user_id)?.submission;
    Ok(counted.filter(|it| it.submitted_at_ms > work.submitted_at_ms && lateness::is_late(it) == work.late))
}

fn write_audit(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
    record: &ExtensionRequestRecord,
) -> StoreResult<()> {
    let who = lookup::person(&*tx.store, submission::user_of(record.submitter.as_ref()))?;
    let subject = format!("{}/{} {}", access.course.slug, assignment.slug, who.username);
    let entry = audit::Entry::new(record.course_id(), "extension.decide", &subject)
        .before(&state_label(ExtensionState::Pending))
        .after(&state_label(record.state()))
        .reason(&record.reason);
    anonymity::write_audit(tx, assignment, who.user_id(), entry)
}

fn state_label(state: ExtensionState) -> Words {
    match state {
        ExtensionState::Pending | ExtensionState::Unspecified => names::state_pending(),
        ExtensionState::Accepted => names::state_accepted(),
        ExtensionState::Declined => names::state_declined(),
    }
}

#[cfg(test)]
mod tests;
