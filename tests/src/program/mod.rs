//! Runs Lectern's programs as child processes, the way users and scripts do.

mod typed;

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::Duration;

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

use crate::terminal::Launch;
use crate::wait::{self, TIMEOUT};

/// The exit code of a program that can't tell whether its write took effect.
const OUTCOME_UNKNOWN: i32 = 6;

/// Returns the directory that holds the built programs.
pub fn bin_dir() -> PathBuf {
    if let Some(dir) = std::env::var_os("LECTERN_TEST_BIN") {
        return dir.into();
    }
    // A test binary is target/debug/build/PACKAGE/HASH/out/NAME-HASH, while a program is target/debug/NAME.
    let exe = std::env::current_exe().expect("the executable's path is available");
    let dir = exe.parent().expect("the executable has a parent directory");
    let built =
        if dir.ends_with("out") { dir.ancestors().nth(4).expect("a test is in the target directory") } else { dir };
    built.to_owned()
}

/// Returns the path of a program. Panics with build instructions if it hasn't been built.
pub fn bin(name: &str) -> PathBuf {
    let path = bin_dir().join(name);
    assert!(path.exists(), "{} is not built; run `cargo build` first", path.display());
    path
}

/// Returns a command for a script in `scripts/`. The script uses the programs that are built.
pub fn script(name: &str) -> Command {
    let bin = bin_dir();
    let mut script = Command::new(Path::new(env!("CARGO_MANIFEST_DIR")).join("../scripts").join(name));
    script.env("CARGO_TARGET_DIR", bin.parent().expect("the programs are below the target directory"));
    script.envs(bin.file_name().filter(|name| *name != "debug").map(|profile| ("BUILD_PROFILE", profile)));
    script.env("LECTERN_SKIP_BUILD", "1").stdin(Stdio::null());
    script
}

/// Runs `lectern-server` to completion. Stdin is empty, so prompts get no answer.
pub fn server(args: &[&str]) -> RunResult {
    let output = Command::new(bin("lectern-server")).args(args).stdin(Stdio::null()).output().expect("it starts");
    RunResult::new(format!("lectern-server {}", args.join(" ")), output)
}

/// Runs `lectern-server` to completion, with `input` on stdin.
pub fn server_with_input(args: &[&str], input: &str) -> RunResult {
    let mut server = Command::new(bin("lectern-server"));
    server.args(args);
    run_to_completion(server, input.as_bytes())
}

/// Runs a command to completion, with `input` on stdin.
pub fn run_to_completion(mut command: Command, input: &[u8]) -> RunResult {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the program starts");
    // Ignore write errors: a program that rejects its arguments exits without reading stdin.
    let _ = child.stdin.take().expect("piped").write_all(input);
    RunResult::new(format!("{command:?}"), child.wait_with_output().expect("the program ends"))
}

/// The exit code and output of a finished program.
#[derive(Debug)]
pub struct RunResult {
    /// The exit code, or -1 if a signal killed the program.
    pub code: i32,
    /// Standard output.
    pub stdout: String,
    /// Standard error.
    pub stderr: String,
    /// The command line, for failure messages.
    pub command: String,
}

impl RunResult {
    /// Converts the output of a finished process. Panics if stdout isn't UTF-8.
    pub fn new(command: String, output: Output) -> Self {
        Self {
            code: output.status.code().unwrap_or(-1),
            stdout: String::from_utf8(output.stdout).expect("programs print UTF-8"),
            stderr: String::from_utf8_lossy(&output.stderr).into_owned(),
            command,
        }
    }

    /// Runs a command to completion.
    pub fn of(command: &mut Command) -> Self {
        let output = command.output().unwrap_or_else(|error| panic!("{command:?} does not start: {error}"));
        Self::new(format!("{command:?}"), output)
    }

    /// Asserts that the program failed with the given exit code, and that its stderr contains `message`.
    #[track_caller]
    pub fn assert_failed(&self, code: i32, message: &str) {
        assert!(self.code == code && self.stderr.contains(message), "expected {code} and `{message}`: {self:?}");
    }

    /// Panics unless the program succeeded.
    #[track_caller]
    #[allow(clippy::return_self_not_must_use, reason = "most callers only want the assertion")]
    pub fn ok(self) -> Self {
        assert!(self.code == 0, "`{}` ended with {}:\n{}{}", self.command, self.code, self.stdout, self.stderr);
        self
    }

