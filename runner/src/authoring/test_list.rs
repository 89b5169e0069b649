//! Defines the tests that count, by running them on the solution or the starter code.

use std::path::Path;
use std::sync::atomic::Ordering;

use lectern_frontend::bundle::expected_tests::ExpectedTests;
use lectern_frontend::bundle::results::Results;
use lectern_frontend::bundle::test_files::list_some;
use lectern_frontend::session::{Error, Result};

use crate::check::tools::is_full;
use crate::contracts::bundle::Bundle;
use crate::contracts::expected::{MAX_NAMES_BYTES, TestList, list};
use crate::contracts::project::own_scores;
use crate::contracts::workspace::Work;
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::results::{BUILD_TEST, Origin, Outcome, Report, Status, Test};
use crate::outcome::sheet;
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;

const NEEDS_SOLUTION: &str = "The starter code's run doesn't list all tests, so Lectern needs your solution. Give it to \
                              `test set --solution`, or to `lectern-runner try --prepare-with`.";
pub(crate) const NEEDS_NO_WORK: &str = "An empty submission gets full points. Either the tests' folder holds the solution, or the \
                             test command passes whatever the code does. Use the starter code's folder, or another --run.";
const RECORD_AGAIN: &str = "No work is scored until you record them again with `test set --solution`, or in a course \
                            folder's tests/ with `lectern-runner verify --record-tests`.";

impl Bundle {
    /// Returns a line for each test of a report, with its points and when students see it.
    pub fn describe_sheet(&self, report: &Report) -> Vec<String> {
        let mut report = report.clone();
        self.hidden_tests.apply(&mut report);
        sheet::describe(&report, self.sheet().ok().flatten().as_ref())
    }
}

impl Runner {
    /// Defines the tests like [`Runner::define_tests`]. If a project's solution passes only in a terminal, every run
    /// gets one.
    pub fn define_by_solution(
        &self,
        bundle: &mut Bundle,
        environment: &Environment,
        samples: (&Path, Option<&Path>),
        limits: &Limits,
    ) -> Result<Outcome> {
        let outcome = self.define_tests(bundle, environment, samples, limits)?;
        let has_failed =
            matches!(&outcome, Outcome::Checked(it) if it.limit_reached.is_none() && it.score < it.max_score);
        if !has_failed || bundle.contract.project().is_none() || bundle.plan.terminal {
            return Ok(outcome);
        }

        let mut in_terminal = bundle.clone();
        in_terminal.plan.terminal = true;
        let second = self.define_tests(&mut in_terminal, environment, samples, limits)?;
        if !is_full(&second, 0) {
            return Ok(outcome);
        }
        *bundle = in_terminal;
        Ok(second)
    }

    /// Runs the tests on a solution, and returns the outcome. If they write a test tool's report, its tests become the
    /// ones that count for `bundle`. The `starter` shows how hand-written tests fail.
    pub fn define_tests(
        &self,
        bundle: &mut Bundle,
        environment: &Environment,
        (solution, starter): (&Path, Option<&Path>),
        limits: &Limits,
    ) -> Result<Outcome> {
        bundle.test_list = TestList::Recording;
        bundle.plan.results = Results::Tool;
        bundle.plan.is_unconfirmed = false;
        bundle.has_own_list = true;

        let outcome = match self.check(bundle, environment, &Work::of(solution), limits) {
            Ok(Outcome::Checked(report)) if bundle.contract.has_unit_tests() => {
                let mut tests = list(&report.tests);
                tests.0.retain(|test| test.name != BUILD_TEST || !test.is_todo);
                bundle.set_expected_tests(Some(tests));
                Ok(Outcome::Checked(report))
            }
            Ok(Outcome::Checked(report)) if report.origin == Origin::TestTool && report.results != Results::Tool => {
                self.record_hand_written(bundle, environment, report, (solution, starter), limits)
            }
            Ok(Outcome::Checked(report)) if report.origin == Origin::TestTool => {
                bundle.test_list = TestList::Only(list(&report.tests));
                Ok(Outcome::Checked(report))
            }
            Ok(Outcome::Checked(report)) if report.origin == Origin::Explicit && report.results != Results::Tool => {
                bundle.test_list = TestList::Only(own_scores::list(&report.tests));
                bundle.plan.results = report.results.clone();
                Ok(Outcome::Checked(report))
            }
            other => other,
        };

        if bundle.test_list == TestList::Recording {
            bundle.test_list = TestList::Any;
        }
        if bundle.expected_tests().is_some() {
            environment.verified.solution.store(true, Ordering::Relaxed);
        }

        let outcome = outcome?;
        let Outcome::Checked(mut report) = outcome else { return Ok(outcome) };
        match bundle.sheet() {
            Ok(Some(sheet)) => sheet::score(&mut report, &sheet),
            // The solution's own failure says more than the missing list.
            Err(error) if report.origin != Origin::NoTests => {
                return Ok(Outcome::Failed { reason: error.to_string(), output: String::new() });
            }
            Ok(None) | Err(_) => {}
        }
        Ok(Outcome::Checked(report))
    }

