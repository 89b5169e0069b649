//! Judges and formats the results of the classes.

use std::time::Duration;

use serde_json::{Value, json};

use super::record::Record;
use super::squeeze::Squeeze;
use super::timeline::{Second, client_lag, opening_time, recovery_time};
use super::waits::{Period, Summary};
use crate::report::{columns, rounded};
use crate::stats::Stats;

/// The limit for the p99 of receipts and screens, and for the delay of autosave.
const MAX_WAIT_MS: f64 = 1_000.0;
/// The limit for the p99 of screens in a class that is slow but usable.
pub const MAX_SLOW_SCREEN_MS: f64 = 3_000.0;
/// The longest interval of autosave that the leader names.
const MAX_AUTOSAVE_MS: f64 = 10_000.0;
const MAX_POST_MS: f64 = 5_000.0;
const MAX_ERRORS_SHOWN: usize = 5;
/// This much time after the leader's failure is reported separately.
const FAILOVER_WINDOW: Duration = Duration::from_secs(10);

/// The load on the machine before the failure.
#[derive(Default)]
pub struct Load {
    /// The busiest node's share of the homes that were loaded. A program loads its home from the node that it uses.
    pub busiest_percent: Option<u64>,
    pub node_cores: Option<f64>,
    pub program_cores: f64,
}

/// The result of one class.
#[derive(Default)]
pub struct Outcome {
    pub release: &'static str,
    pub students: u32,
    /// The number of students who should submit before the run ends.
    pub expected_receipts: usize,
    /// The planned length of the measurement.
    pub length: Duration,
    /// False if the class ended early, or if some students never finished.
    pub is_whole: bool,
    pub squeeze: Option<Squeeze>,
    /// When the leader failed, counted from the start. `None` if the benchmark didn't make it fail.
    pub failed_after: Option<Duration>,
    pub record: Record,
    pub load: Load,
    /// The elections from the first arrival until halfway. Only the load can have caused them.
    pub elections_before_failure: Option<u64>,
    /// The elections in the second half. Replacing a failed leader takes at least one.
    pub elections_after_failure: Option<u64>,
    /// The connections that the whole machine opened from the start of the measurement.
    pub connections_after_start: u64,
    /// The growth of all nodes' memory, divided by the open programs.
    pub bytes_per_program: Option<u64>,
    /// A message for each student whose acknowledged work could not be read back.
    pub lost: Vec<String>,
    pub timeline: Vec<Second>,
}

fn p99(stats: &Stats) -> Option<f64> {
    stats.percentile_ms(99.0)
}

fn is_within(stats: &Stats, limit_ms: f64) -> bool {
    p99(stats).is_some_and(|ms| ms < limit_ms)
}

fn yes_or_no(is_met: bool) -> String {
    if is_met { "yes" } else { "NO" }.into()
}

fn whole(number: Option<f64>) -> String {
    number.map_or("-".into(), |number| format!("{number:.0}"))
}

fn p99_and_slowest(summary: Summary) -> String {
    format!("{} / {}", whole(summary.p99_ms()), whole(summary.slowest_ms()))
}

/// Formats a value that a class may lack.
fn cell<T>(value: Option<T>, format: impl FnOnce(T) -> String) -> String {
    value.map_or_else(|| "-".into(), format)
}

impl Outcome {
    /// Returns true if nobody saw an error, and the p99 of receipts and of screens is under a second.
    pub fn is_fast(&self) -> bool {
        self.is_usable() && is_within(&self.record.screens, MAX_WAIT_MS)
    }

    /// Like [`Self::is_fast`], but screens may take three seconds.
    pub fn is_usable(&self) -> bool {
        let Record { receipts, screens, errors, .. } = &self.record;
        self.is_whole && errors.is_empty() && is_within(receipts, MAX_WAIT_MS) && is_within(screens, MAX_SLOW_SCREEN_MS)
    }

    fn kept_interval(&self) -> bool {
        is_within(&self.record.autosaves, MAX_AUTOSAVE_MS + MAX_WAIT_MS)
    }

    fn showed_posts(&self) -> bool {
        is_within(&self.record.posts, MAX_POST_MS)
    }

    fn opening_seconds(&self) -> Option<f64> {
        Some(opening_time(&self.timeline, self.students)?.as_secs_f64())
    }

