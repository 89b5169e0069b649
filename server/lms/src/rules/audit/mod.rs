//! The audit trail: who changed what, when and why.

use lectern_proto::internal::v1::{AuditRecord, Words};
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::store::phrases;
use crate::store::phrases::Value;

/// A change to record in the audit trail. The old value, the new value and the reason are empty until they are set.
#[must_use]
pub struct Entry<'a> {
    /// The course id, or empty for a cluster-wide change.
    course_id: &'a CourseId,
    /// The action, such as `grade.set`.
    action: &'a str,
    /// The object that was changed, such as `cs101/hw1 ada`.
    pub subject: Words,
    before: Words,
    after: Words,
    reason: Words,
}

impl<'a> Entry<'a> {
    /// Starts an entry about a change in a course.
    pub fn new(course_id: &'a CourseId, action: &'a str, subject: &dyn Value) -> Self {
        let subject = subject.to_words();
        Self { course_id, action, subject, before: Words::default(), after: Words::default(), reason: Words::default() }
    }

    /// Starts an entry about a change that belongs to no course.
    pub fn for_cluster(action: &'a str, subject: &dyn Value) -> Self {
        Self::new(CourseId::EMPTY, action, subject)
    }

    /// Sets the old value.
    pub fn before(self, value: &dyn Value) -> Self {
        Self { before: value.to_words(), ..self }
    }

    /// Sets the new value.
    pub fn after(self, value: &dyn Value) -> Self {
        Self { after: value.to_words(), ..self }
    }

    /// Sets the reason for the change: either the actor's own text or a predefined message.
    pub fn reason(self, reason: &dyn Value) -> Self {
        Self { reason: reason.to_words(), ..self }
    }

    /// Writes the entry with the current command's actor and time.
    pub fn write(self, tx: &mut Tx<'_, '_>) {
        write_with_hidden_student(tx, self, AssignmentId::EMPTY, UserId::EMPTY);
    }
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
        [entry.subject, entry.before, entry.after, entry.reason].map(phrases::to_stored);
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
