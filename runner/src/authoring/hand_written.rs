//! Records how a project's hand-written tests report their results, from runs of the instructor's own code.

use std::path::Path;

use lectern_bundle::expected_tests::ExpectedTests;
use lectern_bundle::results::Results;
use lectern_grading::points::POINT;
use lectern_session::Result;

use crate::authoring::own_score;
use crate::contracts::bundle::Bundle;
use crate::contracts::expected::{TestList, list};
use crate::contracts::project::{own_scores, pass_marks};
use crate::contracts::recorded::{self, Samples};
use crate::contracts::workspace::Work;
use crate::contracts::{MAX_TEXT_BYTES, read_text};
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::results::{Outcome, Report, Status, Test};
use crate::sandbox::limits::Limits;
use crate::sandbox::safe_folder::Folder;

impl Runner {
    /// Lists the tests in `first`, the report of the solution's run. Returns that run's outcome with those tests.
    pub(super) fn record_hand_written(
        &self,
        bundle: &mut Bundle,
        environment: &Environment,
        first: Report,
        (solution, starter): (&Path, Option<&Path>),
        limits: &Limits,
    ) -> Result<Outcome> {
        // The project's own files stand in for those that a submission lacks.
        let empty = self.state().create_scratch()?;
        let unsolved = starter.unwrap_or(empty.path());
        let run = |bundle: &Bundle, work: &Path| -> Result<Report> {
            let outcome = self.check(bundle, environment, &Work::of(work), limits)?;
            Ok(if let Outcome::Checked(report) = outcome { report } else { Report::default() })
        };

        let again = run(bundle, solution)?.log;
        let unsolved_run = run(bundle, unsolved)?.log;
        let code = printing_code(bundle);
        let samples = Samples { solution: &first.log, again: &again, starter: &unsolved_run, code: &code };
        let recording = recorded::record(samples);

        // Tests can be hidden only one by one.
        let tests = recording.as_ref().map_or_default(|recording| recording.tests.as_slice());
        if let Some(report) = own_score::by_total(&first, &unsolved_run, tests).filter(|_| !bundle.hides_tests()) {
            bundle.plan.results = report.results.clone();
            bundle.test_list = TestList::Only(own_scores::list(&report.tests));
            return Ok(Outcome::Checked(report));
        }

        let recording = match recording {
            Ok(recording) => recording,
            Err(changed) => {
                let advice = own_score::adapter_advice(bundle, &first.log).unwrap_or_default();
                return Ok(Outcome::Failed { reason: format!("{changed}\n{advice}"), output: String::new() });
            }
        };

        let names: Vec<String> = recording.tests.iter().map(|test| test.name.clone()).collect();
        if !names.is_empty() {
            bundle.plan.results = Results::Lines { ignored: recording.ignored };
            bundle.test_list = TestList::Only(ExpectedTests(recording.tests));
            return Ok(with_tests(first, names));
        }

        let command = bundle.contract.project().map_or_default(|project| project.short_command().to_owned());
        let whole = list(&[Test::new(&*command, POINT, Status::Passed, "")]);
        let mut tests = pass_marks::record(whole, &first.log, bundle);
        bundle.plan.results = Results::ExitCode { is_proven: true };
        bundle.test_list = TestList::Only(tests.clone());

        if !run(bundle, unsolved)?.fails_after_build {
            tests.0[0].prints = recorded::last_line(&first.log, &again);
            bundle.plan.results = Results::ExitCode { is_proven: false };
            bundle.test_list = TestList::Only(tests);
        }
        Ok(with_tests(first, vec![command]))
    }
}

fn with_tests(report: Report, names: Vec<String>) -> Outcome {
    let tests = names.into_iter().map(|name| Test::new(name, POINT, Status::Passed, "")).collect();
    let Report { score, max_score, tests, .. } = Report::from_tests(tests);
    Outcome::Checked(Report { score, max_score, tests, ..report })
}

/// Returns the lines of the instructor's code that may print a verdict.
fn printing_code(bundle: &Bundle) -> String {
    let Ok(folder) = Folder::open(bundle.folder()) else { return String::new() };
    let Some(project) = bundle.contract.project() else { return String::new() };

    let mut code = project.short_command().to_owned();
    for path in &project.restored {
        let text = read_text(&folder, path).ok().flatten().unwrap_or_default();
        // Other files hold expected values, which are no verdicts.
        let is_program = project.edition.is_code(path) || project.is_manifest(path) || text.starts_with("#!");
        if is_program && code.len() as u64 <= MAX_TEXT_BYTES {
            let printing = text.lines().filter(|line| line.contains(['"', '\'', '`']) || line.contains("echo "));
            code.extend(printing.flat_map(|line| ["\n", line]));
        }
    }
    code
}
