//! Derives the emails to send from the state.
//!
//! Users get no email about something they have already read. A grade causes at most one email, which only says that
//! the grade is available.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, EnrollmentRecord, ThreadMessageRecord};
use lectern_proto::v1::{CourseState, EnrollmentState, MailKind, User};

use crate::access::actor::Actor;
use crate::access::context::View;
use crate::access::{cases, enrollment};
use crate::records::gradebook_rows::Row;
use crate::records::quizzes::attempt;
use crate::records::{assignment, dates, grade, mail, submission};
use crate::requests::search::{self, DocumentId};
use crate::store::keys::{ID_BYTES, key1, key2};
use crate::store::refusal::Result;
use crate::store::tables::{self, Table};
use crate::store::{Order, Store, StoreExt, StoreResult, limits, lookup};

/// How long before the due date a reminder is sent.
const REMINDER_MS: i64 = 24 * 60 * 60 * 1000;
/// No email is sent for events older than this. The limit matters if the cluster hasn't sent mail for months.
const MAX_EVENT_AGE_MS: i64 = 14 * 24 * 60 * 60 * 1000;
/// The number of mail tasks to read per query.
const TASK_BATCH_SIZE: usize = 100;
const STUDENT_BATCH_SIZE: usize = 200;
const COURSE_BATCH_SIZE: usize = 50;
/// How many of a thread's latest messages are searched for an answer.
const MAX_MESSAGES_SEARCHED: usize = 20;

/// An event in a course that may require sending emails.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MailTask {
    /// The course in which the event happened.
    pub course_id: String,
    /// Identifies the event: `grade-`, `thread-` or `due-`, followed by the assignment or thread id.
    pub subject: String,
    /// The index of the last log entry that affected this task. Reminder tasks are not stored, so their index is 0.
    pub last_index: u64,
}

/// An email to one user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Email {
    /// The recipient.
    pub user: User,
    /// The kind of event that the email reports.
    pub kind: MailKind,
    /// Identifies the email's topic among all emails to this user. It equals the task's `subject`.
    pub mail_id: String,
    /// The time of the event. For a reminder, this is the due date.
    pub at_ms: i64,
    /// The course that the email is about.
    pub course: CourseRecord,
    /// The title of the assignment, or of the recipient's own thread.
    pub title: String,
    /// The assignment's slug or the thread's number.
    pub slug_or_number: String,
}

/// Returns the next batch of tasks after `after`, skipping tasks created later than `until_ms`. The result is only
/// empty if there are no more tasks.
pub fn tasks(store: &dyn Store, until_ms: i64, after: Option<&MailTask>) -> StoreResult<Vec<MailTask>> {
    let mut after = after.map(|after| key2(&after.course_id, &after.subject));
    loop {
        let rows = store.records(tables::MailMarks, &[], after.as_deref(), Order::Ascending, TASK_BATCH_SIZE)?;
        let is_last = rows.len() < TASK_BATCH_SIZE;
        after = rows.last().map(|(key, _)| key.clone());
        let ready = rows.into_iter().filter(|(_, mark)| mark.first_at_ms <= until_ms);
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let tasks = ready.map(|(key, mark)| MailTask {
            course_id: text(&key[..ID_BYTES]),
            subject: text(&key[ID_BYTES..]),
            last_index: mark.last_index,
        });
        let tasks: Vec<MailTask> = tasks.collect();
        if is_last || !tasks.is_empty() {
            return Ok(tasks);
        }
    }
}

