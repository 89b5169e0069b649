//! Regrade requests: a student asks the staff to review a posted grade, or one of its rubric criteria.
//!
//! A regrade request is stored as a private thread plus a decision. The request uses the thread's messages and
//! unread tracking, so notifications about the request can't get lost. The request is assigned to the person who graded
//! the work or the criterion. The request is assigned to the course's instructors instead if there is no grader, if the
//! grader leaves the staff, or if the grader can't see all affected students.
//!
//! A request is active until it is granted, denied or withdrawn. That outcome is final. A granted request shows the old
//! and the new score.
//!
//! If a team shares a grade, any member can request a regrade for the whole team. All members can read and reply to the
//! request, and all of them get the new score. Only the requester can withdraw the request. A request about an
//! individual grade affects only the student who has that grade.

mod assignee;
mod decide;
mod granted;
mod new_request;
mod new_score;
mod queries;

use lectern_proto::internal::v1::{OpenRegradeRecord, RegradeRecord, ThreadRecord};
use lectern_proto::v1::RegradeOutcome;

use crate::access::prelude::*;

pub(crate) use decide::{decide_regrade, route_regrade, withdraw};
pub(crate) use granted::GrantedRegrade;
pub(crate) use new_request::request_regrade;
pub use queries::list_regrades;
pub(crate) use queries::{counts, to_proto};

/// Returns the user ids of the students that a regrade request affects, starting with the requester.
pub(crate) fn affected_students(thread: &ThreadRecord) -> impl Iterator<Item = &UserId> {
    let team = thread.regrade.iter().flat_map(|regrade| &regrade.team).map(HasUserId::user_id);
    std::iter::once(thread.author_user_id()).chain(team)
}

/// Writes the request to the `OpenRegrades` table, which is used to list and count open requests.
fn put_open(tx: &mut Tx<'_, '_>, thread: &ThreadRecord) {
    let assignee = thread.regrade.as_ref().map(|regrade| regrade.routed_to_user_id.clone());
    let record = OpenRegradeRecord {
        student_user_id: thread.author_user_id.clone(),
        team_user_ids: affected_students(thread).skip(1).map(String::from).collect(),
        routed_to_user_id: assignee.unwrap_or_default(),
    };
    tx.put(tables::OpenRegrades, (thread.course_id(), thread.number), &record);
}

/// Returns true if the request hasn't been granted, denied or withdrawn yet.
pub(crate) fn is_active(regrade: &RegradeRecord) -> bool {
    regrade.outcome() == RegradeOutcome::Unspecified
}

#[cfg(test)]
mod tests;
