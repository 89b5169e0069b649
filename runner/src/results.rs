//! The outcome of a check: tests with exact scores, and who may see them.

use lectern_grading::points as decimal;
use serde_json::{Map, Value, json};

use crate::capture::{MOST_OF_A_RUN, MOST_OF_A_TEST, shortened};
use crate::{Captured, Reached};

/// The outcome of a check.
#[derive(Clone, Debug, PartialEq)]
pub enum Outcome {
    /// The submission has a score, even if its program crashed.
    Checked(Report),
    /// The checker itself failed. This says nothing about the submission.
    Failed {
        /// The reason, for the staff.
        reason: String,
        /// The checker's output.
        output: String,
    },
}

/// The scores of a submission, in ten-thousandths of a point.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    /// The sum, or what the checker put in its place.
    pub score: i64,
    /// The points that the tests are worth.
    pub max_score: i64,
    /// The tests, in the checker's order.
    pub tests: Vec<Test>,
    /// The checker's text about the whole submission.
    pub output: String,
    /// When students may see `output`, and points that belong to no test.
    pub visibility: Visibility,
    /// The checker's output.
    pub log: String,
    /// The people who may see that output; by default the staff.
    pub log_visibility: Option<Visibility>,
    /// Values for a leaderboard, as the checker wrote them.
    pub leaderboard: Vec<Value>,
    /// The limit that ended the run.
    pub reached: Option<Reached>,
}

/// A test.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Test {
    /// Its name.
    pub name: String,
    /// The points that the submission gets, in ten-thousandths.
    pub score: i64,
    /// The points that it is worth, in ten-thousandths.
    pub max_score: i64,
    /// Whether it passed.
    pub status: Status,
    /// The people who may see it.
    pub visibility: Visibility,
    /// The text of its result.
    pub output: String,
    /// Other fields, as the checker wrote them: its number, tags, formats.
    pub others: Map<String, Value>,
}

/// Whether a test passed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Status {
    /// It did.
    Passed,
    /// It did not, or has no result.
    #[default]
    Failed,
}

/// When students may see a test.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Visibility {
    /// At once.
    #[default]
    Visible,
    /// When nobody in the course can submit any more.
    AfterDueDate,
    /// With the grade.
    AfterPublished,
    /// Never.
    Hidden,
}

impl Status {
    /// Returns the name for scripts.
    pub fn name(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::Failed => "failed",
        }
    }
}

impl Visibility {
    /// Returns the name, which is that of Gradescope.
    pub fn name(self) -> &'static str {
        match self {
            Self::Visible => "visible",
            Self::AfterDueDate => "after_due_date",
            Self::AfterPublished => "after_published",
            Self::Hidden => "hidden",
        }
    }

    /// Finds a visibility by its name.
    pub fn named(name: &str) -> Option<Self> {
        [Self::Visible, Self::AfterDueDate, Self::AfterPublished, Self::Hidden].into_iter().find(|v| v.name() == name)
    }
}

impl Test {
    /// Makes a test that gives all of its points or none.
    pub fn of(name: impl Into<String>, max_score: i64, status: Status, output: impl Into<String>) -> Self {
        let score = if status == Status::Passed { max_score } else { 0 };
        Self { name: name.into(), score, max_score, status, output: output.into(), ..Self::default() }
    }

    fn json(&self) -> Value {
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
            fields.extend(self.others.clone());
        }
        fields
    }
}

impl Report {
    /// Adds up tests.
    pub fn of(tests: Vec<Test>) -> Self {
        let sum = |points: fn(&Test) -> i64| tests.iter().map(points).fold(0, i64::saturating_add);
        Self { score: sum(|test| test.score), max_score: sum(|test| test.max_score), tests, ..Self::default() }
    }

    /// Shortens what is too long, and says so in its place.
    #[must_use]
    pub fn within_limits(mut self) -> Self {
        let mut left = MOST_OF_A_RUN;
        let texts = std::iter::once(&mut self.output).chain(self.tests.iter_mut().map(|test| &mut test.output));
        for text in texts {
            *text = shortened(text, MOST_OF_A_TEST.min(left));
            left = left.saturating_sub(text.len());
        }
        self
    }
}

impl Outcome {
    /// Makes the outcome of a run whose checker wrote no result. If the run reached a limit, the submission is to blame.
    pub fn without_result(reached: Option<Reached>, log: &Captured, reason: impl Into<String>) -> Self {
        let log = log.text();
        match reached.or_else(|| Reached::from_output(&log)) {
            Some(reached) => {
                let test = Test::of("Tests", 0, Status::Failed, reached.to_string());
                Self::Checked(Report { log, reached: Some(reached), ..Report::of(vec![test]) })
            }
            None => Self::Failed { reason: reason.into(), output: log },
        }
    }

