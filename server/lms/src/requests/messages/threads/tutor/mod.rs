//! Handles questions to the tutor, and the tutor's answers.
//!
//! The tutor is a service outside the cluster. It reads with a token delegated by the asker, so it only sees what the
//! asker can see. The tutor's own account can only answer a thread's last message, and only if the thread is addressed
//! to the tutor. The state machine enforces these rules:
//!
//! * The tutor can answer a message only once, and only if nobody has posted since.
//! * When a staff member replies, the staff take over the thread and further tutor answers are refused.
//! * If the course requires a review of tutor answers, each answer is held for approval. The asker can't read the
//!   answer until a staff member endorses it, possibly after correcting the text.
//! * The asker can hand the thread over to the staff with [`ask_instructor`], which also reopens the thread.

use lectern_proto::internal::v1::{CourseRecord, ThreadMessageRecord, ThreadRecord};
use lectern_proto::v1::{self, AskedOf, CourseState, ThreadState, ThreadVisibility, TutorAnswer, TutorEnd, TutorMode};

use crate::access::prelude::*;
use crate::requests::messages::threads::moderation::readable_message;
use crate::requests::messages::threads::{
    MAX_MESSAGES, check_message, last_read, message_to_proto, published, put_updated, read_mark, to_proto,
    visible_thread,
};
use crate::rules::quizzes::exams;
use crate::rules::usage;
use crate::store::refusal::check_revision;

/// The maximum number of passages that one answer can cite.
const MAX_CITATIONS: usize = 16;
/// The maximum number of pages that one cited passage can span.
const MAX_PAGES: usize = 32;

/// Checks a new question to the tutor. The asker must be a student, the tutor must be enabled, and the thread must be
/// private.
pub(crate) fn check_question(access: &CourseAccess, request: &v1::CreateThreadRequest) -> Result<()> {
    if !access.is_student() {
        return refuse(because::staff_do_not_ask_the_tutor());
    }
    if access.course.tutor_mode() == TutorMode::Off {
        return refuse(because::tutor_is_off(&access.course.slug));
    }
    if request.visibility() == ThreadVisibility::Course {
        return refuse(because::tutor_questions_are_private());
    }
    Ok(())
}

/// Reassigns a thread from the tutor to the staff.
pub(crate) fn take_over(thread: &mut ThreadRecord) {
    if thread.asked_of() == AskedOf::Tutor {
        thread.set_asked_of(AskedOf::Instructor);
    }
    // Held answers no longer need approval.
    thread.held_answers = 0;
}

/// Redacts an answer that is held for approval. The asker only sees that the answer exists, its help level, its attempt
/// count and how it ended.
pub(crate) fn redact_held_answer(message: &mut ThreadMessageRecord) {
    message.body.clear();
    let answer = message.tutor.take().unwrap_or_default();
    let (level, attempts, end) = (answer.level, answer.attempts, answer.end);
    message.tutor = Some(TutorAnswer { level, attempts, end, ..TutorAnswer::default() });
}

/// Hands a thread over to the staff.
pub(crate) fn ask_instructor(
    tx: &mut Tx<'_, '_>,
    request: &v1::AskInstructorRequest,
) -> Result<v1::AskInstructorResponse> {
    let access = CourseAccess::open(tx.store, &tx.actor, &request.course)?;
    access.require_open()?;
    exams::require_no_running_exam(tx.store, tx.actor.user_id())?;
    let mut thread = visible_thread(&tx.view(), &access, request.number)?;
    if !access.is_staff() && thread.author_user_id != tx.actor.user_id() {
        return refuse(because::not_yours_to_hand_over());
    }
    if thread.asked_of() != AskedOf::Tutor {
        return refuse(because::with_staff_already());
    }
    thread.set_asked_of(AskedOf::Instructor);
    thread.set_state(ThreadState::Open);
    put_updated(tx, &mut thread);
    Ok(v1::AskInstructorResponse { thread: Some(to_proto(&tx.view(), &access, &thread)?) })
}

