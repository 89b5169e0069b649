//! Scores a test tool's report by the tests of the solution's run.
//!
//! A tool reports whichever tests it finds in the submission. Counting those would reward adding tests, and would give
//! no grade to code that doesn't build.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::Path;

use lectern_frontend::bundle::expected_tests::{ExpectedTest, ExpectedTests};
use lectern_frontend::bundle::results::Results;
use lectern_frontend::text;

use crate::contracts::bundle::Bundle;
use crate::contracts::compiler_errors::{build_errors, lines_about, shows_failed_build};
use crate::outcome::results::{BUILD_TEST, Origin, Report, Status, Test};
use crate::sandbox::capture::truncate_middle;

const NOT_RUN: &str = "This test did not run.";
/// A hand-written test may word its failure in a way that doesn't name it.
const NO_PASSING_LINE: &str = "This test was not reported as passed. Either it failed, or the tests stopped before it.";
const CRASHED: &str = "This test has no result, because the program crashed";
const NOTHING_RAN: &str = "The tests could not run with your code. Check that it compiles, and that your files and \
                           functions have the names that the task asks for.";
const STOPPED: &str = "This test has no result, because the tests stopped at a failure.";
/// What compilers and linkers print if the runner lacks a library.
pub(crate) const MISSING_LIBRARY: [&str; 3] = ["No such file", "cannot find -l", "not found"];
/// What shells print if a signal ends a program.
const CRASHES: [&str; 5] = ["Segmentation fault", "Aborted", "Floating point exception", "Bus error", "Killed"];
/// What hand-written tests print for a failed check, in lower case.
const FAILED_CHECKS: [&str; 5] = ["fail", "assert", "expected", "incorrect", "wrong"];
/// The maximum length of the names of other tests in the log.
pub(crate) const MAX_NAMES_BYTES: usize = 2_000;

/// Which tests in a test tool's report count.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum TestList {
    /// All of them, because no solution has defined the tests.
    Any,
    /// All of them, because this is the solution's run.
    Recording,
    /// Only these.
    Only(ExpectedTests),
}

pub(crate) fn list(tests: &[Test]) -> ExpectedTests {
    let expected = |test: &Test| ExpectedTest {
        suite: test.suite.clone(),
        name: test.name.clone(),
        is_todo: test.max_score == 0,
        ..ExpectedTest::default()
    };
    ExpectedTests(tests.iter().map(expected).collect())
}

/// Returns a report with exactly the `expected` tests. `submission` is the folder with the student's files.
pub(crate) fn score(mut report: Report, expected: &ExpectedTests, bundle: &Bundle, submission: &Path) -> Report {
    // The list has the names as they are shown.
    report.remove_escapes();
    if bundle.contract.project().is_none() {
        restore_names(expected, &mut report.tests);
    }
    // A recorded line has its own number, which no added test shifts.
    let is_exact = matches!(bundle.plan.results, Results::Lines { .. });
    let (found, others) = pair(expected, std::mem::take(&mut report.tests), is_exact);
    let has_run = found.iter().any(Option::is_some);

    let mut errors = String::new();
    let mut reason = String::new();
    if found.iter().any(Option::is_none) {
        // Some tools report a file that doesn't build as one failed test.
        let outputs = others.iter().chain(found.iter().flatten()).map(|test| test.output.as_str());
        let printed = std::iter::once(report.log.as_str()).chain(outputs).collect::<Vec<_>>().join("\n");

        // Code that has run could print a hidden test's input in the form of an error.
        let hides_tests = bundle.visibility_patterns().next().is_some();
        if !(hides_tests && has_run) {
            errors = build_errors(&printed, bundle, submission);
        }
        reason = explain_missing(&report, bundle, &errors, has_run);
        if errors.is_empty() && !has_run && !hides_tests {
            reason = format!("{reason}\n{}", lines_about(&printed, bundle, submission)).trim_end().into();
        }
    }

    let mut tests = Vec::new();
    if !errors.is_empty() {
        tests.push(Test::new(BUILD_TEST, 0, Status::Failed, errors));
    }
    for (test, found) in expected.0.iter().zip(found) {
        let (status, output) = found.map_or_else(|| (Status::Failed, reason.clone()), |it| (it.status, it.output));
        tests.push(Test { suite: test.suite.clone(), ..Test::new(&*test.name, test.points(), status, output) });
    }

    Report {
        output: describe_others(&others),
        log: format!("{}{}", report.log, log_others(&others)),
        limit_reached: report.limit_reached,
        origin: if has_run { Origin::TestTool } else { Origin::NoTests },
        ..Report::from_tests(tests)
    }
}

