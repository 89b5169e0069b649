//! Measures the host machine: disk performance, and the CPU, memory and I/O used by processes.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;
use std::process::Command;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::stats::Stats;

const MIB: usize = 1 << 20;
/// The size of each synced write, roughly one batch of small commands.
const SYNCED_BYTES: usize = 4 * 1024;
/// The unit of CPU time in /proc. It is the same on all current Linux architectures.
const TICKS_PER_SECOND: f64 = 100.0;
const SYNCS: usize = 200;
/// The delay between syncs. The delay is long enough that the syncs put no real load on the disk.
const SYNC_INTERVAL: Duration = Duration::from_millis(20);
/// The disk counts as idle once no sync has been slow for this long.
const IDLE_PERIOD: Duration = Duration::from_secs(3);
const SLOW_SYNC: Duration = Duration::from_millis(10);
const MAX_WAIT_FOR_IDLE: Duration = Duration::from_secs(30);
/// The amount of data that the sequential write test writes. It is large enough to overflow the disk's own cache.
const SEQUENTIAL_MIB: usize = 256;

fn timed_sync(file: &mut File) -> io::Result<Duration> {
    let began = Instant::now();
    file.write_all(&[7; SYNCED_BYTES])?;
    file.sync_data()?;
    Ok(began.elapsed())
}

/// Measures how long the disk takes to append 4 KiB and sync it.
pub fn sync_latency(dir: &Path) -> io::Result<Stats> {
    let mut file = File::create(dir.join("syncs"))?;
    let mut stats = Stats::default();
    let began = Instant::now();
    for _ in 0..SYNCS {
        stats.record_latency(timed_sync(&mut file)?);
    }
    stats.add_time(began.elapsed(), &[]);
    fs::remove_file(dir.join("syncs"))?;
    Ok(stats)
}

/// Waits until syncs have been fast for a while, or gives up after `MAX_WAIT_FOR_IDLE`.
///
/// A disk stays busy after a large file is written or deleted. A baseline measured during that time would be too slow,
/// making the results look better than they are.
pub fn await_idle_disk(dir: &Path) -> io::Result<()> {
    rustix::fs::sync();
    let mut file = File::create(dir.join("syncs"))?;
    let began = Instant::now();
    let mut idle_since = began;
    while idle_since.elapsed() < IDLE_PERIOD && began.elapsed() < MAX_WAIT_FOR_IDLE {
        if timed_sync(&mut file)? > SLOW_SYNC {
            idle_since = Instant::now();
        }
        std::thread::sleep(SYNC_INTERVAL);
    }
    fs::remove_file(dir.join("syncs"))
}

/// Repeatedly syncs a small block in the background while a benchmark runs. The measured latencies are a lower bound
/// for any system that uses the same disk.
pub struct DiskWatch {
    stop: Arc<AtomicBool>,
    thread: JoinHandle<io::Result<Stats>>,
}

impl DiskWatch {
    /// Starts syncing a file in `dir` on a background thread.
    pub fn start(dir: &Path) -> Self {
        let (stop, path) = (Arc::new(AtomicBool::new(false)), dir.join("syncs"));
        let thread = std::thread::spawn({
            let stop = stop.clone();
            move || sync_until(&stop, &path)
        });
        Self { stop, thread }
    }

    /// Stops the thread and returns the sync latencies.
    pub fn finish(self) -> io::Result<Stats> {
        self.stop.store(true, Ordering::Relaxed);
        self.thread.join().unwrap_or_else(|_| Err(io::Error::other("the disk was not watched")))
    }
}

fn sync_until(stop: &AtomicBool, path: &Path) -> io::Result<Stats> {
    let mut file = File::create(path)?;
    let mut stats = Stats::default();
    while !stop.load(Ordering::Relaxed) {
        stats.record_latency(timed_sync(&mut file)?);
        std::thread::sleep(SYNC_INTERVAL);
    }
    fs::remove_file(path)?;
    Ok(stats)
}

/// Measures the disk's sequential write rate in bytes per second, including a final sync.
#[allow(clippy::cast_precision_loss, reason = "the value is only displayed")]
pub fn sequential_rate(dir: &Path) -> io::Result<f64> {
    let mut file = File::create(dir.join("sequence"))?;
    let block: Vec<u8> = (0..MIB).map(|at| u8::try_from(at * 31 % 251).unwrap_or_default()).collect();
    let began = Instant::now();
    for _ in 0..SEQUENTIAL_MIB {
        file.write_all(&block)?;
    }
    file.sync_data()?;
    let rate = (SEQUENTIAL_MIB * MIB) as f64 / began.elapsed().as_secs_f64();
    fs::remove_file(dir.join("sequence"))?;
    Ok(rate)
}

/// Returns the CPU seconds that a process has used, or 0 if it has exited.
pub fn cpu_seconds(process: u32) -> f64 {
    stat_seconds(process, 14)
}

