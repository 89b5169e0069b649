//! Runs the tests that a crash or an endless loop has kept from running, or that make has skipped after a failure.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use lectern_frontend::bundle::expected_tests::{ExpectedTest, ExpectedTests};
use lectern_frontend::bundle::results::Results;
use lectern_frontend::session::Result;

use super::command::{Commands, Ended};
use super::placement::has_compiled_files;
use crate::contracts::compiler_errors::{build_errors, shows_failed_build};
use crate::contracts::reports::{Format, Reading};
use crate::outcome::results::{Status, Test};
use crate::sandbox::limits::Limits;

/// The CPU time of a test that runs by itself.
const TEST_TIME: Duration = Duration::from_secs(10);
/// A test that waits gets more time, so that a busy machine fails no correct work.
const WALL_FACTOR: u32 = 3;
const ENDED: &str = "The program ended before this test did.";

/// Adds the results that an interrupted run lacks. Together, the reruns get as much time as that run.
pub(super) fn complete(
    commands: Commands,
    ended: &Ended,
    reading: &mut Reading,
    expected: &ExpectedTests,
) -> Result<()> {
    let workspace = commands.workspace;
    let is_interrupted = reading.is_interrupted || reading.damage.is_some() || ended.limit_reached.is_some();
    let has_passed = reading.tests.iter().any(|test| test.status == Status::Passed);
    let is_built = || has_passed || build_errors(&ended.output, workspace.bundle, &workspace.submitted).is_empty();

    let script = single_command(commands, reading.format);
    let mut unfinished = std::mem::take(&mut reading.unfinished);
    if !script.is_empty() && is_interrupted && is_built() {
        let began = Instant::now();
        let mut silent = Vec::new();
        for (test, earlier) in missing(&reading.tests, expected) {
            if began.elapsed() >= workspace.limits().wall || workspace.time_left() < TEST_TIME * WALL_FACTOR {
                break;
            }
            if let Some(result) = run_alone(commands, script, test, earlier, expected)? {
                unfinished.retain(|other| !is_result_of(other, test));
                reading.tests.push(result);
            } else if !unfinished.iter().any(|other| is_result_of(other, test)) {
                silent.push(failed(test, ENDED));
            }
        }

        // If nothing passes, the tests may not start at all.
        if reading.tests.iter().any(|test| test.status == Status::Passed) {
            reading.tests.append(&mut silent);
        }
    }

    // Recorded lines are in doubt even if every test has a result.
    let is_recorded = matches!(workspace.bundle.plan.results, Results::Lines { .. });
    if !is_recorded && missing(&reading.tests, expected).is_empty() {
        reading.damage = None;
    }
    reading.tests.extend(unfinished.into_iter().map(|test| explain(test, ended)));
    Ok(())
}

/// Adds the results of the programs that make has skipped, because an earlier one in their rule failed.
pub(super) fn go_past_failures(
    commands: Commands,
    ended: &mut Ended,
    reading: &mut Reading,
    expected: &ExpectedTests,
) -> Result<()> {
    let script = &commands.project.scripts.past_failures;
    let skipped = missing(&reading.tests, expected);
    if script.is_empty() || skipped.is_empty() || ended.failure.is_none() || ended.limit_reached.is_some() {
        return Ok(());
    }
    let (again, found) = commands.test(script, None, Some(expected), *commands.workspace.limits())?;

    // After a failed build, make may start the instructor's program, or an earlier one whose tests have the same names.
    let may_be_stale = skipped.iter().any(|(_, earlier)| *earlier > 0) || has_compiled_files(commands.workspace.bundle);
    // If no test accounts for the failure, the step that failed is a condition for those after it.
    let is_flawless =
        missing(&found.tests, expected).is_empty() && found.tests.iter().all(|test| test.status == Status::Passed);
    if found.format == Format::ExitCode || is_flawless || (may_be_stale && shows_failed_build(&again.output)) {
        return Ok(());
    }

    let known = reading.tests.len();
    for (test, earlier) in skipped {
        reading.tests.extend(found.tests.iter().filter(|result| is_result_of(result, test)).nth(earlier).cloned());
    }
    reading.damage = reading.damage.or(found.damage);
    ended.limit_reached = again.limit_reached;
    if reading.tests.len() > known {
        reading.format = found.format;
        ended.output = again.output;
    }
    Ok(())
}

/// Returns the command that runs one test. It is empty if there is none.
fn single_command(commands: Commands<'_>, format: Format) -> &str {
    let scripts = &commands.project.scripts;
    // Any GoogleTest program takes the test's name from its environment.
    if scripts.single.is_empty() && format == Format::GoogleTest { &scripts.test } else { &scripts.single }
}

fn is_result_of(result: &Test, test: &ExpectedTest) -> bool {
    result.name == test.name && result.suite == test.suite
}

/// Returns the expected tests without a result, each with the number of earlier tests that have its name.
pub(super) fn missing<'a>(results: &[Test], expected: &'a ExpectedTests) -> Vec<(&'a ExpectedTest, usize)> {
    let mut reported: BTreeMap<(&str, &str), usize> = BTreeMap::new();
    for result in results {
        *reported.entry((&result.suite, &result.name)).or_default() += 1;
    }

    let mut seen: BTreeMap<(&str, &str), usize> = BTreeMap::new();
    let mut missing = Vec::new();
    for test in &expected.0 {
        let id = (test.suite.as_str(), test.name.as_str());
        let earlier = seen.entry(id).or_default();
        if *earlier >= reported.get(&id).copied().unwrap_or_default() {
            missing.push((test, *earlier));
        }
        *earlier += 1;
    }
    missing
}

/// Returns the result of a test, after the `earlier` ones with its name. Returns `None` if it doesn't start.
fn run_alone(
    commands: Commands,
    script: &str,
    test: &ExpectedTest,
    earlier: usize,
    expected: &ExpectedTests,
) -> Result<Option<Test>> {
    let limits = *commands.workspace.limits();
    let limits = Limits { cpu: limits.cpu.min(TEST_TIME), wall: limits.wall.min(TEST_TIME * WALL_FACTOR), ..limits };
    let (ended, reading) = commands.test(script, Some(test), Some(expected), limits)?;

    let unfinished = reading.unfinished.into_iter().map(|result| explain(result, &ended));
    let mut results = reading.tests.into_iter().chain(unfinished).filter(|result| is_result_of(result, test));
    let stopped = ended.limit_reached.map(|reached| failed(test, &reached.to_string()));
    Ok(results.nth(earlier).or(stopped))
}

fn failed(test: &ExpectedTest, reason: &str) -> Test {
    Test { suite: test.suite.clone(), ..Test::new(&*test.name, test.points(), Status::Failed, reason) }
}

/// Says why a test didn't finish.
fn explain(mut test: Test, ended: &Ended) -> Test {
    let reason = ended.limit_reached.map(|reached| reached.to_string());
    test.output = format!("{}\n{}", test.output.trim(), reason.as_deref().unwrap_or(ENDED));
    test
}
