//! The outcome of a check: test results with exact scores, and their visibility to students.

pub use lectern_frontend::bundle::classroom::parse_points;
use lectern_frontend::bundle::results::Results;
use lectern_frontend::bundle::test_files::file_name;
pub use lectern_frontend::features::checks::visibility::Visibility;
use lectern_grading::{points as decimal, test_names};
use serde_json::{Map, Value, json};

use crate::outcome::formats::{to_text, without_escapes};
use crate::sandbox::capture::{Captured, MAX_RUN_OUTPUT, truncate_middle};
use crate::sandbox::limits::LimitReached;

/// The name of the test that compiles the submission. It has no points.
pub const BUILD_TEST: &str = "compiles";
/// The maximum output kept for one test, in bytes.
pub const MAX_TEST_OUTPUT: usize = 64 << 10;
/// The outcome of a check.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "nearly every outcome is a report")]
pub enum Outcome {
    /// The submission was scored. This includes submissions whose program crashed.
    Checked(Report),
    /// The checker itself failed. This says nothing about the submission.
    Failed {
        /// Why the checker failed, for the staff to read.
        reason: String,
        /// The checker's output.
        output: String,
    },
    /// The run says too little about the work, for example because results are garbled or its files have other names.
    /// Any score would be a guess, so the staff decide.
    Unreadable {
        /// What happened, in one line that students may see.
        reason: String,
        /// The tests without a result, and what was printed. It may quote hidden tests.
        output: String,
    },
}

/// The test results of a submission. Scores are in ten-thousandths of a point.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    /// The sum of the test scores, unless the checker reported its own total.
    pub score: i64,
    /// The sum of the tests' maximum scores.
    pub max_score: i64,
    /// The tests, in the checker's order.
    pub tests: Vec<Test>,
    /// The checker's feedback on the submission as a whole.
    pub output: String,
    /// Determines when students may see `output` and the points that belong to no test.
    pub visibility: Visibility,
    /// The checker's stdout and stderr.
    pub log: String,
    /// When students may see `log`. If `None`, only the staff can see it.
    pub log_visibility: Option<Visibility>,
    /// Values for a leaderboard, as the checker wrote them.
    pub leaderboard: Vec<Value>,
    /// The limit that stopped the run, if any.
    pub limit_reached: Option<LimitReached>,
    /// True if a program timed out while it was starved of CPU, so that another run may score more.
    pub was_starved: bool,
    /// Where the scores come from.
    pub origin: Origin,
    /// True if a project was built, and one of its tests then failed.
    pub fails_after_build: bool,
    /// Where a project's results were found. Only a run that is to define the tests sets it.
    pub results: Results,
    /// The names of the tests that a project's tool has skipped. Only a run that is to define the tests sets it.
    pub skipped: Vec<String>,
    /// What a Gradescope autograder keeps for its next run.
    pub extra_data: Value,
}

/// Where a report's scores come from.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Origin {
    /// The tests state their own points.
    #[default]
    Explicit,
    /// A test tool listed tests, and each is worth a point.
    TestTool,
    /// None of the expected tests ran.
    NoTests,
}

/// The result of one test.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Test {
    /// The test's name.
    pub name: String,
    /// The file, class or suite that tells tests with the same name apart. It may be empty.
    pub suite: String,
    /// The points awarded, in ten-thousandths of a point.
    pub score: i64,
    /// The points possible, in ten-thousandths of a point.
    pub max_score: i64,
    /// Whether the test passed.
    pub status: Status,
    /// True if a test tool didn't run the test. Its status is then that of a failure.
    pub is_skipped: bool,
    /// When students may see the test.
    pub visibility: Visibility,
    /// The test's output or feedback.
    pub output: String,
    /// The checker's other fields, such as the test's number, tags and text formats. They are kept unchanged.
    pub extra_fields: Map<String, Value>,
    /// What the student's code did, as JSON. Only `Runner::add_traces` sets it.
    pub trace: String,
}

/// Whether a test passed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Status {
    /// The test passed.
    Passed,
    /// The test failed or produced no result.
    #[default]
    Failed,
}

impl Status {
    /// Returns the status's name in JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Failed => "failed",
        }
    }
}