/// Returns the reminder tasks for the next batch of courses, and the course id to continue after (`None` at the end).
pub fn reminders(store: &dyn Store, now_ms: i64, after_course_id: &str) -> Result<(Vec<MailTask>, Option<String>)> {
    let after = Some(after_course_id.as_bytes()).filter(|after| !after.is_empty());
    let courses = store.records(tables::Courses, &[], after, Order::Ascending, COURSE_BATCH_SIZE)?;
    let mut found = Vec::new();
    for (_, course) in &courses {
        if course.state() != CourseState::Available {
            continue;
        }
        for assignment in assignment::published_assignments(store, &course.course_id)? {
            if is_due_soon(store, &assignment, now_ms)? {
                let (course_id, subject) = (course.course_id.clone(), format!("due-{}", assignment.assignment_id));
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
        let (prefix, limit) = (key1(&assignment.assignment_id), limits::STUDENTS_COUNTED);
        let extensions = store.records(tables::Overrides, &prefix, None, Order::Ascending, limit)?;
        due.extend(extensions.into_iter().map(|(_, it)| it.settings.and_then(|it| it.due).and_then(|due| due.at_ms)));
    }
    for due in due.into_iter().flatten() {
        if is_within_a_day(dates::after_outages(store, due)?, now_ms) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn is_within_a_day(due_at_ms: i64, now_ms: i64) -> bool {
    due_at_ms > now_ms && due_at_ms - now_ms <= REMINDER_MS
}

/// Returns a task's emails for the next batch of users, and the user id to continue after (`None` at the end).
pub fn emails(
    store: &dyn Store,
    now_ms: i64,
    task: &MailTask,
    after_user_id: &str,
) -> Result<(Vec<Email>, Option<String>)> {
    let since_ms = mail::since_ms(store)?.unwrap_or(i64::MAX).max(now_ms.saturating_sub(MAX_EVENT_AGE_MS));
    let course = store.record(tables::Courses, &key1(&task.course_id))?.unwrap_or_default();
    let Some((kind, id)) = task.subject.split_once('-') else { return Ok((Vec::new(), None)) };
    if !matches!(course.state(), CourseState::Available | CourseState::Completed) {
        return Ok((Vec::new(), None));
    }
    let ctx = TaskContext { store, now_ms, since_ms, course, mail_id: task.subject.clone() };
    if kind == "thread" {
        return Ok((ctx.answer_email(id)?.into_iter().collect(), None));
    }
    let Some(assignment) = lookup::assignment(store, &task.course_id, id)?.filter(assignment::is_published) else {
        return Ok((Vec::new(), None));
    };
    let after = (!after_user_id.is_empty()).then(|| key2(&task.course_id, after_user_id));
    let prefix = key1(&task.course_id);
    let people = store.records(tables::Enrollments, &prefix, after.as_deref(), Order::Ascending, STUDENT_BATCH_SIZE)?;
    let mut found = Vec::new();
    for (_, enrollment) in people.iter().filter(|(_, it)| enrollment::is_graded_student(it)) {
        found.extend(match kind {
            "due" => ctx.reminder_email(&assignment, enrollment)?,
            _ => ctx.grade_email(&assignment, &enrollment.user_id)?,
        });
    }
    let last = people.last().filter(|_| people.len() == STUDENT_BATCH_SIZE);
    Ok((found, last.map(|(_, enrollment)| enrollment.user_id.clone())))
}

/// The data shared by all emails of one task.
struct TaskContext<'a> {
    store: &'a dyn Store,
    now_ms: i64,
    since_ms: i64,
    course: CourseRecord,
    mail_id: String,
}

impl TaskContext<'_> {
    fn grade_email(&self, assignment: &AssignmentRecord, user_id: &str) -> Result<Option<Email>> {
        let grade = grade::grade(self.store, &assignment.assignment_id, user_id)?.filter(|grade| grade.posted);
        let Some(grade) = grade else { return Ok(None) };
        let at_ms = grade.graded_at_ms.max(grade.posted_at_ms.unwrap_or(0));
        let is_read = self.stored_time(Table::NotificationReads, user_id)? >= Some(at_ms);
        if at_ms < self.since_ms || is_read || self.stored_time(Table::MailSent, user_id)?.is_some() {
            return Ok(None);
        }
        let title = assignment::title(assignment).to_owned();
        Ok(self.build_email(user_id, (MailKind::Grade, at_ms), title, &assignment.slug)?)
    }

    fn reminder_email(&self, assignment: &AssignmentRecord, enrollment: &EnrollmentRecord) -> Result<Option<Email>> {
        let (store, user_id, id) = (self.store, &*enrollment.user_id, &*assignment.assignment_id);
        let dates = dates::effective(store, &self.course, assignment, user_id)?;
        let due = dates.due_at_ms.filter(|due| is_within_a_day(*due, self.now_ms) && !dates.excused);
        let Some(due_at_ms) = due.filter(|_| dates.is_unlocked(self.now_ms)) else { return Ok(None) };
        let cell = Row::read(store, &self.course.course_id, user_id)?.cell(assignment.number);
        let has_work = cell.attempts > 0 || cell.score.is_some() || attempt::has_open_attempt(store, id, user_id)?;
        let view = View { store, actor: &Actor::System, now_ms: self.now_ms, recorder: None };
        if has_work
            || enrollment.state() != EnrollmentState::Active
            || self.stored_time(Table::MailSent, user_id)? == Some(due_at_ms)
            || submission::is_uploading(&view, id, user_id)?
        {
            return Ok(None);
        }
        let title = assignment::title(assignment).to_owned();
        Ok(self.build_email(user_id, (MailKind::Due, due_at_ms), title, &assignment.slug)?)
    }

    /// Returns an email to a thread's author if the author hasn't read an answer that staff wrote or endorsed.
    fn answer_email(&self, thread_id: &str) -> Result<Option<Email>> {
        let Some(DocumentId::Thread(number)) = search::find_thread(self.store, &self.course.course_id, thread_id)?
        else {
            return Ok(None);
        };
        let thread = self.store.record(tables::Threads, &key2(&self.course.course_id, number))?.unwrap_or_default();
        let asker = &*thread.author_user_id;
        if cases::may_read(self.store, &thread, asker, false)? == Some(false) {
            return Ok(None);
        }
        let enrollment = enrollment::find(self.store, &self.course.course_id, asker)?;
        let last_read = self.store.get(Table::ThreadReads, &key2(asker, thread_id))?.unwrap_or_default();
        let last_read = <[u8; 4]>::try_from(last_read).map_or(0, u32::from_be_bytes);
        let is_answer = |message: &ThreadMessageRecord| {
            let is_visible_reply =
                !message.held && message.hidden_by_user_id.is_empty() && message.author_user_id != asker;
            is_visible_reply
                && message.number > last_read
                && (message.from_staff || !message.endorsed_by_user_id.is_empty())
        };
        let latest = self.store.records(
            tables::ThreadMessages,
            &key1(thread_id),
            None,
            Order::Descending,
            MAX_MESSAGES_SEARCHED,
        )?;
        let answer = latest.into_iter().map(|(_, message)| message).find(is_answer);
        let Some(answer) = answer.filter(|_| enrollment.as_ref().is_some_and(enrollment::grants_access)) else {
            return Ok(None);
        };
        let already_sent = self.stored_time(Table::MailSent, asker)? >= Some(answer.created_at_ms);
        if answer.created_at_ms < self.since_ms || already_sent {
            return Ok(None);
        }
        Ok(self.build_email(asker, (MailKind::Answer, answer.created_at_ms), thread.title, &number.to_string())?)
    }

    /// Returns the timestamp that `table` stores for the given user and this task's topic.
    fn stored_time(&self, table: Table, user_id: &str) -> StoreResult<Option<i64>> {
        let bytes = self.store.get(table, &key2(user_id, &self.mail_id))?;
        let time = bytes.and_then(|bytes| <[u8; 8]>::try_from(bytes).ok()).map(u64::from_be_bytes);
        Ok(time.and_then(|time| i64::try_from(time).ok()))
    }

    fn build_email(
        &self,
        user_id: &str,
        (kind, at_ms): (MailKind, i64),
        title: String,
        slug_or_number: &str,
    ) -> StoreResult<Option<Email>> {
        Ok(mail::recipient(self.store, user_id, kind)?.map(|user| Email {
            user,
            kind,
            mail_id: self.mail_id.clone(),
            at_ms,
            course: self.course.clone(),
            title,
            slug_or_number: slug_or_number.to_owned(),
        }))
    }
}
