//! Letters to send, derived from the state.
//!
//! Nobody gets mail about what they have read already. Of a grade people are told once, that it is there.

use lectern_proto::internal::v1::{AssignmentRecord, CourseRecord, EnrollmentRecord, ThreadMessageRecord};
use lectern_proto::v1::{CourseState, EnrollmentState, MailKind, User};

use crate::access::actor::Actor;
use crate::access::context::View;
use crate::access::{cases, enrollment};
use crate::records::gradebook_rows::Row;
use crate::records::quizzes::attempt;
use crate::records::{assignment, dates, grade, mail, submission};
use crate::requests::search::{self, Thing};
use crate::store::keys::{ID_BYTES, key1, key2};
use crate::store::refusal::Result;
use crate::store::tables::{self, Table};
use crate::store::{Order, Store, StoreExt, StoreResult, limits, lookup};

/// A reminder comes so long before the due date.
const REMINDER_MS: i64 = 24 * 60 * 60 * 1000;
/// Nobody gets mail about older events: the cluster may have sent none for months.
const STALE_MS: i64 = 14 * 24 * 60 * 60 * 1000;
/// Tasks, students and courses that are looked at in one query.
const AT_ONCE: usize = 100;
const STUDENTS: usize = 200;
const COURSES: usize = 50;
/// Messages of a thread that are looked through for an answer, the latest first.
const MESSAGES: usize = 20;

/// Something that people of a course may have to be told.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MailTask {
    /// The course.
    pub course_id: String,
    /// `grade-`, `thread-` or `due-`, and an id.
    pub subject: String,
    /// The last entry of the log that is about it; 0 for a reminder, which nothing is stored of.
    pub last_index: u64,
}

/// Mail for one person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Letter {
    /// The person.
    pub user: User,
    /// The reason for it.
    pub kind: MailKind,
    /// The name of what it is about, among all that the person is told.
    pub mail_id: String,
    /// When that happened; of a reminder, when the work is due.
    pub at_ms: i64,
    /// The course.
    pub course: CourseRecord,
    /// The title of the assignment, or of the person's own question.
    pub title: String,
    /// Its place in the course: the assignment's short name, or the thread's number.
    pub place: String,
}

