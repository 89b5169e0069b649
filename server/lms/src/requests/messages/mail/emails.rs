//! Derives the emails to send from the state.
//!
//! Users get no email about something they have already read. This module finds the *tasks*: events that may require
//! emails. The other modules in `mail/` find each task's recipients.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, EnrollmentRecord};
use lectern_proto::v1::{CourseState, MailKind, User};

use super::{coursework, requests, threads};
use crate::access::prelude::*;
use crate::records::{assignment, dates, mail};
use crate::store::tables::{Key, Keyed};

/// How long before the due date a reminder is sent.
const REMINDER_MS: i64 = 24 * 60 * 60 * 1000;
/// No email is sent for events older than this. The limit matters if the cluster hasn't sent mail for months.
const MAX_EVENT_AGE_MS: i64 = 14 * 24 * 60 * 60 * 1000;
const TASK_BATCH_SIZE: usize = 100;
const MEMBER_BATCH_SIZE: usize = 200;
const COURSE_BATCH_SIZE: usize = 50;

/// An event in a course that may require sending emails.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MailTask {
    /// The course in which the event happened.
    pub course_id: CourseIdBuf,
    /// Identifies the event: a prefix such as `grade-` or `thread-`, followed by an id.
    pub subject: String,
    /// The index of the last log entry that affected this task. Reminder tasks are not stored, so their index is 0.
    pub last_index: u64,
}

/// An email to one user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Email {
    /// The recipient.
    pub user: User,
    /// The event that the email reports.
    pub topic: Topic,
    /// Identifies the email's topic among all emails to this user.
    pub mail_id: String,
    /// The time of the event. For a reminder, this is the due date.
    pub at_ms: i64,
    /// The course that the email is about.
    pub course: CourseRecord,
    /// The title of the assignment, the announcement or the recipient's own thread. Empty for others' threads.
    pub title: String,
    /// The assignment's slug, the thread's number or the announcement's id.
    pub slug_or_number: String,
}

/// An event that an email reports. No variant holds a score.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// The staff answered the recipient's question.
    Answer,
    /// The staff wrote in a private thread that they have started with the recipient.
    Message,
    /// A grade was posted.
    Grade,
    /// A posted grade or its feedback changed.
    ChangedGrade,
    /// An assignment is due within a day.
    Due,
    /// The staff reminded the recipient to submit.
    Reminder {
        /// The recipient's due date.
        due_at_ms: Option<i64>,
    },
    /// The staff posted an announcement.
    Announcement,
    /// An assignment's dates changed.
    Dates {
        /// The recipient's new due date.
        due_at_ms: Option<i64>,
    },
    /// The staff decided the recipient's request.
    Decided(Request),
    /// A student's question is waiting for the staff.
    Question,
    /// A student's request is waiting for the staff.
    Requested(Request),
}

/// A kind of request that the staff decide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    /// A regrade request.
    Regrade,
    /// Work that was sent after the assignment closed.
    LateWork,
    /// A request for a later due date.
    Extension,
}

impl Topic {
    /// Returns the setting that turns this email off.
    pub fn kind(self) -> MailKind {
        match self {
            Self::Answer | Self::Message => MailKind::Answer,
            Self::Grade | Self::ChangedGrade => MailKind::Grade,
            Self::Due | Self::Reminder { .. } => MailKind::Due,
            Self::Announcement => MailKind::Announcement,
            Self::Dates { .. } => MailKind::Dates,
            Self::Decided(_) => MailKind::Decision,
            Self::Question => MailKind::Question,
            Self::Requested(_) => MailKind::Request,
        }
    }
}

/// Returns the next batch of tasks after `after`, skipping tasks created later than `until_ms`. The result is only
/// empty if there are no more tasks.
pub fn tasks(store: &dyn Store, until_ms: i64, after: Option<&MailTask>) -> StoreResult<Vec<MailTask>> {
    let mut after = after.map(|after| tables::MailMarks.key((&after.course_id, &after.subject)));
    loop {
        let rows = store.records(tables::MailMarks, (), after.as_deref(), Order::Ascending, TASK_BATCH_SIZE)?;
        let is_last = rows.len() < TASK_BATCH_SIZE;
        after = rows.last().map(|(key, _)| key.clone());
        let ready = rows.into_iter().filter(|(_, mark)| mark.first_at_ms <= until_ms);
        let tasks = ready.map(|(key, mark)| {
            let (course_id, subject) = tables::MailMarks.parts(&key);
            MailTask { course_id: course_id.into(), subject: subject.into(), last_index: mark.last_index }
        });
        let tasks: Vec<MailTask> = tasks.collect();
        if is_last || !tasks.is_empty() {
            return Ok(tasks);
        }
    }
}

