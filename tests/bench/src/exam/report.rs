//! Holds the targets, and formats the results of the runs.

use std::ops::Range;
use std::time::Duration;

use serde_json::{Map, Value, json};

use super::check::Findings;
use super::cpu::{PHASES, Usage};
use super::record::{Figure, Record};
use super::scenario::{Mode, Scenario};
use crate::deadline::waits::Summary;
use crate::report::{columns, rounded};

/// This much time after the leader's failure is also reported separately.
const FAILOVER_WINDOW: Duration = Duration::from_secs(10);
const MAX_PROBLEMS_SHOWN: usize = 16;

#[derive(Clone, Copy)]
enum Target {
    /// Any time will do.
    Completion,
    P99UnderOneSecond,
    AllUnderTenSeconds,
}

/// The waits for one thing.
struct Row {
    name: &'static str,
    waits: Summary,
    expected: usize,
    target: Target,
}

impl Row {
    /// A wait that never ended has no time, so it must miss the target by its absence.
    fn is_met(&self) -> bool {
        let is_fast = match self.target {
            Target::Completion => true,
            Target::P99UnderOneSecond => self.waits.p99.is_some_and(|it| it < Duration::from_secs(1)),
            Target::AllUnderTenSeconds => self.waits.slowest.is_some_and(|it| it < Duration::from_secs(10)),
        };
        is_fast && self.waits.count == self.expected
    }

    fn cell(&self) -> String {
        let times = self.waits.p99_ms().zip(self.waits.slowest_ms());
        times.map_or_else(|| "-".into(), |(p99, slowest)| format!("{p99:.0} / {slowest:.0}"))
    }

    fn to_json(&self) -> Value {
        json!({
            "count": self.waits.count, "expected": self.expected, "met": self.is_met(),
            "p99_ms": self.waits.p99_ms(), "slowest_ms": self.waits.slowest_ms(),
        })
    }
}

/// The result of one run.
#[derive(Default)]
pub struct Outcome {
    pub release: &'static str,
    pub scenario: Scenario,
    pub record: Record,
    pub findings: Findings,
    /// Why the exam could not be played to its end.
    pub interruption: Option<String>,
    pub sign_in_cpu_ms: f64,
    pub phases: Vec<Usage>,
}

impl Outcome {
    fn waits(&self) -> Vec<Row> {
        use Target::{AllUnderTenSeconds, Completion, P99UnderOneSecond};
        let scenario = self.scenario;
        let row = |name: &'static str, figure: Figure, target: Target| {
            let waits = Summary::of(self.record.waits_for(figure).iter().map(|wait| wait.took));
            Row { name, waits, expected: scenario.students as usize, target }
        };
        let failover = self.record.failed_after.map_or_default(|time| time..time + FAILOVER_WINDOW);
        let answers: usize = (0..scenario.students).map(|student| scenario.answers(student).count()).sum();

        let mut rows = vec![row("sign-in", Figure::SignIn, Completion)];
        match scenario.mode {
            Mode::Quiz => rows.extend([
                row("first question", Figure::FirstQuestion, P99UnderOneSecond),
                Row { expected: answers, ..row("answer", Figure::Answer, P99UnderOneSecond) },
                self.during("answer in the failover", Figure::Answer, &failover, Completion),
                row("score after the end", Figure::End, AllUnderTenSeconds),
            ]),
            Mode::Programming => rows.extend([
                row("task", Figure::FirstQuestion, P99UnderOneSecond),
                row("starter files", Figure::StarterFiles, Completion),
                row("receipt", Figure::Receipt, P99UnderOneSecond),
                self.during("receipt in the failover", Figure::Receipt, &failover, Completion),
                row("end confirmed", Figure::End, AllUnderTenSeconds),
            ]),
        }
        rows.push(row("correction", Figure::Correction, AllUnderTenSeconds));
        rows.push(row("added time", Figure::AddedTime, AllUnderTenSeconds));

