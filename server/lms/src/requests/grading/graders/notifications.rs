//! Notifies graders when they are assigned students to grade.
//!
//! As with all notifications, no message is sent. The state records how many students each grader has, and when someone
//! else last assigned new students to that grader. `requests/messages/notifications/` derives the notification from this
//! record, so the notification disappears if the grader no longer has any students.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, GraderShareRecord};
use lectern_proto::v1::EventKind;

use crate::access::context::{Audience, Tx};
use crate::requests::grading::graders::shares::Shares;
use crate::store::prelude::*;
use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// The number of students that a grader has on an assignment, and when the latest ones were assigned.
pub(crate) struct AssignedStudents {
    pub(crate) assignment_id: AssignmentIdBuf,
    pub(crate) students: u32,
    pub(crate) at_ms: i64,
}

/// Records how many students each grader now has, and notifies the graders who got new students.
pub(crate) fn record_shares(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &Shares,
    after: &Shares,
) -> StoreResult<()> {
    // For each grader: the number of students, and whether any of them is newly assigned.
    let mut shares: BTreeMap<&UserId, (u32, bool)> = before.values().map(|grader| (&**grader, (0, false))).collect();
    for (student, grader) in after {
        let (students, grew) = shares.entry(&**grader).or_default();
        *students += 1;
        *grew |= before.get(student) != Some(grader);
    }
    for (grader, (students, grew)) in shares {
        let key = (assignment.course_id(), grader, assignment.id());
        if students == 0 {
            tx.delete(tables::GraderShares, key);
            continue;
        }
        let previous: GraderShareRecord = tx.store.get(tables::GraderShares, key)?.unwrap_or_default();
        let should_notify = grew && grader != tx.actor.user_id();
        let given_at_ms = if should_notify { Some(tx.now_ms()) } else { previous.given_at_ms };
        tx.put(tables::GraderShares, key, &GraderShareRecord { students, given_at_ms });
        if should_notify {
            tx.event(
                EventKind::Grading,
                assignment.course_id(),
                &assignment.assignment_id,
                Audience::User(grader.into()),
            );
        }
    }
    Ok(())
}

/// Returns how many students a grader has on each assignment in a course. An assignment is included only if someone
/// other than the grader assigned students to the grader.
pub(crate) fn assigned_students(
    store: &dyn Store,
    course_id: &CourseId,
    grader_id: &UserId,
) -> StoreResult<Vec<AssignedStudents>> {
    let prefix = (course_id, grader_id);
    let rows = store.records(tables::GraderShares, prefix, None, Order::Ascending, usize::MAX)?;
    let assigned = rows.into_iter().filter_map(|(key, share)| {
        let assignment_id = tables::GraderShares.parts(&key).2.to_owned();
        Some(AssignedStudents { assignment_id, students: share.students, at_ms: share.given_at_ms? })
    });
    Ok(assigned.collect())
}
