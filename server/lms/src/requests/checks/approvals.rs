//! Lets administrators list the checkers that await approval, and mark a course as trusted so that its checkers are
//! approved automatically.

use lectern_proto::internal::v1::{AssignmentRecord, CheckWalk, CheckerRecord, CourseRecord};
use lectern_proto::v1::{self, EventKind};

use crate::access::prelude::*;
use crate::records::checks::checker;
use crate::requests::checks::settings;
use crate::rules::audit;
use crate::rules::checks::{approval, trials, walk};
use crate::store::phrases::audit_messages;

const MAX_LISTED: usize = 200;

/// Returns a course's checkers that wait for approval.
fn waiting(store: &dyn Store, course_id: &CourseId) -> StoreResult<Vec<(AssignmentRecord, CheckerRecord)>> {
    let mut found = Vec::new();
    for assignment in store.scan(tables::Assignments, course_id, usize::MAX)? {
        let Some(record) = checker::of(store, &assignment)?.filter(|record| !record.removed) else { continue };
        if checker::needs_approval(&checker::settings(&checker::newest(store, &record)?)) {
            found.push((assignment, record));
        }
    }
    Ok(found)
}

/// Lists all checkers that await approval, and the trusted courses, whose checkers are approved automatically.
pub fn list_approvals(view: &View<'_>, _request: &v1::ListApprovalsRequest) -> Result<v1::ListApprovalsResponse> {
    view.actor.require_admin()?;
    let mut response = v1::ListApprovalsResponse::default();
    for course in view.store.scan(tables::Courses, (), usize::MAX)? {
        if course.trusted_checkers {
            response.trusted_courses.push(course.slug.clone());
        }
        for (assignment, record) in waiting(view.store, course.id())? {
            if let Ok(access) = CourseAccess::open(view.store, view.actor, &course.slug)
                && response.waiting.len() < MAX_LISTED
            {
                response.waiting.push(settings::to_proto(view, &access, &assignment, &record)?);
            }
        }
    }
    Ok(response)
}

/// Sets whether a course is trusted, i.e. whether its checkers are approved automatically. Trusting a course also
/// approves the checkers that are already waiting. Revoking the trust keeps existing approvals.
pub(crate) fn trust_checkers(
    tx: &mut Tx<'_, '_>,
    request: &v1::TrustCheckersRequest,
) -> Result<v1::TrustCheckersResponse> {
    tx.actor.require_admin()?;
    let course = tx.course(&request.course, Role::Instructor)?.course;
    let reason = validate::optional_line("reason", &request.reason)?;
    let course = CourseRecord { trusted_checkers: request.trusted, ..course };
    tx.put(tables::Courses, course.id(), &course);
    let approved = if request.trusted { waiting(&*tx.store, course.id())? } else { Vec::new() };
    for (assignment, mut record) in approved {
        let (assignment_id, version) = (assignment.id(), checker::newest(&*tx.store, &record)?);
        approval::set(tx, assignment_id, (version.bundle, &checker::settings(&version).image), true)?;
        trials::restart(tx, &mut record)?;
        tx.put(tables::Checkers, assignment_id, &record);
        if !record.stopped {
            walk::begin(tx, &assignment, CheckWalk::Resume, "")?;
        }
        tx.event(EventKind::Assignment, course.id(), assignment_id, Audience::Staff);
    }
    let change =
        if request.trusted { audit_messages::checkers_trusted() } else { audit_messages::checkers_not_trusted() };
    audit::Entry::new(course.id(), "checker.set", &course.slug).after(&change).reason(&reason).write(tx);
    Ok(v1::TrustCheckersResponse {})
}
