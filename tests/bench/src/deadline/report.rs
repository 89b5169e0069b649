//! Judges and formats the results of the classes.

use serde_json::{Value, json};

use super::record::Record;
use super::student::AUTOSAVE_INTERVAL;
use crate::report::{columns, rounded};
use crate::stats::Stats;

/// The limit for the p99 of receipts and screens, and for the delay of autosave.
pub const MAX_WAIT_MS: f64 = 1_000.0;
const MAX_POST_MS: f64 = 5_000.0;
const MAX_ERRORS_SHOWN: usize = 5;

/// The load on the machine before the kill.
pub struct Load {
    /// The busiest node's share of the homes that were loaded. A program loads its home from the node that it uses.
    pub busiest_percent: Option<u64>,
    pub node_cores: f64,
    pub program_cores: f64,
}

/// The result of one class.
pub struct Outcome {
    pub release: &'static str,
    pub students: u32,
    /// False if the class ended early, or if some students never finished.
    pub is_whole: bool,
    pub record: Record,
    pub load: Load,
    /// The growth of all nodes' memory, divided by the open programs.
    pub bytes_per_program: u64,
    /// A message for each student whose acknowledged work could not be read back.
    pub lost: Vec<String>,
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

impl Outcome {
    /// Returns true if nobody saw an error, and the p99 of receipts and of screens is under a second.
    pub fn is_fast(&self) -> bool {
        let Record { receipts, screens, errors, .. } = &self.record;
        self.is_whole && errors.is_empty() && is_within(receipts, MAX_WAIT_MS) && is_within(screens, MAX_WAIT_MS)
    }

    fn kept_interval(&self) -> bool {
        is_within(&self.record.autosaves, AUTOSAVE_INTERVAL.as_secs_f64() * 1_000.0 + MAX_WAIT_MS)
    }

    fn showed_posts(&self) -> bool {
        is_within(&self.record.posts, MAX_POST_MS)
    }

    fn pause_ms(&self) -> Option<f64> {
        self.record.pause.map(|pause| pause.as_secs_f64() * 1_000.0)
    }

    /// Describes the class in a line, followed by its errors.
    pub fn summary(&self) -> String {
        let Record { receipts, screens, autosaves, errors, .. } = &self.record;
        let verdict = match (self.is_fast(), self.is_whole) {
            (true, _) => "fast",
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
        vec![
            ("", self.release.into()),
            ("students", self.students.to_string()),
            ("both p99 under a second", yes_or_no(self.is_fast())),
            ("receipt, p50 / p99 in ms", both(receipts)),
            ("screen, p50 / p99 in ms", both(screens)),
            ("key until saved, p50 / p99 in ms", both(autosaves)),
            ("autosave kept its interval", yes_or_no(self.kept_interval())),
            ("post until shown, p50 / p99 in ms", both(posts)),
            ("posts within five seconds", yes_or_no(self.showed_posts())),
            ("pause after the kill in ms", whole(self.pause_ms())),
            ("busiest node's share in %", self.load.busiest_percent.map_or("-".into(), |share| share.to_string())),
            ("memory per open program in KB", (self.bytes_per_program / 1_000).to_string()),
            ("cores used by nodes / programs", format!("{:.2} / {:.2}", self.load.node_cores, self.load.program_cores)),
            ("errors shown", errors.values().sum::<u32>().to_string()),
            ("students with lost work", self.lost.len().to_string()),
        ]
    }

    pub fn to_json(&self) -> Value {
        let Record { receipts, screens, autosaves, posts, errors, .. } = &self.record;
        let ms = |stats| p99(stats).map(rounded);
        json!({
            "release": self.release, "students": self.students, "fast": self.is_fast(), "whole": self.is_whole,
            "receipts": receipts.count(), "receipt_p99_ms": ms(receipts),
            "screens": screens.count(), "screen_p99_ms": ms(screens),
            "autosave_p99_ms": ms(autosaves), "kept_interval": self.kept_interval(),
            "post_p99_ms": ms(posts), "showed_posts": self.showed_posts(), "pause_ms": self.pause_ms().map(rounded),
            "busiest_percent": self.load.busiest_percent, "bytes_per_program": self.bytes_per_program,
            "node_cores": rounded(self.load.node_cores), "program_cores": rounded(self.load.program_cores),
            "errors": errors, "lost": self.lost,
        })
    }
}

/// Formats a table with a column for each class.
pub fn table(outcomes: &[Outcome]) -> String {
    columns(&outcomes.iter().map(Outcome::rows).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn is_fast(change: impl FnOnce(&mut Outcome)) -> bool {
        let mut record = Record::default();
        record.receipts.record_latency(Duration::from_millis(900));
        record.screens.record_latency(Duration::from_millis(900));
        let load = Load { busiest_percent: None, node_cores: 0.0, program_cores: 0.0 };
        let mut outcome =
            Outcome { release: "", students: 1, is_whole: true, record, load, bytes_per_program: 0, lost: Vec::new() };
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