/// Endorses a tutor answer, a student's answer or a published answer, or withdraws the endorsement. Endorsing a
/// student's answer marks an open thread as answered.
///
/// If the request has a body, that body replaces the answer's text. Staff can't correct a student's answer.
pub(crate) fn endorse_answer(
    tx: &mut Tx<'_, '_>,
    request: &v1::EndorseAnswerRequest,
) -> Result<v1::EndorseAnswerResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let mut thread = visible_thread(&tx.view(), &access, request.number)?;
    let message = readable_message(&tx.view(), &access, &thread, request.message)?;
    let by_student = |message: &ThreadMessageRecord| {
        message.tutor.is_none() && !message.from_staff && message.author_user_id != thread.author_user_id
    };
    let is_answer = |message: &ThreadMessageRecord| {
        message.tutor.is_some() || by_student(message) || published::is_answer(&thread, message)
    };
    let Some(mut message) = message.filter(is_answer) else {
        let (course, number) = (&access.course.slug, request.message);
        return refuse(because::not_an_answer(&number, &course, &thread.number));
    };
    if !message.hidden_by_user_id.is_empty() {
        return refuse(because::answer_is_hidden());
    }
    require_revision(&*tx.store, &message, request.base_revision)?;
    if request.withdraw && (message.held || !request.body.is_empty()) {
        return refuse(because::cannot_withdraw_endorsement());
    }
    if by_student(&message) && !request.body.is_empty() {
        return refuse(because::not_yours_to_correct());
    }
    if by_student(&message) && !request.withdraw && thread.state() == ThreadState::Open {
        thread.set_state(ThreadState::Answered);
    }
    message.endorsed_by_user_id = if request.withdraw { String::new() } else { tx.actor.user_id().into() };
    if !request.body.is_empty() {
        if published::is_answer(&thread, &message) {
            published::check_answer(&request.body)?;
        }
        check_message(&request.body)?;
        usage::charge_text(tx, &access.course, None, request.body.len())?;
        let before = std::mem::replace(&mut message.body, request.body.clone());
        // Only save the original text on the first correction. Later corrections replace text written by staff.
        if message.original_body.is_empty() {
            message.original_body = before;
        }
        message.corrected_by_user_id = tx.actor.user_id().into();
        message.revision += 1;
        // If the question was handed over to the staff, a correction of the last message counts as their answer.
        if message.number == thread.message_count && thread.state() == ThreadState::Open {
            thread.set_state(ThreadState::Answered);
        }
    }
    if message.held {
        release(tx, &mut thread, &mut message)?;
    }
    tx.put(tables::ThreadMessages, (&thread.thread_id, message.number), &message);
    put_updated(tx, &mut thread);
    let view = tx.view();
    let read = last_read(&view, &thread)?;
    Ok(v1::EndorseAnswerResponse { message: Some(message_to_proto(&view, &access, &thread, message, read)?) })
}

/// Refuses the request if the answer has been corrected since `base_revision`.
fn require_revision(store: &dyn Store, message: &ThreadMessageRecord, base_revision: Option<u32>) -> Result<()> {
    let revision = message.revision;
    check_revision(base_revision.map(u64::from), revision.into(), || {
        let by = lookup::person(store, message.corrected_by_user_id())?.username;
        Ok(because::answer_corrected(&by, &revision))
    })
}

/// Releases a held answer to the asker. The answer becomes unread, even if the asker's read position was already past
/// it.
fn release(tx: &mut Tx<'_, '_>, thread: &mut ThreadRecord, message: &mut ThreadMessageRecord) -> Result<()> {
    message.held = false;
    thread.held_answers = thread.held_answers.saturating_sub(1);
    if message.number == thread.message_count {
        thread.set_state(ThreadState::Answered);
    }
    let key = (thread.author_user_id(), &*thread.thread_id);
    if read_mark(&*tx.store, thread, thread.author_user_id())? >= message.number {
        tx.put_raw(tables::ThreadReads, key, (message.number - 1).to_be_bytes().to_vec());
    }
    Ok(())
}

