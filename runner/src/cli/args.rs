//! Command-line arguments and help text.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Parser, Subcommand};
use lectern_base::manual::ManualCommand;
use lectern_client::ClusterAddress;
use lectern_client::setup::InstallArgs;
use lectern_frontend::features::checks::runner::{NewTestsArgs, ProjectArgs, RECORD_TESTS_VARIABLE, TRACE_VARIABLE};
use lectern_frontend::session::args::{GLOBAL_OPTIONS, duration};
use lectern_runner::{Limits, QUESTION_LANGUAGES, System};

use crate::cli::images::ImageCommand;

const EXTRA_HELP: &str = "\
Environment:
  LECTERN_BWRAP    the path of bubblewrap, if it is not `bwrap`

Exit codes:
  0  tested, with any score
  1  the autograder failed, two runs disagreed, `verify` found a problem, or the
     machine lacks something
  2  invalid arguments, or a setup.sh that was not approved";

const CONFIG_HELP: &str = "\
Keys of runner.toml, which `join` and `connect` write:
  nodes            addresses of the cluster's nodes, [\"HOST:PORT\", …] or
                   with a fingerprint: lectern://HOST:PORT#sha256:…
  ca               PEM of the cluster's authorities, where it has
                   certificates and the addresses have no fingerprint
  token_file       the file with the token of the runner's account
  jobs             submissions that are checked at once [as many as
                   processors and memory allow]
  system           the root folder of a system for tests that name no image,
                   or / [the default image, else this machine's]
  metrics_listen   127.0.0.1:PORT where Prometheus finds /metrics [nowhere]
  log              what is logged, as tracing's EnvFilter reads it;
                   LECTERN_LOG goes first [info]

Paths are relative to the file's folder. On SIGTERM the runner finishes what
it checks, or gives it back after 45 seconds.";

/// Run an assignment's tests on students' programs, in a sandbox.
#[derive(Parser, Debug)]
#[command(name = "lectern-runner", version, propagate_version = true, after_long_help = EXTRA_HELP)]
pub struct Cli {
    /// Print JSON for scripts.
    #[arg(long, global = true, help_heading = GLOBAL_OPTIONS)]
    pub json: bool,
    /// The folder for images, environments and downloads. For root, the default is /var/lib/lectern-runner.
    #[arg(long, global = true, value_name = "DIR", env = "LECTERN_RUNNER_STATE", help_heading = GLOBAL_OPTIONS)]
    pub state: Option<PathBuf>,
    /// Run tests that name no image in this root file system, instead of the default image. `/` is this machine's.
    #[arg(long, global = true, value_name = "DIR", help_heading = GLOBAL_OPTIONS)]
    pub system: Option<PathBuf>,
    /// The subcommand.
    #[command(subcommand)]
    pub command: Command,
}

/// The subcommands.
#[derive(Subcommand, Debug)]
pub enum Command {
    /// Make tests from a solution and some inputs, and try them.
    New(NewTestsArgs),
    /// Test one submission, without a cluster.
    Try(TryArgs),
    /// Verify tests before publishing: the solution must get full points, two runs must agree, and the starter code
    /// must get a result.
    Verify(VerifyArgs),
    /// Make questions from a material's examples, for `lectern-instructor question generate`. Prints JSON.
    #[command(hide = true)]
    Questions {
        /// A JSON file with a list of examples.
        file: PathBuf,
        /// The examples' language.
        #[arg(long, default_value = QUESTION_LANGUAGES[0], value_parser = QUESTION_LANGUAGES)]
        language: String,
    },
    /// Check whether this machine can run students' code and list anything missing.
    Check,
    /// Install, list and remove the images that tests run in.
    #[command(subcommand)]
    Image(ImageCommand),
    /// Set up this machine as a cluster's runner, with a token from `lectern-monitor add runner`.
    ///
    /// Gets the runner's account, writes runner.toml, and starts the runner. You can repeat the command if it is
    /// interrupted. The account's token lasts a year: join with a new token to renew it.
    Join {
        /// The token. @FILE reads it from a file.
        token: String,
        /// Where to write, and whether to start the runner.
        #[command(flatten)]
        install: InstallArgs,
    },
    /// Connect this runner to a cluster with an existing account. Reads the account's one-time code from standard input or a prompt.
    Connect {
        /// The address of a node, such as lectern://HOST:PORT#sha256:…
        address: ClusterAddress,
        /// The username of the runner's account.
        username: String,
        /// The configuration file.
        #[command(flatten)]
        config: ConfigArg,
    },
    /// Test submissions from a cluster until stopped.
    #[command(after_long_help = CONFIG_HELP)]
    Serve {
        /// How many submissions to test at once. Defaults to as many as processors and memory allow.
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1_000))]
        jobs: Option<u16>,
        /// The configuration file.
        #[command(flatten)]
        config: ConfigArg,
    },
    /// Manual pages and shell completions.
    #[command(flatten)]
    Manual(ManualCommand),
}

/// The `--config` option.
#[derive(Args, Clone, Debug)]
pub struct ConfigArg {
    /// The configuration file. For root, the default is /etc/lectern-runner/runner.toml.
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
}

