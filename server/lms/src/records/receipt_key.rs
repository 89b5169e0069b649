//! The keys that sign receipts.

use lectern_proto::internal::v1::ReceiptKeyRecord;

use crate::store::{Order, Store, StoreExt, StoreResult, tables};

/// Returns the current signing key, or `None` if the cluster hasn't created one yet.
pub fn current_key(store: &dyn Store) -> StoreResult<Option<ReceiptKeyRecord>> {
    Ok(last(store)?.map(|(_, key)| key))
}

pub(crate) fn last(store: &dyn Store) -> StoreResult<Option<(Vec<u8>, ReceiptKeyRecord)>> {
    Ok(store.records(tables::ReceiptKeys, (), None, Order::Descending, 1)?.into_iter().next())
}
