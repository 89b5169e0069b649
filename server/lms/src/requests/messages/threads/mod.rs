//! Discussion threads: questions about a course or an assignment, and their answers.
//!
//! A private thread is visible to the asker and to the staff who can see that student (`sections.rs`). A course thread
//! is visible to everyone in the course. For anyone else, a thread behaves as if it didn't exist, including in lists
//! and counts.
//!
//! * An anonymous asker's name is never sent to other students. It is omitted from the thread and from each of the
//!   asker's messages. The asker and the staff see the name. Events carry no names.
//! * A staff message marks an open thread as answered. A message from the asker reopens an answered or resolved thread.
//!   Messages from other students don't change the state.
//! * The asker and the staff may resolve or reopen a thread. Only an answer can set the state to `ANSWERED`.
//! * Posting a message marks that message and all earlier ones as read for its author.
//! * A question to the tutor is private (`threads/tutor/`). It isn't listed as waiting for the staff until a staff
//!   member answers or the asker hands the question over.
//! * The staff can start a private thread with a student, who then counts as its asker (`direct.rs`).
//! * A similarity case is visible only to staff who see both students (`access/cases/`).
//! * A ticket of the help queue (`help_queue/`) stays resolved, and is listed only once somebody has replied.
//! * Exams keep threads private, and close the forum to those who take them (`exam_guard.rs`).
//! * Staff can hide messages and threads from the course (`messages/threads/moderation.rs`).
//! * Staff can publish a question with its answer, so that the tutor can show the answer to students
//!   (`threads/published/`).

mod counts;
mod difficulties;
mod direct;
mod exam_guard;
pub(crate) mod guarded;
pub(crate) mod moderation;
pub(crate) mod own_work;
pub(crate) mod published;
pub(crate) mod staff_answers;
pub(crate) mod tutor;

use lectern_proto::internal::v1::{AssignmentRecord, ThreadMessageRecord, ThreadRecord};
use lectern_proto::v1::{self, AskedOf, EventKind, PersonRef, ThreadState, ThreadVisibility};

use self::exam_guard::ExamGuard;
use crate::access::cases;
use crate::access::prelude::*;
use crate::records::{assignment, help_queue};
use crate::requests::grading::regrades;
use crate::rules::usage;

pub(crate) use counts::{counts, counts_listing};
pub use difficulties::get_difficulties;
pub(crate) use direct::message_students;
pub use guarded::guard_answer;
pub(crate) use moderation::{hide_message, make_thread_private};
pub(crate) use tutor::{answer_as_tutor, ask_instructor, endorse_answer};

const MAX_MESSAGES: u32 = 5_000;
/// How many tickets of the help queue are passed over in search of a course's newest threads.
const MAX_SKIPPED_TICKETS: usize = 20_000;

pub(crate) fn create_thread(
    tx: &mut Tx<'_, '_>,
    request: &v1::CreateThreadRequest,
) -> Result<v1::CreateThreadResponse> {
    let mut access = CourseAccess::open(tx.store, &tx.actor, &request.course)?;
    access.require_open()?;
    let assignment = exam_guard::check_question(tx, &access, request)?;
    let title = validate::line("title", &request.title)?;
    check_message(&request.body)?;
    if request.anonymous && !access.is_student() {
        return refuse(because::staff_ask_openly());
    }
    if request.asked_of() == AskedOf::Tutor {
        tutor::check_question(&access, request)?;
    }
    let assignment_id = match &*assignment {
        "" => String::new(),
        name => visible_assignment(tx.store, &access, name)?.assignment_id,
    };
    let is_published = published::is_requested(tx, request)?;
    access.course.last_thread_number += 1;
    if is_published {
        published::require_published_assignment(tx.store, access.course.id(), AssignmentId::new(&assignment_id))?;
        published::register_last_thread(&mut access.course);
    }
    let thread = ThreadRecord {
        thread_id: tx.ids.next_id(),
        course_id: access.course.course_id.clone(),
        number: access.course.last_thread_number,
        assignment_id,
        title,
        visibility: match request.visibility() {
            ThreadVisibility::Unspecified if is_published => ThreadVisibility::Course.into(),
            // Default to the most restrictive visibility.
            ThreadVisibility::Unspecified => ThreadVisibility::Private.into(),
            visibility => visibility.into(),
        },
        anonymous: request.anonymous,
        state: ThreadState::Open.into(),
        author_user_id: tx.actor.user_id().into(),
        created_at_ms: tx.now_ms(),
        updated_at_ms: tx.now_ms(),
        asked_of: request.asked_of,
        published: is_published,
        ..ThreadRecord::default()
    };
    let mut thread = start_thread(tx, &access, thread, &request.body)?;
    if is_published {
        thread = published::add_answer(tx, &access, thread, &request.answer)?;
    }
    Ok(v1::CreateThreadResponse { thread: Some(to_proto(&tx.view(), &access, &thread)?) })
}

