//! Runs GitHub Classroom bundles: the workflow in `classroom.yml`, or the tests in `autograding.json` alone.
//!
//! [`workflow`] reads the steps, [`run`] runs them, [`grader`] scores one test, and [`expression`] evaluates `${{ … }}`.

mod expression;
mod grader;
mod run;
mod selection;
mod workflow;

use std::time::Duration;

use lectern_frontend::bundle::protection::Judge;
use lectern_frontend::bundle::sheet::shares;
use lectern_frontend::bundle::test_files::Layout;
use lectern_frontend::session::{Error, Result};
use lectern_grading::points::POINT;

use super::read_text;
use crate::contracts::workspace::Workspace;
use crate::outcome::results::{Outcome, Report};
use crate::sandbox::limits::MAX_WALL_TIME;
use crate::sandbox::safe_folder::Folder;
use grader::Grader;
use run::{Invocation, JobRun};
use workflow::{Action, JobStep, Workflow, require_foreground};

/// The possible paths of `autograding.json`: at the top of the instructor's test bundle, or where a GitHub repository
/// keeps it. These files are hidden from students' programs.
const LISTS: [&str; 2] = ["autograding.json", ".github/classroom/autograding.json"];
/// The possible paths of the GitHub Actions workflow. These files are hidden from students' programs.
const WORKFLOWS: [&str; 2] = ["classroom.yml", ".github/workflows/classroom.yml"];
const WORKFLOW_FOLDER: &str = ".github/workflows";
/// The working directory of the workflow's commands, inside the sandbox.
pub const WORKSPACE: &str = "/home/runner/work/submission/submission";
/// The maximum number of steps, and of tests, in a workflow. Each one starts a sandbox, and its output is kept.
const MAX_COMMANDS: usize = 1_000;
/// A shell script that turns the submission into a git repository with one commit, as `actions/checkout` provides by
/// default.
const CHECKOUT: &str = "[ -e .git ] || { git init --template= && git symbolic-ref HEAD refs/heads/main && git add -A &&
git -c user.name=Student -c user.email=student@example.invalid commit --allow-empty -m Submission; } >/dev/null 2>&1";

/// The tests of a GitHub Classroom bundle.
#[derive(Clone, Debug, PartialEq)]
pub struct Tests {
    workflow: Workflow,
    /// True if the bundle is a whole repository. The repository's starter code must not overwrite the student's files.
    is_repository: bool,
}

impl Tests {
    /// Loads the test definitions from `folder`. Returns `None` if it is not a GitHub Classroom bundle.
    pub fn find(folder: &Folder) -> Result<Option<Self>> {
        let first = |names: [&'static str; 2]| -> Result<Option<(&'static str, String)>> {
            for name in names {
                if let Some(text) = read_text(folder, name)? {
                    return Ok(Some((name, text)));
                }
            }
            Ok(None)
        };
        let (list, mut file) = (first(LISTS)?, first(WORKFLOWS)?);
        // An `autograding.json` in the bundle's top folder takes precedence over the repository's workflow.
        if let (Some((list, _)), Some((workflow, _))) = (&list, &file)
            && *list == LISTS[0]
            && *workflow == WORKFLOWS[1]
        {
            file = None;
        }
        if file.is_none() && list.as_ref().is_some_and(|(name, _)| *name == LISTS[1]) {
            file = find_renamed_workflow(folder)?.map(|text| (WORKFLOW_FOLDER, text));
        }
        let Some(name) = file.as_ref().or(list.as_ref()).map(|(name, _)| *name) else { return Ok(None) };
        let error = |problem: String| Error::local_file(format!("{name}: {problem}"));
        let read_list = || match &list {
            Some((_, text)) => Grader::of_list(text),
            None => Err(format!("education/autograding needs {}", LISTS[1])),
        };
        let mut workflow = match &file {
            Some((_, text)) => Workflow::parse(text, &read_list).map_err(error)?,
            None => Workflow::default(),
        };
        if workflow.jobs.is_empty() && list.is_some() {
            let graders = read_list().map_err(error)?;
            let refusals = graders.iter().filter_map(|grader| require_foreground(&grader.setup).err()).collect();
            workflow = Workflow { notes: workflow.notes, refusals, ..Workflow::of_list(graders) };
        }
        let tests = Self { workflow, is_repository: name.starts_with(".github") };
        if tests.graders().next().is_none() {
            return Err(Error::local_file(format!("{name} has no tests")));
        }
        if tests.steps().count().max(tests.graders().count()) > MAX_COMMANDS {
            return Err(Error::local_file(format!("{name} has more than {MAX_COMMANDS} tests")));
        }
        let mut refusals = tests.workflow.refusals.clone();
        refusals.extend(tests.graders().filter_map(|grader| grader.validate().err()));
        if !refusals.is_empty() {
            return Err(error(refusals.join("\n")));
        }
        Ok(Some(tests))
    }

