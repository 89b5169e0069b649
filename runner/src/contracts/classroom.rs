//! GitHub Classroom's contract: the tests of `autograding.json`, or the grader steps of `classroom.yml`.
//!
//! - <https://github.com/education/autograding> (comparisons in `src/runner.ts`)
//! - <https://github.com/classroom-resources/autograding-io-grader>, `-command-grader` and `-python-grader`
//!
//! The io grader documents `included` and accepts `contains`; both mean the same here.

use std::time::{Duration, Instant};

use fancy_regex::Regex;
use lectern_cli::{Error, Result};
use serde_json::Value;

use super::{Parsed, read, reports};
use crate::beneath::Folder;
use crate::check::{Stage, Step, ending};
use crate::process::shell;
use crate::{Limits, MOST_OF_A_TEST, Outcome, Reached, Report, Status, Test, points, shortened};

/// Files with the tests, in a bundle or in a whole repository. Students' programs never see them.
const LISTS: [&str; 4] =
    ["autograding.json", "classroom.yml", ".github/classroom/autograding.json", ".github/workflows/classroom.yml"];
/// The folder in which the commands run.
const DIRECTORY: &str = "/autograder/submission";
/// The path of pytest's report.
const REPORT: &str = "results/pytest.xml";
const MOST_OF_A_REPORT: u64 = 16 << 20;
/// The maximum number of commands. Each one starts a sandbox and keeps its output.
const MAX_COMMANDS: usize = 1_000;

/// The tests of an assignment.
#[derive(Clone, Debug, PartialEq)]
pub struct Tests {
    commands: Vec<Command>,
    /// The bundle is a whole repository, with starter code that must not replace a student's.
    is_repository: bool,
    /// The bundle has files beside the list.
    has_files: bool,
}

/// A test.
#[derive(Clone, Debug, PartialEq)]
struct Command {
    name: String,
    setup: String,
    run: String,
    input: String,
    passes: Passes,
    timeout: Duration,
    points: i64,
}

/// When a test passes.
#[derive(Clone, Debug, PartialEq)]
enum Passes {
    /// The command succeeds.
    Succeeds,
    /// It also prints this text and nothing else.
    Prints(String),
    /// It also prints this text among others.
    Includes(String),
    /// It also prints something that this expression finds.
    Matches(String),
    /// Each test of pytest has its share of the points.
    Pytest,
}

impl Tests {
    /// Finds the list of tests in a folder.
    pub fn find(folder: &Folder) -> Result<Option<Self>> {
        for list in LISTS {
            let Some(text) = read(folder, list)? else { continue };
            let parsed = if list.ends_with("json") { parse_json(&text) } else { parse_workflow(&text) };
            let tests = parsed.map_err(|error| Error::local_file(format!("{list}: {error}")))?;
            if tests.is_empty() {
                return Err(Error::local_file(format!("{list} has no tests")));
            }
            if tests.len() > MAX_COMMANDS {
                return Err(Error::local_file(format!("{list} has more than {MAX_COMMANDS} tests")));
            }
            let entries = folder.entries().map_err(|error| Error::io(list, error))?;
            let is_repository = list.starts_with(".github");
            let is_list = |name: &str| LISTS.contains(&name) || matches!(name, ".github" | "setup.sh");
            let has_files = !entries.iter().all(|entry| entry.name.to_str().is_some_and(is_list));
            return Ok(Some(Self { commands: tests, is_repository, has_files }));
        }
        Ok(None)
    }

    /// Returns the setup and test commands.
    pub fn commands(&self) -> Vec<String> {
        self.commands.iter().flat_map(|test| [test.setup.clone(), test.run.clone()]).collect()
    }

    /// Tells whether no test has anything in the sandbox that a student's program could read or change.
    pub fn are_protected(&self) -> bool {
        let is_compared =
            |test: &Command| matches!(test.passes, Passes::Prints(_) | Passes::Includes(_) | Passes::Matches(_));
        !self.has_files && self.commands.iter().all(is_compared)
    }

    /// Puts the bundle's files beside the submission. Tests replace what students submit under their names; the files of a whole
    /// repository do not, because the starter code is among them.
    pub fn prepare(&self, stage: &Stage) -> Result<()> {
        let (submission, without) = (stage.autograder().join("submission"), [&LISTS[..], &["setup.sh"]].concat());
        stage.state().copy(stage.bundle.folder(), &submission, !self.is_repository, &without)
    }

    /// Runs the tests, one after the other, in the same folder.
    pub fn check(&self, stage: &Stage) -> Result<Outcome> {
        let (mut tests, mut log, mut reached) = (Vec::new(), String::new(), None);
        for command in &self.commands {
            let (results, limit) = command.check(stage, &mut log)?;
            tests.extend(
                results.into_iter().map(|test| Test { output: shortened(&test.output, MOST_OF_A_TEST), ..test }),
            );
            reached = reached.or(limit);
        }
        Ok(Outcome::Checked(Report { log, reached, ..Report::of(tests) }))
    }
}

