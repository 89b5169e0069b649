//! Reads the steps of `classroom.yml`, and decides which are run, skipped or refused.
//!
//! See <https://docs.github.com/en/actions/reference/workflows-and-actions/workflow-syntax>.

use std::collections::BTreeMap;
use std::time::Duration;

use lectern_frontend::bundle::classroom::{REPORTER, action_name, is_test, reported_ids, step_id};
use serde_json::Value;

use super::expression::Context;
use super::grader::{Grader, parse_minutes, string_field};
use crate::contracts::{Parsed, parse_yaml};

/// GitHub actions that are silently skipped, because they don't affect the tests.
const NEEDLESS_ACTIONS: [&str; 7] = [
    "actions/cache",
    "actions/cache/restore",
    "actions/cache/save",
    "actions/upload-artifact",
    "swatinem/rust-cache",
    "gradle/wrapper-validation-action",
    "gradle/actions/wrapper-validation",
];

/// A parsed GitHub Actions workflow. Jobs without tests are left out.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Workflow {
    pub jobs: Vec<Job>,
    /// Notes that tell the instructor where Lectern runs this workflow differently from GitHub.
    pub notes: Vec<String>,
    /// Describes the parts of the workflow that the runner doesn't support.
    pub refusals: Vec<String>,
    /// Programs that the workflow's setup actions would install, such as `rustfmt`. Lectern skips those actions, so the
    /// runner's image must already contain the programs.
    pub programs: Vec<String>,
}

/// A job of a workflow. Steps after the job's last test are left out.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Job {
    /// The variables from the `env:` sections of the workflow and the job. Their `${{ … }}` expressions are not yet
    /// expanded.
    pub variables: Vec<(String, String)>,
    /// The values available in `${{ … }}` expressions, such as `matrix.*`. When Lectern skips an action, it sets
    /// `steps.ID.outcome` and `steps.ID.conclusion` to `success` here.
    pub properties: BTreeMap<String, String>,
    pub steps: Vec<JobStep>,
}

/// A workflow step that Lectern can run: a script, or one or more tests.
#[derive(Clone, Debug, PartialEq)]
pub struct JobStep {
    pub name: String,
    pub id: String,
    /// The step's `if:` condition, or an empty string if it has none.
    pub condition: String,
    /// The variables from the step's `env:` section. Their `${{ … }}` expressions are not yet expanded.
    pub variables: Vec<(String, String)>,
    pub continues_on_error: bool,
    pub action: Action,
}

/// The script or tests that a workflow step runs.
#[derive(Clone, Debug, PartialEq)]
pub enum Action {
    /// A `run` step. `shell` is the command that receives the script as its last argument, such as `bash -e -c`.
    Run { shell: Vec<String>, script: String, directory: String, timeout: Option<Duration> },
    /// A single test that uses one of GitHub's grader actions (io, command or Python).
    Grader(Grader),
    /// The tests of `autograding.json`. Unlike a `Grader` step, this step fails if a test fails.
    List(Vec<Grader>),
}

impl Workflow {
    /// Returns a workflow that only runs the tests of `autograding.json`.
    pub fn of_list(list: Vec<Grader>) -> Self {
        let step = JobStep {
            name: "autograding.json".into(),
            id: String::new(),
            condition: String::new(),
            variables: Vec::new(),
            continues_on_error: false,
            action: Action::List(list),
        };
        Self { jobs: vec![Job { steps: vec![step], ..Job::default() }], ..Self::default() }
    }

