//! The workspace of one check: a copy of the submission, and the sandbox in which a contract runs its steps.

use std::cell::Cell;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lectern_frontend::bundle::protection::WITHHELD_FILES;
use lectern_frontend::bundle::test_files::Layout;
use lectern_frontend::session::{Error, Result};

use crate::contracts::bundle::Bundle;
use crate::contracts::history::History;
use crate::environment::layers::{Environment, OFFLINE_APT, SHARED_FOLDER};
use crate::environment::root::{Layer, Root};
use crate::environment::runner::Runner;
use crate::environment::state::{ScratchDir, StateDir, remove};
use crate::sandbox::limits::{Limits, MAX_WALL_TIME};
use crate::sandbox::process::{Parts, Program, ProgramResult};
use crate::sandbox::safe_folder::Folder;
use crate::sandbox::{Mount, overlay};

/// The folder inside a sandbox that holds the runner's own programs. This folder is last in `PATH`.
pub(crate) const PROGRAMS: &str = "/run/lectern";
/// The folder with replacements for system programs. If there are any replacements, this folder is first in `PATH`.
const OVERRIDES: &str = "/run/lectern/overrides";
/// Environment variables that make pip and npm fail immediately when there is no network. The variables also let pip
/// accept packages that are already installed.
const OFFLINE: [(&str, &str); 3] =
    [("PIP_RETRIES", "0"), ("PIP_BREAK_SYSTEM_PACKAGES", "1"), ("npm_config_fetch_retries", "0")];

/// A student's submission to check.
#[derive(Clone, Debug)]
pub struct Work<'a> {
    /// The folder with the student's files.
    pub folder: &'a Path,
    /// The contents of Gradescope's `submission_metadata.json`. If `None`, a placeholder name and dates are used, so
    /// that identical files get identical results.
    pub metadata: Option<&'a [u8]>,
    /// The total points configured for the checker, or 0 if unknown.
    pub total: i64,
    /// The git history, if the tests read it.
    pub history: Option<History<'a>>,
    /// The time limit for all programs of the check combined.
    pub timeout: Duration,
    /// The instructor's solution. It is run if the submission starts none of the expected tests, to see who is at fault.
    pub solution: Option<&'a Path>,
}

impl<'a> Work<'a> {
    /// Creates a submission from a folder, with placeholder metadata.
    pub fn of(folder: &'a Path) -> Self {
        Self { folder, metadata: None, total: 0, history: None, timeout: MAX_WALL_TIME, solution: None }
    }
}

/// The scratch folder, mounts and limits that all programs of one check share.
#[derive(Debug)]
pub struct Workspace<'a> {
    runner: &'a Runner,
    /// The bundle whose tests are being run.
    pub bundle: &'a Bundle,
    /// The folder with the student's files, which no sandbox can change.
    pub(crate) submitted: PathBuf,
    /// The checker's total, or 0 if it is unknown.
    pub total: i64,
    /// True if the checker asked for the submission's git history.
    pub reads_history: bool,
    limits: &'a Limits,
    /// The root file system. It keeps the changes of each step until the check ends.
    root: Root,
    mounts: Vec<Mount>,
    scratch: ScratchDir,
    began: Instant,
    /// The time limit for all programs of the check combined.
    timeout: Duration,
    /// True once a step has timed out while it was starved of CPU.
    pub(crate) was_starved: Cell<bool>,
    /// True if [`OVERRIDES`] contains replacements for system programs.
    has_overrides: bool,
    /// The variables that tell package managers to use the environment's caches.
    cache_variables: &'static [(&'static str, &'static str)],
    /// True during an approved preparation, which has network access and no student's code.
    pub(crate) is_online: bool,
    /// Options to put before the image's own `JAVA_TOOL_OPTIONS`.
    pub(crate) java_options: Option<String>,
    /// A folder to put before the image's own `PYTHONPATH`.
    pub(crate) python_path: Option<String>,
}

