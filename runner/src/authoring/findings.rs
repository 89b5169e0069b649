//! Tries a new checker without a submission, and describes what its instructor should know.

use std::path::Path;

use lectern_frontend::session::Result;
use lectern_grading::points;

use crate::authoring::unsolved::Unsolved;
use crate::check::tools::{Tools, is_full};
use crate::contracts::Contract;
use crate::contracts::bundle::Bundle;
use crate::contracts::workspace::Work;
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::failures::{DOWNLOAD_FAILED, is_missing_something};
use crate::outcome::results::{Origin, Outcome, Report};
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;

/// The maximum length of the test output that is quoted in a problem's description.
const MAX_OUTPUT_BYTES: usize = 1_000;
/// The note about tests that pass without any work.
const ALREADY_SOLVED: &str = "Work without any changes gets full points. Is a solution in the bundle?";

/// The results of a checker's trial run.
#[derive(Debug, Default)]
pub struct Findings {
    /// The problems that prevent correct grades, each with a suggested fix.
    pub problems: Vec<String>,
    /// Warnings and information that don't prevent grading.
    pub notes: Vec<String>,
    /// True if the tests need packages that must first be downloaded and cached by `Runner::prepare`.
    pub needs_preparation: bool,
    /// The lines of the score sheet, if the run has shown all tests.
    pub sheet: Vec<String>,
}

impl Findings {
    fn add_unsolved(&mut self, bundle: &Bundle, unsolved: &Unsolved, solution: &Outcome, starter: Option<&Outcome>) {
        if let Some(problem) = unsolved.problem() {
            self.problems.push(problem);
        } else if starter.is_some_and(|outcome| is_full(outcome, 0)) {
            self.problems.push("The starter code gets full points, so the tests ask for nothing.".into());
        } else {
            // The server keeps only the first notes.
            self.notes.splice(0..0, unsolved.warnings(bundle, solution, starter));
            self.notes.splice(0..0, bundle.scorer_advice().map(|advice| format!("Warning: {advice}")));
            self.notes.extend(unsolved.score_note());
        }
    }

    /// Reports each pattern of a rubric criterion or of `visibility.toml` that matches no test.
    fn check_patterns(&mut self, bundle: &Bundle, criteria: &[String], report: &Report, is_solution: bool) {
        let of_criteria = criteria.iter().map(|pattern| (pattern.as_str(), "its criterion gets no score"));
        let of_hidden = bundle.visibility_patterns().map(|pattern| (pattern, "visibility.toml doesn't apply it"));
        let names: Vec<&str> = report.tests.iter().map(|test| test.name.as_str()).collect();
        let names = truncate_middle(&names.join(", "), MAX_OUTPUT_BYTES);

        for (pattern, effect) in of_criteria.chain(of_hidden) {
            if report.tests.iter().any(|test| test.matches(pattern)) {
                continue;
            }

            // Other tests, and the cases of a parameterised one, may appear only for working code.
            let is_fixed = bundle.contract.has_fixed_tests() && !pattern.contains('[');
            if is_solution || is_fixed || (bundle.expected_tests().is_some() && report.origin != Origin::Explicit) {
                self.problems.push(format!("`{pattern}` matches no test, so {effect}. The tests are: {names}"));
            } else {
                self.notes.push(format!("`{pattern}` matches no test for unsolved work. Check it with a solution."));
            }
        }
    }
}

