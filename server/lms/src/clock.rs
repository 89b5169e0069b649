//! Time in the replicated state: it moves with every command, and what is due happens when it passes.

use lectern_proto::internal::v1::{Advance, ClusterRecord, RaiseFeatureLevel};

use crate::access::context::Tx;
use crate::rules::{deletion, idempotency, outage};
use crate::store::overlay::Overlay;
use crate::store::refusal::Result;
use crate::store::{StoreResult, encode, levels, lookup, tables};

/// Keeps the time of the command just applied, where it is another one than before.
pub(crate) fn record_time(store: &mut Overlay<'_>, now_ms: i64) -> StoreResult<()> {
    let cluster = ClusterRecord { now_ms, ..lookup::cluster(store)? };
    store.put(tables::Cluster, lookup::CLUSTER_KEY.to_vec(), encode(&cluster));
    Ok(())
}

/// Time passes. At the start of a term the gap since the last leader was heard of is kept as an outage.
pub(crate) fn advance(tx: &mut Tx<'_, '_>, command: &Advance) -> Result<()> {
    let now_ms = tx.now_ms();
    outage::note(tx, command.leaderless_since_ms)?;
    idempotency::forget_expired(tx.store, now_ms)?;
    crate::jobs::run_due(tx)
}

/// Raises what apply may do, once every member understands it; never lowers it.
pub(crate) fn raise_feature_level(tx: &mut Tx<'_, '_>, command: &RaiseFeatureLevel) -> Result<()> {
    let mut cluster = lookup::cluster(tx.store)?;
    if cluster.feature_level < levels::COMPLETE_DELETION && command.level >= levels::COMPLETE_DELETION {
        deletion::cleanup::begin(tx);
    }
    cluster.feature_level = cluster.feature_level.max(command.level);
    tx.put(tables::Cluster, lookup::CLUSTER_KEY.to_vec(), &cluster);
    Ok(())
}
