//! Decides when nodes purge deleted data from their files.
//!
//! Deleting a row leaves its bytes in the Raft log and in RocksDB's files. A purge rewrites those files, which is slow,
//! so all deletions within an hour share one purge. The state only records the log index of the latest purge. Each node
//! compares that index with the index of its own last purge, so a node that was down catches up by itself.

use lectern_proto::internal::v1::schedule_record::What;
use lectern_proto::internal::v1::{DiskPurgeRecord, ScheduleRecord, ScheduledDiskPurge};

use crate::access::context::Tx;
use crate::records::full_disks;
use crate::rules::schedule;
use crate::store::tables::{self, Table};
use crate::store::{Order, Store, StoreExt, StoreResult, decode};

/// The key of the one record in [`tables::DiskPurge`].
const KEY: &str = "purge";
/// The id of a purge in the schedule. Purges scheduled for the same time share one entry.
const SCHEDULE_ID: &[u8] = b"disk purge";
/// After a deletion, a purge starts at the next multiple of this interval.
const INTERVAL_MS: i64 = 60 * 60 * 1000;
/// A purge waits for other due jobs. This is how many schedule entries it reads to look for one.
const DUE_ENTRIES: usize = 4;

/// Returns the log index of the latest purge, or 0 if there was none. Data deleted before that index must be removed
/// from all files.
pub fn requested_index(store: &dyn Store) -> StoreResult<u64> {
    Ok(store.get(tables::DiskPurge, KEY)?.map_or(0, |record| record.index))
}

/// Schedules a purge for the next full hour, or for now if the disks are full.
pub(crate) fn schedule_next(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    if full_disks::is_ongoing(tx.store)? {
        schedule_at(tx, schedule::LOW_PRIORITY);
        return Ok(());
    }

    schedule_at(tx, (tx.now_ms().div_euclid(INTERVAL_MS) + 1).saturating_mul(INTERVAL_MS));
    Ok(())
}

/// Starts a purge, or postpones it if other jobs are due, because those jobs may still be deleting rows and chunks.
pub(crate) fn run(tx: &mut Tx<'_, '_>) -> StoreResult<()> {
    let until = tables::Schedule.prefix(tx.now_ms().saturating_add(1));
    for (_, bytes) in tx.store.range(Table::Schedule, &[], Some(&until), Order::Ascending, DUE_ENTRIES)? {
        let entry: ScheduleRecord = decode(Table::Schedule, &bytes)?;
        if !matches!(entry.what, Some(What::DiskPurge(_))) {
            schedule_at(tx, schedule::LOW_PRIORITY);
            return Ok(());
        }
    }
    let index = tx.context.index;
    tx.put(tables::DiskPurge, KEY, &DiskPurgeRecord { index });
    Ok(())
}

fn schedule_at(tx: &mut Tx<'_, '_>, time_ms: i64) {
    schedule::at(tx, time_ms, SCHEDULE_ID, What::DiskPurge(ScheduledDiskPurge {}));
}
