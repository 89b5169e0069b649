//! Defines the tests that count, by running them on the solution or the starter code.

use std::path::Path;
use std::sync::atomic::Ordering;

use lectern_session::{Error, Result};

use crate::contracts::bundle::Bundle;
use crate::contracts::expected::{MAX_NAMES_BYTES, TestList, list};
use crate::contracts::project::pass_marks;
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
    /// ones that count for `bundle`.
    pub fn define_tests(
        &self,
        bundle: &mut Bundle,
        environment: &Environment,
        solution: &Path,
        limits: &Limits,
    ) -> Result<Outcome> {
        bundle.test_list = TestList::Recording;
        let outcome = self.check(bundle, environment, &Work::of(solution), limits);

        bundle.test_list = match &outcome {
            Ok(Outcome::Checked(report)) if report.origin == Origin::TestTool => {
                TestList::Only(pass_marks::record(list(&report.tests), &report.log, bundle))
            }
            _ => TestList::Any,
        };
        if bundle.expected_tests().is_some() {
            environment.verified.solution.store(true, Ordering::Relaxed);
        }
        outcome
    }

    /// Defines the tests of a project that lists none, by the run of the solution or else of the starter code. Fails if
    /// they can't give correct grades.
    pub fn define_project(
        &self,
        bundle: &mut Bundle,
        environment: &Environment,
        solution: Option<&Path>,
        limits: &Limits,
    ) -> Result<()> {
        if bundle.contract.project().is_none() || bundle.expected_tests().is_some() {
            return Ok(());
        }

        // The project's own files stand in for those that a submission lacks.
        let empty = self.state().create_scratch()?;
        let report = match self.define_tests(bundle, environment, solution.unwrap_or(empty.path()), limits)? {
            Outcome::Checked(report) => report,
            Outcome::Failed { reason, .. } | Outcome::Unreadable { reason, .. } => {
                return Err(Error::autograder(reason));
            }
        };

        let failed = report.tests.iter().find(|test| test.status == Status::Failed);
        let quote = |test: &Test| format!("`{}`:\n{}", test.name, truncate_middle(test.output.trim(), MAX_NAMES_BYTES));
        let problem = match (solution, failed) {
            (Some(_), Some(test)) => Some(format!("The solution fails {}", quote(test))),
            (Some(_), None) => self.try_unsolved(bundle, environment, limits)?.problem(),
            (None, Some(_)) => bundle.expected_tests().is_none().then(|| NEEDS_SOLUTION.into()),
            (None, None) => Some(NEEDS_NO_WORK.into()),
        };
        problem.map_or(Ok(()), |problem| Err(Error::autograder(problem)))
    }
}
