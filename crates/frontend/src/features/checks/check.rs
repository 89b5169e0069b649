//! Fetches and formats checks. A check is a run of an assignment's automatic tests on one attempt.

use std::collections::BTreeMap;

use lectern_diagnosis::{describe_hint, split_hint, with_local_paths};
use lectern_proto::POINT;
use lectern_proto::v1::{self, CheckState, TestVisibility};
use serde_json::{Value, json};

use crate::features::json;
use crate::session::args::AssignmentRef;
use crate::session::{Result, Session};
use crate::text;

/// One part of a check's result, for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Part {
    /// A remark about the check as a whole.
    Remark(String),
    /// A test's name and points, and whether it passed.
    Test(String, bool),
    /// Output from the tests, such as a compiler error or a comparison of expected and actual output.
    Output(String),
}

/// Tells a student what to do about an attempt whose score is withheld.
const WITHHELD_ADVICE: &str = "Fix that and submit again, if you can. Otherwise your grade comes from the staff.";

/// Fetches the check for one of a user's attempts. An empty `user` means the caller, and an `attempt` of 0 means the
/// latest attempt.
pub async fn get(assignment: &AssignmentRef, user: &str, attempt: u32, session: &Session) -> Result<Option<v1::Check>> {
    let AssignmentRef { course, assignment } = assignment.clone();
    Ok(session.call(v1::GetCheckRequest { course, assignment, user: user.into(), attempt }).await?.check)
}

/// Prints an attempt's check. If `is_staff` is true, also shows when each test becomes visible to students.
pub fn show(assignment: &AssignmentRef, check: Option<&v1::Check>, is_staff: bool, session: &Session) -> Result<()> {
    session.show(json!({ "check": check.map(to_json) }), || match check {
        Some(check) => {
            format!("{assignment}, attempt {}: {}\n{}", check.attempt, status_text(check), describe(check, is_staff))
        }
        None => format!(
            "{assignment} has no test results. Its tests may be paused or not set up, or there may be no submission \
             since they were set."
        ),
    })
}

/// Returns true if the check is queued or running.
pub fn is_pending(check: &v1::Check) -> bool {
    matches!(check.state(), CheckState::Waiting | CheckState::Running)
}

/// Describes a check's progress or score, such as `queued, 3 ahead` or `2 of 3 points`.
pub fn status_text(check: &v1::Check) -> String {
    match (check.state(), &check.report, check.shown_at_ms) {
        // Lists have no positions, so 0 doesn't mean that the check is next.
        (CheckState::Waiting, ..) if check.before == 0 => "queued".into(),
        (CheckState::Waiting, ..) => format!("queued, {} ahead", check.before),
        (CheckState::Running, ..) => "being tested".into(),
        (CheckState::Failed, ..) if !check.compiler_errors.is_empty() => "doesn't compile, so it has no score".into(),
        (CheckState::Failed, ..) if check.unreadable && check.failure.is_empty() => {
            "no score, because the results can't be read".into()
        }
        (CheckState::Failed, ..) if check.unreadable => "no score".into(),
        (CheckState::Failed, ..) => "could not be tested because of an autograder error".into(),
        (_, Some(report), _) if has_score(check) => score(report),
        (_, _, Some(at_ms)) => format!("tested; results are hidden until {}", text::time(at_ms)),
        (_, _, None) => "tested; results are hidden for now".into(),
    }
}

/// Returns true if the check has a score to show to the user. Returns false if all tests are hidden, because the report
/// then has a score of 0 instead of the student's real score.
pub fn has_score(check: &v1::Check) -> bool {
    check.report.as_ref().is_some_and(|report| !report.tests.is_empty() || check.hidden_tests == 0)
}

/// Formats the score as `2 of 3 points`, or as `2 of 3 tests` if the tests have no points.
pub fn score(report: &v1::CheckReport) -> String {
    if report.max_score == 0 && report.score == 0 && !report.tests.is_empty() {
        let passed = report.tests.iter().filter(|test| test.passed).count();
        return format!("{passed} of {}", text::count(report.tests.len(), "test", "tests"));
    }
    match report.max_score {
        0 => text::with_points(report.score),
        max => format!("{} of {}", text::points(report.score), text::with_points(max)),
    }
}

