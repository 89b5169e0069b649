//! Arguments of the `checker` subcommands, which manage automatic tests of students' programs.

use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use clap::{Args, Subcommand, ValueEnum};
use lectern_cli::checks::runner::NewTestsArgs;
use lectern_cli::courses::section::SectionArg;
use lectern_session::args::{AssignmentRef, duration};
use lectern_text::format::parse_points;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::PreviewArgs;

const SET_AFTER_HELP: &str = "\
The tests are a zip or a folder: from `checker new`, with pytest tests, or as
for Gradescope, GitHub Classroom or Autolab.
With --solution they are tried on this machine first, which needs lectern-runner.
A runner gets the solution and the starter code for a trial run, and keeps the
packages that the tests download for them.

The grade is score / total * the assignment's points. The total is --total, else
the solution's maximum, else the points that the tests declare, else the
assignment's points when the tests were set.";

/// How test scores are used.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScoresArg {
    /// The test score, as a share of the total, becomes the grade.
    Grade,
    /// Students see the results, but grades don't change.
    Shown,
    /// Tests score the rubric criteria given with --criterion.
    Criteria,
}

/// A rubric criterion and the tests that score it, written as `style=pep8,names`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CriterionArg {
    /// The criterion's key.
    pub criterion: String,
    /// Names, numbers or tags of tests.
    pub tests: Vec<String>,
}

impl FromStr for CriterionArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (criterion, tests) = text.split_once('=').unwrap_or((text, ""));
        let tests: Vec<String> =
            tests.split(',').map(str::trim).filter(|test| !test.is_empty()).map(str::to_owned).collect();
        if criterion.trim().is_empty() || tests.is_empty() {
            return Err(format!("`{text}` must be a criterion and its tests, such as style=pep8,names"));
        }
        Ok(Self { criterion: criterion.trim().to_owned(), tests })
    }
}

/// The test bundles to upload, and the code to verify them against.
#[derive(Args, Debug)]
pub struct TestsArgs {
    /// A zip or a folder with the tests; by default the current tests are kept.
    pub bundle: Option<PathBuf>,
    /// A zip or a folder with public tests. Students can read all its files, and run the tests with `test run`.
    #[arg(long, value_name = "BUNDLE", requires = "bundle")]
    pub public: Option<PathBuf>,
    /// A folder with your solution. The tests are set only if it gets full points, with the same results in two runs.
    #[arg(long, value_name = "DIR", requires = "bundle")]
    pub solution: Option<PathBuf>,
    /// A folder with the starter code. With --solution, the tests are set only if it misses some points.
    #[arg(long, value_name = "DIR", requires = "bundle")]
    pub starter: Option<PathBuf>,
}

/// Checker settings. Omitted options keep their current value.
#[derive(Args, Debug, Default)]
pub struct CheckerArgs {
    /// How scores are used. For new tests, the default is `grade`, or `criteria` if --criterion is given.
    #[arg(long)]
    pub scores: Option<ScoresArg>,
    /// The test score that earns full points. Existing results keep the old total until a rerun.
    #[arg(long, value_name = "SCORE", value_parser = parse_total)]
    pub total: Option<i64>,
    /// The tests that score a rubric criterion, by name, number or tag; may be given several times.
    #[arg(long = "criterion", value_name = "KEY=TEST,…")]
    pub criteria: Vec<CriterionArg>,
    /// How many results a student can see per 24 hours; 0 for no limit. Further submissions are still checked, but
    /// their results are shown later.
    #[arg(long, value_name = "N")]
    pub results_per_day: Option<u32>,
    /// How often in 24 hours a student can run the public tests on a runner; 0 for never. It is 20 at first.
    #[arg(long, value_name = "N")]
    pub runs_per_day: Option<u32>,
    /// Count the attempt with the best result instead of the latest; --best-counts=false turns this off.
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "BOOL")]
    pub best_counts: Option<bool>,
    /// Give the tests the git history of pushed work, in `.git`; --history=false turns this off.
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "BOOL")]
    pub history: Option<bool>,
    /// The image that the tests run in: a registry reference, or one that the runners have; "" for their default.
    #[arg(long, value_parser = parse_image)]
    pub image: Option<String>,
    /// Approve the image, and one run of setup.sh and the tests with network access (administrators).
    #[arg(long)]
    pub allow_setup: bool,
    /// The processor time limit per check, such as 60s; 0 for the runner's default.
    #[arg(long, value_name = "TIME", value_parser = parse_time_limit)]
    pub cpu: Option<Duration>,
    /// The elapsed time limit per check, at most 40m; 0 for the runner's default.
    #[arg(long, value_name = "TIME", value_parser = parse_time_limit)]
    pub wall: Option<Duration>,
    /// The memory limit per check in MiB; 0 for the runner's default.
    #[arg(long, value_name = "MIB")]
    pub memory: Option<u32>,
    /// The maximum number of processes and threads per check; 0 for the runner's default.
    #[arg(long, value_name = "N")]
    pub processes: Option<u32>,
}

/// Parses a checker's total.
pub fn parse_total(text: &str) -> Result<i64, String> {
    Some(parse_points(text)?).filter(|total| *total > 0).ok_or_else(|| "the total must be more than 0".into())
}

fn parse_image(text: &str) -> Result<String, String> {
    if std::path::Path::new(text).is_file() {
        return Err(
            "install a file on each runner with `lectern-runner image install FILE --name NAME`, and give that \
                    name here"
                .into(),
        );
    }
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "._-/:@".contains(c);
    if !text.chars().all(is_allowed) || text.starts_with(['.', '/', '-']) {
        return Err("write an image's name, such as ghcr.io/cs101/grader:2026".into());
    }
    Ok(text.into())
}

fn parse_time_limit(text: &str) -> Result<Duration, String> {
    const MAX_LIMIT: Duration = Duration::from_mins(40);
    let length = duration(text)?;
    if length > MAX_LIMIT || length.subsec_nanos() != 0 {
        return Err("write whole seconds, at most 40m".into());
    }
    Ok(length)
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
        settings: CheckerArgs,
        /// The reason, for the audit trail.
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
    /// List the tests that wait for approval, and the trusted courses (administrators).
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
        /// The reason, for the audit trail.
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
        /// End the trust. Tests that are approved stay approved.
        #[arg(long)]
        revoke: bool,
        /// The reason, for the audit trail.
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
    /// Hide all results and stop checking, for example if a test is wrong.
    Stop {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Show the results again, and check work that was submitted in the meantime.
    Start {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The reason, for the audit trail.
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
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Run the current tests on every attempt that counts. You preview the new scores before anything changes.
    Rerun {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Apply the new scores without asking.
        #[arg(long)]
        yes: bool,
        /// Restore the scores from before the last rerun.
        #[arg(long, conflicts_with = "yes")]
        undo: bool,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
    },
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn criterion_requires_key_and_tests() {
        let parsed: CriterionArg = "style=pep8, names".parse().unwrap();
        assert_eq!((&*parsed.criterion, parsed.tests.len()), ("style", 2));
        for wrong in ["style", "style=", "=pep8", ""] {
            assert!(wrong.parse::<CriterionArg>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn fractional_or_too_long_time_limit_is_rejected() {
        assert_eq!(parse_time_limit("90s"), Ok(Duration::from_secs(90)));
        assert!(parse_time_limit("41m").is_err() && parse_time_limit("500ms").is_err());
    }
}
