//! Runs the steps of a GitHub Actions job in order, and carries variables and failures from one step to the next.

use std::collections::BTreeMap;
use std::time::Duration;

use lectern_frontend::session::{Error, Result};

use super::WORKSPACE;
use super::expression::{CONSTANTS, Context};
use super::grader::Grader;
use super::workflow::{Action, Job, JobStep};
use crate::contracts::workspace::{Step, Workspace, describe_failure};
use crate::outcome::results::{MAX_TEST_OUTPUT, Status, Test};
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::LimitReached;
use crate::sandbox::process::{ProgramResult, shell};

/// A script that starts a command. `$0` is prepended to `PATH`, `$1` is the working folder, and the other arguments are
/// passed to `env`.
const LAUNCH: &str = r#"PATH=$0$PATH; cd "$1" || exit; shift; exec env "$@""#;
/// The maximum size of a file through which a workflow step passes values to later steps, such as `$GITHUB_ENV`.
const MAX_FILE_BYTES: u64 = 32 << 10;
/// Environment variables that each hold a file's path. A step writes to these files to pass values to later steps.
const STEP_FILES: [&str; 4] = ["GITHUB_ENV", "GITHUB_PATH", "GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY"];

/// A command to run in the workspace.
pub struct Invocation {
    pub command: Vec<String>,
    pub variables: BTreeMap<String, String>,
    /// The working folder, relative to the workspace.
    pub directory: String,
    pub input: String,
    pub merge_stderr: bool,
    /// The timeout that the instructor's workflow or test sets for this command, if any.
    pub timeout: Option<Duration>,
}

impl Invocation {
    /// Returns an invocation of `/bin/sh`, with the variables that GitHub's graders set.
    pub fn shell(line: &str, timeout: Duration) -> Self {
        let variables = [("DOTNET_CLI_HOME", "/tmp"), ("DOTNET_NOLOGO", "true")];
        Self {
            command: vec!["/bin/sh".into(), "-c".into(), line.into()],
            variables: variables.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
            directory: ".".into(),
            input: String::new(),
            merge_stderr: true,
            timeout: Some(timeout),
        }
    }
}

/// The progress and the results of a workflow's jobs.
pub struct JobRun<'a, 'w> {
    pub workspace: &'a Workspace<'w>,
    pub tests: Vec<Test>,
    pub log: String,
    pub limit_reached: Option<LimitReached>,
    /// The points of each test that is still to run, in reverse order, so that `pop` returns those of the next test.
    points: Vec<i64>,
    /// The folders that steps added to `PATH`, each followed by a colon.
    path: String,
    /// The number of `run` steps so far.
    scripts: usize,
}

impl<'a, 'w> JobRun<'a, 'w> {
    /// Prepares to run a workflow. `points` holds the maximum score of each test, in the order that the tests run.
    pub fn new(workspace: &'a Workspace<'w>, mut points: Vec<i64>) -> Self {
        points.reverse();
        let (log, path) = (String::new(), String::new());
        Self { workspace, tests: Vec::new(), log, limit_reached: None, points, path, scripts: 0 }
    }

    /// Runs a job. If a step fails and later tests are therefore skipped, those tests count as failed and show the
    /// failed step's output.
    pub fn run_job(&mut self, job: &Job) -> Result<()> {
        let mut context = Context { properties: job.properties.clone(), ..Context::default() };
        context.variables = with_variables(&context, &job.variables).variables;
        let mut why_skipped = "The workflow skipped this test.".to_owned();
        self.path.clear();
        for step in &job.steps {
            let own = with_variables(&context, &step.variables);
            let is_allowed = own.allows(&step.condition).map_err(Error::autograder)?;
            let mut failure = None;
            if is_allowed {
                failure = self.run_script(step, &own, &mut context)?;
            }
            let mut blocked_by = (!is_allowed).then(|| why_skipped.clone());
            for grader in step.graders() {
                let is_action = matches!(step.action, Action::Grader(_));
                let expanded = grader.expand(&own).ok().filter(|_| is_action);
                let mut grader: Grader = expanded.unwrap_or_else(|| grader.clone());
                grader.points = self.points.pop().unwrap_or_default();
                let tests = match &blocked_by {
                    Some(output) => grader.failed(output.clone()),
                    None => grader.check(self, &own)?,
                };
                if grader.options.required {
                    blocked_by =
                        tests.iter().find(|test| test.status == Status::Failed).map(|test| test.output.clone());
                }
                if is_allowed && !is_action && tests.iter().any(|test| test.status == Status::Failed) {
                    failure = Some(format!("`{}` failed, so this test did not run.", grader.name));
                }
                let shorten = |test: Test| Test { output: truncate_middle(&test.output, MAX_TEST_OUTPUT), ..test };
                self.tests.extend(tests.into_iter().map(shorten));
            }
            let outcome = match (is_allowed, &failure) {
                (false, _) => "skipped",
                (true, Some(_)) => "failure",
                (true, None) => "success",
            };
            let conclusion = if is_allowed && step.continues_on_error { "success" } else { outcome };
            for (name, value) in [("outcome", outcome), ("conclusion", conclusion)] {
                context.properties.insert(format!("steps.{}.{name}", step.id), value.into());
            }
            if let Some(failure) = failure.filter(|_| !step.continues_on_error && !context.has_failed) {
                (context.has_failed, why_skipped) = (true, failure);
            }
        }
        Ok(())
    }

