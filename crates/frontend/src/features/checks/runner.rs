//! Starts a local `lectern-runner`, for subcommands that run an assignment's tests without the server.

use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::process::{Command, ExitStatus, Output, Stdio};

use lectern_client::TestObstacle;
use lectern_proto::v1;

use crate::bundle::Choices;
use crate::session::{Error, Result};

const PROGRAM: &str = "lectern-runner";
/// Stands for `verify --record-tests`.
pub const RECORD_TESTS_VARIABLE: &str = "LECTERN_RECORD_TESTS";
/// Stands for `try --trace`.
pub const TRACE_VARIABLE: &str = "LECTERN_TRACE";

/// The options that say how to run a folder's tests.
#[derive(clap::Args, Clone, Debug, Default)]
pub struct ProjectArgs {
    /// The shell command that runs the project's tests. Projects for npm, cargo, Go, ctest and make don't need it.
    #[arg(long, value_name = "COMMAND", requires = "bundle")]
    pub run: Option<String>,
    /// The shell command that builds the project. If it fails, the submission gets 0 and the compiler's message.
    #[arg(long, value_name = "COMMAND", requires = "bundle")]
    pub build: Option<String>,
    /// Count the examples in your docstrings beside pytest's tests. In a folder without other tests, they always count.
    #[arg(long, requires = "bundle")]
    pub doctests: bool,
    /// Install the tests' requirements.txt, even if no import fails without it. This needs an approval.
    #[arg(long, requires = "bundle")]
    pub requirements: bool,
}

impl ProjectArgs {
    /// Returns these options, without a solution or starter code.
    pub fn choices(&self) -> Choices {
        let Self { run, build, doctests, requirements } = self.clone();
        Choices { build, run, doctests, requirements, ..Choices::default() }
    }
}

/// The arguments of `checker new` and `lectern-runner new`.
#[derive(clap::Args, Debug)]
pub struct NewTestsArgs {
    /// Your solution in Python, C or Java: a file or a folder. Students must use the same file names.
    pub solution: PathBuf,
    /// Files with the standard input of one test each, or folders of such files. NAME.args holds a test's arguments, and
    /// NAME.run its whole command.
    #[arg(required_unless_present_any = ["typed", "arguments"])]
    pub inputs: Vec<PathBuf>,
    /// The standard input of one test, with `\n` between its lines. Repeat it for more tests.
    #[arg(long = "input", value_name = "TEXT", allow_hyphen_values = true)]
    pub typed: Vec<String>,
    /// The arguments of one test, as in a shell. Repeat it for more tests. Files that they name are added to the tests.
    #[arg(long = "args", value_name = "TEXT", allow_hyphen_values = true)]
    pub arguments: Vec<String>,
    /// Another file or folder that the program reads. It is put beside the submission, and replaces a student's copy.
    #[arg(long = "file", value_name = "PATH")]
    pub files: Vec<PathBuf>,
    /// The folder for the tests.
    #[arg(long, value_name = "DIR", default_value = "tests")]
    pub output: PathBuf,
    /// The shell command that starts the program, in any language. Tests with a .run file don't need it.
    #[arg(long, value_name = "COMMAND")]
    pub run: Option<String>,
    /// The shell command that compiles the program.
    #[arg(long, value_name = "COMMAND")]
    pub build: Option<String>,
    /// Run the solution in this image. Give the same one to `test set`.
    #[arg(long)]
    pub image: Option<String>,
    /// Replace the folder's autograding.json.
    #[arg(long)]
    pub force: bool,
}

impl NewTestsArgs {
    /// Returns the command line that makes the tests.
    pub fn command(&self, as_json: bool) -> Command {
        let mut command = command("new", None);
        for (name, value) in [("run", &self.run), ("build", &self.build), ("image", &self.image)] {
            command.args(value.iter().map(|value| format!("--{name}={value}")));
        }
        command.args(self.typed.iter().map(|text| format!("--input={text}")));
        command.args(self.arguments.iter().map(|text| format!("--args={text}")));
        command.args(self.files.iter().map(|path| format!("--file={}", path.display())));
        command.args(self.force.then_some("--force")).args(as_json.then_some("--json"));
        command.arg("--output").arg(&self.output).arg("--").arg(&self.solution).args(&self.inputs);
        command
    }
}

/// Builds the command line for a runner subcommand, passing on the given resource limits. Uses the runner next to the
/// current executable if there is one, and otherwise the runner on `PATH`.
pub fn command(subcommand: &str, limits: Option<v1::CheckLimits>) -> Command {
    let sibling = std::env::current_exe().ok().map(|own| own.with_file_name(PROGRAM)).filter(|path| path.is_file());
    let mut command = Command::new(sibling.unwrap_or_else(|| PathBuf::from(PROGRAM)));
    command.arg(subcommand).args(limit_options(limits.unwrap_or_default()));
    command
}

/// Runs the command to completion and returns whether it succeeded. On failure, the runner has already printed the
/// reason.
pub async fn run(command: Command) -> Result<bool> {
    Ok(status(command).await?.success())
}

/// Runs the command to completion and returns its exit status.
pub async fn status(command: Command) -> Result<ExitStatus> {
    tokio::process::Command::from(command).status().await.map_err(start_error)
}

/// Runs the command to completion and returns what it printed. Dropping the future kills the runner.
pub async fn capture(command: Command) -> Result<Output> {
    let mut command = tokio::process::Command::from(command);
    command.stdin(Stdio::null()).kill_on_drop(true).output().await.map_err(start_error)
}

fn start_error(error: io::Error) -> Error {
    if error.kind() != ErrorKind::NotFound {
        return Error::io(PROGRAM, error);
    }
    let message =
        format!("{PROGRAM} runs the tests, and it is not installed. Install the package {PROGRAM}, which needs Linux");
    Error::tests_not_run(TestObstacle::NoRunner, message)
}

/// Converts the non-zero limits to command-line options.
fn limit_options(limits: v1::CheckLimits) -> Vec<String> {
    let option = |name: &str, value: u32, unit: &str| (value > 0).then(|| format!("--{name}={value}{unit}"));
    let all = [
        option("cpu", limits.cpu_seconds, "s"),
        option("wall", limits.wall_seconds, "s"),
        option("memory", limits.memory_mib, ""),
        option("processes", limits.processes, ""),
    ];
    all.into_iter().flatten().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unset_limits_are_omitted_from_options() {
        let limits = v1::CheckLimits { cpu_seconds: 5, memory_mib: 64, ..Default::default() };
        assert_eq!(limit_options(limits), ["--cpu=5s", "--memory=64"]);
    }

    #[tokio::test]
    async fn reports_missing_runner() {
        let error = run(Command::new("/nowhere/lectern-runner")).await.unwrap_err();
        assert!(error.to_string().contains("not installed"), "{error}");
        assert_eq!(error.test_obstacle(), Some(TestObstacle::NoRunner));
    }
}