/// Stores a new thread and its first message. The caller must already have set `access.course.last_thread_number` to
/// the thread's number.
pub(crate) fn start_thread(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    thread: ThreadRecord,
    body: &str,
) -> Result<ThreadRecord> {
    count_post(tx, access, usage::Post::Thread)?;
    charge_quota(tx, access, thread.title.len())?;
    tx.put(tables::Courses, access.course.id(), &access.course);
    Ok(add_message(tx, access, thread, body)?.0)
}

pub(crate) fn reply_thread(tx: &mut Tx<'_, '_>, request: &v1::ReplyThreadRequest) -> Result<v1::ReplyThreadResponse> {
    let access = CourseAccess::open(tx.store, &tx.actor, &request.course)?;
    access.require_open()?;
    exam_guard::check_reply(tx, &access)?;
    let mut thread = visible_thread(&tx.view(), &access, request.number)?;
    check_message(&request.body)?;
    if thread.message_count >= MAX_MESSAGES {
        return refuse(because::thread_full(&MAX_MESSAGES));
    }
    let from_asker = is_asker(&thread, tx.actor.user_id());
    // Replies don't change the state of a regrade request that has been decided.
    let is_decided = thread.regrade.as_ref().is_some_and(|regrade| !regrades::is_active(regrade));
    match thread.state() {
        _ if is_decided || thread.is_ticket => {}
        ThreadState::Answered | ThreadState::Resolved if from_asker => thread.set_state(ThreadState::Open),
        ThreadState::Open if access.is_staff() && !from_asker => thread.set_state(ThreadState::Answered),
        _ => {}
    }
    if access.is_staff() && !from_asker {
        tutor::take_over(&mut thread);
    }
    let (thread, message) = add_message(tx, &access, thread, &request.body)?;
    let view = tx.view();
    Ok(v1::ReplyThreadResponse {
        message: Some(message_to_proto(&view, &access, &thread, message, u32::MAX)?),
        thread: Some(to_proto(&view, &access, &thread)?),
    })
}

pub(crate) fn set_thread_state(
    tx: &mut Tx<'_, '_>,
    request: &v1::SetThreadStateRequest,
) -> Result<v1::SetThreadStateResponse> {
    let access = CourseAccess::open(tx.store, &tx.actor, &request.course)?;
    access.require_open()?;
    let mut thread = visible_thread(&tx.view(), &access, request.number)?;
    if !access.is_staff() && thread.author_user_id != tx.actor.user_id() {
        return refuse(because::not_yours_to_resolve());
    }
    if !matches!(request.state(), ThreadState::Open | ThreadState::Resolved) {
        return refuse(because::bad_thread_state());
    }
    if thread.is_ticket && request.state() == ThreadState::Open {
        return refuse(because::ticket_has_no_thread_state(&thread.number));
    }
    if thread.regrade.is_some() {
        regrades::withdraw(tx, &mut thread, request.state())?;
        put_updated(tx, &mut thread);
    } else if thread.state() != request.state() {
        thread.set_state(request.state());
        put_updated(tx, &mut thread);
    }
    Ok(v1::SetThreadStateResponse { thread: Some(to_proto(&tx.view(), &access, &thread)?) })
}