    fn steps(&self) -> impl Iterator<Item = &JobStep> {
        self.workflow.jobs.iter().flat_map(|job| &job.steps)
    }

    fn graders(&self) -> impl Iterator<Item = &Grader> {
        self.steps().flat_map(JobStep::graders)
    }

    /// Returns the shell commands of all steps and tests.
    pub fn commands(&self) -> Vec<String> {
        let mut commands = self.workflow.programs.clone();
        for step in self.steps() {
            if let Action::Run { shell, script, .. } = &step.action {
                commands.push(if shell[0].ends_with("sh") { script.clone() } else { shell[0].clone() });
            }
            commands.extend(step.graders().iter().flat_map(|test| [test.setup.clone(), test.run.clone()]));
        }
        commands
    }

    /// Returns true if the test bundle is a whole repository, and one of its workflow steps or tests mentions
    /// `setup.sh`.
    pub fn mentions_setup_script(&self) -> bool {
        let mentions_script = |command: &String| {
            command.split([' ', '\n', ';', '&']).any(|word| matches!(word, "setup.sh" | "./setup.sh"))
        };
        self.is_repository && self.commands().iter().any(mentions_script)
    }

    /// Returns notes that tell the instructor where Lectern runs these tests differently from GitHub.
    pub fn notes(&self) -> Vec<String> {
        let mut notes = self.workflow.notes.clone();
        if self.graders().all(|grader| grader.points == 0) {
            notes.push("No test has points, so each gets an equal share of the total.".into());
        }
        if self.graders().any(|grader| grader.timeout > MAX_WALL_TIME) {
            notes.push("A test's timeout is over 40 minutes. All tests together get at most 40.".into());
        }
        notes
    }

    /// Returns what decides whether the tests have passed.
    pub fn judge(&self) -> Judge {
        // Forging a test without points, such as one that compiles the program, gains no points.
        let mut scored = self.graders().zip(self.points(0)).filter(|(_, points)| *points != 0);
        if scored.all(|(grader, _)| grader.compares_fixed_output()) { Judge::Runner } else { Judge::Sandbox }
    }

    /// Copies the bundle's files into the submission folder.
    pub fn prepare(&self, workspace: &Workspace) -> Result<()> {
        workspace.add_bundle_files("", self.layout(), if self.mentions_setup_script() { &[] } else { &["setup.sh"] })
    }

    /// Says whether the bundle has starter code too.
    pub(crate) fn layout(&self) -> Layout {
        if self.is_repository { Layout::Repository } else { Layout::OnlyTests }
    }

    /// Returns the points of each test. If no test has points, `total` is split evenly among the tests. If `total` is
    /// also 0, each test is worth one point.
    fn points(&self, total: i64) -> Vec<i64> {
        let counted = |grader: &Grader| if grader.is_reported { grader.points } else { 0 };
        let points: Vec<i64> = self.graders().map(counted).collect();
        if points.iter().any(|points| *points != 0) {
            points
        } else if total > 0 {
            shares(total, points.len())
        } else {
            vec![POINT; points.len()]
        }
    }

    /// Runs the workflow's steps in order. They all share one working directory.
    pub fn check(&self, workspace: &Workspace) -> Result<Outcome> {
        let mut run = JobRun::new(workspace, self.points(workspace.total));
        if !workspace.reads_history && workspace.bundle.needs.programs.contains("git") {
            run.run(Invocation::shell(CHECKOUT, Duration::from_mins(1)))?;
        }
        for job in &self.workflow.jobs {
            run.run_job(job)?;
        }
        Ok(Outcome::Checked(Report { log: run.log, limit_reached: run.limit_reached, ..Report::from_tests(run.tests) }))
    }
}

/// Returns the reasons why a GitHub Classroom workflow can't run. This reads no files, so it suits fuzzing.
pub fn workflow_refusals(text: &str) -> Vec<String> {
    Workflow::parse(text, &|| Ok(Vec::new())).map_or_else(|error| vec![error], |workflow| workflow.refusals)
}

/// Searches `.github/workflows` for a workflow that runs the tests in `autograding.json`, and returns its text. Used if
/// there is no `classroom.yml`.
fn find_renamed_workflow(folder: &Folder) -> Result<Option<String>> {
    let entries = folder.open_folder(WORKFLOW_FOLDER.as_ref()).and_then(|workflows| workflows.entries());
    for entry in entries.unwrap_or_default() {
        let name = format!("{WORKFLOW_FOLDER}/{}", entry.name.to_string_lossy());
        if matches!(name.rsplit_once('.'), Some((_, "yml" | "yaml")))
            && let Some(text) = read_text(folder, &name)?.filter(|text| text.contains("education/autograding@"))
        {
            return Ok(Some(text));
        }
    }
    Ok(None)
}
