//! Verifies the outcomes of automatic checks. Each piece of work must get exactly one outcome per checker version. That
//! outcome must be correct and must never change.
//!
//! The checker's program prints the submitted value, the checker version and a random UUID. This output shows whether a
//! result came from a different piece of work, from another version or from a second run.

use std::collections::BTreeMap;
use std::fmt;

use super::{Finding, Nanos, Row};

/// The maximum score of the checker.
pub const POINTS: u64 = 10;
/// The checker's program deliberately fails if the submitted value is a multiple of this number.
const FAIL_DIVISOR: u64 = 10;
/// How many times runners may fail on a check before it is marked "could not be checked".
const MAX_TRIES: usize = 3;
/// The prefix of the reason that a runner reports if the checker's program fails.
const NO_RESULT: &str = "The checker has no result";

/// Returns the `run_autograder` script for a checker version. The script expects the submitted text `value N`.
pub fn program(version: u32) -> String {
    format!(
        r#"#!/bin/bash
read -r _ value < submission/submission.txt
read -r run < /proc/sys/kernel/random/uuid
(( value % {FAIL_DIVISOR} )) || exit 1
sleep 0.$(( value % 3 ))
printf '{{"tests": [{{"name": "sum", "score": %d, "max_score": {POINTS}, "output": "value %d, version {version}, run %s"}}]}}' \
  $(( (value + {version}) % {POINTS} )) "$value" "$run" > results/results.json
"#
    )
}

/// Identifies a text submitted to an assignment. Submissions with the same `Work` get the same check outcomes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Work {
    /// The number of the assignment.
    pub assignment: u32,
    /// The number `N` in the submitted text `value N`.
    pub value: u64,
}

/// The state of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum State {
    /// The check is queued or running.
    Pending,
    /// The check has a result: the score in whole points (`None` if it is fractional) and the test's output.
    Checked(Option<u64>, String),
    /// The work could not be checked, for the given reason.
    Failed(String),
}

impl fmt::Display for State {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Pending => write!(f, "no outcome"),
            Self::Checked(Some(score), output) => write!(f, "{score} points: {output}"),
            Self::Checked(None, output) => write!(f, "no whole points: {output}"),
            Self::Failed(reason) => write!(f, "could not be checked: {}", reason.trim()),
        }
    }
}

/// The result of reading a submission's check once.
#[derive(Clone, Debug)]
pub struct Observation {
    /// The submission's work.
    pub work: Work,
    /// The version of the checker.
    pub version: u32,
    /// The state that the node reported.
    pub state: State,
    /// The node that answered.
    pub node: u32,
    /// When the request was sent.
    pub call: Nanos,
    /// When the response arrived.
    pub end: Nanos,
}

impl Observation {
    fn row(&self) -> Row {
        let (op, answer) = ("read the check".into(), self.state.to_string());
        Row { client: 0, node: self.node, call: self.call, end: Some(self.end), op, answer }
    }
}

/// Tracks the observed outcomes. Also tracks runner faults, which may explain a failed check.
#[derive(Debug, Default)]
pub struct Outcomes {
    first: BTreeMap<(Work, u32), Observation>,
    submitted: BTreeMap<Work, Nanos>,
    /// When each runner fault ended, or `Nanos::MAX` if it is still active.
    fault_ends: Vec<Nanos>,
}

impl Outcomes {
    /// Records that `work` is about to be submitted.
    pub fn submit(&mut self, work: Work, at: Nanos) {
        self.submitted.entry(work).or_insert(at);
    }

    /// Records the start of a runner fault. A fault can make one try of each check fail. Returns the number to pass to
    /// `end_fault`.
    pub fn begin_fault(&mut self) -> usize {
        self.fault_ends.push(Nanos::MAX);
        self.fault_ends.len() - 1
    }

    /// Records the end of a runner fault.
    pub fn end_fault(&mut self, number: usize, at: Nanos) {
        self.fault_ends[number] = at;
    }

    /// Returns the number of results and the number of failed checks.
    pub fn counts(&self) -> (usize, usize) {
        let failed = self.first.values().filter(|observed| matches!(observed.state, State::Failed(_))).count();
        (self.first.len() - failed, failed)
    }

    /// Records an observation. Returns a finding if it is wrong or contradicts an earlier one.
    pub fn observe(&mut self, observed: Observation) -> Option<Finding> {
        let Work { assignment, value } = observed.work;
        let key = format!("assignment {assignment}, value {value}, version {}", observed.version);
        if let Some(first) = self.first.get(&(observed.work, observed.version)) {
            let message = match &observed.state {
                state if *state == first.state => return None,
                State::Pending if observed.call <= first.end => return None,
                State::Pending => "its outcome was lost",
                State::Checked(..) | State::Failed(_) => "it has two outcomes",
            };
            return Some(Finding::new(&key, message, vec![first.row(), observed.row()]));
        }
        let finding = self.find_error(&observed).map(|message| Finding::new(&key, message, vec![observed.row()]));
        if observed.state != State::Pending {
            self.first.insert((observed.work, observed.version), observed);
        }
        finding
    }

