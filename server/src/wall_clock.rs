//! This node's two clocks: the stamping clock, which timestamps commands, and the system clock.
//!
//! The stamping clock starts at the system time and then advances with a monotonic clock, so it never jumps by itself.
//! The system clock can step (jump) at any moment. A step only affects timestamps after the replica has compared the
//! new time with the peers' clocks and has decided to move the stamping clock. The monotonic clock keeps counting while
//! the machine sleeps.
//!
//! All machines can have the same wrong time, for example if they follow the same time server or are resumed by the
//! same host. Cluster time never runs backwards, so a wrong step forward couldn't simply be undone. A large step is
//! therefore hidden from the replica and the peers until the new time has persisted for a while. See `SystemClock`.
//!
//! Tests can shift the system clock: see `faults.rs`.

use std::sync::atomic::{AtomicBool, AtomicI64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use rustix::time::{ClockId, clock_gettime};

use lectern_raft::Trust;

use crate::{clock_source, faults};

/// Two clock readings count as simultaneous if they are at most this far apart.
const MAX_READ_GAP: Duration = Duration::from_millis(2);
/// How many times to try for simultaneous readings. On a very busy machine, the last attempt is used anyway.
const MAX_READ_ATTEMPTS: u32 = 8;
/// The largest step of the system clock that is accepted immediately.
pub(crate) const SMALL_STEP_MS: u64 = 5 * 60 * 1_000;
/// How long a large step of the system clock must last before it is accepted.
///
/// A process that has been running for less than this time accepts any step immediately, because a machine without a
/// clock battery only gets the right time once it reaches the network.
const STEP_PROBATION_MS: i64 = 10 * 60 * 1_000;

/// A monotonic clock that can't be set and keeps counting while the machine sleeps.
#[cfg(target_os = "linux")]
const STEADY: ClockId = ClockId::Boottime;
#[cfg(not(target_os = "linux"))]
const STEADY: ClockId = ClockId::Monotonic;

/// The stamping clock, together with the accepted time of the system clock.
#[derive(Debug)]
pub(crate) struct WallClock {
    /// The monotonic clock's reading when this clock was created.
    origin: Duration,
    /// The stamping clock's time at `origin`, in Unix milliseconds.
    origin_ms: AtomicI64,
    system: Mutex<SystemClock>,
    /// True if the stamping clock has not jumped since the last time it was close to cluster time.
    is_continuous: AtomicBool,
    /// True if the stamping clock has jumped since the replica last checked it.
    needs_check: AtomicBool,
    /// True if the operator declared that the system clock is correct, even though it may not follow a time server.
    is_trusted: bool,
}

impl WallClock {
    /// Creates a stamping clock that starts at the system time. `is_trusted` means that the operator declared the
    /// system clock correct.
    pub(crate) fn new(is_trusted: bool) -> Self {
        let origin_ms = system_ms();
        Self {
            origin: steady(),
            origin_ms: AtomicI64::new(origin_ms),
            system: Mutex::new(SystemClock { origin_ms, pending_step: None }),
            is_continuous: AtomicBool::new(false),
            needs_check: AtomicBool::new(false),
            is_trusted,
        }
    }

    /// Returns the stamping clock's time in Unix milliseconds.
    pub(crate) fn now_ms(&self) -> i64 {
        self.origin_ms.load(Ordering::Acquire).saturating_add(self.ms_since_origin(steady()))
    }

    /// Returns how far the system clock is ahead of the stamping clock, ignoring a step that is not accepted yet.
    pub(crate) fn system_ahead_ms(&self) -> i64 {
        self.system_origin_ms().saturating_sub(self.origin_ms.load(Ordering::Acquire))
    }

    /// Returns the system time in Unix milliseconds, ignoring a step that is not accepted yet. This is the time
    /// reported to peers.
    pub(crate) fn system_ms(&self) -> i64 {
        self.system_origin_ms().saturating_add(self.ms_since_origin(steady()))
    }

    /// Records that a peer's clock is `by_ms` ahead of the stamping clock. A pending step of the system clock is
    /// accepted if the peer's clock agrees with the new time.
    pub(crate) fn observe_peer_offset(&self, by_ms: i64) {
        let origin_ms = self.origin_ms.load(Ordering::Acquire).saturating_add(by_ms);
        self.system().compare(origin_ms);
    }

    /// Returns a warning for the operator if the system clock made a step that is not accepted yet.
    pub(crate) fn notice(&self) -> Option<String> {
        self.system().notice()
    }

    /// Returns how far the system clock can be trusted, given its offset from the stamping clock.
    pub(crate) fn trust(&self, system_ahead_ms: i64) -> Trust {
        if self.is_continuous.load(Ordering::Acquire) && system_ahead_ms.unsigned_abs() <= SMALL_STEP_MS {
            Trust::Continuous
        } else if self.is_trusted || clock_source::is_synchronised() {
            Trust::Synchronised
        } else {
            Trust::Unknown
        }
    }

    /// Updates `is_continuous` by comparing the stamping clock with the cluster time `state_ms`.
    ///
    /// The flag is set when the clock is close to cluster time, and stays set if cluster time then stands still. The
    /// flag is cleared if the clock falls behind cluster time, or if cluster time was reset (`was_reset`) to a value
    /// far from the clock.
    pub(crate) fn observe_cluster_time(&self, state_ms: i64, was_reset: bool) {
        let now_ms = self.now_ms();
        if state_ms == 0 || is_near(state_ms, now_ms) {
            self.is_continuous.store(true, Ordering::Release);
        } else if was_reset || state_ms > now_ms {
            self.is_continuous.store(false, Ordering::Release);
        }
    }

    /// Records that the replica has checked the stamping clock since its last jump.
    pub(crate) fn mark_checked(&self) {
        self.needs_check.store(false, Ordering::Release);
    }

    /// Returns true if the stamping clock has jumped and the replica has not checked the clock since.
    pub(crate) fn needs_check(&self) -> bool {
        self.needs_check.load(Ordering::Acquire)
    }

    /// Moves the stamping clock by `by_ms`, an amount chosen by the replica. A large move sets `needs_check` first, so
    /// that any thread that reads the new time also sees the flag.
    pub(crate) fn shift(&self, by_ms: i64) {
        if by_ms.unsigned_abs() > SMALL_STEP_MS {
            self.needs_check.store(true, Ordering::Release);
            self.is_continuous.store(false, Ordering::Release);
        }
        let _before = self
            .origin_ms
            .try_update(Ordering::AcqRel, Ordering::Acquire, |origin_ms| Some(origin_ms.saturating_add(by_ms)));
    }

    /// Returns the monotonic milliseconds since this clock was created.
    pub(crate) fn monotonic_ms(&self) -> u64 {
        self.ms_since_origin(steady()).unsigned_abs()
    }

    fn system_origin_ms(&self) -> i64 {
        let (elapsed_ms, origin_ms) = self.read_system(steady, system_ms);
        self.system().read(origin_ms, elapsed_ms)
    }

    /// Reads the system clock. Returns the milliseconds elapsed since `origin`, and the system time at `origin` as
    /// calculated from this reading.
    ///
    /// The system clock and the monotonic clock can't be read atomically, so this retries if the thread was preempted
    /// between the two readings.
    fn read_system(&self, mut steady: impl FnMut() -> Duration, mut system: impl FnMut() -> i64) -> (i64, i64) {
        let mut read = (0, 0);
        for _ in 0..MAX_READ_ATTEMPTS {
            let before = steady();
            let system_ms = system();
            let after = steady();
            let elapsed_ms = self.ms_since_origin(before);
            read = (elapsed_ms, system_ms.saturating_sub(elapsed_ms));
            if after.saturating_sub(before) <= MAX_READ_GAP {
                break;
            }
        }
        read
    }

    fn ms_since_origin(&self, moment: Duration) -> i64 {
        i64::try_from(moment.saturating_sub(self.origin).as_millis()).unwrap_or(i64::MAX)
    }

    fn system(&self) -> MutexGuard<'_, SystemClock> {
        self.system.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Filters steps of the system clock. A large step is only accepted once the new time has persisted for a while, or
/// once a peer's clock agrees with the new time.
#[derive(Debug)]
struct SystemClock {
    /// The accepted system time at the moment the stamping clock was created. This value changes when the system clock
    /// is set, and changes slightly when the clock is gradually adjusted (slewed).
    origin_ms: i64,
    /// A large step that is not accepted yet. Holds the value that `origin_ms` would have after the step, and the
    /// elapsed milliseconds at which the step was first seen.
    pending_step: Option<(i64, i64)>,
}

impl SystemClock {
    /// Processes a reading taken `elapsed_ms` after the stamping clock was created. Returns the accepted `origin_ms`.
    fn read(&mut self, origin_ms: i64, elapsed_ms: i64) -> i64 {
        let same_step = self.pending_step.filter(|(before_ms, _)| is_near(*before_ms, origin_ms));
        let since_ms = same_step.map_or(elapsed_ms, |(_, since_ms)| since_ms);
        if is_near(self.origin_ms, origin_ms)
            || elapsed_ms < STEP_PROBATION_MS
            || elapsed_ms.saturating_sub(since_ms) >= STEP_PROBATION_MS
        {
            self.accept(origin_ms);
        } else {
            if same_step.is_none() {
                tracing::warn!(
                    by_ms = origin_ms.saturating_sub(self.origin_ms),
                    "this machine's clock was set while the node runs; the new time counts after ten minutes, or when \
                     another node's clock agrees; to use it now, start the node again"
                );
            }
            self.pending_step = Some((origin_ms, since_ms));
        }
        self.origin_ms
    }

    /// Accepts the pending step if it is close to `origin_ms`, which comes from a peer's clock.
    fn compare(&mut self, origin_ms: i64) {
        if let Some((pending_ms, _)) = self.pending_step
            && is_near(pending_ms, origin_ms)
        {
            self.accept(pending_ms);
        }
    }

    fn notice(&self) -> Option<String> {
        let (origin_ms, _) = self.pending_step?;
        let by_ms = origin_ms.saturating_sub(self.origin_ms);
        let (minutes, way) = (by_ms.unsigned_abs() / 60_000, if by_ms < 0 { "back" } else { "ahead" });
        Some(format!(
            "this machine's clock was set {minutes} minutes {way} while the node runs, and the new time counts after \
             ten minutes; if it is wrong, correct it first (NTP); if it is right, start the node again to use it now"
        ))
    }

    fn accept(&mut self, origin_ms: i64) {
        *self = Self { origin_ms, pending_step: None };
    }
}

fn is_near(one_ms: i64, other_ms: i64) -> bool {
    one_ms.abs_diff(other_ms) <= SMALL_STEP_MS
}

fn steady() -> Duration {
    Duration::try_from(clock_gettime(STEADY)).unwrap_or_default()
}

/// Returns the unfiltered system time in Unix milliseconds, plus any offset injected by tests.
pub(crate) fn system_ms() -> i64 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(since_epoch.as_millis())
        .unwrap_or(i64::MAX)
        .saturating_add(faults::CLOCK_OFFSET_MS.number().unwrap_or(0))
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: i64 = 3_600_000;

    fn correct_clock() -> SystemClock {
        SystemClock { origin_ms: 0, pending_step: None }
    }

    #[test]
    fn stamping_clock_can_be_shifted() {
        let clock = WallClock::new(false);
        let before = clock.origin_ms.load(Ordering::Acquire);
        clock.shift(-HOUR);
        assert!(clock.now_ms() < before);
        assert!(clock.system_ahead_ms() > HOUR / 2);
    }

    #[test]
    fn clock_is_not_continuous_after_jump_or_lag() {
        let clock = WallClock::new(false);
        let is_continuous = || clock.trust(0) == Trust::Continuous;
        let now_ms = clock.now_ms();
        clock.observe_cluster_time(now_ms - 2 * HOUR, false);
        assert!(!is_continuous(), "the clock may be two hours ahead");
        clock.observe_cluster_time(now_ms, false);
        assert!(is_continuous());
        clock.observe_cluster_time(now_ms - 2 * HOUR, false);
        assert!(is_continuous(), "stalled cluster time doesn't break continuity");
        assert_ne!(clock.trust(2 * HOUR), Trust::Continuous, "the system clock jumped");
        clock.observe_cluster_time(now_ms + 2 * HOUR, false);
        assert!(!is_continuous());
        clock.observe_cluster_time(now_ms, false);
        clock.shift(2 * HOUR);
        assert!(!is_continuous() && clock.needs_check());
        clock.mark_checked();
        assert!(!clock.needs_check());
        clock.observe_cluster_time(now_ms + 2 * HOUR, false);
        clock.observe_cluster_time(now_ms, true);
        assert!(!is_continuous(), "an operator corrected the cluster time");
    }

    #[test]
    fn clocks_are_read_again_after_pause_between_readings() {
        let clock = WallClock::new(false);
        let mut now = clock.origin;
        let mut pauses = [0, 5_000, 0, 0].into_iter();
        let steady = || {
            now += Duration::from_millis(pauses.next().expect("four readings are enough"));
            now
        };
        let mut readings = 0;
        let system = || {
            readings += 1;
            if readings == 1 { 4_000 } else { 5_000 }
        };
        assert_eq!(clock.read_system(steady, system), (5_000, 0));
    }

    #[test]
    fn large_step_is_accepted_only_if_it_lasts() {
        let mut clock = correct_clock();
        for second in 0..300 {
            assert_eq!(clock.read(5 * HOUR, HOUR + second * 1_000), 0);
        }
        assert_eq!(clock.read(7, 2 * HOUR), 7, "the step was reverted, leaving a small slew");
        assert_eq!(clock.notice(), None);
        assert_eq!(clock.read(5 * HOUR, 3 * HOUR), 7);
        assert!(clock.notice().is_some_and(|notice| notice.contains("299 minutes ahead")), "{:?}", clock.notice());
        assert_eq!(clock.read(5 * HOUR, 3 * HOUR + STEP_PROBATION_MS - 1), 7, "the probation period restarted");
        assert_eq!(clock.read(5 * HOUR + 3, 3 * HOUR + STEP_PROBATION_MS), 5 * HOUR + 3);
        assert_eq!(clock.read(5 * HOUR + 60_000, 4 * HOUR), 5 * HOUR + 60_000, "a small step is accepted immediately");
    }

    #[test]
    fn step_is_accepted_when_peer_agrees() {
        let mut clock = correct_clock();
        assert_eq!(clock.read(8 * HOUR, HOUR), 0, "an unconfirmed step is ignored");
        clock.compare(20);
        assert_eq!(clock.read(8 * HOUR, HOUR + 1), 0);
        clock.compare(8 * HOUR + 20);
        assert_eq!(clock.read(8 * HOUR, HOUR + 2), 8 * HOUR);
    }

    #[test]
    fn step_soon_after_startup_is_accepted() {
        let decades = 50 * 365 * 24 * HOUR;
        assert_eq!(correct_clock().read(decades, 90_000), decades);
    }
}
