//! Manages real `lectern-runner` processes with sandboxes, so that a run can kill and pause them.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;

use crate::chaos::network::Addresses;

/// How many lines from the end of a runner's log are shown when it exits unexpectedly.
const LOG_TAIL_LINES: usize = 12;

/// A set of runner processes that share one account. They are killed on drop.
#[derive(Debug)]
pub struct Runners {
    program: PathBuf,
    /// The directory that holds the configuration and the logs.
    dir: PathBuf,
    /// The parent of the runners' state directories. It must be world-accessible, because sandboxed programs run as
    /// other users.
    state_dirs: TempDir,
    children: Vec<Option<Child>>,
}

impl Runners {
    /// Creates the directories for `count` runners without starting them.
    pub fn new(program: PathBuf, home: &Path, count: usize) -> Result<Self, String> {
        if !program.exists() {
            return Err(format!("{} is not built; build it, or pass --runners 0", program.display()));
        }
        let dir = home.join("runners");
        fs::create_dir_all(&dir).map_err(|error| format!("{}: {error}", dir.display()))?;
        let states = tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir();
        let state_dirs = states.map_err(|error| format!("a temporary folder: {error}"))?;
        Ok(Self { program, dir, state_dirs, children: (0..count).map(|_| None).collect() })
    }

    /// Returns the number of runners.
    pub fn count(&self) -> usize {
        self.children.len()
    }

    /// Runs `lectern-runner check`. If this machine can't run a sandbox, returns the requirement that the machine
    /// lacks.
    pub fn missing_requirement(&self) -> Result<Option<String>, String> {
        let output = self.command(0).arg("check").output().map_err(|error| format!("lectern-runner: {error}"))?;
        let stdout = String::from_utf8_lossy(&output.stdout);
        let missing =
            stdout.lines().find_map(|line| line.strip_prefix("✗ ")).unwrap_or("`lectern-runner check` failed");
        Ok((!output.status.success()).then(|| missing.to_owned()))
    }

    /// Writes the runners' configuration and token. The configuration lists every possible node address, because a
    /// replacement node gets a different address.
    pub fn configure(&self, addresses: &Addresses, ca: Option<&Path>, token: &str) -> Result<(), String> {
        let nodes: Vec<String> = (1..=addresses.slot_count()).map(|place| addresses.client(place)).collect();
        let ca = ca.map_or_default(|ca| format!("ca = {:?}\n", ca.display().to_string()));
        let config = format!("nodes = {nodes:?}\n{ca}token_file = \"token\"\njobs = 2\n");
        let written = fs::write(self.dir.join("token"), token).and_then(|()| fs::write(self.config_path(), config));
        written.map_err(|error| format!("{}: {error}", self.dir.display()))
    }

    fn config_path(&self) -> PathBuf {
        self.dir.join("runner.toml")
    }

    fn log_path(&self, runner: usize) -> PathBuf {
        self.dir.join(format!("runner{}.log", runner + 1))
    }

    fn command(&self, runner: usize) -> Command {
        // If root is the only user mapped in this namespace, there are no other UIDs to give to sandboxes. Start the
        // runner as an ordinary user in a nested namespace instead.
        let users = fs::read_to_string("/proc/self/uid_map").unwrap_or_default();
        let is_only_user = matches!(users.split_whitespace().collect::<Vec<_>>()[..], ["0", _, "1"]);
        let mut command = Command::new(if is_only_user { Path::new("unshare") } else { &self.program });
        if is_only_user {
            command.args(["--map-user=1000", "--map-group=1000"]).arg(&self.program);
        }
        command.arg("--state").arg(self.state_dirs.path().join(runner.to_string())).stdin(Stdio::null());
        command
    }

    /// Starts the runner if it isn't running, or resumes it if it is paused.
    pub fn start(&mut self, runner: usize) -> Result<(), String> {
        if self.children[runner].is_some() {
            return self.signal(runner, Signal::CONT);
        }
        let log = File::options().create(true).append(true).open(self.log_path(runner));
        let mut command = self.command(runner);
        command.args(["serve", "--config"]).arg(self.config_path()).stdout(Stdio::null());
        let child = log.and_then(|log| command.stderr(log).spawn());
        self.children[runner] =
            Some(child.map_err(|error| format!("runner {} cannot be started: {error}", runner + 1))?);
        Ok(())
    }

    /// Starts or resumes every runner.
    pub fn start_all(&mut self) -> Result<(), String> {
        (0..self.count()).try_for_each(|runner| self.start(runner))
    }

    /// Kills the runner with SIGKILL and waits for it to exit.
    pub fn kill(&mut self, runner: usize) -> Result<(), String> {
        let Some(mut child) = self.children[runner].take() else { return Ok(()) };
        let killed = child.kill().and_then(|()| child.wait());
        killed.map(drop).map_err(|error| format!("runner {} cannot be killed: {error}", runner + 1))
    }

    /// Pauses the runner with SIGSTOP.
    pub fn pause(&mut self, runner: usize) -> Result<(), String> {
        self.signal(runner, Signal::STOP)
    }

    fn signal(&self, runner: usize, signal: Signal) -> Result<(), String> {
        let Some(child) = &self.children[runner] else { return Ok(()) };
        kill_process(Pid::from_child(child), signal).map_err(|error| format!("runner {}: {error}", runner + 1))
    }

    /// Returns the runners that exited on their own since the last call. Each entry has the runner's number (counted
    /// from 1) and a message with the end of the runner's log.
    pub fn take_exited(&mut self) -> Vec<(usize, String)> {
        let mut exited = Vec::new();
        for runner in 0..self.count() {
            let Some(Ok(Some(status))) = self.children[runner].as_mut().map(Child::try_wait) else { continue };
            self.children[runner] = None;
            let log = fs::read_to_string(self.log_path(runner)).unwrap_or_default();
            let lines: Vec<&str> = log.lines().collect();
            let tail = lines[lines.len().saturating_sub(LOG_TAIL_LINES)..].join("\n");
            exited.push((runner + 1, format!("it ended with {status}; its log ends:\n{tail}")));
        }
        exited
    }
}

impl Drop for Runners {
    fn drop(&mut self) {
        for runner in 0..self.count() {
            // If the kill fails, the process has already exited.
            let _ = self.kill(runner);
        }
    }
}
