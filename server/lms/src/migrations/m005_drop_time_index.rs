//! Release 0.1.0 indexed a cluster's first outcomes by time. Drops that index, and the time up to which it went.

use prost::Message;

use crate::migrations::rows;
use crate::store::StoreResult;
use crate::store::overlay::Overlay;
use crate::store::tables::Table;

#[derive(Message)]
struct Round {
    #[prost(int64, tag = "3")]
    listed_until_ms: i64,
}

pub(super) fn run(store: &mut Overlay<'_>, _format: u32) -> StoreResult<()> {
    rows::clear(store, Table::IdempotencyByTime)?;
    rows::each(store, Table::OutcomeRounds, &[], |store, key, ()| {
        rows::update(store, Table::OutcomeRounds, key, |round: &mut Round| round.listed_until_ms = 0)
    })
}
