//! Avoids storing long texts a second time in idempotency records.
//!
//! Many responses echo a text from the request, and that text can be a megabyte long. A retry carries an identical
//! request, and the stored request hash verifies this. So the idempotency record omits these texts, and the response to
//! a retry copies them from the request.
//!
//! Two other responses contain a student's work: the decision on a late-work request, and a runner's leases. That work
//! is restored from the tables, where it never changes.

use lectern_proto::internal::v1::command::Body;
use lectern_proto::internal::v1::{Outcome, SubmissionRecord, outcome};
use lectern_proto::v1;
use prost::{DecodeError, Message};

use crate::records::checks::{self, public_run, work};
use crate::records::submission;
use crate::rules::checks::trials;
use crate::store::StoreError;
use crate::store::prelude::*;

/// A response that echoes texts from its request `Q`.
pub(crate) trait SharesTexts<Q>: Message + Default {
    /// Calls `each` with every echoed text in the response and the matching text in the request.
    fn each_text(&mut self, request: &Q, each: &dyn Fn(&mut String, &str));
}

/// A handler's encoded response.
pub(crate) struct Encoded {
    /// The full response, for the waiting caller.
    pub(crate) response: Vec<u8>,
    /// The shortened response for the idempotency record, or `None` to record the full response.
    pub(crate) recorded: Option<Vec<u8>>,
}

impl Encoded {
    /// Encodes a response that is recorded in full.
    pub(crate) fn whole(response: &impl Message) -> Self {
        Self { response: response.encode_to_vec(), recorded: None }
    }

    /// Encodes a response, omitting the request's texts from the recorded copy.
    pub(crate) fn shared<Q>(mut response: impl SharesTexts<Q>, request: &Q) -> Self {
        let whole = response.encode_to_vec();
        response.each_text(request, &|text, request_text| {
            if text == request_text {
                text.clear();
            }
        });
        Self { response: whole, recorded: Some(response.encode_to_vec()) }
    }

    /// Encodes the decision on a late-work request, omitting the student's work from the recorded copy.
    pub(crate) fn decision(mut response: v1::DecideExtensionRequestResponse) -> Self {
        let whole = response.encode_to_vec();
        let request = response.request.iter_mut().flat_map(|it| [&mut it.text, &mut it.comment]);
        let submission = response.submission.iter_mut().flat_map(|it| [&mut it.text, &mut it.comment]);
        request.chain(submission).for_each(String::clear);
        Self { response: whole, recorded: Some(response.encode_to_vec()) }
    }

    /// Encodes a runner's leases, omitting the work and the checker from the recorded copy.
    pub(crate) fn leases(mut response: v1::LeaseChecksResponse) -> Self {
        let whole = response.encode_to_vec();
        for lease in &mut response.leases {
            lease.text.clear();
            lease.files.clear();
            lease.checker = None;
            lease.history = None;
            lease.metadata = None;
        }
        Self { response: whole, recorded: Some(response.encode_to_vec()) }
    }
}

/// Puts the omitted texts back into a recorded outcome, so that the outcome matches the original response.
pub(crate) fn restore_outcome(store: &dyn Store, body: &Body, outcome: Outcome) -> StoreResult<Outcome> {
    let Some(outcome::Result::Response(response)) = &outcome.result else { return Ok(outcome) };
    let whole = match body {
        Body::DecideExtensionRequest(it) => restore_decision(store, it, response)?,
        Body::LeaseChecks(_) => restore_leases(store, response)?,
        Body::Submit(it) => with_texts::<v1::SubmitResponse, _>(response, it)?,
        Body::SetGrade(it) => with_texts::<v1::SetGradeResponse, _>(response, it)?,
        Body::ReplyThread(it) => with_texts::<v1::ReplyThreadResponse, _>(response, it)?,
        Body::CreateAnnouncement(it) => with_texts::<v1::CreateAnnouncementResponse, _>(response, it)?,
        Body::UpdateAnnouncement(it) => with_texts::<v1::UpdateAnnouncementResponse, _>(response, it)?,
        Body::CreateAssignment(it) => with_texts::<v1::CreateAssignmentResponse, _>(response, it)?,
        Body::UpdateAssignment(it) => with_texts::<v1::UpdateAssignmentResponse, _>(response, it)?,
        Body::CreateCourse(it) => with_texts::<v1::CreateCourseResponse, _>(response, it)?,
        Body::UpdateCourse(it) => with_texts::<v1::UpdateCourseResponse, _>(response, it)?,
        _ => return Ok(outcome),
    };
    Ok(Outcome { result: Some(outcome::Result::Response(whole)), ..outcome })
}

fn with_texts<R: SharesTexts<Q>, Q>(recorded: &[u8], request: &Q) -> StoreResult<Vec<u8>> {
    let mut response = R::decode(recorded).map_err(damaged)?;
    response.each_text(request, &|text, request_text| {
        if text.is_empty() {
            request_text.clone_into(text);
        }
    });
    Ok(response.encode_to_vec())
}

