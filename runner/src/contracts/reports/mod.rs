//! Parses the reports of common test tools. `run_autograder` can write such a report to `/autograder/results` instead
//! of a Gradescope `results.json`. For example, `pytest --junitxml=/autograder/results/report.xml` is a complete
//! checker. Each test is worth one point, and skipped tests score zero.
//!
//! - `JUnit` XML, as pytest writes it: <https://docs.pytest.org/en/stable/how-to/output.html#creating-junitxml-format-files>
//! - TAP: <https://testanything.org/tap-version-14-specification.html>
//! - check50's JSON: <https://cs50.readthedocs.io/projects/check50/en/latest/json_specification.html>

mod ctest;
mod jest;
mod junit;
mod lines;
mod noise;
pub(crate) mod prove;
mod reading;
pub mod recorded;
mod tap;
pub(crate) mod unittest;

use serde_json::Value;

use super::size::check_tests;
use crate::contracts::bundle::Bundle;
use crate::contracts::expected::TestList;
use crate::outcome::results::{Origin, Report, Status, Test};
use crate::sandbox::safe_folder::Folder;
pub use junit::{junit, junit_with};
pub use reading::{Damage, Format, Reading, Run};
pub use tap::tap;

const POINT: i64 = lectern_grading::points::POINT;
/// The maximum size of all reports together, in bytes.
const MAX_REPORT_BYTES: u64 = 16 << 20;

/// The maximum length of a suite's name or message, which is copied to each of its tests.
const MAX_SHARED_BYTES: usize = 200;

/// Which results of a report are tests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Counting {
    /// Without a solution's list, students could add subtests: TAP's don't count, and disabled tests do.
    #[default]
    TopLevel,
    /// Each subtest counts instead of its parent, and disabled tests are left out.
    Subtests,
}

/// Parses the `.xml` and `.tap` reports in the `results` folder. Maven and Gradle write one for each class.
///
/// Only the format of the first report with tests counts, since a tool may write the same tests in both.
/// If the bundle lists its tests, an empty or broken report is no error.
pub fn find(files: &Folder, bundle: &Bundle) -> Result<Report, String> {
    let counting = if bundle.test_list == TestList::Any { Counting::TopLevel } else { Counting::Subtests };
    let is_listed = matches!(bundle.test_list, TestList::Only(_));

    let results = files.open_folder("results".as_ref()).map_err(|error| format!("no folder for results: {error}"))?;
    let (mut tests, mut format, mut remaining_bytes) = (Vec::new(), String::new(), MAX_REPORT_BYTES);
    let mut log = Vec::new();
    for entry in results.entries().map_err(|error| error.to_string())? {
        let name = entry.name.to_string_lossy().into_owned();
        let Some((_, extension @ ("xml" | "tap"))) = name.rsplit_once('.') else { continue };
        if !tests.is_empty() && extension != format {
            continue;
        }

        extension.clone_into(&mut format);
        let bytes =
            results.read(&entry.name, remaining_bytes).map_err(|error| format!("{name} can't be used: {error}"))?;
        let bytes = bytes.unwrap_or_default();
        remaining_bytes = remaining_bytes.saturating_sub(bytes.len() as u64);

        let text = String::from_utf8_lossy(&bytes);
        let in_file = |error: String| format!("{name}: {error}");
        if extension == "xml" {
            let (found, error) = junit::parse(&text, Status::Failed, counting).map_err(in_file)?;
            match error.map(in_file) {
                Some(error) if !is_listed => return Err(error),
                // A crash can cut a report short.
                error => log.extend(error),
            }
            tests.extend(found);
        } else {
            let (found, stray) = tap::tap_with(&text, counting).map_err(in_file)?;
            log.push(stray);
            tests.extend(found);
        }
        check_tests(tests.len())?;
    }

    if format.is_empty() {
        Err("run_autograder wrote neither results.json nor a report that ends with .xml or .tap".into())
    } else if tests.is_empty() && !is_listed {
        Err(format!("the .{format} report has no tests"))
    } else {
        let log = if is_listed { log.join("\n") } else { String::new() };
        Ok(Report { origin: Origin::TestTool, log, ..Report::from_tests(tests) })
    }
}

fn clip(text: &str) -> &str {
    &text[..text.floor_char_boundary(MAX_SHARED_BYTES)]
}