    fn recovery_seconds(&self) -> Option<f64> {
        Some(recovery_time(&self.timeline, self.students)?.as_secs_f64())
    }

    fn pause_ms(&self) -> Option<f64> {
        self.record.pause.map(|pause| pause.as_secs_f64() * 1_000.0)
    }

    /// Summarises all receipts of the run.
    pub fn receipts(&self) -> Summary {
        Summary::of(self.record.waits.receipts.iter().map(|wait| wait.took))
    }

    /// Summarises the waits that were in progress at the failure, or began within `FAILOVER_WINDOW`.
    fn after_failure(&self) -> Option<Period> {
        let failed_after = self.failed_after?;
        Some(self.record.waits.during(&(failed_after..failed_after + FAILOVER_WINDOW)))
    }

    /// Formats the time that the class took to recover from `squeeze`. Only the time before the failure counts.
    fn squeeze_recovery(&self, squeeze: &Squeeze) -> String {
        let seconds = squeeze.recovery_seconds(&self.record.waits, self.length / 2);
        seconds.map_or_else(|| "NEVER".into(), |seconds| seconds.to_string())
    }

    /// Describes the class in a line, followed by its errors.
    pub fn summary(&self) -> String {
        let Record { receipts, screens, autosaves, errors, .. } = &self.record;
        let verdict = match (self.is_fast(), self.is_whole) {
            (true, _) => "fast",
            (false, true) if self.is_usable() => "slow screens",
            (false, true) => "too slow",
            (false, false) => "too slow, ended early",
        };
        let counts = format!(
            "    {verdict}: {} receipts (p99 {} ms), {} screens (p99 {} ms), {} saves",
            receipts.count(),
            whole(p99(receipts)),
            screens.count(),
            whole(p99(screens)),
            autosaves.count()
        );
        let errors = errors.iter().map(|(message, count)| format!("    {count} times: {message}"));
        let problems = self.lost.iter().map(|message| format!("    LOST: {message}")).chain(errors);
        [counts].into_iter().chain(problems.take(MAX_ERRORS_SHOWN)).collect::<Vec<_>>().join("\n")
    }

    fn rows(&self) -> Vec<(&'static str, String)> {
        let Record { receipts, screens, autosaves, posts, errors, .. } = &self.record;
        let both = |stats: &Stats| format!("{} / {}", whole(stats.percentile_ms(50.0)), whole(p99(stats)));
        let node_cores = self.load.node_cores.map_or("-".into(), |cores| format!("{cores:.2}"));
        let lag = self.timeline.iter().map(|second| second.slowest.lag).max().unwrap_or_default();
        let failover = self.after_failure();
        let squeeze = self.squeeze.as_ref();
        vec![
            ("", self.release.into()),
            ("students", self.students.to_string()),
            ("both p99 under a second", yes_or_no(self.is_fast())),
            ("or screens under three", yes_or_no(self.is_usable())),
            ("first screen, p50 / p99 in ms", both(&self.record.first_screens)),
            ("seconds until all are open", whole(self.opening_seconds())),
            ("seconds more until screens are fast", whole(self.recovery_seconds())),
            ("receipts / expected", format!("{} / {}", receipts.count(), self.expected_receipts)),
            ("receipt, p50 / p99 in ms", both(receipts)),
            ("slowest receipt in ms", whole(self.receipts().slowest_ms())),
            ("screen, p50 / p99 in ms", both(screens)),
            ("key until saved, p50 / p99 in ms", both(autosaves)),
            ("autosave kept its interval", yes_or_no(self.kept_interval())),
            ("post until shown, p50 / p99 in ms", both(posts)),
            ("posts not yet shown at the end", self.record.posts_not_shown.to_string()),
            ("posts within five seconds", yes_or_no(self.showed_posts())),
            ("squeeze's share of the CPU in %", whole(squeeze.map(|it| it.cpu_percent))),
            ("seconds more until as fast as before", cell(squeeze, |it| self.squeeze_recovery(it))),
            ("elections before the failure", cell(self.elections_before_failure, |it| it.to_string())),
            ("elections after it", cell(self.elections_after_failure, |it| it.to_string())),
            ("pause after the failure in ms", whole(self.pause_ms())),
            ("receipts in the 10 s after it", cell(failover, |it| it.receipts.count.to_string())),
            ("  p99 / slowest in ms", cell(failover, |it| p99_and_slowest(it.receipts))),
            ("  submissions without a receipt", cell(failover, |it| it.unanswered.to_string())),
            ("screens in the 10 s after it", cell(failover, |it| it.screens.count.to_string())),
            ("  p99 / slowest in ms", cell(failover, |it| p99_and_slowest(it.screens))),
            ("busiest node's share in %", self.load.busiest_percent.map_or("-".into(), |share| share.to_string())),
            ("memory per open program in KB", self.bytes_per_program.map_or("-".into(), |it| (it / 1_000).to_string())),
            ("cores used by nodes / programs", format!("{node_cores} / {:.2}", self.load.program_cores)),
            ("new connections", self.timeline.iter().map(|second| second.new_connections).sum::<u64>().to_string()),
            ("  after the start", self.connections_after_start.to_string()),
            ("programs' longest lag in ms", lag.as_millis().to_string()),
            ("  after the start, p99 / worst", p99_and_slowest(client_lag(&self.timeline))),
            ("errors shown", errors.values().sum::<u32>().to_string()),
            ("students with lost work", self.lost.len().to_string()),
        ]
    }