impl Command {
    fn check(&self, stage: &Stage, log: &mut String) -> Result<(Vec<Test>, Option<Reached>)> {
        let began = Instant::now();
        let limits = || Limits {
            wall: self.timeout.saturating_sub(began.elapsed()).min(stage.limits().wall),
            ..*stage.limits()
        };
        let step = |line: &str, input: &str, is_merged| Step {
            command: shell(line),
            directory: DIRECTORY,
            input: input.as_bytes().to_vec(),
            is_merged,
            limits: Some(limits()),
        };
        let failed = |output: String| vec![Test::of(&*self.name, self.points, Status::Failed, output)];
        if !self.setup.is_empty() {
            let ended = stage.run(step(&self.setup, "", true))?;
            let said = ended.output.text();
            log.push_str(&shortened(&said, MOST_OF_A_TEST));
            if let Some(end) = ending(&ended) {
                // The compiler's message comes first.
                let hint = if needs_network(&self.setup) {
                    "\nThere is no network here. Put commands that install something into a setup.sh beside the tests."
                } else {
                    ""
                };
                return Ok((
                    failed(format!("{}\n`{}`: {end}{hint}", said.trim_end(), self.setup.trim())),
                    ended.reached,
                ));
            }
        }
        let ended = stage.run(step(&self.run, &self.input, self.passes == Passes::Succeeds))?;
        let said = ended.output.text();
        log.push_str(&shortened(&said, MOST_OF_A_TEST));
        if self.passes == Passes::Pytest {
            let report = stage.files()?.read(REPORT, MOST_OF_A_REPORT).map_err(|error| error.to_string());
            let tests = report.and_then(|report| reports::junit(&String::from_utf8_lossy(&report.unwrap_or_default())));
            let end = ending(&ended).unwrap_or_default();
            let said = format!("{}{}{end}", said, ended.errors.text());
            let tests = match tests {
                Ok(tests) if tests.is_empty() => failed(said),
                Ok(tests) => shared(tests, self.points),
                Err(reason) => failed(format!("{said}\nThe report of pytest can't be used: {reason}.")),
            };
            return Ok((tests, ended.reached));
        }
        let problem = ending(&ended).or_else(|| self.passes.problem(&said));
        let Some(problem) = problem else {
            return Ok((vec![Test::of(&*self.name, self.points, Status::Passed, "")], None));
        };
        let errors = ended.errors.text();
        let mut output = String::new();
        if !errors.trim().is_empty() {
            output = format!("{}\n", errors.trim_end());
        }
        if self.passes == Passes::Succeeds {
            output = format!("{}\n", said.trim_end());
        } else if !self.input.is_empty() {
            output = format!("{output}Input:\n{}\n", self.input.trim_end());
        }
        Ok((failed(output + &problem), ended.reached))
    }
}

impl Passes {
    /// Compares an output with what is expected.
    fn problem(&self, output: &str) -> Option<String> {
        let plain = |text: &str| text.replace("\r\n", "\n").trim().to_owned();
        let actual = plain(output);
        let (is_right, expected) = match self {
            Self::Succeeds | Self::Pytest => return None,
            Self::Prints(expected) => (actual == plain(expected), expected),
            Self::Includes(expected) => (actual.contains(&plain(expected)), expected),
            Self::Matches(expected) => match Regex::new(expected).and_then(|expression| expression.is_match(&actual)) {
                Ok(is_right) => (is_right, expected),
                Err(error) => return Some(format!("The expression `{expected}` can't be used: {error}")),
            },
        };
        (!is_right).then(|| format!("Expected:\n{}\nActual:\n{actual}", plain(expected)))
    }
}

/// Tells whether a command installs something.
fn needs_network(command: &str) -> bool {
    ["pip", "apt", "npm ", "sudo"].iter().any(|word| command.contains(word))
}

/// Gives each test its share of the points, so that all shares add up to them.
fn shared(tests: Vec<Test>, points: i64) -> Vec<Test> {
    let count = i64::try_from(tests.len()).unwrap_or(i64::MAX);
    let until = |at: i64| points / count * at + points % count * at / count;
    let shares = (0..count).map(|at| until(at + 1) - until(at));
    tests.into_iter().zip(shares).map(|(test, share)| Test::of(test.name, share, test.status, test.output)).collect()
}

fn parse_json(json: &str) -> Parsed<Vec<Command>> {
    let list: Value = serde_json::from_str(json).map_err(|error| error.to_string())?;
    let tests = list.get("tests").and_then(Value::as_array).ok_or("it has no `tests`")?;
    tests
        .iter()
        .map(|test| Command::read(test, ["name", "setup", "run", "input", "output", "comparison", "points"], 1))
        .collect()
}

/// Returns the command for pytest. A report that a student's program left there before is none.
fn pytest() -> String {
    format!("rm -rf /autograder/{REPORT}; python3 -m pytest --junitxml=/autograder/{REPORT}")
}