impl Runner {
    /// Runs the tests on the solution. Falls back to the starter code, or to empty files if there is neither.
    /// `criteria` has the names and patterns that rubric criteria use.
    pub fn try_checker(
        &self,
        bundle: &Bundle,
        environment: &Environment,
        (solution, starter): (Option<&Path>, Option<&Path>),
        criteria: &[String],
        limits: &Limits,
    ) -> Result<Findings> {
        let mut findings = Findings { notes: bundle.contract.notes(), ..Findings::default() };
        findings.notes.extend_from_slice(environment.system().notes());
        let empty = self.state().create_scratch()?;
        for name in bundle.needs.submitted_files.iter().filter(|_| !bundle.needs_work()) {
            self.state().write(&empty.path().join(name), b"", true)?;
        }
        let sample = solution.or(starter);
        let outcome = self.check(bundle, environment, &Work::of(sample.unwrap_or(empty.path())), limits)?;
        match &outcome {
            Outcome::Failed { reason, .. } if bundle.lacks_libraries(environment) => {
                findings.needs_preparation = true;
                findings.problems.push(reason.clone());
            }
            Outcome::Failed { reason, .. } if is_missing_something(reason) => {
                // Preparing the environment with network access can fix a failed download. It can also fix a missing
                // program, if the tests install packages themselves.
                let is_preparable = !bundle.downloads().is_empty() && !environment.has_caches();
                let installs = !bundle.needs.system_packages.is_empty() || !bundle.needs.python_packages.is_empty();
                findings.needs_preparation = is_preparable && (installs || reason.starts_with(DOWNLOAD_FAILED));
                findings.problems.push(reason.clone());
            }
            Outcome::Failed { reason, output } | Outcome::Unreadable { reason, output } => {
                let output = truncate_middle(output.trim(), MAX_OUTPUT_BYTES);
                if sample.is_some() || bundle.contract.has_fixed_tests() || bundle.sheet().is_err() {
                    findings.problems.push(format!("{reason}\n{output}"));
                } else {
                    findings.notes.push("Empty files get no result. Try the tests with a solution.".into());
                }
            }
            Outcome::Checked(report) => {
                findings.check_patterns(bundle, criteria, report, solution.is_some());
                if solution.is_some() || bundle.contract.has_fixed_tests() || bundle.expected_tests().is_some() {
                    findings.sheet = bundle.describe_sheet(report);
                }

                let score = points::format(report.score);
                let is_complete = report.max_score == 0 || report.score >= report.max_score;
                if let Some(reached) = report.limit_reached.filter(|_| sample.is_some()) {
                    findings.problems.push(format!("Your own code reaches a limit. {reached} Raise the limit."));
                } else if solution.is_some() && report.origin == Origin::NoTests {
                    let output = truncate_middle(report.log.trim(), MAX_OUTPUT_BYTES);
                    findings
                        .problems
                        .push(format!("None of the tests ran with the solution on this runner.\n{output}"));
                } else if solution.is_some() && !is_complete {
                    let max_score = points::format(report.max_score);
                    findings.problems.push(format!(
                        "The solution gets only {score} of {max_score} here. Compare with `lectern-runner try`, and \
                         name the same --image."
                    ));
                } else if solution.is_none() && report.max_score > 0 && is_full(&outcome, 0) && !bundle.needs_work() {
                    findings.notes.push(ALREADY_SOLVED.into());
                }
            }
        }

        // The files beside unit tests stand in for those that a submission lacks, even if they solve the task.
        if findings.problems.is_empty() && bundle.needs_work() {
            let unsolved = self.try_unsolved(bundle, environment, limits)?;
            let starter = starter.map(|it| self.check(bundle, environment, &Work::of(it), limits)).transpose()?;
            findings.add_unsolved(bundle, &unsolved, &outcome, starter.as_ref());
        } else if findings.problems.is_empty()
            && solution.is_some_and(|it| !bundle.unit_tests.is_empty() || bundle.holds_file_of(it))
        {
            let unsolved = self.try_unsolved(bundle, environment, limits)?;
            if unsolved.problem().is_some() {
                findings.notes.push(ALREADY_SOLVED.into());
            } else if bundle.has_starter_code() {
                findings.notes.extend(unsolved.score_note());
            }
        }

        if findings.problems.is_empty() {
            let missing = Tools::probe(self, bundle, environment)?.missing;
            findings.notes.extend(missing.iter().filter(|_| solution.is_none()).take(5).map(|name| {
                format!("The scripts name `{name}`, which the runner lacks. If they use it, install it in a setup.sh.")
            }));
            if solution.is_none() {
                findings.notes.push(format!(
                    "Correct work can get 0 if it needs over {} MiB or too much time. Check the limits with a solution.",
                    limits.memory >> 20
                ));
            }
            if let (Some(command), None) = (bundle.downloads().first(), sample)
                && !matches!(bundle.contract, Contract::Junit | Contract::Project(_))
            {
                findings.notes.push(format!(
                    "`{command}` gets only the packages that the bundle names. For others, set the tests with a solution."
                ));
            }
        }
        findings.notes.push(bundle.protection.describe());
        Ok(findings)
    }
}