/// Returns a thread with a page of its messages, oldest first.
pub fn get_thread(view: &View<'_>, request: &v1::GetThreadRequest) -> Result<v1::GetThreadResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let thread = visible_thread(view, &access, request.number)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let last_read = last_read(view, &thread)?;
    let rows = (tables::ThreadMessages, &*thread.thread_id, Order::Ascending);
    let (messages, next_page_token) = paging::scan(view.store, rows, &page, |message: ThreadMessageRecord| {
        let shown = moderation::may_read(view, &access, &thread, &message)?;
        shown.then(|| message_to_proto(view, &access, &thread, message, last_read)).transpose()
    })?;
    Ok(v1::GetThreadResponse { thread: Some(to_proto(view, &access, &thread)?), messages, next_page_token })
}

/// Returns a page of the course's threads that the caller can see, newest first.
pub fn list_threads(view: &View<'_>, request: &v1::ListThreadsRequest) -> Result<v1::ListThreadsResponse> {
    let access = CourseAccess::open_own(view.store, view.actor, &request.course)?;
    let page = PageRequest::new(request.page_size, &request.page_token)?;
    let assignment_id = match &*request.assignment {
        "" => None,
        name => Some(visible_assignment(view.store, &access, name)?.assignment_id),
    };
    let guard = ExamGuard::for_course(view, &access)?;
    let rows = (tables::Threads, access.course.id(), Order::Descending);
    let (threads, next_page_token) = paging::scan(view.store, rows, &page, |thread: ThreadRecord| {
        let wanted = (!request.open_only || waits_for_staff(&thread))
            && !is_silent_ticket(&thread)
            && assignment_id.as_ref().is_none_or(|id| *id == thread.assignment_id);
        let is_listed = wanted && may_see_with(view, &access, &guard, &thread)?;
        is_listed.then(|| to_proto_with(view, &access, &guard, &thread)).transpose()
    })?;
    Ok(v1::ListThreadsResponse { threads, next_page_token, running_exam: guard.running_exam() })
}

/// Returns true for a ticket of the help queue that nobody has replied to.
fn is_silent_ticket(thread: &ThreadRecord) -> bool {
    thread.is_ticket && thread.message_count == 1
}

/// Returns a course's newest threads, newest first. Silent tickets are left out, so that they crowd out no question.
fn newest_threads(store: &dyn Store, course_id: &CourseId, limit: usize) -> StoreResult<Vec<ThreadRecord>> {
    let mut threads = Vec::new();
    paging::each_newest(store, tables::Threads, course_id, limit + MAX_SKIPPED_TICKETS, |thread: ThreadRecord| {
        if !is_silent_ticket(&thread) {
            threads.push(thread);
        }
        threads.len() < limit
    })?;
    Ok(threads)
}

/// Returns true if the user started the thread. For a team's regrade request, every member counts as an asker.
fn is_asker(thread: &ThreadRecord, user_id: &UserId) -> bool {
    regrades::affected_students(thread).any(|about| about == user_id)
}

/// Marks a thread as read by the caller, up to and including message `through` (0 means all messages). The read
/// position never moves backwards.
pub(crate) fn mark_read(tx: &mut Tx<'_, '_>, access: &CourseAccess, number: u64, through: u32) -> Result<()> {
    let view = tx.view();
    let thread = visible_thread(&view, access, number)?;
    let through = if through == 0 { thread.message_count } else { through.min(thread.message_count) };
    if through > last_read(&view, &thread)? {
        set_read(tx, &thread, through);
        let me = Audience::User(tx.actor.user_id().into());
        tx.event(EventKind::ReadState, thread.course_id(), &thread.thread_id, me);
    }
    Ok(())
}

