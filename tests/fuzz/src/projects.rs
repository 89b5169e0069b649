//! Fuzz targets for projects with their own test command: the plan, the command's output and Rust's inline tests.

use lectern_frontend::bundle::expected_tests::{ExpectedTest, ExpectedTests};
use lectern_frontend::bundle::plan::TestPlan;
use lectern_frontend::bundle::project::inline_tests::restore;
use lectern_runner::Status;
use lectern_runner::contracts::recorded::{self, Samples};
use lectern_runner::contracts::{Reading, Run};

/// Parses a plan. Writing it and parsing it again must give the same plan.
pub(crate) fn test_plan(bytes: &[u8]) {
    let Ok(plan) = TestPlan::parse(&String::from_utf8_lossy(bytes)) else { return };

    assert_eq!(TestPlan::parse(&plan.to_text()).ok(), Some(plan));
}

/// Reads a command's output, and the same text as Jest's report. Only passed tests may have points. A student whose
/// run prints what the solution's printed must get a result for each of its tests.
pub(crate) fn test_output(bytes: &[u8]) {
    let output = String::from_utf8_lossy(bytes);
    recorded_lines(&output);
    let files = [("report.json".to_owned(), output.to_string())];
    let run = Run { command: "make test", files: &files, output: &output, failure: None };

    let solution = Reading::of(&run, None);
    let names = solution.tests.iter().map(|test| test.name.clone());
    let expected = ExpectedTests(names.map(|name| ExpectedTest { name, ..ExpectedTest::default() }).collect());
    let student = Reading::of(&run, Some(&expected));

    for test in solution.tests.iter().chain(&student.tests) {
        assert_eq!(test.score > 0, test.status == Status::Passed, "{test:?}");
    }
    // Conflicting verdicts get no score.
    if student.damage.is_some() {
        return;
    }
    for test in solution.tests.iter().filter(|test| test.status == Status::Passed) {
        assert!(student.tests.iter().any(|found| found.name == test.name), "{solution:?} against {student:?}");
    }
}

/// Records the text before a line of three dashes as the solution's output, and the rest as the starter's. A run that
/// prints nothing must earn nothing, and no run may pass more tests than there are.
fn recorded_lines(text: &str) {
    let (solution, starter) = text.split_once("\n---\n").unwrap_or((text, ""));
    let Ok(recording) = recorded::record(Samples { solution, again: starter, starter, code: starter }) else { return };
    let expected = ExpectedTests(recording.tests);

    for (output, most) in [("", 0), (solution, expected.0.len()), (starter, expected.0.len())] {
        let reading = recorded::read(output, &expected, &recording.ignored, true);
        assert!(reading.tests.iter().filter(|test| test.score > 0).count() <= most, "{reading:?}");
    }
}

/// Replaces the tests in a student's Rust file with those after a line of three dashes. Removing tests must keep the
/// number of lines, because the compiler's messages name them.
pub(crate) fn inline_tests(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let (submitted, given) = text.split_once("\n---\n").unwrap_or((&text, ""));
    let lines = |code: &str| code.matches('\n').count();

    let without_tests = restore(submitted, "");
    assert_eq!(lines(&without_tests), lines(submitted));
    assert!(lines(&restore(submitted, given)) >= lines(without_tests.trim_end()));
}
