//! Parses and runs one GitHub Classroom test. A test is either an entry of `autograding.json`, or a workflow step that
//! uses one of GitHub's three grader actions (io, command or Python).
//!
//! - <https://github.com/education/autograding> (comparisons in `src/runner.ts`)
//! - <https://github.com/classroom-resources/autograding-io-grader>, `-command-grader` and `-python-grader`
//!
//! The io grader's documentation calls the substring comparison `included`, but the grader accepts `contains`. This
//! module accepts both.

use std::time::{Duration, Instant};

use fancy_regex::Regex;
use lectern_frontend::bundle::sheet::shares;
use lectern_frontend::session::Result;
use serde::Deserialize;
use serde_json::Value;

use super::expression::Context;
use super::run::{Invocation, JobRun, variables};
use crate::contracts::workspace::{describe_failure, has_crashed};
use crate::contracts::{Parsed, reports};
use crate::outcome::formats::without_trailing_spaces;
use crate::outcome::results::{Status, Test, parse_points};
use crate::sandbox::process::ProgramResult;

/// The path of pytest's report, relative to `/autograder`.
const REPORT: &str = "results/pytest.xml";
const MAX_REPORT_BYTES: u64 = 16 << 20;
/// The shell script that stands in for GitHub's Python grader action. `$0` is the setup command, whose failure doesn't
/// stop the tests. If no file matches `*_test.py`, pytest finds the tests itself. Any existing pytest report is deleted
/// first, because a student's program could have forged it.
const PYTEST_SCRIPT: &str = r#"eval "$0"
rm -rf /autograder/results/pytest.xml
IFS='
'
set -f
exec python3 -m pytest -s --junitxml=/autograder/results/pytest.xml $(find . -type f -name '*_test.py' | sort)"#;
/// The fields of a test in `autograding.json`, in the order that `Grader::read` expects.
const FIELDS: [&str; 7] = ["name", "setup", "run", "input", "output", "comparison", "points"];
/// The names that GitHub's grader actions use for the settings in `FIELDS`, in the same order.
const INPUTS: [&str; 7] =
    ["test-name", "setup-command", "command", "input", "expected-output", "comparison-method", "max-score"];

/// A shell command and its pass condition.
#[derive(Clone, Debug, PartialEq)]
pub struct Grader {
    pub name: String,
    pub setup: String,
    pub run: String,
    pub input: String,
    /// The expected output, or a regex.
    pub expected: String,
    pub condition: PassCondition,
    pub timeout: Duration,
    /// True if the timeout covers the setup and the test together. Otherwise each gets the full timeout.
    shares_timeout: bool,
    pub points: i64,
    /// False if the workflow's `autograding-grading-reporter` step, which adds up the score, leaves this test out.
    pub is_reported: bool,
    pub options: Options,
}

/// Lectern's own fields of a test in `autograding.json`. Without them, a test runs as on GitHub.
#[derive(Clone, Debug, Default, Deserialize, PartialEq)]
#[serde(default)]
pub struct Options {
    /// If this test fails, the later ones fail with its output, and don't run.
    pub required: bool,
    ignore_trailing_spaces: bool,
    /// A failure shows the command, because its arguments are a part of the input.
    show_command: bool,
    exit_code: i32,
    error_output: Option<String>,
}

/// The condition for a test to pass.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PassCondition {
    /// The command exits with code 0.
    Succeeds,
    /// The command succeeds and its output equals the expected text.
    Prints,
    /// The command succeeds and its output contains the expected text.
    Includes,
    /// The command succeeds and its output matches the regex.
    Matches,
    /// The command runs pytest, and the points are split evenly among pytest's tests.
    Pytest,
}

impl Grader {
    /// Parses `autograding.json`.
    pub fn of_list(json: &str) -> Parsed<Vec<Self>> {
        let list: Value = serde_json::from_str(json).map_err(|error| error.to_string())?;
        let tests = list.get("tests").and_then(Value::as_array).ok_or("it has no `tests`")?;
        let read = |test: &Value| -> Parsed<Self> {
            let grader = Self::read(test, FIELDS, 1)?;
            let options = Options::deserialize(test).map_err(|error| format!("test `{}`: {error}", grader.name))?;
            Ok(Self { shares_timeout: true, options, ..grader })
        };
        tests.iter().map(read).collect()
    }