/// Tells a student what happens to an attempt whose score is withheld. A run of the public tests is no attempt.
pub fn advice(check: &v1::Check) -> Option<&'static str> {
    (check.unreadable && check.attempt > 0).then_some(WITHHELD_ADVICE)
}

/// Splits a check's result into parts, in display order. If several failed tests have the same output, such as a
/// compiler error, that output appears only once, before the tests.
pub fn parts(check: &v1::Check, is_staff: bool) -> Vec<Part> {
    let mut parts = Vec::new();
    for output in [&check.compiler_errors, &check.failure].into_iter().filter(|output| !output.is_empty()) {
        parts.push(Part::Output(output.clone()));
    }
    if !is_staff {
        parts.extend(advice(check).map(|advice| Part::Remark(advice.into())));
    }
    let Some(report) = &check.report else { return parts };
    let mut shown: Vec<&str> = Vec::new();
    if !report.limit.is_empty() {
        parts.push(Part::Remark(report.limit.clone()));
        shown.push(report.limit.trim());
    }
    // Strip the hints before comparing outputs, because tests with the same output may have different hints.
    let outputs = || report.tests.iter().map(|test| (test, split_hint(&test.output).1.trim()));
    let mut output_counts = BTreeMap::new();
    // Above the list, a sentence about "this test" would seem to be about the first one.
    for (_, output) in outputs().filter(|(test, output)| !test.passed && !output.starts_with("This test ")) {
        *output_counts.entry(output).or_insert(0) += 1;
    }
    let shared = outputs().map(|(_, output)| output).filter(|output| output_counts.get(output) > Some(&1));
    for output in std::iter::once(report.output.trim()).chain(shared) {
        if !output.is_empty() && !shown.contains(&output) {
            parts.push(Part::Output(with_local_paths(output)));
            shown.push(output);
        }
    }
    for (test, output) in outputs() {
        parts.push(Part::Test(title(test, is_staff), test.passed));
        if !output.is_empty() && !shown.contains(&output) {
            parts.push(Part::Output(with_local_paths(output)));
        }
        parts.extend(split_hint(&test.output).0.map(|hint| Part::Output(describe_hint(hint))));
    }
    if check.hidden_tests > 0 && has_score(check) {
        let tests = text::count(check.hidden_tests, "more test is", "more tests are");
        parts.push(Part::Remark(format!("{tests} hidden for now.")));
    }
    if !report.log.trim().is_empty() {
        parts.push(Part::Remark("The tests printed:".into()));
        parts.push(Part::Output(with_local_paths(report.log.trim())));
    }
    parts
}

/// Formats a test's name and points. For staff, also says when the test becomes visible to students.
fn title(test: &v1::TestResult, is_staff: bool) -> String {
    let points = if test.max_score == 0 && test.score == 0 {
        String::new()
    } else if test.max_score == 0 {
        format!("  {}", text::with_points(test.score))
    } else {
        format!("  {} of {}", text::points(test.score), text::points(test.max_score))
    };
    let visibility_note = match test.visibility() {
        TestVisibility::AfterDueDate => "  (shown after the due date)",
        TestVisibility::AfterPublished => "  (shown with the grade)",
        TestVisibility::Hidden => "  (hidden)",
        TestVisibility::Visible | TestVisibility::Unspecified => "",
    };
    format!("{}{points}{}", text::clean(&test.name), if is_staff { visibility_note } else { "" })
}