/// Returns true if the thread needs a staff reply, or has a tutor answer that needs approval.
fn waits_for_staff(thread: &ThreadRecord) -> bool {
    // Regrade requests are counted separately, in `regrades/`.
    let is_open = thread.state() == ThreadState::Open && thread.asked_of() != AskedOf::Tutor;
    thread.held_answers > 0 || (is_open && thread.regrade.is_none())
}

pub(crate) fn check_message(body: &str) -> Result<()> {
    if body.trim().is_empty() {
        return refuse(because::empty_message());
    }
    validate::body("body", body, limits::BODY_BYTES)
}

/// Looks up an assignment. Only staff can find unpublished assignments.
fn visible_assignment(store: &dyn Store, access: &CourseAccess, name: &str) -> Result<AssignmentRecord> {
    assignment::find_visible(store, access, name)?
        .ok_or_else(|| because::no_assignment(&name, &access.course.slug).into())
}

/// Appends a message from the caller and stores the thread. Also marks the message as read for the caller and notifies
/// watchers.
pub(crate) fn add_message(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    mut thread: ThreadRecord,
    body: &str,
) -> Result<(ThreadRecord, ThreadMessageRecord)> {
    count_post(tx, access, usage::Post::Message)?;
    charge_quota(tx, access, body.len())?;
    thread.message_count += 1;
    thread.updated_at_ms = tx.now_ms();
    let message = ThreadMessageRecord {
        number: thread.message_count,
        author_user_id: tx.actor.user_id().into(),
        from_staff: access.is_staff(),
        body: body.into(),
        created_at_ms: tx.now_ms(),
        ..ThreadMessageRecord::default()
    };
    tx.put(tables::ThreadMessages, (&thread.thread_id, message.number), &message);
    tx.put(tables::Threads, (thread.course_id(), thread.number), &thread);
    set_read(tx, &thread, message.number);

    if ExamGuard::for_thread(&tx.view(), access, &thread)?.awaits_exam_end(&thread) {
        let readers = Audience::UserAndStaff(thread.author_user_id.clone());
        tx.event(EventKind::Thread, thread.course_id(), &thread.thread_id, readers);
    } else {
        notify_watchers(tx, &thread);
    }
    Ok((thread, message))
}

/// Charges `bytes` of text to the course's quota. Unless the caller is staff, also charges the caller's own quota.
fn charge_quota(tx: &mut Tx<'_, '_>, access: &CourseAccess, bytes: usize) -> Result<()> {
    let user_id = tx.actor.user_id().to_owned();
    let student = (!access.is_staff()).then_some(&*user_id);
    usage::charge_text(tx, &access.course, student, bytes)
}

/// Counts a post towards the student's hourly limit. Staff have no limit.
fn count_post(tx: &mut Tx<'_, '_>, access: &CourseAccess, post: usage::Post) -> Result<()> {
    if access.is_staff() {
        return Ok(());
    }
    let user_id = tx.actor.user_id().to_owned();
    usage::count_post(tx, &access.course, &user_id, post)
}

/// Stores a changed thread and notifies everyone who can see it.
pub(crate) fn put(tx: &mut Tx<'_, '_>, thread: &ThreadRecord) {
    tx.put(tables::Threads, (thread.course_id(), thread.number), thread);
    notify_watchers(tx, thread);
}

/// Like [`put`], but first sets the thread's time of change to now.
fn put_updated(tx: &mut Tx<'_, '_>, thread: &mut ThreadRecord) {
    thread.updated_at_ms = tx.now_ms();
    put(tx, thread);
}

