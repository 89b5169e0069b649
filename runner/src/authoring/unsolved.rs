//! Runs the tests on unsolved work, and tells the instructor what that shows.
//!
//! Passing a solution doesn't show that tests can fail, and neither does work that doesn't build.

use lectern_frontend::bundle::results::Results;
use lectern_frontend::session::Result;
use lectern_frontend::text;
use lectern_grading::points;

use crate::authoring::test_list::NEEDS_NO_WORK;
use crate::authoring::{editable_tests, own_score, silent_steps};
use crate::check::tools::is_full;
use crate::contracts::bundle::Bundle;
use crate::contracts::expected::lacks_result;
use crate::contracts::recorded::{resembles_test, unchecked_change};
use crate::contracts::workspace::Work;
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::results::{Outcome, Report, Status};
use crate::sandbox::limits::Limits;

const NO_FAILURE_SEEN: &str = "Warning: no test was seen to fail, because the unsolved code doesn't build or finish. \
                               Wrong work may get full points. To check, set the tests again with starter code \
                               that builds, but is wrong. Put it in the tests' folder, which is `source` in a task.md.";
const UNREADABLE: &str = "Warning: no test was seen to fail, because the starter code's results can't be read. Such work \
                          gets no grade until the staff enter one.";
const UNPROVEN_EXIT_CODE: &str = "Warning: no test was seen to fail, and the exit code is the only result. Check the \
                                  end of the solution's output. Work gets 0 if the command fails. If it succeeds";
const NO_SCORES: &str = "Warning: the command gave no scores for the starter code. Such work gets no grade until the \
                         staff enter one.";
const STOPS_EARLY: &str = "Warning: some tests had no result with the starter code. If the command stops at a failure, \
                           students lose the points of all tests after it.";
const COMPARE_OUTPUT: &str = "To compare a program's output instead, use --run './PROGRAM | diff -b - EXPECTED && \
                              echo PASS: NAME || echo FAIL: NAME', and join several with `;`. Debugging output then \
                              fails a test.";

/// The outcome of an empty submission. The bundle's own files stand in for those that it lacks.
#[derive(Debug)]
pub struct Unsolved(Outcome);

impl Runner {
    /// Runs the tests on an empty submission.
    pub fn try_unsolved(&self, bundle: &Bundle, environment: &Environment, limits: &Limits) -> Result<Unsolved> {
        let empty = self.state().create_scratch()?;
        self.check(bundle, environment, &Work::of(empty.path()), limits).map(Unsolved)
    }
}

impl Unsolved {
    /// Returns the problem of tests that give an empty submission full points.
    pub fn problem(&self) -> Option<String> {
        is_full(&self.0, 0).then(|| NEEDS_NO_WORK.into())
    }

    /// Says what students get without any work.
    pub fn score_note(&self) -> Option<String> {
        let report = report(&self.0)?;
        let total = text::with_points(report.max_score);
        Some(format!("Unchanged starter code gets {} of {total}.", points::format(report.score)))
    }

    /// Warns if a project's tests may misgrade wrong work. `starter` is the outcome of separate starter code.
    pub fn warnings(&self, bundle: &Bundle, solution: &Outcome, starter: Option<&Outcome>) -> Vec<String> {
        let all = [
            progress_warning(bundle, solution, starter.unwrap_or(&self.0)),
            self.failure_warning(bundle, starter),
            uncounted_warning(bundle),
            editable_tests::warning(bundle),
            silent_steps::warning(bundle),
            Self::own_score_warning(bundle, solution),
        ];
        all.into_iter().flatten().collect()
    }

    /// Warns about a score in the solution's output that doesn't count. It may also explain why unsolved work passes.
    pub fn own_score_warning(bundle: &Bundle, solution: &Outcome) -> Option<String> {
        own_score::warning(bundle, report(solution)?)
    }

    fn failure_warning(&self, bundle: &Bundle, starter: Option<&Outcome>) -> Option<String> {
        let project = bundle.contract.project()?;
        if let Some(warning) = unproven_warning(bundle) {
            return Some(warning);
        }
        if bundle.plan.results.scores().is_some() && matches!(starter.unwrap_or(&self.0), Outcome::Unreadable { .. }) {
            let advice = " If the grader runs after `&&`, write `;`, so that it also runs after a failed test.";
            return Some(format!("{NO_SCORES}{}", if project.short_command().contains("&&") { advice } else { "" }));
        }

        let mut reports = starter.into_iter().chain([&self.0]).filter_map(report);
        let Some(failing) = reports.find(|report| report.fails_after_build) else {
            return Some(match starter.unwrap_or(&self.0) {
                Outcome::Unreadable { reason, .. } => format!("{UNREADABLE} {reason}"),
                _ => NO_FAILURE_SEEN.into(),
            });
        };

        let lacks_results = failing.tests.len() > 1 && failing.tests.iter().any(|test| lacks_result(&test.output));
        (lacks_results && project.scripts.single.is_empty()).then(|| STOPS_EARLY.into())
    }
}

/// Says how work is graded by an exit code that was never seen to mean anything.
fn unproven_warning(bundle: &Bundle) -> Option<String> {
    if bundle.plan.results != (Results::ExitCode { is_proven: false }) {
        return None;
    }

    let success = match text::clean(&bundle.expected_tests()?.0.first()?.prints).as_str() {
        "" => "it gets full points".to_owned(),
        line => format!("it must print `{line}`, or the work waits for the staff"),
    };
    Some(format!(
        "{UNPROVEN_EXIT_CODE}, {success}. To check, put starter code that builds, but is wrong, in the tests' folder."
    ))
}

/// Warns if the counted lines may only show progress, and leave it to a reader to check the values.
fn progress_warning(bundle: &Bundle, solution: &Outcome, unsolved: &Outcome) -> Option<String> {
    let Results::Lines { .. } = &bundle.plan.results else { return None };
    let unsolved = report(unsolved)?;

    let passed = unsolved.tests.iter().filter(|test| test.status == Status::Passed).count();
    let total = bundle.expected_tests()?.0.len();
    if passed * 2 > total {
        return Some(format!(
            "Warning: the starter code passes {passed} of the {total} counted lines. If they are printed whatever \
             the result is, wrong work gets full points. {COMPARE_OUTPUT}"
        ));
    }

    let (right, wrong) = unchecked_change(&report(solution)?.log, &unsolved.log)?;
    Some(text::clean(&format!(
        "Warning: the starter code prints `{wrong}` instead of `{right}`, and that costs no point. {COMPARE_OUTPUT}"
    )))
}

/// Warns about a line that isn't counted, although it looks like a test's.
fn uncounted_warning(bundle: &Bundle) -> Option<String> {
    let Results::Lines { ignored } = &bundle.plan.results else { return None };
    let verdict = &bundle.expected_tests()?.0.first()?.prints;
    let line = text::clean(ignored.iter().find(|line| resembles_test(line, verdict))?);
    Some(format!("Warning: `{line}` is not counted. If it is a test, print it like the others."))
}

fn report(outcome: &Outcome) -> Option<&Report> {
    if let Outcome::Checked(report) = outcome { Some(report) } else { None }
}