/// Returns the reminder tasks for the next batch of courses, and the course id to continue after (`None` at the end).
pub fn reminders(
    store: &dyn Store,
    now_ms: i64,
    after_course_id: &CourseId,
) -> Result<(Vec<MailTask>, Option<String>)> {
    let after = Some(after_course_id.as_bytes()).filter(|after| !after.is_empty());
    let courses = store.records(tables::Courses, (), after, Order::Ascending, COURSE_BATCH_SIZE)?;
    let mut found = Vec::new();
    for (_, course) in &courses {
        if course.state() != CourseState::Available {
            continue;
        }
        for assignment in assignment::published_assignments(store, course.id())? {
            if is_due_soon(store, &assignment, now_ms)? {
                let (course_id, subject) = (course.id().to_owned(), format!("due-{}", assignment.assignment_id));
                found.push(MailTask { course_id, subject, last_index: 0 });
            }
        }
    }
    let last = courses.last().filter(|_| courses.len() == COURSE_BATCH_SIZE);
    Ok((found, last.map(|(_, course)| course.course_id.clone())))
}

/// Returns true if the assignment is due within a day for any student, taking extensions into account.
fn is_due_soon(store: &dyn Store, assignment: &AssignmentRecord, now_ms: i64) -> StoreResult<bool> {
    let settings = assignment.settings.clone().unwrap_or_default();
    if !dates::takes_submissions(&settings) {
        return Ok(false);
    }
    let mut due = vec![settings.due_at_ms];
    if assignment.overrides > 0 {
        let limit = limits::STUDENTS_COUNTED;
        let extensions = store.scan(tables::Overrides, assignment.id(), limit)?;
        due.extend(extensions.into_iter().map(|it| it.settings.and_then(|it| it.due).and_then(|due| due.at_ms)));
    }
    for due in due.into_iter().flatten() {
        if is_within_a_day(dates::deadline_after_outages(store, due)?, now_ms) {
            return Ok(true);
        }
    }
    Ok(false)
}

pub(super) fn is_within_a_day(due_at_ms: i64, now_ms: i64) -> bool {
    due_at_ms > now_ms && due_at_ms - now_ms <= REMINDER_MS
}

/// Some of a task's emails, and the user id to continue after (`None` at the end).
pub(super) type Batch = (Vec<Email>, Option<String>);

/// Returns a task's emails for the next batch of users.
pub fn emails(store: &dyn Store, now_ms: i64, task: &MailTask, after_user_id: &UserId) -> Result<Batch> {
    let since_ms = mail::since_ms(store)?.unwrap_or(i64::MAX).max(now_ms.saturating_sub(MAX_EVENT_AGE_MS));
    let course = store.get(tables::Courses, &task.course_id)?.unwrap_or_default();
    let Some((kind, id)) = task.subject.split_once('-') else { return Ok(Batch::default()) };
    if !matches!(course.state(), CourseState::Available | CourseState::Completed) {
        return Ok(Batch::default());
    }
    let ctx = TaskContext { store, now_ms, since_ms, course, subject: &task.subject, after_user_id };
    let per_student = match kind {
        "thread" => return threads::emails(&ctx, id),
        "request" => return requests::emails(&ctx, id),
        "announcement" => return coursework::announcement_emails(&ctx, id),
        "due" => coursework::reminder,
        "reminder" => coursework::staff_reminder,
        "dates" => coursework::moved_dates,
        _ => coursework::grade,
    };
    let Some(assignment) = ctx.assignment(id)? else { return Ok(Batch::default()) };
    ctx.for_members(|member| {
        if enrollment::is_graded_student(member) { per_student(&ctx, &assignment, member) } else { Ok(None) }
    })
}

