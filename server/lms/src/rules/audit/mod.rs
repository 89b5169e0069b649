//! The audit trail: who changed what, when and why.

use lectern_proto::internal::v1::AuditRecord;
use lectern_proto::v1::EventKind;

use crate::access::context::{Audience, Tx};
use crate::store::phrases;
use crate::store::phrases::Value;
use crate::store::prelude::*;

/// A change to record in the audit trail.
#[derive(Clone)]
pub struct Entry<'a> {
    /// The course id, or empty for a cluster-wide change.
    pub course_id: &'a CourseId,
    /// The action, such as `grade.set`.
    pub action: &'a str,
    /// The object that was changed, such as `cs101/hw1 ada`.
    pub subject: &'a dyn Value,
    /// The old value, or empty if there was none.
    pub before: &'a dyn Value,
    /// The new value.
    pub after: &'a dyn Value,
    /// The reason for the change: either the actor's own text or a predefined message.
    pub reason: &'a dyn Value,
}

impl Default for Entry<'_> {
    fn default() -> Self {
        Self { course_id: CourseId::EMPTY, action: "", subject: &"", before: &"", after: &"", reason: &"" }
    }
}

/// Writes an audit entry with the current command's actor and time.
pub fn write(tx: &mut Tx<'_, '_>, entry: Entry<'_>) {
    write_with_hidden_student(tx, entry, AssignmentId::EMPTY, UserId::EMPTY);
}

/// Writes an audit entry whose subject hides the student's name. The assignment and user ids are stored in hidden
/// fields. For an ordinary entry, both ids are empty. Other modules should use `anonymity::write_audit`.
pub(crate) fn write_with_hidden_student(
    tx: &mut Tx<'_, '_>,
    entry: Entry<'_>,
    assignment_id: &AssignmentId,
    user_id: &UserId,
) {
    let audit_id = tx.ids.next_id();
    let [(subject, subject_words), (before, before_words), (after, after_words), (reason, reason_words)] =
        [entry.subject, entry.before, entry.after, entry.reason].map(|value| phrases::to_stored(value.to_words()));
    let scope = if entry.course_id.is_empty() { CourseId::NONE } else { entry.course_id };
    let record = AuditRecord {
        audit_id: audit_id.clone(),
        at_ms: tx.now_ms(),
        actor_user_id: tx.actor.user_id().into(),
        action: entry.action.into(),
        subject,
        before,
        after,
        reason,
        index: tx.context.index,
        operator: tx.actor.operator().into(),
        hidden_assignment_id: assignment_id.into(),
        hidden_user_id: user_id.into(),
        course_id: if user_id.is_empty() { String::new() } else { entry.course_id.into() },
        before_words,
        after_words,
        reason_words,
        subject_words,
    };
    tx.put(tables::Audit, (scope, &audit_id), &record);
    let audience = if entry.course_id.is_empty() { Audience::Admins } else { Audience::Staff };
    tx.event(EventKind::Audit, entry.course_id, &audit_id, audience);
}

/// Returns the record with its stored message names and values rendered as plain text.
pub(crate) fn render(record: AuditRecord) -> AuditRecord {
    AuditRecord {
        subject: phrases::render_stored(record.subject, record.subject_words.as_ref()),
        before: phrases::render_stored(record.before, record.before_words.as_ref()),
        after: phrases::render_stored(record.after, record.after_words.as_ref()),
        reason: phrases::render_stored(record.reason, record.reason_words.as_ref()),
        subject_words: None,
        before_words: None,
        after_words: None,
        reason_words: None,
        ..record
    }
}

#[cfg(test)]
mod tests;