        if scenario.rush > 0 {
            rows.push(Row {
                expected: scenario.rush as usize,
                ..row("sign-in in the rush", Figure::RushSignIn, Completion)
            });
            if scenario.mode == Mode::Quiz {
                rows.push(self.during("answer in the rush", Figure::Answer, &self.rush(), P99UnderOneSecond));
            }
        }
        rows
    }

    /// Summarises the waits that were in progress at any time of `span`.
    fn during(&self, name: &'static str, figure: Figure, span: &Range<Duration>, target: Target) -> Row {
        let all = self.record.waits_for(figure).iter();
        let waits = Summary::of(all.filter(|it| it.began < span.end && it.ended() >= span.start).map(|it| it.took));
        Row { name, waits, expected: waits.count, target }
    }

    /// Returns the time from the rush's first password to its last home.
    fn rush(&self) -> Range<Duration> {
        let waits = self.record.waits_for(Figure::RushSignIn);
        let began = waits.iter().map(|wait| wait.began).min().unwrap_or_default();
        began..waits.iter().map(|wait| wait.ended()).max().unwrap_or_default()
    }

    /// Describes each fault and each missed target. Errors come last, because they can have many wordings.
    fn problems(&self) -> Vec<String> {
        let missed =
            |row: Row| format!("missed: {}, {} ms, {} of {}", row.name, row.cell(), row.waits.count, row.expected);

        let mut problems = Vec::new();
        problems.extend(self.findings.lost.iter().map(|it| format!("LOST: {it}")));
        problems.extend(self.findings.wrong_scores.iter().map(|it| format!("WRONG SCORE: {it}")));
        problems.extend(self.interruption.iter().map(|it| format!("interrupted: {it}")));
        problems.extend(self.waits().into_iter().filter(|row| !row.is_met()).map(missed));
        problems.extend(self.record.errors.iter().map(|(message, count)| format!("{count} times: {message}")));
        problems
    }

    pub fn summary(&self) -> String {
        let mut problems = self.problems();
        problems.truncate(MAX_PROBLEMS_SHOWN);
        if problems.is_empty() { "    All targets are met.".into() } else { format!("    {}", problems.join("\n    ")) }
    }

    fn ms_per_student(&self, seconds: f64) -> f64 {
        rounded(seconds * 1_000.0 / f64::from(self.scenario.students))
    }

    fn cells(&self) -> Vec<(&'static str, String)> {
        let Findings { intact, lost, right_scores, wrong_scores } = &self.findings;
        let mut cells: Vec<(&'static str, String)> = vec![
            ("", self.release.into()),
            ("students", self.scenario.students.to_string()),
            ("all targets met", if self.problems().is_empty() { "yes" } else { "NO" }.into()),
            ("errors shown", self.record.errors.values().sum::<u32>().to_string()),
            ("work read back / lost", format!("{intact} / {}", lost.len())),
        ];
        if self.scenario.mode == Mode::Quiz {
            cells.push(("scores right / wrong", format!("{right_scores} / {}", wrong_scores.len())));
        }
        cells.push(("leader's CPU ms per sign-in", format!("{:.0}", self.sign_in_cpu_ms)));
        cells.push(("apps' longest lag in ms", self.record.lag.as_millis().to_string()));

        cells.extend([("", String::new()), ("waits in ms", "p99 / slowest".into())]);
        cells.extend(self.waits().iter().map(|row| (row.name, row.cell())));

        cells.extend([("", String::new()), ("CPU ms per student, by phase", "nodes / apps".into())]);
        let both = |it: &Usage| format!("{:.1} / {:.1}", self.ms_per_student(it.nodes), self.ms_per_student(it.apps));
        for (index, name) in PHASES.into_iter().enumerate() {
            cells.push((name, self.phases.get(index).map_or_else(|| "-".into(), both)));
        }
        cells
    }

    pub fn to_json(&self) -> Value {
        let key = |name: &str| name.replace([' ', '-'], "_");
        let both = |it: &Usage| json!({ "nodes": self.ms_per_student(it.nodes), "apps": self.ms_per_student(it.apps) });
        let waits: Map<String, Value> = self.waits().iter().map(|row| (key(row.name), row.to_json())).collect();
        let cpu: Map<String, Value> = PHASES.into_iter().map(key).zip(self.phases.iter().map(both)).collect();

        let Scenario { mode, students, sign_in_seconds, seconds, rush, failure, first_week } = self.scenario;
        let Findings { intact, lost, right_scores, wrong_scores } = &self.findings;
        json!({
            "release": self.release, "mode": mode.name(), "students": students, "sign_in_seconds": sign_in_seconds,
            "seconds": seconds, "rush": rush, "failure": failure.name(), "first_week": first_week,
            "met": self.problems().is_empty(), "interruption": self.interruption, "errors": self.record.errors,
            "read_back": intact, "lost": lost, "right_scores": right_scores, "wrong_scores": wrong_scores,
            "waits": waits, "cpu_ms_per_student": cpu, "sign_in_cpu_ms": rounded(self.sign_in_cpu_ms),
            "client_lag_worst_ms": rounded(self.record.lag.as_secs_f64() * 1_000.0),
        })
    }
}

/// Formats a table with a column for each run.
pub fn table(outcomes: &[Outcome]) -> String {
    columns(&outcomes.iter().map(Outcome::cells).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::deadline::waits::Wait;

    fn set_waits(outcome: &mut Outcome, figure: Figure, times_ms: &[u64]) {
        let wait = |ms: &u64| Wait { began: Duration::ZERO, took: Duration::from_millis(*ms) };
        outcome.record.waits.insert(figure, times_ms.iter().map(wait).collect());
    }

    fn is_met(change: impl FnOnce(&mut Outcome)) -> bool {
        let scenario = Scenario { students: 2, seconds: 10, ..Scenario::default() };
        let mut outcome = Outcome { scenario, ..Outcome::default() };
        for figure in [Figure::FirstQuestion, Figure::Answer] {
            set_waits(&mut outcome, figure, &[10, 999]);
        }
        for figure in [Figure::SignIn, Figure::Correction, Figure::AddedTime, Figure::End] {
            set_waits(&mut outcome, figure, &[10, 9_999]);
        }

        change(&mut outcome);
        outcome.problems().is_empty()
    }

    #[test]
    fn targets_are_met_only_if_everybody_was_served_in_time() {
        assert!(is_met(|_| {}));
        assert!(!is_met(|it| set_waits(it, Figure::Answer, &[10, 1_001])));
        assert!(!is_met(|it| set_waits(it, Figure::End, &[10, 10_001])));
        assert!(!is_met(|it| set_waits(it, Figure::Correction, &[10])));
        assert!(!is_met(|it| it.scenario.rush = 1));
        assert!(!is_met(|it| it.record.fail("busy".into())));
        assert!(!is_met(|it| it.findings.lost.push("answer 1".into())));
        assert!(!is_met(|it| it.interruption = Some("no leader".into())));
    }
}
