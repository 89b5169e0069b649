//! Runs a project's own test command, and scores its results by the tests of the solution's run.

mod command;
mod doubts;
pub(crate) mod own_scores;
mod placement;
mod reruns;
mod vitest;

use std::collections::BTreeSet;
use std::time::Duration;

use lectern_frontend::bundle::expected_tests::ExpectedTests;
use lectern_frontend::bundle::project::Project;
use lectern_frontend::bundle::results::Results;
use lectern_frontend::bundle::test_files::{file_name, list_some};
use lectern_frontend::session::Result;
use lectern_grading::points::POINT;

use super::reports::{Damage, Format, Reading, prove, recorded};
use super::size::check_tests;
use super::unit_tests::Case;
use crate::contracts::compiler_errors::shows_failed_build;
use crate::contracts::expected;
use crate::contracts::workspace::Workspace;
use crate::outcome::results::{BUILD_TEST, Origin, Outcome, Report, Status, Test};
use crate::sandbox::capture::truncate_middle;
use crate::sandbox::limits::Limits;
pub(crate) use command::Commands;
use command::Ended;
pub(crate) use placement::{ignored_files, prepare, replaces_starter};

/// The time for building a submission, unless the instructor set a limit.
const BUILD_TIME: Duration = Duration::from_mins(5);
/// Compilers need more memory than the programs that they build.
const BUILD_MEMORY: u64 = 2 << 30;
/// The number of failures outside the expected tests that a student sees.
const MAX_OTHER_FAILURES: usize = 3;
const MAX_LOG_BYTES: usize = 4_000;
/// The output that is quoted with unreadable results. The server keeps 500 bytes of the whole reason.
const MAX_QUOTED_BYTES: usize = 280;
/// What a signal or an uncaught exception leaves in the output.
const CRASH_SIGNS: [&str; 7] = [
    "Segmentation fault",
    "Floating point exception",
    "Illegal instruction",
    "Aborted",
    "AddressSanitizer",
    "Traceback (most recent call last)",
    "Exception in thread",
];
/// What build tools print if a manifest asks for a later version of them.
const OLD_TOOL_SIGNS: [&str; 8] = [
    "invalid go version",
    "requires go >=",
    "module requires Go",
    "requires rustc",
    "version of Cargo",
    "lock file version",
    "or higher is required",
    "invalid target release",
];
const OLD_TOOL: &str = "The project needs a newer tool than this machine has. Name an --image that has it, or lower the \
                        version in the project's manifest.";

/// Returns the shell commands that name the programs which the project needs.
pub(crate) fn commands(project: &Project) -> Vec<String> {
    let programs = project.recipe.filter(|_| project.run.is_none() || project.downloads).map(|recipe| recipe.programs);
    let programs = programs.unwrap_or_default().iter().map(|program| (*program).to_owned());
    let own = project.build.iter().chain(&project.run).cloned();
    std::iter::once(command::SEARCH_PATH.to_owned()).chain(programs).chain(own).collect()
}

/// Builds the submission and runs its tests.
pub(crate) fn check(workspace: &Workspace, project: &Project) -> Result<Outcome> {
    let commands = Commands { workspace, project };
    let expected = workspace.bundle.expected_tests();

    let failed_build = build(commands)?;
    let is_built = failed_build.is_none();
    let (mut ended, mut reading) = match failed_build {
        Some(ended) => (ended, Reading::new(Format::Named, Vec::new())),
        None => commands.test(&project.scripts.test, None, expected, *workspace.limits())?,
    };
    if let Some((expected, scores)) = expected.zip(workspace.bundle.plan.results.scores()) {
        if !is_built {
            return Ok(own_scores::not_built(workspace, &ended, scores, expected));
        }
        return Ok(own_scores::score(workspace, ended, scores, expected));
    }
    if let Some(found) = ended.scores.take() {
        return Ok(own_scores::record(found, &ended));
    }
    if let Err(error) = check_tests(reading.tests.len()) {
        return Ok(Outcome::Failed { reason: format!("The report can't be used: {error}."), output: String::new() });
    }

    let Some(expected) = expected else { return Ok(record(project, &ended, reading)) };
    if is_built {
        reruns::go_past_failures(commands, &mut ended, &mut reading, expected)?;
        reruns::complete(commands, &ended, &mut reading, expected)?;
    }
    doubts::weigh(commands, &ended, &mut reading, expected);
    // An endless loop that prints has reached a limit, and that is a result.
    if let Some(damage) = reading.damage.filter(|_| ended.limit_reached.is_none()) {
        return Ok(unreadable(damage, &ended, &reading, expected));
    }

    let has_started = is_built && has_started(&ended, &reading, expected);
    let report = score(workspace, &ended, reading, expected);
    Ok(Outcome::Checked(Report { fails_after_build: has_started && report.score < report.max_score, ..report }))
}

/// Builds the submission and runs its tests once, without reading their results.
pub(crate) fn run_once(workspace: &Workspace, project: &Project) -> Result<()> {
    let commands = Commands { workspace, project };
    if build(commands)?.is_none() {
        commands.run(&project.scripts.test, *workspace.limits())?;
    }
    Ok(())
}

