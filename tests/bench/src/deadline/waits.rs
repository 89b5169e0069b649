//! Every wait for a screen or a receipt, and statistics for a part of the run.
//!
//! Over five minutes, a p99 hides a complete outage of three seconds. All times count from the start of the
//! measurement.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use serde_json::{Value, json};

use crate::report::rounded;

/// One student's wait for a screen or a receipt.
#[derive(Clone, Copy)]
pub struct Wait {
    pub began: Duration,
    pub took: Duration,
}

impl Wait {
    pub fn ending_at(ended: Duration, took: Duration) -> Self {
        Self { began: ended.saturating_sub(took), took }
    }

    pub fn ended(self) -> Duration {
        self.began.saturating_add(self.took)
    }
}

/// The waits of one class.
#[derive(Default)]
pub struct Waits {
    pub screens: Vec<Wait>,
    pub receipts: Vec<Wait>,
    /// When each submission without a receipt began, by the student's number.
    pub unanswered: BTreeMap<u32, Duration>,
}

impl Waits {
    /// Summarises the waits that were in progress at any time of `span`.
    pub fn during(&self, span: &Range<Duration>) -> Period {
        self.select(|wait| wait.began < span.end && wait.ended() >= span.start)
    }

    /// Summarises the waits that ended before `time`.
    pub fn before(&self, time: Duration) -> Period {
        self.select(|wait| wait.ended() < time)
    }

    fn select(&self, is_included: impl Fn(Wait) -> bool) -> Period {
        let summarise = |waits: &[Wait]| {
            let included = waits.iter().filter(|wait| is_included(**wait));
            Summary::of(included.map(|wait| wait.took))
        };
        let endless = self.unanswered.values().map(|began| Wait { began: *began, took: Duration::MAX });

        Period {
            screens: summarise(&self.screens),
            receipts: summarise(&self.receipts),
            unanswered: endless.filter(|wait| is_included(*wait)).count(),
        }
    }
}

/// The waits in a part of the run.
#[derive(Clone, Copy)]
pub struct Period {
    pub screens: Summary,
    pub receipts: Summary,
    /// The number of submissions that never got a receipt. They are not among the `receipts`.
    pub unanswered: usize,
}

impl Period {
    pub fn to_json(self) -> Value {
        json!({ "receipts": self.receipts.to_json(), "screens": self.screens.to_json(), "unanswered": self.unanswered })
    }
}

/// Exact statistics of some times. A histogram would cap them at a minute.
#[derive(Clone, Copy)]
pub struct Summary {
    pub count: usize,
    pub p99: Option<Duration>,
    pub slowest: Option<Duration>,
}

impl Summary {
    pub fn of(times: impl Iterator<Item = Duration>) -> Self {
        let mut sorted: Vec<Duration> = times.collect();
        sorted.sort_unstable();

        let count = sorted.len();
        let rank = (count * 99).div_ceil(100);
        Self { count, p99: rank.checked_sub(1).map(|index| sorted[index]), slowest: sorted.last().copied() }
    }

    pub fn p99_ms(self) -> Option<f64> {
        self.p99.map(milliseconds)
    }

    pub fn slowest_ms(self) -> Option<f64> {
        self.slowest.map(milliseconds)
    }

    fn to_json(self) -> Value {
        json!({ "count": self.count, "p99_ms": self.p99_ms(), "slowest_ms": self.slowest_ms() })
    }
}

fn milliseconds(time: Duration) -> f64 {
    rounded(time.as_secs_f64() * 1_000.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn p99_is_the_nearest_rank() {
        let summary = Summary::of((1..=200_u32).rev().map(|number| SECOND * number));
        assert_eq!(summary.count, 200);
        assert_eq!(summary.p99, Some(SECOND * 198));
        assert_eq!(summary.slowest, Some(SECOND * 200));

        assert_eq!(Summary::of(std::iter::once(SECOND)).p99, Some(SECOND));
        assert_eq!(Summary::of(std::iter::empty()).p99, None);
    }

    #[test]
    fn period_includes_waits_in_progress() {
        let wait = |began: u32, took: u32| Wait { began: SECOND * began, took: SECOND * took };
        let waits = Waits {
            screens: Vec::new(),
            receipts: vec![wait(1, 8), wait(9, 2), wait(19, 5), wait(20, 9)],
            unanswered: BTreeMap::from([(1, SECOND * 9), (2, SECOND * 20)]),
        };

        let period = waits.during(&(SECOND * 10..SECOND * 20));
        assert_eq!(period.receipts.count, 2);
        assert_eq!(period.receipts.slowest, Some(SECOND * 5));
        assert_eq!(period.screens.count, 0);
        assert_eq!(period.unanswered, 1);
    }
}
