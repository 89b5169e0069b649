//! The periods in which somebody was not a student of a course.
//!
//! Work that falls due in such a period is never missing. The scores that a student already has keep following the
//! class's rules, curves and team grades, so that leaving and returning changes none of them.

use lectern_proto::internal::v1::{AbsenceRecord, AssignmentRecord, EnrollmentRecord};

use crate::access::prelude::*;
use crate::records::{account, dates};

/// The number of absences that an enrolment keeps. Older ones are merged.
const KEPT: usize = 16;

/// Returns true if the student had not joined yet at `at_ms`, or had left.
pub(crate) fn was_away(student: &EnrollmentRecord, at_ms: i64) -> bool {
    let covers = |it: &AbsenceRecord| it.from_ms <= at_ms && it.until_ms.is_none_or(|until_ms| at_ms < until_ms);
    at_ms < student.created_at_ms || student.absences.iter().any(covers)
}

/// Like [`was_away`], but ignores an absence whose start is unknown.
pub(crate) fn was_surely_away(student: &EnrollmentRecord, at_ms: i64) -> bool {
    let has_left = student.absences.iter().any(|it| (1..=at_ms).contains(&it.from_ms));
    at_ms < student.created_at_ms || (has_left && was_away(student, at_ms))
}

/// Returns true if somebody who has left the course, and may return, was still a student when the assignment was due.
pub(crate) fn left_after_due(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> StoreResult<bool> {
    let member = enrollment::find(store, assignment.course_id(), user_id)?.unwrap_or_default();
    if member.absences.last().is_none_or(|absence| absence.until_ms.is_some()) {
        return Ok(false);
    }
    let may_return = lookup::user(store, user_id)?.is_some_and(|it| account::enrollment_state(&it).is_ok());
    let course = store.get(tables::Courses, assignment.course_id())?.unwrap_or_default();
    let due = dates::effective(store, &course, assignment, user_id)?.due_at_ms;

    let published_at_ms = assignment.published_at_ms.unwrap_or(assignment.created_at_ms);
    Ok(may_return && due.is_some_and(|due| !was_away(&member, due.max(published_at_ms))))
}

/// Returns the absences to store when an enrolment changes from `before` to `after`.
pub(crate) fn after_change(before: &EnrollmentRecord, after: &EnrollmentRecord, now_ms: i64) -> Vec<AbsenceRecord> {
    let mut absences = before.absences.clone();
    match (enrollment::is_current_student(before), enrollment::is_current_student(after)) {
        (true, false) => absences.push(AbsenceRecord { from_ms: now_ms + 1, until_ms: None }),
        (false, true) => {
            let from_ms = absences.pop_if(|it| it.until_ms.is_none()).map_or(0, |it| it.from_ms);
            absences.push(AbsenceRecord { from_ms, until_ms: Some(now_ms) });
        }
        _ => {}
    }
    if absences.len() > KEPT {
        let oldest = absences.remove(0);
        absences[0].from_ms = oldest.from_ms;
    }
    absences
}
