//! The layout, wording and helpers that several features use.

pub mod echoes;
pub mod header;
pub mod keys;
pub mod labels;
pub mod layout;
pub mod piped;
pub mod source;

use lectern_frontend::session::{Error, Result};
use lectern_tui_kit::placeholders::failure_message;
use lectern_tui_kit::remote::Failure;
use lectern_tui_kit::screen::{Cx, Tone};

use crate::app::program::Student;

/// Shows a toast that says what went wrong, and why.
pub fn show_failure(failure: &Failure, outcome: &str, cx: &mut Cx<'_, Student>) {
    cx.toast(Tone::Bad, format!("{outcome}: {}", failure_message(failure)));
}

/// Runs blocking work on another thread.
pub async fn in_background<T: Send + 'static>(work: impl FnOnce() -> Result<T> + Send + 'static) -> Result<T> {
    tokio::task::spawn_blocking(work).await.map_err(|error| Error::internal(error.to_string()))?
}