fn notify_watchers(tx: &mut Tx<'_, '_>, thread: &ThreadRecord) {
    let audience = match thread.visibility() {
        ThreadVisibility::Course => Audience::Course,
        _ if cases::looks_like_case(thread) => {
            Audience::Case { author: thread.author_user_id.clone(), number: thread.number }
        }
        _ => Audience::UserAndStaff(thread.author_user_id.clone()),
    };
    tx.event(EventKind::Thread, thread.course_id(), &thread.thread_id, audience);
    for member in regrades::affected_students(thread).skip(1) {
        tx.event(EventKind::Thread, thread.course_id(), &thread.thread_id, Audience::User(member.into()));
    }
}

fn set_read(tx: &mut Tx<'_, '_>, thread: &ThreadRecord, through: u32) {
    let user_id = tx.actor.user_id().to_owned();
    let key = (&*user_id, &*thread.thread_id);
    tx.put_raw(tables::ThreadReads, key, through.to_be_bytes().to_vec());
}

/// Returns the number of the last message that counts as read by the caller.
fn last_read(view: &View<'_>, thread: &ThreadRecord) -> Result<u32> {
    if is_only_for_asker(view, thread) {
        return Ok(thread.message_count);
    }
    Ok(read_mark(view.store, thread, view.actor.user_id())?)
}

/// Returns true for a thread that concerns only its student so far, and counts as read for the others. That is a chat
/// with the tutor until it needs a person, and a message from the staff until it gets a reply.
fn is_only_for_asker(view: &View<'_>, thread: &ThreadRecord) -> bool {
    let is_chat = thread.asked_of() == AskedOf::Tutor && !waits_for_staff(thread);
    let is_unanswered_message = thread.from_staff && thread.message_count == 1;
    (is_chat || is_unanswered_message) && !is_asker(thread, view.actor.user_id())
}

/// Returns the number of the last message that a user has read, or 0.
pub(super) fn read_mark(store: &dyn Store, thread: &ThreadRecord, user_id: &UserId) -> StoreResult<u32> {
    let mark = store.get_raw(tables::ThreadReads, (user_id, &thread.thread_id))?;
    Ok(mark.as_deref().map_or(0, decode_mark))
}

fn decode_mark(bytes: &[u8]) -> u32 {
    bytes.try_into().map_or(0, u32::from_be_bytes)
}

pub(crate) fn may_see(view: &View<'_>, access: &CourseAccess, thread: &ThreadRecord) -> Result<bool> {
    Ok(may_see_with(view, access, &ExamGuard::for_thread(view, access, thread)?, thread)?)
}

fn may_see_with(view: &View<'_>, access: &CourseAccess, guard: &ExamGuard, thread: &ThreadRecord) -> StoreResult<bool> {
    let is_open = match cases::may_read(view.store, thread, view.actor.user_id(), access.admin)? {
        Some(may_read) => may_read && access.is_staff(),
        None => {
            (guard.is_public(thread) && !access.has_left())
                || is_asker(thread, view.actor.user_id())
                || access.oversees(view.store, thread.author_user_id())?
                || is_taken_ticket(view, access, thread)?
        }
    };
    Ok(is_open && guard.allows(thread) && view.actor.delegation_allows_thread(thread.number))
}

/// Returns true if the thread is a ticket that the calling staff member has taken.
fn is_taken_ticket(view: &View<'_>, access: &CourseAccess, thread: &ThreadRecord) -> StoreResult<bool> {
    if !thread.is_ticket || !access.is_staff() {
        return Ok(false);
    }
    let ticket = view.store.get(tables::LiveTickets, (thread.course_id(), thread.number))?;
    Ok(ticket.is_some_and(|ticket| help_queue::is_taken_by(&ticket, view.actor.user_id())))
}

/// Returns true if the thread with this number exists and the caller can see it.
pub(crate) fn is_visible(view: &View<'_>, access: &CourseAccess, number: u64) -> Result<bool> {
    let thread = view.store.get(tables::Threads, (access.course.id(), number))?;
    thread.map_or(Ok(false), |thread| may_see(view, access, &thread))
}

