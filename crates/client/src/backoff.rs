//! Exponential backoff with jitter. The jitter spreads out the clients' retries, so that they don't all arrive at the
//! same moment when a leader fails.

use std::time::Duration;

/// The upper bound for the first pause.
const INITIAL_CAP: Duration = Duration::from_millis(50);

/// Generates the pauses between the attempts of one call.
#[derive(Debug)]
pub(crate) struct Backoff {
    cap: Duration,
    max: Duration,
}

impl Backoff {
    pub(crate) fn new(max: Duration) -> Self {
        Self { cap: INITIAL_CAP.min(max), max }
    }

    /// Returns a random pause between zero and the current cap, then doubles the cap, up to `max`.
    pub(crate) fn next_pause(&mut self) -> Duration {
        let cap = self.cap;
        self.cap = (cap * 2).min(self.max);
        jitter(cap)
    }
}

/// Returns 1, 2, 4, 8, and from then on 16.
pub(crate) fn doubled(times: u32) -> u32 {
    2u32.pow(times.min(4))
}

pub(crate) fn jitter(max: Duration) -> Duration {
    max.mul_f64(uniform())
}

/// Returns a random number in `[0, 1)`, or 0.5 if the system has no source of randomness.
fn uniform() -> f64 {
    getrandom::u32().map_or(0.5, |bits| f64::from(bits) / (f64::from(u32::MAX) + 1.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_stay_below_cap_that_doubles() {
        let max = Duration::from_secs(1);
        for _ in 0..200 {
            let mut backoff = Backoff::new(max);
            let mut cap = INITIAL_CAP;
            for _ in 0..12 {
                let pause = backoff.next_pause();
                assert!(pause < cap, "{pause:?} is not below {cap:?}");
                cap = (cap * 2).min(max);
            }
            assert_eq!(cap, max);
        }
    }

    #[test]
    fn pauses_are_randomised() {
        let pauses: std::collections::BTreeSet<_> =
            (0..32).map(|_| Backoff::new(Duration::from_secs(1)).next_pause()).collect();
        assert!(pauses.len() > 8);
    }
}