#[allow(clippy::needless_pass_by_value, reason = "`map_err` passes the error by value")]
fn damaged(problem: DecodeError) -> StoreError {
    StoreError::Damaged { table: Table::Idempotency, problem: problem.to_string() }
}

/// Implements `SharesTexts` for each pair of request and response types.
macro_rules! shared_texts {
    ($($request:ident => $response:ident: |$reply:ident, $it:ident, $each:ident| $body:block)*) => {
        $(impl SharesTexts<v1::$request> for v1::$response {
            fn each_text(&mut self, $it: &v1::$request, $each: &dyn Fn(&mut String, &str)) {
                let $reply = self;
                $body
            }
        })*
    };
}

shared_texts! {
    SubmitRequest => SubmitResponse: |reply, it, each| {
        if let Some(submission) = &mut reply.submission {
            each(&mut submission.text, &it.text);
            each(&mut submission.comment, &it.comment);
        }
        if let Some(request) = &mut reply.extension_request {
            each(&mut request.text, &it.text);
            each(&mut request.comment, &it.comment);
        }
    }
    SetGradeRequest => SetGradeResponse: |reply, it, each| {
        reply.grade.iter_mut().for_each(|grade| each(&mut grade.feedback, &it.feedback));
    }
    ReplyThreadRequest => ReplyThreadResponse: |reply, it, each| {
        reply.message.iter_mut().for_each(|message| each(&mut message.body, &it.body));
    }
    CreateAnnouncementRequest => CreateAnnouncementResponse: |reply, it, each| {
        reply.announcement.iter_mut().for_each(|announcement| each(&mut announcement.body, &it.body));
    }
    UpdateAnnouncementRequest => UpdateAnnouncementResponse: |reply, it, each| {
        if let (Some(announcement), Some(body)) = (&mut reply.announcement, &it.body) {
            each(&mut announcement.body, body);
        }
    }
    CreateAssignmentRequest => CreateAssignmentResponse: |reply, it, each| {
        each_description(reply.assignment.as_mut(), it.settings.as_ref(), each);
    }
    UpdateAssignmentRequest => UpdateAssignmentResponse: |reply, it, each| {
        each_description(reply.assignment.as_mut(), it.settings.as_ref(), each);
    }
    CreateCourseRequest => CreateCourseResponse: |reply, it, each| {
        reply.course.iter_mut().for_each(|course| each(&mut course.syllabus, &it.syllabus));
    }
    UpdateCourseRequest => UpdateCourseResponse: |reply, it, each| {
        if let (Some(course), Some(syllabus)) = (&mut reply.course, &it.syllabus) {
            each(&mut course.syllabus, syllabus);
        }
    }
}

fn each_description(
    assignment: Option<&mut v1::Assignment>,
    requested: Option<&v1::AssignmentSettings>,
    each: &dyn Fn(&mut String, &str),
) {
    if let (Some(settings), Some(requested)) = (assignment.and_then(|it| it.settings.as_mut()), requested) {
        each(&mut settings.description, &requested.description);
    }
}

/// Restores the student's text and comment in a decided late-work request and in the resulting submission.
///
/// If the course has been deleted, the texts stay empty, because nobody may read them any more.
fn restore_decision(
    store: &dyn Store,
    decided: &v1::DecideExtensionRequestRequest,
    response: &[u8],
) -> StoreResult<Vec<u8>> {
    let mut reply = v1::DecideExtensionRequestResponse::decode(response).map_err(damaged)?;
    let mut user_id = UserIdBuf::default();
    if let (Some(request), Some(course)) = (&mut reply.request, lookup::course(store, &decided.course)?) {
        let key = (course.id(), &*request.request_id);
        let record = store.get(tables::ExtensionRequests, key)?;
        let record = record.unwrap_or_default();
        submission::user_of(record.submitter.as_ref()).clone_into(&mut user_id);
        (request.text, request.comment) = (record.text, record.comment);
    }
    if let Some(submission) = &mut reply.submission {
        let key = (submission.assignment_id(), &*user_id, submission.attempt);
        let record: SubmissionRecord = store.get(tables::Submissions, key)?.unwrap_or_default();
        (submission.text, submission.comment) = (record.text, record.comment);
    }
    Ok(reply.encode_to_vec())
}

/// Restores the work and the checker in each recorded lease.
fn restore_leases(store: &dyn Store, response: &[u8]) -> StoreResult<Vec<u8>> {
    let mut reply = v1::LeaseChecksResponse::decode(response).map_err(damaged)?;
    for lease in &mut reply.leases {
        if let Some(check) = checks::check(store, &lease.check_id)? {
            work::fill_lease(store, &check, lease)?;
        } else if let Some(run) = public_run::find(store, &lease.check_id)? {
            public_run::fill_lease(store, &run, lease)?;
        } else if let Some(record) = store.get(tables::Checkers, AssignmentId::new(&lease.check_id))? {
            lease.checker = Some(trials::tests(store, &record)?);
        }
    }
    Ok(reply.encode_to_vec())
}

#[cfg(test)]
mod tests;