pub(crate) fn visible_thread(view: &View<'_>, access: &CourseAccess, number: u64) -> Result<ThreadRecord> {
    let thread = view.store.get(tables::Threads, (access.course.id(), number))?;
    match thread {
        Some(thread) if may_see(view, access, &thread)? => Ok(thread),
        _ => {
            // During an exam, every other number gets the same refusal, so that it reveals nothing.
            ExamGuard::for_thread(view, access, &ThreadRecord::default())?.require_open_forum()?;
            refuse(because::no_thread(&access.course.slug, &number))
        }
    }
}

/// Returns the author to show to the caller. Returns `None` for an anonymous asker, unless the caller is the asker or a
/// staff member who can see that student.
fn visible_author(
    view: &View<'_>,
    access: &CourseAccess,
    thread: &ThreadRecord,
    user_id: &UserId,
) -> Result<Option<PersonRef>> {
    let hidden = thread.anonymous && user_id == thread.author_user_id;
    if hidden && user_id != view.actor.user_id() && !access.oversees(view.store, user_id)? {
        return Ok(None);
    }
    Ok(Some(lookup::person(view.store, user_id)?))
}

pub(crate) fn to_proto(view: &View<'_>, access: &CourseAccess, thread: &ThreadRecord) -> Result<v1::Thread> {
    to_proto_with(view, access, &ExamGuard::for_thread(view, access, thread)?, thread)
}

fn to_proto_with(
    view: &View<'_>,
    access: &CourseAccess,
    guard: &ExamGuard,
    thread: &ThreadRecord,
) -> Result<v1::Thread> {
    let assignment_slug = match &*thread.assignment_id {
        "" => String::new(),
        // Omit the slug if the assignment has been deleted, or if the caller can't see it.
        id => assignment::find_visible(view.store, access, id)?.map_or_default(|assignment| assignment.slug),
    };
    Ok(v1::Thread {
        thread_id: thread.thread_id.clone(),
        course_slug: access.course.slug.clone(),
        number: thread.number,
        assignment_slug,
        title: thread.title.clone(),
        visibility: thread.visibility,
        anonymous: thread.anonymous,
        state: thread.state,
        author: visible_author(view, access, thread, thread.author_user_id())?,
        created_at_ms: thread.created_at_ms,
        updated_at_ms: thread.updated_at_ms,
        message_count: thread.message_count,
        unread_count: moderation::unread_count(thread, last_read(view, thread)?),
        asked_of: match thread.asked_of() {
            AskedOf::Unspecified => AskedOf::Instructor.into(),
            asked_of => asked_of.into(),
        },
        regrade: regrades::to_proto(view, access, thread)?,
        held_answers: thread.held_answers,
        published: thread.published,
        is_ticket: thread.is_ticket,
        from_staff: thread.from_staff,
        awaits_exam_end: guard.awaits_exam_end(thread),
    })
}

fn message_to_proto(
    view: &View<'_>,
    access: &CourseAccess,
    thread: &ThreadRecord,
    mut message: ThreadMessageRecord,
    last_read: u32,
) -> Result<v1::ThreadMessage> {
    if !access.is_staff() {
        message.original_body.clear();
        if message.held {
            tutor::redact_held_answer(&mut message);
        }
    }
    let person = |user_id: &UserId| lookup::optional_person(view.store, user_id);
    Ok(v1::ThreadMessage {
        number: message.number,
        author: visible_author(view, access, thread, message.author_user_id())?,
        from_staff: message.from_staff,
        created_at_ms: message.created_at_ms,
        unread: message.number > last_read && message.hidden_by_user_id.is_empty(),
        endorsed_by: person(message.endorsed_by_user_id())?,
        hidden_by: person(message.hidden_by_user_id())?,
        held: message.held,
        corrected_by: person(message.corrected_by_user_id())?,
        tutor: message.tutor,
        body: message.body,
        original_body: message.original_body,
        revision: message.revision,
    })
}

#[cfg(test)]
mod tests;
