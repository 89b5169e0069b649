//! Pacing of file chunks, so that uploads delay nobody else.
//!
//! Chunks arrive no faster than `limits.upload_mib_per_second`, which leaves the database time to write them to its files.
//!
//! A chunk also keeps the processors of all nodes busy for milliseconds. So while other commands are being proposed, the next chunk
//! waits at least as long as the last one took, and the processors are free half of the time.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use crate::throttle::Throttle;

/// Chunks make room for other commands for this long after the last one.
const RECENT_MS: u64 = 250;
/// A longer time was not spent waiting for a processor.
const LONGEST_PAUSE: Duration = Duration::from_millis(100);

/// See the module.
pub(super) struct ChunkPace {
    throttle: Throttle,
    /// When the last command without a chunk was proposed.
    other_at_ms: AtomicU64,
    /// How long the last chunk took, in microseconds.
    took_us: AtomicU64,
}

impl ChunkPace {
    pub(super) fn new(mib_per_second: u64) -> Self {
        Self { throttle: Throttle::new(mib_per_second), other_at_ms: AtomicU64::new(0), took_us: AtomicU64::new(0) }
    }

    /// Returns how many whole chunks pass in a second.
    pub(super) fn chunks_per_second(&self) -> usize {
        usize::try_from(self.throttle.bytes_per_second()).unwrap_or(usize::MAX) / lectern_proto::CHUNK_BYTES
    }

    /// A command without a chunk is proposed, at this time of a clock that only goes forward.
    pub(super) fn other(&self, now_ms: u64) {
        self.other_at_ms.store(now_ms.max(1), Ordering::Relaxed);
    }

    /// A chunk was applied so long after it was proposed.
    pub(super) fn took(&self, took: Duration) {
        self.took_us.store(u64::try_from(took.as_micros()).unwrap_or(u64::MAX), Ordering::Relaxed);
    }

    /// Waits until a chunk of this size may be proposed. It counts only after the wait, so callers who give up delay nobody.
    pub(super) async fn wait(&self, bytes: usize, now_ms: u64) {
        let pause = self.throttle.charge(0, Instant::now()).max(self.pause_for_others(now_ms));
        if !pause.is_zero() {
            tokio::time::sleep(pause).await;
        }
        self.throttle.charge(bytes, Instant::now());
    }

    fn pause_for_others(&self, now_ms: u64) -> Duration {
        let other_at_ms = self.other_at_ms.load(Ordering::Relaxed);
        let is_alone = other_at_ms == 0 || now_ms.saturating_sub(other_at_ms) > RECENT_MS;
        let took = Duration::from_micros(self.took_us.load(Ordering::Relaxed));
        if is_alone { Duration::ZERO } else { took.min(LONGEST_PAUSE) }
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Waker};

    use super::*;

    #[test]
    fn chunks_leave_the_processors_only_to_recent_commands_and_never_for_long() {
        let pace = ChunkPace::new(16);
        assert_eq!(pace.chunks_per_second(), 64);
        pace.took(Duration::from_millis(7));
        assert_eq!(pace.pause_for_others(0), Duration::ZERO, "there was no other command");
        pace.other(1_000);
        assert_eq!(pace.pause_for_others(1_000), Duration::from_millis(7));
        assert_eq!(pace.pause_for_others(1_000 + RECENT_MS), Duration::from_millis(7));
        assert_eq!(pace.pause_for_others(1_001 + RECENT_MS), Duration::ZERO);
        pace.took(Duration::from_secs(9));
        assert_eq!(pace.pause_for_others(1_000), LONGEST_PAUSE);
    }

    #[tokio::test]
    async fn a_chunk_waits_for_those_before_it_but_not_for_abandoned_ones() {
        const AN_HOUR_OF_BYTES: usize = 3_600 << 20;
        let pace = ChunkPace::new(1);
        let passes_at_once =
            || pin!(pace.wait(AN_HOUR_OF_BYTES, 0)).poll(&mut Context::from_waker(Waker::noop())).is_ready();
        assert!(passes_at_once());
        assert!(!passes_at_once() && !passes_at_once());
        assert!(pace.throttle.charge(0, Instant::now()) <= Duration::from_hours(1));
    }
}
