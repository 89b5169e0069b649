//! Published answers: questions that the staff have reworded and answered, so that the tutor can reuse the answer.
//!
//! * A published answer is a separate thread started by a staff member. The thread holds the question, followed by the
//!   endorsed answer. It doesn't refer to the student who originally asked.
//! * The tutor can use the answer as long as the answer is endorsed and the whole course can read both messages. Staff
//!   withdraw the answer by hiding a message, making the thread private or removing the endorsement.
//! * A tutor answer is only attributed to the staff if it contains the current text of the published answer.

use lectern_proto::internal::v1::{CourseRecord, ThreadMessageRecord, ThreadRecord};
use lectern_proto::v1::{self, ThreadState, ThreadVisibility};

use crate::access::prelude::*;
use crate::records::assignment;
use crate::requests::messages::threads::exam_guard::ExamGuard;
use crate::requests::messages::threads::{add_message, check_message};

/// The message number of the published answer within its thread.
const ANSWER_NUMBER: u32 = 2;
/// The maximum size of a published answer. The limit leaves space for the text that the tutor adds around the answer.
const MAX_ANSWER_BYTES: usize = limits::BODY_BYTES - 4 * 1024;
/// The maximum number of published answers per course that the tutor can use. The newest are kept.
const MAX_OFFERED: usize = 500;
/// The maximum total size of the published answers sent to the tutor with one question.
const MAX_OFFERED_BYTES: usize = 1024 * 1024;

/// Returns true if the request publishes an answer. Refuses the request if the caller isn't staff or the answer is
/// invalid.
pub(super) fn is_requested(tx: &mut Tx<'_, '_>, request: &v1::CreateThreadRequest) -> Result<bool> {
    if request.answer.is_empty() {
        return Ok(false);
    }
    tx.course(&request.course, Role::Staff)?;
    check_answer(&request.answer)?;
    Ok(true)
}

/// Refuses an answer about an unpublished assignment, because the answer would reveal the assignment to students.
pub(super) fn require_published_assignment(
    store: &dyn Store,
    course_id: &CourseId,
    assignment_id: &AssignmentId,
) -> Result<()> {
    match lookup::assignment(store, course_id, assignment_id)?.filter(|it| !assignment::is_published(it)) {
        Some(hidden) => refuse(because::answer_about_unpublished(&hidden.slug)),
        None => Ok(()),
    }
}

/// Refuses a published answer that is empty, too long or otherwise invalid.
pub(super) fn check_answer(answer: &str) -> Result<()> {
    validate::body("answer", answer, MAX_ANSWER_BYTES)?;
    check_message(answer)
}

/// Adds the course's newest thread to the course's list of published answers.
pub(super) fn register_last_thread(course: &mut CourseRecord) {
    course.published_threads.insert(0, course.last_thread_number);
    course.published_threads.truncate(MAX_OFFERED);
}

/// Adds the caller's answer to a thread that contains only the question, and marks the answer as endorsed.
pub(super) fn add_answer(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    mut thread: ThreadRecord,
    answer: &str,
) -> Result<ThreadRecord> {
    thread.set_state(ThreadState::Answered);
    let (thread, message) = add_message(tx, access, thread, answer)?;
    let message = ThreadMessageRecord { endorsed_by_user_id: tx.actor.user_id().into(), ..message };
    tx.put(tables::ThreadMessages, (&thread.thread_id, message.number), &message);
    Ok(thread)
}

/// Returns true if the message is the thread's published answer.
pub(super) fn is_answer(thread: &ThreadRecord, message: &ThreadMessageRecord) -> bool {
    thread.published && message.number == ANSWER_NUMBER
}

/// Returns the published answers that the tutor may show to the caller, newest first.
pub(crate) fn answers_for_tutor(view: &View<'_>, access: &CourseAccess) -> Result<Vec<v1::PublishedAnswer>> {
    let course_id = access.course.id();
    let (mut answers, mut remaining_bytes) = (Vec::new(), MAX_OFFERED_BYTES);
    let guard = ExamGuard::for_course(view, access)?;
    for &number in &access.course.published_threads {
        let Some((thread, answer)) = find(view.store, course_id, number)? else { continue };
        if !guard.is_public(&thread) {
            continue;
        }
        let assignment_slug = match &*thread.assignment_id {
            "" => String::new(),
            id => match lookup::assignment(view.store, course_id, id)?.filter(assignment::is_published) {
                Some(assignment) => assignment.slug,
                // The answer's assignment is deleted or unpublished. Skip the answer, because it could be mistaken for
                // an answer about another assignment.
                None => continue,
            },
        };
        let Some(rest) = remaining_bytes.checked_sub(answer.body.len()) else { continue };
        remaining_bytes = rest;
        answers.push(v1::PublishedAnswer { number, question: thread.title, answer: answer.body, assignment_slug });
    }
    Ok(answers)
}

/// Refuses a tutor answer that claims to reuse a published answer but doesn't contain the published text.
pub(super) fn check_reuse(tx: &Tx<'_, '_>, course: &CourseRecord, number: u64, body: &str) -> Result<()> {
    if number == 0 {
        return Ok(());
    }
    match find(&*tx.store, course.id(), number)? {
        Some((_, published)) if body.contains(published.body.trim()) => Ok(()),
        _ => refuse(because::question_has_moved_on()),
    }
}

/// Returns a thread and its published answer, or `None` if there is no such answer or it was withdrawn.
fn find(
    store: &dyn Store,
    course_id: &CourseId,
    number: u64,
) -> StoreResult<Option<(ThreadRecord, ThreadMessageRecord)>> {
    let is_shown = |thread: &ThreadRecord| {
        thread.published
            && thread.visibility() == ThreadVisibility::Course
            && thread.hidden_messages.iter().all(|hidden| *hidden > ANSWER_NUMBER)
    };
    let Some(thread) = store.get(tables::Threads, (course_id, number))?.filter(is_shown) else {
        return Ok(None);
    };
    let answer = store.get(tables::ThreadMessages, (&thread.thread_id, ANSWER_NUMBER))?;
    Ok(answer.filter(|answer| !answer.endorsed_by_user_id.is_empty()).map(|answer| (thread, answer)))
}

#[cfg(test)]
mod tests;
