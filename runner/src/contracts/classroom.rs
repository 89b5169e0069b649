//! Runs GitHub Classroom bundles: the tests in `autograding.json`, or the grader steps in `classroom.yml`.
//!
//! - <https://github.com/education/autograding> (comparisons in `src/runner.ts`)
//! - <https://github.com/classroom-resources/autograding-io-grader>, `-command-grader` and `-python-grader`
//!
//! The io grader's documentation calls the substring comparison `included`, but the grader accepts `contains`. This
//! module accepts both.

use std::time::{Duration, Instant};

use fancy_regex::Regex;
use lectern_cli::{Error, Result};
use serde_json::Value;

use super::{Parsed, read_text, reports};
use crate::check::{Step, Workspace, describe_failure};
use crate::hints::HINTS_FILE;
use crate::process::shell;
use crate::safe_folder::Folder;
use crate::{LimitReached, Limits, MAX_TEST_OUTPUT, Outcome, Report, Status, Test, parse_points, truncate_middle};

/// The files that can define the tests, in a bundle or a whole repository. These files are hidden from students'
/// programs.
const CONFIG_FILES: [&str; 4] =
    ["autograding.json", "classroom.yml", ".github/classroom/autograding.json", ".github/workflows/classroom.yml"];
/// The folder in which the commands run.
const DIRECTORY: &str = "/autograder/submission";
/// The path of pytest's report, relative to `/autograder`.
const REPORT: &str = "results/pytest.xml";
const MAX_REPORT_BYTES: u64 = 16 << 20;
/// The maximum number of commands. Each one starts a sandbox and keeps its output.
const MAX_COMMANDS: usize = 1_000;

/// The tests of a GitHub Classroom bundle.
#[derive(Clone, Debug, PartialEq)]
pub struct Tests {
    commands: Vec<TestCommand>,
    /// True if the bundle is a whole repository. The repository's starter code must not overwrite the student's files.
    is_repository: bool,
    /// True if the bundle contains files other than the test definitions and `setup.sh`.
    has_other_files: bool,
}

/// One test: a shell command and its pass condition.
#[derive(Clone, Debug, PartialEq)]
struct TestCommand {
    name: String,
    setup: String,
    run: String,
    input: String,
    condition: PassCondition,
    timeout: Duration,
    points: i64,
}

/// The condition for a test to pass.
#[derive(Clone, Debug, PartialEq)]
enum PassCondition {
    /// The command exits with code 0.
    Succeeds,
    /// The command succeeds and its output equals this text.
    Prints(String),
    /// The command succeeds and its output contains this text.
    Includes(String),
    /// The command succeeds and its output matches this regex.
    Matches(String),
    /// The command runs pytest, and the points are split evenly among pytest's tests.
    Pytest,
}

impl Tests {
    /// Loads the test definitions from `folder`. Returns `None` if it is not a GitHub Classroom bundle.
    pub fn find(folder: &Folder) -> Result<Option<Self>> {
        for config_file in CONFIG_FILES {
            let Some(text) = read_text(folder, config_file)? else { continue };
            let parsed = if config_file.ends_with("json") { parse_json(&text) } else { parse_workflow(&text) };
            let tests = parsed.map_err(|error| Error::local_file(format!("{config_file}: {error}")))?;
            if tests.is_empty() {
                return Err(Error::local_file(format!("{config_file} has no tests")));
            }
            if tests.len() > MAX_COMMANDS {
                return Err(Error::local_file(format!("{config_file} has more than {MAX_COMMANDS} tests")));
            }
            let entries = folder.entries().map_err(|error| Error::io(config_file, error))?;
            let is_repository = config_file.starts_with(".github");
            let is_config =
                |name: &str| CONFIG_FILES.contains(&name) || matches!(name, ".github" | "setup.sh" | HINTS_FILE);
            let has_other_files = !entries.iter().all(|entry| entry.name.to_str().is_some_and(is_config));
            return Ok(Some(Self { commands: tests, is_repository, has_other_files }));
        }
        Ok(None)
    }

    /// Returns the setup and test commands.
    pub fn commands(&self) -> Vec<String> {
        self.commands.iter().flat_map(|test| [test.setup.clone(), test.run.clone()]).collect()
    }

    /// Returns true if the sandbox holds no test files that a student's program could read or change. That is only the
    /// case if every test just compares output.
    pub fn are_protected(&self) -> bool {
        let compares_output = |test: &TestCommand| {
            matches!(test.condition, PassCondition::Prints(_) | PassCondition::Includes(_) | PassCondition::Matches(_))
        };
        !self.has_other_files && self.commands.iter().all(compares_output)
    }