/// The arguments of `try`.
#[derive(Args, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "each is an option of the command")]
pub struct TryArgs {
    /// A folder, zip file or tar file with a project, unit tests, or tests for Gradescope, GitHub Classroom or Autolab.
    pub bundle: PathBuf,
    /// The folder with a student's files.
    pub submission: PathBuf,
    /// Run the tests in this image: a registry reference, a file from `docker save`, or an installed image.
    #[arg(long)]
    pub image: Option<String>,
    /// Approve the preparation: setup.sh and tests that download packages run once with network access.
    #[arg(long)]
    pub allow_setup: bool,
    /// A folder with your solution or starter code, which the preparation runs the tests on. The submission never gets
    /// network access. In a project, or if a script writes TAP or XML, only the tests of the solution's run count.
    #[arg(long, value_name = "DIR")]
    pub prepare_with: Vec<PathBuf>,
    /// How to run the tests.
    #[command(flatten)]
    pub project: ProjectArgs,
    /// Run the tests twice, and fail if the results differ.
    #[arg(long)]
    pub twice: bool,
    /// Show the result in the format of `lectern-student test show`, with only the tests that students see
    /// immediately.
    #[arg(long)]
    pub as_student: bool,
    /// With --as-student and --json, add a trace of the Python code to each failed test.
    #[arg(long, env = TRACE_VARIABLE, hide_env = true)]
    pub trace: bool,
    /// Use this file as `submission_metadata.json`. The default has a placeholder name and dates.
    #[arg(long, value_name = "FILE")]
    pub metadata: Option<PathBuf>,
    /// Resource limits.
    #[command(flatten)]
    pub limits: LimitArgs,
}

/// The arguments of `verify`.
#[derive(Args, Debug)]
pub struct VerifyArgs {
    /// A folder, zip file or tar file with a project, unit tests, or tests for Gradescope, GitHub Classroom or Autolab.
    pub bundle: PathBuf,
    /// The folder with the reference solution.
    pub solution: PathBuf,
    /// Run the tests in this image: a registry reference, a file from `docker save`, or an installed image.
    #[arg(long)]
    pub image: Option<String>,
    /// The folder with the starter code.
    #[arg(long, value_name = "DIR")]
    pub starter: Option<PathBuf>,
    /// How to run the tests.
    #[command(flatten)]
    pub project: ProjectArgs,
    /// Write the solution's maximum score to this file.
    #[arg(long, value_name = "FILE")]
    pub max_score_file: Option<PathBuf>,
    /// Save the solution's tests and your commands in this file. As lectern-tests.json at the top of a project or
    /// beside `run_autograder`, it makes only those tests count.
    #[arg(long, value_name = "FILE", env = RECORD_TESTS_VARIABLE, hide_env = true)]
    pub record_tests: Option<PathBuf>,
    /// Fail unless the solution's result has a test with this name, number or tag; may be given several times.
    #[arg(long, value_name = "TEST")]
    pub expect_test: Vec<String>,
    /// Approve the preparation: setup.sh and tests that download packages run once with network access.
    #[arg(long)]
    pub allow_setup: bool,
    /// Resource limits.
    #[command(flatten)]
    pub limits: LimitArgs,
}

/// Resource limits for a check.
#[derive(Args, Clone, Copy, Debug)]
pub struct LimitArgs {
    /// Maximum CPU time, for all processes together.
    #[arg(long, value_name = "TIME", default_value = "60s", value_parser = limit)]
    pub cpu: Duration,
    /// Maximum elapsed time, up to 40m.
    #[arg(long, value_name = "TIME", default_value = "3m", value_parser = limit)]
    pub wall: Duration,
    /// Maximum memory in MiB, for all processes together.
    #[arg(long, value_name = "MIB", default_value_t = 1024, value_parser = clap::value_parser!(u64).range(16..=1_048_576))]
    pub memory: u64,
    /// Maximum number of processes and threads.
    #[arg(long, value_name = "N", default_value_t = 256, value_parser = clap::value_parser!(u64).range(8..=100_000))]
    pub processes: u64,
}

impl LimitArgs {
    /// Converts the arguments to `Limits`, using the default file and disk limits.
    pub fn limits(self) -> Limits {
        Limits {
            cpu: self.cpu,
            wall: self.wall,
            memory: self.memory << 20,
            processes: self.processes,
            ..Limits::default()
        }
    }
}

impl Cli {
    /// Returns the root file system selected by `--system`, or the host's by default.
    pub fn system(&self) -> System {
        self.system.clone().map_or(System::Host, System::Folder)
    }
}

/// Parses a time limit, which must be more than zero and at most 40 minutes.
fn limit(text: &str) -> Result<Duration, String> {
    let length = duration(text)?;
    if length.is_zero() || length > lectern_runner::MAX_WALL_TIME {
        return Err("a time limit must be more than 0 and at most 40m".into());
    }
    Ok(length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_invalid_wall_limit() {
        let parse = |wall| Cli::try_parse_from(["lectern-runner", "try", "a", "b", "--wall", wall]).map(drop);
        assert!(parse("40m").is_ok());
        for wall in ["0s", "41m", "long"] {
            assert!(parse(wall).is_err(), "{wall}");
        }
    }

    #[test]
    fn systemd_command_is_valid_and_help_fits_80_columns() {
        let unit = include_str!("../../../data/ops/systemd/lectern-runner.service");
        let call = unit.lines().find_map(|line| line.strip_prefix("ExecStart=/usr/bin/")).unwrap();
        Cli::try_parse_from(call.split(' ')).unwrap();
        assert_eq!(CONFIG_HELP.lines().find(|line| line.chars().count() > 80), None);
    }

    #[test]
    fn default_limits_match_library() {
        let cli = Cli::try_parse_from(["lectern-runner", "try", "a", "b"]).unwrap();
        let Command::Try(args) = cli.command else { panic!("{cli:?}") };
        assert_eq!(args.limits.limits(), Limits::default());
    }
}
