//! Grading holds. A hold records which student's work a grader is currently grading.
//!
//! A hold is advisory and blocks nobody. Other graders can see the hold, so that they avoid grading the same work. A
//! hold ends when it expires (measured in cluster time), or when the grader releases or replaces it.

use lectern_proto::internal::v1::{AssignmentRecord, GradingHoldRecord};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::{anonymous, assignment};

/// The lifetime of a hold that is not renewed.
const HOLD_MS: i64 = 10 * 60 * 1000;
/// The maximum number of holds to read per assignment. Each grader has at most one.
const MAX_HOLDS: usize = limits::MAX_PAGE_ROWS;

/// Records that the caller is grading a student's work, replacing the caller's previous hold on the assignment. An
/// empty `user` releases the hold. Returns the other graders' holds.
pub(crate) fn hold_grading(tx: &mut Tx<'_, '_>, request: &v1::HoldGradingRequest) -> Result<v1::HoldGradingResponse> {
    let access = tx.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(&*tx.store, &access, &request.assignment)?;
    let caller = tx.actor.user_id().to_owned();
    let key = (assignment.id(), &*caller);
    let had_hold = tx.store.contains(tables::GradingHolds, key)?;

    let is_release = request.user.is_empty();
    if is_release {
        tx.delete(tables::GradingHolds, key);
    } else {
        let student = anonymous::student_by_name(&tx.view(), &access, &assignment, &request.user)?;
        let hold = GradingHoldRecord {
            user_id: student.user_id,
            criterion: validate::optional_line("criterion", &request.criterion)?,
            expires_at_ms: tx.now_ms() + HOLD_MS,
        };
        tx.put(tables::GradingHolds, key, &hold);
    }

    if had_hold || !is_release {
        tx.event(EventKind::GradingHold, assignment.course_id(), &assignment.assignment_id, Audience::Staff);
    }

    let mut holds = active_holds(&tx.view(), &access, &assignment)?;
    holds.retain(|hold| hold.grader.as_ref().is_some_and(|grader| grader.user_id != caller));
    Ok(v1::HoldGradingResponse { holds })
}

/// Returns the active grading holds on an assignment. Only staff can list them.
pub fn list_grading_holds(
    view: &View<'_>,
    request: &v1::ListGradingHoldsRequest,
) -> Result<v1::ListGradingHoldsResponse> {
    let access = view.course(&request.course, Role::Staff)?;
    let assignment = assignment::open(view.store, &access, &request.assignment)?;

    let holds = active_holds(view, &access, &assignment)?;
    Ok(v1::ListGradingHoldsResponse { holds, now_ms: view.now_ms })
}

/// Returns the holds that haven't expired, on the work of students whom the caller can see.
fn active_holds(view: &View<'_>, access: &CourseAccess, assignment: &AssignmentRecord) -> Result<Vec<v1::GradingHold>> {
    let mut holds = Vec::new();
    for (key, hold) in view.store.records(tables::GradingHolds, assignment.id(), None, Order::Ascending, MAX_HOLDS)? {
        if hold.expires_at_ms <= view.now_ms || !access.sees_user(view.store, hold.user_id())? {
            continue;
        }

        let (_, grader) = tables::GradingHolds.parts(&key);
        holds.push(v1::GradingHold {
            grader: Some(lookup::person(view.store, grader)?),
            student: Some(anonymous::person(view, assignment, hold.user_id())?),
            criterion: hold.criterion,
            expires_at_ms: hold.expires_at_ms,
        });
    }
    Ok(holds)
}

#[cfg(test)]
mod tests;
