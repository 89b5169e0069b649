//! The runner's Prometheus metrics, served at `metrics_listen`. They are documented in docs/operating/runners.md.

use std::net::SocketAddr;
use std::time::Duration;

use lectern_base::metrics::{Exporter, Metric, register};
use lectern_frontend::session::{Error, Result};
use tokio::net::TcpListener;
use tokio_stream::wrappers::TcpListenerStream;

use super::worker::Verdict;

/// Histogram buckets for check durations, in seconds.
const DURATION_BUCKETS: &[f64] = &[0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0, 60.0, 180.0, 600.0];

/// The runner's metrics, in addition to the process metrics in [`lectern_base::metrics::OF_PROCESS`].
pub const METRICS: &[Metric] = &[
    Metric::gauge("lectern_build_info", "1, with the version of this program").labelled(),
    Metric::counter("lectern_runner_checks_total", "Test runs, by outcome").labelled(),
    Metric::gauge("lectern_runner_checks_running", "Test runs in progress"),
    Metric::gauge("lectern_runner_paused", "1 while this runner pauses because it fails its self-test"),
    Metric::histogram("lectern_runner_check_seconds", "Time to test one submission"),
];

/// Serves the metrics at `/metrics` on the given address. Must be called inside the Tokio runtime, and only once per
/// process.
pub async fn serve(address: SocketAddr) -> Result<()> {
    let serve_error = |reason: String| Error::environment(format!("metrics cannot be served at {address}: {reason}"));
    let listener = TcpListener::bind(address).await.map_err(|error| serve_error(error.to_string()))?;
    let local = listener.local_addr().map_err(|error| serve_error(error.to_string()))?;
    let exporter =
        Exporter::install(&[("_seconds", DURATION_BUCKETS)]).map_err(|error| serve_error(error.to_string()))?;
    register(METRICS);
    metrics::gauge!("lectern_build_info", "version" => env!("CARGO_PKG_VERSION")).set(1.0);
    for outcome in Verdict::OUTCOMES {
        metrics::counter!("lectern_runner_checks_total", "outcome" => outcome).increment(0);
    }
    exporter.serve(TcpListenerStream::new(listener));
    tracing::info!("metrics are at http://{local}/metrics");
    Ok(())
}

/// Records a finished check's outcome and duration.
pub fn record_check(verdict: &Verdict, duration: Duration) {
    metrics::counter!("lectern_runner_checks_total", "outcome" => verdict.outcome()).increment(1);
    metrics::histogram!("lectern_runner_check_seconds").record(duration);
}

/// Sets the gauge that shows whether the runner is paused.
pub fn set_paused(is_paused: bool) {
    metrics::gauge!("lectern_runner_paused").set(f64::from(u8::from(is_paused)));
}

/// A guard that counts a check as running until it is dropped.
pub struct RunningGuard(());

impl RunningGuard {
    /// Increments the gauge of running checks.
    pub fn begin() -> Self {
        metrics::gauge!("lectern_runner_checks_running").increment(1.0);
        Self(())
    }
}

impl Drop for RunningGuard {
    fn drop(&mut self) {
        metrics::gauge!("lectern_runner_checks_running").decrement(1.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn manual_documents_all_metrics() {
        let manual = include_str!("../../../docs/operating/runners.md");
        for metric in METRICS.iter().filter(|metric| metric.name.starts_with("lectern_runner_")) {
            assert!(manual.contains(metric.name), "{}", metric.name);
        }
    }
}
