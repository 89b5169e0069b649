//! Adds jobs to the schedule. `jobs.rs` runs them when they are due.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{ScheduleRecord, ScheduledRelease};

use crate::access::prelude::*;

/// A special time for low-priority entries, which run only after all due entries.
pub(crate) const LOW_PRIORITY: i64 = 0;

/// Schedules an entry for `time_ms`.
///
/// `id` distinguishes entries with the same time. Scheduling the same time and id again replaces the entry.
pub(crate) fn at(tx: &mut Tx<'_, '_>, time_ms: i64, id: &[u8], what: What) {
    tx.put(tables::Schedule, (time_ms, id), &ScheduleRecord { what: Some(what) });
}

/// Schedules an event that notifies watchers when a material or module is released or an assignment opens.
///
/// Does nothing unless `release_at_ms` is in the future.
pub(crate) fn release(tx: &mut Tx<'_, '_>, release_at_ms: Option<i64>, course_id: &CourseId, id: &str) {
    if let Some(time_ms) = release_at_ms.filter(|time| *time > tx.now_ms()) {
        let release = ScheduledRelease { course_id: course_id.into(), id: id.into() };
        at(tx, time_ms, id.as_bytes(), What::Release(release));
    }
}
