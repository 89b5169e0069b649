//! Deletes threads, including conversations with the tutor, and erases one user's messages from other users' threads.

use lectern_proto::internal::v1::{ScheduledDeletion, ThreadMessageRecord, ThreadRecord};

use crate::access::prelude::*;
use crate::rules::deletion::ROWS_PER_READ;
use crate::rules::{help_queue, usage};

/// Deletes the next batch of a thread's messages. If one user's work is being deleted and the thread belongs to someone
/// else, only erases that user's messages.
///
/// Returns the amount of work done. Resets `cursor.after_message` to 0 once the thread is finished.
pub(super) fn delete_thread(
    tx: &mut Tx<'_, '_>,
    cursor: &mut ScheduledDeletion,
    key: &[u8],
    mut thread: ThreadRecord,
) -> Result<usize> {
    let delete_all = cursor.user_id.is_empty() || thread.author_user_id == cursor.user_id;
    // When deleting a whole thread, always read from its start, since the processed messages are gone. The cursor is
    // also unreliable here: it may still refer to the previous thread, if another deletion has removed that thread.
    let after = (!delete_all && cursor.after_message > 0)
        .then(|| tables::ThreadMessages.key((&thread.thread_id, cursor.after_message)));
    let messages = tx.store.records(
        tables::ThreadMessages,
        &*thread.thread_id,
        after.as_deref(),
        Order::Ascending,
        ROWS_PER_READ,
    )?;
    let (count, before) = (messages.len(), thread.clone());
    for (key, message) in messages {
        cursor.after_message = message.number;
        if delete_all {
            let title = if message.number == 1 { thread.title.len() } else { 0 };
            release_quota(tx, &thread, &message, title)?;
            tx.delete_row(tables::ThreadMessages, key);
        } else if message.author_user_id == cursor.user_id && !message.body.is_empty() {
            release_quota(tx, &thread, &message, 0)?;
            tx.put(Table::ThreadMessages, &key, &erase_message(&mut thread, message));
        }
    }
    if thread != before {
        tx.put(Table::Threads, key, &thread);
    }
    if count == ROWS_PER_READ {
        return Ok(count);
    }
    cursor.after_message = 0;
    if thread.is_ticket {
        help_queue::delete(tx, thread.course_id(), thread.number, cursor.user_id())?;
    }
    if delete_all {
        tx.delete(Table::OpenRegrades, key);
        tx.delete(Table::Threads, key);
        cursor.threads += 1;
    }
    Ok(1 + count)
}

/// Returns the message with its text erased. The message is marked as hidden by its author, so only staff can see that
/// it existed.
fn erase_message(thread: &mut ThreadRecord, message: ThreadMessageRecord) -> ThreadMessageRecord {
    if !thread.hidden_messages.contains(&message.number) {
        thread.hidden_messages.push(message.number);
    }
    let hidden_by_user_id = message.author_user_id.clone();
    ThreadMessageRecord { body: String::new(), original_body: String::new(), hidden_by_user_id, ..message }
}

/// Gives the size of a message's text, plus `extra_bytes`, back to the quotas that the message was charged to.
fn release_quota(
    tx: &mut Tx<'_, '_>,
    thread: &ThreadRecord,
    message: &ThreadMessageRecord,
    extra_bytes: usize,
) -> StoreResult<()> {
    let is_from_student = !message.from_staff && message.tutor.is_none();
    let student = is_from_student.then_some(message.author_user_id());
    usage::free_text(tx, thread.course_id(), student, message.body.len() + message.original_body.len() + extra_bytes)
}
