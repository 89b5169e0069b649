//! Chooses how long a typist waits before the next autosave.
//!
//! The more people type, the longer the interval, so that their autosaves add up to a fixed rate. A save counts as one
//! typist until the interval that it was given has passed.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// What each typist adds to the interval. This makes 80 autosaves a second, until the interval is at its maximum.
const INTERVAL_PER_TYPIST: Duration = Duration::from_micros(12_500);
const MIN_INTERVAL: Duration = Duration::from_millis(1_500);
const MAX_INTERVAL: Duration = Duration::from_secs(10);
/// Intervals are shortened by up to this share. Otherwise, people who once saved together would always do so.
const SPREAD_PERCENT: u32 = 20;

/// The people who are typing.
#[derive(Default)]
pub(crate) struct AutosaveRate(Mutex<Typists>);

#[derive(Default)]
struct Typists {
    /// When each typist's next autosave is due.
    due: BinaryHeap<Reverse<Instant>>,
    /// The share by which the last interval was shortened.
    spread_percent: u32,
}

impl AutosaveRate {
    /// Counts a save on the leader, and returns the time until its author's next one.
    pub(crate) fn next_interval(&self, now: Instant) -> Duration {
        let mut typists = self.typists(now);
        let count = u32::try_from(typists.due.len()).unwrap_or(u32::MAX);
        let longest = (INTERVAL_PER_TYPIST * count).min(MAX_INTERVAL);

        typists.spread_percent = (typists.spread_percent + 1) % SPREAD_PERCENT;
        let interval = (longest * (100 - typists.spread_percent) / 100).max(MIN_INTERVAL);
        typists.due.push(Reverse(now + interval));
        interval
    }

    /// Counts a save that this node has forwarded. If it is elected, it then doesn't begin with the shortest interval.
    pub(crate) fn record_forwarded(&self, interval: Duration, now: Instant) {
        self.typists(now).due.push(Reverse(now + interval.min(MAX_INTERVAL)));
    }

    /// Returns the typists, without those who were due before `now`.
    fn typists(&self, now: Instant) -> MutexGuard<'_, Typists> {
        let mut typists = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        while typists.due.peek().is_some_and(|Reverse(due)| *due <= now) {
            typists.due.pop();
        }
        typists
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lets people start typing at the same moment. Returns the intervals that they are given in the second minute.
    fn intervals(rate: &AutosaveRate, start: Instant, typists: usize) -> Vec<Duration> {
        let mut saves = BinaryHeap::from(vec![Reverse(start); typists]);
        let mut intervals = Vec::new();
        while let Some(Reverse(at)) = saves.pop().filter(|Reverse(at)| *at < start + Duration::from_mins(2)) {
            let interval = rate.next_interval(at);
            saves.push(Reverse(at + interval));
            if at >= start + Duration::from_mins(1) {
                intervals.push(interval);
            }
        }
        intervals
    }

    #[test]
    fn interval_grows_with_the_typists_up_to_ten_seconds() {
        let among = |typists| intervals(&AutosaveRate::default(), Instant::now(), typists);

        assert!(among(100).iter().all(|interval| *interval == MIN_INTERVAL));
        assert!((80..100).contains(&(among(400).len() / 60)), "the rate is about 80 a second");
        assert!(among(2_000).iter().all(|interval| (MAX_INTERVAL * 4 / 5..=MAX_INTERVAL).contains(interval)));
    }

    #[test]
    fn interval_shrinks_when_the_class_has_left() {
        let rate = AutosaveRate::default();
        let start = Instant::now();
        intervals(&rate, start, 2_000);

        assert_eq!(rate.next_interval(start + Duration::from_mins(2) + MAX_INTERVAL), MIN_INTERVAL);
    }

    #[test]
    fn new_leader_knows_the_typists_that_it_forwarded_for() {
        let rate = AutosaveRate::default();
        let now = Instant::now();
        for _ in 0..500 {
            rate.record_forwarded(MAX_INTERVAL, now);
        }

        assert!(rate.next_interval(now) >= Duration::from_secs(5));
    }
}
