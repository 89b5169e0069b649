//! Emails about late-work requests and extension requests. Instructors are emailed about a pending request, and the
//! student is emailed about the decision.

use lectern_proto::internal::v1::{AssignmentRecord, ExtensionRequestRecord};
use lectern_proto::v1::TimeRequestState;

use super::emails::{Batch, Content, Request, TaskContext, Topic};
use crate::access::prelude::*;
use crate::records::{submission, time_request};

/// Returns the emails about a late-work request, or about an assignment's extension requests. `id` is the id of the
/// late-work request or of the assignment.
pub(super) fn emails(ctx: &TaskContext<'_>, id: &str) -> Result<Batch> {
    if let Some(request) = ctx.store.get(tables::ExtensionRequests, (ctx.course.id(), id))? {
        return late_work_emails(ctx, &request);
    }
    ctx.assignment(id)?.map_or(Ok(Batch::default()), |assignment| extension_emails(ctx, &assignment))
}

/// Returns the emails about an assignment's extension requests.
///
/// An instructor gets a single email for all requests that arrived since the previous email. Automatically granted
/// requests need no email, because the student saw the answer at once.
fn extension_emails(ctx: &TaskContext<'_>, assignment: &AssignmentRecord) -> Result<Batch> {
    let id = assignment.id();
    let (prefix, limit) = (ctx.course.id(), limits::STUDENTS_COUNTED);
    let mut latest_ms = None;
    for key in ctx.store.keys(tables::PendingTimeRequests, prefix, limit)? {
        if key.ends_with(id.as_bytes()) {
            let request = ctx.store.get(tables::TimeRequests, tables::PendingTimeRequests.parts(&key))?;
            latest_ms = latest_ms.max(request.map(|it| it.requested_at_ms));
        }
    }
    ctx.for_members(|member| {
        let (topic, prefix, at_ms) = if enrollment::is_active_instructor(member) {
            (Topic::Requested(Request::Extension), "waiting", latest_ms)
        } else {
            let request = time_request::read(ctx.store, assignment, member.user_id())?.filter(|request| {
                matches!(request.state(), TimeRequestState::Granted | TimeRequestState::Declined)
                    && !request.decided_by_user_id.is_empty()
            });
            (Topic::Decided(Request::Extension), "decision", request.and_then(|request| request.decided_at_ms))
        };
        let Some(at_ms) = at_ms else { return Ok(None) };
        ctx.email_once(member.user_id(), Content::about(assignment, topic, ctx.mail_id(prefix, id), at_ms))
    })
}

fn late_work_emails(ctx: &TaskContext<'_>, request: &ExtensionRequestRecord) -> Result<Batch> {
    let request_id = &request.request_id;
    let Some(assignment) = ctx.assignment(&request.assignment_id)? else { return Ok(Batch::default()) };
    let Some(decided_at_ms) = request.decided_at_ms else {
        let (topic, mail_id) = (Topic::Requested(Request::LateWork), ctx.mail_id("waiting", request_id));
        let content = Content::about(&assignment, topic, mail_id, request.offered_at_ms);
        return ctx.for_members(|member| {
            if enrollment::is_active_instructor(member) {
                ctx.email_once(member.user_id(), content.clone())
            } else {
                Ok(None)
            }
        });
    };
    let submitter = submission::user_of(request.submitter.as_ref());
    let teammates = request.member_user_ids().filter(|member| *member != submitter);
    let (topic, mail_id) = (Topic::Decided(Request::LateWork), ctx.mail_id("decision", request_id));
    let content = Content::about(&assignment, topic, mail_id, decided_at_ms);
    let mut emails = Vec::new();
    for student in teammates.chain([submitter]) {
        if ctx.read_at_ms(student, &format!("extension-{request_id}"))?.is_none() {
            emails.extend(ctx.email_once(student, content.clone())?);
        }
    }
    Ok((emails, None))
}