    /// Parses a workflow. `list` reads `autograding.json`, if a step needs it.
    pub fn parse(text: &str, list: &dyn Fn() -> Parsed<Vec<Grader>>) -> Parsed<Self> {
        let file = parse_yaml(text)?;
        let mut workflow = Self::default();
        for (name, job) in file["jobs"].as_object().ok_or("it has no `jobs`")? {
            let steps: &[Value] = job["steps"].as_array().map_or_default(Vec::as_slice);
            let Some(last_test) = steps.iter().rposition(is_test) else {
                workflow.notes.push(format!("The job `{name}` is skipped, because it has no grader."));
                continue;
            };
            let mut parsed = workflow.job_settings(&file, name, job);
            let action_ids = steps.iter().filter(|step| !step["uses"].is_null()).map(step_id).collect();
            let context = Context { properties: parsed.properties.clone(), action_ids, ..Context::default() };
            let reported = reported_ids(steps);
            for step in steps.iter().filter(|step| !is_test(step) && reported.contains(&step_id(step))) {
                workflow
                    .refusals
                    .push(format!("the step `{}` reports its own score; use one of GitHub's graders", step_name(step)));
            }
            for step in &steps[..=last_test] {
                let (name, id) = (step_name(step), step_id(step));
                let Some(mut action) = workflow.action(step, [job, &file], &context, list)? else {
                    for key in ["outcome", "conclusion"] {
                        parsed.properties.insert(format!("steps.{id}.{key}"), "success".into());
                    }
                    continue;
                };
                if let Action::Grader(grader) = &mut action {
                    grader.is_reported = reported.is_empty() || reported.contains(&id);
                    if !grader.is_reported {
                        workflow.notes.push(format!("`{name}` earns no points, because the reporter omits it."));
                    }
                }
                let (condition, variables) = (string_field(step, "if")?, variables(step));
                let continues_on_error =
                    context.expand(&string_field(step, "continue-on-error")?)?.eq_ignore_ascii_case("true");
                if condition.contains("github.") && is_never_met(&condition, &context) {
                    workflow.notes.push(format!("`{name}` is skipped, because `{condition}` is false here."));
                }
                let step = JobStep { name, id, condition, variables, continues_on_error, action };
                if let Err(reason) = step.validate(&context) {
                    workflow.refusals.push(format!("the step `{}` can't run: {reason}", step.name));
                }
                parsed.steps.push(step);
            }
            for step in steps[last_test + 1..].iter().filter(|step| !action_name(step).ends_with(REPORTER)) {
                workflow.notes.push(format!("`{}` is skipped, because it comes after the last test.", step_name(step)));
            }
            workflow.jobs.push(parsed);
        }
        if workflow.jobs.len() > 1 {
            workflow.notes.push("All jobs with graders run, in the same folder. Their points add up.".into());
        }
        Ok(workflow)
    }

    /// Parses a job's settings, such as `env:` and `strategy.matrix`. The returned job has no steps yet.
    fn job_settings(&mut self, file: &Value, name: &str, job: &Value) -> Job {
        let mut refuse = |reason: &str| self.refusals.push(format!("the job `{name}` {reason}"));
        let mut matrix = BTreeMap::new();
        for (key, values) in job["strategy"]["matrix"].as_object().into_iter().flatten() {
            match values.as_array().map(Vec::as_slice) {
                Some([only]) if !only.is_object() => {
                    let text = only.as_str().map_or_else(|| only.to_string(), str::to_owned);
                    matrix.insert(format!("matrix.{}", key.to_ascii_lowercase()), text);
                }
                _ => refuse(&format!("has a matrix with several values of `{key}`; keep one")),
            }
        }
        let context = Context { properties: matrix.clone(), ..Context::default() };
        let machine = context.expand(&job["runs-on"].to_string()).unwrap_or_default().to_ascii_lowercase();
        if machine.contains("windows") || machine.contains("macos") {
            refuse(&format!("needs {machine}, but runners use Linux"));
        }
        let condition = string_field(job, "if").unwrap_or_default();
        // Ignore conditions on `github.*`. They usually limit the job to students' pushes by checking a GitHub user or
        // repository name, which Lectern can't know.
        if !condition.contains("github.") && is_never_met(&condition, &context) {
            refuse("is turned off by its `if`; delete the job or the condition");
        }
        if !job["services"].is_null() {
            refuse("needs `services`; start them in the test's command instead");
        }
        if let Some(image) = job["container"].as_str().or(job["container"]["image"].as_str()) {
            self.notes.push(format!("The job `{name}` asks for the container {image}. Name it with --image."));
        }
        let mut all = [variables(file), variables(job)].concat();
        all.retain(|(variable, value)| {
            let is_known = context.expand(value).is_ok();
            if !is_known {
                self.notes.push(format!("The variable {variable} is not set, because its value needs GitHub."));
            }
            is_known
        });
        Job { variables: all, properties: matrix, steps: Vec::new() }
    }

