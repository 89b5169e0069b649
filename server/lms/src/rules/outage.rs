//! Records outages: periods when the cluster could commit nothing, or had no reliable time.

use lectern_proto::internal::v1::OutageRecord;

use crate::access::prelude::*;
use crate::records::dates;
use crate::rules::quizzes::closing;

/// The maximum number of recent outages to examine after a time correction.
const MAX_CORRECTED_OUTAGES: usize = 100;

/// Records an outage from `since_ms` until now. Does nothing unless `since_ms` is in the past.
pub(crate) fn record(tx: &mut Tx<'_, '_>, since_ms: Option<i64>) -> StoreResult<()> {
    let now_ms = tx.now_ms();
    if let Some(started_at_ms) = since_ms.filter(|since_ms| *since_ms < now_ms) {
        let restored = dates::restores(&*tx.store)?.contains(&None);
        tx.put(tables::Outages, started_at_ms, &OutageRecord { started_at_ms, ended_at_ms: now_ms, restored });
        closing::notify_of_outage(tx)?;
    }
    Ok(())
}

/// Fixes up outages after cluster time was corrected. Deletes outages that start in the future, and truncates those
/// that end in the future.
pub(crate) fn truncate_to_now(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let now_ms = tx.now_ms();
    let latest = tx.store.records(tables::Outages, (), None, Order::Descending, MAX_CORRECTED_OUTAGES)?;
    for (key, outage) in latest.into_iter().filter(|(_, outage)| outage.ended_at_ms > now_ms) {
        if outage.started_at_ms < now_ms {
            tx.put(tables::Outages, tables::Outages.parts(&key), &OutageRecord { ended_at_ms: now_ms, ..outage });
        } else {
            tx.delete_row(tables::Outages, key);
        }
    }
    Ok(())
}