/// Parses the output of `check50 -o json`. Returns `None` if the JSON is in another format.
pub fn check50(result: &Value) -> Option<Result<Report, String>> {
    result.get("slug")?;
    if let Some(error) = result.get("error") {
        return Some(Err(format!("check50 failed: {}", error.get("value").unwrap_or(error))));
    }
    let checks = result.get("results")?.as_array()?;
    if let Err(error) = check_tests(checks.len()) {
        return Some(Err(error));
    }
    let tests = checks.iter().map(|check| {
        let text = |value: &Value, name: &str| value.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
        let name = if text(check, "description").is_empty() { text(check, "name") } else { text(check, "description") };
        let is_passed = check.get("passed").and_then(Value::as_bool) == Some(true);
        let cause = check.get("cause").unwrap_or(&Value::Null);
        let messages = ["rationale", "help"].map(|field| text(cause, field));
        let output = messages.into_iter().filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n");
        Test::new(name, POINT, status(is_passed), output)
    });
    Some(Ok(Report::from_tests(tests.collect())))
}

fn status(is_passed: bool) -> Status {
    if is_passed { Status::Passed } else { Status::Failed }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn summarize(tests: &[Test]) -> Vec<(&str, Status, &str)> {
        tests.iter().map(|test| (&*test.name, test.status, &*test.output)).collect()
    }

    #[test]
    fn parses_pytest_xml() {
        let xml = r#"<?xml version="1.0"?><testsuites><testsuite name="pytest" errors="0" failures="1" tests="3">
            <testcase classname="t" name="test_a" time="0.1" /><testcase classname="t" name="test_b">
            <failure message="assert 1 == 2">def b(): &gt; 1</failure></testcase>
            <testcase name="c&lt;"><skipped message="no gpu"/></testcase></testsuite></testsuites>"#;
        let tests = junit(xml).unwrap();
        assert_eq!(
            summarize(&tests),
            [
                ("test_a", Status::Passed, ""),
                ("test_b", Status::Failed, "assert 1 == 2\ndef b(): > 1"),
                ("c<", Status::Failed, "no gpu\n"),
            ]
        );
        assert!(junit("<a><b></a>").is_err());
    }

    #[test]
    fn parses_tap_with_missing_and_skipped_tests() {
        let tests = tap(
            "TAP version 14\n1..5\nok 1 - adds\nnot ok 2 - divides\n# by zero\nok 3 # SKIP no gpu\nnot ok 4 x # TODO\n",
        );
        let tests = tests.unwrap();
        assert_eq!(
            summarize(&tests),
            [
                ("adds", Status::Passed, ""),
                ("divides", Status::Failed, "by zero\n"),
                ("Test 3", Status::Failed, ""),
                ("x", Status::Failed, ""),
                ("Test 5", Status::Failed, "The run ended before this test."),
            ]
        );
        assert_eq!(Report::from_tests(tests).max_score, 4 * POINT);
    }

    #[test]
    fn parses_check50_json() {
        let result = json!({"slug": "cs50/problems/x", "version": "3.0.0", "results": [
            {"name": "exists", "description": "caesar.c exists.", "passed": true, "cause": null},
            {"name": "compiles", "description": null, "passed": false, "cause": {"rationale": "code failed", "help": null}},
            {"name": "runs", "description": "runs", "passed": null, "cause": {"rationale": "can't check"}}]});
        let report = check50(&result).unwrap().unwrap();
        assert_eq!(
            summarize(&report.tests),
            [
                ("caesar.c exists.", Status::Passed, ""),
                ("compiles", Status::Failed, "code failed"),
                ("runs", Status::Failed, "can't check"),
            ]
        );
        assert!(
            check50(&json!({"slug": "a", "error": {"value": "bad slug"}})).unwrap().unwrap_err().contains("bad slug")
        );
        assert!(check50(&json!({"score": 1})).is_none());
    }

    #[test]
    fn too_many_tests_are_refused() {
        let junit_of = |count| junit(&"<testcase/>".repeat(count));
        assert_eq!(junit_of(50_000).unwrap().len(), 50_000);
        for refused in [junit_of(50_001), tap(&"ok\n".repeat(50_001)), tap("1..999999999")] {
            assert_eq!(refused.unwrap_err(), "it has more than 50000 tests");
        }
    }

    /// The parser must not copy the test's output once per failure. With this input, the copies would add up to 500 GB.
    #[test]
    fn parses_test_with_many_failures() {
        let failure = format!("<failure message='{}'/>", "x".repeat(19));
        let tests = junit(&format!("<testcase name='a'>{}</testcase>", failure.repeat(230_000))).unwrap();
        assert_eq!((tests.len(), tests[0].score, tests[0].output.len()), (1, 0, 20 * 230_000));
    }
}
