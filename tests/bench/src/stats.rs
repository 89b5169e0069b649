//! Statistics of a load test (latencies, failures and CPU time), and helpers for comparing results.

use std::collections::BTreeMap;
use std::time::Duration;

use hdrhistogram::Histogram;

/// The histogram's precision, in significant digits.
const DIGITS: u8 = 3;
/// The highest latency that the histogram tracks: one minute.
const MAX_LATENCY_US: u64 = 60_000_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallFailure {
    /// There was no definite response, so the call may or may not have taken effect.
    Unknown(String),
    /// The server responded with an error.
    Error(String),
}

/// The statistics of one load test, accumulated over all of its clients and turns.
#[derive(Clone, Debug)]
pub struct Stats {
    histogram: Histogram<u64>,
    seconds: f64,
    /// The number of calls with an unknown outcome.
    pub unknown: u64,
    /// The number of calls that returned an error.
    pub errors: u64,
    /// The number of failures for each error message.
    pub failures: BTreeMap<String, u64>,
    /// The CPU time used by each node, in seconds.
    pub node_cpu: Vec<f64>,
}

impl Default for Stats {
    fn default() -> Self {
        let histogram = Histogram::new_with_bounds(1, MAX_LATENCY_US, DIGITS).expect("the bounds are in order");
        Self { histogram, seconds: 0.0, unknown: 0, errors: 0, failures: BTreeMap::new(), node_cpu: Vec::new() }
    }
}

impl Stats {
    /// Records the latency of a successful call.
    pub fn record_latency(&mut self, latency: Duration) {
        self.histogram.saturating_record(u64::try_from(latency.as_micros()).unwrap_or(MAX_LATENCY_US).max(1));
    }

    pub fn record_failure(&mut self, failure: CallFailure) {
        let message = match failure {
            CallFailure::Unknown(message) => {
                self.unknown += 1;
                message
            }
            CallFailure::Error(message) => {
                self.errors += 1;
                message
            }
        };
        *self.failures.entry(message).or_default() += 1;
    }

    /// Adds the latencies and failures from `other`. The elapsed time of `other` isn't added, since clients run
    /// concurrently.
    pub fn merge(&mut self, other: &Self) {
        self.histogram.add(&other.histogram).expect("all histograms have the same bounds");
        self.unknown += other.unknown;
        self.errors += other.errors;
        for (message, count) in &other.failures {
            *self.failures.entry(message.clone()).or_default() += count;
        }
    }

    /// Adds a measured period, and the CPU seconds that each node used during it.
    pub fn add_time(&mut self, time: Duration, node_cpu: &[f64]) {
        self.seconds += time.as_secs_f64();
        self.node_cpu.resize(self.node_cpu.len().max(node_cpu.len()), 0.0);
        for (sum, more) in self.node_cpu.iter_mut().zip(node_cpu) {
            *sum += more;
        }
    }

    /// Adds the elapsed time and CPU time of `turn`. Call this after merging the latencies and failures of `turn`.
    pub fn add_time_from(&mut self, turn: &Self) {
        self.add_time(Duration::from_secs_f64(turn.seconds), &turn.node_cpu);
    }

    /// Returns the number of successful calls.
    pub fn count(&self) -> u64 {
        self.histogram.len()
    }

    /// Returns the successful calls per second, or `None` if no time was measured.
    #[allow(clippy::cast_precision_loss, reason = "counts of calls are far below 2^52")]
    pub fn per_second(&self) -> Option<f64> {
        (self.seconds > 0.0).then(|| self.count() as f64 / self.seconds)
    }

    /// Returns a latency percentile in milliseconds, or `None` if no call succeeded.
    #[allow(clippy::cast_precision_loss, reason = "microseconds of a minute are far below 2^52")]
    pub fn percentile_ms(&self, percent: f64) -> Option<f64> {
        (self.count() > 0).then(|| self.histogram.value_at_quantile(percent / 100.0) as f64 / 1_000.0)
    }

    /// Returns each node's CPU usage as a percentage of one core.
    pub fn cpu_percent(&self) -> Vec<f64> {
        self.node_cpu.iter().map(|cpu| 100.0 * cpu / self.seconds.max(f64::MIN_POSITIVE)).collect()
    }
}

/// Returns the median, or `None` for an empty list. For an even count, this is the mean of the two middle values.
pub fn median(mut numbers: Vec<f64>) -> Option<f64> {
    numbers.sort_by(f64::total_cmp);
    let middle = numbers.len() / 2;
    let upper = *numbers.get(middle)?;
    Some(if numbers.len().is_multiple_of(2) { f64::midpoint(numbers[middle - 1], upper) } else { upper })
}

/// Returns `ours / other`, or `None` if either is missing or `other` is not positive.
pub fn ratio(ours: Option<f64>, other: Option<f64>) -> Option<f64> {
    Some(ours? / other.filter(|other| *other > 0.0)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stats_are_combined_across_clients_and_turns() {
        let (mut all, mut other) = (Stats::default(), Stats::default());
        (1..=50).for_each(|ms| all.record_latency(Duration::from_millis(ms)));
        (51..=100).for_each(|ms| other.record_latency(Duration::from_millis(ms)));
        all.merge(&other);
        all.add_time(Duration::from_secs(2), &[1.0, 0.5]);
        all.add_time(Duration::from_secs(2), &[1.0, 0.5]);
        assert_eq!(all.count(), 100);
        assert_eq!(all.per_second(), Some(25.0));
        let near = |percent, wanted: f64| {
            let found = all.percentile_ms(percent).unwrap();
            assert!((found - wanted).abs() / wanted < 0.002, "p{percent} is {found}");
        };
        near(50.0, 50.0);
        near(99.0, 99.0);
        near(100.0, 100.0);
        assert_eq!(all.cpu_percent(), [50.0, 25.0]);
    }

    #[test]
    fn counts_failures_separately_from_latencies() {
        let (mut all, mut other) = (Stats::default(), Stats::default());
        all.record_failure(CallFailure::Unknown("no answer".into()));
        other.record_failure(CallFailure::Unknown("no answer".into()));
        other.record_failure(CallFailure::Error("busy".into()));
        all.merge(&other);
        assert_eq!((all.unknown, all.errors, all.count()), (2, 1, 0));
        assert_eq!(all.failures, BTreeMap::from([("busy".into(), 1), ("no answer".into(), 2)]));
        assert_eq!((all.per_second(), all.percentile_ms(50.0)), (None, None));
    }

    #[test]
    fn clamps_out_of_range_latencies() {
        let mut stats = Stats::default();
        stats.record_latency(Duration::from_hours(1));
        stats.record_latency(Duration::ZERO);
        assert!(stats.percentile_ms(100.0).unwrap() >= 60_000.0);
        assert!(stats.percentile_ms(1.0).unwrap() <= 0.001);
    }

    #[test]
    fn median_handles_odd_even_and_empty_lists() {
        assert_eq!(median(vec![3.0, 1.0, 2.0]), Some(2.0));
        assert_eq!(median(vec![4.0, 1.0]), Some(2.5));
        assert_eq!(median(Vec::new()), None);
    }

    #[test]
    fn ratio_rejects_missing_values_and_zero_divisor() {
        assert_eq!(ratio(Some(6.0), Some(2.0)), Some(3.0));
        assert_eq!(ratio(None, Some(2.0)), None);
        assert_eq!(ratio(Some(6.0), None), None);
        assert_eq!(ratio(Some(6.0), Some(0.0)), None);
    }
}
