//! Notifies students of new assignments and materials.
//!
//! Content published before the course opened, or before the student joined, causes no notification. Courses that have
//! ended for the student are skipped. This saves work, because the home screen scans all of a user's courses and most
//! of those have ended.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{CourseState, Notification, NotificationKind};

use crate::access::prelude::*;
use crate::records::{dates, extension, timed};
use crate::requests::course::materials;
use crate::requests::messages::notifications::{MAX_AGE_MS, id_prefix};
use crate::store::keys::time_value;

/// Returns the time after which content counts as new for the caller, or `None` if the course has ended for them.
pub(super) fn since_ms(view: &View<'_>, access: &CourseAccess) -> Option<i64> {
    if access.has_completed() || access.course.state() == CourseState::Completed {
        return None;
    }
    let opened_at_ms = access.course.opened_at_ms.unwrap_or(0);
    let joined_at_ms = access.enrollment.as_ref().map_or(0, |enrollment| enrollment.created_at_ms);
    Some(opened_at_ms.max(joined_at_ms).max(view.now_ms - MAX_AGE_MS))
}

/// Returns when an assignment became available to the caller, or `None` if the assignment is not new to them.
///
/// This is normally the time when the assignment was published. If the assignment opened later, the opening time is
/// used instead, because the student can't read the instructions before then.
pub(crate) fn assignment_available_at_ms(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
) -> StoreResult<Option<i64>> {
    let (Some(published_at_ms), Some(since_ms)) = (assignment.published_at_ms, since_ms(view, access)) else {
        return Ok(None);
    };
    let overrides = extension::in_effect(view.store, assignment, view.actor.user_id())?;
    let unlock = dates::unlock_at_ms(assignment, &overrides).filter(|unlock| *unlock <= view.now_ms);
    let at_ms = published_at_ms.max(unlock.unwrap_or(0));
    Ok(Some(at_ms).filter(|at_ms| *at_ms > since_ms))
}

/// Returns when an assignment's starter files last changed, or `None` if the caller can't have seen the earlier ones.
pub(crate) fn starter_corrected_at_ms(
    view: &View<'_>,
    access: &CourseAccess,
    assignment: &AssignmentRecord,
) -> StoreResult<Option<i64>> {
    let (Some(at_ms), Some(since_ms)) = (assignment.starter_changed_at_ms, since_ms(view, access)) else {
        return Ok(None);
    };
    let overrides = extension::in_effect(view.store, assignment, view.actor.user_id())?;
    let was_open = if timed::is_timed(assignment) {
        timed::clock(view.store, assignment, view.actor.user_id())?.is_some_and(|clock| clock.started_at_ms <= at_ms)
    } else {
        dates::unlock_at_ms(assignment, &overrides).is_none_or(|unlock| unlock <= at_ms)
    };
    Ok((was_open && at_ms > since_ms).then_some(at_ms))
}

/// Returns the next time at which an assignment opens for the caller or a material is released.
pub(crate) fn next_at_ms(
    view: &View<'_>,
    access: &CourseAccess,
    assignments: &[AssignmentRecord],
) -> StoreResult<Option<i64>> {
    if since_ms(view, access).is_none() {
        return Ok(None);
    }
    let mut times: Vec<i64> = materials::release_times(view, access)?.into_iter().map(|(_, at_ms)| at_ms).collect();
    for assignment in assignments {
        let overrides = extension::in_effect(view.store, assignment, view.actor.user_id())?;
        times.extend(dates::unlock_at_ms(assignment, &overrides));
    }
    Ok(times.into_iter().filter(|at_ms| *at_ms > view.now_ms).min())
}

/// Returns a notification for each new material. Opening a material marks its notification as read.
pub(crate) fn material_notifications(view: &View<'_>, access: &CourseAccess) -> Result<Vec<Notification>> {
    let mut found = Vec::new();
    let Some(since_ms) = since_ms(view, access) else { return Ok(found) };
    let user_id = view.actor.user_id();
    for (material, at_ms) in materials::released_after(view, access, since_ms)? {
        let id = format!("{}-{}", id_prefix(NotificationKind::Material), material.material_id);
        let read = view.store.get_raw(tables::NotificationReads, (user_id, &id))?;
        let opened =
            view.store.get_raw(tables::MaterialsOpened, (material.course_id(), &material.material_id, user_id))?;
        found.push(Notification {
            id,
            kind: NotificationKind::Material.into(),
            course_slug: access.course.slug.clone(),
            title: material.title,
            at_ms,
            // Timestamps are encoded so that comparing their bytes compares the times.
            unread: read.max(opened).is_none_or(|seen| seen < time_value(at_ms)),
            count: 1,
            material_slug: material.slug,
            ..Notification::default()
        });
    }
    Ok(found)
}
