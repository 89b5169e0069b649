//! Records when the cluster begins and ceases to refuse files for lack of disk space.

use lectern_proto::internal::v1::{CourseRecord, FullDisksRecord};
use lectern_proto::v1::{CourseState, EventKind};

use crate::access::prelude::*;
use crate::records::full_disks;

/// Free space can hover around the reserve. After a shorter break than this, the previous period continues.
const MIN_BREAK_MS: i64 = 5 * 60 * 1000;
/// The maximum number of courses whose open apps are told that a period has ended. The newest courses come first.
const MAX_NOTIFIED_COURSES: usize = 1_000;
/// The maximum number of recent periods to examine after a time correction.
const MAX_CORRECTED_PERIODS: usize = 100;

/// Begins or ends a period. Does nothing if the state already agrees.
pub(crate) fn record(tx: &mut Tx<'_, '_>, is_full: bool) -> StoreResult<()> {
    if is_full == full_disks::is_ongoing(tx.store)? {
        return Ok(());
    }

    let now_ms = tx.now_ms();
    let latest = full_disks::latest(tx.store, 1)?.pop();
    let continued = latest.filter(|period| period.ended_at_ms.is_none_or(|end_ms| now_ms - end_ms < MIN_BREAK_MS));
    let started_at_ms = continued.map_or(now_ms, |period| period.started_at_ms);
    let ended_at_ms = (!is_full).then_some(now_ms);
    tx.put(tables::FullDisks, started_at_ms, &FullDisksRecord { started_at_ms, ended_at_ms });

    if !is_full {
        notify_staff(tx)?;
    }
    Ok(())
}

/// Makes the staff's apps reload. Unlike an outage, full disks interrupt no connection.
fn notify_staff(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let courses: Vec<(Vec<u8>, CourseRecord)> =
        tx.store.records(tables::Courses, (), None, Order::Descending, MAX_NOTIFIED_COURSES)?;
    for (_, course) in courses {
        if course.state() == CourseState::Available {
            tx.event(EventKind::Course, course.id(), &course.course_id, Audience::Staff);
        }
    }
    Ok(())
}

/// Deletes or shortens the periods that lie in the future after cluster time was corrected.
pub(crate) fn truncate_to_now(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let now_ms = tx.now_ms();
    for period in full_disks::latest(tx.store, MAX_CORRECTED_PERIODS)? {
        if period.started_at_ms >= now_ms {
            tx.delete(tables::FullDisks, period.started_at_ms);
        } else if period.ended_at_ms > Some(now_ms) {
            tx.put(tables::FullDisks, period.started_at_ms, &FullDisksRecord { ended_at_ms: Some(now_ms), ..period });
        }
    }
    Ok(())
}
