//! Paces file chunks, so that uploads do not delay other commands.
//!
//! Uploads run at up to `limits.upload_mib_per_second` until another command takes much longer than usual. Then they
//! back off:
//!
//! * Only one full chunk is in flight, so that little data is queued ahead of a command.
//! * A full chunk waits for as long as the previous one took, which leaves the CPUs free half of the time.
//! * The rate is lower, which leaves the disks time for syncs.
//!
//! The backoff fades while commands stay fast.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use lectern_proto::CHUNK_BYTES;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use crate::throttle::Throttle;

/// The maximum total size of chunks that are proposed but not yet applied.
const BYTES_IN_FLIGHT: u32 = 2 << 20;
/// At full backoff, each byte of a chunk counts this many times against `BYTES_IN_FLIGHT`.
const BACKOFF_WEIGHT: u32 = 8;
/// The upload rate at full backoff, which is low enough for a shared disk.
const BACKOFF_MIB_PER_SECOND: u64 = 16;
/// How long uploads take to return to full speed after backing off.
const RECOVERY: Duration = Duration::from_secs(2);
/// A command is slow if it takes more than this many times the usual latency.
const SLOW_FACTOR: u32 = 3;
/// The maximum pause between chunks. If processing a chunk took longer than this, CPU load was not the cause.
const MAX_PAUSE: Duration = Duration::from_millis(100);
/// Shorter pauses are skipped, because tokio's timer would round them up.
const MIN_PAUSE: Duration = Duration::from_millis(1);

/// Decides when a file chunk may be proposed.
pub(super) struct ChunkPace {
    /// Held by the chunk that is next in line, so that waiting chunks don't all wake up together.
    turn: tokio::sync::Mutex<()>,
    in_flight: Arc<Semaphore>,
    /// The configured rate limit.
    cap: Throttle,
    /// The lower rate limit. As the backoff fades, a smaller share of each chunk is charged against it.
    backoff: Throttle,
    latencies: Mutex<Latencies>,
}

#[derive(Default)]
struct Latencies {
    /// A moving average of the latency of other commands. Uploads never raise it.
    usual: Option<Duration>,
    /// When the latest backoff began.
    backoff_at: Option<Instant>,
    last_chunk: Duration,
    last_chunk_ended_at: Option<Instant>,
}

impl ChunkPace {
    pub(super) fn new(max_mib_per_second: u64) -> Self {
        Self {
            turn: tokio::sync::Mutex::default(),
            in_flight: Arc::new(Semaphore::new(BYTES_IN_FLIGHT as usize)),
            cap: Throttle::new(max_mib_per_second),
            backoff: Throttle::new(BACKOFF_MIB_PER_SECOND),
            latencies: Mutex::default(),
        }
    }

    /// Returns how many full-size chunks the rate limits allow per second at full backoff.
    pub(super) fn chunks_per_second(&self) -> usize {
        let rate = self.cap.bytes_per_second().min(self.backoff.bytes_per_second());
        usize::try_from(rate).unwrap_or(usize::MAX) / CHUNK_BYTES
    }

    /// Records the latency of a command other than a chunk.
    pub(super) fn record_command(&self, latency: Duration, now: Instant) {
        let mut latencies = self.latencies();
        let overlaps_upload = self.in_flight.available_permits() < BYTES_IN_FLIGHT as usize
            || latencies.last_chunk_ended_at.is_some_and(|ended_at| now.saturating_duration_since(ended_at) < latency);
        let usual = latencies.usual.unwrap_or(latency);
        if !overlaps_upload || latency <= usual {
            // Clamp outliers, such as the import of a large roster.
            latencies.usual = Some((usual * 7 + latency.min(usual * 2)) / 8);
        } else if latency > usual * SLOW_FACTOR {
            latencies.backoff_at = Some(now);
        }
    }

    /// Records the time between proposing a chunk and applying it.
    pub(super) fn record_chunk(&self, latency: Duration, now: Instant) {
        let mut latencies = self.latencies();
        (latencies.last_chunk, latencies.last_chunk_ended_at) = (latency, Some(now));
    }

    /// Slows uploads down, just as a slow command does.
    pub(super) fn back_off(&self, now: Instant) {
        self.latencies().backoff_at = Some(now);
    }

    /// Waits until a chunk of this size may be proposed. Hold the permit until the proposal ends.
    ///
    /// The chunk only counts against the rate limits after the wait, so a cancelled call does not delay others.
    pub(super) async fn admit(&self, bytes: usize) -> OwnedSemaphorePermit {
        let _turn = self.turn.lock().await;
        let weight = 1 + (BACKOFF_WEIGHT - 1) * self.backoff_percent(Instant::now()) / 100;
        let permits = u32::try_from(bytes).unwrap_or(u32::MAX).saturating_mul(weight).min(BYTES_IN_FLIGHT);
        let permit = self.in_flight.clone().acquire_many_owned(permits).await.expect("the semaphore is never closed");
        let pause = self.pause(bytes, Instant::now());
        if pause >= MIN_PAUSE {
            tokio::time::sleep(pause).await;
        }
        self.charge(bytes, Instant::now());
        permit
    }

