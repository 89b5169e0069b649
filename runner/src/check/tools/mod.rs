//! Distinguishes a checker's problems (missing tools and failed downloads) from a student's mistakes.
//!
//! Students control the output and the exit codes of their run, so neither is evidence. The runner gathers its own
//! evidence instead:
//!
//! 1. It looks up the programs used by the checker's scripts (`contracts::needs`) in a sandbox without a submission.
//! 2. It replaces each missing program or Python module with a stand-in that records whether it was started. This way,
//!    a tool doesn't count as missing if it only appears in a branch that never runs. A program given by its path can't
//!    have a stand-in. Such a program counts as missing only if the trial run fails to find it, or if it is a script's
//!    interpreter.
//! 3. A [`trial`] run on empty files detects failed downloads. It also detects missing tools that other programs try to
//!    start.
//! 4. A student may need a package that preparation didn't see. So if the tests run a package manager, a network error
//!    in the student's run counts, unless a [`replay`] without the student's code disproves it.
//! 5. Unit tests may need a Python package that isn't well known. Their [`imports`] show which ones to look up.
//!
//! A result with full points is always kept, since any missing tool did no harm.

mod imports;
mod replay;
mod trial;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::atomic::Ordering;
use std::time::Duration;

use lectern_frontend::bundle::test_files::LIST_FILE;
use lectern_frontend::session::{Error, Result};

use crate::contracts::Contract;
use crate::contracts::bundle::Bundle;
use crate::contracts::workspace::{Step, Work, Workspace};
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::failures::{DOWNLOAD_FAILED, MISSING};
use crate::outcome::results::{Outcome, Status, Test};
use crate::sandbox::limits::Limits;
use crate::sandbox::process;
pub(crate) use trial::{missed_download, missing_modules};

/// The maximum duration of a trial run (a run of the tests on empty files). A runner's lease on a check must last long
/// enough for a trial run plus the longest check.
const TRIAL_TIMEOUT: Duration = Duration::from_mins(1);
/// The maximum number of programs that are looked up.
const MAX_PROGRAMS: usize = 500;
/// The maximum size of the list of failed downloads.
const MAX_LIST_BYTES: u64 = 1 << 20;
/// The name prefix of marker files in `/tmp`. The stand-in script for a missing program creates one when it is started.
const STARTED: &str = ".lectern-missing-";

/// The note added to a report if a network error came from the student's own code. The result still counts in that
/// case.
const OWN_NETWORK_ERROR: &str = "A network error appears only when the submitted code runs. Programs have no network.";

/// A script that prints each argument that isn't installed. An argument is a program name or `INTERPRETER MODULE`. `$0`
/// holds extra folders for `PATH`.
const PROBE: &str = r#"PATH=$PATH:$0
for name; do
    case $name in
    *" "*)
        command -v "${name% *}" >/dev/null || continue
        "${name% *}" -c 'import importlib.util as u, sys; sys.exit(not u.find_spec(sys.argv[1]))' "${name#* }" ;;
    *) command -v "$name" || bash -c 'command -v "$0"' "$name" ;;
    esac >/dev/null 2>&1 || echo "$name"
done"#;

/// A reason why a checker can't grade.
#[derive(Debug, PartialEq, Eq)]
enum Problem {
    /// A program or Python package is missing.
    Missing(String),
    /// A Python module is missing, which is either a package or a file of the student's.
    Import(String),
    /// A download failed. Contains the command or its error.
    Download(String),
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Missing(name) => {
                write!(f, "{MISSING} `{name}`, which the tests need. Install it in a setup.sh, or name an --image.")
            }
            Self::Import(name) => {
                write!(
                    f,
                    "{MISSING} `{name}`, which the tests import, and the submission has no such file. If it is a \
                     package, install it in a setup.sh. If students write it, add `!{name}.py` to {LIST_FILE}."
                )
            }
            Self::Download(what) => {
                write!(
                    f,
                    "{DOWNLOAD_FAILED}: `{what}`. Tests have no network. An approved preparation (--allow-setup) keeps \
                     the packages that your solution or starter code needs. Download anything else in a setup.sh."
                )
            }
        }
    }
}