    /// Runs the script of a `run:` step, and adds the variables and outputs that the script sets to `job`. Returns a
    /// failure message if the step failed.
    fn run_script(&mut self, step: &JobStep, own: &Context, job: &mut Context) -> Result<Option<String>> {
        let Action::Run { shell, script, directory, timeout } = &step.action else { return Ok(None) };
        self.scripts += 1;
        let files = STEP_FILES.map(|name| format!("results/{name}-{}", self.scripts));
        let mut variables = variables(own);
        for (name, file) in STEP_FILES.into_iter().zip(&files) {
            variables.insert(name.into(), format!("/autograder/{file}"));
        }
        let expand = |text: &str| own.expand(text).map_err(Error::autograder);
        let ended = self.run(Invocation {
            command: shell.iter().cloned().chain([expand(script)?]).collect(),
            variables,
            directory: if directory.is_empty() { ".".into() } else { expand(directory)? },
            input: String::new(),
            merge_stderr: true,
            timeout: *timeout,
        })?;
        let folder = self.workspace.files()?;
        let [added_variables, added_path, outputs, _] = files.map(|file| {
            let bytes = folder.read(file, MAX_FILE_BYTES).ok().flatten().unwrap_or_default();
            String::from_utf8_lossy(&bytes).replace('\0', "")
        });
        job.variables.extend(parse_assignments(&added_variables));
        for line in added_path.lines().filter(|line| !line.is_empty()) {
            self.path.insert_str(0, &format!("{line}:"));
        }
        for (name, value) in printed_outputs(&ended.output.text()).chain(parse_assignments(&outputs)) {
            job.properties.insert(format!("steps.{}.outputs.{}", step.id, name.to_ascii_lowercase()), value);
        }
        Ok(describe_failure(&ended).map(|failure| {
            let output = truncate_middle(ended.output.text().trim_end(), MAX_TEST_OUTPUT / 4);
            format!("{output}\nThe step `{}` failed, so this test did not run. {failure}", step.name)
        }))
    }

    /// Runs a command in a sandbox, and adds its output to the log.
    pub fn run(&mut self, invocation: Invocation) -> Result<ProgramResult> {
        let mut limits = self.workspace.limits().with_timeout(invocation.timeout.unwrap_or(Duration::MAX));
        // If more tests follow, allow this command only half of the remaining time, so that an endless loop can't use
        // it all.
        let share = if self.points.is_empty() { 1 } else { 2 };
        limits.wall = limits.wall.min(Duration::from_secs((self.workspace.time_left() / share).as_secs()));
        let variables = invocation.variables.iter().filter(|(name, _)| !name.is_empty() && !name.starts_with('-'));
        let mut command = shell(LAUNCH);
        command.extend([&self.path, &invocation.directory].map(Into::into));
        command.extend(variables.map(|(name, value)| format!("{name}={value}").into()));
        command.extend(invocation.command.into_iter().map(Into::into));
        let ended = self.workspace.run(Step {
            command,
            directory: WORKSPACE,
            input: invocation.input.into_bytes(),
            merge_stderr: invocation.merge_stderr,
            limits: Some(limits),
        })?;
        self.log.push_str(&truncate_middle(&ended.output.text(), MAX_TEST_OUTPUT));
        self.limit_reached = self.limit_reached.or(ended.limit_reached);
        Ok(ended)
    }
}

/// Returns the environment variables of a step.
pub fn variables(context: &Context) -> BTreeMap<String, String> {
    let constants = CONSTANTS.iter().map(|constant| (constant.1, constant.2));
    let constants = constants.chain([("CI", "true"), ("GITHUB_ACTIONS", "true")]);
    constants.map(|(name, value)| (name.to_owned(), value.to_owned())).chain(context.variables.clone()).collect()
}

/// Returns a copy of `context` that also has `variables`, which come from an `env:` section of the workflow.
fn with_variables(context: &Context, variables: &[(String, String)]) -> Context {
    let mut context = context.clone();
    for (name, value) in variables {
        if let Ok(value) = context.expand(value) {
            context.variables.insert(name.clone(), value);
        }
    }
    context
}

/// Returns the outputs that a step set with the older `::set-output` command.
fn printed_outputs(text: &str) -> impl Iterator<Item = (String, String)> {
    let outputs = text.lines().filter_map(|line| line.strip_prefix("::set-output name=")?.split_once("::"));
    let unescape = |value: &str| value.replace('\0', "").replace("%0A", "\n").replace("%0D", "\r").replace("%25", "%");
    outputs.map(move |(name, value)| (name.to_owned(), unescape(value)))
}

/// Parses a `$GITHUB_ENV` or `$GITHUB_OUTPUT` file. Each entry is either a `NAME=value` line, or a multi-line value
/// that starts with `NAME<<DELIMITER`.
fn parse_assignments(text: &str) -> Vec<(String, String)> {
    let (mut lines, mut found) = (text.lines(), Vec::new());
    while let Some(line) = lines.next() {
        if let Some((name, end)) = line.split_once("<<").filter(|(name, _)| !name.contains('=')) {
            let value: Vec<&str> = lines.by_ref().take_while(|line| *line != end).collect();
            found.push((name.to_owned(), value.join("\n")));
        } else if let Some((name, value)) = line.split_once('=') {
            found.push((name.to_owned(), value.to_owned()));
        }
    }
    found
}
