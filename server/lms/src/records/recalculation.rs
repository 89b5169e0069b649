//! Checks whether a course's grades are still being recalculated.

use lectern_proto::internal::v1::ScheduleRecord;
use lectern_proto::internal::v1::schedule_record::What;

use crate::records::checks;
use crate::store::decode;
use crate::store::prelude::*;

/// The maximum number of scheduled jobs to scan. Only an overloaded cluster has this many jobs due at once.
const MAX_JOBS: usize = 5_000;

/// Returns true if background jobs that change the course's grades are still waiting to run.
pub(crate) fn is_pending(store: &dyn Store, course_id: &CourseId, now_ms: i64) -> StoreResult<bool> {
    if store.contains_prefix(tables::Recalculations, course_id)? {
        return Ok(true);
    }
    Ok(next_job(store, course_id, now_ms, Order::Descending)?.is_some())
}

/// Returns the first job in `order` that is due and changes the course's grades, with its key in the schedule.
pub(crate) fn next_job(
    store: &dyn Store,
    course_id: &CourseId,
    now_ms: i64,
    order: Order,
) -> StoreResult<Option<(Vec<u8>, ScheduleRecord)>> {
    let until = tables::Schedule.prefix(now_ms.saturating_add(1));
    for (key, bytes) in store.range(Table::Schedule, &[], Some(&until), order, MAX_JOBS)? {
        let record: ScheduleRecord = decode(Table::Schedule, &bytes)?;
        let of_job = match record.what.clone() {
            Some(What::Recalculation(job)) => job.course_id,
            Some(What::Recheck(job)) => job.course_id,
            Some(What::Regrade(job)) => job.course_id,
            Some(What::Rescore(job)) => job.course_id,
            Some(What::CheckWalk(job)) => job.course_id,
            Some(What::CheckOutcome(job)) => checks::check(store, &job.check_id)?.unwrap_or_default().course_id,
            _ => continue,
        };
        if of_job == course_id {
            return Ok(Some((key, record)));
        }
    }
    Ok(None)
}