    /// Returns the script or tests that a step runs, or `None` if the step is skipped or refused. `parents` are the
    /// enclosing job and workflow, whose `defaults:` apply to the step.
    fn action(
        &mut self,
        step: &Value,
        parents: [&Value; 2],
        context: &Context,
        list: &dyn Fn() -> Parsed<Vec<Grader>>,
    ) -> Parsed<Option<Action>> {
        let (name, action, with) = (step_name(step), action_name(step), &step["with"]);
        if !step["run"].is_null() {
            let setting = |key: &str| {
                let default = || parents.iter().find_map(|parent| parent["defaults"]["run"][key].as_str());
                step[key].as_str().or_else(default).unwrap_or_default().to_owned()
            };
            let Some(shell) = shell_command(&setting("shell")) else {
                self.refusals.push(format!("the step `{name}` needs the shell `{}`; use bash", setting("shell")));
                return Ok(None);
            };
            let (script, directory) = (string_field(step, "run")?, setting("working-directory"));
            let timeout = parse_minutes(&string_field(step, "timeout-minutes")?)?;
            return Ok(Some(Action::Run { shell, script, directory, timeout }));
        }
        if action == "education/autograding" {
            return Ok(Some(Action::List(list()?)));
        }
        if is_test(step) {
            let note = format!("{action} is scored like GitHub's own grader. Any changes to its code are ignored.");
            let is_original = action.starts_with("classroom-resources/") || action.starts_with("education/");
            if !is_original && !self.notes.contains(&note) {
                self.notes.push(note);
            }
            return Ok(Some(Action::Grader(Grader::of_action(&action, &name, with)?)));
        }
        if action == "actions/checkout" {
            if let Some(input) = ["repository", "path"].into_iter().find(|input| !with[*input].is_null()) {
                self.refusals.push(format!("the step `{name}` sets `{input}`; put those files into the bundle"));
            } else if let Some(branch) =
                with["ref"].as_str().filter(|it| !it.contains("${{") && !matches!(*it, "main" | "master"))
            {
                self.refusals.push(format!("the step `{name}` checks out `{branch}`; put those files into the bundle"));
            } else if string_field(with, "fetch-depth")? == "0" {
                self.notes.push("The workflow fetches the git history. If the tests read it, use --history.".into());
            }
        } else if !action.starts_with("./") && (action.contains("/setup") || action.contains("toolchain")) {
            let inputs = with.as_object().into_iter().flatten();
            let versions = inputs.filter(|(key, _)| key.ends_with("version") || *key == "toolchain");
            let versions: Vec<String> = versions
                .filter_map(|(key, _)| Some(format!("{key} {}", context.expand(&string_field(with, key).ok()?).ok()?)))
                .collect();
            let components = string_field(with, "components").unwrap_or_default();
            let programs = [("clippy", "cargo-clippy"), ("rustfmt", "rustfmt")].into_iter();
            self.programs.extend(programs.filter(|pair| components.contains(pair.0)).map(|pair| pair.1.to_owned()));
            let wanted = if versions.is_empty() { "a tool".to_owned() } else { versions.join(", ") };
            self.notes.push(format!("{action} asks for {wanted}. The tests use the version in the runner's image."));
        } else if !NEEDLESS_ACTIONS.contains(&action.as_str()) && !action.ends_with(REPORTER) {
            self.refusals.push(format!("the step `{name}` uses {action}, which needs GitHub; replace it with `run`"));
        }
        Ok(None)
    }
}