    /// Copies the bundle's files into the submission folder, overwriting submitted files of the same name. If the
    /// bundle is a whole repository, the submitted files are kept instead, because the bundle includes the starter
    /// code.
    pub fn prepare(&self, workspace: &Workspace) -> Result<()> {
        let (submission, exclude) =
            (workspace.autograder().join("submission"), [&CONFIG_FILES[..], &["setup.sh", HINTS_FILE]].concat());
        workspace.state().copy(workspace.bundle.folder(), &submission, !self.is_repository, &exclude)
    }

    /// Runs the tests in order. They all share one working directory.
    pub fn check(&self, workspace: &Workspace) -> Result<Outcome> {
        let (mut tests, mut log, mut limit_reached) = (Vec::new(), String::new(), None);
        for command in &self.commands {
            let (results, limit) = command.check(workspace, &mut log)?;
            tests.extend(
                results.into_iter().map(|test| Test { output: truncate_middle(&test.output, MAX_TEST_OUTPUT), ..test }),
            );
            limit_reached = limit_reached.or(limit);
        }
        Ok(Outcome::Checked(Report { log, limit_reached, ..Report::from_tests(tests) }))
    }
}

impl TestCommand {
    fn check(&self, workspace: &Workspace, log: &mut String) -> Result<(Vec<Test>, Option<LimitReached>)> {
        let began = Instant::now();
        let limits = || Limits {
            wall: self.timeout.saturating_sub(began.elapsed()).min(workspace.limits().wall),
            ..*workspace.limits()
        };
        let step = |line: &str, input: &str, merge_stderr| Step {
            command: shell(line),
            directory: DIRECTORY,
            input: input.as_bytes().to_vec(),
            merge_stderr,
            limits: Some(limits()),
        };
        let failed = |output: String| vec![Test::new(&*self.name, self.points, Status::Failed, output)];
        if !self.setup.is_empty() {
            let ended = workspace.run(step(&self.setup, "", true))?;
            let stdout = ended.output.text();
            log.push_str(&truncate_middle(&stdout, MAX_TEST_OUTPUT));
            if let Some(failure) = describe_failure(&ended) {
                // The message starts with the setup command's output, such as compiler errors, and ends with this hint.
                let hint = if needs_network(&self.setup) {
                    "\nThere is no network here. Put commands that install something into a setup.sh beside the tests."
                } else {
                    ""
                };
                return Ok((
                    failed(format!("{}\n`{}`: {failure}{hint}", stdout.trim_end(), self.setup.trim())),
                    ended.limit_reached,
                ));
            }
        }
        let ended = workspace.run(step(&self.run, &self.input, self.condition == PassCondition::Succeeds))?;
        let stdout = ended.output.text();
        log.push_str(&truncate_middle(&stdout, MAX_TEST_OUTPUT));
        if self.condition == PassCondition::Pytest {
            let report = workspace.files()?.read(REPORT, MAX_REPORT_BYTES).map_err(|error| error.to_string());
            let tests = report.and_then(|report| reports::junit(&String::from_utf8_lossy(&report.unwrap_or_default())));
            let failure = describe_failure(&ended).unwrap_or_default();
            let stdout = format!("{}{}{failure}", stdout, ended.errors.text());
            let tests = match tests {
                Ok(tests) if tests.is_empty() => failed(stdout),
                Ok(tests) => split_points(tests, self.points),
                Err(reason) => failed(format!("{stdout}\nThe report of pytest can't be used: {reason}.")),
            };
            return Ok((tests, ended.limit_reached));
        }
        let problem = describe_failure(&ended).or_else(|| self.condition.mismatch(&stdout));
        let Some(problem) = problem else {
            return Ok((vec![Test::new(&*self.name, self.points, Status::Passed, "")], None));
        };
        let errors = ended.errors.text();
        let mut output = String::new();
        if !errors.trim().is_empty() {
            output = format!("{}\n", errors.trim_end());
        }
        if self.condition == PassCondition::Succeeds {
            output = format!("{}\n", stdout.trim_end());
        } else if !self.input.is_empty() {
            output = format!("{output}Input:\n{}\n", self.input.trim_end());
        }
        Ok((failed(output + &problem), ended.limit_reached))
    }
}

