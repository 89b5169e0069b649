//! The command line.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Parser, Subcommand};
use lectern_cli::args::{GLOBAL_OPTIONS, duration};
use lectern_client::ClusterAddress;
use lectern_manual::ManualCommand;
use lectern_runner::{Limits, System};

const MORE: &str = "\
Environment:
  LECTERN_BWRAP    the path of bubblewrap, if it is not `bwrap`

Exit codes:
  0  checked, with any score
  1  the checker failed, two runs disagreed, `verify` found a problem, or the
     machine lacks something
  2  wrong use, or a setup.sh that was not approved";

const KEYS: &str = "\
Keys of runner.toml, which `connect` writes:
  nodes            addresses of the cluster's nodes, [\"HOST:PORT\", …] or
                   with a fingerprint: lectern://HOST:PORT#sha256:…
  ca               PEM of the cluster's authorities, where it has
                   certificates and the addresses have no fingerprint
  token_file       the file with the token of the runner's account
  jobs             submissions that are checked at once [as many as
                   processors and memory allow]
  system           the root folder of another system for students'
                   programs [this machine's]
  metrics_listen   127.0.0.1:PORT where Prometheus finds /metrics [nowhere]
  log              what is logged, as tracing's EnvFilter reads it;
                   LECTERN_LOG goes first [info]

Paths are relative to the file's folder. On SIGTERM the runner finishes what
it checks, or gives it back after 45 seconds.";

/// Run an assignment's tests on students' programs, in a sandbox.
#[derive(Parser, Debug)]
#[command(name = "lectern-runner", version, about, propagate_version = true, after_long_help = MORE)]
pub struct Cli {
    /// Print JSON for scripts.
    #[arg(long, global = true, help_heading = GLOBAL_OPTIONS)]
    pub json: bool,
    /// The folder for environments and downloads; by default /var/lib/lectern-runner for root.
    #[arg(long, global = true, value_name = "DIR", env = "LECTERN_RUNNER_STATE", help_heading = GLOBAL_OPTIONS)]
    pub state: Option<PathBuf>,
    /// The root folder of another system for programs to run in, such as an Ubuntu from debootstrap.
    #[arg(long, global = true, value_name = "DIR", help_heading = GLOBAL_OPTIONS)]
    pub system: Option<PathBuf>,
    /// The subcommand.
    #[command(subcommand)]
    pub command: Command,
}

/// The subcommands.
#[derive(Subcommand, Debug)]
pub enum Command {
    /// Check one submission, without a cluster.
    Try(TryArgs),
    /// Verify tests before you publish them: the solution gets all points, two runs agree, the starter code gets a result.
    Verify(VerifyArgs),
    /// Check whether this machine can run students' programs, and say what it lacks.
    Check,
    /// Connect this runner to a cluster, with the one-time code of its account: on standard input, or typed.
    Connect {
        /// A node, such as lectern://HOST:PORT#sha256:…
        address: ClusterAddress,
        /// The username of the runner's account.
        username: String,
        /// The configuration.
        #[command(flatten)]
        config: ConfigArg,
    },
    /// Check the submissions of a cluster's courses, until the program is stopped.
    #[command(after_long_help = KEYS)]
    Serve {
        /// Submissions that are checked at once; by default as many as processors and memory allow.
        #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1_000))]
        jobs: Option<u16>,
        /// The configuration.
        #[command(flatten)]
        config: ConfigArg,
    },
    /// The manual and completions.
    #[command(flatten)]
    Manual(ManualCommand),
}

/// The place of the configuration.
#[derive(Args, Clone, Debug)]
pub struct ConfigArg {
    /// The configuration; by default /etc/lectern-runner/runner.toml for root.
    #[arg(long, value_name = "FILE")]
    pub config: Option<PathBuf>,
}

/// The arguments of `try`.
#[derive(Args, Debug)]
pub struct TryArgs {
    /// The tests: a zip or a folder, as for Gradescope, GitHub Classroom or Autolab.
    pub bundle: PathBuf,
    /// The folder with a student's files.
    pub submission: PathBuf,
    /// Approve the bundle's setup.sh. It runs once, with network.
    #[arg(long)]
    pub allow_setup: bool,
    /// Check twice, and fail if the results disagree.
    #[arg(long)]
    pub twice: bool,
    /// Show the result as `lectern-student check show` does: only the tests that students see at once.
    #[arg(long)]
    pub as_student: bool,
    /// A file for `submission_metadata.json`. By default it contains no name and no time.
    #[arg(long, value_name = "FILE")]
    pub metadata: Option<PathBuf>,
    /// The limits.
    #[command(flatten)]
    pub limits: LimitArgs,
}

/// Tests to verify, and the programs that they are tried on.
#[derive(Args, Debug)]
pub struct VerifyArgs {
    /// The tests: a zip or a folder, as for Gradescope, GitHub Classroom or Autolab.
    pub bundle: PathBuf,
    /// The folder with the reference solution.
    pub solution: PathBuf,
    /// The folder with the starter code.
    #[arg(long, value_name = "DIR")]
    pub starter: Option<PathBuf>,
    /// Write the solution's maximum score to this file.
    #[arg(long, value_name = "FILE")]
    pub max_score_file: Option<PathBuf>,
    /// Approve the bundle's setup.sh. It runs once, with network.
    #[arg(long)]
    pub allow_setup: bool,
    /// The limits.
    #[command(flatten)]
    pub limits: LimitArgs,
}

/// Limits of a check.
#[derive(Args, Clone, Copy, Debug)]
pub struct LimitArgs {
    /// Processor time, for all processes together.
    #[arg(long, value_name = "TIME", default_value = "60s", value_parser = limit)]
    pub cpu: Duration,
    /// Time from start to end, at most 10m.
    #[arg(long, value_name = "TIME", default_value = "3m", value_parser = limit)]
    pub wall: Duration,
    /// Memory in MiB, for all processes together.
    #[arg(long, value_name = "MIB", default_value_t = 1024, value_parser = clap::value_parser!(u64).range(16..=1_048_576))]
    pub memory: u64,
    /// Processes and threads.
    #[arg(long, value_name = "N", default_value_t = 256, value_parser = clap::value_parser!(u64).range(8..=100_000))]
    pub processes: u64,
}

impl LimitArgs {
    /// Returns the limits.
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
    /// Returns the system that programs run in.
    pub fn system(&self) -> System {
        self.system.clone().map_or(System::Host, System::Folder)
    }
}

/// Parses a length of time for a run.
fn limit(text: &str) -> Result<Duration, String> {
    let length = duration(text)?;
    if length.is_zero() || length > lectern_runner::LONGEST {
        return Err("a time limit must be more than 0 and at most 10m".into());
    }
    Ok(length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_have_bounds() {
        let parse = |wall| Cli::try_parse_from(["lectern-runner", "try", "a", "b", "--wall", wall]).map(drop);
        assert!(parse("10m").is_ok());
        for wall in ["0s", "11m", "long"] {
            assert!(parse(wall).is_err(), "{wall}");
        }
    }

    #[test]
    fn the_unit_calls_this_program_and_the_keys_fit_eighty_columns() {
        let unit = include_str!("../../data/ops/systemd/lectern-runner.service");
        let call = unit.lines().find_map(|line| line.strip_prefix("ExecStart=/usr/bin/")).unwrap();
        Cli::try_parse_from(call.split(' ')).unwrap();
        assert_eq!(KEYS.lines().find(|line| line.chars().count() > 80), None);
    }

    #[test]
    fn the_defaults_are_those_of_the_library() {
        let cli = Cli::try_parse_from(["lectern-runner", "try", "a", "b"]).unwrap();
        let Command::Try(args) = cli.command else { panic!("{cli:?}") };
        assert_eq!(args.limits.limits(), Limits::default());
    }
}