/// Detects missing tools and failed downloads during one check.
pub(crate) struct Tools<'a> {
    runner: &'a Runner,
    bundle: &'a Bundle,
    environment: &'a Environment,
    /// The programs and modules that the checker uses but the environment lacks.
    pub(crate) missing: BTreeSet<String>,
}

impl<'a> Tools<'a> {
    /// Finds out which of the programs in the checker's scripts are missing from the environment.
    pub(crate) fn probe(runner: &'a Runner, bundle: &'a Bundle, environment: &'a Environment) -> Result<Self> {
        let mut tools = Self { runner, bundle, environment, missing: BTreeSet::new() };
        if !environment.verified.programs.load(Ordering::Relaxed) {
            let needs = &bundle.needs;
            let programs = needs.programs.iter().filter(|name| !needs.may_be_submitted(name));
            // Don't look up Python modules if the checker may change `PATH`, since the checker could then run a
            // different Python.
            let modules = needs.modules.iter().filter(|_| needs.path.is_empty() && !needs.has_student_commands);
            let modules = modules.map(|(python, module)| format!("{python} {module}"));
            tools.missing = tools.find_missing(programs.cloned().chain(modules).take(MAX_PROGRAMS), &needs.path)?;
            environment.verified.programs.store(tools.missing.is_empty(), Ordering::Relaxed);
        }
        Ok(tools)
    }

    /// Adds stand-in scripts, which record whether the tests try to use a missing tool. There is one for each missing
    /// program, and one for the interpreter of each missing Python module.
    pub(crate) fn add_stand_ins(&self, stage: &mut Workspace) -> Result<()> {
        let mut pythons = BTreeSet::new();
        for name in self.missing.iter().filter(|name| !name.contains('/')) {
            if let Some((python, _)) = name.split_once(' ') {
                pythons.insert(python);
            } else {
                stage.add_program(name, &stand_in(name))?;
            }
        }
        for python in pythons {
            stage.override_program(python, &stand_in(python))?;
        }
        Ok(())
    }

    /// Turns the outcome into a checker failure if a needed tool was missing or a download failed. An outcome with full
    /// points is kept as it is.
    pub(crate) fn verify(&self, stage: &Workspace, mut outcome: Outcome, work: &Work) -> Result<Outcome> {
        if is_full(&outcome, work.total) {
            return Ok(outcome);
        }
        let temporary = stage.temporary()?;
        let was_needed = |name: &&String| {
            if name.contains('/') {
                self.bundle.needs.interpreters.contains(*name)
            } else {
                temporary.open_file(format!("{STARTED}{name}")).is_ok()
            }
        };
        let problem = match self.missing.iter().find(was_needed) {
            Some(name) => Some(Problem::Missing(name.rsplit(' ').next().unwrap_or(name).into())),
            // The solution's run shows whether a project has all that it needs.
            None if self.bundle.contract.project().is_some() => None,
            None => match missed_download(&outcome).filter(|_| !self.bundle.needs.downloads.is_empty()) {
                Some(line) if !self.downloads_succeed(work.folder, stage.limits())? => Some(Problem::Download(line)),
                Some(_) => {
                    if let Outcome::Checked(report) = &mut outcome {
                        report.output = format!("{OWN_NETWORK_ERROR}\n{}", report.output).trim_end().into();
                    }
                    self.trial(stage.limits())?
                }
                None => self.trial(stage.limits())?,
            },
        };
        let problem = if problem.is_some() { problem } else { self.missing_import(&outcome, work)? };
        let Some(problem) = problem else { return Ok(outcome) };
        let output = match outcome {
            Outcome::Checked(report) => report.log,
            Outcome::Failed { output, .. } | Outcome::Unreadable { output, .. } => output,
        };
        Ok(Outcome::Failed { reason: problem.to_string(), output })
    }

