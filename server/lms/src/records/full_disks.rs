//! Periods in which the cluster refused files, because its disks were full.
//!
//! Such a period is no outage. Texts, quiz answers and pledges still get in, so it moves no date and stops no clock.

use lectern_proto::internal::v1::FullDisksRecord;

use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// Returns true if the latest period has not ended.
pub fn is_ongoing(store: &dyn Store) -> StoreResult<bool> {
    Ok(latest(store, 1)?.first().is_some_and(|period| period.ended_at_ms.is_none()))
}

/// Returns up to `limit` periods, newest first.
pub(crate) fn latest(store: &dyn Store, limit: usize) -> StoreResult<Vec<FullDisksRecord>> {
    let rows = store.records(tables::FullDisks, (), None, Order::Descending, limit)?;
    Ok(rows.into_iter().map(|(_, period)| period).collect())
}