impl JobStep {
    /// Returns the step's tests.
    pub fn graders(&self) -> &[Grader] {
        match &self.action {
            Action::Run { .. } => &[],
            Action::Grader(grader) => std::slice::from_ref(grader),
            Action::List(list) => list,
        }
    }

    /// Returns the step's tests for editing.
    pub fn graders_mut(&mut self) -> &mut [Grader] {
        match &mut self.action {
            Action::Run { .. } => &mut [],
            Action::Grader(grader) => std::slice::from_mut(grader),
            Action::List(list) => list,
        }
    }

    /// Fails if the step depends on something that only GitHub has.
    fn validate(&self, context: &Context) -> Parsed<()> {
        context.allows(&self.condition)?;
        if is_never_met(&self.condition, context) && !self.graders().is_empty() {
            return Err(format!("`{}` is false for a push to main", self.condition));
        }
        match &self.action {
            Action::Run { script, directory, .. } => {
                for text in self.variables.iter().map(|(_, value)| value).chain([script, directory]) {
                    context.expand(text)?;
                }
                require_foreground(script)
            }
            Action::Grader(grader) => require_foreground(&grader.expand(context)?.setup),
            Action::List(list) => list.iter().try_for_each(|grader| require_foreground(&grader.setup)),
        }
    }
}

/// Returns true if an `if` condition is certain to be false as long as no step fails.
fn is_never_met(condition: &str, context: &Context) -> bool {
    !condition.contains("steps.") && !condition.contains("env.") && context.allows(condition) == Ok(false)
}

/// Fails if a script leaves a program running in the background, as in `./server &`. Later commands couldn't use that
/// program, because each command has its own sandbox, which is destroyed when the command ends.
pub fn require_foreground(script: &str) -> Parsed<()> {
    let is_background = |line: &&str| {
        line.trim_end().strip_suffix('&').is_some_and(|rest| !rest.ends_with('&')) || line.contains(" & sleep")
    };
    match script.lines().find(is_background) {
        Some(line) if !ends_background_job(script) => {
            Err(format!("`{}` would end before the next command; move it into the test's command", line.trim()))
        }
        _ => Ok(()),
    }
}

/// Returns true if a script names a command that stops a background job or waits for it to end.
fn ends_background_job(script: &str) -> bool {
    script
        .split(|c: char| !c.is_alphanumeric() && !matches!(c, '-' | '_' | '.'))
        .any(|word| matches!(word, "wait" | "kill" | "pkill" | "killall"))
}

fn step_name(step: &Value) -> String {
    let name = ["name", "uses", "run"].into_iter().find_map(|key| step[key].as_str()).unwrap_or_default();
    name.lines().next().unwrap_or_default().to_owned()
}

fn variables(parent: &Value) -> Vec<(String, String)> {
    let names = parent["env"].as_object().into_iter().flatten().map(|(name, _)| name);
    names.map(|name| (name.clone(), string_field(&parent["env"], name).unwrap_or_default())).collect()
}

