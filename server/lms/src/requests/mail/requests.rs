//! Emails about late-work requests: to the instructors while one is pending, and to the student once it is decided.

use super::emails::{Batch, Content, Request, TaskContext, Topic};
use crate::access::enrollment;
use crate::records::submission;
use crate::store::keys::key2;
use crate::store::refusal::Result;
use crate::store::{StoreExt, tables};

/// Returns the emails about a request.
pub(super) fn emails(ctx: &TaskContext<'_>, request_id: &str) -> Result<Batch> {
    let key = key2(&ctx.course.course_id, request_id);
    let Some(request) = ctx.store.record(tables::ExtensionRequests, &key)? else { return Ok(Batch::default()) };
    let Some(assignment) = ctx.assignment(&request.assignment_id)? else { return Ok(Batch::default()) };
    let Some(decided_at_ms) = request.decided_at_ms else {
        let (topic, mail_id) = (Topic::Requested(Request::LateWork), ctx.mail_id("waiting", request_id));
        let content = Content::about(&assignment, topic, mail_id, request.offered_at_ms);
        return ctx.for_members(|member| {
            if enrollment::is_active_instructor(member) {
                ctx.email_once(&member.user_id, content.clone())
            } else {
                Ok(None)
            }
        });
    };
    let student = submission::user_of(request.submitter.as_ref());
    if ctx.read_at_ms(student, &format!("extension-{request_id}"))?.is_some() {
        return Ok(Batch::default());
    }
    let (topic, mail_id) = (Topic::Decided(Request::LateWork), ctx.mail_id("decision", request_id));
    let email = ctx.email_once(student, Content::about(&assignment, topic, mail_id, decided_at_ms))?;
    Ok((email.into_iter().collect(), None))
}