/// The parts of an email that don't depend on the recipient's account.
#[derive(Clone)]
pub(super) struct Content {
    pub topic: Topic,
    pub mail_id: String,
    pub at_ms: i64,
    pub title: String,
    pub slug_or_number: String,
}

impl Content {
    /// Creates the content of an email about an assignment.
    pub fn about(assignment: &AssignmentRecord, topic: Topic, mail_id: String, at_ms: i64) -> Self {
        let title = assignment::title(assignment).to_owned();
        Self { topic, mail_id, at_ms, title, slug_or_number: assignment.slug.clone() }
    }
}

/// The data shared by all emails of one task.
pub(super) struct TaskContext<'a> {
    pub store: &'a dyn Store,
    pub now_ms: i64,
    /// No email is sent about events before this time.
    pub since_ms: i64,
    pub course: CourseRecord,
    /// The task's subject.
    pub subject: &'a str,
    after_user_id: &'a UserId,
}

impl TaskContext<'_> {
    /// Returns an assignment of the course, if it is published.
    pub fn assignment(&self, id: &str) -> Result<Option<AssignmentRecord>> {
        Ok(lookup::assignment(self.store, self.course.id(), id)?.filter(assignment::is_published))
    }

    /// Calls `email_for` for the next batch of the course's members.
    pub fn for_members(&self, email_for: impl Fn(&EnrollmentRecord) -> Result<Option<Email>>) -> Result<Batch> {
        let course_id = self.course.id();
        let after = (!self.after_user_id.is_empty()).then(|| tables::Enrollments.key((course_id, self.after_user_id)));
        let members = self.store.records(
            tables::Enrollments,
            course_id,
            after.as_deref(),
            Order::Ascending,
            MEMBER_BATCH_SIZE,
        )?;
        let mut found = Vec::new();
        for (_, member) in &members {
            found.extend(email_for(member)?);
        }
        let last = members.last().filter(|_| members.len() == MEMBER_BATCH_SIZE);
        Ok((found, last.map(|(_, member)| member.user_id.clone())))
    }

    /// Returns a member's access to the course, ignoring any administrator rights.
    pub fn access(&self, member: &EnrollmentRecord) -> CourseAccess {
        let enrollment = Some(member.clone()).filter(enrollment::grants_access);
        CourseAccess { course: self.course.clone(), enrollment, admin: false }
    }

    /// Builds a mail id that contains the course id. When the course's work is deleted, the records of its sent emails
    /// are found by that course id.
    pub fn mail_id(&self, prefix: &str, id: &str) -> String {
        format!("{prefix}-{}-{id}", self.course.course_id)
    }

    /// Returns when a user last read a notification.
    pub fn read_at_ms(&self, user_id: &UserId, notification_id: &str) -> StoreResult<Option<i64>> {
        self.stored_time(tables::NotificationReads, (user_id, notification_id))
    }

    /// Returns the time of the latest event that a user was emailed about under this id.
    pub fn sent_at_ms(&self, user_id: &UserId, mail_id: &str) -> StoreResult<Option<i64>> {
        self.stored_time(tables::MailSent, (user_id, mail_id))
    }

    fn stored_time<T: Keyed>(&self, table: T, key: Key<'_, T>) -> StoreResult<Option<i64>> {
        let bytes = self.store.get_raw(table, key)?;
        let time = bytes.and_then(|bytes| <[u8; 8]>::try_from(bytes).ok()).map(u64::from_be_bytes);
        Ok(time.and_then(|time| i64::try_from(time).ok()))
    }

    /// Returns an email about a past event, unless the event is too old or was already reported.
    pub fn email_once(&self, user_id: &UserId, content: Content) -> Result<Option<Email>> {
        if content.at_ms < self.since_ms || self.sent_at_ms(user_id, &content.mail_id)? >= Some(content.at_ms) {
            return Ok(None);
        }
        self.email(user_id, content)
    }

    /// Returns an email, if the user has an address and wants this kind of mail.
    pub fn email(&self, user_id: &UserId, content: Content) -> Result<Option<Email>> {
        let Content { topic, mail_id, at_ms, title, slug_or_number } = content;
        let user = mail::recipient(self.store, user_id, topic.kind())?;
        Ok(user.map(|user| Email { user, topic, mail_id, at_ms, course: self.course.clone(), title, slug_or_number }))
    }
}
