//! Lets staff hide content from the course, such as a posted solution.
//!
//! * A hidden message is only visible to its author and to the staff who can see that author. For everyone else, the
//!   message is left out of the thread, unread counts and search results. Staff can unhide the message.
//! * If staff make a thread private, only the asker and the staff can see its title and messages. This can't be undone,
//!   so later replies are never exposed to the course by mistake.
//! * Hiding the tutor's answer reopens the question and passes it to the staff.

use lectern_proto::internal::v1::{ThreadMessageRecord, ThreadRecord};
use lectern_proto::v1::{self, AskedOf, EventKind, ThreadState, ThreadVisibility};

use crate::access::prelude::*;
use crate::requests::messages::threads::{put_updated, to_proto, tutor, visible_thread};
use crate::rules::audit;
use crate::store::phrases::audit_messages;

/// Hides a message, or unhides it if `request.withdraw` is set.
pub(crate) fn hide_message(tx: &mut Tx<'_, '_>, request: &v1::HideMessageRequest) -> Result<v1::HideMessageResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let mut thread = visible_thread(&tx.view(), &access, request.number)?;
    let Some(message) = readable_message(&tx.view(), &access, &thread, request.message)? else {
        return refuse(because::no_message(&access.course.slug, &thread.number, &request.message));
    };
    if message.hidden_by_user_id.is_empty() != request.withdraw {
        let hidden_by_user_id = if request.withdraw { String::new() } else { tx.actor.user_id().into() };
        update_hidden_state(&mut thread, &message, !request.withdraw);
        let key = (&*thread.thread_id, message.number);
        tx.put(tables::ThreadMessages, key, &ThreadMessageRecord { hidden_by_user_id, ..message });
        put_updated(tx, &mut thread);
        let (hidden, shown) = (audit_messages::message_hidden(), audit_messages::message_shown());
        let (before, after) = if request.withdraw { (hidden, shown) } else { (shown, hidden) };
        let subject = audit_messages::message(&format!("{}/{}", access.course.slug, thread.number), &request.message);
        audit::Entry::new(access.course.id(), "thread.hide", &subject)
            .before(&before)
            .after(&after)
            .reason(&reason)
            .write(tx);
    }
    Ok(v1::HideMessageResponse { thread: Some(to_proto(&tx.view(), &access, &thread)?) })
}

/// Updates a thread after one of its messages was hidden or unhidden.
fn update_hidden_state(thread: &mut ThreadRecord, message: &ThreadMessageRecord, hidden: bool) {
    // A hidden answer doesn't count as waiting for approval.
    let held = u32::from(message.held);
    if !hidden {
        thread.held_answers += held;
        return thread.hidden_messages.retain(|number| *number != message.number);
    }
    thread.held_answers = thread.held_answers.saturating_sub(held);
    thread.hidden_messages.push(message.number);
    if message.tutor.is_some() && thread.asked_of() == AskedOf::Tutor {
        tutor::take_over(thread);
        thread.set_state(ThreadState::Open);
    }
}

/// Makes a course thread private. Does nothing if it is already private.
pub(crate) fn make_thread_private(
    tx: &mut Tx<'_, '_>,
    request: &v1::MakeThreadPrivateRequest,
) -> Result<v1::MakeThreadPrivateResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let reason = validate::optional_line("reason", &request.reason)?;
    let mut thread = visible_thread(&tx.view(), &access, request.number)?;
    if thread.visibility() == ThreadVisibility::Course {
        thread.set_visibility(ThreadVisibility::Private);
        thread.updated_at_ms = tx.now_ms();
        tx.put(tables::Threads, (thread.course_id(), thread.number), &thread);
        // Notify the whole course, including the users who can no longer see the thread.
        tx.event(EventKind::Thread, thread.course_id(), &thread.thread_id, Audience::Course);
        audit::Entry::new(access.course.id(), "thread.private", &format!("{}/{}", access.course.slug, thread.number))
            .before(&audit_messages::for_the_course())
            .after(&audit_messages::private())
            .reason(&reason)
            .write(tx);
    }
    Ok(v1::MakeThreadPrivateResponse { thread: Some(to_proto(&tx.view(), &access, &thread)?) })
}

/// Returns the message with this number, or `None` if it doesn't exist or is hidden from the caller. Assumes that the
/// caller can see the thread.
pub(crate) fn readable_message(
    view: &View<'_>,
    access: &CourseAccess,
    thread: &ThreadRecord,
    number: u32,
) -> StoreResult<Option<ThreadMessageRecord>> {
    match view.store.get(tables::ThreadMessages, (&thread.thread_id, number))? {
        Some(message) if may_read(view, access, thread, &message)? => Ok(Some(message)),
        _ => Ok(None),
    }
}

/// Returns true if the caller can read the message. Assumes that the caller can see the thread.
pub(crate) fn may_read(
    view: &View<'_>,
    access: &CourseAccess,
    thread: &ThreadRecord,
    message: &ThreadMessageRecord,
) -> StoreResult<bool> {
    if message.hidden_by_user_id.is_empty() || message.author_user_id == view.actor.user_id() {
        return Ok(true);
    }
    // The tutor isn't in any section, so for a tutor answer, check the asker's sections.
    let owner_id = if message.tutor.is_some() { thread.author_user_id() } else { message.author_user_id() };
    access.oversees(view.store, owner_id)
}

/// Returns the number of messages after `last_read`, excluding hidden ones.
pub(crate) fn unread_count(thread: &ThreadRecord, last_read: u32) -> u32 {
    // The staff read a ticket's question in the help queue.
    let last_read = last_read.max(u32::from(thread.is_ticket));
    let hidden = thread.hidden_messages.iter().filter(|number| **number > last_read).count();
    thread.message_count.saturating_sub(last_read).saturating_sub(u32::try_from(hidden).unwrap_or(u32::MAX))
}