    /// Parses stdout as JSON. Panics unless the program succeeded.
    #[track_caller]
    pub fn json(self) -> Value {
        let result = self.ok();
        serde_json::from_str(&result.stdout)
            .unwrap_or_else(|e| panic!("`{}` printed no JSON ({e}): {}", result.command, result.stdout))
    }

    /// Parses the last line of stdout as JSON. Panics unless the program succeeded.
    #[track_caller]
    pub fn last_json_line(self) -> Value {
        let stdout = self.stdout.lines().last().unwrap_or_default().to_owned();
        Self { stdout, ..self.ok() }.json()
    }

    /// Calls `run`, and repeats the call as long as the program reports an unknown outcome and advises a retry.
    ///
    /// Commands that create a secret have no idempotency key, so the program can't retry them automatically after a
    /// leader change.
    fn retry_unknown_outcome(run: impl Fn() -> Self) -> Self {
        let is_known =
            |result: &Self| result.code != OUTCOME_UNKNOWN || !result.stderr.contains("only the new answer counts");
        wait::until("a definite success or failure", TIMEOUT, || Some(run()).filter(is_known))
    }

    /// Asserts that the program failed with the given exit code and reason. Returns the JSON error.
    #[track_caller]
    pub fn refused(self, code: i32, reason: &str) -> Value {
        assert_eq!(self.code, code, "`{}`:\n{}{}", self.command, self.stdout, self.stderr);
        let line = self.stderr.lines().last().unwrap_or_default();
        let error: Value = serde_json::from_str(line)
            .unwrap_or_else(|e| panic!("`{}` gave no JSON error ({e}): {}", self.command, self.stderr));
        assert_eq!(error["error"]["reason"], reason, "`{}`: {}", self.command, self.stderr);
        error
    }
}

/// A simulated user, with a program to run, a private home directory and the cluster's endpoints.
#[derive(Clone, Debug)]
pub struct Person {
    program: &'static str,
    home: PathBuf,
    endpoints: String,
    /// The working directory for `run_line` and `start_line`. Defaults to `files` in the home directory.
    folder: Option<PathBuf>,
    /// The folder with this user's apps. Defaults to the programs that were built here.
    apps: Option<PathBuf>,
}

impl Person {
    /// Creates a user who runs `program` against the comma-separated `endpoints`. The program keeps its config and
    /// state in `home`.
    pub fn new(program: &'static str, home: &Path, endpoints: &str) -> Self {
        Self { program, home: home.to_owned(), endpoints: endpoints.to_owned(), folder: None, apps: None }
    }

    /// Returns a copy of this user that runs a different program.
    #[must_use]
    pub fn with_program(&self, program: &'static str) -> Self {
        Self { program, ..self.clone() }
    }

    /// Makes this user run the apps in a folder, such as those of an earlier release.
    #[must_use]
    pub(crate) fn with_apps(self, apps: Option<PathBuf>) -> Self {
        Self { apps, ..self }
    }

    fn program_path(&self) -> PathBuf {
        self.apps.as_ref().map_or_else(|| bin(self.program), |apps| apps.join(self.program))
    }

    /// Returns a copy of this user that connects to different endpoints.
    #[must_use]
    pub fn via(&self, endpoints: &str) -> Self {
        Self { endpoints: endpoints.to_owned(), ..self.clone() }
    }

    /// Builds a `Launch` that runs the program in full-screen mode.
    pub fn full_screen(&self) -> Launch {
        Launch::new(&self.program_path(), &self.home)
            .env("LECTERN_CONFIG_DIR", self.home.join("config"))
            .env("LECTERN_STATE_DIR", self.home.join("state"))
            .env("LECTERN_ENDPOINTS", &self.endpoints)
    }

    /// Builds a command that runs the program with `args` and `--json`.
    pub fn command(&self, args: &[&str]) -> Command {
        let mut command = self.command_without_json(args);
        command.arg("--json");
        command
    }

    /// Runs the program without `--json` and returns its stdout. Panics unless it succeeds.
    #[track_caller]
    pub fn text_output(&self, args: &[&str]) -> String {
        self.run_without_json(args).ok().stdout
    }

    /// Runs the program without `--json` and returns the full result, including stderr.
    pub fn run_without_json(&self, args: &[&str]) -> RunResult {
        RunResult::new(self.command_line(args), self.command_without_json(args).output().expect("the program starts"))
    }