    /// Returns true if `work` passes every test. In a project that lists no tests, its own run lists them.
    pub fn passes_all(&self, bundle: &Bundle, environment: &Environment, work: &Path, limits: &Limits) -> Result<bool> {
        let outcome = if bundle.contract.project().is_some() && bundle.expected_tests().is_none() {
            self.define_tests(&mut bundle.clone(), environment, (work, None), limits)?
        } else {
            self.check(bundle, environment, &Work::of(work), limits)?
        };
        Ok(is_full(&outcome, 0))
    }

    /// Lists the tests unless today's rules have done so already. Fails if they can't give correct grades, or differ from
    /// those that were recorded under other rules.
    pub fn define_unlisted(
        &self,
        bundle: &mut Bundle,
        environment: &Environment,
        samples: (Option<&Path>, Option<&Path>),
        limits: &Limits,
    ) -> Result<()> {
        let is_project = bundle.contract.project().is_some();
        match (bundle.expected_tests().cloned(), samples.0) {
            (Some(recorded), _) if is_project && bundle.plan.is_unconfirmed => {
                let defined = self.define_project(bundle, environment, samples, limits).map_err(|it| it.to_string());
                let confirmed = defined.and_then(|()| compare(&recorded, bundle));
                confirmed.map_err(|problem| {
                    Error::autograder(format!("An earlier release listed these tests. {RECORD_AGAIN}\n{problem}"))
                })
            }
            (None, _) if is_project => self.define_project(bundle, environment, samples, limits),
            (None, Some(solution)) if bundle.contract.has_unit_tests() => {
                self.define_tests(bundle, environment, (solution, None), limits).map(drop)
            }
            _ => Ok(()),
        }
    }

    /// Defines a project's tests, by the run of the solution or else of the starter code.
    fn define_project(
        &self,
        bundle: &mut Bundle,
        environment: &Environment,
        (solution, starter): (Option<&Path>, Option<&Path>),
        limits: &Limits,
    ) -> Result<()> {
        let outcome = if let Some(solution) = solution {
            self.define_by_solution(bundle, environment, (solution, starter), limits)?
        } else {
            // The project's own files stand in for those that a submission lacks.
            let empty = self.state().create_scratch()?;
            self.define_tests(bundle, environment, (empty.path(), starter), limits)?
        };
        let advice = bundle.package_advice(&outcome).map_or_default(|advice| format!("{advice}\n"));
        let report = match outcome {
            Outcome::Checked(report) => report,
            Outcome::Failed { reason, .. } | Outcome::Unreadable { reason, .. } => {
                return Err(Error::autograder(reason));
            }
        };

        // A solution may leave out a test for extra credit.
        let has_own_scores = bundle.plan.results.scores().is_some();
        let failed =
            report.tests.iter().find(|test| test.status == Status::Failed && test.max_score > 0 && !has_own_scores);
        let quote = |test: &Test| format!("`{}`:\n{}", test.name, truncate_middle(test.output.trim(), MAX_NAMES_BYTES));
        let problem = match (solution, failed) {
            (Some(_), Some(test)) => Some(format!("{advice}The solution fails {}", quote(test))),
            (Some(_), None) => self.try_unsolved(bundle, environment, limits)?.problem(),
            (None, Some(_)) => bundle.expected_tests().is_none().then(|| format!("{advice}{NEEDS_SOLUTION}")),
            (None, None) if has_own_scores => Some(NEEDS_SOLUTION.into()),
            (None, None) => Some(NEEDS_NO_WORK.into()),
        };
        problem.map_or(Ok(()), |problem| Err(Error::autograder(problem)))
    }
}

/// Fails unless the tests that `bundle` now lists have the `recorded` names and total.
fn compare(recorded: &ExpectedTests, bundle: &Bundle) -> std::result::Result<(), String> {
    let sorted_names = |tests: &ExpectedTests| {
        let mut names: Vec<String> = tests.0.iter().map(|test| test.name.clone()).collect();
        names.sort();
        names
    };

    let plan = bundle.plan();
    let before = sorted_names(recorded);
    let now = plan.tests.as_ref().map_or_default(sorted_names);
    if before == now && plan.total() == Some(recorded.total()) {
        return Ok(());
    }
    Err(format!("They were: {}. Now they are: {}.", list_some(&before), list_some(&now)))
}
