//! Memory, CPU and file descriptor metrics for this process, under the standard Prometheus names.

use std::fs;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rustix::process::{Resource, getrlimit};
use rustix::time::{ClockId, clock_gettime};

use crate::metrics::Metric;

/// The standard process metrics that every Lectern service exports.
pub const METRICS: [Metric; 5] = [
    Metric::gauge(START_TIME, "When this process started, Unix seconds"),
    Metric::gauge(MEMORY, "Resident memory of this process"),
    Metric::counter(CPU, "Processor time of this process"),
    Metric::gauge(OPEN_FILES, "Files and connections that this process has open"),
    Metric::gauge(MAX_OPEN_FILES, "Files and connections that it may open"),
];

const START_TIME: &str = "process_start_time_seconds";
const MEMORY: &str = "process_resident_memory_bytes";
const CPU: &str = "process_cpu_seconds_total";
const OPEN_FILES: &str = "process_open_fds";
const MAX_OPEN_FILES: &str = "process_max_fds";

pub(crate) fn record_start_time() {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    metrics::gauge!(START_TIME).set(now.as_secs_f64());
}

/// Updates the memory, CPU and file descriptor metrics.
#[allow(clippy::cast_precision_loss)] // Gauges are f64, which is precise enough for these sizes.
pub(crate) fn measure() {
    metrics::gauge!(MEMORY).set(resident_bytes() as f64);
    metrics::counter!(CPU).absolute(cpu_time().as_secs());
    // Don't count the descriptor used to read this directory.
    let open = fs::read_dir("/proc/self/fd").map_or(0, |files| files.count().saturating_sub(1));
    metrics::gauge!(OPEN_FILES).set(open as f64);
    metrics::gauge!(MAX_OPEN_FILES)
        .set(getrlimit(Resource::Nofile).current.map_or(f64::INFINITY, |limit| limit as f64));
}

/// Returns the CPU time that this process has used.
pub fn cpu_time() -> Duration {
    clock_gettime(ClockId::ProcessCPUTime).try_into().unwrap_or_default()
}

/// Returns this process's resident memory in bytes, or 0 if it can't be read from `/proc`.
pub fn resident_bytes() -> u64 {
    let Ok(status) = fs::read_to_string("/proc/self/status") else { return 0 };
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let kibibytes = line.and_then(|line| line.split_whitespace().next()).and_then(|number| number.parse::<u64>().ok());
    kibibytes.unwrap_or(0) * 1024
}