/// Gives a script's tests their listed names, if the report differs from the list only in names of source files.
///
/// A script may name a test after the student's file, as in `style of main.py`.
fn restore_names(expected: &ExpectedTests, reported: &mut [Test]) {
    let listed: BTreeSet<&str> = expected.0.iter().map(|test| test.name.as_str()).collect();
    let corresponds = |(wanted, found): (&ExpectedTest, &Test)| {
        // A test that has only a file's name is that file, which may be the student's own test.
        let has_words = wanted.name == found.name || wanted.name.contains(' ');
        let has_same_words = has_words && without_files(&wanted.name).eq(without_files(&found.name));
        let is_other_test = wanted.name != found.name && listed.contains(found.name.as_str());
        wanted.suite == found.suite && has_same_words && !is_other_test
    };

    if reported.len() == expected.0.len() && expected.0.iter().zip(&*reported).all(corresponds) {
        for (wanted, found) in expected.0.iter().zip(reported) {
            found.name.clone_from(&wanted.name);
        }
    }
}

fn without_files(name: &str) -> impl Iterator<Item = &str> {
    name.split([' ', ':']).filter(|word| !text::languages::is_code(word))
}

/// Returns the result of each expected test, if there is one, and the other results.
fn pair(expected: &ExpectedTests, reported: Vec<Test>, is_exact: bool) -> (Vec<Option<Test>>, Vec<Test>) {
    let identify =
        |suite: &str, name: &str| if is_exact { (suite.to_owned(), name.to_owned()) } else { identify(suite, name) };
    let mut by_id: BTreeMap<(String, String), VecDeque<Test>> = BTreeMap::new();
    for test in reported {
        by_id.entry(identify(&test.suite, &test.name)).or_default().push_back(test);
    }

    let id = |test: &ExpectedTest| identify(&test.suite, &test.name);
    let mut counts = BTreeMap::new();
    for test in &expected.0 {
        *counts.entry(id(test)).or_insert(0_usize) += 1;
    }

    // A student's test with the same name must not stand in for one that failed.
    for (key, results) in &mut by_id {
        if counts.get(key).is_some_and(|count| results.len() > *count) {
            results.make_contiguous().sort_by_key(|test| test.status == Status::Passed);
        }
    }

    let found = expected.0.iter().map(|test| by_id.get_mut(&id(test))?.pop_front()).collect();
    (found, by_id.into_values().flatten().collect())
}

/// Returns what tells a test from others. A test without a name is called `Test 3`, and added tests shift that number.
fn identify(suite: &str, name: &str) -> (String, String) {
    let without_number = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let is_unnamed = without_number == "Test " || without_number.ends_with("::Test ");
    (suite.to_owned(), if is_unnamed { without_number } else { name }.to_owned())
}

/// Says why an expected test has no result.
fn explain_missing(report: &Report, bundle: &Bundle, errors: &str, has_run: bool) -> String {
    if let Some(reached) = report.limit_reached {
        return reached.to_string();
    }
    if !errors.is_empty() {
        return errors.to_owned();
    }

    match crash(report) {
        Some(crash) => format!("{CRASHED} ({crash})."),
        None if has_run && matches!(bundle.plan.results, Results::Lines { .. }) => NO_PASSING_LINE.into(),
        None if has_run => NOT_RUN.into(),
        None if has_stopped_at_failure(report, bundle) => STOPPED.into(),
        None => NOTHING_RAN.into(),
    }
}