/// One program to run as part of a check.
#[derive(Debug)]
pub struct Step<'a> {
    /// The program and its arguments.
    pub command: Vec<OsString>,
    /// The working directory inside the sandbox.
    pub directory: &'a str,
    /// The data to write to stdin.
    pub input: Vec<u8>,
    /// Whether to merge stderr into stdout.
    pub merge_stderr: bool,
    /// The limits for this step. Defaults to the limits of the whole check.
    pub limits: Option<Limits>,
}

impl<'a> Step<'a> {
    /// Returns a step without input, which has the limits of the whole check and merges stderr into stdout.
    pub fn new(command: Vec<OsString>, directory: &'a str) -> Self {
        Self { command, directory, input: Vec::new(), merge_stderr: true, limits: None }
    }
}

impl<'a> Workspace<'a> {
    pub(crate) fn new(
        runner: &'a Runner,
        bundle: &'a Bundle,
        environment: &Environment,
        work: &Work,
        limits: &'a Limits,
    ) -> Result<Self> {
        let scratch = runner.state.create_scratch()?;
        let path = |name: &str| scratch.path().join(name);
        for name in ["autograder", "autograder/submission", "autograder/results", "work"] {
            runner.state.create_folder(&path(name))?;
        }
        let untested: Vec<&str> = bundle.files.untested.iter().map(String::as_str).collect();
        runner.state.copy(work.folder, &path("autograder/submission"), true, &untested)?;
        runner.state.write(&path("apt"), OFFLINE_APT.as_bytes(), true)?;
        let root = environment.root(&runner.state, Layer::new(path("system")))?;
        let mut mounts = Vec::new();
        if bundle.contract.mounts_source() {
            mounts.push(Mount::Overlay {
                lower: environment.system().autograder().into_iter().chain([environment.autograder.clone()]).collect(),
                upper: path("autograder"),
                work: path("work"),
                at: "/autograder".into(),
            });
        } else {
            mounts.push(Mount::Writable { from: path("autograder"), at: "/autograder".into() });
        }
        let mut stage = Self {
            runner,
            bundle,
            submitted: work.folder.into(),
            total: work.total,
            reads_history: work.history.is_some(),
            limits,
            root,
            mounts,
            scratch,
            began: Instant::now(),
            timeout: work.timeout,
            was_starved: Cell::new(false),
            has_overrides: false,
            cache_variables: environment.variables(),
            is_online: false,
            java_options: None,
            python_path: None,
        };
        if let Some(helper) = &runner.check_helper {
            helper.add_to(&mut stage, environment.system())?;
        }
        bundle.contract.prepare(&stage, work)?;
        if let Some(at) = bundle.contract.working_folder() {
            stage.mount_submission(at)?;
        }
        Ok(stage)
    }

    /// Copies the bundle into `subfolder` of the submission. Only its test files replace submitted files.
    pub(crate) fn add_bundle_files(&self, subfolder: &str, layout: Layout, exclude: &[&str]) -> Result<()> {
        let submission = self.autograder().join("submission");
        let files = &self.bundle.files;
        let replaces_all = layout == Layout::OnlyTests && !files.is_listed();
        for path in files.replacing(layout).into_iter().filter(|_| !replaces_all) {
            let path = Path::new(subfolder).join(path);
            // This replaces any submitted symlink on the way, which could lead out of the submission.
            overlay::create_folders(&submission, path.parent().unwrap_or(Path::new("")), self.root.users())
                .and_then(|()| remove(&submission.join(&path)))
                .map_err(|error| Error::io(&path, error))?;
        }
        overlay::create_folders(&submission, Path::new(subfolder), self.root.users())
            .map_err(|error| Error::io(subfolder, error))?;
        let exclude = [&WITHHELD_FILES[..], exclude].concat();
        self.state().copy(self.bundle.folder(), &submission.join(subfolder), replaces_all, &exclude)
    }

