//! Emails to students about grades, due dates and announcements.

use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord};
use lectern_proto::v1::EnrollmentState;

use super::emails::{Batch, Content, Email, TaskContext, Topic, is_within_a_day};
use crate::access::actor::Actor;
use crate::access::prelude::*;
use crate::records::gradebook_rows::Row;
use crate::records::quizzes::attempt;
use crate::records::{dates, extension, grade, reminder, submission};
use crate::requests::messages::announcements;

/// If an automatic grade changes within this time after a submission, assume that the submission caused the change.
const OWN_RESULT_MS: i64 = 60 * 60 * 1000;
/// A date change is only emailed if the assignment is open, or is due within this time. Otherwise, replanning a term
/// would send an email for every assignment.
const UPCOMING_MS: i64 = 14 * 24 * 60 * 60 * 1000;

/// Returns an email about a posted grade that is new or has changed.
pub(super) fn grade(
    ctx: &TaskContext<'_>,
    assignment: &AssignmentRecord,
    student: &EnrollmentRecord,
) -> Result<Option<Email>> {
    let (id, user_id) = (assignment.id(), student.user_id());
    let Some(grade) = grade::grade(ctx.store, id, user_id)?.filter(|grade| grade.posted) else { return Ok(None) };
    let at_ms = grade.graded_at_ms.max(grade.posted_at_ms.unwrap_or(0));
    let known_at_ms = ctx.read_at_ms(user_id, ctx.subject)?.max(ctx.sent_at_ms(user_id, ctx.subject)?);
    if known_at_ms >= Some(at_ms) {
        return Ok(None);
    }
    // A student who resubmits until the tests pass doesn't need an email for each result.
    let is_automatic = grade.grader_user_id.is_empty() || grade.grader_user_id == user_id;
    if known_at_ms.is_some()
        && is_automatic
        && submission::latest(ctx.store, id, user_id)?.is_some_and(|it| at_ms - it.submitted_at_ms < OWN_RESULT_MS)
    {
        return Ok(None);
    }
    // A grade that was only hidden and posted again is available, but hasn't changed.
    let has_changed = known_at_ms.is_some_and(|known_at_ms| known_at_ms < grade.graded_at_ms);
    let topic = if has_changed { Topic::ChangedGrade } else { Topic::Grade };
    ctx.email_once(user_id, Content::about(assignment, topic, ctx.subject.into(), at_ms))
}

/// Returns a reminder email if the assignment is due within a day, and the student has no submission, score or running
/// quiz attempt for it.
pub(super) fn reminder(
    ctx: &TaskContext<'_>,
    assignment: &AssignmentRecord,
    student: &EnrollmentRecord,
) -> Result<Option<Email>> {
    let (store, user_id, id) = (ctx.store, student.user_id(), assignment.id());
    let dates = dates::effective(store, &ctx.course, assignment, user_id)?;
    let due = dates.due_at_ms.filter(|due| is_within_a_day(*due, ctx.now_ms) && !dates.excused);
    let Some(due_at_ms) = due.filter(|_| dates.is_unlocked(ctx.now_ms)) else { return Ok(None) };
    let cell = Row::read(store, ctx.course.id(), user_id)?.cell(assignment.number);
    let has_work = cell.attempts > 0 || cell.score.is_some() || attempt::has_open_attempt(store, id, user_id)?;
    let view = View { store, actor: &Actor::System, now_ms: ctx.now_ms, recorder: None };
    if has_work
        || student.state() != EnrollmentState::Active
        || ctx.sent_at_ms(user_id, ctx.subject)? == Some(due_at_ms)
        || submission::is_uploading(&view, id, user_id)?
    {
        return Ok(None);
    }
    ctx.email(user_id, Content::about(assignment, Topic::Due, ctx.subject.into(), due_at_ms))
}

/// Returns an email if the staff have reminded the student, who hasn't seen that yet.
pub(super) fn staff_reminder(
    ctx: &TaskContext<'_>,
    assignment: &AssignmentRecord,
    student: &EnrollmentRecord,
) -> Result<Option<Email>> {
    let user_id = student.user_id();
    let Some(at_ms) = reminder::latest_at_ms(ctx.store, &ctx.course, assignment, student)? else {
        return Ok(None);
    };
    if ctx.read_at_ms(user_id, ctx.subject)? >= Some(at_ms) {
        return Ok(None);
    }

    let due_at_ms = dates::effective(ctx.store, &ctx.course, assignment, user_id)?.due_at_ms;
    ctx.email_once(user_id, Content::about(assignment, Topic::Reminder { due_at_ms }, ctx.subject.into(), at_ms))
}

/// Returns an email if the assignment's dates or the student's extension changed.
pub(super) fn moved_dates(
    ctx: &TaskContext<'_>,
    assignment: &AssignmentRecord,
    student: &EnrollmentRecord,
) -> Result<Option<Email>> {
    let user_id = student.user_id();
    let moved_at_ms = extension::moved_at_ms(ctx.store, assignment, user_id)?.max(assignment.dates_moved_at_ms);
    let Some(at_ms) = moved_at_ms.filter(|at_ms| *at_ms >= student.created_at_ms) else { return Ok(None) };
    let dates = dates::effective(ctx.store, &ctx.course, assignment, user_id)?;
    let is_upcoming =
        dates.is_unlocked(ctx.now_ms) || dates.due_at_ms.is_some_and(|due| due - ctx.now_ms < UPCOMING_MS);
    if !is_upcoming
        || dates.excused
        || student.state() != EnrollmentState::Active
        || ctx.read_at_ms(user_id, ctx.subject)? >= Some(at_ms)
    {
        return Ok(None);
    }
    let topic = Topic::Dates { due_at_ms: dates.due_at_ms };
    ctx.email_once(user_id, Content::about(assignment, topic, ctx.subject.into(), at_ms))
}

/// Returns emails to the students who haven't read an announcement. Editing it sends no second email.
pub(super) fn announcement_emails(ctx: &TaskContext<'_>, id: &str) -> Result<Batch> {
    let Some(announcement) = ctx.store.get(tables::Announcements, (ctx.course.id(), id))? else {
        return Ok(Batch::default());
    };
    let content = Content {
        topic: Topic::Announcement,
        mail_id: ctx.mail_id("announcement", id),
        at_ms: announcement.created_at_ms,
        title: announcement.title.clone(),
        slug_or_number: id.into(),
    };
    ctx.for_members(|member| {
        let is_reader = enrollment::is_graded_student(member) && member.state() == EnrollmentState::Active;
        if !is_reader
            || !announcements::is_for(ctx.store, &announcement, member)?
            || ctx.store.contains(tables::AnnouncementReads, (member.user_id(), id))?
        {
            return Ok(None);
        }
        ctx.email_once(member.user_id(), content.clone())
    })
}
