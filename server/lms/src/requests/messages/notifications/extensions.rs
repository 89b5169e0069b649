//! Notifications about extension requests. Granted requests are left out, because the student is already notified of
//! the changed dates.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{Notification, NotificationKind, TimeRequestState};

use super::about;
use crate::access::prelude::*;
use crate::requests::deadlines::extension_requests;

/// The maximum number of pending requests to count per course.
const MAX_COUNTED: usize = 500;

/// Returns an instructor's notifications: one for each assignment with pending extension requests.
pub(super) fn requested(view: &View<'_>, access: &CourseAccess) -> StoreResult<Vec<Notification>> {
    if !access.is_instructor() {
        return Ok(Vec::new());
    }
    let (mut found, prefix) = (BTreeMap::new(), access.course.id());
    for key in view.store.keys(tables::PendingTimeRequests, prefix, MAX_COUNTED)? {
        if let Some((request, assignment)) =
            extension_requests::with_assignment(view.store, access, tables::PendingTimeRequests.parts(&key))?
        {
            let new = || Notification { count: 0, ..about(access, &assignment, NotificationKind::TimeRequested, 0) };
            let notification = found.entry(assignment.number).or_insert_with(new);
            notification.count += 1;
            notification.at_ms = notification.at_ms.max(request.requested_at_ms);
        }
    }
    Ok(found.into_values().collect())
}

/// Returns a student's notifications about declined extension requests.
pub(super) fn declined(
    view: &View<'_>,
    access: &CourseAccess,
    assignments: &[AssignmentRecord],
) -> StoreResult<Vec<Notification>> {
    let (prefix, limit) = ((access.course.id(), view.actor.user_id()), limits::ASSIGNMENTS_PER_COURSE);
    let requests = view.store.records(tables::TimeRequests, prefix, None, Order::Ascending, limit)?;
    let declined = requests.into_iter().filter(|(_, request)| request.state() == TimeRequestState::Declined);
    let notifications = declined.filter_map(|(_, request)| {
        let assignment = assignments.iter().find(|it| it.assignment_id == request.assignment_id)?;
        Some(about(access, assignment, NotificationKind::TimeDeclined, request.decided_at_ms?))
    });
    Ok(notifications.collect())
}