    /// Mounts the submission at both `at` and `/autograder/submission`.
    ///
    /// On the host, the folder is first moved out of the writable `/autograder` folder. Otherwise a program could
    /// replace the submission with a symlink, and the next step's mount would follow that link.
    fn mount_submission(&mut self, at: &str) -> Result<()> {
        let (inside, from) = (self.autograder().join("submission"), self.scratch.path().join("submission"));
        fs::rename(&inside, &from).map_err(|error| Error::io(&inside, error))?;
        self.state().create_folder(&inside)?;
        self.mounts
            .extend(["/autograder/submission", at].map(|at| Mount::Writable { from: from.clone(), at: at.into() }));
        Ok(())
    }

    /// Returns the time until the deadline of the whole check.
    pub(crate) fn time_left(&self) -> Duration {
        self.timeout.saturating_sub(self.began.elapsed())
    }

    /// Returns the runner's state folder.
    pub fn state(&self) -> &StateDir {
        &self.runner.state
    }

    /// Returns the host path of the sandbox's `/autograder`. Once a program has run, the contents are untrusted and
    /// must only be read through [`Workspace::files`].
    pub fn autograder(&self) -> PathBuf {
        self.scratch.path().join("autograder")
    }

    /// Opens the files that the sandboxed programs wrote to `/autograder`.
    pub fn files(&self) -> Result<Folder> {
        Folder::open(&self.autograder()).map_err(|error| Error::io(self.autograder(), error))
    }

    /// Opens the submission, once it is mounted at the contract's working folder.
    pub(crate) fn mounted_submission(&self) -> Result<Folder> {
        let path = self.scratch.path().join("submission");
        Folder::open(&path).map_err(|error| Error::io(&path, error))
    }

    /// Opens the folder that the sandboxed programs see as `/tmp`.
    pub(crate) fn temporary(&self) -> Result<Folder> {
        self.root.open_folder("/tmp")
    }

    /// Sets the time limit for all programs of the check combined.
    pub(crate) fn set_timeout(&mut self, timeout: Duration) {
        self.timeout = timeout;
    }

    /// Gives all further steps network access, the limits of the whole check, and a folder for their downloads.
    pub(crate) fn go_online(&mut self, downloads: &Path) {
        self.is_online = true;
        self.mounts.push(Mount::Writable { from: downloads.into(), at: SHARED_FOLDER.into() });
    }

    /// Keeps what the programs wrote outside the submission, as a layer in `folder`.
    pub(crate) fn keep_changes(self, folder: &Path) -> Result<()> {
        self.root.keep()?;
        lectern_base::atomic_file::publish(&self.scratch.path().join("system"), folder)
            .map_err(|error| Error::io(folder, error))
    }

    /// Adds a fallback script, which runs only if the system has no program with this name.
    pub(crate) fn add_program(&mut self, name: &str, script: &str) -> Result<()> {
        self.mount_script(Path::new(PROGRAMS).join(name), script)
    }

    /// Adds a script that takes precedence over the system program with the same name.
    pub(crate) fn override_program(&mut self, name: &str, script: &str) -> Result<()> {
        self.has_overrides = true;
        self.mount_script(Path::new(OVERRIDES).join(name), script)
    }

    fn mount_script(&mut self, at: PathBuf, script: &str) -> Result<()> {
        let from = self.scratch.path().join(format!("script-{}", self.mounts.len()));
        self.state().write(&from, script.as_bytes(), true)?;
        self.mounts.push(Mount::ReadOnly { from, at });
        Ok(())
    }

    /// Makes a file or folder of this machine readable in the sandbox.
    pub(crate) fn mount_read_only(&mut self, from: &Path, at: &Path) {
        self.mounts.push(Mount::ReadOnly { from: from.into(), at: at.into() });
    }

    /// Returns the limits of the whole check.
    pub fn limits(&self) -> &Limits {
        self.limits
    }