    /// Parses a test from the `with:` inputs of a workflow step that uses one of GitHub's grader actions.
    pub fn of_action(action: &str, step_name: &str, with: &Value) -> Parsed<Self> {
        let mut with = with.as_object().cloned().unwrap_or_default();
        // GitHub trims the whitespace around an action's inputs.
        for value in with.values_mut() {
            if let Value::String(text) = value {
                *text = text.trim().to_owned();
            }
        }
        if action.contains("/autograding-python-grader") {
            with.insert("test-name".into(), step_name.into());
            with.insert("command".into(), "python3 -m pytest".into());
            return Ok(Self { condition: PassCondition::Pytest, ..Self::read(&with.into(), INPUTS, 10)? });
        }
        if action.contains("/autograding-command-grader") {
            with.retain(|name, _| !matches!(name.as_str(), "input" | "expected-output"));
        }
        Self::read(&with.into(), INPUTS, 10)
    }

    /// Parses a test whose settings have the names in `fields` (either `FIELDS` or `INPUTS`). `default_minutes` is the
    /// timeout to use if the test has none.
    fn read(test: &Value, fields: [&str; 7], default_minutes: u64) -> Parsed<Self> {
        let [name, setup, run, input, output, comparison, score] = fields;
        let name = string_field(test, name)?;
        let test_error = |problem: String| format!("test `{name}`: {problem}");
        let field = |field: &str| string_field(test, field).map_err(test_error);
        let (input, expected, comparison) = (field(input)?, field(output)?, field(comparison)?);
        let condition = match &*comparison {
            // GitHub Classroom only compares output if the test has input or expected output.
            _ if expected.is_empty() && input.is_empty() => PassCondition::Succeeds,
            "exact" => PassCondition::Prints,
            "regex" => PassCondition::Matches,
            "" | "included" | "contains" => PassCondition::Includes,
            other => return Err(test_error(format!("`{other}` is not a comparison; use exact, included or regex"))),
        };
        let run = field(run)?;
        if run.trim().is_empty() {
            return Err(test_error("it has no command".into()));
        }
        let timeout = parse_minutes(&field("timeout")?).map_err(test_error)?;
        let timeout = timeout.unwrap_or(Duration::from_mins(default_minutes));
        let points = match test.get(score) {
            None | Some(Value::Null) => 0,
            Some(Value::String(points)) if points.is_empty() => 0,
            Some(value) => {
                parse_points(value).ok_or_else(|| test_error(format!("{value} is not a number of points")))?
            }
        };
        let setup = field(setup)?;
        Ok(Self {
            name,
            setup,
            run,
            input,
            expected,
            condition,
            timeout,
            shares_timeout: false,
            points,
            is_reported: true,
            options: Options::default(),
        })
    }

    /// Returns the test with its `${{ … }}` expressions replaced.
    pub fn expand(&self, context: &Context) -> Parsed<Self> {
        let mut test = self.clone();
        for text in [&mut test.name, &mut test.setup, &mut test.run, &mut test.input, &mut test.expected] {
            *text = context.expand(text)?;
        }
        Ok(test)
    }

    /// Returns true if passing takes an output that nothing in the sandbox can choose. Every output includes an empty
    /// text, and an expression can read what an earlier step wrote.
    pub fn compares_fixed_output(&self) -> bool {
        let compares = match self.condition {
            PassCondition::Succeeds | PassCondition::Pytest => false,
            PassCondition::Prints => true,
            PassCondition::Includes | PassCondition::Matches => !self.expected.trim().is_empty(),
        };
        compares && !self.expected.contains("${{")
    }

    /// Fails if the test's regex can't be compiled. Every student would fail such a test.
    pub fn validate(&self) -> Parsed<()> {
        match self.condition {
            PassCondition::Matches => self.regex().map(drop).map_err(|error| format!("test `{}`: {error}", self.name)),
            _ => Ok(()),
        }
    }

    fn regex(&self) -> Parsed<Regex> {
        Regex::new(&from_javascript(&self.expected))
            .map_err(|error| format!("The expression `{}` can't be used: {error}", self.expected))
    }

    /// Builds a failed result for this test, with `output` as the explanation.
    pub fn failed(&self, output: String) -> Vec<Test> {
        vec![Test::new(&*self.name, self.points, Status::Failed, output)]
    }

