//! `checker …`: automatic tests of students' programs.

use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use clap::{Args, Subcommand, ValueEnum};
use lectern_cli::args::{AssignmentRef, duration};
use lectern_cli::format::parse_points;

use super::ReasonArg;

const AFTER_SET: &str = "\
The tests are a zip or a folder, as for Gradescope, GitHub Classroom or Autolab.
With --solution they are tried on this machine first, which needs lectern-runner.

The grade is score / total * the assignment's points. The total is --total, else
the solution's maximum, else the assignment's points when the tests were set.";

/// The place where scores of tests count.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScoresArg {
    /// The score's share of the total becomes the grade.
    Grade,
    /// Students see the results, and no grade changes.
    Shown,
    /// Tests fill criteria of the rubric, as --criterion says.
    Criteria,
}

/// A criterion and its tests: `style=pep8,names`.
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

/// New tests, and what goes with them.
#[derive(Args, Debug)]
pub struct TestsArgs {
    /// A zip or a folder with the tests; without one, those that are there stay.
    pub bundle: Option<PathBuf>,
    /// A zip or a folder with public tests. Students can read all of it, and run it with `check run`.
    #[arg(long, value_name = "BUNDLE", requires = "bundle")]
    pub public: Option<PathBuf>,
    /// A folder with your solution. The tests are set only if it gets all points, and two runs agree.
    #[arg(long, value_name = "DIR", requires = "bundle")]
    pub solution: Option<PathBuf>,
    /// A folder with the starter code. The tests are set only if it gets a result, and not all points.
    #[arg(long, value_name = "DIR", requires = "solution")]
    pub starter: Option<PathBuf>,
}

/// How work is checked; what is left out stays as it is.
#[derive(Args, Debug, Default)]
pub struct CheckerArgs {
    /// The place where scores count; for new tests the grade, or with --criterion the rubric.
    #[arg(long)]
    pub scores: Option<ScoresArg>,
    /// The score that earns all of the assignment's points. Existing results keep their total until a rerun.
    #[arg(long, value_name = "SCORE", value_parser = parse_total)]
    pub total: Option<i64>,
    /// Tests that fill a criterion of the rubric, by name, number or tag; may be given several times.
    #[arg(long = "criterion", value_name = "KEY=TEST,…")]
    pub criteria: Vec<CriterionArg>,
    /// The results that a student sees in 24 hours; 0 for all. Further work is accepted and checked, and shown later.
    #[arg(long, value_name = "N")]
    pub results_per_day: Option<u32>,
    /// The attempt with the best result counts, instead of the latest; --best-counts=false takes it back.
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "BOOL")]
    pub best_counts: Option<bool>,
    /// Approve that the tests' setup.sh runs with network (administrators).
    #[arg(long)]
    pub allow_setup: bool,
    /// Processor time of a check, such as 60s; 0 for the runner's default.
    #[arg(long, value_name = "TIME", value_parser = limit)]
    pub cpu: Option<Duration>,
    /// Time until a check is ended, at most 10m; 0 for the runner's default.
    #[arg(long, value_name = "TIME", value_parser = limit)]
    pub wall: Option<Duration>,
    /// Memory of a check in MiB; 0 for the runner's default.
    #[arg(long, value_name = "MIB")]
    pub memory: Option<u32>,
    /// Processes and threads of a check; 0 for the runner's default.
    #[arg(long, value_name = "N")]
    pub processes: Option<u32>,
}

/// Parses a checker's total.
pub fn parse_total(text: &str) -> Result<i64, String> {
    Some(parse_points(text)?).filter(|total| *total > 0).ok_or_else(|| "the total must be more than 0".into())
}

fn limit(text: &str) -> Result<Duration, String> {
    const LONGEST: Duration = Duration::from_mins(10);
    let length = duration(text)?;
    if length > LONGEST || length.subsec_nanos() != 0 {
        return Err("write whole seconds, at most 10m".into());
    }
    Ok(length)
}

/// Automatic tests.
#[derive(Subcommand, Debug)]
pub enum CheckerCommand {
    /// Set the tests of an assignment, or change how they are used. Each submission is checked by them once you start.
    #[command(after_help = AFTER_SET)]
    Set {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The tests.
        #[command(flatten)]
        tests: TestsArgs,
        /// How work is checked.
        #[command(flatten)]
        settings: CheckerArgs,
        /// Why.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Show the tests' settings, the queue and the runners.
    Show {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// List everyone's results, or show that of one student with all tests.
    Results {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Their username.
        student: Option<String>,
        /// The latest when left out.
        #[arg(long, default_value_t = 0, requires = "student")]
        attempt: u32,
    },
    /// Hide all results and check nothing more, as when a test is wrong.
    Stop {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Why.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Show the results again, and check what came in since.
    Start {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Why.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Remove the tests; grades stay as they are.
    Remove {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Why.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Check all work that counts by the present tests. You see which scores rise and fall before anything changes.
    Rerun {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Apply the new scores without asking.
        #[arg(long)]
        yes: bool,
        /// Bring back the scores from before the last rerun.
        #[arg(long, conflicts_with = "yes")]
        undo: bool,
        /// Why.
        #[command(flatten)]
        reason: ReasonArg,
    },
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_criterion_has_tests() {
        let parsed: CriterionArg = "style=pep8, names".parse().unwrap();
        assert_eq!((&*parsed.criterion, parsed.tests.len()), ("style", 2));
        for wrong in ["style", "style=", "=pep8", ""] {
            assert!(wrong.parse::<CriterionArg>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn limits_are_whole_seconds() {
        assert_eq!(limit("90s"), Ok(Duration::from_secs(90)));
        assert!(limit("11m").is_err() && limit("500ms").is_err());
    }
}
