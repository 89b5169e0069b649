//! The machine beside the measurements: its disk, and what processes take of it.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use crate::figures::Figures;

const MIB: usize = 1 << 20;
/// Of each write that is synced: about a group of small commands.
const SYNCED_BYTES: usize = 4 * 1024;
/// The unit in which /proc counts, the same on every architecture of Linux today.
const TICKS_PER_SECOND: f64 = 100.0;
const SYNCS: usize = 200;
/// Few enough that they are no load.
const BETWEEN_SYNCS: Duration = Duration::from_millis(20);
/// A disk is calm when no sync was slow for this long.
const CALM_FOR: Duration = Duration::from_secs(3);
const SLOW_SYNC: Duration = Duration::from_millis(10);
const MAX_WAIT_FOR_CALM: Duration = Duration::from_secs(30);
/// Enough to outlast caches of the disk's own.
const SEQUENTIAL_MIB: usize = 256;

fn timed_sync(file: &mut File) -> io::Result<Duration> {
    let began = Instant::now();
    file.write_all(&[7; SYNCED_BYTES])?;
    file.sync_data()?;
    Ok(began.elapsed())
}

/// Returns how long the disk takes to append 4 KiB and make them durable.
pub fn sync_latency(dir: &Path) -> io::Result<Figures> {
    let mut file = File::create(dir.join("syncs"))?;
    let mut figures = Figures::default();
    let began = Instant::now();
    for _ in 0..SYNCS {
        figures.answered(timed_sync(&mut file)?);
    }
    figures.passed(began.elapsed(), &[]);
    fs::remove_file(dir.join("syncs"))?;
    Ok(figures)
}

/// Waits until syncs have been quick for a while. A disk goes on working after a large file was written or deleted, and a baseline
/// taken meanwhile would flatter whatever is compared with it. A disk that is never calm is measured as it is.
pub fn await_calm_disk(dir: &Path) -> io::Result<()> {
    rustix::fs::sync();
    let mut file = File::create(dir.join("syncs"))?;
    let began = Instant::now();
    let mut calm_since = began;
    while calm_since.elapsed() < CALM_FOR && began.elapsed() < MAX_WAIT_FOR_CALM {
        if timed_sync(&mut file)? > SLOW_SYNC {
            calm_since = Instant::now();
        }
        std::thread::sleep(BETWEEN_SYNCS);
    }
    fs::remove_file(dir.join("syncs"))
}

/// Syncs such a block again and again, beside what else the disk has to do: no system there is faster.
pub struct DiskWatch {
    over: Arc<AtomicBool>,
    watching: JoinHandle<io::Result<Figures>>,
}

impl DiskWatch {
    /// Begins in that folder.
    pub fn start(dir: &Path) -> Self {
        let (over, path) = (Arc::new(AtomicBool::new(false)), dir.join("syncs"));
        let watching = std::thread::spawn({
            let over = over.clone();
            move || sync_until(&over, &path)
        });
        Self { over, watching }
    }

    /// Ends; how long the syncs took.
    pub fn finish(self) -> io::Result<Figures> {
        self.over.store(true, Ordering::Relaxed);
        self.watching.join().unwrap_or_else(|_| Err(io::Error::other("the disk was not watched")))
    }
}

fn sync_until(over: &AtomicBool, path: &Path) -> io::Result<Figures> {
    let mut file = File::create(path)?;
    let mut figures = Figures::default();
    while !over.load(Ordering::Relaxed) {
        figures.answered(timed_sync(&mut file)?);
        std::thread::sleep(BETWEEN_SYNCS);
    }
    fs::remove_file(path)?;
    Ok(figures)
}

/// Bytes a second that the disk takes one after the other, durable at the end.
#[allow(clippy::cast_precision_loss, reason = "for people")]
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

/// Seconds of processor that a process has taken; 0 for one that is gone.
#[allow(clippy::cast_precision_loss, reason = "ticks of a process are far below 2^52")]
pub fn cpu_seconds(process: u32) -> f64 {
    let stat = fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
    // The name, in parentheses, may hold spaces. User and system time are the 14th and 15th field, 12 and 13 after the name.
    let after = stat.rsplit_once(')').map_or("", |(_, after)| after);
    let ticks: u64 = after.split_whitespace().skip(11).take(2).filter_map(|field| field.parse::<u64>().ok()).sum();
    ticks as f64 / TICKS_PER_SECOND
}

/// Bytes of memory that a process has resident; 0 for one that is gone.
pub fn resident_bytes(process: u32) -> u64 {
    field(&format!("/proc/{process}/status"), "VmRSS:") * 1024
}

/// Returns what of it is in no file: the process has allocated it.
pub fn anonymous_bytes(process: u32) -> u64 {
    field(&format!("/proc/{process}/status"), "RssAnon:") * 1024
}

/// Returns what of it are pages of files: the program, its libraries, and the data that it maps.
pub fn mapped_bytes(process: u32) -> u64 {
    field(&format!("/proc/{process}/status"), "RssFile:") * 1024
}

/// Memory that processes can have yet.
pub fn available_bytes() -> u64 {
    field("/proc/meminfo", "MemAvailable:") * 1024
}

/// Bytes that a process has given to the disk; 0 for one that is gone.
pub fn written_bytes(process: u32) -> u64 {
    field(&format!("/proc/{process}/io"), "write_bytes:")
}

fn field(path: &str, name: &str) -> u64 {
    let text = fs::read_to_string(path).unwrap_or_default();
    let line = text.lines().find_map(|line| line.strip_prefix(name));
    line.and_then(|rest| rest.split_whitespace().next()?.parse().ok()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_this_process_takes_can_be_read_and_what_is_gone_takes_nothing() {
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
