//! Notifies graders when they are assigned students to grade.
//!
//! As with all notifications, no message is sent. The state records how many students each grader has, and when someone
//! else last assigned new students to that grader. `requests/messages/notifications/` derives the notification from this
//! record, so the notification disappears if the grader no longer has any students.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, GraderShareRecord};
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::requests::grading::graders::shares::Shares;

/// The number of students that a grader has on an assignment, and when the latest ones were assigned.
pub(crate) struct AssignedStudents {
    pub(crate) assignment_id: AssignmentIdBuf,
    pub(crate) students: u32,
    pub(crate) at_ms: i64,
}

/// One grader's share after a change.
#[derive(Default)]
struct Share {
    students: u32,
    has_new_students: bool,
}

/// Records how many students each grader now has, and notifies the graders who got new students.
pub(crate) fn record_shares(
    tx: &mut Tx<'_, '_>,
    assignment: &AssignmentRecord,
    before: &Shares,
    after: &Shares,
) -> StoreResult<()> {
    for (grader, Share { students, has_new_students }) in shares_by_grader(before, after) {
        let key = (assignment.course_id(), grader, assignment.id());
        if students == 0 {
            tx.delete(tables::GraderShares, key);
            continue;
        }

        let mut record: GraderShareRecord = tx.store.get(tables::GraderShares, key)?.unwrap_or_default();
        record.students = students;
        if has_new_students && grader != tx.actor.user_id() {
            record.given_at_ms = Some(tx.now_ms());
            let audience = Audience::User(grader.into());
            tx.event(EventKind::Grading, assignment.course_id(), &assignment.assignment_id, audience);
        }
        tx.put(tables::GraderShares, key, &record);
    }
    Ok(())
}

/// Sums up each grader's share in `after`. A grader who has lost all students has an empty share.
fn shares_by_grader<'s>(before: &'s Shares, after: &'s Shares) -> BTreeMap<&'s UserId, Share> {
    let mut shares: BTreeMap<&UserId, Share> = BTreeMap::new();
    for grader in before.values() {
        shares.insert(grader, Share::default());
    }

    for (student, grader) in after {
        let share = shares.entry(grader).or_default();
        share.students += 1;
        share.has_new_students |= before.get(student) != Some(grader);
    }
    shares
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

    let mut assigned = Vec::new();
    for (key, share) in rows {
        let Some(at_ms) = share.given_at_ms else { continue };
        let (.., assignment_id) = tables::GraderShares.parts(&key);
        assigned.push(AssignedStudents { assignment_id: assignment_id.to_owned(), students: share.students, at_ms });
    }
    Ok(assigned)
}
