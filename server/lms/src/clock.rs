//! Cluster time in the replicated state. Every command advances the time, and `Advance` commands run the jobs that have
//! become due.

use lectern_proto::internal::v1::{Advance, ClusterRecord};

use crate::access::prelude::*;
use crate::requests::coursework::receipts;
use crate::rules::{full_disks, idempotency, outage};
use crate::store::encode;
use crate::store::overlay::Overlay;

/// Stores the cluster time. Called after applying a command that changed the time.
pub(crate) fn record_time(store: &mut Overlay<'_>, now_ms: i64) -> StoreResult<()> {
    let cluster = ClusterRecord { now_ms, ..lookup::cluster(store)? };
    store.put(tables::Cluster, tables::Cluster.key(lookup::CLUSTER_KEY), encode(&cluster));
    Ok(())
}

/// Handles `Advance` by expiring old idempotency keys and running due jobs. At the start of a Raft term, also records
/// an outage for the period in which the cluster had no leader, and may set the receipt key. The leader also reports
/// full disks with it.
pub(crate) fn advance(tx: &mut Tx<'_, '_>, command: &Advance) -> Result<()> {
    let now_ms = tx.now_ms();
    outage::record(tx, command.leaderless_since_ms)?;
    if let Some(is_full) = command.disks_full {
        full_disks::record(tx, is_full)?;
    }
    if let Some(key) = &command.receipt_key {
        receipts::set_receipt_key(tx, key)?;
    }
    idempotency::delete_expired(tx.store, now_ms)?;
    crate::jobs::run_due(tx)
}
