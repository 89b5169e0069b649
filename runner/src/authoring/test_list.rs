//! Defines the tests that count, by running them on the solution or the starter code.

use std::path::Path;
use std::sync::atomic::Ordering;

use lectern_bundle::results::Results;
use lectern_session::{Error, Result};

use crate::contracts::bundle::Bundle;
use crate::contracts::expected::{MAX_NAMES_BYTES, TestList, list};
use crate::contracts::project::{own_scores, pass_marks};
use crate::contracts::workspace::Work;
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::results::{Origin, Outcome, Status, Test};
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;

const NEEDS_SOLUTION: &str = "The starter code's run doesn't list all tests, so Lectern needs your solution. Give it to \
                              `test set --solution`, or to `lectern-runner try --prepare-with`.";
pub(crate) const NEEDS_NO_WORK: &str = "An empty submission gets full points. Either the tests' folder holds the solution, or the \
                             test command passes whatever the code does. Use the starter code's folder, or another --run.";

impl Runner {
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
        bundle.has_own_list = true;

        let outcome = match self.check(bundle, environment, &Work::of(solution), limits) {
            Ok(Outcome::Checked(report)) if report.origin == Origin::TestTool && report.results != Results::Tool => {
                self.record_hand_written(bundle, environment, report, (solution, starter), limits)
            }
            Ok(Outcome::Checked(report)) if report.origin == Origin::TestTool => {
                bundle.test_list = TestList::Only(pass_marks::record(list(&report.tests), &report.log, bundle));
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
        outcome
    }

    /// Returns true if `work` passes every test. In a project that lists no tests, its own run lists them.
    pub fn passes_all(&self, bundle: &Bundle, environment: &Environment, work: &Path, limits: &Limits) -> Result<bool> {
        let outcome = if bundle.contract.project().is_some() && bundle.expected_tests().is_none() {
            self.define_tests(&mut bundle.clone(), environment, (work, None), limits)?
        } else {
            self.check(bundle, environment, &Work::of(work), limits)?
        };
        Ok(crate::check::tools::is_full(&outcome, 0))
    }

    /// Defines the tests of a project that lists none, by the run of the solution or else of the starter code. Fails if
    /// they can't give correct grades.
    pub fn define_project(
        &self,
        bundle: &mut Bundle,
        environment: &Environment,
        (solution, starter): (Option<&Path>, Option<&Path>),
        limits: &Limits,
    ) -> Result<()> {
        if bundle.contract.project().is_none() || bundle.expected_tests().is_some() {
            return Ok(());
        }

        // The project's own files stand in for those that a submission lacks.
        let empty = self.state().create_scratch()?;
        let samples = (solution.unwrap_or(empty.path()), starter);
        let outcome = self.define_tests(bundle, environment, samples, limits)?;
        let advice = bundle.package_advice(&outcome).map_or_default(|advice| format!("{advice}\n"));
        let report = match outcome {
            Outcome::Checked(report) => report,
            Outcome::Failed { reason, .. } | Outcome::Unreadable { reason, .. } => {
                return Err(Error::autograder(reason));
            }
        };

        // With its own scores, a solution may leave out a test for extra credit.
        let has_own_scores = bundle.plan.results.scores().is_some();
        let failed = report.tests.iter().find(|test| test.status == Status::Failed && !has_own_scores);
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