    /// Runs the test. As on GitHub, only the pytest grader passes the workflow's variables to its commands.
    pub fn check(&self, job: &mut JobRun, context: &Context) -> Result<Vec<Test>> {
        let began = Instant::now();
        let shell = |line: &str| Invocation::shell(line, self.timeout);
        if self.condition == PassCondition::Pytest {
            let mut invocation = Invocation { variables: variables(context), ..shell(PYTEST_SCRIPT) };
            invocation.command.push(self.setup.clone());
            let ended = job.run(invocation)?;
            return self.read_pytest_report(job, &ended);
        }
        if !self.setup.is_empty() {
            let ended = job.run(shell(&self.setup))?;
            if let Some(failure) = describe_failure(&ended) {
                return Ok(self.failed(format!(
                    "{}\n`{}`: {failure}",
                    ended.output.text().trim_end(),
                    self.setup.trim()
                )));
            }
        }
        let timeout = if self.shares_timeout { self.timeout.saturating_sub(began.elapsed()) } else { self.timeout };
        let merge_stderr = self.condition == PassCondition::Succeeds && self.options.error_output.is_none();
        let input = self.input.clone();
        let ended = job.run(Invocation { input, merge_stderr, timeout: Some(timeout), ..shell(&self.run) })?;
        let stdout = ended.output.text();
        let Some(problem) = self.problem(&ended) else {
            return Ok(vec![Test::new(&*self.name, self.points, Status::Passed, "")]);
        };
        let errors = ended.errors.text();
        let mut output = String::new();
        if !errors.trim().is_empty() {
            output = format!("{}\n", errors.trim_end());
        }
        if self.options.show_command {
            output = format!("{output}Command: {}\n", self.run);
        }
        if merge_stderr {
            output = format!("{}\n", stdout.trim_end());
        } else if !self.input.is_empty() {
            output = format!("{output}Input:\n{}\n", self.input.trim_end());
        }
        Ok(self.failed(output + &problem))
    }

    /// Says why a run fails the test. Returns `None` if it passes.
    fn problem(&self, ended: &ProgramResult) -> Option<String> {
        let wanted = self.options.exit_code;
        if has_crashed(ended) || (wanted == 0 && ended.code != 0) {
            return describe_failure(ended);
        }
        if ended.code != wanted {
            return Some(format!("The exit code must be {wanted}, but it was {}.", ended.code));
        }

        self.mismatch(&ended.output.text()).or_else(|| {
            let expected = self.normalize(self.options.error_output.as_ref()?);
            (expected != self.normalize(&ended.errors.text())).then(|| format!("Standard error must be:\n{expected}"))
        })
    }

    fn normalize(&self, text: &str) -> String {
        let text = text.trim();
        if self.options.ignore_trailing_spaces { without_trailing_spaces(text) } else { text.replace("\r\n", "\n") }
    }

    fn read_pytest_report(&self, job: &JobRun, ended: &ProgramResult) -> Result<Vec<Test>> {
        let report = job.workspace.files()?.read(REPORT, MAX_REPORT_BYTES).map_err(|error| error.to_string());
        // A skipped test passes, as in GitHub's Python grader.
        let tests = report.and_then(|report| {
            reports::junit_with(&String::from_utf8_lossy(&report.unwrap_or_default()), Status::Passed)
        });
        let output = format!("{}{}", ended.output.text(), describe_failure(ended).unwrap_or_default());
        // If pytest was interrupted, its report omits the tests that didn't run. Don't use such a report, or the tests
        // that did run would share all the points.
        let is_interrupted = ended.code > 1;
        Ok(match tests {
            Ok(tests) if tests.is_empty() || is_interrupted => self.failed(output),
            Ok(tests) => {
                let shares = shares(self.points, tests.len());
                tests
                    .into_iter()
                    .zip(shares)
                    .map(|(it, share)| Test::new(it.name, share, it.status, it.output))
                    .collect()
            }
            Err(reason) => self.failed(format!("{output}\nThe report of pytest can't be used: {reason}.")),
        })
    }

    /// Compares `output` with the expected output. Returns a failure message if they don't match.
    fn mismatch(&self, output: &str) -> Option<String> {
        let actual = self.normalize(output);
        let expected = self.normalize(&self.expected);
        let is_match = match self.condition {
            PassCondition::Succeeds | PassCondition::Pytest => true,
            PassCondition::Prints => actual == expected,
            PassCondition::Includes => actual.contains(&expected),
            PassCondition::Matches => {
                match self.regex().and_then(|regex| regex.is_match(&actual).map_err(|error| error.to_string())) {
                    Ok(is_match) => is_match,
                    Err(error) => return Some(error),
                }
            }
        };
        (!is_match).then(|| format!("Expected:\n{expected}\nActual:\n{actual}"))
    }
}

