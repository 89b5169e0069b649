//! Decides who is at fault if none of the expected tests started: the submission, or this runner.

use std::sync::atomic::Ordering;
use std::time::Duration;

use lectern_frontend::session::Result;

use crate::contracts::bundle::Bundle;
use crate::contracts::compiler_errors::compiler_errors;
use crate::contracts::expected::{MISSING_LIBRARY, crash, has_stopped_at_failure};
use crate::contracts::workspace::Work;
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::results::{BUILD_TEST, Origin, Outcome, Report};
use crate::sandbox::limits::Limits;

const NO_TESTS: &str = "None of the expected tests ran.";
const SOLUTION_FAILS: &str = "The tests don't run on this runner, not even with the solution.";

impl Runner {
    /// Says without a solution whether a project may be why no test started. It isn't if the tests just don't compile
    /// with the submission, if they report a failure, or if they start with the starter code.
    fn is_project_at_fault(
        &self,
        report: &Report,
        bundle: &Bundle,
        environment: &Environment,
        work: &Work,
        limits: &Limits,
    ) -> Result<bool> {
        let is_compiled = report.tests.first().is_none_or(|test| test.name != BUILD_TEST);
        if !is_compiled && !MISSING_LIBRARY.iter().any(|words| report.log.contains(words)) {
            return Ok(false);
        }
        if has_stopped_at_failure(report, bundle) {
            return Ok(false);
        }
        if std::fs::read_dir(work.folder).is_ok_and(|mut entries| entries.next().is_none()) {
            return Ok(true);
        }

        let empty = self.state().create_scratch()?;
        let outcome = self.check(bundle, environment, &Work::of(empty.path()), limits)?;
        Ok(!matches!(outcome, Outcome::Checked(report) if report.origin == Origin::TestTool))
    }

    /// Turns a run in which no test started into a failure of the autograder, unless it is the submission's fault. The
    /// list was made on another machine, which may have had a library that this one lacks.
    pub(crate) fn confirm_with_solution(
        &self,
        outcome: Outcome,
        bundle: &Bundle,
        environment: &Environment,
        work: &Work,
        limits: &Limits,
        timeout: Duration,
    ) -> Result<Outcome> {
        let is_confirmed = &environment.verified.solution;
        let Outcome::Checked(report) = &outcome else { return Ok(outcome) };
        if report.origin != Origin::NoTests || report.limit_reached.is_some() || is_confirmed.load(Ordering::Relaxed) {
            return Ok(outcome);
        }
        // A run that is to define the tests reports its own failure.
        if bundle.expected_tests().is_none() {
            return Ok(outcome);
        }

        let Some(solution) = work.solution else {
            let failed = Outcome::Failed { reason: NO_TESTS.into(), output: report.log.clone() };
            let is_own_fault = crash(report).is_some() || !compiler_errors(&failed, bundle, work.folder).is_empty();
            let is_project = bundle.contract.project().is_some();
            let is_own_fault =
                is_own_fault || (is_project && !self.is_project_at_fault(report, bundle, environment, work, limits)?);
            return Ok(if is_own_fault { outcome } else { failed });
        };

        let log = match self.check(bundle, environment, &Work { timeout, ..Work::of(solution) }, limits)? {
            Outcome::Checked(report) if report.origin != Origin::NoTests => {
                is_confirmed.store(true, Ordering::Relaxed);
                return Ok(outcome);
            }
            Outcome::Checked(report) => report.limit_reached.map_or(report.log, |reached| reached.to_string()),
            Outcome::Failed { output, .. } | Outcome::Unreadable { output, .. } => output,
        };
        // Students see the compiler's errors in an outcome's output, but these are about the solution.
        Ok(Outcome::Failed { reason: format!("{SOLUTION_FAILS}\n{log}"), output: String::new() })
    }
}
