//! Limits background work to a number of bytes per second, leaving the disk free for urgent work.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// The maximum idle time that can be saved up for a burst. This compensates for sleeps that last too long because the
/// system's timers are coarse.
const BURST: Duration = Duration::from_millis(50);

/// A bytes-per-second rate limiter. All threads that share one throttle share its rate.
pub(crate) struct Throttle {
    bytes_per_second: u64,
    /// The time at which all bytes charged so far will have been processed, assuming the allowed rate.
    busy_until: Mutex<Instant>,
}

impl Throttle {
    pub(crate) fn new(mib_per_second: u64) -> Self {
        let bytes_per_second = mib_per_second.saturating_mul(1 << 20).max(1);
        Self { bytes_per_second, busy_until: Mutex::new(Instant::now()) }
    }

    pub(crate) fn bytes_per_second(&self) -> u64 {
        self.bytes_per_second
    }

    /// Blocks the thread until the rate limit allows `bytes` more bytes.
    pub(crate) fn acquire(&self, bytes: usize) {
        let pause = self.charge(bytes, Instant::now());
        if !pause.is_zero() {
            std::thread::sleep(pause);
        }
    }

    /// Charges `bytes` against the limit, and returns how long the caller must wait from `now`.
    pub(crate) fn charge(&self, bytes: usize, now: Instant) -> Duration {
        let cost = Duration::from_nanos(
            u64::try_from(bytes as u128 * 1_000_000_000 / u128::from(self.bytes_per_second)).unwrap_or(u64::MAX),
        );
        let mut busy_until = self.busy_until.lock().unwrap_or_else(PoisonError::into_inner);
        let earliest = now.checked_sub(BURST).unwrap_or(now);
        *busy_until = (*busy_until).max(earliest) + cost;
        busy_until.saturating_duration_since(now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn enforces_rate_with_limited_burst() {
        let throttle = Throttle::new(1);
        let start = Instant::now() + Duration::from_secs(1);
        assert_eq!(throttle.charge(1 << 20, start), Duration::from_secs(1).saturating_sub(BURST));
        assert_eq!(throttle.charge(1 << 19, start), Duration::from_millis(1_500).saturating_sub(BURST));
        let later = start + Duration::from_mins(1);
        assert_eq!(throttle.charge(1 << 20, later), Duration::from_secs(1).saturating_sub(BURST));
    }
}