impl Test {
    /// Creates an all-or-nothing test result: it scores `max_score` if it passed, and zero otherwise.
    pub fn new(name: impl Into<String>, max_score: i64, status: Status, output: impl Into<String>) -> Self {
        let score = if status == Status::Passed { max_score } else { 0 };
        Self { name: name.into(), score, max_score, status, output: output.into(), ..Self::default() }
    }

    /// Adds a tag, such as the test's file, by which patterns can select the test.
    pub(crate) fn with_tag(mut self, tag: &str) -> Self {
        let mut tags = self.extra_fields.get("tags").and_then(Value::as_array).cloned().unwrap_or_default();
        tags.push(json!(tag));
        self.extra_fields.insert("tags".into(), Value::Array(tags));
        self
    }

    /// Says which file has a unit test.
    pub(crate) fn in_file(self, path: &str) -> Self {
        Self { suite: path.into(), ..self }.with_tag(file_name(path))
    }

    /// Returns true if a pattern matches the test's name, its number or one of its tags.
    pub fn matches(&self, pattern: &str) -> bool {
        let tags = self.extra_fields.get("tags").and_then(Value::as_array).into_iter().flatten();
        let labels = tags.chain(self.extra_fields.get("number")).filter(|label| !label.is_null());
        let labels: Vec<String> = labels.map(to_text).collect();
        test_names::selects(pattern, &self.name, labels.iter().map(String::as_str))
    }

    fn to_json(&self) -> Value {
        let mut fields = json!({
            "name": self.name,
            "score": decimal::format(self.score),
            "max_score": decimal::format(self.max_score),
            "status": self.status.name(),
            "visibility": self.visibility.name(),
        });
        if let Value::Object(fields) = &mut fields {
            if !self.output.is_empty() {
                fields.insert("output".into(), self.output.clone().into());
            }
            fields.extend(self.extra_fields.clone());
        }
        fields
    }
}

impl Report {
    /// Creates a report by summing the tests' scores.
    pub fn from_tests(tests: Vec<Test>) -> Self {
        let sum = |points: fn(&Test) -> i64| tests.iter().map(points).fold(0, i64::saturating_add);
        Self { score: sum(|test| test.score), max_score: sum(|test| test.max_score), tests, ..Self::default() }
    }

    /// Removes colours and other escape sequences from the names and outputs.
    pub(crate) fn remove_escapes(&mut self) {
        let of_tests = self.tests.iter_mut().flat_map(|test| [&mut test.name, &mut test.output]);
        for text in of_tests.chain([&mut self.output, &mut self.log]) {
            *text = without_escapes(text);
        }
    }

    /// Truncates outputs that exceed the per-test or per-run limit, leaving a note where text was cut.
    #[must_use]
    pub fn truncate_outputs(mut self) -> Self {
        let mut remaining = MAX_RUN_OUTPUT;
        let texts = std::iter::once(&mut self.output).chain(self.tests.iter_mut().map(|test| &mut test.output));
        for text in texts {
            *text = truncate_middle(text, MAX_TEST_OUTPUT.min(remaining));
            remaining = remaining.saturating_sub(text.len());
        }
        self
    }
}

impl Outcome {
    /// Returns the outcome of a run in which the checker wrote no result. If the run reached a limit, the submission
    /// scores zero. Otherwise the checker has failed.
    pub fn without_result(reached: Option<LimitReached>, log: &Captured, reason: impl Into<String>) -> Self {
        let log = log.text();
        match reached.or_else(|| LimitReached::from_output(&log)) {
            Some(reached) => {
                let test = Test::new("Tests", 0, Status::Failed, reached.to_string());
                Self::Checked(Report { log, limit_reached: Some(reached), ..Report::from_tests(vec![test]) })
            }
            None => Self::Failed { reason: reason.into(), output: log },
        }
    }

    /// Returns the outcome as printed by `--json`.
    pub fn to_json(&self) -> Value {
        match self {
            Self::Checked(report) => json!({
                "outcome": "checked",
                "score": decimal::format(report.score),
                "max_score": decimal::format(report.max_score),
                "tests": report.tests.iter().map(Test::to_json).collect::<Vec<_>>(),
            }),
            Self::Failed { reason, output } => json!({"outcome": "failed", "reason": reason, "output": output}),
            Self::Unreadable { reason, output } => {
                json!({"outcome": "failed", "reason": reason, "output": output, "unreadable": true})
            }
        }
    }
}