impl PassCondition {
    /// Compares `output` with the expected output. Returns a failure message if they don't match.
    fn mismatch(&self, output: &str) -> Option<String> {
        let normalize = |text: &str| text.replace("\r\n", "\n").trim().to_owned();
        let actual = normalize(output);
        let (is_match, expected) = match self {
            Self::Succeeds | Self::Pytest => return None,
            Self::Prints(expected) => (actual == normalize(expected), expected),
            Self::Includes(expected) => (actual.contains(&normalize(expected)), expected),
            Self::Matches(expected) => match Regex::new(expected).and_then(|expression| expression.is_match(&actual)) {
                Ok(is_match) => (is_match, expected),
                Err(error) => return Some(format!("The expression `{expected}` can't be used: {error}")),
            },
        };
        (!is_match).then(|| format!("Expected:\n{}\nActual:\n{actual}", normalize(expected)))
    }
}

/// Guesses whether a command installs packages, which requires network access.
fn needs_network(command: &str) -> bool {
    ["pip", "apt", "npm ", "sudo"].iter().any(|word| command.contains(word))
}

/// Splits `points` evenly among the tests, so that the shares add up exactly.
fn split_points(tests: Vec<Test>, points: i64) -> Vec<Test> {
    let count = i64::try_from(tests.len()).unwrap_or(i64::MAX);
    let cumulative = |index: i64| points / count * index + points % count * index / count;
    let shares = (0..count).map(|index| cumulative(index + 1) - cumulative(index));
    tests.into_iter().zip(shares).map(|(test, share)| Test::new(test.name, share, test.status, test.output)).collect()
}

fn parse_json(json: &str) -> Parsed<Vec<TestCommand>> {
    let list: Value = serde_json::from_str(json).map_err(|error| error.to_string())?;
    let tests = list.get("tests").and_then(Value::as_array).ok_or("it has no `tests`")?;
    tests
        .iter()
        .map(|test| TestCommand::read(test, ["name", "setup", "run", "input", "output", "comparison", "points"], 1))
        .collect()
}

/// Returns the command that runs pytest. The command first deletes any existing report, because a student's program
/// could have planted one.
fn pytest_command() -> String {
    format!("rm -rf /autograder/{REPORT}; python3 -m pytest --junitxml=/autograder/{REPORT}")
}

/// The names of the grader actions' inputs, in the order that `TestCommand::read` expects.
const INPUTS: [&str; 7] =
    ["test-name", "setup-command", "command", "input", "expected-output", "comparison-method", "max-score"];

/// Parses the grader steps of a workflow. Other actions are ignored, and `run` steps are an error.
fn parse_workflow(text: &str) -> Parsed<Vec<TestCommand>> {
    let workflow: Value = serde_saphyr::from_str(text).map_err(|error| error.to_string())?;
    let jobs = workflow.get("jobs").and_then(Value::as_object).ok_or("it has no `jobs`")?;
    let steps = jobs.values().filter_map(|job| job.get("steps")?.as_array()).flatten();
    let mut tests = Vec::new();
    for step in steps {
        if let Some(run) = step.get("run") {
            return Err(format!(
                "the step {run} needs GitHub Actions; put what it installs into a setup.sh, and delete the step"
            ));
        }
        let action = string_field(step, "uses").map_err(|_| "a step's `uses` is not text")?;
        let with = step.get("with").unwrap_or(&Value::Null);
        if action.contains("/autograding-io-grader") || action.contains("/autograding-command-grader") {
            tests.push(TestCommand::read(with, INPUTS, 10)?);
        } else if action.contains("/autograding-python-grader") {
            let mut with = with.clone();
            if let Value::Object(fields) = &mut with {
                let name = step.get("name").cloned().unwrap_or_else(|| "pytest".into());
                fields.insert("test-name".into(), name);
                fields.insert("command".into(), pytest_command().into());
            }
            tests.push(TestCommand { condition: PassCondition::Pytest, ..TestCommand::read(&with, INPUTS, 10)? });
        }
    }
    Ok(tests)
}