    /// Returns how long a chunk of this size must wait. Small chunks wait less, because most source files are small.
    fn pause(&self, bytes: usize, now: Instant) -> Duration {
        let size_percent = u32::try_from(100 * bytes.min(CHUNK_BYTES) / CHUNK_BYTES).unwrap_or(100);
        let pause = self.latencies().last_chunk.min(MAX_PAUSE) * size_percent / 100;
        self.charge(0, now).max(pause * self.backoff_percent(now) / 100)
    }

    /// Charges `bytes` against both rate limits, and returns the longer wait.
    fn charge(&self, bytes: usize, now: Instant) -> Duration {
        let share = bytes / 100 * self.backoff_percent(now) as usize;
        self.cap.charge(bytes, now).max(self.backoff.charge(share, now))
    }

    /// Returns 100 right after a slow command, falling to 0 within `RECOVERY`.
    fn backoff_percent(&self, now: Instant) -> u32 {
        let Some(began) = self.latencies().backoff_at else { return 0 };
        let remaining = RECOVERY.saturating_sub(now.saturating_duration_since(began));
        u32::try_from(100 * remaining.as_millis() / RECOVERY.as_millis()).expect("a percentage fits in 32 bits")
    }

    fn latencies(&self) -> MutexGuard<'_, Latencies> {
        self.latencies.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Poll, Waker};

    use super::*;

    const MS: Duration = Duration::from_millis(1);

    fn try_admit(pace: &ChunkPace, bytes: usize) -> Option<OwnedSemaphorePermit> {
        match pin!(pace.admit(bytes)).poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(permit) => Some(permit),
            Poll::Pending => None,
        }
    }

    /// Returns a pace that has seen a command take `latency` during an upload, where 2 ms is usual. Also returns the
    /// time of that command. It is in the future, so that the backoff doesn't fade while the test runs.
    fn after_command(latency: Duration) -> (ChunkPace, Instant) {
        let (pace, now) = (ChunkPace::new(u64::MAX), Instant::now() + Duration::from_hours(1));
        pace.record_command(2 * MS, now);
        let _uploading = try_admit(&pace, CHUNK_BYTES).unwrap();
        pace.record_command(latency, now);
        (pace, now)
    }

    #[tokio::test]
    async fn uploads_run_at_full_speed_while_commands_are_fast() {
        let (pace, now) = after_command(6 * MS);
        pace.record_chunk(8 * MS, now);
        let permits: Vec<_> = std::iter::from_fn(|| try_admit(&pace, CHUNK_BYTES)).collect();
        assert_eq!(permits.len(), 8);
        assert_eq!(pace.charge(1 << 30, now), Duration::ZERO);
    }

    #[tokio::test]
    async fn slow_command_limits_rate_and_chunks_in_flight() {
        let (pace, now) = after_command(7 * MS);
        let _permit = try_admit(&pace, CHUNK_BYTES).unwrap();
        assert_eq!(pace.in_flight.available_permits(), 0);
        assert!(pace.charge(160 << 20, now) > Duration::from_secs(9));
    }

    #[tokio::test]
    async fn pause_between_chunks_fades_over_time() {
        let (pace, now) = after_command(7 * MS);
        pace.record_chunk(Duration::from_secs(9), now);
        assert_eq!(pace.pause(CHUNK_BYTES, now), MAX_PAUSE);
        pace.record_chunk(8 * MS, now);
        assert_eq!(
            [0, 1, 2].map(|halves| pace.pause(CHUNK_BYTES, now + RECOVERY / 2 * halves)),
            [8 * MS, 4 * MS, Duration::ZERO]
        );
    }

    #[tokio::test]
    async fn slow_command_without_upload_causes_no_backoff() {
        let (pace, now) = after_command(2 * MS);
        pace.record_command(Duration::from_secs(9), now);
        assert_eq!(pace.backoff_percent(now), 0);
        assert!(pace.latencies().usual < Some(3 * MS), "one outlier barely moves the average");
    }

    #[tokio::test]
    async fn command_delayed_by_the_last_chunk_causes_backoff() {
        let (pace, now) = after_command(2 * MS);
        pace.record_chunk(8 * MS, now);
        pace.record_command(9 * MS, now + MS);
        assert_eq!(pace.backoff_percent(now + MS), 100);
    }

    #[tokio::test]
    async fn fast_command_during_upload_lowers_usual_latency() {
        assert!(after_command(MS).0.latencies().usual < Some(2 * MS));
    }

    #[tokio::test]
    async fn small_files_do_not_pause_during_backoff() {
        let (pace, now) = after_command(7 * MS);
        pace.record_chunk(30 * MS, now);
        assert!((0..8).all(|_| try_admit(&pace, 1_000).is_some()));
        assert!(try_admit(&pace, CHUNK_BYTES).is_none());
    }

    #[tokio::test]
    async fn cancelled_chunks_do_not_count_against_cap() {
        const AN_HOUR_OF_BYTES: usize = 3_600 << 20;
        let pace = ChunkPace::new(1);
        assert_eq!(pace.chunks_per_second(), 4);
        assert_eq!([(); 3].map(|()| try_admit(&pace, AN_HOUR_OF_BYTES).is_some()), [true, false, false]);
        assert!(pace.pause(CHUNK_BYTES, Instant::now()) <= Duration::from_hours(1));
    }
}
