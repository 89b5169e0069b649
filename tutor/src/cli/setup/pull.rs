//! Downloads a model with a progress bar. See "Pull a Model" in Ollama's `docs/api.md`.

use std::collections::HashMap;
use std::time::Duration;

use lectern_client::Progress;
use lectern_frontend::session::progress::Bar;
use ollama_rs::error::OllamaError;
use tokio::time::timeout;
use tokio_stream::StreamExt as _;

use super::SetupError;
use super::machine::Machine;
use crate::model::client::Client;

/// How long Ollama may stay silent. It reports no progress while it verifies a large file.
const IDLE_TIMEOUT: Duration = Duration::from_mins(10);

/// Downloads a model. Stops as soon as Ollama reports a size that the machine has no room for.
pub(super) async fn pull(client: &Client, model: &str, machine: Machine) -> Result<(), SetupError> {
    let bar = Bar::new(model, false);
    let result = follow(client, model, machine, &bar).await;
    bar.finish();
    result
}

async fn follow(client: &Client, model: &str, machine: Machine, bar: &Bar) -> Result<(), SetupError> {
    let failed = |reason: &str| SetupError::Download {
        model: model.into(),
        reason: lectern_frontend::text::clean(reason.trim()),
    };
    let refused = |error: OllamaError| match error {
        OllamaError::InternalError(error) => failed(&error.message),
        OllamaError::Other(message) => failed(&message),
        error => failed(&error.to_string()),
    };

    let started = timeout(IDLE_TIMEOUT, client.ollama().pull_model_stream(model.into(), false)).await;
    let mut updates = started.map_err(|_| failed("Ollama did not answer"))?.map_err(refused)?;

    // A model has several layers, and each reports its own progress.
    let mut layers = HashMap::new();
    while let Ok(Some(update)) = timeout(IDLE_TIMEOUT, updates.next()).await {
        let update = update.map_err(refused)?;
        if update.message == "success" {
            return Ok(());
        }

        layers.insert(update.digest.clone(), update);
        let bytes_done = layers.values().filter_map(|layer| layer.completed).sum();
        let bytes_total = layers.values().filter_map(|layer| layer.total).sum();
        // A resumed download already has a part of its space.
        let disk = machine.disk.map(|free| free.saturating_add(bytes_done));
        Machine { disk, ..machine }.check(bytes_total)?;
        bar.update(Progress { bytes_done, bytes_total });
    }
    Err(failed("Ollama stopped reporting progress"))
}