    pub fn to_json(&self) -> Value {
        let Record { receipts, screens, autosaves, posts, errors, .. } = &self.record;
        let ms = |stats| p99(stats).map(rounded);
        let mut fields = json!({
            "release": self.release, "students": self.students, "fast": self.is_fast(), "whole": self.is_whole,
            "receipts": receipts.count(), "receipt_p99_ms": ms(receipts),
            "screens": screens.count(), "screen_p99_ms": ms(screens),
            "autosave_p99_ms": ms(autosaves), "kept_interval": self.kept_interval(),
            "post_p99_ms": ms(posts), "showed_posts": self.showed_posts(), "pause_ms": self.pause_ms().map(rounded),
            "busiest_percent": self.load.busiest_percent, "bytes_per_program": self.bytes_per_program,
            "node_cores": self.load.node_cores.map(rounded), "program_cores": rounded(self.load.program_cores),
            "errors": errors, "lost": self.lost, "usable": self.is_usable(),
            "posts_not_shown": self.record.posts_not_shown,
            "first_screen_p99_ms": p99(&self.record.first_screens).map(rounded),
            "opening_seconds": self.opening_seconds().map(rounded),
            "recovery_seconds": self.recovery_seconds().map(rounded),
            "timeline": self.timeline.iter().map(Second::to_json).collect::<Vec<_>>(),
        });

        // More fields in one `json!` would approach the compiler's recursion limit.
        let lag = client_lag(&self.timeline);
        fields["expected_receipts"] = json!(self.expected_receipts);
        fields["slowest_receipt_ms"] = json!(self.receipts().slowest_ms());
        fields["after_failure"] = json!(self.after_failure().map(Period::to_json));
        fields["client_lag_p99_ms"] = json!(lag.p99_ms());
        fields["client_lag_worst_ms"] = json!(lag.slowest_ms());
        fields["connections_after_start"] = json!(self.connections_after_start);
        fields["elections_before_failure"] = json!(self.elections_before_failure);
        fields["elections_after_failure"] = json!(self.elections_after_failure);
        fields["squeeze"] = json!(self.squeeze.as_ref().map(|it| it.to_json(&self.record.waits, self.length / 2)));
        fields
    }
}

/// Formats a table with a column for each class.
pub fn table(outcomes: &[Outcome]) -> String {
    columns(&outcomes.iter().map(Outcome::rows).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_fast(change: impl FnOnce(&mut Outcome)) -> bool {
        let mut record = Record::default();
        record.receipts.record_latency(Duration::from_millis(900));
        record.screens.record_latency(Duration::from_millis(900));
        let mut outcome = Outcome { students: 1, is_whole: true, record, ..Outcome::default() };
        change(&mut outcome);
        outcome.is_fast()
    }

    /// Students who never got an answer have no latency, so the percentiles alone would flatter.
    #[test]
    fn class_is_fast_only_if_everybody_was_served() {
        assert!(is_fast(|_| {}));
        assert!(!is_fast(|it| it.record.screens.record_latency(Duration::from_secs(2))));
        assert!(!is_fast(|it| it.record.receipts = Stats::default()));
        assert!(!is_fast(|it| it.record.fail("waited".into())));
        assert!(!is_fast(|it| it.is_whole = false));
    }
}
