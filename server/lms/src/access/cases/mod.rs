//! Decides who may read a similarity case, in which staff discuss two students' suspiciously similar work.
//!
//! A case is a private thread that a staff member opened about two students. Only staff who can see both students can
//! read the case. This rule also applies to the case's author, and uses the current enrolments.
//!
//! The students' names are parsed from the thread's title. Some stored cases name them nowhere else.
//! If a name matches no student, staff who are limited to some sections can't read the case.

use lectern_proto::CASE_TITLE_PREFIX;
use lectern_proto::internal::v1::ThreadRecord;
use lectern_proto::v1::{CourseState, EnrollmentType, ThreadVisibility};

use crate::access::{enrollment, sections};
use crate::store::prelude::*;

/// A student named in the title of a similarity case.
struct Subject<'a> {
    /// A username, an anonymous number, or a placeholder such as `student-3`.
    name: &'a str,
    /// The course and assignment slugs of the student's work, if that work doesn't belong to the thread's assignment.
    elsewhere: Option<(&'a str, &'a str)>,
}

impl<'a> Subject<'a> {
    /// Parses `ada` or `ada (cs101/hw1)`.
    fn parse(text: &'a str) -> Option<Self> {
        let Some((name, rest)) = text.split_once(' ') else { return Some(Self { name: text, elsewhere: None }) };
        Some(Self { name, elsewhere: Some(rest.strip_prefix('(')?.strip_suffix(')')?.split_once('/')?) })
    }
}

/// Returns true if a thread is private and has the title of a similarity case. This doesn't check that a staff member
/// opened it, which a real case also requires.
pub(crate) fn looks_like_case(thread: &ThreadRecord) -> bool {
    subjects(thread).is_some()
}

/// Returns whether a user may read a similarity case, or `None` if the thread isn't one.
pub(crate) fn may_read(
    store: &dyn Store,
    thread: &ThreadRecord,
    user_id: &UserId,
    admin: bool,
) -> StoreResult<Option<bool>> {
    let Some([first, second]) = subjects(thread) else { return Ok(None) };
    let opening = store.get(tables::ThreadMessages, (&thread.thread_id, 1))?;
    if !opening.is_some_and(|message| message.from_staff) {
        return Ok(None);
    }
    Ok(Some(admin || (sees(store, thread, user_id, &first)? && sees(store, thread, user_id, &second)?)))
}

fn subjects(thread: &ThreadRecord) -> Option<[Subject<'_>; 2]> {
    if thread.visibility() != ThreadVisibility::Private || thread.from_staff {
        return None;
    }
    let (first, second) = thread.title.strip_prefix(CASE_TITLE_PREFIX)?.split_once(" and ")?;
    Some([Subject::parse(first)?, Subject::parse(second)?])
}

/// Returns true if the user is staff in the course that the student's work comes from, and can see that student there.
fn sees(store: &dyn Store, thread: &ThreadRecord, user_id: &UserId, subject: &Subject<'_>) -> StoreResult<bool> {
    let (course, assignment) = subject.elsewhere.unwrap_or((thread.course_id.as_str(), thread.assignment_id.as_str()));
    let course = lookup::course(store, course)?
        .filter(|course| course.state() != CourseState::Deleted && course.created_at_ms <= thread.created_at_ms);
    // If the student's work comes from a course that has been deleted, check the enrolments in the thread's course
    // instead.
    let course_id = course.as_ref().map_or(thread.course_id(), |course| course.id());
    let reader = enrollment::find(store, course_id, user_id)?.filter(|reader| {
        enrollment::grants_access(reader) && matches!(reader.r#type(), EnrollmentType::Ta | EnrollmentType::Instructor)
    });
    let Some(reader) = reader else { return Ok(false) };
    if !sections::is_limited(&reader) {
        return Ok(true);
    }
    match resolve(store, course_id, assignment, subject.name, thread.created_at_ms)? {
        Some(student_id) => sections::sees(store, &reader, UserId::new(&student_id)),
        None => Ok(false),
    }
}

/// Returns the id of the student who had the given username or anonymous number when the case was opened.
fn resolve(
    store: &dyn Store,
    course_id: &CourseId,
    assignment: &str,
    name: &str,
    opened_at_ms: i64,
) -> StoreResult<Option<String>> {
    if let Some(assignment) = lookup::assignment(store, course_id, assignment)?
        && let Some(user_id) = lookup::anonymous_user(store, assignment.id(), name)?
    {
        return Ok(Some(user_id.into()));
    }
    // Ignore accounts that are newer than the case. A newer account may have reused the username of an erased account.
    let user = lookup::user(store, name)?.and_then(|record| record.user);
    Ok(user.filter(|user| user.created_at_ms <= opened_at_ms).map(|user| user.user_id))
}

#[cfg(test)]
mod tests;