/// Formats a check's result as text.
pub fn describe(check: &v1::Check, is_staff: bool) -> String {
    let mut lines = Vec::new();
    for part in parts(check, is_staff) {
        match part {
            Part::Remark(remark) => lines.push(text::clean_body(&remark)),
            Part::Test(title, passed) => lines.push(format!("{} {title}", if passed { '✓' } else { '✗' })),
            Part::Output(output) => {
                lines.extend(text::clean_body(&output).lines().map(|line| format!("    {line}").trim_end().to_owned()));
            }
        }
    }
    lines.join("\n")
}

/// Converts a check to JSON. Tests have the same fields as in `lectern-runner try --json`.
pub fn to_json(check: &v1::Check) -> Value {
    let mut value = json!({
        "state": json::enum_name(check.state().as_str_name(), "CHECK_STATE"), "attempt": check.attempt,
        "student": json::person(check.student.as_ref()), "version": check.version, "before": check.before,
        "queued_at": json::time(Some(check.queued_at_ms)), "ended_at": json::time(check.ended_at_ms),
        "hidden_tests": check.hidden_tests, "shown_at": json::time(check.shown_at_ms), "failure": check.failure,
        "score": Value::Null, "max_score": Value::Null,
    });
    if check.unreadable {
        value["unreadable"] = true.into();
    }
    if !check.compiler_errors.is_empty() {
        value["compiler_errors"] = check.compiler_errors.clone().into();
    }
    if let Some(report) = &check.report {
        if has_score(check) {
            value["score"] = text::points(report.score).into();
            value["max_score"] = text::points(report.max_score).into();
        }
        value["tests"] = report.tests.iter().map(test).collect();
        value["output"] = report.output.clone().into();
        value["log"] = report.log.clone().into();
        value["limit"] = report.limit.clone().into();
        value["protected"] = report.protected.into();
    }
    value
}

/// Converts a check to JSON like [`to_json`], and adds the `trace` of each test that has one.
pub fn to_json_with_traces(check: &v1::Check) -> Value {
    let mut value = to_json(check);
    for (at, test) in check.report.iter().flat_map(|report| &report.tests).enumerate() {
        if let Ok(trace) = serde_json::from_str(&test.trace) {
            value["tests"][at]["trace"] = trace;
        }
    }
    value
}

/// Parses the output of [`to_json_with_traces`] for a finished check. Only restores the fields that a student sees.
pub fn from_json(value: &Value) -> v1::Check {
    let string = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let points = |value: &Value| lectern_grading::points::parse(&string(value)).unwrap_or(0);
    let test = |test: &Value| v1::TestResult {
        name: string(&test["name"]),
        score: points(&test["score"]),
        max_score: points(&test["max_score"]),
        passed: test["status"] == "passed",
        output: string(&test["output"]),
        trace: if test["trace"].is_object() { test["trace"].to_string() } else { String::new() },
        number: string(&test["number"]),
        tags: test["tags"].as_array().into_iter().flatten().map(string).collect(),
        visibility: if test["visibility"] == "visible" { TestVisibility::Visible.into() } else { 0 },
    };
    let report = value["tests"].as_array().map(|tests| v1::CheckReport {
        score: points(&value["score"]),
        max_score: points(&value["max_score"]),
        tests: tests.iter().map(test).collect(),
        output: string(&value["output"]),
        log: string(&value["log"]),
        limit: string(&value["limit"]),
        protected: value["protected"] == true,
        ..Default::default()
    });
    let state = if report.is_some() { CheckState::Checked } else { CheckState::Failed };
    let hidden_tests = value["hidden_tests"].as_u64().and_then(|count| u32::try_from(count).ok()).unwrap_or(0);
    let unreadable = value["unreadable"] == true;
    v1::Check {
        state: state.into(),
        report,
        hidden_tests,
        unreadable,
        failure: string(&value["failure"]),
        ..Default::default()
    }
}

/// Summarises the visible tests of a report.
pub fn summarise(report: &v1::CheckReport) -> v1::TestSummary {
    let count = |passed: bool| report.tests.iter().filter(|test| test.passed == passed).count();
    let [passed, failed] = [true, false].map(|passed| u32::try_from(count(passed)).unwrap_or(u32::MAX));
    v1::TestSummary { passed, failed, score: report.score, max_score: report.max_score, ..Default::default() }
}

