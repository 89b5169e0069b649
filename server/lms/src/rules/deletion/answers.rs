//! Redacts the stored responses (*answers*) of earlier commands after a person is erased or a course is deleted.
//!
//! The answer to each command with an idempotency key is recorded for some days (`idempotency/`), and can quote names
//! and work. Redaction replaces the answer with a refusal. The key stays, so a repeated request is still not executed
//! twice.
//!
//! If a client gets this refusal for a submission or a pledge (which fixes the submission time before the upload), it
//! starts again with new keys. The student would then lose the submission time, or submit twice. Answers to pledges and
//! submissions are therefore only replaced if the caller is erased or the course is deleted.
//!
//! One scan of the recorded answers serves all pending deletions. Deletions that happen during a scan are all handled
//! by the next scan.
//!
//! Deletions under the retention rule need no redaction, because they happen at least four weeks after the course's
//! last change.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{IdempotencyRecord, Outcome, RedactionSubjects, ScheduledRedaction, outcome};
use lectern_proto::v1::{self, EnrollmentType};
use prost::Message as _;

use crate::access::prelude::*;
use crate::rules::schedule;
use crate::store::ids::is_id;
use crate::store::keys::ID_BYTES;
use crate::store::refusal::Reason;

/// The number of stored responses that the redaction job reads per batch.
const BATCH: usize = 1_000;
/// The redaction job's id in the schedule. It must sort before the id of the job in `cleanup.rs`, so that redaction
/// runs first.
///
/// The cleanup job adds people and courses to the redaction job's schedule entry. But an `Advance` command reads all
/// due entries before running any. If redaction ran second, it would use an outdated entry and lose those additions.
const SCHEDULE_ID: &[u8] = b"answers";

/// Schedules the redaction of stored responses that mention an erased person in the given courses. An empty `user_id`
/// means that the courses themselves were deleted.
///
/// `index` is the log index of the erasure or deletion.
pub(crate) fn begin(tx: &mut Tx<'_, '_>, user_id: &UserId, course_ids: Vec<String>, index: u64) -> StoreResult<()> {
    let entry = tx.store.get(tables::Schedule, (schedule::LOW_PRIORITY, SCHEDULE_ID))?;
    let mut job = match entry.and_then(|entry| entry.what) {
        Some(What::Redaction(job)) => job,
        _ => ScheduledRedaction::default(),
    };
    let scan = if job.after_key.is_empty() { &mut job.current } else { &mut job.next };
    let subjects = scan.get_or_insert_default();
    subjects.before_index = subjects.before_index.max(index);
    if user_id.is_empty() {
        add_ids(&mut subjects.deleted_course_ids, course_ids);
    } else {
        add_ids(&mut subjects.user_ids, vec![user_id.into()]);
        add_ids(&mut subjects.user_course_ids, course_ids);
    }
    reschedule(tx, job);
    Ok(())
}

/// Adds ids to a sorted list.
fn add_ids(sorted: &mut Vec<String>, ids: Vec<String>) {
    for id in ids {
        if let Err(position) = sorted.binary_search(&id) {
            sorted.insert(position, id);
        }
    }
}

fn has_id(sorted: &[String], id: &[u8]) -> bool {
    sorted.binary_search_by(|other| other.as_bytes().cmp(id)).is_ok()
}

fn reschedule(tx: &mut Tx<'_, '_>, job: ScheduledRedaction) {
    schedule::at(tx, schedule::LOW_PRIORITY, SCHEDULE_ID, What::Redaction(job));
}

/// Redacts the next batch of stored responses. Returns the number of records read.
pub(crate) fn run(tx: &mut Tx<'_, '_>, job: ScheduledRedaction) -> StoreResult<usize> {
    let ScheduledRedaction { current, next, after_key } = job;
    let subjects = current.unwrap_or_default();
    let after = Some(&*after_key).filter(|key| !key.is_empty());
    let rows = tx.store.records(tables::Idempotency, (), after, Order::Ascending, BATCH)?;
    let (count, last) = (rows.len(), rows.last().map(|(key, _)| key.clone()));
    let refusal = encode_outcome(outcome::Result::Refusal(because::answer_deleted().to_proto()));
    for (key, record) in rows {
        if record.index >= subjects.before_index || record.outcome == refusal {
            continue;
        }
        let (caller_id, _) = tables::Idempotency.parts(&key);
        let outcome = match classify(&*tx.store, &subjects, caller_id, &record)? {
            Action::Keep => continue,
            Action::Refuse => refusal.clone(),
            Action::Replace(response) => encode_outcome(outcome::Result::Response(response)),
        };
        tx.put(Table::Idempotency, &key, &IdempotencyRecord { outcome, ..record });
    }
    if let Some(after_key) = last.filter(|_| count == BATCH) {
        reschedule(tx, ScheduledRedaction { current: Some(subjects), next, after_key });
    } else if next.is_some() {
        reschedule(tx, ScheduledRedaction { current: next, next: None, after_key: Vec::new() });
    }
    Ok(count)
}

fn encode_outcome(result: outcome::Result) -> Vec<u8> {
    Outcome { result: Some(result), rows: Vec::new() }.encode_to_vec()
}

/// How to redact a command's stored response.
enum Action {
    Keep,
    Refuse,
    /// Replace the stored response with this encoded one.
    Replace(Vec<u8>),
}