/// Returns true if a failure of this run comes from its tests. Under make, a failed build has the same exit code.
fn has_started(ended: &Ended, reading: &Reading, expected: &ExpectedTests) -> bool {
    let failed: BTreeSet<&str> =
        reading.tests.iter().filter(|it| it.status == Status::Failed).map(|it| &*it.name).collect();
    // A script may print its own verdict for a program that wasn't built.
    let is_from_tool = !matches!(reading.format, Format::Verdicts | Format::ExitCode);
    // Only code that was built can fail an assertion. munit reports one as `Error: `, like a program that didn't load.
    let fails_assertion = ended.output.contains(": assertion failed");
    if (is_from_tool || fails_assertion) && expected.0.iter().any(|test| failed.contains(test.name.as_str())) {
        return true;
    }

    // Stub code can also crash a driver that exits with 0 for any wrong answer.
    let is_by_exit_code = reading.format == Format::ExitCode && !reading.tests.is_empty();
    if is_by_exit_code && is_only_crash(&ended.output) {
        return false;
    }

    let has_run = !is_from_tool || reading.tests.iter().any(|test| test.status == Status::Passed);
    has_run && ended.limit_reached.is_none() && !shows_failed_build(&ended.output)
}

/// Returns true if a program has crashed before any check failed.
fn is_only_crash(output: &str) -> bool {
    let lower = output.to_lowercase();
    CRASH_SIGNS.iter().any(|sign| output.contains(sign)) && !lower.contains("assert") && !output.contains("FAIL")
}

fn unreadable(damage: Damage, ended: &Ended, reading: &Reading, expected: &ExpectedTests) -> Outcome {
    let reason = match damage {
        Damage::Garbled => "Some results are garbled, probably by output of the code.",
        Damage::Unmatched => "Some results are unknown. A line reads like a pass, but differs from the solution's run.",
        Damage::Truncated => "Some results are lost, because the run prints more than 1 MiB.",
        Damage::Unfinished => "The code seems to exit before the tests have finished.",
        Damage::Unlisted => {
            "A test fails that the solution's run didn't report. Each test needs an assertion that the solution reaches."
        }
        Damage::Unconfirmed => "The tests don't end as they do for the solution, so their result is unknown.",
    };

    let passed: Vec<Test> = reading.tests.iter().filter(|test| test.status == Status::Passed).cloned().collect();
    let others: Vec<&str> = reruns::missing(&passed, expected).iter().map(|(test, _)| test.name.as_str()).collect();
    let rest = if !others.is_empty() {
        format!("Failed or unreadable: {}", list_some(&others))
    } else if damage == Damage::Unlisted {
        let failed = reading.tests.iter().filter(|test| test.status == Status::Failed);
        let names: Vec<&str> = failed.map(|test| test.name.as_str()).collect();
        format!("Also failed: {}", list_some(&names))
    } else {
        "Another line reports a failure".into()
    };

    let quote = quote_end(ended);
    let output = format!(
        "{} of {} passed. {rest}.\n{quote}",
        expected.0.len() - others.len(),
        lectern_frontend::text::count(expected.0.len(), "test", "tests")
    );
    Outcome::Unreadable { reason: reason.into(), output }
}

/// Quotes the end of a command's output for the staff.
fn quote_end(ended: &Ended) -> String {
    let log = ended.output.trim();
    let end = &log[log.ceil_char_boundary(log.len().saturating_sub(MAX_QUOTED_BYTES))..];
    if end.is_empty() { "It printed nothing.".into() } else { format!("The output ends with:\n{end}") }
}

/// Builds the submission. Returns how the build ended if it failed.
fn build(commands: Commands) -> Result<Option<Ended>> {
    let link = commands.project.recipe.map_or_default(|recipe| recipe.link);
    let build = &commands.project.scripts.build;
    if link.is_empty() && build.is_empty() {
        return Ok(None);
    }

    let limits = commands.workspace.limits();
    let limits = Limits {
        memory: limits.memory.max(BUILD_MEMORY),
        cpu: Duration::MAX,
        wall: limits.wall.max(BUILD_TIME),
        ..*limits
    };
    let ended = commands.run(&format!("{link}\n{build}"), limits)?;
    Ok(ended.failure.is_some().then_some(ended))
}

/// Returns the log of a command, with the reason for its failure.
fn describe(ended: &Ended) -> String {
    let log = truncate_middle(ended.output.trim(), MAX_LOG_BYTES);
    format!("{log}\n{}", ended.failure.as_deref().unwrap_or_default()).trim().to_owned()
}