    fn command_without_json(&self, args: &[&str]) -> Command {
        let mut command = Command::new(self.program_path());
        self.prepare(command.args(args));
        command
    }

    /// Builds a git command that runs in `folder` with this user's Lectern configuration.
    pub fn git(&self, folder: &Path, args: &[&str]) -> Command {
        // Put the built programs on PATH, so that git finds Lectern's remote helper.
        let path = std::env::var_os("PATH").unwrap_or_default();
        let path = std::env::join_paths([bin_dir()].into_iter().chain(std::env::split_paths(&path)));
        let mut command = Command::new("git");
        command.args(["-c", "init.defaultBranch=main", "-c", "user.name=Ada", "-c", "user.email=ada@example.org"]);
        command.args(args).current_dir(folder).env("PATH", path.expect("a path without colons"));
        command.envs([("GIT_CONFIG_NOSYSTEM", "1"), ("GIT_CONFIG_GLOBAL", "/dev/null"), ("GIT_TERMINAL_PROMPT", "0")]);
        self.prepare(&mut command);
        command
    }

    fn prepare(&self, command: &mut Command) {
        command
            .env("LECTERN_CONFIG_DIR", self.home.join("config"))
            .env("LECTERN_STATE_DIR", self.home.join("state"))
            .env("LECTERN_ENDPOINTS", &self.endpoints)
            .env_remove("LECTERN_TOKEN")
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
    }

    /// Runs the program to completion with `--json`.
    pub fn run(&self, args: &[&str]) -> RunResult {
        RunResult::retry_unknown_outcome(|| {
            RunResult::new(self.command_line(args), self.command(args).output().expect("the program starts"))
        })
    }

    /// Runs the program to completion with `--json`, with `input` on stdin.
    pub fn run_with_input(&self, args: &[&str], input: &str) -> RunResult {
        RunResult::retry_unknown_outcome(|| run_to_completion(self.command(args), input.as_bytes()))
    }

    /// Creates a token called `name` for this user and returns its secret.
    #[track_caller]
    pub fn token(&self, name: &str) -> String {
        let created = self.run(&["token", "create", name]).json();
        created["token"].as_str().expect("a token").to_owned()
    }

    /// Submits a text to an assignment, such as `cs101/hw1`.
    pub fn submit_text(&self, assignment: &str, text: &str) -> RunResult {
        self.run_with_input(&["submit", assignment, "--text", "-"], text)
    }

    /// Issues a one-time code for an account, and returns it.
    #[track_caller]
    pub fn issue_code(&self, username: &str) -> String {
        self.run(&["account", "code", username]).column("codes", "code").remove(0)
    }

    /// Starts the program in the background with `--json`.
    pub fn start(&self, args: &[&str]) -> Running {
        Running { command: self.command_line(args), child: self.command(args).spawn().expect("the program starts") }
    }

    fn command_line(&self, args: &[&str]) -> String {
        format!("{} {}", self.program, args.join(" "))
    }
}

/// A program running in the background.
#[derive(Debug)]
pub struct Running {
    command: String,
    child: Child,
}

impl Running {
    /// Waits for the program to exit.
    pub fn finish(self) -> RunResult {
        RunResult::new(self.command, self.child.wait_with_output().expect("the program ends"))
    }

    /// Returns true if the program is still running.
    pub fn is_running(&mut self) -> bool {
        matches!(self.child.try_wait(), Ok(None))
    }

    /// Kills the program with SIGKILL.
    pub fn kill(mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Starts a command, and kills it with SIGKILL after `delay_ms`. A test varies the delay to interrupt each step.
pub fn kill_after(command: &mut Command, delay_ms: u64) {
    let _child = ChildGuard::spawn(command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null()));
    std::thread::sleep(Duration::from_millis(delay_ms));
}

/// A child process that is killed on drop, so that it can't outlive its test.
pub struct ChildGuard(pub Child);

impl ChildGuard {
    /// Starts a command in the background.
    pub fn spawn(command: &mut Command) -> Self {
        Self(command.spawn().expect("the program starts"))
    }

    pub(crate) fn send_sigterm(&self) {
        kill_process(Pid::from_child(&self.0), Signal::TERM).expect("it runs");
    }

    pub(crate) fn assert_success(&mut self) {
        assert!(self.0.wait().expect("it ends").success());
    }
}

impl Drop for ChildGuard {
    fn drop(&mut self) {
        // The program may have exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}