/// Returns tasks that began by `until_ms`: some of the next ones after that one, and none only if there are no more.
pub fn tasks(store: &dyn Store, until_ms: i64, after: Option<&MailTask>) -> StoreResult<Vec<MailTask>> {
    let mut after = after.map(|after| key2(&after.course_id, &after.subject));
    loop {
        let rows = store.records(tables::MailMarks, &[], after.as_deref(), Order::Ascending, AT_ONCE)?;
        let is_last = rows.len() < AT_ONCE;
        after = rows.last().map(|(key, _)| key.clone());
        let ripe = rows.into_iter().filter(|(_, mark)| mark.first_at_ms <= until_ms);
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let tasks = ripe.map(|(key, mark)| MailTask {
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

/// Returns reminders in the next courses, and the course after which to go on.
pub fn reminders(store: &dyn Store, now_ms: i64, after_course_id: &str) -> Result<(Vec<MailTask>, Option<String>)> {
    let after = Some(after_course_id.as_bytes()).filter(|after| !after.is_empty());
    let courses = store.records(tables::Courses, &[], after, Order::Ascending, COURSES)?;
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
    let last = courses.last().filter(|_| courses.len() == COURSES);
    Ok((found, last.map(|(_, course)| course.course_id.clone())))
}

/// Returns whether the assignment is due for anybody within a day.
fn is_due_soon(store: &dyn Store, assignment: &AssignmentRecord, now_ms: i64) -> StoreResult<bool> {
    let settings = assignment.settings.clone().unwrap_or_default();
    if !dates::takes_submissions(&settings) {
        return Ok(false);
    }
    let mut due = vec![settings.due_at_ms];
    if assignment.overrides > 0 {
        let (prefix, most) = (key1(&assignment.assignment_id), limits::STUDENTS_COUNTED);
        let changed = store.records(tables::Overrides, &prefix, None, Order::Ascending, most)?;
        due.extend(changed.into_iter().map(|(_, it)| it.settings.and_then(|it| it.due).and_then(|due| due.at_ms)));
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

/// Returns mail of a task: that to the next people after one, and the person after whom to go on.
pub fn letters(
    store: &dyn Store,
    now_ms: i64,
    task: &MailTask,
    after_user_id: &str,
) -> Result<(Vec<Letter>, Option<String>)> {
    let since_ms = mail::since_ms(store)?.unwrap_or(i64::MAX).max(now_ms.saturating_sub(STALE_MS));
    let course = store.record(tables::Courses, &key1(&task.course_id))?.unwrap_or_default();
    let Some((kind, id)) = task.subject.split_once('-') else { return Ok((Vec::new(), None)) };
    if !matches!(course.state(), CourseState::Available | CourseState::Completed) {
        return Ok((Vec::new(), None));
    }
    let look = Look { store, now_ms, since_ms, course, mail_id: task.subject.clone() };
    if kind == "thread" {
        return Ok((look.answer(id)?.into_iter().collect(), None));
    }
    let Some(assignment) = lookup::assignment(store, &task.course_id, id)?.filter(assignment::is_published) else {
        return Ok((Vec::new(), None));
    };
    let after = (!after_user_id.is_empty()).then(|| key2(&task.course_id, after_user_id));
    let prefix = key1(&task.course_id);
    let people = store.records(tables::Enrollments, &prefix, after.as_deref(), Order::Ascending, STUDENTS)?;
    let mut found = Vec::new();
    for (_, enrollment) in people.iter().filter(|(_, it)| enrollment::is_graded_student(it)) {
        found.extend(match kind {
            "due" => look.reminder(&assignment, enrollment)?,
            _ => look.grade(&assignment, &enrollment.user_id)?,
        });
    }
    let last = people.last().filter(|_| people.len() == STUDENTS);
    Ok((found, last.map(|(_, enrollment)| enrollment.user_id.clone())))
}

/// The common part of all letters of a task.
struct Look<'a> {
    store: &'a dyn Store,
    now_ms: i64,
    since_ms: i64,
    course: CourseRecord,
    mail_id: String,
}

impl Look<'_> {
    fn grade(&self, assignment: &AssignmentRecord, user_id: &str) -> Result<Option<Letter>> {
        let grade = grade::grade(self.store, &assignment.assignment_id, user_id)?.filter(|grade| grade.posted);
        let Some(grade) = grade else { return Ok(None) };
        let at_ms = grade.graded_at_ms.max(grade.posted_at_ms.unwrap_or(0));
        let is_read = self.time(Table::NotificationReads, user_id)? >= Some(at_ms);
        if at_ms < self.since_ms || is_read || self.time(Table::MailSent, user_id)?.is_some() {
            return Ok(None);
        }
        let title = assignment::title(assignment).to_owned();
        Ok(self.letter(user_id, (MailKind::Grade, at_ms), title, &assignment.slug)?)
    }

    fn reminder(&self, assignment: &AssignmentRecord, enrollment: &EnrollmentRecord) -> Result<Option<Letter>> {
        let (store, user_id, id) = (self.store, &*enrollment.user_id, &*assignment.assignment_id);
        let dates = dates::effective(store, &self.course, assignment, user_id)?;
        let due = dates.due_at_ms.filter(|due| is_within_a_day(*due, self.now_ms) && !dates.excused);
        let Some(due_at_ms) = due.filter(|_| dates.is_unlocked(self.now_ms)) else { return Ok(None) };
        let cell = Row::read(store, &self.course.course_id, user_id)?.cell(assignment.number);
        let has_work = cell.attempts > 0 || cell.score.is_some() || attempt::is_at_it(store, id, user_id)?;
        let view = View { store, actor: &Actor::System, now_ms: self.now_ms, recorder: None };
        if has_work
            || enrollment.state() != EnrollmentState::Active
            || self.time(Table::MailSent, user_id)? == Some(due_at_ms)
            || submission::is_uploading(&view, id, user_id)?
        {
            return Ok(None);
        }
        let title = assignment::title(assignment).to_owned();
        Ok(self.letter(user_id, (MailKind::Due, due_at_ms), title, &assignment.slug)?)
    }

    /// Returns the letter to the asker of a thread if the staff have answered, or vouch for an answer.
    fn answer(&self, thread_id: &str) -> Result<Option<Letter>> {
        let Some(Thing::Thread(number)) = search::thread_of(self.store, &self.course.course_id, thread_id)? else {
            return Ok(None);
        };
        let thread = self.store.record(tables::Threads, &key2(&self.course.course_id, number))?.unwrap_or_default();
        let asker = &*thread.author_user_id;
        if cases::may_read(self.store, &thread, asker, false)? == Some(false) {
            return Ok(None);
        }
        let enrollment = enrollment::find(self.store, &self.course.course_id, asker)?;
        let read = self.store.get(Table::ThreadReads, &key2(asker, thread_id))?.unwrap_or_default();
        let read = <[u8; 4]>::try_from(read).map_or(0, u32::from_be_bytes);
        let is_answer = |message: &ThreadMessageRecord| {
            let is_told = !message.held && message.hidden_by_user_id.is_empty() && message.author_user_id != asker;
            is_told && message.number > read && (message.from_staff || !message.endorsed_by_user_id.is_empty())
        };
        let latest = self.store.records(tables::ThreadMessages, &key1(thread_id), None, Order::Descending, MESSAGES)?;
        let answer = latest.into_iter().map(|(_, message)| message).find(is_answer);
        let Some(answer) = answer.filter(|_| enrollment.as_ref().is_some_and(enrollment::lets_in)) else {
            return Ok(None);
        };
        let is_told = self.time(Table::MailSent, asker)? >= Some(answer.created_at_ms);
        if answer.created_at_ms < self.since_ms || is_told {
            return Ok(None);
        }
        Ok(self.letter(asker, (MailKind::Answer, answer.created_at_ms), thread.title, &number.to_string())?)
    }

    /// Returns the time that a table has for this person and what the letter is about.
    fn time(&self, table: Table, user_id: &str) -> StoreResult<Option<i64>> {
        let bytes = self.store.get(table, &key2(user_id, &self.mail_id))?;
        let time = bytes.and_then(|bytes| <[u8; 8]>::try_from(bytes).ok()).map(u64::from_be_bytes);
        Ok(time.and_then(|time| i64::try_from(time).ok()))
    }

    fn letter(
        &self,
        user_id: &str,
        (kind, at_ms): (MailKind, i64),
        title: String,
        place: &str,
    ) -> StoreResult<Option<Letter>> {
        Ok(mail::recipient(self.store, user_id, kind)?.map(|user| Letter {
            user,
            kind,
            mail_id: self.mail_id.clone(),
            at_ms,
            course: self.course.clone(),
            title,
            place: place.to_owned(),
        }))
    }
}