    /// Returns the line for scripts.
    pub fn json(&self) -> Value {
        match self {
            Self::Checked(report) => json!({
                "outcome": "checked",
                "score": decimal::format(report.score),
                "max_score": decimal::format(report.max_score),
                "tests": report.tests.iter().map(Test::json).collect::<Vec<_>>(),
            }),
            Self::Failed { reason, output } => json!({"outcome": "failed", "reason": reason, "output": output}),
        }
    }
}

/// Reads points out of a number or a text, and rounds them to ten-thousandths.
pub fn points(value: &Value) -> Option<i64> {
    let number = match value {
        Value::Number(number) => number.as_f64()?,
        Value::String(text) => text.trim().parse().ok()?,
        _ => return None,
    };
    decimal::parse(&format!("{number:.4}")).ok()
}

/// Tells how two outcomes for equal files disagree.
pub fn difference(first: &Outcome, second: &Outcome) -> Option<String> {
    let (Outcome::Checked(first), Outcome::Checked(second)) = (first, second) else {
        let is_failed = |outcome: &Outcome| matches!(outcome, Outcome::Failed { .. });
        return (is_failed(first) != is_failed(second)).then(|| "the checker failed in one of them".into());
    };
    let name = |test: Option<&Test>| test.map(|test| test.name.clone()).unwrap_or_default();
    for at in 0..first.tests.len().max(second.tests.len()) {
        let (one, other) = (first.tests.get(at), second.tests.get(at));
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
            _ => format!("test {} was `{}`, then `{}`", at + 1, name(one), name(other)),
        });
    }
    (first.score != second.score)
        .then(|| format!("the score was {}, then {}", decimal::format(first.score), decimal::format(second.score)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_line_has_exact_decimals_and_fields_in_order() {
        let report = Report::of(vec![
            Test::of("hours", 25_000, Status::Passed, ""),
            Test::of("zero", 25_000, Status::Failed, "expected 0"),
        ]);
        assert_eq!(
            Outcome::Checked(report).json().to_string(),
            r#"{"outcome":"checked","score":"2.5","max_score":"5","tests":[{"name":"hours","score":"2.5","max_score":"2.5","status":"passed","visibility":"visible"},{"name":"zero","score":"0","max_score":"2.5","status":"failed","visibility":"visible","output":"expected 0"}]}"#
        );
    }

    #[test]
    fn points_are_numbers_or_texts() {
        for (value, read) in
            [(json!(3.333_333_3), 33_333), (json!("24.0"), 240_000), (json!(5), 50_000), (json!(-1), -10_000)]
        {
            assert_eq!(points(&value), Some(read), "{value}");
        }
        for value in [json!(null), json!("many"), json!("NaN"), json!(true), json!(1e300)] {
            assert_eq!(points(&value), None, "{value}");
        }
    }

    #[test]
    fn a_run_keeps_a_mebibyte_of_output_and_a_test_64_kibibytes() {
        let long = "x".repeat(MOST_OF_A_TEST * 2);
        let report = Report::of((0..40).map(|at| Test::of(format!("{at}"), 0, Status::Passed, &*long)).collect());
        let outputs: Vec<String> = report.within_limits().tests.into_iter().map(|test| test.output).collect();
        assert!(outputs.iter().all(|output| output.contains("were cut here")));
        let total: usize = outputs.iter().map(String::len).sum();
        assert!(total < MOST_OF_A_RUN + 40 * 100, "{total}");
    }

    #[test]
    fn runs_that_disagree_name_the_test() {
        let outcome = |score, status| {
            Outcome::Checked(Report::of(vec![Test { score, status, name: "fast".into(), ..Test::default() }]))
        };
        let (all, some) = (outcome(240_000, Status::Passed), outcome(204_000, Status::Passed));
        assert_eq!(difference(&all, &all.clone()), None);
        assert_eq!(difference(&all, &some).unwrap(), "`fast` got 24 points, then 20.4");
        assert_eq!(difference(&all, &outcome(240_000, Status::Failed)).unwrap(), "`fast` passed, then failed");
        let failed = Outcome::Failed { reason: String::new(), output: String::new() };
        assert!(difference(&all, &failed).is_some());
    }
}