/// Returns true if a project's own test program was built, and reports a failed check. Many such programs name a test
/// only once it has passed.
pub(crate) fn has_stopped_at_failure(report: &Report, bundle: &Bundle) -> bool {
    let is_hand_written = bundle.contract.project().is_some_and(|project| project.scripts.single.is_empty());
    let lacks_something = shows_failed_build(&report.log) || MISSING_LIBRARY.iter().any(|it| report.log.contains(it));

    let log = report.log.to_lowercase();
    let mut words = log.split(|letter: char| !letter.is_alphabetic());
    is_hand_written && !lacks_something && words.any(|word| FAILED_CHECKS.iter().any(|sign| word.starts_with(sign)))
}

/// Returns true if a test's `output` says that the run ended without reporting it.
pub(crate) fn lacks_result(output: &str) -> bool {
    [NOT_RUN, NO_PASSING_LINE, CRASHED, STOPPED, NOTHING_RAN].iter().any(|reason| output.contains(reason))
}

pub(crate) fn crash(report: &Report) -> Option<&'static str> {
    CRASHES.into_iter().find(|words| report.log.contains(words))
}

/// Tells the student why some passed tests aren't listed. Their names could give hidden tests away.
fn describe_others(others: &[Test]) -> String {
    match others.iter().filter(|test| test.status == Status::Passed).count() {
        0 => String::new(),
        count => {
            let tests = text::count(count, "other test", "other tests");
            format!("{tests} passed. Only your instructor's tests earn points.")
        }
    }
}

/// Names the other tests for the staff, who need them if a test's name depends on the submission.
fn log_others(others: &[Test]) -> String {
    if others.is_empty() {
        return String::new();
    }

    let names: Vec<&str> = others.iter().map(|test| test.name.as_str()).collect();
    format!("\nNot in the solution's run: {}", truncate_middle(&names.join(", "), MAX_NAMES_BYTES))
}

#[cfg(test)]
mod tests {
    use lectern_grading::points::POINT;

    use super::*;

    /// Reads tests such as `A.b+ c-`: a suite, a name, and whether the test passed.
    fn tests(words: &str) -> Vec<Test> {
        let test = |word: &str| {
            let (id, sign) = word.split_at(word.len() - 1);
            let (suite, name) = id.split_once('.').unwrap_or(("", id));
            let status = if sign == "+" { Status::Passed } else { Status::Failed };
            Test { suite: suite.into(), ..Test::new(name.replace('_', " "), POINT, status, "") }
        };
        words.split_whitespace().map(test).collect()
    }

    #[test]
    fn name_may_have_the_students_file() {
        let expected = list(&tests("A.style_main.py+ A.style_util.py+"));
        for (submission, first_name) in [
            ("A.style_mine.py+ A.style_util.py-", "style main.py"),
            ("A.style_util.py+ A.style_main.py-", "style util.py"),
            ("A.style_is_fine+ A.style_util.py+", "style is fine"),
            ("Own.style_mine.py+ A.style_util.py+", "style mine.py"),
            ("A.style_mine.py+ A.style_more.py+ A.style_util.py+", "style mine.py"),
        ] {
            let mut reported = tests(submission);
            restore_names(&expected, &mut reported);
            assert_eq!(reported[0].name, first_name, "{submission}");
        }
    }

    #[test]
    fn only_expected_tests_get_a_result() {
        for (solution, submission, expected, others) in [
            ("a+ b+", "mine+ b- a+", "+-", 1),
            ("a+ b+", "b+", "?+", 0),
            ("A.a+", "Mine.a+ A.a-", "-", 1),
            ("A.a+", "Mine.a- A.a+", "+", 1),
            ("a+", "a+ a- a+", "-", 2),
            ("a+ a+", "a+ a-", "+-", 0),
            ("a+ a+", "a+", "+?", 0),
            ("Test_1+ Test_2+", "Test_1+ Test_2+ Test_3- Test_4+", "-+", 2),
        ] {
            let (found, rest) = pair(&list(&tests(solution)), tests(submission), false);
            let sign = |test: Option<Test>| test.map_or('?', |it| if it.status == Status::Passed { '+' } else { '-' });

            let signs: String = found.into_iter().map(sign).collect();
            assert_eq!((signs.as_str(), rest.len()), (expected, others), "{submission}");
        }
    }
}
