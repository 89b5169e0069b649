//! Notifications about automatic tests that need an instructor's attention.

use lectern_proto::v1::{Notification, NotificationKind};

use crate::access::prelude::*;
use crate::records::assignment;
use crate::records::checks::{checker, pending};
use crate::requests::messages::notifications::about;

/// Returns a notification for each checker that has failed checks, results that don't fit its total, or lower scores
/// that wait for consent. Returns nothing unless the caller is an instructor.
pub(super) fn problems(view: &View<'_>, access: &CourseAccess) -> Result<Vec<Notification>> {
    let mut found = Vec::new();
    if !access.is_instructor() {
        return Ok(found);
    }
    for assignment in assignment::published_assignments(view.store, access.course.id())? {
        let Some(checker) = checker::of(view.store, &assignment)?.filter(|checker| !checker.removed) else { continue };
        let notification = |kind, at_ms, count| Notification { count, ..about(access, &assignment, kind, at_ms) };
        let failed = checker.counts.unwrap_or_default().failed;
        if let Some(at_ms) = checker.failed_at_ms.filter(|_| failed > 0) {
            found.push(notification(NotificationKind::CheckFailed, at_ms, failed));
        }
        if let Some(at_ms) = checker.total_exceeded_at_ms {
            found.push(notification(NotificationKind::CheckerTotal, at_ms, 1));
        }
        if let Some(rerun) = pending::automatic_rerun(&checker).filter(|it| it.held > 0 && it.done >= it.total) {
            found.push(notification(NotificationKind::RerunWaits, rerun.counted_at_ms, rerun.held));
        }
    }
    Ok(found)
}
