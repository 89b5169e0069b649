//! Paces file chunks, so that uploads do not delay other commands.
//!
//! Chunks are limited to `limits.upload_mib_per_second`, so that the database has time to write the chunks to disk.
//!
//! Processing a chunk also keeps every node's CPU busy for milliseconds. So while other commands are being proposed,
//! each chunk is delayed by at least the previous chunk's processing time. This leaves the CPUs free half of the time.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use crate::throttle::Throttle;

/// Chunks are slowed down for this long after a non-chunk command is proposed.
const RECENT_MS: u64 = 250;
/// The maximum pause between chunks. If processing a chunk took longer than this, CPU load was not the cause.
const MAX_PAUSE: Duration = Duration::from_millis(100);

/// Decides how long a file chunk must wait before it is proposed.
pub(super) struct ChunkPace {
    throttle: Throttle,
    /// When the last non-chunk command was proposed, or 0 if there has been none.
    last_command_at_ms: AtomicU64,
    /// How long the last chunk took, in microseconds.
    last_chunk_us: AtomicU64,
}

impl ChunkPace {
    pub(super) fn new(mib_per_second: u64) -> Self {
        Self {
            throttle: Throttle::new(mib_per_second),
            last_command_at_ms: AtomicU64::new(0),
            last_chunk_us: AtomicU64::new(0),
        }
    }

    /// Returns how many full-size chunks the rate limit allows per second.
    pub(super) fn chunks_per_second(&self) -> usize {
        usize::try_from(self.throttle.bytes_per_second()).unwrap_or(usize::MAX) / lectern_proto::CHUNK_BYTES
    }

    /// Records that a non-chunk command was proposed. `now_ms` must come from a monotonic clock.
    pub(super) fn record_command(&self, now_ms: u64) {
        self.last_command_at_ms.store(now_ms.max(1), Ordering::Relaxed);
    }

    /// Records the time between proposing a chunk and applying it.
    pub(super) fn took(&self, took: Duration) {
        self.last_chunk_us.store(u64::try_from(took.as_micros()).unwrap_or(u64::MAX), Ordering::Relaxed);
    }

    /// Waits until a chunk of this size may be proposed. The chunk only counts against the rate limit after the wait,
    /// so a cancelled call does not delay others.
    pub(super) async fn wait(&self, bytes: usize, now_ms: u64) {
        let pause = self.throttle.charge(0, Instant::now()).max(self.pause_for_others(now_ms));
        if !pause.is_zero() {
            tokio::time::sleep(pause).await;
        }
        self.throttle.charge(bytes, Instant::now());
    }

    fn pause_for_others(&self, now_ms: u64) -> Duration {
        let last_command_at_ms = self.last_command_at_ms.load(Ordering::Relaxed);
        let is_alone = last_command_at_ms == 0 || now_ms.saturating_sub(last_command_at_ms) > RECENT_MS;
        let took = Duration::from_micros(self.last_chunk_us.load(Ordering::Relaxed));
        if is_alone { Duration::ZERO } else { took.min(MAX_PAUSE) }
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Waker};

    use super::*;

    #[test]
    fn chunks_pause_briefly_after_recent_commands() {
        let pace = ChunkPace::new(16);
        assert_eq!(pace.chunks_per_second(), 64);
        pace.took(Duration::from_millis(7));
        assert_eq!(pace.pause_for_others(0), Duration::ZERO, "there was no other command");
        pace.record_command(1_000);
        assert_eq!(pace.pause_for_others(1_000), Duration::from_millis(7));
        assert_eq!(pace.pause_for_others(1_000 + RECENT_MS), Duration::from_millis(7));
        assert_eq!(pace.pause_for_others(1_001 + RECENT_MS), Duration::ZERO);
        pace.took(Duration::from_secs(9));
        assert_eq!(pace.pause_for_others(1_000), MAX_PAUSE);
    }

    #[tokio::test]
    async fn cancelled_chunks_do_not_count_against_rate_limit() {
        const AN_HOUR_OF_BYTES: usize = 3_600 << 20;
        let pace = ChunkPace::new(1);
        let passes_at_once =
            || pin!(pace.wait(AN_HOUR_OF_BYTES, 0)).poll(&mut Context::from_waker(Waker::noop())).is_ready();
        assert!(passes_at_once());
        assert!(!passes_at_once() && !passes_at_once());
        assert!(pace.throttle.charge(0, Instant::now()) <= Duration::from_hours(1));
    }
}
