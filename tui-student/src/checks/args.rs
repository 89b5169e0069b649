//! The arguments of this feature's subcommands.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::features::coursework::folder::FolderArgs;
use lectern_frontend::session::args::AssignmentRef;

/// Subcommands for automatic tests.
#[derive(Subcommand, Debug)]
pub enum CheckCommand {
    /// Show the result of an attempt: errors first, then each test with the expected and the actual output.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the latest.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Explain why a test failed, and point at the lines to look at. Without --tutor, nothing is sent anywhere.
    Why(WhyArgs),
    /// Show what your Python code did in a failed public test: each line, its values, calls and output.
    Trace(FailedTestArgs),
    /// Run the public tests without submitting: on this machine if it can, and otherwise on the server.
    Run(RunArgs),
}

/// The arguments of `test run`.
#[derive(Args, Debug)]
pub struct RunArgs {
    /// The assignment, such as `cs101/hw3`. Optional in a folder that `start` created.
    pub assignment: Option<AssignmentRef>,
    /// Files, one directory, or `-` for a zip or tar on standard input; by default the current directory.
    pub paths: Vec<PathBuf>,
    /// Test standard input as one file with this name.
    #[arg(long, value_name = "FILE", conflicts_with = "paths")]
    pub name: Option<String>,
    /// Options that select which files of a directory are tested.
    #[command(flatten)]
    pub folder: FolderArgs,
    /// Run the tests on the server (true) or only on this machine (false). The server allows a number of runs a day.
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "BOOL")]
    pub remote: Option<bool>,
    /// Allow the tests' setup.sh to run on this machine. It runs once, in a sandbox with network access.
    #[arg(long)]
    pub allow_setup: bool,
    /// Exit with 1 if a test fails. Without this option, the exit code only says whether the tests ran.
    #[arg(long)]
    pub exit_code: bool,
    /// Also print the trace of the first failed test, as `test trace` does. With --json, add all traces.
    #[arg(long)]
    pub trace: bool,
}

/// The arguments that select a failed test.
#[derive(Args, Debug)]
pub struct FailedTestArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// The test's name, or a part of it; by default the first failed test.
    pub test: Option<String>,
    /// The attempt; by default the latest, or your last `test run` if that is newer.
    #[arg(long, default_value_t = 0)]
    pub attempt: u32,
}

/// The arguments of `test why`.
#[derive(Args, Debug)]
pub struct WhyArgs {
    /// The test to explain.
    #[command(flatten)]
    pub failed: FailedTestArgs,
    /// Also ask the tutor. This sends the test's result, your code and its values to its language model, and saves
    /// them in a private thread that the staff can read.
    #[arg(long)]
    pub tutor: bool,
    /// Your own question for the tutor.
    #[arg(long, requires = "tutor", value_name = "TEXT")]
    pub question: Option<String>,
}