/// Rewrites the parts of a JavaScript regex that would mean something else in Rust.
fn from_javascript(pattern: &str) -> String {
    let (mut rewritten, mut chars, mut in_class) = (String::new(), pattern.chars(), false);
    while let Some(next) = chars.next() {
        match next {
            '\\' => match chars.next() {
                // `\<` and `\>` are literal characters in JavaScript but word boundaries in Rust, so drop the
                // backslash.
                Some(bracket @ ('<' | '>')) => rewritten.push(bracket),
                escaped => rewritten.extend(std::iter::once(next).chain(escaped)),
            },
            // Inside a character class, these characters are literal in JavaScript. Escape them, because Rust uses them
            // for nested classes and set operators. Leave `[:digit:]` and the like alone, since the author must have
            // meant a POSIX class.
            '[' | '&' | '~' if in_class && !chars.as_str().starts_with(':') => rewritten.extend(['\\', next]),
            '[' if chars.as_str().starts_with("^]") => {
                chars.nth(1);
                rewritten.push_str(r"[\s\S]");
            }
            _ => {
                in_class = next == '[' || (in_class && next != ']');
                rewritten.push(next);
            }
        }
    }
    rewritten
}

/// Parses a timeout given in minutes. Returns `None` if it is empty or 0.
pub fn parse_minutes(text: &str) -> Parsed<Option<Duration>> {
    if matches!(text, "" | "0") {
        return Ok(None);
    }
    let timeout = text.parse::<f64>().ok().and_then(|minutes| Duration::try_from_secs_f64(minutes * 60.0).ok());
    timeout.map(Some).ok_or_else(|| format!("`{text}` is not a number of minutes"))
}

/// Reads a field as a string. Numbers and booleans are converted, and a missing field is empty.
pub fn string_field(fields: &Value, field: &str) -> Parsed<String> {
    match fields.get(field) {
        None | Some(Value::Null) => Ok(String::new()),
        Some(Value::String(text)) => Ok(text.clone()),
        Some(value @ (Value::Number(_) | Value::Bool(_))) => Ok(value.to_string()),
        Some(_) => Err(format!("`{field}` is not text")),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn comparing(comparison: &str, output: &str) -> Parsed<Grader> {
        Grader::read(&json!({"name": "a", "run": "b", "output": output, "comparison": comparison}), FIELDS, 1)
    }

    #[test]
    fn error_message_identifies_the_invalid_setting() {
        assert!(comparing("fuzzy", "c").unwrap_err().contains("`fuzzy` is not a comparison"));
        assert!(comparing("regex", "(").unwrap().validate().unwrap_err().contains("test `a`"));
        assert!(Grader::of_list(r#"{"tests": [{"name": "a"}]}"#).unwrap_err().contains("test `a`: it has no command"));
    }

    #[test]
    fn comparison_ignores_surrounding_whitespace() {
        let mismatch = |comparison, expected, output| comparing(comparison, expected).unwrap().mismatch(output);
        assert_eq!(mismatch("exact", "a\nb\n", "a\r\nb"), None);
        assert_eq!(mismatch("included", "b", "a b c"), None);
        assert_eq!(mismatch("regex", r"^\d+(?= min)", "12 min"), None);
        assert_eq!(mismatch("exact", "0 min", "0 min 1").unwrap(), "Expected:\n0 min\nActual:\n0 min 1");
    }

    #[test]
    fn trailing_spaces_count_unless_ignored() {
        let mut grader = comparing("exact", "*\n* *").unwrap();
        assert!(grader.mismatch("* \n* * \n").is_some());

        grader.options.ignore_trailing_spaces = true;
        assert_eq!(grader.mismatch("* \n* * \n"), None);
        assert!(grader.mismatch("*\n * *").is_some());
    }

    #[test]
    fn evenly_split_points_add_up_to_total() {
        let shares = shares(1_000_000, 7);
        assert_eq!(shares.iter().sum::<i64>(), 1_000_000);
        assert!(shares.iter().all(|share| (142_857..=142_858).contains(share)));
    }

    #[test]
    fn regex_is_interpreted_as_in_javascript() {
        for (regex, output) in
            [(r"\<a\>", "<a>"), (r"a\\>", r"a\>"), ("a[^]b", "a\nb"), ("^[[(]1[)]]$", "[1)]"), ("[a&&b]", "&")]
        {
            assert_eq!(comparing("regex", regex).unwrap().mismatch(output), None, "{regex}");
        }
    }
}
