//! Emails about questions and regrade requests, to the students who asked and to the staff.

use lectern_proto::internal::v1::{RegradeRecord, ThreadMessageRecord, ThreadRecord};
use lectern_proto::v1::{AskedOf, EnrollmentState, RegradeOutcome, ThreadState};

use super::emails::{Batch, Content, Email, Request, TaskContext, Topic};
use crate::access::cases;
use crate::access::prelude::*;
use crate::requests::course::search::{self, DocumentId};
use crate::requests::grading::regrades;
use crate::requests::messages::threads::read_mark;

/// How many of a thread's latest messages are searched for a question or answer to send an email about.
const MAX_MESSAGES_SEARCHED: usize = 20;

/// Returns the emails about a thread.
pub(super) fn emails(ctx: &TaskContext<'_>, thread_id: &str) -> Result<Batch> {
    let course_id = ctx.course.id();
    let Some(DocumentId::Thread(number)) = search::find_thread(ctx.store, course_id, thread_id)? else {
        return Ok(Batch::default());
    };
    let thread = ctx.store.get(tables::Threads, (course_id, number))?.unwrap_or_default();
    let rows = ctx.store.records(tables::ThreadMessages, thread_id, None, Order::Descending, MAX_MESSAGES_SEARCHED)?;
    let messages: Vec<ThreadMessageRecord> = rows.into_iter().map(|(_, message)| message).collect();
    let (mut emails, next) = staff_emails(ctx, &thread, &messages)?;
    if next.is_none() {
        let decided = thread.regrade.as_ref().filter(|regrade| is_decided(regrade));
        if let Some(regrade) = decided {
            emails.extend(decision_emails(ctx, &thread, regrade)?);
        }
        // If the staff's answer only explains a regrade decision, the email about the decision already covers it.
        let answer = answer_email(ctx, &thread, &messages)?;
        emails.extend(answer.filter(|answer| decided.is_none_or(|regrade| answer.at_ms > regrade.decided_at_ms)));
    }
    Ok((emails, next))
}

fn is_decided(regrade: &RegradeRecord) -> bool {
    matches!(regrade.outcome(), RegradeOutcome::Granted | RegradeOutcome::Denied)
}

/// Returns an email to a thread's author if they haven't read an answer that staff wrote or endorsed.
fn answer_email(
    ctx: &TaskContext<'_>,
    thread: &ThreadRecord,
    messages: &[ThreadMessageRecord],
) -> Result<Option<Email>> {
    let asker = thread.author_user_id();
    if cases::may_read(ctx.store, thread, asker, false)? == Some(false) || !is_member(ctx, asker)? {
        return Ok(None);
    }
    let last_read = read_mark(ctx.store, thread, asker)?;
    let is_answer = |message: &&ThreadMessageRecord| {
        let is_visible_reply = !message.held && message.hidden_by_user_id.is_empty() && message.author_user_id != asker;
        is_visible_reply
            && message.number > last_read
            && (message.from_staff || !message.endorsed_by_user_id.is_empty())
    };
    let Some(answer) = messages.iter().find(is_answer) else { return Ok(None) };
    let content = Content {
        topic: if thread.from_staff { Topic::Message } else { Topic::Answer },
        mail_id: ctx.subject.into(),
        at_ms: answer.created_at_ms,
        title: thread.title.clone(),
        slug_or_number: thread.number.to_string(),
    };
    ctx.email_once(asker, content)
}

/// Returns emails that tell the affected students that a regrade request was decided. Skips students who have already
/// read the whole thread.
fn decision_emails(ctx: &TaskContext<'_>, thread: &ThreadRecord, regrade: &RegradeRecord) -> Result<Vec<Email>> {
    let Some(assignment) = ctx.assignment(&thread.assignment_id)? else { return Ok(Vec::new()) };
    let (topic, mail_id) = (Topic::Decided(Request::Regrade), ctx.mail_id("decision", &thread.thread_id));
    let content = Content::about(&assignment, topic, mail_id, regrade.decided_at_ms);
    let content = Content { slug_or_number: thread.number.to_string(), ..content };
    let mut emails = Vec::new();
    for student in regrades::affected_students(thread) {
        if is_member(ctx, student)? && read_mark(ctx.store, thread, student)? < thread.message_count {
            emails.extend(ctx.email_once(student, content.clone())?);
        }
    }
    Ok(emails)
}

/// Returns emails to the staff if a student's question or regrade request is waiting for them.
///
/// Only messages from the student who asked trigger an email, so a discussion among classmates sends none. The emails
/// leave out the student's name and the thread's title, because the thread may be private or anonymous.
fn staff_emails(ctx: &TaskContext<'_>, thread: &ThreadRecord, messages: &[ThreadMessageRecord]) -> Result<Batch> {
    let asker = thread.author_user_id();
    let is_waiting = match &thread.regrade {
        Some(regrade) => regrade.outcome() == RegradeOutcome::Unspecified,
        None => thread.state() == ThreadState::Open && thread.asked_of() != AskedOf::Tutor,
    };
    let is_question = |it: &&ThreadMessageRecord| {
        it.author_user_id == asker && !it.from_staff && it.tutor.is_none() && it.hidden_by_user_id.is_empty()
    };
    let Some(question) = messages.iter().find(is_question).filter(|_| is_waiting) else { return Ok(Batch::default()) };
    let content = Content {
        topic: if thread.regrade.is_some() { Topic::Requested(Request::Regrade) } else { Topic::Question },
        mail_id: ctx.mail_id("waiting", &thread.thread_id),
        at_ms: question.created_at_ms,
        title: String::new(),
        slug_or_number: thread.number.to_string(),
    };
    ctx.for_members(|member| {
        let (access, user_id) = (ctx.access(member), member.user_id());
        let is_responsible = match thread.regrade.as_ref().map(|regrade| &*regrade.routed_to_user_id) {
            Some("") => access.is_instructor(),
            Some(grader) => grader == user_id,
            None => true,
        };
        if !is_responsible
            || member.state() != EnrollmentState::Active
            || !access.oversees(ctx.store, asker)?
            || cases::may_read(ctx.store, thread, user_id, false)? == Some(false)
            || read_mark(ctx.store, thread, user_id)? >= question.number
        {
            return Ok(None);
        }
        ctx.email_once(user_id, content.clone())
    })
}

fn is_member(ctx: &TaskContext<'_>, user_id: &UserId) -> StoreResult<bool> {
    Ok(enrollment::find(ctx.store, ctx.course.id(), user_id)?.as_ref().is_some_and(enrollment::grants_access))
}