impl TestCommand {
    /// Parses a test from the given field names. `default_minutes` is the timeout to use if the test has none.
    fn read(test: &Value, fields: [&str; 7], default_minutes: u32) -> Parsed<Self> {
        let [name, setup, run, input, output, comparison, score] = fields;
        let name = string_field(test, name)?;
        let test_error = |problem: String| format!("test `{name}`: {problem}");
        let field = |field: &str| string_field(test, field).map_err(test_error);
        let (input, output, comparison) = (field(input)?, field(output)?, field(comparison)?);
        let condition = match &*comparison {
            // GitHub Classroom only compares output if the test has input or expected output.
            _ if output.is_empty() && input.is_empty() => PassCondition::Succeeds,
            "exact" => PassCondition::Prints(output),
            "regex" => PassCondition::Matches(output),
            "" | "included" | "contains" => PassCondition::Includes(output),
            other => return Err(test_error(format!("`{other}` is not a comparison; use exact, included or regex"))),
        };
        let run = field(run)?;
        if run.trim().is_empty() {
            return Err(test_error("it has no command".into()));
        }
        let timeout = match &*field("timeout")? {
            "" | "0" => f64::from(default_minutes),
            minutes => minutes.parse().map_err(|_| test_error(format!("`{minutes}` is not a number of minutes")))?,
        };
        let timeout = Duration::try_from_secs_f64(timeout * 60.0).map_err(|error| test_error(error.to_string()))?;
        let points = match test.get(score) {
            None | Some(Value::Null) => 0,
            Some(Value::String(points)) if points.is_empty() => 0,
            Some(value) => {
                parse_points(value).ok_or_else(|| test_error(format!("{value} is not a number of points")))?
            }
        };
        Ok(Self { setup: field(setup)?, run, input, condition, timeout, points, name })
    }
}

/// Reads a field as a string. Numbers and booleans are converted, and a missing field is empty.
fn string_field(fields: &Value, field: &str) -> Parsed<String> {
    match fields.get(field) {
        None | Some(Value::Null) => Ok(String::new()),
        Some(Value::String(text)) => Ok(text.clone()),
        Some(value @ (Value::Number(_) | Value::Bool(_))) => Ok(value.to_string()),
        Some(_) => Err(format!("`{field}` is not text")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn workflow_and_json_parse_identically() {
        let workflow = "
name: Autograding Tests
'on': [push, repository_dispatch]
jobs:
  run-autograding-tests:
    runs-on: ubuntu-latest
    steps:
    - name: Checkout code
      uses: actions/checkout@v4
    - name: hello
      id: hello
      uses: classroom-resources/autograding-io-grader@v1
      with:
        test-name: hello
        setup-command: |
          gcc hello.c -o hello
        command: ./hello
        input: 5
        expected-output: Hello
        comparison-method: contains
        timeout: 1
        max-score: 10
    - name: Autograding Reporter
      uses: classroom-resources/autograding-grading-reporter@v1
";
        let list = r#"{"tests": [{"name": "hello", "setup": "gcc hello.c -o hello\n", "run": "./hello", "input": "5",
            "output": "Hello", "comparison": "included", "timeout": 1, "points": 10}]}"#;
        let tests = parse_workflow(workflow).unwrap();
        assert_eq!(tests, parse_json(list).unwrap());
        assert_eq!((tests[0].points, tests[0].timeout), (100_000, Duration::from_mins(1)));
        assert_eq!(tests[0].condition, PassCondition::Includes("Hello".into()));
    }

    #[test]
    fn error_mentions_the_unsupported_setting() {
        let step = |step: &str| parse_workflow(&format!("jobs: {{a: {{steps: [{step}]}}}}"));
        assert!(step("{run: make install}").unwrap_err().contains("make install"));
        let io = "uses: x/autograding-io-grader@v1, with: {test-name: a, command: b, expected-output: c";
        assert!(
            step(&format!("{{{io}, comparison-method: fuzzy}}}}")).unwrap_err().contains("`fuzzy` is not a comparison")
        );
        assert!(parse_json(r#"{"tests": [{"name": "a"}]}"#).unwrap_err().contains("test `a`: it has no command"));
    }

    #[test]
    fn comparison_ignores_surrounding_whitespace() {
        let is_match = |condition: PassCondition, output: &str| condition.mismatch(output).is_none();
        assert!(is_match(PassCondition::Prints("a\nb\n".into()), "a\r\nb"));
        assert!(!is_match(PassCondition::Prints("a".into()), "a b"));
        assert!(is_match(PassCondition::Includes("b".into()), "a b c"));
        assert!(is_match(PassCondition::Matches(r"^\d+(?= min)".into()), "12 min"));
        assert_eq!(PassCondition::Prints("0 min".into()).mismatch("").unwrap(), "Expected:\n0 min\nActual:\n");
    }

    #[test]
    fn shares_of_points_add_up_to_total() {
        let tests = (0..7).map(|at| Test::new(at.to_string(), 0, Status::Passed, "")).collect();
        let tests = split_points(tests, 1_000_000);
        assert_eq!(tests.iter().map(|test| test.score).sum::<i64>(), 1_000_000);
        assert!(tests.iter().all(|test| (142_857..=142_858).contains(&test.score)));
    }
}
