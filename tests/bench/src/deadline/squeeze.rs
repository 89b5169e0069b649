//! Overloads the machine early in a run, and measures how long the class takes to recover.

use std::ops::Range;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::record::SharedRecord;
use super::waits::{Period, Summary, Waits};
use crate::{BenchResult, busy_loops};

/// The squeeze begins this long after the start. The time before it is what the recovery is compared with.
const BEGINS_AFTER: Duration = Duration::from_secs(15);
/// The time that a class has to recover in the shortest run.
const MIN_RECOVERY_TIME: Duration = Duration::from_secs(30);
/// A class has recovered once it is fast for this long. That time includes a post to the whole class.
const CALM_TIME: Duration = Duration::from_secs(10);
/// A p99 counts as unchanged if it has grown by no more than this.
const TOLERANCE: Duration = Duration::from_millis(100);

/// Returns the length of the shortest run in which a class can recover before the leader fails halfway.
pub fn min_run_length() -> Duration {
    (BEGINS_AFTER + busy_loops::LENGTH + MIN_RECOVERY_TIME + CALM_TIME) * 2
}

/// A squeeze that has ended.
pub struct Squeeze {
    /// When the busy loops ran, counted from the start of the measurement.
    pub span: Range<Duration>,
    /// The busy loops' share of the machine's CPU time.
    pub cpu_percent: f64,
}

impl Squeeze {
    /// Waits until the squeeze is due in a measurement that began at `start`. Returns when it has ended.
    pub fn run(start: Instant, record: &SharedRecord) -> BenchResult<Self> {
        std::thread::sleep(BEGINS_AFTER.saturating_sub(start.elapsed()));

        let began = start.elapsed();
        record.lock().is_squeezed = true;
        let share = busy_loops::run_in_child()?;
        record.lock().is_squeezed = false;

        Ok(Self { span: began..start.elapsed(), cpu_percent: share * 100.0 })
    }

    /// Returns the whole seconds from the squeeze's end until the class was as fast as before for `CALM_TIME`.
    ///
    /// Returns `None` if no such period ended by `limit`.
    pub fn recovery_seconds(&self, waits: &Waits, limit: Duration) -> Option<u64> {
        let before = waits.before(self.span.start);
        let last = limit.checked_sub(self.span.end + CALM_TIME)?.as_secs();

        (0..=last).find(|seconds| {
            let from = self.span.end + Duration::from_secs(*seconds);
            is_as_fast(waits.during(&(from..from + CALM_TIME)), before)
        })
    }

    pub fn to_json(&self, waits: &Waits, limit: Duration) -> Value {
        json!({
            "cpu_percent": self.cpu_percent.round(),
            "before": waits.before(self.span.start).to_json(),
            "during": waits.during(&self.span).to_json(),
            "recovery_seconds": self.recovery_seconds(waits, limit),
        })
    }
}

/// Returns true if every submission got its receipt, and the p99 of screens and of receipts is within `TOLERANCE`.
fn is_as_fast(after: Period, before: Period) -> bool {
    let holds = |new: Summary, old: Summary| new.p99.zip(old.p99).is_some_and(|(new, old)| new <= old + TOLERANCE);
    after.unanswered == 0 && holds(after.screens, before.screens) && holds(after.receipts, before.receipts)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::deadline::waits::Wait;

    const SECOND: Duration = Duration::from_secs(1);

    /// Returns a wait for each second. Those that begin in the `slow` seconds take 2.5 seconds.
    fn each_second(slow: Range<u32>) -> Vec<Wait> {
        let wait = |second: u32| {
            let took = Duration::from_millis(if slow.contains(&second) { 2_500 } else { 50 });
            Wait { began: SECOND * second, took }
        };
        (0..75).map(wait).collect()
    }

    fn recovery(screens: Vec<Wait>, receipts: Vec<Wait>, unanswered: Option<Duration>) -> Option<u64> {
        let waits = Waits { screens, receipts, unanswered: unanswered.map(|began| (0, began)).into_iter().collect() };
        Squeeze { span: SECOND * 15..SECOND * 35, cpu_percent: 50.0 }.recovery_seconds(&waits, SECOND * 75)
    }

    #[test]
    fn recovery_needs_fast_screens_and_receipts() {
        assert_eq!(recovery(each_second(15..30), each_second(15..30), None), Some(0));
        assert_eq!(recovery(each_second(15..40), each_second(15..30), None), Some(7));
        assert_eq!(recovery(each_second(15..30), each_second(15..50), None), Some(17));
    }

    /// The squeeze slows down a wait that began just before it.
    #[test]
    fn comparison_excludes_waits_that_reach_into_the_squeeze() {
        assert_eq!(recovery(each_second(14..40), each_second(14..40), None), Some(7));
    }

    #[test]
    fn slow_or_silent_class_never_recovers() {
        assert_eq!(recovery(each_second(15..70), each_second(15..30), None), None);
        assert_eq!(recovery(each_second(15..30), each_second(15..30)[..30].to_vec(), None), None);
        assert_eq!(recovery(each_second(15..30), each_second(15..30), Some(SECOND * 20)), None);
    }
}
