//! The final report of a run, formatted as text or as one line of JSON.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use crate::chaos::availability::Pause;
use crate::chaos::checking::CheckStats;
use crate::chaos::coursework::Counts;
use crate::chaos::nemesis::FaultCounts;

/// The results and statistics of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The seed that reproduces the fault plan.
    pub seed: u64,
    /// The number of nodes.
    pub nodes: u32,
    /// How long the clients ran.
    pub duration: Duration,
    /// How the network was simulated: `namespaces` or `proxies`.
    pub network: &'static str,
    /// The number of operations checked for linearizability.
    pub operations: u64,
    /// The number of checked writes that never got a response.
    pub unknown: u64,
    /// The number of acknowledged writes.
    pub acknowledged: u64,
    /// The number of registers, lists and idempotency keys that were checked.
    pub keys: u64,
    /// The faults that were injected, and those that could not be.
    pub faults: FaultCounts,
    /// Statistics about checks, if the run had runners and didn't end early.
    pub checks: Option<CheckStats>,
    /// Statistics about grades, course folders and pushes. Empty with `--no-coursework`.
    pub coursework: Counts,
    /// The number of violations.
    pub violations: u64,
    /// The number of keys for which the linearizability search gave up.
    pub undecided: u64,
    /// The longest time without an acknowledged write.
    pub longest_pause: Pause,
    /// The longest time without an acknowledged write while a majority was available.
    pub longest_pause_with_majority: Pause,
    /// The final Raft term, which shows how many elections were started.
    pub term: u64,
    /// The time from healing the last fault until every node accepted writes.
    pub recovery: Duration,
}

impl Report {
    /// Returns true if the run checked some operations, found no violations, and reached a verdict for every key.
    pub fn is_clean(&self) -> bool {
        self.violations == 0 && self.undecided == 0 && self.operations > 0
    }

    /// Returns the report as JSON.
    pub fn json(&self) -> Value {
        let checks = self.checks.as_ref().map(|it| {
            json!({
                "runners": it.runners, "submissions": it.submissions, "versions": it.versions, "results": it.results,
                "could_not_be_checked": it.failed, "faults": it.faults,
            })
        });
        json!({
            "operations": self.operations,
            "faults": self.faults.injected,
            "checks": checks,
            "coursework": self.coursework,
            "violations": self.violations,
            "longest_pause_ms": millis(self.longest_pause.duration),
            "longest_pause_at_s": self.longest_pause.start.as_secs(),
            "longest_pause_with_majority_ms": millis(self.longest_pause_with_majority.duration),
            "longest_pause_with_majority_at_s": self.longest_pause_with_majority.start.as_secs(),
            "not_injected": self.faults.failed,
            "undecided": self.undecided,
            "unknown_outcomes": self.unknown,
            "acknowledged_writes": self.acknowledged,
            "keys": self.keys,
            "term": self.term,
            "recovery_ms": millis(self.recovery),
            "seconds": self.duration.as_secs(),
            "nodes": self.nodes,
            "network": self.network,
            "seed": self.seed,
        })
    }
}

fn millis(span: Duration) -> u64 {
    u64::try_from(span.as_millis()).unwrap_or(u64::MAX)
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rate = self.operations / self.duration.as_secs().max(1);
        writeln!(
            f,
            "{} operations on {} keys in {} s ({rate} a second), {} of unknown outcome; {} writes acknowledged",
            self.operations,
            self.keys,
            self.duration.as_secs(),
            self.unknown,
            self.acknowledged
        )?;
        let faults: Vec<String> = self.faults.injected.iter().map(|(kind, count)| format!("{kind} {count}")).collect();
        writeln!(f, "faults: {}", faults.join(", "))?;
        for (reason, count) in &self.faults.failed {
            writeln!(f, "not injected, {count} times: {reason}")?;
        }
        writeln!(
            f,
            "longest pause {} ms (from {:.1} s), {} ms while a majority could work (from {:.1} s); term {}; writable {} ms after \
             the last fault",
            millis(self.longest_pause.duration),
            self.longest_pause.start.as_secs_f64(),
            millis(self.longest_pause_with_majority.duration),
            self.longest_pause_with_majority.start.as_secs_f64(),
            self.term,
            millis(self.recovery)
        )?;
        if let Some(CheckStats { runners, submissions, versions, results, failed, faults }) = &self.checks {
            let faults: Vec<String> = faults.iter().map(|(kind, count)| format!(", {kind} {count}")).collect();
            writeln!(
                f,
                "checks: {submissions} submissions, {versions} checker versions, {results} results, {failed} could not be \
                 checked; runners {runners}{}",
                faults.concat()
            )?;
        }
        if !self.coursework.is_empty() {
            let counts: Vec<String> = self.coursework.iter().map(|(kind, count)| format!("{kind} {count}")).collect();
            writeln!(f, "coursework: {}", counts.join(", "))?;
        }
        if self.undecided > 0 {
            writeln!(f, "for {} keys the search was given up", self.undecided)?;
        }
        match self.violations {
            0 => writeln!(f, "no violation"),
            count => writeln!(f, "{count} violations; seed {}", self.seed),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report() -> Report {
        Report {
            seed: 7,
            nodes: 3,
            duration: Duration::from_mins(1),
            network: "namespaces",
            operations: 60_000,
            unknown: 12,
            acknowledged: 20_000,
            keys: 50,
            faults: FaultCounts::default(),
            checks: None,
            coursework: [("pushes", 4)].into(),
            violations: 0,
            undecided: 0,
            longest_pause: Pause { duration: Duration::from_millis(1_234), start: Duration::from_secs(5) },
            longest_pause_with_majority: Pause { duration: Duration::from_millis(700), start: Duration::from_secs(40) },
            term: 9,
            recovery: Duration::from_millis(80),
        }
    }

    #[test]
    fn json_and_text_show_same_results() {
        let mut report = report();
        report.faults.injected.insert("kill_leader", 3);
        report.faults.failed.insert("packet_loss: no nft".into(), 2);
        let json = report.json();
        assert_eq!((&json["operations"], &json["faults"]["kill_leader"]), (&json!(60_000), &json!(3)));
        assert_eq!((&json["violations"], &json["longest_pause_ms"]), (&json!(0), &json!(1_234)));
        let text = report.to_string();
        for part in [
            "60000 operations",
            "1234 ms (from 5.0 s), 700 ms while a majority could work (from 40.0 s)",
            "1000 a second",
            "kill_leader 3",
            "coursework: pushes 4",
            "2 times: packet_loss: no nft",
            "no violation",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }

    #[test]
    fn undecided_or_empty_run_is_not_clean() {
        assert!(report().is_clean());
        assert!(!Report { undecided: 1, ..report() }.is_clean());
        assert!(!Report { operations: 0, ..report() }.is_clean());
        assert!(!Report { violations: 1, ..report() }.is_clean());
    }
}