/// The inputs of the graders: the name, setup, command, input, output, comparison and points.
const INPUTS: [&str; 7] =
    ["test-name", "setup-command", "command", "input", "expected-output", "comparison-method", "max-score"];

/// Reads the grader steps of a workflow. Other programs of GitHub Actions are not run.
fn parse_workflow(text: &str) -> Parsed<Vec<Command>> {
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
        let action = word(step, "uses").map_err(|_| "a step's `uses` is not text")?;
        let with = step.get("with").unwrap_or(&Value::Null);
        if action.contains("/autograding-io-grader") || action.contains("/autograding-command-grader") {
            tests.push(Command::read(with, INPUTS, 10)?);
        } else if action.contains("/autograding-python-grader") {
            let mut with = with.clone();
            if let Value::Object(fields) = &mut with {
                let name = step.get("name").cloned().unwrap_or_else(|| "pytest".into());
                fields.insert("test-name".into(), name);
                fields.insert("command".into(), pytest().into());
            }
            tests.push(Command { passes: Passes::Pytest, ..Command::read(&with, INPUTS, 10)? });
        }
    }
    Ok(tests)
}

impl Command {
    /// Reads a test by the names of its fields. `minutes`: the timeout if there is none.
    fn read(test: &Value, fields: [&str; 7], minutes: u32) -> Parsed<Self> {
        let [name, setup, run, input, output, comparison, score] = fields;
        let name = word(test, name)?;
        let of_test = |problem: String| format!("test `{name}`: {problem}");
        let field = |field: &str| word(test, field).map_err(of_test);
        let (input, output, comparison) = (field(input)?, field(output)?, field(comparison)?);
        let passes = match &*comparison {
            // Classroom compares only if there is something to compare.
            _ if output.is_empty() && input.is_empty() => Passes::Succeeds,
            "exact" => Passes::Prints(output),
            "regex" => Passes::Matches(output),
            "" | "included" | "contains" => Passes::Includes(output),
            other => return Err(of_test(format!("`{other}` is not a comparison; use exact, included or regex"))),
        };
        let run = field(run)?;
        if run.trim().is_empty() {
            return Err(of_test("it has no command".into()));
        }
        let timeout = match &*field("timeout")? {
            "" | "0" => f64::from(minutes),
            words => words.parse().map_err(|_| of_test(format!("`{words}` is not a number of minutes")))?,
        };
        let timeout = Duration::try_from_secs_f64(timeout * 60.0).map_err(|error| of_test(error.to_string()))?;
        let points = match test.get(score) {
            None | Some(Value::Null) => 0,
            Some(Value::String(words)) if words.is_empty() => 0,
            Some(value) => points(value).ok_or_else(|| of_test(format!("{value} is not a number of points")))?,
        };
        Ok(Self { setup: field(setup)?, run, input, passes, timeout, points, name })
    }
}

/// Reads a text, or a number that stands for one.
fn word(fields: &Value, field: &str) -> Parsed<String> {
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
    fn a_workflow_and_a_list_with_the_same_tests_are_read_the_same() {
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
        assert_eq!(tests[0].passes, Passes::Includes("Hello".into()));
    }

    #[test]
    fn what_cannot_be_translated_is_refused_by_name() {
        let step = |step: &str| parse_workflow(&format!("jobs: {{a: {{steps: [{step}]}}}}"));
        assert!(step("{run: make install}").unwrap_err().contains("make install"));
        let io = "uses: x/autograding-io-grader@v1, with: {test-name: a, command: b, expected-output: c";
        assert!(
            step(&format!("{{{io}, comparison-method: fuzzy}}}}")).unwrap_err().contains("`fuzzy` is not a comparison")
        );
        assert!(parse_json(r#"{"tests": [{"name": "a"}]}"#).unwrap_err().contains("test `a`: it has no command"));
    }

    #[test]
    fn outputs_are_compared_without_space_around_them() {
        let is_right = |passes: Passes, output: &str| passes.problem(output).is_none();
        assert!(is_right(Passes::Prints("a\nb\n".into()), "a\r\nb"));
        assert!(!is_right(Passes::Prints("a".into()), "a b"));
        assert!(is_right(Passes::Includes("b".into()), "a b c"));
        assert!(is_right(Passes::Matches(r"^\d+(?= min)".into()), "12 min"));
        assert_eq!(Passes::Prints("0 min".into()).problem("").unwrap(), "Expected:\n0 min\nActual:\n");
    }

    #[test]
    fn shares_add_up_to_all_points() {
        let tests = (0..7).map(|at| Test::of(at.to_string(), 0, Status::Passed, "")).collect();
        let tests = shared(tests, 1_000_000);
        assert_eq!(tests.iter().map(|test| test.score).sum::<i64>(), 1_000_000);
        assert!(tests.iter().all(|test| (142_857..=142_858).contains(&test.score)));
    }
}
