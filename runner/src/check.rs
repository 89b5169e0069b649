//! One check: a submission in a place of its own, the contract's programs, and their outcome.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use lectern_cli::{Error, Result};

use crate::beneath::Folder;
use crate::environment::{Environment, PATH, variables};
use crate::limits::LONGEST;
use crate::machine::try_sandbox;
use crate::process::{Ended, Program, Users};
use crate::sandbox::{Mount, Sandbox};
use crate::state::Scratch;
use crate::tools::Tools;
use crate::{Bundle, Limits, Machine, Outcome, State, System};

/// The program with which a checker starts a student's program apart.
const STUDENT: &str = "lectern-check";
/// The folder with the runner's own programs in a sandbox. It is last in `PATH`.
const PROGRAMS: &str = "/run/lectern";
/// The folder with programs that replace the system's. It is first in `PATH`, if there are any.
const OVERRIDES: &str = "/run/lectern/overrides";
/// Makes pip and npm fail at once without network, and lets pip accept packages that are installed.
const OFFLINE: [(&str, &str); 3] =
    [("PIP_RETRIES", "0"), ("PIP_BREAK_SYSTEM_PACKAGES", "1"), ("npm_config_fetch_retries", "0")];

/// A machine with less free disk space counts as faulty: it can't store one file of the largest size.
const MIN_FREE_BYTES: u64 = 100 << 20;

/// Runs checks on this machine.
#[derive(Debug)]
pub struct Runner {
    machine: Machine,
    state: State,
    system: System,
    student: Option<PathBuf>,
}

/// A submission.
#[derive(Clone, Debug)]
pub struct Work<'a> {
    /// The folder with the student's files.
    pub folder: &'a Path,
    /// The content of Gradescope's `submission_metadata.json`. By default it names nobody and no time: equal files get
    /// equal results.
    pub metadata: Option<&'a [u8]>,
    /// The checker's total, or 0 if it is unknown.
    pub total: i64,
}

impl<'a> Work<'a> {
    /// Makes a submission of a folder.
    pub fn of(folder: &'a Path) -> Self {
        Self { folder, metadata: None, total: 0 }
    }
}

impl Runner {
    /// Makes a runner that keeps its environments in a folder.
    pub fn new(machine: Machine, state: &Path, system: System) -> Result<Self> {
        let state = State::open(state)?;
        // Beside this program; tests are one folder below.
        let own = std::env::current_exe().ok();
        let beside = own.iter().flat_map(|own| own.ancestors().skip(1).take(2)).map(|folder| folder.join(STUDENT));
        let student = match beside.into_iter().find(|path| path.is_file()) {
            // Programs in a sandbox may not reach the folder that it is installed in.
            Some(program) => {
                let copy = state.path(format!("{STUDENT}-{}", env!("CARGO_PKG_VERSION")));
                let content = fs::read(&program).map_err(|error| Error::io(&program, error))?;
                if fs::read(&copy).ok().as_ref() != Some(&content) {
                    let part = state.path(format!("{STUDENT}.{}", std::process::id()));
                    state.write(&part, &content, true)?;
                    fs::rename(&part, &copy).map_err(|error| Error::io(&copy, error))?;
                }
                Some(copy)
            }
            None => None,
        };
        Ok(Self { machine, state, system, student })
    }

    /// Returns the folder with the environments.
    pub fn state(&self) -> &State {
        &self.state
    }

    /// Returns the `setup.sh` that [`Runner::environment`] would run now. A person has to approve it: it has the network.
    pub fn unapproved<'b>(&self, bundle: &'b Bundle) -> Option<&'b str> {
        let is_there = Environment::path(bundle, &self.state, &self.system).exists();
        bundle.setup.as_deref().filter(|_| !is_there)
    }

    /// Opens the environment of a bundle. The first time, this runs its `setup.sh`.
    pub fn environment(&self, bundle: &Bundle) -> Result<Environment> {
        Environment::open(bundle, &self.state, &self.system, &self.machine)
    }

    /// Tests the machine with a program of the runner's own. No submission or checker can affect the result.
    pub fn self_test(&self) -> Result<()> {
        let runs = self.state.path("runs");
        let disk = rustix::fs::statvfs(&runs).map_err(|error| Error::io(&runs, error.into()))?;
        if disk.f_bavail.saturating_mul(disk.f_frsize) < MIN_FREE_BYTES {
            return Err(Error::local_file(format!("the disk has less than {} MiB free", MIN_FREE_BYTES >> 20)));
        }
        try_sandbox(&self.machine, &self.state, &self.system)
    }

    /// Checks a submission. An error means that nothing was found out, and that another runner may do better.
    pub fn check(&self, bundle: &Bundle, environment: &Environment, work: &Work, limits: &Limits) -> Result<Outcome> {
        let tools = Tools::probe(self, bundle, environment)?;
        let mut stage = Stage::new(self, bundle, environment, work, limits)?;
        tools.add_stand_ins(&mut stage)?;
        let outcome = tools.verify(&stage, bundle.contract.check(&stage)?, work.total)?;
        Ok(match outcome {
            Outcome::Checked(report) => Outcome::Checked(report.within_limits()),
            failed @ Outcome::Failed { .. } => failed,
        })
    }
}

