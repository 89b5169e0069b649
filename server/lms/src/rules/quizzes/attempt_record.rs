//! Stores quiz attempts and emits their events.

use lectern_proto::internal::v1::QuizAttemptRecord;
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;

pub(crate) fn put(tx: &mut Tx<'_, '_>, attempt: &QuizAttemptRecord) {
    tx.put(tables::QuizAttempts, (attempt.assignment_id(), attempt.user_id(), attempt.attempt), attempt);
}

/// Notifies the student and the staff that an attempt has started or ended.
pub(crate) fn notify(tx: &mut Tx<'_, '_>, attempt: &QuizAttemptRecord) {
    let audience = Audience::UserAndStaff(attempt.user_id.clone());
    tx.event(EventKind::Quiz, attempt.course_id(), &attempt.assignment_id, audience);
}

/// Tells a student's apps to reload a timed assignment, because its clock decides its content and dates.
pub(crate) fn notify_of_dates(tx: &mut Tx<'_, '_>, clock: &QuizAttemptRecord) {
    tx.event(EventKind::Assignment, clock.course_id(), &clock.assignment_id, Audience::User(clock.user_id.clone()));
}
