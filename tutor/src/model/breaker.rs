//! A circuit breaker that pauses requests to a failing model.

use std::time::{Duration, Instant};

/// The number of consecutive failures that opens the breaker.
pub const FAILURE_THRESHOLD: u32 = 3;
/// How long the breaker stays open before it allows a trial request.
pub const OPEN_FOR: Duration = Duration::from_secs(30);

/// A circuit breaker. While closed, it allows all requests. While open, it blocks requests, but once `OPEN_FOR` has
/// passed it allows one trial request at a time.
#[derive(Debug, Default)]
pub struct Breaker {
    failures: u32,
    open_until: Option<Instant>,
    trial_in_flight: bool,
}

impl Breaker {
    /// Returns true if a request may be sent now. The caller must then report the result with [`Breaker::succeeded`],
    /// [`Breaker::failed`] or [`Breaker::inconclusive`].
    pub fn allow(&mut self, now: Instant) -> bool {
        let allowed = !self.is_blocking(now);
        self.trial_in_flight |= allowed && self.is_open();
        allowed
    }

    /// Returns true if a request would be blocked now.
    pub fn is_blocking(&self, now: Instant) -> bool {
        self.open_until.is_some_and(|until| now < until || self.trial_in_flight)
    }

    /// Returns true if the model has failed too often and hasn't answered since.
    pub fn is_open(&self) -> bool {
        self.open_until.is_some()
    }

    /// Records a successful request, closing the breaker.
    pub fn succeeded(&mut self) {
        *self = Breaker::default();
    }

    /// Records a failed request. Opens the breaker after `FAILURE_THRESHOLD` consecutive failures.
    pub fn failed(&mut self, now: Instant) {
        self.failures = self.failures.saturating_add(1);
        self.trial_in_flight = false;
        if self.failures >= FAILURE_THRESHOLD {
            self.open_until = Some(now + OPEN_FOR);
        }
    }

    /// Records a request that says nothing about the model's health, because it was cancelled or invalid.
    pub fn inconclusive(&mut self) {
        self.trial_in_flight = false;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn opens_after_failures_and_closes_on_success() {
        let start = Instant::now();
        let mut breaker = Breaker::default();
        for _ in 0..FAILURE_THRESHOLD {
            assert!(breaker.allow(start));
            breaker.failed(start);
        }
        assert!(!breaker.allow(start + OPEN_FOR / 2));
        assert!(breaker.allow(start + OPEN_FOR));
        assert!(!breaker.allow(start + OPEN_FOR), "only one trial request is allowed");
        assert!(breaker.is_open());
        breaker.succeeded();
        assert!(!breaker.is_open());
        assert!(breaker.allow(start + OPEN_FOR));
    }

    #[test]
    fn success_resets_failure_count() {
        let start = Instant::now();
        let mut breaker = Breaker::default();
        for _ in 0..10 {
            breaker.failed(start);
            breaker.failed(start);
            breaker.succeeded();
        }
        assert!(breaker.allow(start));
    }

    /// Also checks that another trial is allowed immediately after an inconclusive trial, but not after a failed one.
    #[test]
    fn failed_trial_reopens_breaker() {
        let start = Instant::now();
        let mut breaker = Breaker::default();
        (0..FAILURE_THRESHOLD).for_each(|_| breaker.failed(start));
        let later = start + OPEN_FOR;
        assert!(breaker.allow(later));
        breaker.inconclusive();
        assert!(breaker.allow(later));
        breaker.failed(later);
        assert!(!breaker.allow(later + OPEN_FOR / 2));
        assert!(breaker.allow(later + OPEN_FOR));
    }
}
