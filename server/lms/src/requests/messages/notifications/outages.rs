//! Notifications about the dates that an outage touched.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::outage::RESTORE_CREDIT_MS;
use lectern_proto::v1::{Notification, NotificationKind};

use super::{MAX_AGE_MS, about, fresh, id_prefix};
use crate::access::prelude::*;
use crate::records::dates::{self, OUTAGE_CREDIT_MS};
use crate::records::{assignment, extension, timed};
use crate::requests::deadlines::outages::touched::{self, TouchedDates};

/// Returns a notification for each period after which the caller, as an instructor, could extend dates.
pub(super) fn for_instructor(view: &View<'_>, access: &CourseAccess) -> Result<Vec<Notification>> {
    if !access.is_instructor() || access.require_open().is_err() {
        return Ok(Vec::new());
    }

    let found = touched::find(view.store, access.course.id(), view.now_ms - MAX_AGE_MS)?;
    Ok(found.iter().map(|touched| notification(access, touched)).collect())
}

fn notification(access: &CourseAccess, touched: &TouchedDates) -> Notification {
    let outage = touched.outage;
    let cause = if outage.disks_full { "Full disks" } else { "Outage" };
    Notification {
        id: format!("{}-{}-{}", id_prefix(NotificationKind::Outage), access.course.course_id, outage.started_at_ms),
        title: format!("{cause}: {}", assignment::title(&touched.first)),
        count: touched.count,
        outage: Some(outage),
        ..about(access, &touched.first, NotificationKind::Outage, outage.ended_at_ms)
    }
}

/// Tells a student that an outage moved their dates. It has the id of any other change to those dates.
pub(super) fn for_student(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
) -> Result<Option<Notification>> {
    let Some(since_ms) = fresh::since_ms(view, access) else { return Ok(None) };

    let user_id = view.actor.user_id();
    let overrides = extension::in_effect(view.store, assignment, user_id)?;
    let Some(moved) = dates::moved_by_outages(view.store, assignment, &overrides)? else { return Ok(None) };
    // A student who has started a timed assignment has their own end, which their timer shows.
    if overrides.excused || timed::clock(view.store, assignment, user_id)?.is_some() {
        return Ok(None);
    }

    let ended_at_ms = moved.due_at_ms.max(moved.lock_at_ms).unwrap_or_default() - OUTAGE_CREDIT_MS;
    // The notification of a restore names the dates that it has moved.
    let restores = super::restores::recent_restores(view.store)?;
    if restores.iter().any(|it| it.ended_at_ms + RESTORE_CREDIT_MS == ended_at_ms + OUTAGE_CREDIT_MS) {
        return Ok(None);
    }
    if ended_at_ms <= since_ms.max(assignment.published_at_ms.unwrap_or(assignment.created_at_ms)) {
        return Ok(None);
    }
    Ok(Some(Notification {
        due_at_ms: moved.due_at_ms,
        moved_by_outage: true,
        ..about(access, assignment, NotificationKind::Dates, ended_at_ms)
    }))
}
