//! Test helpers that create bundles and submissions, and run `lectern-runner` on them.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use serde_json::Value;
use tempfile::TempDir;

use crate::skip::skip;

/// A temporary folder containing a bundle, a submission and the runner's state.
pub struct Fixture(TempDir);

/// The parsed output of `lectern-runner --json`.
pub struct RunOutput {
    /// The exit code.
    pub code: i32,
    /// The first line of stdout, parsed. It describes the bundle and the run.
    pub run_info: Value,
    /// The last line of stdout, unparsed.
    pub last_line: String,
    /// The last line of stdout, parsed.
    pub outcome: Value,
    /// Everything written to stderr.
    pub stderr: String,
}

impl Fixture {
    pub fn new() -> Self {
        // Sandboxed programs run as other users, who need access to this folder.
        Self(tempfile::Builder::new().permissions(Permissions::from_mode(0o755)).tempdir().unwrap())
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Adds an executable file to the bundle.
    pub fn bundle(self, name: &str, content: &str) -> Self {
        write(&self.path("bundle").join(name), content);
        self
    }

    /// Adds an executable file to the submission.
    pub fn submission(self, name: &str, content: &str) -> Self {
        write(&self.path("submission").join(name), content);
        self
    }

    /// Adds an executable file to the instructor's solution.
    pub fn solution(self, name: &str, content: &str) -> Self {
        write(&self.path("solution").join(name), content);
        self
    }

    /// Runs `lectern-runner try` with the solution as its sample.
    pub fn check_with_solution(&self, options: &[&str]) -> RunOutput {
        let solution = self.path("solution").display().to_string();
        self.check(&[options, &["--prepare-with", &solution]].concat())
    }

    /// Writes `run_autograder` as a shell script.
    pub fn autograder(self, script: &str) -> Self {
        self.bundle("run_autograder", &format!("#!/bin/bash\n{script}\n"))
    }

    /// Writes an Autolab lab whose `autograde.tar` holds `driver`, with an owner that no sandbox has.
    pub fn lab(self, makefile: &str, driver: &str) -> Self {
        let lab = self.bundle(makefile, "all:\n\t@tar xf autograde.tar\n\t@sh driver.sh\n").bundle("driver.sh", driver);
        lab.shell("bundle", "tar -cf autograde.tar --owner=ada:2000000 --remove-files driver.sh");
        lab
    }

    /// Runs a script in one of the fixture's folders. Each of its commands must succeed.
    pub fn shell(&self, folder: &str, script: &str) {
        assert!(Command::new("sh").args(["-ec", script]).current_dir(self.path(folder)).status().unwrap().success());
    }

    /// Runs `lectern-runner` in the fixture's folder.
    pub fn run(&self, arguments: &[&str]) -> Output {
        let mut command = Command::new(env!("CARGO_BIN_EXE_lectern-runner"));
        command.args(["--state", "state"]).args(arguments).current_dir(self.0.path()).output().unwrap()
    }

    /// Runs `lectern-runner --json` in the fixture's folder.
    pub fn run_json(&self, arguments: &[&str]) -> RunOutput {
        RunOutput::parse(&self.run(&[&["--json"], arguments].concat()))
    }

    /// Runs `lectern-runner verify` on the bundle and the solution, and returns what it prints.
    pub fn verify(&self, options: &[&str]) -> String {
        String::from_utf8(self.run(&[&["verify", "bundle", "solution"], options].concat()).stdout).unwrap()
    }

    /// Builds the `lectern-runner try` command for the bundle and submission.
    pub fn command(&self, options: &[&str]) -> Command {
        fs::create_dir_all(self.path("submission")).unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_lectern-runner"));
        command.args(["--json", "--state"]).arg(self.path("state"));
        command.arg("try").args(options).arg(self.path("bundle")).arg(self.path("submission"));
        command
    }

    /// Runs `lectern-runner try` and returns its output.
    pub fn check(&self, options: &[&str]) -> RunOutput {
        RunOutput::parse(&self.command(options).output().unwrap())
    }
}

impl RunOutput {
    pub fn parse(output: &Output) -> Self {
        let text = String::from_utf8(output.stdout.clone()).unwrap();
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        let lines: Vec<&str> = text.lines().collect();
        let parsed = |line: Option<&&str>| line.and_then(|line| serde_json::from_str(line).ok()).unwrap_or_default();
        Self {
            code: output.status.code().unwrap(),
            run_info: parsed(lines.first()),
            last_line: lines.last().copied().unwrap_or_default().to_owned(),
            outcome: parsed(lines.last()),
            stderr,
        }
    }

    /// Returns the submission's score. Panics with the runner's output if the outcome isn't `checked`.
    pub fn score(&self) -> &str {
        assert_eq!(self.outcome["outcome"], "checked", "{} {}", self.last_line, self.stderr);
        self.outcome["score"].as_str().unwrap()
    }

    /// Returns the feedback on the whole submission, followed by each test's.
    pub fn feedback(&self) -> String {
        let tests = self.outcome["tests"].as_array().into_iter().flatten();
        let outputs = std::iter::once(&self.run_info).chain(tests).filter_map(|part| part["output"].as_str());
        outputs.collect::<Vec<_>>().join("\n")
    }

    /// Returns the feedback of the test at `index`.
    pub fn output_of(&self, index: usize) -> &str {
        self.outcome["tests"][index]["output"].as_str().unwrap_or_else(|| panic!("{}", self.last_line))
    }

    /// Returns the log of the run.
    pub fn log(&self) -> &str {
        self.run_info["log"].as_str().unwrap_or_else(|| panic!("no log: {} {}", self.last_line, self.stderr))
    }
}

/// Returns true if a command works with the programs that a sandbox has, or else reports a skip.
pub fn system_can(line: &str) -> bool {
    let output = Command::new("/bin/sh").args(["-c", line]).env("PATH", "/usr/local/bin:/usr/bin:/bin").output();
    let works = output.is_ok_and(|output| output.status.success());
    if !works {
        skip(&format!("`{line}` fails on this machine"));
    }
    works
}

/// Returns true if the sandbox's Python has pytest, or else reports a skip.
pub fn has_pytest() -> bool {
    system_can("python3 -c 'import pytest'")
}

/// Returns true if the sandbox will find a program, or else reports a skip.
pub fn has_program(name: &str) -> bool {
    system_can(&format!("PATH=$PATH:/usr/local/go/bin; command -v {name}"))
}

fn write(path: &Path, content: &str) {
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, content).unwrap();
    fs::set_permissions(path, Permissions::from_mode(0o755)).unwrap();
}