    /// Returns a module that unit tests need to test this work, and that is neither installed nor submitted. The run's
    /// output only narrows the lookup.
    fn missing_import(&self, outcome: &Outcome, work: &Work) -> Result<Option<Problem>> {
        let reported = missing_modules(outcome);
        if self.bundle.contract != Contract::Pytest || reported.is_empty() {
            return Ok(None);
        }

        let unsupplied = imports::unsupplied(self.bundle, work);
        let suspects: Vec<String> = unsupplied.intersection(&reported).map(|name| format!("python3 {name}")).collect();
        if suspects.is_empty() {
            return Ok(None);
        }

        let missing = self.find_missing(suspects.into_iter().take(MAX_PROGRAMS), &[])?;
        Ok(missing.first().and_then(|name| name.split_once(' ')).map(|(_, module)| Problem::Import(module.into())))
    }

    /// Looks up `names` in a sandbox without a submission, and returns the missing ones.
    fn find_missing(&self, names: impl Iterator<Item = String>, path: &[String]) -> Result<BTreeSet<String>> {
        let (empty, limits) = (self.runner.state().create_scratch()?, Limits::default());
        let stage = Workspace::new(self.runner, self.bundle, self.environment, &Work::of(empty.path()), &limits)?;
        let mut command = process::shell(PROBE);
        command.extend(std::iter::once(path.join(":")).chain(names).map(Into::into));
        let ended = stage.run(Step { merge_stderr: false, ..Step::new(command, "/") })?;
        if ended.code != 0 || ended.limit_reached.is_some() {
            return Err(Error::environment(format!("the tests' programs can't be looked up: {}", ended.errors.text())));
        }
        Ok(ended.output.text().lines().map(str::to_owned).collect())
    }

    /// Runs the tests on empty files. Does nothing if an earlier trial run found no problem.
    fn trial(&self, limits: &Limits) -> Result<Option<Problem>> {
        if self.environment.verified.trial.load(Ordering::Relaxed) {
            return Ok(None);
        }
        let (state, needs) = (self.runner.state(), &self.bundle.needs);
        let work = state.create_scratch()?;
        for name in &needs.submitted_files {
            state.write(&work.path().join(name), b"", true)?;
        }
        let mut workspace = Workspace::new(self.runner, self.bundle, self.environment, &Work::of(work.path()), limits)?;
        workspace.set_timeout(TRIAL_TIMEOUT);
        let absent = self.find_missing(trial::DOWNLOADERS.into_iter().map(str::to_owned), &[])?;
        for name in trial::DOWNLOADERS.into_iter().filter(|name| !absent.contains(*name)) {
            workspace.override_program(name, &trial::wrapper())?;
        }
        let outcome = self.bundle.contract.check(&workspace)?;
        let failed =
            workspace.temporary()?.read(trial::FAILED_DOWNLOADS, MAX_LIST_BYTES).ok().flatten().unwrap_or_default();
        let problem = trial::problem(&outcome, &String::from_utf8_lossy(&failed), needs, &self.missing);
        self.environment.verified.trial.store(problem.is_none(), Ordering::Relaxed);
        Ok(problem)
    }
}

/// Returns the stand-in script for a missing program. The checker may have extended `PATH`, so the script first looks
/// for the real program there and runs it. If the program is still missing, the script records the attempt to start it,
/// and fails as a missing program would. When called as `NAME -m MODULE`, the script also records the module.
fn stand_in(name: &str) -> String {
    format!(
        r#"#!/bin/sh
[ "$1" = -m ] && touch "/tmp/{STARTED}{name} $2" 2>/dev/null
IFS=:
for folder in $PATH; do
    program=${{folder:-.}}/{name}
    [ -f "$program" ] && [ -x "$program" ] && ! [ "$program" -ef "$0" ] && exec "$program" "$@"
done
touch /tmp/{STARTED}{name}
echo '{name}: command not found' >&2
exit 127
"#
    )
}

/// Returns true if every test passed, and the score is at least `total`.
pub(crate) fn is_full(outcome: &Outcome, total: i64) -> bool {
    let Outcome::Checked(report) = outcome else { return false };
    // Extra credit may be missing.
    let is_done = |test: &Test| test.status == Status::Passed || (test.max_score == 0 && report.max_score > 0);
    report.score >= total.max(report.max_score).max(1) && report.tests.iter().all(is_done)
}
