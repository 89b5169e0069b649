//! Before format 10, deletions were incomplete. Starts the job that redoes them (`rules/deletion/cleanup.rs`).

use prost::Message;

use crate::migrations::rows;
use crate::store::StoreResult;
use crate::store::overlay::Overlay;

#[derive(Message)]
struct Job {
    #[prost(message, optional, tag = "1061")]
    cleanup: Option<()>,
}

#[expect(clippy::unnecessary_wraps, reason = "all migrations have the same signature")]
pub(super) fn run(store: &mut Overlay<'_>, format: u32) -> StoreResult<()> {
    if format < 10 {
        rows::schedule(store, b"cleanup", &Job { cleanup: Some(()) });
    }
    Ok(())
}