fn classify(
    store: &dyn Store,
    subjects: &RedactionSubjects,
    caller_id: &UserId,
    record: &IdempotencyRecord,
) -> StoreResult<Action> {
    if has_id(&subjects.user_ids, caller_id.as_bytes())
        || has_id(&subjects.deleted_course_ids, record.course_id.as_bytes())
    {
        return Ok(Action::Refuse);
    }
    // Clients must still be able to retry the steps of submitting work. The record doesn't say which command it belongs
    // to, so recognise those steps by their response.
    match Outcome::decode(&*record.outcome).unwrap_or_default().result {
        Some(outcome::Result::Refusal(refusal)) if refusal.reason == Reason::ChunksMissing.as_str() => {
            return Ok(Action::Keep);
        }
        Some(outcome::Result::Response(bytes)) => {
            if is_pledge(&bytes) {
                return Ok(Action::Keep);
            }
            if let Ok(v1::PledgeResponse { pledge, submitted: Some(response) }) = v1::PledgeResponse::decode(&*bytes)
                && let Some(assignment_id) = own_assignment(&response, caller_id)
            {
                let encode = |response| v1::PledgeResponse { pledge, submitted: Some(response) }.encode_to_vec();
                return classify_submit(store, subjects, AssignmentId::new(&assignment_id), response, encode);
            }
            if let Ok(response) = v1::SubmitResponse::decode(&*bytes)
                && let Some(assignment_id) = own_assignment(&response, caller_id)
            {
                let encode = |response: v1::SubmitResponse| response.encode_to_vec();
                return classify_submit(store, subjects, AssignmentId::new(&assignment_id), response, encode);
            }
        }
        _ => {}
    }
    Ok(if may_quote(store, subjects, caller_id, record)? { Action::Refuse } else { Action::Keep })
}

/// Returns true if the bytes are the response to a pledge that opened an upload. Such a response contains no names.
fn is_pledge(bytes: &[u8]) -> bool {
    let pledge = v1::PledgeResponse::decode(bytes).ok().and_then(|response| response.pledge);
    pledge.is_some_and(|it| is_id(&it.pledge_id) && it.upload.is_some_and(|upload| is_id(&upload.upload_id)))
}

/// Returns the assignment's id, if `response` really is the response to a submission by `caller_id`.
fn own_assignment(response: &v1::SubmitResponse, caller_id: &UserId) -> Option<String> {
    let (person, assignment_id) = match (&response.submission, &response.extension_request) {
        (Some(submission), None) => (submission.submitter.as_ref()?, submission.assignment_id.clone()),
        (None, Some(request)) => (request.requester.as_ref()?, request.assignment_id.clone()),
        _ => return None,
    };
    let is_own = person.user_id == caller_id && is_id(&assignment_id);
    is_own.then_some(assignment_id)
}

/// Decides how to redact the response to a submission. If the course is deleted, the response is replaced with a
/// refusal. Otherwise only erased teammates and graders are removed from the response.
fn classify_submit(
    store: &dyn Store,
    subjects: &RedactionSubjects,
    assignment_id: &AssignmentId,
    mut response: v1::SubmitResponse,
    encode: impl FnOnce(v1::SubmitResponse) -> Vec<u8>,
) -> StoreResult<Action> {
    for course_id in &subjects.deleted_course_ids {
        if store.contains(tables::Assignments, (CourseId::new(course_id), assignment_id))? {
            return Ok(Action::Refuse);
        }
    }
    let length = response.encoded_len();
    let is_erased = |person: &v1::PersonRef| has_id(&subjects.user_ids, person.user_id.as_bytes());
    if let Some(submission) = &mut response.submission {
        if let Some(team) = &mut submission.team {
            team.members.retain(|member| !is_erased(member));
        }
        if let Some(grade) = &mut submission.grade {
            grade.grader = grade.grader.take().filter(|person| !is_erased(person));
        }
    }
    Ok(if response.encoded_len() == length { Action::Keep } else { Action::Replace(encode(response)) })
}

/// Returns true if a stored response may contain data about an erased person or a deleted course.
fn may_quote(
    store: &dyn Store,
    subjects: &RedactionSubjects,
    caller_id: &UserId,
    record: &IdempotencyRecord,
) -> StoreResult<bool> {
    let words = record.outcome.split(|byte| !byte.is_ascii_alphanumeric());
    if words.flat_map(|word| word.windows(ID_BYTES)).any(|id| has_id(&subjects.user_ids, id)) {
        return Ok(true);
    }
    // Refusals have no course id, and neither do records from before release 0.3. A record without a course id may
    // be about any of the caller's courses.
    let course_ids = if record.course_id.is_empty() {
        enrollment::courses_of(store, caller_id, usize::MAX)?
    } else if has_id(&subjects.user_course_ids, record.course_id.as_bytes()) {
        vec![record.course_id().to_owned()]
    } else {
        return Ok(false);
    };
    // A response to a staff member can contain a student's work without the student's id, for example in anonymous
    // grading and imports.
    let caller = store.get(tables::Users, caller_id)?.and_then(|record| record.user);
    let rights = caller.and_then(|user| user.rights).unwrap_or_default();
    if rights.admin || rights.tutor {
        return Ok(true);
    }
    for course_id in &course_ids {
        let is_deleted = has_id(&subjects.deleted_course_ids, course_id.as_bytes());
        if !is_deleted && !has_id(&subjects.user_course_ids, course_id.as_bytes()) {
            continue;
        }
        let enrollment = enrollment::find(store, course_id, caller_id)?;
        let is_staff = enrollment.is_some_and(|it| it.r#type() != EnrollmentType::Student);
        if is_staff || (is_deleted && names_course(store, course_id, &record.outcome)?) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns true if the bytes contain the course's id or slug.
fn names_course(store: &dyn Store, course_id: &CourseId, bytes: &[u8]) -> StoreResult<bool> {
    let course = store.get(tables::Courses, course_id)?;
    let text = String::from_utf8_lossy(bytes);
    Ok(course.is_some_and(|course| text.contains(course_id.as_str()) || text.contains(&course.slug)))
}
