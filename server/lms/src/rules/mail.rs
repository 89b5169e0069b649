//! Marks an assignment, thread, announcement or request when a change to it may trigger emails. Each mark is one small record, regardless of
//! the number of recipients.
//!
//! The leader works out the recipients (`requests/messages/mail/emails.rs`), and removes a mark once all its recipients have
//! been emailed.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::MailMarkRecord;
use lectern_proto::v1::EventKind;

use crate::access::context::Event;
use crate::access::prelude::*;
use crate::records::mail;

/// Marks everything that the current command changed, if the cluster sends email.
pub(crate) fn mark(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let changed: BTreeSet<(String, String)> = tx.events.iter().filter_map(subject).collect();
    for (course_id, subject) in changed {
        mark_subject(tx, CourseId::new(&course_id), &subject)?;
    }
    Ok(())
}

/// Marks one subject, such as `grade-<id>`, if the cluster sends email.
pub(crate) fn mark_subject(tx: &mut Tx<'_, '_>, course_id: &CourseId, subject: &str) -> StoreResult<()> {
    if mail::since_ms(&*tx.store)?.is_none() {
        return Ok(());
    }

    let key = (course_id, subject);
    let before = tx.store.get(tables::MailMarks, key)?;
    let first_at_ms = before.map_or(tx.now_ms(), |before| before.first_at_ms);
    tx.put(tables::MailMarks, key, &MailMarkRecord { first_at_ms, last_index: tx.context.index });
    Ok(())
}

/// Returns the course id and mark name (such as `grade-<id>`) for an event that students can see.
fn subject(event: &Event) -> Option<(String, String)> {
    let kind = match (event.kind, &event.audience) {
        (EventKind::Grade, Audience::User(_) | Audience::UserAndStaff(_)) => "grade",
        _ if event.id.is_empty() => return None,
        (EventKind::Thread, Audience::Course | Audience::UserAndStaff(_) | Audience::Case { .. }) => "thread",
        (EventKind::Announcement, Audience::Course | Audience::Examinees(_)) => "announcement",
        (EventKind::Assignment, Audience::Course | Audience::UserAndStaff(_)) => "dates",
        (EventKind::ExtensionRequest, Audience::UserAndStaff(_)) => "request",
        _ => return None,
    };
    Some((event.course_id.clone(), format!("{kind}-{}", event.id)))
}