/// Returns true if a test failed, or the tests gave no score. If the checker doesn't report individual tests, a score
/// below the maximum counts as failing.
pub fn is_failing(tests: &v1::TestSummary) -> bool {
    tests.unscored || tests.failed > 0 || (tests.passed == 0 && tests.score < tests.max_score)
}

/// Returns the points earned and the points possible. If the tests have no points, returns the numbers of passed and
/// total tests, counting each test as one point.
pub fn fraction(tests: &v1::TestSummary) -> (i64, i64) {
    if tests.max_score > 0 {
        return (tests.score, tests.max_score);
    }
    (i64::from(tests.passed) * POINT, (i64::from(tests.passed) + i64::from(tests.failed)) * POINT)
}

/// Formats the result as `1/10`. Returns `None` if there is no result yet.
pub fn fraction_text(tests: &v1::TestSummary) -> Option<String> {
    let (part, whole) = fraction(tests);
    (whole > 0).then(|| format!("{}/{}", text::points(part), text::points(whole)))
}

/// Appends the test result to a status, as in `submitted, tests 1/10`.
pub fn with_summary(status: &str, tests: Option<v1::TestSummary>) -> String {
    if tests.is_some_and(|tests| tests.unscored) {
        return format!("{status}, no test score");
    }
    match tests.map(|tests| (tests.pending, fraction_text(&tests))) {
        Some((true, _)) => format!("{status}, being tested"),
        Some((false, Some(fraction))) => format!("{status}, tests {fraction}"),
        _ => status.to_owned(),
    }
}

/// Converts a test summary to JSON, or to `null` if there is none or it has no score.
pub fn summary_json(tests: Option<v1::TestSummary>) -> Value {
    tests.filter(|tests| !tests.unscored).map_or(Value::Null, |tests| {
        json!({
            "pending": tests.pending, "passed": tests.passed, "failed": tests.failed,
            "score": text::points(tests.score), "max_score": text::points(tests.max_score),
        })
    })
}

fn test(test: &v1::TestResult) -> Value {
    json!({
        "name": test.name, "number": test.number, "tags": test.tags,
        "score": text::points(test.score), "max_score": text::points(test.max_score),
        "status": if test.passed { "passed" } else { "failed" },
        "visibility": json::enum_name(test.visibility().as_str_name(), "TEST_VISIBILITY"), "output": test.output,
    })
}