/// Returns every test of a run that is to define them. Its origin says whether the list is sure to be complete.
fn record(project: &Project, ended: &Ended, mut reading: Reading) -> Outcome {
    if ended.is_cut && !matches!(reading.format, Format::Report | Format::ExitCode) {
        let reason = "The tests print more than 1 MiB, so some results are lost. Print less, or write JUnit XML.";
        return Outcome::Failed { reason: reason.into(), output: String::new() };
    }

    let is_any_passed = reading.tests.iter().any(|test| test.status == Status::Passed);
    if ended.failure.is_some() && !is_any_passed && OLD_TOOL_SIGNS.iter().any(|sign| ended.output.contains(sign)) {
        return Outcome::Failed { reason: format!("{OLD_TOOL}\n{}", describe(ended)), output: String::new() };
    }

    // make and a shell's `&&` stop at the first program that fails.
    let runs_all = !project.scripts.single.is_empty();
    let is_listed = reading.format == Format::Report
        || (runs_all && !matches!(reading.format, Format::Verdicts | Format::ExitCode));
    // pytest reports a file that it can't import as a test.
    reading.lacks_file |=
        project.scripts.is_pytest && reading.tests.iter().any(|it| it.output.contains("collection failure"));
    let is_whole = !reading.is_interrupted && !reading.lacks_file && ended.limit_reached.is_none();
    let has_tests = !reading.tests.is_empty();
    let is_hand_written = reading.is_hand_written();

    let mut tests = std::mem::take(&mut reading.tests);
    tests.append(&mut reading.unfinished);
    let is_failure_shown = tests.iter().any(|test| test.status == Status::Failed);
    let is_unexplained = tests.is_empty() || (ended.failure.is_some() && !is_failure_shown);
    if is_unexplained {
        let output =
            if ended.failure.is_some() { describe(ended) } else { format!("It ran no tests.\n{}", describe(ended)) };
        tests.push(Test::new(project.short_command(), POINT, Status::Failed, output));
    }

    let has_passed = tests.iter().all(|test| test.status == Status::Passed);
    let is_complete = has_passed || (has_tests && is_listed && is_whole && !is_unexplained);
    Outcome::Checked(Report {
        log: ended.output.clone(),
        limit_reached: ended.limit_reached,
        origin: if is_complete { Origin::TestTool } else { Origin::NoTests },
        results: if is_hand_written { Results::Lines { ignored: Vec::new() } } else { Results::Tool },
        skipped: reading.skipped,
        ..Report::from_tests(tests.into_iter().map(with_file_tag).collect())
    })
}

/// Lets patterns select a test by its file or class.
fn with_file_tag(test: Test) -> Test {
    let file = file_name(&test.suite).to_owned();
    if file.is_empty() { test } else { test.with_tag(&file) }
}

fn score(workspace: &Workspace, ended: &Ended, mut reading: Reading, expected: &ExpectedTests) -> Report {
    let bundle = workspace.bundle;
    // The log may have the input of a hidden test.
    let shows_log = bundle.visibility_patterns().next().is_none();

    let is_hand_written = reading.format == Format::Verdicts;
    if is_hand_written && !shows_log {
        // The lines after a verdict may come from the next test.
        for test in &mut reading.tests {
            test.output.truncate(test.output.find('\n').unwrap_or(test.output.len()));
        }
    }

    let has_all = reading.tests.len() >= expected.0.len();
    let has_failed = ended.failure.is_some() && !prove::has_only_parse_errors(&ended.output);
    if has_failed && has_all && reading.tests.iter().all(|test| test.status == Status::Passed) {
        reading.fail_last(&if shows_log { describe(ended) } else { ended.failure.clone().unwrap_or_default() });
    }
    let others = other_failures(&reading.tests, expected);

    let found =
        Report { log: ended.output.clone(), limit_reached: ended.limit_reached, ..Report::from_tests(reading.tests) };
    let mut report = expected::score(found, expected, bundle, &workspace.submitted);

    let is_explained = report.tests.first().is_some_and(|test| test.name == BUILD_TEST && test.max_score == 0);
    if shows_log && !is_explained && report.score < report.max_score {
        let has_nothing = report.origin == Origin::NoTests && others.is_empty();
        let cause = if has_nothing {
            Case::failed(&describe(ended)).output
        } else if is_hand_written {
            let printed = truncate_middle(&recorded::explanations(&ended.output, expected), MAX_LOG_BYTES);
            if printed.is_empty() { others.join("\n") } else { printed }
        } else {
            others.join("\n")
        };
        report.output = format!("{cause}\n{}", report.output).trim().into();
    }

    for test in &mut report.tests[usize::from(is_explained)..] {
        if test.status == Status::Failed {
            test.output = Case::failed(&test.output).output;
        }
    }
    Report { tests: report.tests.into_iter().map(with_file_tag).collect(), ..report }
}

/// Describes the first failures that aren't expected tests, such as that of a file which can't be loaded.
fn other_failures(tests: &[Test], expected: &ExpectedTests) -> Vec<String> {
    let names: BTreeSet<&str> = expected.0.iter().map(|test| test.name.as_str()).collect();
    let failed = tests.iter().filter(|test| test.status == Status::Failed && !test.output.trim().is_empty());
    let others = failed.filter(|test| !names.contains(test.name.as_str())).take(MAX_OTHER_FAILURES);
    others.map(|test| format!("{}:\n{}", test.name, Case::failed(&test.output).output)).collect()
}