/// Saves the tutor's answer to the last message of a thread. The response doesn't reveal the thread's content.
pub(crate) fn answer_as_tutor(
    tx: &mut Tx<'_, '_>,
    request: &v1::AnswerAsTutorRequest,
) -> Result<v1::AnswerAsTutorResponse> {
    tx.actor.require_tutor()?;
    let (course, mut thread) = thread_for_tutor(&*tx.store, &request.course, request.number)?;
    if course.tutor_mode() == TutorMode::Off {
        return refuse(because::tutor_is_off_in(&course.slug));
    }
    // Don't answer during an exam, even if the question was asked before the exam began.
    exams::require_no_running_exam(tx.store, thread.author_user_id())?;
    check_message(&request.body)?;
    let answer = validate_metadata(request.answer.clone())?;
    published::check_reuse(tx, &course, answer.published_thread, &request.body)?;
    // Only model output needs approval. Verbatim quotes from the course material don't.
    let is_model_output = !matches!(answer.end(), TutorEnd::NothingFound | TutorEnd::Quoted);
    let held = course.tutor_mode() == TutorMode::Review && is_model_output;
    if thread.message_count >= MAX_MESSAGES {
        return refuse(because::thread_full_for_tutor(&MAX_MESSAGES));
    }
    let last = tx.store.get(tables::ThreadMessages, (&thread.thread_id, thread.message_count))?;
    let asked_by_author = last.is_some_and(|last| last.author_user_id == thread.author_user_id);
    if thread.message_count != request.answers || !asked_by_author {
        return refuse(because::question_has_moved_on());
    }
    usage::charge_text(tx, &course, None, request.body.len())?;
    thread.message_count += 1;
    // If the tutor found nothing, the thread stays open and the asker can hand it over to the staff.
    if held {
        thread.held_answers += 1;
    } else if answer.end() != TutorEnd::NothingFound {
        thread.set_state(ThreadState::Answered);
    }
    let message = ThreadMessageRecord {
        number: thread.message_count,
        author_user_id: tx.actor.user_id().into(),
        body: request.body.clone(),
        created_at_ms: tx.now_ms(),
        tutor: Some(answer),
        held,
        ..ThreadMessageRecord::default()
    };
    tx.put(tables::ThreadMessages, (&thread.thread_id, message.number), &message);
    put_updated(tx, &mut thread);
    Ok(v1::AnswerAsTutorResponse { message: message.number, held })
}

/// Returns the course and the thread for the tutor to answer. Refuses unless the course is available and the thread is
/// addressed to the tutor.
pub(crate) fn thread_for_tutor(store: &dyn Store, course: &str, number: u64) -> Result<(CourseRecord, ThreadRecord)> {
    let not_found = || because::not_asked_of_tutor(&course, &number);
    let course = lookup::course(store, course)?.ok_or_else(not_found)?;
    if course.state() != CourseState::Available {
        return Err(not_found().into());
    }
    let thread = store.get(tables::Threads, (course.id(), number))?;
    let thread = thread.filter(|thread| thread.asked_of() == AskedOf::Tutor).ok_or_else(not_found)?;
    Ok((course, thread))
}

/// Validates and returns an answer's metadata. Its `end` must be set, and its strings and citations must be within the
/// limits.
fn validate_metadata(answer: Option<TutorAnswer>) -> Result<TutorAnswer> {
    let answer = answer.unwrap_or_default();
    if answer.end() == TutorEnd::Unspecified {
        return refuse(because::no_answer_end());
    }
    let lines = [&answer.model, &answer.level, &answer.template_digest, &answer.style, &answer.topic];
    let citation_fields = answer
        .citations
        .iter()
        .flat_map(|it| [&it.material_id, &it.material_slug, &it.material_title, &it.hash, &it.heading]);
    let too_long = lines.into_iter().chain(citation_fields).any(|line| line.len() > limits::NAME_BYTES);
    let too_many =
        answer.citations.len() > MAX_CITATIONS || answer.citations.iter().any(|it| it.pages.len() > MAX_PAGES);
    if too_long || too_many {
        return refuse(because::too_many_sources());
    }
    Ok(answer)
}

#[cfg(test)]
mod tests;