/// Returns the command line that runs a script in a step's `shell`.
fn shell_command(shell: &str) -> Option<Vec<String>> {
    let line = match shell {
        "" => "bash -e",
        "bash" => "bash --noprofile --norc -eo pipefail",
        "sh" => "sh -e",
        "python" => "python3",
        custom => custom.strip_suffix("{0}").filter(|line| line.starts_with("bash ") || line.starts_with("sh "))?,
    };
    Some(line.split_whitespace().chain(["-c"]).map(str::to_owned).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEST: &str = "{id: t, uses: a/autograding-command-grader@v1, with: {test-name: t, command: c}}";

    fn parse(steps: &str) -> Workflow {
        Workflow::parse(&format!("jobs: {{a: {{steps: [{steps}]}}}}"), &|| Err("no list".into())).unwrap()
    }

    #[test]
    fn wait_and_kill_are_whole_words() {
        let is_accepted = |command: &str| require_foreground(&format!("npm start &\n{command}")).is_ok();
        for command in ["wait", "make;wait $!", "/bin/kill $!", "pkill node", "trap 'kill $!' EXIT"] {
            assert!(is_accepted(command), "{command}");
        }
        for command in ["npx wait-on tcp:3000", "./wait.sh", "./wait_for_port", "make skills"] {
            assert!(!is_accepted(command), "{command}");
        }
    }

    #[test]
    fn unsupported_step_is_refused_with_a_specific_reason() {
        for (step, expected) in [
            ("{uses: docker/login-action@v3}", "docker/login-action"),
            ("{run: 'deploy ${{ secrets.KEY }}'}", "secrets.KEY"),
            ("{run: './server&'}", "./server&"),
            ("{uses: ./.github/actions/setup}", "actions/setup"),
            ("{uses: actions/checkout@v4, with: {ref: tests}}", "`tests`"),
            ("{id: py, uses: actions/setup-python@v5}, {run: '${{ steps.py.outputs.python-path }}'}", "python-path"),
            ("{run: dir, shell: pwsh}", "pwsh"),
            ("{run: 'npm start &'}", "npm start &"),
            ("{uses: actions/checkout@v4, with: {repository: a/b}}", "repository"),
        ] {
            let refusals = parse(&format!("{step}, {TEST}")).refusals;
            assert!(refusals[0].contains(expected), "{refusals:?}");
            assert_eq!(parse(&format!("{TEST}, {step}")).refusals, [""; 0], "a later step can't change the score");
        }
    }

    #[test]
    fn refuses_test_that_never_runs() {
        let workflow = parse(&TEST.replace("id: t", "if: github.event_name == 'pull_request'"));
        assert!(workflow.refusals[0].contains("pull_request"), "{workflow:?}");
    }

    #[test]
    fn requested_tool_version_appears_in_notes() {
        let workflow = parse(&format!("{{uses: actions/setup-java@v4, with: {{java-version: 21}}}}, {TEST}"));
        assert!(workflow.notes[0].contains("java-version 21"), "{workflow:?}");
    }

    #[test]
    fn rust_toolchain_components_become_required_programs() {
        let workflow = parse(&format!("{{uses: a/rust-toolchain@v1, with: {{components: clippy}}}}, {TEST}"));
        assert_eq!(workflow.programs, ["cargo-clippy"]);
    }

    /// YAML 1.1 would read `y` and `No` as booleans.
    #[test]
    fn yes_and_no_are_parsed_as_strings() {
        let with = "{command: c, input: y, expected-output: No}";
        let workflow = parse(&format!("{{uses: a/autograding-io-grader@v1, with: {with}}}"));
        let grader = &workflow.jobs[0].steps[0].graders()[0];
        assert_eq!((&*grader.input, &*grader.expected), ("y", "No"));
    }

    #[test]
    fn script_that_reports_its_own_score_is_refused() {
        let reporter = "{uses: a/autograding-grading-reporter@v1, with: {runners: own}, \
                        env: {OWN_RESULTS: '${{steps.own.outputs.result}}'}}";
        let workflow = parse(&format!("{TEST}, {{id: own, run: ./style}}, {reporter}"));
        assert!(workflow.refusals[0].contains("`./style` reports its own score"), "{workflow:?}");
    }

    #[test]
    fn job_with_false_condition_is_refused() {
        let workflow = Workflow::parse(&format!("jobs: {{a: {{if: false, steps: [{TEST}]}}}}"), &|| Ok(Vec::new()));
        assert!(workflow.unwrap().refusals[0].contains("turned off"));
    }

    #[test]
    fn skipped_step_and_forked_grader_produce_notes() {
        let notes = parse(&format!("{{run: make, if: github.ref_name == 'master'}}, {TEST}")).notes;
        assert!(notes[0].contains("`make` is skipped") && notes[1].contains("GitHub's own grader"), "{notes:?}");
    }
}