    /// Describes the sandbox of a step, with the settings for its package managers.
    fn sandbox(&self, directory: &str) -> Result<crate::sandbox::Sandbox> {
        if self.is_online {
            let mut sandbox = self.root.online_sandbox(directory)?;
            sandbox.variables.push(("PIP_LOG".into(), "/tmp/.lectern-pip.log".into()));
            return Ok(sandbox);
        }
        let mut sandbox = self.root.sandbox(directory);
        let variables = OFFLINE.iter().chain(self.cache_variables);
        sandbox.variables.extend(variables.map(|&(name, value)| (name.into(), value.into())));
        if let Some(options) = &self.java_options {
            let own = sandbox.variables.iter().rfind(|(name, _)| name == "JAVA_TOOL_OPTIONS");
            let own = own.map_or_default(|(_, value)| format!(" {}", value.display()));
            sandbox.variables.push(("JAVA_TOOL_OPTIONS".into(), format!("{options}{own}").into()));
        }
        if let Some(folder) = &self.python_path {
            let own = sandbox.variables.iter().rfind(|(name, _)| name == "PYTHONPATH");
            let own = own.map_or_default(|(_, value)| format!(":{}", value.display()));
            sandbox.variables.push(("PYTHONPATH".into(), format!("{folder}{own}").into()));
        }
        for name in ["apt", "apt-get"] {
            let at = Path::new(PROGRAMS).join("bin").join(name);
            sandbox.mounts.push(Mount::ReadOnly { from: self.scratch.path().join("apt"), at });
        }
        Ok(sandbox)
    }

    /// Runs one step in a sandbox and waits for it to finish.
    pub fn run(&self, step: Step) -> Result<ProgramResult> {
        self.run_in_parts(step, &|| 0)
    }

    /// Runs a step whose time limits start again whenever `current` returns a higher index.
    pub(crate) fn run_in_parts(&self, step: Step, current: &dyn Fn() -> usize) -> Result<ProgramResult> {
        let mut limits = step.limits.filter(|_| !self.is_online).unwrap_or(*self.limits);
        // All steps of a check share one overall deadline.
        let timeout = self.time_left();
        limits.wall = limits.wall.min(timeout);
        let mut sandbox = self.sandbox(step.directory)?;
        sandbox.obeys_permissions = !self.is_online && self.bundle.runs_as_ordinary_user(&step.command);
        sandbox.mounts.extend(self.mounts.iter().cloned());
        if self.has_overrides {
            sandbox.variables.push(("PATH".into(), format!("{OVERRIDES}:{}", self.root.path_variable()).into()));
        }
        let program = self.root.program(&sandbox, step.command, &limits, self.scratch.path());
        let program = Program { input: step.input, merge_stderr: step.merge_stderr, ..program };
        let ended = program.run_in_parts(self.runner.machine.bubblewrap(), Parts { current, timeout })?;

        self.was_starved.set(self.was_starved.get() || ended.was_starved);
        Ok(ended)
    }
}

/// Describes why a program failed. Returns `None` if it succeeded.
pub fn describe_failure(ended: &ProgramResult) -> Option<String> {
    /// Shells report death by a signal as this exit code plus the signal number.
    const SIGNAL_EXIT_BASE: i32 = 128;
    match (ended.limit_reached, ended.code) {
        (Some(reached), _) => Some(reached.to_string()),
        (None, 0) => None,
        (None, code) if code > SIGNAL_EXIT_BASE => {
            Some(format!("The program crashed (signal {}).", code - SIGNAL_EXIT_BASE))
        }
        (None, code) => Some(format!("The program ended with exit code {code}.")),
    }
}

/// Returns true if a program didn't choose its exit code: it was stopped, wasn't found, or had an uncaught exception.
pub fn has_crashed(ended: &ProgramResult) -> bool {
    /// A shell's codes for a command that it can't start, and for signals.
    const SHELL_CODES: std::ops::Range<i32> = 126..160;
    const EXCEPTIONS: [&str; 6] = [
        "Traceback (most recent call last)",
        "SyntaxError: ",
        "IndentationError: ",
        "python3: can't open file",
        "Exception in thread \"main\"",
        "Could not find or load main class",
    ];

    let errors = ended.errors.text();
    let has_exception = ended.code != 0 && EXCEPTIONS.iter().any(|sign| errors.contains(sign));
    ended.limit_reached.is_some() || SHELL_CODES.contains(&ended.code) || has_exception
}
