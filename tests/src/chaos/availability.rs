//! Measures write availability by tracking the gaps between acknowledged writes.

use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use crate::chaos::check::Nanos;
use crate::chaos::round::lock;

/// The shortest gap between acknowledgements that counts as a pause.
const MIN_PAUSE: Nanos = 50_000_000;
/// How long the cluster may take to recover after a fault has left it without a majority.
const RECOVERY_TIME: Nanos = 3_000_000_000;

/// A period in which no write was acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pause {
    /// How long the pause lasted.
    pub duration: Duration,
    /// When the pause started, relative to the start of the run.
    pub start: Duration,
}

impl Pause {
    fn between((from, to): &(Nanos, Nanos)) -> Self {
        Self { duration: Duration::from_nanos(to - from), start: Duration::from_nanos(*from) }
    }
}

/// Counts acknowledged writes and records the pauses between them.
#[derive(Debug, Default)]
pub struct AvailabilityTracker {
    acknowledged: AtomicU64,
    gaps: Mutex<Gaps>,
}

#[derive(Debug, Default)]
struct Gaps {
    last: Option<Nanos>,
    pauses: Vec<(Nanos, Nanos)>,
    /// The periods in which the cluster had no working majority. Pauses are expected during these periods.
    majority_outages: Vec<(Nanos, Nanos)>,
}

impl AvailabilityTracker {
    /// Records that a write was acknowledged at `now`.
    pub fn record_ack(&self, now: Nanos) {
        self.acknowledged.fetch_add(1, Ordering::Relaxed);
        let mut gaps = lock(&self.gaps);
        let last = gaps.last.unwrap_or(now);
        if now.saturating_sub(last) >= MIN_PAUSE {
            gaps.pauses.push((last, now));
        }
        gaps.last = Some(last.max(now));
    }

    /// Records that a fault left the cluster without a majority between `from` and `to`.
    pub fn record_majority_outage(&self, from: Nanos, to: Nanos) {
        lock(&self.gaps).majority_outages.push((from, to.saturating_add(RECOVERY_TIME)));
    }

    /// Suspends tracking, so that the time until the next acknowledgement doesn't count as a pause.
    pub fn suspend(&self) {
        lock(&self.gaps).last = None;
    }

    /// Returns the number of acknowledged writes.
    pub fn acknowledged(&self) -> u64 {
        self.acknowledged.load(Ordering::Relaxed)
    }

    /// Returns the longest pause overall, and the longest pause while a majority was available.
    pub fn longest(&self) -> (Pause, Pause) {
        let gaps = lock(&self.gaps);
        let overlaps_outage =
            |(from, to): &(Nanos, Nanos)| gaps.majority_outages.iter().any(|(begin, end)| begin < to && from < end);
        let all = gaps.pauses.iter().map(Pause::between).max().unwrap_or_default();
        let with_majority = gaps.pauses.iter().filter(|pause| !overlaps_outage(pause)).map(Pause::between).max();
        (all, with_majority.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Nanos = 1_000_000_000;

    #[test]
    fn tracks_longest_pause_with_and_without_majority() {
        let tracker = AvailabilityTracker::default();
        for at in [0, SECOND, 10 * SECOND, 20 * SECOND, 22 * SECOND] {
            tracker.record_ack(at);
        }
        tracker.record_majority_outage(5 * SECOND, 12 * SECOND);
        let pause =
            |start, duration| Pause { start: Duration::from_secs(start), duration: Duration::from_secs(duration) };
        assert_eq!(tracker.longest(), (pause(10, 10), pause(20, 2)));
        tracker.suspend();
        tracker.record_ack(90 * SECOND);
        assert_eq!(tracker.longest().0, pause(10, 10));
        assert_eq!(tracker.acknowledged(), 6);
    }
}
