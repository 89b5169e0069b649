//! Records how a project's hand-written tests report their results, from runs of the instructor's own code.

use std::path::Path;

use lectern_frontend::bundle::expected_tests::ExpectedTests;
use lectern_frontend::bundle::project::Project;
use lectern_frontend::bundle::results::Results;
use lectern_frontend::session::Result;
use lectern_frontend::text::languages::is_code;
use lectern_grading::points::POINT;

use crate::authoring::own_score;
use crate::contracts::bundle::Bundle;
use crate::contracts::expected::{TestList, list};
use crate::contracts::project::own_scores;
use crate::contracts::recorded::{self, Contradiction, Samples};
use crate::contracts::workspace::Work;
use crate::contracts::{MAX_TEXT_BYTES, text_of};
use crate::environment::layers::Environment;
use crate::environment::runner::Runner;
use crate::outcome::results::{Outcome, Report, Status, Test};
use crate::sandbox::limits::Limits;

/// A shorter line could be in the tests' code by chance.
const MIN_CLOSING_BYTES: usize = 4;
/// The options with which test tools write a JUnit report, by the tool's name in a command.
const REPORT_OPTIONS: [(&str, &str); 6] = [
    ("bats", r#"--report-formatter junit --output "$REPORTS""#),
    ("bun ", r#"--reporter=junit --reporter-outfile="$REPORTS/tests.xml""#),
    ("deno ", r#"--junit-path="$REPORTS/tests.xml""#),
    ("phpunit", r#"--log-junit "$REPORTS/tests.xml""#),
    ("pytest", r#"--junitxml="$REPORTS/tests.xml""#),
    ("rspec", r#"--format RspecJunitFormatter --out "$REPORTS/tests.xml", with the gem rspec_junit_formatter"#),
];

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

        // An instructor who asks for all points or none needs no results of single tests.
        if let Some(contradiction) = recorded::contradiction(&recording, &first.log, &unsolved_run)
            && !(recording.tests.is_empty() && bundle.weights.has_all_or_nothing())
        {
            let reason = format!("{contradiction} {}", report_advice(bundle, &contradiction));
            return Ok(Outcome::Failed { reason, output: String::new() });
        }

        let names: Vec<String> = recording.tests.iter().map(|test| test.name.clone()).collect();
        if !names.is_empty() {
            bundle.plan.results = Results::Lines { ignored: recording.ignored };
            bundle.test_list = TestList::Only(ExpectedTests(recording.tests));
            return Ok(with_tests(first, names, bundle));
        }

        let command = bundle.contract.project().map_or_default(|project| project.short_command().to_owned());
        let mut tests = list(&[Test::new(&*command, POINT, Status::Passed, "")]);
        tests.0[0].prints = closing_line(&first.log, bundle).unwrap_or_default().into();
        bundle.plan.results = Results::ExitCode { is_proven: true };
        bundle.test_list = TestList::Only(tests.clone());

        if !run(bundle, unsolved)?.fails_after_build {
            tests.0[0].prints = recorded::last_line(&first.log, &again);
            bundle.plan.results = Results::ExitCode { is_proven: false };
            bundle.test_list = TestList::Only(tests);
        }
        Ok(with_tests(first, vec![command], bundle))
    }
}

/// Says how to get results that need no guessing.
fn report_advice(bundle: &Bundle, contradiction: &Contradiction) -> String {
    let command = bundle.contract.project().map_or_default(Project::short_command);
    let option = REPORT_OPTIONS.iter().find(|(tool, _)| command.contains(tool));
    let advice = match option {
        Some((_, option)) => format!("For a JUnit report, add this to --run: {option}."),
        None => "Add your tool's option for a JUnit report to --run, and have it write into $REPORTS.".into(),
    };

    match contradiction {
        Contradiction::Count { found: 0, .. } => {
            format!(r#"{advice} For all points or none, write "*" = {{ all_or_nothing = true }} into points.toml."#)
        }
        _ => advice,
    }
}

/// Returns the last line of `log` if the instructor's code has it word for word. Any other line may vary.
fn closing_line<'a>(log: &'a str, bundle: &Bundle) -> Option<&'a str> {
    let line = log.lines().map(str::trim).rfind(|line| line.contains(char::is_alphabetic))?;

    let mut sources = bundle.contract.project()?.restored.iter().filter(|path| is_code(path));
    let is_own = sources.any(|path| text_of(bundle.folder(), path).contains(line));
    (is_own && line.len() >= MIN_CLOSING_BYTES).then_some(line)
}

fn with_tests(report: Report, names: Vec<String>, bundle: &Bundle) -> Outcome {
    let tests = names.into_iter().map(|name| Test::new(name, POINT, Status::Passed, "")).collect();
    let Report { score, max_score, tests, .. } = Report::from_tests(tests);
    let mut report = Report { score, max_score, tests, ..report };
    bundle.hidden_tests.apply(&mut report);
    Outcome::Checked(report)
}

/// Returns the lines of the instructor's code that may print a verdict.
fn printing_code(bundle: &Bundle) -> String {
    let Some(project) = bundle.contract.project() else { return String::new() };

    let mut code = project.short_command().to_owned();
    for path in &project.restored {
        let text = text_of(bundle.folder(), path);
        // Other files hold expected values, which are no verdicts.
        let is_program = is_code(path) || project.is_manifest(path) || text.starts_with("#!");
        if is_program && code.len() as u64 <= MAX_TEXT_BYTES {
            let printing = text.lines().filter(|line| line.contains(['"', '\'', '`']) || line.contains("echo "));
            code.extend(printing.flat_map(|line| ["\n", line]));
        }
    }
    code
}