/// Describes the first difference between two outcomes for the same submission. Returns `None` if they agree.
pub fn describe_difference(first: &Outcome, second: &Outcome) -> Option<String> {
    let (Outcome::Checked(first), Outcome::Checked(second)) = (first, second) else {
        let is_failed = |outcome: &Outcome| !matches!(outcome, Outcome::Checked(_));
        return (is_failed(first) != is_failed(second)).then(|| "the checker failed in one of them".into());
    };
    let name = |test: Option<&Test>| test.map_or_default(|test| test.name.clone());
    for index in 0..first.tests.len().max(second.tests.len()) {
        let (one, other) = (first.tests.get(index), second.tests.get(index));
        let result = |test: Option<&Test>| test.map(|test| (test.name.clone(), test.score, test.status));
        if result(one) == result(other) {
            continue;
        }
        return Some(match (one, other) {
            (Some(one), Some(other)) if one.name == other.name && one.score != other.score => {
                let (one_score, other_score) = (decimal::format(one.score), decimal::format(other.score));
                format!("`{}` got {one_score} points, then {other_score}", one.name)
            }
            (Some(one), Some(other)) if one.name == other.name => {
                format!("`{}` {}, then {}", one.name, one.status.name(), other.status.name())
            }
            _ => format!("test {} was `{}`, then `{}`", index + 1, name(one), name(other)),
        });
    }
    (first.score != second.score)
        .then(|| format!("the score was {}, then {}", decimal::format(first.score), decimal::format(second.score)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn json_has_exact_decimals_and_ordered_fields() {
        let report = Report::from_tests(vec![
            Test::new("hours", 25_000, Status::Passed, ""),
            Test::new("zero", 25_000, Status::Failed, "expected 0"),
        ]);
        assert_eq!(
            Outcome::Checked(report).to_json().to_string(),
            r#"{"outcome":"checked","score":"2.5","max_score":"5","tests":[{"name":"hours","score":"2.5","max_score":"2.5","status":"passed","visibility":"visible"},{"name":"zero","score":"0","max_score":"2.5","status":"failed","visibility":"visible","output":"expected 0"}]}"#
        );
    }

    #[test]
    fn parses_points_from_numbers_and_strings() {
        for (value, expected) in
            [(json!(3.333_333_3), 33_333), (json!("24.0"), 240_000), (json!(5), 50_000), (json!(-1), -10_000)]
        {
            assert_eq!(parse_points(&value), Some(expected), "{value}");
        }
        for value in [json!(null), json!("many"), json!("NaN"), json!(true), json!(1e300)] {
            assert_eq!(parse_points(&value), None, "{value}");
        }
    }

    #[test]
    fn truncates_output_per_test_and_run() {
        let long = "x".repeat(MAX_TEST_OUTPUT * 2);
        let report =
            Report::from_tests((0..40).map(|at| Test::new(format!("{at}"), 0, Status::Passed, &*long)).collect());
        let outputs: Vec<String> = report.truncate_outputs().tests.into_iter().map(|test| test.output).collect();
        assert!(outputs.iter().all(|output| output.contains("were cut here")));
        let total: usize = outputs.iter().map(String::len).sum();
        assert!(total < MAX_RUN_OUTPUT + 40 * 100, "{total}");
    }

    #[test]
    fn reports_which_test_differs() {
        let outcome = |score, status| {
            Outcome::Checked(Report::from_tests(vec![Test { score, status, name: "fast".into(), ..Test::default() }]))
        };
        let (full, partial) = (outcome(240_000, Status::Passed), outcome(204_000, Status::Passed));
        assert_eq!(describe_difference(&full, &full.clone()), None);
        assert_eq!(describe_difference(&full, &partial).unwrap(), "`fast` got 24 points, then 20.4");
        assert_eq!(
            describe_difference(&full, &outcome(240_000, Status::Failed)).unwrap(),
            "`fast` passed, then failed"
        );
        let failed = Outcome::Failed { reason: String::new(), output: String::new() };
        assert!(describe_difference(&full, &failed).is_some());
    }
}
