//! Reloads the certificates when a file changes or on SIGHUP.

use std::os::unix::fs::MetadataExt as _;
use std::time::Duration;

use lectern_tls::{MaterialError, Paths};
use tokio::signal::unix::Signal;
use tokio::time::{Instant, MissedTickBehavior};

use super::{Tls, expiry};

/// The interval at which files are checked for changes.
const POLL_INTERVAL: Duration = Duration::from_secs(1);
const WARN_INTERVAL: Duration = Duration::from_hours(24);

/// Identifies a version of a file: modification time (seconds, nanoseconds), size and inode. `None` if the metadata
/// can't be read.
type Version = Option<(i64, i64, u64, u64)>;

/// Reloads changed certificates and logs expiry warnings. Runs until the process exits.
pub(crate) async fn watch_certificates(tls: Tls, mut hangup: Signal) {
    let mut ticks = tokio::time::interval(POLL_INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut last_versions = file_versions(tls.0.paths.clone()).await;
    let mut last_error: Option<MaterialError> = None;
    let mut warned: Option<Instant> = None;
    loop {
        if warned.is_none_or(|at| at.elapsed() >= WARN_INTERVAL) {
            warned = Some(Instant::now());
            expiry::warn(&tls);
        }
        let forced = tokio::select! {
            _ = ticks.tick() => false,
            _ = hangup.recv() => true,
        };
        let versions = file_versions(tls.0.paths.clone()).await;
        // The files are replaced one at a time and may not match yet, so keep retrying after a failed reload.
        if !forced && versions == last_versions && last_error.is_none() {
            continue;
        }
        last_versions = versions;
        let reloading = tls.clone();
        let reloaded = tokio::task::spawn_blocking(move || reloading.reload()).await;
        match reloaded.unwrap_or_else(|panic| std::panic::resume_unwind(panic.into_panic())) {
            Ok(()) => {
                tracing::info!("reloaded the certificates; new connections use them");
                metrics::counter!("lectern_tls_reloads_total", "result" => "ok").increment(1);
                last_error = None;
                warned = None;
            }
            Err(error) if forced || last_error.as_ref() != Some(&error) => {
                tracing::warn!(%error, "cannot reload the certificates; the earlier ones stay in use");
                metrics::counter!("lectern_tls_reloads_total", "result" => "failed").increment(1);
                last_error = Some(error);
            }
            Err(_) => {}
        }
    }
}

async fn file_versions(paths: Paths) -> Vec<Version> {
    let task = tokio::task::spawn_blocking(move || {
        let version = |path| {
            let found = std::fs::metadata(path).ok()?;
            Some((found.mtime(), found.mtime_nsec(), found.size(), found.ino()))
        };
        let files = [&paths.certificate, &paths.key].into_iter().chain(&paths.authorities);
        files.map(version).collect()
    });
    task.await.unwrap_or_default()
}
