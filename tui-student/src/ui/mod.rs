//! The layout, wording and helpers that several features use.

pub mod echoes;
pub mod header;
pub mod keys;
pub mod labels;
pub mod layout;
pub mod piped;
pub mod source;

use lectern_frontend::session::{Error, Result};

/// Runs blocking work on another thread.
pub async fn in_background<T: Send + 'static>(work: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
    tokio::task::spawn_blocking(work).await.map_err(|error| Error::internal(error.to_string()))?
}
