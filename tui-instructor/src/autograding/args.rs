//! Arguments of the `checker` subcommands, which manage automatic tests of students' programs.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::features::checks::runner::{NewTestsArgs, ProjectArgs};
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::session::args::AssignmentRef;
use lectern_proto::v1;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::PreviewArgs;
use crate::ui::settings::flags::Flags;

const SET_AFTER_HELP: &str = "\
The tests are a zip or a folder: your repository with the starter code and its
tests, tests from `test new`, or as for Gradescope, GitHub Classroom or Autolab.
--run and --build stay until you change them. --run '' removes the command.
With --solution they are tried on this machine first, which needs lectern-runner.
A runner gets the solution and the starter code for a trial run, and keeps the
packages that the tests download for them.

The grade is score / total * the assignment's points. The total is --total, else
the solution's maximum, else the points that the tests declare. Otherwise
their maximum must equal the assignment's points. A points.toml sets weights.
After a change, the submitted work is tested again.";

/// The test bundles to upload, and the code to verify them against.
#[derive(Args, Debug)]
pub struct TestsArgs {
    /// Your repository, or another folder or zip with the tests; by default the current tests are kept.
    pub bundle: Option<PathBuf>,
    /// A zip or a folder with public tests. Students can read all its files, and run the tests with `test run`.
    /// By default the current ones stay; `none` removes them.
    #[arg(long, value_name = "BUNDLE", requires = "bundle")]
    pub public: Option<PathBuf>,
    /// A folder with your solution. The tests are set only if it gets full points, with the same results in two runs.
    /// Its run lists the tests that count. By default runners keep the current one; `none` removes it.
    #[arg(long, value_name = "DIR", requires = "bundle")]
    pub solution: Option<PathBuf>,
    /// The starter code, or other wrong work. With --solution, the tests are set only if it misses some points.
    #[arg(long, value_name = "DIR", requires = "bundle")]
    pub starter: Option<PathBuf>,
    /// How to run the tests.
    #[command(flatten)]
    pub project: ProjectArgs,
    /// Approve the image, and one run of setup.sh and the tests with network access: on this machine for --solution, and on
    /// the runners if you are an administrator.
    #[arg(long)]
    pub allow_setup: bool,
    /// What to call the tests in messages, if their path is a temporary one.
    #[arg(skip)]
    pub label: Option<String>,
}

/// The `checker` subcommands.
#[derive(Subcommand, Debug)]
#[allow(clippy::large_enum_variant, reason = "only one command is parsed per run")]
pub enum CheckerCommand {
    /// Make tests from your solution and some inputs, and try them.
    ///
    /// Each input becomes a test that expects your solution's output. This needs lectern-runner, and no server.
    New(NewTestsArgs),
    /// Set the tests of an assignment, or change their settings. The tests run on each submission unless you stop them.
    #[command(after_help = SET_AFTER_HELP)]
    Set {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The tests to upload.
        #[command(flatten)]
        tests: TestsArgs,
        /// The checker settings to change.
        #[command(flatten)]
        settings: Flags<v1::Checker>,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change.
        #[command(flatten)]
        preview: PreviewArgs,
    },
    /// Show the tests' settings, the queue and the runners.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// List the tests that need approval, and the trusted courses (administrators).
    Approvals,
    /// Show what an approval allows: the image, the scripts and the packages.
    Review {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Also save the tests and the instructor's code in this folder.
        #[arg(long, value_name = "DIR")]
        save: Option<PathBuf>,
    },
    /// Approve the tests that you reviewed (administrators).
    Approve {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The version that `review` showed. If the tests have changed since, nothing is approved.
        #[arg(value_name = "VERSION")]
        reviewed: u32,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Approve all of a course's tests, now and later (administrators).
    ///
    /// Its instructors can then run any image and any program in a runner's sandbox with network access. They reach
    /// whatever the runners reach, and can read the runners' proxy and mirror settings. Students' code stays offline.
    Trust {
        /// The course, such as `cs101`.
        course: String,
        /// Stop trusting the course. Tests that are approved stay approved.
        #[arg(long)]
        revoke: bool,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// List everyone's results, or show one student's result for each test.
    Results {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The student's username.
        student: Option<String>,
        /// The attempt; by default the latest.
        #[arg(long, default_value_t = 0, requires = "student")]
        attempt: u32,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Hide all results and stop the autograder, for example if a test is wrong.
    Stop {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Show the results again, and test work that was submitted in the meantime.
    Start {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change.
        #[command(flatten)]
        preview: PreviewArgs,
    },
    /// Delete the tests. Grades are kept.
    #[command(name = "delete", alias = "remove")]
    Remove {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Accept the lower scores from changed tests, or test all work again. You see the scores before they change.
    Rerun {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Test only this student's work again, and use the new result.
        #[arg(conflicts_with_all = ["yes", "undo", "discard"])]
        student: Option<String>,
        /// Keep the old scores instead of those that wait.
        #[arg(long, conflicts_with_all = ["yes", "undo"])]
        discard: bool,
        /// Apply the new scores without asking.
        #[arg(long)]
        yes: bool,
        /// Restore the scores from before the last rerun.
        #[arg(long)]
        undo: bool,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
