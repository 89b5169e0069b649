//! Slows down an open app's background calls while its node has more clients than it can serve.
//!
//! A node can only shed a call that has reached it, and by then the call has cost most of its CPU time. So under
//! lasting overload, the apps themselves must call less often. As in delay-based congestion control, the signal is how
//! much longer a call takes than the fastest one. That includes the queues which a node can't see.
//!
//! All of this applies only while the node reports a crowd. Otherwise, a slow call is more likely due to the network.

use std::time::{Duration, Instant};

/// A call may take this much longer than the fastest one without having waited in a queue.
const TOLERANCE: Duration = Duration::from_millis(100);
/// The longest round trip that is put down to distance. An app that opens during overload has seen no fast call.
const MAX_ROUND_TRIP: Duration = Duration::from_millis(300);
/// The slowdown is this multiple of a call's wait, so that it reaches its maximum before calls take a second.
const SLOWDOWN_PER_WAIT: u32 = 200;
const MAX_SLOWDOWN: Duration = Duration::from_mins(2);
/// A slowdown takes this multiple of its length to fade. If one fast call ended it, the overload would return at once.
const FADE_FACTOR: u32 = 3;
/// The average time between two clients of a failed node reconnecting.
const RECONNECT_SPACING: Duration = Duration::from_millis(12);
const MAX_RECONNECT_WINDOW: Duration = Duration::from_secs(20);

/// What a client knows about the load on its node.
#[derive(Debug)]
pub(crate) struct Crowd {
    /// The larger `crowd_size` of the last two heartbeats. After an election, a node is empty until its crowd returns.
    size: u32,
    last_size: u32,
    fastest_call: Duration,
    /// When the slowdown will have faded.
    calm_at: Option<Instant>,
}

impl Default for Crowd {
    fn default() -> Self {
        Self { size: 0, last_size: 0, fastest_call: MAX_ROUND_TRIP, calm_at: None }
    }
}

impl Crowd {
    pub(crate) fn record_size(&mut self, size: u32) {
        self.size = size.max(self.last_size);
        self.last_size = size;
    }

    pub(crate) fn is_present(&self) -> bool {
        self.size > 0
    }

    /// Records how long a small call took on an open connection.
    pub(crate) fn record_call(&mut self, took: Duration, now: Instant) {
        self.fastest_call = self.fastest_call.min(took);
        self.record_wait(took.saturating_sub(self.fastest_call + TOLERANCE), now);
    }

    /// Records that a call had to wait for its turn.
    pub(crate) fn record_wait(&mut self, wait: Duration, now: Instant) {
        let slowdown = (wait * SLOWDOWN_PER_WAIT).min(MAX_SLOWDOWN);
        self.calm_at = self.calm_at.max(Some(now + slowdown * FADE_FACTOR));
    }

    /// Returns the most that a background call should wait beyond its usual delay.
    pub(crate) fn slowdown(&self, now: Instant) -> Duration {
        match self.calm_at {
            Some(calm_at) if self.is_present() => calm_at.saturating_duration_since(now) / FADE_FACTOR,
            _ => Duration::ZERO,
        }
    }

    /// Returns the time over which the crowd should reconnect if its node fails.
    pub(crate) fn reconnect_window(&self) -> Duration {
        (RECONNECT_SPACING * self.size).min(MAX_RECONNECT_WINDOW)
    }
}

#[cfg(test)]
mod tests {
    use std::cmp::Reverse;
    use std::collections::BinaryHeap;

    use super::*;

    fn crowd(size: u32) -> Crowd {
        Crowd { size, ..Crowd::default() }
    }

    fn slowdown_after(size: u32, calls_ms: &[u64]) -> u64 {
        let now = Instant::now();
        let mut crowd = crowd(size);
        for ms in calls_ms {
            crowd.record_call(Duration::from_millis(*ms), now);
        }
        crowd.slowdown(now).as_secs()
    }

    #[test]
    fn only_waiting_in_a_crowd_slows_an_app_down() {
        assert_eq!(slowdown_after(1_000, &[10, 310]), 40);
        assert_eq!(slowdown_after(1_000, &[10, 310, 10]), 40, "one fast call proves nothing");
        assert_eq!(slowdown_after(1_000, &[5_000]), 120, "the app opened during overload");
        assert_eq!(slowdown_after(1_000, &[250, 310]), 0, "the server is far away");
        assert_eq!(slowdown_after(0, &[10, 5_000]), 0);
    }

    #[test]
    fn slowdown_fades_within_six_minutes() {
        let start = Instant::now();
        let mut crowd = crowd(1_000);
        crowd.record_wait(Duration::from_hours(1), start);

        let after = |minutes| crowd.slowdown(start + Duration::from_mins(minutes)).as_secs();
        assert_eq!([0, 3, 6].map(after), [120, 60, 0]);
    }

    #[test]
    fn larger_crowd_reconnects_over_more_time() {
        assert_eq!([0, 1_000, u32::MAX].map(|size| crowd(size).reconnect_window().as_secs()), [0, 12, 20]);
    }

    /// Lets 2,000 apps call a node that serves half as much as they ask for. Returns the longest call once they have
    /// had time to adapt.
    fn longest_call_in_overload(reported_size: u32) -> Duration {
        const APPS: u32 = 2_000;
        const INTERVAL: Duration = Duration::from_secs(10);
        const SERVICE_TIME: Duration = Duration::from_millis(10);

        let start = Instant::now();
        let mut apps: Vec<_> = (0..APPS).map(|_| crowd(reported_size)).collect();
        let mut calls: BinaryHeap<_> = (0..APPS).map(|app| Reverse((start + INTERVAL * app / APPS, app))).collect();
        let mut answered_at = start;
        let mut longest = Duration::ZERO;
        // A repeatable stand-in for jitter.
        let mut percent = 0;

        while answered_at < start + Duration::from_mins(10) {
            let Reverse((sent_at, number)) = calls.pop().unwrap();
            answered_at = answered_at.max(sent_at) + SERVICE_TIME;
            if sent_at > start + Duration::from_mins(5) {
                longest = longest.max(answered_at - sent_at);
            }

            let app = &mut apps[number as usize];
            app.record_call(answered_at - sent_at, answered_at);
            percent = (percent + 62) % 101;
            let pause = INTERVAL + app.slowdown(answered_at) * percent / 100;
            calls.push(Reverse((answered_at + pause, number)));
        }
        longest
    }

    #[test]
    fn lasting_overload_builds_no_queue() {
        let unpaced = longest_call_in_overload(0);
        let paced = longest_call_in_overload(2_000);

        assert!(paced < unpaced / 5, "{paced:?} against {unpaced:?}");
    }
}