/// Returns a test's output, as the student sees it. Falls back to the output of the whole run, because some checkers
/// report nothing for individual tests.
pub fn visible_output(test: &v1::TestResult, report: &v1::CheckReport) -> String {
    if !lectern_diagnosis::split_hint(&test.output).1.trim().is_empty() {
        return test.output.clone();
    }
    let parts = [&test.output, &report.output, &report.log, &report.limit].map(|part| part.trim());
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use lectern_diagnosis::HINT_PREFIX;

    use super::*;

    fn test(name: &str, passed: bool, output: &str) -> v1::TestResult {
        let score = if passed { POINT } else { 0 };
        v1::TestResult {
            name: name.into(),
            passed,
            score,
            max_score: POINT,
            output: output.into(),
            ..Default::default()
        }
    }

    fn checked(tests: Vec<v1::TestResult>) -> v1::Check {
        let score = tests.iter().map(|test| test.score).sum();
        let max_score = tests.iter().map(|test| test.max_score).sum();
        let report = v1::CheckReport { score, max_score, tests, ..Default::default() };
        v1::Check { state: CheckState::Checked.into(), attempt: 2, report: Some(report), ..Default::default() }
    }

    #[test]
    fn shared_compiler_error_is_shown_once() {
        let error = "main.c:3: error: expected ';'";
        let check = checked(vec![test("hours", false, error), test("days", false, error), test("style", true, "")]);
        assert_eq!(status_text(&check), "1 of 3 points");
        assert_eq!(describe(&check, false), format!("    {error}\n✗ hours  0 of 1\n✗ days  0 of 1\n✓ style  1 of 1"));
    }

    #[test]
    fn shows_test_output_without_repeating_limit_message() {
        let mut check = checked(vec![test("zero", false, "Input:\n0\nExpected:\n0 min\nActual:\n")]);
        assert_eq!(describe(&check, false), "✗ zero  0 of 1\n    Input:\n    0\n    Expected:\n    0 min\n    Actual:");
        check = checked(vec![test("Tests", false, "Stopped after 60 s.")]);
        check.report.as_mut().unwrap().limit = "Stopped after 60 s.".into();
        check.hidden_tests = 2;
        assert_eq!(describe(&check, false), "Stopped after 60 s.\n✗ Tests  0 of 1\n2 more tests are hidden for now.");
    }

    #[test]
    fn sentence_about_one_test_stays_with_it() {
        let reason = "This test did not run.";
        let check = checked(vec![test("a", false, reason), test("b", false, reason)]);
        assert_eq!(describe(&check, false), format!("✗ a  0 of 1\n    {reason}\n✗ b  0 of 1\n    {reason}"));
    }

    #[test]
    fn result_survives_json() {
        let traced = v1::TestResult { trace: r#"{"focus":1}"#.into(), ..test("b", false, "wrong") };
        let check = v1::Check { attempt: 0, ..checked(vec![test("a", true, ""), traced]) };
        assert_eq!(from_json(&to_json_with_traces(&check)), check);
    }

    #[test]
    fn summary_counts_points_or_tests() {
        let tests = v1::TestSummary { passed: 1, failed: 4, score: POINT, max_score: 10 * POINT, ..Default::default() };
        assert_eq!(with_summary("submitted", Some(tests)), "submitted, tests 1/10");
        assert_eq!(fraction_text(&v1::TestSummary { score: 0, max_score: 0, ..tests }).unwrap(), "1/5");
        assert!(is_failing(&tests) && !is_failing(&v1::TestSummary { failed: 0, ..tests }));
    }

    #[test]
    fn hint_follows_its_test() {
        let check = checked(vec![test("a", false, &format!("{HINT_PREFIX}Look.\nerror")), test("b", false, "error")]);
        assert_eq!(describe(&check, false), format!("    error\n✗ a  0 of 1\n    {HINT_PREFIX}Look.\n✗ b  0 of 1"));
    }

    #[test]
    fn shows_queue_position_of_waiting_check() {
        let waiting = |before| v1::Check { state: CheckState::Waiting.into(), before, ..Default::default() };
        assert_eq!([0, 3].map(|before| status_text(&waiting(before))), ["queued", "queued, 3 ahead"]);
        let hidden = v1::Check { report: None, shown_at_ms: Some(0), ..checked(Vec::new()) };
        assert!(status_text(&hidden).contains(&text::time(0)));
    }

    #[test]
    fn hidden_score_is_not_shown_as_zero() {
        let check = v1::Check { hidden_tests: 1, ..checked(Vec::new()) };
        assert_eq!(status_text(&check), "tested; results are hidden for now");
        assert!(to_json(&check)["score"].is_null());
    }

    #[test]
    fn only_staff_see_test_visibility() {
        let hidden = v1::TestResult { visibility: TestVisibility::Hidden.into(), ..test("edge", true, "") };
        let check = checked(vec![hidden]);
        assert_eq!(
            (describe(&check, true), describe(&check, false)),
            ("✓ edge  1 of 1  (hidden)".into(), "✓ edge  1 of 1".into())
        );
        assert_eq!(to_json(&check)["tests"][0]["visibility"], "hidden");
    }

    #[test]
    fn traceback_names_the_students_file() {
        let output = "File \"/autograder/submission/src/a.py\", line 3";
        let shown = describe(&checked(vec![test("a", false, output)]), false);
        assert!(shown.contains("File \"src/a.py\", line 3"), "{shown}");
    }
}
