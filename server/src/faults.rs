//! Fault injection for tests. A fault is only active if its environment variable is set.
//!
//! A variable holds either the fault's value or `@FILE`, which names a file that holds the value. The file is read on
//! every use, so a test can turn the fault on and off while the node runs.
//!
//! The hooks are in release builds too, so that tests run the same program as users. Anybody who can set these
//! variables could also kill the process.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use lectern_raft::Failpoint;

use crate::fatal;

/// Shifts the system clock by this many milliseconds, to simulate a wrong clock. Negative values shift it back.
pub(crate) static CLOCK_OFFSET_MS: Fault = Fault::new("LECTERN_FAULT_CLOCK_OFFSET_MS");
/// Overrides the kernel's report of whether the clock is synchronised. The value is `yes` or `no`.
pub(crate) static CLOCK_SYNCHRONISED: Fault = Fault::new("LECTERN_FAULT_CLOCK_SYNCHRONISED");
/// With the value `fail`, log syncs fail. With `N` or `N-M`, they are delayed by that many milliseconds to simulate a
/// slow disk. With `hang`, they wait until the value changes.
static LOG_SYNC: Fault = Fault::new("LECTERN_FAULT_LOG_SYNC");
/// If set to any value, the node reports a wrong state hash, as if its state had diverged.
static STATE_HASH: Fault = Fault::new("LECTERN_FAULT_STATE_HASH");

/// Aborts the process when it reaches a failpoint for the N-th time, as if it had been killed there. The value is
/// `POINT` or `POINT:N`, where `POINT` is the code of a [`Failpoint`].
static DIE_AT: Fault = Fault::new("LECTERN_FAULT_DIE_AT");
/// Makes a query panic if its method's name contains this text, and an entry if its bytes do.
static PANIC_AT: Fault = Fault::new("LECTERN_FAULT_PANIC_AT");

/// A fault controlled by one environment variable.
pub(crate) struct Fault {
    variable: &'static str,
    setting: OnceLock<Option<String>>,
}

impl Fault {
    const fn new(variable: &'static str) -> Self {
        Self { variable, setting: OnceLock::new() }
    }

    /// Returns the fault's current value, or `None` if the fault is off.
    pub(crate) fn current(&self) -> Option<String> {
        let setting = self.setting.get_or_init(|| std::env::var(self.variable).ok()).as_ref()?;
        let text = match setting.strip_prefix('@') {
            Some(file) => std::fs::read_to_string(file).unwrap_or_default(),
            None => setting.clone(),
        };
        Some(text.trim().to_owned()).filter(|text| !text.is_empty())
    }

    /// Returns the fault's current value as a number, or `None` if the fault is off or the value is not a number.
    pub(crate) fn number<N: std::str::FromStr>(&self) -> Option<N> {
        self.current()?.parse().ok()
    }
}

/// Injects the `LOG_SYNC` fault before a log sync. Either sleeps, or returns an error that makes the sync fail.
pub(crate) fn before_log_sync() -> Result<(), String> {
    while LOG_SYNC.current().is_some_and(|fault| fault == "hang") {
        std::thread::sleep(Duration::from_millis(20));
    }
    match LOG_SYNC.current() {
        None => Ok(()),
        Some(fault) if fault == "fail" => {
            Err("IO error: While fsync: Input/output error (LECTERN_FAULT_LOG_SYNC)".into())
        }
        Some(fault) => {
            std::thread::sleep(delay(&fault, Instant::now()));
            Ok(())
        }
    }
}

/// Marks that the node has reached a failpoint. Aborts the process if `DIE_AT` selects this point.
pub(crate) fn point(point: Failpoint) {
    static HITS: AtomicU64 = AtomicU64::new(0);
    let Some(setting) = DIE_AT.current() else { return };
    let (code, times) = setting.split_once(':').unwrap_or((&setting, "1"));
    if code == point.code() && HITS.fetch_add(1, Ordering::Relaxed) + 1 >= times.parse().unwrap_or(1) {
        fatal::abort(&format!("it was told to die {} (LECTERN_FAULT_DIE_AT)", point.name()));
    }
}

/// Panics if `subject` contains the text of the `PANIC_AT` fault.
pub(crate) fn panic_at(subject: &[u8]) {
    let Some(text) = PANIC_AT.current() else { return };
    assert!(!subject.windows(text.len()).any(|part| part == text.as_bytes()), "LECTERN_FAULT_PANIC_AT");
}

/// Returns the state hash to report. Flips one bit if the `STATE_HASH` fault is on.
pub(crate) fn reported_hash(mut hash: [u8; 32]) -> [u8; 32] {
    if STATE_HASH.current().is_some() {
        hash[0] ^= 1;
    }
    hash
}

/// Parses a delay in milliseconds. `N` is a fixed delay, and `N-M` is a delay between `N` and `M`. Invalid input gives
/// no delay.
fn delay(fault: &str, now: Instant) -> Duration {
    static START: OnceLock<Instant> = OnceLock::new();
    let (min, max) = fault.split_once('-').unwrap_or((fault, fault));
    let (Ok(min), Ok(max)) = (min.parse::<u64>(), max.parse::<u64>()) else { return Duration::ZERO };
    // The last digits of the clock are random enough to vary a delay.
    let nanos = now.duration_since(*START.get_or_init(|| now)).subsec_nanos();
    Duration::from_millis(min + u64::from(nanos / 1_000) % (max.saturating_sub(min) + 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delay_stays_within_bounds() {
        let now = Instant::now();
        assert_eq!(delay("80", now), Duration::from_millis(80));
        for step in 0..1_000 {
            let delay = delay("50-200", now + Duration::from_micros(step * 7));
            assert!((50..=200).contains(&delay.as_millis()), "{delay:?}");
        }
        assert_eq!(delay("soon", now), Duration::ZERO);
        assert_eq!(delay("9-3", now), Duration::from_millis(9));
    }
}