    /// Returns a description of the error if the observed outcome is wrong.
    fn find_error(&self, observed: &Observation) -> Option<String> {
        let (value, version) = (observed.work.value, observed.version);
        let should_fail = value.is_multiple_of(FAIL_DIVISOR);
        match &observed.state {
            State::Pending => None,
            State::Checked(..) if should_fail => Some("it has a result, but its checker writes none".into()),
            State::Checked(score, output) => {
                let (points, prefix) =
                    ((value + u64::from(version)) % POINTS, format!("value {value}, version {version},"));
                let is_right = *score == Some(points) && output.starts_with(&prefix);
                (!is_right).then(|| format!("its result is wrong; right is `{points} points: {prefix} …`"))
            }
            State::Failed(_) if should_fail => None,
            State::Failed(reason) if reason.starts_with(NO_RESULT) => Some("its checker failed on good work".into()),
            State::Failed(_) => {
                let since = self.submitted.get(&observed.work).copied().unwrap_or_default();
                let faults = self.fault_ends.iter().filter(|end| **end >= since).count();
                (faults < MAX_TRIES).then(|| format!("it was given up after only {faults} faults of runners"))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn result(score: u64, output: &str) -> State {
        State::Checked(Some(score), output.into())
    }

    /// Observes `states` in order, for `value` and checker version 2. Returns the violation messages.
    fn observe_all(outcomes: &mut Outcomes, value: u64, states: Vec<State>) -> Vec<String> {
        let work = Work { assignment: 1, value };
        outcomes.submit(work, 10);
        let observations = (10..).zip(states).map(|(at, state)| Observation {
            work,
            version: 2,
            state,
            node: 1,
            call: at * 2,
            end: at * 2 + 1,
        });
        observations.filter_map(|observation| outcomes.observe(observation)).map(|finding| finding.message).collect()
    }

    fn violations(value: u64, states: Vec<State>) -> Vec<String> {
        observe_all(&mut Outcomes::default(), value, states)
    }

    #[test]
    fn detects_lost_or_changed_outcome() {
        let right = result(5, "value 3, version 2, run a");
        assert!(violations(3, vec![State::Pending, right.clone(), right.clone()]).is_empty());
        assert_eq!(violations(3, vec![right.clone(), State::Pending]), ["its outcome was lost"]);
        for second in [result(5, "value 3, version 2, run b"), State::Failed("killed".into())] {
            assert_eq!(violations(3, vec![right.clone(), second]), ["it has two outcomes"]);
        }
    }

    #[test]
    fn concurrent_read_is_allowed_to_miss_an_outcome() {
        let (mut outcomes, work) = (Outcomes::default(), Work { assignment: 1, value: 3 });
        let state = result(5, "value 3, version 2, run a");
        let first = Observation { work, version: 2, state, node: 1, call: 1, end: 5 };
        assert_eq!(outcomes.observe(first.clone()), None);
        assert_eq!(outcomes.observe(Observation { state: State::Pending, call: 4, end: 9, ..first }), None);
    }

    #[test]
    fn detects_result_for_wrong_work_or_version() {
        for wrong in
            [(4, "value 3, version 2, run a"), (5, "value 13, version 2, run a"), (5, "value 3, version 12, run a")]
        {
            let found = violations(3, vec![result(wrong.0, wrong.1)]);
            assert!(found.len() == 1 && found[0].starts_with("its result is wrong"), "{wrong:?}: {found:?}");
        }
        assert_eq!(violations(20, vec![result(2, "value 20, version 2, run a")]).len(), 1);
    }

    /// A fault only counts if it ended after the work was submitted.
    #[test]
    fn check_of_good_work_may_fail_only_after_three_runner_faults() {
        let after = |ends: &[Nanos], reason: &str| {
            let mut outcomes = Outcomes::default();
            for end in ends {
                let number = outcomes.begin_fault();
                outcomes.end_fault(number, *end);
            }
            observe_all(&mut outcomes, 3, vec![State::Failed(reason.into())])
        };
        assert!(after(&[11, 12, 13], "killed").is_empty());
        assert_eq!(after(&[9, 12, 13], "killed"), ["it was given up after only 2 faults of runners"]);
        assert_eq!(after(&[11, 12, 13], NO_RESULT), ["its checker failed on good work"]);
        assert!(violations(20, vec![State::Failed(NO_RESULT.into())]).is_empty());
    }
}