/// The place of one check.
#[derive(Debug)]
pub struct Stage<'a> {
    runner: &'a Runner,
    /// The tests.
    pub bundle: &'a Bundle,
    limits: &'a Limits,
    mounts: Vec<Mount>,
    scratch: Scratch,
    began: Instant,
    /// The time for all of its programs together.
    timeout: Duration,
    /// True if programs in [`OVERRIDES`] replace the system's.
    has_overrides: bool,
}

/// A program of a check.
#[derive(Debug)]
pub struct Step<'a> {
    /// The program and its arguments.
    pub command: Vec<OsString>,
    /// The folder that it starts in.
    pub directory: &'a str,
    /// Its standard input.
    pub input: Vec<u8>,
    /// Whether its errors belong to its output.
    pub is_merged: bool,
    /// Its limits, if they are its own.
    pub limits: Option<Limits>,
}

impl<'a> Stage<'a> {
    pub(crate) fn new(
        runner: &'a Runner,
        bundle: &'a Bundle,
        environment: &Environment,
        work: &Work,
        limits: &'a Limits,
    ) -> Result<Self> {
        let scratch = runner.state.scratch()?;
        let place = |name: &str| scratch.path().join(name);
        for name in ["autograder", "autograder/submission", "autograder/results", "home", "work", "home.work"] {
            runner.state.folder(&place(name))?;
        }
        runner.state.temporary(&place("tmp"))?;
        runner.state.copy(work.folder, &place("autograder/submission"), true, &[])?;
        let mut mounts = environment.mounts();
        let above = |lower: PathBuf, upper: &str, work: &str, at: &str| Mount::Layers {
            lower: vec![lower],
            upper: Some((place(upper), place(work))),
            at: at.into(),
        };
        if bundle.contract.shows_tests() {
            mounts.push(above(environment.autograder(), "autograder", "work", "/autograder"));
        } else {
            mounts.push(Mount::Writable { from: place("autograder"), at: "/autograder".into() });
        }
        mounts.push(above(environment.home(), "home", "home.work", "/root"));
        mounts.push(Mount::Writable { from: place("tmp"), at: "/tmp".into() });
        let program = Path::new(PROGRAMS).join(STUDENT);
        mounts.extend(runner.student.iter().map(|from| Mount::ReadOnly { from: from.clone(), at: program.clone() }));
        let stage = Self {
            runner,
            bundle,
            limits,
            mounts,
            scratch,
            began: Instant::now(),
            timeout: LONGEST,
            has_overrides: false,
        };
        bundle.contract.prepare(&stage, work)?;
        Ok(stage)
    }

    /// Returns the runner's folder.
    pub fn state(&self) -> &State {
        &self.runner.state
    }

    /// Returns the folder that is `/autograder` for the programs. Once one has run, only [`Stage::files`] may read it.
    pub fn autograder(&self) -> PathBuf {
        self.scratch.path().join("autograder")
    }

    /// Opens what the programs wrote in `/autograder`.
    pub fn files(&self) -> Result<Folder> {
        Folder::open(&self.autograder()).map_err(|error| Error::io(self.autograder(), error))
    }

    /// Opens what the programs wrote in `/tmp`.
    pub(crate) fn temporary(&self) -> Result<Folder> {
        let path = self.scratch.path().join("tmp");
        Folder::open(&path).map_err(|error| Error::io(&path, error))
    }

    /// Limits the time for all programs together.
    pub(crate) fn set_timeout(&mut self, timeout: Duration) {
        self.timeout = timeout;
    }

    /// Adds a script that is found if the system has no program of this name.
    pub(crate) fn add_program(&mut self, name: &str, script: &str) -> Result<()> {
        self.mount_script(Path::new(PROGRAMS).join(name), script)
    }

    /// Adds a script that is found before the system's program of this name.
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

    /// Returns the limits of the whole check.
    pub fn limits(&self) -> &Limits {
        self.limits
    }

    /// Runs a program to its end.
    pub fn run(&self, step: Step) -> Result<Ended> {
        let mut limits = step.limits.unwrap_or(*self.limits);
        // A check has several programs, and one end.
        limits.wall = limits.wall.min(self.timeout.saturating_sub(self.began.elapsed()));
        let mut variables = variables();
        variables.extend(OFFLINE.map(|(name, value)| (name.into(), value.into())));
        variables.extend(self.has_overrides.then(|| ("PATH".into(), format!("{OVERRIDES}:{PATH}").into())));
        let sandbox =
            Sandbox { mounts: self.mounts.clone(), variables, directory: step.directory.into(), network: false };
        let is_root = rustix::process::getuid().is_root();
        Program {
            sandbox: &sandbox,
            command: step.command,
            input: step.input,
            is_merged: step.is_merged,
            users: if is_root { Users::Foreign } else { Users::Own },
            limits: &limits,
            written: self.scratch.path(),
        }
        .run(self.runner.machine.bubblewrap())
    }
}

/// Tells in words how a program ended that should have ended well.
pub fn ending(ended: &Ended) -> Option<String> {
    /// The shell's code for a program that a signal has killed, without the signal.
    const KILLED: i32 = 128;
    match (ended.reached, ended.code) {
        (Some(reached), _) => Some(reached.to_string()),
        (None, 0) => None,
        (None, code) if code > KILLED => Some(format!("The program crashed (signal {}).", code - KILLED)),
        (None, code) => Some(format!("The program ended with exit code {code}.")),
    }
}
