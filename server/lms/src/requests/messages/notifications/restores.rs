//! Tells everybody that the cluster was restored from a backup, and which quizzes and deadlines lay in the gap.

use lectern_proto::internal::v1::OutageRecord;
use lectern_proto::outage::{RESTORE_CREDIT_MS, moved_deadline};
use lectern_proto::v1::{Notification, NotificationKind, OverrideSettings, RestoreNotice};

use super::{fresh, id_prefix};
use crate::access::prelude::*;
use crate::records::quizzes::quiz::is_quiz;
use crate::records::{assignment, dates, extension};
use crate::store::memo;

/// How many of the newest outages are searched for restores.
const MAX_OUTAGES: usize = 100;

/// Returns a notification for each recent restore that happened while the caller was in the course.
pub(super) fn notifications(view: &View<'_>, access: &CourseAccess) -> Result<Vec<Notification>> {
    let Some(since_ms) = fresh::since_ms(view, access) else { return Ok(Vec::new()) };

    // Every election adds an outage. With a probe, that doesn't make the node forget everybody's notifications.
    if memo::probe(view.store, Table::Outages, last_restore_ms, 0)? <= since_ms {
        return Ok(Vec::new());
    }

    let mut found = Vec::new();
    for gap in recent_restores(view.store)? {
        if gap.ended_at_ms <= since_ms {
            continue;
        }
        found.push(Notification {
            id: format!("{}-{}-{}", id_prefix(NotificationKind::Restored), access.course.course_id, gap.started_at_ms),
            kind: NotificationKind::Restored.into(),
            course_slug: access.course.slug.clone(),
            title: "Restored from a backup".into(),
            at_ms: gap.ended_at_ms,
            count: 1,
            restore: Some(notice(view, access, &gap)?),
            ..Notification::default()
        });
    }
    Ok(found)
}

/// Returns the outages that a restore has ended, newest first.
pub(super) fn recent_restores(store: &dyn Store) -> StoreResult<Vec<OutageRecord>> {
    let outages = store.records(tables::Outages, (), None, Order::Descending, MAX_OUTAGES)?;
    Ok(outages.into_iter().map(|(_, outage)| outage).filter(|outage| outage.restored).collect())
}

fn last_restore_ms(store: &dyn Store, _input: i64) -> StoreResult<i64> {
    Ok(recent_restores(store)?.first().map_or(0, |gap| gap.ended_at_ms))
}

/// Lists the quizzes and deadlines in the gap. A student's own dates count, and for the staff those of the class.
fn notice(view: &View<'_>, access: &CourseAccess, gap: &OutageRecord) -> Result<RestoreNotice> {
    let moved_to_ms = gap.ended_at_ms + RESTORE_CREDIT_MS;
    let mut notice = RestoreNotice { backup_at_ms: gap.started_at_ms, moved_to_ms, ..RestoreNotice::default() };

    for assignment in assignment::visible_assignments(view.store, access)? {
        let published_at_ms = assignment.published_at_ms.unwrap_or(assignment.created_at_ms);
        if !assignment::is_published(&assignment) || published_at_ms > gap.ended_at_ms {
            continue;
        }

        let overrides = if access.is_student() {
            extension::in_effect(view.store, &assignment, view.actor.user_id())?
        } else {
            OverrideSettings::default()
        };
        let (due, lock) = dates::configured_due_and_lock(&assignment, &overrides);

        let is_moved =
            |date_ms| date_ms >= gap.started_at_ms && moved_deadline(date_ms, gap.ended_at_ms, true).is_some();
        if due.into_iter().chain(lock).any(is_moved) {
            notice.deadlines.push(assignment::title(&assignment).into());
        }

        let had_opened = dates::unlock_at_ms(&assignment, &overrides).is_none_or(|at_ms| at_ms <= gap.ended_at_ms);
        let had_closed = lock.is_some_and(|at_ms| at_ms < gap.started_at_ms);
        if is_quiz(&assignment) && had_opened && !had_closed {
            notice.quizzes.push(assignment::title(&assignment).into());
        }
    }
    Ok(notice)
}