/// Returns the CPU seconds of the children that a process has waited for.
pub fn children_cpu_seconds(process: u32) -> f64 {
    stat_seconds(process, 16)
}

/// Adds the user time in a field of `/proc/PID/stat` to the system time in the next.
#[allow(clippy::cast_precision_loss, reason = "ticks of a process are far below 2^52")]
fn stat_seconds(process: u32, user_field: usize) -> f64 {
    let stat = fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
    // The process name is in parentheses and may contain spaces, so skip past the name. Field 3 follows it.
    let after = stat.rsplit_once(')').map_or("", |(_, after)| after);
    let ticks: u64 =
        after.split_whitespace().skip(user_field - 3).take(2).filter_map(|field| field.parse::<u64>().ok()).sum();
    ticks as f64 / TICKS_PER_SECOND
}

/// Returns how often a process's living threads have gone to sleep.
#[allow(clippy::cast_precision_loss, reason = "the count is far below 2^52")]
pub fn wake_ups(process: u32) -> f64 {
    let threads = fs::read_dir(format!("/proc/{process}/task")).into_iter().flatten().flatten();
    let count =
        |thread: fs::DirEntry| field(&format!("{}/status", thread.path().display()), "voluntary_ctxt_switches:");
    threads.map(count).sum::<u64>() as f64
}

/// Confines this process, and those that it starts from now on, to a list of cores such as `0-3,6`.
pub fn move_to_cores(cores: &str) -> io::Result<()> {
    let process = std::process::id().to_string();
    let output = Command::new("taskset").args(["--all-tasks", "--cpu-list", "--pid", cores, &process]).output()?;
    if !output.status.success() {
        return Err(io::Error::other(String::from_utf8_lossy(&output.stderr).trim().to_owned()));
    }
    Ok(())
}

/// Returns a process's resident memory in bytes, or 0 if it has exited.
pub fn resident_bytes(process: u32) -> u64 {
    field(&format!("/proc/{process}/status"), "VmRSS:") * 1024
}

/// Returns the resident memory that a process has allocated itself (not backed by files), in bytes.
pub fn anonymous_bytes(process: u32) -> u64 {
    field(&format!("/proc/{process}/status"), "RssAnon:") * 1024
}

/// Returns a process's file-backed resident memory in bytes: its executable, libraries and mapped data.
pub fn mapped_bytes(process: u32) -> u64 {
    field(&format!("/proc/{process}/status"), "RssFile:") * 1024
}

/// Raises this process's limit on open files as far as possible. Fails if that is less than `needed`.
pub fn allow_open_files(needed: u64) -> io::Result<()> {
    let maximum = getrlimit(Resource::Nofile).maximum;
    if maximum.is_some_and(|maximum| maximum < needed) {
        return Err(io::Error::other(format!("this needs {needed} open files; raise `ulimit -Hn`")));
    }
    Ok(setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum })?)
}

/// Returns the machine's available memory in bytes.
pub fn available_bytes() -> u64 {
    field("/proc/meminfo", "MemAvailable:") * 1024
}

/// Returns the bytes that a process has written to disk, or 0 if it has exited.
pub fn written_bytes(process: u32) -> u64 {
    field(&format!("/proc/{process}/io"), "write_bytes:")
}

/// Returns how many TCP connections this machine has begun to open since it started.
pub fn opened_connections() -> u64 {
    let text = fs::read_to_string("/proc/net/snmp").unwrap_or_default();
    let mut lines = text.lines().filter(|line| line.starts_with("Tcp:")).map(str::split_whitespace);
    let (Some(names), Some(values)) = (lines.next(), lines.next()) else { return 0 };
    names.zip(values).find(|(name, _)| *name == "ActiveOpens").and_then(|(_, value)| value.parse().ok()).unwrap_or(0)
}

fn field(path: &str, name: &str) -> u64 {
    let text = fs::read_to_string(path).unwrap_or_default();
    let line = text.lines().find_map(|line| line.strip_prefix(name));
    line.and_then(|rest| rest.split_whitespace().next()?.parse().ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A process that doesn't exist reports zero usage.
    #[test]
    #[cfg_attr(not(target_os = "linux"), ignore = "needs /proc")]
    fn reads_process_resource_usage() {
        let this = std::process::id();
        assert!(resident_bytes(this) > 100_000);
        assert!(anonymous_bytes(this) > 0 && mapped_bytes(this) > 0);
        assert!(available_bytes() > 0);
        let before = cpu_seconds(this);
        let mut sum = 0_u64;
        while cpu_seconds(this) <= before {
            sum = std::hint::black_box(sum.wrapping_add(1));
        }
        assert_eq!((resident_bytes(u32::MAX), written_bytes(u32::MAX)), (0, 0));
        assert!(cpu_seconds(u32::MAX).abs() < f64::EPSILON);
    }
}
